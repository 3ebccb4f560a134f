"""Who signs for a public body, and how its documents are headed, derived from the body's name."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.documents.blocks import DOTS, SHORT_BLANK
from thidua.deciding._same_name import is_same_name

if TYPE_CHECKING:
    from collections.abc import Iterable

    from thidua.contracts.rulebook import TitleV2

THE_AUTHORITY: Final = "Cơ quan chủ trì"
THE_CLUSTER: Final = ("Cụm thi đua", "Khối thi đua")
"""The names by which a title's issuer is the authority or the cluster itself, whatever they are called."""
_ANY_HEAD: Final = "Thủ trưởng cơ quan"
_TITLE_BY_KIND: Final = {
    "Chính phủ": "Thủ tướng",
    "Bộ Tư lệnh": "Tư lệnh",
    "Bộ Chỉ huy": "Chỉ huy trưởng",
    "Bộ": "Bộ trưởng",
    "Ủy ban": "Chủ tịch",
    "Uỷ ban": "Chủ tịch",
    "UBND": "Chủ tịch",
    "Hội": "Chủ tịch",
    "Sở": "Giám đốc",
    "Cục": "Cục trưởng",
    "Ban": "Trưởng ban",
    "Phòng": "Trưởng phòng",
    "Trường": "Hiệu trưởng",
    "Trung tâm": "Giám đốc",
    "Bệnh viện": "Giám đốc",
}
"""The title of a body's head, by the words that begin its name. A longer beginning precedes a shorter one."""
_COMMITTEE: Final = re.compile(r"(?:ủy ban nhân dân|uỷ ban nhân dân|ubnd)\b", re.IGNORECASE)
_ACTING: Final = re.compile(r"^(?:quyền\s+|q\.\s*)", re.IGNORECASE)
_DEPUTY: Final = re.compile(r"^(?:phó\s+|p\.\s*|(?=thứ trưởng))", re.IGNORECASE)
_IN_CHARGE: Final = re.compile(r"[\s,(-]+(?:phụ trách|thường trực|điều hành)\b.*", re.IGNORECASE)
_HEAD_OF_DIVISION: Final = re.compile(
    r"chánh văn phòng|vụ trưởng|trưởng (?:phòng|ban|khoa)", re.IGNORECASE
)
_HEAD_WORD: Final = re.compile(r"^(?:chánh|trưởng) | trưởng$", re.IGNORECASE)
_HEAD_BY_SHORT_FORM: Final = {
    "thứ trưởng": "Bộ trưởng",
    "phòng": "Trưởng phòng",
    "ban": "Trưởng ban",
}
_PROVINCE: Final = re.compile(r"\b(tỉnh|thành phố)(?: (.+))?$", re.IGNORECASE)


class SignerTitle(NamedTuple):
    """The job title of a public body's head: as printed above a signature (*title*), and in full with the body's name."""

    title: str
    in_full: str


class Signer(NamedTuple):
    """Who signs a paper: the head in whose name it is issued (*issuer*), the lines above the signature, and the name."""

    issuer: str
    roles: tuple[str, ...]
    name: str


def signer_title_for_organisation(body: str) -> SignerTitle:
    """
    Return the job title of the official who heads the named public body.

    A name that already denotes the official, such as ``Thủ tướng Chính phủ`` (Prime Minister), is used as it
    is.
    """
    name = f"{body.casefold()} "
    for title in _TITLE_BY_KIND.values():
        if name.startswith(f"{title.casefold()} "):
            return SignerTitle(title, body)
    for kind, title in _TITLE_BY_KIND.items():
        if name.startswith(f"{kind.casefold()} "):
            # "Trưởng phòng" and "Phòng Giáo dục" share a word, which is written once.
            prefix = title.removesuffix(f" {kind.casefold()}")
            return SignerTitle(title, f"{prefix} {body}")
    return SignerTitle(_ANY_HEAD, f"Thủ trưởng {body}")


def is_peoples_committee(body: str) -> bool:
    """Return whether the named body is a people's committee."""
    return _COMMITTEE.match(body) is not None


def symbol_by_name(body: str) -> str:
    """Return the symbol in the numbers of a body's documents, or nothing if its name does not tell."""
    if is_peoples_committee(body):
        return "UBND"
    return "TTg" if body == "Thủ tướng Chính phủ" else ""


def _title_behind(position: str) -> str:
    """Return the title for which the holder of a position deputises or acts, or else the position itself."""
    title = _IN_CHARGE.sub("", _DEPUTY.sub("", _ACTING.sub("", position)))
    for short, head in _HEAD_BY_SHORT_FORM.items():
        if _begins_with(title, short):
            return head + title[len(short) :]
    return title[:1].upper() + title[1:]


def _begins_with(text: str, words: str) -> bool:
    return f"{text} ".casefold().startswith(f"{words} ".casefold())


def statutory_head(body: str) -> str | None:
    """Return the title of the head of the Government, a ministry, a people's committee or a department, which cannot vary."""
    title = signer_title_for_organisation(body).title
    is_fixed = (
        title in {"Thủ tướng", "Bộ trưởng"}
        or is_peoples_committee(body)
        or _begins_with(body, "Sở")
    )
    return title if is_fixed else None


def head_title_behind(body: str, position: str) -> str | None:
    """Return the title of a body's head if the *position* of somebody who signed for it shows it, as its name confirms."""
    title = _title_behind(position)
    # A "Chánh Thanh tra" heads an inspectorate, but is only an officer of any other body.
    headed = _HEAD_WORD.sub("", title)
    is_head = headed != title and _begins_with(body, headed)
    if is_head or title == signer_title_for_organisation(body).title != _ANY_HEAD:
        return title
    return None


def head_for_position(body: str, position: str) -> SignerTitle:
    """Return the head of a body for which somebody signs. The *position* may tell the title better than the body's name does."""
    usual, title = signer_title_for_organisation(body), _title_behind(position)
    is_officer = _HEAD_OF_DIVISION.match(title) and usual.title != _ANY_HEAD
    if not title or _begins_with(title, usual.title) or is_officer or statutory_head(body):
        return usual
    return SignerTitle(title, f"{title} {body}")


def signing_roles(head: str, position: str) -> tuple[str, ...]:
    """
    Return the lines above the signature of somebody who holds *position* in a body whose head has the title *head*.

    An acting head signs with ``Q.``, any deputy with ``KT.`` even while in charge, and any other officer with
    ``TL.`` (Nghị định 30/2020/NĐ-CP, Điều 13 and Phụ lục I).
    """
    position = position[:1].upper() + position[1:]
    if not _begins_with(_title_behind(position), head):
        return f"TL. {head}", position
    if _DEPUTY.match(_ACTING.sub("", position)):
        return f"KT. {head}", position
    return (f"Q. {head}",) if _ACTING.match(position) else (position,)


def roles_for_position(position: str) -> tuple[str, ...]:
    """Return the lines above a signature of which only the signer's position is known."""
    return signing_roles(_title_behind(position), position)


def signer_for(body: str, position: str, name: str) -> Signer:
    """Return the signer of what the head of a body issues, such as a decision or a certificate."""
    head = head_for_position(body, position)
    return Signer(head.in_full, signing_roles(head.title, position), name)


def roles_for_body(body: str, roles: tuple[str, ...]) -> tuple[str, ...]:
    """Return a signer's *roles* on a body's own document. The leaders of a people's committee sign on its behalf."""
    is_collective = is_peoples_committee(body) and not roles[0].startswith("TL.")
    return ("TM. Ủy ban nhân dân", *roles) if is_collective else roles


def roles_for_delegate(body: str, position: str) -> tuple[str, ...]:
    """Return the lines above the signature of somebody who signs a body's own document for its head."""
    head = signer_title_for_organisation(body).title
    if head == _ANY_HEAD and (_DEPUTY.match(position) or _ACTING.match(position)):
        return roles_for_position(position)
    return roles_for_body(body, signing_roles(head, position))


def roles_for_chair(chair: str, own_roles: tuple[str, ...]) -> tuple[str, ...]:
    """Return the lines of somebody who signs as a cluster's *chair*, given those with which they sign for their unit."""
    mark = own_roles[0].partition(" ")[0]
    if mark in {"KT.", "TL."}:
        return f"{mark} {chair}", *own_roles[1:]
    return (chair, *own_roles) if mark == "Q." else (chair,)


def submission_addressee(body: str) -> str:
    """Return whom a request for awards addresses. In a people's committee they are the chairman's business."""
    return (
        f"Chủ tịch {_COMMITTEE.sub('Ủy ban nhân dân', body)}"
        if is_peoples_committee(body)
        else body
    )


def parent_by_name(body: str) -> str | None:
    """Return what heads a body's letterhead above its own name, or ``None`` if its name does not tell."""
    if is_peoples_committee(body):
        return ""
    province = _PROVINCE.search(body)
    is_department = body.casefold().startswith("sở ") and province and province[2]
    return (
        issuing_body(f"Ủy ban nhân dân {province[1]}", body) if province and is_department else None
    )


def issuing_body(decider: str, *own_names: str) -> str:
    """
    Return the body whose name heads the decisions of *decider*, which may be named by its head's title.

    Templates say only "the province" or "the minister". The name is taken from the first of *own_names* that
    has it, or else left blank.
    """
    body = decider.removeprefix("Chủ tịch ")
    if not is_peoples_committee(body):
        return _complete_name(decider, own_names)
    body, unnamed = _COMMITTEE.sub("Ủy ban nhân dân", body), _PROVINCE.search(body)
    if unnamed is None or unnamed[2]:
        return body
    named = (found[0] for name in own_names if (found := _PROVINCE.search(name)) and found[2])
    return f"{body.removesuffix(unnamed[0])}{next(named, f'{unnamed[0]} {SHORT_BLANK * 3}')}"


def _complete_name(decider: str, own_names: Iterable[str]) -> str:
    body = {"bộ trưởng": "Bộ", "chính phủ": "Thủ tướng Chính phủ"}.get(decider.casefold(), decider)
    for kind in ("Bộ", "Sở"):
        if f"{body} ".casefold().startswith(f"{_TITLE_BY_KIND[kind]} {kind} ".casefold()):
            body = body[len(_TITLE_BY_KIND[kind]) + 1 :]
    own = (name for name in own_names if f"{name} ".casefold().startswith(f"{body} ".casefold()))
    return next(own, f"{body} {SHORT_BLANK * 3}" if body in _TITLE_BY_KIND else body)


def title_issuer(title: TitleV2, cluster: str, authority: str, parent: str = "") -> str | None:
    """
    Return the body that confers a title, or ``None`` if the authority does. What is unknown is dots.

    The other arguments are the names of the cluster, its authority and the parent in its letterhead.
    """
    decider = title.authority_vi
    if decider is None:
        # The default cannot be meant for "Bằng khen của Chủ tịch ..." under a department.
        owner = signer_title_for_organisation(title.name_vi.partition(" của ")[2]).title
        is_own = owner in {_ANY_HEAD, signer_title_for_organisation(authority).title}
        return None if is_own and not title.state_level else DOTS
    if any(is_same_name(decider, name) for name in (THE_AUTHORITY, authority)):
        return None
    if any(is_same_name(decider, name) for name in (*THE_CLUSTER, cluster)):
        return cluster
    body = issuing_body(decider, authority, parent)
    return None if is_same_name(body, issuing_body(authority)) else body
