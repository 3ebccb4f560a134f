"""``thidua replay``, ``diff``, ``explain``, ``duties``, ``export`` and ``minutes``: a folder is held to its policy first."""

from __future__ import annotations

import asyncio
import json
from contextlib import contextmanager
from datetime import datetime
from hashlib import sha256
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer
from redis.exceptions import RedisError

from services.reporting.fingerprint import fingerprints_of, versions
from services.reporting.projections.timeline import happening
from services.tools.auditing import output
from services.tools.auditing.dossiers import write_dossiers
from services.tools.auditing.duties import duties_of, say_duties
from services.tools.auditing.explaining import RESULTS, NoSuchResultError, explain
from services.tools.auditing.exporting import USUAL, export
from services.tools.auditing.minutes import minutes_document, minutes_of, say_minutes, write_paper
from services.tools.auditing.papers import write_papers
from services.tools.auditing.replaying import (
    changes,
    model_named,
    published_prints,
    replayed,
    rows_of,
)
from services.tools.operations.redis_connection import log_from_start
from thidua.audit.comparing import compare
from thidua.audit.log_position import BeyondError, MomentError, position_before, read_moment
from thidua.audit.verified_archive import NEWEST, HeldFolder, hold
from thidua.audit.verifying import policy_in
from thidua.cli.answers import MachineFaultError
from thidua.clock import WallClock
from thidua.errors import RejectError, ThiduaError
from thidua.service.stream_reader import new_client
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.prints import compare as compare_prints

if TYPE_CHECKING:
    from collections.abc import Iterator

EXIT_USAGE = 2
EXIT_FAILS = 4
EXIT_UNAVAILABLE = 7
EXIT_NOT_CHECKED = 9
PAGE = 1000

Folder = Annotated[
    Path, typer.Argument(help="The archive's folder, as copied.", show_default=False)
]
PolicyFile = Annotated[
    Path, typer.Option(help="Policy file got on another way: log key, witnesses, root key.")
]
At = Annotated[
    str,
    typer.Option(help="Position, day, time, 'checkpoint', or the file of a kept checkpoint."),
]
Json = Annotated[bool, typer.Option("--json", help="One JSON object.")]
FolderOrNone = Annotated[Path | None, typer.Argument(help="The archive's folder.")]
PolicyOrNone = Annotated[Path | None, typer.Option(help="Policy file; needed with a folder.")]
Redis = Annotated[
    str | None, typer.Option(help="Read the log from Redis instead: nothing is proven then.")
]


class _UsageError(RejectError):
    """The options given do not go together."""


@contextmanager
def _answered() -> Iterator[None]:
    """Turn what is wrong into one line and its exit code: 2 usage, 4 a proof says no, 7 Redis away, 9 not checked."""
    try:
        yield
    except (MomentError, NoSuchResultError, _UsageError) as error:
        typer.echo(f"{error}", err=True)
        raise typer.Exit(EXIT_USAGE) from None
    except ArchiveFaultError as error:
        typer.echo(f"KHÔNG ĐÚNG / A proof says no: {error}\n{error.diagnostics()}", err=True)
        raise typer.Exit(EXIT_FAILS) from None
    except RedisError as error:
        typer.echo(f"Redis không trả lời / does not answer: {error}", err=True)
        raise typer.Exit(EXIT_UNAVAILABLE) from None
    except (RejectError, ValueError) as error:
        typer.echo(f"{error}", err=True)
        raise typer.Exit(EXIT_USAGE) from None
    except (ThiduaError, OSError) as error:
        fault = MachineFaultError(error) if isinstance(error, OSError) else error
        typer.echo(
            f"CHƯA KIỂM ĐƯỢC / Could not be checked: {fault}\n{fault.diagnostics()}", err=True
        )
        raise typer.Exit(EXIT_NOT_CHECKED) from None


def _held(folder: Path, policy: Path) -> HeldFolder:
    return hold(folder, policy_in(policy, folder))


def _print(document: dict[str, Any], words: str, *, as_json: bool) -> None:
    typer.echo(json.dumps(document, ensure_ascii=False, indent=1) if as_json else words)


def replay(
    folder: FolderOrNone = None,
    policy: PolicyOrNone = None,
    redis: Redis = None,
    at: At = NEWEST,
    model: Annotated[
        str | None, typer.Option(help="Give the rows of one read model instead.")
    ] = None,
    as_json: Json = False,
) -> None:
    """
    Phát lại nhật ký đến một thời điểm. / Replay the log up to a moment: the read models and their fingerprints.

    Exit 4 when a proof says no, or when the figures published for that position are others; 9 when some of them
    cannot be compared and no known release published them so.
    """
    with _answered():
        document: dict[str, Any]
        held, entries, position = _log(folder, policy, redis, at)
        sealed = held.checkpoint.short if held else None

        def pages(after: int, most: int) -> list[tuple[int, bytes]]:
            return held.pages(after, most) if held else entries[after : after + most]

        with replayed(pages, position) as read:
            found = fingerprints_of(read)
            published = published_prints(held, position) if held else None
            compared = compare_prints(published, found, versions()) if published else None
            document = {
                "schema_version": 1,
                "position": position,
                "checkpoint": held.checkpoint.note if held else None,
                "fingerprints": found,
                "versions": versions(),
                "published": dict(published.prints) if published else None,
                "published_versions": dict(published.versions) if published else None,
            }
            if model is not None:
                tables = model_named(model).tables
                rows = {table.name: list(rows_of(read, table).values()) for table in tables}
                document = {**document, "model": model, "tables": rows}
                words = output.say_rows(position, sealed, rows)
            else:
                release = published.release if published else None
                words = output.say_prints(position, sealed, found, compared, release)
    _print(document, words, as_json=as_json)
    if compared is not None and published is not None:
        if compared.differing:
            raise typer.Exit(EXIT_FAILS)
        if compared.unlike and published.release is None:
            raise typer.Exit(EXIT_NOT_CHECKED)


def diff(
    folder: Folder,
    policy: PolicyFile,
    other: Annotated[Path | None, typer.Argument(help="The other copy's folder.")] = None,
    between: Annotated[
        tuple[str, str] | None, typer.Option(help="Two positions or times of the one folder.")
    ] = None,
    as_json: Json = False,
) -> None:
    """
    So hai bản sao, hoặc hai thời điểm của một sổ. / Compare two copies, or two moments of one.

    Exit 4 when two copies part: then both signed checkpoints are printed, which together prove it.
    """
    with _answered():
        held = _held(folder, policy)
        if (other is None) == (between is None):
            raise _UsageError(
                "cần thư mục thứ hai hoặc --between P1 P2 / a second folder or --between"
            )
        if other is not None:
            document, words, parts = _compared(held, _held(other, policy))
        else:
            first, second = sorted(held.position(one) for one in between or ())
            found = changes(held.pages, first, second)
            parts = False
            document = {
                "schema_version": 1,
                "between": [first, second],
                "changes": [
                    {
                        "model": one.model,
                        "table": one.table,
                        "key": list(one.key),
                        "columns": {name: list(pair) for name, pair in one.columns.items()},
                    }
                    for one in found
                ],
            }
            words = output.say_changes(first, second, found)
    _print(document, words, as_json=as_json)
    if parts:
        raise typer.Exit(EXIT_FAILS)


def explain_result(
    folder: Folder,
    result: Annotated[list[str], typer.Argument(help=RESULTS)],
    policy: PolicyFile,
    at: At = NEWEST,
    as_json: Json = False,
) -> None:
    """
    Giải thích một kết quả từ các sự kiện đã ký. / Explain a result by the signed events it follows from.

    Exit 0 only when the chain is complete and every figure worked out again is the recorded one; 4 otherwise.
    """
    with _answered():
        held = _held(folder, policy)
        chain = explain(held, result, held.position(at))
    document = {**chain.document(), "checkpoint": held.checkpoint.note}
    _print(document, output.say_chain(chain, held.checkpoint), as_json=as_json)
    if chain.findings:
        raise typer.Exit(EXIT_FAILS)


def duties(
    source: Annotated[str, typer.Argument(help="Code of a unit, or of an authority.")],
    folder: FolderOrNone = None,
    policy: PolicyOrNone = None,
    redis: Redis = None,
    at: At = NEWEST,
    as_json: Json = False,
) -> None:
    """
    Việc phải làm, đến khi nào, và việc có thể làm của một đơn vị. / What a unit owes, until when, and may say.

    The judges themselves are asked: what is listed would be recorded now. In a sandbox it is the log's own time.
    """
    with _answered():
        held, entries, position = _log(folder, policy, redis, at)
        moment = None if at == NEWEST or Path(at).is_file() else read_moment(at)
        asked = moment if isinstance(moment, datetime) else None
        now = WallClock().now() if at == NEWEST else None
        told = duties_of(
            held.entries(0, position) if held else entries[:position], source, asked, now
        )
    _print({**told.document(), "position": position}, say_duties(told), as_json=as_json)


def export_folder(
    folder: Folder,
    policy: PolicyFile,
    to: Annotated[Path, typer.Option(help="An empty folder to write to.")],
    formats: Annotated[
        str, typer.Option("--format", help="Of jsonl, csv, xlsx, parquet, by commas.")
    ] = ",".join(USUAL),
    at: At = NEWEST,
    as_json: Json = False,
) -> None:
    """Xuất sự kiện và số liệu ra tệp, kèm từ điển. / Write events and figures to files, with a dictionary."""
    with _answered():
        held = _held(folder, policy)
        done = export(held, held.position(at), to, [one.strip() for one in formats.split(",")])
    document = {
        "schema_version": 1,
        "position": done.position,
        "files": done.files,
        "empty": done.empty,
    }
    _print(document, output.say_export(done, to), as_json=as_json)


def minutes(
    folder: Folder,
    cycle: Annotated[str, typer.Argument(help="The cycle: BVHTTDL/BGPB/2020.", show_default=False)],
    ballot: Annotated[str, typer.Argument(help="The ballot: phieu-1.", show_default=False)],
    policy: PolicyFile,
    at: At = NEWEST,
    docx: Annotated[
        Path | None,
        typer.Option(help="Also write them as a Word file to complete and sign; a new file."),
    ] = None,
    as_json: Json = False,
) -> None:
    """Lập lại biên bản kiểm phiếu từ bản sao kho lưu. / Make the counting minutes anew, to hold a printed paper to."""
    with _answered():
        held = _held(folder, policy)
        made = minutes_of(held, cycle, ballot, held.position(at))
        if docx is not None:
            write_paper(docx, made.paper)
    document = {**minutes_document(made.minutes), "checkpoint": held.checkpoint.note}
    words = say_minutes(made.minutes)
    if docx is not None:
        print_of = sha256(made.paper).hexdigest()
        document["docx"] = {"file": str(docx), "sha256": print_of}
        words += f"\nĐã ghi / written\t{docx}\tSHA-256 {print_of}"
    _print(document, words, as_json=as_json)


def paper(
    folder: Folder,
    cycle: Annotated[str, typer.Argument(help="The cycle: BVHTTDL/BGPB/2020.", show_default=False)],
    policy: PolicyFile,
    into: Annotated[Path, typer.Option(help="A folder for the files; none is overwritten.")],
    kind: Annotated[str | None, typer.Argument(help="One kind: giao-uoc, to-trinh.")] = None,
    evidence: Annotated[
        Path | None,
        typer.Option(
            help="Write each proposed unit's dossier instead, with its files from this folder."
        ),
    ] = None,
    at: At = NEWEST,
    as_json: Json = False,
) -> None:
    """Lập các văn bản của năm (Word, Excel) từ bản sao kho lưu. / Write the year's papers to complete and sign; lists also for Excel."""
    with _answered():
        if evidence is not None and (kind is not None or not evidence.is_dir()):
            raise _UsageError(
                "--evidence cần một thư mục, không kèm loại văn bản / takes a folder, and no kind"
            )
        held = _held(folder, policy)
        into.mkdir(parents=True, exist_ok=True)
        position = held.position(at)
        document: dict[str, Any] = {"schema_version": 1}
        if evidence is None:
            written = [str(each) for each in write_papers(held, cycle, kind, position, into)]
            words = "\n".join(written)
        else:
            made = write_dossiers(held, cycle, position, evidence, into)
            written = [str(one.path) for one in made]
            document["missing"] = {one.unit: one.missing for one in made}
            words = output.say_dossiers(made)
    _print({**document, "files": written}, words, as_json=as_json)


def _compared(first: HeldFolder, second: HeldFolder) -> tuple[dict[str, Any], str, bool]:
    found = compare(first, second)
    document: dict[str, Any] = {
        "schema_version": 1,
        "common": found.common,
        "parts": found.parts,
        "checkpoints": [found.first.note, found.second.note],
    }
    sentences: list[str] = []
    if found.parts:
        for held in (first, second):
            with replayed(held.pages, found.common + 1) as read:
                told = happening(read, position=found.common + 1)
            sentences.append(f"{told.vi} / {told.en}" if told else "–")
        document["entries"] = sentences
    return document, output.say_compared(found, sentences), found.parts


def _log(
    folder: Path | None, policy: Path | None, redis: str | None, at: str
) -> tuple[HeldFolder | None, list[tuple[int, bytes]], int]:
    """A held folder, or else the entries that Redis has; and the position that *at* means in it."""
    if redis is not None:
        entries = asyncio.run(_entries(redis))
        return None, entries, _position_in(entries, at)
    if folder is None or policy is None:
        raise _UsageError("cần FOLDER và --policy, hoặc --redis / FOLDER and --policy, or --redis")
    held = _held(folder, policy)
    return held, [], held.position(at)


def _position_in(entries: list[tuple[int, bytes]], at: str) -> int:
    if at == NEWEST:
        return len(entries)
    moment = read_moment(at)
    if isinstance(moment, int):
        if moment > len(entries):
            raise BeyondError(moment, len(entries))
        return moment
    return position_before(entries, moment)


async def _entries(url: str) -> list[tuple[int, bytes]]:
    client = new_client(url)
    try:
        log = await log_from_start(client)
        entries: list[tuple[int, bytes]] = []
        while page := await log.read(len(entries), PAGE):
            entries += [(entry.position, entry.raw) for entry in page]
        return entries
    finally:
        await client.aclose()
