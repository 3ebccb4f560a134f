"""Who is mailed about which event, and what is never mailed."""

from contextlib import closing
from datetime import date, timedelta

import pytest
from sqlalchemy import insert, select

from services.notifications.backup import export_subscriptions, import_subscriptions
from services.notifications.rules import linked_action, task_link
from services.notifications.store import notices
from services.reporting.engine.withholding import WITHHELD
from tests.archive.growing_log import SECRET, adjustment, growing_log
from tests.notifications.service import QUIET, SITE, Service
from tests.reporting.entries import AUTHORITY, CYCLE, MINISTRY, Entries, unit
from tests.reporting.year import CHAIR, SHA, SPKI, UNITS, founding, ranking, regulation, spring
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import Deadlines

SERVICE = "/services/units"


def returned(code):
    return b.DossierReturned(unit=code, missing=("report",), reason="Thiếu báo cáo")


def record(log, code, stated, subject=CYCLE, kind="half-year"):
    report = u.ReportSubmitted(unit=code, kind=kind)
    return log.entries.publish_event(
        CHAIR, report, subject, onbehalfof=code, document="CV 12", stated=stated
    )


def test_each_event_reaches_those_it_concerns_in_one_mail_once_the_cycle_is_quiet(log, service):
    log.add(MINISTRY, returned("CBG"))
    log.add(SERVICE, ranking(1))
    protest = u.ScoreProtested(
        unit="SLA", protest="p", criterion="I.1", claimed="57", reason="Có minh chứng"
    )
    log.add(unit("SLA"), protest)
    assert service.mails(QUIET / 2) == {}

    mails = service.mails(QUIET / 2)
    assert mails.keys() == set(UNITS)
    assert mails["CBG"].subject.startswith("Đề nghị bổ sung hồ sơ, kết quả: Cụm thi đua các tỉnh")
    assert f"{SITE}/ban-lam-viec/CBG/den-viec/{CYCLE}/dossier-completed\n" in mails["CBG"].body
    assert {code for code, mail in mails.items() if "Có minh chứng" in mail.body} == {"LCH", "LCA"}
    assert all(f"{SITE}/nam/{CYCLE}/xep-hang" in mail.body for mail in mails.values())
    assert service.mails() == {}


@pytest.mark.parametrize(
    "end",
    [
        lambda **terms: u.UnitDissolved(unit="CBG", **terms),
        lambda **terms: u.UnitMerged(units=("CBG",), into="LCA", **terms),
        lambda **terms: u.UnitSplit(unit="CBG", into=("LCA", "SLA"), continues=False, **terms),
    ],
    ids=["dissolved", "merged", "split"],
)
def test_mail_that_is_already_written_stops_on_the_day_on_which_its_unit_ends(log, service, end):
    log.add(MINISTRY, end(on=date(2020, 4, 21), basis="QĐ 1"), AUTHORITY)
    log.add(SERVICE, ranking(1))
    assert service.mails().keys() == set(UNITS)
    log.add(SERVICE, ranking(2))
    service.write()
    service.now += timedelta(hours=20)
    assert {mail.to[:3].upper() for mail in service.deliver()} == set(UNITS) - {"CBG"}
    assert service.outbox.pending() == []


def test_registration_is_asked_of_those_who_owe_it_when_the_opened_year_gets_its_regulation(
    log, service
):
    later = "BVHTTDL/BGPB/2021"
    issued = regulation().model_copy(update={"year": 2021, "deadlines": Deadlines()})
    log.add(MINISTRY, u.CycleOpened(), later)
    assert service.mails() == {}

    log.add(MINISTRY, issued)
    mails = service.mails()

    assert mails.keys() == set(UNITS)
    assert f"/CBG/den-viec/{later}/participation-registered\n" in mails["CBG"].body
    aim = u.Aim(title=issued.titles[0].code)
    log.add("/units/CBG", u.ParticipationRegistered(unit="CBG", aims=(aim,)), later)
    log.add(MINISTRY, issued.model_copy(update={"basis": "TT 08/2020/TT-BVHTTDL"}))
    assert service.mails().keys() == set(UNITS) - {"CBG"}


def test_all_members_learn_of_an_ended_term_and_who_leads_now(log, service):
    ended = b.OfficerTermEnded(
        office="chair", unit="LCH", ended_on=date(2020, 4, 1), decision="QĐ 70", reason="Xin thôi"
    )
    log.add(MINISTRY, ended)
    mails = service.mails()
    assert mails.keys() == set(UNITS)
    body = " ".join(mails["SLA"].body.split())
    assert "thôi làm Cụm trưởng từ ngày 01/04/2020 theo QĐ 70: Xin thôi" in body
    assert "Đơn vị điều hành cụm hiện nay: Sở VHTTDL Lào Cai" in body


def test_a_number_with_a_slash_is_quoted_whole(log, service):
    reason = "Theo Công văn số 12/BC-SVHTTDL ngày 18/03/2020"
    log.add(unit("SLA"), u.ScoreProtested(unit="SLA", protest="p", criterion="I.1", claimed="57", reason=reason))  # fmt: skip
    assert reason in service.mails()["LCH"].body


def test_a_new_key_is_reported_at_once_and_a_busy_cycle_in_the_end(log, service):
    key = {"kid": "LCA/van-thu", "alg": "EdDSA", "spki": SPKI, "proof": "A" * 86}
    log.add(MINISTRY, u.KeyRegistered(owner=unit("LCA"), **key))
    [(code, mail)] = service.mails(timedelta(0)).items()
    assert (code, mail.subject) == (
        "LCA",
        "Khóa ký mới: Sở Văn hóa, Thể thao và Du lịch Lào Cai",
    )
    assert "khóa van-thu của Sở VHTTDL Lào Cai" in mail.body

    counts = []
    for _ in range(11):
        log.add(MINISTRY, u.UnitSuspended(unit="HGI", reason="Đang thanh tra", basis="QĐ 9"))
        counts.append(len(service.mails(QUIET * 0.95)))
    assert counts == [0] * 10 + [1]


def test_a_task_that_was_done_meanwhile_is_not_announced_but_another_years_is(log, service):
    log.add(MINISTRY, returned("CBG"))
    log.add(MINISTRY, returned("CBG"), "BVHTTDL/BGPB/2021")
    log.add(
        unit("CBG"),
        b.DossierCompleted(
            unit="CBG", documents=(b.Document(kind="report", name="bao-cao.pdf", sha256=SHA),)
        ),
    )
    mails = service.mails()
    assert mails.keys() == {AUTHORITY, "CBG"}
    assert mails["CBG"].subject.endswith("năm 2021")


def test_a_withdrawal_cancels_an_unsent_notice_and_follows_a_sent_one(log, service):
    item = {"unit": "LCA", "adjustment": "muon"}
    withdrawal = u.CycleEventWithdrawn(event="points-adjusted", item=item, reason="Ghi nhầm đơn vị")
    log.adjust("Nộp muộn")
    log.add(CHAIR, withdrawal)
    assert service.mails() == {}

    log.adjust("Nộp muộn")
    assert service.mails().keys() == {"LCA"}
    log.adjust("Nộp muộn hai ngày", correction="Ghi thiếu")
    assert "ĐÍNH CHÍNH\n- Sở VHTTDL Lai Châu ghi" in service.mails()["LCA"].body
    log.add(CHAIR, withdrawal)
    [(code, mail)] = service.mails().items()
    assert (code, "Ghi nhầm đơn vị" in mail.body) == ("LCA", True)


def test_withheld_text_leaves_neither_in_a_new_mail_nor_in_one_that_is_waiting(log, service):
    waiting = log.adjust()
    service.write()
    new = log.adjust(code="HGI")
    log.withhold(waiting)
    log.withhold(new)
    mails = service.mails()
    assert mails.keys() == {"LCA", "HGI"}
    assert all(WITHHELD in mail.body and SECRET not in mail.body for mail in mails.values())


def test_importing_last_year_mails_nothing_but_a_later_decision_about_it_is_news(log, service):
    last_year = "BVHTTDL/BGPB/2019"
    log.entries.publish_event(MINISTRY, u.CycleOpened(), last_year)
    for code in UNITS:
        record(log, code, "2019-07-01", last_year)
        log.entries.publish_event(CHAIR, adjustment("Nộp muộn", code), last_year)
    log.add(SERVICE, ranking(1), last_year)
    assert service.mails() == {}

    log.entries.at = "2020-07-01 08:00"
    record(log, "SLA", "2019-11-01", last_year, "yearly")
    revoked = b.AwardRevoked(
        unit="HGI",
        award="co-bo",
        decision="QĐ 7",
        decided_on=date(2020, 7, 1),
        reason="Báo cáo sai",
    )
    log.add(MINISTRY, revoked, last_year)
    assert service.mails().keys() == {"HGI"}


def test_old_papers_of_this_year_cause_one_mail_to_their_unit_and_no_news(log, service):
    for _ in range(20):
        record(log, "SLA", "2020-02-01")
    closed = log.entries.publish_event(
        MINISTRY, u.ScoringClosed(), onbehalfof="LCH", document="BB 1", stated="2020-02-01"
    )
    log.add(SERVICE, ranking(1), cause=closed)
    mails = service.mails()
    assert mails.keys() == {"SLA", "LCH"}
    assert "Sở VHTTDL Lai Châu nhập thay, khai ngày 01/02/2020" in mails["SLA"].body
    assert "Và 5 nội dung khác" in mails["SLA"].body
    assert "xếp hạng" not in mails["LCH"].body


def test_a_restored_store_keeps_the_addresses_and_mails_only_what_follows(log, service, tmp_path):
    log.add(MINISTRY, returned("CBG"))
    service.write()
    saved = export_subscriptions(service.folder)
    log.add(MINISTRY, returned("HGI"))
    import_subscriptions(tmp_path / "restored", saved)
    with closing(Service(log, tmp_path / "restored")) as restored:
        assert restored.mails() == {}
        log.add(MINISTRY, returned("SLA"))
        assert restored.mails().keys() == {"SLA"}


def test_after_the_log_has_lost_its_end_only_new_events_are_mailed(log, service, tmp_path):
    log.add(MINISTRY, returned("CBG"))
    service.intake.catch_up()
    entries = Entries(judge=3)
    founding(entries)
    entries.publish_event(MINISTRY, u.LogRestored(position=len(entries.raw), reason="Lần trước"))
    spring(entries)
    entries.publish_event(SERVICE, ranking(1))
    (tmp_path / "other").mkdir()
    with (
        growing_log(tmp_path / "other", entries) as other,
        closing(Service(other, service.folder)) as resumed,
    ):
        assert resumed.mails() == {}
        other.add(MINISTRY, returned("SLA"), at="2020-04-21 08:00")
        assert resumed.mails().keys() == {"SLA"}


def test_every_request_in_a_mail_starts_with_a_verb():
    asked = (
        *(u.ParticipationRegistered, p.PledgeSigned, u.CrossCheckRecordedV3, u.ProtestResolvedV2),
        *(r.DisputeAnswered, b.TieDecided, b.OfficerRecognised, b.DossierCompleted),
        *(u.PointsAdjusted, s.BonusApproved, b.BallotOpened, u.CycleOpened),
    )
    verbs = ("đăng ký ", "ký ", "ghi ", "trả lời ", "quyết định ", "công nhận ", "bổ sung ")
    verbs += ("duyệt ", "mở ")
    actions = [linked_action(task_link(CYCLE, event.word())) for event in asked]
    assert [action for action in actions if not action.startswith(verbs)] == []


def test_news_that_cannot_be_written_holds_up_no_other_subjects_mail(log, service):
    log.adjust("Nộp muộn", "LCA")
    service.intake.catch_up()
    with service.store.writing() as connection:
        notice = dict(connection.execute(select(notices)).mappings().first())
        broken = {"id": None, "subject": "A/K/2020", "kind": "of a later release"}
        connection.execute(insert(notices).values(notice | broken))

    with pytest.raises(KeyError):
        service.write()

    assert [mail.to for mail in service.deliver()] == ["lca@example.vn"]
