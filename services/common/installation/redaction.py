"""Finding and hiding the secrets in settings and messages."""

import re
from typing import Final

_CREDENTIALS: Final = (
    re.compile(r"(?<=://)[^/@\s\"]+(?=@)"),
    re.compile(r"-----BEGIN [A-Z ]+-----.*?(?:-----END [A-Z ]+-----|\Z)", re.DOTALL),
    re.compile(r"(?<=password=)[^&\s\"\\]+"),
    re.compile(r"\bBearer\s+\S+", re.IGNORECASE),
)
_SECRET: Final = (
    *_CREDENTIALS,
    # THIDUA_SECRETS, THIDUA_SECRETS_DIR and the _FILE settings are only paths.
    re.compile(
        r"\bTHIDUA_(?!SECRETS(?:_DIR)?\b)(?:\w*SECRET\w*|PUBLISHER_TOKENS|READ_TOKEN|WEBHOOKS|ALERTS)(?<!_FILE)"
        r"""[ \t]*=[ \t]*(?:"[^"]+"|'[^']+'|(?:(?<==)#|[^\s"'#])[^\n"\\]*)"""
    ),
)


def contains_credentials(text: str) -> bool:
    """Return whether *text* contains URL credentials, a private key or a bearer token."""
    return any(pattern.search(text) for pattern in _CREDENTIALS)


def redact_secrets(text: str) -> str:
    """Return *text* with URL credentials, private keys, bearer tokens and secret settings redacted."""
    for pattern in _SECRET:
        text = pattern.sub("…", text)
    return text
