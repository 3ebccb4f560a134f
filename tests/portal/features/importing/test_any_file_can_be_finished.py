"""Whatever the readers guess, the review page's own controls lead to the right records."""

import random
from contextlib import contextmanager

import pytest

from services.portal.importing import finding, tables
from services.portal.importing.account import Account
from services.portal.importing.headers import Header
from services.portal.importing.source_view import SourceView
from tests.portal.features.importing.known_files import FILES
from tests.portal.support.imports import reviewed
from tests.portal.support.table_files import pasted, rows_of
from tests.support.seeds import seeds
from thidua.words.codes import Word

pytestmark = pytest.mark.slow

MAX_PRESSES = 12


def offered(review):
    """Return the page's lists in its order of work, each by its place with its key, its choice and its options."""
    view, found = SourceView(review, Word("", "")), {}
    further = list(view.of_upload)
    for grid in view.grids:
        slots = [("0 table", 0, view.table(grid), view.table_choices)]
        if view.is_read(grid):
            slots += (("1 row", row.position, row.slot, view.row_roles) for row in view.rows(grid))
            columns = enumerate(view.columns(grid))
            slots += (
                ("2 column", at, one.slot, view.meanings(grid)) for at, one in columns if one.slot
            )
        for kind, at, slot, options in slots:
            found[kind, grid.number, at] = slot.key, slot.chosen, options
            further += slot.further
        further += view.values(grid)
    for shown in further:
        key, problem = shown.control.key, shown.control.problem
        name = (
            (problem.en, problem.place.text.casefold()) if key.startswith("gia-tri/") else (key, "")
        )
        found["3 further", *name] = key, shown.chosen, shown.control.options
    return found


@contextmanager
def guesses_replaced(seed, *, is_wrong):
    """Replace the header, the columns' meanings, the totals and the coded values' meanings: with wrong ones, or with none."""
    find_header, apply_answers, decode = (
        finding.find_header,
        tables.Table.apply_answers,
        Account.decode,
    )

    def pick(options, *cause):
        return random.Random(repr((seed, cause))).choice(list(options))

    def header(grid, specs, roles):
        if "tieu-de" in roles.values():
            return find_header(grid, specs, roles)
        if is_wrong and (free := set(range(len(grid.rows))) - roles.keys()):
            return find_header(grid, specs, {**roles, pick(free): "tieu-de"})
        return Header(0, 0, ((),) * grid.width), {}

    def meanings(table):
        columns = range(table.grid.width) if is_wrong else ()
        table.meanings = {column: pick(table.fields, column) for column in columns}
        apply_answers(table)

    def decoded(account, cell, kind, options, known, guess=""):
        return decode(account, cell, kind, options, pick(options, cell.text) if is_wrong else None)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(finding, "find_header", header)
        patch.setattr(tables, "is_total", lambda texts: is_wrong and pick((True, False), texts))
        patch.setattr(tables.Table, "apply_answers", meanings)
        patch.setattr(Account, "decode", decoded)
        yield


def finish(read, file, right):
    """Change the lists that differ from the *right* ones, one kind at a time, and confirm the page when none does."""
    answers = {}
    for _ in range(MAX_PRESSES):
        review = reviewed(read, file, answers)
        wrong = {
            place: (key, right[place][1], options)
            for place, (key, chosen, options) in offered(review).items()
            if place in right and chosen != right[place][1]
        }
        if not wrong and review.is_complete:
            return review.result
        # Rows show their roles only once the columns are known, so both are set together.
        first = "2" if min(wrong, default="3")[0] < "3" else "3"
        changes = [change for place, change in wrong.items() if place[0][0] <= first]
        assert all(options is None or choice in options for _, choice, options in changes), changes
        answers = (
            {**answers, **{key: choice for key, choice, _ in changes}}
            if changes
            else review.confirmed
        )
    pytest.fail(
        f"still wrong: {list(wrong)}; in doubt: {[one.problem.en for one in review.account.doubts]}"
    )


@pytest.mark.search
@pytest.mark.parametrize("is_wrong", [True, False], ids=["wrong guesses", "no guesses"])
@pytest.mark.parametrize(("read", "source"), FILES.values(), ids=FILES)
def test_the_pages_controls_lead_to_the_right_records(read, source, is_wrong):
    file = pasted(rows_of(source))
    expected = reviewed(read, file)
    right = offered(expected)
    assert expected.result
    for seed in seeds(4 if is_wrong else 1):
        with guesses_replaced(seed, is_wrong=is_wrong):
            assert finish(read, file, right) == expected.result, seed
