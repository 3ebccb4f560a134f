"""Digital signatures inside files: what is said of each, and to whom it is said."""

import hashlib
import json
import subprocess
from pathlib import Path

import pytest
from cryptography import x509
from pydantic import SecretStr

from services.common.parser_runner import MEBIBYTE, ParserRunner
from services.door.evidence import pdf_signatures, signatures
from services.door.evidence.signatures import Signature, SignatureReader
from services.door.evidence.store import FileUsageRecord, FolderStore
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
    signed_under_intermediate,
    stamped,
    with_freed_object,
)
from tests.support.clock import real_now
from thidua.clock import to_ms
from thidua.errors import SettingsError
from thidua.signing import parse_jws
lazy from tests.door.stack import DoorStack

pytestmark = [pytest.mark.real_clock, pytest.mark.slow]

ONE = signed("Giám đốc")
SEALED = stamped(stamped(plain(), "head", certify=True), "seal")
RESULTS = {
    "not signed": (plain(), []),
    "signed once": (ONE, ["valid none"]),
    "signed twice": (signed("Giám đốc", "Văn thư"), ["valid signatures", "valid none"]),
    "certified, then sealed": (SEALED, ["valid signatures", "valid none"]),
    "an unused object freed": (with_freed_object(ONE, page_content=False), ["valid none"]),
    "the page's content freed": (with_freed_object(ONE, page_content=True), ["valid content"]),
    "signed bytes changed": (ONE.replace(b"BT ET", b"BT EX", 1), ["invalid unchecked"]),
    "text added": (edited_after_signing(ONE), ["valid content"]),
    "text added, then sealed": (
        stamped(edited_after_signing(ONE), "seal"),
        ["valid content", "valid none"],
    ),
    "an unknown format": (
        ONE.replace(b"pkcs7.detached", b"pkcs9.detached"),
        ["unsupported unchecked"],
    ),
    "cut off": (ONE[:-200], ["unreadable unchecked"]),
    "only the first line of a PDF": (b"%PDF-1.4\n/ByteRange\n%%EOF", ["unreadable unchecked"]),
}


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
    use = FileUsageRecord(
        to_ms(real_now()), sha256, "A/B/2020", "SOA", len(content), "pdf", "x.pdf"
    )
    return SignatureReader(store, folder, roots).read_signatures(use)


@pytest.mark.parametrize("name", RESULTS)
def test_validity_and_later_changes_are_reported_separately(tmp_path: Path, name: str) -> None:
    content, expected = RESULTS[name]
    checks = [signature.check for signature in found_in(tmp_path, content)]
    assert [f"{check.validity} {check.changes}" for check in checks] == expected


@pytest.mark.foreign
@pytest.mark.parametrize("name", [name for name in RESULTS if "valid" in "".join(RESULTS[name][1])])
def test_pdfsig_finds_the_same_signatures_valid(tmp_path: Path, name: str) -> None:
    content, expected = RESULTS[name]
    (tmp_path / "file.pdf").write_bytes(content)
    command = ["pdfsig", "-nocert", str(tmp_path / "file.pdf")]
    output = subprocess.run(command, capture_output=True, check=False).stdout
    verdicts = [line for line in output.splitlines() if b"Signature Validation" in line]
    assert [b"is Valid" in line for line in verdicts] == [
        result.startswith("valid") for result in expected
    ]


def test_sealing_is_no_warning_but_added_text_is(tmp_path: Path) -> None:
    assert [item.check.state for item in found_in(tmp_path, SEALED)] == ["intact", "intact"]
    [edited] = found_in(tmp_path, edited_after_signing(ONE))
    assert (edited.check.state, edited.check.finding_codes) == ("partial", ("intact", "partial"))


def _validate_until_out_of_memory(pdf, moment, trust_pem):
    for results in pdf_signatures.validate_signatures(pdf, moment, trust_pem):
        yield results
        if all("trust" in fields for fields in results):
            raise MemoryError


def test_validity_and_trust_survive_a_revision_check_that_exceeds_a_limit(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(signatures, "_validate_signatures", _validate_until_out_of_memory)
    (tmp_path / "roots.pem").write_bytes(ROOT)
    found = found_in(tmp_path, SEALED, tmp_path / "roots.pem")
    assert [item.check.finding_codes for item in found] == [("trusted", "later-unchecked")] * 2


@pytest.mark.parametrize(
    ("embedded", "installed", "trust"),
    [
        (False, "root", "unverified"),
        (True, "root", "trusted"),
        (False, "root intermediate", "trusted"),
        (False, "intermediate", "trusted"),
        (False, "root intermediate revocation", "revoked"),
        (True, "", "unverified"),
    ],
)
def test_an_intermediate_certificate_is_taken_from_the_file_or_the_operator(
    tmp_path: Path, embedded: bool, installed: str, trust: str
) -> None:
    content, intermediate = signed_under_intermediate(embedded=embedded)
    pems = {"root": ROOT, "intermediate": intermediate, "revocation": revocation_list(1, serial=7)}
    (tmp_path / "roots.pem").write_bytes(b"".join(pems[name] for name in installed.split()))
    [found] = found_in(tmp_path, content, tmp_path / "roots.pem")
    assert found.check.trust == trust


def test_an_issuer_is_trusted_once_the_operator_has_installed_its_root(tmp_path: Path) -> None:
    roots = tmp_path / "roots.pem"
    roots.write_bytes(b"# Roots of the tests\n" + ROOT)
    [found] = found_in(tmp_path, ONE, roots_of(roots))
    assert found.check.state == "trusted"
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
    [found] = found_in(tmp_path, ONE, roots_of(roots))
    assert found.check.state == ("revoked" if revoked else "trusted")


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
    monkeypatch.setattr(signatures, "PARSERS", ParserRunner(256 * MEBIBYTE, 20, wait_seconds=0))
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

    answer = await Sender(house, "SOA").fetch(f"{sha256}/signatures", hash=sha256)
    [told] = answer.json()["signatures"]
    assert (told["state"], told["signer"]) == ("intact", f"{SIGNER}, {OFFICE}")
    assert answer.headers["cache-control"] == "private, no-store"
    stranger = await house.http.get(f"/v1/evidence/{sha256}/signatures")
    assert stranger.status_code in {400, 401, 403}
