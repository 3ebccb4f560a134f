"""The reader of titles, headings and sheets' names, and of the decisions that they cite."""

import re
from typing import Final, NamedTuple

from services.portal.importing.numbering import split_number
from services.portal.importing.prose import CITATION
from services.portal.importing.values import Period, parse_periods

_CITED: Final = re.compile(
    r"(?:\(?(?:ban hành )?(?:kèm )?theo |[(,–-] ?)((?:QĐ|Quyết định)(?: số)?:? ?\d[^()]*)\)?",
    re.IGNORECASE,
)
_SUBJECT: Final = re.compile(r",? (?:về việc|v/v) .*", re.IGNORECASE)
_COUNT: Final = re.compile(
    r"\s*(?:(?:[(:]|(?<!\d),|,(?= \d+ đơn vị| có))\s*(?:gồm|có)?\s*\d+\s+[^\d)]+\)?|\(\d{1,3}\)|,?\s+gồm\b.*)?:?$",
    re.IGNORECASE,
)
_DATE: Final = re.compile(
    r"(?:,?\s*ngày|,|(?<=[A-ZĐ])) (\d{1,2}[/.-]\d{1,2}[/.-]\d{4}|\d{1,2} tháng \d{1,2} năm \d{4})"
)
_ISSUER: Final = re.compile(r"(\D*\d\S*?)(?:,? của |(?:[;,]| [-–])? (?=[A-ZĐỦ]\w* ))([^/]+?)\.?")


class Caption(NamedTuple):
    """The parts of a text such as "II. Lao động tiên tiến năm 2025: 12 người (theo Quyết định số 5/QĐ-SYT)"."""

    parts: tuple[str, ...]
    name: str
    dated_name: str
    """The name with the words that give its periods."""
    periods: list[Period]
    decision: str


class Decision(NamedTuple):
    """A cited decision as it is written. A part that is not given is empty."""

    number: str
    day: str
    issuer: str


def read_caption(text: str) -> Caption:
    """Separate the name in a title or heading from its numbering, count, periods and cited decision."""
    parts, rest = split_number(" ".join(text.split()))
    cited = _CITED.search(rest)
    decision = _SUBJECT.sub("", cited[1]).strip(" .") if cited else ""
    dated_name = _COUNT.sub("", _CITED.sub("", rest).strip(), count=1)
    periods = periods_in(text)
    name = dated_name
    if periods:
        name = " ".join(parse_periods(name).rest.split()).replace("( )", "").strip(" ,.-–")
    return Caption(parts, _COUNT.sub("", name, count=1), dated_name, periods, decision)


def periods_in(text: str) -> list[Period]:
    """Return the periods that a title is about, without the years of dates and cited documents."""
    return parse_periods(CITATION.sub(" ", text)).value


def read_decision(text: str) -> Decision:
    """Split a text such as "15/QĐ-UBND ngày 20/01/2024 của UBND tỉnh"."""
    day = ""
    if dated := _DATE.search(text):
        day = dated[1]
        text = text.replace(dated[0], "")
    issued = _ISSUER.fullmatch(text)
    return Decision(issued[1], day, issued[2]) if issued else Decision(text, day, "")
