"""The checks of the order of a dossier's receipt, its appraisal, the council's vote and the decision."""

from collections.abc import Iterator
from datetime import date
from typing import Final

from services.ballots import queries as ballots
from services.portal.core.signing.findings import Question
from thidua.clock import local_day
from thidua.contracts import ballots as b
from thidua.text import display_date
from thidua.words.codes import Word
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from thidua.contracts import Event

_RECEIPT: Final = Word("ngày nhận hồ sơ", "the dossier's receipt")
_APPRAISAL: Final = Word("ngày thẩm định", "the appraisal")
_VOTE: Final = Word("ngày Hội đồng bỏ phiếu", "the council's vote")
_DECISION: Final = Word("ngày quyết định", "the decision")


def check_dossier_dates(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about steps that are dated before those on which they rest. The judge accepts any order."""
    request = rehearsed.request
    after = rehearsed.after
    t = request.formatter.t
    names: dict[tuple[Word, date, Word, date], list[str]] = {}
    for event in rehearsed.events:
        for step, day, unit in _dated_steps(event):
            basis = _days_of_dossier(request, after, event.subject, unit)
            later = [(since, word) for word, since in basis.items() if word != step and day < since]
            if later:
                since, word = max(later, key=lambda one: one[0])
                names.setdefault((step, day, word, since), []).append(request.formatter.name(unit))
    for (step, day, word, since), units in names.items():
        early, late = display_date(day), display_date(since)
        text = t(
            f"{step.vi} ({early}) lại trước {word.vi} ({late}). Nếu ngày đã ghi vào sổ bị sai, hãy vào “Sửa sai sót” để đính chính ngày nhận, hoặc rút lại kết quả thẩm định rồi ghi lại với đúng ngày.",
            f"{step.en} ({early}) is dated before {word.en} ({late}). If a recorded date is wrong, correct the receipt, or withdraw the appraisal and enter it again with its date.",
        )
        answer = t("Các ngày này đều đúng", "These dates are right")
        yield Question(f"{', '.join(dict.fromkeys(units))}: {text}", answer)


def check_undated_appraisals(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask before an appraisal gets today's date, if its dossier's earlier receipt was also entered only today."""
    request = rehearsed.request
    after = rehearsed.after
    t, today = request.formatter.t, local_day(request.now)
    for event, data in rehearsed.new(b.DossierAppraised):
        if event.stated:
            continue
        cycle, unit = event.subject, data.unit
        received_on = _days_of_dossier(request, after, cycle, unit).get(_RECEIPT, today)
        if received_on < today == _day_of_step(after, cycle, b.DossierReceived, unit):
            text = t(
                f"Kết quả thẩm định sẽ mang ngày hôm nay ({display_date(today)}). Nếu đã thẩm định trước đó, hãy quay lại và ghi ngày thẩm định.",
                f"The appraisal will be dated today ({display_date(today)}). If it took place earlier, go back and enter its date.",
            )
            yield Question(text, t("Thẩm định hôm nay", "It was appraised today"))


def _dated_steps(event: Event) -> Iterator[tuple[Word, date, str]]:
    """Yield the step, its date and the unit, for each dossier on which the event rests."""
    match event.data:
        case b.AwardDecidedV2(decided_on=day, unit=unit):
            yield _DECISION, day, unit
        case b.CouncilVoted(held_on=day, votes=votes):
            yield from ((_VOTE, day, unit) for unit in votes)
        case b.DossierAppraised(unit=unit) if event.stated:
            yield _APPRAISAL, event.stated, unit
        case _:
            pass


def _days_of_dossier(
    request: DeskRequest, ledger: Ledger, cycle: str, unit: str
) -> dict[Word, date]:
    days = {
        _RECEIPT: ballots.YearEndState(ledger.ballots, cycle, request.now).dossier_receipt(unit),
        _APPRAISAL: _day_of_step(ledger, cycle, b.DossierAppraised, unit),
    }
    return {word: day for word, day in days.items() if day}


def _day_of_step(
    ledger: Ledger, cycle: str, kind: type[b.DossierReceived | b.DossierAppraised], unit: str
) -> date | None:
    step = ledger.steps(cycle, kind).get((kind.word(), (("unit", unit),)))
    return step.day if step else None
