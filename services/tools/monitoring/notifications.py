"""``thidua notifications``: the operator's view of mails and webhooks. The commands work while the service runs."""

import secrets
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import asdict
from typing import Annotated

import typer
from sqlalchemy import func

from services.archive.store import SealedLog
from services.notifications.address_book import erase_addresses
from services.notifications.endpoints import reset_endpoint
from services.notifications.outbox import retry_now
from services.notifications.report import DeliveryReport, delivery_report
from services.notifications.settings import NotificationSettings
from services.notifications.smtp import Mail, SendingRefusedError, is_address
from services.notifications.store import FILE, Store, addresses
from thidua.cli.answers import AsJson, Exit, show
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.clock import WallClock
from thidua.errors import SettingsError
from thidua.language import both, concat, labelled
lazy from services.notifications.endpoint_changes import RemovedEndpoint

app = typer.Typer(
    no_args_is_help=True, help=both("Quản lý thư báo và webhook.", "Manage e-mail and webhooks.")
)


@contextmanager
def _open_store() -> Iterator[tuple[NotificationSettings, Store]]:
    settings = NotificationSettings.from_environment()
    if not (settings.notifications_dir / FILE).exists():
        fault = concat(
            f"{settings.notifications_dir}: ",
            both("dịch vụ chưa chạy ở đây", "the service has never run here"),
        )
        raise SettingsError("THIDUA_NOTIFICATIONS_DIR", fault)
    with closing(Store(settings.notifications_dir)) as store:
        yield settings, store


@app.command()
@command_help(
    """
    Tình trạng gửi thư và webhook.

    Mã thoát 1 nếu có nơi đang không gửi được.
    """
)
def status(as_json: AsJson = False) -> None:
    """
    Show the state of mails and webhooks.

    Exit 1 if a delivery is failing.
    """
    with _open_store() as (settings, store):
        report = delivery_report(store, settings.endpoints())
    sealed = SealedLog(settings.archive_dir).position
    show({**asdict(report), "sealed": sealed}, _format_report(report, sealed), as_json=as_json)
    is_failing = report.smtp_failures or any(endpoint.failures for endpoint in report.endpoints)
    raise typer.Exit(Exit.FAILED if is_failing else Exit.GOOD)


@app.command()
@command_help("Gửi lại ngay những gì đang chờ.")
def retry() -> None:
    """Retry failed mails and delayed or suspended endpoints."""
    with _open_store() as (settings, store):
        count = retry_now(store)
        resumed = sum(reset_endpoint(store, name) for name in settings.endpoints())
    echo(
        concat(
            both("sẽ gửi lại", "to be retried"),
            f": {count} ",
            both("thư", "mails"),
            f", {resumed} webhook",
        )
    )


@app.command()
@command_help("Gửi lại webhook từ một vị trí, hoặc bỏ qua đến đó.")
def replay(
    endpoint: Annotated[
        str,
        typer.Argument(
            help=both(
                "Tên nơi nhận trong tệp webhook.", "The endpoint's name in the webhooks file."
            )
        ),
    ],
    after: Annotated[
        int,
        typer.Option(
            min=0,
            help=both(
                "Gửi tiếp từ sau vị trí này; 0 là gửi tất cả.",
                "Continue after this log position; 0 sends everything.",
            ),
        ),
    ],
) -> None:
    """Resend or skip an endpoint's events, by log position."""
    with _open_store() as (settings, store):
        sealed = SealedLog(settings.archive_dir).position
        if after > sealed:
            raise typer.BadParameter(
                concat("--after: ", both("sổ mới có", "the log ends at"), f" {sealed}")
            )
        removed = delivery_report(store, ()).removed_endpoints
        known = {*settings.endpoints(), *(one.name for one in removed)}
        if not (endpoint in known and reset_endpoint(store, endpoint, after)):
            raise typer.BadParameter(
                concat(f"{endpoint}: ", both("không có", "the service knows no such endpoint"))
            )
    echo(
        concat(
            f"{endpoint}: ", both("gửi tiếp sau vị trí", "continues after position"), f" {after}"
        )
    )


@app.command()
@command_help(
    """
    Xóa một địa chỉ ở mọi đơn vị.

    Mã thoát 1 nếu không có địa chỉ đó.
    """
)
def erase(
    address: Annotated[str, typer.Argument(help=both("Địa chỉ thư điện tử.", "The mail address."))],
) -> None:
    """
    Erase an address for every unit.

    Exit 1 if it is not stored.
    """
    with _open_store() as (_, store):
        count = erase_addresses(store, func.lower(addresses.c.address) == address.strip().lower())
    echo(concat(both("đã xóa", "erased"), f": {count}"))
    raise typer.Exit(Exit.GOOD if count else Exit.FAILED)


@app.command("test-mail")
@command_help("Gửi một thư thử để kiểm tra thiết lập máy chủ thư.")
def send_test_mail(
    address: Annotated[str, typer.Argument(help=both("Người nhận.", "The recipient."))],
) -> None:
    """Send one mail to check the mail server's settings."""
    settings = NotificationSettings.from_environment()
    if (sender := settings.smtp_sender()) is None:
        raise SettingsError("THIDUA_SMTP_URL", both("chưa đặt", "is not set"))
    if not is_address(address):
        raise typer.BadParameter(both("cần một địa chỉ thư", "expected a mail address"))
    body = f"Sổ thi đua tại {settings.site.url} đã gửi được thư điện tử.\n"
    mail = Mail(secrets.token_hex(16), address, "Thư thử", body, WallClock().now())
    sender.send_alone(mail).result()
    echo(both("máy chủ thư đã nhận", "the mail server accepted it"))


def _format_report(report: DeliveryReport, sealed: int) -> Iterator[str]:
    yield labelled(both("địa chỉ", "addresses"), 27, f"{report.addresses}")
    yield concat(both("thư", "mails"), "                ") + "  ".join(
        f"{state} {n}" for state, n in report.mails.items()
    )
    if report.smtp_failures:
        yield concat(
            "  ! ",
            both("máy chủ thư", "the mail server"),
            f": {report.smtp_error} × {report.smtp_failures}",
        )
    if report.waiting and (report.smtp_failures or report.delayed):
        yield concat(
            "  ! ",
            both("thư đang chờ gửi cho", "mail is waiting for"),
            f": {', '.join(report.waiting)}",
        )
    if report.is_sender_refused:
        retry = both("Sau đó chạy", "Then run")
        yield concat("    ", SendingRefusedError.remedy, " ", retry, ": notifications retry")
    elif report.is_server_failing:
        yield concat(
            "    ",
            both(
                "Nếu lỗi này còn, hãy kiểm tra máy chủ thư, rồi chạy",
                "If this error stays, check the mail server, and then run",
            ),
            ": notifications retry",
        )
    elif report.delayed:
        yield concat(
            "  ! ",
            both("đã thử mà chưa gửi được cho", "an attempt has failed for"),
            f": {', '.join(report.delayed)}",
        )
        yield concat(
            "    ",
            both(
                "Nếu nơi khác vẫn nhận được thư, đề nghị nơi chưa gửi được kiểm tra địa chỉ ở bàn làm việc. Để gửi lại ngay: notifications retry",
                "If other mail gets through, ask the offices on the line above to check their addresses at the desk. To retry now: notifications retry",
            ),
        )
    if report.unconfirmed:
        yield concat(
            "  ! ",
            both(
                "máy chủ thư đã nhận đủ nhưng không xác nhận, nên không gửi lại nữa, thư cho",
                "the mail server got but never confirmed, so nothing is sent again, the mail for",
            ),
            f": {', '.join(report.unconfirmed)}",
        )
    if report.refused:
        yield concat(
            "  ! ",
            both("địa chỉ bị từ chối", "refused addresses of"),
            f": {', '.join(report.refused)}",
        )
    for endpoint in report.endpoints:
        yield f"webhook {endpoint.name:<18} {endpoint.position} / {sealed}"
        if endpoint.failures:
            state = (
                both("tạm dừng", "suspended")
                if endpoint.is_suspended
                else both("sẽ thử lại", "will retry")
            )
            yield concat(f"  ! {endpoint.error} × {endpoint.failures}; ", state)
    for removed in report.removed_endpoints:
        yield from _format_removed(removed)


def _format_removed(endpoint: RemovedEndpoint) -> Iterator[str]:
    replay = "thidua notifications replay"
    yield f"webhook {endpoint.name:<18} {endpoint.position} / {endpoint.removed_at}"
    yield concat(
        "  ! ",
        both(
            "đã bị xóa hoặc đổi tên khi còn sự kiện chờ gửi",
            "was removed or renamed while events were waiting",
        ),
    )
    yield concat(
        "    ",
        both("để gửi đến tên mới", "to send them to a new name"),
        f": {replay} NAME --after {endpoint.position}",
    )
    yield concat(
        "    ",
        both("để bỏ thông báo này", "to dismiss this notice"),
        f": {replay} {endpoint.name} --after {endpoint.removed_at}",
    )
