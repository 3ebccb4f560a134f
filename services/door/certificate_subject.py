"""Parsing of a client certificate's subject from a TLS proxy: RFC 4514 and the nginx, Apache, HAProxy and Caddy variants."""

import re
from typing import Final

_ATTRIBUTE: Final = re.compile(
    r"""\ *+(?P<type>[A-Za-z0-9][A-Za-z0-9.-]*+)\ *+=\ *+
    (?:\#(?P<der>(?:[0-9A-Fa-f]{2})++)
      |"(?P<quoted>(?:[^"\\]|\\[0-9A-Fa-f]{2}|\\[\ "\#+,;<=>\\])*+)"
      |(?P<text>(?:[^"+,;\\]|\\[0-9A-Fa-f]{2}|\\[\ "\#+,;<=>\\])*+))
    (?P<end>[+,;]|\Z)""",
    re.VERBOSE,
)
"""
The pattern for one attribute of a distinguished name and the separator after it.

Any attribute type is accepted, because certificate authorities use more types than a fixed table could list.
"""
_ESCAPED: Final = re.compile(rb"\\(?:([0-9A-Fa-f]{2})|(.))", re.DOTALL)
_COMMON_NAME: Final = frozenset({"cn", "commonname", "2.5.4.3", "oid.2.5.4.3"})
_ENCODINGS: Final = {
    0x0C: "utf-8",
    0x13: "ascii",
    0x14: "latin-1",
    0x16: "ascii",
    0x1E: "utf-16-be",
}
"""The Python codec for each X.520 string type, keyed by DER tag."""
_DER_SHORT_FORM_LIMIT: Final = 0x80
"""The smallest DER length that needs more than one byte to encode. No publisher code is that long."""


def common_name(subject: str | None) -> str | None:
    """Return the common name in *subject*, or ``None`` if there is not exactly one or the subject cannot be parsed."""
    names, offset, separator = [], 0, ","
    while separator:
        attribute = _ATTRIBUTE.match(subject or "", offset)
        if attribute is None:
            return None
        if attribute["type"].lower() in _COMMON_NAME:
            names.append(_attribute_value(attribute))
        offset, separator = attribute.end(), attribute["end"]
    return names[0] if len(names) == 1 else None


def _attribute_value(attribute: re.Match[str]) -> str | None:
    if attribute["der"] is not None:
        return _decode_der_string(bytes.fromhex(attribute["der"]))
    # The server decodes header values as Latin-1, whatever encoding the proxy used.
    raw = (attribute["quoted"] or attribute["text"] or "").encode("latin-1", "replace")
    unescaped = _ESCAPED.sub(
        lambda escape: bytes.fromhex(escape[1].decode()) if escape[1] else escape[2], raw
    )
    return unescaped.decode("utf-8", "replace")


def _decode_der_string(der: bytes) -> str | None:
    tag, length, content = der[0], der[1:2], der[2:]
    if (
        tag not in _ENCODINGS
        or length != bytes([min(len(content), _DER_SHORT_FORM_LIMIT)])
        or len(content) >= _DER_SHORT_FORM_LIMIT
    ):
        return None
    return content.decode(_ENCODINGS[tag], "replace")
