"""The documents for ad hoc and thematic commendations: a unit's submission and the authority's draft decision."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.documents.blocks import (
    PERSON,
    SHORT_BLANK,
    Column,
    Heading,
    Items,
    Line,
    Signature,
    Table,
)
from services.portal.documents.papers.facts import signature_block
from services.reporting.projections.commendations import commendations_of

if TYPE_CHECKING:
    from services.portal.documents.blocks import Paper
    from services.portal.documents.papers.facts import DocumentData
    from services.reporting.projections.commendations import Commendation

_KINDS: Final = {"sudden": "đột xuất", "thematic": "theo chuyên đề"}
_ACTIVE_STATES: Final = ("proposed", "decided")


def proposing_units(facts: DocumentData) -> list[str]:
    """Return the units that have proposed a commendation, ignoring proposals that were refused or revoked."""
    proposals = commendations_of(facts.read, facts.cycle)
    return sorted({proposal.unit for proposal in proposals if proposal.state in _ACTIVE_STATES})


def commendation_submission(facts: DocumentData) -> Paper | None:
    """Build a unit's request for ad hoc or thematic commendations, with the achievements."""
    proposed = _active_proposals(facts)
    if not proposed:
        return None
    authority, unit, asked = (
        facts.formatter.full_name(facts.authority),
        facts.unit(facts.about),
        _commendation_type_name(proposed),
    )
    rows = tuple(
        (
            f"{place}",
            _recipient_text(proposal),
            facts.formatter.title(proposal.proposed),
            proposal.achieved,
        )
        for place, proposal in enumerate(proposed, 1)
    )
    columns = (
        Column("TT", 10, figures=True),
        Column("Tập thể, cá nhân", 42),
        Column("Hình thức đề nghị", 36),
        Column("Tóm tắt thành tích", 72),
    )
    return facts.paper(
        f"Tờ trình đề nghị {asked} của {facts.about}",
        *facts.by_unit("TTr", "TỜ TRÌNH", f"Đề nghị {asked}", to=authority),
        Line(f"{unit} kính trình {authority} xem xét, {asked} cho:"),
        Table("Danh sách đề nghị", columns, rows),
        Line(f"Kính trình {authority} xem xét, quyết định."),
        *signature_block(Signature((facts.head,)), recipients=("Như trên",)),
    )


def commendation_decision(facts: DocumentData) -> Paper | None:
    """Build the draft decision on a unit's commendation proposals."""
    proposed = _active_proposals(facts)
    if not proposed:
        return None
    grants = tuple(
        f"Tặng {facts.formatter.title(proposal.award or proposal.proposed)} cho {_recipient_text(proposal)}, tiền thưởng "
        f"{facts.formatter.number(proposal.reward) if proposal.reward is not None else SHORT_BLANK} đồng"
        for proposal in proposed
    )
    unit, decided = facts.unit(facts.about), _commendation_type_name(proposed)
    return facts.paper(
        f"Quyết định {decided} theo đề nghị của {facts.about}",
        *facts.by_authority("QĐ", "QUYẾT ĐỊNH", f"Về việc {decided}"),
        Line(f"Xét đề nghị của {unit},"),
        Heading("QUYẾT ĐỊNH:", centred=True),
        Line(f"Điều 1. {decided[:1].upper()}{decided[1:]} như sau:"),
        Items(grants),
        Line("Điều 2. Tiền thưởng được chi từ quỹ thi đua, khen thưởng theo quy định hiện hành."),
        Line(
            "Điều 3. Quyết định này có hiệu lực từ ngày ký và được công bố trong ngày. "
            f"{unit} và tập thể, cá nhân có tên tại Điều 1 chịu trách nhiệm thi hành."
        ),
        *signature_block(Signature(("Thủ trưởng cơ quan",)), recipients=("Như Điều 3",)),
    )


def _commendation_type_name(proposed: list[Commendation]) -> str:
    """Return the Vietnamese name of the type of commendation proposed: ad hoc, thematic or both."""
    kinds = {proposal.kind for proposal in proposed}
    return f"khen thưởng {', '.join(word for kind, word in _KINDS.items() if kind in kinds)}"


def _recipient_text(proposal: Commendation) -> str:
    """
    Return the text that names a commendation's recipient.

    For a person the name is left blank, because the log records only the person's role.
    """
    return f"{PERSON}, {proposal.name_vi}" if proposal.who == "individual" else proposal.name_vi


def _active_proposals(facts: DocumentData) -> list[Commendation]:
    """Return the unit's proposals that were neither refused nor revoked, oldest first."""
    proposals = commendations_of(facts.read, facts.cycle)
    return [
        proposal
        for proposal in reversed(proposals)
        if proposal.unit == facts.about and proposal.state in _ACTIVE_STATES
    ]
