"""The daily mail about deadlines."""

from datetime import date

import pytest
from sqlalchemy import inspect

from tests.notifications.service import SITE
from tests.reporting.entries import CYCLE, MINISTRY, unit
from tests.reporting.year import CHAIR, UNITS
from thidua.contracts import units as u


def test_a_unit_gets_one_digest_a_day_from_two_weeks_before_a_deadline_until_two_weeks_after(
    log, service
):
    assert service.digests_on("2020-10-15 08:00") == {}
    assert service.digests_on("2020-10-16 06:59") == {}
    first = service.digests_on("2020-10-16 07:00")
    assert first.keys() == set(UNITS)
    assert first["LCA"].subject == "Nhắc việc ngày 16/10/2020: 2 việc sắp đến hạn"
    link = f"{SITE}/ban-lam-viec/LCA/den-viec/{CYCLE}/report"
    assert f"- Báo cáo năm: hạn cuối ngày 30/10/2020 (còn 14 ngày).\n{link}\n" in first["LCA"].body
    assert service.digests_on("2020-10-16 18:00") == {}

    log.add(
        unit("LCA"),
        u.ReportSubmitted(unit="LCA", kind="yearly", summary="Báo cáo"),
        at="2020-10-20 08:00",
    )
    late = service.digests_on("2020-11-02 09:00")
    assert late["LCA"].subject.endswith(": 1 việc quá hạn")
    assert "Báo cáo năm: hạn cuối ngày 30/10/2020 (đã quá hạn 3 ngày)" in late["HGI"].body
    assert service.digests_on("2020-11-14 09:00") == {}


def test_the_checkers_and_the_officers_are_reminded_of_their_own_steps(log, service):
    team = u.Team(team="doan-1", lead="DBN", members=("DBN",), checks=("HGI", "CBG"))
    log.add(
        CHAIR,
        u.CrossCheckPlanned(teams=(team,), starts=date(2020, 11, 20), ends=date(2020, 11, 25)),
    )
    service.mails()
    digests = service.digests_on("2020-11-24 08:00")
    assert digests.keys() == {"DBN", "LCH", "LCA"}
    assert "Chấm điểm chéo" in digests["DBN"].body
    assert "Gửi báo cáo của cụm" in digests["LCH"].body


def test_two_clusters_share_a_digest_without_deadlines_that_passed_before_the_opening(log, service):
    basis = {"valid_from": date(2008, 4, 1), "basis": "QĐ 2"}
    log.add(MINISTRY, u.ClusterFormed(cluster="KHOI", name_vi="Khối thi đua số 2", **basis))
    log.add(MINISTRY, u.MembershipStarted(cluster="KHOI", unit="HGI", **basis))
    log.add(MINISTRY, u.CycleOpened(), "BVHTTDL/KHOI/2020", at="2020-04-01 08:00")
    assert service.mails() == {}, "registration has ended"
    assert service.digests_on("2020-04-02 08:00") == {}

    digest = service.digests_on("2020-10-30 08:00")["HGI"]
    assert digest.subject.endswith("4 việc sắp đến hạn")
    assert (
        "KHỐI THI ĐUA SỐ 2, NĂM 2020\n- Báo cáo năm: hạn cuối ngày 30/10/2020 (hôm nay)"
        in digest.body
    )
    assert digest.body.count(", sau khi có bảng điểm") == 1


def test_a_step_that_can_be_done_months_ahead_is_not_mailed_daily(log, service):
    log.add(
        MINISTRY,
        u.MembershipStarted(cluster="KHOI", unit="HGI", valid_from=date(2008, 4, 1), basis="QĐ 2"),
    )
    log.add(MINISTRY, u.CycleOpened(), "BVHTTDL/KHOI/2020", at="2020-01-10 08:00")
    service.mails()
    assert service.digests_on("2020-03-09 08:00") == {}
    assert "Đăng ký: hạn cuối ngày 24/03/2020" in service.digests_on("2020-03-10 08:00")["HGI"].body


def test_no_digest_is_written_from_read_models_that_are_behind_or_about_a_closed_year(log, service):
    log.entries.publish_event(MINISTRY, u.CycleClosed())
    log.seal()
    assert service.digests_on("2020-10-30 08:00") == {}
    log.project()
    assert service.digests_on("2020-10-30 09:00") == {}


def test_a_year_that_cannot_be_read_holds_up_no_other_years_digest(log, service):
    basis = {"valid_from": date(2008, 4, 1), "basis": "QĐ 2"}
    log.add(MINISTRY, u.ClusterFormed(cluster="KHOI", name_vi="Khối thi đua số 2", **basis))
    log.add(MINISTRY, u.MembershipStarted(cluster="KHOI", unit="HGI", **basis))
    log.add(MINISTRY, u.CycleOpened(), "BVHTTDL/KHOI/2020", at="2020-04-01 08:00")
    service.mails()
    [timeline] = [
        name for name in inspect(log.engine).get_table_names() if name.endswith("timeline")
    ]

    def set_arrivals(value):
        with log.engine.begin() as connection:
            connection.exec_driver_sql(
                f"UPDATE {timeline} SET rx = {value} WHERE subject = ?", (CYCLE,)
            )

    set_arrivals("'?' || rx")
    with pytest.raises(ValueError, match="an instant"):
        service.digests_on("2020-10-30 08:00")
    assert [mail.to for mail in service.deliver()] == ["hgi@example.vn"]

    set_arrivals("substr(rx, 2)")
    assert service.digests_on("2020-10-30 09:00").keys() == set(UNITS) - {"HGI"}
