"""Functions that undo a registry event, by removing the withdrawn or corrected item from an authority's registry."""

from functools import reduce

from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields
from thidua.deciding.frozen import omit, replace
lazy from thidua.contracts import EventData
lazy from thidua.deciding.registry import Membership, Registry, Restructuring


def registry_without_event(registry: Registry, item: EventData) -> Registry | None:  # noqa: C901, PLR0911, PLR0912 - a flat dispatch
    """
    Return a copy of *registry* with the recorded event *item* undone, or ``None`` if no such event is in force.

    Only the fields that identify *item* are read.
    """
    match item:
        case u.AuthorityEstablished(authority=code) if code in registry.authorities:
            return replace(registry, authorities=omit(registry.authorities, code))
        case u.CalendarPublishedV2(year=year) if year in registry.calendars:
            calendars, worked = omit(registry.calendars, year), omit(registry.worked, year)
            return replace(registry, calendars=calendars, worked=worked)
        case u.BaseSalarySet(valid_from=day) if day in dict(registry.salaries):
            return replace(registry, salaries=tuple(omit(dict(registry.salaries), day).items()))
        case u.RegulationIssuedV4(year=year, group=None) if year in registry.regulations:
            return replace(registry, regulations=omit(registry.regulations, year))
        case u.RegulationIssuedV4(year=year, group=str(group)) if (
            year,
            group,
        ) in registry.group_regulations:
            groups = omit(registry.group_regulations, (year, group))
            return replace(registry, group_regulations=groups)
        case u.DossierRequirementsSet(year=year) if year in registry.papers:
            return replace(registry, papers=omit(registry.papers, year))
        case p.MovementApproved(year=year) if year in registry.movements:
            return replace(registry, movements=omit(registry.movements, year))
        case u.UnitRegisteredV2(unit=code) if code in registry.units:
            units, letterheads = omit(registry.units, code), registry.letterheads - {code}
            return replace(registry, units=units, letterheads=letterheads)
        case u.UnitRenamedV2() if item.unit in registry.units:
            return _undo_unit_renaming(registry, item)
        case u.AwardImportedV2() if (
            award := (item.unit, item.year, item.reference)
        ) in registry.imported_awards:
            return replace(registry, imported_awards=registry.imported_awards - {award})
        case u.HonourRulesSetV2(unit=code, year=year) if (code, year) in registry.honour_rules:
            return replace(registry, honour_rules=omit(registry.honour_rules, (code, year)))
        case u.HonoursDecidedV2(unit=code, year=year, part=None) if (
            code,
            year,
        ) in registry.honours:
            return replace(registry, honours=omit(registry.honours, (code, year)))
        case u.HonoursDecidedV2(unit=code, year=year, part=int(part)) if (
            further := (code, year, part)
        ) in registry.further_honours:
            return replace(registry, further_honours=omit(registry.further_honours, further))
        case u.TextWithheld(position=position) if position in registry.withheld_entries:
            return replace(registry, withheld_entries=registry.withheld_entries - {position})
        case u.FileTakenDown(file=sha256) if sha256 in registry.files_taken_down:
            return replace(registry, files_taken_down=registry.files_taken_down - {sha256})
        case u.LetterheadSet(unit=code) if code in registry.letterheads:
            return replace(registry, letterheads=registry.letterheads - {code})
        case u.RecordingOfficeNamed() if registry.offices:
            return replace(registry, offices=registry.offices[:-1])
        case u.UnitMerged() | u.UnitSplit() | u.UnitDissolved():
            return _undo_restructuring(registry, item)
        case u.DelegateAppointed(unit=code, delegate=name) if (code, name) in registry.delegates:
            former = registry.former_delegates | {(code, registry.delegates[code, name])}
            delegates = omit(registry.delegates, (code, name))
            return replace(registry, delegates=delegates, former_delegates=former)
        case u.ClusterFormed(cluster=code) if code in registry.clusters:
            return replace(registry, clusters=omit(registry.clusters, code))
        case u.ClusterOrganised(cluster=code, year=year) if (code, year) in registry.organisations:
            return replace(registry, organisations=omit(registry.organisations, (code, year)))
        case u.UnitShared(unit=code, authority=second) if (code, second) in registry.shared:
            return replace(registry, shared=registry.shared - {(code, second)})
        case u.MembershipStarted() | u.MembershipEnded():
            return _undo_membership_event(registry, item)
        case _:
            return None


def latest_membership(registry: Registry, cluster: str, unit: str) -> Membership | None:
    """
    Return the most recent membership of *unit* in *cluster*.

    Earlier memberships cannot be corrected or withdrawn.
    """
    memberships = [m for m in registry.memberships if (m.cluster, m.unit) == (cluster, unit)]
    return memberships[-1] if memberships else None


def apply_restructuring(registry: Registry, change: Restructuring) -> Registry:
    """Return *registry* after a merger, split or dissolution."""
    units = dict(registry.units)
    match change:
        case u.UnitMerged():
            for code in change.units:
                units[code] = replace(units[code], ended=change.on, into=(change.into,))
            into = units[change.into]
            units[into.code] = replace(into, predecessors=(*into.predecessors, *change.units))
        case u.UnitSplit():
            parent = units[change.unit]
            ended = parent.ended if change.continues else change.on
            units[parent.code] = replace(parent, into=change.into, ended=ended)
            for code in change.into:
                predecessors = (*units[code].predecessors, change.unit)
                units[code] = replace(units[code], predecessors=predecessors)
        case u.UnitDissolved():
            successors = (change.receiving,) if change.receiving else ()
            units[change.unit] = replace(units[change.unit], ended=change.on, into=successors)
    return replace(registry, units=units, restructurings=(*registry.restructurings, change))


def units_in_restructuring(change: Restructuring) -> tuple[str, ...]:
    """Return every unit that a merger, split or dissolution names."""
    match change:
        case u.UnitMerged():
            return (*change.units, change.into)
        case u.UnitSplit():
            return (change.unit, *change.into)
        case u.UnitDissolved():
            return (change.unit,) if change.receiving is None else (change.unit, change.receiving)


def _undo_unit_renaming(registry: Registry, item: u.UnitRenamedV2) -> Registry | None:
    unit = registry.units[item.unit]
    registered, *later = unit.names
    names = (registered, *(name for name in later if name.valid_from != item.valid_from))
    if names == unit.names:
        return None
    return replace(registry, units={**registry.units, unit.code: replace(unit, names=names)})


def _undo_restructuring(registry: Registry, item: Restructuring) -> Registry | None:
    """Undo one merger, split or dissolution, by resetting all units and applying the remaining ones again."""
    key = type(item), identifying_fields(item)
    others = [old for old in registry.restructurings if (type(old), identifying_fields(old)) != key]
    if len(others) == len(registry.restructurings):
        return None
    reset = {
        code: replace(unit, ended=None, into=(), predecessors=())
        for code, unit in registry.directly_registered_units.items()
    }
    units = {**registry.units, **reset}
    return reduce(apply_restructuring, others, replace(registry, units=units, restructurings=()))


def _undo_membership_event(
    registry: Registry, item: u.MembershipStarted | u.MembershipEnded
) -> Registry | None:
    latest = latest_membership(registry, item.cluster, item.unit)
    if latest is None:
        return None
    others = tuple(m for m in registry.memberships if m is not latest)
    if isinstance(item, u.MembershipStarted):
        return replace(registry, memberships=others)
    if latest.last_day is None:
        return None
    return replace(registry, memberships=(*others, replace(latest, last_day=None)))
