"""Rules for what the authority sets each year: holidays, base salary, regulation and required dossier documents."""

from collections.abc import Iterator
from datetime import date, timedelta
from decimal import Decimal
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    RegistryContext,
    build_action_with_editable_fields,
    check_publisher,
    first_duplicate,
)
from services.units.domain.topic import RegistryTopic, Topic
from thidua.contracts import EventData
from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.contracts.rulebook import Council, Deadlines, TitleV3, WorkingDays
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import Frame, Registry, cycle_date_range, regulation_in_force
from thidua.deciding.rule_versions import (
    DEADLINES_FOLLOW_SCHOOL_YEAR_SINCE,
    REGULATION_AMENDED_AFTER_RANKING_SINCE,
    REGULATION_PER_CLUSTER_GROUP_SINCE,
    REPORT_DEADLINE_IN_ITS_YEAR_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.topic import only_generated
from thidua_server.rules.working_days import is_weekend

_MORE_THAN_HALF: Final = Share(num=1, den=2, op="more-than")
_MINIMAL_REGULATION: Final = {
    "basis": TEXT,
    "deadlines": Deadlines(),
    "titles": (TitleV3(code="1", name_vi=TEXT, name_en=TEXT, kind="title", multiple=Decimal(0)),),
    "working_days": WorkingDays(
        return_within=0, complete_within=0, appraise_within=0, decide_within=0, notify_within=0
    ),
    "council": Council(members=1, quorum=_MORE_THAN_HALF, threshold=_MORE_THAN_HALF),
    "acting": "elected",
    "suspended": "not-considered",
    "reward_step": 1,
    "late": "record",
    "agreed_scores": True,
}
"""Fields of the minimal valid regulation, used to prefill the form for an authority that has never had one."""


def decide_calendar_published(data: u.CalendarPublishedV2, context: RegistryContext) -> Judgement:
    """Validate a year's holidays and working weekend days; a later calendar replaces the earlier one."""
    registry = context.registry
    current = registry.calendars.get(data.year), registry.worked.get(data.year)
    if current == (frozenset(data.holidays), frozenset(data.worked)):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.CALENDAR_OF_YEAR(data.year)})
    for day in data.holidays:
        if day.year != data.year:
            return Refused(
                Code.DATE_INVALID, {"given": str(day), "expected": Phrase.DAY_OF_YEAR(data.year)}
            )
    if twice := first_duplicate(data.holidays):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_HOLIDAY, "given": str(twice)})
    return _check_working_weekends(data) or Recorded()


def _check_working_weekends(data: u.CalendarPublishedV2) -> Refused | None:
    for day in data.worked:
        if not is_weekend(day) or abs(day.year - data.year) > 1:
            expected = Phrase.WEEKEND_DAY_AROUND_YEAR(data.year)
            return Refused(Code.DATE_INVALID, {"given": str(day), "expected": expected})
    if twice := first_duplicate(data.worked):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_WORKED_DAY, "given": str(twice)})
    if both := sorted(set(data.worked) & set(data.holidays)):
        return Refused(Code.OVERLAP, {"what": Phrase.HOLIDAY, "given": str(both[0])})
    return None


def decide_base_salary_set(data: u.BaseSalarySet, context: RegistryContext) -> Judgement:
    """Validate the base salary from a given date; a different amount for the same date is a correction."""
    if (data.valid_from, data.amount) in context.registry.salaries:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.BASE_SALARY_FROM(data.valid_from)})
    return Recorded()


def decide_regulation_issued(data: u.RegulationIssuedV4, context: RegistryContext) -> Judgement:
    """
    Validate the regulation that the authority issues for a year.

    Once a ranking exists, the parts of the regulation on which the ranking depends cannot be amended.
    """
    registry = context.registry
    before = _amended_regulation(data, registry)
    if before == data:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.REGULATION_OF_YEAR(data.year)})
    if error := _find_regulation_error(data) or _find_deadline_error(data, context):
        return Refused(Code.RULEBOOK_INVALID, {"fault": error})
    if context.version >= REGULATION_PER_CLUSTER_GROUP_SINCE:
        # From this version, the judge protects the rankings of exactly those clusters whose rules change.
        return _check_cluster_group(data, registry) or Recorded()
    # Judge version 1 refused every amendment after a ranking, although laws also change late in the year.
    ranking_unaffected = (
        context.version >= REGULATION_AMENDED_AFTER_RANKING_SINCE
        and before is not None
        and ranking_inputs(before) == ranking_inputs(data)
    )
    needed = (
        Phrase.NO_RANKING_OF_THE_YEAR
        if context.version < REGULATION_AMENDED_AFTER_RANKING_SINCE
        else Phrase.RANKED_RULES_KEPT
    )
    if ranking_unaffected:
        return Recorded()
    for cluster in sorted(context.registry.clusters):
        subject = f"{context.registry.authority}/{cluster}/{data.year}"
        if context.view.cycle(subject).ranking is not None:
            return state_fault(Phrase.RANKING_OF(subject), needed)
    return Recorded()


def decide_deadline_extended(data: u.DeadlineExtended, context: CycleContext) -> Judgement:
    """
    Validate the extension of one deadline for one cycle.

    The new date cannot be earlier than the regulation's, and that date itself cancels the extension. Report
    deadlines cannot be extended once scoring is closed, because points for punctuality depend on them.
    """
    if refusal := check_publisher(context, data):
        return refusal
    frame = context.frame
    regulation = regulation_in_force(context.registry, Frame(frame.subject))
    deadline = None if regulation is None else getattr(regulation.deadlines, data.deadline)
    if deadline is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.DEADLINE, "given": data.deadline})
    if data.last_day == frame.extensions.get(data.deadline, deadline.last_day):
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    latest = date(frame.year + 2, 12, 31)
    if not deadline.last_day <= data.last_day <= latest:
        is_early = data.last_day < deadline.last_day
        expected = Phrase.FROM_DAY(deadline.last_day) if is_early else Phrase.UNTIL_DAY(latest)
        return Refused(Code.DATE_INVALID, {"given": str(data.last_day), "expected": expected})
    if context.cycle.scoring_closed and data.deadline in {"half_year_report", "yearly_report"}:
        return state_fault(Phrase.SCORING_CLOSED, Phrase.SCORING_OPEN)
    if data.last_day == deadline.last_day and context.version >= u.ExtensionCancelled.SINCE:
        cancelled = u.ExtensionCancelled(deadline=data.deadline)
        return Recorded(follows=(DerivedEvent(cancelled, frame.subject),))
    return Recorded()


def decide_dossier_requirements_set(
    data: u.DossierRequirementsSet, context: RegistryContext
) -> Judgement:
    """
    Validate the list of documents that an award dossier must contain.

    Each kind of document appears once, and only for titles in the year's regulation. The authority uses the
    list to send back incomplete dossiers; submitting one is not refused.
    """
    if context.registry.papers.get(data.year) == data:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.DOSSIER_PAPERS_OF_YEAR(data.year)})
    if twice := first_duplicate(tuple(paper.kind for paper in data.papers)):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_PAPER, "given": twice})
    known = {title.code for title in context.registry.titles(data.year)}
    for paper in data.papers:
        if unknown := sorted(set(paper.titles) - known):
            return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.TITLE, "given": unknown[0]})
    return Recorded()


def ranking_inputs(data: u.RegulationIssuedV4) -> tuple[object, ...]:
    """Return the parts of a regulation on which the year's ranking, eligibility and ballots depend."""
    due = data.deadlines
    titles = tuple(
        (title.code, title.kind, title.state_level, title.excludes) for title in data.titles
    )
    return titles, data.suspended, due.registration, due.half_year_report, due.yearly_report


def _find_regulation_error(data: u.RegulationIssuedV4) -> str | None:
    codes = tuple(title.code for title in data.titles)
    if twice := first_duplicate(codes):
        return Phrase.TITLE_STANDS_TWICE(twice)
    for title in data.titles:
        if unknown := sorted(set(title.excludes) - set(codes)):
            return Phrase.TITLE_EXCLUDES_UNKNOWN(title.code, unknown[0])
        if title.multiple < 0:
            return Phrase.TITLE_MULTIPLE_BELOW_ZERO(title.code)
    for name in ("quorum", "threshold"):
        share = getattr(data.council, name)
        if share.needed(data.council.members) > data.council.members:
            return Phrase[f"COUNCIL_{name.upper()}_TOO_HIGH"]
    if bool(data.clusters) == (data.group is None):
        return Phrase.GROUP_NEEDS_CLUSTERS
    return None


def _check_cluster_group(data: u.RegulationIssuedV4, registry: Registry) -> Refused | None:
    """
    Check the group of clusters to which a regulation applies.

    The regulation is refused if a cluster is unknown or already has a group regulation for the year.
    """
    if unknown := [cluster for cluster in data.clusters if cluster not in registry.clusters]:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.CLUSTER, "given": unknown[0]})
    grouped = (
        cluster
        for other in registry.group_regulations.values()
        if other.year == data.year and other.group != data.group
        for cluster in other.clusters
    )
    if twice := first_duplicate((*data.clusters, *grouped)):
        return Refused(Code.OVERLAP, {"what": Phrase.ANOTHER_GROUP, "given": twice})
    return None


def _find_deadline_error(data: u.RegulationIssuedV4, context: RegistryContext) -> str | None:
    last_year = data.year + 1
    if context.version >= DEADLINES_FOLLOW_SCHOOL_YEAR_SINCE:
        # A deadline may fall in the calendar year after the cycle ends, and a school year ends a year later.
        registry = context.registry
        clusters = data.clusters or registry.clusters
        if any(registry.organised(code, data.year).first_month > 1 for code in clusters):
            last_year += 1
    for name, deadline in data.deadlines:
        if deadline is None:
            continue
        if not data.year - 1 <= deadline.date.year <= last_year:
            return Phrase.DEADLINE_OUTSIDE_YEAR(name, deadline.date, data.year)
        if deadline.counts == "sent" and name in {
            "registration",
            "half_year_report",
            "yearly_report",
        }:
            return Phrase.DEADLINE_WITHOUT_ATTESTATION(name)
    return _find_report_due_before_year(data, context)


def _find_report_due_before_year(
    data: u.RegulationIssuedV4, context: RegistryContext
) -> str | None:
    """Name a report's new deadline that passes before the year of any of the regulation's clusters has begun."""
    if context.version < REPORT_DEADLINE_IN_ITS_YEAR_SINCE:
        return None
    # The context of a correction lacks the corrected regulation.
    registry = context.view.registry(context.event.subject)
    frames = (
        Frame(f"{registry.authority}/{cluster}/{data.year}")
        for cluster in data.clusters or registry.clusters
    )
    first_days = (cycle_date_range(registry, frame)[0] for frame in frames)
    first_day = min(first_days, default=date(data.year, 1, 1))
    before = _amended_regulation(data, registry)
    # A published ranking fixes its deadlines, and the rest of its regulation must stay open to amendments.
    kept = dict(before.deadlines) if before else {}
    for name, deadline in data.deadlines:
        is_new = name in {"half_year_report", "yearly_report"} and deadline != kept.get(name)
        if is_new and deadline is not None and deadline.last_day < first_day:
            return Phrase.DEADLINE_BEFORE_YEAR(name, deadline.date, data.year)
    return None


def _amended_regulation(
    data: u.RegulationIssuedV4, registry: Registry
) -> u.RegulationIssuedV4 | None:
    if data.group is None:
        return registry.regulations.get(data.year)
    return registry.group_regulations.get((data.year, data.group))


def available_yearly_rule_actions(context: RegistryContext) -> Iterator[Offer]:
    """
    Yield the actions that set the holiday calendar, regulation, required dossier documents and base salary.

    Those that the current year still lacks are required tasks.
    """
    registry, today = context.registry, context.day
    for year in (today.year, today.year + 1):
        holidays = () if registry.calendars.get(year) else (date(year, 1, 1),)
        calendar = u.CalendarPublishedV2(year=year, holidays=holidays)
        current = year == today.year
        yield build_action_with_editable_fields(
            calendar, context, "year", is_required=current and year not in registry.calendars
        )
        for regulation in _regulation_drafts(context, year):
            missing = current and _lacks_regulation(registry, year)
            yield build_action_with_editable_fields(
                regulation, context, "year", is_required=missing
            )
        for group in registry.group_regulations.values():
            if group.year == year:
                yield build_action_with_editable_fields(
                    group.model_copy(update={"basis": TEXT}), context, "year", "group"
                )
    # A year's awards are decided in the following year.
    for year in sorted({*registry.regulations, *(year for year, _ in registry.group_regulations)}):
        if year >= today.year - 1:
            yield from _available_dossier_requirement_actions(context, year)
    salary = u.BaseSalarySet(amount=1, valid_from=today, basis=TEXT)
    yield build_action_with_editable_fields(salary, context, is_required=not registry.salaries)


def _lacks_regulation(registry: Registry, year: int) -> bool:
    """Return whether the authority still needs a general regulation for *year*, because some cluster has no group regulation."""
    groups = [rules for rules in registry.group_regulations.values() if rules.year == year]
    covered = {cluster for rules in groups for cluster in rules.clusters}
    return year not in registry.regulations and not (groups and covered >= registry.clusters.keys())


def _regulation_drafts(context: RegistryContext, year: int) -> Iterator[u.RegulationIssuedV4]:
    """Yield draft regulations for *year*, each copied from the current regulation, last year's, or a minimal one."""
    regulations = context.registry.regulations
    if (current := regulations.get(year)) is not None:
        yield current.model_copy(update={"basis": TEXT})
    if (before := regulations.get(year - 1)) is not None:
        deadlines = {
            name: None
            if deadline is None
            else deadline.model_copy(update={"date": _same_date_next_year(deadline.date)})
            for name, deadline in before.deadlines
        }
        # A regulation from before judge version 3 refuses late submissions without anyone having chosen that,
        # and one from before version 4 refuses agreed scores.
        late = before.late if "late" in before.model_fields_set else "record"
        agreed = before.agreed_scores or "agreed_scores" not in before.model_fields_set
        moved = before.deadlines.model_copy(update=deadlines)
        yield before.model_copy(
            update={"year": year, "deadlines": moved, "late": late, "agreed_scores": agreed}
        )
    yield u.RegulationIssuedV4.model_validate({**_MINIMAL_REGULATION, "year": year})


def _available_dossier_requirement_actions(context: RegistryContext, year: int) -> Iterator[Offer]:
    """
    Yield the actions that set which documents an award dossier must contain.

    Each is prefilled with the current list, last year's list, or a single document.
    """
    requirements = context.registry.papers
    default_paper = u.RequiredPaper(kind="to-trinh", name_vi=TEXT)
    for papers in (
        *(requirements[at].papers for at in (year, year - 1) if at in requirements),
        (default_paper,),
    ):
        yield build_action_with_editable_fields(
            u.DossierRequirementsSet(year=year, basis=TEXT, papers=papers), context, "year"
        )


def _same_date_next_year(day: date) -> date:
    leap = (day.month, day.day) == (2, 29)
    return date(day.year + 1, day.month, 28 if leap else day.day)


def _available_extension_actions(context: CycleContext) -> Iterator[Offer]:
    """Yield the actions that extend a deadline, each prefilled with one more day; the user can change the date."""
    regulation = regulation_in_force(context.registry, context.frame)
    if regulation is None:
        return
    for name, deadline in regulation.deadlines:
        if deadline is not None:
            fields = {"deadline": name, "last_day": deadline.last_day + timedelta(days=1)}
            extended = u.DeadlineExtended.model_validate({**fields, "reason": TEXT})
            yield Offer(
                extended,
                context.frame.subject,
                frozenset({*fields, "reason", "basis"}),
            )


TOPIC: Final[RegistryTopic[EventData]] = RegistryTopic[EventData](
    rules={
        u.CalendarPublishedV2: decide_calendar_published,
        u.BaseSalarySet: decide_base_salary_set,
        u.RegulationIssuedV4: decide_regulation_issued,
        u.DossierRequirementsSet: decide_dossier_requirements_set,
    }
)
EXTENSIONS: Final[Topic[EventData]] = Topic[EventData](
    rules={u.DeadlineExtended: decide_deadline_extended, **only_generated(u.ExtensionCancelled)},
    authority_actions=_available_extension_actions,
)
