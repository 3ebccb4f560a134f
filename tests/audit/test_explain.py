"""Every result of the seed year is explained by its chain; a forged or missing link of it is named."""

import json
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from typer.testing import CliRunner

from services.tools.auditing.explaining import RESULTS, NoSuchResultError, explain
from services.tools.auditing.facts import collect_cycle_events
from services.tools.auditing.output import format_explanation
from tests.audit.commands import APP
from tests.audit.copies import Copy
from tests.audit.sealed import sealed
from tests.support.paths import THREE
from tests.support.played import played
from thidua.audit.verified_archive import HeldFolder, hold
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.language import Language
from thidua.log.entry import read_entry
from thidua.signing.base64url import decode_base64url, encode_base64url
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.merkle import included, leaf_hash
from thidua.tlog.tiles import CHECKPOINT
lazy from services.tools.auditing.chain import Explanation

CYCLE = "BVHTTDL/BGPB/2020"
NEXT = "BVHTTDL/BGPB/2021"
AWARD = ["award", CYCLE, "LCA", "co-bo"]


@pytest.fixture(scope="module")
def held(sealed_year: Copy) -> HeldFolder:
    """The true year, held to its policy once."""
    return hold(sealed_year.folder, sealed_year.policy)


def explained(copy: Copy, words: list[str], position: int | None = None) -> Explanation:
    return explain(hold(copy.folder, copy.policy), words, position)


def results() -> list[list[str]]:
    flags = [(code, "co-bo") for code in ("LCA", "LCH", "LSN")]
    praised = [(code, "bang-khen-bo") for code in ("SLA", "HGI", "DBN", "CBG")]
    return [
        ["ranking", CYCLE],
        ["ranking", CYCLE, "CBG"],
        *(["ballot", CYCLE, f"phieu-{number}"] for number in range(1, 5)),
        *(["award", CYCLE, *award] for award in (*flags, *praised)),
        ["pledge", CYCLE],
        ["pledge", NEXT],
        ["unit", "BVHTTDL", "LCA"],
    ]


@pytest.mark.parametrize("words", results(), ids=" ".join)
def test_a_true_result_has_a_complete_chain_in_words_each_link_proven(
    words: list[str], held: HeldFolder
) -> None:
    chain = explain(held, words)
    assert chain.findings == []
    assert chain.conclusion.vi
    assert len(chain.links) >= 3
    for link in chain.links.values():
        assert link.sentence.vi
        assert link.sentence.en
        assert link.why
        assert link.signer
        [(_, raw)] = held.entries(link.position - 1, link.position)
        hashes = held.proof(link.position).hashes
        assert len(hashes) == len(link.proof)
        assert included(leaf_hash(raw), link.position - 1, held.size, hashes, held.checkpoint.root)


def test_an_award_leads_from_registration_to_the_decision_and_its_money(
    held: HeldFolder,
) -> None:
    chain = explain(held, AWARD)
    figures = [one.vi for link in chain.links.values() for one in link.figures]
    assert "LCA: 97,0 + 1,5 − 0,0 = 98,5, hạng 1" in figures
    assert any("cần số phiếu ≥ 2/3 × 7 (tổng số thành viên) = 5" in one for one in figures)
    assert any(one.startswith("tiền thưởng") and one.endswith("= 11920000") for one in figures)
    why = [one.vi for link in chain.links.values() for one in link.why]
    for reason in (
        "căn cứ của điều kiện “Đăng ký thi đua”",
        "Hội đồng biểu quyết",
        "hội nghị đề nghị",
    ):
        assert reason in why
    assert "tặng Sở VHTTDL Lào Cai" in chain.conclusion.vi


def test_before_the_decision_a_proposal_is_called_one(held: HeldFolder) -> None:
    proposed = collect_cycle_events(held.entries(), CYCLE).all_of_type(b.ProposalRecorded)
    chain = explain(held, AWARD, proposed[-1].position)
    assert chain.findings == []
    assert "chưa quyết định" in chain.conclusion.vi


@pytest.mark.parametrize(
    ("unit", "title", "until", "told"),
    [
        ("SLA", "co-bo", None, "Cờ thi đua của Bộ: được 1 phiếu tán thành, cần từ 5 phiếu"),
        ("CBG", "co-bo", None, "Cờ thi đua của Bộ: không có trong danh sách biểu quyết"),
        ("LCA", "bang-khen-bo", None, "đã được đề nghị tặng Cờ thi đua của Bộ, không nhận cả hai"),
        ("SLA", "co-bo", b.BallotClosed, "Cờ thi đua của Bộ: cuộc biểu quyết chưa kết thúc"),
        ("CBG", "co-bo", b.ConferenceOpened, "Cờ thi đua của Bộ: chưa được đề cử"),
    ],
)
def test_a_unit_without_an_award_is_told_why(
    unit: str, title: str, until: type[Any] | None, told: str, held: HeldFolder
) -> None:
    facts = collect_cycle_events(held.entries(), CYCLE)
    position = None if until is None else facts.all_of_type(until)[0].position - 1
    chain = explain(held, ["award", CYCLE, unit, title], position)
    assert chain.findings == []
    assert told in chain.conclusion.vi


def test_a_unit_that_does_not_meet_a_condition_is_told_which(
    copy: Copy,
) -> None:
    def unmet(data: dict[str, Any]) -> None:
        for row in data["rows"]:
            if row["unit"] == "CBG":
                row["eligible"] = False
                row["findings"][0] |= {"holds": False, "fact": "chưa đăng ký thi đua"}

    forged(copy, b.EligibilityDetermined, unmet)
    chain = explained(copy, ["award", CYCLE, "CBG", "co-bo"])
    assert "chưa đủ điều kiện: Đăng ký thi đua (chưa đăng ký thi đua)" in chain.conclusion.vi


@pytest.mark.parametrize(
    ("words", "known"),
    [
        (["award", CYCLE, "LHC", "co-bo"], "LCH (Sở VHTTDL Lai Châu)"),
        (["award", CYCLE, "LCA", "no-such-title"], "co-bo (Cờ thi đua của Bộ)"),
        (["award", "2020", "LCA", "co-bo"], CYCLE),
        (["ranking", "BVHTTDL"], CYCLE),
        (["ranking", "BVHTTDL/2020/BGPB"], CYCLE),
        (["ranking", CYCLE, "LHC"], "LCH (Sở VHTTDL Lai Châu)"),
        (["ranking", NEXT], "chưa có bảng xếp hạng"),
        (["ballot", CYCLE, "phieu-9"], "phieu-1 (Cờ thi đua của Bộ)"),
        (["pledge", "BVHTTDL/BGPB/1999"], CYCLE),
        (["unit", "BVHTTDL", "LHC"], "LCH (Sở VHTTDL Lai Châu)"),
        (["unit", "BVH", "LCA"], ": BVHTTDL"),
        (["unit", "BVHTTDL/2020/BGPB", "LCA"], ": BVHTTDL"),
    ],
    ids=str,
)
def test_an_unknown_name_is_answered_with_the_known_ones_and_does_not_accuse_the_log(
    words: list[str], known: str, held: HeldFolder
) -> None:
    chain = explain(held, words)
    assert known in chain.conclusion.vi
    assert [finding.words for finding in chain.findings] == [chain.conclusion]
    told = format_explanation(chain, held.checkpoint, Language.EN)
    assert told.splitlines()[1] == "No such result."
    assert "✗" not in told


def test_the_conclusion_comes_first_in_one_language_and_a_roll_call_shows_each_vote(held):
    chain = explain(held, ["ballot", CYCLE, "chair"])
    vi, en = (format_explanation(chain, held.checkpoint, language) for language in Language)
    assert vi.startswith("KẾT LUẬN: Sở VHTTDL Lào Cai được bầu làm Cụm trưởng năm 2021.\nĐÚNG")
    assert en.startswith("CONCLUSION: Sở VHTTDL Lào Cai was elected chair for 2021.\nCONFIRMED")
    assert ("CBG: tán thành LCA" in vi, "CBG: for LCA" in en) == (True, True)
    assert ("entry" in vi, "mục" in en) == (False, False)


def test_a_pledge_that_is_not_open_yet_does_not_accuse_the_log(held: HeldFolder) -> None:
    [opened] = collect_cycle_events(held.entries(), CYCLE).all_of_type(p.PledgeOpened)
    chain = explain(held, ["pledge", CYCLE], opened.position - 1)
    assert chain.findings == [chain.not_found]


@pytest.mark.parametrize(("about", "ballot"), [("co-bo", "phieu-1"), ("chair", "phieu-3")])
def test_a_title_or_office_names_its_ballot(about: str, ballot: str, held: HeldFolder) -> None:
    chain = explain(held, ["ballot", CYCLE, about])
    assert chain.findings == []
    assert chain.conclusion == explain(held, ["ballot", CYCLE, ballot]).conclusion
    assert chain.conclusion.en.startswith("Sở VHTTDL Lào Cai")


def test_the_conclusion_names_the_tie_break_and_vietnamese_has_decimal_commas(
    held: HeldFolder,
) -> None:
    ranking, award = explain(held, ["ranking", CYCLE, "LCH"]), explain(held, AWARD)
    assert ranking.conclusion.vi.startswith("xếp hạng: 2. LCH 98,5. LCA và LCH cùng 98,5 điểm")
    assert ranking.conclusion.en.startswith("ranking: 2. LCH 98.5. ")
    assert format_explanation(ranking, held.checkpoint, Language.EN).startswith(
        "CONCLUSION: ranking: 2. LCH (Sở VHTTDL Lai Châu) 98.5. LCA (Sở VHTTDL Lào Cai) and LCH "
    )
    assert "LCA is ahead by points before bonus and minus" in ranking.conclusion.en
    assert "is ahead" not in award.conclusion.en
    figures = [one.vi for link in award.links.values() for one in link.figures]
    assert "LCA: tổng điểm = 98,5" in figures
    assert [one for one in figures if re.search(r"\d\.\d", one)] == []


def test_every_result_that_the_help_offers_is_explained(sealed_year: Copy) -> None:
    example = {"CYCLE": CYCLE, "AUTHORITY": "BVHTTDL", "BALLOT": "phieu-1"}
    for offered in RESULTS.split(" | "):
        kind, *takes = offered.split()
        assert explained(sealed_year, [kind, *(example.get(one, "LCA") for one in takes)])


@pytest.mark.parametrize("words", [["titles"], ["award", CYCLE], []], ids=str)
def test_words_that_name_no_result_are_refused(words: list[str], held: HeldFolder) -> None:
    with pytest.raises(NoSuchResultError):
        explain(held, words)


def forged(
    copy: Copy, kind: type[Any], change: Callable[[dict[str, Any]], object], nth: int = 0
) -> None:
    """Change the data of the nth event of a type, and seal it all again under the log's own key."""
    entries = copy.entries()
    places = [
        one.position
        for one in collect_cycle_events(enumerate(entries, 1), CYCLE).all_of_type(kind)
        if one.event.subject == CYCLE or kind is u.BaseSalarySet
    ]
    place = places[nth] - 1
    raw = entries[place]
    jws = (read_entry(place + 1, raw).jws or b"").decode()
    header, payload, signature = jws.split(".")
    members = json.loads(decode_base64url(payload.encode()))
    change(members["data"])
    told = json.dumps(members, ensure_ascii=False, separators=(",", ":")).encode()
    new = f"{header}.{encode_base64url(told)}.{signature}"
    entries[place] = raw.replace(jws.encode(), new.encode())
    copy.sealed_again(entries)


def raised(rows: list[dict[str, Any]], name: str, value: object) -> None:
    rows[0][name] = value


@pytest.mark.parametrize(
    ("kind", "change", "words", "said"),
    [
        (
            u.RankingConsolidated,
            lambda data: raised(data["rows"], "total", "99.5"),
            ["ranking", CYCLE],
            "tổng điểm: tính lại được",
        ),
        (
            u.ScoreSheetSubmitted,
            lambda data: raised(data["marks"], "points", "1.0"),
            ["ranking", CYCLE],
            "tính lại được",
        ),
        (
            u.PointsAdjusted,
            lambda data: data.update(points="9.0"),
            ["ranking", CYCLE],
            "điểm thưởng được tính: tính lại được",
        ),
        (
            b.VoteCast,
            lambda data: data["marks"].update(LCA="no"),
            ["ballot", CYCLE, "phieu-3"],
            "phiếu từng đơn vị",
        ),
        (
            b.OutcomeDecided,
            lambda data: data.update(needed=1),
            ["ballot", CYCLE, "phieu-1"],
            "cần số phiếu",
        ),
        (
            b.OutcomeDecided,
            lambda data: data.update(passed=["SLA"]),
            ["ballot", CYCLE, "phieu-1"],
            "không theo số phiếu",
        ),
        (
            b.AwardDecided,
            lambda data: data.update(reward=99_000_000),
            AWARD,
            "tiền thưởng",
        ),
        (
            b.EligibilityDetermined,
            lambda data: [row["findings"][0].update(holds=False) for row in data["rows"]],
            AWARD,
            "đủ điều kiện",
        ),
        (
            p.PledgeConcluded,
            lambda data: data.update(signed=data["signed"][:-1]),
            ["pledge", CYCLE],
            "đã ký: tính lại được",
        ),
    ],
    ids=lambda one: getattr(one, "__name__", None),
)
def test_a_forged_figure_is_named_even_when_the_logs_own_key_sealed_it(
    kind: type[Any],
    change: Callable[[dict[str, Any]], object],
    words: list[str],
    said: str,
    sealed_year: Copy,
    tmp_path: Path,
) -> None:
    copy = sealed_year.copied(tmp_path / "archive")
    forged(copy, kind, change)
    found = [one.words.vi for one in explained(copy, words).findings]
    assert any(said in one for one in found), found


@pytest.mark.parametrize(
    ("kind", "words", "said"),
    [
        (u.CrossCheckRecorded, ["ranking", CYCLE], "thiếu: chấm điểm chéo"),
        (u.RulebookAdopted, ["ranking", CYCLE], "thiếu: quy chế"),
        (b.BallotOpened, ["ballot", CYCLE, "phieu-1"], "thiếu: mở phiếu"),
        (p.PledgeOpened, ["pledge", CYCLE], "thiếu: mở ký"),
        (b.RollFrozen, ["ballot", CYCLE, "phieu-1"], "thiếu: danh sách"),
        (b.CountSigned, ["ballot", CYCLE, "phieu-1"], "thiếu: dẫn đến mục"),
        (u.ParticipationRegistered, AWARD, "thiếu: căn cứ của điều kiện “Đăng ký thi đua”"),
        (b.CouncilVoted, AWARD, "thiếu: biểu quyết của Hội đồng"),
        (b.DossierSubmitted, AWARD, "thiếu: hồ sơ"),
        (p.PledgeDrafted, ["pledge", CYCLE], "thiếu: dự thảo"),
    ],
    ids=lambda one: getattr(one, "__name__", None),
)
def test_a_link_that_was_left_out_is_a_finding(
    kind: type[Any], words: list[str], said: str, sealed_year: Copy, tmp_path: Path
) -> None:
    copy = sealed_year.copied(tmp_path / "archive")
    entries = copy.entries()
    gone = {
        told.position
        for told in collect_cycle_events(enumerate(entries, 1), CYCLE).all_of_type(kind)
    }
    copy.sealed_again([raw for place, raw in enumerate(entries, 1) if place not in gone])
    found = [one.words.vi for one in explained(copy, words).findings]
    assert any(said in one for one in found), found


def test_a_vote_nobody_signed_is_named(sealed_year: Copy, tmp_path: Path) -> None:
    copy = sealed_year.copied(tmp_path / "archive")
    entries = copy.entries()
    vote = collect_cycle_events(enumerate(entries, 1), CYCLE).all_of_type(b.VoteCast)[0]
    raw = entries[vote.position - 1]
    jws = (read_entry(vote.position, raw).jws or b"").decode()
    unsigned = f"{jws.rpartition('.')[0]}.{encode_base64url(bytes(64))}"
    entries[vote.position - 1] = raw.replace(jws.encode(), unsigned.encode())
    copy.sealed_again(entries)
    [finding] = explained(copy, ["ballot", CYCLE, vote.data.ballot]).findings
    assert finding.position == vote.position
    assert "chữ ký" in finding.words.vi


def test_nothing_is_explained_from_a_folder_that_does_not_hold(
    sealed_year: Copy, tmp_path: Path
) -> None:
    copy = sealed_year.copied(tmp_path / "archive")
    note = (copy.folder / CHECKPOINT).read_text()
    shorter = note.replace(f"\n{copy.size}\n", f"\n{copy.size - 1}\n")
    assert shorter != note
    (copy.folder / CHECKPOINT).write_text(shorter)
    with pytest.raises(Exception, match="signature"):
        explained(copy, ["ranking", CYCLE])


def test_no_true_result_of_another_year_is_called_incomplete(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    keys = tmp_path_factory.mktemp("three")
    founding, raw = played(THREE, keys)
    folder, policy, signer = sealed(founding, raw, keys, keys / "sealed")
    copy = Copy(folder, signer, policy)
    cycle = "BNV/KHOI-3/2023"
    facts = collect_cycle_events(raw, cycle)
    words = [["ranking", cycle]]
    words += [["ballot", cycle, one.data.ballot] for one in facts.all_of_type(b.BallotOpened)]
    words += [
        ["award", cycle, one.data.unit, one.data.award] for one in facts.all_of_type(b.AwardDecided)
    ]
    assert len(words) > 3
    held = hold(copy.folder, copy.policy)
    for result in words:
        assert explain(held, result).findings == [], result
    ranked = explain(held, words[0])
    assert "SOC 45,0 (Hoàn thành xuất sắc nhiệm vụ)" in ranked.conclusion.vi
    assert "SOB 48,0 (Hoàn thành xuất sắc nhiệm vụ)" in ranked.conclusion.vi
    assert "quyết định xếp loại SOC" in [
        one.vi for link in ranked.links.values() for one in link.why
    ]


def test_only_the_explanation_of_an_earlier_state_begins_by_saying_so(sealed_year):
    archive = hold(sealed_year.folder, sealed_year.policy)
    words = ["explain", str(archive.folder), "ranking", "BVHTTDL/BGPB/2020", "--language", "en"]
    words += ["--fingerprint", key_fingerprint(archive.policy)]

    earlier, current = (CliRunner().invoke(APP, [*words, *at]) for at in (["--at", "200"], []))

    assert earlier.stdout.startswith(f"AS OF ENTRY 200 OF {archive.size}")
    assert current.stdout.startswith("CONCLUSION")
