"""The permanent format of sign-in codes: the scripts, ``cryptography`` and the published vectors agree."""

import json
from itertools import combinations, product
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric import ec

from tests.shared.server.browser.key_scripts import script
from tests.shared.server.browser.script import ScriptFaultError
from tests.shared.server.browser.sign_in_codes import ORDER, code_of, derive_key, spki_of
from thidua.signing import VerifyingKey, parse_jws

__all__ = ["script"]

pytestmark = pytest.mark.page

VECTORS = json.loads(Path(__file__).with_name("sign_in_vectors.json").read_text(encoding="utf-8"))
CODE = VECTORS[-1]["code"]


@pytest.mark.parametrize("vector", VECTORS, ids=lambda vector: vector["about"])
def test_both_implementations_give_the_published_keys(script, vector):
    code = vector["code"]
    keys = [derive_key(code, vector["root_spki"], number) for number in range(16)]
    key = keys[vector["number"]]
    assert code_of(bytes.fromhex(vector["secret"])) == code
    assert f"{key.private_numbers().private_value:064x}" == vector["d"]
    assert spki_of(key) == vector["spki"]
    assert script.ask("parse", text=code) == {"secret": vector["secret"], "code": code}
    derived = script.ask("derive", code=code, root=vector["root_spki"])
    assert [item["spki"] for item in derived] == list(map(spki_of, keys))
    for item in derived:
        assert not item["extractable"]
        parse_jws(item["token"]).verify(VerifyingKey.from_spki(item["spki"], "ES256"))


@pytest.mark.parametrize("scalar", [1, 2, 3, 2**255, ORDER // 2, ORDER - 2, ORDER - 1])
def test_the_public_point_is_right_for_extreme_scalars(script, scalar):
    point = ec.derive_private_key(scalar, ec.SECP256R1()).public_key().public_numbers()
    assert script.ask("point", scalar=str(scalar)) == [str(point.x), str(point.y)]


def swapped(items, first, second):
    result = list(items)
    result[first] = items[second]
    result[second] = items[first]
    return result


def test_a_wrong_digit_or_a_swap_is_reported_with_its_group(script):
    groups = CODE.split("-")
    for index, group in enumerate(groups):
        slips = {
            f"{group[:at]}{digit}{group[at + 1 :]}" for at, digit in product(range(6), range(10))
        }
        slips |= {"".join(swapped(group, *pair)) for pair in combinations(range(6), 2)}
        too_large = str(13 * 2**16 + index)
        for slip in {*slips, *groups, too_large} - {group}:
            with pytest.raises(ScriptFaultError, match=f"given {index + 1}$"):
                script.ask("parse", text="-".join([*groups[:index], slip, *groups[index + 1 :]]))


@pytest.mark.parametrize("text", ["", CODE[:-1], f"{CODE}0", f"{CODE[:-1]}x"])
def test_a_code_has_exactly_48_digits(script, text):
    with pytest.raises(ScriptFaultError, match="48 digits"):
        script.ask("parse", text=text)


@pytest.mark.parametrize("separator", ["", " ", "\r\n", "\u00a0", " – ", ".", "\u200b"])
def test_separators_do_not_matter(script, separator):
    assert script.ask("parse", text=CODE.replace("-", separator))["code"] == CODE
