"""``thidua demo``: the command that runs the whole system locally and plays a scenario through its HTTP API."""

import asyncio
import json
import shutil
import signal
import sys
import tempfile
import threading
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Annotated, Any

import typer
lazy from starlette.types import ASGIApp

from services.tools.demo.progress import Progress
from services.tools.demo.shipped import SEED
from services.tools.language import LanguageOption
from thidua.cli.help import command_help
from thidua.cli.terminal import preferred_language
from thidua.errors import ThiduaError
from thidua.garbage_collection import collect_seldom
from thidua.language import both, concat

# These imports take seconds, so they come after the first progress message.
lazy from services.tools.demo.demo_keys import with_demo_keys
lazy from services.tools.demo.format import read_scenario, split_scenario_at_day_or_line
lazy from services.tools.demo.four_events import describe_four_events
lazy from services.tools.demo.log_reading import follow_entries
lazy from services.tools.demo.mail_preview import ENVIRONMENT, start_preview
lazy from services.tools.demo.narration import Narrator
lazy from services.tools.demo.practice import (
    create_publisher,
    create_subscriber,
    describe_browser_sample,
)
lazy from services.tools.demo.rehearsal import with_judge_version
lazy from services.tools.demo.results import (
    describe_next_lines,
    describe_next_steps,
    describe_outcome,
    names_in,
)
lazy from services.tools.demo.sample_report import SampleReport
lazy from services.tools.demo.sandbox import Sandbox, sandbox
lazy from services.tools.demo.secret_ballots import with_secret_ballots
lazy from services.tools.installation.provisioning.private_redis import PrivateRedis
lazy from services.tools.installation.runtime.forking import FORK_SERVER
lazy from services.tools.installation.servers.installer import ensure_server


@command_help(
    """
    Chạy thử một năm thi đua trên máy này.

    Trang web mở tại http://127.0.0.1:PORT đến khi bấm Ctrl-C, trừ khi có --once. Khi dừng, thư mục chạy thử
    bị xóa cùng sổ và khóa.
    """,
    examples=["thidua demo"],
)
def demo(
    scenario: Annotated[
        Path,
        typer.Option(
            help=both(
                "Tệp kịch bản (JSON Lines), hoặc tên kịch bản có sẵn như khoi-xa.",
                "A scenario file (JSON Lines), or the name of a shipped one, such as khoi-xa.",
            )
        ),
    ] = SEED,
    once: Annotated[
        bool,
        typer.Option(
            "--once", help=both("Dừng sau khi in kết quả.", "Stop when the outcome is printed.")
        ),
    ] = False,
    as_json: Annotated[
        bool,
        typer.Option(
            "--json",
            help=both(
                "In một đối tượng JSON; tiến độ được in ra luồng lỗi chuẩn.",
                "Print one JSON object; progress goes to standard error.",
            ),
        ),
    ] = False,
    port: Annotated[
        int, typer.Option(help=both("Cổng của trang web.", "Port of the pages."))
    ] = 8080,
    secret: Annotated[
        bool,
        typer.Option(
            "--secret",
            help=both("Bỏ phiếu kín ở mọi cuộc bỏ phiếu.", "Hold every ballot in secret."),
        ),
    ] = False,
    until: Annotated[
        str | None,
        typer.Option(
            metavar="DAY|LINE",
            help=both(
                "Dừng trước ngày (2020-03-10) hoặc dòng này, để tự làm tiếp.",
                "Stop before this day (2020-03-10) or line, and continue manually.",
            ),
        ),
    ] = None,
    language: LanguageOption = None,
) -> None:
    """
    Play an example year on this machine.

    The site stays available at http://127.0.0.1:PORT until Ctrl-C, unless --once is given. Stopping deletes
    the demo's folder, with its log and keys.
    """
    progress = Progress(sys.stderr, language=language or preferred_language())
    progress.say(both("Chuẩn bị một năm thi đua trên máy này", "preparing a year on this machine"))
    # Treat SIGTERM like Ctrl-C, so that the child processes are stopped too.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    folder = Path(tempfile.mkdtemp(prefix="thidua-demo-"))
    try:
        outcome = _run(
            resolve_scenario_path(scenario),
            folder,
            progress,
            secret=secret,
            until=until,
            as_json=as_json,
            port=None if once else port,
        )
    except ThiduaError as error:
        progress.say(concat(error, "\n", error.printed_advice()))
        if any(folder.glob("*.log")):
            progress.say(both("Nhật ký các tiến trình", "process logs") + f": {folder}")
        else:
            shutil.rmtree(folder, ignore_errors=True)
        raise typer.Exit(1) from None
    except KeyboardInterrupt:
        progress.say(both("Đã dừng theo yêu cầu", "stopped as asked"))
        shutil.rmtree(folder, ignore_errors=True)
        raise typer.Exit(130) from None
    shutil.rmtree(folder, ignore_errors=True)
    if not (outcome["fingerprints_equal"] and outcome["verified"]):
        raise typer.Exit(4)


def resolve_scenario_path(scenario: Path) -> Path:
    """Resolve the bare name of a bundled scenario to its file; return any other path unchanged."""
    bundled = SEED.with_name(f"{scenario.name}.jsonl")
    return bundled if scenario.name == str(scenario) and bundled.exists() else scenario


def _run(
    path: Path,
    folder: Path,
    progress: Progress,
    *,
    secret: bool,
    until: str | None,
    as_json: bool,
    port: int | None,
) -> dict[str, Any]:
    collect_seldom()
    scenario = with_judge_version(read_scenario(path), progress.say)
    if secret:
        scenario = with_secret_ballots(scenario)
    year, remaining = (
        (scenario, ()) if until is None else split_scenario_at_day_or_line(scenario, until)
    )
    FORK_SERVER.fork_from_this_process()
    server = PrivateRedis(
        folder / "valkey", ensure_server(progress.say), users=folder / "redis_users.acl"
    )
    played = threading.Event()
    sample = SampleReport()

    def wrap(site: ASGIApp) -> ASGIApp:
        offices = [scenario.setup.authority.code, *scenario.setup.publishers]
        return with_demo_keys(folder / "keys", offices, played.is_set, sample.add_to(site))

    with sandbox(
        year, folder, port=port, say=progress.say, settings=ENVIRONMENT, server=server, wrap=wrap
    ) as box:
        narrator = Narrator(year, box.entries, progress)
        _play(box, narrator, progress)
        progress.say(
            both("Kiểm tra lại sổ và số liệu", "checking the log and the figures once more")
        )
        outcome = box.system.watch(lambda: box.outcome(scenario.first_cycle))
        language, next_steps = progress.language, ""
        if as_json:
            typer.echo(json.dumps(outcome, ensure_ascii=False, indent=1))
        if port is not None:
            subscriber_url = create_subscriber(server)
            progress.say(both("Soạn các thư báo trong năm", "writing the year's mails"))
            start_preview(box)
            publisher_url = box.system.watch(lambda: create_publisher(box, folder, server))
            played.set()
            sample.offer(describe_browser_sample(box, folder))
            next_steps = describe_next_steps(
                box,
                folder,
                outcome,
                language,
                subscriber_url=subscriber_url,
                publisher_url=publisher_url,
            )
        # Only new entries are printed from here on, so that the outcome and the next steps share the last screen.
        if not as_json and until is None:
            events = describe_four_events(
                box.entries(), box.read, names_in(year, language), language
            )
            typer.echo(f"\n{describe_outcome(outcome, year, language, events)}")
        if remaining:
            typer.echo(describe_next_lines(remaining, language), err=True)
        if next_steps:
            # Otherwise the entry that granted access to Redis would follow the address.
            box.system.watch(narrator.tell_new_entries)
            typer.echo(next_steps, err=True)
            _tell_entries_until_interrupted(box, narrator)
    return outcome


def _tell_entries_until_interrupted(box: Sandbox, narrator: Narrator) -> None:
    with suppress(KeyboardInterrupt):
        following = follow_entries(box.system.redis_url, narrator.position, narrator.tell)
        box.system.watch(partial(asyncio.run, following))


def _play(box: Sandbox, narrator: Narrator, progress: Progress) -> None:
    if box.site:
        label = both("Xem các sự kiện của năm tại", "watch the year's events at")
        address = box.site + progress.language.choose("/su-kien", "/en/su-kien")
        progress.say(concat(label, " ", address))
    box.system.watch(lambda: box.play(narrator.line_played))
    box.system.watch(narrator.tell_new_entries)
