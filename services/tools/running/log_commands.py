"""``thidua log``: operator commands that restore the log, remove archived entries from Redis, and clear the archive's alarm."""

from __future__ import annotations

import asyncio
import json
import sys
from collections import deque
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, redirect_stdout
from pathlib import Path
from typing import Annotated, Any

import typer
from redis.exceptions import RedisError
from sqlalchemy.exc import OperationalError, ProgrammingError

from services.archive.store import SealedLog
from services.archive.trimming import NotTrimmedError, trim_log_to
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.redis_connection import ANSWER_SECONDS, describe_store_error
from services.tools.installing.new_log import RECORD
from services.tools.installing.policy_file import show_policy
from services.tools.keys.authority_keys import authority_keys
from services.tools.keys.files.root_key import RootKey, open_root_key
from services.tools.restoring.steps.clear_alarm import clear_archive_alarm
from services.tools.restoring.steps.committed_log import (
    configured_commit_point,
    fill_redis,
    read_committed_entries,
)
from services.tools.restoring.steps.restore_log import (
    LogToRestore,
    NotRestoredError,
    inspect_redis,
    restore,
    validate_reason,
    verify_for_restore,
)
from services.tools.running.correct_clock import correct_clock
from services.tools.running.judge_version import judge_version
from services.tools.running.stray_entries import find_strays, remove_strays
from services.tools.running.trim_log import verify_and_get_trim_limits
from thidua.audit.authentic import NotAuthenticError
from thidua.audit.rejudging import NotFollowingError
from thidua.audit.verifying import policy_in
from thidua.cli.answers import Exit, MachineFaultError
from thidua.cli.archive_source import TrustAnchor
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.cli.verify import EXIT_FAILS
from thidua.clock import WallClock, format_ms
from thidua.contracts import SERVICES
from thidua.errors import RetryError, ThiduaError
from thidua.language import Message, both, concat
from thidua.log import Names
from thidua.signing import SigningKey
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.policy import Policy
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.commit_point import CommitPoint, CommitPointError
from thidua_server.service.settings import Settings
from thidua_server.service.stream_reader import new_client, wait_for_redis

app = typer.Typer()
"""The commands of ``thidua log`` that need no set-up code; ``setup.log_app`` adds the others."""

Archive = Annotated[
    Path, typer.Argument(help=both("Thư mục kho lưu.", "The archive's folder."), show_default=False)
]
RedisUrl = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Địa chỉ Redis. Mặc định: THIDUA_REDIS_URL hoặc biến _FILE tương ứng.",
            "URL of Redis. Default: THIDUA_REDIS_URL or its _FILE.",
        )
    ),
]
PolicyFile = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Tệp chính sách: khóa của sổ, nhân chứng, số nhân chứng cần có và khóa gốc.",
            "Policy with log key, witnesses and quorum, and root key.",
        )
    ),
]
Home = Annotated[
    Path,
    typer.Option(
        help=both(
            "Thư mục của sổ, chứa founded.json và các khóa.",
            "The log's home folder, with founded.json and the keys.",
        ),
        envvar="THIDUA_HOME",
    ),
]
Fingerprint = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Mã nhận dạng sổ trong biên bản mới nhất; dùng khi bản sao khóa đã mất hoặc đã cũ.",
            "The key fingerprint in the latest minutes; use it if the copy of the keys is lost or outdated.",
        )
    ),
]
HOME = Path("thidua-home")
VERIFICATION_ERRORS = (ArchiveFaultError, NotAuthenticError, NotFollowingError)


def parse_fingerprint_option(text: str | None) -> str | None:
    """Parse ``--fingerprint``; raise a usage error if it is mistyped."""
    return None if text is None else TrustAnchor.from_options(None, text).fingerprint


def load_trust_policy(policy: Path | None, home: Path, archive: Path) -> Policy:
    """Load the trust policy (the keys that verification relies on) from a file, or else from the log's genesis record."""
    if policy is not None:
        return policy_in(policy, archive)
    try:
        return GenesisRecord.read(home).policy()
    except ThiduaError as error:
        hint = Message(
            "",
            vi="\nNếu dùng thidua serve, hãy chạy: thidua admin --data THƯ_MỤC LỆNH",
            en="\nIf you use thidua serve, run: thidua admin --data FOLDER COMMAND",
        )
        raise NotRestoredError(
            concat(
                f"không biết khóa của sổ: cần --policy hoặc {home / RECORD} (", error, ")", hint
            ),
            f"the log's keys are not known: give --policy, or --home with {RECORD}" + hint,
        ) from None


@app.command("restore")
@command_help(
    """
    Khôi phục sổ từ kho lưu vào Redis trống.

    Toàn bộ kho lưu được kiểm tra trước. Nếu có điểm chốt, các mục sau đó được đọc từ điểm chốt và không mất
    gì. Sổ mở lại để ghi sau khi được so với kho lưu.
    """
)
def restore_log(
    archive: Archive,
    reason: Annotated[
        str,
        typer.Option(
            help=both(
                "Lý do mất sổ; được ghi vào sổ.", "Why the log was lost; it is recorded in the log."
            )
        ),
    ],
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    root_key: RootKey = None,
) -> None:
    """
    Restore the log from its archive into an empty Redis.

    The whole archive is verified first. With a commit point, the later entries are read from there, and
    nothing is lost. The log opens for writing once reporting has compared it with the archive.
    """
    with exit_on_error():
        reason = validate_reason(reason)
        restoration = verify_for_restore(archive, load_trust_policy(policy, home, archive))
        with open_root_key(home, root_key) as path:
            key = restoration.load_root_key(path)
        result, has_commit_point = refill_redis(restoration, archive, reason, key, home, redis_url)
    _print_result(
        result,
        both(
            f"Đã ghi lại {result['written']} mục; sổ đến vị trí {result['position']}. Sự kiện chưa được xét: {result['unjudged']}.",
            f"Restored {result['written']} entries; the log ends at position {result['position']}. Events left unjudged: {result['unjudged']}.",
        ),
    )
    if not result["written"]:
        echo(both("Sổ đã đủ, không ghi gì.", "The log is complete, nothing was written."), err=True)
    elif not has_commit_point and not result["announced"]:
        echo(
            both(
                "Cơ quan chủ trì cần ký log-restored trên bàn làm việc; đến lúc đó mọi trang đều cảnh báo.",
                "The authority must now publish log-restored from its desk; until then every page shows a warning.",
            ),
            err=True,
        )


def refill_redis(
    restoration: LogToRestore,
    archive: Path,
    reason: str,
    root_key: SigningKey | None,
    home: Path,
    redis_url: str | None,
) -> tuple[dict[str, Any], bool]:
    """Write the entries that Redis lacks. Return the result, and whether the log's commit point supplied its end."""
    result: dict[str, Any] = {
        "origin": restoration.origin,
        "sealed": restoration.archived_entry_count,
    }
    with configured_commit_point(restoration.origin) as commit_point:
        if commit_point is None:
            result |= _restore_from_archive(restoration, reason, root_key, home, redis_url)
        else:
            result |= _restore_from_commit_point(restoration, commit_point, archive, redis_url)
    return result, commit_point is not None


def _restore_from_archive(
    restoration: LogToRestore,
    reason: str,
    key: SigningKey | None,
    home: Path,
    redis_url: str | None,
) -> dict[str, Any]:
    restoration.add_missing_derived_events(home / "keys")
    now_ms = WallClock().now_ms()
    restoration.add_restore_event(reason, key, now_ms)

    async def restore_and_report(log: RedisLog) -> dict[str, Any]:
        found = await inspect_redis(log, restoration)
        written = 0
        if found.ends < restoration.archived_entry_count:
            written = await restore(log, restoration, found, now_ms)
        return {
            "found": found.ends,
            "written": written,
            "position": max(found.ends, restoration.kept.position) if written else found.ends,
            "announced": key is not None and written > 0,
            "unjudged": found.unjudged,
        }

    return asyncio.run(run_with_log(redis_url, restoration.origin, restore_and_report))


def _restore_from_commit_point(
    restoration: LogToRestore, commit_point: CommitPoint, archive: Path, redis_url: str | None
) -> dict[str, Any]:
    deque(read_committed_entries(commit_point, restoration, restoration.entries(0)), maxlen=0)

    async def restore_and_report(log: RedisLog) -> dict[str, Any]:
        found = await log.tail()
        position = await fill_redis(log, commit_point, restoration.kept.position, archive)
        # The inboxes are kept, so no event is left unjudged.
        return {
            "found": found,
            "written": position - found,
            "position": position,
            "announced": False,
            "unjudged": 0,
        }

    with redirect_stdout(sys.stderr):
        return asyncio.run(run_with_log(redis_url, restoration.origin, restore_and_report))


@app.command("trim")
@command_help(
    """
    Cắt khỏi Redis phần đã niêm phong và sao lưu.

    Dịch vụ khởi động sau đó cần THIDUA_ARCHIVE_URL hoặc THIDUA_ARCHIVE_DIR để đọc phần đã cắt.
    """
)
def trim_log(
    archive: Archive,
    to: Annotated[
        int | None,
        typer.Option(
            min=1,
            help=both("Vị trí cuối cùng cần cắt.", "Last position to trim."),
            show_default=False,
        ),
    ] = None,
    sealed: Annotated[
        bool,
        typer.Option(
            "--sealed", help=both("Cắt hết phần được phép cắt.", "Trim all that may be trimmed.")
        ),
    ] = False,
    backup: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Một bản sao kho lưu; bản này sẽ được kiểm tra.",
                "A copy of the archive; it is verified.",
            )
        ),
    ] = None,
    backup_position: Annotated[
        int | None,
        typer.Option(
            min=1,
            help=both(
                "Khai rằng sổ đã được sao lưu ở nơi khác đến vị trí này.",
                "Declare that the log is backed up elsewhere up to this position.",
            ),
        ),
    ] = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
) -> None:
    """
    Trim from Redis what is sealed and backed up.

    Services started later need THIDUA_ARCHIVE_URL or THIDUA_ARCHIVE_DIR to read the trimmed part.
    """
    with exit_on_error():
        if (to is None) != sealed:
            raise NotTrimmedError("cần --to hoặc --sealed", "give either --to or --sealed")
        trust_policy = load_trust_policy(policy, home, archive)

        async def trim_and_report(log: RedisLog) -> dict[str, Any]:
            files, limits = await verify_and_get_trim_limits(
                log, archive, trust_policy, copy=backup, backup_position=backup_position
            )
            strictest = min(limits, key=lambda bound: bound.position)
            if to is not None and to > strictest.position:
                raise NotTrimmedError(
                    f"chỉ cắt được đến {strictest.position}: {strictest.vi}",
                    f"at most to {strictest.position}: {strictest.en}",
                )
            end = strictest.position if to is None else to
            return {"trimmed": await trim_log_to(log, files, end), "to": end}

        result = asyncio.run(run_with_log(redis_url, trust_policy.log.name, trim_and_report))
    _print_result(
        result,
        both(
            f"Đã cắt {result['trimmed']} mục, đến vị trí {result['to']}.",
            f"Trimmed {result['trimmed']} entries, up to position {result['to']}.",
        ),
    )


@app.command("lift-alarm")
@command_help(
    """
    Gỡ cảnh báo của kho lưu sau khi đã xem xét.

    Không gỡ được nếu lỗi vẫn còn hoặc có tiến trình đang ghi kho lưu. Sổ mở lại sau lần so kế tiếp với kho
    lưu.
    """
)
def lift_alarm(
    archive: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Thư mục gốc của kho lưu, THIDUA_ARCHIVE_DIR.",
                "The archive's own folder, THIDUA_ARCHIVE_DIR.",
            ),
            show_default=False,
        ),
    ],
    reason: Annotated[
        str,
        typer.Option(
            help=both(
                "Điều đã phát hiện và khắc phục; được giữ vĩnh viễn cùng kho lưu.",
                "What was found and fixed; stored permanently with the archive.",
            )
        ),
    ],
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
) -> None:
    """
    Lift the archive's alarm after investigating it.

    Fails if the fault persists or a process is writing to the archive. The log reopens after its next
    comparison with the archive.
    """
    with exit_on_error():
        trust_policy = load_trust_policy(policy, home, archive)
        moment = format_ms(WallClock().now_ms())

        async def clear_alarm_and_report(log: RedisLog) -> dict[str, Any]:
            return await clear_archive_alarm(
                SealedLog(archive), log, trust_policy, reason=reason, moment=moment
            )

        result = asyncio.run(run_with_log(redis_url, trust_policy.log.name, clear_alarm_and_report))
    _print_result(
        result,
        both(
            f"Đã gỡ báo động; kho lưu có {result['sealed']} mục. Hãy khởi động hệ thống.",
            f"The alarm is lifted; the archive has {result['sealed']} entries. Start the system.",
        ),
    )


@app.command("remove-strays")
@command_help(
    """
    Xóa các mục lạc khỏi hàng chờ xét.

    Mục lạc là mục không do hệ thống ghi, như khi gõ nhầm lệnh XADD. Các sự kiện đã tiếp nhận được giữ nguyên, đúng
    thứ tự.
    """
)
def remove_stray_entries(
    *,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both("Xóa; nếu không có, chỉ liệt kê.", "Remove them; otherwise only list them."),
        ),
    ] = False,
    redis_url: RedisUrl = None,
) -> None:
    """
    Remove stray entries from the inboxes.

    A stray entry is one that the system did not write, such as after a mistaken XADD. Admitted events are kept,
    in their order.
    """

    async def search(event_log: RedisLog) -> dict[str, Any]:
        if yes:
            return {name: await remove_strays(event_log, name) for name in SERVICES}
        return {name: list(await find_strays(event_log, name)) for name in SERVICES}

    with exit_on_error():
        found = asyncio.run(run_with_log(redis_url, "unknown", search))
    strays = {service: stream_ids for service, stream_ids in found.items() if stream_ids}
    _print_result({"strays": strays, "removed": yes}, _describe_strays(strays, are_removed=yes))


def _describe_strays(strays: dict[str, list[str]], *, are_removed: bool) -> str:
    if not strays:
        return both("Không có mục lạc nào.", "No inbox has a stray entry.")
    listed = "".join(f"{service}: {' '.join(ids)}\n" for service, ids in strays.items())
    if not are_removed:
        return listed + both(
            "Chưa xóa gì; muốn xóa các mục lạc này, thêm --yes.",
            "Nothing was changed; to remove these stray entries, add --yes.",
        )
    names = ", ".join(strays)
    return listed + both(
        f"Đã xóa các mục lạc này. Hãy khởi động lại {names}; với thidua serve, khởi động lại cả hệ thống.",
        f"These stray entries are removed. Now restart {names}; with thidua serve, restart all of it.",
    )


def _print_result(result: dict[str, Any], sentence: str) -> None:
    """Print a sentence for the operator and, unless the output is a terminal, the JSON that programs read."""
    if not sys.stdout.isatty():
        typer.echo(json.dumps(result, ensure_ascii=False))
    echo(sentence, err=True)


@contextmanager
def exit_on_error() -> Iterator[None]:
    """Print errors as messages and exit with 4 for a failed verification, 7 for a temporary error, and 1 otherwise."""
    try:
        yield
    except (*VERIFICATION_ERRORS, CommitPointError) as error:
        echo(concat(error, "\n", error._printed_advice()), err=True)
        raise typer.Exit(EXIT_FAILS) from None
    except (RedisError, TimeoutError) as error:
        echo(describe_store_error("Redis", error), err=True)
        raise typer.Exit(Exit.FAILED) from None
    except (OperationalError, ProgrammingError) as error:
        echo(describe_store_error(both("Cơ sở dữ liệu", "the database"), error), err=True)
        raise typer.Exit(Exit.FAILED) from None
    except (ThiduaError, OSError) as error:
        fault = MachineFaultError(error) if isinstance(error, OSError) else error
        echo(concat(fault, "\n", fault._printed_advice()), err=True)
        is_temporary = isinstance(error, RetryError)
        raise typer.Exit(Exit.UNAVAILABLE if is_temporary else Exit.FAILED) from None


async def run_with_log(
    redis_url: str | None, origin: str, run: Callable[[RedisLog], Awaitable[dict[str, Any]]]
) -> dict[str, Any]:
    overrides = {"origin": origin} | ({"redis_url": redis_url} if redis_url else {})
    settings = Settings.model_validate(overrides)
    client = new_client(settings.redis_url.get_secret_value())
    try:
        await wait_for_redis(client, seconds=ANSWER_SECONDS)
        return await run(RedisLog(client, Names(settings.partition)))
    finally:
        await client.aclose()


app.command("judge-version")(exit_on_error()(judge_version))
app.command("correct-clock")(exit_on_error()(correct_clock))
app.command("authority-keys")(exit_on_error()(authority_keys))
app.command("policy")(exit_on_error()(show_policy))
