"""After a restore, an event that was resent or entered again shows no difference only if the results are the same."""

from random import Random

import pytest

from tests.audit.administration import Office
from tests.audit.attacks import before_vote, declare_restore
from tests.audit.both_verifiers import DIFFERS, NO_DIFFERENCE, auditing_repairs
from tests.audit.dishonest import HonestYear, at, payload
from tests.audit.resending import (
    PRESENT,
    before,
    deciding_opinion,
    lose_since,
    play,
    publish,
    recorded,
    restore_to_before,
    vote,
)

pytestmark = pytest.mark.foreign


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"))


@pytest.fixture(scope="module")
def older_year(tmp_path_factory):
    """A year under the last judge version in which a report that is sent again gets its new date."""
    return HonestYear(tmp_path_factory.mktemp("older"), judge_version=12)


@pytest.fixture(scope="module")
def audit(tmp_path_factory):
    with auditing_repairs(tmp_path_factory.mktemp("archive")) as audit:
        yield audit


def report(operator, time, office="LCA", summary="Báo cáo", **attributes):
    data = {"unit": "LCA", "kind": "yearly", "summary": summary}
    return publish(operator, office, "units.report-submitted.v1", data, time, **attributes)


def extend(operator, last_day, time):
    data = {"deadline": "yearly_report", "last_day": last_day, "reason": "Sự cố", "basis": "CV 1"}
    publish(operator, "BVHTTDL", "units.deadline-extended.v1", data, time)


@pytest.mark.parametrize(
    ("time", "kind"), [("11-21 09:43", NO_DIFFERENCE), ("11-21 10:00", DIFFERS)]
)
def test_a_resent_opinion_must_still_count(year, audit, time, kind):
    operator, opinion = deciding_opinion(year)
    restore_to_before(operator, opinion, time)
    operator.record(opinion, at(time))
    operator.carry_on(at("11-21 10:30"))

    assert operator.entry(opinion).is_recorded
    assert bool(recorded(operator, "chair-elected")) == (kind == NO_DIFFERENCE)
    assert audit(operator).kind == kind


@pytest.mark.parametrize(
    ("was_extended", "kind"), [(False, NO_DIFFERENCE), (True, "repair-not-replayed")]
)
def test_an_uncounted_opinion_is_explained_only_if_the_backup_had_the_closing(
    year, audit, was_extended, kind
):
    operator, opinion = deciding_opinion(year)
    # Only a ballot without a quorum can be extended, so the votes go too.
    operator.roll_back(operator.raw[: -len(PRESENT) - 1])
    first_lost = opinion
    if was_extended:
        data = {
            "ballot": "phieu-3",
            "closes": at("11-21 11:00").isoformat(),
            "reason": "Chờ ý kiến",
        }
        first_lost = publish(operator, "LCH", "ballots.ballot-extended.v1", data, "11-21 09:43")
    operator.kept.clear()
    operator.record(opinion, at("11-21 10:00"))
    restore_to_before(operator, first_lost, "11-21 10:10")
    operator.record(opinion, at("11-21 10:15"))

    assert audit(operator).kind == kind


@pytest.mark.parametrize(
    ("first_step", "resent", "end", "kind"),
    [
        ("report-date", "10-28 09:00", "11-14 00:00", DIFFERS),
        ("report-date", "10-26 23:00", "11-14 00:00", NO_DIFFERENCE),
        ("base", "10-28 09:00", "11-14 00:00", NO_DIFFERENCE),
        ("base", "10-28 09:00", "11-01 00:00", NO_DIFFERENCE),
    ],
    ids=["decides", "same day", "an earlier step decides", "no ranking yet"],
)
def test_a_reports_new_date_must_not_decide_a_tie(older_year, audit, first_step, resent, end, kind):
    def reorder(event):
        event["data"].get("ties", []).sort(key=lambda step: step["by"] != first_step)

    operator = before(older_year, "01-03 00:00")
    play(operator, "01-03 00:00", "10-26 20:00", reorder)
    lost = report(operator, "10-26 20:00")
    restore_to_before(operator, lost, "10-26 21:00")
    play(operator, "10-26 21:00", resent)
    operator.record(lost, at(resent))
    play(operator, resent, end)

    for ranking in recorded(operator, "ranking-consolidated"):
        assert first_step in [row.get("tie") for row in ranking["rows"]]
    assert audit(operator).kind == kind


@pytest.mark.parametrize(
    ("first", "last", "kind"),
    [("2020-11-01", "2020-11-15", NO_DIFFERENCE), ("2020-11-15", "2020-11-01", DIFFERS)],
)
def test_lateness_follows_the_deadline_that_the_ranking_used(older_year, audit, first, last, kind):
    operator = before(older_year, "10-26 20:00")
    lost = report(operator, "10-26 20:00")
    restore_to_before(operator, lost, "10-26 21:00")
    play(operator, "10-26 21:00", "11-13 06:00")
    extend(operator, first, "11-13 06:00")
    operator.record(lost, at("11-13 06:10"))
    extend(operator, last, "11-13 06:20")
    play(operator, "11-13 06:00", "11-14 00:00")

    assert recorded(operator, "ranking-consolidated")
    assert audit(operator).kind == kind


@pytest.mark.parametrize(
    "flaw", [None, "data", "correction", "before the restore", "no original", "added key", "late"]
)
def test_an_event_entered_again_must_match_its_kept_original(older_year, audit, flaw):
    operator = before(older_year, "10-26 20:00")
    lost = report(operator, "10-26 20:00")
    lose_since(operator, lost)
    if flaw == "before the restore":
        report(operator, "10-26 20:30")
    data = {"position": operator.size, "reason": "Đĩa hỏng"}
    operator.administer("log-restored.v1", data, at("10-26 21:00"))
    office = Office(operator, Random(1), at("10-26 21:30"), "LCA", "units")
    if flaw == "added key":
        office.revoke("LCA")
    else:
        office.rotate("LCA")
    if flaw == "no original":
        operator.kept.remove(lost)
    changes = {
        "data": {"summary": "Khác"},
        "correction": {"correction": "Ghi nhầm số liệu"},
        "late": {"time": "11-05 09:00"},
    }
    if flaw != "before the restore":
        report(operator, **{"time": "10-26 22:00"} | changes.get(flaw, {}))
    if flaw == "late":
        play(operator, "11-05 09:01", "11-14 00:00")

    kinds = {None: NO_DIFFERENCE, "no original": "repair-not-replayed"}
    assert audit(operator).kind == kinds.get(flaw, DIFFERS)


@pytest.mark.parametrize(
    ("lost", "again", "kind"),
    [
        ("SLA:yes SLA:no", "SLA:yes SLA:no", NO_DIFFERENCE),
        ("SLA:yes SLA:no", "SLA:no SLA:yes", DIFFERS),
        ("SLA:yes SLA:no SLA:yes", "SLA:yes SLA:no", DIFFERS),
        ("SLA:yes SLA:yes", "SLA:yes", DIFFERS),
        ("SLA:yes", "LCA:yes", DIFFERS),
    ],
)
def test_each_lost_vote_is_entered_again_by_its_unit_and_in_order(year, audit, lost, again, kind):
    operator, _ = before_vote(year)
    for second, choice in enumerate(lost.split()):
        vote(operator, *choice.split(":"), f"11-21 09:45:0{second}")
    lose_since(operator, operator.kept[0])
    declare_restore(operator, at("11-21 09:46"))
    for second, choice in enumerate(again.split()):
        vote(operator, *choice.split(":"), f"11-21 09:47:0{second}")

    assert audit(operator).kind == kind


def lost_paper_ballot(year):
    """Return a log that has lost a lowered quota and the whole ballot that it forbids, and the lost events."""
    operator = before(year, "11-21 09:00")
    quota = {"title": "co-bo", "quota": 2, "basis": "CV 1"}
    lost = [publish(operator, "BVHTTDL", "ballots.quota-set.v1", quota, "11-21 08:55")]
    for sent in year.sent:
        if at("11-21 09:00") <= sent.arrival < at("11-21 09:20"):
            operator.record(sent.jws, sent.arrival)
            lost.append(sent.jws)
    restore_to_before(operator, lost[0], "11-21 09:30")
    return operator, lost


@pytest.mark.parametrize(("place", "kind"), [(0, NO_DIFFERENCE), (1, DIFFERS), (99, DIFFERS)])
def test_a_resent_quota_must_still_precede_its_ballot(year, audit, place, kind):
    operator, (quota, *lost) = lost_paper_ballot(year)
    lost.insert(place, quota)
    for second, jws in enumerate(lost):
        operator.record(jws, at(f"11-21 09:31:{second:02}"))

    assert operator.entry(quota).is_recorded
    assert bool(recorded(operator, "outcome-decided")) == (kind == DIFFERS)
    assert audit(operator).kind == kind


@pytest.mark.parametrize("repeat", ["first", "last"])
def test_a_whole_lost_ballot_is_the_same_whatever_the_order_of_its_resent_votes(
    year, audit, repeat
):
    def set_rule(event):
        for question in event["data"].get("voting", {}).get("questions", ()):
            question["repeat"] = repeat

    operator = before(year, "01-03 00:00")
    play(operator, "01-03 00:00", "11-21 09:40", set_rule)
    data = payload(year.last("ballot-opened", "LCH").jws)["data"]
    opening = publish(operator, "LCH", "ballots.ballot-opened.v1", data, "11-21 09:40")
    units = [*PRESENT, "CBG"]
    votes = [vote(operator, unit, "yes", f"11-21 09:41:0{n}") for n, unit in enumerate(units)]
    restore_to_before(operator, opening, "11-21 09:44")
    for second, jws in enumerate([opening, *reversed(votes)]):
        operator.record(jws, at(f"11-21 09:45:0{second}"))
    operator.carry_on(at("11-21 10:00"))

    reason = {"first": "all-voted", "last": "deadline"}[repeat]
    assert recorded(operator, "ballot-closed")[-1]["reason"] == reason
    assert recorded(operator, "chair-elected")
    assert audit(operator).kind == NO_DIFFERENCE
