"""The auditor's commands on a folder: replay, diff and export, held to the policy before they say anything."""

import asyncio
import csv
import hashlib
import json
from dataclasses import replace
from io import BytesIO, StringIO
from pathlib import Path
from typing import Any

import openpyxl
import pytest
lazy from click.testing import Result

from services.reporting.engine.columns import METADATA
from services.reporting.projector.fingerprint import projection_versions
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.spreadsheets import csv_cell
from services.tools.auditing.exporting import DICTIONARY, EVENTS, SUMS
from services.tools.auditing.facts import collect_cycle_events
from services.tools.auditing.minutes import format_minutes, generate_minutes
from services.tools.installation.new_log import plan_new_log, write_genesis_entries
from tests.audit.commands import APP, RUN, run
from tests.audit.copies import Copy
from thidua.audit.verified_archive import hold
from thidua.clock import from_ms
from thidua.contracts import units as u
from thidua.log.entry import read_entry
from thidua.signing import Algorithm, SigningKey
from thidua.tlog import prints
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy
from thidua.tlog.tiles import CHECKPOINT, bundle_path
from thidua.words.codes import in_both


def told(result: Result) -> dict[str, Any]:
    return dict(json.loads(result.stdout))


def test_the_replayed_figures_are_the_published_ones(sealed_year: Copy, tmp_path: Path) -> None:
    result = run(sealed_year, tmp_path, "replay")
    assert result.exit_code == 0, result.output
    assert "ĐÚNG: bằng các mã băm đã công bố" in result.stdout
    document = told(run(sealed_year, tmp_path, "replay", "--json"))
    assert document["fingerprints"] == document["published"]
    assert set(document["fingerprints"]) == {one.name for one in ALL}


def test_other_published_figures_are_named_and_end_in_4(copy: Copy, tmp_path: Path) -> None:
    copy.publish({**copy.published(), "ranking": "0" * 64}, copy.size)
    result = run(copy, tmp_path, "replay")
    assert result.exit_code == 4
    assert "KHÔNG ĐÚNG" in result.stdout
    [line] = [line for line in result.stdout.splitlines() if line.startswith("✗")]
    assert "Xếp hạng" in line


def test_published_figures_of_another_version_are_said_not_to_be_comparable_and_end_in_9(
    copy: Copy, tmp_path: Path
) -> None:
    other = {**projection_versions(), "ranking": "2-0123456789abcdef"}
    copy.publish(copy.published(), copy.size, other)
    result = run(copy, tmp_path, "replay")
    assert result.exit_code == 9
    assert "? ranking: công bố theo bản 2-0123456789abcdef" in result.stdout
    assert told(run(copy, tmp_path, "replay", "--json"))["published_versions"] == other


def test_figures_that_an_earlier_release_published_are_said_to_be_its_own_and_end_in_0(
    copy: Copy, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    earlier = {**projection_versions(), "ranking": "1-0123456789abcdef"}
    monkeypatch.setattr(prints, "releases", lambda: {"0.0.9": earlier})
    copy.publish(copy.published(), copy.size, earlier)
    result = run(copy, tmp_path, "replay")
    assert result.exit_code == 0, result.output
    assert "Published by release 0.0.9; not compared:" in result.stdout
    assert "? ranking: cột hoặc ý nghĩa đã đổi từ sau bản 0.0.9" in result.stdout


def ranked_at(copy: Copy) -> int:
    """Where the year's first ranking stands."""
    facts = collect_cycle_events(enumerate(copy.entries(), 1), "BVHTTDL/BGPB/2020")
    return facts.all_of_type(u.RankingConsolidated)[0].position


def test_a_position_a_time_and_a_kept_checkpoint_mean_a_beginning_of_the_log(
    sealed_year: Copy, tmp_path: Path
) -> None:
    def at(moment: str) -> int:
        return int(told(run(sealed_year, tmp_path, "replay", "--json", "--at", moment))["position"])

    assert at("checkpoint") == sealed_year.size
    ranked = ranked_at(sealed_year)
    arrivals = [read_entry(*one).rx_ms for one in enumerate(sealed_year.entries(), 1)]
    moment = from_ms(arrivals[ranked - 1]).isoformat()
    assert at(str(ranked)) == ranked
    assert at(moment) == sum(one <= arrivals[ranked - 1] for one in arrivals)
    assert at("2020-11-12") < ranked
    assert at(str(sealed_year.folder / CHECKPOINT)) == sealed_year.size
    rows = told(
        run(sealed_year, tmp_path, "replay", "--json", "--at", str(ranked), "--model", "ranking")
    )["tables"]
    assert [row["unit"] for row in rows["standings"]] == sorted(
        row["unit"] for row in rows["standings"]
    )
    assert len(rows["standings"]) == 7


@pytest.mark.parametrize(
    ("arguments", "code"),
    [
        (["--at", "nonsense"], 2),
        (["--at", "9999"], 2),
        (["--model", "nothing"], 2),
    ],
)
def test_what_cannot_be_meant_is_said_in_a_line(
    arguments: list[str], code: int, sealed_year: Copy, tmp_path: Path
) -> None:
    result = run(sealed_year, tmp_path, "replay", *arguments)
    assert result.exit_code == code
    assert result.stdout == ""
    assert result.stderr.strip()


@pytest.mark.parametrize("name", ["replay", "diff", "explain", "export", "minutes"])
def test_nothing_is_said_of_a_folder_that_another_key_signed(
    name: str, copy: Copy, tmp_path: Path
) -> None:
    other = NoteSigner(copy.signer.name, SigningKey.generate(Algorithm.EDDSA))
    copy.sealed_again(copy.entries(), other)
    arguments = {
        "diff": ("--between", "1", "2"),
        "explain": ("pledge", "BVHTTDL/BGPB/2020"),
        "minutes": ("BVHTTDL/BGPB/2020", "phieu-1"),
        "export": ("--to", str(tmp_path / "out")),
    }.get(name, ())
    result = run(copy, tmp_path, name, *arguments)
    assert (result.exit_code, result.stdout) == (4, "")
    assert "Verification failed" in result.stderr


def test_an_entry_that_differs_from_its_leaf_ends_the_replay(copy: Copy, tmp_path: Path) -> None:
    path = copy.folder / bundle_path(0, copy.size)
    path.write_bytes(path.read_bytes().replace(b'"rx":"2020', b'"rx":"2021', 1))
    result = run(copy, tmp_path, "replay")
    assert (result.exit_code, result.stdout) == (4, "")
    assert "position 1" in result.stderr


def test_a_missing_file_is_not_called_a_lie(copy: Copy, tmp_path: Path) -> None:
    (copy.folder / bundle_path(0, copy.size)).unlink()
    assert run(copy, tmp_path, "replay").exit_code == 9


def test_a_policy_inside_the_folder_proves_nothing(copy: Copy) -> None:
    result = run(copy, copy.folder, "replay")
    assert result.exit_code == 9
    assert "nằm trong chính kho lưu" in result.stderr


@pytest.mark.parametrize("text", [b"", b"hello\n", b"\xff\xfe", b"log so.vn/p0+00000000+AAAA\n"])
def test_a_policy_that_cannot_be_read_says_nothing_about_the_archive(
    text: bytes, sealed_year: Copy, tmp_path: Path
) -> None:
    paper = tmp_path / "paper.txt"
    paper.write_bytes(text)
    result = RUN.invoke(APP, ["replay", str(sealed_year.folder), "--policy", str(paper)])
    assert result.exit_code == 9
    assert "tệp chính sách không dùng được" in result.stderr
    assert "hồ sơ giấy" in result.stderr


def test_asking_for_what_this_copy_does_not_hold_is_wrong_usage_and_no_proof(
    sealed_year: Copy, tmp_path: Path
) -> None:
    no_checkpoint = tmp_path / "no-checkpoint"
    no_checkpoint.write_text("hello\n")
    for asked in ("99999", str(no_checkpoint)):
        result = run(sealed_year, tmp_path, "replay", "--at", asked)
        assert result.exit_code == 2
        assert "KHÔNG ĐÚNG" not in result.stderr


def test_a_shorter_copy_is_a_beginning_of_the_longer(
    sealed_year: Copy, copy: Copy, tmp_path: Path
) -> None:
    copy.sealed_again(copy.entries()[:150])
    result = run(copy, tmp_path, "diff", str(sealed_year.folder))
    assert result.exit_code == 0, result.output
    assert "Bản ngắn là phần đầu" in result.stdout
    same = run(sealed_year, tmp_path, "diff", str(sealed_year.folder), "--json")
    assert told(same)["common"] == sealed_year.size


def test_a_copy_with_one_altered_entry_is_never_called_the_same(
    sealed_year: Copy, copy: Copy, tmp_path: Path
) -> None:
    path = copy.folder / bundle_path(0, copy.size)
    path.write_bytes(path.read_bytes().replace(b'"rx":"2020', b'"rx":"2021', 1))
    for held, other in ((sealed_year, copy), (copy, sealed_year)):
        result = run(held, tmp_path, "diff", str(other.folder))
        assert (result.exit_code, result.stdout) == (4, "")
        assert f"{copy.folder}, position " in result.stderr


@pytest.mark.parametrize("place", [1, 120, -1, 0], ids=["first", "within", "last but one", "last"])
def test_two_histories_under_one_key_are_told_apart_at_the_first_entry_with_both_checkpoints(
    place: int, sealed_year: Copy, copy: Copy, tmp_path: Path
) -> None:
    entries = copy.entries()
    place = place if place > 0 else place + len(entries)
    changed = entries[place - 1].replace(b'"rx":"20', b'"rx":"19', 1)
    copy.sealed_again([*entries[: place - 1], changed, *entries[place:]])
    result = run(sealed_year, tmp_path, "diff", str(copy.folder))
    assert result.exit_code == 4, result.output
    assert f"KHÁC NHAU từ mục {place} " in result.stdout
    for one in (sealed_year, copy):
        assert hold(one.folder, one.policy).checkpoint.note in result.stdout


def test_what_changed_between_two_positions_is_told_row_by_row(
    sealed_year: Copy, tmp_path: Path
) -> None:
    ranked = ranked_at(sealed_year)
    between = ("diff", "--between", str(ranked - 1), str(ranked))
    result = run(sealed_year, tmp_path, *between)
    assert result.exit_code == 0, result.output
    assert "+ standings BVHTTDL/BGPB/2020 1 LCA: mới / new" in result.stdout
    document = told(run(sealed_year, tmp_path, *between, "--json"))
    assert {one["model"] for one in document["changes"]} == {
        "cycles", "ranking", "ranking-reasons", "scores", "keys", "search", "timeline",
    }  # fmt: skip
    none = run(sealed_year, tmp_path, "diff", "--between", str(ranked), str(ranked))
    assert "Không số liệu nào đổi" in none.stdout
    assert run(sealed_year, tmp_path, "diff").exit_code == 2


def test_an_export_has_every_entry_every_table_its_meaning_and_every_hash(
    sealed_year: Copy, tmp_path: Path
) -> None:
    out = tmp_path / "out"
    result = run(sealed_year, tmp_path, "export", "--to", str(out))
    assert result.exit_code == 0, result.output
    lines = [json.loads(line) for line in (out / EVENTS).read_text().splitlines()]
    assert [line["position"] for line in lines] == list(range(1, sealed_year.size + 1))
    assert lines[ranked_at(sealed_year) - 1]["event"]["type"] == u.RankingConsolidated.TYPE
    standings = (out / "csv" / "standings.csv").read_bytes()
    assert standings.startswith(b"\xef\xbb\xbf")
    rows = list(csv.DictReader(StringIO(standings.decode("utf-8-sig"))))
    assert {row["unit"]: row["total"] for row in rows}["LCA"] == "98.5"
    book = openpyxl.load_workbook(BytesIO((out / "tables.xlsx").read_bytes()))
    assert set(book.sheetnames) == set(METADATA.tables)
    sheet = book["standings"]
    at = [cell.value for cell in sheet[1]].index("total")
    assert sheet.cell(2, at + 1).value == 93.5
    assert book["timeline"].cell(2, 2).value.year == 2020
    listed = dict(line.split("  ")[::-1] for line in (out / SUMS).read_text().splitlines())
    written = {str(path.relative_to(out)) for path in out.rglob("*") if path.is_file()}
    assert written == {*listed, SUMS}
    for name, digest in listed.items():
        assert hashlib.sha256((out / name).read_bytes()).hexdigest() == digest
    meant = list(csv.DictReader(StringIO((out / DICTIONARY).read_bytes().decode("utf-8-sig"))))
    stored = [row for row in meant if row["model"] != "current"]
    assert {(row["table"], row["column"]) for row in stored if row["column"]} == {
        (table.name, column.name) for table in METADATA.tables.values() for column in table.columns
    }
    assert all(row["vi"] and row["en"] for row in meant)
    assert {row["table"] for row in meant if row["empty"]} >= {"parked", "quotas"}


def test_the_same_log_gives_the_same_bytes_and_nothing_is_written_over(
    sealed_year: Copy, tmp_path: Path
) -> None:
    for name in ("a", "b"):
        run(sealed_year, tmp_path, "export", "--to", str(tmp_path / name), "--at", "150")
    assert (tmp_path / "a" / SUMS).read_bytes() == (tmp_path / "b" / SUMS).read_bytes()
    again = run(sealed_year, tmp_path, "export", "--to", str(tmp_path / "a"))
    assert again.exit_code == 2
    assert "không trống" in again.stderr


def test_an_unknown_format_is_named_before_anything_is_written(
    sealed_year: Copy, tmp_path: Path
) -> None:
    out = tmp_path / "out"
    result = run(sealed_year, tmp_path, "export", "--to", str(out), "--format", "csv,pdf")
    assert result.exit_code == 2
    assert "pdf" in result.stderr
    assert not out.exists()


def test_nothing_is_written_for_a_moment_before_the_first_entry(
    sealed_year: Copy, tmp_path: Path
) -> None:
    out = tmp_path / "out"
    result = run(sealed_year, tmp_path, "export", "--to", str(out), "--at", "1999-01-01")
    assert (result.exit_code, out.exists()) == (2, False)


@pytest.mark.parametrize("text", ["=1+1", "+84", "-x", "@SUM(A1)", "\tx", "\r=x"])
def test_text_that_a_spreadsheet_would_run_is_led_by_an_apostrophe(text: str) -> None:
    assert csv_cell(text) == f"'{text}"
    assert csv_cell("an toàn") == "an toàn"


@pytest.mark.parametrize("number", [-5, "-28.5"])
def test_a_negative_number_stays_a_number_in_csv(number: object) -> None:
    assert csv_cell(number) == str(number)


def test_without_witnesses_enough_nothing_is_said(copy: Copy, tmp_path: Path) -> None:
    witness = NoteSigner("dbn.example.vn", SigningKey.generate(Algorithm.EDDSA), kind=4)
    policy = Policy(copy.policy.log, {"DBN": witness.public}, quorum="DBN")
    result = run(Copy(copy.folder, copy.signer, policy), tmp_path, "replay")
    assert (result.exit_code, result.stdout) == (4, "")


def test_the_log_in_redis_is_replayed_and_said_to_prove_nothing(
    redis_url: str, tmp_path: Path
) -> None:
    founding = plan_new_log(
        tmp_path, origin="sandbox/redis", authority="BNV", name_vi="Bộ", name_en=None, rx_ms=0
    )
    asyncio.run(write_genesis_entries(founding, redis_url))
    result = RUN.invoke(APP, ["replay", "--redis", redis_url])
    assert result.exit_code == 0, result.output
    assert "không có bằng chứng" in result.stdout
    document = told(RUN.invoke(APP, ["replay", "--redis", redis_url, "--at", "3", "--json"]))
    assert (document["position"], document["checkpoint"]) == (3, None)
    assert RUN.invoke(APP, ["replay", "--redis", redis_url, "--at", "999"]).exit_code == 2


@pytest.mark.parametrize(
    ("url", "code"), [("redis://127.0.0.1:1/0", 7), ("nonsense", 2)], ids=["away", "no address"]
)
def test_a_redis_that_does_not_answer_is_said_in_a_line(url: str, code: int) -> None:
    result = RUN.invoke(APP, ["replay", "--redis", url])
    assert (result.exit_code, result.stdout) == (code, "")
    assert result.stderr.count("\n") == 1


def test_the_minutes_made_from_a_copy_say_what_the_ballot_came_to(
    sealed_year: Copy, tmp_path: Path
) -> None:
    result = run(sealed_year, tmp_path, "minutes", "BVHTTDL/BGPB/2020", "phieu-1", "--json")
    assert result.exit_code == 0, result.output
    made = told(result)
    ballot = made["ballot"]
    assert (ballot["issued"], ballot["returned"], ballot["valid"]) == (7, 7, 7)
    assert [line["unit"] for line in made["lines"] if line["outcome"] == "passed"] == sorted(
        ballot["passed"], key=[line["unit"] for line in made["lines"]].index
    )
    words = run(sealed_year, tmp_path, "minutes", "BVHTTDL/BGPB/2020", "phieu-1").stdout
    for line in made["lines"]:
        percent = line["percent"].replace(".", ",")
        outcome = in_both("nominee outcome", line["outcome"])
        assert f"\t{line['yes']}\t{percent}%\t{outcome}" in words
    for code in ("not-passed", "roll-call", "decided\n"):
        assert code not in words
    for nothing in (
        ("BVHTTDL/BGPB/2020", "khac"),
        ("BVHTTDL", "phieu-1"),
        ("BVHTTDL/BGPB/1999", "phieu-1"),
    ):
        assert run(sealed_year, tmp_path, "minutes", *nothing).exit_code == 2
    early = run(sealed_year, tmp_path, "minutes", "BVHTTDL/BGPB/2020", "phieu-1", "--at", "20")
    assert early.exit_code == 2


def test_where_no_vote_is_valid_the_minutes_say_a_dash_for_the_share(sealed_year: Copy) -> None:
    held = hold(sealed_year.folder, sealed_year.policy)
    made = generate_minutes(held, "BVHTTDL/BGPB/2020", "phieu-1", sealed_year.size).minutes
    unfilled = [replace(line, percent=None, outcome=None) for line in made.lines]
    words = format_minutes(replace(made, lines=unfilled))
    assert words.count("\t–\t–") == len(made.lines)
    assert "None" not in words
