"""The documents of one ad hoc or thematic commendation: the unit's submission and the authority's draft decision."""

from dataclasses import replace
from typing import Final

from services.portal.core.signing.draft_rewards import reward_due, salary_clause, salary_notices
from services.portal.papers.blocks import Grant, OfficialDocument, Paragraph
from services.portal.papers.body import (
    assemble_document,
    end_with_full_stop,
    split_paragraphs,
)
from services.portal.papers.decisions import (
    closing_articles,
    requested_action,
    reward_clause,
)
from services.portal.papers.extracts import as_extract_if_partial
from services.portal.papers.letterheads import as_of_typed_date
from services.portal.papers.openings import decision_opening, unit_document_opening
from services.portal.papers.signatures import signature_block, unit_head_signature
from services.reporting.read_models.awards.award_queries import decisions_of_day
from services.reporting.read_models.commendations import Commendation, list_commendations
from thidua_server.rules.body_names import submission_addressee
lazy from services.portal.papers.document_data import DocumentData

_KINDS: Final = {"sudden": "khen thưởng đột xuất", "thematic": "khen thưởng theo chuyên đề"}
_ACTIVE_STATES: Final = ("proposed", "decided")


def proposal_codes(data: DocumentData) -> list[str]:
    """Return the codes of the commendation proposals that were neither refused nor revoked, oldest first."""
    return list(_active_proposals(data))


def proposal_label(data: DocumentData, code: str) -> str:
    """Return a label for a commendation proposal's documents, made of the recipient and the proposing unit."""
    proposal = _active_proposals(data)[code]
    return f"{proposal.name_vi} ({data.formatter.name(proposal.unit)}, {data.formatter.format_date(proposal.rx)})"


def build_commendation_request(data: DocumentData) -> OfficialDocument:
    """Build a unit's request for one commendation, with the achievement."""
    proposal = _active_proposals(data)[data.about]
    data = replace(data, cites_rules=False).as_of_date(proposal.rx)
    kind = _KINDS[proposal.kind]
    addressee = submission_addressee(data.authority_name)
    recipients = ["Như trên"]
    issuer = data.other_awarding_body(proposal.proposed)
    if issuer == data.cluster_name:
        # The chair decides on the cluster's own award, and the authority only records it.
        addressee = data.chair_title_in_full
        recipients.append(data.authority_name)
        issuer = None
    return assemble_document(data,
        f"Tờ trình đề nghị {kind}",
        *unit_document_opening(data, "TTr", "TỜ TRÌNH", f"Về việc đề nghị {kind}", to=addressee, unit=proposal.unit),
        *data.unknown_issuer_notices([proposal.proposed]),
        Paragraph(
            f"{data.unit_full_name(proposal.unit)} kính trình {addressee} xem xét, {requested_action(issuer)} "
            f"{data.formatter.title_or_office_name(proposal.proposed)} cho {_recipient_name(data, proposal)}, đã có thành tích:"
        ),
        *split_paragraphs(end_with_full_stop(proposal.achieved)),
        Paragraph(f"Kính trình {addressee} xem xét{'' if issuer else ', quyết định'}./."),
        *signature_block(unit_head_signature(data, proposal.unit), recipients=tuple(recipients)),
    )  # fmt: skip


def build_commendation_decision(data: DocumentData) -> OfficialDocument:
    """Build the draft decision on one commendation."""
    proposal = _active_proposals(data)[data.about]
    data = replace(data, cites_rules=False).as_of_date(proposal.decided_on or proposal.rx)
    if not proposal.decided_on:
        data = as_of_typed_date(data)
    unit, kind = data.unit_full_name(proposal.unit), _KINDS[proposal.kind]
    code = proposal.award or proposal.proposed
    award, issuer = data.formatter.title_or_office_name(code), data.other_awarding_body(code)
    due = None
    if proposal.state == "proposed":
        due = reward_due(data, code, proposal.who)
    amount = (
        proposal.reward or due or data.details.amount("tien-thuong", "Tiền thưởng (0 nếu không có)")
    )
    notices = data.unknown_issuer_notices([code])
    reward = None
    if amount != 0:
        reward = f"Tiền thưởng kèm theo là {reward_clause(amount)}"
        if due:
            reward += salary_clause(data)
            notices += salary_notices(data)
    proposer = data.authority_name if issuer and issuer != data.cluster_name else unit
    recipient = "cá nhân" if proposal.who == "individual" else "tập thể"
    document = assemble_document(
        data,
        f"Quyết định {kind}",
        *decision_opening(
            data, f"Về việc {kind}", proposer, issuer, proposal.decision, proposal.decided_on
        ),
        *notices,
        Paragraph(
            f"Tặng {award} cho {_recipient_name(data, proposal)}, đã có thành tích:", "Điều 1."
        ),
        *split_paragraphs(end_with_full_stop(proposal.achieved)),
        *closing_articles(data, issuer, reward, f"{unit} và {recipient}"),
    )
    if proposal.decision and proposal.decided_on:
        recorded = decisions_of_day(data.read, data.authority, proposal.decided_on)
        document = as_extract_if_partial(document, proposal.decision, 1, recorded)
    is_recorded = proposal.state == "decided"
    grant = Grant(proposal.unit, proposal.name_vi, code, amount, is_recorded, proposal.commendation)
    return replace(document, grants=(grant,))


def commended_person(data: DocumentData, proposal: Commendation) -> str:
    """Return the name of the person whom a commendation is for. The log has only the post."""
    label = f"Người được khen: {proposal.name_vi}, {data.unit_full_name(proposal.unit)}"
    return data.details.person(f"nguoi-duoc-khen/{data.cluster}-{proposal.commendation}", label)


def _recipient_name(data: DocumentData, proposal: Commendation) -> str:
    """Return the recipient, with the unit that it belongs to unless its name says so."""
    name, unit = proposal.name_vi, data.unit_full_name(proposal.unit)
    if proposal.who != "unit" and unit.casefold() not in name.casefold():
        name += f", thuộc {unit}"
    return f"{commended_person(data, proposal)}, {name}" if proposal.who == "individual" else name


def _active_proposals(data: DocumentData) -> dict[str, Commendation]:
    proposals = reversed(list_commendations(data.read, data.cycle))
    return {item.commendation: item for item in proposals if item.state in _ACTIVE_STATES}
