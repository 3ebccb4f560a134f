"""A key's file is the same thing to the browser, to openssl and to this library: each opens what the others wrote."""

import re
import subprocess
from typing import Final

import pytest

from tests.shared.server.browser.door import sealed
from tests.shared.server.browser.key_scripts import script
from tests.shared.server.browser.script import Script, ScriptFaultError
from thidua.signing import Algorithm, SigningKey

__all__ = ["script"]

pytestmark = pytest.mark.page

WORDS: Final = "bốn từ dễ nhớ"
"""A passphrase as people type it, with marks that can be written in two ways."""


def openssl(*command: str, given: str, words: str = WORDS) -> str:
    done = subprocess.run(
        ["openssl", *command], input=given, capture_output=True, text=True, check=True,
        env={"WORDS": words},
    )  # fmt: skip
    return done.stdout


def test_a_key_made_in_the_browser_is_opened_by_openssl_and_by_the_library(script: Script) -> None:
    made = script.ask("make", passphrase=WORDS)
    ours = SigningKey.from_pem(made["pem"].encode(), passphrase=WORDS)
    assert ours.verifying_key.spki == made["spki"]
    plain = openssl("pkcs8", "-passin", "env:WORDS", given=made["pem"])
    assert SigningKey.from_pem(plain.encode()).verifying_key.spki == made["spki"]
    parsed = openssl("asn1parse", given=made["pem"])
    assert "hmacWithSHA256" in parsed
    assert "aes-256-cbc" in parsed
    [rounds] = re.findall(r"INTEGER +:([0-9A-F]+)", parsed)
    assert int(rounds, 16) >= 600_000


@pytest.mark.parametrize("alg", [Algorithm.ES256, Algorithm.RS256])
@pytest.mark.parametrize("how", ["-v2 aes-256-cbc", "-v2 aes-128-cbc -v2prf hmacWithSHA1"])
def test_a_key_sealed_by_openssl_is_opened_in_the_browser(
    script: Script, alg: Algorithm, how: str
) -> None:
    key = SigningKey.generate(alg)
    command = ("pkcs8", "-topk8", "-passout", "env:WORDS", *how.split())
    pem = openssl(*command, given=key.to_pem().decode())
    told = script.ask("open", pem=pem, passphrase=WORDS)
    assert told["spki"] == key.verifying_key.spki


def test_a_key_sealed_by_python_is_opened_in_the_browser(script: Script) -> None:
    key = SigningKey.generate(Algorithm.ES256)
    pem = sealed(key, WORDS).decode()
    assert script.ask("open", pem=pem, passphrase=WORDS)["spki"] == key.verifying_key.spki


def test_a_passphrase_is_the_same_however_its_marks_are_written(script: Script) -> None:
    made = script.ask("make", passphrase=WORDS)
    apart = "bô\u0301n tư\u0300 dê\u0303 nhơ\u0301"
    assert apart != WORDS
    assert script.ask("open", pem=made["pem"], passphrase=apart)["spki"] == made["spki"]


def test_a_wrong_passphrase_is_said_so_and_never_taken_for_a_key(script: Script) -> None:
    made = script.ask("make", passphrase=WORDS)
    for wrong in ("", "bốn từ", *(f"{WORDS}{number}" for number in range(4))):
        with pytest.raises(ScriptFaultError) as caught:
            script.ask("open", pem=made["pem"], passphrase=wrong)
        assert caught.value.path == "passphrase"


@pytest.mark.parametrize("cut", [0, 40, 120, 200])
def test_a_file_that_is_no_key_is_refused_as_one(script: Script, cut: int) -> None:
    pem = script.ask("make", passphrase=WORDS)["pem"]
    first, body, last = re.split(r"(?<=-----)\n|\n(?=-----)", pem.strip())
    damaged = f"{first}\n{body[:cut]}\n{last}\n"
    for text in (damaged, "", "\0\1", "Kính gửi", "-----BEGIN CERTIFICATE-----\nAAAA\n"):
        with pytest.raises(ScriptFaultError) as caught:
            script.ask("open", pem=text, passphrase=WORDS)
        assert caught.value.path == "key"
