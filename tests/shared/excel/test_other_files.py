"""A form saved as .xls, .ods or .csv says what it says as .xlsx: percentages, zeros, days, and every fault."""

from pathlib import Path

import pytest

from tests.shared.excel.showing_forms import RULES
from tests.shared.excel.workbooks import CYCLE, found, rules_2020, with_part
from thidua.excel.checking import Report, check
from thidua.excel.rules import Kind, Rules

SAVED = Path(__file__).parent / "saved"
RESULTS = (SAVED / "ket-qua.csv").read_text("utf-8")


def known(kind: Kind, _: str | None) -> Rules:
    return rules_2020(kind, "LCA")


def read(name: str) -> Report:
    return check((SAVED / name).read_bytes(), known=known)


def understood(report: Report) -> list[tuple[tuple[str, str], ...]]:
    assert found(report) == []
    return [row for draft in report.drafts for row in draft.said]


@pytest.mark.parametrize("kind", ["xls", "ods"])
def test_cells_show_the_same_in_every_kind_of_file(kind: str) -> None:
    said = understood(read("nhu-hien.xlsx"))
    assert [dict(row)["Kết quả"] for row in said] == ["82,5 %", "81,82 %", "-28,5 %", "1.234.567 %"]
    assert [dict(row)["Giải trình"] for row in said[:2]] == ["0203820000", "0203 820 000"]
    assert understood(read(f"nhu-hien.{kind}")) == said


def test_what_an_xls_says_of_other_things_than_cells_is_not_read() -> None:
    """A link over a whole sheet would take gigabytes: here the page's set-up is called one."""
    raw = (SAVED / "nhu-hien.xls").read_bytes()
    linked = raw.replace(b"\xa1\x00\x22\x00", b"\xb8\x01\x22\x00")
    assert linked != raw
    assert understood(check(linked)) == understood(check(raw))


def test_a_csv_says_what_the_cells_showed() -> None:
    text = (SAVED / "nhu-hien.csv").read_text("utf-8")
    # Nobody can tell a number in brackets from a note on one.
    assert found(check(text.encode(), known=known)) == [("NUMBER_INVALID", "F6")]
    clear = check(text.replace("(28.5)", "-28.5").encode(), known=known)
    assert understood(clear) == understood(read("nhu-hien.xlsx"))


def test_what_is_asked_about_in_an_xlsx_is_asked_about_in_an_ods() -> None:
    asked = found(read("hoi-lai.xlsx"))
    assert ("NUMBER_AMBIGUOUS", "F4") in asked
    assert ("CELLS_MERGED", "F7") in asked
    assert ("ROW_HIDDEN", None) in asked
    assert found(read("hoi-lai.ods")) == asked


@pytest.mark.parametrize(
    ("kept", "shown", "said"),
    [
        ('"percentage" office:value="0.82"', "82 %", "82 %"),
        ('"float" office:value="82.5"', "82,50", "82,5 %"),
        ('"float" office:value="82.5"', "82.5</text:p><office:annotation><text:p>9</text:p></office:annotation><text:p>", "82,5 %"),
        ('"percentage" office:value="0.82"', "0.82", None),
        ('"float" office:value="82.5"', "28.5", None),
        ('"float" office:value="82.5"', "", None),
    ],
)  # fmt: skip
def test_a_cell_of_an_ods_is_read_where_its_value_shows_as_its_text(
    kept: str, shown: str, said: str | None
) -> None:
    def typed(xml: bytes) -> bytes:
        old = b'"float" office:value="82.5" calcext:value-type="float"><text:p>82.5<'
        assert old in xml
        return xml.replace(old, f"{kept}><text:p>{shown}<".encode(), 1)

    report = check(with_part((SAVED / "ket-qua.ods").read_bytes(), "content.xml", typed))
    if said is None:
        assert found(report) == [("NUMBER_AMBIGUOUS", "F4")]
    else:
        assert dict(understood(report)[0])["Kết quả"] == said


def test_a_text_that_libreoffice_did_not_keep_in_an_xls_is_no_zero() -> None:
    lost = set(found(read("hoi-lai.xls"))) - set(found(read("hoi-lai.xlsx")))
    assert lost == {("FORMULA_UNCALCULATED", "H4")}


@pytest.mark.parametrize(
    ("old", "new", "fault"),
    [
        ("82.5", "82%", None),
        ("82.5", "########", ("NUMBER_AMBIGUOUS", "F4")),
        ("82.5", "=80+2", ("FORMULA_UNCALCULATED", "F4")),
        ("82.5", "#DIV/0!", ("FORMULA_ERROR", "F4")),
        ("82.5", "1.234", ("NUMBER_AMBIGUOUS", "F4")),
        ("05/12/2020", "11/21/2020", ("DATE_INVALID", "G4")),
    ],
)
def test_a_cell_of_a_csv_is_read_as_text_and_never_guessed(
    old: str, new: str, fault: tuple[str, str] | None
) -> None:
    report = check(RESULTS.replace(old, new, 1).encode(), known=known)
    assert found(report) == ([] if fault is None else [fault])


def test_a_csv_is_read_with_the_rules_of_the_form_and_year_that_it_names() -> None:
    asked: list[tuple[Kind, str | None]] = []

    def of_year(kind: Kind, cycle: str | None) -> Rules:
        asked.append((kind, cycle))
        return known(kind, cycle)

    assert check(RESULTS.encode(), known=of_year).faults == ()
    without_title = RESULTS.partition("\n")[2]
    assert check(without_title.encode(), known=of_year).faults == ()
    assert asked == [("ket-qua", CYCLE), ("ket-qua", None)]


def test_a_csv_whose_rules_nobody_knows_is_refused_with_a_step() -> None:
    for report in (check(RESULTS.encode()), check(RESULTS.encode(), known=lambda *_: None)):
        assert found(report) == [("RULES_UNKNOWN", None)]
        assert "--from" in report.faults[0].fix_vi


def test_a_csv_of_another_year_or_form_is_refused() -> None:
    for raw in (
        RESULTS.replace("BGPB/2020", "BGPB/2019").encode(),
        (SAVED / "tu-cham.csv").read_bytes(),
    ):
        assert found(check(raw, rules=RULES)) == [("TEMPLATE_OTHER", None)]


def test_the_name_of_a_file_does_not_matter() -> None:
    said = {kind: read(f"ket-qua.{kind}").events() for kind in ("xlsx", "xls", "ods", "csv")}
    assert all(events == said["xlsx"] != [] for events in said.values())
