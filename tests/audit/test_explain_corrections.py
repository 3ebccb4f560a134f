"""Explanations and minutes name corrections, reopenings and annulments, and do not rely on replaced events."""

import pytest

from services.portal.features.papers.catalogue import DOCUMENT_KINDS, build_document
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.tools.auditing.explaining import explain
from services.tools.auditing.minutes import format_minutes, generate_minutes
from services.tools.auditing.replaying import replay_read_models
from tests.audit.changed_years import CYCLE, archive_of, changed, first, until, withdrawal
from thidua.contracts import ballots as b
from thidua.contracts import units as u


def reasons(chain):
    return " | ".join(why.vi for link in chain.links.values() for why in link.why)


@pytest.fixture(scope="module")
def rescored(tmp_path_factory):
    """The seed year up to the dossiers, in which the leader's bonus is then corrected and another is withdrawn."""
    lines = until(b.DossierSubmitted)
    last, bonus = lines[-1], first(u.PointsAdjusted)
    return archive_of(
        tmp_path_factory.mktemp("rescored"),
        [
            *lines,
            withdrawal(u.CycleEventWithdrawn, last, u.ScoringClosed, "Phát hiện sai điểm thưởng"),
            changed(
                bonus,
                time=last.time,
                data={**bonus.data, "points": "1"},
                correction="Ghi nhầm điểm thưởng",
            ),
            withdrawal(
                u.CycleEventWithdrawn,
                last,
                u.PointsAdjusted,
                "Giải của năm trước",
                unit="LSN",
                adjustment="thuong-1",
            ),
            changed(first(u.ScoringClosed), time=last.time),
        ],
    )


def test_a_ranking_is_recomputed_from_the_events_in_force_and_names_every_remedy(rescored):
    chain = explain(rescored, ["ranking", CYCLE])
    assert chain.findings == []
    for text in (
        "BVHTTDL rút lại mục",
        "Phát hiện sai điểm thưởng",
        "LCH đính chính mục",
        "Ghi nhầm điểm thưởng",
        "Giải của năm trước",
    ):
        assert text in reasons(chain)


def test_a_units_rank_names_only_the_remedies_that_concern_it(rescored):
    named = reasons(explain(rescored, ["ranking", CYCLE, "LSN"]))
    assert "Giải của năm trước" in named
    assert "Ghi nhầm điểm thưởng" not in named


def test_a_proposal_under_the_earlier_ranking_is_complete_but_outdated(rescored):
    chain = explain(rescored, ["award", CYCLE, "LCA", "co-bo"])
    assert chain.findings == []
    assert any(
        "bảng xếp hạng đã có bản mới" in item["vi"] for item in chain.to_json_dict()["outdated"]
    )


def test_the_changes_between_two_rankings_are_listed_in_order(rescored):
    chain = explain(rescored, ["ranking", CYCLE])
    changes = [chain.links[note.position] for note in chain.notes if note.kind == "change"]
    assert [link.signer.partition("/")[0] for link in changes] == ["BVHTTDL", "LCH", "BVHTTDL"]


def test_the_conference_minutes_warn_of_a_ranking_that_was_replaced(rescored):
    conference = first(b.ConferenceOpened).data["conference"]
    with replay_read_models(rescored.pages, rescored.size) as read:
        boxes = BallotArchiveCache(lambda: rescored.size, rescored.entries)
        minutes = repr(
            build_document(read, boxes, DOCUMENT_KINDS["bien-ban-hoi-nghi"], CYCLE, conference)
        )
    assert "bảng xếp hạng đã có bản mới" in minutes


def test_a_vote_that_a_corrected_threshold_would_change_is_complete_but_outdated(tmp_path):
    lines, rulebook = until(b.DossierSubmitted), first(u.RulebookAdopted)
    voting = rulebook.data["voting"]
    unanimous = {"threshold": {"num": 1, "den": 1, "op": "at-least"}}
    voting = voting | {"questions": [question | unanimous for question in voting["questions"]]}
    data = rulebook.data | {"voting": voting}
    corrected = changed(rulebook, time=lines[-1].time, data=data, correction="Ghi nhầm tỷ lệ")
    chain = explain(archive_of(tmp_path, [*lines, corrected]), ["award", CYCLE, "LSN", "co-bo"])
    assert chain.findings == []
    assert any("quy chế sau khi sửa" in item["vi"] for item in chain.to_json_dict()["outdated"])


def test_an_annulled_ballot_has_no_outcome_and_proposes_nobody(tmp_path):
    lines, reason = until(b.DossierSubmitted), "Kiểm phiếu sai quy trình"
    archive = archive_of(
        tmp_path,
        [
            *lines,
            withdrawal(b.BallotEventWithdrawn, lines[-1], b.BallotOpened, reason, ballot="phieu-1"),
        ],
    )

    ballot, award = (
        explain(archive, ["ballot", CYCLE, "phieu-1"]),
        explain(archive, ["award", CYCLE, "LCA", "co-bo"]),
    )

    assert (ballot.findings, award.findings) == ([], [])
    assert "annulled" in ballot.conclusion.en
    assert "was not proposed" in award.conclusion.en
    assert reason in reasons(ballot)
    assert reason in reasons(award)
    assert reason in format_minutes(
        generate_minutes(archive, CYCLE, "phieu-1", archive.size).minutes
    )


def test_what_a_key_signed_since_it_is_suspect_needs_review(tmp_path):
    lines, closed = until(b.DossierSubmitted), first(u.ScoringClosed)
    data = {"kid": "LCH/1", "reason": "Lộ khóa", "suspect_from": f"{closed.time:%Y-%m-%d}"}
    revoked = changed(lines[0], time=lines[-1].time, type=u.KeyRevoked.TYPE, data=data)
    chain = explain(archive_of(tmp_path, [*lines, revoked]), ["ranking", CYCLE])

    signed = [link for link in chain.links.values() if link.signer == data["kid"]]
    since = {link.position for link in signed if link.rx >= data["suspect_from"]}
    assert 0 < len(since) < len(signed)
    assert {item.position for item in chain.outdated} == since
    assert all("nghi bị lộ" in item.words.vi for item in chain.outdated)
    assert chain.findings == []
