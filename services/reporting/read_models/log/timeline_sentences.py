"""Rendering of timeline entries as sentences, with localised names, dates, numbers and titles."""

import re
from collections.abc import Collection, Mapping
from contextlib import suppress
from datetime import date
from decimal import Decimal
from typing import Any, Final, NamedTuple

from thidua.clock import LOCAL, local_day, parse_instant
from thidua.contracts import wire_names
from thidua.contracts.ballots import BallotOpened, ResultRechecked
from thidua.contracts.units import CycleClosed, ScoringClosed, UnitRenamedV2
from thidua.refusals import CATALOGUE, Code
from thidua.text import display_date, display_moment, display_number
from thidua.words.codes import WORDS
from thidua.words.events import EVENTS, event_name
from thidua.words.plurals import format_sentence
from thidua.words.years import joint_name
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.read_models.registry.unit_queries import UnitNameLookup
lazy from thidua.language import Bilingual
lazy from thidua.words.terms import Terms

_LABEL_GROUPS: Final = {
    "office": ("office",),
    "about": ("office",),
    "kind": ("report kind", "ground"),
    "outcome": ("protest outcome",),
    "method": ("vote method",),
    "mode": ("mode",),
    "reason": ("closed by", "revote"),
    "result": ("appraisal",),
    "rule": ("rule",),
    "deadline": ("deadline",),
}
"""The label groups in ``WORDS`` that may apply to each field of an event's data."""
_FIELDS_WITHOUT_SEPARATORS: Final = frozenset(
    {"year", "for_year", "version", "ranking", "position", "count", "round"}
)
_DECIMAL_FIELDS: Final = frozenset({"points", "value"})
_TITLE_FIELDS: Final = frozenset({"title", "titles", "award", "to", "about"})
_REOPENINGS: Final = {
    ScoringClosed.word(): (
        "{who} mở lại việc chấm điểm: {reason}",
        "{who} reopened scoring: {reason}",
    ),
    CycleClosed.word(): ("{who} mở lại năm thi đua: {reason}", "{who} reopened the year: {reason}"),
    BallotOpened.word(): ("{who} hủy cuộc bỏ phiếu: {reason}", "{who} annulled a ballot: {reason}"),
}
"""The Vietnamese and English sentences for withdrawing an event that leads to a final result."""
_RENAMINGS: Final = wire_names(UnitRenamedV2)
_TYPE_BY_SHORT_NAME: Final = {tuple(kind.split(".")[1:3]): kind for kind in EVENTS}
_DATE_PATTERN: Final = re.compile(r"\d{4}-\d\d-\d\d")
_TIMESTAMP_PATTERN: Final = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z")


class Variant(NamedTuple):
    """The templates that replace an entry's usual ones, with further or other ``figures`` and ``names`` for them."""

    vi: str
    en: str
    figures: Mapping[str, int] = frozendict()
    names: Mapping[str, Bilingual] = frozendict()


def describe_recorded_entry(
    row: Row,
    names: UnitNameLookup,
    titles: Mapping[str, str],
    ballots: Mapping[str, str],
    targets: Mapping[str, str],
    terms: Terms,
    pass_fail: Collection[str],
    language: str,
) -> str:
    """
    Describe a recorded entry in one sentence, in ``vi`` or ``en``.

    *titles*, *ballots* and *targets* map codes to display names. *pass_fail* has the codes of the pass/fail targets.
    """
    templates = EVENTS.get(row["type"])
    if templates is None:
        return str(row["type"])
    day = local_day(parse_instant(row["rx"]))
    variant: Variant = row.get("variant") or Variant(templates.vi, templates.en)
    facts = {**(row["facts"] or {}), **variant.figures}
    if row["type"] in _RENAMINGS:
        # The sentence has the new name already, so its subject keeps the old one.
        day = date.fromordinal(max(1, date.fromisoformat(facts["valid_from"]).toordinal() - 1))
    if "cluster" in facts:
        facts["cluster"] = f"{row['subject'].partition('/')[0]}/{facts['cluster']}"
    formatted = {
        name: _format_fact(name, value, names, titles, terms, language, day)
        for name, value in facts.items()
    }
    for name, kinds in row.get("year_kinds", {}).items():
        formatted[name] = joint_name(kinds, facts[name], english=language == "en")
    formatted |= _name_ballot(row, titles, ballots)
    formatted |= {name: getattr(words, language) for name, words in variant.names.items()}
    if formatted.get("target") in pass_fail:
        figure = str(facts.get("value")).removesuffix(".0")
        if verdict := WORDS["pass-fail"].get(figure):
            formatted["value"] = verdict.en if language == "en" else verdict.vi
    if target := targets.get(formatted.get("target", "")):
        formatted["target"] = target
    withdrawn = (row["facts"] or {}).get("event", "")
    if kind := _TYPE_BY_SHORT_NAME.get((row["type"].split(".")[1], withdrawn)):
        name = event_name(kind, language)
        formatted["event"] = name if language == "en" else terms.say(name)
    vi, en = _REOPENINGS.get(withdrawn, (variant.vi, variant.en))
    template = en if language == "en" else terms.say(vi)
    signer, record = publisher_display_name(row["source"], names, language, day), row.get("record")
    if record is None:
        return format_sentence(template, {**formatted, "who": signer})
    actor = f"/units/{record.unit}" if record.unit else row["source"]
    sentence = format_sentence(
        template, {**formatted, "who": publisher_display_name(actor, names, language, day)}
    )
    signer, stated = record.office or signer, _format_if_date(record.stated, language)
    if language == "en":
        how = f"recorded on its behalf by {signer}" if record.unit else "recorded from paper"
        return f"{sentence} ({how}, stated date {stated})"
    how = f"{signer} nhập thay" if record.unit else "ghi lại từ văn bản giấy"
    return f"{sentence} ({how}, khai ngày {stated})"


def _name_ballot(row: Row, titles: Mapping[str, str], ballots: Mapping[str, str]) -> dict[str, str]:
    """Return the display name of the ballot or the rechecked result that an entry is about, under its field's name."""
    facts = row["facts"] or {}
    if row["type"] == ResultRechecked.TYPE:
        code = facts["name"]
        return {"name": titles.get(code) or ballots.get(code, code)}
    if name := ballots.get(facts.get("ballot", "")):
        return {"ballot": f"“{name}”"}
    return {}


def describe_refused_entry(row: Row, names: UnitNameLookup, terms: Terms, language: str) -> str:
    """Describe a refused entry in one sentence, in ``vi`` or ``en``."""
    publisher_name = (
        publisher_display_name(row["source"], names, language) if row["source"] else row["kid"]
    )
    is_known_code = row["code"] in Code.__members__
    refusal = CATALOGUE[Code(row["code"])] if is_known_code else None
    name = event_name(row["type"], language)
    if language == "en":
        title = refusal.title_en if refusal else row["code"]
        return f"An event “{name}” of {publisher_name} was refused: {title}"
    title = terms.say(refusal.title_vi) if refusal else row["code"]
    return f"Sự kiện “{terms.say(name)}” của {publisher_name} bị từ chối: {title}"


def publisher_display_name(
    source: str, names: UnitNameLookup, language: str, day: date | None = None
) -> str:
    """Return the display name of the publisher that an event's ``source`` identifies."""
    _, _, rest = source.partition("/")
    kind, _, code = rest.partition("/")
    if kind == "services":
        word = WORDS["service"].get(code)
        return code if word is None else word.en if language == "en" else word.vi
    if kind == "units":
        return names.name_in_text(code, day, english=language == "en")
    return names.authority_or_cluster_name(code, english=language == "en")


def _format_fact(
    name: str,
    value: Any,
    names: UnitNameLookup,
    titles: Mapping[str, str],
    terms: Terms,
    language: str,
    day: date,
) -> str:
    if value is None:
        return "—"
    if isinstance(value, list):
        parts = [_format_fact(name, item, names, titles, terms, language, day) for item in value]
        return ", ".join(parts) or "—"
    if name == "period":
        return terms.period(value)
    if isinstance(value, int):
        return _format_integer(name, value, language)
    for kind in _LABEL_GROUPS.get(name, ()):
        if value in WORDS[kind]:
            return terms.say(WORDS[kind][value].inside(language))
    if name in _TITLE_FIELDS and value in titles:
        return titles[value]
    if name in _DECIMAL_FIELDS:
        number = Decimal(str(value).removesuffix(".0"))
        return f"{number:,}" if language == "en" else display_number(number)
    if (moment := _format_if_date(value, language)) is not None:
        return moment
    return _format_code(name, value, names, language, day)


def _format_code(name: str, value: str, names: UnitNameLookup, language: str, day: date) -> str:
    """Return the display name of a key, publisher, unit or cluster; other text is unchanged."""
    if name in {"kid", "new_kid"}:
        # A key's identifier begins with the code of its owner, whom the sentence names.
        return value.rpartition("/")[2]
    if name == "owner":
        return publisher_display_name(value, names, language, day)
    return names.name_in_text(value, day, english=language == "en")


def _format_integer(name: str, value: int, language: str) -> str:
    if name in _FIELDS_WITHOUT_SEPARATORS:
        return f"{value}"
    return f"{value:,}" if language == "en" else display_number(value)


def _format_if_date(value: str, language: str) -> str | None:
    # Free text can look like a date without being a valid one.
    with suppress(ValueError, OverflowError):
        if _DATE_PATTERN.fullmatch(value):
            day = date.fromisoformat(value)
            return value if language == "en" else display_date(day)
        if _TIMESTAMP_PATTERN.fullmatch(value):
            moment = parse_instant(value)
            if language == "en":
                return f"{moment.astimezone(LOCAL):%Y-%m-%d %H:%M} (Vietnam time)"
            return display_moment(moment)
    return None
