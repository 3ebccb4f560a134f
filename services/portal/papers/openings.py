"""What precedes the body of each kind of document: letterhead, title, addressee and legal bases."""

from dataclasses import replace
from datetime import date
from typing import Final

from services.portal.papers.blocks import (
    DRAFT_NOTICE,
    Addressees,
    Block,
    Heading,
    LegalBases,
    Letterhead,
    Title,
)
from services.portal.papers.dates import to_day
from services.portal.papers.legal_bases import (
    authority_legal_bases,
    decision_number,
    emulation_law,
    powers_of,
    year_legal_bases,
)
from services.portal.papers.letterheads import (
    as_of_typed_date,
    authority_letterhead,
    cluster_letterhead,
    earliest_signing_day,
    signing_day,
    unit_letterhead,
)
from services.portal.papers.signatures import issuer_signer
from services.reporting.read_models.conference.conferences import cluster_report
lazy from services.portal.papers.document_data import DocumentData

_SUBMISSION: Final = "TTr"
"""The sign of the one document of a cluster or unit that cites the law, because an award's legality rests on it."""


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
    law: tuple[str, ...] = ()
    if sign == _SUBMISSION:
        law = emulation_law(_day_of_cluster_submission(data))
    return _opening_blocks(data, head, Title(kind, subject), to, law)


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
    law: tuple[str, ...] = ()
    if sign == _SUBMISSION:
        # The log has a unit's submission from the day on which it was sent.
        law = emulation_law(as_of_typed_date(data).document_date)
    return _opening_blocks(data, head, Title(kind, subject), to, law)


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

    A *decision* that the log records keeps its number and date. One without *decided_on* is still to be signed.
    """
    number = decision_number(decision or "")
    day = to_day(decided_on) if decision and decided_on else None
    law = emulation_law(data.document_date if decided_on else earliest_signing_day(data))
    if issuer == data.cluster_name:
        head = cluster_letterhead(data, "QĐ", number, day)
        bases = (*law, *year_legal_bases(data))
    else:
        head = authority_letterhead(data, "QĐ", issuer, number, day)
        # A superior does not rest its decision on the authority's regulation.
        own = () if issuer else authority_legal_bases(data)
        bases = (powers_of(data, issuer), *law, *own)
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


def _day_of_cluster_submission(data: DocumentData) -> date:
    """Return a day on which the cluster's submission was signed, or could be if the log shows no sign of it yet."""
    if report := cluster_report(data.read, data.cycle):
        return max(signing_day(data.details) or to_day(report["rx"]), data.document_date)
    if any(award.decided_on for award in data.awards):
        return as_of_typed_date(data).document_date
    return earliest_signing_day(data)


def _opening_blocks(
    data: DocumentData, head: Letterhead, title: Title, to: str | None, law: tuple[str, ...]
) -> tuple[Block, ...]:
    blocks: list[Block] = [head, DRAFT_NOTICE, title]
    if to is not None:
        blocks.append(Addressees((to,)))
    if bases := (*law, *year_legal_bases(data)):
        blocks.append(LegalBases(bases))
    return tuple(blocks)
