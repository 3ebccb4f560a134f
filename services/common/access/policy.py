"""The table of who may request what in a members-only installation. A request that no rule covers needs a member's credentials."""

import re
from enum import Enum
from functools import cache
from typing import Final, NamedTuple
from urllib.parse import parse_qsl


class AccessLevel(Enum):
    """The credentials that a request must present to be allowed."""

    OPEN = "nothing"
    MEMBER = "a session of a registered key, or a read token"
    SENDER = "the same, or a session of an invitation's key or a rotated key, which follow up their last event"
    CALENDAR = "what a member presents, or a calendar token, which may be in the URL"
    SIGNED = (
        "its own signature, which the route verifies; sessions and read tokens count for nothing"
    )
    OPERATOR = "access to the operator's network; the public proxy does not forward the path"


class AccessRule(NamedTuple):
    """
    The access level required for some URL paths. It applies to the given HTTP methods, or to all if none is given.

    In a path, ``*`` matches within one segment, and a final ``/**`` matches the path and everything below it.
    A rule also covers the English page under ``/en``.
    """

    level: AccessLevel
    paths: str
    methods: str = ""


_READ: Final = "GET HEAD"
POLICY: Final = (
    AccessRule(AccessLevel.OPERATOR, "/health/** /metrics /asyncapi /asyncapi.json", _READ),
    # Decided results and checkpoints.
    AccessRule(AccessLevel.OPEN, "/ket-qua /archive/checkpoint /archive/checkpoints/*", _READ),
    AccessRule(AccessLevel.OPEN, "/v1/archive /v1/status", _READ),
    # Signing in, invitations and help.
    AccessRule(
        AccessLevel.OPEN, "/dang-nhap /dang-nhap/khoa/* /tham-gia /tham-gia/* /cai-dat", _READ
    ),
    AccessRule(AccessLevel.OPEN, "/tro-giup/**", _READ),
    # Files and catalogues that are the same in every installation.
    AccessRule(
        AccessLevel.OPEN, "/static/** /ban-lam-viec/tep/*.js /ban-lam-viec/tep/*/*.js", _READ
    ),
    AccessRule(
        AccessLevel.OPEN, "/bo-phieu /bo-phieu/*.html /bo-phieu/*.js /bo-phieu/*.css", _READ
    ),
    AccessRule(AccessLevel.OPEN, "/bo-phieu/*/*.js", _READ),
    AccessRule(AccessLevel.OPEN, "/bo-phieu/*.svg /v1/event-types/** /v1/refusals/**", _READ),
    AccessRule(AccessLevel.OPEN, "/v1/openapi.json /v1/door/openapi.json /v1/asyncapi.json", _READ),
    # The door.
    AccessRule(AccessLevel.SIGNED, "/v1/events", "POST"),
    AccessRule(AccessLevel.SIGNED, "/v1/drafts/** /v1/evidence/uploads/**"),
    AccessRule(AccessLevel.SIGNED, "/v1/evidence/*/**", "GET POST DELETE"),
    AccessRule(AccessLevel.SENDER, "/v1/keys/**/head /v1/receipts/*"),
    AccessRule(AccessLevel.MEMBER, "/v1/evidence/** /v1/publishers/**"),
    # The notification service. An unsubscribe link carries its own secret.
    AccessRule(AccessLevel.SIGNED, "/v1/notifications/** /thu-bao/ngung-nhan/*"),
    # The voting page's data.
    AccessRule(AccessLevel.MEMBER, "/bo-phieu/*.json"),
    # The portal: pages, the desk, exports and documents.
    AccessRule(
        AccessLevel.MEMBER, "/ /nam/** /don-vi/** /cum/** /tim /du-lieu-mo/** /nop-excel/**"
    ),
    AccessRule(
        AccessLevel.MEMBER, "/su-kien/** /dinh-chinh/** /tu-choi /de-rieng /kiem-tra /bien-nhan"
    ),
    AccessRule(AccessLevel.MEMBER, "/thong-ke /in-thu /in-thu.docx"),
    AccessRule(AccessLevel.MEMBER, "/ban-lam-viec/** /dang-nhap/phien /truc-tiep/**"),
    # The portal: the API and the archive.
    AccessRule(AccessLevel.MEMBER, "/v1/feed /v1/key-leak /v1/rehearsals"),
    AccessRule(AccessLevel.CALENDAR, "/v1/units/*/calendar.ics", _READ),
    AccessRule(
        AccessLevel.MEMBER, "/v1/cycles/** /v1/units/** /v1/clusters/** /v1/keys /v1/outcome"
    ),
    AccessRule(
        AccessLevel.MEMBER,
        "/v1/timeline/** /v1/corrections /v1/typing-errors /v1/entries/** /v1/refused/** /v1/parked",
    ),
    AccessRule(
        AccessLevel.MEMBER, "/v1/fingerprints /v1/receipt /v1/proofs/* /v1/checks /archive/**"
    ),
)
"""The first matching rule applies. A test fails for a route that has none."""

_MEMBER_PARAMETERS: Final = frozenset({"as_of", "bang"})
"""The query parameters that request an earlier state or a table export, which only members get."""


def find_rule(method: str, path: str) -> AccessRule | None:
    """Return the first access rule that matches a request, or ``None``."""
    for rule in POLICY:
        if (not rule.methods or method in rule.methods.split()) and _compile_path_pattern(
            rule
        ).fullmatch(path):
            return rule
    return None


def required_level(method: str, path: str, query: str = "") -> AccessLevel:
    """Return the access level that a request needs; *path* is percent-decoded, as the router sees it."""
    rule = find_rule(method, path)
    # A file server resolves dot segments, so they could lead from an open folder to a closed one.
    if rule is None or ".." in path.split("/"):
        return AccessLevel.MEMBER
    names = {name for name, _ in parse_qsl(query, keep_blank_values=True)}
    return (
        AccessLevel.MEMBER
        if rule.level is AccessLevel.OPEN and names & _MEMBER_PARAMETERS
        else rule.level
    )


@cache
def _compile_path_pattern(rule: AccessRule) -> re.Pattern[str]:
    paths = "|".join(
        re.escape(path).replace(r"/\*\*", "(/.*)?").replace(r"\*", "[^/]+")
        for path in rule.paths.split()
    )
    return re.compile(f"(/en)?({paths})")
