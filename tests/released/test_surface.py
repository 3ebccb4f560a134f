"""What the last release promised to programs still exists and requires no new arguments."""

import pytest

import thidua
from tests.released.breaks import breaks
from tests.released.library import PROMISED, library
from tests.released.listings import read_listing
from tests.released.opened import RELEASED
from tests.released.surface import surface

pytestmark = pytest.mark.slow

ACCEPTED = ("--give-up was value, is value many", "--resend was value, is value many")
"""The ends of the messages about intended breaks. The changelog has an upgrade step for each."""


def test_the_promised_interfaces_of_the_last_release_are_still_supported():
    today = surface()
    released = {part: read_listing(RELEASED[-1], part) for part in today}
    # An error's exit code is promised, but its class only if the manual names it.
    codes = released["exits"]["errors"]
    released["exits"]["errors"] = {
        name: codes[name] for name in codes.keys() & today["exits"]["errors"]
    }

    assert [one for one in breaks(released, today) if not one.endswith(ACCEPTED)] == []


def test_every_promised_name_exists():
    assert [*library()] == PROMISED


def test_the_package_exports_only_promised_names():
    promised = {name.split(".")[1] for name in PROMISED}
    assert set(thidua.__all__) <= promised


@pytest.mark.parametrize(
    ("released", "today", "told"),
    [
        ({"thidua verify": {}}, {}, "thidua verify: gone"),
        (
            {"thidua verify": {"takes": {"--json": "optional flag"}}},
            {"thidua verify": {"takes": {}}},
            "thidua verify: --json is gone",
        ),
        (
            {"thidua verify": {"takes": {"--json": "optional flag"}}},
            {"thidua verify": {"takes": {"--json": "optional value"}}},
            "thidua verify: --json was flag, is value",
        ),
        (
            {"door": {"takes": {}}},
            {"door": {"takes": {"THIDUA_REGION": "required"}}},
            "door: THIDUA_REGION is new and required",
        ),
        (
            {"door": {"takes": {"THIDUA_PARTITION": "optional = p0"}}},
            {"door": {"takes": {"THIDUA_PARTITION": "required"}}},
            "door: THIDUA_PARTITION is required",
        ),
        (
            {"door": {"takes": {"THIDUA_PARTITION": "optional = p0"}}},
            {"door": {"takes": {"THIDUA_PARTITION": "optional = p1"}}},
            "door: THIDUA_PARTITION was = p0, is = p1",
        ),
        (
            {"GET /v1/status": {"answers": {"200": {"position": "integer"}}}},
            {"GET /v1/status": {"answers": {"200": {}}}},
            "GET /v1/status › answers › 200 › position: gone",
        ),
        (
            {"GET /v1/status": {"answers": {"200": {"position": "integer"}}}},
            {"GET /v1/status": {"answers": {"200": {"position": "integer or null"}}}},
            "GET /v1/status › answers › 200 › position: was integer, is integer or null",
        ),
        ({"send": "(jws, wait=)"}, {"send": "(jws)"}, "send: parameter wait is gone"),
        ({"send": "(jws)"}, {"send": "(**more)"}, "send: parameter jws is gone"),
        ({"send": "(jws)"}, {"send": "(jws, wait)"}, "send: parameter wait is required"),
        ({"send": "(jws, wait=)"}, {"send": "(jws, wait)"}, "send: parameter wait is required"),
        ({"send": "(jws, wait=)"}, {"send": "(jws, *, wait=)"}, "send: parameter wait is not num"),
        ({"url": "attribute"}, {"url": "(self)"}, "url: was attribute, is (self)"),
        ({"names": {"GOOD": "0"}}, {"names": {"GOOD": "1"}}, "names › GOOD: was 0, is 1"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_each_kind_of_break_is_named(released: dict, today: dict, told: str) -> None:
    [found] = breaks(released, today)
    assert found.startswith(told)


@pytest.mark.parametrize(
    ("released", "today"),
    [
        ({}, {"thidua new": {"takes": {"argument 1": "required value"}}}),
        ({"door": {"takes": {}}}, {"door": {"takes": {"THIDUA_REGION": "optional = vn"}}}),
        ({"door": {"takes": {"unit": "required"}}}, {"door": {"takes": {"unit": "optional"}}}),
        ({"kind": "null or string"}, {"kind": "string"}),
        ({"send": "(jws, wait)"}, {"send": "(jws, wait=, *, arrival=)"}),
        ({"send": "(jws, wait)"}, {"send": "(*args, **more)"}),
    ],
)
def test_what_is_new_or_asks_for_less_breaks_nothing(released: dict, today: dict) -> None:
    assert list(breaks(released, today)) == []


def test_a_name_that_does_not_exist_is_not_described():
    names = ["thidua.signing.sign", "thidua.signing.no_such_name", "thidua.no_such_module.sign"]
    assert [*library(names)] == names[:1]
