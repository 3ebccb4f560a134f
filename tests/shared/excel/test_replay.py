"""A form that is made from a file of events has the members and the targets that the judges have."""

import json

import pytest

from thidua.excel.rules import RulesMissingError, gather, parse_events

FIRST = "SO/KH/2024"
SECOND = "SO/KH/2025"
TARGET = {
    "target": "khach",
    "name_vi": "Khách",
    "measure": "lượt",
    "value": "10",
    "sense": "at-least",
}


def event(name, subject="SO", **data):
    return {"type": f"thidua.{name}.v1", "subject": subject, "data": data}


def joined(unit, day):
    return event("units.membership-started", cluster="KH", unit=unit, valid_from=day, basis="QĐ 1")


def drafted(version):
    return event(
        "pledges.pledge-drafted",
        FIRST,
        version=version,
        theme="Thi đua",
        text="Giao ước",
        targets=[TARGET],
    )


def revised(value):
    return event(
        "pledges.target-revised",
        FIRST,
        target="khach",
        value=value,
        reason="Thiên tai",
        noticed=["AN"],
    )


def corrected(original):
    return original | {"correction": "Ghi nhầm"}


def form(kind, cycle, *events):
    return gather(kind, parse_events(json.dumps(events)), cycle)


WITHDRAWN = event(
    "pledges.pledge-event-withdrawn",
    FIRST,
    event="target-revised",
    item={"target": "khach"},
    reason="Ghi nhầm chỉ tiêu",
)
CONTINUED = event(
    "pledges.pledge-continued",
    SECOND,
    version=1,
    draft="A" * 43,
    first=2024,
    until=2026,
    members=["AN"],
    signed=["AN"],
)


@pytest.mark.parametrize(
    ("day", "names"), [("2024-06-30", ["AN"]), ("2024-07-01", ["An Mới", "BA"])]
)
def test_the_members_and_their_names_are_those_of_the_files_last_day(day, names):
    renamed = event(
        "units.unit-renamed",
        unit="AN",
        name_vi="Sở An Mới",
        short_vi="An Mới",
        valid_from="2024-07-01",
        basis="QĐ 2",
    )
    events = (
        joined("AN", "2020-01-01"),
        joined("BA", "2024-01-07"),
        corrected(joined("BA", "2024-07-01")),
        renamed,
        drafted(1) | {"time": f"{day}T00:30:00+07:00"},
    )
    assert [unit.name for unit in form("ket-qua", FIRST, *events).units] == names


@pytest.mark.parametrize("cycle", [FIRST, SECOND])
@pytest.mark.parametrize(
    ("later", "value"),
    [
        ([revised("7")], 7),
        ([revised("7"), WITHDRAWN], 8),
        ([corrected(revised("7")), WITHDRAWN], 10),
        ([drafted(2)], 10),
    ],
)
def test_a_target_has_the_value_in_force_also_in_a_later_year_of_its_pledge(cycle, later, value):
    [target] = form("ket-qua", cycle, drafted(1), revised("8"), *later, CONTINUED).targets
    assert target.value == value


def test_a_discontinued_pledge_gives_no_form():
    lapsed = event("pledges.pledge-discontinued", SECOND, version=1)
    with pytest.raises(RulesMissingError):
        form("ket-qua", SECOND, drafted(1), CONTINUED, lapsed)
