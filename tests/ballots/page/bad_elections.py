"""Changes to an election's document that the voting page must refuse."""

import json
from typing import Any

from tests.shared.voting.making import GROUP, found


def _non_residue() -> str:
    return next(str(number) for number in range(2, 50) if not GROUP.contains(number))


def _document() -> dict[str, Any]:
    document: dict[str, Any] = json.loads(found(1).election.text)
    return document


DOCUMENT = _document()
CHANGES: dict[str, dict[str, Any]] = {
    "another group": {"group": "RFC-3526-2048"},
    "no group": {"group": None},
    "a group's own numbers": {"group": {"p": "23", "q": "11", "g": "2"}},
    "a key outside the subgroup": {"public_key": _non_residue()},
    "a key of p": {"public_key": str(GROUP.p)},
    "a key of p + 1": {"public_key": str(GROUP.p + 1)},
    "a key of p - 1": {"public_key": str(GROUP.p - 1)},
    "a key of 0": {"public_key": "0"},
    "a key of 1": {"public_key": "1"},
    "a key with a sign": {"public_key": "-" + DOCUMENT["public_key"]},
    "a key with a leading zero": {"public_key": "0" + DOCUMENT["public_key"]},
    "a key in hexadecimal": {"public_key": "0x10"},
    "a key that is a number": {"public_key": 4},
    "an unknown member": {"weight": 2},
    "another version": {"version": 2},
    "a version of text": {"version": "1"},
    "no questions": {"questions": []},
    "questions that are none": {"questions": {}},
    "a uuid too short": {"uuid": "123"},
    "a uuid not of Base58": {"uuid": "0" * 14},
    "a name that is a number": {"name": 7},
    "no rule": {"x_rule": None},
    "an unknown base": {"x_rule": {**DOCUMENT["x_rule"], "base": "all"}},
    "an unknown operator": {"x_rule": {**DOCUMENT["x_rule"], "op": "<"}},
    "more than the whole": {"x_rule": {**DOCUMENT["x_rule"], "num": 11}},
    "a quorum without denominator": {"x_rule": {**DOCUMENT["x_rule"], "quorum": {"num": 1}}},
    "an unknown member of the rule": {"x_rule": {**DOCUMENT["x_rule"], "note": ""}},
}
