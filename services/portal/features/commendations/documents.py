"""The documents of one ad hoc or thematic commendation: the unit's submission and the authority's draft decision."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.core.documents.blocks import PERSON, SHORT_BLANK, Paragraph, Signature
from services.portal.core.documents.facts import (
    end_with_full_stop,
    signature_block,
    split_paragraphs,
)
from services.reporting.projections.commendations import list_commendations

if TYPE_CHECKING:
    from services.portal.core.documents.blocks import OfficialDocument
    from services.portal.core.documents.facts import DocumentData
    from services.reporting.projections.commendations import Commendation

_KINDS: Final = {"sudden": "khen thưởng đột xuất", "thematic": "khen thưởng theo chuyên đề"}
_ACTIVE_STATES: Final = ("proposed", "decided")


def proposal_codes(facts: DocumentData) -> list[str]:
    """Return the codes of the commendation proposals that were neither refused nor revoked, oldest first."""
    return list(_active_proposals(facts))


def latest_proposal_of_unit(facts: DocumentData) -> str | None:
    """
    Return the latest commendation proposal of the unit ``facts.about``.

    This keeps URLs of earlier releases working, which identified these documents by unit.
    """
    proposals = reversed(_active_proposals(facts).values())
    return next((item.commendation for item in proposals if item.unit == facts.about), None)


def proposal_label(facts: DocumentData, code: str) -> str:
    """Return a label for a commendation proposal's documents, made of the recipient and the proposing unit."""
    proposal = _active_proposals(facts)[code]
    return f"{proposal.name_vi} ({facts.formatter.name(proposal.unit)}, {facts.formatter.format_date(proposal.rx)})"


def build_commendation_request(facts: DocumentData) -> OfficialDocument:
    """Build a unit's request for one commendation, with the achievement."""
    proposal = _active_proposals(facts)[facts.about]
    facts = facts.as_of_date(proposal.rx)
    authority, kind = facts.authority_name, _KINDS[proposal.kind]
    return facts.assemble_document(
        f"Tờ trình đề nghị {kind}",
        *facts.unit_document_opening("TTr", "TỜ TRÌNH", f"Về việc đề nghị {kind}", to=authority, unit=proposal.unit),
        Paragraph(
            f"{facts.unit_full_name(proposal.unit)} kính trình {authority} xem xét, tặng "
            f"{facts.formatter.title_or_office_name(proposal.proposed)} cho {_recipient_name(proposal)}, đã có thành tích:"
        ),
        *split_paragraphs(end_with_full_stop(proposal.achieved)),
        Paragraph(f"Kính trình {authority} xem xét, quyết định./."),
        *signature_block(Signature((facts.unit_head_title,)), recipients=("Như trên",)),
    )  # fmt: skip


def build_commendation_decision(facts: DocumentData) -> OfficialDocument:
    """Build the draft decision on one commendation."""
    proposal = _active_proposals(facts)[facts.about]
    facts = facts.as_of_date(proposal.decided_on or proposal.rx)
    unit, kind = facts.unit_full_name(proposal.unit), _KINDS[proposal.kind]
    award = facts.formatter.title_or_office_name(proposal.award or proposal.proposed)
    amount = facts.formatter.number(proposal.reward) if proposal.reward else SHORT_BLANK * 3
    reward = f"Tiền thưởng kèm theo là {amount} đồng, chi từ quỹ thi đua, khen thưởng theo quy định hiện hành."
    recipient = "cá nhân" if proposal.who == "individual" else "tập thể"
    return facts.assemble_document(
        f"Quyết định {kind}",
        *facts.decision_opening(f"Về việc {kind}", unit),
        Paragraph(f"Tặng {award} cho {_recipient_name(proposal)}, đã có thành tích:", "Điều 1."),
        *split_paragraphs(end_with_full_stop(proposal.achieved)),
        Paragraph(reward, "Điều 2."),
        Paragraph(
            f"Quyết định này có hiệu lực kể từ ngày ký. {unit} và {recipient} có tên tại Điều 1 "
            "chịu trách nhiệm thi hành Quyết định này./.",
            "Điều 3.",
        ),
        *facts.authority_signature_blocks("Như Điều 3"),
    )


def _recipient_name(proposal: Commendation) -> str:
    """Name a commendation's recipient. A person's name is left blank, because the log has only the role."""
    return f"{PERSON}, {proposal.name_vi}" if proposal.who == "individual" else proposal.name_vi


def _active_proposals(facts: DocumentData) -> dict[str, Commendation]:
    proposals = reversed(list_commendations(facts.read, facts.cycle))
    return {item.commendation: item for item in proposals if item.state in _ACTIVE_STATES}
