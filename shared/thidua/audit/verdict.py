"""The sentences of a verification's verdict, which the terminal and the printable report share."""

import shlex
from collections import Counter

from thidua.audit.checks import Verdict
from thidua.audit.coverage import summarise_coverage
from thidua.language import both, concat, join
lazy from thidua.audit.caveats import Caveat
lazy from thidua.audit.inspection import Change
lazy from thidua.audit.paper_review import PaperCheck
lazy from thidua.audit.verifying import Verified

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
    "các văn bản chưa đối chiếu cũng ghi đúng như sổ",
    "that the papers that were not compared say what the log says",
)
_BLANKS = both(
    "nội dung điền vào chỗ trống của các văn bản là đúng",
    "that what was filled into the papers' blanks is right",
)
_LOSS_SHOWN = both(
    "CHƯA THỂ KẾT LUẬN: sổ từng bị mất một phần; người kiểm tra cần xem xét ảnh hưởng.",
    "No conclusion: a restore lost a part of the log, and the auditor must weigh the effect.",
)
_DIFFERS = both(" ĐÃ TÌM THẤY KHÁC BIỆT.", " A DIFFERENCE WAS FOUND.")
_UNPASSED = {
    "different": both("CÓ VĂN BẢN KHÁC SỔ", "These papers DIFFER from the log"),
    "unmatched": both(
        "CÓ TỆP KHÔNG GIỐNG VĂN BẢN NÀO LẬP TỪ SỔ", "These files resemble NO paper of the log"
    ),
    "contradicted": both(
        "CÓ QUYẾT ĐỊNH TRÁI VỚI KẾT QUẢ TRONG SỔ",
        "These decisions CONTRADICT what the log has since decided",
    ),
    "not-compared": both(
        "CÓ VĂN BẢN CHƯA ĐƯỢC ĐỐI CHIẾU NỘI DUNG", "The text of these papers was NOT compared"
    ),
    "overtaken": both(
        "CÓ VĂN BẢN KHÔNG CÒN ĐÚNG VỚI SỔ (không phải dấu hiệu giả mạo)",
        "These papers are OUT OF DATE, which is no sign of forgery",
    ),
}
_PAPER_GROUPS = {
    "different": both("khác sổ", "different from the log's"),
    "overtaken": both("không còn phù hợp với sổ", "overtaken by the log"),
    "same": both("trùng với sổ", "the same as the log's"),
    "blanks-filled": both(
        "trùng với sổ trừ các chỗ trống đã điền", "the same apart from their blanks"
    ),
    "not-compared": both("chưa đối chiếu nội dung", "not compared"),
}


def format_answer(verified: Verified, *, lists_warnings: bool = True) -> str:
    """Return the first line of a report in one language: what went wrong, or what was proven and what was not."""
    if not verified.holds:
        return format_verdict(verified)
    unproven = join("; ", list_unproven(verified))
    sentences = [
        format_verdict(verified),
        concat(both("Chưa chứng minh được", "Not proven"), ": ", unproven, "."),
    ]
    warnings = len(verified.caveats)
    if not lists_warnings:
        warnings = len(reported_findings(verified))
    if warnings and not lists_warnings:
        vi = f"Hãy đọc {warnings} điểm cần xác minh trong báo cáo."
        sentences.append(both(vi, f"Read the warnings in the report ({warnings})."))
    elif warnings:
        sentences.append(
            both(f"Hãy đọc {warnings} cảnh báo ở dưới.", f"Read the warnings below ({warnings}).")
        )
    return join(" ", sentences)


def reported_findings(verified: Verified) -> list[Caveat]:
    """Return the report's findings. A paper's text and a restore's loss have their own parts there."""
    return [one for one in verified.caveats if one.kind != "paper-text" and not one.is_of_loss]


def format_verdict(verified: Verified) -> str:
    """Return what went wrong, or what was proven."""
    return join(" ", verdict_paragraphs(verified))


def verdict_paragraphs(verified: Verified) -> list[str]:
    """Return what is said of the papers that have not passed, of the log, of its restores, and of all papers."""
    lead = both("Về phần bị mất", "The loss")
    losses = [concat(lead, ": ", caveat.summary) for caveat in verified.losses]
    log = [_judge_log(verified)]
    if verified.log_verdict is Verdict.HOLDS and not verified.holds:
        differs = any(caveat.kind == "repair-differs" for caveat in verified.losses)
        log.insert(0, concat(_LOSS_SHOWN, _DIFFERS if differs else ""))
    return [*_name_unpassed_papers(verified), *log, *losses, *_count_papers(verified)]


def _judge_log(verified: Verified) -> str:
    if verified.fails:
        return concat(both("KHÔNG ĐÚNG", "Failed"), ": ", verified.summary)
    if verified.log_verdict is not Verdict.HOLDS:
        return concat(both("CHƯA THỂ KẾT LUẬN", "No conclusion"), ": ", verified.summary)
    heading = both("ĐÚNG", "Passed")
    if not verified.passes:
        heading = both("Về sổ", "The log")
    proven = both(
        f"{verified.size} mục của sổ đều có chữ ký hợp lệ, không bị sửa sau khi niêm phong và được xét đúng quy tắc.",
        f"all {verified.size} entries are validly signed, unchanged since sealing and decided as the rules require.",
    )
    sentences = [concat(heading, ": ", proven)]
    if _verdicts(verified)["V18"] is Verdict.HOLDS:
        vi = "Sổ khớp với các biên nhận được cung cấp."
        sentences.append(both(vi, "The log agrees with the given receipts."))
        sentences.append(summarise_coverage(verified.coverage))
    if continued := sum(check.state == "continued" for check in verified.papers):
        vi = f"Sổ khớp với mã xác nhận của cả {continued} văn bản đọc được mã."
        sentences.append(both(vi, f"The log continues the papers' checkpoints ({continued})."))
    return join(" ", sentences)


def _count_papers(verified: Verified) -> list[str]:
    counts = Counter(map(_group_of, verified.papers))
    if not counts:
        return []
    groups = (
        concat(f"{counts[group]} ", text) for group, text in _PAPER_GROUPS.items() if counts[group]
    )
    sentences = [concat(both("Về văn bản", "The papers"), ": ", join("; ", groups), ".")]
    if any(change.before for check in verified.papers for change in check.changes or ()):
        sentences.append(
            both(
                "Có kết quả đã thay đổi sau khi lập văn bản.",
                "Results changed after a paper was made.",
            )
        )
    return [join(" ", sentences)]


def _group_of(check: PaperCheck) -> str:
    if check.overtaken:
        return "overtaken"
    return check.comparison


def _name_unpassed_papers(verified: Verified) -> list[str]:
    """Return the sentences that name the papers that keep the audit from passing, each under its reason."""
    reasons: dict[str, list[PaperCheck]] = {heading: [] for heading in _UNPASSED.values()}
    for check in verified.papers:
        if reason := _reason_of(check):
            reasons[_UNPASSED[reason]].append(check)
    return [line for heading, checks in reasons.items() for line in _name_papers(heading, checks)]


def _reason_of(check: PaperCheck) -> str | None:
    if check.is_contradicted:
        return "contradicted"
    if check.comparison == "different":
        return "different"
    if check.is_unmatched:
        return "unmatched"
    if check.overtaken:
        return "overtaken"
    # The verdict on the log names a paper whose checkpoint it does not continue.
    if check.state == "continued" and not check.passes:
        return "not-compared"
    return None


def describe_reading(check: PaperCheck) -> list[str]:
    """Return the sentence that says what a person must still compare."""
    if check.stated_results:
        vi = "Hãy tự so các câu điền thêm có nêu đơn vị, hình thức khen thưởng hoặc số tiền với kết quả trong sổ."
        en = "Compare the sentences in its blanks that name a unit, an award or an amount with the log's results yourself."
        return [both(vi, en)]
    if check.state == "continued" and check.rebuilt is None:
        vi = "Hãy tự so từng tên đơn vị, điểm, thứ hạng, số phiếu và số tiền trên văn bản với kết quả trong sổ, hoặc xin tệp Word để chương trình so."
        en = "Compare each name, score, rank, vote and amount on the paper with the log's results yourself, or ask for its Word file."
        return [both(vi, en)]
    return []


def _name_papers(heading: str, checks: list[PaperCheck]) -> list[str]:
    if not checks:
        return []
    return [concat(heading, f": {', '.join(check.paper.name for check in checks)}.")]


def describe_key_replacements(verified: Verified) -> list[str]:
    """Return the sentence that says how often the log's key was replaced, if it ever was."""
    count = verified.key_replacements
    if not count:
        return []
    vi = f"Khóa của sổ đã được thay {count} lần. Hãy hỏi cơ quan chủ trì về lý do, và dùng mã nhận dạng sổ trong biên bản mới nhất."
    times = "once" if count == 1 else f"{count} times"
    en = f"The log's key was replaced {times}. Ask the authority why, and use the key fingerprint in its latest minutes."
    return [both(vi, en)]


def list_unproven(verified: Verified) -> list[str]:
    """Return what even a pass with this input does not prove."""
    verdicts = _verdicts(verified)
    unproven = [text for check, text in _NEEDS_INPUT.items() if verdicts[check] is Verdict.NOTHING]
    if verdicts["V18"] is not Verdict.NOTHING:
        unproven.insert(0, _OTHERS_DROPPED)
    if verified.counts.get("said"):
        unproven.append(_MALFORMED)
    if any(check.blanks for check in verified.papers):
        unproven.append(_BLANKS)
    if any(check.rebuilt is None for check in verified.papers):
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
    if check.overtaken:
        sentences = []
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
    if not check.needs_text_caveat or check.paper.checkpoint is None:
        return []
    which = ["YEAR"]
    if check.rebuilt is not None:
        which = [check.rebuilt.cycle, check.rebuilt.kind]
    size = str(check.paper.checkpoint.size)
    command = ["thidua", "paper", source, *which, "--at", size, "--into", f"rebuilt-{size}"]
    offer = both("Lập lại từ sổ để so", "Rebuild it from the log to compare")
    return [concat(offer, ": ", shlex.join([*command, *options]))]
