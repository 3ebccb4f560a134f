"""Client certificates as authorities issue them, through the real proxy to what the door makes of them."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import httpx
import pytest
from cryptography import x509
from cryptography.x509 import NameAttribute, ObjectIdentifier
from cryptography.x509.oid import NameOID

from services.door.certificate_subject import common_name
from tests.deploy.proxies import house, nginx
from tests.support.certificates import AUTHORITY, PRIVATE, issued
from thidua.client.identity import find_identity
from thidua_server.service.embedded_redis import LOOPBACK

COUNTRY = NameAttribute(NameOID.COUNTRY_NAME, "VN")
CODE = NameAttribute(NameOID.COMMON_NAME, "LCA")
SUBJECTS = {
    "code alone": [CODE],
    "address": [COUNTRY, NameAttribute(NameOID.EMAIL_ADDRESS, "so@laocai.example.vn"), CODE],
    "organisation": [
        COUNTRY,
        NameAttribute(NameOID.STATE_OR_PROVINCE_NAME, "Lào Cai"),
        NameAttribute(NameOID.ORGANIZATION_NAME, 'Sở "Văn hóa, Thể thao" + Du lịch; #1'),
        NameAttribute(NameOID.ORGANIZATION_IDENTIFIER, "VATVN-5300100100"),
        NameAttribute(NameOID.SERIAL_NUMBER, "5300100100"),
        CODE,
    ],
    "tax code": [CODE, NameAttribute(NameOID.USER_ID, "MST:5300100100"), COUNTRY],
    "person": [
        CODE,
        NameAttribute(NameOID.GIVEN_NAME, "Văn thư"),
        NameAttribute(NameOID.SURNAME, "Phòng"),
        NameAttribute(NameOID.TITLE, "CN=YBA"),
    ],
    "attribute of its own": [
        COUNTRY,
        NameAttribute(ObjectIdentifier("1.3.6.1.4.1.99999.1"), "CN=YBA," * 30),
        CODE,
    ],
}

pytestmark = pytest.mark.redis


@pytest.fixture(scope="module")
def proxy(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The address of a proxy that asks for client certificates, and is trusted by programs of this test."""
    folder = tmp_path_factory.mktemp("proxy")
    with pytest.MonkeyPatch.context() as environment, house() as behind:
        environment.setenv("THIDUA_DOMAIN", LOOPBACK)
        environment.setenv("SSL_CERT_FILE", str(folder / "tls" / "certificate.pem"))
        with nginx(behind, folder, "tls, the door's", issued(AUTHORITY)) as address:
            yield address


def asked(address: str, folder: Path, certificate: bytes) -> str | None:
    """The header that reaches the door with what this client shows; the one that it sends itself is written over."""
    trusting = httpx.create_ssl_context()
    if certificate:
        (folder / "client.pem").write_bytes(certificate + PRIVATE)
        trusting.load_cert_chain(folder / "client.pem")
    with httpx.Client(verify=trusting) as client:
        answer = client.get(f"{address}/v1/status", headers={"x-client-subject": "CN=YBA"})
    headers: dict[str, str] = answer.json()["headers"]
    return headers.get("x-client-subject")


@pytest.mark.parametrize("name", SUBJECTS)
def test_the_door_reads_the_publisher_from_the_subject_that_the_proxy_passes_on(
    proxy: str, tmp_path: Path, name: str
) -> None:
    subject = asked(proxy, tmp_path, issued(x509.Name(SUBJECTS[name])))
    assert common_name(subject) == "LCA", subject


def test_without_a_certificate_nobody_is_named(proxy: str, tmp_path: Path) -> None:
    assert common_name(asked(proxy, tmp_path, b"")) is None


def test_a_publishers_settings_name_the_certificate_and_token_that_its_client_shows(
    proxy: str, tmp_path: Path
) -> None:
    (tmp_path / "client.pem").write_bytes(issued(x509.Name(SUBJECTS["organisation"])))
    (tmp_path / "client.key").write_bytes(PRIVATE)
    (tmp_path / "token").write_text("k9-f3xq-very-long-token\n")
    (tmp_path / "thidua.toml").write_text(
        f'url = "{proxy}"\ntoken_file = "token"\n'
        'certificate_file = "client.pem"\ncertificate_key_file = "client.key"\n'
    )

    with closing(find_identity({}, {}, tmp_path).door()) as door:
        # The stand-in echoes the request, which the client would not take for a status.
        headers = door._http.get("/v1/status").json()["headers"]

    assert common_name(headers["x-client-subject"]) == "LCA"
    assert headers["authorization"] == "Bearer k9-f3xq-very-long-token"
