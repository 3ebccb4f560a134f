"""Withholding text, taking down files, and the store's tombstones."""

import pytest

from tests.support.story import local
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scoring.evidence_files import AT, STORE, file
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields
from thidua.deciding import Recorded

REASON = "Có thông tin cá nhân"


def answer(story, source, data):
    judgement = story.when(AT, source, data)
    if not isinstance(judgement, Recorded):
        return judgement.code.value
    story.given(AT, source, data)
    return "recorded"


def test_only_the_authority_takes_down_once_and_can_withdraw_it():
    story = scenarios.registered()
    for data in (
        u.TextWithheld(position=7, reason=REASON),
        u.FileTakenDown(file="a" * 64, reason=REASON),
    ):
        undo = u.RegistryEventWithdrawn(
            event=data.word(), item=identifying_fields(data), reason="Gỡ nhầm"
        )
        steps = [(year.CHAIR, data), (year.MINISTRY, undo), (year.MINISTRY, data), (year.MINISTRY, data),
                 (year.CHAIR, undo), (year.MINISTRY, undo), (year.MINISTRY, data)]  # fmt: skip
        assert [answer(story, *step) for step in steps] == [
            "ROLE_REQUIRED", "ITEM_UNKNOWN", "recorded", "ALREADY_DONE", "ROLE_REQUIRED", "recorded", "recorded",
        ]  # fmt: skip


def test_a_tombstone_comes_from_the_store_even_in_a_closed_year_and_allows_a_new_upload():
    story = scenarios.registered()
    stored = u.EvidenceStored(unit="LCA", evidence=file())
    deleted = u.EvidenceDeleted(unit="LCA", sha256=file().sha256, uploaded=local(AT))
    steps = [
        (STORE, deleted),
        (STORE, stored),
        ("/units/LCA", deleted),
        (STORE, deleted),
        (STORE, stored),
    ]
    assert [answer(story, *step) for step in steps] == [
        "REFERENCE_UNKNOWN", "recorded", "ROLE_REQUIRED", "recorded", "recorded",
    ]  # fmt: skip
    story.given(AT, year.MINISTRY, u.CycleClosed.model_construct())
    assert answer(story, STORE, deleted) == "recorded"


def restored(version=12):
    """Return a function that delivers an event after a restore to position 40, which was announced on 10 April."""
    story = scenarios.registered()
    story.given("2020-04-10 09:00", year.MINISTRY, u.LogRestored(position=40, reason="Hỏng ổ đĩa"))
    story.fold.version = lambda: version

    def deliver(data, signed):
        event = story.event("2020-04-11 09:00", year.MINISTRY, data)._replace(time=local(signed))
        judgement = story.judge.judge(event, story.fold.view(), event.rx)
        if not isinstance(judgement, Recorded):
            return judgement.code.value
        story.given(event.rx, year.MINISTRY, data)
        return "recorded"

    return deliver


@pytest.mark.parametrize(
    ("position", "signed", "version", "expected"),
    [
        (41, "2020-04-10 08:59", 12, "POSITION_LOST"),
        (40, "2020-04-10 08:59", 12, "recorded"),
        (41, "2020-04-10 09:00", 12, "recorded"),
        (41, "2020-04-10 08:59", 11, "recorded"),
    ],
)
def test_a_withholding_from_before_a_restore_hides_no_other_entry(
    position, signed, version, expected
):
    assert restored(version)(u.TextWithheld(position=position, reason=REASON), signed) == expected


def test_a_withdrawal_from_before_a_restore_reveals_no_other_entry():
    deliver = restored()
    withholding = u.TextWithheld(position=41, reason=REASON)
    undo = u.RegistryEventWithdrawn(
        event=withholding.word(), item=identifying_fields(withholding), reason="Ẩn nhầm"
    )
    assert deliver(withholding, "2020-04-11 08:00") == "recorded"
    assert deliver(undo, "2020-04-09 08:00") == "POSITION_LOST"
    assert deliver(undo, "2020-04-11 08:30") == "recorded"
