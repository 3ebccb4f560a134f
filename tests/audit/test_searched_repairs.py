"""Repairs that the seeded search found to be judged wrongly."""

import pytest

from tests.audit.attacks import declare_restore
from tests.audit.dishonest import at
from tests.audit.losses.acts import AUTHORITY, Act, act_of
from tests.audit.losses.play import RECORDED, Play
from tests.audit.losses.receipts import held, lines_of
from tests.audit.losses.verifier import audit
from tests.audit.losses.years import Years


@pytest.fixture(scope="module")
def years(tmp_path_factory):
    return Years(tmp_path_factory.mktemp("keys"))


def play_events(year, sent):
    """Return a play that has had the consecutive events *sent*."""
    play = Play(year, sent[0].size, {})
    for act in map(act_of, sent):
        play.enter(act, act.time)
    return play


def restore(play, size):
    lost = play.lose_after(size)
    play.wait_until(play.now)
    declare_restore(play, play.now)
    return lost


def resend(play, *lost):
    for one in lost:
        assert play.send_act(one.act, one.jws, play.now)


def audit_of(play, folder):
    return audit(folder, play.seal_into(folder), lines_of(held(play)))


def assert_no_difference(result):
    assert (result.code, result.finds_nothing) == (9, True)


def test_the_credentials_of_a_secret_ballot_may_come_back_in_another_order(years, tmp_path):
    year = years.secret
    play = play_events(year, [year.last("credential-registered", unit) for unit in ("LCA", "LCH")])
    first, second = restore(play, play.size)
    resend(play, second, first)

    assert_no_difference(audit_of(play, tmp_path))


def test_a_second_restore_may_lose_the_repetition_of_an_event_that_came_too_early(years, tmp_path):
    year = years.ordinary
    play = play_events(year, [sent for sent in year.sent if at("03-20 08:30") <= sent.arrival][:2])
    draft, signature = restore(play, play.size)
    resend(play, signature, draft)
    assert play.outcome_of(signature.act).decision == "PLEDGE_NOT_OPEN"
    size = len(play.raw)
    play.enter_again(signature, None)
    resend(play, *restore(play, size))

    assert_no_difference(audit_of(play, tmp_path))


def test_an_event_may_be_entered_again_after_each_restore_of_the_same_backup(years, tmp_path):
    year = years.ordinary
    play = play_events(year, [year.last("report-submitted", "LCA")])
    grant = {"recorder": "LCH", "units": ["SLA"], "basis": "CV 3"}
    play.enter(Act(AUTHORITY, "thidua.units.recording-granted.v1", grant, play.now), play.now)
    for _ in range(2):
        report, granted = restore(play, play.size)
        resend(play, report)
        play.enter_again(granted, None)
    assert play.outcome_of(granted.act).decision == RECORDED

    assert_no_difference(audit_of(play, tmp_path))
