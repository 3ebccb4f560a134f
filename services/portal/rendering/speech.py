"""How one page speaks: names, titles, days, numbers and links in its language, safe in HTML."""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import date
from decimal import Decimal, InvalidOperation
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, Final
from urllib.parse import quote, urlencode

from markupsafe import Markup, escape

from services.portal.rendering.conclusion import conclusion, threshold
from services.reporting.projections.ballot_queries import ballot_names
from services.reporting.projections.cycles import cycle_of
from services.reporting.projections.organisations import shared_terms, terms_of
from services.reporting.projections.rules import title_names
from services.reporting.projections.unit_queries import names
from services.reporting.projections.wording import publisher
from thidua.clock import LOCAL, format_instant, parse_instant, parse_rfc3339
from thidua.refusals import CATALOGUE, Code
from thidua.text import display_date, display_number
from thidua.words.codes import WORDS
from thidua.words.terms import CLUSTER

if TYPE_CHECKING:
    from collections.abc import Mapping

    from services.reporting.projections.ballot_queries import Ballot
    from services.reporting.reading import Reading

NOTHING: Final = "–"
_INSTANT: Final = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z")
_MOMENT: Final = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)")
_DAY: Final = re.compile(r"\d{4}-\d\d-\d\d")
_UNIT: Final = re.compile(r"[A-Z0-9][A-Z0-9-]{1,15}")


class Speech:
    """The words of one page in ``vi`` or ``en``; names and titles as *read* knows them."""

    def __init__(
        self,
        language: str,
        read: Reading | None = None,
        cycle: str | None = None,
        cluster: str | None = None,
    ) -> None:
        """*cluster* is whose page it is; by default that of the *cycle*."""
        self.language = language
        self.english = language == "en"
        self.root = "/en" if self.english else ""
        self._names = names(read) if read else None
        self._read = read
        whose = cluster or (cycle if cycle and "/" in cycle else None)
        self.terms = CLUSTER
        if read is not None:
            self.terms = terms_of(read, whose) if whose else shared_terms(read)
        self._titles, self._ballots = self._of_year(cycle)
        self._others: dict[str, Speech] = {}

    def _of_year(self, cycle: str | None) -> tuple[dict[str, str], dict[str, str]]:
        """What the titles and ballots of a year are called, by code."""
        if self._read is None or cycle is None or "/" not in cycle:
            return {}, {}
        ballots = ballot_names(self._read, cycle, english=self.english)
        return title_names(self._read, cycle, english=self.english), ballots

    def t(self, vietnamese: str, english: str) -> str:
        """The text in the page's language."""
        return english if self.english else self.terms.say(vietnamese)

    def of(self, subject: str) -> Speech:
        """The same language in the terms of another cluster, by a year of it."""
        if subject not in self._others:
            self._others[subject] = Speech(self.language, self._read, subject)
        return self._others[subject]

    def year(self, year: int) -> str:
        """A cycle's year after the word *năm*: ``2020``, ``học 2024–2025``."""
        return self.terms.span(year) if self.english else self.terms.year(year)

    def span(self, cycle: str) -> str:
        """The calendar years of any cluster's cycle: ``2020``, ``2024–2025``."""
        terms = terms_of(self._read, cycle) if self._read else self.terms
        return terms.span(int(cycle.rpartition("/")[2]))

    def word(self, kind: str, code: str | None) -> str:
        """What a code of the read models is called; a dash when there is none."""
        if code is None:
            return NOTHING
        known = WORDS[kind].get(code)
        return self.t(known.vi, known.en) if known else code

    def inside(self, kind: str, code: str) -> str:
        """A code's word as a sentence takes it; signs that lead it in a table stay away."""
        word = WORDS[kind][code]
        return self.t(word.inside("vi"), word.inside("en")).lstrip("✓✗⚠○– ")

    def name(self, code: str) -> str:
        """A unit's, cluster's or authority's name: in English if it has one, else short."""
        if self._names is None:
            return code
        in_full = self.english and not self._has_no_english(code)
        return self.full(code) if in_full else self._names.short(code)

    def _has_no_english(self, code: str) -> bool:
        names = self._names
        return names is not None and names.full(code, english=True) == names.full(code)

    def full(self, code: str) -> str:
        """The full name."""
        return self._names.full(code, english=self.english) if self._names else code

    def title(self, code: str) -> str:
        """What a ballot or an award is about: a title's name, or an office."""
        return self._titles.get(code) or self.word("office", code)

    def called(self, code: str) -> str | None:
        """What a ballot, a title, an office or a unit of the year is called; none for anything else."""
        office = WORDS["office"].get(code)
        known = self._ballots.get(code) or self._titles.get(code)
        return (
            known
            or (office and self.t(office.vi, office.en))
            or (self.name(code) if _UNIT.fullmatch(code) else None)
        )

    def who(self, source: str | None) -> str:
        """Who stands behind a ``source``."""
        if not source or self._names is None:
            return NOTHING
        return publisher(source, self._names, self.language)

    def day(self, given: str | None) -> str:
        """A day, or the local day of a moment."""
        if not given:
            return NOTHING
        moment = parse_instant(given).astimezone(LOCAL).date() if "T" in given else None
        day = moment or date.fromisoformat(given)
        return day.isoformat() if self.english else display_date(day)

    def moment(self, given: str | None) -> str:
        """A moment in Vietnam's time, to the minute."""
        if not given:
            return NOTHING
        if not _INSTANT.fullmatch(given):
            return self.day(given)
        local = parse_instant(given).astimezone(LOCAL)
        if self.english:
            return f"{local:%Y-%m-%d %H:%M}"
        return f"{display_date(local.date())} {local:%H:%M}"

    def number(self, given: str | int | None) -> str:
        """A number with the page's comma: ``98,5``, ``11.920.000``."""
        if given is None:
            return NOTHING
        try:
            number = Decimal(given)
        except InvalidOperation:
            return str(given)
        plain = number.to_integral_value() if number == number.to_integral_value() else number
        return f"{plain:,}" if self.english else display_number(plain)

    def points(self, given: str | None) -> str:
        """Points with at least one place, as in the minutes: ``97,0``."""
        if given is None:
            return NOTHING
        places = max(1, len(given.partition(".")[2]))
        number = Decimal(given)
        return f"{number:.{places}f}" if self.english else display_number(number, places)

    def money(self, amount: int | None) -> str:
        """An amount in đồng."""
        return NOTHING if amount is None else f"{self.number(amount)} đồng"

    def text(self, given: str | None) -> Markup | str:
        """What somebody wrote, marked as Vietnamese on an English page."""
        if not given:
            return NOTHING
        return Markup('<span lang="vi">{}</span>').format(given) if self.english else given

    def reason(self, problem: Mapping[str, Any], subject: str | None = None) -> dict[str, str]:
        """Title, detail and fix of a refusal about *subject*, its facts put as people write them."""
        titles, ballots = self._of_year(subject) if subject else (self._titles, self._ballots)
        terms = self.terms
        if self._read is not None and subject is not None and "/" in subject:
            terms = terms_of(self._read, subject)
        words = CATALOGUE[Code(problem["code"])].words(
            problem["facts"], lambda fact: self.fact(fact, {**ballots, **titles}), terms
        )
        if self.english:
            return {"title": words.title_en, "detail": words.detail_en, "fix": words.fix_en}
        return {"title": words.title_vi, "detail": words.detail_vi, "fix": words.fix_vi}

    def fact(self, fact: str, of_year: Mapping[str, str] = MappingProxyType({})) -> str:
        """What a publisher gave, as people write it: a day, a moment, a name of the year or of a unit; else as it is."""
        # What a publisher gave may look like a day and be none.
        with suppress(ValueError, OverflowError):
            if _DAY.fullmatch(fact):
                return self.day(fact)
            if _MOMENT.fullmatch(fact):
                return self.moment(format_instant(parse_rfc3339(fact)))
        return of_year.get(fact) or (self.name(fact) if _UNIT.fullmatch(fact) else fact)

    def link(self, path: str, shown: str) -> Markup:
        """A link inside the site."""
        return Markup('<a href="{}">{}</a>').format(self.root + path, shown)

    def unit(self, code: str, cycle: str | None = None) -> Markup:
        """A unit's name, linked to its page, or to its page in a year."""
        path = f"/nam/{cycle}/don-vi/{quote(code)}" if cycle else f"/don-vi/{quote(code)}"
        language = Markup(' lang="vi"') if self.english and self._has_no_english(code) else ""
        return Markup('<a href="{}"{}>{}</a>').format(self.root + path, language, self.name(code))

    def units(self, codes: list[str], cycle: str | None = None) -> Markup:
        """Several units, linked."""
        linked = Markup(", ").join(self.unit(code, cycle) for code in codes)
        return linked or escape(NOTHING)

    def at(self, position: int | None) -> Markup:
        """The entry something follows from, linked to the timeline."""
        if position is None:
            return escape(NOTHING)
        shown = f"{self.t('mục', 'entry')}\N{NO-BREAK SPACE}{position}"
        return self.link(f"/su-kien/{position}", shown)

    def ballot(self, cycle: str, ballot: str) -> Markup:
        """A ballot by what it is about, linked."""
        called = self._ballots.get(ballot, ballot)
        return self.link(f"/nam/{cycle}/bo-phieu/{quote(ballot)}", called)

    def ballot_name(self, cycle: str, ballot: str) -> str:
        """What a ballot of any year is called, after what it is about."""
        return self._of_year(cycle)[1].get(ballot, ballot)

    def decided(self, decision: str | None, on: str | None) -> Markup:
        """A decision with its day, which is not said again where the decision's own text names it."""
        told = escape(self.text(decision))
        if on is None or (
            decision is not None and display_date(date.fromisoformat(on)) in decision
        ):
            return told
        return told + Markup(", {}").format(self.day(on))

    def target(self, sense: str, value: str, measure: str) -> str:
        """What a target asks for: ``ít nhất 80%``, ``giảm không quá 30%``."""
        number, asked = Decimal(value), self.word("sense", sense)
        if number < 0:
            asked = {
                "at-least": self.t("giảm không quá", "a fall of at most"),
                "at-most": self.t("giảm ít nhất", "a fall of at least"),
            }[sense]
        gap = "" if measure == "%" else " "
        return f"{asked} {self.number(str(abs(number)))}{gap}{measure}"

    def conclusion(self, ballot: Ballot, called: Mapping[str, str] | None = None) -> str:
        """What a ballot came to; units by the names in *called*, such as those of its day, or by today's."""
        return conclusion(ballot, self, self.name if called is None else lambda code: called[code])

    def threshold(self, ballot: Ballot) -> str:
        """How many votes a ballot asked for."""
        return threshold(ballot, self)

    def cycle(self, cycle: str) -> str:
        """A year of a cluster in words."""
        _, cluster, year = cycle.split("/")
        terms = terms_of(self._read, cycle) if self._read else self.terms
        named = terms.span(int(year)) if self.english else f"năm {terms.year(int(year))}"
        return f"{self.full(cluster)}, {named}"

    def subject(self, subject: str) -> Markup:
        """What an entry is about, linked: a year of a cluster, or the authority's registry; a year not opened yet has no page."""
        if "/" in subject:
            called = self.cycle(subject)
            has_page = self._read is not None and cycle_of(self._read, subject) is not None
            return self.link(f"/nam/{subject}", called) if has_page else escape(called)
        return self.link("/don-vi", f"{self.t('Sổ đơn vị', 'Registry')}: {self.full(subject)}")

    def events(self, **only: str | int) -> str:
        """The address of the timeline of a subject or a unit."""
        return f"{self.root}/su-kien?{urlencode(only)}" if only else f"{self.root}/su-kien"
