"""The name under which a deciding service's key is registered, and the two reasons why it may be unable to sign."""

from collections.abc import Mapping

from thidua.contracts.units import KeyRegisteredV2
from thidua.deciding.log_index import service_key_id, service_source
from thidua.errors import RetryError
from thidua.language import both
lazy from thidua.contracts import EventData
lazy from thidua.deciding.registry import Key


class ServiceKeyRevokedError(Exception):
    """Raised when a service must sign with its revoked key. Releases before 0.6.0 recorded such revocations."""


class ServiceKeyUnregisteredError(RetryError):
    """Raised when a service must sign with a new key that the authority has not registered yet."""

    def __init__(self, service: str) -> None:
        super().__init__(
            f"{service}: "
            + both("khóa mới của dịch vụ chưa được đăng ký", "its new key is not registered yet")
        )


def is_revoked(key: Key | None) -> bool:
    """Return whether a service's key is registered and can no longer sign."""
    return key is not None and key.status != "active"


def find_service_kid(keys: Mapping[str, Key], service: str, spki: str) -> str | None:
    """Return the name of the *service*'s key *spki* among the registered *keys*, or ``None`` if it awaits registration."""
    first = keys.get(service_key_id(service))
    if first is None or first.spki == spki:
        return service_key_id(service)
    own = service_source(service), spki
    return next((key.kid for key in keys.values() if (key.owner, key.spki) == own), None)


def registers_service_key(data: EventData, service: str) -> bool:
    """Return whether an event registers a key of *service*."""
    return isinstance(data, KeyRegisteredV2) and data.owner == service_source(service)
