"""The checks that every service applies to corrections and withdrawals of events, before its own rules."""

from typing import Final

from thidua.contracts.base import Role
from thidua.contracts.contract import event_type_versions
from thidua.contracts.remedies import (
    REMEDIES,
    Remedy,
    identifying_fields,
    withdrawn_event_data,
    withdrawn_event_type,
)
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.judge import Refused, role_required
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.rule_versions import LATER_TYPES_UNKNOWN_TO_WITHDRAWALS_SINCE
from thidua.refusals import Code
lazy from thidua.contracts import Event, EventData

_OWN_ITEMS_ONLY: Final = frozenset({Role.MEMBER, Role.OWNER})


def check_correction_allowed(event: Event, version: int = NEWEST) -> Refused | None:
    """
    Return a refusal if *event* is a correction or withdrawal that the original event's type does not allow.

    A withdrawal is also refused if it does not identify the original event properly. The argument
    *version* is the judge version in force.
    """
    data = event.data
    if event.correction is not None:
        remedy = REMEDIES.get(type(data))
        if (
            not (isinstance(remedy, Remedy) and remedy.correctable)
            or version < remedy.correctable_since
        ):
            return Refused(Code.REMEDY_UNAVAILABLE, {"given": data.word()})
    if isinstance(data, Withdrawal):
        kind = withdrawn_event_type(data)
        remedy = None if kind is None else REMEDIES[kind]
        if (
            kind is None
            or not isinstance(remedy, Remedy)
            or version < remedy.withdrawable_since
            or withdraws_later_type(data, version)
        ):
            return Refused(Code.REMEDY_UNAVAILABLE, {"given": data.event})
        # A field of the key is unknown to the judge versions before the one that added it.
        versions = event_type_versions(kind)
        known = next((each for each in versions[::-1] if version >= each.SINCE), versions[0])
        key = [name for name in remedy.key if name in known.model_fields]
        if withdrawn_event_data(data) is None or not data.item.keys() <= {*key}:
            return Refused(Code.ITEM_INVALID, {"given": data.event, "fields": key})
    return None


def withdraws_later_type(data: EventData, version: int) -> bool:
    """
    Return whether *data* withdraws an event of a type that judge *version* must treat as an invented one.

    Types from before version 10 were released without this check, so the answers about them stay as they are.
    """
    kind = isinstance(data, Withdrawal) and withdrawn_event_type(data)
    if not kind:
        return False
    since = event_type_versions(kind)[0].SINCE
    return version < since and since >= LATER_TYPES_UNKNOWN_TO_WITHDRAWALS_SINCE


def check_publisher_may_withdraw(
    event: Event, item: EventData, roles: frozenset[Role]
) -> Refused | None:
    """Return a refusal if none of the publisher's *roles* is allowed to withdraw the recorded event *item*."""
    remedy = REMEDIES[type(item)]
    required = remedy.withdrawn_by if isinstance(remedy, Remedy) else ()
    is_own = identifying_fields(item).get("unit", event.unit) == event.unit
    usable = roles if is_own else roles - _OWN_ITEMS_ONLY
    return None if usable.intersection(required) else role_required(required, usable)


def unknown_item_refusal(item: EventData) -> Refused:
    """Return the refusal for correcting or withdrawing something that was never recorded or is no longer in force."""
    return Refused(
        Code.ITEM_UNKNOWN, {"given": " ".join((item.word(), *identifying_fields(item).values()))}
    )
