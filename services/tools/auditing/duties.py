"""The tasks and available actions of a unit or an authority, computed from a log with the services' decision rules."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from importlib.metadata import entry_points
from typing import Any

from thidua.clock import format_instant, from_ms, local_day
from thidua.deciding.duties import everything, last_day, over_at, source_of
from thidua.deciding.log_index import ServiceState
from thidua.errors import RejectError
from thidua.language import both, concat, join
from thidua.log.entry import read_entry
from thidua.text import display_date, display_moment
from thidua.words.events import event_name
from thidua.words.plurals import format_count
from thidua.words.terms import CLUSTER, Terms
lazy from thidua.deciding.offers import Offer
lazy from thidua.deciding.state import Folded


class UnknownSourceError(RejectError):
    """The error raised if no unit or authority in the log has the given code."""

    def __init__(self, code: str) -> None:
        super().__init__(
            concat(
                f"{code}: ",
                both(
                    "sổ không có đơn vị, cơ quan mang mã này",
                    "no unit and no authority of the log has this code",
                ),
            )
        )


@dataclass(frozen=True, slots=True)
class TaskList:
    """
    The tasks that a unit or an authority must do, and the optional actions that it may take, at one point in time.

    Tasks come first, ordered by deadline. The field ``terms`` maps each event subject to the terminology of
    its cluster.
    """

    source: str
    at: datetime
    offers: tuple[Offer, ...]
    terms: Mapping[str, Terms]

    def to_json_dict(self) -> dict[str, Any]:
        """
        Return the tasks and available actions as JSON data.

        Each item lists the event fields whose values are already known and the fields that a user must fill
        in.
        """
        return {
            "schema_version": 1,
            "source": self.source,
            "at": format_instant(self.at),
            "offers": [_action_to_json(offer) for offer in self.offers],
        }


def compute_task_list(
    entries: Iterable[tuple[int, bytes]],
    code: str,
    requested_time: datetime | None,
    now: datetime | None,
) -> TaskList:
    """
    Replay log entries, and return the tasks and available actions of a unit or an authority.

    The argument *code* identifies the unit or authority; an unknown one raises :class:`UnknownSourceError`.

    The result is computed for *requested_time* if that is given. Otherwise a production log uses the current
    time (the argument *now*), and a sandbox uses the arrival time of its latest event. A caller that replays
    only part of a log passes ``now=None`` to use the latest arrival time as well.
    """
    judges = [ServiceState(point.load()) for point in entry_points(group="thidua.judges")]
    for position, raw in entries:
        entry = read_entry(position, raw)
        for item in judges:
            item.take(entry)
    folds = [item.fold for item in judges]
    root = folds[0].registry(folds[0].root_authority)
    at = requested_time or (now if now and not root.sandbox else from_ms(judges[0].clock_ms))
    source = source_of(folds[0], code)
    if source is None:
        raise UnknownSourceError(code)
    offers = everything(folds, source, at)
    terms = {item.subject: _terms_for_subject(folds[0], item.subject) for item in offers}
    return TaskList(source, at, offers, terms)


def _terms_for_subject(fold: Folded[Any], subject: str) -> Terms:
    authority, *cycle = subject.split("/")
    return fold.registry(authority).terms(cycle[0], int(cycle[1])) if cycle else CLUSTER


def format_task_list(duties: TaskList) -> str:
    """Format the tasks and the available actions as two lists with one line per item."""
    lines = [f"{duties.source} · {display_moment(duties.at)}"]
    for is_required, title in (
        (True, both("PHẢI LÀM", "required")),
        (False, both("CÓ THỂ LÀM", "available")),
    ):
        part = [
            _format_action(offer, duties)
            for offer in duties.offers
            if offer.is_required is is_required
        ]
        lines += ["", concat(title, f": {len(part)}"), *part]
    return join("\n", lines)


def _format_action(offer: Offer, duties: TaskList) -> str:
    vi, en = (event_name(offer.data.TYPE, language) for language in ("vi", "en"))
    vi = duties.terms[offer.subject].say(vi)
    known = [str(value) for _, value in _known_fields(offer) if isinstance(value, str | int)]
    return concat(
        "- ",
        both(vi, en),
        f"  [{' '.join((offer.subject, *known))}]",
        _format_deadline(offer, duties.at),
    )


def _format_deadline(offer: Offer, at: datetime) -> str:
    day, over = last_day(offer.due), over_at(offer.due)
    if over is None:
        return ""
    shown = display_moment(over) if day is None else display_date(day)
    if over > at:
        return concat("  ", both("đến", "until"), f" {shown}")
    late = (local_day(at) - local_day(over)).days + 1
    return concat(
        "  ",
        both(
            f"QUÁ HẠN {late} ngày, hạn {shown}",
            f"{format_count(late, 'day')} overdue",
            en_alone=f"{format_count(late, 'day')} overdue, due {shown}",
        ),
    )


def _known_fields(offer: Offer) -> list[tuple[str, Any]]:
    return [(name, value) for name, value in offer.data if name not in offer.asked]


def _action_to_json(offer: Offer) -> dict[str, Any]:
    over, known = over_at(offer.due), {name for name, _ in _known_fields(offer)}
    return {
        "type": offer.data.TYPE,
        "subject": offer.subject,
        "owed": offer.is_required,
        "over": None if over is None else format_instant(over),
        "data": offer.data.model_dump(mode="json", include=known, exclude_none=True),
        "asked": [name for name in type(offer.data).model_fields if name in offer.asked],
    }
