"""The door's in-memory copy of the authorities' registries: keys, judge versions and the clusters' terminology."""

import json

from thidua.clock import to_ms
from thidua.contracts import Event
from thidua.deciding.registry import Key, Registry
from thidua.deciding.state import Registries
from thidua.signing import payload_of
from thidua.words.terms import CLUSTER, Terms
from thidua_server.rules.sandbox_time import LAST_ARRIVAL_MS
lazy from thidua.log import Entry


class RegistryCache:
    """The registries of all authorities, as of the last log entry that the door has read."""

    def __init__(self) -> None:
        self._registries = Registries()

    def apply(self, event: Event) -> None:
        """Apply a recorded registry event."""
        self._registries.take(event)

    def find_key(self, kid: str) -> Key | None:
        """Return the key registered under *kid*, if any."""
        return self._registries.key(kid)

    def find_event_signing_key(self, kid: str) -> Key | None:
        """Return the registered or one-time key *kid*. Only events may be signed with a one-time key."""
        return self._registries.event_key(kid)

    def registry(self, authority: str) -> Registry | None:
        """Return an authority's registry of units and keys, or ``None`` if the log has no entries for that authority."""
        return self._registries.get(authority)

    def list_registries(self) -> list[Registry]:
        """Return the registries of all authorities."""
        return list(self._registries.values())

    def advanced_ms(self, subject: str) -> int:
        """Return the time to which the authority of *subject* has advanced a sandbox's clock, or 0."""
        registry = self.registry(subject.partition("/")[0])
        if registry is None or registry.clock is None:
            return 0
        # The door of an earlier release accepted any time.
        return min(to_ms(registry.clock), LAST_ARRIVAL_MS)

    def terminology_for_subject(self, subject: str) -> Terms:
        """
        Return the terminology, such as role names, of the cluster named in an event subject.

        Return the default terminology if the subject names no cluster.
        """
        authority, *cycle = subject.split("/")
        registry = self.registry(authority)
        return CLUSTER if registry is None or not cycle else registry.terms(cycle[0], int(cycle[1]))

    def terminology_for_entry(self, entry: Entry) -> Terms:
        """
        Return the cluster's terminology, such as role names, to use in the error message for a refused event.

        An accepted event has no error message, so the default terminology is returned for it.
        """
        if entry.is_recorded:
            return CLUSTER
        envelope = entry.said or json.loads(payload_of(entry.jws or b""))
        return self.terminology_for_subject(envelope["subject"])

    def judge_version(self, service: str) -> int:
        """
        Return the version of the decision rules that *service* uses.

        The version is stored in the registry of the authority that initialised the log.
        """
        return max(
            (registry.judges.get(service, 1) for registry in self._registries.values()), default=1
        )

    def list_owner_keys(self, owner: str) -> list[Key]:
        """Return every key that was ever registered for *owner*."""
        registries = self._registries.values()
        return [
            key for registry in registries for key in registry.keys.values() if key.owner == owner
        ]

    def publishers(self) -> set[str]:
        """Return the codes of all key owners other than services."""
        owners = {
            key.owner for registry in self._registries.values() for key in registry.keys.values()
        }
        return {_publisher_code(owner) for owner in owners if not owner.startswith("/services/")}

    def publishers_with_redis_access(self) -> frozenset[str]:
        """Return the units that may publish directly to Redis."""
        return frozenset().union(*(registry.direct for registry in self._registries.values()))

    def find_key_id(self, owner: str, spki: str) -> str | None:
        """Return the id under which *owner*'s active public key is registered, or ``None`` if it is not registered."""
        for registry in self._registries.values():
            for key in registry.keys.values():
                if (key.owner, key.spki, key.status) == (owner, spki, "active"):
                    return key.kid
        return None

    def publisher_of_key(self, kid: str) -> str:
        """Return the code of the key's owner, or an empty string for a service or an unknown key."""
        key = self.find_event_signing_key(kid)
        return (
            "" if key is None or key.owner.startswith("/services/") else _publisher_code(key.owner)
        )


def _publisher_code(source: str) -> str:
    return source.rsplit("/", 1)[-1]
