"""A secretary who holds a key of the authority."""

from services.portal.core.desk.held_keys import HELD_KEYS_COOKIE
from tests.portal.features.workspace.office import Office
from tests.portal.support.open_desk import AUTHORITY, ORIGIN
from thidua.client.door_client import Publisher
from thidua.client.key_request import KeyRequest
from thidua.signing import Algorithm, SigningKey

SOURCE = f"/authorities/{AUTHORITY}"


def secretary(authority, name):
    """Return a person with a key of the authority that the operator has confirmed."""
    key = SigningKey.generate(Algorithm.EDDSA)
    kid = f"{AUTHORITY}/{name}"
    request = KeyRequest.of(key, origin=ORIGIN, owner=SOURCE, kid=kid, use="sign")
    authority.desk.publish_event(request.data_by(SOURCE))
    office = Office(authority.desk, Publisher(ORIGIN, SOURCE, kid, key))
    office.client.cookies.set(HELD_KEYS_COOKIE, kid)
    return office
