"""``thidua serve`` runs the whole system on a data folder; ``thidua admin`` runs an operator command on it."""

import json
import os
import shlex
import signal
import ssl
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from typing import Annotated, Final
from urllib.parse import urlsplit

import httpx
import typer

from services.backup_schedule.only_here_watch import ask_for_second_place
from services.backups.backup_report import NO_SECOND_PLACE
from services.caretaker.health.assessment import HealthSnapshot, setting_problems
from services.caretaker.health.damage import DamagedDataError
from services.caretaker.health.entry_points import SITE_NAME
from services.caretaker.health.polling import CARETAKER_STATUS, CARETAKER_STATUS_PATH, parse_metrics
from services.common.access.mode import ACCESS, LABELS, Mode
from services.common.access.settings import configured_mode
from services.common.boot_clock import wait_for_clock
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.partition import PARTITION, require_default_partition
from services.common.installation.recovery_mark import RecoveryMark
from services.common.installation.suggestions import FOLDER, Installation
from services.tools.installation.redis_files import check_redis_files
from services.tools.installation.repairing import repair_or_stop
from services.tools.installation.runtime.forking import FORK_SERVER
from services.tools.installation.runtime.processes import NOTIFICATIONS, System
from services.tools.installation.runtime.proxy import serve_proxy
from services.tools.installation.served.children import interrupt_on_signals, kill_orphans
from services.tools.installation.served.data_folder import DataFolder, FolderError, FolderInUseError
from services.tools.installation.served.deployment import deployment
from services.tools.installation.served.pausing import is_pause_requested, resuming
from services.tools.installation.served.settings import (
    format_process_urls,
    has_notifications,
    operator_environment,
    read_settings,
    repair_environment,
    service_environment,
)
from services.tools.installation.served.site_address import (
    CERTIFICATE,
    KEY,
    LISTEN,
    PUBLIC_URL,
    site_address,
)
from services.tools.installation.stores import Stores
from services.tools.installing.policy_file import prepare_paper_record
from services.tools.installing.setup.form import ask_in_browser
from services.tools.installing.setup.identity import AUTHORITY, FOUNDED_AT, NAME, ORIGIN
from services.tools.installing.setup.invitations import setup_link_lines
from services.tools.options import DEFAULT_DATA, Data
from services.tools.restoring.repair.diagnosis import describe_loss
from services.tools.restoring.repair.lost_entries import check_log_length
from services.tools.restoring.repair.start import check_files
from services.tools.restoring.steps.unfinished_restore import RestoreUnfinishedError, check_finished
from services.tools.running.access import choose_mode, settle_mode
from services.tools.running.awaiting import serve_notice
from services.tools.running.genesis import describe_checkout, ensure_log
from services.tools.running.place_warning import describe_unreachable_place
from services.tools.running.supervisor import Supervisor
from services.tools.running.systemd import advice_lines, unit_for_this_user
from thidua.atomic_files import write_whole
from thidua.cli.answers import fail, note
from thidua.cli.help import command_help
from thidua.cli.terminal import LANGUAGE_VARIABLE, chosen_language, echo
from thidua.language import both, concat, join, labelled
from thidua_server.service.embedded_redis import LOOPBACK, free_port
from thidua_server.service.settings import Settings
lazy from services.caretaker.health.problems import Problem
lazy from thidua.client.invitation_link import InvitationLink

CARETAKER: Final = "caretaker"
# Usage messages take the program's name from sys.argv, where it would be "-c".
_MAIN: Final = "import sys; sys.argv[0] = 'thidua'; from thidua.cli.app import main; main()"
_THIDUA: Final = (sys.executable, "-P", "-c", _MAIN)
_OWN_LOCK: Final = frozenset({"recover", "replace-keys", "second-place"})
_NOT_FOR_ADMIN: Final = frozenset({"admin", "demo", "init", "serve"})


@command_help(
    """
    Chạy cả hệ thống trên một máy, có lưu dữ liệu.

    Lần chạy đầu in một đường dẫn để lập sổ thật. Bấm Ctrl-C để dừng tất cả.
    """,
    examples=["thidua serve --data thidua-data"],
)
def serve(
    *,
    data: Data = DEFAULT_DATA,
    port: Annotated[
        int | None,
        typer.Option(
            min=0,
            max=65535,
            help=both(
                "Cổng của trang web; 0 là tự chọn cổng trống. Mặc định: 8080, hoặc cổng của --public-url khi có chứng thư.",
                "Port of the site; 0 picks a free one. Default: 8080, or with a certificate the port of --public-url.",
            ),
        ),
    ] = None,
    name: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Lần chạy đầu: tên tiếng Việt của cơ quan chủ trì.",
                "First start: the authority's name in Vietnamese.",
            )
        ),
    ] = None,
    authority: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Lần chạy đầu: mã cơ quan chủ trì, như BVHTTDL.",
                "First start: the authority's code, such as BVHTTDL.",
            )
        ),
    ] = None,
    origin: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Lần chạy đầu: tên sổ, như thidua.bnv.gov.vn/p0.",
                "First start: the log's name, such as thidua.bnv.gov.vn/p0.",
            )
        ),
    ] = None,
    access: Annotated[
        Mode | None,
        typer.Option(
            help=both(
                "Ai được xem: public (công khai) hoặc members (chỉ thành viên). Được lưu cho các lần chạy sau.",
                "Who may read: public, or members only. Saved for later starts.",
            )
        ),
    ] = None,
    public_url: Annotated[
        str | None,
        typer.Option(
            help=both("Địa chỉ https mà người dùng mở.", "The https address that people open."),
            envvar=PUBLIC_URL,
        ),
    ] = None,
    certificate: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Tệp PEM chứa chứng thư TLS và chuỗi chứng thư.",
                "PEM file of the TLS certificate and its chain.",
            ),
            envvar=CERTIFICATE,
        ),
    ] = None,
    key: Annotated[
        str | None,
        typer.Option(
            help=both("Tệp PEM chứa khóa của chứng thư.", "PEM file of the certificate's key."),
            envvar=KEY,
        ),
    ] = None,
    listen: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Khi có chứng thư: địa chỉ IPv4 nhận kết nối. Mặc định: tất cả.",
                "With a certificate: the IPv4 address to listen on. Default: all.",
            ),
            envvar=LISTEN,
        ),
    ] = None,
    systemd_unit: Annotated[
        bool,
        typer.Option(
            "--systemd-unit",
            help=both(
                "Không khởi động, chỉ in tệp systemd để chạy lệnh này khi bật máy.",
                "Do not start: print a systemd unit that runs this command at boot.",
            ),
        ),
    ] = False,
    damage_exit_code: Annotated[
        int,
        typer.Option(
            min=1,
            max=255,
            help=both(
                "Mã thoát khi có tệp hỏng cần người vận hành xử lý.",
                "The exit code if damaged files need the operator.",
            ),
        ),
    ] = 1,
) -> None:
    """
    Run the whole system on this machine and keep its data.

    The first start prints a link that leads through the set-up of a real log. Ctrl-C stops everything.
    """
    folder = DataFolder(data.expanduser().resolve())
    identity = _without_none({NAME: name, AUTHORITY: authority, ORIGIN: origin})
    network = _without_none(
        {PUBLIC_URL: public_url, CERTIFICATE: certificate, KEY: key, LISTEN: listen}
    )
    if systemd_unit:
        _print_unit(folder, port, identity | network, access)
        return
    interrupt_on_signals()
    with suppress(KeyboardInterrupt), ExitStack() as lock:
        lock.enter_context(folder.lock_exclusively())
        _print_status(both("Đang khởi động", "starting") + f": {folder.path}")
        if partition := (os.environ | read_settings(folder)).get(PARTITION):
            require_default_partition(partition)
        wait_for_clock(_print_status)
        FORK_SERVER.fork_from_this_process()
        while True:
            while (mark := RecoveryMark.read(folder.archive_dir)) and mark.awaits_receipts:
                address = site_address(read_settings(folder) | network, port)
                lock.close()
                serve_notice(folder, mark, address, _print_status)
                lock.enter_context(resuming(folder))
            with _exit_on_damage(damage_exit_code):
                port = _serve_until_paused(folder, port, identity, network, access)
            _print_status(both("Tạm dừng cho một lệnh vận hành", "paused for an operator command"))
            lock.close()
            lock.enter_context(resuming(folder))
            _print_status(both("Đang khởi động", "starting") + f": {folder.path}")
    _print_status(both("Đã dừng", "stopped"))


def _serve_until_paused(
    folder: DataFolder,
    port: int | None,
    identity: Mapping[str, str],
    network: dict[str, str],
    access: Mode | None,
) -> int | None:
    """Run the system on the locked *folder* with its present settings, and return the site's port."""
    with ExitStack() as stack:
        kill_orphans(folder.runtime_dir)
        stores = Stores.from_environment(repair_environment(folder))
        check_finished(folder.archive_dir, stores.installation)
        check_files(stores, _print_status)
        if access is not None:
            choose_mode(folder, access)
        address = site_address(read_settings(folder) | network, port)
        system = stack.enter_context(deployment(folder, _print_status))
        repair_or_stop(stores, [check_log_length], _print_status)
        subject_header = (os.environ | read_settings(folder)).get("THIDUA_CLIENT_SUBJECT_HEADER")
        local_url = stack.enter_context(
            serve_proxy(
                address.port, system.upstream_url, address.host, address.tls, subject_header
            )
        )
        site = address.public_url or local_url

        def ask_for_identity(link: InvitationLink, given: Mapping[str, str]) -> dict[str, str]:
            message = join("\n", setup_link_lines(site, link))
            # The form borrows the port of the pages, which are not running yet.
            pages = (LOOPBACK, system.ports["reporting"])
            return ask_in_browser(pages, link, given, lambda: echo(message))

        link = ensure_log(
            folder,
            system.redis_url,
            identity,
            ask_for_identity,
            os.environ.get(FOUNDED_AT, ""),
            configured_mode(os.environ),
        )
        for line in describe_unreachable_place(folder):
            _print_status(line)
        mode = access or settle_mode(folder, os.environ, _print_status)
        system.environment = service_environment(folder) | {PUBLIC_URL: site}
        system.environment |= {ACCESS: mode, f"{ACCESS}_FILE": ""}
        if has_notifications(os.environ | system.environment):
            system.ports[NOTIFICATIONS] = free_port()
        system.ports[CARETAKER] = free_port()

        def publish_addresses() -> None:
            addresses = _process_urls(system) | {SITE_NAME: local_url}
            system.environment["THIDUA_PROCESS_URLS"] = format_process_urls(addresses)
            # The caretaker reads the addresses when it starts, and the supervisor starts it again.
            if CARETAKER in system.running:
                system.running[CARETAKER].send_signal(signal.SIGTERM)
            write_whole(folder.addresses_file, json.dumps(addresses).encode())

        write_whole(folder.public_url_file, site.encode())
        publish_addresses()
        stack.callback(folder.addresses_file.unlink, missing_ok=True)
        Supervisor(system, _print_status, publish_addresses).run(
            lambda: echo(join("\n", _welcome_lines(folder, system, site, mode, link))),
            lambda: is_pause_requested(folder),
        )
    return urlsplit(local_url).port


# A group, because it leaves the options after its first argument to the command that is run.
admin = typer.Typer(
    help=both(
        "Chạy một lệnh vận hành trên dữ liệu của thidua serve.",
        "Run an operator command on the data of thidua serve.",
    ),
    epilog="thidua admin --data thidua-data status\nthidua admin --data thidua-data backup backup-1",
    subcommand_metavar="",
)


@admin.callback(invoke_without_command=True)
def _run_operator_command(
    command: Annotated[
        list[str],
        typer.Argument(
            help=both(
                "Một lệnh thidua cùng các đối số, như: status.",
                "A thidua command with its arguments, such as: status.",
            )
        ),
    ],
    *,
    data: Data = DEFAULT_DATA,
) -> None:
    """Run an operator command with the data folder's settings, starting Redis for it if the system is stopped."""
    folder = DataFolder(data.expanduser().resolve())
    if command[0] in _NOT_FOR_ADMIN or command[0].startswith("-"):
        raise typer.BadParameter(
            f"{command[0]}: " + both("không dùng được ở đây", "is not available here")
        )
    if command[:2] in (["access", "grant"], ["access", "revoke"]):
        raise typer.BadParameter(
            both(
                "gửi thẳng vào Redis cần Compose; ở đây, phần mềm của đơn vị gửi qua HTTP, sau khi chạy thidua key join",
                "publishing directly to Redis needs Compose; here, a unit's program sends over HTTP, after thidua key join",
            )
        )
    if "--help" in command:
        raise typer.Exit(_run_thidua_command(command, {}))
    if command[0] in _OWN_LOCK or command[:2] == ["commit-point", "disable"]:
        # These take the folder's lock themselves, and a rehearsal must not touch the folder.
        raise typer.Exit(_run_thidua_command(command, {"THIDUA_DATA": str(folder.path)}))
    is_restore = command[0] == "restore" or command[:2] == ["commit-point", "restore"]
    if not is_restore and not (folder.lock_file.exists() or folder.genesis_record_file.exists()):
        raise FolderError(
            folder.path, both("chưa có dữ liệu", "has no data yet") + " (thidua serve)"
        )
    interrupt_on_signals()
    with ExitStack() as stack:
        try:
            stack.enter_context(folder.lock_exclusively())
        except FolderInUseError:
            if _is_repair(command) or not folder.addresses_file.exists():
                raise
            addresses = json.loads(folder.addresses_file.read_bytes())
        else:
            if command == ["status"]:
                _explain_stop(folder)
            _prepare_for_redis(folder, command)
            _print_status(
                "thidua serve "
                + both("không chạy; chỉ bật Redis", "is not running; starting only Redis")
            )
            addresses = _process_urls(stack.enter_context(deployment(folder, _print_status)))
        raise typer.Exit(_run_thidua_command(command, operator_environment(folder, addresses)))


def _explain_stop(folder: DataFolder) -> None:
    """End the status of a stopped system with the command to run, unless it is to report in full."""
    stores = Stores.from_environment(repair_environment(folder))
    loss = describe_loss(stores, may_ask_redis=False)
    if mark := RecoveryMark.read(folder.archive_dir):
        unfinished = RestoreUnfinishedError(stores.installation, mark)
        loss = concat(unfinished, "\n", unfinished.printed_advice())
    if loss:
        echo(concat(both("KHÔNG CHẠY", "NOT RUNNING"), "\n", loss))
        raise typer.Exit(1)
    if chosen_language():
        echo(
            both("KHÔNG CHẠY; khởi động bằng", "NOT RUNNING; start it with")
            + f": thidua serve --data {shlex.quote(str(folder.path))}"
        )
        raise typer.Exit(1)


def _is_repair(command: list[str]) -> bool:
    return command[0] == "repair" and "--clear" not in command


def _prepare_for_redis(folder: DataFolder, command: list[str]) -> None:
    """Make sure that Redis can start on a stopped system for an operator's *command*."""
    kill_orphans(folder.runtime_dir)
    environment = repair_environment(folder)
    if not _is_repair(command):
        repair_or_stop(Stores.from_environment(environment), [check_redis_files], _print_status)
    elif code := _run_thidua_command([*command, "--before-redis"], environment):
        raise typer.Exit(code)


@contextmanager
def _exit_on_damage(code: int) -> Iterator[None]:
    try:
        yield
    except (DamagedDataError, RestoreUnfinishedError) as error:
        fail(error)
        raise typer.Exit(code) from None


def _print_unit(
    folder: DataFolder, port: int | None, options: Mapping[str, str], access: Mode | None
) -> None:
    if access is not None:
        # In a unit, the option would undo a later change of the mode at every boot.
        raise typer.BadParameter(
            both(
                "hãy chạy thidua serve --access một lần, không có --systemd-unit; lựa chọn đó được lưu",
                "run thidua serve --access once without --systemd-unit; the choice is saved",
            ),
            param_hint="--access",
        )
    folder.check_is_usable()
    typer.echo(
        unit_for_this_user(_THIDUA, folder.path, port, options, read_settings(folder)), nl=False
    )
    for line in advice_lines(os.environ.keys() - options.keys(), folder.settings_file):
        note(line)


def _run_thidua_command(command: list[str], environment: Mapping[str, str]) -> int:
    if language := chosen_language():
        # The operator's choice takes precedence over a line in settings.env.
        environment = {**environment, LANGUAGE_VARIABLE: language}
    code = subprocess.call([*_THIDUA, *command], env={**os.environ, **environment})  # noqa: S603 - the operator's own arguments
    return code if code >= 0 else 128 - code


def _process_urls(system: System) -> dict[str, str]:
    return {name: system.url(name) for name in system.ports}


def _print_status(message: str) -> None:
    # The system keeps running when its terminal or pipe has gone.
    with suppress(OSError):
        note(message)


def _without_none(settings: Mapping[str, str | None]) -> dict[str, str]:
    return {name: value for name, value in settings.items() if value is not None}


def _rejected_settings(folder: DataFolder, system: System) -> Iterator[Problem]:
    """Return the invalid settings for which the running processes have turned a feature off."""
    figures = {}
    with _process_client() as http:
        for name, url in _process_urls(system).items():
            # The status reports a process that does not answer.
            with suppress(httpx.HTTPError):
                figures[name] = parse_metrics(http.get(f"{url}/metrics").raise_for_status().text)
    installation = Installation(data=str(folder.path))
    return setting_problems(HealthSnapshot(figures=figures, installation=installation))


def _lacks_second_place(system: System) -> bool:
    """Return whether the caretaker asks for a second place. The status repeats the request if it does not answer now."""
    with suppress(httpx.HTTPError), _process_client() as http:
        answer = http.get(system.url(CARETAKER) + CARETAKER_STATUS_PATH).raise_for_status()
        return NO_SECOND_PLACE in CARETAKER_STATUS.validate_json(answer.content).backups.warnings
    return False


def _process_client() -> httpx.Client:
    # The processes speak plain HTTP, so no certificates need to be loaded.
    return httpx.Client(trust_env=False, verify=ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), timeout=30)


def _welcome_lines(
    folder: DataFolder, system: System, site: str, mode: Mode, link: InvitationLink | None
) -> Iterator[str]:
    record = GenesisRecord.read(folder.keys_dir)
    command = f"thidua admin --data {shlex.quote(str(folder.path))}"
    yield both("Đang chạy", "running") + f": {site}/"
    yield labelled(concat("  ", both("sổ", "log"), ":"), 28, record.origin)
    yield labelled(concat("  ", both("cơ quan", "authority"), ":"), 28, record.authority)
    yield labelled(concat("  ", both("quyền xem", "access"), ":"), 28, LABELS[mode])
    yield labelled(concat("  ", both("kiểm tra", "check"), ":"), 28, f"{command} status")
    yield labelled(concat("  ", both("sao lưu", "backups"), ":"), 28, f"{command} backups list")
    yield labelled(
        concat("  ", both("sao khóa", "copy the keys"), ":"),
        28,
        f"{command} backups copy-keys {FOLDER}",
    )
    yield labelled(
        concat("  ", both("đường dẫn mới", "new link"), ":"), 28, f"{command} log invite"
    )
    yield from prepare_paper_record(folder.keys_dir)
    yield from (concat("  ! ", problem) for problem in _rejected_settings(folder, system))
    if not Settings(origin=record.origin).is_sandbox and (checkout := folder.find_checkout()):
        move = both(
            "hãy dừng hệ thống, chuyển thư mục ra ngoài rồi nêu nơi mới bằng --data",
            "stop the system, move the folder out, and name it with --data",
        )
        yield concat("  ! ", describe_checkout(folder.path, checkout), "; ", move)
    if _lacks_second_place(system):
        yield concat("  ! ", ask_for_second_place(command))
    if link is not None:
        yield ""
        yield from setup_link_lines(site, link)
        yield (
            both("Hướng dẫn", "manual")
            + ": docs/vi/van-hanh/mot-may.md, docs/operate/one-machine.md"
        )
    yield both("Ctrl-C để dừng", "press Ctrl-C to stop")
