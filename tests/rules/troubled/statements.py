"""The facts that are compared, and how their statements are found in a text."""

import re
from datetime import date
from enum import StrEnum
from itertools import takewhile

from tests.rules.troubled.record import NAMES, NEW_NAME

_NAME = re.compile("|".join((*NAMES.values(), NEW_NAME)))
_DAY = re.compile(r"(\d\d)(?:/| tháng )(\d\d?)(?:/| năm )(\d{4})")


class Fact(StrEnum):
    TERMS = "dates, regulation and deadlines"
    MEMBERS = "members"
    OFFICERS = "officers"
    NAME = "name"
    PLEDGE = "pledge and results"
    REPORT = "report"
    VOTE = "nominees and places"
    AWARD = "awards"
    ACT = "date of an act"


class OfferedFact(StrEnum):
    TASK = "a required offer is a task"
    BOARD = "a required offer is on the board"
    DIGEST = "a due offer is in the digest"
    OWED = "what is owed is offered"
    AWAITED = "what is awaited can be decided"
    DRAFT = "the awards of a draft"
    TOTAL = "total"
    CLASS = "class"
    VOTES = "count of votes"
    AMOUNT = "amount"
    WORDS = "amount in words"
    REQUEST = "a mailed request can be met"
    MAILED = "a required offer is mailed"


class Sum(StrEnum):
    TOTAL = "a total is the sum of its parts"
    REWARD = "a reward follows from the rules"
    VERDICT = "a verdict follows from the result and the target"
    SLIPS = "the slips are those of the listed voters"
    EXPORT = "a sum over an exported table is the site's total"


class UnreadableError(Exception):
    """An outlet gave an error, or lacks the part that a check reads."""


def find(pattern, text):
    """Return the first group of *pattern*, in which ``^`` and ``$`` are the ends of a line."""
    found = re.search(pattern, text, re.MULTILINE)
    if found is None:
        raise UnreadableError(f"nothing like {pattern}")
    return found[1]


def find_all(pattern, text):
    return " ".join(re.findall(pattern, text, re.MULTILINE))


def names_in(text):
    return sorted(_NAME.findall(text))


def units_in(record, text):
    """Return the units that a text names, by any name that they have had."""
    return sorted(map(record.unit_named, names_in(text)))


def day_in(text):
    """Return the first date in a text, if it has one."""
    found = _DAY.search(text)
    return found and date(*map(int, reversed(found.groups())))


def number_in(text):
    """Return the first whole number in a text, if it has one."""
    found = re.search(r"\d[\d.]*", text)
    return found and int(found[0].replace(".", ""))


def column(text, heading, key="Đơn vị"):
    """Return the column whose heading starts with *heading*, by the cell in the column *key*."""
    rows = (_cells(line) for line in text.splitlines())
    for headings in rows:
        places = [place for place, cell in enumerate(headings) if cell.startswith(heading)]
        if key in headings and places:
            return {row[headings.index(key)]: row[places[0]] for row in takewhile(bool, rows)}
    raise UnreadableError(f"no table with {key} and {heading}")


def tables(text, heading):
    """Yield each table that has the column *heading*, as a list of rows with their cells by heading."""
    rows = (_cells(line) for line in text.splitlines())
    for headings in rows:
        if heading in headings:
            yield [dict(zip(headings, row, strict=False)) for row in takewhile(bool, rows)]


def mail_items(body):
    """Yield each item of a mail with the link that follows it."""
    for items, link in re.findall(r"((?:^- .*\n)+)(?:.*\n)??(http.*)", body, re.MULTILINE):
        for item in items.splitlines():
            yield item, link


def by_unit(record, cells, read=str):
    """Return what *read* finds in each of a column's cells, by unit. A cell in which it finds nothing is left out."""
    return {
        unit: read(cell)
        for name, cell in sorted(cells.items())
        for unit in units_in(record, name)
        if read(cell) is not None
    }


def _cells(line):
    if not line.startswith("|"):
        return []
    return [cell.strip() for cell in line.split("|")[1:]]
