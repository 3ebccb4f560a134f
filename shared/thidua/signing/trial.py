"""The signed form of an event that is only tried."""

from typing import Final

from thidua.signing.jws import header_of, parse_jws

TRIAL_TYP: Final = "thidua-trial+jws"
"""The signature covers this header value, and every release refuses it for an event."""


def with_event_header(token: bytes) -> bytes:
    """Return a trial in the form that the services parse. Its signature does not match, so no door admits it."""
    trial = parse_jws(token, TRIAL_TYP)
    return header_of(trial.alg, trial.kid).encode() + token[token.index(b".") :]
