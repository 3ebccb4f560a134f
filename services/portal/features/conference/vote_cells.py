"""The cells of a conference's votes: a round's count, the decision of a tie, and an agreement without a vote."""

from collections.abc import Iterable, Iterator
from typing import Any, Final, get_args

from services.portal.core.signing import findings
from services.portal.core.workspace.cells import Cell, Kind
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from thidua.contracts import ballots as b
from thidua.deciding.rule_versions import OWN_COUNT_RETYPED_SINCE
from thidua.words.codes import Word
from thidua.words.plurals import format_count
lazy from services.ballots.queries import Ballot
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from services.portal.features.conference.session import Session
lazy from thidua.contracts import EventData
lazy from thidua.contracts.rulebook import Question

SWITCH_TO_VOTE: Final = Word(
    "Nếu có bỏ phiếu: ở thẻ Quy chế, mục “Cách tổ chức”, bỏ dấu “thống nhất, không bỏ phiếu” của danh hiệu này, rồi ghi số phiếu ở thẻ Hội nghị.",
    "If there was a vote, clear this title's “agreed without a vote” under “Organisation” in the rulebook, and then enter the votes.",
)


def question_title(year: YearEditor, about: str, for_year: int | None = None) -> str:
    titles = {
        title.code: title.name_en if year.formatter.english else title.name_vi
        for title in year.titles
    }
    if about not in get_args(b.Office):
        return titles.get(about, about)
    number = for_year or year.frame.year + 1
    following = year.registry.terms(year.frame.cluster, number).span(number)
    return f"{year.t('Bầu', 'Election of the')} {year.formatter.inline_label('office', about)} {following}"


def _result_lock(year: YearEditor, session: Session, old: RecordedItem[EventData] | None) -> str:
    """Return who can change a result. Once it is recorded, that takes an annulment."""
    if old and old.signer and year.is_editable:
        name = year.formatter.name(old.signer)
        if isinstance(old.data, b.VoteRecorded):
            when = year.t("khi năm thi đua còn mở", "while the year is open")
            if year.judge_version < OWN_COUNT_RETYPED_SINCE:
                when = year.t(
                    "sau khi cơ quan chủ trì chuyển sang bộ quy tắc mới",
                    "once the authority has activated the new rules",
                )
            return year.t(
                f"{name} đã tự ký kết quả này, và tự sửa được lỗi đánh máy {when}. Muốn đổi kết quả, cơ quan chủ trì hủy ở mục Sửa sai sót.",
                f"{name} signed this result itself, and can correct a typing error {when}. For another outcome, the authority annuls it on the corrections page.",
            )
        return year.t(
            f"{name} đã tự ký kết quả này. Muốn sửa, cơ quan chủ trì hủy kết quả ở mục Sửa sai sót, rồi Cụm ghi lại.",
            f"{name} signed this result itself. The authority annuls it on the corrections page, and the cluster then enters it again.",
        )
    return year.lock_reason(AUTHORITY) if old else session.lock_reason


def _is_own_count(
    year: YearEditor, session: Session, old: RecordedItem[b.VoteRecorded] | None
) -> bool:
    """Return whether the signer is a unit that recorded this count itself, and so may retype but not annul it."""
    if old is None or year.is_authority or not year.is_editable or year.frame.closed:
        return False
    if year.judge_version < OWN_COUNT_RETYPED_SINCE or old.signer not in {None, year.request.code}:
        return False
    return session.state(year).count_signer(old.data.ballot) == year.request.source


class Count:
    """The cells of one round, filled in from *old* if it was recorded. A blank row is no nominee."""

    def __init__(
        self,
        year: YearEditor,
        session: Session,
        question: Question,
        number: int,
        units: Iterable[str],
        old: RecordedItem[b.VoteRecorded] | None,
        *,
        round_number: int,
        is_live: bool = False,
    ) -> None:
        t, data = year.t, old and old.data
        self._session, self.question, self.old, self.is_live = session, question, old, is_live
        """A round *is_live* if the members voted in the system, so that it has no cells."""
        self._is_own = _is_own_count(year, session, old)
        self._needs_statement = self._is_own and not year.is_typing_error
        self.is_retyped = year.is_typing_error or self._is_own
        """Whether a recorded count is corrected in place."""
        self.title = question_title(year, question.about, session.election_year(year))
        if round_number > 1:
            self.title += f", {t('vòng', 'round')} {round_number}"
        elif number:
            self.title += f", {t('cuộc bỏ phiếu mới', 'new vote')}"
        self.units = list(dict.fromkeys(units))
        self.cells: list[Cell] = []
        self._key = f"phieu/{question.about}/{number}"
        self._lock = "" if self._is_own else _result_lock(year, session, old)
        self.marks: dict[str, tuple[Cell, Cell]] = {}
        self.details: dict[str, Cell] = {}
        if not is_live:
            for unit in self.units:
                mark, name = data and data.marks.get(unit), year.formatter.name(unit)
                labels = (
                    f"{name}, {t('tán thành', 'for')}",
                    f"{name}, {t('không tán thành', 'against')}",
                )
                self.marks[unit] = (
                    self._cell(year, f"co/{unit}", "whole", labels[0], mark and mark.yes),
                    self._cell(
                        year, f"khong/{unit}", "whole", labels[1], (mark and mark.no) or None
                    ),
                )
        self._as_listed = year.formatter.sort_as_listed(self.marks)
        if old or self.is_filled:
            self._add_details(year)
        self._is_invalid = any(map(year.error_of, self.cells))

    def _cell(
        self, year: YearEditor, name: str, kind: Kind, label: str, recorded: object, **options: Any
    ) -> Cell:
        key, lock = f"{self._key}/{name}", options.pop("lock_reason", self._lock)
        cell = year.cell(
            key, kind, f"{self.title}: {label}", recorded, lock, recorded_item=self.old, **options
        )
        self.cells.append(cell)
        return cell

    def _add_details(self, year: YearEditor) -> None:
        """Add the cells that say how the vote was taken. Those of a paper ballot appear once it is chosen."""
        t, data = year.t, self.old and self.old.data
        rulebook, details = year.frame.rulebook, self.details
        methods = {"paper": t("Phiếu kín", "Paper ballot")}
        if data or (rulebook and self.question.about in rulebook.by_hands):
            methods["hands"] = t("Giơ tay", "Show of hands")
        self._attending = self._session.attending(year)
        details["method"] = self._cell(
            year,
            "hinh-thuc",
            "choice",
            t("Hình thức", "Method"),
            data and data.method,
            options=methods,
            suggested=None if data else [*methods][-1],
        )
        voted = t("Số đơn vị biểu quyết", "Units that voted")
        if self._is_own:
            # If it followed the attendance, correcting that would always have to be a typing error.
            details["issued"] = self._cell(year, "phat-ra", "whole", voted, data and data.issued)
        else:
            details["issued"] = year.copied_cell(
                f"{self._key}/phat-ra",
                "whole",
                f"{self.title}: {voted}",
                data and data.issued,
                self._lock,
                Cell(label=t("theo điểm danh", "as many as attended"), value=self._attending),
                recorded_item=self.old,
            )
            self.cells.append(details["issued"])
        if details["method"].value != "paper":
            return
        details["record"] = self._cell(
            year,
            "bien-ban",
            "line",
            t("Số, ngày biên bản kiểm phiếu", "Number and date of the counting record"),
            data and data.record,
            lock_reason=year.lock_reason(self._session.by, self.old),
        )
        details["returned"] = self._cell(
            year,
            "thu-ve",
            "whole",
            t("Số phiếu thu về", "Slips returned"),
            data.returned if data and data.returned != data.issued else None,
            default=str(details["issued"].value or ""),
            assumption=t("Mọi phiếu phát ra đều đã thu về", "Every slip that was issued came back"),
        )
        for why in get_args(b.InvalidReason):
            label = f"{t('Phiếu không hợp lệ', 'Invalid slips')}: {year.formatter.inline_label('invalid', why)}"
            details[why] = self._cell(
                year, f"hong/{why}", "whole", label, data and data.invalid.get(why)
            )

    @property
    def is_filled(self) -> bool:
        return any(cell.text for pair in self.marks.values() for cell in pair)

    @property
    def is_changed(self) -> bool:
        """Whether the draft changes anything on which the result rests."""
        return bool(self.edited)

    @property
    def edited(self) -> list[Cell]:
        cells = (cell for cell in self.cells if cell is not self.details.get("record"))
        return [
            cell
            for cell in cells
            if cell.is_changed or (cell.changes_with_source and not cell.lock_reason)
        ]

    def _excess(self) -> Iterator[Fault]:
        """Yield the totals that exceed what they are a part of. A judge would refuse them without naming the cell."""
        issued, returned, most = (
            self.details["issued"],
            self.details.get("returned"),
            self._attending,
        )
        if issued.value > most:
            yield Fault(
                issued,
                Word(
                    f"Chỉ có {most} đơn vị dự họp.", f"Only {format_count(most, 'unit')} attended."
                ),
            )
        if returned and (returned.value or 0) > (most := issued.value):
            yield Fault(
                returned,
                Word(
                    f"Chỉ phát ra {most} phiếu.",
                    f"The meeting issued only {format_count(most, 'slip')}.",
                ),
            )

    @property
    def _needs_record(self) -> list[Cell]:
        has_scan = self.old and self.old.data.document
        return [self.details["record"]] if "record" in self.details and not has_scan else []

    def as_held(self, ballot: Ballot) -> Iterator[Fact | Fault]:
        """Yield the round as it stands in the log. Unless it was mistyped, only the number of its counting record can change."""
        if self.old is None:
            yield Fact([], b.BallotOpened, AUTHORITY, {"ballot": ballot.name})
        elif self._needs_statement and self.is_changed:
            message = Word(
                "Số phiếu đã ký chỉ tự sửa được khi gõ nhầm và kết quả không đổi: chọn “Tôi gõ nhầm” ở bước xem lại. Nếu kết quả đổi, hãy đề nghị cơ quan chủ trì hủy cuộc bỏ phiếu.",
                "You can change a signed count only as a typing error with the same outcome: choose “I mistyped this” in the review. For another outcome, ask the authority to annul the vote.",
            )
            yield Fault(self.edited[0], message)
        elif self.is_retyped and self.is_changed:
            for fact in self.facts(ballot.name, self.old.data.for_year, ballot.previous):
                if isinstance(fact, Fact):
                    yield fact._replace(
                        actor=self.old.signer or fact.actor,
                        recorded_item=self.old,
                        values={"record": None, **fact.values},
                    )
                else:
                    yield fact
        else:
            record = self.details["record"].value if "record" in self.details else None
            fact = self._session.act(
                self.cells, b.VoteRecorded, self.old, ballot=ballot.name, record=record
            )
            yield fact._replace(required_cells=self._needs_record)

    def facts(
        self, name: str, for_year: int | None, previous: str | None
    ) -> Iterator[Fact | Fault]:
        """Yield the round as the new ballot *name*, if it has counts. The votes that remain count as no opinion."""
        if not self.is_filled or self._is_invalid:
            return
        details = self.details
        yield from self._excess()
        # The rows follow the ranking, which a corrected score can change.
        nominees = {
            unit: self.marks[unit]
            for unit in self._as_listed
            if previous or any(cell.value is not None for cell in self.marks[unit])
        }
        needs = [*(yes for yes, _ in nominees.values()), details["method"], details["issued"]]
        values = {field: cell.value for field, cell in details.items() if cell.value is not None}
        invalid = {why: values.pop(why) for why in get_args(b.InvalidReason) if why in values}
        valid = values.setdefault("returned", values["issued"]) - sum(invalid.values())
        marks = {}
        for unit, (yes, no) in nominees.items():
            counted = {"yes": yes.value or 0, "no": no.value or 0}
            marks[unit] = counted | {"none": valid - sum(counted.values())}
            if marks[unit]["none"] < 0:
                yield Fault(
                    no if no.is_changed and counted["yes"] <= valid else yes,
                    Word(
                        f"Chỉ có {valid} phiếu hợp lệ.",
                        f"The ballot has only {format_count(valid, 'valid vote')}.",
                    ),
                )
        fact = self._session.act(
            self.cells,
            b.VoteRecorded,
            ballot=name,
            about=self.question.about,
            for_year=for_year,
            previous=previous,
            document=self.old.data.document if self.old and "record" in details else None,
            valid=valid,
            invalid=invalid,
            marks=marks,
            **values,
        )
        yield fact._replace(required_cells=[*needs, *self._needs_record])

    def void_faults(self) -> Iterator[Fault]:
        """Yield why a valid count gave no ballot."""
        message = Word(
            "Không đủ số đơn vị biểu quyết, nên cuộc bỏ phiếu không có giá trị.",
            "Too few units voted, so this ballot would be void.",
        )
        yield Fault(self.details["issued"], message)

    def unplanned_faults(self) -> Iterator[Fault]:
        """Yield why an edited round that the rules no longer call for cannot keep its votes."""
        message = Word(
            "Không ghi lại được vòng này theo kết quả vòng trước, quy chế và bảng xếp hạng hiện nay; muốn bỏ, hãy xóa hết số phiếu.",
            "The earlier rounds, the rules and the ranking now allow no such round. To remove it, clear all its votes.",
        )
        if self.is_filled:
            yield Fault(self.edited[0], message)


class Tie:
    """The choice among the units that a round left tied, filled in from *old* if it was recorded."""

    is_retyped = False

    def __init__(
        self,
        year: YearEditor,
        session: Session,
        ballot: Ballot,
        number: int,
        old: RecordedItem[b.TieDecided] | None,
    ) -> None:
        self._session, self.ballot, self.old = session, ballot, old
        self.title = f"{question_title(year, ballot.about, ballot.for_year)}: {year.t('phân định', 'the tie')}"
        self.is_by_lots = ballot.tied is not None and ballot.tied.left_to == "lots"
        tied = ballot.tied.among if ballot.tied else ()
        self.chosen = {
            unit: year.cell(
                f"phieu/{ballot.about}/{number}/chon/{unit}",
                "yes",
                f"{self.title}: {year.formatter.name(unit)}",
                old is not None and unit in old.data.chosen,
                _result_lock(year, session, old),
                recorded_item=old,
            )
            for unit in tied
        }
        usual = "Bốc thăm tại hội nghị" if self.is_by_lots else "Hội nghị thảo luận và quyết định"
        self.reason = year.cell(
            f"phieu/{ballot.about}/{number}/ly-do",
            "line",
            f"{self.title}: {year.t('lý do', 'reason')}",
            old.data.reason if old and old.data.reason != usual else None,
            _result_lock(year, session, old),
            recorded_item=old,
            default=usual,
            is_prose=True,
        )
        self.cells = [*self.chosen.values(), self.reason]

    @property
    def is_changed(self) -> bool:
        return any(cell.is_changed for cell in self.cells)

    def as_held(self, ballot: Ballot) -> Iterator[Fact]:
        yield self._session.act(self.cells, b.TieDecided, self.old, ballot=ballot.name)

    def facts(self) -> Iterator[Fact]:
        if chosen := [unit for unit, cell in self.chosen.items() if cell.value]:
            yield self._session.act(
                self.cells,
                b.TieDecided,
                ballot=self.ballot.name,
                chosen=chosen,
                reason=self.reason.value or self.reason.placeholder,
            )


class Consent:
    """The units that the conference proposes for a title without a vote."""

    def __init__(self, year: YearEditor, session: Session, about: str) -> None:
        self._session, self.about, self.title = session, about, question_title(year, about)
        self.agreements = [x for x in year.recorded.all(b.TitleAgreed) if x.data.title == about]
        agreed = {unit: old for old in self.agreements for unit in old.data.units}
        state = session.state(year)
        candidates = (
            [x.unit for x in state.candidates(about)] if about in state.consensus_titles else []
        )
        self.cells = {
            unit: year.cell(
                f"thong-nhat/{about}/{unit}",
                "yes",
                f"{self.title}: {year.formatter.name(unit)}",
                unit in agreed,
                _result_lock(year, session, agreed.get(unit)),
                recorded_item=agreed.get(unit),
            )
            for unit in dict.fromkeys((*candidates, *agreed))
        }
        # The list is one agreement, so whoever may annul it replaces it. Anybody else adds to it.
        is_edited = any(cell.is_changed for cell in self.cells.values())
        is_edited = is_edited or self._is_half_replaced(year)
        self._kept = [x for x in self.agreements if not is_edited or _result_lock(year, session, x)]
        self.is_changed = len(self._kept) < len(self.agreements)

    def questions(self, year: YearEditor) -> Iterator[findings.Question]:
        """Ask before a first agreement is recorded. The minutes deny a vote, which only a template may have suggested."""
        if not self.agreements and any(cell.value for cell in self.cells.values()):
            text = year.t(
                f"{self.title}: biên bản sẽ ghi là hội nghị thống nhất, không bỏ phiếu.",
                f"{self.title}: the minutes will say that the conference agreed without a vote.",
            )
            answer = year.t(
                f"Hội nghị không bỏ phiếu về {self.title}", f"No vote was held on {self.title}"
            )
            yield findings.Question(f"{text} {year.t(*SWITCH_TO_VOTE[:2])}", answer)

    def _is_half_replaced(self, year: YearEditor) -> bool:
        """Return whether an interrupted batch has annulled the latest agreement, and not yet entered the new list."""
        if not year.is_resuming or not any(cell.key in year.draft for cell in self.cells.values()):
            return False
        ever = [data for data in year.recorded.history(b.TitleAgreed) if data.title == self.about]
        return bool(ever) and ever[-1] not in [old.data for old in self.agreements]

    def held_facts(self) -> Iterator[Fact]:
        for old in self._kept:
            at = [self.cells[unit] for unit in old.data.units]
            yield self._session.act(at, b.TitleAgreed, old, ballot=old.data.ballot)

    def facts(self, name: str) -> Iterator[Fact]:
        agreed = {unit for old in self._kept for unit in old.data.units}
        cells = {unit: cell for unit, cell in self.cells.items() if unit not in agreed}
        if units := [unit for unit, cell in cells.items() if cell.value]:
            at = [*cells.values()]
            yield self._session.act(at, b.TitleAgreed, ballot=name, title=self.about, units=units)
