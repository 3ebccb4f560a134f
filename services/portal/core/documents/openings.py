"""What precedes the body of each kind of document: letterhead, title, addressee and legal bases."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from services.portal.core.documents.blocks import (
    DRAFT_NOTICE,
    Addressees,
    Block,
    Heading,
    LegalBases,
    Letterhead,
    Title,
)
from services.portal.core.documents.dates import to_day
from services.portal.core.documents.legal_bases import (
    authority_legal_bases,
    decision_number,
    emulation_law,
    powers_of,
    year_legal_bases,
)
from services.portal.core.documents.letterheads import (
    as_of_typed_date,
    authority_letterhead,
    cluster_letterhead,
    unit_letterhead,
)
from services.portal.core.documents.signatures import issuer_signer

if TYPE_CHECKING:
    from services.portal.core.documents.document_data import DocumentData


def cluster_document_opening(
    data: DocumentData,
    sign: str,
    kind: str,
    subject: str,
    *,
    to: str | None = None,
    dated: bool = False,
    number: str = "",
) -> tuple[Block, ...]:
    """
    Return the opening of a document issued by the cluster: letterhead, title and legal bases.

    If *dated* is true, the letterhead shows the date of the act instead of a blank for the day of issue.
    Pass the *number* if the log has it.
    """
    head = cluster_letterhead(data, sign, number, data.signed_on if dated else None)
    return _opening_blocks(data, head, sign, kind, subject, to)


def unit_document_opening(
    data: DocumentData,
    sign: str,
    kind: str,
    subject: str,
    *,
    to: str | None = None,
    unit: str | None = None,
) -> tuple[Block, ...]:
    """Return the letterhead, title and legal bases that start a document issued by *unit*, by default the one it is about."""
    head = unit_letterhead(data, sign, unit or data.about)
    return _opening_blocks(data, head, sign, kind, subject, to)


def authority_document_opening(
    data: DocumentData, sign: str, kind: str, subject: str
) -> tuple[Block, ...]:
    """Return the letterhead, title and legal bases that start a document issued by the authority."""
    head = authority_letterhead(data, sign)
    return head, DRAFT_NOTICE, Title(kind, subject), LegalBases(authority_legal_bases(data))


def decision_opening(
    data: DocumentData,
    subject: str,
    proposer: str,
    issuer: str | None = None,
    decision: str | None = None,
    decided_on: str | None = None,
) -> tuple[Block, ...]:
    """
    Return the part of a decision before its first article. *issuer* is the deciding body, if not the authority.

    A *decision* that the log records keeps its number and date.
    """
    number = decision_number(decision or "")
    day = to_day(decided_on) if decision and decided_on else None
    if issuer == data.cluster_name:
        head = cluster_letterhead(data, "QĐ", number, day)
        bases = (*emulation_law(data.document_date), *year_legal_bases(data))
    else:
        head = authority_letterhead(data, "QĐ", issuer, number, day)
        # A superior does not rest its decision on the authority's regulation.
        own = () if issuer else authority_legal_bases(data)
        bases = (powers_of(data, issuer), *emulation_law(data.document_date), *own)
    return (
        head,
        DRAFT_NOTICE,
        Title("QUYẾT ĐỊNH", subject),
        Heading(issuer_signer(data, issuer).issuer.upper(), centred=True),
        LegalBases(bases, proposer),
        Heading("QUYẾT ĐỊNH:", centred=True),
    )


def letter_opening(data: DocumentData, about: str, to: str) -> tuple[Block, ...]:
    """Return the letterhead and addressee that start a letter from the authority."""
    head = replace(authority_letterhead(data, ""), about=about)
    return head, DRAFT_NOTICE, Addressees((to,))


def _opening_blocks(
    data: DocumentData, head: Letterhead, sign: str, kind: str, subject: str, to: str | None
) -> tuple[Block, ...]:
    # A submission is the one document of a cluster or unit on which an award's legality rests.
    law = emulation_law(as_of_typed_date(data).document_date) if sign == "TTr" else ()
    blocks: list[Block] = [head, DRAFT_NOTICE, Title(kind, subject)]
    if to is not None:
        blocks.append(Addressees((to,)))
    if bases := (*law, *year_legal_bases(data)):
        blocks.append(LegalBases(bases))
    return tuple(blocks)
