"""
Functions that apply recorded events to the state shared by all services: registries and each cycle's basic state.

``HANDLED_EVENT_TYPES`` lists the event types handled here; any other type leaves both unchanged.
"""

from typing import Final, get_args

from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.contracts.remedies import REMEDIES, Remedy, withdrawn_event_data
from thidua.deciding import invitations
from thidua.deciding.frozen import omit, replace
from thidua.deciding.key_offices import former_office_changes, key_office_changes
from thidua.deciding.name_changes import name_changes
from thidua.deciding.officers import STATUS_AFTER, OfficerDecision, day_of
from thidua.deciding.read_tokens import ReadToken
from thidua.deciding.recording_state import apply_permission_change
from thidua.deciding.registry import Frame, Key, Membership, Name, Officer, Registry, Unit
from thidua.deciding.registry_items import (
    apply_restructuring,
    latest_membership,
    registry_without_event,
)
from thidua.deciding.steps import InForce, Signing, removed_key, step_key
from thidua.deciding.typing_errors import STATEMENT_LASTS

OF_FRAMES: Final[frozenset[type[EventData]]] = frozenset(
    {
        u.CycleOpened,
        u.CycleClosed,
        u.CycleEventWithdrawn,
        u.DeadlineExtended,
        u.ExtensionCancelled,
        u.RulebookAdoptedV5,
        r.RecordingGranted,
        r.RecordingEnded,
        b.OfficerCarriedOver,
        b.ChairElected,
        b.DeputyElected,
        b.OfficerRecognised,
        b.RecognitionRefused,
        b.OfficerTermEnded,
        b.OfficerElectionAnnulled,
        b.OfficerElectionRedated,
        b.BallotEventWithdrawn,
    }
)
OF_REGISTRIES: Final[frozenset[type[EventData]]] = frozenset(
    {*get_args(u.UnitsRegistryEvent), p.MovementApproved}
)
HANDLED_EVENT_TYPES: Final = OF_FRAMES | OF_REGISTRIES


def evolve_frame(frame: Frame, event: Event) -> Frame:  # noqa: C901, PLR0911, PLR0912 - a flat dispatch
    """Return a cycle's shared state *frame* after applying *event*; unrelated events leave it unchanged."""
    if type(event.data) not in OF_FRAMES:
        return frame
    match event.data:
        case u.CycleOpened():
            return replace(frame, opened=True, opened_at=frame.opened_at or event.rx)
        case u.CycleClosed():
            return replace(frame, closed_on=event.day)
        case u.CycleEventWithdrawn(event=name) if name == u.CycleOpened.word():
            return replace(frame, opened=False)
        case u.CycleEventWithdrawn(event=name) if name == u.CycleClosed.word():
            return replace(frame, closed_on=None)
        case u.RulebookAdoptedV5() as rulebook:
            return replace(
                frame, rulebook=rulebook, rulebooks={**frame.rulebooks, rulebook.version: rulebook}
            )
        case r.RecordingGranted() | r.RecordingEnded() as change:
            return replace(frame, recording=apply_permission_change(frame.recording, change))
        case u.DeadlineExtended(deadline=name, last_day=day):
            return replace(frame, extensions={**frame.extensions, name: day})
        case u.ExtensionCancelled(deadline=name):
            return replace(frame, extensions=omit(frame.extensions, name))
        case decision if isinstance(decision, OfficerDecision):
            return _after_officer_decision(frame, decision, event)
        case b.BallotEventWithdrawn() as withdrawal:
            item = withdrawn_event_data(withdrawal)
            if isinstance(item, OfficerDecision):
                return _undo_officer_status_change(
                    frame, item.office, item.unit, STATUS_AFTER[type(item)], event
                )
            return frame
        case b.OfficerElectionAnnulled(office=office, unit=unit) if (
            event.data.for_year == frame.year
        ):
            return _undo_officer_status_change(frame, office, unit, "elected", event)
        case b.OfficerElectionRedated() as moved if moved.for_year == frame.year:
            return frame.with_only(
                (office, replace(step, day=moved.elected_on) if step.by == moved.election else step)
                for office, step in frame.appointments
            )
        case b.ChairElected(unit=unit, for_year=year) if year == frame.year:
            return with_officer(frame, "chair", Officer(unit, "elected", event.hash, day=event.day))
        case b.DeputyElected(unit=unit, for_year=year) if year == frame.year:
            return with_officer(
                frame, "deputy", Officer(unit, "elected", event.hash, day=event.day)
            )
        case _:
            return frame


def _after_officer_decision(frame: Frame, decision: OfficerDecision, event: Event) -> Frame:
    officer = Officer(decision.unit, STATUS_AFTER[type(decision)], event.hash, day=day_of(decision))
    if isinstance(decision, b.OfficerTermEnded):
        officer = replace(officer, ended_on=decision.ended_on)
    if event.correction is None:
        return with_officer(frame, decision.office, officer)
    # Of all that a correction can change, the frame keeps only the day.
    steps = list(frame.appointments)
    for index, (office, old) in reversed(list(enumerate(steps))):
        if (office, old.unit, old.status) == (decision.office, officer.unit, officer.status):
            steps[index] = (office, replace(old, ended_on=officer.ended_on, day=officer.day))
            break
    return frame.with_only(steps)


def with_officer(frame: Frame, office: str, officer: Officer) -> Frame:
    """
    Return a copy of a cycle's shared state *frame* with its chair or deputy set to *officer*.

    If another unit was already deputy, that unit is kept in the list of additional deputies (``further``).
    """
    return frame.with_officer(office, officer)


def _undo_officer_status_change(
    frame: Frame, office: str, unit: str, status: str, event: Event
) -> Frame:
    """
    Return a cycle's shared state *frame* with one step of an officer's appointment undone.

    The step is the latest one that gave *unit* this *status* in *office*. The unit's later steps in the same
    office are undone too.
    """
    own = [
        index
        for index, (held, officer) in enumerate(frame.appointments)
        if (held, officer.unit) == (office, unit)
    ]
    matches = [index for index in own if frame.appointments[index][1].status == status]
    if not matches:
        return frame
    if frame.appointments[matches[-1]][1].is_naming:
        frame = replace(frame, undone=(*frame.undone, (office, unit, event.hash)))
    return frame.with_only(
        step
        for index, step in enumerate(frame.appointments)
        if index < matches[-1] or index not in own
    )


def evolve_registry(registry: Registry, event: Event) -> Registry:
    """Return *registry* after applying *event*; unrelated events leave it unchanged."""
    after = _with_version_in_force(_registry_after(registry, event), event)
    if named := key_office_changes(event.data, event.source, event.kid, after.key_offices.get):
        after = replace(after, key_offices={**after.key_offices, **named})
    if changes := tuple(name_changes(registry, after, event)):
        after = replace(after, name_changes=registry.name_changes + changes)
    if former := former_office_changes(registry, after, event):
        after = replace(after, former_key_offices={**after.former_key_offices, **former})
    rules = {x: getattr(registry, x) for x in ("regulations", "group_regulations", "organisations")}
    if all(getattr(after, name) is value for name, value in rules.items()):
        return after
    # A typing error is confirmed against the deadlines at the time of its statement.
    recent = (one for one in registry.recent_rules if event.rx - one[0] <= STATEMENT_LASTS)
    return replace(after, recent_rules=(*recent, (event.rx, Registry(registry.authority, **rules))))


def _with_version_in_force(registry: Registry, event: Event) -> Registry:
    data = event.data
    if event.subject != registry.authority:
        return registry
    if (removed := removed_key(data)) is not None:
        return replace(registry, in_force=omit(registry.in_force, removed))
    remedy = REMEDIES.get(type(data))
    if not isinstance(remedy, Remedy) or not (remedy.correctable or remedy.withdrawn_by):
        return registry
    latest = InForce(event.hash, Signing.of(event))
    return replace(registry, in_force={**registry.in_force, step_key(data): latest})


def _registry_after(registry: Registry, event: Event) -> Registry:
    data = event.data
    if isinstance(data, u.RegistryEventWithdrawn):
        item = withdrawn_event_data(data)
        return (None if item is None else registry_without_event(registry, item)) or registry
    if event.correction is None:
        return _apply_registry_event(registry, event)
    match data:
        case u.UnitRegisteredV2():
            # The unit keeps its later names, its end and its lineage.
            old, name = registry.units[data.unit], _unit_name_from_event(data)
            unit = replace(old, kind=data.kind, province=data.province, valid_from=data.valid_from)
            return _with_updated_units(registry, replace(unit, names=(name, *old.names[1:])))
        case u.MembershipStarted():
            latest = latest_membership(registry, data.cluster, data.unit)
            memberships = tuple(
                replace(m, valid_from=data.valid_from) if m is latest else m
                for m in registry.memberships
            )
            return replace(registry, memberships=memberships)
        case _:
            return _apply_registry_event(registry_without_event(registry, data) or registry, event)


def _apply_registry_event(registry: Registry, event: Event) -> Registry:  # noqa: C901, PLR0911, PLR0912, PLR0915 - a flat dispatch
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
            return _with_judge_version_activated(registry, data, event)
        case u.LogRestored():
            return replace(registry, restores=(*registry.restores, (data.position, event.time)))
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
        case u.RegulationIssuedV4(group=str(group)):
            groups = {**registry.group_regulations, (data.year, group): data}
            return replace(registry, group_regulations=groups)
        case u.RegulationIssuedV4():
            return replace(registry, regulations={**registry.regulations, data.year: data})
        case u.DossierRequirementsSet():
            return replace(registry, papers={**registry.papers, data.year: data})
        case u.UnitRegisteredV2():
            unit = Unit(
                data.unit, data.kind, data.province, data.valid_from, (_unit_name_from_event(data),)
            )
            return _with_updated_units(registry, unit)
        case u.UnitRenamedV2():
            unit = registry.units[data.unit]
            names = tuple(
                sorted((*unit.names, _unit_name_from_event(data)), key=lambda n: n.valid_from)
            )
            return _with_updated_units(registry, replace(unit, names=names))
        case u.AwardImportedV2():
            award = (data.unit, data.year, data.reference)
            return replace(registry, imported_awards=registry.imported_awards | {award})
        case u.HonourRulesSetV2(unit=unit_code, year=year):
            rules = {**registry.honour_rules, (unit_code, year): data}
            return replace(registry, honour_rules=rules)
        case u.HonoursDecidedV2():
            return _add_honours(registry, data)
        case u.LetterheadSet():
            return replace(registry, letterheads=registry.letterheads | {data.unit})
        case u.RecordingOfficeNamed():
            offices = registry.offices
            is_same = offices and offices[-1].name_vi == data.name_vi
            return replace(registry, offices=(*(offices[:-1] if is_same else offices), data))
        case u.UnitMerged() | u.UnitSplit() | u.UnitDissolved():
            return apply_restructuring(registry, data)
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
            revoked = replace(old, status="revoked", suspect_from=data.suspect_from)
            keys = {**registry.keys, old.kid: revoked}
            return invitations.revoke_invitations_issued_by_key(
                replace(registry, keys=keys), old.kid
            )
        case u.InvitationIssued():
            return invitations.with_invitation_issued(registry, data, event)
        case u.InvitationAccepted():
            return invitations.with_invitation_accepted(registry, data)
        case u.InvitationRevoked():
            return invitations.with_invitation_revoked(registry, data.invitation)
        case u.ReadTokenIssued():
            token = ReadToken(data.name, data.purpose, data.valid_to)
            return replace(registry, read_tokens={**registry.read_tokens, data.digest: token})
        case u.ReadTokenRevoked():
            token = replace(registry.read_tokens[data.digest], is_revoked=True)
            return replace(registry, read_tokens={**registry.read_tokens, data.digest: token})
        case u.DelegateAppointed():
            return replace(
                registry,
                delegates={**registry.delegates, (data.unit, data.delegate): data.commitment},
            )
        case u.PersonalDataErased():
            return replace(registry, erased=registry.erased | {(data.unit, data.commitment)})
        case u.TextWithheld():
            return replace(registry, withheld_entries=registry.withheld_entries | {data.position})
        case u.FileTakenDown():
            return replace(registry, files_taken_down=registry.files_taken_down | {data.file})
        case u.AccessGranted():
            return replace(registry, direct=registry.direct | {data.unit})
        case u.AccessRevoked():
            return replace(registry, direct=registry.direct - {data.unit})
        case u.ClusterFormed():
            return replace(registry, clusters={**registry.clusters, data.cluster: data.name_vi})
        case u.ClusterOrganised():
            organisation = {(data.cluster, data.year): data.organisation}
            return replace(registry, organisations={**registry.organisations, **organisation})
        case u.UnitShared():
            return replace(registry, shared=registry.shared | {(data.unit, data.authority)})
        case u.UnitReferenced():
            return _with_unit_referenced(registry, data)
        case u.UnitReferenceEnded():
            return _with_reference_ended(registry, data)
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


def _with_unit_referenced(registry: Registry, data: u.UnitReferenced) -> Registry:
    names = tuple(map(_unit_name_from_event, data.names))
    unit = Unit(data.unit, data.kind, data.province, data.valid_from, names)
    unit = replace(unit, ended=data.ended, into=data.into, predecessors=data.predecessors)
    referenced = {**registry.referenced, data.unit: data.authority}
    return _with_updated_units(replace(registry, referenced=referenced), unit)


def _with_reference_ended(registry: Registry, data: u.UnitReferenceEnded) -> Registry:
    """
    Return the registry after a unit of another authority has lost the consent to belong to this authority's clusters.

    The unit's memberships end. If it never had any, it is removed from the registry.
    """
    if all(m.unit != data.unit for m in registry.memberships):
        units, referenced = omit(registry.units, data.unit), omit(registry.referenced, data.unit)
        return replace(registry, units=units, referenced=referenced)
    memberships = tuple(
        replace(m, last_day=min(m.last_day or data.last_day, data.last_day))
        if m.unit == data.unit
        else m
        for m in registry.memberships
    )
    return replace(registry, memberships=memberships)


def _unit_name_from_event(data: u.UnitRegisteredV2 | u.UnitRenamedV2 | u.DatedName) -> Name:
    return Name(data.name_vi, data.short_vi, data.name_en, data.valid_from)


def _with_judge_version_activated(
    registry: Registry, data: u.JudgeActivatedV2, event: Event
) -> Registry:
    binding = registry.binding | {data.service} if data.at_once else registry.binding
    judges = {**registry.judges, data.service: data.version}
    activated = {**registry.activated, (data.service, data.version): event.rx}
    return replace(registry, judges=judges, binding=binding, activated=activated)


def _with_updated_units(registry: Registry, *units: Unit) -> Registry:
    return replace(registry, units={**registry.units, **{unit.code: unit for unit in units}})


def _add_honours(registry: Registry, data: u.HonoursDecidedV2) -> Registry:
    rules, past = registry.honour_rules_of(data.unit, data.year), registry.past_honours
    registry = replace(
        registry,
        honour_roots=registry.honour_roots | {data.root},
        past_honours=past if rules is None else (*past, (data, rules)),
    )
    if data.part is None:
        return replace(registry, honours={**registry.honours, (data.unit, data.year): data})
    further = {**registry.further_honours, (data.unit, data.year, data.part): data}
    return replace(registry, further_honours=further)
