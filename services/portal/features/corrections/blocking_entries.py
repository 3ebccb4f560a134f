"""Lookup of the earlier log entry that the user must correct or withdraw before a refused event can be accepted."""

from typing import Final, NamedTuple

from services.portal.core.desk.remedy_labels import FINAL_RESULTS
from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.core.field_names import event_field
from services.reporting.read_models.log.corrections import latest_event_per_item
from services.reporting.read_models.log.timeline import find_timeline_entry
from thidua.contracts import units as u
from thidua.contracts.recording import DisputeAnswered
from thidua.contracts.remedies import Bilingual
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from thidua.deciding import Refused
lazy from thidua.deciding.offers import Offer

_WITHDRAW_CROSS_CHECK: Final = Bilingual("Rút lại kết quả chấm chéo", "Withdraw the cross-check")
_CORRECT_RECORD: Final = Bilingual("Sửa nội dung bị kiến nghị", "Correct the disputed record")


class BlockingEntry(NamedTuple):
    """A link to the page for correcting or withdrawing a log entry. If the user may do neither, that page says who may."""

    label: str
    url: str


def find_blocking_entry(
    request: DeskRequest, offer: Offer, refused: Refused | None
) -> BlockingEntry | None:
    """Return a link to the log entry that must be corrected or withdrawn before a refused action can succeed, if there is one."""
    if refused is None:
        return None
    needed, unit = refused.facts.get("needed"), event_field(offer.data, "unit", "")
    if isinstance(offer.data, DisputeAnswered) and needed == Phrase.RECORD_CORRECTED_FIRST:
        record = find_timeline_entry(request.read, event=offer.data.record)
        return None if record is None else _link(request, _CORRECT_RECORD, record.position)
    if unit and needed == Phrase.CROSS_CHECK_WITHDRAWN_FIRST(unit):
        item, label = f"{u.CrossCheckRecordedV3.word()} unit={unit}", _WITHDRAW_CROSS_CHECK
    elif refused.code is Code.CYCLE_CLOSED or needed == Phrase.SCORING_REOPENED_FIRST:
        item = (u.CycleClosed if refused.code is Code.CYCLE_CLOSED else u.ScoringClosed).word()
        label = FINAL_RESULTS[item]
    else:
        return None
    rows = latest_event_per_item(request.read, offer.subject)
    position = next((row["position"] for row in rows if row["item"] == item), None)
    return None if position is None else _link(request, label, position)


def _link(request: DeskRequest, label: Bilingual, position: int) -> BlockingEntry:
    formatter = request.formatter
    url = f"{formatter.root}{ROOT}/{request.code}/sua-sai?muc={position}"
    return BlockingEntry(formatter.t(*label), url)
