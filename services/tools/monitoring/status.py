"""``thidua status`` and ``thidua parked``: daily health checks for operators. The status asks the processes only over HTTP."""

import time
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Annotated

import typer

from services.caretaker.health.assessment import (
    assess_health,
)
from services.caretaker.health.awaited_setup import NOT_SET_UP, is_setup_awaited
from services.caretaker.health.polling import PAGES, PORTS, TIMEOUT, create_poller
from services.caretaker.health.problems import Problem
from services.common.installation.key_digests import refresh_key_digests
from services.common.installation.recovery_mark import RecoveryMark
from services.common.installation.suggestions import Installation
from services.tools.monitoring.parked import fetch_parked_entries, read_parked_entries
from services.tools.monitoring.status_report import format_report
from thidua.cli.answers import AsJson, Exit, note, show
from thidua.cli.help import command_help
from thidua.cli.terminal import chosen_language, echo
from thidua.language import both, concat
from thidua_server.service.embedded_redis import LOOPBACK


@command_help(
    """
    Xem tình trạng hệ thống.

    Mã thoát 1 nếu cần người xem. Với Compose, chạy `make status` để hỏi mọi tiến trình. Mặc định lệnh hỏi các
    cổng trên máy này, nơi Compose chỉ mở cổng tiếp nhận và trang web.

    Với `thidua serve`, chạy `thidua admin --data DIR status` để có địa chỉ của mọi tiến trình.
    """,
    examples=["thidua admin --data thidua-data status"],
)
def status(
    as_json: AsJson = False,
    inside: Annotated[
        bool,
        typer.Option(
            "--inside",
            help=both(
                "Chạy bên trong container của Compose và hỏi mọi tiến trình.",
                "Run inside a Compose container and query every process.",
            ),
        ),
    ] = False,
    at: Annotated[
        list[str] | None,
        typer.Option(
            help=both(
                "Địa chỉ một tiến trình hoặc trang web, dạng TÊN=URL. Có thể nêu nhiều lần.",
                "The address of a process or of the site, as NAME=URL. May be repeated.",
            ),
            metavar="NAME=URL",
            envvar="THIDUA_PROCESS_URLS",
        ),
    ] = None,
    backup_marker: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp last-backup.json trong thư mục sao lưu, hoặc tệp được cập nhật sau mỗi lần sao lưu.",
                "last-backup.json in the backups folder, or a file that each backup touches.",
            )
        ),
    ] = None,
    seconds: Annotated[
        float,
        typer.Option(
            min=0,
            max=60,
            help=both(
                "Số giây giữa hai lần đo để phát hiện tiến trình bị đứng.",
                "Seconds between the two samples that detect stuck processes.",
            ),
        ),
    ] = 2.0,
    profiles: Annotated[str, typer.Option(envvar="COMPOSE_PROFILES", hidden=True)] = "",
    home: Annotated[Path | None, typer.Option(envvar="THIDUA_HOME", hidden=True)] = None,
    archive: Annotated[Path | None, typer.Option(envvar="THIDUA_ARCHIVE_DIR", hidden=True)] = None,
) -> None:
    """
    Show the system's health.

    Exit 1 if it needs attention. With Compose, run `make status` to query every process. By default this
    command queries the local ports, on which Compose publishes only the door and the pages.

    With `thidua serve`, run `thidua admin --data DIR status`, which supplies the address of every process.
    """
    if inside and home is not None:
        refresh_key_digests(home)
    watch, expected = create_poller(at or (), inside=inside, profiles=profiles)
    language = None if as_json else chosen_language()
    watch = replace(watch, marker=backup_marker, language=language)
    before = watch.take_snapshot()
    causes = _find_unfinished_recovery(archive, watch.installation)
    if not causes and inside and "door" not in before.ready and is_setup_awaited():
        causes = (NOT_SET_UP,)
    # The figures of a system that cannot run yet would only bury the cause.
    if causes and not before.ready.get("door", (False, ""))[0]:
        report = replace(assess_health(before, before, expected), problems=causes)
        show(report.to_json_dict(), report.needs, as_json=as_json)
        raise typer.Exit(Exit.FAILED)
    if language and not before.ready:
        echo(_describe_silence(watch.addresses[PAGES], is_default=not (inside or at)))
        raise typer.Exit(Exit.FAILED)
    report = assess_health(before, before, expected)
    if any((*report.lag.values(), *report.waiting.values())):
        time.sleep(seconds)
        report = assess_health(before, watch.take_snapshot(), expected)
    report = replace(report, problems=(*causes, *report.problems))
    show(report.to_json_dict(), format_report(report), as_json=as_json)
    if not (inside or at) and not before.ready:
        note(
            concat(
                both("Từ đây không thấy tiến trình nào.", "No process is seen from here."),
                "\n",
                both("Với Docker", "with Docker"),
                ": make status\n",
                both(
                    "Với thidua serve: dùng lệnh kiểm tra in ra khi khởi động",
                    "with thidua serve: use the check command that it prints when it starts",
                ),
            )
        )
    raise typer.Exit(Exit.FAILED if report.needs else Exit.GOOD)


def _find_unfinished_recovery(
    archive: Path | None, installation: Installation
) -> tuple[Problem, ...]:
    """Return the problem of an interrupted recovery, even if the system has started: its remaining steps were never shown."""
    with suppress(OSError):
        if archive is not None and (mark := RecoveryMark.read(archive)):
            command = installation.recover_command(*mark.arguments)
            return (
                Problem(
                    "restore",
                    concat(mark.problem, " ", mark.advice),
                    "unfinished",
                    commands=(command,),
                ),
            )
    return ()


def _describe_silence(url: str, *, is_default: bool) -> str:
    line = both(f"KHÔNG CHẠY: {url} không trả lời", f"NOT RUNNING: no answer from {url}")
    if not is_default:
        return line
    return concat(line, "; ", both("hãy thử", "try"), " thidua admin status (Docker: make status)")


parked = typer.Typer(
    no_args_is_help=True,
    help=both(
        "Xem các mục chưa đưa được vào bảng số liệu.",
        "Show entries that the read models had to leave out.",
    ),
)


@parked.callback()
def _describe_parked_commands() -> None:
    """Keep ``list`` as a subcommand; Typer would otherwise collapse a group with one command."""


@parked.command("list")
@command_help(
    """
    Liệt kê các mục để riêng và lý do.

    Mã thoát 1 nếu có. Các mục này vẫn ở trong sổ. Bản phát hành đọc được chúng sẽ dựng lại số liệu và đưa
    chúng vào.
    """
)
def parked_list(
    as_json: AsJson = False,
    reporting: Annotated[
        str,
        typer.Option(
            help=both("Địa chỉ trang web.", "Address of the pages."), envvar="THIDUA_PAGES_URL"
        ),
    ] = f"http://{LOOPBACK}:{PORTS[PAGES]}",
    *,
    from_database: Annotated[
        bool,
        typer.Option(
            "--from-database",
            help=both(
                "Đọc thẳng từ THIDUA_DATABASE_URL, không cần đăng nhập.",
                "Read THIDUA_DATABASE_URL instead, which needs no sign-in.",
            ),
        ),
    ] = False,
) -> None:
    """
    List parked entries and the reasons.

    Exit 1 if there are any. Parked entries remain in the log. A release that can read them rebuilds the read
    models and includes them.
    """
    entries = read_parked_entries() if from_database else fetch_parked_entries(reporting, TIMEOUT)
    lines = [f"{entry['position']}\t{entry['reason']}" for entry in entries]
    show({"parked": entries}, lines or [both("không có", "none")], as_json=as_json)
    raise typer.Exit(Exit.FAILED if entries else Exit.GOOD)
