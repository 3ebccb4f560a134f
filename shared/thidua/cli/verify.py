"""``thidua verify``: verification of an archive against independently obtained keys."""

from __future__ import annotations

import json
from dataclasses import dataclass
from importlib.metadata import entry_points
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer
from rich.console import Console
from rich.progress import BarColumn, Progress, TextColumn, TimeRemainingColumn

from thidua._language import both
from thidua.audit._file_review import hash_files
from thidua.audit._honours import read_workbook
from thidua.audit._review import PublisherEvidence
from thidua.audit.checks import CHECKS, Verdict
from thidua.audit.disclosed import RowFound, bring
from thidua.audit.verifying import Task, Verified, verify
from thidua.cli import _archive_source
from thidua.cli._archive_source import (
    FingerprintOption,
    PolicyOption,
    ReadTokenOption,
    TrustAnchor,
    exit_on_archive_error,
    open_archive,
)
from thidua.cli._help import command_help
from thidua.client._receipt_files import read_receipt_files

if TYPE_CHECKING:
    from contextlib import AbstractContextManager
    from importlib.metadata import EntryPoint

    from thidua.audit.workers import Rebuild

EXIT_FAILS = _archive_source.EXIT_FAILS
EXIT_NOT_CHECKED = _archive_source.EXIT_NOT_CHECKED

VERDICT_LABELS = {
    Verdict.HOLDS: "✓ đúng / passed",
    Verdict.FAILS: "✗ SAI / FAILED",
    Verdict.NOTHING: "– không có gì / nothing to check",
    Verdict.NOT_CHECKED: "? CHƯA KIỂM / NOT CHECKED",
}
SIGNS = VERDICT_LABELS  # the name in 0.2.0

_MAX_LISTED_RECORDS = 1000


@command_help(
    """
    Kiểm tra một bản sao của sổ.

    Lấy mã nhận dạng sổ (FINGERPRINT) từ biên bản lập sổ, không lấy từ trang web. Mã thoát 0: mọi phép kiểm đã
    chạy và đều đạt; 4: có phép kiểm không đạt; 9: có điều chưa kiểm được.
    """,
    examples=[
        "thidua archive copy https://thidua.example.vn copy --fingerprint FINGERPRINT",
        "thidua verify copy --fingerprint FINGERPRINT",
    ],
)
def verify_folder(
    folder: Annotated[
        str,
        typer.Argument(
            metavar="ARCHIVE",
            help=both(
                "Kho lưu: thư mục, tệp ZIP hoặc địa chỉ trang web.",
                "The archive: a folder, a ZIP file, or the address of the site.",
            ),
            show_default=False,
        ),
    ],
    policy: PolicyOption = None,
    as_json: Annotated[
        bool,
        typer.Option("--json", help=both("In báo cáo dạng JSON.", "Print the report as JSON.")),
    ] = False,
    signatures: Annotated[
        bool,
        typer.Option(
            help=both(
                "Kiểm tra chữ ký của sự kiện. Nếu bỏ qua, mã thoát không bao giờ là 0.",
                "Verify event signatures. If skipped, the exit code is never 0.",
            )
        ),
    ] = True,
    jobs: Annotated[
        int,
        typer.Option(
            min=0,
            help=both(
                "Số tiến trình; 0 là mỗi lõi một tiến trình.",
                "Number of processes; 0 = one per core.",
            ),
        ),
    ] = 0,
    resume: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp ghi các chữ ký đã kiểm, để chạy tiếp lần sau.",
                "File that records verified signatures, to resume a run.",
            )
        ),
    ] = None,
    disclosure: Annotated[
        list[Path] | None,
        typer.Option(
            help=both(
                "Bản cung cấp dữ liệu cá nhân đã ký, để đối chiếu với cam kết.",
                "Signed disclosure of personal data to check against its commitments.",
            )
        ),
    ] = None,
    *,
    fingerprint: FingerprintOption = None,
    read_token_file: ReadTokenOption = None,
    receipts: Annotated[
        list[Path] | None,
        typer.Option(
            help=both(
                "Tệp biên nhận do bên gửi giữ, để đối chiếu với sổ (V18).",
                "File of receipts that a publisher kept, to compare with the log (V18).",
            )
        ),
    ] = None,
    file: Annotated[
        list[Path] | None,
        typer.Option(
            help=both(
                "Tài liệu hoặc thư mục tài liệu mà sổ phải dẫn đến (V17).",
                "Document, or folder of documents, that the log should cite (V17).",
            )
        ),
    ] = None,
    honours: Annotated[
        list[Path] | None,
        typer.Option(
            help=both(
                "Bảng tính danh hiệu cá nhân của một cơ quan, để đối chiếu với sổ (V19).",
                "An office's workbook of staff titles, to compare with the log (V19).",
            )
        ),
    ] = None,
    strict: Annotated[
        bool,
        typer.Option(
            "--strict",
            help=both("Thoát với mã 4 nếu có cảnh báo.", "Exit 4 if there is any warning."),
        ),
    ] = False,
) -> None:
    """
    Verify a copy of the log.

    Take the key fingerprint from the paper record that was made when the log was set up, not from the site.
    Exit 0 only if every check ran and passed; 4 if a check failed; 9 if something could not be checked.
    """
    trust = TrustAnchor.from_options(policy, fingerprint)
    source = open_archive(str(folder), trust, read_token_file)
    with exit_on_archive_error(), source as (archive, trust_policy):
        task = Task(
            archive,
            trust_policy,
            judges=tuple(point.load() for point in entry_points(group="thidua.judges")),
            rebuilding=_find_read_model_rebuilder(),
            signatures=signatures,
            jobs=jobs,
            resume=resume,
            disclosures=tuple(map(bring, disclosure or ())),
            evidence=PublisherEvidence(read_receipt_files(receipts or ()), hash_files(file or ())),
            honours=[sheet for path in honours or () for sheet in read_workbook(path)],
        )
        verified = _verify_with_progress(task, quiet=as_json)
    if as_json:
        typer.echo(json.dumps(verified.document(), ensure_ascii=False, indent=1))
    else:
        typer.echo(report(verified))
    if not verified.holds:
        raise typer.Exit(EXIT_FAILS if verified.fails else EXIT_NOT_CHECKED)
    if strict and verified.caveats:
        typer.echo("KHÔNG ĐẠT --strict: có cảnh báo. / --strict fails on the warnings.", err=True)
        raise typer.Exit(EXIT_FAILS)


def report(found: Verified) -> str:
    """Format a verification report as text, Vietnamese first."""
    lines = [
        f"Sổ / log        {found.origin}",
        f"Số mục / entries {found.size}",
        f"Gốc / root      {found.root or '–'}",
        "",
    ]
    for result in found.results:
        check = CHECKS[result.check]
        number = f" ({result.count})" if result.count is not None else ""
        lines.append(
            f"{result.check} {VERDICT_LABELS[result.verdict]}{number} · {check.title_vi} / {check.title_en}"
        )
        if result.vi:
            location = (
                f"vị trí / position {result.position}: " if result.position is not None else ""
            )
            detail = result.vi if result.vi == result.en else f"{result.vi} / {result.en}"
            lines.append(f"      {location}{detail}")
    lines += [_format_disclosed_row(result) for result in found.disclosed]
    if versions := [name for name in found.counts if name.startswith("judge-")]:
        detail = ", ".join(
            f"{name.removeprefix('judge-')}: {found.counts[name]}" for name in versions
        )
        lines.append(f"Số mục xét theo từng phiên bản / entries by judge version  {detail}")
    if schema_refusals := found.counts.get("said"):
        lines.append(
            f"Sai dạng, không xét lại được / refused by schema validation, not replayed: {schema_refusals}"
        )
    lines += _format_records(found)
    if found.caveats:
        lines += ["", "Cần xem xét / for your attention:"]
        lines += [caveat.format() for caveat in found.caveats]
    return "\n".join([*lines, "", _format_conclusion(found)])


def _format_records(found: Verified) -> list[str]:
    """Return the report lines that explain what the log does and does not prove about events entered on a unit's behalf."""
    if not (records := found.counts.get("records")):
        return []
    lines = [f"Nhập thay đơn vị / recorded on a unit's behalf: {records}"]
    if found.counts["recorder-keys"] == 1 and not found.counts["signed-by-units"]:
        lines.append(
            "      Một khóa đã nhập mọi việc của các đơn vị; không đơn vị nào tự ký. / "
            "One key recorded everything that the units did; no unit signed anything itself."
        )
    lines.append(
        "      Sổ chứng minh bên nhập đã nhập gì, không chứng minh đơn vị đã gửi nội dung đó vào ngày được khai. / "
        "The log proves what the recorder entered, not that the units sent it on the stated dates."
    )
    lines.append(
        "      mục, năm, đơn vị, sự kiện, bên nhập, ngày khai, văn bản gốc / "
        "entry, year, unit, event, recorder, stated date, source document:"
    )
    lines += [
        f"      {one.position} {one.subject} {one.unit} {one.type} {one.recorder} {one.stated} {one.document!r}"
        for one in found.on_behalf[:_MAX_LISTED_RECORDS]
    ]
    if (rest := len(found.on_behalf) - _MAX_LISTED_RECORDS) > 0:
        lines.append(f"      Còn {rest} mục, xem bằng --json. / {rest} more are listed by --json.")
    return lines


def _format_disclosed_row(row: RowFound) -> str:
    line = f"      {row.ref} {row.unit} {row.field}: mở cam kết ở mục / opens entry {row.position}"
    erased = f"đã xóa theo mục / erased by entry {row.erased}"
    return line if row.erased is None else f"{line}; {erased}"


def _format_success(verified: Verified) -> str:
    """Return the conclusion for a log that passed, with what the checks could not establish."""
    vi, en = (
        f"ĐÚNG: {verified.size} mục, các phép kiểm đã chạy đều đạt",
        "Every check that had input passed",
    )
    if warnings := sum(caveat.count for caveat in verified.caveats):
        vi += f"; {warnings} cảnh báo ở trên dựa vào lời bên vận hành"
        en += f"; warnings above that rest on the operator's word: {warnings}"
    if schema_refusals := verified.counts.get("said"):
        vi += f"; {schema_refusals} mục sai dạng không xét lại được từ kho lưu"
        en += f"; schema refusals that the archive alone cannot prove: {schema_refusals}"
    return f"{vi}. / {en}."


def _format_conclusion(verified: Verified) -> str:
    if verified.fails:
        failure = next(result for result in verified.results if result.verdict is Verdict.FAILS)
        location = f", vị trí / position {failure.position}" if failure.position is not None else ""
        return f"KHÔNG ĐÚNG: {failure.check}{location}. / Verification failed: {failure.check}."
    if verified.holds:
        return _format_success(verified)
    return "CHƯA KIỂM HẾT, chưa thể kết luận. / Not everything could be checked: no conclusion."


@dataclass(frozen=True, slots=True)
class _LazyRebuilder:
    """A lazy loader for the application's read-model rebuilder, so that only the worker process imports it."""

    point: EntryPoint

    def __call__(self) -> AbstractContextManager[Rebuild]:
        rebuilding: AbstractContextManager[Rebuild] = self.point.load()()
        return rebuilding


def _find_read_model_rebuilder() -> _LazyRebuilder | None:
    points = [*entry_points(group="thidua.rebuild")]
    return _LazyRebuilder(points[0]) if points else None


def _verify_with_progress(task: Task, *, quiet: bool) -> Verified:
    console = Console(stderr=True)
    if quiet or not console.is_terminal:
        return verify(task)
    label = TextColumn("Kiểm tra / verifying {task.completed:.0f}/{task.total:.0f}")
    columns = (label, BarColumn(), TimeRemainingColumn())
    # Draw from this thread only: verify() forks its workers only if no other thread is running.
    with Progress(*columns, console=console, auto_refresh=False) as bar:
        row = bar.add_task("verify", total=1)

        def show(done: int, total: int) -> None:
            bar.update(row, completed=done, total=total, refresh=True)

        return verify(task, show)
