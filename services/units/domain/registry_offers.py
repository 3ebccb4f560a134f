"""
Actions that change an authority's registry.

The authority manages units, clusters and rules. Each owner of signing keys manages its own keys.
"""

from __future__ import annotations

from datetime import date
from decimal import Decimal
from itertools import islice, pairwise, product
from typing import TYPE_CHECKING, Final

from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.contracts.rulebook import Council, Deadlines, TitleV3, WorkingDays
from thidua.deciding.offers import HASH, TEXT, Offer, free_name

if TYPE_CHECKING:
    from collections.abc import Container, Iterable, Iterator

    from services.units.domain.event_context import RegistryContext
    from thidua.contracts import EventData
    from thidua.deciding.registry import Registry

_MORE_THAN_HALF: Final = Share(num=1, den=2, op="more-than")
_MAX_KID_PREFIX: Final = 58
"""Maximum length of a key id's prefix, which leaves room for a numeric suffix."""
_MEMBERSHIP_CANDIDATES: Final = 3
_PLACEHOLDER_KEY: Final = {"alg": "EdDSA", "spki": "A" * 60, "proof": "A" * 60}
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
}
"""Fields of the minimal valid regulation, used to prefill the form for an authority that has never had one."""


def available_registry_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the candidate registry actions of a key owner or of the authority."""
    yield from available_general_registry_actions(context)
    if context.event.unit is None:
        for cluster in context.registry.clusters:
            yield from available_actions_for_cluster(context.registry, cluster, context.day)
        yield from _available_first_key_actions(context)


def available_general_registry_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the actions that might change an authority's registry, except those that are repeated for every cluster or unit."""
    yield from _available_own_key_actions(context)
    delegates = [(unit, commitment) for (unit, _), commitment in context.registry.delegates.items()]
    for unit, commitment in (*delegates, *sorted(context.registry.former_delegates)):
        if (unit, commitment) not in context.registry.erased:
            yield available_erasure_action(context.registry.authority, unit, commitment)
    if context.event.unit is not None:
        yield _build_action_with_editable_fields(
            _key_registration(context.event.unit, context.registry.keys), context, "owner"
        )
        yield _available_delegate_action(context, context.event.unit)
        letterhead = u.LetterheadSet(unit=context.event.unit, parent=TEXT, place=TEXT)
        yield _build_action_with_editable_fields(letterhead, context, "unit")
        yield from _available_unit_sharing_actions(context, [context.event.unit], "unit")
        return
    yield from _available_yearly_rule_actions(context)
    yield from _available_unit_actions(context)
    yield from _available_unit_sharing_actions(context, context.registry.directly_registered_units)
    yield from _available_cluster_actions(context)
    yield from _available_key_actions(context)
    if context.root.sandbox:
        yield _build_action_with_editable_fields(
            u.ClockAdvanced(to=max(context.rx, context.registry.clock or context.rx)), context
        )


def available_erasure_action(
    authority: str, unit: str, commitment: str, cycle: str | None = None
) -> Offer:
    """
    Return the action that erases one item of personal data.

    The argument *commitment* is the hash that represents that data in the log.
    """
    erased = u.PersonalDataErased(
        unit=unit, commitment=commitment, cycle=cycle, ground="request", basis=TEXT
    )
    return Offer(erased, authority, frozenset({"ground", "basis"}))


def _build_action_with_editable_fields(
    data: EventData, context: RegistryContext, *fixed_fields: str, owed: bool = False
) -> Offer:
    """Return an action in which the user fills in every field of *data* except *fixed_fields*."""
    input_fields = frozenset(type(data).model_fields) - set(fixed_fields)
    return Offer(data, context.registry.authority, input_fields, owed=owed)


def _available_own_key_actions(context: RegistryContext) -> Iterator[Offer]:
    used_names = {kid for registry in context.all for kid in registry.keys}
    for kid, key in context.registry.keys.items():
        if key.status != "active" or key.owner != context.event.source:
            continue
        new_kid = free_name(kid.rsplit("-", 1)[0][:_MAX_KID_PREFIX], used_names)
        rotated = u.KeyRotated.model_validate({"kid": kid, "new_kid": new_kid, **_PLACEHOLDER_KEY})
        yield _build_action_with_editable_fields(rotated, context, "kid")
        yield _build_action_with_editable_fields(u.KeyRevoked(kid=kid, reason=TEXT), context, "kid")


def _available_delegate_action(context: RegistryContext, unit: str) -> Offer:
    used_names = {name for owner, name in context.registry.delegates if owner == unit}
    appointed = u.DelegateAppointed(
        unit=unit,
        delegate=free_name("dai-dien", used_names),
        role_vi=TEXT,
        commitment=HASH,
        valid_from=context.day,
    )
    return _build_action_with_editable_fields(appointed, context, "unit", "delegate")


def _available_yearly_rule_actions(context: RegistryContext) -> Iterator[Offer]:
    """
    Yield the actions that set the holiday calendar, regulation, required dossier documents and base salary.

    Those that the current year still lacks are required tasks.
    """
    registry, today = context.registry, context.day
    for year in (today.year, today.year + 1):
        holidays = () if registry.calendars.get(year) else (date(year, 1, 1),)
        calendar = u.CalendarPublishedV2(year=year, holidays=holidays)
        current = year == today.year
        yield _build_action_with_editable_fields(
            calendar, context, "year", owed=current and year not in registry.calendars
        )
        for regulation in _regulation_drafts(context, year):
            missing = current and _lacks_regulation(registry, year)
            yield _build_action_with_editable_fields(regulation, context, "year", owed=missing)
        for group in registry.group_regulations.values():
            if group.year == year:
                yield _build_action_with_editable_fields(
                    group.model_copy(update={"basis": TEXT}), context, "year", "group"
                )
    # A year's awards are decided in the following year.
    for year in sorted({*registry.regulations, *(year for year, _ in registry.group_regulations)}):
        if year >= today.year - 1:
            yield from _available_dossier_requirement_actions(context, year)
    salary = u.BaseSalarySet(amount=1, valid_from=today, basis=TEXT)
    yield _build_action_with_editable_fields(salary, context, owed=not registry.salaries)


def _lacks_regulation(registry: Registry, year: int) -> bool:
    """Return whether the authority still needs a general regulation for *year*, because some cluster has no group regulation."""
    groups = [rules for rules in registry.group_regulations.values() if rules.year == year]
    covered = {cluster for rules in groups for cluster in rules.clusters}
    return year not in registry.regulations and not (groups and covered >= registry.clusters.keys())


def _regulation_drafts(context: RegistryContext, year: int) -> Iterator[u.RegulationIssuedV3]:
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
        # A regulation from before judge version 3 refuses late submissions without anyone having chosen that.
        late = before.late if "late" in before.model_fields_set else "record"
        moved = before.deadlines.model_copy(update=deadlines)
        yield before.model_copy(update={"year": year, "deadlines": moved, "late": late})
    yield u.RegulationIssuedV3.model_validate({**_MINIMAL_REGULATION, "year": year})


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
        yield _build_action_with_editable_fields(
            u.DossierRequirementsSet(year=year, basis=TEXT, papers=papers), context, "year"
        )


def _same_date_next_year(day: date) -> date:
    leap = (day.month, day.day) == (2, 29)
    return date(day.year + 1, day.month, 28 if leap else day.day)


def _available_unit_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the actions that register, rename, merge, split or dissolve a unit, or set its letterhead."""
    today, since = context.day, {"basis": TEXT, "valid_from": context.day}
    names = {"name_vi": TEXT, "short_vi": TEXT, **since}
    used_names = {code for registry in context.all for code in registry.units}
    fields = {"unit": free_name("DV", used_names), "kind": "other", "province": "--", **names}
    fields["province"] = fields["unit"]
    yield _build_action_with_editable_fields(u.UnitRegisteredV2.model_validate(fields), context)
    units = [
        unit.code
        for unit in context.registry.directly_registered_units.values()
        if unit.ended is None and unit.valid_from < today
    ]
    for unit in units[:1]:
        yield _build_action_with_editable_fields(
            u.UnitRenamedV2.model_validate({"unit": unit, **names}), context
        )
        yield _build_action_with_editable_fields(
            u.LetterheadSet(unit=unit, parent=TEXT, place=TEXT), context
        )
        yield _build_action_with_editable_fields(
            u.UnitDissolved(unit=unit, on=today, basis=TEXT), context
        )
        reference = free_name("kt", {name for _, _, name in context.registry.imported_awards})
        award = u.AwardImported(
            unit=unit, year=today.year - 1, reference=reference, title_vi=TEXT, basis=TEXT
        )
        yield _build_action_with_editable_fields(award, context, "reference")
    for unit, other in pairwise(units[:2]):
        yield _build_action_with_editable_fields(
            u.UnitMerged(units=(unit,), into=other, on=today, basis=TEXT), context
        )
        split = u.UnitSplit(unit=unit, into=(other,), continues=False, on=today, basis=TEXT)
        yield _build_action_with_editable_fields(split, context)


def _available_unit_sharing_actions(
    context: RegistryContext, units: Iterable[str], *fixed_fields: str
) -> Iterator[Offer]:
    """Yield the action that lets one of *units* join the clusters of a second authority, if the log has one."""
    registry = context.registry
    others = [code for code in context.root.authorities if code != registry.authority]
    unshared = (pair for pair in product(units, others) if pair not in registry.shared)
    for unit, authority in islice(unshared, 1):
        consent = u.UnitShared(unit=unit, authority=authority, basis=TEXT)
        yield _build_action_with_editable_fields(consent, context, *fixed_fields)


def _available_cluster_actions(context: RegistryContext) -> Iterator[Offer]:
    registry = context.registry
    formed = u.ClusterFormed(
        cluster=free_name("CUM", registry.clusters),
        name_vi=TEXT,
        valid_from=context.day,
        basis=TEXT,
    )
    yield _build_action_with_editable_fields(formed, context)
    open_ended = [membership for membership in registry.memberships if membership.last_day is None]
    # A unit can belong to several clusters, so any pair that is not a membership yet will do.
    placed = {(membership.cluster, membership.unit) for membership in open_ended}
    free_pairs = (
        (cluster, unit)
        for cluster in reversed(list(registry.clusters))
        for unit in registry.units.values()
        if unit.ended is None and (cluster, unit.code) not in placed
    )
    for cluster, unit in islice(free_pairs, _MEMBERSHIP_CANDIDATES):
        started = u.MembershipStarted(
            cluster=cluster,
            unit=unit.code,
            valid_from=max(context.day, unit.valid_from),
            basis=TEXT,
        )
        yield _build_action_with_editable_fields(started, context)
    for membership in open_ended[:1]:
        ended = u.MembershipEnded(
            cluster=membership.cluster,
            unit=membership.unit,
            last_day=max(context.day, membership.valid_from),
            basis=TEXT,
        )
        yield _build_action_with_editable_fields(ended, context)


def available_actions_for_cluster(registry: Registry, cluster: str, day: date) -> Iterator[Offer]:
    """
    Yield the authority's actions that organise one cluster and open its cycles of this year and the next.

    Opening is listed with the registry because an unopened cycle has no events under its own subject.
    """
    organisation = registry.organised(cluster, day.year)
    organised = u.ClusterOrganised(
        cluster=cluster, year=day.year, basis=TEXT, organisation=organisation
    )
    input_fields = frozenset(u.ClusterOrganised.model_fields) - {"cluster"}
    yield Offer(organised, registry.authority, input_fields)
    for year in (day.year, day.year + 1):
        subject = f"{registry.authority}/{cluster}/{year}"
        yield Offer(u.CycleOpened(), subject, frozenset({"basis"}), owed=year == day.year)


def _available_first_key_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield a task to register the first key of each unit, which cannot publish without one."""
    registry = context.registry
    active = {key.owner for key in registry.keys.values() if key.status == "active"}
    for unit in registry.directly_registered_units.values():
        if unit.ended is None and f"/units/{unit.code}" not in active:
            yield _build_action_with_editable_fields(
                _key_registration(unit.code, registry.keys), context, "owner", owed=True
            )


def _available_key_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the actions that register a further key, manage Redis access or add an authority."""
    registry = context.registry
    units = [
        unit.code for unit in registry.directly_registered_units.values() if unit.ended is None
    ]
    for unit in units[:1]:
        yield _build_action_with_editable_fields(_key_registration(unit, registry.keys), context)
    without_access = [
        code for code in registry.directly_registered_units if code not in registry.direct
    ]
    for code in without_access[:1]:
        yield _build_action_with_editable_fields(u.AccessGranted(unit=code, basis=TEXT), context)
    for code in sorted(registry.direct):
        yield _build_action_with_editable_fields(
            u.AccessRevoked(unit=code, reason=TEXT), context, "unit"
        )
    name = free_name("CQ", context.root.authorities)
    yield _build_action_with_editable_fields(
        u.AuthorityEstablished(authority=name, name_vi=TEXT), context
    )


def _key_registration(unit: str, used_names: Container[str]) -> u.KeyRegisteredV2:
    kid = free_name(f"{unit}/khoa", used_names)
    return u.KeyRegisteredV2.model_validate(
        {"kid": kid, "owner": f"/units/{unit}", **_PLACEHOLDER_KEY}
    )
