"""The 2020 year with a real mail server and webhook receivers, while the service and Redis are killed."""

import json
import threading
from collections import defaultdict
from contextlib import closing
from urllib.parse import urlsplit

import httpx
import pytest
import redis
from standardwebhooks import Webhook

from services.archive.store import SealedLog
from services.notifications.address_book import Address, add_address
from services.notifications.store import Store
from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import sandbox
from services.tools.installation.provisioning.redis_users import render_redis_acl
from services.tools.installation.runtime.processes import NOTIFICATIONS
from tests.deploy.rights import known_rights
from tests.notifications.receivers import ROOTS, SECRET, SENDER, mail_server, webhook_receiver
from tests.reporting.year import UNITS
from tests.support.paths import SEED
from tests.support.waiting import wait_until
from thidua.log import Names
from thidua_server.service.embedded_redis import RedisServer

pytestmark = pytest.mark.system

STREAM = Names().events(NOTIFICATIONS)
FLAG, PRAISE = "“Cờ thi đua của Bộ”", "“Bằng khen của Bộ trưởng”"
AWARDS = {code: FLAG if code in {"LCA", "LCH", "LSN"} else PRAISE for code in UNITS}
EXPECTED_LINES = {
    **{
        code: [
            "đăng ký khóa",
            "Bảng xếp hạng phiên bản 1",
            "Lào Cai được bầu làm Cụm trưởng năm 2021",
            "Hà Giang được bầu làm Cụm phó năm 2021",
            f"{award} (",
            f"{award} theo",
            "thông báo kết quả",
        ]
        for code, award in AWARDS.items()
    },
    "BVHTTDL": ["Lào Cai được bầu làm Cụm trưởng", "Hà Giang được bầu làm Cụm phó"],
}
"""What each recipient is told, from the start of the year to its end. Tasks are left out: they may be done first."""


def subscribe_everybody(folder):
    with closing(Store(folder)) as store, store.writing() as connection:
        for code in EXPECTED_LINES:
            add_address(connection, Address(code, code, f"{code}@example.vn", f"t-{code}", code, 0))


def missing_lines(mails):
    return [
        (code, line)
        for code, lines in EXPECTED_LINES.items()
        for line in lines
        if not any(
            line in mail.get_content() for mail in mails if mail["To"] == f"{code}@example.vn"
        )
    ]


def check_webhooks(requests, accepted):
    delivered = [
        (
            Webhook(SECRET).verify(request.body, request.headers)["position"],
            request.headers["webhook-id"],
        )
        for request in requests
    ]
    assert [position for position, _ in dict.fromkeys(delivered)] == accepted
    assert delivered == sorted(delivered)
    assert len(delivered) > len(accepted)


def check_mails(mails):
    ids_by_line = defaultdict(set)
    for mail in mails:
        for line in EXPECTED_LINES[mail["To"].partition("@")[0]]:
            if line in mail.get_content():
                ids_by_line[mail["To"], line].add(mail["Message-ID"])
    assert [key for key, ids in ids_by_line.items() if len(ids) > 1] == []
    assert [mail["Message-ID"] for mail in mails].count(mails[0]["Message-ID"]) > 1


@pytest.fixture
def compose_user(tmp_path, monkeypatch):
    """Give the sandbox's Redis the service's user from the Compose access list, and an open one for the others."""
    users = tmp_path / "users.acl"
    acl = render_redis_acl({NOTIFICATIONS: "mat-khau"}, "x", {}).splitlines()[1:]
    lines = [" ".join(["user", *known_rights(line)]) for line in acl]
    users.write_text("\n".join(["user default on nopass ~* &* +@all", *lines, ""]))
    monkeypatch.setattr(
        "services.tools.demo.sandbox.RedisServer",
        lambda folder: RedisServer(folder, settings={"aclfile": str(users)}),
    )


def test_every_message_arrives_and_a_repeat_has_the_same_id(tmp_path, compose_user):
    subscribe_everybody(tmp_path / NOTIFICATIONS)
    release = threading.Event()
    with (
        mail_server(tmp_path) as smtp,
        webhook_receiver() as receiver,
        webhook_receiver() as hanging,
        sandbox(read_scenario(SEED), tmp_path) as box,
        redis.Redis.from_url(box.system.redis_url) as client,
    ):
        system, killed = box.system, []
        hanging.respond = lambda _: (release.wait(600) and None, {})
        system.environment |= {
            "THIDUA_REDIS_URL": f"redis://{NOTIFICATIONS}:mat-khau@{urlsplit(system.redis_url).netloc}",
            "THIDUA_SMTP_URL": smtp.url,
            "THIDUA_MAIL_FROM": SENDER,
            "THIDUA_PUBLIC_URL": "https://so.example.vn",
            "THIDUA_NOTIFICATION_ROOTS": ROOTS,
            "THIDUA_MAIL_QUIET_SECONDS": "0.5",
            "THIDUA_WEBHOOKS": "".join(
                f'[endpoints.{name}]\nurl = "{target.url}"\nsecrets = ["{SECRET}"]\n'
                for name, target in (("hanging", hanging), ("working", receiver))
            ),
        }
        first = len(box.entries()) + 1
        sealed = SealedLog(tmp_path / "archive")
        wait_until(lambda: sealed.position == first - 1, "the first entries are sealed")
        system.start(NOTIFICATIONS)

        def kill_before_confirming(channel):
            if channel not in killed:
                system.kill(NOTIFICATIONS)
                killed.append(channel)

        def on_webhook(request):
            if b"report-submitted" in request.body and "mail" in killed:
                kill_before_confirming("webhook")
            return 204, {}

        smtp.on_mail = lambda _: kill_before_confirming("mail")
        receiver.respond = on_webhook

        def interfere(done, _total, _event):
            if done == 30:
                wait_until(lambda: "mail" in killed, "a mail is being sent")
                system.launch(NOTIFICATIONS)
            elif done == 110:
                wait_until(lambda: "webhook" in killed, "a report is being delivered")
            elif done == 140:
                client.xtrim(STREAM, 2, approximate=False)
                system.start(NOTIFICATIONS)
            elif done == 160:
                system.valkey.kill()
                system.valkey.start()
            elif done == 180:
                client.delete(STREAM)

        box.play(interfere)
        entries = box.entries()
        accepted = [entry.position for entry in entries[first - 1 :] if entry.is_recorded]
        try:
            wait_until(lambda: not missing_lines(smtp.mails), lambda: missing_lines(smtp.mails))
            wait_until(
                lambda: json.loads(receiver.requests[-1].body)["position"] == accepted[-1],
                "the last event is delivered",
            )
            wait_until(
                lambda: (
                    client.exists(STREAM)
                    and [
                        (group["pending"], group["last-delivered-id"])
                        for group in client.xinfo_groups(STREAM)
                    ]
                    == [(0, entry_id) for entry_id, _ in client.xrevrange(STREAM, count=1)]
                ),
                "the group is created again and has acknowledged the whole stream",
            )
            assert httpx.get(f"{system.url(NOTIFICATIONS)}/health/ready").is_success
        finally:
            release.set()

    check_webhooks(receiver.requests, accepted)
    assert {json.loads(request.body)["position"] for request in hanging.requests} == {first}
    check_mails(smtp.mails)
    process_log = (tmp_path / f"{NOTIFICATIONS}.log").read_text()
    assert "@example.vn" not in process_log
    assert receiver.url not in process_log
