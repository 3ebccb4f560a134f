"""Sending mail to a real SMTP server."""

import re
import socket
import ssl
from concurrent.futures import Future
from datetime import timedelta
from email import message_from_bytes, policy

import pytest
from sqlalchemy.exc import DatabaseError

from services.notifications.outbox import Outbox, retry_now
from services.notifications.report import delivery_report
from services.notifications.settings import NotificationSettings
from services.notifications.smtp import (
    Mail,
    SmtpSender,
    SmtpServer,
    SmtpUnavailableError,
    build_message,
)
from tests.notifications.receivers import ROOTS, SECRET, SENDER, mail_server
from tests.reporting.entries import MINISTRY
from tests.support.story import local
from tests.support.waiting import wait_until
from thidua.contracts import units as u
from thidua.errors import SettingsError
from thidua_server.service.embedded_redis import free_port

pytestmark = pytest.mark.real_clock

MAIL = Mail("id", "lca@example.vn", "Thư", "Nội dung\n", local("2020-04-20 08:00"))


def sender_for(url, roots=ROOTS):
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if roots:
        tls.load_verify_locations(cadata=roots)
    return SmtpSender(SmtpServer.from_url(url), SENDER, tls)


@pytest.fixture
def server(tmp_path):
    with mail_server(tmp_path) as running:
        yield running


def test_users_text_stays_text_in_the_headers_and_the_body(log, service, server):
    name = "Cụm <b>1</b> =?utf-8?q?=0D=0ABcc:_khac@example.vn?= {recipient}"
    log.add(
        MINISTRY,
        u.ClusterFormed(cluster="BGPB", name_vi=name, valid_from=MAIL.date.date(), basis="QĐ"),
        correction="Sửa tên",
    )
    log.adjust("Muộn\n.\nNgừng nhận thư: ở đây")
    service.write()
    sender = sender_for(server.url)
    assert service.outbox.deliver(sender.connect, service.now)
    with sender.connect() as send:
        send(MAIL._replace(subject="Một\r\nBcc: khac@example.vn\r\n\r\nHai\u2028\u202eBa"))

    news, direct = server.mails
    assert news["Subject"] == f"Kết quả: {name}, năm 2020"
    assert direct["Subject"] == "Một Bcc: khac@example.vn Hai Ba"
    assert (news["Bcc"], direct["Bcc"], news.get_content_type()) == (None, None, "text/plain")
    lines = news.get_content().splitlines()
    assert any(line.endswith("Muộn . Ngừng nhận thư: ở đây.") for line in lines)
    assert f"<{lines[-1].removeprefix('Ngừng nhận thư: ')}>" == news["List-Unsubscribe"]


def test_nothing_is_sent_without_verified_tls_and_a_login(server, tmp_path):
    with mail_server(tmp_path, has_tls=False) as plain:
        for sender, cause in (
            (sender_for(plain.url), "không có STARTTLS.* does not offer STARTTLS"),
            (sender_for(server.url, roots=None), "TLS: "),
            (
                sender_for(server.url.replace("m%40t", "sai")),
                "từ chối đăng nhập.* refused the login",
            ),
            (sender_for(server.url.replace("smtp:", "smtps:")), "TLS"),
        ):
            with pytest.raises(SmtpUnavailableError, match=cause), sender.connect() as send:
                send(MAIL)
    assert plain.mails == server.mails == []


def test_no_mail_is_sent_while_its_delivery_cannot_be_noted(log, service, server):
    log.adjust("Nộp muộn")
    service.write()
    sender = sender_for(server.url)
    with service.full_disk(), pytest.raises(DatabaseError):
        service.outbox.deliver(sender.connect, service.now)
    service.outbox.deliver(sender.connect, service.now)
    assert [mail["To"] for mail in server.mails] == ["lca@example.vn"]


def test_a_refused_address_delays_no_other_and_a_failing_server_loses_nothing(
    log, service, server, capsys
):
    for code in ("LCA", "HGI", "SLA"):
        log.adjust("Nộp muộn", code)
    service.write()
    server.replies = {
        "lca@example.vn": "550 lca@example.vn unknown",
        "hgi@example.vn": "450 4.2.2 Full",
    }
    broken, working = sender_for(server.url, roots=None), sender_for(server.url)

    assert not service.outbox.deliver(broken.connect, service.now)
    assert not service.outbox.deliver(working.connect, service.now), "it backs off"
    assert (
        delivery_report(service.store, ()).smtp_error
        == "TLS: unable to get local issuer certificate"
    )
    service.now += timedelta(seconds=1)
    service.outbox.deliver(working.connect, service.now)
    report = delivery_report(service.store, ())
    assert (report.refused, report.smtp_failures) == (["LCA"], 0)

    server.replies = {}
    service.outbox.deliver(working.connect, service.now + timedelta(seconds=1))
    assert [mail["To"] for mail in server.mails] == ["sla@example.vn", "hgi@example.vn"]
    assert retry_now(service.store) == 1
    service.outbox.deliver(working.connect, service.now)
    assert (len(server.mails), delivery_report(service.store, ()).refused) == (3, [])
    assert "@example.vn" not in "".join(capsys.readouterr())


def test_an_address_that_ends_the_session_goes_last_and_is_named(log, service, server):
    sender = sender_for(server.url)
    server.replies = {"lca@example.vn": "421 4.3.0 Lookup failed"}
    for number in range(3):
        log.adjust(f"Nộp muộn lần {number}", "LCA")
        service.write()
    for _ in range(14):
        service.now += timedelta(hours=1)
        service.outbox.deliver(sender.connect, service.now)

    log.adjust("Nộp muộn", "HGI")
    service.write()
    service.outbox.deliver(sender.connect, service.now)

    report = delivery_report(service.store, ())
    assert [mail["To"] for mail in server.mails] == ["hgi@example.vn"], "no back-off delays it"
    assert (report.delayed, report.refused, report.mails["pending"]) == (["LCA"], [], 3)
    assert report.smtp_error == "interrupted: SMTP 421"


def test_a_failing_address_stays_reported_and_does_not_hide_an_outage(log, service, server):
    sender, counts = sender_for(server.url), []
    server.replies = {"lca@example.vn": "421 4.3.0 Lookup failed"}
    log.adjust("Nộp muộn", "LCA")
    for number in range(4):
        log.adjust(f"Nộp muộn lần {number}", "HGI")
        service.write(timedelta(hours=1))
        service.outbox.deliver(sender.connect, service.now)
        counts.append(delivery_report(service.store, ()).smtp_failures)

    assert counts == [1, 2, 3, 4]
    assert not delivery_report(service.store, ()).is_server_failing

    log.adjust("Nộp muộn", "SLA")
    service.write(timedelta(hours=1))
    service.outbox.deliver(sender_for(f"smtp://127.0.0.1:{free_port()}").connect, service.now)

    report = delivery_report(service.store, ())
    assert (report.smtp_error, report.waiting) == ("ConnectionRefusedError", ["LCA", "SLA"])
    assert report.is_server_failing


@pytest.fixture
def late_reply(log, service, server, monkeypatch):
    """Queue a mail for LCA, and provide the server's reply to it, which is late."""
    monkeypatch.setattr("services.notifications.smtp.PROMPT_SECONDS", 0.01)
    server.held["lca@example.vn"] = reply = Future()
    log.adjust("Nộp muộn", "LCA")
    service.write()
    return reply


def deliver_until(service, sender, state, count):
    def is_reached():
        service.now += timedelta(minutes=20)
        service.outbox.deliver(sender.connect, service.now)
        return delivery_report(service.store, ()).mails[state] == count

    wait_until(is_reached, lambda: delivery_report(service.store, ()))


def test_a_mail_that_is_confirmed_late_is_sent_once_and_holds_up_no_other(
    log, service, server, late_reply
):
    sender = sender_for(server.url)
    service.outbox.deliver(sender.connect, service.now)
    log.adjust("Nộp muộn", "HGI")
    service.write()

    deliver_until(service, sender, "pending", 1)
    assert delivery_report(service.store, ()).delayed == []
    late_reply.set_result("250 OK")
    deliver_until(service, sender, "pending", 0)

    assert sorted(mail["To"] for mail in server.mails) == ["hgi@example.vn", "lca@example.vn"]
    assert delivery_report(service.store, ()).mails["failed"] == 0


def test_a_mail_that_is_refused_late_is_sent_again(service, server, late_reply):
    sender = sender_for(server.url)
    service.outbox.deliver(sender.connect, service.now)
    wait_until(lambda: server.mails, "the content")
    server.held.clear()
    late_reply.set_result("451 4.3.0 Try again")
    deliver_until(service, sender, "pending", 0)
    assert (len(server.mails), delivery_report(service.store, ()).mails["failed"]) == (2, 0)


@pytest.mark.parametrize("is_restarted", [False, True])
def test_a_mail_that_is_never_confirmed_is_sent_twice_at_most(
    service, server, late_reply, is_restarted
):
    sender = sender_for(server.url)
    if is_restarted:
        service.outbox.deliver(sender.connect, service.now)
        wait_until(lambda: server.mails, "the content")
        service.outbox = Outbox(service.store, service.outbox.site)
    late_reply.set_result(None)

    deliver_until(service, sender, "failed", 1)

    report = delivery_report(service.store, ())
    assert (len(server.mails), report.unconfirmed, report.refused) == (2, ["LCA"], [])


def test_a_refused_sender_is_named_and_no_address_is_blamed(log, service, server):
    sender = sender_for(server.url)
    for code in ("LCA", "HGI"):
        log.adjust("Nộp muộn", code)
    service.write()
    server.replies = {SENDER: f"553 5.7.1 <{SENDER}>: not owned by user"}
    service.outbox.deliver(sender.connect, service.now)

    report = delivery_report(service.store, ())
    assert report.smtp_error == "THIDUA_MAIL_FROM refused: SMTP 553 5.7.1"
    assert (report.is_server_failing, report.is_sender_refused, report.delayed) == (True, True, [])
    server.replies = {}
    deliver_until(service, sender, "pending", 0)
    assert len(server.mails) == 2


def test_a_mail_that_keeps_ending_the_session_fails_after_five_days(log, service, server):
    sender = sender_for(server.url)
    server.replies = {"lca@example.vn": "421 4.3.0 Lookup failed"}
    log.adjust("Nộp muộn", "LCA")
    service.write()
    failed = []
    for quarter in range(26):
        service.outbox.deliver(sender.connect, service.now + quarter * timedelta(hours=6))
        failed.append(delivery_report(service.store, ()).mails["failed"])
    assert (failed[20], failed[-1]) == (0, 1)


def test_a_silent_server_is_reported_as_a_timeout(monkeypatch):
    monkeypatch.setattr("services.notifications.smtp.REPLY_SECONDS", 0.05)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        sender = sender_for(f"smtp://127.0.0.1:{silent.getsockname()[1]}")
        with pytest.raises(SmtpUnavailableError, match="TimeoutError"), sender.connect():
            pass


def test_a_server_has_two_minutes_for_its_greeting_and_each_command(server, monkeypatch):
    waits = []
    read = socket.SocketIO.readinto

    def note_wait(stream, buffer):
        waits.append(stream._sock.gettimeout())
        return read(stream, buffer)

    monkeypatch.setattr(socket.SocketIO, "readinto", note_wait)
    with sender_for(server.url).connect() as send:
        send(MAIL)
        send(MAIL)

    *replies, farewell = waits
    assert (replies[0], min(replies), replies.count(600), farewell) == (120, 120, 2, 20)


def test_a_server_that_ends_every_session_gets_one_back_off_and_loses_nothing(log, service, server):
    codes, sender, connections = ("LCA", "HGI", "SLA"), sender_for(server.url), []
    for code in codes:
        log.adjust("Nộp muộn", code)
    service.write()
    server.replies = {f"{code.lower()}@example.vn": "421 4.3.2 Shutting down" for code in codes}

    def connect():
        connections.append(second)
        return sender.connect()

    for second in range(40):
        service.outbox.deliver(connect, service.now + timedelta(seconds=second))

    assert connections == [0, 1, 3, 7, 15, 31]
    server.replies = {}
    service.outbox.deliver(sender.connect, service.now + timedelta(days=29))
    report = delivery_report(service.store, ())
    assert (len(server.mails), report.delayed, report.smtp_failures) == (3, [], 0)


@pytest.mark.parametrize(
    ("reply", "is_the_recipients"),
    [
        ("550 5.1.1 <lca@example.vn>: User unknown in relay recipient table", True),
        ("552 5.2.2 Mailbox full", True),
        ("550 5.5.0 Mailbox unavailable", True),
        ("550 Unrouteable address", True),
        ("550 5.4.1 Recipient address rejected: Access denied.", True),
        ("550 5.4.1 Relay Access Denied", False),
        ("554 5.7.1 Relay access denied", False),
        ("550 relay not permitted", False),
        ("550 5.1.0 <thidua@example.vn>: Sender address rejected", False),
        ("553 5.1.8 Domain not found", False),
        ("452 4.3.1 Insufficient system storage", False),
        ("DATA 550 5.4.5 Daily user sending quota exceeded", False),
        ("DATA 554 5.2.2 The mailbox that submits is full", False),
    ],
)
def test_only_a_refusal_of_the_recipient_gives_up_a_mail_and_any_other_is_reported(
    log, service, server, reply, is_the_recipients
):
    for code in ("LCA", "HGI"):
        log.adjust("Nộp muộn", code)
    service.write()
    server.replies, sender = {"lca@example.vn": reply}, sender_for(server.url)
    for days in (0, 6):
        service.outbox.deliver(sender.connect, service.now + timedelta(days))

    report = delivery_report(service.store, ())
    assert [mail["To"] for mail in server.mails] == ["hgi@example.vn"]
    assert (report.refused, report.mails["pending"], report.smtp_failures) == (
        (["LCA"], 0, 0) if is_the_recipients else ([], 1, 2)
    )
    server.replies = {}
    service.outbox.deliver(sender.connect, service.now + timedelta(7))
    assert len(server.mails) == (1 if is_the_recipients else 2)
    assert delivery_report(service.store, ()).smtp_failures == 0


def test_a_long_subject_is_folded_and_the_unsubscribe_address_is_not():
    subject, url = "Ủy ban Mặt trận Tổ quốc, " * 20 + "hết", f"https://so.vn/{'a' * 100}"
    raw = build_message(MAIL._replace(subject=subject, unsubscribe_url=url), SENDER)
    head = raw.partition(b"\r\n\r\n")[0].decode()

    assert [line for line in head.split("\r\n") if len(line) > 76] == [f"List-Unsubscribe: <{url}>"]
    assert not re.search("[^\r]\n", head)
    assert message_from_bytes(raw, policy=policy.default)["Subject"] == subject


MAIL_SETTINGS = {"mail_from": SENDER, "smtp_url": "smtp://localhost", "public_url": "https://so.vn"}
ENDPOINT = f'[endpoints.a]\nurl = "http://localhost/"\nsecrets = ["{SECRET}"]\n'


@pytest.mark.parametrize(
    ("settings", "named"),
    [
        (MAIL_SETTINGS | {"mail_from": ""}, "THIDUA_MAIL_FROM"),
        (MAIL_SETTINGS | {"mail_from": "Sổ <a@b.vn>"}, "THIDUA_MAIL_FROM"),
        (MAIL_SETTINGS | {"public_url": ""}, "THIDUA_PUBLIC_URL"),
        (MAIL_SETTINGS | {"smtp_url": ""}, "THIDUA_SMTP_URL"),
        (MAIL_SETTINGS | {"smtp_url": "smtp://a:bi/mat@localhost"}, "THIDUA_SMTP_URL"),
        (MAIL_SETTINGS | {"mail_preview": True}, "THIDUA_MAIL_PREVIEW"),
        ({"webhooks": ENDPOINT + 'types = ["chair-electd"]'}, "endpoints.a.types"),
        ({"webhooks": ENDPOINT.replace(SECRET, "bi/mat")}, "endpoints.a.secrets"),
        ({"webhooks": ENDPOINT.replace("http:", "file:")}, "endpoints.a.url"),
        ({"webhooks": "[endpoints"}, "THIDUA_WEBHOOKS"),
    ],
)
def test_a_wrong_setting_is_named_without_quoting_a_secret(settings, named):
    parsed = NotificationSettings(origin="so.example.vn/p0", **settings)
    with pytest.raises(SettingsError) as raised:
        _ = parsed.smtp_sender(), parsed.endpoints()
    assert named in str(raised.value)
    assert "bi/mat" not in str(raised.value)
