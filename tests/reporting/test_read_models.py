"""The read models of the year 2020, as pages and the API ask for them."""

from collections.abc import Iterator
from datetime import UTC, date, datetime
from decimal import Decimal

import pytest
lazy from sqlalchemy import Engine

from services.reporting.engine.database import create_bookkeeping_tables
from services.reporting.engine.snapshot import NoReadModelsError, ReadSnapshot, read_snapshot
from services.reporting.projector.live import Projector
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.conference.conferences import cluster_report, list_conferences
from services.reporting.read_models.dossier_queries import list_dossiers
from services.reporting.read_models.keys.keys import all_keys
from services.reporting.read_models.log.refused import find_refused_event, refused_events
from services.reporting.read_models.log.timeline import find_timeline_entry, timeline_entries
from services.reporting.read_models.nominations import list_eligibility_results
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.officers.seats import officers_by_year, read_officers
from services.reporting.read_models.outcome import read_cycle_outcome
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.registry.members import list_cluster_members
from services.reporting.read_models.registry.unit_queries import find_unit, get_name_lookup
from services.reporting.read_models.reports.report_queries import list_reports
from services.reporting.read_models.rulebook.rules import (
    find_general_regulation,
    find_rulebook,
    holidays,
)
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.scoring.score_queries import (
    list_evidence_files,
    read_unit_scores,
)
from services.reporting.read_models.voting.ballot_queries import ballot_details, list_ballots
from services.reporting.read_models.year.board import read_progress_board
from services.reporting.read_models.year.cycles import all_cycles
from services.reporting.read_models.year.milestones import list_milestones
from tests.reporting import secret_ballot
from tests.reporting.entries import CYCLE, MINISTRY, NEXT, Entries, unit
from tests.reporting.year import CHAIR, FLAG, PRAISE, UNITS, founding, rulebook, spring, year_2020
from tests.reporting.year import ranking as ranked
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV2


@pytest.fixture
def read(told: Engine) -> Iterator[ReadSnapshot]:
    with read_snapshot(told) as looked:
        yield looked


def follow(engine: Engine, log: Entries) -> Engine:
    projector = Projector(engine)
    projector.start()
    projector.apply(log.raw)
    return engine


def test_the_outcome_of_the_year_2020(told: Engine, year: Entries) -> None:
    found = read_cycle_outcome(told, CYCLE)
    assert (found["chair"], found["deputy"], found["signatures"]) == ("LCA", "HGI", 7)
    assert [(r["unit"], r["total"], r["rank"]) for r in found["ranking"]] == [
        ("LCA", "98.5", 1),
        ("LCH", "98.5", 2),
        ("LSN", "97.0", 3),
        ("SLA", "96.0", 4),
        ("HGI", "96.0", 5),
        ("DBN", "95.0", 6),
        ("CBG", "93.5", 7),
    ]
    assert found["ballots"][0] == {
        "ballot": "phieu-1",
        "subject": FLAG,
        "mode": "paper",
        "issued": 7,
        "returned": 7,
        "valid": 7,
        "votes": {"LCA": 7, "LCH": 7, "LSN": 6, "SLA": 1},
        "threshold": 5,
        "passed": ["LCA", "LCH", "LSN"],
    }
    assert [one["mode"] for one in found["ballots"]] == ["paper", "paper", "roll-call", "roll-call"]
    assert {one["unit"] for one in found["awards"] if one["award"] == FLAG} == {"LCA", "LCH", "LSN"}
    assert {one["state"] for one in found["awards"]} == {"decided"}
    assert len(found["awards"]) == 7
    assert found["reward_total"] == 47_680_000
    assert found["entries"] == len(year.raw)
    assert (found["recorded"], found["refused"]) == (len(year.raw) - 2, 2)


def test_nothing_can_be_read_before_the_first_start(engine: Engine) -> None:
    create_bookkeeping_tables(engine)
    with pytest.raises(NoReadModelsError), read_snapshot(engine):
        pass


def test_a_unit_shows_names_validity_and_memberships(read: ReadSnapshot) -> None:
    found = find_unit(read, "LCA")
    assert found is not None
    assert found.names[0].short_vi == "Sở VHTTDL Lào Cai"
    assert [m.cluster for m in found.memberships] == ["BGPB"]
    assert found.ended is None
    assert list_cluster_members(read, "BVHTTDL", "BGPB", date(2020, 5, 1)) == list(UNITS)
    assert list_cluster_members(read, "BVHTTDL", "BGPB", date(2008, 3, 31)) == []


def test_a_merged_unit_ends_and_its_heir_keeps_its_history(engine: Engine) -> None:
    log = Entries()
    founding(log)
    log.publish_event(
        MINISTRY,
        u.UnitRegistered(
            unit="TQU",
            name_vi="Sở Văn hóa, Thể thao và Du lịch Tuyên Quang",
            short_vi="Sở VHTTDL Tuyên Quang",
            kind="culture-sports-tourism",
            province="TQU",
            valid_from=date(2025, 7, 1),
            basis="NQ 202/2025/QH15",
        ),
        at="2025-06-30 08:00",
    )
    on = date(2025, 7, 1)
    log.publish_event(
        MINISTRY, u.UnitMerged(units=("HGI",), into="TQU", on=on, basis="NQ 202/2025/QH15")
    )
    ended = {"last_day": date(2025, 6, 30), "basis": "NQ 202/2025/QH15"}
    log.publish_event(MINISTRY, u.MembershipEnded(cluster="BGPB", unit="HGI", **ended))
    with read_snapshot(follow(engine, log)) as read:
        old, heir = find_unit(read, "HGI"), find_unit(read, "TQU")
        assert old is not None
        assert heir is not None
        assert (old.ended, old.into) == ("2025-07-01", ["TQU"])
        assert [change.change for change in old.changes] == ["registered", "merged"]
        assert heir.predecessors == ["HGI"]
        assert "HGI" in list_cluster_members(read, "BVHTTDL", "BGPB", date(2025, 6, 30))
        assert "HGI" not in list_cluster_members(read, "BVHTTDL", "BGPB", on)


def test_a_unit_is_called_what_it_was_called_on_the_day(engine: Engine) -> None:
    log = Entries()
    founding(log)
    named = {"name_vi": "Sở Văn hóa Lào Cai", "short_vi": "Sở VH Lào Cai"}
    renamed = u.UnitRenamed(unit="LCA", valid_from=date(2021, 1, 1), basis="QĐ 2", **named)
    log.publish_event(MINISTRY, renamed)
    with read_snapshot(follow(engine, log)) as read:
        called = get_name_lookup(read)
        assert called.short_name("LCA", date(2020, 12, 31)) == "Sở VHTTDL Lào Cai"
        assert called.short_name("LCA", date(2021, 1, 1)) == "Sở VH Lào Cai"
        # The log has not reached the day of the new name.
        assert called.short_name("LCA") == "Sở VHTTDL Lào Cai"
        assert called.short_name("XXX") == "XXX"


def test_the_rules_come_back_as_they_were_said(read: ReadSnapshot) -> None:
    rules = find_general_regulation(read, "BVHTTDL", 2020)
    assert rules is not None
    assert [title.code for title in rules.titles] == [FLAG, PRAISE]
    book = find_rulebook(read, CYCLE)
    assert book is not None
    assert [one.code for one in book.rules.scoring.criteria] == ["I.1", "II.1"]
    assert holidays(read, "BVHTTDL") == {date(2021, 1, 1)}


def test_the_board_tells_done_late_open_and_missed(read: ReadSnapshot) -> None:
    found = read_progress_board(read, CYCLE)
    cells = {row.unit: {cell.step: cell for cell in row.cells} for row in found.rows}
    assert sorted(cells) == list(UNITS)
    assert cells["DBN"]["registration"].state == "done"
    assert cells["DBN"]["report"].state == "late"
    assert cells["LCA"]["report"].state == "done"
    assert cells["LCA"]["report"].until == "2020-10-30"
    assert cells["LCA"]["half-year-report"].state == "not-needed"
    assert cells["HGI"]["dossier"].state == "done"
    assert cells["HGI"]["dossier"].sent_on == "2020-12-04"


def test_the_board_says_what_comes_next_until_when(engine: Engine) -> None:
    log = Entries()
    founding(log)
    log.publish_event(MINISTRY, u.CycleOpened(), at="2020-01-10 08:00")
    aims = (u.Aim(title=FLAG),)
    log.publish_event(
        unit("LCA"), u.ParticipationRegistered(unit="LCA", aims=aims), at="2020-03-01 08:00"
    )
    with read_snapshot(follow(engine, log)) as read:
        first = read_progress_board(read, CYCLE).next[0]
        assert (first.step, first.until, first.overdue) == ("registration", "2020-03-24", False)
        until = {one.step: one.until for one in read_progress_board(read, CYCLE).next}
        assert until["pledge"] is not None
        assert until["pledge"] == until["pledge-sent"], "it is signed before it is sent"
        assert sorted(first.units) == [code for code in UNITS if code != "LCA"]
        later = read_progress_board(read, CYCLE, local("2020-03-25 00:00"))
        assert later.next[0].overdue
        cells = {row.unit: row.cells[0].state for row in later.rows}
        assert (cells["LCA"], cells["HGI"]) == ("done", "missed")


def test_a_dossier_is_overdue_only_for_a_unit_that_was_proposed(engine: Engine) -> None:
    log = Entries()
    founding(log)
    after = local("2021-01-20 08:00")

    def dossiers(read: ReadSnapshot) -> dict[str, str]:
        rows = read_progress_board(read, CYCLE, after).rows
        return {row.unit: next(c.state for c in row.cells if c.step == "dossier") for row in rows}

    with read_snapshot(follow(engine, log)) as read:
        assert set(dossiers(read).values()) == {"open"}
        assert [
            one.overdue
            for one in read_progress_board(read, CYCLE, after).next
            if one.step == "dossier"
        ] == [False]
    proposal = {"order": 1, "ballot": "p", "votes": 7, "against_ranking": False}
    log.publish_event("/services/ballots", b.ProposalRecorded(title=FLAG, unit="LCA", **proposal))
    with read_snapshot(follow(engine, log)) as read:
        found = dossiers(read)
        assert found.pop("LCA") == "missed"
        assert set(found.values()) == {"not-needed"}
        [step] = [
            one for one in read_progress_board(read, CYCLE, after).next if one.step == "dossier"
        ]
        assert (step.units, step.overdue) == (["LCA"], True)


def test_a_withdrawn_report_is_open_again(engine: Engine) -> None:
    log = Entries()
    founding(log)
    log.publish_event(
        unit("LCA"), u.ReportSubmitted(unit="LCA", kind="yearly"), at="2020-10-01 08:00"
    )
    withdrawn = u.ReportWithdrawn(unit="LCA", kind="yearly", reason="Nhầm tệp")
    log.publish_event(unit("LCA"), withdrawn)
    with read_snapshot(follow(engine, log)) as read:
        row = next(row for row in read_progress_board(read, CYCLE).rows if row.unit == "LCA")
        assert next(cell for cell in row.cells if cell.step == "report").state == "open"
        assert list_reports(read, CYCLE, "LCA")[0]["state"] == "withdrawn"


def test_a_withdrawal_shows_the_report_again_that_had_been_replaced(engine: Engine) -> None:
    log = Entries(judge=2)
    founding(log)
    first = u.ReportSubmitted(unit="LCA", kind="yearly", figures={"khach": Decimal(12)})
    log.publish_event(unit("LCA"), first, at="2020-10-26 08:00")
    log.publish_event(
        unit("LCA"), u.ReportSubmitted(unit="LCA", kind="yearly"), at="2020-11-02 08:00"
    )
    withdrawn = u.ReportWithdrawn(unit="LCA", kind="yearly", reason="Gửi nhầm lần hai")
    log.publish_event(unit("LCA"), withdrawn, at="2020-11-02 09:00")
    with read_snapshot(follow(engine, log)) as read:
        (report,) = list_reports(read, CYCLE, "LCA")
        assert (report["state"], report["figures"]) == ("submitted", {"khach": "12.0"})
        row = next(row for row in read_progress_board(read, CYCLE).rows if row.unit == "LCA")
        cell = next(cell for cell in row.cells if cell.step == "report")
        assert (cell.state, cell.rx) == ("done", report["rx"])


def test_cycles_and_milestones(read: ReadSnapshot) -> None:
    assert [one.year for one in all_cycles(read)] == [2021, 2020]
    passed = [one.milestone for one in list_milestones(read, CYCLE)]
    assert passed[0] == "rulebook"
    assert {"pledge-sent", "ranking", "conference-closed", "notified"} <= set(passed)


def test_scores_show_own_and_verified_points_with_reasons(read: ReadSnapshot) -> None:
    found = read_unit_scores(read, CYCLE, "CBG")
    assert found.self_total == "97.5"
    line = found.criteria[0]
    assert (line.self_points, line.points, line.ground) == ("58.0", "56.0", "cross-check")
    assert line.reason == "Thiếu minh chứng"
    assert found.criteria[1].ground == "self"
    assert {one["kind"]: one["points"] for one in found.adjustments} == {
        "bonus": "0.5",
        "minus": "1.0",
    }
    assert found.protests[0]["outcome"] == "rejected"


def test_a_file_shows_whether_the_store_holds_it_and_where_else_it_is_used(engine: Engine) -> None:
    log = Entries()
    founding(log)
    spring(log)
    first, second, third = (letter * 64 for letter in "abc")
    of_store = {
        sha256: EvidenceV2(sha256=sha256, bytes=10, name=f"{sha256[:16]}.pdf")
        for sha256 in (first, third)
    }
    report = EvidenceV2(sha256=first, bytes=10, name="Báo cáo.pdf", criterion="I.1")
    log.publish_event(unit("LCA"), u.ReportSubmitted(unit="LCA", kind="yearly", evidence=(report,)))
    mark = u.Mark(criterion="I.2", points=Decimal(5), evidence=(first, second))
    log.publish_event(unit("LCA"), u.ScoreSheetSubmitted(unit="LCA", rulebook=1, marks=(mark,)))
    log.publish_event(unit("HGI"), u.ReportSubmitted(unit="HGI", kind="yearly", evidence=(report,)))
    store = "/services/door"
    log.publish_event(store, u.EvidenceStored(unit="LCA", evidence=of_store[first]))
    log.publish_event(store, u.EvidenceStored(unit="LCA", evidence=of_store[third]))
    log.publish_event(store, u.EvidenceStored(unit="SLA", evidence=of_store[first]))
    log.publish_event(store, u.EvidenceStored(unit="HGI", evidence=of_store[first]))
    log.publish_event(store, u.EvidenceStored(unit="LCA", evidence=of_store[first]), NEXT)

    with read_snapshot(follow(engine, log)) as read:
        files = {one.sha256: one for one in list_evidence_files(read, CYCLE, "LCA")}
    stored, missing = files[first], files[second]
    assert (stored.name, stored.criteria) == ("Báo cáo.pdf", ["I.1", "I.2"])
    assert stored.also == [(CYCLE, "HGI"), (NEXT, "LCA")]
    assert stored.position is not None
    assert (missing.position, missing.name, missing.criteria) == (None, None, ["I.2"])
    assert third not in files, "an upload that nothing cites is private"


def test_the_ranking_shows_its_reasons_and_that_it_was_approved(read: ReadSnapshot) -> None:
    found = find_ranking(read, CYCLE)
    assert found is not None
    assert found.approved is not None
    assert found.accepted is not None
    second = found.rows[1]
    assert (second.unit, second.self_score, second.base, second.tie) == (
        "LCH",
        "97.5",
        "96.5",
        "base",
    )
    assert {reason["kind"] for reason in second.reasons} == {"bonus", "cross-check"}


def test_a_corrected_ranking_is_a_new_version_and_the_approved_one_stays_readable(
    engine: Engine,
) -> None:
    log = Entries()
    founding(log)
    log.publish_event(CHAIR, rulebook())
    log.publish_event(CHAIR, u.CrossCheckRecorded(unit="LCA", team="doan-1", findings=()))
    log.publish_event("/services/units", ranked(1), at="2020-11-13 08:00")
    log.publish_event(CHAIR, b.RankingApproved(ranking=1))
    corrected = u.ScoreCorrected(
        unit="LCA",
        criterion="I.1",
        points=Decimal(50),
        reason="Sai số liệu",
        reference="BB 01",
    )
    log.publish_event(CHAIR, corrected)
    log.publish_event("/services/units", ranked(2))
    with read_snapshot(follow(engine, log)) as read:
        old, new = find_ranking(read, CYCLE, 1), find_ranking(read, CYCLE)
        assert old is not None
        assert new is not None
        assert (old.newest, old.approved is None) == (False, False)
        assert (new.version, new.newest, new.approved) == (2, True, None)
        assert read_unit_scores(read, CYCLE, "LCA").criteria[0].ground == "correction"


def test_the_pledge_shows_signatures_targets_revisions_and_results(read: ReadSnapshot) -> None:
    found = find_pledge(read, CYCLE)
    assert found is not None
    assert (found.state, found.signed_units) == ("sent", list(UNITS))
    target = found.targets[0]
    assert (target.first_value, target.value) == ("500.0", "300.0")
    assert target.revisions[0]["reason"] == "Giãn cách xã hội"
    assert [(one.unit, one.met) for one in target.results] == [("LCA", True)]


def test_who_has_not_signed_is_open_and_who_declined_says_why(engine: Engine) -> None:
    log = Entries()
    founding(log)
    targets = (p.Target(target="x", name_vi="X", measure="%", value=Decimal(1), sense="at-most"),)
    drafted = log.publish_event(
        CHAIR, p.PledgeDrafted(version=1, theme="T", text="N", targets=targets)
    )
    opened = p.PledgeOpened(version=1, draft=drafted, chair="LCH", members=UNITS)
    log.publish_event("/services/pledges", opened)
    log.publish_event(
        unit("SLA"), p.PledgeDeclined(unit="SLA", version=1, reason="Chưa thống nhất")
    )
    with read_snapshot(follow(engine, log)) as read:
        found = find_pledge(read, CYCLE)
        assert found is not None
        answers = {one.unit: (one.answer, one.reason) for one in found.signatures}
        assert answers["SLA"] == ("declined", "Chưa thống nhất")
        assert answers["LCA"] == ("open", None)


def test_a_ballot_shows_what_came_back_and_the_threshold(read: ReadSnapshot) -> None:
    found = ballot_details(read, CYCLE, "phieu-1")
    assert found is not None
    ballot = found.ballot
    assert (ballot.state, ballot.issued, ballot.valid, ballot.needed) == ("decided", 7, 7, 5)
    assert (ballot.base_of, ballot.base, ballot.share) == ("members", 7, "≥ 2/3")
    assert found.counts[0]["signed_by"] == ["truong-ban"]
    called = ballot_details(read, CYCLE, "phieu-3")
    assert called is not None
    assert called.answered == list(UNITS)
    assert len(called.votes) == 7
    assert [one.ballot for one in list_ballots(read, CYCLE)] == [f"phieu-{n}" for n in (1, 2, 3, 4)]


def test_nobody_sees_how_others_voted_while_a_ballot_is_open(engine: Engine) -> None:
    log = Entries()
    founding(log)
    log.publish_event(
        CHAIR,
        b.BallotOpened(
            ballot="phieu",
            about="chair",
            mode="roll-call",
            nominees=("LCA",),
            for_year=2021,
            closes=datetime(2020, 11, 21, 5, tzinfo=UTC),
        ),
        at="2020-11-21 08:00",
    )
    log.publish_event(unit("LCA"), b.VoteCast(ballot="phieu", marks={"LCA": "yes"}))
    with read_snapshot(follow(engine, log)) as read:
        found = ballot_details(read, CYCLE, "phieu")
        assert found is not None
        assert found.answered == ["LCA"]
        assert found.votes == []
        assert all("yes" not in str(one.facts) for one in timeline_entries(read))


def test_conferences_show_attendance_board_and_minutes(read: ReadSnapshot) -> None:
    (found,) = list_conferences(read, CYCLE)
    assert (found.state, found.presiding, found.present) == ("closed", "LCH", list(UNITS))
    assert found.board == [{"member": "truong-ban", "unit": "CBG", "head": True}]
    assert found.minutes is not None
    report = cluster_report(read, CYCLE)
    assert report is not None
    assert report["by"] == "LCH"


def test_eligibility_names_rule_fact_and_event(read: ReadSnapshot) -> None:
    verdict = list_eligibility_results(read, CYCLE)[0]
    assert (verdict.unit, verdict.title, verdict.eligible) == ("CBG", FLAG, True)
    assert verdict.findings == [
        {"rule": "registration", "holds": True, "fact": "Đã đăng ký", "event": "e" * 43}
    ]


def test_officers_go_through_the_years_with_dates(read: ReadSnapshot) -> None:
    this, following = read_officers(read, CYCLE), read_officers(read, NEXT)
    assert this.chair is not None
    assert this.chair.status == "carried-over"
    assert following.chair is not None
    assert [step.status for step in following.history if step.office == "chair"] == [
        "elected",
        "recognised",
    ]
    assert following.history[0].on == "2020-11-21"
    assert following.chair.on == "2021-03-26"
    assert [one.year for one in officers_by_year(read, "BVHTTDL", "BGPB")] == [2021, 2020]


@pytest.mark.parametrize("at", ["2020-01-02 08:00", "2021-03-25 23:59"])
def test_an_entry_with_an_earlier_arrival_time_unseats_nobody(engine, at):
    log = year_2020()
    restored = u.LogRestored(position=len(log.raw), reason="Diễn tập khôi phục")
    log.publish_event(MINISTRY, restored, at=at)

    with read_snapshot(follow(engine, log)) as read:
        chair = read_officers(read, NEXT).chair
        assert (chair.unit, chair.status) == ("LCA", "recognised")
        assert acting_officers(read, NEXT).units == ("LCA", "HGI")
    outcome = read_cycle_outcome(engine, CYCLE)
    assert (outcome["chair"], outcome["deputy"]) == ("LCA", "HGI")


def test_a_refused_and_elected_anew_deputy_keeps_the_whole_history(engine: Engine) -> None:
    log = Entries()
    founding(log)
    elected = {"for_year": 2021, "ballot": "phieu-4", "votes": 7}
    log.publish_event(
        "/services/ballots", b.DeputyElected(unit="HGI", **elected), at="2020-11-21 08:00"
    )
    refused = {"reason": "Không đủ điều kiện", "decided_on": date(2021, 3, 26)}
    refusal = b.RecognitionRefused(office="deputy", unit="HGI", **refused)
    log.publish_event(MINISTRY, refusal, NEXT, at="2021-03-26 08:00")
    log.publish_event("/services/ballots", b.DeputyElected(unit="SLA", **elected), NEXT)
    with read_snapshot(follow(engine, log)) as read:
        found = read_officers(read, NEXT)
        assert [(s.unit, s.status) for s in found.history] == [
            ("HGI", "elected"),
            ("HGI", "refused"),
            ("SLA", "elected"),
        ]
        assert found.deputy is not None
        assert found.deputy.unit == "SLA"


def test_targets_and_results_count_millions(engine: Engine) -> None:
    log = Entries(judge=2)
    founding(log)
    target = p.TargetV2(
        target="luot-khach",
        name_vi="Lượt khách du lịch",
        measure="lượt",
        value=Decimal(5_000_000),
        sense="at-least",
    )
    log.publish_event(
        CHAIR, p.PledgeDraftedV2(version=1, theme="2020", text="Giao ước", targets=(target,))
    )
    reported = p.TargetResultReportedV2(
        unit="LCA", target="luot-khach", value=Decimal(5_234_567), as_of=date(2020, 10, 31)
    )
    log.publish_event(unit("LCA"), reported, at="2020-11-02 08:00")
    with read_snapshot(follow(engine, log)) as read:
        found = find_pledge(read, CYCLE)
        assert found is not None
        (shown,) = found.targets
        assert (shown.value, shown.results[0].value) == ("5000000.0", "5234567.0")
        assert shown.results[0].met
        assert "5.234.567" in timeline_entries(read, most=1)[0].vi


def test_a_proposal_is_no_award_until_it_is_decided(engine: Engine) -> None:
    log = Entries()
    founding(log)
    for order, code in enumerate(("LCA", "LCH", "LSN", "SLA"), start=1):
        proposal = {"order": order, "ballot": "p", "votes": 7, "against_ranking": False}
        log.publish_event(
            "/services/ballots", b.ProposalRecorded(title=FLAG, unit=code, **proposal)
        )
    decided = {"decision": "QĐ 400", "decided_on": date(2021, 2, 5)}
    log.publish_event(
        MINISTRY, b.AwardDecided(unit="LCA", award=FLAG, reward=11_920_000, **decided)
    )
    log.publish_event(
        MINISTRY, b.AwardDecided(unit="LCH", award=FLAG, reward=11_920_000, **decided)
    )
    log.publish_event(MINISTRY, b.AwardRefused(unit="LSN", title=FLAG, reason="Vượt chỉ tiêu"))
    log.publish_event(
        MINISTRY, b.AwardDecided(unit="LSN", award=PRAISE, reward=2_980_000, **decided)
    )
    later = {"decision": "QĐ 9", "decided_on": date(2022, 5, 5), "reason": "Phát hiện sai phạm"}
    log.publish_event(MINISTRY, b.AwardRevoked(unit="LCA", award=FLAG, **later))
    downgraded = b.AwardDowngraded(unit="LCH", award=FLAG, to=PRAISE, reward=2_980_000, **later)
    log.publish_event(MINISTRY, downgraded)
    with read_snapshot(follow(engine, log)) as read:
        found = read_awards(read, CYCLE)
        assert {(one.unit, one.award): one.state for one in found.rows} == {
            ("LCA", FLAG): "revoked",
            ("LCH", FLAG): "downgraded",
            ("LCH", PRAISE): "decided",
            ("LSN", FLAG): "refused",
            ("LSN", PRAISE): "decided",
            ("SLA", FLAG): "proposed",
        }
        assert found.reward_total == 2 * 2_980_000
        revoked = next(one for one in found.rows if one.state == "revoked")
        assert (revoked.decision, revoked.decided_on) == ("QĐ 400", "2021-02-05")
        assert (revoked.ended_by, revoked.ended_on) == ("QĐ 9", "2022-05-05")
        assert (revoked.decision_position or 0) < (revoked.ended_position or 0)


def test_a_dossier_shows_its_limits_in_working_days_on_both_sides(read: ReadSnapshot) -> None:
    found = next(one for one in list_dossiers(read, CYCLE) if one.unit == "LSN")
    assert (found.state, found.on_time, found.until) == ("appraised", True, "2020-12-04")
    assert [(one.step, one.until, one.late) for one in found.limits] == [
        ("return", "2020-12-10", False),
        ("complete", "2020-12-17", False),
        ("appraise", "2021-01-21", False),
        ("decide", "2021-02-08", False),
        ("notify", "2021-02-19", True),
    ]
    assert [one.step for one in found.limits if one.by == "authority" and one.late] == ["notify"]


def test_a_weekend_day_that_is_worked_instead_counts_for_a_dossiers_limits(engine: Engine) -> None:
    log = year_2020()
    holidays, saturday = (date(2021, 1, 1),), date(2021, 1, 9)
    log.publish_event(
        MINISTRY, u.CalendarPublishedV2(year=2021, holidays=holidays, worked=(saturday,))
    )

    def appraised_until(read: ReadSnapshot) -> str:
        dossier = next(one for one in list_dossiers(read, CYCLE) if one.unit == "LSN")
        return next(one.until for one in dossier.limits if one.step == "appraise")

    with read_snapshot(follow(engine, log)) as read:
        assert appraised_until(read) == "2021-01-20"
        told = timeline_entries(read, most=1)[0]
        assert "ngày làm bù: 09/01/2021" in told.vi
        assert "worked instead: 2021-01-09" in told.en

    log.publish_event(MINISTRY, u.CalendarPublished(year=2021, holidays=holidays))
    with read_snapshot(follow(engine, log)) as read:
        assert appraised_until(read) == "2021-01-21"


def test_nobody_is_late_by_a_limit_in_a_year_without_published_holidays(engine: Engine) -> None:
    log = Entries()
    founding(log)
    spring(log)
    sent = b.DossierReceived(
        unit="HGI", postmark=date(2021, 12, 29), received_on=date(2021, 12, 29)
    )
    log.publish_event(MINISTRY, sent, at="2021-12-29 09:00")

    def returned_until(read: ReadSnapshot) -> tuple[str, bool, int | None]:
        (dossier,) = list_dossiers(read, CYCLE, local("2022-03-01 08:00"))
        limit = next(one for one in dossier.limits if one.step == "appraise")
        return limit.until, limit.late, limit.calendar

    with read_snapshot(follow(engine, log)) as read:
        until, late, calendar = returned_until(read)
        assert (late, calendar) == (False, 2022)
    log.publish_event(MINISTRY, u.CalendarPublished(year=2022, holidays=(date(2022, 1, 3),)))
    with read_snapshot(follow(engine, log)) as read:
        later, late, calendar = returned_until(read)
        assert later > until
        assert (late, calendar) == (True, None)


def test_a_dossier_in_the_post_in_time_is_on_time_however_late_it_arrives(engine: Engine) -> None:
    log = Entries()
    founding(log)
    spring(log)
    for code, sent in (("HGI", date(2020, 12, 4)), ("CBG", date(2020, 12, 5))):
        received = b.DossierReceived(unit=code, postmark=sent, received_on=date(2020, 12, 11))
        log.publish_event(MINISTRY, received, at="2020-12-11 09:00")
    with read_snapshot(follow(engine, log)) as read:
        assert {one.unit: one.on_time for one in list_dossiers(read, CYCLE)} == {
            "HGI": True,
            "CBG": False,
        }


def test_the_timeline_says_each_entry_in_vietnamese_and_english(read: ReadSnapshot) -> None:
    found = timeline_entries(read, unit="LCA", type=p.PledgeSigned.TYPE, subject=CYCLE)
    assert found[0].vi == "Sở VHTTDL Lào Cai ký giao ước thi đua"
    assert found[0].en == "Department of Culture of Lào Cai signed the pledge"
    assert find_timeline_entry(read, event=found[0].hash) == find_timeline_entry(
        read, position=found[0].position
    )
    everything = timeline_entries(read, most=1000)
    assert [one.position for one in everything] == list(range(read.position, 0, -1))
    assert all("{" not in one.vi + one.en for one in everything)
    page = timeline_entries(read, most=5, before=everything[4].position)
    assert page == everything[5:10]


def test_refused_events_say_why_and_what_to_do_but_never_what_they_held(read: ReadSnapshot) -> None:
    said, refused = refused_events(read)
    assert (refused.code, refused.outcome, refused.source) == (
        "DEADLINE_PASSED",
        "refused",
        "/units/CBG",
    )
    assert refused.problem["fix_vi"]
    assert "24/03/2020" in refused.problem["detail_vi"]
    assert (said.outcome, said.source, said.code) == ("said", "/units/SLA", "SCHEMA_INVALID")
    assert "nothing" not in str(said)
    assert find_refused_event(read, refused.position) == refused
    assert timeline_entries(read, most=1, before=refused.position + 1)[0].vi.startswith("Sự kiện")


def test_keys_show_owner_status_and_how_far_their_chains_are(read: ReadSnapshot) -> None:
    keys = {one.kid: one for one in all_keys(read)}
    key = keys["LCA/2020-1"]
    assert (key.owner, key.status) == ("/units/LCA", "active")
    assert {one["service"]: one["seq"] for one in key.chains}["units"] == 3


def test_a_rotated_and_a_revoked_key_keep_their_end(engine: Engine) -> None:
    log = Entries()
    founding(log)
    new = {"new_kid": "LCA/2021-1", "alg": "EdDSA", "spki": "B" * 44, "proof": "B" * 86}
    log.publish_event(unit("LCA"), u.KeyRotated(kid="LCA/2020-1", **new))
    log.publish_event(MINISTRY, u.KeyRevoked(kid="LCA/2021-1", reason="Lộ khóa bí mật"))
    with read_snapshot(follow(engine, log)) as read:
        keys = {one.kid: one for one in all_keys(read)}
        assert (keys["LCA/2020-1"].status, keys["LCA/2020-1"].replaced_by) == (
            "rotated",
            "LCA/2021-1",
        )
        assert keys["LCA/2021-1"].status == "revoked"
        assert keys["LCA/2021-1"].owner == "/units/LCA"


def test_a_secret_ballot_that_was_never_opened_is_named_after_its_question(engine: Engine) -> None:
    follow(engine, secret_ballot.entries(secret_ballot.counted()))
    with read_snapshot(engine) as read:
        told = [one.vi for one in timeline_entries(read, type="thidua.ballots.ballot-voided.v1")]
    assert "Việc bỏ phiếu “Cụm phó” bị hủy: Chia lại người giữ khóa" in told
