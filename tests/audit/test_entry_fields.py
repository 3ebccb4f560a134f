"""What the writer of a log puts around an event is held by a check: changed, the log is refused by name."""

import json
from collections.abc import Callable
from typing import Any

import pytest

from services.tools.demo.sandbox import JUDGES
from tests.support.paths import SEED
from tests.support.played import played
from thidua.audit.authentic import NotAuthenticError
from thidua.audit.rejudging import NotFollowingError, Rejudging
from thidua.deciding.judge_versions import NEWEST
from thidua.log.entry import Entry, read_entry

Members = dict[str, Any]


@pytest.fixture(scope="module")
def year(tmp_path_factory: pytest.TempPathFactory) -> tuple[str, list[Entry]]:
    founding, raw = played(SEED, tmp_path_factory.mktemp("year"))
    return founding.origin, [read_entry(position, one) for position, one in raw]


def fault(origin: str, entries: list[Entry]) -> str:
    """The check that a log fails, ``judgement`` where a judge says otherwise; empty when all holds."""
    try:
        Rejudging(JUDGES, origin=origin, signatures=False).run(entries)
    except NotAuthenticError as error:
        return error.check
    except NotFollowingError:
        return "judgement"
    return ""


def written(entry: Entry, change: Callable[[Members], object]) -> Entry:
    members = json.loads(entry.raw)
    change(members)
    raw = json.dumps(members, ensure_ascii=False, separators=(",", ":")).encode()
    return read_entry(entry.position, raw)


def recorded(entry: Entry) -> bool:
    return entry.is_recorded and not entry.by.startswith("genesis")


def refused(entry: Entry) -> bool:
    return entry.refused is not None and entry.said is None


def put(name: str, value: object) -> Callable[[Members], object]:
    return lambda members: members.update({name: value})


def into_refused(name: str, value: object) -> Callable[[Members], object]:
    return lambda members: members["refused"].update({name: value})


def as_refusal(members: Members) -> None:
    jws = members.pop("jws")
    members.update(refused={"code": "STATE_FORBIDS", "facts": {}}, jws=jws)


@pytest.mark.parametrize(
    ("which", "change", "check"),
    [
        (recorded, put("by", "genesis/1"), "judge"),
        (recorded, put("by", f"units/{NEWEST + 1}"), "judge"),
        (recorded, put("by", "units/1"), "judge"),
        (refused, put("by", "genesis/1"), "judge"),
        (recorded, put("rx", "1999-01-01T00:00:00.000Z"), "arrival"),
        (recorded, as_refusal, "judgement"),
        (refused, lambda members: members.pop("refused"), "judgement"),
        (refused, into_refused("code", "ALREADY_DONE"), "judgement"),
        (refused, into_refused("code", "SCHEMA_INVALID"), "judge"),
        (refused, into_refused("code", "NOT_IN_ANY_CATALOGUE"), "judge"),
        (refused, into_refused("facts", {"given": "khác"}), "judgement"),
    ],
    ids=[
        "an event called a founding one",
        "a version nobody activated",
        "a version that has ended",
        "a refusal called a founding entry",
        "an earlier arrival",
        "a recorded event said to be refused",
        "a refused event said to be recorded",
        "another code",
        "a code of form with the event's bytes",
        "a code that does not exist",
        "other facts",
    ],
)
def test_what_stands_around_an_event_is_held_by_a_check(
    year: tuple[str, list[Entry]],
    which: Callable[[Entry], bool],
    change: Callable[[Members], object],
    check: str,
) -> None:
    origin, entries = year
    at = next(n for n, entry in enumerate(entries) if which(entry))
    changed = [*entries[:at], written(entries[at], change), *entries[at + 1 :]]
    assert fault(origin, changed) == check


def test_a_log_as_it_was_written_holds(year: tuple[str, list[Entry]]) -> None:
    assert fault(*year) == ""


def test_only_the_founding_itself_is_exempt_from_judgement(
    year: tuple[str, list[Entry]],
) -> None:
    """Whatever the first entry after the founding is: called one more founding entry, it is none."""
    origin, entries = year
    ends = next(n for n, entry in enumerate(entries) if not entry.by.startswith("genesis"))
    for at in range(ends, len(entries)):
        if entries[at].is_recorded and entries[at].by.startswith("units/"):
            changed = [*entries[:at], written(entries[at], put("by", "genesis/1"))]
            assert fault(origin, changed) == "judge", entries[at]


def test_a_founding_entry_out_of_its_order_is_refused(year: tuple[str, list[Entry]]) -> None:
    origin, entries = year
    judged = [written(entries[1], put("by", "units/1"))]
    assert fault(origin, [entries[0], *judged, *entries[2:]]) == "judge"
