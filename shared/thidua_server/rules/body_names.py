"""
What the name of a public body tells: the title of its head, and the body above it.

A judge uses this to tell who confers a title, so a change must keep the answers of ``title_issuer``.
"""

import re
from collections.abc import Iterable
from typing import Final, NamedTuple

SHORT_BLANK: Final = "…" * 2
"""A short blank for a number or a date."""
DOTS: Final = "…" * 10
"""A long blank to be filled in by hand."""
ANY_HEAD: Final = "Thủ trưởng cơ quan"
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
_PROVINCE: Final = re.compile(r"\b(tỉnh|thành phố)(?: (.+))?$", re.IGNORECASE)


class SignerTitle(NamedTuple):
    """The job title of a public body's head: as printed above a signature (*title*), and in full with the body's name."""

    title: str
    in_full: str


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
    return SignerTitle(ANY_HEAD, f"Thủ trưởng {body}")


def is_peoples_committee(body: str) -> bool:
    """Return whether the named body is a people's committee."""
    return _COMMITTEE.match(body) is not None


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
