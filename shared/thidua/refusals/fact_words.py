"""
Translation of the details (facts) of a refusal into Vietnamese and readable English.

The decision rules and the door state a fact as an English phrase or a protocol value. Logs and
HTTP error responses keep it unchanged. It is translated only for display, using the tables in
:mod:`thidua.refusals.fact_phrases` (requirements on a message) and :mod:`thidua.refusals.fact_steps` (steps,
roles and objects of a cycle).

A text is translated only if all of it matches a known phrase, so untrusted input is never partly translated.
Names, which refusals put in quotation marks, are never translated.
"""

import re
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from typing import Final

from thidua.language import Bilingual, both
from thidua.refusals.fact_phrases import GAP, PHRASES
from thidua.refusals.fact_steps import BY_FACT, STEPS, Phrase
from thidua.words.plurals import format_sentence
from thidua.words.terms import CLUSTER, Terms
lazy from thidua.words.events import EVENT_NAMES, event_name


def translate_fact(
    fact: str,
    text: str,
    called: Callable[[str], str] = str,
    terms: Terms = CLUSTER,
    figure: Callable[[str], str] = str,
) -> Bilingual | None:
    """
    Translate the *text* of the refusal's detail named *fact*; return ``None`` if it is not a known phrase.

    *called* returns the display form of a name or date inside the phrase, and *figure* that of a quantity.
    """
    exact = _translate_exact(fact, text, terms)
    if exact is not None:
        return exact
    first_word = text.partition(" ")[0]
    for phrase in (
        *_templates_by_first_word().get(first_word, ()),
        *_templates_by_first_word().get("", ()),
    ):
        if (translation := phrase.translate(fact, text, called, terms, figure)) is not None:
            return translation
    return None


def expectation(expected: str, given: str) -> str:
    want = translate_fact("expected", expected) or Bilingual(expected, expected)
    have = translate_fact("given", given) or Bilingual(given, given)
    return both(f"cần {want.vi}, nhận được {have.vi}", f"expected {want.en}, given {have.en}")


def _translate_exact(fact: str, text: str, terms: Terms) -> Bilingual | None:
    translation = _exact_phrases().get((fact, text)) or _exact_phrases().get(("", text))
    return translation and Bilingual(terms.say(translation.vi), translation.en)


_PLACEHOLDER_PATTERNS: Final = {
    "year": r"[12]\d{3}",
    "next": r"[12]\d{3}",
    "n": r"-?\d+(?:\.\d+)?",
    "m": r"-?\d+(?:\.\d+)?",
    "day": r"\d{4}-\d\d-\d\d",
    "moment": r"\d{4}-\d\d-\d\d(?:T\S+)?",
    "unit": r"[A-Z0-9][A-Z0-9-]{1,15}",
    "other": r"[A-Z0-9][A-Z0-9-]{1,15}",
    "owner": r"/\S+",
    "word": r".+",
    "rule": r"[a-z-]+",
    "event": r"[a-z]+(?:-[a-z]+)+",
    "values": r"'.*'",
}
"""The regular expression for each placeholder name; a placeholder that is not listed matches any text."""
_WORD_PLACEHOLDERS: Final = frozenset({"word", "rule", "event"})
"""Placeholders that must contain a known word; otherwise the phrase does not match."""
_PHRASE_PLACEHOLDERS: Final = frozenset({"fault", "owner"})
"""Placeholders that contain a nested phrase, which may have placeholders of its own."""
_WORD_OR_NAME_PLACEHOLDERS: Final = frozenset({"about"})
"""Placeholders that contain either a known word, such as an office, or a user-defined title name."""
_VERBATIM_PLACEHOLDERS: Final = frozenset({"year", "next"})
_QUANTITY_PLACEHOLDERS: Final = frozenset({"n", "m", "low", "high", "total", "minimum"})
_ABOUT_A_CYCLE: Final = frozenset(
    fact.value
    for fact in (
        Phrase.YEAR_OR_NEXT, Phrase.YEAR_AND_NEXT, Phrase.ORGANISATION_OF, Phrase.DOSSIER_PAPERS_OF_YEAR, Phrase.REGULATION_OF_YEAR,
        Phrase.END_OF_SCORING, Phrase.MID_YEAR_REVIEW, Phrase.CLASSES_OF_YEAR, Phrase.OFFICE_OF_YEAR, Phrase.BOTH_OFFICES,
        Phrase.MOVEMENT_OF_YEAR, Phrase.LATER_YEAR_THAN, Phrase.HAS_ORGANISATION, Phrase.HAS_REGULATION, Phrase.PLEDGE_CONTINUES_IN,
        Phrase.DEADLINE_OUTSIDE_YEAR,
        Phrase.DEADLINE_BEFORE_YEAR,
    )
)  # fmt: skip
"""The phrases whose numbers are a cluster's years, which are shown by name."""


@dataclass(frozen=True, slots=True)
class _PhraseTemplate:
    shape: re.Pattern[str]
    vi: str
    en: str
    is_about_cycle: bool

    def translate(
        self,
        fact: str,
        text: str,
        called: Callable[[str], str],
        terms: Terms,
        figure: Callable[[str], str],
    ) -> Bilingual | None:
        match = self.shape.fullmatch(text)
        if match is None:
            return None
        vi: dict[str, str] = {}
        en: dict[str, str] = {}
        for gap, value in match.groupdict().items():
            if gap in _WORD_PLACEHOLDERS or gap in _PHRASE_PLACEHOLDERS:
                inner = (
                    _translate_exact(gap, value, terms)
                    if gap in _WORD_PLACEHOLDERS
                    else translate_fact(fact, value, called, terms, figure)
                )
                if inner is None:
                    return None
                vi[gap], en[gap] = inner
            elif gap in _WORD_OR_NAME_PLACEHOLDERS:
                vi[gap], en[gap] = _translate_exact(gap, value, terms) or Bilingual(
                    called(value), called(value)
                )
            elif (
                self.is_about_cycle
                and gap in {"n", "year", "next"}
                and re.fullmatch(_PLACEHOLDER_PATTERNS["year"], value)
            ):
                en[gap] = terms.span(int(value))
                vi[gap] = en[gap] if gap == "next" else terms.year(int(value))
            elif gap in _QUANTITY_PLACEHOLDERS:
                vi[gap] = en[gap] = figure(value)
            else:
                vi[gap] = en[gap] = value if gap in _VERBATIM_PLACEHOLDERS else called(value)
        return Bilingual(terms.say(self.vi).format_map(vi), format_sentence(self.en, en))


def _compile_template(text: str) -> re.Pattern[str]:
    pieces = GAP.split(text)
    return re.compile(
        "".join(
            f"(?P<{piece}>{_PLACEHOLDER_PATTERNS.get(piece, '.+?')})"
            if index % 2
            else re.escape(piece)
            for index, piece in enumerate(pieces)
        )
    )


@cache
def _templates_by_first_word() -> dict[str, tuple[_PhraseTemplate, ...]]:
    """
    Index the translatable phrases that have placeholders by their first word.

    A phrase that starts with a placeholder is stored under the empty string.
    """
    index: defaultdict[str, list[_PhraseTemplate]] = defaultdict(list)
    for text, vi, *en in (*PHRASES, *STEPS):
        if GAP.search(text):
            first = text.partition(" ")[0]
            key = "" if GAP.search(first) else first
            index[key].append(
                _PhraseTemplate(
                    _compile_template(text), vi, en[0] if en else text, text in _ABOUT_A_CYCLE
                )
            )
    return {first: tuple(phrases) for first, phrases in index.items()}


@cache
def _exact_phrases() -> dict[tuple[str, str], Bilingual]:
    """
    Return a lookup table of the translatable phrases that have no placeholders.

    Each key is a pair: the name of the refusal detail in which the phrase may appear, and the phrase's text.
    The name is empty for a phrase that may appear in any detail.
    """
    events = {
        ("", name.split(".")[2]): Bilingual(name_vi, event_name(name, "en"))
        for name, name_vi in EVENT_NAMES.items()
    }
    phrases = {
        ("", text): Bilingual(vi, en[0] if en else text)
        for text, vi, *en in (*PHRASES, *STEPS)
        if not GAP.search(text)
    }
    fact_specific = {
        (fact, text): Bilingual(vi, en[0] if en else text) for fact, text, vi, *en in BY_FACT
    }
    return events | phrases | fact_specific
