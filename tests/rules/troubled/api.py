"""The checks of the API, the calendars and the feed."""

from datetime import date, datetime
from decimal import Decimal

from icalendar import Calendar

from tests.rules.troubled.record import CYCLE
from tests.rules.troubled.statements import Fact, names_in
from thidua.clock import local_day

_CLUSTER_EVENTS = (
    "movement-launched",
    "deadline-extended",
    "scoring-closed",
    "conference-convened",
    "ballot-opened",
)


def clusters_api(outlets, record):
    [cluster] = outlets.api("/v1/clusters")
    members = sorted(
        one["unit"]
        for one in cluster["memberships"]
        if one["valid_from"] <= str(record.today) <= (one["last_day"] or str(date.max))
    )
    yield Fact.MEMBERS, "memberships", members, record.in_cluster(record.today)


def officers_api(outlets, record):
    named = outlets.api("$api/officers")["deputies"]
    deputies = sorted(one["unit"] for one in named if one["status"] != "refused")
    yield Fact.OFFICERS, "deputies", deputies, sorted(set(record.officers()) - {record.chair})


def board_api(outlets, record):
    board = outlets.api("$api/board")
    steps = [step for step in board["next"] if step["step"] == "report"]
    if not record.ranked:
        owing = sorted(unit for step in steps for unit in step["units"])
        yield Fact.REPORT, "owing", owing, record.owing_report()
        days = {step["until"] for step in steps}
        yield Fact.TERMS, "deadline", days, {str(record.report_deadline())}
    rows = {row["unit"] for row in board["rows"]}
    yield Fact.MEMBERS, "missing rows", set(record.participants()) - rows, set()


def reports_api(outlets, record):
    for unit, day in record.reported.items():
        days = [_day(one["rx"]) for one in outlets.api(f"$api/units/{unit}/reports")]
        yield Fact.REPORT, "date", days, [day]


def pledge_api(outlets, record):
    [target] = outlets.api("$api/pledge")["targets"]
    yield Fact.PLEDGE, "target", Decimal(target["value"]), record.target
    results = {one["unit"]: (Decimal(one["value"]), one["met"]) for one in target["results"]}
    expected = {
        unit: (value, record.has_met_target(unit)) for unit, value in record.results.items()
    }
    yield Fact.PLEDGE, "results", results, expected


def ballot_api(outlets, record):
    if record.proposed:
        ballot = outlets.api("$api/ballots/co")["ballot"]
        yield Fact.VOTE, "nominees", ballot["nominees"], record.nominees
        yield Fact.VOTE, "places", ballot["places"], record.places
        yield (
            Fact.MEMBERS,
            "roll",
            sorted(ballot["roll"]),
            record.members(record.acts["conference"]),
        )


def awards_api(outlets, record):
    rows = outlets.api("$api/awards")["rows"]
    paid = {row["unit"]: row["reward"] for row in rows if row["paid"]}
    yield Fact.AWARD, "rewards", paid, record.awarded


def report_calendars(outlets, record):
    for unit in record.changed_units():
        calendar = _calendar(outlets, unit)
        yield Fact.NAME, "title", names_in(calendar["NAME"]), [record.name(unit)]
        alarms = [
            event["DTSTART"].dt
            for event in calendar.walk("VEVENT")
            if "Báo cáo năm" in event["SUMMARY"] and event.walk("VALARM")
        ]
        is_owing = unit in record.owing_report()
        yield Fact.REPORT, "has an alarm", (unit, bool(alarms)), (unit, is_owing)
        for day in alarms:
            yield Fact.TERMS, "deadline", day, record.report_deadline()


def conference_calendars(outlets, record):
    for unit in record.changed_units():
        events = _calendar(outlets, unit).walk("VEVENT")
        is_invited = any("hội nghị" in event["SUMMARY"].lower() for event in events)
        yield Fact.MEMBERS, "is invited", (unit, is_invited), (unit, unit in record.members())


def feed(outlets, record):
    for event in outlets.feed():
        word = event["type"].split(".")[2]
        if event["subject"] == CYCLE and word in _CLUSTER_EVENTS:
            members = record.members(_day(event["recordedtime"]))
            yield Fact.MEMBERS, word, event["units"].split(), members


def _calendar(outlets, unit):
    return Calendar.from_ical(outlets.get(f"/v1/units/{unit}/calendar.ics").text)


def _day(instant):
    return local_day(datetime.fromisoformat(instant))


CHECKS = (clusters_api, officers_api, board_api, reports_api, pledge_api, ballot_api, awards_api)
"""The checks that hold on any day, and through ``as_of``."""
