"""``thidua alerts``: the commands that test the recipients and acknowledge a finding."""

import asyncio
import secrets
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from services.archive.acknowledgements import acknowledge, find_wrong_checkpoints
from services.archive.check_results import read_checks
from services.caretaker.alerts.channels import (
    configured_heartbeat,
    configured_recipients,
    delivery_error,
)
from services.caretaker.alerts.message import AlertMessage
from services.caretaker.alerts.rules import Alert
from services.caretaker.alerts.settings import AlertSettings, InvalidAlertsError
from thidua.cli.answers import Exit, note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.clock import WallClock, format_instant
from thidua.errors import SettingsError
from thidua.language import both, concat

app = typer.Typer(
    no_args_is_help=True,
    help=both(
        "Gửi thử và xác nhận cảnh báo cho người vận hành.",
        "Test and acknowledge the operator's alerts.",
    ),
)


@app.command("test")
@command_help(
    """
    Gửi cảnh báo thử đến mọi nơi nhận.

    Mã thoát 1 nếu có nơi không gửi được.
    """
)
def send_test_alert() -> None:
    """
    Send a test alert to every recipient.

    Exit 1 if a delivery fails.
    """
    try:
        deliveries = _test_deliveries()
    except SettingsError as error:
        raise InvalidAlertsError(error) from None
    results = [asyncio.run(_try_delivery(name, send)) for name, send in deliveries.items()]
    raise typer.Exit(Exit.GOOD if all(results) else Exit.FAILED)


@app.command("acknowledge")
@command_help(
    """
    Xác nhận đã xem xét lỗi V11.

    Sau đó lỗi này không gây cảnh báo nữa. Không có tùy chọn thì lệnh chỉ in lỗi. Nếu có thêm sự kiện nêu sai
    mã xác nhận, hệ thống lại cảnh báo.
    """
)
def acknowledge_finding(
    archive: Annotated[
        Path,
        typer.Option(
            help=both("Thư mục gốc của kho lưu.", "The archive's own folder."),
            envvar="THIDUA_ARCHIVE_DIR",
            exists=True,
            file_okay=False,
        ),
    ],
    cases: Annotated[
        int | None,
        typer.Option(
            help=both("Số sự kiện đã xem xét.", "The number of events that you investigated.")
        ),
    ] = None,
    reason: Annotated[
        str,
        typer.Option(
            help=both(
                "Kết quả xem xét; được giữ cùng kho lưu.", "What you found; kept with the archive."
            )
        ),
    ] = "",
) -> None:
    """
    Acknowledge an investigated failure of check V11.

    It then no longer alerts. Without options, show the finding. A further event with a wrong checkpoint
    alerts again.
    """
    checks = read_checks(archive)
    if not checks or (finding := find_wrong_checkpoints(checks[0])) is None:
        note(
            both(
                "Lần tự kiểm gần nhất không có lỗi V11.",
                "V11 did not fail in the latest self-check.",
            )
        )
        raise typer.Exit(Exit.FAILED)
    echo(concat("V11, ", both("mục", "entry"), f" {finding.position}: ", finding.description))
    echo(concat(both("số sự kiện", "events"), f": {finding.cases}"))
    if cases != finding.cases or not reason.strip():
        note(
            concat(
                both(
                    "Chưa xác nhận. Xem xét xong thì chạy lại với",
                    "Not acknowledged. After investigating, run this again with",
                ),
                f': --cases {finding.cases} --reason "…"',
            )
        )
        raise typer.Exit(Exit.FAILED)
    acknowledge(archive, finding, reason.strip(), format_instant(WallClock().now()))
    echo(both("đã xác nhận", "acknowledged"))


def _test_deliveries() -> dict[str, Callable[[], Awaitable[None]]]:
    """Return the function that tests each recipient, by name; raise ``SettingsError`` if there is none."""
    settings = AlertSettings.from_environment()
    host, now = settings.alert_file().host, WallClock().now()
    deliveries: dict[str, Callable[[], Awaitable[None]]] = {
        recipient.name: partial(
            recipient.send,
            AlertMessage(secrets.token_hex(16), Alert("test"), settings.origin, host, now),
        )
        for recipient in configured_recipients(settings)
    }
    if (heartbeat := configured_heartbeat(settings)) is not None:
        deliveries["heartbeat"] = heartbeat
    if not deliveries:
        raise SettingsError("THIDUA_ALERTS", both("chưa có nơi nhận", "names no recipient"))
    return deliveries


async def _try_delivery(name: str, send: Callable[[], Awaitable[None]]) -> bool:
    reason = await delivery_error(send())
    outcome = (
        both("đã gửi", "delivered")
        if reason is None
        else concat(both("không gửi được", "not delivered"), ": ", reason)
    )
    echo(concat(f"{name}: ", outcome))
    return reason is None
