"""From judge version 13, the authority cannot confer its own award against a recorded rejection."""

import pytest

from tests.ballots.conference_2020 import judged_by
from tests.ballots.year_2020 import (
    FLAG,
    MINISTRY,
    accept,
    appraised,
    award,
    code_of,
    council,
    proposed,
    regulation,
)
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.refusals import Code, problem

AT = "2021-02-05 10:00"
UNIT = FLAG[0]
FROM_FILE = upcast(award(UNIT, "co-bo")).model_copy(update={"document": "1" * 64})


def outvoted():
    story = appraised()
    accept(story, "2021-01-28 16:00", council("co-bo", {UNIT: 3}))
    return story


def not_qualified():
    story = appraised()
    appraisal = b.DossierAppraised(unit=UNIT, result="not-qualified", reason="Thiếu thành tích")
    accept(story, "2021-01-21 08:00", appraisal)
    return story


def conferred_by(story, body):
    """Return *story* with a named authority, and with *body* as the issuer of every title."""
    name = "Bộ Văn hóa, Thể thao và Du lịch"
    story.given(AT, MINISTRY, u.AuthorityEstablished(authority=story.authority, name_vi=name))
    rules = upcast(regulation())
    titles = tuple(title.model_copy(update={"authority_vi": body}) for title in rules.titles)
    story.given(AT, MINISTRY, rules.model_copy(update={"titles": titles}))
    return story


@pytest.mark.parametrize("body", [None, "Bộ trưởng", "Cơ quan chủ trì"])
@pytest.mark.parametrize(
    ("start", "cause"),
    [(outvoted, "Hội đồng không thông qua"), (not_qualified, "thẩm định không đạt")],
)
def test_a_file_does_not_overrule_the_authoritys_own_rejection(start, cause, body):
    refusal = conferred_by(start(), body).when(AT, MINISTRY, FROM_FILE)

    assert code_of(refusal) is Code.AWARD_REJECTED
    assert cause in problem(refusal.code, refusal.facts)["detail_vi"]


def test_a_superior_is_not_bound_by_the_rejection():
    accept(conferred_by(outvoted(), "Thủ tướng Chính phủ"), AT, FROM_FILE)


def test_a_step_that_was_never_recorded_rejects_nothing():
    accept(conferred_by(proposed(), None), AT, FROM_FILE)


def test_an_award_that_version_12_recorded_can_still_be_corrected():
    story = judged_by(conferred_by(outvoted(), None), 12)
    accept(story, AT, FROM_FILE)
    corrected = FROM_FILE.model_copy(update={"decision": "QĐ 502"})

    assert code_of(judged_by(story, 13).when(AT, MINISTRY, corrected, correction="Sai số")) is None
