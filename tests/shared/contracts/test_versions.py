"""A type may grow: its former versions are published as before, and known in the newest one wherever code looks."""

import re
from datetime import UTC, date, datetime
from itertools import pairwise
from pathlib import Path

import pytest
from pydantic import ValidationError

from tests.shared.contracts.schemas import GOLDEN
from tests.support.paths import SOURCE_FOLDERS
from thidua.contracts import CONTRACTS, Event, EventData, event_of, upcast, wire_names
from thidua.contracts import units as u
from thidua.contracts.envelope import FormError, as_event, read_envelope

V1, V2 = (f"thidua.units.calendar-published.v{version}" for version in (1, 2))
FORMER = {contract.data for name, contract in CONTRACTS.items() if event_of(name) != contract.data}
ROOT = Path(__file__).parents[3]


def arrived(wire_type: str) -> Event:
    envelope = read_envelope((GOLDEN / f"{wire_type}.json").read_bytes())
    return as_event(envelope, event_hash="h" * 43, kid="k", rx=datetime(2026, 1, 1, tzinfo=UTC))


def test_an_event_of_a_former_version_is_known_in_the_newest_one_and_by_the_name_it_was_said_under() -> (
    None
):
    former, newer = arrived(V1), arrived(V2)

    assert type(former.data) is type(newer.data) is u.CalendarPublishedV2
    assert (former.type, former.since) == (V1, 1)
    assert (newer.type, newer.since) == (V2, 2)
    assert former.data.worked == ()
    assert newer.data.worked == (date(2026, 1, 10),)


def test_what_a_publisher_said_keeps_its_own_shape() -> None:
    said = read_envelope((GOLDEN / f"{V1}.json").read_bytes())

    assert type(said.data) is u.CalendarPublished
    assert "worked" not in said.model_dump()["data"]


@pytest.mark.parametrize(
    "name",
    [
        "units.report-submitted",
        "pledges.pledge-drafted",
        "pledges.target-revised",
        "pledges.target-result-reported",
    ],
)
def test_figures_have_15_digits_from_the_second_version_on_and_points_keep_theirs(
    name: str,
) -> None:
    newer = (GOLDEN / f"thidua.{name}.v2.json").read_bytes()
    said = read_envelope(newer)
    assert dict(upcast(said.data)).items() >= dict(said.data).items()

    with pytest.raises(FormError, match="SCHEMA_INVALID"):
        read_envelope(newer.replace(f"{name}.v2".encode(), f"{name}.v1".encode()))
    with pytest.raises(FormError, match="SCHEMA_INVALID"):
        read_envelope(re.sub(rb'"\d{7}\.0"', b'"1234567890123456"', newer))
    with pytest.raises(ValidationError):
        u.Mark.model_validate({"criterion": "I.1", "points": "100000"})


def test_a_draft_of_the_first_version_equals_the_same_one_said_in_the_second() -> None:
    first = arrived("thidua.pledges.pledge-drafted.v1").data
    said = (GOLDEN / "thidua.pledges.pledge-drafted.v1.json").read_bytes()

    second = read_envelope(said.replace(b"pledge-drafted.v1", b"pledge-drafted.v2")).data
    assert first == upcast(second)


@pytest.mark.parametrize("wire_type", sorted(former.TYPE for former in FORMER))
def test_an_event_of_a_former_version_reads_as_if_it_were_said_in_the_newest(
    wire_type: str,
) -> None:
    former = arrived(wire_type).data
    said = (GOLDEN / f"{wire_type}.json").read_bytes()
    newest = read_envelope(said.replace(wire_type.encode(), former.TYPE.encode())).data

    # Parts of an event keep the shape they were said in, without members that came later.
    assert former.model_dump_json(exclude_none=True) == newest.model_dump_json(exclude_none=True)
    assert former.model_fields_set == newest.model_fields_set


def test_an_event_has_one_class_and_all_its_wire_names() -> None:
    assert event_of(V1) is event_of(V2) is u.CalendarPublishedV2
    assert wire_names(u.CalendarPublishedV2) == {V1, V2}
    assert event_of("thidua.units.never-heard.v1") is None
    assert wire_names(*filter(None, map(event_of, CONTRACTS))) == CONTRACTS.keys()


@pytest.mark.parametrize("wire_type", [name for name in CONTRACTS if not name.endswith(".v1")])
def test_a_later_version_says_since_which_judge_and_what_its_new_members_meant_before(
    wire_type: str,
) -> None:
    data = CONTRACTS[wire_type].data
    versions = [one for one in reversed(data.__mro__) if "TYPE" in vars(one)]
    for before, after in pairwise(versions):
        assert issubclass(before, EventData)
        assert issubclass(after, EventData)
        assert before.SINCE <= after.SINCE
        assert before.TYPE.rpartition(".")[0] == after.TYPE.rpartition(".")[0]
        for name in after.model_fields.keys() - before.model_fields.keys():
            assert not after.model_fields[name].is_required()


def test_no_code_looks_for_a_former_version_that_nobody_gives_it() -> None:
    assert u.CalendarPublished in FORMER
    names = re.compile(rf"\b({'|'.join(data.__name__ for data in FORMER)})\b")
    found = [
        f"{path.relative_to(ROOT)}: {line.strip()}"
        for folder in SOURCE_FOLDERS
        for path in (ROOT / folder).rglob("*.py")
        # thidua.events exports the models under names without a version, and messages cite those.
        if "contracts" not in path.parts and path != ROOT / "shared/thidua/events.py"
        for line in path.read_text(encoding="utf-8").splitlines()
        if names.search(re.sub(r"thidua\.events\.\w+", "", line))
    ]
    assert found == []
