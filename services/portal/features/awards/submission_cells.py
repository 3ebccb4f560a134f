"""The cells of what a cluster sends after its conference: the submission, the signed minutes and the units' dossiers."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from services.portal.core.signing.findings import Question
from services.portal.core.workspace.assumed_dates import with_deadline
from services.portal.core.workspace.cells import Cell, is_row_filled, stored_file
from services.portal.core.workspace.editor import OFFICER, YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.features.conference.conference import members_without_keys
from services.reporting.read_models.filed_papers import outdated_results_and_papers
from thidua.contracts import ballots as b
from thidua.refusals import Code
from thidua.words.codes import Word
from thidua.words.fields import PAPERS
from thidua.words.terms import BLOCK, CLUSTER
lazy from services.ballots.queries import Conference, YearEndState

_SUBMISSION: Final = "to-trinh"
_ACHIEVEMENTS: Final = "bao-cao-thanh-tich"
_COVER_NAME: Final = "Tờ trình chung"
_SAME_FILE: Final = Word(
    "Đây là tệp đã gửi trước khi nội dung thay đổi. Hãy tải dự thảo mới, ký lại và đính kèm tệp đó.",
    "This is the file that was sent before its content changed. Download the new draft, sign it and attach that.",
)
_NOT_PROPOSED: Final = Word(
    "Đơn vị này không còn được đề nghị. Hãy bỏ đánh dấu ô “Đã gửi” ở hồ sơ của đơn vị.",
    "This unit is no longer proposed. Untick “Sent” in the row of its dossier.",
)


def _is_outdated_file(year: YearEditor, cell: Cell, kind: str) -> bool:
    """Return whether the user attached a paper's recorded file again, although that paper is outdated."""
    change = year.draft.get(cell.key)
    if not (change and change.typed and cell.value) or cell.is_changed or year.is_resuming:
        return False
    return is_outdated(year, kind)


def is_outdated(year: YearEditor, kind: str) -> bool:
    """Return whether a filed paper of this *kind* is outdated."""
    marks = outdated_results_and_papers(year.request.read, year.cycle)
    return any(mark.kind == kind for mark in marks)


class Submission:
    def __init__(self, year: YearEditor, state: YearEndState) -> None:
        t, old = year.t, year.recorded.find(b.ClusterReportSubmitted)
        label = t(
            "Tờ trình đã ký, kèm báo cáo tổng kết (trong một tệp)",
            "The signed submission, with the cluster's report (in one file)",
        )
        recorded, lock = stored_file(old and old.data.document), year.lock_reason(OFFICER, old)
        self.file = file = year.cell(
            "to-trinh/tep", "file", label, recorded, lock, recorded_item=old
        )
        self.day = year.action_cell(
            "to-trinh/ngay",
            t("Ngày gửi", "Sent on"),
            OFFICER,
            old,
            checkbox_label=t("Gửi tờ trình", "Send the submission"),
            implied_by=[file.key],
        )
        current = state.ranking and state.ranking.version
        # The judge accepts a change only for the present ranking. The text shows whether the file still fits it.
        is_changed = file.is_changed or self.day.is_changed
        self._ranking = old.data.ranking if old and not is_changed else current
        earlier = (
            year.recorded.history(b.ClusterReportSubmitted)
            if file.is_changed and file.value
            else []
        )
        self._is_old_file = _is_outdated_file(year, file, "cluster-report") or any(
            data.document == file.value.sha256 and data.ranking != current for data in earlier
        )

    @property
    def is_sent(self) -> bool:
        return is_row_filled(self.day, self.file)

    def questions(self, year: YearEditor) -> Iterator[Question]:
        """Ask what a newly chosen file stands for. The log has one file for the submission and the cluster's report."""
        if not (self.file.is_changed and self.file.value):
            return
        if self.file.recorded_item:
            text = year.t(
                "Tệp vừa chọn sẽ thay tờ trình và báo cáo mà Cụm đã gửi. Nếu đây là giấy tờ của một đơn vị, hãy bỏ thay đổi này và đính kèm vào hồ sơ của đơn vị đó.",
                "This file replaces the submission and report that the cluster has sent. If it is a unit's paper, discard this change and attach it to that unit's dossier.",
            )
            answer = year.t("Đây là tờ trình mới của Cụm", "This is the cluster's new submission")
        else:
            text = year.t(
                "Sau khi ký, việc gửi báo cáo của Cụm được coi là đã xong.",
                "Once you sign, the cluster's report counts as sent.",
            )
            answer = year.t(
                "Tệp tờ trình có kèm báo cáo tổng kết, hoặc báo cáo đã được gửi riêng",
                "The submission's file includes that report, or it was sent separately",
            )
        yield Question(text, answer)

    def facts(self) -> Iterator[Fact | Fault]:
        file, day = self.file, self.day
        if self._is_old_file:
            yield Fault(file, _SAME_FILE)
        if self.is_sent:
            document = file.value and file.value.sha256
            values = {"document": document, "ranking": self._ranking}
            kind, at = b.ClusterReportSubmitted, [file, day]
            yield Fact(
                at, kind, OFFICER, values, day.recorded_item, day.value, document, required_cells=at
            )


class Minutes:
    """The signed minutes, which bear the date of the submission or else of the conference."""

    def __init__(
        self, year: YearEditor, state: YearEndState, conference: Conference, submission: Submission
    ) -> None:
        t, old = year.t, year.recorded.find(b.MinutesIssued, conference=conference.name)
        self._name, self._by = conference.name, conference.presiding or OFFICER
        self.file = year.cell(
            "to-trinh/bien-ban",
            "file",
            t("Biên bản hội nghị đã ký, nếu có", "The signed minutes, if any"),
            stored_file(old and old.data.document),
            year.lock_reason(self._by, old),
            recorded_item=old,
        )
        actual = state.proposals_that_skip_ranking_order
        self._divergences = old.data.divergences if old and not self.file.is_changed else actual
        # The judge accepts no correction of minutes whose proposals have changed.
        is_fixed = old is not None and {*self._divergences} != {*actual}
        day = old.day if old and is_fixed else submission.day.value or state.opened_on(conference)
        self._day = year.date_cell(
            "to-trinh/ngay-bien-ban",
            t("Ngày ký biên bản hội nghị", "Date of the signed minutes"),
            self._by,
            old,
            Cell(label=submission.day.label, value=day),
        )
        self._is_old_file = _is_outdated_file(year, self.file, "minutes")

    def facts(self) -> Iterator[Fact | Fault]:
        file = self.file
        if self._is_old_file:
            yield Fault(file, _SAME_FILE)
        if file.value:
            document = file.value.sha256
            values = {
                "conference": self._name,
                "document": document,
                "divergences": self._divergences,
            }
            at = [file, self._day]
            yield Fact(
                at, b.MinutesIssued, self._by, values, file.recorded_item, self._day.value, document
            )


class Dossier:
    """
    A proposed unit's dossier. If the unit has no key, sending the submission suggests that it went along.

    Such a dossier is removed with the submission, and any dossier with the unit's last proposal.
    """

    def __init__(
        self, year: YearEditor, state: YearEndState, unit: str, submission: Submission
    ) -> None:
        t, name, key = year.t, year.formatter.name(unit), f"ho-so/{unit}"
        self._unit, self._submission = unit, submission
        self.titles: Sequence[str] = state.proposals.get(unit, ())
        old = year.recorded.find(b.DossierSubmitted, unit=unit)
        lock = year.lock_reason(unit, old)
        if not lock and unit in state.units_with_appraised_dossier:
            lock = t(
                "Hồ sơ đã được thẩm định. Muốn sửa, cơ quan chủ trì rút lại việc thẩm định ở mục Sửa sai sót.",
                "This dossier is appraised. To change it, the authority withdraws the appraisal on the corrections page.",
            )
        label = f"{name}: {t('đã gửi hồ sơ', 'dossier sent')}"
        if self.titles or old is None:
            # A unit that can sign keeps the task of sending its own papers.
            is_on_paper = unit in members_without_keys(year.ledger, year.frame.authority, [unit])
            is_suggested = (
                is_on_paper
                and submission.day.recorded_item is None
                and submission.file.is_changed
                and not old
            )
            self.sent = year.cell(
                f"{key}/da-gui",
                "yes",
                label,
                old is not None,
                lock,
                recorded_item=old,
                suggested=is_suggested or None,
            )
        else:
            self.sent = year.orphaned_cell(f"{key}/da-gui", "yes", label, True, lock, old)
        self._documents = {item.kind: item for item in old.data.documents} if old else {}
        self._names = {paper.kind: paper.name_vi for paper in state.required_documents(self.titles)}
        if not self._names:
            self._names = {_ACHIEVEMENTS: PAPERS[_ACHIEVEMENTS].vi}
        self.files = {
            kind: year.cell(
                f"{key}/tep-{kind}",
                "file",
                f"{name}: {paper}",
                self._recorded_file(kind),
                lock,
                recorded_item=old,
            )
            for kind, paper in self._names.items()
        }
        # Earlier releases named it after the cluster's term, which may have changed since.
        former = (
            f"Tờ trình của {terms.cluster}" for terms in (year.formatter.terms, CLUSTER, BLOCK)
        )
        cover = self._documents.get(_SUBMISSION)
        # A required paper of the same kind takes the place of the cluster's submission.
        is_copied = old is None or (cover and cover.name in {_COVER_NAME, *former})
        self._cover_name = cover.name if cover and is_copied else _COVER_NAME
        self._cover = year.copied_cell(
            f"{key}/to-trinh",
            "file",
            f"{name}: {t('tờ trình trong hồ sơ', 'submission in the dossier')}",
            self._recorded_file(_SUBMISSION) if is_copied else None,
            lock,
            submission.file if is_copied else Cell(),
        )
        label = f"{name}: {t('ngày gửi hồ sơ', 'dossier sent on')}"
        day = year.date_cell(f"{key}/ngay", label, unit, old, submission.day)
        day = with_deadline(year, day, unit, "dossier")
        self.day = year.declare(replace(day, lock_reason=day.lock_reason or lock))

    def _recorded_file(self, kind: str) -> object:
        return stored_file(self._documents[kind].sha256 if kind in self._documents else None)

    def facts(self) -> Iterator[Fact]:
        sent, cover, submission = self.sent, self._cover, self._submission
        old, documents = sent.recorded_item, dict(self._documents)
        is_typed = any(cell.is_changed and cell.value for cell in self.files.values())
        if not (sent.value or is_typed) or (old and self.day.value is None):
            return
        if cover.value:
            name, sha256 = self._cover_name, cover.value.sha256
            documents[_SUBMISSION] = b.Document(kind=_SUBMISSION, name=name, sha256=sha256)
        for kind, cell in self.files.items():
            if cell.is_changed and cell.value:
                documents[kind] = b.Document(
                    kind=kind, name=self._names[kind], sha256=cell.value.sha256
                )
            elif cell.is_changed:
                del documents[kind]
        yield Fact(
            [sent, *self.files.values(), cover, self.day],
            b.DossierSubmitted,
            self._unit,
            {
                "unit": self._unit,
                "titles": self.titles or (old and old.data_as(b.DossierSubmitted).titles),
                "documents": [*documents.values()],
            },
            old,
            self.day.value,
            cover.value and cover.value.sha256,
            required_cells=(sent,) if old else (sent, submission.file, submission.day),
            refusal_advice=None if self.titles else (Code.DECISION_UNFOUNDED, _NOT_PROPOSED),
        )
