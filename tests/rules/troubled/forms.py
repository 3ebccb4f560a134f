"""The rows of the Excel forms that the site and the command make."""

from tests.rules.troubled.statements import Fact, names_in, number_in, units_in


def site_form(outlets, record):
    yield from check_rows(record, outlets.site_form("tu-cham"))


def command_form(outlets, record):
    yield from check_rows(record, outlets.command_form("tu-cham"))


def check_rows(record, workbook):
    rows = rows_by_unit(record, workbook)
    yield Fact.MEMBERS, "rows", sorted(rows), record.members()
    names = names_in(" ".join(row["Đơn vị"].value for row in rows.values()))
    yield Fact.NAME, "rows", names, record.names(rows)
    if targets := [row["Mức giao ước"].value for row in rows.values() if "Mức giao ước" in row]:
        yield Fact.PLEDGE, "target", set(map(number_in, targets)), {record.target}


def rows_by_unit(record, workbook):
    """Return each unit's cells by heading. A unit has one row, because there is one criterion and one target."""
    headings, *rows = workbook.worksheets[0].iter_rows(min_row=3)
    return {
        unit: {heading.value: cell for heading, cell in zip(headings, row, strict=True)}
        for row in rows
        for unit in units_in(record, row[0].value or "")
    }
