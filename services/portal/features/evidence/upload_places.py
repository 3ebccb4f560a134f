"""The year for which an office can upload a file now, so that the door accepts it and the log records it."""

from collections.abc import Iterable
from typing import Final, NamedTuple

from services.portal.core.ledger.dry_run import try_event
from thidua.clock import local_day
from thidua.contracts import taken_by
from thidua.contracts.base import EvidenceV2
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import EvidenceStoredV2
from thidua.deciding import Refused
from thidua.deciding.log_index import service_source
from thidua.refusals import Code
from thidua_server.rules.file_access import citation_reaches, is_member_for_files
lazy from services.portal.core.desk.request_context import DeskRequest

_ANY_FILE: Final = EvidenceV2(sha256="0" * 64, bytes=1, name="tep.pdf")


class UploadPlace(NamedTuple):
    """The cycle to name in an upload, and the refusal that the upload would get, if any."""

    cycle: str
    refused: Refused | None = None

    @property
    def refusal_code(self) -> str | None:
        if self.refused is None:
            return None
        return str(self.refused.code)


def find_upload_place(request: DeskRequest, subject: str, subjects: Iterable[str]) -> UploadPlace:
    """
    Return where to upload a file that is cited in *subject*: there, or else in the latest of *subjects* that takes it.

    Only the years that the citation reaches are tried. If none takes the file, return *subject* with its refusal.
    """
    refused = _check_upload(request, subject)
    if refused is None:
        return UploadPlace(subject)
    cycles = [other for other in subjects if parse_subject(other).is_cycle]
    for cycle in sorted(cycles, key=lambda other: (parse_subject(other).year, other), reverse=True):
        if citation_reaches(subject, cycle) and _check_upload(request, cycle) is None:
            return UploadPlace(cycle)
    return UploadPlace(subject, refused)


def _check_upload(request: DeskRequest, cycle: str) -> Refused | None:
    """Return the door's refusal of an upload, or else the judge's refusal of the event that announces it."""
    if not parse_subject(cycle).is_cycle:
        return Refused(Code.CYCLE_UNKNOWN, {"given": cycle})
    ledger = request.ledger
    registry = ledger.registry(parse_subject(cycle).authority)
    is_authority = request.source.startswith("/authorities/")
    today = local_day(request.now)
    if not is_authority and not is_member_for_files(registry, cycle, request.code, today):
        return Refused(Code.UPLOAD_FORBIDDEN, {"unit": request.code, "subject": cycle})
    stored = EvidenceStoredV2(unit=request.code, evidence=_ANY_FILE)
    data = taken_by(stored, ledger.units.version())
    return try_event(ledger, service_source("door"), cycle, data, request.now).refused
