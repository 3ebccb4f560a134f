"""
The launcher of the system's processes: ``python -m services run door|units|ballots|pledges|reporting|all``.

``all`` starts each as an operating system process and stops them together. Reporting can also run as three
processes: ``projector``, ``archive`` and ``web``.
"""

import faulthandler
import os
import signal
import subprocess
import sys
import time
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import Annotated, Final

import typer
lazy import uvicorn  # imported after tuning the garbage collector, for a faster start
lazy from starlette.types import ASGIApp
lazy from uvicorn.config import STARTUP_FAILURE

from services.common.boot_clock import wait_for_clock
from services.common.processes import FACTORIES, PROCESSES
from thidua.cli.terminal import echo
from thidua.errors import SettingsError
from thidua.garbage_collection import collect_seldom
from thidua.language import both, concat, message_of
lazy from services.common.access.mode import (  # not needed to run a service
    ACCESS,
    OPEN_UNDER_COMPOSE,
    parse_mode,
)
lazy from services.common.installation.exits import exit_on_error
lazy from services.common.installation.reaching import FolderSilentError, reach
lazy from services.common.installation.recovery_mark import RecoveryMark
lazy from services.common.installation.redis_connection import RedisUnavailableError
lazy from services.common.installation.store_address import postgres_address, redis_address
lazy from services.tools.installation.provisioning.failover_settings import check_failover_settings
lazy from services.tools.installation.provisioning.replication import Hosts
lazy from services.tools.installation.provisioning.secrets_folder import (
    SecretsFolder,
    check_log_name,
    prepare_application_folder,
)
lazy from services.tools.installation.repairing import repair_or_stop
lazy from services.tools.installation.stores import Stores
lazy from services.tools.restoring.notice.app import create_notice_app
lazy from services.tools.restoring.repair.diagnosis import describe_loss
lazy from services.tools.restoring.repair.lost_entries import check_log_length
lazy from services.tools.restoring.repair.start import check_files
lazy from services.tools.restoring.steps.committed_log import configured_commit_point
lazy from services.tools.restoring.steps.unfinished_restore import (
    RestoreUnfinishedError,
    check_finished,  # not needed to run a service
)
lazy from thidua.cli.answers import MachineFaultError, fail
lazy from thidua_server.service.commit_point import CommitPointError
lazy from thidua_server.service.http_heads import HeadsInTime
lazy from thidua_server.service.http_server import REQUESTS_SECONDS, Server
lazy from thidua_server.service.logs import set_up
lazy from thidua_server.service.optional_settings import create_without_invalid_features
lazy from thidua_server.service.place_errors import PlaceUnavailableError

PORTS: Final = {
    "door": 8081,
    "units": 8082,
    "ballots": 8083,
    "pledges": 8084,
    "reporting": 8080,
    "web": 8080,
    "projector": 8085,
    "archive": 8086,
    "notifications": 8087,
    "caretaker": 8088,
}
"""The default port of each process."""
AWAITS_RECEIPTS: Final = 10
"""The exit code of ``check-log`` at which ``deploy/up`` starts only the notice of a recovery."""

app = typer.Typer(add_completion=False, no_args_is_help=True, help=__doc__)


@app.callback()
def _describe_command_group() -> None:
    """Thi đua: the system's processes."""


@app.command()
def run(
    name: Annotated[
        str,
        typer.Argument(
            help="door, units, ballots, pledges, reporting (or projector, archive, web), notifications, caretaker or all"
        ),
    ],
    host: Annotated[str, typer.Option(help="Address to listen on.")] = "127.0.0.1",
    port: Annotated[int | None, typer.Option(help="Port to listen on.")] = None,
) -> None:
    """Run one process until it receives a stop signal."""
    if name == "all":
        raise typer.Exit(_run_all_processes())
    if name not in FACTORIES:
        known = ", ".join((*FACTORIES, "all"))
        raise typer.BadParameter(
            concat(f"{name!r}: ", both("chọn một trong", "choose one of"), f": {known}")
        )
    # A crash of the interpreter would otherwise leave nothing in the log.
    faulthandler.enable()
    wait_for_clock(partial(echo, err=True))
    collect_seldom()

    set_up(name, level=os.environ.get("THIDUA_LOG_LEVEL", "info"))
    try:
        asgi = _create_app(name)
    except SettingsError as error:
        echo(concat(error, "\n", error.printed_advice()), err=True)
        raise typer.Exit(2) from None
    except OSError as error:
        raise typer.Exit(fail(MachineFaultError(error))) from None
    config = uvicorn.Config(
        asgi,
        host=host,
        port=PORTS[name] if port is None else port,
        log_config=None,
        access_log=False,
        loop="uvloop",
        http=HeadsInTime,
        ws="none",
        # httpx reuses a connection for five seconds, which is the default here too. A request at that moment was lost.
        timeout_keep_alive=30,
        timeout_graceful_shutdown=REQUESTS_SECONDS,
    )
    server = Server(config)
    with suppress(KeyboardInterrupt):
        server.run()
    if not server.started:
        raise typer.Exit(STARTUP_FAILURE)


def _create_app(name: str) -> ASGIApp:
    archive = os.environ.get("THIDUA_ARCHIVE_DIR")
    mark = RecoveryMark.read(Path(archive)) if name == "web" and archive else None
    if mark is not None and mark.awaits_receipts:
        return create_notice_app(mark.origin)
    module, _, factory = FACTORIES[name].partition(":")
    asgi: ASGIApp = create_without_invalid_features(
        getattr(import_module(module), factory), os.environ
    )
    return asgi


@app.command()
def provision(
    folder: Annotated[Path, typer.Argument(help="Folder of the secrets.")],
    *,
    owned: Annotated[
        bool, typer.Option(help="Make each container's user the owner of its files; requires root.")
    ] = True,
    origin: Annotated[
        str | None,
        typer.Option(
            help="The configured log name; fails if a different log was initialised here.",
            envvar="THIDUA_ORIGIN",
        ),
    ] = None,
    redis: Annotated[
        str, typer.Option(help="Address of an external Redis.", envvar="REDIS_ADDRESS")
    ] = "",
    postgres: Annotated[
        str, typer.Option(help="Address of an external PostgreSQL.", envvar="POSTGRES_ADDRESS")
    ] = "",
    hosts: Annotated[
        str,
        typer.Option(
            help="Private addresses of all hosts, comma-separated.", envvar="THIDUA_HOSTS"
        ),
    ] = "",
    host_address: Annotated[
        str, typer.Option(help="This host's private address.", envvar="THIDUA_HOST_ADDRESS")
    ] = "",
    internal: Annotated[
        bool,
        typer.Option(help="The judges' network has no outbound access.", envvar="STORES_INTERNAL"),
    ] = False,
    commit_point_folder: Annotated[
        Path | None,
        typer.Option(help="The commit point's folder.", envvar="THIDUA_COMMIT_POINT_FOLDER"),
    ] = None,
    settings: Annotated[
        Path | None,
        typer.Option(help="The settings file, for the backups.", envvar="SETTINGS_FILE"),
    ] = None,
    mounts: Annotated[
        bool, typer.Option(help="Also fill the folder that each container mounts.")
    ] = False,
    backup_folder: Annotated[
        list[Path] | None,
        typer.Option(help="A folder to give to the caretaker's user. May be repeated."),
    ] = None,
    check: Annotated[
        bool, typer.Option(help="First check the mounted volumes for damaged files.")
    ] = False,
) -> None:
    """Tạo khóa và mật khẩu còn thiếu. / Create any missing keys and passwords, and write the Redis access list."""
    if check:
        _check_volumes()
    with exit_on_error():
        if origin:
            check_log_name(folder, origin)
        stores = redis_address(redis), postgres_address(postgres)
        replicated = Hosts.parse(hosts, host_address)
        check_failover_settings(
            folder,
            replicated,
            stores[0],
            is_internal=internal,
            commit_point_folder=commit_point_folder,
        )
        secrets = SecretsFolder(folder, owned, *stores, replicated)
        access = secrets.settle_access_mode(parse_mode(os.environ.get(ACCESS))) if mounts else None
        if access and access.reason:
            echo(access.notice(OPEN_UNDER_COMPOSE), err=True)
        if mounts:
            # The database's roles are marked with it.
            secrets.store_log_name(origin)
        for name in secrets.create_missing_secrets():
            echo(name)
        if mounts:
            secrets.populate_container_folders(origin)
            secrets.share_settings(settings)
    for path in backup_folder or ():
        try:
            reach(path, partial(prepare_application_folder, path))
        except (OSError, FolderSilentError) as error:
            # A network share may refuse this. The system must start anyway; a failed backup is reported.
            echo(
                concat(
                    both("không chuẩn bị được thư mục", "cannot prepare the folder"), ": ", error
                ),
                err=True,
            )


def _check_volumes() -> None:
    with exit_on_error():
        check_files(Stores.from_environment(os.environ), partial(typer.echo, err=True))


@app.command(hidden=True)
def check_log() -> None:
    """Fail if Redis or the archive has lost entries. Compose runs this once Redis has started."""
    # The set-up, which runs next, waits for Redis and explains why it does not answer.
    with exit_on_error(), suppress(RedisUnavailableError):
        stores = Stores.from_environment(os.environ)
        if (mark := RecoveryMark.read(stores.archive.folder)) and mark.awaits_receipts:
            waiting = RestoreUnfinishedError(stores.installation, mark)
            echo(concat(waiting, "\n", waiting.printed_advice()), err=True)
            raise typer.Exit(AWAITS_RECEIPTS)
        check_finished(stores.archive.folder, stores.installation)
        repair_or_stop(stores, [check_log_length], typer.echo)


@app.command(hidden=True)
def check_place() -> None:
    """Print the commit point's address if it cannot be used now. ``deploy/up`` then does not wait for the judges."""
    with exit_on_error(), configured_commit_point("unknown") as commit_point:
        if commit_point is None:
            return
        try:
            commit_point.check_open()
        except (PlaceUnavailableError, CommitPointError) as error:
            echo(message_of(error), err=True)
            typer.echo(commit_point.store.address)


@app.command(hidden=True)
def diagnose() -> None:
    """Print the loss at which a start would stop, if any. ``deploy/admin`` runs this after a status that fails."""
    with exit_on_error():
        stores = Stores.from_environment(os.environ)
        # The status itself has named an unfinished recovery.
        if RecoveryMark.read(stores.archive.folder):
            return
        if loss := describe_loss(stores, may_ask_redis=True):
            echo(loss, err=True)


def _run_all_processes() -> int:
    """Run all processes until one exits or a signal arrives, then stop the others."""
    door, page = (f"http://127.0.0.1:{PORTS[name]}" for name in ("door", "ballots"))
    urls = {"THIDUA_DOOR_URL": door, "THIDUA_PAGE_ORIGINS": page, "THIDUA_VOTING_PAGE": page}
    environment = {**urls, **os.environ}
    children = [
        subprocess.Popen([sys.executable, "-m", "services", "run", name], env=environment)
        for name in PROCESSES
    ]

    def stop_children(*_: object) -> None:
        _terminate_child_processes(children)

    signal.signal(signal.SIGTERM, stop_children)
    signal.signal(signal.SIGINT, stop_children)
    while all(child.poll() is None for child in children):
        time.sleep(0.2)
    _terminate_child_processes(children)
    return max(abs(child.wait()) for child in children) and 1


def _terminate_child_processes(children: Sequence[subprocess.Popen[bytes]]) -> None:
    for child in children:
        if child.poll() is None:
            child.terminate()


if __name__ == "__main__":
    app()
