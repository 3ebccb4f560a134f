"""
An audit of the ways in which a log's operator could act in others' names or change history.

It reports uses of the root key, keys added for someone else, restores from a backup and corrections of the
clock.
"""

from collections.abc import Callable
from dataclasses import dataclass, field

from thidua.audit.caveats import MAX_RESULTS, Caveat, affected_results, format_time
from thidua.clock import to_ms
from thidua.contracts import Event, Scope
from thidua.contracts import units as u
from thidua.deciding.genesis import BY as GENESIS
from thidua.deciding.log_index import judged_by
from thidua.deciding.root_keys import is_root_key_name
lazy from thidua.log.entry import Entry


@dataclass(slots=True)
class _KeyUse:
    """The use of a questionable signing key: where it became questionable, how many events it signed, and the results they affect."""

    position: int
    owner: str
    events: int = 0
    affects: dict[str, None] = field(default_factory=dict)


class PowerReview:
    """
    An auditor that reads accepted events and reports where the operator may have acted for others or changed history.

    If *focus* names a cycle or registry, only the affected results in it are listed.
    """

    def __init__(self, report: Callable[[Caveat], None], focus: str | None = None) -> None:
        self._report = report
        self._focus = focus
        self._root_owner = ""
        self._first_root_kid = ""
        self._root_kids: set[str] = set()
        self._is_handed_over = False
        self._root_uses: dict[str, _KeyUse] = {}
        self._added_keys: dict[str, _KeyUse] = {}
        self._owners_with_key: set[str] = set()
        self._invitations_by_others: dict[str, str] = {}
        self._open_cycles: dict[str, None] = {}

    def observe(self, entry: Entry, event: Event) -> None:
        """Review the next recorded event."""
        if event.kid in self._added_keys:
            self._count_event(self._added_keys[event.kid], entry, event)
        if event.kid in self._root_kids:
            if entry.by != GENESIS and not self._is_root_key_handover(event):
                use = self._root_uses.setdefault(event.kid, _KeyUse(entry.position, event.source))
                self._count_event(use, entry, event)
        elif event.source == self._root_owner:
            self._is_handed_over = True
        if event.data.SCOPE is Scope.REGISTRY:
            self._observe_registry_event(entry, event)
        elif event.data.TYPE == u.CycleClosed.TYPE:
            self._open_cycles.pop(event.subject, None)
        elif event.data.TYPE == u.CycleOpened.TYPE and self._focus in (None, event.subject):
            self._open_cycles[event.subject] = None

    def finish(self) -> None:
        """Report each use of the root key and each key added for someone else, with the number of events that it signed."""
        for kid, use in self._root_uses.items():
            vi = f"khóa gốc {kid}, được tạo trên máy chủ, đã ký {use.events} sự kiện kể từ đây"
            en = f"the root key {kid}, which was made on the server, signed {use.events} events from here on"
            self._report_key("root-key", kid, use, vi, en)
        for kid, use in self._added_keys.items():
            vi = f"{use.owner} đã có khóa, nhưng khóa {kid} do nơi khác đăng ký và đã ký {use.events} sự kiện"
            en = f"{use.owner} already had a key, but somebody else added {kid}, which signed {use.events} events"
            self._report_key("added-key", kid, use, vi, en)

    def is_added_key(self, kid: str) -> bool:
        """Return whether somebody else added the key for an office that already had one."""
        return kid in self._added_keys

    def _report_key(self, kind: str, kid: str, use: _KeyUse, vi: str, en: str) -> None:
        self._report(Caveat(kind, "V07", use.position, vi, en, tuple(use.affects), kid=kid))

    def _count_event(self, use: _KeyUse, entry: Entry, event: Event) -> None:
        use.events += 1
        if len(use.affects) > MAX_RESULTS or self._focus not in (None, event.subject):
            return
        ballot = getattr(event.data, "ballot", None)
        [result] = affected_results(judged_by(entry), event.subject, ballot)
        if result not in use.affects:
            use.affects[result if len(use.affects) < MAX_RESULTS else "…"] = None

    def _is_root_key_handover(self, event: Event) -> bool:
        """Return whether an event signed with the root key only sets up the authority's first own keys or revokes the root key."""
        data = event.data
        if isinstance(data, u.KeyRegisteredV2 | u.InvitationIssued):
            return data.owner == self._root_owner and not self._is_handed_over
        return isinstance(data, u.KeyRevoked) and data.kid in self._root_kids

    def _observe_registry_event(self, entry: Entry, event: Event) -> None:
        match event.data:
            case u.LogOpened(root_kid=kid):
                self._root_owner = event.source
                self._first_root_kid = kid
                self._root_kids.add(kid)
            case u.KeyRegisteredV2(kid=kid, owner=owner):
                self._add_key(
                    entry, kid, owner, by_owner=self._is_signed_by_trusted_owner_key(event, owner)
                )
            case u.InvitationIssued(kid=kid, owner=owner) if (
                not self._is_signed_by_trusted_owner_key(event, owner)
            ):
                self._invitations_by_others[kid] = owner
            case u.InvitationAccepted(invitation=invitation, kid=kid, pending=pending):
                by_owner = self._invitations_by_others.pop(invitation, None) is None
                if not pending:
                    self._add_key(entry, kid, event.source, by_owner=by_owner)
            case u.KeyRotated(kid=old, new_kid=new):
                if old in self._root_kids or (
                    event.source == self._root_owner and is_root_key_name(new, self._first_root_kid)
                ):
                    self._root_kids.add(new)
                if old in self._added_keys:
                    self._added_keys[new] = _KeyUse(entry.position, event.source)
            case u.LogRestored(position=kept):
                vi = f"sổ được khôi phục về mục {kept}; các mục sau đó có thể đã mất"
                en = f"the log was restored to entry {kept}; later entries may have been lost"
                self._report(
                    Caveat("restore", "V05", entry.position, vi, en, self._list_undecided_results())
                )
            case u.ClockCorrected():
                wrong, right = format_time(entry.rx_ms), format_time(to_ms(event.time))
                vi = f"đồng hồ của sổ được lùi từ {wrong} về {right}"
                en = f"the log's clock was set back from {wrong} to {right}"
                affects = self._list_undecided_results()
                self._report(Caveat("clock-corrected", "V10", entry.position, vi, en, affects))
            case _:
                pass

    def _is_signed_by_trusted_owner_key(self, event: Event, owner: str) -> bool:
        """Return whether *owner* itself signed the event, with a key that nobody else registered for it."""
        if event.kid in self._root_kids:
            return self._is_root_key_handover(event)
        return event.source == owner and event.kid not in self._added_keys

    def _add_key(self, entry: Entry, kid: str, owner: str, *, by_owner: bool) -> None:
        if owner == self._root_owner and is_root_key_name(kid, self._first_root_kid):
            self._root_kids.add(kid)
        # A revoked key counts too: whoever can add a key can revoke the old one first.
        if owner in self._owners_with_key and not by_owner:
            self._added_keys[kid] = _KeyUse(entry.position, owner)
        if not owner.startswith("/services/"):
            self._owners_with_key.add(owner)

    def _list_undecided_results(self) -> tuple[str, ...]:
        results = [f"cycle {subject}" for subject in self._open_cycles]
        return (*results[:MAX_RESULTS], *("…" for _ in results[MAX_RESULTS : MAX_RESULTS + 1]))
