"""A unit's own files of a year: its dossier with what that still lacks, and the signed papers that came back."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from services.portal.desk.dossiers import files_of
from services.portal.documents.dossier import sent_by
from services.reporting.projections.awards import proposals
from services.reporting.projections.file_signatures import signatures_of
from services.reporting.projections.signed_papers import signed_papers_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

    from services.portal.desk.dossiers import File
    from services.portal.desk.visit import Visit
    from services.reporting.projections.signed_papers import SignedPaper


class OwnFiles(NamedTuple):
    """
    Those of one year; without *dossier* the unit was proposed for nothing.

    *sent* are the names and hashes of the dossier's files as its archive has them; *signatures* say by a file's hash what the
    digital signatures inside are worth.
    """

    cycle: str
    is_listed: bool
    dossier: File | None
    sent: list[dict[str, str]]
    signed: list[SignedPaper]
    signatures: Mapping[str, list[str] | None]


def own_files(visit: Visit, years: Iterable[str]) -> Iterator[OwnFiles]:
    """The files of the unit at its desk, the newest year first: of those *years* and the last in which it was proposed."""
    read, code = visit.read, visit.code
    proposed = {row["cycle"] for row in read.rows(proposals, unit=code)}
    last = max(proposed, key=_year, default=None)
    for cycle in sorted({*years, *([last] if last else [])}, key=_year, reverse=True):
        authority = cycle.partition("/")[0]
        required = visit.ledger.registry(authority).papers.get(int(_year(cycle)))
        files = files_of(read, cycle, visit.now, required) if cycle in proposed else ()
        dossier = next((one for one in files if one.unit == code), None)
        signed = [one for one in signed_papers_of(read, cycle) if one.unit == code]
        if dossier or signed:
            sent = [one._asdict() for one in sent_by(read, cycle, code)]
            known = signatures_of(read, cycle)
            yield OwnFiles(cycle, required is not None, dossier, sent, signed, known)


def _year(cycle: str) -> str:
    return cycle.rpartition("/")[2]
