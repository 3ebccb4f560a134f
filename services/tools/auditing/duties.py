"""What a unit or an authority owes and may say, asked of the judges at a moment of a log."""

from __future__ import annotations

from dataclasses import dataclass
from importlib.metadata import entry_points
from typing import TYPE_CHECKING, Any

from thidua.clock import format_instant, from_ms, local_day
from thidua.deciding.duties import everything, last_day, over_at, source_of
from thidua.deciding.log_index import Knowledge
from thidua.errors import RejectError
from thidua.log.entry import read_entry
from thidua.text import display_date, display_moment
from thidua.words.events import event_name
from thidua.words.terms import CLUSTER

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping
    from datetime import datetime

    from thidua.deciding.offers import Offer
    from thidua.deciding.state import Folded
    from thidua.words.terms import Terms


class NobodyError(RejectError):
    """No unit and no authority of the log has this code."""

    def __init__(self, given: str) -> None:
        super().__init__(
            f"{given}: sổ không có đơn vị, cơ quan mang mã này / no unit and no authority of the log has this code"
        )


@dataclass(frozen=True, slots=True)
class Duties:
    """
    What *source* owes and may say at a moment, duties first and what ends first before the rest.

    ``terms`` are those of the cluster under whose subject an event is to be said.
    """

    source: str
    at: datetime
    offers: tuple[Offer, ...]
    terms: Mapping[str, Terms]

    def document(self) -> dict[str, Any]:
        """The same for programs: what is known of each event, and the members that a person has still to give."""
        return {
            "schema_version": 1,
            "source": self.source,
            "at": format_instant(self.at),
            "offers": [_told(offer) for offer in self.offers],
        }


def duties_of(
    entries: Iterable[tuple[int, bytes]], code: str, asked: datetime | None, now: datetime | None
) -> Duties:
    """
    What *code* owes after *entries*, at the moment *asked* for; else *now*.

    A sandbox lives by its own clock, the latest arrival; so does a log of which no more than a part is looked at, with
    no *now*.

    Raises :class:`NobodyError`.
    """
    known = [Knowledge(point.load()) for point in entry_points(group="thidua.judges")]
    for position, raw in entries:
        entry = read_entry(position, raw)
        for one in known:
            one.take(entry)
    folds = [one.fold for one in known]
    root = folds[0].registry(folds[0].founder)
    at = asked or (now if now and not root.sandbox else from_ms(known[0].clock_ms))
    source = source_of(folds[0], code)
    if source is None:
        raise NobodyError(code)
    offers = everything(folds, source, at)
    terms = {one.subject: _terms(folds[0], one.subject) for one in offers}
    return Duties(source, at, offers, terms)


def _terms(fold: Folded[Any], subject: str) -> Terms:
    authority, *cycle = subject.split("/")
    return fold.registry(authority).terms(cycle[0], int(cycle[1])) if cycle else CLUSTER


def say_duties(told: Duties) -> str:
    """A line for each duty and for each thing that may be said, in two parts."""
    lines = [f"{told.source} · {display_moment(told.at)}"]
    for owed, title in ((True, "PHẢI LÀM / owed"), (False, "CÓ THỂ LÀM / may be said")):
        part = [_line(offer, told) for offer in told.offers if offer.owed is owed]
        lines += ["", f"{title}: {len(part)}", *part]
    return "\n".join(lines)


def _line(offer: Offer, told: Duties) -> str:
    vi, en = (event_name(offer.data.TYPE, language) for language in ("vi", "en"))
    vi = told.terms[offer.subject].say(vi)
    known = [str(value) for _, value in _known(offer) if isinstance(value, str | int)]
    return f"- {vi} / {en}  [{' '.join((offer.subject, *known))}]{_limit(offer, told.at)}"


def _limit(offer: Offer, at: datetime) -> str:
    day, over = last_day(offer.due), over_at(offer.due)
    if over is None:
        return ""
    shown = display_moment(over) if day is None else display_date(day)
    if over > at:
        return f"  đến / until {shown}"
    late = (local_day(at) - local_day(over)).days + 1
    return f"  QUÁ HẠN {late} ngày, hạn {shown} / {late} days overdue"


def _known(offer: Offer) -> list[tuple[str, Any]]:
    return [(name, value) for name, value in offer.data if name not in offer.asked]


def _told(offer: Offer) -> dict[str, Any]:
    over, known = over_at(offer.due), {name for name, _ in _known(offer)}
    return {
        "type": offer.data.TYPE,
        "subject": offer.subject,
        "owed": offer.owed,
        "over": None if over is None else format_instant(over),
        "data": offer.data.model_dump(mode="json", include=known, exclude_none=True),
        "asked": [name for name in type(offer.data).model_fields if name in offer.asked],
    }
