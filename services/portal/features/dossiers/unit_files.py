"""A unit's files for a cycle: its dossier, the missing documents and the signed documents returned to it."""

from collections.abc import Mapping
from typing import NamedTuple

from services.portal.features.dossiers.dossiers import ProposedUnit, proposed_units
from services.portal.features.papers.dossier import uploaded_files
from services.reporting.read_models.awards.progress_queries import read_award_progress
from services.reporting.read_models.evidence.file_signatures import read_signature_findings
from services.reporting.read_models.evidence.signed_papers import SignedPaper, list_signed_documents
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.desk.request_context import DeskRequest


class UnitFiles(NamedTuple):
    """
    A unit's files for one cycle; *dossier* is ``None`` if the unit was not proposed for an award.

    *sent* lists the names and hashes of the files in the dossier's archive. *signatures* maps a file's hash
    to the verification status of its digital signatures.
    """

    cycle: str
    is_listed: bool
    dossier: ProposedUnit | None
    sent: list[dict[str, str]]
    signed: list[SignedPaper]
    signatures: Mapping[str, list[str] | None]


def unit_files(request: DeskRequest, cycle: str) -> UnitFiles | None:
    """Return the requesting unit's award files in a cycle, or ``None`` if it has none."""
    read, code = request.read, request.code
    subject = parse_subject(cycle)
    required = request.ledger.registry(subject.authority).papers.get(subject.year)
    is_proposed = any(unit == code for unit, _ in read_award_progress(read, cycle).facts.proposals)
    files = proposed_units(read, cycle, request.now, required) if is_proposed else ()
    dossier = next((item for item in files if item.unit == code), None)
    signed = [item for item in list_signed_documents(read, cycle) if item.unit == code]
    if not dossier and not signed:
        return None
    sent = [item._asdict() for item in uploaded_files(read, cycle, code)]
    return UnitFiles(
        cycle, required is not None, dossier, sent, signed, read_signature_findings(read, cycle)
    )
