"""The Documents tab's forms, whose fields are the blanks that each listed document asks for."""

from collections.abc import Iterable
from typing import NamedTuple

from services.portal.core.rendering.formatting import Formatter
from services.portal.features.papers.award_certificates import award_certificates
from services.portal.features.papers.catalogue import DocumentKind, build_document
from services.portal.features.papers.dossier import CLUSTER_DOCUMENTS
from services.portal.papers.details import Blank, Details
from services.portal.papers.document_data import DocumentData
from services.portal.papers.outdated import outdated_warnings
from services.portal.papers.subjects import YEAR, current_and_former_members
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.reporting.engine.snapshot import ReadSnapshot


class DetailsForm(NamedTuple):
    """The blanks of the *documents* by kind and subject, of certificates and of dossiers, and what the log must still say."""

    documents: dict[tuple[str, str], list[Blank]]
    certificates: list[Blank]
    dossiers: list[Blank]
    unknown_issuers: list[str]
    outdated: set[tuple[str, str]]
    """The documents that open with a warning, because a result in them is outdated."""


def details_form(
    read: ReadSnapshot,
    boxes: BallotArchiveCache,
    cycle: str,
    unit: str,
    listed: Iterable[tuple[DocumentKind, list[str]]],
) -> DetailsForm:
    """Return the forms for a year's *listed* documents and its certificates. Of the documents about a member, it has those of *unit*."""
    data = DocumentData(read, cycle, YEAR, Formatter("vi", read, cycle), boxes)
    others = set(current_and_former_members(data)) - {unit}
    documents: dict[tuple[str, str], list[Blank]] = {}
    in_dossiers: dict[str, Blank] = {}
    outdated: set[tuple[str, str]] = set()
    for kind, subjects in listed:
        for about in (subject for subject in subjects if subject not in others):
            asked = Details()
            build_document(read, boxes, kind, cycle, about, asked)
            documents[kind.code, about] = _in_order(asked.blanks.values())
            of_paper = DocumentData(read, cycle, about, data.formatter, boxes)
            if outdated_warnings(of_paper, kind.rests_on):
                outdated.add((kind.code, about))
            if kind.code in CLUSTER_DOCUMENTS:
                in_dossiers |= {key: one for key, one in asked.blanks.items() if one.is_shared}
    award_certificates(data, "")
    certificates = _in_order(data.details.blanks.values())
    notices = data.unknown_issuer_notices(award.award for award in data.awards)
    return DetailsForm(
        documents,
        certificates,
        _in_order(in_dossiers.values()),
        [notice.text for notice in notices],
        outdated,
    )


def _in_order(blanks: Iterable[Blank]) -> list[Blank]:
    """Put first what must be typed, then what is assumed, and keep the document's order otherwise."""
    return sorted(blanks, key=lambda blank: (blank.is_optional, not blank.assumed))
