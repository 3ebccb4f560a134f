"""``thidua verify``: verification of an archive against independently obtained keys."""

import json
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Annotated

import typer

from thidua.audit.checks import CHECKS, Result, Verdict
from thidua.audit.coverage import format_coverage
from thidua.audit.disclosed import RowFound, bring
from thidua.audit.file_review import hash_files
from thidua.audit.honours import read_workbook
from thidua.audit.installed import task_with_installed_rules
from thidua.audit.paper_differences import (
    describe_blanks,
    describe_differences,
    list_cut_statements,
)
from thidua.audit.paper_files import find_papers_among_attachments, read_papers
from thidua.audit.review import PublisherEvidence
from thidua.audit.verdict import (
    describe_key_replacements,
    describe_reading,
    describe_steps,
    distinct_changes,
    format_verdict,
    offer_rebuilt_paper,
    summarise_changes,
)
from thidua.audit.verdict import (
    format_answer as _format_answer,
)
from thidua.audit.verifying import Verified, verify
from thidua.cli import archive_source
from thidua.cli.archive_source import (
    FingerprintOption,
    PolicyOption,
    ReadTokenOption,
    TrustAnchor,
    exit_on_archive_error,
    open_archive,
    verdict_exit_code,
)
from thidua.cli.help import command_help
from thidua.cli.progress import progress_bar
from thidua.cli.terminal import chosen_language, echo
from thidua.client.receipt_files import read_receipt_files
from thidua.language import both, concat, join, labelled

EXIT_FAILS = archive_source.EXIT_FAILS
EXIT_NOT_CHECKED = archive_source.EXIT_NOT_CHECKED

VERDICT_LABELS = {
    Verdict.HOLDS: "✓ " + both("đúng", "passed"),
    Verdict.FAILS: "✗ " + both("SAI", "FAILED"),
    Verdict.NOTHING: "– " + both("không có gì", "nothing to check"),
    Verdict.NOT_CHECKED: "? " + both("CHƯA KIỂM", "NOT CHECKED"),
}

_MAX_LISTED_RECORDS = 1000
_STRICT_FAILURE = both("KHÔNG ĐẠT --strict: có cảnh báo.", "--strict fails on the warnings.")


@command_help(
    """
    Kiểm tra một bản sao của sổ.

    Lấy mã nhận dạng sổ (FINGERPRINT) từ biên bản lập sổ, không lấy từ trang web. Mã thoát 0: mọi phép kiểm đã
    chạy và đều đạt; 4: có phép kiểm không đạt; 9: có điều chưa kiểm được, hoặc có văn bản chưa đối chiếu được, khác sổ hay không còn đúng.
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
                "Tệp hoặc thư mục biên nhận do bên gửi giữ, để đối chiếu với sổ (V18).",
                "File or folder of receipts that publishers kept, to compare with the log (V18).",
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
    paper: Annotated[
        list[str] | None,
        typer.Option(
            help=both(
                "Văn bản lập từ sổ (Word, Excel), thư mục văn bản, hoặc nội dung mã QR trên văn bản (V11).",
                "Paper made from the log (Word, Excel), a folder of papers, or the text of a paper's QR code (V11).",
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
    Exit 0 only if every check ran and passed; 4 if a check failed; 9 if something could not be checked,
    or a paper was not compared, differs from the log or is out of date.
    """
    trust = TrustAnchor.from_options(policy, fingerprint)
    source = open_archive(str(folder), trust, read_token_file)
    with exit_on_archive_error(), source as (archive, trust_policy):
        files = hash_files(file or ())
        papers = [*read_papers(paper or ()), *find_papers_among_attachments(files)]
        task = replace(
            task_with_installed_rules(archive, trust_policy),
            signatures=signatures,
            jobs=jobs,
            resume=resume,
            disclosures=tuple(map(bring, disclosure or ())),
            evidence=PublisherEvidence(read_receipt_files(receipts or ()), files, papers),
            honours=[sheet for path in honours or () for sheet in read_workbook(path)],
        )
        # verify() forks its workers only if no other thread is running.
        with progress_bar(both("Kiểm tra", "verifying"), quiet=as_json, animated=False) as progress:
            verified = verify(task, progress)
    if as_json:
        typer.echo(json.dumps(verified.document(), ensure_ascii=False, indent=1))
    else:
        given = {
            "--policy": policy,
            "--fingerprint": trust.fingerprint,
            "--read-token-file": read_token_file,
        }
        options = [f"{name}={value}" for name, value in given.items() if value]
        paper_lines = _format_papers(verified, str(folder), options)
        if chosen_language():
            echo(_report_answer_first(verified, paper_lines, strict=strict))
        else:
            echo(_report_in_both_languages(verified, paper_lines))
    if strict and _fails_on_warnings(verified):
        if as_json or not chosen_language():
            echo(_STRICT_FAILURE, err=True)
        raise typer.Exit(EXIT_FAILS)
    if code := verdict_exit_code(verified):
        raise typer.Exit(code)


def _fails_on_warnings(found: Verified) -> bool:
    # Scripts rely on the code 4 that --strict has always given for a repair without a difference.
    is_repaired = any(one.kind == "repair-no-difference" for one in found.caveats)
    is_intact = found.log_verdict is Verdict.HOLDS
    return bool(found.caveats) and (found.holds or (is_intact and is_repaired))


def report(found: Verified) -> str:
    """Format a verification report as text, Vietnamese first."""
    return _report_in_both_languages(found, _format_papers(found, "ARCHIVE", []))


def _report_in_both_languages(found: Verified, papers: list[str]) -> str:
    checks = [*map(_format_check, found.results), *_format_details(found)]
    checks += format_coverage(found.coverage)
    conclusion = [_format_conclusion(found)]
    if found.losses:
        conclusion.insert(0, format_verdict(found))
    return str(
        _join_sections(_format_log(found), checks, papers, _format_caveats(found), conclusion)
    )


def _report_answer_first(found: Verified, papers: Sequence[str] = (), *, strict: bool) -> str:
    """Format the report for one language: the verdict, what the reader must look at, and then the other checks."""
    failed = [one for one in found.results if one.verdict is Verdict.FAILS]
    unchecked = [one for one in found.results if one.verdict is Verdict.NOT_CHECKED]
    others = [one for one in found.results if one not in failed + unchecked]
    fails_on_warnings = strict and _fails_on_warnings(found)
    return _join_sections(
        [_STRICT_FAILURE] if fails_on_warnings else [_format_answer(found)],
        [_format_check(one) for one in failed + unchecked],
        papers,
        _format_caveats(found),
        format_coverage(found.coverage),
        _format_log(found),
        [_format_check(one, before_detail=": ") for one in others],
        _format_details(found),
    )


def _join_sections(*sections: Sequence[str]) -> str:
    return join("\n\n", (join("\n", lines) for lines in sections if lines))


def _format_log(found: Verified) -> list[str]:
    return [
        labelled(both("Sổ", "log"), 16, found.origin),
        labelled(both("Số mục", "entries") + " ", 16, found.size),
        labelled(both("Gốc", "root"), 16, found.root or "–"),
        *describe_key_replacements(found),
    ]


def _format_check(result: Result, before_detail: str = "\n      ") -> str:
    check = CHECKS[result.check]
    number = f" ({result.count})" if result.count is not None else ""
    title = both(check.title_vi, check.title_en)
    line = concat(f"{result.check} ", VERDICT_LABELS[result.verdict], f"{number} · ", title)
    if not result.vi:
        return line
    location = (
        "" if result.position is None else both("vị trí", "position") + f" {result.position}: "
    )
    return concat(line, before_detail, location, result.detail)


def _format_caveats(found: Verified) -> list[str]:
    lines = [caveat.format() for caveat in found.caveats]
    return [both("Cần xem xét", "for your attention") + ":", *lines] if lines else []


def _format_papers(found: Verified, source: str, options: list[str]) -> list[str]:
    lines = []
    for check in found.papers:
        details = [
            check.finding,
            check.text_finding,
            *describe_differences(check.differences),
            *(one.text for one in check.overtaken),
            *describe_blanks(check.blanks),
            *list_cut_statements(check.blanks),
            *describe_reading(check),
            *offer_rebuilt_paper(check, source, options),
            *summarise_changes(check),
        ]
        lines.append(
            join("\n      ", [both("Văn bản", "Paper") + f" {check.paper.name}", *details])
        )
    if figures := dict.fromkeys(one for check in found.papers for one in check.figures):
        heading = both("Kết quả trong sổ, để đối chiếu", "The log's results, to compare")
        rows = (concat(f"{one.cycle} · ", one.name, ": ", one.text) for one in figures)
        lines.append(join("\n      ", [heading, *rows]))
    for change in distinct_changes(found):
        details = [
            concat(both("Thay đổi", "Change"), f" {change.cycle}: ", change.result),
            concat(both("Trước", "Before"), ": ", change.before),
            concat(both("Nay", "Now"), ": ", change.after),
            *describe_steps(change),
        ]
        lines.append(join("\n      ", details))
    return lines


def _format_details(found: Verified) -> list[str]:
    lines = [_format_disclosed_row(result) for result in found.disclosed]
    if versions := [name for name in found.counts if name.startswith("judge-")]:
        detail = ", ".join(
            f"{name.removeprefix('judge-')}: {found.counts[name]}" for name in versions
        )
        lines.append(
            concat(both("Số mục xét theo từng phiên bản", "entries by judge version"), "  ", detail)
        )
    if schema_refusals := found.counts.get("said"):
        lines.append(
            both("Sai dạng, không xét lại được", "refused by schema validation, not replayed")
            + f": {schema_refusals}"
        )
    return lines + _format_records(found)


def _format_records(found: Verified) -> list[str]:
    """Return the report lines that explain what the log does and does not prove about events entered on a unit's behalf."""
    if not (records := found.counts.get("records")):
        return []
    lines = [both("Nhập thay đơn vị", "recorded on a unit's behalf") + f": {records}"]
    if found.counts["recorder-keys"] == 1 and not found.counts["signed-by-units"]:
        lines.append(
            "      "
            + both(
                "Một khóa đã nhập mọi việc của các đơn vị; không đơn vị nào tự ký.",
                "One key recorded everything that the units did; no unit signed anything itself.",
            )
        )
    lines.append(
        "      "
        + both(
            "Sổ chứng minh bên nhập đã nhập gì, không chứng minh đơn vị đã gửi nội dung đó vào ngày được khai.",
            "The log proves what the recorder entered, not that the units sent it on the stated dates.",
        )
    )
    lines.append(
        concat(
            "      ",
            both(
                "mục, năm, đơn vị, sự kiện, bên nhập, ngày khai, văn bản gốc",
                "entry, year, unit, event, recorder, stated date, source document",
            ),
            ":",
        )
    )
    lines += [
        f"      {one.position} {one.subject} {one.unit} {one.type} {one.recorder} {one.stated} {one.document!r}"
        for one in found.on_behalf[:_MAX_LISTED_RECORDS]
    ]
    if (rest := len(found.on_behalf) - _MAX_LISTED_RECORDS) > 0:
        lines.append(
            "      "
            + both(f"Còn {rest} mục, xem bằng --json.", f"{rest} more are listed by --json.")
        )
    return lines


def _format_disclosed_row(row: RowFound) -> str:
    line = concat(
        f"      {row.ref} {row.unit} {row.field}: ",
        both("mở cam kết ở mục", "opens entry"),
        f" {row.position}",
    )
    erased = both("đã xóa theo mục", "erased by entry") + f" {row.erased}"
    return line if row.erased is None else concat(line, "; ", erased)


def _format_success(verified: Verified) -> str:
    """Return the conclusion for a log that passed, with what the checks could not establish."""
    vi, en = (
        f"ĐÚNG: {verified.size} mục, các phép kiểm đã chạy đều đạt",
        "Every check that had input passed",
    )
    if warnings := len(verified.caveats):
        vi += f"; {warnings} cảnh báo ở trên dựa vào lời bên vận hành"
        en += f"; warnings above that rest on the operator's word: {warnings}"
    if schema_refusals := verified.counts.get("said"):
        vi += f"; {schema_refusals} mục sai dạng không xét lại được từ kho lưu"
        en += f"; schema refusals that the archive alone cannot prove: {schema_refusals}"
    return both(vi + ".", en + ".")


def _format_conclusion(verified: Verified) -> str:
    if verified.fails:
        failure = next(result for result in verified.results if result.verdict is Verdict.FAILS)
        location = (
            concat(", ", both("vị trí", "position"), f" {failure.position}")
            if failure.position is not None
            else ""
        )
        return both(
            concat(f"KHÔNG ĐÚNG: {failure.check}", location, "."),
            f"Verification failed: {failure.check}.",
        )
    if verified.holds and not verified.passes:
        return format_verdict(verified)
    if verified.holds:
        return _format_success(verified)
    return both(
        "CHƯA KIỂM HẾT, chưa thể kết luận.", "Not everything could be checked: no conclusion."
    )
