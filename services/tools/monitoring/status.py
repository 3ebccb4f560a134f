"""``thidua status`` and ``thidua parked``: daily health checks for operators. The status uses only HTTP."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, Final

import httpx
import typer
from prometheus_client.parser import text_string_to_metric_families
from pydantic import TypeAdapter
from pydantic_settings import BaseSettings, SettingsConfigDict

from services.caretaker.health.assessment import (
    CARETAKER,
    COMBINED_REPORTING,
    DECIDING,
    NOTIFICATIONS,
    PROCESSES,
    Backup,
    CaretakerStatus,
    CommitPointStatus,
    HealthReport,
    HealthSnapshot,
    assess_health,
)
from services.caretaker.health.awaited_setup import NOT_SET_UP, is_setup_awaited
from services.caretaker.health.backup_marker import as_checked, read_marker
from services.caretaker.health.entry_points import (
    DEFAULT_DOMAIN,
    SITE_NAME,
    entry_point_urls,
    probe_entry_point,
)
from services.caretaker.health.readiness_words import with_vietnamese
from services.common.access.mode import LABELS
from services.common.installation.key_digests import refresh_key_digests
from services.common.installation.reaching import FolderSilentError, reach
from services.common.installation.suggestions import DIRECT, Installation
from services.tools.monitoring.parked import fetch_parked_entries, read_parked_entries
from thidua.cli.answers import AsJson, Exit, note, show
from thidua.cli.help import command_help
from thidua.cli.terminal import chosen_language, echo
from thidua.clock import LOCAL, WallClock, parse_instant, to_ms
from thidua.language import Bilingual, Language, Message, both, concat, join, labelled
from thidua_server.service.embedded_redis import LOOPBACK

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.caretaker.health.assessment import Figures
    from services.caretaker.health.backup_marker import BackupMarker
    from services.caretaker.health.backup_report import ExtraBackups, Uncopied

PORTS: Final = {
    "door": 8081,
    "units": 8082,
    "ballots": 8083,
    "pledges": 8084,
    "web": 8080,
    "projector": 8085,
    "archive": 8086,
    "notifications": 8087,
    "caretaker": 8088,
}
PUBLISHED: Final = frozenset({"door", "web"})
"""The processes whose ports Compose publishes on the host."""
PAGES: Final = "web"
TIMEOUT: Final = 5.0
MINUTE: Final = 60
HOUR: Final = 3600.0
CARETAKER_STATUS_PATH: Final = "/health/status"
CARETAKER_STATUS: Final = TypeAdapter(CaretakerStatus)


class _ComposeHosts(BaseSettings):
    """The hosts of a Compose deployment and this host's address; both are empty on one machine."""

    model_config = SettingsConfigDict(env_prefix="THIDUA_")

    hosts: str = ""
    host_address: str = ""

    @property
    def processes_elsewhere(self) -> tuple[str, ...]:
        """The processes that ``deploy/up`` starts on the first host only."""
        is_first = not self.hosts or self.hosts.partition(",")[0] == self.host_address
        return () if is_first else (NOTIFICATIONS,)


@dataclass(frozen=True, slots=True)
class HealthPoller:
    """
    A client that polls the system's processes and public URLs for their health.

    The field ``addresses`` gives the processes' URLs, and ``ways`` gives the public URLs. The field
    ``marker`` is the file that records the latest backup. If ``transport`` is set, it replaces the default
    HTTP transport.
    """

    addresses: Mapping[str, str]
    marker: Path | None = None
    transport: httpx.BaseTransport | None = None
    ways: Mapping[str, str] = field(default_factory=dict)
    installation: Installation = DIRECT
    language: Language | None = None
    """The language in which to ask for the caretaker's messages; by default they have both."""
    domain: str = DEFAULT_DOMAIN

    def take_snapshot(self, *, count_entries: bool = True) -> HealthSnapshot:
        """Query every process and return a snapshot of the responses. Counting the entries is slow on a large log."""
        # An explicit transport ignores the proxy variables: an office's proxy cannot reach our processes.
        transport = self.transport or httpx.HTTPTransport()
        # Query concurrently, so that the timeouts of unresponsive processes overlap.
        with (
            httpx.Client(timeout=TIMEOUT, transport=transport) as http,
            ThreadPoolExecutor(2 * len(PROCESSES)) as pool,
        ):
            probe = partial(probe_entry_point, domain=self.domain)
            ways = pool.map(probe, self.ways.keys(), self.ways.values())
            urls = self._discover_processes(http, pool)
            metrics = {
                process: pool.submit(_get_if_reachable, http, f"{url}/metrics")
                for process, (url, _) in urls.items()
            }
            pages = next(
                (urls[process][0] for process in (PAGES, COMBINED_REPORTING) if process in urls),
                None,
            )
            door = urls["door"][0] if "door" in urls else None
            caretaker_url = urls[CARETAKER][0] if CARETAKER in urls else None
            entries = (
                pool.submit(_get_if_reachable, http, f"{pages}/v1/entries")
                if pages and count_entries
                else None
            )
            query = f"?language={self.language}" if self.language else ""
            status, archive, parked, caretaker = (
                pool.submit(_get_json, http, url, path)
                for url, path in (
                    (door, "/v1/status"),
                    (pages, "/v1/archive"),
                    (pages, "/v1/parked"),
                    (caretaker_url, CARETAKER_STATUS_PATH + query),
                )
            )
        now = WallClock().now_ms() / 1000
        last, backup_hours = _read_last_backup(self.marker, now)
        figures = {
            process: parse_metrics(page.text)
            for process, answer in metrics.items()
            if (page := answer.result()) is not None and page.is_success
        }
        parked_page, caretaker_page = parked.result(), caretaker.result()
        counts = None if entries is None else entries.result()
        return HealthSnapshot(
            ready={process: readiness for process, (_, readiness) in urls.items()},
            figures=figures,
            door=status.result(),
            archive=archive.result(),
            entries=counts.json().get("data") if counts is not None and counts.is_success else None,
            counts_need_sign_in=counts is not None
            and counts.status_code == httpx.codes.UNAUTHORIZED,
            parked=_count_skipped_entries(figures)
            if parked_page is None
            else len(parked_page["data"]),
            now=now,
            backup_hours=backup_hours,
            backup_asked=self.marker is not None,
            backup=Backup.from_marker(last),
            ways=tuple(ways),
            installation=replace(self.installation, pages_url=pages),
            caretaker=CARETAKER_STATUS.validate_json(json.dumps(caretaker_page))
            if caretaker_page
            else None,
        )

    def _discover_processes(
        self, http: httpx.Client, pool: ThreadPoolExecutor
    ) -> dict[str, tuple[str, tuple[bool, str]]]:
        """Return the URL, readiness and status text of each responding process, keyed by the name it reports."""
        urls = [f"{url}/health/ready" for url in self.addresses.values()]
        answers = pool.map(partial(_get_if_reachable, http), urls)
        processes = {}
        for (name, url), response in zip(self.addresses.items(), answers, strict=True):
            process, _, status_text = ("" if response is None else response.text).partition(" ")
            # Another program may be listening on the port, and the web port may belong to the combined
            # reporting process.
            known = process == name or (name == PAGES and process == COMBINED_REPORTING)
            if response is not None and known and status_text.startswith("position="):
                processes[process] = url, (response.is_success, status_text.strip())
        return processes


def parse_metrics(page: str) -> Figures:
    """Parse metrics in the Prometheus text format, joining the values of several labels with tabs, in the order of their names."""
    values: dict[tuple[str, str], float] = {}
    for family in text_string_to_metric_families(page):
        for sample in family.samples:
            label = "\t".join(value for _, value in sorted(sample.labels.items()))
            values[sample.name, label] = sample.value
    return values


def format_report(report: HealthReport) -> Iterator[str]:
    """Yield the lines of the human-readable status report."""
    if report.needs:
        yield both("CẦN NGƯỜI XEM", "NEEDS ATTENTION")
        yield from (concat("  ! ", need) for need in report.needs)
    elif report.never_backed_up:
        yield both("CHƯA SAO LƯU", "NOT BACKED UP YET")
    elif report.lacks_copy_elsewhere:
        yield both(
            "ĐANG CHẠY, NHƯNG BẢN SAO Ở NGOÀI MÁY CÒN THIẾU HOẶC ĐÃ CŨ",
            "RUNNING, BUT A COPY OFF THIS MACHINE IS MISSING OR OUTDATED",
        )
    else:
        yield both("TỐT", "GOOD")
    yield from (
        concat("  ", both("lưu ý", "warning"), ": ", warning) for warning in report.warnings
    )
    yield ""
    states = {
        "ready": both("sẵn sàng", "ready"),
        "not ready": both("chưa sẵn sàng", "not ready"),
        "unseen": both("không thấy được từ đây", "not seen from here"),
        "down": both("không trả lời", "does not answer"),
    }
    for process in report.processes:
        yield f"{process.name:<10} " + join(
            "  ", filter(None, (states[process.state], process.words))
        )
    yield ""
    gate = {"open": both("mở", "open"), "closed": both("đóng", "closed")}.get(
        report.gate or "", "?"
    )
    if report.gate_reason:
        gate = concat(gate, ": ", with_vietnamese(report.gate_reason))
    yield labelled(both("quyền xem", "access"), 30, LABELS[report.access] if report.access else "?")
    yield labelled(both("sự kiện cuối", "last event"), 30, _format_time(report.last_event))
    yield labelled(both("vị trí", "position"), 30, _format_optional(report.position))
    yield labelled(both("cổng ghi", "gate"), 30, gate)
    yield labelled(both("đã niêm", "sealed"), 30, _format_optional(report.sealed))
    yield labelled(
        both("điểm chốt", "commit point"), 30, _describe_commit_point(report.commit_point)
    )
    yield labelled(both("chậm", "lag"), 30, _format_counts(report.lag))
    yield labelled(both("chờ xét", "waiting"), 30, _format_counts(report.waiting))
    yield labelled(both("đã ghi", "recorded"), 30, _describe_count(report, report.recorded))
    yield labelled(both("bị từ chối", "refused"), 30, _describe_count(report, report.refused))
    yield labelled(both("để riêng", "parked"), 30, _format_optional(report.parked))
    for disk in report.disks:
        yield labelled(
            both("đĩa", "disk") + f" {disk.folder} ",
            30,
            f"{disk.free / 2**30:.1f} GiB ",
            both("còn trống", "free"),
            ", ",
            both("tổng", "total"),
            f" {disk.size / 2**30:.1f} GiB",
        )
    hours = "?" if report.backup_hours is None else f"{report.backup_hours:.0f} h"
    yield labelled(both("bộ nhớ Redis", "Redis memory"), 30, _describe_memory(report))
    yield labelled(both("sao lưu", "backup"), 30, hours, _describe_backup(report.backup))
    if report.extra_backups is not None:
        pace = _describe_extra_backups(report.extra_backups)
        if latest := report.extra_backups.latest:
            pace = concat(pace, both("; mới nhất: ", "; the newest: "), latest)
        yield labelled(both("sao lưu bổ sung", "extra backups"), 30, pace)
    uncopied = _describe_uncopied(report.uncopied)
    yield labelled(both("chỉ có ở máy này", "only here"), 30, uncopied)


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
    if inside and "door" not in before.ready and is_setup_awaited():
        report = replace(assess_health(before, before, expected), problems=(NOT_SET_UP,))
        show(report.to_json_dict(), report.needs, as_json=as_json)
        raise typer.Exit(Exit.FAILED)
    if language and not before.ready:
        echo(_describe_silence(watch.addresses[PAGES], is_default=not (inside or at)))
        raise typer.Exit(Exit.FAILED)
    report = assess_health(before, before, expected)
    if any((*report.lag.values(), *report.waiting.values())):
        time.sleep(seconds)
        report = assess_health(before, watch.take_snapshot(), expected)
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


def _describe_silence(url: str, *, is_default: bool) -> str:
    line = both(f"KHÔNG CHẠY: {url} không trả lời", f"NOT RUNNING: no answer from {url}")
    if not is_default:
        return line
    return concat(line, "; ", both("hãy thử", "try"), " thidua admin status (Docker: make status)")


def create_poller(
    at: Sequence[str], *, inside: bool, profiles: str, published: frozenset[str] = PUBLISHED
) -> tuple[HealthPoller, frozenset[str]]:
    """
    Return the poller for the ``NAME=URL`` options, and the processes that must respond.

    The status, the support bundle and the alerts all use it, so that they run the same checks.
    """
    urls, expected = select_processes(at, inside=inside, published=published)
    sites = {name: url for name, url in map(parse_process_url, at) if name == SITE_NAME}
    installation = Installation.from_environment(os.environ)  # noqa: TID251 - describes this process
    poller = HealthPoller(
        urls,
        ways={**(entry_point_urls(profiles) if inside else {}), **sites},
        installation=replace(installation, is_compose=inside),
        domain=os.environ.get("THIDUA_DOMAIN") or DEFAULT_DOMAIN,  # noqa: TID251 - as above
    )
    return poller, expected


def select_processes(
    at: Sequence[str], *, inside: bool, published: frozenset[str] = PUBLISHED
) -> tuple[dict[str, str], frozenset[str]]:
    """Return the URL of each process to query, and the processes that must respond, given the ``NAME=URL`` options."""
    overrides = dict(map(parse_process_url, at))
    # When a whole installation is named, as `thidua admin` does, the default ports belong to another one.
    is_complete = {option.partition("=")[0] for option in at} >= {
        "door",
        *DECIDING,
        COMBINED_REPORTING,
    }
    elsewhere = _ComposeHosts().processes_elsewhere if inside else ()
    urls = {
        name: url
        for name, url in process_urls(overrides, inside=inside).items()
        if name in overrides or not (is_complete or name in elsewhere)
    }
    return urls, frozenset(
        name for name in urls if inside or name in published or name in overrides
    )


def process_urls(overrides: Mapping[str, str], *, inside: bool) -> dict[str, str]:
    """Return each process's URL: the override if given, else its Compose host name or its local port."""
    return {
        name: (
            overrides.get(name)
            or (f"http://{name}:8000" if inside else f"http://{LOOPBACK}:{PORTS[name]}")
        ).rstrip("/")
        for name in PROCESSES
    }


def parse_process_url(text: str) -> tuple[str, str]:
    """Parse a ``NAME=URL`` option; raise ``typer.BadParameter`` if it is invalid."""
    name, _, url = text.partition("=")
    name = PAGES if name == COMBINED_REPORTING else name
    if name not in (*PROCESSES, SITE_NAME) or not url.startswith(("http://", "https://")):
        known = ", ".join((*PROCESSES, SITE_NAME))
        raise typer.BadParameter(
            concat(
                f"{text!r}: ",
                both("cần TÊN=địa chỉ, tên là một trong", "expected NAME=URL, NAME one of"),
                f": {known}",
            )
        )
    return name, url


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


def _count_skipped_entries(figures: Mapping[str, Figures]) -> int | None:
    """
    Return the number of log entries that the read models had to skip.

    It is read from the metrics, because the API of a members-only installation needs credentials.
    """
    counts = (values.get(("thidua_parked_entries", "")) for values in figures.values())
    return max((int(count) for count in counts if count is not None), default=None)


def _get_if_reachable(http: httpx.Client, url: str) -> httpx.Response | None:
    try:
        return http.get(url)
    except httpx.HTTPError:
        return None


def _get_json(http: httpx.Client, url: str | None, path: str) -> dict[str, Any] | None:
    answer = None if url is None else _get_if_reachable(http, url + path)
    return dict(answer.json()) if answer is not None and answer.is_success else None


def _read_last_backup(marker: Path | None, now: float) -> tuple[BackupMarker | None, float | None]:
    """Return the content of a marker file and its backup's age in hours, as far as they can be known."""
    if marker is None:
        return None, None

    def read() -> tuple[BackupMarker | None, float]:
        stored = read_marker(marker)
        return stored and as_checked(stored, marker.parent), marker.stat().st_mtime

    try:
        last, created = reach(marker.parent, read)
    except (OSError, FolderSilentError):
        return None, None
    if last is not None:
        created = to_ms(parse_instant(last.made)) / 1000
    # A date in the future would pass for a fresh backup until it arrives.
    if created > now + HOUR:
        return last, None
    return last, max(0.0, now - created) / HOUR


def _describe_count(report: HealthReport, count: int | None) -> str:
    if report.counts_need_sign_in:
        return both("chỉ thành viên xem được", "shown to members only") + ": /kiem-tra"
    return _format_optional(count)


def _describe_memory(report: HealthReport) -> str:
    if report.redis_memory is not None:
        return f"{100 * report.redis_memory:.0f} % " + both("đã dùng", "used")
    if report.redis_memory_bytes is None:
        return "?"
    return f"{report.redis_memory_bytes / 2**20:.0f} MiB, " + both("không giới hạn", "no limit")


def _describe_backup(backup: Backup | None) -> str:
    if backup is None:
        return ""
    labels = {
        "tree": both("cây băm", "tree"),
        "whole": both("kiểm hết", "checked"),
        "fails": both("HỎNG", "FAILS"),
    }
    return concat(
        f"  {backup.folder} @ {backup.position}  ",
        labels[backup.proof],
        " ",
        _format_time(backup.proved),
    )


def _describe_extra_backups(extra: ExtraBackups) -> str:
    delay = _format_duration(extra.delay_seconds)
    pause = _format_duration(extra.pause_seconds)
    if extra.pause_seconds <= extra.delay_seconds:
        return both(f"sau mỗi thay đổi {delay.vi}", f"{delay.en} after a change")
    return both(
        f"sau mỗi thay đổi {delay.vi}, nhưng cách nhau ít nhất {pause.vi} để không chiếm nhiều CPU",
        f"{delay.en} after a change, but at least {pause.en} apart, to limit their use of the CPU",
    )


def _format_duration(seconds: int) -> Bilingual:
    if seconds < 2 * MINUTE:
        return Bilingual(f"{seconds} giây", f"{seconds} s")
    minutes = round(seconds / MINUTE)
    return Bilingual(f"{minutes} phút", f"{minutes} min")


def _describe_uncopied(uncopied: Uncopied | None) -> str:
    if uncopied is None:
        return "?"
    if not uncopied.entries:
        return both("không có mục nào", "no entries")
    noun = "entries"
    if uncopied.entries == 1:
        noun = "entry"
    return concat(
        both(f"{uncopied.entries} mục, từ", f"{uncopied.entries} {noun}, since"),
        " ",
        _format_time(uncopied.since),
    )


def _describe_commit_point(commit_point: CommitPointStatus | None) -> str:
    if commit_point is None:
        return "?"
    if commit_point.state == "off":
        return both("không dùng", "off")
    reached = both("đến vị trí", "up to position") + f" {_format_optional(commit_point.position)}"
    return (
        concat(both("LỖI", "FAILING"), ", ", reached)
        if commit_point.state == "failing"
        else reached
    )


def _format_time(instant: str | None) -> str:
    """Give a time as the warnings do, in Vietnam's zone, if a language is chosen. Scripts read the other form."""
    if not instant:
        return "?"
    try:
        local = f"{parse_instant(instant).astimezone(LOCAL):%H:%M %d/%m/%Y}"
    except ValueError:
        return instant
    return Message(instant, vi=local, en=local)


def _format_optional(value: int | None) -> str:
    return "?" if value is None else str(value)


def _format_counts(values: Mapping[str, int]) -> str:
    return "  ".join(f"{name} {value}" for name, value in values.items()) or "?"
