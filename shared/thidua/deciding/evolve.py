"""
Functions that apply recorded events to the state shared by all services: registries and cycle frames.

``BELIEVED`` lists the event types handled here; any other type leaves both unchanged.
"""

from __future__ import annotations

from typing import Final, get_args

from thidua.clock import local_day
from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame, Key, Membership, Name, Officer, Registry, Unit

OF_FRAMES: Final[frozenset[type[EventData]]] = frozenset(
    {
        u.CycleOpened,
        u.CycleClosed,
        u.CycleEventWithdrawn,
        u.DeadlineExtended,
        u.RulebookAdoptedV2,
        b.OfficerCarriedOver,
        b.ChairElected,
        b.DeputyElected,
        b.OfficerRecognised,
        b.RecognitionRefused,
        b.OfficerElectionAnnulled,
        b.BallotEventWithdrawn,
    }
)
OF_REGISTRIES: Final[frozenset[type[EventData]]] = frozenset(
    {*get_args(u.UnitsRegistryEvent), p.MovementApproved}
)
BELIEVED: Final = OF_FRAMES | OF_REGISTRIES
_OFFICER_STATUS: Final = {
    b.OfficerCarriedOver: "carried-over",
    b.OfficerRecognised: "recognised",
    b.RecognitionRefused: "refused",
}


def evolve_frame(frame: Frame, event: Event) -> Frame:  # noqa: C901, PLR0911 - a flat dispatch
    """Return a cycle's shared state *frame* after applying *event*; unrelated events leave it unchanged."""
    if type(event.data) not in OF_FRAMES:
        return frame
    match event.data:
        case u.CycleOpened():
            return replace(frame, opened=True)
        case u.CycleClosed():
            return replace(frame, closed_on=local_day(event.rx))
        case u.CycleEventWithdrawn(event=name) if name == u.CycleOpened.word():
            return replace(frame, opened=False)
        case u.CycleEventWithdrawn(event=name) if name == u.CycleClosed.word():
            return replace(frame, closed_on=None)
        case u.RulebookAdoptedV2() as rulebook:
            return replace(
                frame, rulebook=rulebook, rulebooks={**frame.rulebooks, rulebook.version: rulebook}
            )
        case u.DeadlineExtended(deadline=name, last_day=day):
            return replace(frame, extensions={**frame.extensions, name: day})
        case b.OfficerCarriedOver() | b.OfficerRecognised() | b.RecognitionRefused() if (
            event.correction is not None
        ):
            return frame
        case b.BallotEventWithdrawn() as withdrawal:
            item = withdrawn(withdrawal)
            if isinstance(item, b.OfficerCarriedOver | b.OfficerRecognised | b.RecognitionRefused):
                return _without_officer_step(
                    frame, item.office, item.unit, _OFFICER_STATUS[type(item)]
                )
            return frame
        case b.OfficerElectionAnnulled(office=office, unit=unit) if (
            event.data.for_year == frame.year
        ):
            return _without_officer_step(frame, office, unit, "elected")
        case b.OfficerCarriedOver(office=office, unit=unit):
            return with_officer(frame, office, Officer(unit, "carried-over", event.hash))
        case b.ChairElected(unit=unit, for_year=year) if year == frame.year:
            return with_officer(frame, "chair", Officer(unit, "elected", event.hash))
        case b.DeputyElected(unit=unit, for_year=year) if year == frame.year:
            return with_officer(frame, "deputy", Officer(unit, "elected", event.hash))
        case b.OfficerRecognised(office=office, unit=unit):
            return with_officer(frame, office, Officer(unit, "recognised", event.hash))
        case b.RecognitionRefused(office=office, unit=unit):
            return with_officer(frame, office, Officer(unit, "refused", event.hash))
        case _:
            return frame


def with_officer(frame: Frame, office: str, officer: Officer) -> Frame:
    """Return *frame* with *officer* updated; an earlier deputy of another unit is kept in ``further``."""
    frame = replace(frame, appointments=(*frame.appointments, (office, officer)))
    if office == "chair":
        return replace(frame, chair=officer)
    last, further = frame.deputy, frame.further
    if last is None or last.unit == officer.unit:
        return replace(frame, deputy=officer)
    if officer.status in {"recognised", "refused"} and any(
        deputy.unit == officer.unit for deputy in further
    ):
        changed = tuple(officer if deputy.unit == officer.unit else deputy for deputy in further)
        return replace(frame, further=changed)
    others = tuple(deputy for deputy in further if deputy.unit != officer.unit)
    return replace(frame, deputy=officer, further=(*others, last))


def _without_officer_step(frame: Frame, office: str, unit: str, status: str) -> Frame:
    """Return *frame* without the latest step that gave *unit* this *status*, and without the unit's later steps in the office."""
    own = [
        index
        for index, (held, officer) in enumerate(frame.appointments)
        if (held, officer.unit) == (office, unit)
    ]
    matches = [index for index in own if frame.appointments[index][1].status == status]
    if not matches:
        return frame
    rebuilt = replace(frame, chair=None, deputy=None, further=(), appointments=())
    for index, (held, officer) in enumerate(frame.appointments):
        if index < matches[-1] or index not in own:
            rebuilt = with_officer(rebuilt, held, officer)
    return rebuilt


def evolve_registry(registry: Registry, event: Event) -> Registry:  # noqa: C901, PLR0911, PLR0912, PLR0915 - a flat dispatch
    """Return *registry* after applying *event*; unrelated events leave it unchanged."""
    data = event.data
    match data:
        case u.LogOpened():
            root = Key(data.root_kid, event.source, data.root_alg, data.root_spki)
            return replace(
                registry,
                origin=data.origin,
                sandbox=data.sandbox,
                keys={**registry.keys, root.kid: root},
            )
        case u.JudgeActivatedV2():
            return _with_judge(registry, data)
        case u.ClockAdvanced():
            return replace(registry, clock=data.to)
        case u.AuthorityEstablished() if event.subject != registry.authority:
            return replace(registry, genesis=event.subject)
        case u.AuthorityEstablished():
            return replace(
                registry, authorities={**registry.authorities, data.authority: data.name_vi}
            )
        case u.CalendarPublishedV2():
            return replace(
                registry,
                calendars={**registry.calendars, data.year: frozenset(data.holidays)},
                worked={**registry.worked, data.year: frozenset(data.worked)},
            )
        case u.BaseSalarySet():
            salaries = {**dict(registry.salaries), data.valid_from: data.amount}
            return replace(registry, salaries=tuple(sorted(salaries.items())))
        case u.RegulationIssuedV3(group=str(group)):
            groups = {**registry.group_regulations, (data.year, group): data}
            return replace(registry, group_regulations=groups)
        case u.RegulationIssuedV3():
            return replace(registry, regulations={**registry.regulations, data.year: data})
        case u.DossierRequirementsSet():
            return replace(registry, papers={**registry.papers, data.year: data})
        case u.UnitRegisteredV2():
            name = Name(data.name_vi, data.short_vi, data.name_en, data.valid_from)
            unit = Unit(data.unit, data.kind, data.province, data.valid_from, (name,))
            return _with_units(registry, unit)
        case u.UnitRenamedV2():
            name = Name(data.name_vi, data.short_vi, data.name_en, data.valid_from)
            unit = registry.units[data.unit]
            names = tuple(sorted((*unit.names, name), key=lambda n: n.valid_from))
            return _with_units(registry, replace(unit, names=names))
        case u.UnitMerged():
            into = registry.units[data.into]
            ended = [
                replace(registry.units[code], ended=data.on, into=(data.into,))
                for code in data.units
            ]
            successor = replace(into, predecessors=(*into.predecessors, *data.units))
            return _with_units(registry, *ended, successor)
        case u.UnitSplit():
            unit = registry.units[data.unit]
            parent = replace(unit, into=data.into, ended=unit.ended if data.continues else data.on)
            new_units = [registry.units[code] for code in data.into]
            children = [
                replace(child, predecessors=(*child.predecessors, data.unit)) for child in new_units
            ]
            return _with_units(registry, parent, *children)
        case u.UnitDissolved():
            successors = (data.receiving,) if data.receiving else ()
            return _with_units(
                registry, replace(registry.units[data.unit], ended=data.on, into=successors)
            )
        case u.KeyRegisteredV2():
            key = Key(data.kid, data.owner, data.alg, data.spki, use=data.use)
            return replace(registry, keys={**registry.keys, key.kid: key})
        case u.KeyRotated():
            old = registry.keys[data.kid]
            new = Key(data.new_kid, old.owner, data.alg, data.spki, use=old.use)
            keys = {**registry.keys, old.kid: replace(old, status="rotated"), new.kid: new}
            return replace(registry, keys=keys)
        case u.KeyRevoked():
            old = registry.keys[data.kid]
            return replace(
                registry, keys={**registry.keys, old.kid: replace(old, status="revoked")}
            )
        case u.DelegateAppointed():
            return replace(
                registry,
                delegates={**registry.delegates, (data.unit, data.delegate): data.commitment},
            )
        case u.PersonalDataErased():
            return replace(registry, erased=registry.erased | {(data.unit, data.commitment)})
        case u.AccessGranted():
            return replace(registry, direct=registry.direct | {data.unit})
        case u.AccessRevoked():
            return replace(registry, direct=registry.direct - {data.unit})
        case u.ClusterFormed():
            return replace(registry, clusters={**registry.clusters, data.cluster: data.name_vi})
        case u.ClusterOrganised():
            organisation = {(data.cluster, data.year): data.organisation}
            return replace(registry, organisations={**registry.organisations, **organisation})
        case u.MembershipStarted():
            started = Membership(data.cluster, data.unit, data.valid_from)
            return replace(registry, memberships=(*registry.memberships, started))
        case u.MembershipEnded():
            memberships = tuple(
                replace(m, last_day=data.last_day)
                if (m.cluster, m.unit, m.last_day) == (data.cluster, data.unit, None)
                else m
                for m in registry.memberships
            )
            return replace(registry, memberships=memberships)
        case p.MovementApproved():
            return replace(registry, movements={**registry.movements, data.year: data})
        case _:
            return registry


def _with_judge(registry: Registry, data: u.JudgeActivatedV2) -> Registry:
    binding = registry.binding | {data.service} if data.at_once else registry.binding
    judges = {**registry.judges, data.service: data.version}
    return replace(registry, judges=judges, binding=binding)


def _with_units(registry: Registry, *units: Unit) -> Registry:
    return replace(registry, units={**registry.units, **{unit.code: unit for unit in units}})
