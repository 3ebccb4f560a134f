"""Everything that a release offered to programs still exists and requires no new arguments."""

from __future__ import annotations

import pytest

from tests.released.breaks import breaks
from tests.released.library import library
from tests.released.listings import read_listing
from tests.released.surface import surface
from thidua.cli.keygen import keygen
from thidua.cli.outline import outline

pytestmark = pytest.mark.slow

PARTS = ("commands", "events", "exits", "library", "routes", "settings")
REMOVED_FOR_SECURITY = dict.fromkeys(("0.1.0", "0.2.0"), ["routes › ballots › /asyncapi/try: gone"])  # noqa: RUF024 - never changed
"""FastStream's "try it" route published messages to Redis without authentication."""
CHANGED_DEFAULT = ": THIDUA_ACCESS was = public, is = members"
"""Without a chosen mode, a process used to serve everybody. The changelog has the upgrade step."""


def offered(modules: dict) -> dict:
    """Drop the private modules, which a recording lists although no release offered them."""
    return {path: names for path, names in modules.items() if "._" not in path}


def test_the_api_of_a_release_is_still_supported(release: str) -> None:
    released = {part: read_listing(release, part) for part in PARTS}
    released["library"] = offered(released["library"])

    found = [
        one for one in breaks(released, surface(released)) if not one.endswith(CHANGED_DEFAULT)
    ]
    assert found == REMOVED_FOR_SECURITY.get(release, [])


def test_the_cli_modules_of_0_2_0_are_still_supported() -> None:
    """The ``library.json`` of 0.2.0 omits ``thidua.cli.*``, so those modules have their own file."""
    released = read_listing("0.2.0", "cli_library")

    assert list(breaks(offered(released), library(released))) == []


def test_a_command_is_found_by_the_lookup_that_0_2_0_offered() -> None:
    assert outline("thidua.cli.keygen:keygen") is keygen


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


def test_names_are_looked_up_by_the_path_they_were_released_under() -> None:
    released = {
        "thidua.signing": {"sign": {}, "no_such_name": {}},
        "thidua.no_such_module": {"sign": {}},
    }

    assert [*breaks(released, library(released))] == [
        "thidua.signing › no_such_name: gone",
        "thidua.no_such_module: gone",
    ]
