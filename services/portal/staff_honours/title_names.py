"""The title that a name means, with or without the level or the authority that gave it."""

import re
from typing import Final

from services.portal.staff_honours import spellings as words
lazy from thidua.contracts.units import Honour, HonourRulesSetV2

_WON: Final = re.compile(
    r"^(?:đã )?(?:đạt|được tặng|được công nhận|được|nhận) (?=\w)", re.IGNORECASE
)
_PLACE: Final = r"(?: (?-i:[A-ZÂĐ])\w*){0,3}"
_SECTOR: Final = (
    r"(?: (?:GD[&-]?ĐT|KH[&-]?CN|NN[&-]?(?:PTNT|MT)|TN[&-]?MT|VH-?TT[&-]?DL|GTVT|LĐ-?TB[&-]?XH"
    r"|y tế|tài chính|nội vụ|tư pháp|công thương|xây dựng|ngoại giao|công an|quốc phòng"
    r"|giáo dục và đào tạo|khoa học và công nghệ|nông nghiệp và môi trường|văn hóa,? thể thao và du lịch))?"
)
_COMMITTEE: Final = r"(?:chủ tịch |CT )?(?:UBND|[uủ][yỷ] ban nhân dân)"
_ISSUERS: Final = {
    "province": re.compile(
        rf"{_COMMITTEE} (?:tỉnh|thành phố|TP\.?){_PLACE}|(?:bộ trưởng bộ|bộ trưởng|bộ){_SECTOR}|BYT|BTC|BNV|BGDĐT",
        re.IGNORECASE,
    ),
    "office": re.compile(
        rf"{_COMMITTEE} (?:xã|phường|huyện|quận){_PLACE}|(?:giám đốc |GĐ )?sở{_SECTOR}|giám đốc|GĐ|hiệu trưởng|thủ trưởng",
        re.IGNORECASE,
    ),
}
_CITY: Final = re.compile(r"\b(?:th[aà]nh ph[oố]|TP)\b", re.IGNORECASE)
_LEVELS: Final = {
    "office": ("cấp cơ sở", "cơ sở"),
    "province": ("cấp tỉnh", "tỉnh", "cấp bộ", "bộ"),
    "nation": ("cấp toàn quốc", "toàn quốc"),
}
_MAX_WORDS: Final = 20


def _reach_of(issuer: str) -> str | None:
    """Return the level of a text that is all a level or an authority."""
    issuer = issuer.removeprefix("của ")
    reach, rest = words.parse_reach(issuer)
    if reach and not rest:
        return "province" if reach == words.CITY else reach
    if words.DOUBT.search(issuer):
        return None
    return next((reach for reach, names in _ISSUERS.items() if names.fullmatch(issuer)), None)


class TitleNames:
    """The titles of one set of rules by their spellings."""

    def __init__(self, rules: HonourRulesSetV2) -> None:
        self.spelt: dict[tuple[str, str], Honour] = {
            (title.recipient, name): title
            for title in reversed(rules.titles)
            for name in words.spellings(title)
        }
        self._found: dict[tuple[str, str], Honour | None] = {}

    def find(self, recipient: str, text: str) -> Honour | None:
        """Return the title that all of a text names, such as "đạt LĐTT" or "BK UBND thành phố"."""
        if (recipient, text) not in self._found:
            parts = _WON.sub("", text).split()
            splits = (
                self.given_by(recipient, " ".join(parts[:end]), " ".join(parts[end:]))
                for end in range(min(len(parts), _MAX_WORDS), 0, -1)
            )
            found = self._exactly(recipient, text) or next(filter(None, splits), None)
            self._found[recipient, text] = found
        return self._found[recipient, text]

    def given_by(self, recipient: str, name: str, issuer: str) -> Honour | None:
        """Return the title that *name* means at the level of *issuer*, unless that is unknown or contradicts the name."""
        plain = self._exactly(recipient, name)
        if not issuer or (reach := _reach_of(issuer)) is None:
            return None if issuer else plain
        if title := self._at(recipient, name, reach):
            # Until 2025 a city could be a district, which gave the lower title of the same name.
            lower = plain or self._at(recipient, name, "office")
            return None if lower not in (None, title) and _CITY.search(issuer) else title
        fits = plain and reach == ("province" if plain.upward else "office")
        return plain if fits else None

    def depends_on_issuer(self, title: Honour, name: str) -> bool:
        """Return whether another authority gives something else under the *name* of a title."""
        others = (self._at(title.recipient, name, reach) for reach in _LEVELS)
        return bool(title.upward) or any(other not in (None, title) for other in others)

    def _at(self, recipient: str, name: str, reach: str) -> Honour | None:
        titles = (self._exactly(recipient, f"{name} {level}") for level in _LEVELS[reach])
        return next(filter(None, titles), None)

    def _exactly(self, recipient: str, text: str) -> Honour | None:
        return None if "?" in text else self.spelt.get((recipient, words.normalise_title(text)))
