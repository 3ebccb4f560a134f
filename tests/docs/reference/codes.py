"""The references of the numbered and named things: refusals, exit codes, checks and judge versions."""

import re
from typing import Final

from tests.docs.reference.attributes import attribute_docstrings
from tests.docs.reference.markdown import VIETNAMESE_NOTICE, page, prose, table
from thidua.audit.checks import CHECKS
from thidua.cli.answers import Exit
from thidua.deciding.judge_versions import CHANGES
from thidua.refusals import CATALOGUE

_STAGES: Final = {
    "rule": "Rule violations, logged with the event and the reason",
    "form": "Schema errors, logged without the event's values",
    "answered": "Rejected requests, which are not logged",
    "file": "Errors with files and drafts",
}


def refusals_page() -> str:
    sections = {heading: [] for heading in _STAGES.values()}
    for code, refusal in sorted(CATALOGUE.items()):
        status = f"{refusal.status}, retry" if refusal.retryable else refusal.status
        texts = (
            re.sub(r"\{(\w+)\}", r"*\1*", prose(one)) for one in (refusal.detail_en, refusal.fix_en)
        )
        sections[_STAGES[refusal.stage]].append((f"`{code}`", status, *texts))
    headings = ("Code", "HTTP status", "Message", "What to do")
    return page(
        "Refusals",
        "The codes never change. A word in italics stands for a value in the refusal's `facts`. "
        "“Retry” means that the same request may succeed later. "
        "The [rules](../rules/overview.md#every-event) give the order of the checks.",
        *(f"## {heading}\n\n{table(headings, rows)}" for heading, rows in sections.items()),
    )


def exit_codes_page() -> str:
    meanings = attribute_docstrings(Exit)
    return page(
        "Exit codes",
        "All `thidua` commands use these codes. Results go to standard output, and messages to standard "
        "error. With `--json`, the result is one object with a `schema_version`.",
        table(("Code", "Meaning"), ((code.value, prose(meanings[code.name])) for code in Exit)),
        "[Verdicts and findings](../audit/findings.md#verdicts) says what an auditor does after each code.",
    )


def checks_page() -> str:
    rows = ((number, check.title_en, check.proves_en) for number, check in CHECKS.items())
    return page(
        "The checks of an audit",
        "`thidua verify` and `thidua report` make these checks. One without input is shown as “nothing to "
        "check”, never as passed; [papers, receipts and witnesses](../audit/evidence.md) supply that input. "
        "The [glossary](glossary.md#integrity) explains the terms.",
        table(("Check", "Title", "What it proves"), rows),
    )


def vietnamese_checks_page() -> str:
    rows = ((number, check.title_vi, check.proves_vi) for number, check in CHECKS.items())
    return page(
        "Các phép kiểm tra",
        "Phép kiểm tra không có dữ liệu thì không được tính là đạt. "
        "Xem [giải thích các từ dùng trong bảng](doc-bao-cao.md#các-từ-dùng-trong-báo-cáo).",
        table(("Mục", "Nội dung", "Chứng minh và không chứng minh điều gì"), rows),
        notice=VIETNAMESE_NOTICE,
    )


def judge_versions_page() -> str:
    return page(
        "Judge versions",
        "Each entry is decided and verified under one version of the rules. A log keeps its version until "
        "the authority [activates a newer one](../operate/upgrade.md#a-new-judge-version), and so lacks the "
        "changes of the later versions.",
        *(
            f"## Version {version}\n\n" + "\n".join(f"- {prose(change.en)}" for change in changes)
            for version, changes in reversed(CHANGES.items())
            if changes
        ),
    )
