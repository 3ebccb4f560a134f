"""Test scenarios for the 2020 pledge at each stage; other services' events are given, pledge events are validated."""

from collections.abc import Iterable
from datetime import date
from decimal import Decimal
from functools import cache
from typing import Final

from services.pledges.domain import JUDGE, Cycle
from tests.support.story import Story, local, told_once
from tests.units import year_2020 as year
from tests.units.scenarios import assert_refused, joined, log_opened
from thidua.contracts import Event, EventData, upcast
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields
from thidua.deciding import Recorded
from thidua.deciding.offers import Offer, offers

__all__ = ["assert_refused"]

UNITS: Final = tuple(sorted(year.UNITS))
MINISTRY: Final = year.MINISTRY
CHAIR: Final = year.CHAIR
NEXT: Final = "BVHTTDL/BGPB/2021"
SIGNING: Final = "2020-03-20 09:00"
VISITORS: Final = "khach-du-lich"
BORDER: Final = "cua-khau"


def accept(
    story: Story[Cycle], at: str, source: str, data: EventData, subject: str | None = None
) -> Recorded:
    """Submit *data* and assert that the judge records it."""
    judgement = story.when(at, source, data, subject)
    assert isinstance(judgement, Recorded), judgement
    return judgement


@told_once
def registry(regulation: u.RegulationIssued | None = None) -> Story[Cycle]:
    """Return a scenario with the seven departments in their cluster and the 2020 regulation."""
    story = Story(JUDGE, authority=year.AUTHORITY, cycle=year.CYCLE)
    at = "2020-01-03 08:00"
    established = u.AuthorityEstablished(authority=year.AUTHORITY, name_vi="Bộ")
    cluster = u.ClusterFormed(
        cluster=year.CLUSTER, name_vi="Cụm", valid_from=date(2009, 2, 13), basis="QĐ 486"
    )
    for data in (established, cluster, regulation or year.regulation()):
        story.given(at, MINISTRY, data)
    for code, name in year.NAMES.items():
        story.given(at, MINISTRY, year.unit(code, name))
        story.given(at, MINISTRY, joined(code))
    return story


@told_once
def opened_year(regulation: u.RegulationIssued | None = None) -> Story[Cycle]:
    """Return a scenario with the 2020 cycle open, Lai Châu as chair and Lào Cai as deputy."""
    story = registry(regulation)
    story.given("2020-01-10 08:00", MINISTRY, u.CycleOpened())
    for office, unit in (("chair", "LCH"), ("deputy", "LCA")):
        story.given("2020-01-10 08:05", MINISTRY, carried(office, unit))
    return story


def carried(office: str, unit: str) -> b.OfficerCarriedOver:
    """Build the event in which the authority names *unit* for *office*."""
    return b.OfficerCarriedOver.model_validate(
        {"office": office, "unit": unit, "elected_on": date(2019, 11, 21), "basis": "Biên bản"}
    )


def target(name: str = VISITORS, *of: str, value: str = "10") -> p.Target:
    """Build a pledge target that applies to all units, or only to those in *of*."""
    return p.Target(
        target=name,
        name_vi="Tăng lượng khách du lịch",
        measure="%",
        value=Decimal(value),
        sense="at-least",
        of=of,
    )


def draft(version: int = 1, *targets: p.Target) -> p.PledgeDrafted:
    """Build a pledge draft; by default it has one target for all units and one for Lào Cai and Lạng Sơn."""
    return p.PledgeDrafted(
        version=version,
        theme="Giao ước thi đua năm 2020",
        text="Các Sở trong Cụm cam kết hoàn thành xuất sắc các chỉ tiêu.",
        targets=targets or (target(), target(BORDER, "LCA", "LSN", value="2")),
    )


@told_once
def opened(regulation: u.RegulationIssued | None = None) -> Story[Cycle]:
    """Return a scenario in which the pledge is open for signing."""
    story = opened_year(regulation)
    accept(story, "2020-03-20 08:30", CHAIR, draft())
    story.due(at="2020-03-20 08:30")
    return story


def signed(unit: str, version: int = 1) -> p.PledgeSigned:
    """Build the event in which *unit* signs the pledge."""
    return p.PledgeSigned(unit=unit, version=version, signer_role="Giám đốc")


def declined(unit: str, version: int = 1) -> p.PledgeDeclined:
    """Build the event in which *unit* declines to sign the pledge."""
    return p.PledgeDeclined(unit=unit, version=version, reason="Chưa thống nhất chỉ tiêu")


def answer(story: Story[Cycle], units: Iterable[str], at: str = SIGNING) -> None:
    """Sign the pledge as each of *units*."""
    for code in units:
        accept(story, at, f"/units/{code}", signed(code))


@told_once
def concluded(regulation: u.RegulationIssued | None = None) -> Story[Cycle]:
    """Return a scenario in which all seven units have signed the pledge."""
    story = opened(regulation)
    answer(story, UNITS)
    return story


def conclusions(story: Story[Cycle]) -> list[EventData]:
    """Return the scenario's recorded ``pledge-concluded`` events."""
    return story.told(p.PledgeConcluded)


def merged(story: Story[Cycle], code: str, on: date) -> None:
    """Merge the unit *code* into Tuyên Quang, a department outside the cluster."""
    at = story.events[-1].rx
    for data in (
        year.unit("TQU", "Tuyên Quang"),
        u.UnitMerged(units=(code,), into="TQU", on=on, basis="NQ 202/2025/QH15"),
    ):
        story.fold.apply(event := story.event(at, MINISTRY, data))
        story.events.append(event)


def left(story: Story[Cycle], code: str, last_day: date) -> None:
    """End the cluster membership of the unit *code* after *last_day*."""
    ended = u.MembershipEnded(cluster=year.CLUSTER, unit=code, last_day=last_day, basis="QĐ 12")
    story.fold.apply(event := story.event(story.events[-1].rx, MINISTRY, ended))
    story.events.append(event)


def revision(*noticed: str, name: str = VISITORS, value: str = "-30") -> p.TargetRevised:
    """Build a target revision of which the units in *noticed* (by default all seven) were notified."""
    return p.TargetRevised(
        target=name,
        value=Decimal(value),
        reason="Giãn cách xã hội phòng, chống dịch Covid-19",
        noticed=noticed or UNITS,
    )


def result(
    unit: str, name: str = VISITORS, value: str = "12", as_of: date = date(2020, 10, 31)
) -> p.TargetResultReported:
    """Build a unit's reported result for a target."""
    return p.TargetResultReported(unit=unit, target=name, value=Decimal(value), as_of=as_of)


@cache
def whole_year() -> tuple[Event, ...]:
    """Return the events of the 2020 pledge, from the registry to a revised target and its result."""
    story = concluded()
    for at, source, data in (
        ("2020-03-27 10:00", CHAIR, p.PledgeSent(version=1)),
        ("2020-04-20 15:00", CHAIR, revision()),
        ("2020-11-02 08:00", "/units/SLA", result("SLA")),
    ):
        assert isinstance(story.when(at, source, data), Recorded)
    return tuple(story.events)


def at_version(story: Story[Cycle], version: int) -> Story[Cycle]:
    """Return a copy of *story* in which the pledges service decides by judge *version*."""
    other, at = story.branch(), story.events[-1].rx
    other.given(at, MINISTRY, log_opened())
    other.given(at, MINISTRY, u.JudgeActivatedV2(service="pledges", version=version, at_once=True))
    return other


def withdrawal(data: EventData) -> p.PledgeEventWithdrawn:
    """Build the withdrawal of the recorded event *data*."""
    return p.PledgeEventWithdrawn(
        event=data.word(), item=identifying_fields(upcast(data)), reason="Nhập nhầm"
    )


def offered(
    story: Story[Cycle], at: str, source: str, kind: type[EventData], subject: str = year.CYCLE
) -> list[Offer]:
    """Return the actions of one type that *source* can take."""
    available = offers(JUDGE, story.fold.view(), subject, source, local(at))
    return [offer for offer in available if isinstance(offer.data, kind)]
