"""The look-up by public key, with which a browser finds what a key file or a sign-in code opens."""

from datetime import date, datetime
from typing import Any

from services.common.access.readers import check_unit_active
from services.portal.core.rendering.formatting import Formatter
from services.reporting.read_models.keys.invitations import find_invitations
from thidua.clock import local_day
from thidua.contracts.units import KeyRegisteredV2
from thidua.deciding.key_offices import units_of_office
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.deciding.registry import Key


def look_up_key(ledger: Ledger, read: ReadSnapshot, spki: str, now: datetime) -> dict[str, Any]:
    """Return a public key's registration as ``keys``, or else its pending or declined ``requests``."""
    day = local_day(now)
    registries = [ledger.registry(code) for code in ledger.authorities()]
    keys = [
        {
            **_office(read, key.owner),
            **{name: getattr(key, name) for name in ("kid", "alg", "spki", "use", "status")},
            "authority": registry.authority,
            "unit_ended": check_unit_active(key.owner, registries, day) is not None,
            "offers": _offers(ledger, read, key, day),
        }
        for registry in registries
        for key in registry.keys.values()
        if key.spki == spki and not key.owner.startswith("/services/")
    ]
    return {"keys": keys, "requests": [] if keys else _requests(read, spki, now)}


def _requests(read: ReadSnapshot, spki: str, now: datetime) -> list[dict[str, Any]]:
    return [
        {
            **_office(read, invitation.owner),
            "kid": invitation.new_kid,
            "alg": invitation.request["alg"],
            "spki": spki,
            "use": invitation.use,
            "status": status,
            "authority": invitation.authority,
        }
        for stored_status, status in (("pending", "pending"), ("revoked", "declined"))
        for invitation in find_invitations(read, now, status=stored_status)
        if invitation.request and invitation.request["spki"] == spki
    ]


def _office(read: ReadSnapshot, source: str) -> dict[str, Any]:
    code = source.rpartition("/")[2]
    names = {language: Formatter(language, read).name(code) for language in ("vi", "en")}
    return {"source": source, "names": names}


def _offers(ledger: Ledger, read: ReadSnapshot, key: Key, day: date) -> dict[str, Any]:
    """Return whether a key's holder can add a ``code``, and the ``unit`` of which an authority's secretary can take a key."""
    is_personal = key.spki != ledger.root_spki
    can_sign = key.status == "active" and key.use == "sign"
    if not (is_personal and can_sign) or ledger.units.version() < KeyRegisteredV2.SINCE:
        return {}
    offers: dict[str, Any] = {"code": True}
    _, kind, code = key.owner.split("/")
    if kind == "authorities":
        registry = ledger.registry(code)
        own_units = registry.directly_registered_units
        units = [
            unit
            for unit in units_of_office(registry, own_units, key.kid)
            if own_units[unit].exists(day)
        ]
        if len(units) == 1:
            offers["unit"] = _office(read, f"/units/{units[0]}")
    return offers
