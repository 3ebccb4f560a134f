"""The library with which a browser seals shares is the pinned one, and computes ChaCha20-Poly1305."""

from hashlib import sha256
from pathlib import Path
from random import Random

import pytest
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

from services.portal.features.secret_ballots.routes import FEATURE
from tests.shared.server.browser.script import Script

[LIBRARY] = FEATURE.libraries
FILES = {path.name: path.read_bytes() for path in (*LIBRARY.glob("*.js"), LIBRARY / "LICENSE")}


@pytest.fixture(scope="module")
def cipher():
    with Script(Path(__file__).with_name("cipher.mjs"), FILES) as script:
        yield script


def test_the_files_are_the_pinned_ones():
    lines = {f"{sha256(content).hexdigest()}  {name}" for name, content in FILES.items()}
    assert lines == set((LIBRARY / "SHA256SUMS").read_text().splitlines())


@pytest.mark.page
def test_the_vector_of_rfc_8439_section_2_8_2_gives_its_tag(cipher):
    text = b"Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future, sunscreen would be it."

    sealed = cipher.ask(
        "encrypt",
        key=bytes(range(0x80, 0xA0)).hex(),
        nonce="070000004041424344454647",
        extra="50515253c0c1c2c3c4c5c6c7",
        text=text.hex(),
    )

    assert sealed["text"].startswith("d31a8d34648e60db7b86afbc53ef7ec2")
    assert sealed["text"].endswith("1ae10b594f09e26a7e902ecbd0600691")


@pytest.mark.page
def test_a_share_is_sealed_as_in_python_and_any_changed_byte_is_noticed(cipher):
    random = Random(8439)
    for place in range(48):
        key = random.randbytes(32)
        share = random.randbytes(32)
        box = bytearray(ChaCha20Poly1305(key).encrypt(bytes(12), share, None))
        given = {"key": key.hex(), "nonce": "00" * 12, "extra": ""}

        assert cipher.ask("encrypt", text=share.hex(), **given) == {"text": box.hex()}
        assert cipher.ask("decrypt", text=box.hex(), **given) == {"text": share.hex()}
        box[place] ^= 1
        assert cipher.ask("decrypt", text=box.hex(), **given) == {"error": "invalid tag"}
