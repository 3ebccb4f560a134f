"""The recognition of a unit in a file's name or title, where offices write it in full, in short or by initials."""

import re
import unicodedata
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from difflib import SequenceMatcher
from itertools import accumulate, takewhile
from operator import eq
from string import digits
from typing import Final

from thidua.excel.layout import normalise_words
from thidua.excel.wording import comparable, comparable_unit
lazy from thidua.excel.rules import Named

_ADDRESSEE: Final = re.compile(
    r"\b(?:kinh gui|noi nhan|don vi (?:cham|tham dinh|kiem tra)|nguoi cham|cum truong|khoi truong|(?:cum|khoi) thi dua)\b.*"
)
"""The end of a line that names the receiver or checker of a document or its cluster, and not its author."""
_MIN_LIKENESS: Final = 0.6
_MIN_LEAD: Final = 0.15
_MIN_INITIALS: Final = 3
_PLACE: Final = re.compile(
    r"(.*)\b(tỉnh|thành phố|tp|huyện|quận|phường|xã(?! hội))\b\.? ?(\w.*)", re.IGNORECASE
)
OFFICE_WORDS: Final = (
    r"(?:đơn vị\s+)?(?:(?:phó\s+)?(?:(?:cụm|khối)\s+trưởng|trưởng\s+(?:cụm|khối))"
    r"|(?:cụm|khối)\s+phó|phó\s+(?:cụm|khối))(?: thi đua)?(?: thường trực)?"
)
"""The pattern of the titles of a cluster's chair and deputy."""
_OFFICE: Final = re.compile(rf"[\s(,–—-]{{1,3}}{OFFICE_WORDS}\)?$", re.IGNORECASE)
_USUAL: Final = {
    "UBND": "Ủy ban nhân dân",
    "HĐND": "Hội đồng nhân dân",
    "BV": "Bệnh viện",
    "BVĐK": "Bệnh viện Đa khoa",
    "TTYT": "Trung tâm Y tế",
    "TYT": "Trạm Y tế",
    "CDC": "Trung tâm Kiểm soát bệnh tật",
    "THPT": "Trung học phổ thông",
    "THCS": "Trung học cơ sở",
    "TNHH": "Trách nhiệm hữu hạn",
    "CTCP": "Công ty Cổ phần",
    "Cty": "Công ty",
}
_MAX_WORDS: Final = 30
_WORD: Final = re.compile(r"[^\W_]+")
# What a short form may omit of a name: at its start, between two words, and at its end.
_START: Final = r"(?:(?:truong|uy ban nhan dan) )?"
_GAP: Final = r" (?:(?:va|khu vuc|tinh|thanh pho|huyen) )?"
_END: Final = r"(?:(?<= tinh) .*|(?<= thanh pho) .*| (?:tinh|thanh pho)\b.*)?"
_SYLLABLE: Final = re.compile(
    r"(?:ngh?|[cgknpt]h|tr|[bcdghklmnpqrstvx])?(?:(?:y?[aeiou][aeiouy]{0,2})(?:ng|nh|ch|[cmnpt])?|y)"
)


def written_out(name: str) -> str:
    """Return a unit's name with the usual abbreviations written in full."""
    return re.sub(r"\w+", lambda word: _USUAL.get(word[0], word[0]), name)


def _word_or_initials(token: str, text: str) -> str:
    """Return the pattern of what a word of *text* stands for. One in capitals may be the initials of several."""
    word = normalise_words(token)
    is_plain = text.isupper() and _SYLLABLE.fullmatch(word)
    if is_plain or not (token.isupper() and token.isalpha() and word[1:]):
        return word
    return f"(?:{word}|{'[a-z]* (?:va )?'.join(word)}[a-z]*)"


def kind_of_unit(name: str) -> str:
    """Return the word with which a name says what the unit is, such as ``xã`` for *UBND xã An Bình*."""
    words = comparable(re.sub("^Ủy ban nhân dân ", "", written_out(name))).split()
    return words[0] if words[1:] else ""


def _has_diacritics(text: str) -> bool:
    return any(
        letter.isalpha() and not letter.isascii() for letter in unicodedata.normalize("NFC", text)
    )


class ShortForms:
    """The names of some units, which a text may shorten by initials and by omitting words such as "khu vực"."""

    def __init__(self, names: Mapping[str, Sequence[str]]) -> None:
        self._names = [
            (code, normalise_words(written_out(name)))
            for code, texts in names.items()
            for name in texts
            if name
        ]
        self._fitting: dict[str, set[str]] = {}
        self._syllables: dict[str, Counter[str]] = {code: Counter() for code in names}
        for code, texts in names.items():
            for name in filter(_has_diacritics, texts):
                self._syllables[code] |= Counter(comparable(written_out(name)).split())

    def differs_in_marks(self, code: str, text: str, context: str = "") -> bool:
        """Return whether *text* has a syllable of a unit's name with other diacritics, unless it and its *context* have none."""
        if not _has_diacritics(text + context):
            return False
        own = self._syllables[code]
        letters = set(map(normalise_words, own))
        others = Counter(comparable(text).split()) - own
        return any(normalise_words(syllable) in letters for syllable in others)

    def fitting(self, text: str) -> set[str]:
        """Return the units of whose names all of *text* is a form, such as ``TTYT Hòa An``."""
        if text not in self._fitting:
            tokens = [word for word in _WORD.findall(written_out(text)) if word != "và"]
            is_enough = len(text) > _MIN_INITIALS and 0 < len(tokens) <= _MAX_WORDS
            letters = set(normalise_words(" ".join(tokens)))
            names = [entry for entry in self._names if is_enough and letters.issubset(entry[1])]
            pattern = _GAP.join(_word_or_initials(token, text) for token in tokens)
            self._fitting[text] = {
                code
                for code, name in names
                if re.fullmatch(f"{_START}{pattern}{_END}", name)
                and not self.differs_in_marks(code, text)
            }
        return self._fitting[text]

    def by_likeness(self, text: str) -> list[str]:
        """Return the units, starting with those whose names are most like *text*."""
        return list(self._likeness(text))

    def likeliest(self, text: str) -> str:
        """Return the unit whose name is clearly more like *text* than any other's, or nothing."""
        (code, best), (_, second), *_ = (*self._likeness(text).items(), ("", 0.0), ("", 0.0))
        is_clear = best >= _MIN_LIKENESS and best - second >= _MIN_LEAD
        return code if is_clear and not self.differs_in_marks(code, text) else ""

    def _likeness(self, text: str) -> dict[str, float]:
        matcher, fitting = (
            SequenceMatcher(b=normalise_words(written_out(text)).split()),
            self.fitting(text),
        )

        def likeness(entry: tuple[str, str]) -> float:
            matcher.set_seq1(entry[1].split())
            return matcher.ratio() + (entry[0] in fitting)

        best: dict[str, float] = {}
        for entry in sorted(self._names, key=likeness, reverse=True):
            best.setdefault(entry[0], likeness(entry))
        return best


class UnitMatcher:
    """
    The spellings of some units' names, prepared for many look-ups.

    A text that is no more than one of the reader's *keywords* names no unit: "Thống nhất" also heads agreed scores.
    """

    def __init__(self, units: Sequence[Named], keywords: Iterable[str] = ()) -> None:
        self._keywords = {phrase.replace(" ", "") for phrase in keywords}
        self._codes: dict[str, set[str]] = {}
        for code, names in _spellings_by_unit(units).items():
            for name in names:
                self._codes.setdefault(name.replace(" ", ""), set()).add(code)
        self._exact: dict[str, set[str]] = {}
        # A letterhead names places too, so these spellings count only as a whole text.
        self._by_place: dict[str, set[str]] = {}
        for unit in units:
            for letters in _spellings_with_place(unit.full) | _spellings_with_place(unit.name):
                self._by_place.setdefault(letters, set()).add(unit.code)
            for name in filter(None, (unit.full, unit.name, unit.code)):
                self._exact.setdefault(comparable_unit(name), set()).add(unit.code)
        self.short_forms = ShortForms({unit.code: (unit.full, unit.name) for unit in units})
        self._longest = max(map(len, self._codes), default=0)

    def whole(self, text: str) -> str | None:
        """Return the unit of which all of *text* is a name."""
        text = _OFFICE.sub("", text)
        letters = normalise_words(text).replace(" ", "")
        if letters in self._keywords:
            return None
        found = (
            self._exact.get(comparable_unit(text))
            or self._codes.get(letters)
            or self._codes.get(normalise_words(text).replace(" va ", "").replace(" ", ""))
            or self.short_forms.fitting(text)
            or self._by_place.get(letters)
            or self._exact.get(
                comparable_unit(re.sub("^Ủy ban nhân dân ", "", written_out(text))), set()
            )
        )
        codes = [code for code in found if not self.short_forms.differs_in_marks(code, text)]
        return codes[0] if len(codes) == 1 and letters.strip(digits) else None

    def within(self, lines: Iterable[str]) -> set[str]:
        """Return the units that *lines* name, except as the addressee or as part of a longer name."""
        named: set[str] = set()
        for line in lines:
            words = _words(line)
            own = _ADDRESSEE.sub("", " ".join(map(normalise_words, words))).split()
            for place, letters in self._runs(words[: len(own)]):
                if letters not in self._keywords:
                    text = " ".join(words[place])
                    named.update(
                        code
                        for code in self._codes[letters]
                        if not self.short_forms.differs_in_marks(code, text, line)
                    )
        return named

    def without_names(self, text: str) -> str:
        """Return the words of *text* that are part of no unit's name, among which keywords may be sought."""
        words = _words(text)
        kept = list(words)
        for place, letters in self._runs(words):
            if letters not in self._keywords:
                kept[place] = [""] * len(words[place])
        return " ".join(filter(None, kept))

    def names_like_keywords(self, text: str) -> list[str]:
        """Return the phrases of *text* that are both a keyword and a way to write a unit's name."""
        words = _words(text)
        return [
            " ".join(words[place])
            for place, letters in self._runs(words)
            if letters in self._keywords
        ]

    def _runs(self, words: Sequence[str]) -> Iterator[tuple[slice, str]]:
        """Yield the place and the letters of each spelling in *words* that is no part of a longer one."""
        plain = [normalise_words(word) for word in words]
        covered = 0
        for start in range(len(plain)):
            runs = takewhile(lambda run: len(run) <= self._longest, accumulate(plain[start:]))
            found = [(end, run) for end, run in enumerate(runs, start + 1) if run in self._codes]
            if found and found[-1][0] > covered:
                covered, letters = found[-1]
                yield slice(start, covered), letters


def _words(text: str) -> list[str]:
    return list(filter(normalise_words, _WORD.findall(unicodedata.normalize("NFC", text))))


def _spellings_by_unit(units: Sequence[Named]) -> dict[str, set[str]]:
    """Return each unit's names, and those of its abbreviations that no other unit shares."""
    names = {unit.code: _name_variants(unit, units) for unit in units}
    short = {unit.code: _abbreviations(unit.full) | _abbreviations(unit.name) for unit in units}
    uses = Counter(
        letters
        for code in names
        for letters in {text.replace(" ", "") for text in names[code] | short[code]}
    )
    return {
        code: names[code] | {text for text in short[code] if uses[text.replace(" ", "")] == 1}
        for code in names
    }


def _name_variants(unit: Named, units: Sequence[Named]) -> set[str]:
    """Return the ways to write a unit's name: its names, its code, and each name without the leading words shared with other units."""
    spellings = {normalise_words(text) for text in (unit.full, unit.name, unit.code)}
    for field in ("name", "full"):
        words = normalise_words(getattr(unit, field)).split()
        others = (
            normalise_words(getattr(other, field)).split() for other in units if other is not unit
        )
        shared = (sum(takewhile(bool, map(eq, words, other, strict=False))) for other in others)
        # Two words are kept, because one syllable or a number occurs in too many texts.
        start = min(max(shared, default=0), max(len(words) - 2, 0))
        spellings.add(" ".join(words[start:]))
    return spellings - {""}


def _spellings_with_place(name: str) -> set[str]:
    """Return the letters of ``Huế``, ``TP. Huế``, ``Sở NN Huế`` and the like for *Sở Nông nghiệp thành phố Huế*."""
    words = name.split()
    match = _PLACE.fullmatch(name)
    parts = match.groups() if match else (" ".join(words[:-2]), "", " ".join(words[-2:]))
    body, kind, place = (
        [word for word in normalise_words(part).split() if word != "va"] for part in parts
    )
    initials = [word[0] for word in body]
    return {
        "".join((*start, *middle, *place))
        for start in (body, initials, body[:1] + initials[1:], [] if match else body)
        for middle in (kind, [word[0] for word in kind], [])
    }


def _abbreviations(name: str) -> set[str]:
    """Return the spellings of a name by initials: ``SKHCN``, ``Sở KH&CN`` and ``KHCN`` for *Sở Khoa học và Công nghệ*."""
    words = [word for word in normalise_words(name).split() if word != "va"]
    initials = [word[0] if word.isalpha() else word for word in words]
    spellings = ((words[:0], initials), (words[:1], initials[1:]), (words[:0], initials[1:]))
    # Initials that spell a word may be another name: "Xã An" is not Xã An Ninh.
    return {
        " ".join((*start, *letters))
        for start, letters in spellings
        if len(start) + len(letters) >= _MIN_INITIALS and not _SYLLABLE.fullmatch("".join(letters))
    }
