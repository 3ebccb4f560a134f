"""``thidua excel template|check|import|export``: commands for departments that work with Excel workbooks."""

import json
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from itertools import product
from pathlib import Path
from typing import Annotated, Any

import typer
from pydantic import ValidationError

from thidua.cli.answers import Exit, KeyFile, Kid, Origin, OutboxFolder, Source, Url, identity
from thidua.cli.help import command_help
from thidua.cli.terminal import echo, localised
from thidua.client.neutral_names import with_neutral_names
from thidua.client.validation import faults_in
from thidua.errors import RejectError
from thidua.excel.cited_files import CitedFiles, check_named_files
from thidua.excel.evidence import beside
from thidua.excel.faults import ExcelMissingError
from thidua.excel.importing import UNSENT, OutboxSending, Sent, require_one_version_each, send_all
from thidua.excel.rules import Kind, Named, RawEvent, Rules, gather, read_events
from thidua.given_files import read_file
from thidua.language import both, concat
lazy from thidua.excel.checking import Report, check  # part of thidua[excel]
lazy from thidua.excel.exporting import exported  # part of thidua[excel]
lazy from thidua.excel.marking import marked as mark  # part of thidua[excel]
lazy from thidua.excel.template import template  # part of thidua[excel]
lazy from thidua.excel.workbook_rules import RulesOf

MAX_FILE_BYTES = 64_000_000

app = typer.Typer(
    help=both(
        "Biểu mẫu Excel: lấy mẫu, kiểm tra, nộp, xuất.",
        "Create, check, import and export Excel forms.",
    ),
    no_args_is_help=True,
)

KindArgument = Annotated[
    Kind,
    typer.Argument(
        help=both(
            "dang-ky: đăng ký; bao-cao: số liệu báo cáo; tu-cham: tự chấm; chi-tieu: chỉ tiêu giao ước; ket-qua: kết quả.",
            "dang-ky: registration; bao-cao: report figures; tu-cham: self-score; chi-tieu: targets; ket-qua: results.",
        )
    ),
]
OutputFile = Annotated[
    Path,
    typer.Argument(
        help=both(
            "Tệp .xlsx mới; không ghi đè tệp đã có.",
            "New .xlsx file; an existing one is never overwritten.",
        )
    ),
]
EventFiles = Annotated[
    list[Path],
    typer.Option(
        "--from",
        help=both(
            "Tệp sự kiện của năm (JSON, JWS, JSONL).",
            "Files with events of the year (JSON, JWS, JSONL).",
        ),
    ),
]
Cycle = Annotated[
    str | None,
    typer.Option(help=both("Năm thi đua: BVHTTDL/BGPB/2021.", "The cycle: BVHTTDL/BGPB/2021.")),
]
Units = Annotated[
    list[str] | None, typer.Option("--unit", help=both("Chỉ các đơn vị này.", "Only these units."))
]
Workbook = Annotated[
    Path,
    typer.Argument(
        help=both(
            "Tệp đã điền: .xlsx, .xls, .ods, .csv.",
            "The filled workbook: .xlsx, .xls, .ods or .csv.",
        )
    ),
]
RuleFiles = Annotated[
    list[Path] | None,
    typer.Option(
        "--from",
        help=both("Tệp sự kiện của năm, cần cho tệp .csv.", "Events of the year, for a .csv."),
    ),
]
AsJson = Annotated[
    bool, typer.Option("--json", help=both("In kết quả dạng JSON.", "Print the result as JSON."))
]


class FileError(RejectError):
    """A file cannot be read or written."""

    remedy = both("Kiểm tra đường dẫn và quyền đọc, ghi.", "Check the path and its permissions.")

    def __init__(self, path: Path, error: OSError) -> None:
        super().__init__(f"{path}: {error.strerror or error}")


class NotOverwrittenError(RejectError):
    """Writing a file would destroy one that the user still needs."""

    remedy = both("Hãy chọn tên tệp khác.", "Choose another file name.")

    def __init__(self, path: Path) -> None:
        super().__init__(
            concat(f"{path}: ", both("đã có, không ghi đè", "exists and is not overwritten"))
        )


@contextmanager
def _report_missing_excel_extra() -> Iterator[None]:
    try:
        yield
    except ModuleNotFoundError as error:
        raise ExcelMissingError(str(error.name)) from None


def _read_file(path: Path) -> bytes:
    try:
        return read_file(path, MAX_FILE_BYTES)
    except OSError as error:
        raise FileError(path, error) from None


def _write_file(path: Path, content: bytes, *, overwrite: bool = False) -> None:
    try:
        with path.open("wb" if overwrite else "xb") as file:
            file.write(content)
    except FileExistsError:
        raise NotOverwrittenError(path) from None
    except OSError as error:
        raise FileError(path, error) from None
    echo(f"→ {path}", err=True)


def _refuse_to_overwrite(inputs: list[Path], outputs: list[Path | None]) -> None:
    for output, given in product(filter(None, outputs), inputs):
        # A missing file is no input; reading or writing reports any other fault.
        with suppress(OSError):
            if output.samefile(given):
                raise NotOverwrittenError(output)


def _read_sources(sources: list[Path]) -> list[RawEvent]:
    """Read the files of ``--from``, and name each event of a known type that is invalid, because a form leaves it out."""
    events = []
    for path in sources:
        for event in read_events(path):
            events.append(event)
            try:
                event.parse()
            except ValidationError as error:
                fault = faults_in(error)[0]
                line = event.attributes.line
                message = both(
                    f"{path}, dòng {line}: đã bỏ qua {event.type} ({fault.path}: {fault.vi}). Hãy sửa rồi chạy lại.",
                    f"{path}, line {line}: {event.type} was left out ({fault.path}: {fault.en}). Correct it and run this again.",
                )
                echo(message, err=True)
    return events


def _gather_rules(
    kind: Kind, events: list[RawEvent], cycle: str | None, units: list[str] | None
) -> Rules:
    rules = gather(kind, events, cycle)
    if not units:
        return rules
    names = {unit.code: unit for unit in rules.units}
    chosen = tuple(names.get(code, Named(code=code, name=code)) for code in units)
    return rules.model_copy(update={"units": chosen})


@app.command("template")
@command_help(
    "Tạo tệp mẫu từ quy chế của năm.",
    examples=[
        "thidua excel template tu-cham tu-cham-LCA.xlsx --from nam-2020.jsonl --cycle BVHTTDL/BGPB/2020 --unit LCA"
    ],
)
def make_template(
    kind: KindArgument,
    out: OutputFile,
    sources: EventFiles,
    cycle: Cycle = None,
    unit: Units = None,
) -> None:
    """Create a blank workbook from the cycle's rules."""
    events = _read_sources(sources)
    with _report_missing_excel_extra():
        book = template(_gather_rules(kind, events, cycle, unit))
    _write_file(out, book)


@app.command("check")
@command_help(
    "Kiểm tra, nêu mọi lỗi theo trang, dòng, cột.",
    examples=["thidua excel check tu-cham-LCA.xlsx --marked tu-cham-LCA-loi.xlsx"],
)
def check_workbook(
    file: Workbook,
    marked: Annotated[
        Path | None,
        typer.Option(help=both("Tệp trả lại, thêm cột “Lỗi”.", "Copy with an error column.")),
    ] = None,
    events: Annotated[
        Path | None,
        typer.Option(
            help=both("Tệp sự kiện chưa ký (JSON).", "File for the unsigned events (JSON).")
        ),
    ] = None,
    sources: RuleFiles = None,
    cycle: Cycle = None,
    as_json: AsJson = False,
) -> None:
    """Check a workbook and list every error; send nothing."""
    _refuse_to_overwrite([file, *(sources or ())], [marked, events])
    report = _check_file(file, _make_rules_lookup(sources, cycle))
    if marked is not None:
        with _report_missing_excel_extra():
            book = mark(report)
        if book is not None:
            _write_file(marked, book, overwrite=True)
        else:
            echo(
                both(
                    f"Không ghi {marked}: chỉ tệp .xlsx đọc được mới thêm được cột “Lỗi”.",
                    "Not written: the column “Lỗi” can only be added to a readable .xlsx.",
                ),
                err=True,
            )
    if events is not None and not report.faults:
        _write_file(events, unsigned(with_neutral_names(report.events())), overwrite=True)
    _print_report(report, as_json=as_json)
    if report.faults:
        raise typer.Exit(Exit.REFUSED)


def unsigned(events: list[dict[str, Any]]) -> bytes:
    """Serialise unsigned events as JSON: a single event as ``thidua event send`` accepts it, several as an array."""
    document = events[0] if len(events) == 1 else events
    return json.dumps(document, ensure_ascii=False, indent=1).encode()


@app.command("import")
@command_help(
    """
    Kiểm tra rồi ký và nộp; còn một lỗi thì không nộp gì.

    Dòng giống nội dung đang có hiệu lực được bỏ qua, nên chạy lại lệnh không ghi trùng; dòng đã sửa được nộp
    thành bản đính chính. Các tệp minh chứng được tải lên trước sự kiện nêu chúng.
    """,
    examples=["thidua excel import ket-qua.xlsx"],
)
def import_workbook(
    file: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Tệp .xlsx, .xls, .ods, .csv, hoặc tệp sự kiện .json đã kiểm tra.",
                "A workbook (.xlsx, .xls, .ods, .csv), or a checked .json file of events.",
            )
        ),
    ],
    *,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    url: Url = None,
    outbox: OutboxFolder = None,
    first: Annotated[
        int,
        typer.Option(
            "--from-event", min=1, help=both("Nộp tiếp từ sự kiện thứ n.", "Resume at event n.")
        ),
    ] = 1,
    sources: RuleFiles = None,
    cycle: Cycle = None,
    dry_run: Annotated[bool, typer.Option(help=both("Chỉ kiểm tra.", "Check only."))] = False,
    as_json: AsJson = False,
) -> None:
    """
    Check, sign and send; any error stops all of it.

    Rows that equal what is in force are skipped, so running the command again records nothing twice. Changed rows
    are sent as corrections. Evidence files are uploaded before the event that cites them.
    """
    settings = identity(
        key_file=key_file, kid=kid, source=source, origin=origin, url=url, outbox=outbox
    )
    files: dict[str, Path] = {}
    events, report = _load_events(
        file, settings.values.get("source", ""), _make_rules_lookup(sources, cycle), files
    )
    if report is not None and not report.faults:
        check_named_files(settings, files.values())
    if report is not None and (report.faults or dry_run):
        _print_report(report, as_json=as_json)
        raise typer.Exit(Exit.REFUSED if report.faults else 0)
    if dry_run:
        echo(concat(f"{len(events)} ", both("sự kiện", "events")), err=True)
        return

    results: list[Sent] = []

    def print_result(number: int, sent: Sent) -> None:
        results.append(sent)
        if not as_json:
            rows = _format_rows(report, first - 1 + number)
            echo(f"{first + number}\t{rows}\t{sent.outcome}\t{sent.position}\t{sent.hash}")

    if report is not None and not as_json:
        _print_parsed_rows(report)
        if sys.stdin.isatty() and sys.stdout.isatty() and sys.stderr.isatty():
            # A signed event is public permanently, so the user reviews it first.
            typer.confirm(localised(both("Ký và nộp?", "Sign and send?")), abort=True, err=True)
    client = settings.client()
    cited = CitedFiles(settings, file.absolute().parent, files, _print_upload)
    with closing(client.door):
        try:
            send_all(events[first - 1 :], OutboxSending(client, cited.store), print_result)
        finally:
            # Also if a file is refused, because the events before it are in the log.
            _print_summary_and_exit(results, len(events) - first + 1, first, as_json=as_json)


def _print_upload(path: Path) -> None:
    echo(concat(both("Đang tải lên", "uploading"), f": {path.name}"), err=True)


@app.command("export")
@command_help(
    "Xuất sự kiện đã ghi ra biểu mẫu để xem, sửa, nộp lại.",
    examples=[
        "thidua excel export tu-cham da-nop.xlsx --from nam-2020.jsonl --cycle BVHTTDL/BGPB/2020"
    ],
)
def export_workbook(
    kind: KindArgument,
    out: OutputFile,
    sources: EventFiles,
    cycle: Cycle = None,
    unit: Units = None,
) -> None:
    """Export recorded events to a workbook for editing."""
    events = _read_sources(sources)
    rules = _gather_rules(kind, events, cycle, unit)
    wanted = set(unit or ())
    selected = [
        candidate
        for candidate in events
        if not wanted or candidate.data.get("unit") in {None, *wanted}
    ]
    with _report_missing_excel_extra():
        book = exported(rules, selected)
    _write_file(out, book)


def _make_rules_lookup(sources: list[Path] | None, cycle: str | None) -> RulesOf | None:
    """Return a function that looks up a cycle's rules in the given event files, for workbooks that do not contain them."""
    if not sources:
        return None
    events = _read_sources(sources)
    return lambda kind, named_cycle: gather(kind, events, cycle or named_cycle)


def _check_file(
    file: Path,
    find_rules: RulesOf | None,
    unit: str | None = None,
    files: dict[str, Path] | None = None,
) -> Report:
    with _report_missing_excel_extra():
        return check(_read_file(file), unit=unit, files=beside(file, files), known=find_rules)


def _load_events(
    file: Path, source: str, find_rules: RulesOf | None, files: dict[str, Path]
) -> tuple[list[RawEvent], Report | None]:
    if file.suffix.lower() in {".json", ".jsonl"}:
        events = read_events(file)
        require_one_version_each(events)
        return events, None
    unit = source.removeprefix("/units/") if source.startswith("/units/") else None
    report = _check_file(file, find_rules, unit, files)
    return [draft.told for draft in report.drafts], report


def _format_rows(report: Report | None, number: int) -> str:
    if report is None:
        return "-"
    return ",".join(map(str, report.drafts[number].rows))


def _print_report(report: Report, *, as_json: bool) -> None:
    if as_json:
        typer.echo(json.dumps(report.document(), ensure_ascii=False, indent=1))
        return
    for fault in report.faults:
        echo(fault.text())
    if report.faults:
        echo(
            both(
                f"{len(report.faults)} lỗi; chưa có gì được nộp.",
                f"{len(report.faults)} errors; nothing was sent.",
            ),
            err=True,
        )
    else:
        _print_parsed_rows(report)
        echo(
            both(
                f"Đạt: {len(report.drafts)} sự kiện, {report.skipped} dòng chưa điền được bỏ qua.",
                f"Good: {len(report.drafts)} events, {report.skipped} rows not filled in.",
            ),
            err=True,
        )


def _print_parsed_rows(report: Report) -> None:
    """Print the values read from each row, for the user to review before signing."""
    for draft in report.drafts:
        for row, cells in zip(draft.rows, draft.said, strict=True):
            summary = "; ".join(f"{heading}: {value}" for heading, value in cells)
            echo(f"{draft.sheet}, dòng {row}: {summary}", err=True)
    for ignored in report.unread:
        echo(
            both(
                f"Không đọc {ignored}: không có trong mẫu.",
                "Not read: not part of the template.",
                en_alone=f"Not read, because it is not part of the template: {ignored}.",
            ),
            err=True,
        )


def _print_summary_and_exit(results: list[Sent], total: int, first: int, *, as_json: bool) -> None:
    recorded = sum(sent.outcome == "recorded" for sent in results)
    last = results[-1] if results else None
    if as_json:
        documents = [
            {"outcome": result.outcome, "hash": result.hash, **result.document}
            for result in results
        ]
        summary = {"schema_version": 1, "recorded": recorded, "asked": total, "results": documents}
        typer.echo(json.dumps(summary, ensure_ascii=False, indent=1))
    echo(both(f"Đã ghi nhận {recorded}/{total}.", f"Recorded {recorded} of {total}."), err=True)
    if unchanged := sum(bool(sent.document.get("already_recorded")) for sent in results):
        echo(
            both(
                f"Trong đó {unchanged} đã có trong sổ, không nộp lại.",
                f"Of these, {unchanged} were in the log already and were not sent again.",
            ),
            err=True,
        )
    if last is None or last.outcome == "recorded":
        return
    fix = last.document.get("fix_vi", "Hãy chạy lại khi nối được máy chủ.")
    detail = last.document.get("detail_vi", "Máy chủ không trả lời.")
    echo(
        both(
            f"Dừng ở sự kiện {first + recorded}: {detail} {fix} Sửa rồi nộp tiếp với --from-event {first + recorded}.",
            "Stopped; correct it and resume with --from-event.",
            en_alone=f"Stopped: {last.document.get('detail_en', '')} {last.document.get('fix_en', '')} Correct it and resume with --from-event {first + recorded}.",
        ),
        err=True,
    )
    if last.outcome in {"queued", "signed"}:
        echo(
            both(
                "Sự kiện này nằm trong hộp gửi; chạy lại lệnh khi có mạng.",
                "It is kept in the outbox: run it again.",
            ),
            err=True,
        )
        sys.exit(Exit.UNAVAILABLE)
    if last.outcome == UNSENT:
        echo(
            both(
                "Sự kiện này KHÔNG nằm trong hộp gửi, nên outbox flush không gửi nó; hãy chạy lại lệnh.",
                "It is NOT in the outbox, so a flush will not send it: run the import again.",
            ),
            err=True,
        )
        sys.exit(Exit.UNAVAILABLE)
    sys.exit(Exit.PARTLY if recorded else Exit.REFUSED)
