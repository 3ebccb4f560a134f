"""What things are called on the desk: the names to choose from in a form, and each task in words."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING, Any, Final

from services.portal.desk.standing import AGAIN, standing
from services.reporting.projections.ballot_queries import ballots_of
from services.reporting.projections.classes import classes_of
from services.reporting.projections.commendations import commendations_of
from services.reporting.projections.conferences import conferences, conferences_of
from services.reporting.projections.dossiers import dossiers
from services.reporting.projections.examples import examples_of
from services.reporting.projections.inspections import inspections_of
from services.reporting.projections.pledge_queries import pledge
from services.reporting.projections.ranking import ranking
from services.reporting.projections.rules import title_names
from services.reporting.projections.score_queries import scores
from services.reporting.projections.ties import ties_of
from services.reporting.projections.timeline import happening
from thidua.clock import local_day
from thidua.contracts import ballots as b
from thidua.contracts.units import CycleOpened, ScoreProtestedV2
from thidua.words.codes import WORDS
from thidua.words.events import event_name
from thidua.words.fields import PAPERS, field_words

if TYPE_CHECKING:
    from collections.abc import Mapping
    from datetime import datetime

    from services.portal.desk.duties import Task
    from services.portal.desk.ledger import Ledger
    from services.portal.rendering.speech import Speech
    from services.reporting.projections.commendations import Commendation
    from services.reporting.reading import Reading

_ABOUT_PLEDGE: Final = frozenset({"pledge-signed", "pledge-declined"})
NEW_NAMES: Final = {
    "conference-convened": "conference",
    "ballot-opened": "ballot",
    "election-drafted": "ballot",
    "score-protested": "protest",
    "points-adjusted": "adjustment",
    "example-reported": "example",
    "inspection-planned": "inspection",
    "commendation-proposed": "commendation",
}
"""Events that name something new, and the member in which its code stands."""
_TELLING: Final = (
    "kind", "period", "about", "mode", "title", "award", "criterion", "target", "example", "inspection", "commendation", "ballot", "office", "unit",
    "year", "for_year", "event",
)  # fmt: skip
"""Members that tell two tasks of one kind apart."""


class Names:
    """The names of one year, or of an authority's registry."""

    def __init__(
        self, ledger: Ledger, read: Reading, speech: Speech, subject: str, now: datetime
    ) -> None:
        self._ledger, self._read, self._speech = ledger, read, speech
        self._subject, self._day = subject, local_day(now)
        self.cycle = subject if "/" in subject else None

    def of(self, kind: str) -> Mapping[str, str]:  # noqa: PLR0911 - one line per kind
        """The things of a kind that may be chosen, by code."""
        match kind:
            case "unit":
                return self.units
            case "tied":
                return {code: self._speech.name(code) for code in sorted(self._tied)}
            case "title":
                return self.titles
            case "about":
                offices = {code: self._speech.word("office", code) for code in ("chair", "deputy")}
                return {**self.titles, **offices}
            case "criterion":
                return self.criteria
            case "target":
                return self.targets
            case "example":
                return self.examples
            case "class":
                return self.classes
            case "ballot":
                return self.ballots
            case "holder":
                authority = self._subject.partition("/")[0]
                units = {f"/units/{code}": name for code, name in self.units.items()}
                return {f"/authorities/{authority}": self._speech.name(authority), **units}
            case "document":
                usual = {kind: name[self._speech.english] for kind, name in PAPERS.items()}
                return usual | self.papers
            case _:
                return {}

    def own(self, ours: str) -> str:
        """Our own words in the terms of the year's cluster."""
        return self._speech.terms.say(ours)

    def word(self, kind: str, code: str) -> str:
        """What a code of a kind is called."""
        return self._speech.word(kind, code) if kind in WORDS else code

    @cached_property
    def units(self) -> Mapping[str, str]:
        """The members of the year's cluster, or every unit of the registry."""
        registry = self._ledger.registry(self._subject.partition("/")[0])
        codes = (
            registry.members(self.cycle.split("/")[1], self._day) if self.cycle else registry.units
        )
        return {code: self._speech.name(code) for code in codes}

    @cached_property
    def _tied(self) -> frozenset[str]:
        """Units that a ballot of the year left equal, and nobody has decided between."""
        known = ties_of(self._read, self.cycle).values() if self.cycle else ()
        return frozenset(unit for tie in known if not tie.chosen for unit in tie.among)

    @cached_property
    def titles(self) -> Mapping[str, str]:
        """Titles and commendations of the year."""
        if self.cycle is None:
            regulations = self._ledger.registry(self._subject).regulations
            newest = regulations[max(regulations)].titles if regulations else ()
            return {one.code: one.name_vi for one in newest}
        return title_names(self._read, self.cycle, english=self._speech.english)

    @cached_property
    def papers(self) -> dict[str, str]:
        """What the authority calls the papers of the year's dossiers."""
        if self.cycle is None:
            return {}
        authority, _, year = self.cycle.split("/")
        known = self._ledger.registry(authority).papers.get(int(year))
        return {one.kind: one.name_vi for one in known.papers} if known else {}

    @cached_property
    def criteria(self) -> Mapping[str, str]:
        """The lines of the scoring table."""
        rulebook = self._ledger.frame(self._subject).rulebook
        lines = rulebook.scoring.lines.values() if rulebook is not None else ()
        return {one.code: f"{one.code} {one.name_vi}" for one in lines}

    @cached_property
    def ballots(self) -> Mapping[str, str]:
        """What each ballot of the year is about."""
        opened = ballots_of(self._read, self.cycle) if self.cycle else []
        about = self.of("about")
        return {one.ballot: about.get(one.about, one.about) for one in opened}

    @cached_property
    def idle(self) -> frozenset[str]:
        """Members that no form of this year asks for: a measured value where no criterion is scored by one."""
        rulebook = self._ledger.frame(self._subject).rulebook if self.cycle else None
        lines = rulebook.scoring.lines.values() if rulebook is not None else ()
        return (
            frozenset()
            if any(one.bands for one in lines)
            else frozenset({"marks/value", "findings/value"})
        )

    def heading(self, kind: str, code: str) -> str:
        """A thing's name where it heads a line; a criterion says how many points it can have."""
        name = self.of(kind).get(code, code)
        rulebook = self._ledger.frame(self._subject).rulebook if kind == "criterion" else None
        line = rulebook.scoring.lines.get(code) if rulebook is not None else None
        if line is None:
            return name
        t, most = self._speech.t, self._speech.points(str(line.maximum))
        shown = t("; cần ghi chú hoặc tệp", "; needs a note or a file") if line.evidence else ""
        return f"{name} ({t('tối đa', 'at most')} {most}{shown})"

    @cached_property
    def targets(self) -> Mapping[str, str]:
        """The targets of the pledge."""
        known = pledge(self._read, self.cycle) if self.cycle else None
        return {} if known is None else {one.target: one.name_vi for one in known.targets}

    @cached_property
    def examples(self) -> Mapping[str, str]:
        """The good examples of the year."""
        known = examples_of(self._read, self.cycle) if self.cycle else []
        return {one.example: one.name_vi for one in known}

    @cached_property
    def classes(self) -> Mapping[str, str]:
        """The classes of the year, which are known by their names alone."""
        known = classes_of(self._read, self.cycle) if self.cycle else None
        return {one["name_vi"]: one["name_vi"] for one in known.classes} if known else {}

    @cached_property
    def commendations(self) -> Mapping[str, Commendation]:
        """The sudden and thematic commendations that units proposed this year."""
        known = commendations_of(self._read, self.cycle) if self.cycle else []
        return {one.commendation: one for one in known}

    @cached_property
    def inspections(self) -> Mapping[tuple[str, str], str]:
        """Where each inspection of the year went, and under it what was found wanting."""
        known = inspections_of(self._read, self.cycle) if self.cycle else []
        went = {(one.inspection, ""): one.place for one in known}
        return went | {
            (one.inspection, lack.shortcoming): lack.found
            for one in known
            for lack in one.shortcomings
        }

    def called(self, data: Mapping[str, Any], event: str = "") -> dict[str, str]:
        """The names of every code that stands in the *data* of an *event*; a code that it makes itself tells nobody anything."""
        known = {**self.units, **self.titles, **self.criteria, **self.targets, **self.ballots}
        known |= self.examples
        if self.cycle is not None:
            for one in conferences_of(self._read, self.cycle):
                known[one.conference] = self._speech.t(
                    "Hội nghị của cụm", "The cluster's conference"
                )
                known |= {
                    member["member"]: self.units.get(member["unit"], "") for member in one.board
                }
        if event == "paper-attached":
            known[data["event"]] = self.event(data["event"])
        told = {text: known[text] for text in _texts(data) if text in known}
        fresh = str(data.get(NEW_NAMES.get(event, ""), ""))
        return {fresh: self._speech.t("mới", "new"), **told} if fresh else told

    def event(self, digest: str) -> str:
        """What happened, by the hash of its event; the hash itself while the pages do not know it yet."""
        found = happening(self._read, event=digest)
        if found is None:
            return digest
        return f"{self._speech.t(found.vi, found.en)} ({self._speech.moment(found.rx)})"

    def context(self, task: Task) -> dict[str, Any]:
        """What has to be read before a form is filled in."""
        if self.cycle is None:
            return {}
        if task.event in _ABOUT_PLEDGE:
            return {"pledge": pledge(self._read, self.cycle)}
        if isinstance(task.offer.data, ScoreProtestedV2):
            data = task.offer.data
            lines = scores(self._read, self.cycle, data.unit).criteria
            rulebook = self._ledger.frame(self._subject).rulebook
            line = rulebook.scoring.lines.get(data.criterion) if rulebook is not None else None
            return {
                "score": next((one for one in lines if one.criterion == data.criterion), None),
                "maximum": str(line.maximum) if line is not None else None,
            }
        match task.offer.data:
            case b.ScoresAccepted(ranking=version) | b.RankingApproved(ranking=version):
                return {"ranking": ranking(self._read, self.cycle, version)}
            case b.ConferenceOpened(conference=name):
                return {"convened": self._read.one(conferences, cycle=self.cycle, conference=name)}
            case b.DossierCompleted(unit=unit):
                return {"returned": self._read.one(dossiers, cycle=self.cycle, unit=unit)}
            case _:
                pass
        if task.event == "hands-recorded":
            rulebook = self._ledger.frame(self._subject).rulebook
            return {"most": self.most(task), "self_vote": rulebook and rulebook.voting.self_vote}
        proposed = self.commendations.get(getattr(task.offer.data, "commendation", ""))
        return {"most": self.most(task), "commendation": proposed, "titles": self.titles}

    def most(self, task: Task) -> int | None:
        """How many names may be chosen in the ballot that a task is about; none where each has an answer of its own."""
        name = getattr(task.offer.data, "ballot", None)
        opened = ballots_of(self._read, self.cycle) if self.cycle and name else []
        about = next((one for one in opened if one.ballot == name), None)
        rulebook = self._ledger.frame(self._subject).rulebook
        if about is None or rulebook is None:
            return None
        questions = rulebook.voting.questions
        by_names = any(one.about == about.about and one.form == "choose" for one in questions)
        return about.places if by_names else None


def title_of(task: Task, names: Names) -> str:
    """A task in words: what is done, and about what."""
    language = "en" if names._speech.english else "vi"
    data = task.offer.data
    done = event_name(data.TYPE, language)
    if task.event in AGAIN and standing(names._read, task) is not None:
        done = AGAIN[task.event][names._speech.english]
    if language == "vi":
        done = names._speech.terms.say(done)
    known = (_detail(task, names, member) for member in _TELLING if member not in task.offer.asked)
    told = ", ".join(one for one in known if one)
    if isinstance(data, CycleOpened):
        # It is the year itself that is opened, and the page stands in another one.
        told = names._speech.terms.year(int(task.offer.subject.rpartition("/")[2]))
    return f"{done[:1].upper()}{done[1:]}" + (f": {told}" if told else "")


def _detail(task: Task, names: Names, member: str) -> str | None:
    """What a member says of which task it is; nothing where it is the speaker itself."""
    code = getattr(task.offer.data, member, None)
    if member in {"year", "for_year"} and code is not None:
        return str(code)
    if not isinstance(code, str) or task.source.endswith(f"/{code}"):
        return None
    if member in {"kind", "mode"}:
        return names.word(field_words(task.event, (member,)).codes, code)
    if member == "period":
        return names._speech.terms.period(code)
    if member == "inspection":
        return names.inspections.get((code, getattr(task.offer.data, "shortcoming", "")))
    if member == "commendation":
        known = names.commendations.get(code)
        return known.name_vi if known else None
    if member == "event":
        return names.event(code)
    if member == "ballot":
        # One that is to be opened is told by what it is about.
        return names.ballots.get(code)
    called = names.of("about").get(code) or names.of(member).get(code)
    # What is told for the first time has no name yet, and its code tells nobody anything.
    return called or (None if member == NEW_NAMES.get(task.event) else code)


def _texts(value: Any) -> set[str]:
    if isinstance(value, str):
        return {value}
    if isinstance(value, dict):
        return {*value, *(text for one in value.values() for text in _texts(one))}
    return {text for one in value for text in _texts(one)} if isinstance(value, list) else set()
