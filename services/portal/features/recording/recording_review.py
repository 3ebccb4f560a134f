"""The summary shown before signing events on other units' behalf: each unit's source documents, and the units left out."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.forms.form_parsing import file_names
from services.portal.features.recording.unit_names import match_unit
from thidua.contracts import pledges as p
from thidua.contracts import units as u

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.signing.batch_plan import EventBatchPlan
    from services.portal.features.recording.recording_steps import OnBehalfRecorder

_EVENT_BY_STEP: Final = {
    "registration": u.ParticipationRegistered.TYPE,
    "pledge": p.PledgeSigned.TYPE,
    "half-year-report": u.ReportSubmittedV3.TYPE,
    "report": u.ReportSubmittedV3.TYPE,
    "self-score": u.ScoreSheetSubmittedV3.TYPE,
    "cross-check": u.CrossCheckRecordedV3.TYPE,
}


class UnitSourceDocument(NamedTuple):
    """
    The steps of the year that a batch enters for one unit from the same source documents.

    ``sources`` holds the documents' file names, or the number and date of a paper document. ``misnamed``
    lists each file whose name suggests another unit, together with that unit.
    """

    unit: str
    steps: list[str]
    stated: str
    sources: tuple[str, ...]
    misnamed: dict[str, str]


def source_documents_by_unit(
    recorder: OnBehalfRecorder, plan: EventBatchPlan, steps: Sequence[str], typed: FormInput
) -> list[UnitSourceDocument]:
    """Return the steps that the batch *plan* enters for each unit, with the original file names from the form input *typed*."""
    names = file_names(typed)
    rows: dict[tuple[str, str, tuple[str, ...]], UnitSourceDocument] = {}
    for step in steps:
        for event in plan.events:
            envelope, data = event.envelope, event.envelope["data"]
            if envelope["type"] != _EVENT_BY_STEP[step]:
                continue
            files = tuple(names.get(file["sha256"], "") for file in data.get("evidence", ()))
            sources = files or (names.get(envelope["document"], envelope["document"]),)
            key = (data["unit"], envelope["stated"], sources)
            misnamed = dict(_misnamed_files(recorder, data["unit"], files))
            rows.setdefault(
                key, UnitSourceDocument(key[0], [], key[1], sources, misnamed)
            ).steps.append(step)
    return [row for unit in recorder.units for row in rows.values() if row.unit == unit]


def _misnamed_files(
    recorder: OnBehalfRecorder, unit: str, files: Sequence[str]
) -> Iterator[tuple[str, str]]:
    for name in files:
        if (named := match_unit(recorder.named_units, [name])) and named != unit:
            yield name, named


def units_with_missing_steps(
    recorder: OnBehalfRecorder, plan: EventBatchPlan, steps: Sequence[str]
) -> list[str]:
    """Return the units that the user acts for and that will still lack one of the given *steps* after the batch *plan* is signed."""
    planned = {
        (event.envelope["type"], event.envelope["data"].get("unit")) for event in plan.events
    }
    missing = {
        unit
        for step in steps
        for unit in recorder.pending_units(step)
        if (_EVENT_BY_STEP[step], unit) not in planned
    }
    return [unit for unit in recorder.units if unit in missing]
