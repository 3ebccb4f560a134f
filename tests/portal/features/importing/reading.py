"""Running a table's reader, with and without questions."""

import pytest

from tests.portal.support.imports import account_of, questions
from tests.portal.support.table_files import FORMATS

every_format = pytest.mark.parametrize("save", FORMATS.values(), ids=FORMATS)


def exactly(read, raw, *arguments, answers=None, **options):
    """Return what *read* makes of a file, which must raise no question."""
    account = account_of(raw, answers)
    result = read(account, *arguments, **options)
    assert questions(account) == []
    return result


def asked(read, raw, *arguments):
    account = account_of(raw)
    read(account, *arguments)
    return questions(account)


def answered(read, raw, choice, *arguments):
    """Return what *read* makes of a file once its only question has the answer *choice*."""
    account = account_of(raw)
    read(account, *arguments)
    assert len(questions(account)) == 1
    return exactly(read, raw, *arguments, answers={account.doubts[0].key: choice})


def first_row_as_data(read, raw):
    """Return the answers that say of a table without headings that its first row holds data."""
    account = account_of(raw)
    read(account)
    return {one.key: "so-lieu" for one in account.doubts if "headings or data" in one.problem.en}
