"""Reading a staff workbook as the review page does."""

from services.portal.features.rulebook.honour_rules import honour_template
from services.portal.importing.account import Account
from services.portal.importing.grids import parse_grids
from services.portal.staff_honours.layout import latest_appraised_year
from services.portal.staff_honours.reading import Reading, find_staff_tables
from tests.portal.staff_honours.example import to_xlsx
from tests.portal.support.imports import reviewed

RULES = honour_template("AA", 2026)


def read(content, answers=()):
    """Return the records by name, and the questions."""
    account = Account(parse_grids(content), dict(answers))
    tables = find_staff_tables(account, RULES)
    records = Reading(account, tables, RULES, latest_appraised_year(tables) or 2026).records
    account.close()
    return list(records.values()), account.doubts


def reviewed_staff(answers=(), **sheets):
    """Return the records once the review page's guesses are accepted and its unread texts confirmed, and its other highlights."""

    def read_records(account):
        tables = find_staff_tables(account, RULES)
        return Reading(account, tables, RULES, latest_appraised_year(tables) or 2026).records

    review = reviewed(read_records, to_xlsx(sheets), dict(answers))
    if unread := [key for key, doubt in review.doubts.items() if doubt.unread]:
        review = reviewed(
            read_records, to_xlsx(sheets), dict(answers) | dict.fromkeys(unread, "co")
        )
    return list(review.result.values()), list(review.doubts.values())


def read_and_confirm(content):
    """Read a workbook as a user who confirms that its unread texts change nothing."""
    records, questions = read(content)
    unread = {question.key: "co" for question in questions if question.unread}
    return read(content, unread) if unread else (records, questions)


def exactly(**sheets):
    records, questions = read_and_confirm(to_xlsx(sheets))
    assert [question.problem.en for question in questions] == []
    return records


def person_with(heading, text, year="2026"):
    [person] = exactly(DS=[["Họ và tên", f"Xếp loại {year}", heading], ["Lê A", "Tốt", text]])
    return person
