"""The comparison of papers with the log: their checkpoints, which belong to check V11, and then their text."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Final, Literal

from thidua.audit.causes import Causes, Loss
from thidua.audit.caveats import Caveat, Severity, printable
from thidua.audit.paper_differences import Difference, FilledBlank
from thidua.language import Language, both, concat, in_language
from thidua.tlog.merkle import HASH_SIZE
lazy from thidua.audit.inspection import Change, Figure, Inspection, Overtaken, RebuiltPaper
lazy from thidua.audit.paper_files import Paper
lazy from thidua.tlog.tiles import TileFolder

State = Literal[
    "continued", "disagrees", "restored", "beyond-copy", "other-log", "unreadable", "not-checked"
]
Comparison = Literal["same", "blanks-filled", "different", "not-compared"]
_COMPARISONS: Final = {
    "same": both("Nội dung trùng với văn bản lập lại từ sổ.", "The text is the same as the log's."),
    "blanks-filled": both(
        "Nội dung trùng với sổ, trừ các chỗ trống đã điền.",
        "The text is the same as the log's, apart from its blanks.",
    ),
    "different": both(
        "Nội dung KHÁC văn bản lập lại từ sổ. Nguyên nhân có thể là văn bản bị sửa, hoặc được lập theo câu chữ của phiên bản khác.",
        "The text DIFFERS from the log's. The cause could be an edit, or another release's wording.",
    ),
}


type _Paper = Paper
"""A dataclass evaluates even a quoted field type, which would import the readers of papers."""


@dataclass(frozen=True, slots=True)
class PaperCheck:
    """What the log says about a paper. ``changes`` is ``None`` if the results were not compared."""

    paper: _Paper
    state: State = "not-checked"
    finding: str = both(
        "Chưa đối chiếu được, vì không đọc hết sổ.",
        "It was not compared, because the log could not be read to its end.",
    )
    rebuilt: RebuiltPaper | None = None
    changes: tuple[Change, ...] | None = None
    figures: tuple[Figure, ...] = ()
    """The log's results, with which a person must compare what the program could not."""

    @property
    def is_text_confirmed(self) -> bool:
        """Whether the file equals the paper that the log alone gives at its checkpoint."""
        if self.rebuilt is None or self.paper.content is None:
            return False
        return self.rebuilt.content.digest == self.paper.content.digest

    @property
    def comparison(self) -> Comparison:
        """How the text compares with the log's. Unlike ``is_text_confirmed``, it allows for saving in an office program."""
        if self.rebuilt is None:
            return "not-compared"
        if self.differences or self.stated_results:
            return "different"
        if self.blanks:
            return "blanks-filled"
        return "same"

    @property
    def text_finding(self) -> str:
        """The sentence that says how the text compares with the log's, or why it was not compared."""
        if self.is_contradicted:
            return both(
                "Văn bản TRÁI với sổ: đây là một dự thảo cũ, không có dòng đỏ “Bản nháp”, và sổ chưa từng ghi quyết định như vậy.",
                "The paper CONTRADICTS the log: it is an earlier draft without a red draft line, and the log never recorded such a decision.",
            )
        if self.stated_results and not self.differs:
            return both(
                "Nội dung KHÁC sổ: chỗ trống được điền tên đơn vị, hình thức khen thưởng hoặc số tiền mà sổ không xác nhận.",
                "The text DIFFERS from the log's: a blank names a unit, an award or an amount, which the log does not confirm.",
            )
        if self.overtaken:
            return both(
                "Nội dung, trừ các chỗ trống, trùng với sổ lúc lập văn bản, nhưng nay KHÔNG CÒN phù hợp với sổ.",
                "Apart from any blanks, the text is the log's at its checkpoint, but the log has since OVERTAKEN it.",
            )
        if self.rebuilt is not None:
            return _COMPARISONS[self.comparison]
        heading = both("Nội dung CHƯA được đối chiếu", "The text was NOT compared")
        if self.state != "continued":
            return concat(heading, ".")
        reason = both(
            "không lập lại được văn bản nào giống tệp này",
            "no paper like this file could be rebuilt",
        )
        if self.paper.content is None:
            reason = both(
                "mã QR không chứa nội dung văn bản", "a QR code does not contain the text"
            )
        return concat(heading, ": ", reason, ".")

    @property
    def differences(self) -> list[Difference]:
        """The lines in which the paper differs from the rebuilt one, outside its blanks."""
        if self.rebuilt is None:
            return []
        return list(self.rebuilt.differences)

    @property
    def blanks(self) -> list[FilledBlank]:
        """What the paper has in its blanks, which the log cannot confirm."""
        if self.rebuilt is None:
            return []
        return list(self.rebuilt.blanks)

    @property
    def differs(self) -> bool:
        """Whether the paper differs from the rebuilt one outside its blanks."""
        return bool(self.differences)

    @property
    def overtaken(self) -> list[Overtaken]:
        """The awards and the ranking on the paper that the log's end does not support."""
        if self.rebuilt is None:
            return []
        return list(self.rebuilt.overtaken)

    @property
    def is_contradicted(self) -> bool:
        """Whether the paper passes for a decision that the log has rejected or made otherwise."""
        return any(one.is_contradicted for one in self.overtaken)

    @property
    def is_unmatched(self) -> bool:
        """Whether the file has a text that resembles none of the log's papers, as after a thorough forgery."""
        was_searched = self.changes is not None and self.paper.content is not None
        return was_searched and self.rebuilt is None

    @property
    def stated_results(self) -> list[FilledBlank]:
        """The blanks that name a unit, an award or an amount."""
        return [one for one in self.blanks if one.statements]

    @property
    def is_disputed(self) -> bool:
        """Whether the paper says something that the log does not, or never did."""
        return self.comparison == "different" or self.is_contradicted or self.is_unmatched

    @property
    def passes(self) -> bool:
        """Whether the text was compared, is the log's apart from ordinary blanks, and is not out of date."""
        return self.comparison in {"same", "blanks-filled"} and not self.overtaken

    @property
    def needs_text_caveat(self) -> bool:
        """Whether the checkpoint agrees, and the text gives a finding. Ordinary blanks give none, except in an attachment."""
        if self.state != "continued" or self.is_text_confirmed:
            return False
        return self.comparison in {"different", "not-compared"} or self.paper.attachment is not None

    def checkpoint_caveat(self) -> Caveat:
        """Return the finding for a paper whose checkpoint the log does not continue."""
        severity = Severity.FAILURE if self.state == "disagrees" else Severity.INCONCLUSIVE
        return self._caveat(f"paper-{self.state}", "V11", self.finding, severity)

    def text_caveat(self) -> Caveat:
        """Return the finding for a paper whose text is not confirmed."""
        if self.paper.attachment is None:
            return self._caveat("paper-text", "V11", self.text_finding, Severity.WARNING)
        # It could be an edited copy of a paper that an event cites, so it must not pass as that file.
        uncited = both(
            "Không sự kiện nào dẫn tệp này, và tệp không trùng hoàn toàn với bản lập lại.",
            "No event cites this file, and it is not identical to the rebuilt one.",
        )
        finding = concat(uncited, " ", self.text_finding)
        return self._caveat("paper-text", "V17", finding, Severity.INCONCLUSIVE)

    def _caveat(self, kind: str, check: str, finding: str, severity: Severity) -> Caveat:
        summary = concat(f"{self.paper.name}: ", finding)
        texts = _texts(summary)
        return Caveat(kind, check, None, texts["vi"], texts["en"], (), severity, summary=summary)

    def document(self) -> dict[str, Any]:
        """Return the result as a JSON-serialisable dict."""
        document: dict[str, Any] = {
            "name": self.paper.name,
            "size": self.paper.checkpoint and self.paper.checkpoint.size,
            "state": self.state,
            "text_confirmed": self.is_text_confirmed,
            "comparison": self.comparison,
            "passes": self.passes,
            "blanks": [
                {
                    "label": one.label,
                    "text": one.text,
                    "is_amount": one.is_amount,
                    "statements": list(one.statements),
                }
                for one in self.blanks
            ],
            "overtaken": [
                {**_texts(one.text), "contradicted": one.is_contradicted} for one in self.overtaken
            ],
            **_texts(concat(self.finding, " ", self.text_finding)),
            "rebuilt": None,
            "changes": None,
        }
        if self.rebuilt is not None:
            document["rebuilt"] = {"cycle": self.rebuilt.cycle, "kind": self.rebuilt.kind}
        if self.changes is not None:
            document["changes"] = [_change_document(change) for change in self.changes]
        return document


def _texts(message: str) -> dict[str, str]:
    return {str(language): in_language(message, language) for language in Language}


def _change_document(change: Change) -> dict[str, Any]:
    return {
        "cycle": change.cycle,
        "result": _texts(change.result),
        "before": _texts(change.before),
        "after": _texts(change.after),
        "steps": [{**step._asdict(), "sentence": _texts(step.sentence)} for step in change.steps],
    }


def check_checkpoint(paper: Paper, origin: str, tiles: TileFolder, causes: Causes) -> PaperCheck:
    """Return whether the log named *origin* continues the paper's checkpoint."""
    if paper.checkpoint is None:
        unreadable = both("Không đọc được mã xác nhận", "Its checkpoint cannot be read")
        return PaperCheck(paper, "unreadable", concat(unreadable, ": ", paper.fault, "."))
    named, size, root = paper.checkpoint
    if named != origin:
        vi = f"Văn bản ghi tên một sổ khác: {printable(named)}."
        en = f"The paper names another log: {printable(named)}."
        return PaperCheck(paper, "other-log", both(vi, en))
    if size > tiles.size:
        vi = f"Văn bản lập khi sổ có {size} mục, nhưng bản sao chỉ có {tiles.size} mục. Hãy tải lại; nếu sổ vẫn ngắn hơn, yêu cầu đơn vị vận hành giải trình."
        en = f"The paper was made from {size} entries, but this copy has only {tiles.size}. Copy the log again; if it stays shorter, ask the operator why."
        return PaperCheck(paper, "beyond-copy", both(vi, en))
    if tiles.root(size).startswith(root):
        vi = f"Sổ khớp với mã xác nhận trên văn bản ({size} mục đầu). Mã này không xác nhận các mục ghi sau đó."
        en = f"The log continues the paper's checkpoint (the first {size} entries). Later entries are not covered."
        if len(root) < HASH_SIZE:
            vi += " Văn bản chỉ in phần đầu của mã băm."
            en += " The paper prints only the beginning of the root."
        return PaperCheck(paper, "continued", both(vi, en))
    vi = f"Văn bản và sổ không khớp nhau về {size} mục đầu."
    en = f"The paper and the log disagree about the first {size} entries."
    if cause := causes.find(Loss(size)):
        vi += f" Nguyên nhân có thể là {cause.vi}."
        en += f" The cause could be {cause.en}."
        return PaperCheck(paper, "restored", both(vi, en))
    vi += " Mã trên văn bản không có chữ ký số, nên chưa thể nói bên nào sai."
    en += " The paper's checkpoint is unsigned, so this does not show which is false."
    return PaperCheck(paper, "disagrees", both(vi, en))


def check_texts(checks: Sequence[PaperCheck], inspection: Inspection) -> list[PaperCheck]:
    """Add the rebuilt paper and the later changes to each paper whose checkpoint the log continues."""
    by_size: dict[int, list[int]] = defaultdict(list)
    for index, check in enumerate(checks):
        if check.state == "continued" and check.paper.checkpoint is not None:
            by_size[check.paper.checkpoint.size].append(index)
    completed = list(checks)
    for size, indexes in by_size.items():
        papers = [checks[index].paper for index in indexes]
        for index, rebuilt in zip(indexes, inspection.rebuild(papers, size), strict=True):
            cycle = rebuilt.cycle if rebuilt else None
            changes = inspection.changes_after(size, cycle)
            check = replace(checks[index], rebuilt=rebuilt, changes=changes)
            if rebuilt is None or check.stated_results:
                check = replace(check, figures=inspection.figures(size, cycle))
            completed[index] = check
    return completed
