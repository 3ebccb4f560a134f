"""The sentences of a verification's verdict, which the terminal and the printable report share."""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING

from thidua._language import both, concat, join
from thidua.audit._coverage import summarise_coverage
from thidua.audit.checks import Verdict

if TYPE_CHECKING:
    from thidua.audit._inspection import Change
    from thidua.audit._paper_review import PaperCheck
    from thidua.audit.verifying import Verified

_NEEDS_INPUT = {
    "V18": both(
        "máy chủ không bỏ hay ghi chậm sự kiện nào (cần biên nhận của các đơn vị)",
        "that the server dropped or delayed no event (this needs the units' receipts)",
    ),
    "V04": both(
        "các bên khác cũng thấy đúng bản sổ này (cần nhân chứng)",
        "that others were shown the same log (this needs a witness)",
    ),
}
_OTHERS_DROPPED = both(
    "máy chủ không bỏ hay ghi chậm sự kiện nào ngoài các sự kiện có biên nhận được cung cấp",
    "that the server dropped or delayed no event other than those in the given receipts",
)
_MALFORMED = both(
    "các sự kiện bị từ chối vì sai mẫu thực sự sai mẫu",
    "that the events refused as malformed were malformed",
)
_TRUTH = both("nội dung các đơn vị báo cáo là đúng sự thật", "that what the units reported is true")
_PAPER_TEXT = both(
    "các văn bản chưa xác nhận được nội dung cũng ghi đúng như sổ",
    "that the unconfirmed papers say what the log says",
)


def format_answer(verified: Verified, *, lists_warnings: bool = True) -> str:
    """Return the first line of a report in one language: what went wrong, or what was proven and what was not."""
    if not verified.holds:
        return format_verdict(verified)
    unproven = join("; ", list_unproven(verified))
    sentences = [
        format_verdict(verified),
        concat(both("Chưa chứng minh được", "Not proven"), ": ", unproven, "."),
    ]
    warnings = sum(caveat.count for caveat in verified.caveats)
    if warnings and not lists_warnings:
        vi = f"Hãy đọc {warnings} cảnh báo trong báo cáo."
        sentences.append(both(vi, f"Read the warnings in the report ({warnings})."))
    elif warnings:
        sentences.append(
            both(f"Hãy đọc {warnings} cảnh báo ở dưới.", f"Read the warnings below ({warnings}).")
        )
    return join(" ", sentences)


def format_verdict(verified: Verified) -> str:
    """Return what went wrong, or what was proven."""
    if verified.fails:
        return concat(both("KHÔNG ĐÚNG", "Failed"), ": ", verified._summary)
    if not verified.holds:
        return concat(both("CHƯA THỂ KẾT LUẬN", "No conclusion"), ": ", verified._summary)
    sentences = [
        both(
            f"ĐÚNG: {verified.size} mục của sổ đều có chữ ký hợp lệ, không bị sửa sau khi niêm phong và được xét đúng quy tắc.",
            f"Passed: all {verified.size} entries are validly signed, unchanged since sealing and decided as the rules require.",
        )
    ]
    if _verdicts(verified)["V18"] is Verdict.HOLDS:
        sentences.append(
            both(
                "Sổ khớp với các biên nhận được cung cấp.",
                "The log agrees with the given receipts.",
            )
        )
        sentences.append(summarise_coverage(verified.coverage))
    if papers := len(verified.papers):
        confirmed = sum(check.is_text_confirmed for check in verified.papers)
        sentences.append(
            both(
                f"Sổ khớp với mã xác nhận của {papers} văn bản đọc được; số văn bản xác nhận được nội dung: {confirmed}/{papers}.",
                f"The log continues each paper's checkpoint; papers whose text equals the log's: {confirmed} of {papers}.",
            )
        )
    sentences[1:1] = _name_differing_papers(verified)
    if any(change.before for check in verified.papers for change in check.changes or ()):
        sentences.append(
            both(
                "Có kết quả đã thay đổi sau khi lập văn bản.",
                "Results changed after a paper was made.",
            )
        )
    return join(" ", sentences)


def _name_differing_papers(verified: Verified) -> list[str]:
    sentences = []
    papers = [check for check in verified.papers if check.differs]
    if names := ", ".join(check.paper.name for check in papers if check.has_other_figures):
        heading = both(
            "NHƯNG có văn bản ghi SỐ LIỆU KHÁC SỔ",
            "BUT the figures of these papers DIFFER from the log",
        )
        sentences.append(concat(heading, f": {names}."))
    if names := ", ".join(check.paper.name for check in papers if not check.has_other_figures):
        heading = both(
            "Văn bản có câu chữ khác bản lập lại, do bị sửa hoặc do mẫu của phiên bản khác",
            "These papers have other words than the rebuilt ones, by an edit or another release's layout",
        )
        sentences.append(concat(heading, f": {names}."))
    return sentences


def list_unproven(verified: Verified) -> list[str]:
    """Return what even a pass with this input does not prove."""
    verdicts = _verdicts(verified)
    unproven = [text for check, text in _NEEDS_INPUT.items() if verdicts[check] is Verdict.NOTHING]
    if verdicts["V18"] is not Verdict.NOTHING:
        unproven.insert(0, _OTHERS_DROPPED)
    if verified.counts.get("said"):
        unproven.append(_MALFORMED)
    if not all(check.is_text_confirmed for check in verified.papers):
        unproven.append(_PAPER_TEXT)
    return [*unproven, _TRUTH]


def _verdicts(verified: Verified) -> dict[str, Verdict]:
    return {result.check: result.verdict for result in verified.results}


def summarise_changes(check: PaperCheck) -> list[str]:
    """Return the sentences that say which results changed after a paper's checkpoint, and which are new."""
    if check.changes is None:
        return []
    changed = [_name_with_offices(change) for change in check.changes if change.before]
    new = dict.fromkeys(_name_with_offices(change) for change in check.changes if not change.before)
    sentences = [
        both(
            "Trong sổ, không kết quả nào thay đổi sau khi lập văn bản.",
            "No result changed afterwards.",
        )
    ]
    if changed:
        heading = both("Kết quả ĐÃ THAY ĐỔI sau đó", "Results that CHANGED afterwards")
        sentences = [concat(heading, ": ", join("; ", changed), ".")]
    if new:
        heading = both("Kết quả có thêm sau đó", "Results that were added afterwards")
        sentences.append(concat(heading, ": ", join("; ", new), "."))
    return sentences


def _name_with_offices(change: Change) -> str:
    offices = ", ".join(dict.fromkeys(step.office for step in change.steps))
    if not offices:
        return change.result
    return concat(change.result, " (", both(f"do {offices} ký", f"signed by {offices}"), ")")


def describe_steps(change: Change) -> list[str]:
    """Return a line for each event behind a change: when it arrived, whose key signed it, and what it says."""
    return [
        concat(
            both("Mục", "Entry"), f" {step.position} · {step.time} · {step.kid} · ", step.sentence
        )
        for step in change.steps
    ]


def distinct_changes(verified: Verified) -> list[Change]:
    """Return each change to a result that a paper had, once."""
    changes = (change for check in verified.papers for change in check.changes or ())
    return list(dict.fromkeys(change for change in changes if change.before))


def offer_rebuilt_paper(check: PaperCheck, source: str, options: list[str]) -> list[str]:
    """Return the command that rebuilds a paper whose text was not confirmed, given the archive and its *options*."""
    if check.is_text_confirmed or check.state != "continued" or check.paper.checkpoint is None:
        return []
    which = ["YEAR"]
    if check.rebuilt is not None:
        which = [check.rebuilt.cycle, check.rebuilt.kind]
    size = str(check.paper.checkpoint.size)
    command = ["thidua", "paper", source, *which, "--at", size, "--into", f"rebuilt-{size}"]
    offer = both("Lập lại từ sổ để so", "Rebuild it from the log to compare")
    return [concat(offer, ": ", shlex.join([*command, *options]))]
