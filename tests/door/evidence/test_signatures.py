"""Digital signatures inside files: what is said of each, and to whom it is said."""

from __future__ import annotations

import hashlib
import json
from datetime import UTC, datetime
from io import BytesIO
from typing import TYPE_CHECKING

import pytest
from cryptography import x509
from pydantic import SecretStr

from services.door.evidence import pdf_signatures, signatures
from services.door.evidence.signatures import Signature, SignatureReader
from services.door.evidence.store import FileUsage, FolderStore
from services.door.settings import DoorSettings
from tests.door.evidence.sender import STORED, Sender
from tests.door.evidence.signed_files import (
    OFFICE,
    ROOT,
    SIGNER,
    edited_after_signing,
    plain,
    revocation_list,
    signed,
)
from thidua.clock import WallClock
from thidua.errors import SettingsError
from thidua.signing import parse_jws

if TYPE_CHECKING:
    from pathlib import Path

    from tests.door.stack import DoorStack

ONE = signed("Giám đốc")
STATES = {
    "signed by one": (ONE, ["intact"]),
    "signed by one after the other": (signed("Giám đốc", "Văn thư"), ["intact", "intact"]),
    "changed afterwards": (ONE.replace(b"BT ET", b"BT EX", 1), ["changed"]),
    "with more text afterwards": (edited_after_signing(ONE), ["partial"]),
}
FILES = {
    "not signed": (plain(), []),
    "signed": STATES["signed by one"],
    "cut off": (ONE[:-200], ["unreadable"]),
    "not a PDF behind its first line": (b"%PDF-1.4\n/ByteRange\n%%EOF", ["unreadable"]),
}


@pytest.fixture(autouse=True)
def patient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Whatever else this machine does, each file is read."""
    monkeypatch.setattr(signatures, "SECONDS", 600.0)


def roots_of(file: Path) -> Path | None:
    """What a door makes of its setting."""
    url = SecretStr("redis://127.0.0.1:1")
    return DoorSettings(
        origin="sandbox/x/1", redis_url=url, signature_roots=file
    ).trusted_roots_file


def found_in(
    folder: Path, content: bytes, roots: Path | None = None
) -> tuple[Signature, ...] | None:
    """What is said of a kept file."""
    source = folder / "source"
    source.write_bytes(content)
    sha256 = hashlib.sha256(content).hexdigest()
    store = FolderStore(folder / "store")
    store.put(sha256, source)
    use = FileUsage(WallClock().now_ms(), sha256, "A/B/2020", "SOA", len(content), "pdf", "x.pdf")
    return SignatureReader(store, folder, roots).read_signatures(use)


@pytest.mark.parametrize("name", STATES)
def test_each_signature_is_said_to_be_what_it_is(name: str) -> None:
    content, states = STATES[name]
    found = pdf_signatures._validate_signatures(BytesIO(content), datetime.now(UTC), [])
    assert [one["state"] for one in found] == states


@pytest.mark.parametrize("name", FILES)
def test_a_file_is_read_in_a_process_of_its_own_which_may_fail(tmp_path: Path, name: str) -> None:
    content, states = FILES[name]
    assert [one.state for one in found_in(tmp_path, content)] == states


def test_an_issuer_is_trusted_once_the_operator_has_installed_its_root(tmp_path: Path) -> None:
    roots = tmp_path / "roots.pem"
    roots.write_bytes(b"# Roots of the tests\n" + ROOT)
    [found] = found_in(tmp_path, ONE, roots_of(roots))
    assert found.state == "trusted"
    assert found.signer == f"{SIGNER}, {OFFICE}"
    assert found.issuer == "Example CA"


LISTS = {
    "revoked yesterday": (revocation_list(1), True),
    "in a list that nobody renewed": (revocation_list(400), True),
    "in the second list": (revocation_list(1, serial=7) + revocation_list(1), True),
    "its issuer is revoked": (
        revocation_list(1, serial=x509.load_pem_x509_certificate(ROOT).serial_number),
        True,
    ),
    "revoked after the file was stored": (revocation_list(-1), False),
    "another certificate": (revocation_list(1, serial=7), False),
    "the same number of another issuer": (
        revocation_list(1, issuer=x509.Name.from_rfc4514_string("CN=Other CA")),
        False,
    ),
}


@pytest.mark.parametrize("name", LISTS)
def test_a_certificate_that_an_installed_list_revokes_is_not_trusted(
    tmp_path: Path, name: str
) -> None:
    lists, revoked = LISTS[name]
    roots = tmp_path / "roots.pem"
    roots.write_bytes(ROOT + lists)
    [found] = pdf_signatures._validate_signatures(
        BytesIO(ONE), datetime.now(UTC), [str(roots_of(roots))]
    )
    assert found["state"] == ("revoked" if revoked else "trusted")


def test_a_file_of_roots_without_a_certificate_trusts_nobody(tmp_path: Path) -> None:
    roots = tmp_path / "roots.pem"
    roots.write_text("# none yet\n", encoding="utf-8")
    assert roots_of(roots) is None


@pytest.mark.parametrize(
    "text",
    [None, "-----BEGIN CERTIFICATE-----\nno\n", f"{ROOT.decode()}-----BEGIN X509 CRL-----\nno\n"],
    ids=["no file", "a certificate", "a revocation list"],
)
def test_roots_that_cannot_be_read_are_named_at_the_start(tmp_path: Path, text: str | None) -> None:
    roots = tmp_path / "roots.pem"
    if text is not None:
        roots.write_text(text, encoding="utf-8")
    with pytest.raises(SettingsError, match="THIDUA_SIGNATURE_ROOTS"):
        roots_of(roots)


def test_a_machine_that_is_too_busy_to_look_says_nothing_of_the_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(signatures, "SECONDS", 0.01)
    assert found_in(tmp_path, ONE) is None


@pytest.mark.asyncio(loop_scope="module")
async def test_the_log_says_what_a_signature_is_worth_and_only_those_concerned_learn_whose_it_is(
    house: DoorStack,
) -> None:
    sender = Sender(house, "SOA")
    _, place = await sender.put(ONE)
    await sender.becomes(place, ONE, "recorded")
    sha256 = hashlib.sha256(ONE).hexdigest()
    payloads = [
        parse_jws(entry.jws).payload for entry in await house.entries() if entry.jws is not None
    ]
    [said] = [one for one in payloads if STORED.encode() in one and sha256.encode() in one]
    assert json.loads(said)["data"]["signatures"] == ["intact"]
    assert SIGNER not in said.decode()

    answer = await Sender(house, "SOB").fetch(f"{sha256}/signatures", hash=sha256)
    [told] = answer.json()["signatures"]
    assert (told["state"], told["signer"]) == ("intact", f"{SIGNER}, {OFFICE}")
    assert answer.headers["cache-control"] == "private, no-store"
    stranger = await house.http.get(f"/v1/evidence/{sha256}/signatures")
    assert stranger.status_code in {400, 401, 403}
