"""The conversion of an archived log entry to the CloudEvent that subscribers receive from their streams or the HTTP feed."""

import json
import re
from collections.abc import Iterable, Iterator
from datetime import date
from typing import Any, Final, NamedTuple, Protocol

from thidua.clock import format_ms, from_ms, local_day
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.contracts import wire_names
from thidua.contracts.base import next_year
from thidua.signing.jws import read_accepted_jws
lazy from services.reporting.engine.withholding import TextMask
lazy from thidua.log import Entry

_COPIED_ATTRIBUTES: Final = (
    *("specversion", "id", "source", "type", "subject", "time", "datacontenttype"),
    *("cause", "correction", "onbehalfof", "document", "stated"),
)
_UNIT_FIELDS: Final = (
    *("unit", "units", "into", "predecessors", "receiving"),
    *("nominee", "member", "recorder"),
)
_UNIT_CODE: Final = re.compile(r"[A-Z0-9][A-Z0-9-]+")
_CONTROLS: Final = re.compile(r"[\x00-\x1f\x7f-\x9f]+")
"""The characters that CloudEvents forbids in an attribute, such as the line break in a correction's reason."""
_AUTHORITY_NEWS: Final = wire_names(
    u.LogRestored,
    u.JudgeActivatedV2,
    u.CalendarPublishedV2,
    u.BaseSalarySet,
    u.RegulationIssuedV4,
    u.DossierRequirementsSet,
    u.TextWithheld,
    u.FileTakenDown,
    p.MovementApproved,
)
"""The registry events that concern the members of all of an authority's clusters."""
_CLUSTER_NEWS: Final = wire_names(
    b.OfficerCarriedOver,
    b.ChairElected,
    b.DeputyElected,
    b.OfficerElectionAnnulled,
    b.OfficerElectionRedated,
    b.OfficerRecognised,
    b.RecognitionRefused,
    b.OfficerTermEnded,
)
"""The events that name one unit but concern its whole cluster."""
_VOTERS_ACTS: Final = wire_names(
    b.VoteCast,
    b.VoteCorrected,
    b.WrittenOpinionReceived,
    s.CredentialRegistered,
    s.SecretVoteCast,
    s.TrackerChecked,
)
"""The events that concern only the voter, never the units that the vote is about."""
_NEWS_NAMES: Final = frozenset(name.split(".")[2] for name in _AUTHORITY_NEWS | _CLUSTER_NEWS)
_VOTE_NAMES: Final = frozenset(name.split(".")[2] for name in _VOTERS_ACTS)


class Memberships(Protocol):
    """The lookups of cluster members and key owners that are needed to convert a log entry to a CloudEvent."""

    def members(self, authority: str, cluster: str | None, day: date) -> Iterable[str]:
        """Return the members of a cluster on a day, or of all of the authority's clusters."""

    def audience(self, cycle: str, event: str, day: date) -> Iterable[str]:
        """Return the units that an event about a whole year concerns. *event* is its type's short name."""

    def key_owner(self, kid: str) -> str | None:
        """Return the source that owns a key or an invitation, such as ``/units/LCA``."""


class OutgoingEvent(NamedTuple):
    """A CloudEvent's JSON, with the attributes that delivery and filters need."""

    position: int
    cursor: str
    type: str
    cluster: str | None
    units: tuple[str, ...]
    json: bytes


def outgoing_event(
    entry: Entry, cursor: str, previous: str, memberships: Memberships, mask: TextMask
) -> OutgoingEvent:
    """
    Convert an accepted entry to a CloudEvent. *previous* is the cursor of the preceding accepted entry.

    The signature is never included, because it would reveal text that is withheld now or later.
    """
    _, event_hash, payload = read_accepted_jws(entry.jws or b"")
    signed = json.loads(payload)
    event = mask.mask_payload(signed, entry.position) if mask else signed
    cluster = _cluster_id_for_event(signed)
    day = local_day(from_ms(entry.rx_ms))
    units = tuple(sorted(set(_units_affected_by_event(signed, cluster, day, memberships))))
    attributes = {name: event.get(name) for name in _COPIED_ATTRIBUTES} | {
        "position": entry.position,
        "cursor": cursor,
        "previous": previous,
        "eventhash": event_hash,
        "recordedtime": format_ms(entry.rx_ms),
        "authority": signed["subject"].partition("/")[0],
        "cluster": cluster,
        # A CloudEvents attribute cannot be a list.
        "units": " ".join(units) or None,
        "withheld": event != signed or None,
        "data": event["data"],
    }
    document = {
        name: _CONTROLS.sub(" ", value) if isinstance(value, str) else value
        for name, value in attributes.items()
        if value is not None
    }
    text = json.dumps(document, ensure_ascii=False, separators=(",", ":"))
    return OutgoingEvent(entry.position, cursor, signed["type"], cluster, units, text.encode())


def _event_type_and_data(event: dict[str, Any]) -> tuple[str, dict[str, Any]]:
    """Return an event's short type name and data. For a withdrawal, return those of the event that it withdraws."""
    name, data = event["type"].split(".")[2], event["data"]
    if name.endswith("-event-withdrawn"):
        return data["event"], data.get("item", {})
    return name, data


def _cluster_id_for_event(event: dict[str, Any]) -> str | None:
    subject: str = event["subject"]
    if "/" in subject:
        return subject.rpartition("/")[0]
    code = _event_type_and_data(event)[1].get("cluster")
    return None if code is None else f"{subject}/{code}"


def _units_affected_by_event(
    event: dict[str, Any], cluster: str | None, day: date, memberships: Memberships
) -> Iterator[str]:
    name, fields = _event_type_and_data(event)
    kid = fields.get("invitation") or fields.get("kid")
    owner = fields.get("owner") or (memberships.key_owner(kid) if kid else None)
    for source in (event["source"], owner):
        # In a trustee's event, the owner is the trustee's number.
        if isinstance(source, str) and source.startswith("/units/"):
            yield source.removeprefix("/units/")
    for value in (event.get("onbehalfof"), *map(fields.get, _UNIT_FIELDS)):
        # A field of the same name can hold something else, such as a member of the counting board.
        items = value if isinstance(value, list) else [value]
        yield from (item for item in items if isinstance(item, str) and _UNIT_CODE.fullmatch(item))
    is_for_all = cluster is not None and not fields.get("unit") and name not in _VOTE_NAMES
    if is_for_all or name in _NEWS_NAMES:
        yield from _all_concerned(event["subject"], name, fields, day, memberships)


def _all_concerned(
    subject: str, name: str, fields: dict[str, Any], day: date, memberships: Memberships
) -> Iterator[str]:
    """Yield the units that an event about a whole authority, cluster or year concerns."""
    if "/" not in subject:
        yield from memberships.members(subject, fields.get("cluster"), day)
        return
    yield from memberships.audience(subject, name, day)
    if name in _NEWS_NAMES and "for_year" in fields:
        # The elected unit leads next year's members, who may be others.
        yield from memberships.audience(next_year(subject, fields["for_year"]), name, day)
