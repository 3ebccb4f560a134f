"""
The key with which the user will sign, which a dry run needs because the rule on one's own unit depends on it.

The browser names its unlocked keys in a cookie. That proves nothing and grants nothing: the judge sees the real signature.
"""

from contextvars import ContextVar
from typing import Final

from fastapi import Request

lazy from thidua.deciding.registry import Registry

HELD_KEYS_COOKIE: Final = "thidua_keys"
_HELD: Final[ContextVar[str]] = ContextVar("held_keys", default="")


async def capture_held_keys(request: Request) -> None:
    """Note the request's keys. This is a coroutine so that the route's handler shares its context."""
    _HELD.set(request.cookies.get(HELD_KEYS_COOKIE, ""))


def held_authority_kid(registry: Registry) -> str:
    """Return the id of the authority's key that the browser would choose, or nothing if it has none."""
    named = (registry.keys.get(kid) for kid in _HELD.get().split(":"))
    owner = f"/authorities/{registry.authority}"
    held = [key for key in named if key and key.owner == owner and key.status == "active"]
    preferred = [key for key in held if key.use == "sign"] or held
    return preferred[-1].kid if preferred else ""
