"""The title of the official who signs for a public body, derived from the body's name."""

from __future__ import annotations

from typing import Final, NamedTuple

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
}
"""The title of a body's head, by the words that begin its name. A longer beginning precedes a shorter one."""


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
    return SignerTitle("Thủ trưởng cơ quan", f"Thủ trưởng {body}")
