"""Withholding text, taking down files, and the store's tombstones."""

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
