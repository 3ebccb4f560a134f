"""Which offices have handed in their receipts. A lost last entry leaves no gap, so only its office can tell."""

from collections import defaultdict
from datetime import date
lazy from collections.abc import Collection, Iterator

from services.tools.restoring.putting_back.arrivals import Arrival, is_signed_by_its_key
from thidua.clock import from_ms
from thidua.contracts import SERVICES
from thidua.contracts.units import InvitationAccepted, KeyRotated
from thidua.deciding.root_keys import is_root_key_name
from thidua.deciding.state import registry_of
from thidua.errors import RejectError
from thidua.language import both
lazy from services.backups.verified_log import LogToRestore
lazy from thidua.client.receipt_files import KeptReceipts
lazy from thidua.deciding.registry import Key


class UnknownOfficeError(RejectError):
    """``--answered`` names no office of the log."""

    remedy = both(
        "Hãy dùng mã đơn vị như trong kế hoạch. Chưa ghi gì.",
        "Use the office's code as the plan shows it. Nothing was written.",
    )

    def __init__(self, code: str) -> None:
        super().__init__(
            both(
                f"--answered {code}: sổ không có cơ quan này",
                f"--answered {code}: the log has no such office",
            )
        )


class Answers:
    """
    The offices whose receipts are missing from *files*, except those that the operator knows to have *answered*.

    An office has answered once the files hold, for each of its keys, the last event that *log* has from it.
    """

    def __init__(self, log: LogToRestore, files: KeptReceipts, answered: Collection[str]) -> None:
        self._log = log
        self._authentic = log.rejudging.authentic
        self._answered = answered
        backup_time = from_ms(max(log.kept.clock.values()))
        # A key that ended later may have signed lost events before that.
        self._ended = {
            key.kid
            for key in self._office_keys()
            if key.status != "active" or key.has_expired(backup_time)
        }
        queued = {one for receipt in files.arrivals for one in receipt.claims.hashes}
        self._unconfirmed = queued - {receipt.receipt.hash for receipt in files.receipts}
        self._heard: set[str] = set()
        self._events: defaultdict[str, list[Arrival]] = defaultdict(list)
        for jws in files.events.values():
            arrival = Arrival.of_signed(jws, 0)
            if arrival is not None and arrival.envelope.aud == log.origin:
                for kid in _keys_shown_by(arrival):
                    self._events[kid].append(arrival)

    def check_codes(self) -> None:
        """Raise :class:`UnknownOfficeError` for a mistyped code."""
        registries = self._authentic.registries()
        known = {*registries, *(code for one in registries.values() for code in one.units)}
        for code in self._answered:
            if code not in known:
                raise UnknownOfficeError(code)

    def find_silent(self, subject: str | None = None) -> dict[str, list[str]]:
        """Return the unheard keys of each office by its code. With a year's *subject*, only those of its cluster and authority."""
        unheard = self._find_unheard(subject)
        return {code: kids for code, kids in unheard.items() if code not in self._answered}

    def find_vouched(self, subject: str | None = None) -> list[str]:
        """Return the offices that count as having answered only on the operator's word."""
        return [code for code in self._find_unheard(subject) if code in self._answered]

    def _find_unheard(self, subject: str | None) -> dict[str, list[str]]:
        concerned = None if subject is None else self._offices_of(subject)
        unheard = {}
        for code, keys in sorted(self._signing_keys().items()):
            kids = sorted(key.kid for key in keys if not self._is_heard(key.kid))
            if kids and (concerned is None or code in concerned):
                unheard[code] = kids
        return unheard

    def _offices_of(self, subject: str) -> set[str]:
        authority, cluster, year = subject.split("/")
        first_day = date(int(year), 1, 1)
        memberships = self._authentic.registries()[registry_of(subject)].memberships
        units = {
            one.unit
            for one in memberships
            if one.cluster == cluster and (one.last_day is None or one.last_day >= first_day)
        }
        return {authority, *units}

    def find_unconfirmed(self) -> list[Arrival]:
        """Return the events that the door had queued, and of whose decision no file has a receipt."""
        events = {one.jws.hash: one for own in self._events.values() for one in own}
        return list(filter(self._is_unconfirmed, events.values()))

    def _is_unconfirmed(self, event: Arrival) -> bool:
        if event.jws.hash not in self._unconfirmed:
            return False
        return event.envelope.seq > self._authentic.head(event.service, event.jws.kid).seq

    def _office_keys(self) -> Iterator[Key]:
        """Yield the offices' signing keys, and their invitations, which may have become such keys."""
        for registry in self._authentic.registries().values():
            invited = (one.key for one in registry.invitations.values() if one.use == "sign")
            for key in (*registry.keys.values(), *invited):
                if key.use != "prepare" and not key.owner.startswith("/services/"):
                    yield key

    def _signing_keys(self) -> dict[str, list[Key]]:
        """Return each office's keys that could sign at any time since the backup."""
        keys = defaultdict(list)
        for key in self._office_keys():
            if key.kid not in self._ended:
                keys[key.owner.rpartition("/")[2]].append(key)
        # The root key lies in a safe, unless the authority has no other.
        first_root = self._log.first_root_kid
        return {
            code: [key for key in own if not is_root_key_name(key.kid, first_root)] or own
            for code, own in keys.items()
        }

    def _is_heard(self, kid: str) -> bool:
        if kid in self._heard:
            return True
        events = [
            one for one in self._events[kid] if is_signed_by_its_key(one.jws, self._authentic)
        ]
        if any(map(self._is_unconfirmed, events)):
            return False
        hashes = {one.jws.hash for one in events} | {one.envelope.prev for one in events}
        heads = (self._authentic.head(service, kid) for service in SERVICES)
        # A file that lacks a key's last kept event is older than the backup, or from another device.
        if events and all(head.hash in hashes for head in heads if head.seq):
            self._heard.add(kid)
        return kid in self._heard


def _keys_shown_by(arrival: Arrival) -> Iterator[str]:
    """Yield the key that signed an event, and one that came into being with it on the same device."""
    yield arrival.jws.kid
    match arrival.envelope.data:
        case InvitationAccepted(kid=kid) | KeyRotated(new_kid=kid):
            yield kid
        case _:
            pass
