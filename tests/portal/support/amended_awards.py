"""The year 2020 with every kind of change to its awards, and the start of a second year."""

from datetime import date

from tests.ballots.commendation_events import DECIDED, RESCUE
from tests.reporting import year
from tests.reporting.entries import MINISTRY, NEXT, Entries, unit
from tests.reporting.year import FLAG, PRAISE
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import units as u

LATER = {"decision": "QĐ 500", "decided_on": date(2021, 4, 1), "reason": "Báo cáo sai"}


def amended_awards() -> Entries:
    """
    Return the log. At first LCA, LCH and LSN have flags, and CBG, DBN, HGI and SLA certificates of merit.

    Then LCA's reward is corrected, LCH's flag is revoked, and LSN's is replaced. SLA's award is withdrawn, and
    HGI is renamed and leaves. A team and a person of LCA are commended, and a third commendation is revoked.
    """
    log = year.year_2020()
    log.judge, log.at = 3, "2021-04-02 08:00"
    flag = b.AwardDecided(
        unit="LCA", award=FLAG, decision="QĐ 400", decided_on=date(2021, 2, 5), reward=12_000_000
    )
    log.publish_event(MINISTRY, flag, correction="Sai số tiền")
    item = {"unit": "SLA", "award": PRAISE}
    names = {"name_vi": "Sở Mới", "short_vi": "Sở Mới", "basis": "QĐ 2"}
    for data in (
        b.AwardRevoked(unit="LCH", award=FLAG, **LATER),
        b.AwardDowngraded(unit="LSN", award=FLAG, to=PRAISE, reward=2_980_000, **LATER),
        b.BallotEventWithdrawn(event="award-decided", item=item, reason="Ghi nhầm"),
        u.UnitRenamed(unit="HGI", valid_from=date(2021, 4, 1), **names),
        u.MembershipEnded(cluster="BGPB", unit="HGI", last_day=date(2021, 4, 1), basis="QĐ 3"),
    ):
        log.publish_event(MINISTRY, data)
    on_paper = {"onbehalfof": unit("LCA"), "document": year.SHA}
    for code, who, name in (
        ("sai", "unit", "Sở"),
        ("doi", "division", "=1+1 <b>"),
        ("nguoi", "individual", "Đội trưởng"),
    ):
        changes = {"commendation": code, "name_vi": name}
        log.publish_event(MINISTRY, RESCUE.model_copy(update={**changes, "who": who}), **on_paper)
        log.publish_event(MINISTRY, DECIDED.model_copy(update=changes))
    log.publish_event(MINISTRY, c.CommendationRevoked(unit="LCA", commendation="sai", **LATER))
    log.at = "2022-02-05 08:00"
    log.publish_event(MINISTRY, year.regulation().model_copy(update={"year": 2021}))
    second = {"decision": "QĐ 9", "decided_on": date(2022, 2, 5), "reward": 11_920_000}
    for code in ("LCA", "SLA"):
        log.publish_event(MINISTRY, flag.model_copy(update={"unit": code, **second}), NEXT)
    return log
