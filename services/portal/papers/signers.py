"""Who signs for a public body, and how its documents are headed, derived from the body's name."""

import re
from typing import Final, NamedTuple

from thidua_server.rules.body_names import (
    ANY_HEAD,
    SignerTitle,
    is_peoples_committee,
    signer_title_for_organisation,
)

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


class Signer(NamedTuple):
    """Who signs a paper: the head in whose name it is issued (*issuer*), the lines above the signature, and the name."""

    issuer: str
    roles: tuple[str, ...]
    name: str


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
    if is_head or title == signer_title_for_organisation(body).title != ANY_HEAD:
        return title
    return None


def head_for_position(body: str, position: str) -> SignerTitle:
    """Return the head of a body for which somebody signs. The *position* may tell the title better than the body's name does."""
    usual, title = signer_title_for_organisation(body), _title_behind(position)
    is_officer = _HEAD_OF_DIVISION.match(title) and usual.title != ANY_HEAD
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
    if head == ANY_HEAD and (_DEPUTY.match(position) or _ACTING.match(position)):
        return roles_for_position(position)
    return roles_for_body(body, signing_roles(head, position))


def roles_for_chair(chair: str, own_roles: tuple[str, ...]) -> tuple[str, ...]:
    """Return the lines of somebody who signs as a cluster's *chair*, given those with which they sign for their unit."""
    mark = own_roles[0].partition(" ")[0]
    if mark in {"KT.", "TL."}:
        return f"{mark} {chair}", *own_roles[1:]
    return (chair, *own_roles) if mark == "Q." else (chair,)
