"""The end of the demo: one of each of the four events, from its publisher to what reporting now shows."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from thidua.contracts import service_of
from thidua.contracts.ballots import ChairElected, VoteCast
from thidua.contracts.pledges import PledgeSigned
from thidua.contracts.units import ReportSubmittedV3
from thidua.deciding.log_index import recorded_event
from thidua.words.events import event_name
lazy from thidua.contracts import Event
lazy from thidua.language import Language
lazy from thidua.log import Entry

type Read = Callable[[str], Any]
"""A function that returns the document at a path of the read API."""


def describe_four_events(
    entries: Sequence[Entry], read: Read, names: Mapping[str, str], language: Language
) -> Iterator[str]:
    """Yield a line for the last recorded event of each of the four kinds. A year may lack some."""
    events = [(entry.position, recorded_event(entry)) for entry in entries if entry.is_recorded]
    t = language.choose
    for kind in (ReportSubmittedV3, VoteCast, ChairElected, PledgeSigned):
        own = [pair for pair in events if pair[1].data.word() == kind.word()]
        if not own:
            continue
        position, event = own[-1]
        code = event.source.rpartition("/")[2]
        what = t(event_name(event.type, "vi"), kind.word().replace("-", " "))
        service = f"{service_of(event.type)} ({t('mục', 'entry')} {position})"
        shown = _read_result(event, read, names, language)
        is_derived = event.source.startswith("/services/")
        publisher = t("kết quả bầu", "the count") if is_derived else names.get(code, code)
        yield f"{what}: {publisher} → {service} → reporting: {shown}"


def _read_result(event: Event, read: Read, names: Mapping[str, str], language: Language) -> str:
    t = language.choose
    year = f"/v1/cycles/{event.subject}"
    match event.data:
        case ChairElected(for_year=term):
            chair = read(f"{year.rpartition('/')[0]}/{term}/officers")["data"]["chair"]
            name = names.get(chair["unit"], chair["unit"]) if chair else "–"
            return t(f"năm {term} do {name} đứng đầu", f"the chair of {term} is {name}")
        case VoteCast(ballot=ballot):
            held = read(f"{year}/ballots")["data"]
            count = sum(one["returned"] or 0 for one in held if one["ballot"] == ballot)
            return t(f"{ballot} có {count} phiếu", f"{count} votes in the ballot {ballot}")
        case PledgeSigned():
            answers = read(f"{year}/pledge")["data"]["signatures"]
            count = sum(one["answer"] == "signed" for one in answers)
            return t(f"giao ước có {count} chữ ký", f"{count} signatures on the pledge")
        case data:
            reports = read(f"{year}/units/{vars(data)['unit']}/reports")["data"]
            kinds = ", ".join(one["kind"] for one in reports)
            return t(f"đơn vị đã nộp {len(reports)} báo cáo", f"its reports are in ({kinds})")
