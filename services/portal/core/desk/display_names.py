"""Display names for the units' web workspace: the choices offered in forms and the titles of tasks."""

from collections.abc import Callable, Collection, Iterable, Mapping
from datetime import datetime
from functools import cached_property
from typing import Any, Final, get_args

from services.portal.core.desk.remedy_labels import FINAL_RESULTS, correction_task_label
from services.portal.core.desk.resubmission import (
    RESUBMISSION_TITLES,
    position_of_replaced_submission,
)
from services.portal.core.field_names import event_field
from services.portal.core.forms.criterion_sections import criterion_notes
from services.reporting.engine.name_order import sorted_by_name
from services.reporting.read_models.classes import read_performance_classes
from services.reporting.read_models.commendations import Commendation, list_commendations
from services.reporting.read_models.conference.conferences import conferences, list_conferences
from services.reporting.read_models.conference.standing import read_meeting_kinds
from services.reporting.read_models.inspections import list_inspections
from services.reporting.read_models.log.timeline import (
    TimelineEntry,
    find_timeline_entry,
    timeline_entries_by_hash,
)
from services.reporting.read_models.movement import list_good_practice_examples
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.registry.year_kinds import event_year_kinds
from services.reporting.read_models.rulebook.rules import find_rulebook
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.scoring.score_queries import find_protest, read_unit_scores
from services.reporting.read_models.voting.ballot_queries import list_ballots
from services.reporting.read_models.voting.ties import read_ties_by_ballot
from thidua.clock import local_day
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import upcast
from thidua.contracts.declared import ABOUT, BY_WORD
from thidua.contracts.rulebook import Holder
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import CycleOpened, PaperAttached, ProtestResolvedV2, ScoreProtestedV3
from thidua.deciding.namesakes import tell_apart
from thidua.deciding.registry import Frame, name_on, regulation_in_force
from thidua.language import Bilingual
from thidua.words.codes import WORDS
from thidua.words.events import event_name
from thidua.words.fields import PAPERS, field_words
from thidua.words.instructions import instruction
from thidua.words.years import SCHOOL, joint_span
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.forms.forms import RowNote
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.reporting.engine.snapshot import ReadSnapshot

_PLEDGE_EVENTS: Final = frozenset({p.PledgeSigned.word(), p.PledgeDeclined.word()})
_DISTINGUISHING_FIELDS: Final = (
    "kind", "period", "about", "mode", "title", "award", "criterion", "adjustment", "target", "example", "inspection", "commendation", "ballot", "office", "unit",
    "year", "for_year", "event", "recorder",
)  # fmt: skip
"""The fields that distinguish two tasks of the same event type."""
_YEARS_ON_RECORD: Final = 60
_YEARS_OFFERED: Final = 10
"""How many years before and after the present one a form lists."""


class DisplayNames:
    """A lookup of display names for one cycle or one authority's registry."""

    def __init__(
        self, ledger: Ledger, read: ReadSnapshot, formatter: Formatter, subject: str, now: datetime
    ) -> None:
        self.ledger, self.read, self.formatter = ledger, read, formatter
        self._subject, self.naming_day = subject, local_day(now)
        self.cycle = subject if parse_subject(subject).is_cycle else None
        self._events: dict[str, TimelineEntry] = {}

    def options(self, kind: str) -> Mapping[str, str]:  # noqa: C901, PLR0911, PLR0912 - one line per kind
        """Return the options for one kind of form choice, such as units or criteria, as a mapping from code to name."""
        match kind:
            case "unit":
                return self.units
            case "cluster":
                return self.ledger.clusters(parse_subject(self._subject).authority)
            case "authority":
                others = set(self.ledger.authorities()) - {parse_subject(self._subject).authority}
                return self._unit_names(others)
            case "tied":
                return self._unit_names(self._tied_units)
            case "title":
                return self.titles
            case "about":
                offices = {
                    code: self.formatter.label("office", code) for code in ("chair", "deputy")
                }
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
                authority = parse_subject(self._subject).authority
                units = {f"/units/{code}": name for code, name in self.units.items()}
                return {f"/authorities/{authority}": self.formatter.name(authority), **units}
            case "recorder":
                authority = parse_subject(self._subject).authority
                return {authority: self.formatter.name(authority), **self.units}
            case "scorer":
                return self.scorers
            case "document":
                usual = {kind: name[self.formatter.english] for kind, name in PAPERS.items()}
                return usual | self.dossier_document_names
            case _:
                return {}

    def year_name(self, task: Task, year: int, entered: Mapping[str, Any] | None = None) -> str:
        """Return the name of the number *year* in a task's event, with the values that were *entered* in its form."""
        data = task.offer.data.model_dump(mode="json", exclude_none=True) | dict(entered or {})
        return joint_span(
            event_year_kinds(self.read, task.event_name, self._subject, data, year), year
        )

    def year_options(
        self, task: Task, entered: Mapping[str, Any] | None = None
    ) -> Mapping[str, str]:
        """Return the years that a task's form offers by name, or nothing if they are typed as numbers."""
        years = range(
            self.naming_day.year - _YEARS_OFFERED, self.naming_day.year + _YEARS_OFFERED + 1
        )
        if entered is None and {"year", "year_kind"} <= task.offer.asked:
            # Such a form can state either kind, and takes its years from old records.
            years = range(self.naming_day.year - _YEARS_ON_RECORD, years.stop)
            return {
                name: f"{self.label('year kind', code)} {name}"
                for year in years
                for code, name in (("calendar", str(year)), ("school", SCHOOL.by_start.span(year)))
            }
        names = {str(year): self.year_name(task, year, entered) for year in years}
        return names if any(number != name for number, name in names.items()) else {}

    def use_cluster_terms(self, ours: str) -> str:
        """Replace the standard terms in a Vietnamese label with the cluster's own terms."""
        return self.formatter.terms.say(ours)

    def label(self, kind: str, code: str) -> str:
        """Return the display label of a *code*, such as a status or an option, of the given kind."""
        return self.formatter.label(kind, code) if kind in WORDS else code

    @cached_property
    def units(self) -> Mapping[str, str]:
        """The names of the cluster's members, or of all units in the registry."""
        registry = self.ledger.registry(parse_subject(self._subject).authority)
        if self.cycle is not None:
            return self._unit_names(self.ledger.members(self.cycle, self.naming_day))
        # The registry is in memory, and can hold a thousand units.
        names = tell_apart(
            {
                code: name_on(unit.names, self.naming_day)
                for code, unit in sorted(registry.units.items())
            }
        )
        english = self.formatter.english
        return sorted_by_name(
            {code: (english and name.name_en) or name.short_vi for code, name in names.items()}
        )

    def _unit_names(self, codes: Iterable[str]) -> dict[str, str]:
        return sorted_by_name({code: self.formatter.name(code) for code in sorted(codes)})

    @cached_property
    def scorers(self) -> Mapping[str, str]:
        """The names of the members and, after them, of the other units if the regulation lets those score."""
        registry = self.ledger.registry(parse_subject(self._subject).authority)
        regulation = regulation_in_force(registry, Frame(self.cycle)) if self.cycle else None
        if regulation is None or not regulation.outside_scorers:
            return self.units
        others = (code for code, unit in registry.units.items() if unit.exists(self.naming_day))
        return {**self.units, **self._unit_names(others)}

    @cached_property
    def _tied_units(self) -> frozenset[str]:
        """The units that are still tied in one of the cycle's ballots."""
        known = read_ties_by_ballot(self.read, self.cycle).values() if self.cycle else ()
        return frozenset(unit for tie in known if not tie.chosen for unit in tie.among)

    @cached_property
    def titles(self) -> Mapping[str, str]:
        """The names of the year's titles and commendations, by code."""
        registry = self.ledger.registry(parse_subject(self._subject).authority)
        if self.cycle is None:
            regulations = (*registry.regulations.values(), *registry.group_regulations.values())
            year = max((regulation.year for regulation in regulations), default=0)
            return {title.code: title.name_vi for title in registry.titles(year)}
        # A batch names the titles of a hundred cycles, so they come from memory and not from a query each.
        in_force, english = (
            regulation_in_force(registry, Frame(self.cycle)),
            self.formatter.english,
        )
        titles = in_force.titles if in_force else ()
        return {title.code: title.name_en if english else title.name_vi for title in titles}

    @cached_property
    def dossier_document_names(self) -> dict[str, str]:
        """The authority's names for the year's dossier documents, by kind."""
        if self.cycle is None:
            return {}
        subject = parse_subject(self.cycle)
        requirements = self.ledger.registry(subject.authority).papers.get(subject.year)
        return {paper.kind: paper.name_vi for paper in requirements.papers} if requirements else {}

    @cached_property
    def criteria(self) -> Mapping[str, str]:
        """The names of the scoring criteria, by code."""
        rulebook = self.ledger.frame(self._subject).rulebook
        lines = rulebook.scoring.lines.values() if rulebook is not None else ()
        return {line.code: f"{line.code} {line.name_vi}" for line in lines}

    @cached_property
    def ballots(self) -> Mapping[str, str]:
        """The title or office that each ballot of the cycle decides, by ballot code."""
        opened = list_ballots(self.read, self.cycle) if self.cycle else []
        about = self.options("about")
        return {ballot.ballot: about.get(ballot.about, ballot.about) for ballot in opened}

    @cached_property
    def hidden_fields(self) -> frozenset[str]:
        """
        The form fields that this cycle does not need and therefore hides.

        The fields for a measured value are hidden if no scoring criterion uses one.
        """
        rulebook = self.ledger.frame(self._subject).rulebook if self.cycle else None
        lines = rulebook.scoring.criteria if rulebook is not None else ()
        return (
            frozenset()
            if any(line.bands or line.target for line in lines)
            else frozenset({"marks/value", "findings/value"})
        )

    def heading(self, kind: str, code: str) -> str:
        """Return the heading of a table row; a criterion's heading includes its maximum points."""
        name = self.options(kind).get(code, code)
        rulebook = self.ledger.frame(self._subject).rulebook if kind == "criterion" else None
        criteria = rulebook.scoring.criteria if rulebook is not None else ()
        line = next((item for item in criteria if item.code == code), None)
        if line is None:
            return name
        t, most = self.formatter.t, self.formatter.points(str(line.maximum))
        shown = t("; cần ghi chú hoặc tệp", "; needs a note or a file") if line.evidence else ""
        if line.target is not None:
            target = self.formatter.points(str(line.target))
            shown += f"; {t('theo tỷ lệ số đo so với', 'in proportion to the measured value out of')} {target}"
        return f"{name} ({t('tối đa', 'at most')} {most}{shown})"

    @cached_property
    def criterion_notes(self) -> Mapping[str, RowNote]:
        """The section and scoring guidance of each criterion, by code."""
        rulebook = self.ledger.frame(self._subject).rulebook if self.cycle else None
        criteria = rulebook.scoring.criteria if rulebook is not None else ()
        return criterion_notes(criteria, self.formatter.t("Nhóm", "Group"))

    def describe_adjustment(self, unit: str, code: str) -> str | None:
        """Return the kind and amount of a unit's bonus or penalty points, or else the name of the bonus item with this code."""
        recorded = read_unit_scores(self.read, self.cycle, unit).adjustments if self.cycle else []
        found = next((item for item in recorded if item["adjustment"] == code), None)
        if found is None:
            rulebook = self.ledger.frame(self._subject).rulebook if self.cycle else None
            items = rulebook.scoring.adjustments.values() if rulebook else ()
            return next((item.name_vi for item in items if item.code == code), None)
        kind = self.formatter.inline_label("ground", found["kind"])
        return f"{kind} {self.formatter.points(found['points'])}"

    @cached_property
    def targets(self) -> Mapping[str, str]:
        """The names of the pledge's targets, by code."""
        cycle_pledge = find_pledge(self.read, self.cycle) if self.cycle else None
        return (
            {}
            if cycle_pledge is None
            else {target.target: target.name_vi for target in cycle_pledge.targets}
        )

    @cached_property
    def examples(self) -> Mapping[str, str]:
        """The names of the good practices that units reported in the cycle, by code."""
        reported = list_good_practice_examples(self.read, self.cycle) if self.cycle else []
        return {example.example: example.name_vi for example in reported}

    @cached_property
    def classes(self) -> Mapping[str, str]:
        """The names of the cycle's performance classes, which also serve as their codes."""
        known = read_performance_classes(self.read, self.cycle) if self.cycle else None
        return {item["name_vi"]: item["name_vi"] for item in known.classes} if known else {}

    @cached_property
    def commendations(self) -> Mapping[str, Commendation]:
        """The ad hoc and thematic commendations proposed in the cycle, by code."""
        proposals = list_commendations(self.read, self.cycle) if self.cycle else []
        return {proposal.commendation: proposal for proposal in proposals}

    @cached_property
    def inspections(self) -> Mapping[tuple[str, str], str]:
        """The place of each inspection and the text of each shortcoming, keyed by inspection and shortcoming code."""
        known = list_inspections(self.read, self.cycle) if self.cycle else []
        places = {(inspection.inspection, ""): inspection.place for inspection in known}
        return places | {
            (inspection.inspection, shortcoming.shortcoming): shortcoming.found
            for inspection in known
            for shortcoming in inspection.shortcomings
        }

    def names_in_event(self, data: Mapping[str, Any], event: str = "") -> dict[str, str]:
        """
        Return the display name of each identifier (such as a unit code) in an event's data.

        An identifier that the event itself introduces has no name yet and is shown as "new".
        """
        known = {**self.scorers, **self.titles, **self.criteria, **self.targets, **self.ballots}
        known |= self.examples
        if self.cycle is not None:
            for conference in list_conferences(self.read, self.cycle):
                known[conference.conference] = self.formatter.t(
                    "Hội nghị của cụm", "The cluster's conference"
                )
                known |= {
                    member["member"]: self.units.get(member["unit"], "")
                    for member in conference.board
                }
        if "adjustment" in data and (
            name := self.describe_adjustment(data["unit"], data["adjustment"])
        ):
            known[data["adjustment"]] = name
        if event in {r.RecordConfirmed.word(), r.RecordDisputed.word(), r.DisputeAnswered.word()}:
            known[data["record"]] = self.describe_event(data["record"])
        if event == PaperAttached.word():
            known[data["event"]] = self.describe_event(data["event"])
        display_names = {text: known[text] for text in _collect_strings(data) if text in known}
        creates = ABOUT[BY_WORD[event].TYPE].creates if event else None
        new_code = str(data.get(creates or "", ""))
        return (
            {new_code: self.formatter.t("mới", "new"), **display_names}
            if new_code
            else display_names
        )

    def load_events(self, digests: Collection[str]) -> None:
        """Load several events with one query, so that describing each of them afterwards needs no query of its own."""
        self._events |= timeline_entries_by_hash(self.read, self._subject, digests)

    def describe_event(self, digest: str) -> str:
        """Return the description of the event with this hash, or the hash if the read models do not have it yet."""
        record = self._events.get(digest) or find_timeline_entry(self.read, event=digest)
        if record is None:
            return digest
        return f"{self.formatter.t(record.vi, record.en)} ({self.formatter.timestamp(record.rx)})"

    def form_background_context(self, task: Task) -> dict[str, Any]:
        """Return the background information shown above a task's form."""
        if self.cycle is None:
            return {}
        if task.event_name in _PLEDGE_EVENTS:
            return {"pledge": find_pledge(self.read, self.cycle)}
        if contested := self._contested_criterion(task):
            unit, criterion = contested
            lines = read_unit_scores(self.read, self.cycle, unit).criteria
            rulebook = self.ledger.frame(self._subject).rulebook
            line = rulebook.scoring.lines.get(criterion) if rulebook is not None else None
            return {
                "score": next((score for score in lines if score.criterion == criterion), None),
                "maximum": str(line.maximum) if line is not None else None,
            }
        match task.offer.data:
            case b.ScoresAccepted(ranking=version) | b.RankingApproved(ranking=version):
                return {"ranking": find_ranking(self.read, self.cycle, version)}
            case b.ConferenceOpened(conference=name):
                return {"convened": self.read.first(conferences, cycle=self.cycle, conference=name)}
            case _:
                pass
        if task.event_name == b.HandsRecorded.word():
            rulebook = self.ledger.frame(self._subject).rulebook
            return {
                "most": self.max_choices(task),
                "self_vote": rulebook and rulebook.voting.self_vote,
            }
        context: dict[str, Any] = {"most": self.max_choices(task)}
        if task.event_name == c.CommendationProposed.word():
            frame = self.ledger.frame(self._subject)
            regulation = regulation_in_force(self.ledger.registry(frame.authority), frame)
            titles = regulation.titles if regulation else ()
            context["recipients"] = {
                title.code: [holder for holder in get_args(Holder) if title.may_be_held_by(holder)]
                for title in titles
            }
        return context

    def _contested_criterion(self, task: Task) -> tuple[str, str] | None:
        """Return the unit and scoring criterion that a score protest, or the answer to one, is about."""
        match upcast(task.offer.data):
            case ScoreProtestedV3(unit=unit, criterion=criterion):
                return unit, criterion
            case ProtestResolvedV2(unit=unit, protest=name) if self.cycle:
                row = find_protest(self.read, self.cycle, unit, name)
                return (unit, row["criterion"]) if row and row["criterion"] else None
            case _:
                return None

    def option_lookup_for_task(self, task: Task) -> Callable[[str], Mapping[str, str]]:
        """
        Return a function that looks up the options for each kind of choice in a task's form.

        The options are those of :meth:`options`, except that a commendation's form lists only the titles allowed
        for it, and a vote on a deputy lists no unit that holds a seat in that year.
        """
        data = task.offer.data
        if isinstance(data, b.BallotOpened) and data.about == "deputy" and data.for_year:
            cycle = f"{parse_subject(self._subject).cluster_path}/{data.for_year}"
            holders = {seat.holder for seat in self.ledger.seats(cycle, self.naming_day)}
            barred = holders.difference(data.nominees)
            free = {code: name for code, name in self.units.items() if code not in barred}
            return lambda kind: free if kind == "unit" else self.options(kind)
        commendation = event_field(task.offer.data, "commendation")
        if commendation is None:
            return self.options
        allowed = self.ledger.commendation_titles(self._subject, commendation)
        titles = {code: name for code, name in self.titles.items() if code in allowed}
        return lambda kind: titles if kind == "title" else self.options(kind)

    def max_choices(self, task: Task) -> int | None:
        """
        Return how many nominees a voter may choose in a task's ballot.

        Return ``None`` if voters answer separately for each nominee.
        """
        name = event_field(task.offer.data, "ballot")
        opened = list_ballots(self.read, self.cycle) if self.cycle and name else []
        about = next((item for item in opened if item.ballot == name), None)
        if about is None:
            return None
        # A ballot keeps the rulebook under which it was opened.
        rulebook = find_rulebook(self.read, self._subject, about.rulebook)
        if rulebook is None:
            return None
        questions = rulebook.rules.voting.questions
        by_names = any(item.about == about.about and item.form == "choose" for item in questions)
        return about.places if by_names else None


def task_title(task: Task, names: DisplayNames) -> str:
    """Return a task's display title, which names the action and what it applies to."""
    if task.original is not None:
        kind, t = task.original.data, names.formatter.t
        label = t(*correction_task_label(task))
        if not task.is_correction and kind.word() in FINAL_RESULTS:
            return label
        return f"{label}: {t(event_name(kind.TYPE, 'vi'), event_name(kind.TYPE, 'en'))}"
    language = "en" if names.formatter.english else "vi"
    data = task.offer.data
    action = instruction(data.TYPE, language)
    if (
        task.event_name in RESUBMISSION_TITLES
        and position_of_replaced_submission(names.read, task) is not None
    ):
        action = RESUBMISSION_TITLES[task.event_name][names.formatter.english]
    if filling := _action_on_vacated_seat(task, names):
        action = filling.en if language == "en" else filling.vi
    if language == "vi":
        action = names.formatter.terms.say(action)
    parts = (
        _title_text_for_field(task, names, member)
        for member in _DISTINGUISHING_FIELDS
        if member not in task.offer.asked
    )
    details = ", ".join(part for part in parts if part)
    if isinstance(data, CycleOpened):
        # Name the year being opened, because the page belongs to a different year.
        details = names.formatter.year_span(task.offer.subject)
    if isinstance(data, b.MinutesIssued | b.ConferenceClosed | b.ConferenceTakenOver):
        details = _by_election_meeting(task.offer.subject, data.conference, names)
    return f"{action[:1].upper()}{action[1:]}" + (f": {details}" if details else "")


def _by_election_meeting(cycle: str, name: str, names: DisplayNames) -> str:
    """Return the words that tell a by-election's meeting from the year-end conference, which needs none."""
    if read_meeting_kinds(names.read, cycle).get(name) != "by-election":
        return ""
    meeting = next(one for one in list_conferences(names.read, cycle) if one.conference == name)
    day = names.formatter.format_date(meeting.sitting_starts)
    return names.formatter.t(f"bầu bổ sung ngày {day}", f"the by-election of {day}")


def _action_on_vacated_seat(task: Task, names: DisplayNames) -> Bilingual | None:
    """Return the name of a task that fills a vacated seat."""
    cycle = task.offer.subject
    match task.offer.data:
        case b.OfficerCarriedOver(office=office):
            wanted: str = office
            action = Bilingual("cử đơn vị thay", "appoint a successor")
        case b.BallotOpened(about=about, for_year=year) if year == parse_subject(cycle).year:
            wanted = about
            action = Bilingual("tổ chức bầu bổ sung", "hold a by-election")
        case _:
            return None
    seats = names.ledger.seats(cycle, names.naming_day)
    return action if any(seat.office == wanted and seat.is_vacated for seat in seats) else None


def _title_text_for_field(task: Task, names: DisplayNames, member: str) -> str | None:
    """
    Return the text that one event field adds to a task's title.

    Return ``None`` if the field only names the submitter, and so adds nothing.
    """
    code = event_field(task.offer.data, member)
    if member in {"year", "for_year"} and code is not None:
        return names.year_name(task, code)
    if not isinstance(code, str) or code == (task.represented or task.source.rpartition("/")[2]):
        return None
    if member in {"kind", "mode"}:
        return names.label(field_words(task.event_name, (member,)).codes, code)
    if member == "period":
        return names.formatter.terms.period(code)
    if member == "inspection":
        return names.inspections.get((code, event_field(task.offer.data, "shortcoming", "")))
    if member == "commendation":
        commendation = names.commendations.get(code)
        return commendation.name_vi if commendation else None
    if member == "adjustment":
        return names.describe_adjustment(event_field(task.offer.data, "unit", ""), code)
    if member == "event":
        return names.describe_event(code)
    if member == "ballot":
        # A ballot that is not open yet is identified by its ``about`` field instead.
        return names.ballots.get(code)
    display_name = names.options("about").get(code) or names.options(member).get(code)
    # A new object has no name yet, and its code would mean nothing to the user.
    return display_name or (None if member == ABOUT[task.offer.data.TYPE].creates else code)


def _collect_strings(value: Any) -> set[str]:
    if isinstance(value, str):
        return {value}
    if isinstance(value, dict):
        return {*value, *(text for item in value.values() for text in _collect_strings(item))}
    return (
        {text for item in value for text in _collect_strings(item)}
        if isinstance(value, list)
        else set()
    )
