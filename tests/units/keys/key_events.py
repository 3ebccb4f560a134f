"""Registrations of keys."""

from services.units.domain import Cycle
from tests.support.story import Story
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scenarios import ORIGIN, accept
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey, possession_proof

AT = "2020-01-05 08:00"
FIRST, SECOND, THIRD = (SigningKey.generate(Algorithm.EDDSA) for _ in range(3))


def key(
    kid: str, owner: str, signer: SigningKey = FIRST, *, origin: str = ORIGIN
) -> u.KeyRegistered:
    public = signer.verifying_key
    return u.KeyRegistered.model_validate(
        {
            "kid": kid,
            "owner": owner,
            "alg": str(public.alg),
            "spki": public.spki,
            "proof": possession_proof(signer, origin, kid),
        }
    )


def with_key() -> Story[Cycle]:
    story = scenarios.with_units()
    accept(story, AT, year.MINISTRY, key("LCA/2020-1", "/units/LCA"))
    return story
