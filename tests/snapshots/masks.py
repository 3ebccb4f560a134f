"""Lasting names for hashes, keys and IDs, which nobody can review and which change with any earlier event."""

import re

_EVERYWHERE = (
    (r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "<id>"),
    (r"\b(units|ballots|pledges)/\d+\b", r"\1/<version>"),
    (r"\d{65,}", "<number>"),
    (r"\(\.bel, [\d.]+ byte\), SHA-256: \w+", "(.bel, <size> byte), SHA-256: <digest>"),
    (r"(Mã xác nhận của sổ: )[^(\n]+ \(", r"\1<root> ("),
)
_DIGEST = (r"\b[0-9a-f]{64}\b", "<digest>")
_CHECKPOINT = ((r"[\w+/]{91}=", "<signature>"), (r"[\w+/]{43}=", "<node>"))
_BY_ROUTE = {
    "/v1/archive": (_DIGEST, *_CHECKPOINT),
    "/v1/entries/{position}": ((r"eyJ[\w.-]+", "<signed event>"),),
    "/v1/feed": ((r'"(\d+)-[0-9a-f]{16}"', r'"\1-<root>"'),),
    "/v1/fingerprints": (_DIGEST,),
    "/v1/proofs/{position}": _CHECKPOINT,
    "/v1/units/{code}/tasks": ((r"(paper-attached)\.[0-9a-f]{8}", r"\1.<event>"),),
}


def mask(text, names, route=None):
    """Return *text* with the log's *names* for its hashes and keys, and without other such values."""
    # Events use the URL-safe alphabet of Base64, and secret ballots the standard one.
    for token in (r"[\w-]{43,}", r"[\w+/]{43,}"):
        text = re.sub(token, lambda found: names.get(found[0], found[0]), text)
    for pattern, name in (*_BY_ROUTE.get(route, ()), *_EVERYWHERE):
        text = re.sub(pattern, name, text)
    return text
