"""The signature areas of documents. They ask for the signers' names and positions."""

from collections.abc import Iterable

from services.portal.papers.blocks import Block, Signature, Signatures
from services.portal.papers.letterheads import body_key
from services.portal.papers.signers import (
    Signer,
    head_title_behind,
    roles_for_body,
    roles_for_chair,
    roles_for_delegate,
    signer_for,
    statutory_head,
)
from services.reporting.read_models.pledge.pledge_queries import find_signer_role
from thidua_server.rules.body_names import DOTS, signer_title_for_organisation
lazy from services.portal.papers.document_data import DocumentData


def signature_block(*places: Signature, recipients: Iterable[str] = ()) -> tuple[Block, ...]:
    """Return the signature area at the end of a document, with the list of those who receive a copy."""
    lines = [f"- {name};" for name in recipients]
    return (Signatures(places, (*lines, "- Lưu: VT.")),)


def chair_signature_blocks(data: DocumentData, *recipients: str) -> tuple[Block, ...]:
    """Return the signature area of a document that the chair signs for the cluster."""
    chair = data.officers.chair
    signer = issuer_signer(data, data.cluster_name)
    unit = [data.unit_full_name(chair)] if chair else []
    office_lines = 1
    if data.officers.is_deputising:
        office_lines = 2
    if chair and len(signer.roles) == office_lines:
        # The unit's seal is used, so the block names the signer's position there, as it does a deputy's.
        unit = [unit_signer(data, chair).issuer]
    roles = (data.apply_cluster_terms("TM. Cụm thi đua"), *signer.roles, *unit)
    return signature_block(Signature(roles, name=signer.name), recipients=recipients)


def authority_signature_blocks(
    data: DocumentData, *recipients: str, issuer: str | None = None
) -> tuple[Block, ...]:
    """Return the signature area of a decision that the head of the authority, or of *issuer*, signs."""
    if issuer == data.cluster_name:
        return chair_signature_blocks(data, *recipients)
    signer = issuer_signer(data, issuer)
    return signature_block(Signature(signer.roles, name=signer.name), recipients=recipients)


def letter_signature_blocks(data: DocumentData, *recipients: str) -> tuple[Block, ...]:
    """Return the signature area of a letter or notice, which is the authority's own and not its head's."""
    signer = issuer_signer(data, None)
    signs = Signature(roles_for_body(data.authority_name, signer.roles), name=signer.name)
    label = "Họ tên người ký thay, ký thừa lệnh"
    position = data.details.line(
        "chuc-vu-ky-thay", "Chức vụ người ký thay, ký thừa lệnh (nếu có)", ""
    )
    if data.details.line("nguoi-ky-thay", label, "") or position:
        roles = roles_for_delegate(data.authority_name, position or DOTS)
        signs = Signature(roles, name=data.details.signer("nguoi-ky-thay", label))
    return signature_block(signs, recipients=recipients)


def unit_head_signature(data: DocumentData, unit: str | None = None) -> Signature:
    """Return the signature field of the head of *unit*, by default the one that the document is about."""
    unit = unit or data.about
    signer = unit_signer(data, unit)
    return Signature(roles_for_body(data.unit_full_name(unit), signer.roles), name=signer.name)


def person_with_signature(
    data: DocumentData, key: str, label: str, *roles: str
) -> tuple[str, Signature]:
    """Return a person whom a document names in its text and who signs it in *roles*."""
    name = data.details.signer(key, label)
    return data.details.person(key, label), Signature(roles, name=name)


def issuer_signer(data: DocumentData, issuer: str | None) -> Signer:
    """Return who signs for the authority, or for another *issuer*."""
    if issuer != data.cluster_name:
        body = issuer or data.authority_name
        return _ask_signer(
            data, body_key(data, issuer), body, signer_title_for_organisation(body).title
        )
    title, chair = data.apply_cluster_terms("Cụm trưởng"), data.officers.chair
    own = (
        unit_signer(data, chair)
        if chair
        else _ask_signer(data, data.cluster, data.cluster_name, title)
    )
    roles = roles_for_chair(title, own.roles)
    if data.officers.is_deputising:
        deputy = data.apply_cluster_terms("Cụm phó")
        roles = (f"KT. {title}", *roles_for_chair(deputy, own.roles))
    return Signer(data.chair_title_in_full, roles, own.name)


def unit_signer(data: DocumentData, unit: str) -> Signer:
    """Return who signs for a member unit."""
    name = data.unit_full_name(unit)
    head = statutory_head(name) or _head_in_pledge(data, unit) or data.unit_head_title
    return _ask_signer(data, unit, name, head)


def _head_in_pledge(data: DocumentData, unit: str) -> str | None:
    """Return the title of a unit's head as its signature of this year's pledge, or else of last year's, shows it."""
    for cycle in (data.cycle, data.cycle_at_year_offset(-1)):
        signed = find_signer_role(data.read, cycle, unit)
        if signed and data.precedes_signing(signed.rx):
            return head_title_behind(data.unit_full_name(unit), signed.role)
    return None


def unit_head_name(data: DocumentData, unit: str) -> str:
    """Return the name of the person who signs for a member unit."""
    return data.details.signer(f"thu-truong/{unit}", f"Người ký: {data.unit_full_name(unit)}")


def _ask_signer(data: DocumentData, key: str, body: str, head: str) -> Signer:
    name = data.details.signer(f"thu-truong/{key}", f"Người ký: {body}")
    position = data.details.line(f"chuc-vu/{key}", f"Chức vụ người ký của {body}", assumed=head)
    return signer_for(body, position, name)
