"""Registering a key on a running server, and signing commands with it."""

from tests.tools.running.recovery import record
from tests.tools.running.running import ORIGIN
from thidua.client.door_client import Publisher
from thidua.client.key_request import KeyRequest
from thidua.signing import Algorithm, SigningKey


def new_key(owner, kid):
    """Return a publisher with a new key, and the request to register that key."""
    key = SigningKey.generate(Algorithm.ES256)
    return Publisher(ORIGIN, owner, kid, key), KeyRequest.of(
        key, origin=ORIGIN, owner=owner, kid=kid
    )


def register_key(served, authority, owner, kid):
    publisher, request = new_key(owner, kid)
    record(served.url, authority, "key-registered.v2", request.key.model_dump(mode="json"))
    return publisher


def signing_options(served, publisher):
    file = served.folder / f"{publisher.kid.replace('/', '-')}.pem"
    file.write_bytes(publisher.key.to_pem())
    return "--source", publisher.source, "--kid", publisher.kid, "--key-file", str(file)
