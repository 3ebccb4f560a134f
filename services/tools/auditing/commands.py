"""
The ``thidua replay``, ``diff``, ``explain``, ``duties``, ``export``, ``minutes`` and ``paper`` commands.

Each command takes an archive as ``thidua verify`` does, and checks it against the trusted keys before reading it.
"""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime
from hashlib import sha256
from pathlib import Path
from typing import Annotated, Any
lazy import asyncio

import typer
lazy from redis.exceptions import RedisError

from services.reporting.projector.fingerprint import fingerprints_of_snapshot, projection_versions
from services.reporting.read_models.log.timeline import find_timeline_entry
from services.tools.auditing import output
from services.tools.auditing.explaining import RESULTS, explain
from services.tools.auditing.exporting import DEFAULT_FORMATS, export
from services.tools.auditing.replaying import (
    changed_rows_between,
    find_read_model,
    published_fingerprints,
    replay_read_models,
    rows_by_primary_key,
)
from services.tools.language import LanguageOption
from thidua.audit.comparing import compare
from thidua.audit.internal_errors import InternalError, naming_internal_errors
from thidua.audit.log_position import BeyondError, position_before, read_moment
from thidua.audit.newer_key import find_newer_key
from thidua.audit.unknown_entries import find_unknown_entry
from thidua.audit.verified_archive import NEWEST, HeldFolder, hold
from thidua.cli.answers import Exit, MachineFaultError
from thidua.cli.archive_source import (
    FingerprintOption,
    PolicyOption,
    ReadTokenOption,
    TrustAnchor,
    open_archive,
)
from thidua.cli.help import command_help
from thidua.cli.progress import progress_bar
from thidua.cli.terminal import chosen_language, echo, preferred_language
from thidua.client.receipt_files import read_receipt_files
from thidua.clock import WallClock
from thidua.contracts.envelope import EnvelopeError, FormError
from thidua.errors import RejectError, ThiduaError
from thidua.language import both, concat
from thidua.tlog.faults import ArchiveFaultError, FileNotServedError
from thidua.tlog.prints import compare as compare_prints
lazy from services.common.installation.redis_connection import open_full_log_reader
lazy from services.tools.auditing.dossiers import write_dossiers
lazy from services.tools.auditing.duties import compute_task_list, format_task_list
lazy from services.tools.auditing.minutes import (
    format_minutes,
    generate_minutes,
    minutes_to_json_dict,
    write_document,
)
lazy from services.tools.auditing.papers import read_details, write_documents
lazy from thidua_server.service.stream_reader import new_client

EXIT_INTERNAL = 1
EXIT_USAGE = 2
EXIT_FAILS = 4
EXIT_UNAVAILABLE = 7
EXIT_NOT_CHECKED = 9
PAGE_SIZE = 1000

_ARCHIVE_HELP = both(
    "Kho lưu: thư mục, tệp ZIP hoặc địa chỉ trang web.",
    "The archive: a folder, a ZIP file, or the address of the site.",
)
Archive = Annotated[str, typer.Argument(help=_ARCHIVE_HELP, show_default=False)]
ArchiveOrNone = Annotated[str | None, typer.Argument(help=_ARCHIVE_HELP)]
At = Annotated[
    str,
    typer.Option(
        help=both(
            "Vị trí, ngày, thời điểm, 'checkpoint', hoặc tệp mã xác nhận đã lưu.",
            "Position, day, time, 'checkpoint', or a saved checkpoint file.",
        )
    ),
]
Json = Annotated[
    bool, typer.Option("--json", help=both("In một đối tượng JSON.", "Print one JSON object."))
]
Redis = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Đọc sổ từ Redis thay cho kho lưu; không kiểm tra gì.",
            "Read the log from Redis instead; nothing is verified.",
        )
    ),
]


class _RedisUnavailableError(ThiduaError):
    """A stand-in for the error of the Redis library, which is loaded only for ``--redis``."""


class _UsageError(RejectError):
    """An invalid combination of command-line options."""


class _UnreadableEventError(ThiduaError):
    """The log has an event that this release cannot read."""

    remedy = both(
        "Lệnh thidua verify cho biết kết luận về sổ.",
        "Run thidua verify for the verdict on the log.",
    )


@contextmanager
def _exit_on_error() -> Iterator[None]:
    """Print an error and exit with its code: 1 internal, 2 usage, 4 verification failed, 7 no answer, 9 could not check."""
    try:
        with naming_internal_errors():
            try:
                yield
            except EnvelopeError, FormError:
                malformed = both("sổ có sự kiện sai dạng", "the log has a malformed event")
                raise _UnreadableEventError(malformed) from None
    except InternalError as error:
        echo(concat(error, "\n", error.printed_advice()), err=True)
        raise typer.Exit(EXIT_INTERNAL) from None
    except ArchiveFaultError as error:
        echo(
            concat(
                both("KHÔNG ĐÚNG", "Verification failed"),
                ": ",
                error,
                "\n",
                error.printed_advice(),
            ),
            err=True,
        )
        raise typer.Exit(EXIT_FAILS) from None
    except FileNotServedError as error:
        echo(concat(error, "\n", error.printed_advice()), err=True)
        raise typer.Exit(EXIT_UNAVAILABLE) from None
    except _RedisUnavailableError as error:
        echo(concat("Redis ", both("không trả lời", "does not answer"), ": ", error), err=True)
        raise typer.Exit(EXIT_UNAVAILABLE) from None
    except RejectError as error:
        echo(error, err=True)
        raise typer.Exit(EXIT_USAGE) from None
    except (ThiduaError, OSError) as error:
        failure = MachineFaultError(error) if isinstance(error, OSError) else error
        echo(
            concat(
                both("CHƯA KIỂM ĐƯỢC", "Could not be checked"),
                ": ",
                failure,
                "\n",
                failure.printed_advice(),
            ),
            err=True,
        )
        raise typer.Exit(EXIT_NOT_CHECKED) from None


@dataclass(frozen=True, slots=True)
class _Access:
    """The options with which every command here trusts an archive and reads it from a site."""

    policy: Path | None
    fingerprint: str | None
    read_token_file: Path | None

    @contextmanager
    def open(self, source: str) -> Iterator[HeldFolder]:
        """Yield the verified archive; a temporary copy lasts until the block ends."""
        trust = TrustAnchor.from_options(self.policy, self.fingerprint)
        with open_archive(str(source), trust, self.read_token_file) as (copy, trusted):
            if newer := find_newer_key(copy, trusted.log):
                echo(newer.format(), err=True)
                raise typer.Exit(EXIT_NOT_CHECKED)
            yield hold(copy, trusted)


def _position(archive: HeldFolder, at: str) -> int:
    """Return the position that *at* refers to, if this release can read the log that far."""
    position = archive.position(at)
    unknown = find_unknown_entry(archive.files)
    if unknown is not None and unknown.position <= position:
        # The read models would skip such an entry, and give wrong figures.
        raise _UnreadableEventError(unknown.caveat.summary)
    return position


def _print_result(document: dict[str, Any], text: str, *, as_json: bool) -> None:
    echo(json.dumps(document, ensure_ascii=False, indent=1) if as_json else text)


@command_help(
    """
    Dựng lại số liệu từ sổ, đến một thời điểm.

    In mã băm của các bảng số liệu. Mã thoát 4: kiểm tra
    không đạt hoặc khác mã băm đã công bố ở vị trí đó; 9: có mã băm không so được và không do bản phát hành
    nào đã biết công bố.
    """,
    examples=[
        "thidua replay copy --fingerprint FINGERPRINT",
        "thidua replay copy --fingerprint FINGERPRINT --at 2020-11-21",
    ],
)
def replay(
    folder: ArchiveOrNone = None,
    policy: PolicyOption = None,
    redis: Redis = None,
    at: At = NEWEST,
    model: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Chỉ in các dòng của một bảng số liệu.", "Print the rows of one read model instead."
            )
        ),
    ] = None,
    as_json: Json = False,
    *,
    fingerprint: FingerprintOption = None,
    read_token_file: ReadTokenOption = None,
) -> None:
    """
    Rebuild the figures from the log, up to a given point.

    Prints the read models' fingerprints. Exits with 4 if
    verification fails or the fingerprints published for that position differ, and with 9 if some cannot be
    compared and were not published by a known release.
    """
    access = _Access(policy, fingerprint, read_token_file)
    with (
        _exit_on_error(),
        _open_log(folder, access, redis, at) as (archive, entries, position),
        progress_bar(both("Phát lại", "replaying"), quiet=as_json) as progress,
    ):
        document: dict[str, Any]
        checkpoint_id = archive.checkpoint.short if archive else None

        def read_page(after: int, limit: int) -> list[tuple[int, bytes]]:
            progress(after, position)
            return archive.pages(after, limit) if archive else entries[after : after + limit]

        with replay_read_models(read_page, position) as read:
            fingerprints = fingerprints_of_snapshot(read)
            published = published_fingerprints(archive, position) if archive else None
            compared = (
                compare_prints(published, fingerprints, projection_versions())
                if published
                else None
            )
            document = {
                "schema_version": 1,
                "position": position,
                "checkpoint": archive.checkpoint.note if archive else None,
                "fingerprints": fingerprints,
                "versions": projection_versions(),
                "published": dict(published.prints) if published else None,
                "published_versions": dict(published.versions) if published else None,
            }
            if model is not None:
                tables = find_read_model(model).tables
                rows = {
                    table.name: list(rows_by_primary_key(read, table).values()) for table in tables
                }
                document = {**document, "model": model, "tables": rows}
                text = output.format_rows(position, checkpoint_id, rows)
            else:
                release = published.release if published else None
                text = output.format_fingerprints(
                    position,
                    checkpoint_id,
                    fingerprints,
                    compared,
                    release,
                    answer_first=chosen_language() is not None,
                )
    _print_result(document, text, as_json=as_json)
    if compared is not None and published is not None:
        if compared.differing:
            raise typer.Exit(EXIT_FAILS)
        if compared.unlike and published.release is None:
            raise typer.Exit(EXIT_NOT_CHECKED)


@command_help(
    """
    So hai bản sao, hoặc hai thời điểm của một sổ.

    Nếu hai bản khác nhau, lệnh thoát với mã 4 và in hai mã xác nhận đã ký làm bằng chứng.
    """
)
def diff(
    folder: Archive,
    policy: PolicyOption = None,
    other: Annotated[
        str | None,
        typer.Argument(
            help=both(
                "Kho lưu thứ hai, ghi như kho thứ nhất.", "The other archive, given like the first."
            )
        ),
    ] = None,
    between: Annotated[
        tuple[str, str] | None,
        typer.Option(
            help=both(
                "Hai vị trí hoặc thời điểm trong cùng một thư mục.",
                "Two positions or times in the same folder.",
            )
        ),
    ] = None,
    as_json: Json = False,
    *,
    fingerprint: FingerprintOption = None,
    read_token_file: ReadTokenOption = None,
) -> None:
    """
    Compare two copies of a log, or one log at two points.

    Exits with 4 if two copies diverge, and prints both signed checkpoints, which together prove it.
    """
    access = _Access(policy, fingerprint, read_token_file)
    with _exit_on_error(), access.open(folder) as archive:
        if (other is None) == (between is None):
            raise _UsageError(
                both(
                    "cần thư mục thứ hai hoặc --between P1 P2", "give a second folder or --between"
                )
            )
        if other is not None:
            with access.open(other) as second_copy:
                document, text, diverged = _compare_copies(archive, second_copy)
        else:
            first, second = sorted(_position(archive, item) for item in between or ())
            row_changes = changed_rows_between(archive.pages, first, second)
            diverged = False
            document = {
                "schema_version": 1,
                "between": [first, second],
                "changes": [
                    {
                        "model": item.model,
                        "table": item.table,
                        "key": list(item.key),
                        "columns": {
                            name: list(pair) for name, pair in item.changed_columns.items()
                        },
                    }
                    for item in row_changes
                ],
            }
            text = output.format_changes(first, second, row_changes)
    _print_result(document, text, as_json=as_json)
    if diverged:
        raise typer.Exit(EXIT_FAILS)


@command_help(
    """
    Giải thích một kết quả từ các sự kiện đã ký.

    Mã thoát 0: chuỗi đầy đủ và mọi số tính lại đều khớp với sổ; 4: không khớp; 5: sổ không có kết quả này;
    9: kết quả phụ thuộc vào điều chưa kiểm được.
    """,
    examples=["thidua explain copy ranking BVHTTDL/BGPB/2020 LCA --fingerprint FINGERPRINT"],
)
def explain_result(
    folder: Archive,
    result: Annotated[
        list[str],
        typer.Argument(
            help=both("Kết quả cần giải thích", "The result to explain") + f": {RESULTS}"
        ),
    ],
    policy: PolicyOption = None,
    at: At = NEWEST,
    as_json: Json = False,
    *,
    fingerprint: FingerprintOption = None,
    read_token_file: ReadTokenOption = None,
    receipts: Annotated[
        list[Path] | None,
        typer.Option(
            help=both(
                "Tệp hoặc thư mục biên nhận, để đối chiếu với kết quả này.",
                "File or folder of receipts, to compare with this result.",
            )
        ),
    ] = None,
    language: LanguageOption = None,
) -> None:
    """
    Explain a result by the signed events it depends on.

    Exits with 0 only if the chain is complete and every recomputed figure equals the recorded one; otherwise
    with 4. Exits with 5 if the log has no such result, and with 9 if the result depends on something that
    could not be checked.
    """
    access = _Access(policy, fingerprint, read_token_file)
    language = language or preferred_language()
    bar = progress_bar(language.choose("Đọc sổ", "reading the log"), quiet=as_json)
    with _exit_on_error(), access.open(folder) as archive, bar:
        position = _position(archive, at)
        chain = explain(archive, result, position, read_receipt_files(receipts or ()))
    document = {**chain.to_json_dict(), "checkpoint": archive.checkpoint.note}
    text = output.format_explanation(chain, archive.checkpoint, language)
    if position < archive.size:
        text = f"{output.describe_earlier_state(position, archive.size, language)}\n{text}"
    _print_result(document, text, as_json=as_json)
    if chain.findings == [chain.not_found]:
        raise typer.Exit(Exit.NOT_FOUND)
    if chain.findings:
        raise typer.Exit(EXIT_FAILS)
    if chain.is_inconclusive:
        raise typer.Exit(EXIT_NOT_CHECKED)


@command_help(
    """
    Liệt kê việc phải làm, thời hạn và việc có thể làm.

    Danh sách của đơn vị được lập theo chính các quy tắc xét, nên sự kiện nào trong đó cũng được ghi nhận nếu
    gửi lúc này. Sổ thử dùng đồng hồ của sổ.
    """
)
def duties(
    source: Annotated[
        str,
        typer.Argument(
            help=both("Mã đơn vị hoặc mã cơ quan chủ trì.", "Code of a unit, or of an authority.")
        ),
    ],
    folder: ArchiveOrNone = None,
    policy: PolicyOption = None,
    redis: Redis = None,
    at: At = NEWEST,
    as_json: Json = False,
    *,
    fingerprint: FingerprintOption = None,
    read_token_file: ReadTokenOption = None,
) -> None:
    """
    List a unit's tasks, deadlines and available actions.

    The list comes from the judges (deciders), so every listed event would be accepted now. A sandbox uses the
    log's own clock.
    """
    access = _Access(policy, fingerprint, read_token_file)
    with _exit_on_error(), _open_log(folder, access, redis, at) as (archive, entries, position):
        moment = None if at == NEWEST or Path(at).is_file() else read_moment(at)
        requested_time = moment if isinstance(moment, datetime) else None
        now = WallClock().now() if at == NEWEST else None
        task_list = compute_task_list(
            archive.entries(0, position) if archive else entries[:position],
            source,
            requested_time,
            now,
        )
    _print_result(
        {**task_list.to_json_dict(), "position": position},
        format_task_list(task_list),
        as_json=as_json,
    )


@command_help(
    """
    Xuất sự kiện và số liệu ra tệp, kèm từ điển.

    Để cộng và vẽ biểu đồ, dùng các bảng trong thư mục current: ranking, reports, votes, signatures, awards và officers. Các bảng
    khác có cả nội dung đã bị thay thế. Nội dung mà cơ quan chủ trì đã ẩn không được xuất.
    """,
    examples=["thidua export copy --fingerprint FINGERPRINT --to out"],
)
def export_folder(
    folder: Archive,
    to: Annotated[
        Path, typer.Option(help=both("Thư mục trống để ghi tệp.", "An empty folder to write to."))
    ],
    policy: PolicyOption = None,
    formats: Annotated[
        str,
        typer.Option(
            "--format",
            help=both(
                "Các định dạng, cách nhau bằng dấu phẩy: jsonl, csv, xlsx, parquet.",
                "Comma-separated list of jsonl, csv, xlsx, parquet.",
            ),
        ),
    ] = ",".join(DEFAULT_FORMATS),
    at: At = NEWEST,
    as_json: Json = False,
    *,
    fingerprint: FingerprintOption = None,
    read_token_file: ReadTokenOption = None,
) -> None:
    """
    Export events and read models, with a data dictionary.

    For sums and charts, use the tables in the folder current: ranking, reports, votes, signatures, awards and officers. The
    other tables also hold what was replaced. Text that the authority has withheld is masked.
    """
    access = _Access(policy, fingerprint, read_token_file)
    with _exit_on_error(), access.open(folder) as archive:
        exported = export(
            archive, _position(archive, at), to, [name.strip() for name in formats.split(",")]
        )
    document = {
        "schema_version": 1,
        "position": exported.position,
        "files": exported.files,
        "empty": exported.empty,
    }
    _print_result(document, output.format_export(exported, to), as_json=as_json)


@command_help("Lập lại biên bản kiểm phiếu từ bản sao kho lưu.")
def minutes(
    folder: Archive,
    cycle: Annotated[
        str,
        typer.Argument(
            help=both("Năm thi đua: BVHTTDL/BGPB/2020.", "The cycle: BVHTTDL/BGPB/2020."),
            show_default=False,
        ),
    ],
    ballot: Annotated[
        str,
        typer.Argument(
            help=both("Cuộc bỏ phiếu: phieu-1.", "The ballot: phieu-1."), show_default=False
        ),
    ],
    policy: PolicyOption = None,
    at: At = NEWEST,
    docx: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Ghi thêm ra một tệp Word mới để hoàn thiện và ký.",
                "Also write them as a Word file to complete and sign; a new file.",
            )
        ),
    ] = None,
    as_json: Json = False,
    *,
    fingerprint: FingerprintOption = None,
    read_token_file: ReadTokenOption = None,
) -> None:
    """Regenerate a ballot's counting minutes from the archive."""
    access = _Access(policy, fingerprint, read_token_file)
    with _exit_on_error(), access.open(folder) as archive:
        generated = generate_minutes(archive, cycle, ballot, _position(archive, at))
        if docx is not None:
            write_document(docx, generated.paper)
    document = {**minutes_to_json_dict(generated.minutes), "checkpoint": archive.checkpoint.note}
    text = format_minutes(generated.minutes)
    if docx is not None:
        digest = sha256(generated.paper).hexdigest()
        document["docx"] = {"file": str(docx), "sha256": digest}
        text += concat("\n", both("Đã ghi", "written"), f"\t{docx}\tSHA-256 {digest}")
    _print_result(document, text, as_json=as_json)


@command_help("Lập các văn bản của năm (Word, Excel) từ bản sao kho lưu.")
def paper(  # noqa: PLR0917 - one parameter for each option
    folder: Archive,
    cycle: Annotated[
        str,
        typer.Argument(
            help=both("Năm thi đua: BVHTTDL/BGPB/2020.", "The cycle: BVHTTDL/BGPB/2020."),
            show_default=False,
        ),
    ],
    into: Annotated[
        Path,
        typer.Option(
            help=both(
                "Thư mục để ghi tệp; không ghi đè tệp nào.",
                "A folder for the files; none is overwritten.",
            )
        ),
    ],
    policy: PolicyOption = None,
    kind: Annotated[
        str | None,
        typer.Argument(
            help=both("Một loại văn bản: giao-uoc, to-trinh.", "One kind: giao-uoc, to-trinh.")
        ),
    ] = None,
    evidence: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Chỉ lập hồ sơ của từng đơn vị được đề nghị, kèm tệp lấy từ thư mục này.",
                "Write each proposed unit's dossier instead, with its files from this folder.",
            )
        ),
    ] = None,
    at: At = NEWEST,
    as_json: Json = False,
    details: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Họ tên, số và ngày văn bản: tệp JSON lưu từ thẻ Văn bản.",
                "Names, numbers and dates: the JSON file saved from the Documents tab.",
            )
        ),
    ] = None,
    *,
    fingerprint: FingerprintOption = None,
    read_token_file: ReadTokenOption = None,
) -> None:
    """Generate the year's documents (Word, Excel) for signing."""
    access = _Access(policy, fingerprint, read_token_file)
    with _exit_on_error(), access.open(folder) as archive:
        if evidence is not None and (kind is not None or not evidence.is_dir()):
            raise _UsageError(
                both(
                    "--evidence cần một thư mục, không kèm loại văn bản",
                    "requires a folder and cannot be combined with a kind",
                    en_alone="--evidence requires a folder and cannot be combined with a kind",
                )
            )
        typed = read_details(details, cycle)
        into.mkdir(parents=True, exist_ok=True)
        position = _position(archive, at)
        document: dict[str, Any] = {"schema_version": 1}
        if evidence is None:
            written = [
                str(path) for path in write_documents(archive, cycle, kind, position, into, typed)
            ]
            text = "\n".join(written)
        else:
            dossiers = write_dossiers(archive, cycle, position, evidence, into, typed)
            written = [str(dossier.path) for dossier in dossiers]
            document["missing"] = {dossier.unit: dossier.missing for dossier in dossiers}
            text = output.format_dossiers(dossiers)
        document["blanks"] = {
            key: blank.label for key, blank in typed.blanks.items() if not typed.typed.get(key)
        }
    _print_result({**document, "files": written}, text, as_json=as_json)


def _compare_copies(first: HeldFolder, second: HeldFolder) -> tuple[dict[str, Any], str, bool]:
    comparison = compare(first, second)
    document: dict[str, Any] = {
        "schema_version": 1,
        "common": comparison.common,
        "parts": comparison.parts,
        "checkpoints": [comparison.first.note, comparison.second.note],
    }
    sentences: list[str] = []
    if comparison.parts:
        for archive in (first, second):
            with replay_read_models(archive.pages, comparison.common + 1) as read:
                sentence = find_timeline_entry(read, position=comparison.common + 1)
            sentences.append(f"{sentence.vi} / {sentence.en}" if sentence else "–")
        document["entries"] = sentences
    return document, output.format_comparison(comparison, sentences), comparison.parts


@contextmanager
def _open_log(
    source: str | None, access: _Access, redis: str | None, at: str
) -> Iterator[tuple[HeldFolder | None, list[tuple[int, bytes]], int]]:
    """
    Open the log from an archive or from Redis.

    Yield the verified folder (``None`` for Redis), the entries read from Redis, and the position that *at*
    refers to.
    """
    if redis is not None:
        try:
            entries = asyncio.run(_read_redis_entries(redis))
        except RedisError as error:
            raise _RedisUnavailableError(str(error)) from None
        yield None, entries, _resolve_position(entries, at)
        return
    if source is None:
        raise _UsageError(
            both(
                "cần kho lưu cùng --fingerprint hoặc --policy; hoặc dùng --redis",
                "give an archive with --fingerprint or --policy, or use --redis",
            )
        )
    with access.open(source) as archive:
        yield archive, [], _position(archive, at)


def _resolve_position(entries: list[tuple[int, bytes]], at: str) -> int:
    if at == NEWEST:
        return len(entries)
    moment = read_moment(at)
    if isinstance(moment, int):
        if moment > len(entries):
            raise BeyondError(moment, len(entries))
        return moment
    return position_before(entries, moment)


async def _read_redis_entries(url: str) -> list[tuple[int, bytes]]:
    try:
        client = new_client(url)
    except ValueError as error:
        raise _UsageError(concat("--redis: ", str(error))) from None
    try:
        log = await open_full_log_reader(client)
        entries: list[tuple[int, bytes]] = []
        while page := await log.read(len(entries), PAGE_SIZE):
            entries += [(entry.position, entry.raw) for entry in page]
        return entries
    finally:
        await client.aclose()
