from collections.abc import Iterator

import pytest
import redis
from cryptography.hazmat.primitives import serialization

from services.common.installation.private_files import password_digest
from services.tools.installation.provisioning.redis_users import PUBLISHER, publisher_acl_rule
from tests.publishers.samples import SAMPLES, Running
from tests.system.one_unit import ORIGIN, one_unit
from thidua.signing import Algorithm, SigningKey

PASSWORD = "mat-khau"


@pytest.fixture(scope="session")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    folder = tmp_path_factory.mktemp("publishers")
    with one_unit(folder, Running, THIDUA_ACCESS="members") as house:
        house.must("access-granted", {"unit": "LCA", "basis": "QĐ 2"})
        for name in [*(sample.name for sample in SAMPLES), "csharp"]:
            house.register(f"LCA/{name}", f"{name}.pem")
        other = SigningKey.generate(Algorithm.EDDSA)
        doors = {"door": house.founding.services["door"], "other-door": other}
        for file, signer in (doors | {"es256-door": SigningKey.generate(Algorithm.ES256)}).items():
            private = serialization.load_pem_private_key(signer.to_pem(), None)
            public = private.public_key().public_bytes(
                serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo
            )
            (folder / f"{file}.pub").write_bytes(public)
        with redis.Redis.from_url(house.system.redis_url) as admin:
            rule = publisher_acl_rule("LCA", password_digest(PASSWORD))
            admin.execute_command("ACL", "SETUSER", f"{PUBLISHER}LCA", *rule.split())
        (folder / "password").write_text(PASSWORD)
        house.environment = {
            "THIDUA_URL": house.system.url("door"),
            "THIDUA_ORIGIN": ORIGIN,
            "THIDUA_SOURCE": "/units/LCA",
            "THIDUA_DOOR_KEY": str(folder / "door.pub"),
            "THIDUA_REDIS": f"127.0.0.1:{house.system.valkey.port}",
            "THIDUA_REDIS_PASSWORD": str(folder / "password"),
        }
        yield house
