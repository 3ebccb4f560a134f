"""
Rules for correcting and withdrawing registry events without invalidating a published ranking.

They are not in the topics, because every service keeps the registry and so ``thidua.deciding`` undoes its events.
"""

from collections.abc import Callable, Iterator
from typing import Final, cast

from services.units.domain.event_context import RegistryContext
from services.units.domain.rulebook.regulation import ranking_inputs
from services.units.domain.takedowns import check_position_kept
from thidua.contracts import EventData
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding import Judgement, Recorded, Refused, View, state_fault
from thidua.deciding.evolve import evolve_registry
from thidua.deciding.registry import (
    Frame,
    Registry,
    members_in_cycle_year,
    regulation_in_force,
    roles_held,
)
from thidua.deciding.registry_items import (
    latest_membership,
    registry_without_event,
    units_in_restructuring,
)
from thidua.deciding.rule_versions import (
    AGREED_SCORES_STAY_ALLOWED_SINCE,
    MEMBERS_CHANGED_AFTER_RANKING_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.corrections import check_publisher_may_withdraw, unknown_item_refusal
lazy from services.units.domain.state import Cycle

_FIRST_YEAR: Final = 1990
"""The earliest year that an event can name. A view cannot list cycles, so they are looked up by year."""


def judge_withdrawal(
    data: u.RegistryEventWithdrawn, context: RegistryContext, view: View[Cycle]
) -> Judgement:
    """
    Validate the withdrawal of a registry event.

    The event must be in force, and nothing else in the registry or in a cycle may depend on it.
    """
    item, registry = cast("EventData", withdrawn_event_data(data)), context.registry
    roles = roles_held(context.event.source, registry, None, None, context.day)
    if refusal := check_publisher_may_withdraw(context.event, item, roles):
        return refusal
    if isinstance(item, u.TextWithheld) and (refusal := check_position_kept(item, context)):
        return refusal
    after = registry_without_event(registry, item)
    if after is None:
        return unknown_item_refusal(item)
    if isinstance(item, u.UnitRenamedV2) and item.valid_from == after.units[item.unit].valid_from:
        return state_fault(Phrase.RENAMED_ON_FIRST_DAY, Phrase.CORRECTION_INSTEAD)
    dependant = next(_describe_dependants(item, after, context, view), None)
    if dependant is not None:
        return state_fault(dependant, Phrase.UNDONE_BY_AUTHORITY)
    return check_published_rankings_unaffected(item, context, view) or Recorded()


def judge_correction(
    data: EventData,
    context: RegistryContext,
    view: View[Cycle],
    ordinary_rule: Callable[[RegistryContext], Judgement],
) -> Judgement:
    """
    Validate a registry correction like a new event, as if the event that it corrects had not been recorded.

    *ordinary_rule* is the validation function for the event's type.
    """
    registry = context.registry
    rest = registry_without_event(registry, data)
    if rest is None:
        return unknown_item_refusal(data)
    registries = tuple(rest if other is registry else other for other in context.all)
    judgement = ordinary_rule(context._replace(registry=rest, all=registries))
    if isinstance(judgement, Refused):
        return judgement
    return (
        _check_start_date(data, registry)
        or check_published_rankings_unaffected(data, context, view)
        or judgement
    )


def check_published_rankings_unaffected(
    item: EventData, context: RegistryContext, view: View[Cycle]
) -> Refused | None:
    """
    Refuse a registry change that would alter the members or the rules on which a published ranking is based.

    From judge version 4, a change of members is accepted and marks the ranking as outdated.
    """
    if context.version >= MEMBERS_CHANGED_AFTER_RANKING_SINCE and not isinstance(
        item, u.RegulationIssuedV4
    ):
        return None
    before = context.registry
    after = evolve_registry(before, context.event)
    if isinstance(item, u.RegulationIssuedV4):
        if refusal := _check_agreed_scores_stay_allowed(after, item.year, context):
            return refusal
        changed = _cycles_with_changed_rules(before, after, item.year)
        ranked = (frame for frame in changed if view.cycle(frame.subject).scoring_closed)
    else:
        frames = (
            _empty_cycle_state(before, cluster, year)
            for cluster in clusters_with_changed_membership(before, after)
            for year in _possible_cycle_years(context)
        )
        ranked = (
            frame
            for frame in frames
            if _membership_change_contradicts_ranking(after, frame, context, view)
        )
    frame = next(ranked, None)
    if frame is None:
        return None
    return state_fault(Phrase.RANKING_OF(frame.subject), Phrase.SCORING_REOPENED_FIRST)


def _check_agreed_scores_stay_allowed(
    after: Registry, year: int, context: RegistryContext
) -> Refused | None:
    """Refuse a regulation that ends agreed scores while a cluster has some, because they would still rank."""
    if context.version < AGREED_SCORES_STAY_ALLOWED_SINCE:
        return None
    for cluster in sorted(after.clusters):
        frame = _empty_cycle_state(after, cluster, year)
        old, new = (regulation_in_force(one, frame) for one in (context.registry, after))
        if old is not None and old.agreed_scores and new is not None and not new.agreed_scores:
            cycle = context.view.cycle(frame.subject)
            if any(map(cycle.has_agreed_scores, cycle.checks)):
                return state_fault(
                    Phrase.HAS_AGREED_SCORES(frame.subject), Phrase.AGREED_SCORES_WITHDRAWN_FIRST
                )
    return None


def _cycles_with_changed_rules(before: Registry, after: Registry, year: int) -> Iterator[Frame]:
    """Yield the cycles of *year* whose rules for the ranking differ between two registries."""
    groups = (*before.group_regulations.values(), *after.group_regulations.values())
    grouped = {cluster for rules in groups if rules.year == year for cluster in rules.clusters}
    # All other clusters have the general regulation, so one comparison serves for them.
    is_general_changed = _ranking_rules_differ(before, after, _empty_cycle_state(before, "", year))
    for cluster in sorted(before.clusters):
        frame = _empty_cycle_state(before, cluster, year)
        if (
            _ranking_rules_differ(before, after, frame)
            if cluster in grouped
            else is_general_changed
        ):
            yield frame


def _ranking_rules_differ(before: Registry, after: Registry, frame: Frame) -> bool:
    old, new = regulation_in_force(before, frame), regulation_in_force(after, frame)
    return (old and ranking_inputs(old)) != (new and ranking_inputs(new))


def _membership_change_contradicts_ranking(
    after: Registry, frame: Frame, context: RegistryContext, view: View[Cycle]
) -> bool:
    """
    Return whether a membership change would make the cluster's members differ from its published ranking.

    That is the case if it removes a ranked member or adds an unranked one.
    """
    old, new = (
        set(members_in_cycle_year(registry, frame, context.day, context.version))
        for registry in (context.registry, after)
    )
    if old == new:
        return False
    cycle = view.cycle(frame.subject)
    if not cycle.scoring_closed or cycle.ranking is None:
        return False
    listed = {*(row.unit for row in cycle.ranking.rows), *cycle.ranking.left_out}
    return bool((old - new) & listed or new - old - listed)


def clusters_with_changed_membership(before: Registry, after: Registry) -> list[str]:
    """Return the clusters whose memberships, member units or organisation differ between two registries."""
    # This runs for every registry event and offer. Containers compare their items by identity first, which
    # saves comparing or hashing the fields of a thousand unchanged units and memberships.
    memberships = set()
    if before.memberships != after.memberships:
        memberships = set(before.memberships).symmetric_difference(after.memberships)
    if before.units != after.units:
        kept = after.units.items()
        units = {item[0] for item in before.units.items() if item not in kept}
        memberships |= {m for m in before.memberships if m.unit in units}
    organised = set()
    if before.organisations != after.organisations:
        organised = {
            key[0]
            for key in (*before.organisations, *after.organisations)
            if before.organisations.get(key) != after.organisations.get(key)
        }
    return sorted(organised | {m.cluster for m in memberships})


def _describe_dependants(
    item: EventData, after: Registry, context: RegistryContext, view: View[Cycle]
) -> Iterator[str]:
    """
    Describe each piece of data that depends on the registry event *item*.

    Any such dependency prevents the event from being withdrawn.
    """
    match item:
        case u.UnitRegisteredV2(unit=code):
            yield from _describe_records_depending_on_unit(code, context.registry)
            yield from (
                Phrase.HAS_SECOND_AUTHORITY(code, other.authority)
                for other in context.all
                if code in other.referenced
            )
        case u.ClusterFormed(cluster=code):
            yield from (
                Phrase.HAS_MEMBERSHIP(m.unit, code) for m in after.memberships if m.cluster == code
            )
            yield from (
                Phrase.HAS_ORGANISATION(code, year)
                for of, year in after.organisations
                if of == code
            )
            groups = after.group_regulations.values()
            yield from (
                Phrase.HAS_REGULATION(code, rules.year)
                for rules in groups
                if code in rules.clusters
            )
            subjects = (
                _empty_cycle_state(after, code, year).subject
                for year in _possible_cycle_years(context)
            )
            yield from (
                Phrase.CYCLE_IS_OPENED(name) for name in subjects if view.cycle(name).frame.opened
            )
        case u.RegulationIssuedV4(year=year):
            for cluster in sorted(after.clusters):
                frame = _empty_cycle_state(after, cluster, year)
                if regulation_in_force(after, frame) is None:
                    cycle = view.cycle(frame.subject)
                    if cycle.participations or cycle.frame.rulebook is not None:
                        yield Phrase.CYCLE_NEEDS_REGULATION(frame.subject)
        case _:
            return


def _describe_records_depending_on_unit(code: str, registry: Registry) -> Iterator[str]:
    yield from (
        Phrase.HAS_MEMBERSHIP(code, m.cluster) for m in registry.memberships if m.unit == code
    )
    if any(code in units_in_restructuring(change) for change in registry.restructurings):
        yield Phrase.HAS_RESTRUCTURING(code)
    keys = registry.keys.values()
    if any((key.owner, key.status) == (f"/units/{code}", "active") for key in keys):
        yield Phrase.HAS_ACTIVE_KEY(code)
    one_time_keys = (invitation.key for invitation in registry.invitations.values())
    if any((key.owner, key.status) == (f"/units/{code}", "active") for key in one_time_keys):
        yield Phrase.HAS_OPEN_INVITATION(code)
    if any(unit == code for unit, _ in registry.delegates):
        yield Phrase.HAS_DELEGATE(code)
    yield from (
        Phrase.IMPORTED_AWARD(code, year)
        for unit, year, _ in sorted(registry.imported_awards)
        if unit == code
    )
    yield from (
        Phrase.HONOURS(code, each.year) for each in registry.honours_in_force() if each.unit == code
    )
    yield from (
        Phrase.HONOUR_RULES(code, year)
        for unit, year in sorted(registry.honour_rules)
        if unit == code
    )
    if code in registry.direct:
        yield Phrase.HAS_REDIS_ACCESS(code)


def _check_start_date(data: EventData, registry: Registry) -> Refused | None:
    """Refuse to move the start date of a unit or membership past an event recorded for it, such as a renaming."""
    match data:
        case u.UnitRegisteredV2(unit=code):
            days = [
                *(name.valid_from for name in registry.units[code].names[1:]),
                *(m.valid_from for m in registry.memberships if m.unit == code),
                *(
                    change.on
                    for change in registry.restructurings
                    if code in units_in_restructuring(change)
                ),
            ]
        case u.MembershipStarted():
            latest = latest_membership(registry, data.cluster, data.unit)
            days = [] if latest is None or latest.last_day is None else [latest.last_day]
        case _:
            return None
    if not days or data.valid_from <= min(days):
        return None
    facts = {"given": str(data.valid_from), "expected": Phrase.UNTIL_DAY(min(days))}
    return Refused(Code.DATE_INVALID, facts)


def _empty_cycle_state(registry: Registry, cluster: str, year: int) -> Frame:
    return Frame(f"{registry.authority}/{cluster}/{year}")


def _possible_cycle_years(context: RegistryContext) -> range:
    return range(_FIRST_YEAR, context.day.year + 2)
