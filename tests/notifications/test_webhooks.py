"""Delivery of webhooks to receivers on the loopback address."""

import json
import ssl
from datetime import timedelta

import pytest
from sqlalchemy.exc import DatabaseError
from standardwebhooks import Webhook, WebhookVerificationError
from structlog.testing import capture_logs
from typer.testing import CliRunner

from services.notifications.endpoint_changes import apply_setting, note_invalid_setting
from services.notifications.endpoints import EndpointWorker
from services.notifications.report import EndpointReport, delivery_report
from services.notifications.settings import Endpoint
from services.notifications.webhook import new_client
from services.tools.monitoring.notifications import app as command
from tests.notifications.receivers import SECRET, webhook_receiver
from tests.reporting.entries import MINISTRY
from tests.support.clock import real_now
from thidua.contracts import units as u

NEXT_SECRET = "whsec_" + "bW9pLi4u" * 5


@pytest.fixture
def receiver():
    with webhook_receiver() as running:
        yield running


@pytest.fixture
async def start_worker(log, service, receiver):
    service.now = real_now()
    async with new_client(ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)) as client:

        def start(**options):
            endpoint = Endpoint(
                url=f"{receiver.url}/hook", secrets=(SECRET, NEXT_SECRET), **options
            )
            worker = EndpointWorker(
                "tinh", endpoint, service.store, log.source, client, lambda: service.now
            )
            apply_setting(service.store, ["tinh"], log.source.archive.position)
            return worker

        yield start


def positions(receiver):
    return [json.loads(request.body)["position"] for request in receiver.requests]


def run(service, *arguments):
    environment = {
        "THIDUA_ORIGIN": "sandbox/test",
        "THIDUA_NOTIFICATIONS_DIR": str(service.folder),
        "THIDUA_ARCHIVE_DIR": str(service.log.source.archive.folder),
        "THIDUA_WEBHOOKS": f'[endpoints.tinh]\nurl = "http://localhost/"\nsecrets = ["{SECRET}"]',
    }
    return CliRunner().invoke(command, arguments, env=environment)


async def test_a_new_endpoint_gets_the_later_events_it_selects_signed_with_each_secret(
    log, receiver, start_worker
):
    log.adjust("Trước khi cấu hình")
    worker = start_worker(types=("points-adjusted",), units=("LCA",))
    log.adjust("Của đơn vị khác", "HGI")
    log.add(MINISTRY, u.UnitSuspended(unit="LCA", reason="Loại khác", basis="QĐ 9"))
    log.adjust("Nộp muộn")
    await worker.deliver()
    await worker.deliver()

    [request] = receiver.requests
    for secret in (SECRET, NEXT_SECRET):
        assert Webhook(secret).verify(request.body, request.headers)["data"]["reason"] == "Nộp muộn"
    with pytest.raises(WebhookVerificationError):
        Webhook(SECRET).verify(request.body + b" ", request.headers)


async def test_a_failed_event_is_retried_later_with_its_id_and_holds_back_the_next(
    log, service, receiver, start_worker
):
    worker = start_worker()
    first, second = log.adjust("Lần một"), log.adjust("Lần hai", "HGI")
    replies = iter(
        [(307, {"location": f"{receiver.url}/khac"}), (None, {}), (429, {"retry-after": "60"})]
    )
    receiver.respond = lambda _: next(replies, (200, {}))
    attempts = []
    for seconds in (0, 0.5, 0.5, 1, 1, 59):
        service.now += timedelta(seconds=seconds)
        await worker.deliver()
        attempts.append(len(receiver.requests))
    assert attempts == [1, 1, 2, 2, 3, 3]
    status = run(service, "status")
    assert (status.exit_code, "HTTP 429 × 3" in status.output) == (1, True)

    service.now += timedelta(seconds=1)
    await worker.deliver()
    assert positions(receiver) == [first] * 4 + [second]
    assert {request.path for request in receiver.requests} == {"/hook"}
    assert len({request.headers["webhook-id"] for request in receiver.requests}) == 2
    assert run(service, "status").exit_code == 0


async def test_nothing_is_sent_while_its_delivery_cannot_be_noted(
    log, service, receiver, start_worker
):
    worker, position = start_worker(), log.adjust("Lần một")
    with service.full_disk(), pytest.raises(DatabaseError):
        await worker.deliver()
    await worker.deliver()
    assert positions(receiver) == [position]


@pytest.mark.everyday("thidua notifications")
async def test_the_operator_resumes_an_endpoint_that_was_gone_and_replays_events(
    log, service, receiver, start_worker
):
    worker, position = start_worker(), log.adjust("Lần một")
    receiver.respond = lambda _: (410, {})
    await worker.deliver()
    receiver.respond = lambda _: (200, {})
    service.now += timedelta(days=1)
    await worker.deliver()
    assert positions(receiver) == [position]

    for arguments in (["retry"], ["replay", "tinh", "--after", str(position - 2)]):
        assert run(service, *arguments).exit_code == 0
        await worker.deliver()
    assert positions(receiver) == [position, position, position - 1, position]
    assert receiver.requests[0].headers["webhook-id"] == receiver.requests[-1].headers["webhook-id"]
    for name, after in (("khac", "0"), ("tinh", "9999")):
        assert run(service, "replay", name, "--after", after).exit_code == 2


async def test_an_unregistered_unit_in_a_filter_is_a_visible_failure(log, service, start_worker):
    worker, position = start_worker(units=("LCAA",)), log.adjust("Lần một")
    await worker.deliver()
    expected = EndpointReport("tinh", position - 1, 1, "unknown filter LCAA", is_suspended=False)
    assert delivery_report(service.store, ["tinh"]).endpoints == [expected]


def test_the_operator_erases_an_address(service):
    assert [run(service, "erase", "LCA@example.vn").exit_code for _ in range(2)] == [0, 1]


@pytest.mark.parametrize("options", [{}, {"content_type": "application/cloudevents+json"}])
async def test_the_media_type_is_plain_json_unless_the_endpoint_asks_for_cloudevents(
    log, receiver, start_worker, options
):
    worker = start_worker(**options)
    log.adjust("Nộp muộn")
    await worker.deliver()
    [request] = receiver.requests
    assert request.headers["content-type"] == options.get("content_type", "application/json")


async def test_an_endpoint_whose_first_setting_was_invalid_gets_the_events_of_that_time(
    log, service, receiver, start_worker
):
    meanwhile = []
    for reason in ("Sau lần khởi động đầu", "Sau lần khởi động thứ hai"):
        note_invalid_setting(service.store, log.source.archive.position)
        meanwhile.append(log.adjust(reason))
    await start_worker().deliver()
    assert positions(receiver) == meanwhile

    last = log.adjust("Trước khi thêm nơi nhận khác")
    apply_setting(service.store, ["tinh", "moi"], last)
    [added] = delivery_report(service.store, ["moi"]).endpoints
    assert added.position == last


def test_a_renamed_endpoint_with_waiting_events_is_reported_until_they_are_skipped(log, service):
    served = log.source.archive.position
    apply_setting(service.store, ["cu"], served)
    waiting = log.adjust("Chưa gửi được")
    with capture_logs() as lines:
        apply_setting(service.store, ["tinh"], waiting)
    assert [(line["event"], line["endpoint"]) for line in lines] == [
        ("webhook_removed_with_waiting_events", "cu")
    ]
    apply_setting(service.store, ["tinh"], log.adjust("Sau khi đổi tên"))
    said = run(service, "status").output
    assert f"replay NAME --after {served}" in said
    assert f"replay cu --after {waiting}" in said
    assert run(service, "replay", "cu", "--after", str(waiting)).exit_code == 0
    assert "removed" not in run(service, "status").output


def test_an_endpoint_that_had_every_event_is_removed_without_a_notice(log, service):
    for names in (["cu"], []):
        apply_setting(service.store, names, log.source.archive.position)
    apply_setting(service.store, [], log.adjust("Sau khi xóa"))
    assert delivery_report(service.store, ()).removed_endpoints == []
