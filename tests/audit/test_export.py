"""What ``thidua export`` writes: the tables of what is in force, no withheld text, and nothing after a failure."""

import json
import re
from dataclasses import replace
from datetime import datetime

import openpyxl
import pytest

from services.reporting.engine.withholding import WITHHELD
from services.tools.auditing import exporting
from services.tools.auditing.exporting import export
from tests.audit.changed_years import YEAR, archive_of, changed, first, until, withdrawal
from tests.audit.commands import run
from tests.audit.exported import TABLES, read_table, sums
from tests.audit.held_papers import download
from tests.support.paths import ROOT
from thidua import audit_log
from thidua.audit.verified_archive import hold
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.excel.container import unpacked
from thidua.log.entry import read_entry
from thidua.signing import parse_jws
from thidua.tlog.key_fingerprint import key_fingerprint

SECRET = "Liên hệ số máy 0900000001"


def exported(archive, folder, formats=("csv",), position=None):
    export(archive, position or archive.size, folder / "out", list(formats))
    return folder / "out"


@pytest.fixture(scope="module")
def seed_export(sealed_year, tmp_path_factory):
    archive = hold(sealed_year.folder, sealed_year.policy)
    return exported(archive, tmp_path_factory.mktemp("export"), ("csv", "xlsx"))


@pytest.mark.parametrize("page", ["audit/analysis.md", "vi/kiem-tra/so-lieu.md"])
def test_the_manual_promises_exactly_the_columns_that_are_written(seed_export, page):
    text = (ROOT / "docs" / page).read_text(encoding="utf-8")
    for name in TABLES:
        [promised] = re.findall(rf"^\| `{name}` \|[^|]*\|(.*)\|$", text, re.MULTILINE)
        common = ["authority", "cluster", "year", "unit", "unit_name"]
        assert list(read_table(seed_export, name)[0]) == common + re.findall(r"`(\w+)`", promised)


def test_the_workbook_has_numbers_and_dates_instead_of_text(seed_export):
    book = openpyxl.load_workbook(seed_export / "current" / "tables.xlsx")
    rows = {name: dict(zip(*list(book[name].values)[:2], strict=True)) for name in book.sheetnames}

    assert tuple(rows) == TABLES
    assert [rows["ranking"][name] for name in ("year", "rank", "total")] == [2020, 1, 98.5]
    assert isinstance(rows["reports"]["days_late"], int)
    assert isinstance(rows["reports"]["submitted_on"], datetime)


def test_imported_awards_and_the_officers_of_unopened_years_are_in_force(tmp_path):
    carried = first(b.OfficerCarriedOver)
    award = {"unit": "LCA", "year": 2010, "reference": "bk", "title_vi": "Bằng khen", "basis": "Sổ"}
    lines = list(YEAR.lines)
    imported = changed(carried, type=u.AwardImportedV2.TYPE, subject="BVHTTDL", data=award)
    lines.insert(lines.index(carried), imported)

    out = exported(archive_of(tmp_path, lines), tmp_path)

    [row] = (one for one in read_table(out, "awards") if not one["cluster"])
    assert (row["unit"], row["year"], row["title"]) == ("LCA", "2010", "Bằng khen")
    chairs = (one for one in read_table(out, "officers") if one["office"] == "chair")
    assert [(one["year"], one["status"]) for one in chairs] == [
        ("2020", "recognised"),
        ("2021", "recognised"),
    ]


def test_a_corrected_vote_counts_once_and_only_while_its_result_stands(tmp_path):
    vote = first(b.VoteCast)
    ballot = vote.data["ballot"]
    blank = changed(
        vote,
        type=b.VoteCorrected.TYPE,
        data={"ballot": ballot, "marks": {}, "reason": "Bấm nhầm"},
    )
    others = [
        line
        for line in YEAR.lines[YEAR.lines.index(vote) + 1 :]
        if line.type == b.VoteCast.TYPE and line.data["ballot"] == ballot
    ]
    annulment = withdrawal(
        b.BallotEventWithdrawn, others[-1], b.BallotOpened, "Sai thể lệ", ballot=ballot
    )
    lines = [*until(b.VoteCast), vote, blank]

    def votes(name, *more):
        folder = tmp_path / name
        rows = read_table(exported(archive_of(folder, [*lines, *more]), folder), "votes")
        return [row for row in rows if row["ballot"] == ballot]

    decided = votes("decided", *others)
    own = [row for row in decided if row["voter"] == vote.publisher]
    assert {row["mark"] for row in own} == {"none"}
    assert set(sums(own, "count", "unit").values()) == {1}
    assert set(sums(decided, "count", "unit").values()) == {7}
    assert votes("open") == votes("annulled", *others, annulment) == []


def test_a_read_model_may_be_empty_again_after_a_withdrawal(tmp_path):
    example = first(p.ExampleReported)
    item = {name: example.data[name] for name in ("unit", "example")}
    withdrawn = withdrawal(p.PledgeEventWithdrawn, example, p.ExampleReported, "Gửi nhầm", **item)
    archive = archive_of(tmp_path, [*until(p.ExampleReported), example, withdrawn])

    assert "examples" in export(archive, archive.size, tmp_path / "out", ["csv"]).empty


@pytest.fixture(scope="module")
def withheld(tmp_path_factory):
    """Return a log with a withheld pledge and a refused copy of its text, and the position before the withholding."""
    draft = first(p.PledgeDrafted)
    marked = changed(draft, data={**draft.data, "text": SECRET})
    lines = [*until(p.PledgeDrafted), marked]
    drafted = archive_of(tmp_path_factory.mktemp("drafted"), lines)
    position = next(at for at, raw in reversed([*drafted.entries()]) if not _is_derived(raw))
    refused = changed(marked, publisher="CBG", expect="ROLE_REQUIRED")
    order = changed(
        draft,
        publisher="BVHTTDL",
        type=u.TextWithheld.TYPE,
        subject="BVHTTDL",
        data={"position": position, "reason": "Có thông tin cá nhân"},
    )
    return archive_of(tmp_path_factory.mktemp("withheld"), [*lines, refused, order]), drafted.size


def _is_derived(raw):
    return parse_jws(read_entry(1, raw).jws).kid.startswith("services/")


@pytest.mark.parametrize("is_earlier", [False, True])
def test_no_file_has_withheld_text_even_at_a_position_before_the_withholding(
    withheld, tmp_path, is_earlier
):
    archive, before = withheld
    out = exported(archive, tmp_path, ("jsonl", "csv", "xlsx"), before if is_earlier else None)

    for path in filter(lambda path: path.is_file(), out.rglob("*")):
        raw = path.read_bytes()
        parts = unpacked(raw).values() if path.suffix == ".xlsx" else [raw]
        assert not any(b"0900000001" in part for part in parts), path.name
    entries = map(json.loads, (out / "events.jsonl").read_bytes().splitlines())
    masked = [entry["event"]["data"]["text"] for entry in entries if entry.get("withheld")]
    assert masked == [WITHHELD] * (1 if is_earlier else 2)


def test_a_paper_is_genuine_with_its_text_withheld_or_from_before(withheld, tmp_path):
    archive, before = withheld
    papers = tmp_path / "papers"
    papers.mkdir()
    for name, position in (("now", None), ("earlier", before)):
        [paper] = download(archive, "giao-uoc", papers / name, position)
        assert WITHHELD.encode() in unpacked(paper.read_bytes())["word/document.xml"]
    [original] = download(
        replace(archive, checkpoint=replace(archive.checkpoint, size=before)),
        "giao-uoc",
        papers / "original",
    )
    assert SECRET.encode() in unpacked(original.read_bytes())["word/document.xml"]

    report = audit_log(
        archive.folder, key_fingerprint(archive.policy), tmp_path / "audit", evidence=papers
    )

    assert [check.is_text_confirmed for check in report.verified.papers] == [True] * 3


@pytest.mark.parametrize("exists", [False, True])
def test_a_failed_export_leaves_nothing_behind(sealed_year, tmp_path, monkeypatch, exists):
    def fail(*_):
        raise OSError(28, "No space left on device")

    out = tmp_path / "reports" / "out"
    if exists:
        out.mkdir(parents=True)
    before = set(tmp_path.rglob("*"))
    monkeypatch.setattr(exporting, "data_dictionary", fail)

    result = run(sealed_year, tmp_path, "export", "--to", str(out), "--format=jsonl,csv", "--at=20")

    assert result.exit_code == 9
    assert set(tmp_path.rglob("*")) == before | {tmp_path / "policy.txt"}
