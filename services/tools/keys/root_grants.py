"""What root keys have granted and is still in force, and the other open invitations. Replacing a root key ends none of it."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Self

from services.common.installation.suggestions import with_commands
from thidua.clock import from_ms
from thidua.contracts.units import InvitationAccepted, KeyRegisteredV2, KeyRotated, ReadTokenIssued
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.deciding.root_keys import is_root_key_name
from thidua.language import both
from thidua.log import read_entry
lazy from services.backups.verified_log import LogToRestore


@dataclass(frozen=True, slots=True)
class RootGrants:
    """
    The open ``invitations`` with their issuers, the active ``keys`` of offices, and the names of the read ``tokens``.

    A key counts if a root key registered it or invited its holder, or if it succeeds such a key.
    ``other_invitations`` describes the open invitations that other keys have issued, as at the desk.
    """

    invitations: Mapping[str, str]
    keys: Sequence[str]
    tokens: Sequence[str]
    other_invitations: Sequence[str]

    @classmethod
    def find(cls, log: LogToRestore, root_kids: Iterable[str]) -> Self:
        """Return what the keys named *root_kids* have granted in *log*."""
        issuers = set(root_kids)
        registries = log.rejudging.authentic.registries().values()
        invited = {
            kid: invitation
            for registry in registries
            for kid, invitation in registry.invitations.items()
            if invitation.issued_with in issuers
        }
        granted: set[str] = set()
        digests = set()
        arrival_ms = 0
        for position, raw in log.entries(0 if issuers else log.kept.position - 1):
            entry = read_entry(position, raw)
            arrival_ms = max(arrival_ms, entry.rx_ms)
            if not entry.is_recorded or judged_by(entry) != "units":
                continue
            event = recorded_event(entry)
            match event.data:
                case KeyRegisteredV2(kid=kid) if event.kid in issuers:
                    granted.add(kid)
                case InvitationAccepted(kid=kid, invitation=invitation) if invitation in invited:
                    granted.add(kid)
                case KeyRotated(kid=kid, new_kid=new_kid) if kid in granted or kid in issuers:
                    granted.add(new_kid)
                case ReadTokenIssued(digest=digest) if event.kid in issuers:
                    digests.add(digest)
        now = from_ms(arrival_ms)
        still_open = {
            kid: invitation
            for registry in registries
            for kid, invitation in registry.invitations.items()
            if invitation.key.status == "active" and not invitation.key.has_expired(now)
        }
        return cls(
            {kid: one.issued_with for kid, one in still_open.items() if kid in invited},
            [
                f"{kid} ({key.owner})"
                for kid, key in sorted(log.registered_keys().items())
                if kid in granted
                and key.status == "active"
                and not _is_servers(kid, key.owner, log)
            ],
            [
                token.name
                for registry in registries
                for digest, token in registry.read_tokens.items()
                if digest in digests and token.is_valid(now.date())
            ],
            [
                f"{kid} ({one.issued_with} → {one.key.owner})"
                for kid, one in sorted(still_open.items(), key=lambda item: item[1].key.owner)
                if kid not in invited
            ],
        )

    def describe(self) -> Iterator[str]:
        """Yield the authority's tasks, if there are any."""
        if self.keys:
            task = both(
                "Các khóa sau do khóa gốc cũ cấp và vẫn ký được. Cơ quan chủ trì thu hồi khóa nào không ai nhận:",
                "The old root key issued these keys, which still sign. The authority revokes any that nobody recognises:",
            )
            yield with_commands(task, *self.keys)
        if self.tokens:
            task = both(
                "Các mã xem sau do khóa gốc cũ cấp và vẫn dùng được. Cơ quan chủ trì thu hồi rồi cấp lại:",
                "The old root key issued these read tokens, which still work. The authority revokes them and issues new ones:",
            )
            yield with_commands(task, *self.tokens)
        if self.other_invitations:
            task = both(
                "Các giấy mời sau không do khóa gốc cũ cấp nên vẫn dùng được. Nơi đã mời thu hồi trên Bàn làm việc giấy nào mà người đã nghỉ có thể đã thấy:",
                "The old root key did not issue these invitations, so they still work. Each issuer revokes at the desk any that the leaver may have seen:",
            )
            yield with_commands(task, *self.other_invitations)


def _is_servers(kid: str, owner: str, log: LogToRestore) -> bool:
    return owner.startswith("/services/") or is_root_key_name(kid, log.first_root_kid)
