"""
Passing of the bonus and penalty points that units claim in their Excel files to the form that closes scoring.

The claims are carried in a URL query parameter. The log has no event for a claim, because only the cluster's
chair awards such points.
"""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Annotated, Final, TypeAlias

from fastapi import Query

CLAIMS: Final = "de-nghi"
Claims: TypeAlias = dict[tuple[str, str], Decimal]
"""Points by unit and kind, which is ``bonus`` or ``minus``."""
ClaimsParameter = Annotated[str, Query(alias=CLAIMS, max_length=8000)]
_CLAIM: Final = re.compile(r"([A-Z0-9-]{1,16})_(bonus|minus)_([0-9]{1,7}(?:\.[0-9]{1,2})?)")


def format_claims(claims: Claims) -> str:
    """Encode the bonus and penalty points that units claim as the value of a URL query parameter."""
    return "~".join(f"{unit}_{kind}_{points:f}" for (unit, kind), points in claims.items())


def parse_claims(text: str) -> Claims:
    """
    Decode the bonus and penalty points that units claim from a URL query parameter.

    They only prefill a form, so malformed parts are skipped.
    """
    matches = filter(None, map(_CLAIM.fullmatch, text.split("~")))
    return {(match[1], match[2]): Decimal(match[3]) for match in matches}
