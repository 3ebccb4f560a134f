"""The declaration of the access header in the OpenAPI documents, derived from the access policy."""

from typing import Any, Final

from services.common.access.policy import AccessLevel, required_level
from thidua.client.access import CHALLENGE

_SCHEME: Final = "access"
_LEVELS_WITH_HEADER: Final = frozenset(
    {AccessLevel.MEMBER, AccessLevel.SENDER, AccessLevel.CALENDAR}
)


def declare_access_header(document: dict[str, Any]) -> None:
    """Add the header to each operation of *document* that needs it on a members-only site."""
    document["components"].setdefault("securitySchemes", {})[_SCHEME] = {
        "type": "apiKey",
        "in": "header",
        "name": CHALLENGE,
        "description": (
            "Mã xem hoặc phiên đã ký, nếu sổ chỉ dành cho thành viên / "
            "a read token or a signed session, on a members-only site"
        ),
    }
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            if required_level(method.upper(), path) in _LEVELS_WITH_HEADER:
                operation["security"] = [{_SCHEME: []}, {}]
