"""The tables of a conference's votes: a table for each round, and the decisions on ties and by consent."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final, get_args

from services.portal.core.workspace.cells import Cell, Heading, Kind, Row, Table
from services.portal.core.workspace.editor import AUTHORITY
from services.portal.features.rulebook.rulebook_summary import describe_threshold
from thidua.contracts import ballots as b
from thidua.refusals import Code

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from services.ballots.queries import Ballot, Candidate
    from services.portal.core.workspace.recorded import Version
    from services.portal.features.conference.session import Session
    from thidua.contracts.rulebook import Question

_OFFICES: Final = get_args(b.Office)


def vote_tables(session: Session) -> Iterator[Table]:
    """Yield the tables of the titles, which need a ranking, and then those of next year's offices."""
    rulebook, state = session.year.frame.rulebook, session.state
    questions = rulebook.voting.questions if rulebook else ()
    if state.ranking is not None or state.proposals:
        for question in questions:
            if question.about not in (*_OFFICES, *state.consensus_titles):
                yield from _question_tables(session, question)
        yield from (_consent_table(session, title) for title in state.consensus_titles)
    for question in questions:
        if question.about in _OFFICES:
            yield from _question_tables(session, question)


def _question_tables(session: Session, question: Question) -> Iterator[Table]:
    """Yield the rounds that were held, and those that follow from the counts in the draft, until one is blank or refused."""
    year, number = session.year, 0
    held = _held(session, question)
    versions = [year.recorded.find(b.VoteRecorded, ballot=ballot.name) for ballot in held]
    for ballot, old in zip(held, versions, strict=True):
        units = (
            ballot.nominees
            if ballot.previous or old is None
            else (*ballot.nominees, *session.state.members)
        )
        count = _Count(
            session, question, number, dict.fromkeys(units, ""), old, is_live=old is None
        )
        if count.is_changed:
            if not _annul(session, count, held[number:]):
                yield count.table(None)
                return
            break
        yield count.table(ballot)
        number += 1
    while True:
        item = session.state.agenda_item(question)
        if item.open_tie is not None:
            table, is_decided = _tie_table(session, item.open_tie, number)
            yield table
            if is_decided:
                continue
        vote = item.next_vote
        # A title's places that stay free are voted on again only from the conference screen.
        if vote is None or (number and vote.previous is None and item.for_year is None):
            return
        candidates = {
            candidate.unit: _obstacle(session, candidate) for candidate in vote.candidates
        }
        count = _Count(
            session, question, number, candidates, versions[number] if number < len(held) else None
        )
        decided = count.plan(item.for_year, vote.previous)
        yield count.table(decided)
        if decided is None:
            return
        number += 1


def _held(session: Session, question: Question) -> list[Ballot]:
    return [
        ballot for ballot in session.state.agenda_item(question).ballots if ballot.state != "voided"
    ]


def _annul(session: Session, count: _Count, rounds: Sequence[Ballot]) -> bool:
    """Plan the annulment of a round whose counts the user changed, and of the rounds that followed from it."""
    year = session.year
    year.warnings.append(
        year.t(
            f"{count.title}: kết quả đã ghi sẽ bị hủy và được tính lại theo số phiếu mới.",
            f"{count.title}: the recorded result is annulled, and decided again from the new counts.",
        )
    )
    withdrawals = (
        b.BallotEventWithdrawn(
            event=b.BallotOpened.word(), item={"ballot": ballot.name}, reason=year.reason
        )
        for ballot in reversed(rounds)
    )
    return all(year.publish(count.cells, withdrawal, AUTHORITY) for withdrawal in withdrawals)


def _obstacle(session: Session, candidate: Candidate) -> str:
    """Return why a unit cannot be a nominee, or nothing if it can."""
    refused, formatter = candidate.obstacle, session.year.formatter
    if refused is None:
        return ""
    if refused.code is Code.EXCLUSIVE_TITLE:
        title = formatter.title_or_office_name(str(refused.facts["holds"]))
        return formatter.t(f"Đã được xét “{title}”.", f"Already stands for “{title}”.")
    if refused.code is Code.OVERLAP:
        return formatter.t("Đã giữ chức danh khác.", "Already holds the other office.")
    return formatter.explain_refusal({"code": refused.code, "facts": refused.facts})["detail"]


def _title(session: Session, about: str) -> str:
    year = session.year
    titles = {
        title.code: title.name_en if year.formatter.english else title.name_vi
        for title in (year.regulation.titles if year.regulation else ())
    }
    following = year.formatter.terms.span(year.frame.year + 1)
    return (
        titles.get(about)
        or f"{year.t('Bầu', 'Election of the')} {year.formatter.inline_label('office', about)} {following}"
    )


class _Count:
    """The cells of one round. *candidates* maps each unit to the reason why it is not eligible; a blank row is no nominee."""

    def __init__(
        self,
        session: Session,
        question: Question,
        number: int,
        candidates: dict[str, str],
        old: Version | None,
        *,
        is_live: bool = False,
    ) -> None:
        self.session, self.question, self.old, self.candidates, self.is_live = (
            session,
            question,
            old,
            candidates,
            is_live,
        )
        year, t = session.year, session.year.t
        self.title = _title(session, question.about) + (
            f", {t('vòng', 'round')} {number + 1}" if number else ""
        )
        self.cells: list[Cell] = []
        self._key, data = f"phieu/{question.about}/{number}", old and old.data
        self._lock = year.lock(AUTHORITY) or year.lock(session.by, old) if old else session.lock
        self.marks: dict[str, tuple[Cell, Cell]] = {}
        self.details: dict[str, Cell] = {}
        if is_live:
            return
        for unit in candidates:
            mark, name = data and data.marks.get(unit), year.formatter.name(unit)
            self.marks[unit] = (
                self._cell(
                    f"co/{unit}", "whole", f"{name}, {t('tán thành', 'for')}", mark and mark.yes
                ),
                self._cell(
                    f"khong/{unit}",
                    "whole",
                    f"{name}, {t('không tán thành', 'against')}",
                    (mark and mark.no) or None,
                ),
            )
        if old or self.is_filled:
            self._add_details()

    def _cell(self, name: str, kind: Kind, label: str, recorded: object, **options: Any) -> Cell:
        cell = self.session.year.cell(
            f"{self._key}/{name}",
            kind,
            f"{self.title}: {label}",
            recorded,
            self._lock,
            version=self.old,
            **options,
        )
        self.cells.append(cell)
        return cell

    def _add_details(self) -> None:
        """Add the cells that say how the vote was taken. Those of a paper ballot appear once it is chosen."""
        year, t, data, state = (
            self.session.year,
            self.session.year.t,
            self.old and self.old.data,
            self.session.state,
        )
        allows_hands = (
            year.frame.rulebook is not None and self.question.about in year.frame.rulebook.by_hands
        )
        methods = {"paper": t("Phiếu kín", "Paper ballot")} | (
            {"hands": t("Giơ tay", "Show of hands")} if allows_hands or data else {}
        )
        attending = len(state.voters & state.conference.attending) if state.conference else 0
        labels = {
            "method": t("Hình thức", "Method"),
            "issued": t("Số đơn vị biểu quyết", "Units that voted"),
        }
        self.details["method"] = self._cell(
            "hinh-thuc",
            "choice",
            labels["method"],
            data and data.method,
            options=methods,
            suggested=None if data else [*methods][-1],
        )
        self.details["issued"] = self._cell(
            "phat-ra",
            "whole",
            labels["issued"],
            data and data.issued,
            suggested=None if data else attending,
        )
        if self.details["method"].value == "paper":
            issued = str(self.details["issued"].value or "")
            self.details["record"] = self._cell(
                "bien-ban",
                "line",
                t("Số, ngày biên bản kiểm phiếu", "Number and date of the counting record"),
                data and data.record,
            )
            self.details["returned"] = self._cell(
                "thu-ve",
                "whole",
                t("Số phiếu thu về", "Slips returned"),
                data.returned if data and data.returned != data.issued else None,
                placeholder=issued,
            )
            for why in get_args(b.InvalidReason):
                label = f"{t('Phiếu không hợp lệ', 'Invalid slips')}: {year.formatter.inline_label('invalid', why)}"
                self.details[why] = self._cell(
                    f"hong/{why}", "whole", label, data and data.invalid.get(why)
                )

    @property
    def is_filled(self) -> bool:
        return any(cell.text for pair in self.marks.values() for cell in pair)

    @property
    def is_changed(self) -> bool:
        return any(cell.is_changed for cell in self.cells)

    def plan(self, for_year: int | None, previous: str | None) -> Ballot | None:
        """Plan the round if it has counts, and return its result. The votes that remain count as no opinion."""
        session, year, details = self.session, self.session.year, self.details
        nominees = {
            unit: pair
            for unit, pair in self.marks.items()
            if previous or any(cell.value is not None for cell in pair)
        }
        if not self.is_filled or any(cell.error for cell in self.cells):
            return None
        scan = self.old and self.old.data.document
        paper = [details["record"]] if "record" in details and not scan else []
        if not year.require(
            session.day,
            *(yes for yes, _ in nominees.values()),
            details["method"],
            details["issued"],
            *paper,
        ):
            return None
        values = {name: cell.value for name, cell in details.items() if cell.value is not None}
        invalid = {why: values.pop(why) for why in get_args(b.InvalidReason) if why in values}
        valid = values.setdefault("returned", values["issued"]) - sum(invalid.values())
        marks = {}
        for unit, (yes, no) in nominees.items():
            marks[unit] = {
                "yes": yes.value,
                "no": no.value or 0,
                "none": valid - yes.value - (no.value or 0),
            }
            if marks[unit]["none"] < 0:
                year.fail(
                    [yes], year.t(f"Chỉ có {valid} phiếu hợp lệ.", f"Only {valid} votes are valid.")
                )
                return None
        for cell in self.cells if self.old else ():
            year.keep(cell, cell.value)
        name = session.state.unused_name("phieu")
        vote = {
            "ballot": name,
            "about": self.question.about,
            "for_year": for_year,
            "previous": previous,
            "document": scan if "record" in details else None,
        }
        if not session.publish(
            self.cells,
            b.VoteRecorded,
            conference=session.name,
            valid=valid,
            invalid=invalid,
            marks=marks,
            **vote,
            **values,
        ):
            return None
        ballot = next(
            (ballot for ballot in _held(session, self.question) if ballot.name == name), None
        )
        if ballot is None:
            year.fail(
                [details["issued"]],
                year.t(
                    "Không đủ số đơn vị biểu quyết, nên cuộc bỏ phiếu không có giá trị.",
                    "Too few units voted, so this ballot would be void.",
                ),
            )
        return ballot

    def table(self, ballot: Ballot | None) -> Table:
        """Return the round's table, with each nominee's result if *ballot* is the decided round."""
        year, t, ranking = self.session.year, self.session.year.t, self.session.state.ranking
        passed = {
            *(ballot.outcome.passed if ballot and ballot.outcome else ()),
            *(ballot.settled.chosen if ballot and ballot.settled else ()),
        }
        open_units = {
            *(ballot.ordered.among if ballot and ballot.ordered else ()),
            *(ballot.tied_nominees if ballot else ()),
        }
        ranks, rows = ranking.ranks if ranking else {}, []
        for unit in sorted(
            self.candidates, key=lambda unit: (ranks.get(unit, len(ranks) + 1), unit)
        ):
            result = (
                t("✓ Đạt", "✓ Passed")
                if unit in passed
                else t("Chưa phân định", "Undecided")
                if unit in open_units
                else self.candidates[unit]
            )
            rows.append(
                Row(
                    year.formatter.name(unit),
                    [
                        Cell(str(ranks.get(unit, "")), "number"),
                        *self.marks.get(unit, ()),
                        Cell(result),
                    ],
                )
            )
        rows += [
            Row(cell.label.removeprefix(f"{self.title}: "), [Cell(), cell])
            for cell in self.details.values()
        ]
        counts = [] if self.is_live else [t("Tán thành", "For"), t("Không tán thành", "Against")]
        headings = [
            [
                *map(
                    Heading,
                    (t("Đơn vị", "Unit"), t("Hạng", "Rank"), *counts, t("Kết quả", "Result")),
                )
            ]
        ]
        is_public = ballot is not None and (
            self.is_live or (self.old is not None and not self.is_changed)
        )
        links = (
            [(t("Xem cuộc bỏ phiếu", "See the ballot"), year.public_url(f"bo-phieu/{ballot.name}"))]
            if ballot and is_public
            else []
        )
        if ballot is not None and not is_public:
            year.effects.append(
                Table(
                    self.title,
                    [row for row in rows[: len(self.candidates)] if row.cells[1].text],
                    headings,
                )
            )
        return Table(
            self.title, rows, headings, describe_threshold(self.question, year.formatter), links
        )


def _tie_table(session: Session, ballot: Ballot, number: int) -> tuple[Table, bool]:
    """Return the choice among units that stay tied, and whether the draft decides it."""
    year, t = session.year, session.year.t
    title, key = (
        f"{_title(session, ballot.about)}: {t('phân định', 'the tie')}",
        f"phieu/{ballot.about}/{number}/chon",
    )
    cells = {
        unit: year.cell(
            f"{key}/{unit}", "yes", f"{title}: {year.formatter.name(unit)}", None, session.lock
        )
        for unit in ballot.tied_nominees
    }
    by_lots = ballot.tied is not None and ballot.tied.left_to == "lots"
    reason = "Bốc thăm tại hội nghị" if by_lots else "Hội nghị thảo luận và quyết định"
    chosen = [unit for unit, cell in cells.items() if cell.value]
    is_decided = bool(chosen) and session.publish(
        [*cells.values()],
        b.TieDecided,
        ballot=ballot.name,
        conference=session.name,
        chosen=chosen,
        reason=reason,
    )
    rows = [Row(year.formatter.name(unit), [cell]) for unit, cell in cells.items()]
    note = (
        t("Đánh dấu đơn vị trúng thăm.", "Tick the units that were drawn.")
        if by_lots
        else t("Đánh dấu đơn vị được hội nghị chọn.", "Tick the units that the conference chose.")
    )
    return Table(
        title, rows, [[Heading(t("Đơn vị", "Unit")), Heading(t("Được chọn", "Chosen"))]], note
    ), is_decided


def _consent_table(session: Session, about: str) -> Table:
    """Return the units that the conference proposes for a title without a vote."""
    year, t, state, title = session.year, session.year.t, session.state, _title(session, about)
    agreed = t(
        "Muốn bỏ, cơ quan chủ trì rút lại việc thống nhất ở mục Sửa sai sót.",
        "To remove it, the authority withdraws the agreement on its corrections page.",
    )
    cells, rows = {}, []
    for candidate in state.candidates(about):
        unit, is_proposed = candidate.unit, about in state.proposals.get(candidate.unit, ())
        name = year.formatter.name(unit)
        cells[unit] = year.cell(
            f"thong-nhat/{about}/{unit}",
            "yes",
            f"{title}: {name}",
            is_proposed,
            session.lock or (agreed if is_proposed else ""),
        )
        rows.append(
            Row(name, [cells[unit], Cell("" if is_proposed else _obstacle(session, candidate))])
        )
    if units := [unit for unit, cell in cells.items() if cell.is_changed]:
        session.publish(
            [*cells.values()],
            b.TitleAgreed,
            conference=session.name,
            ballot=state.unused_name("thong-nhat"),
            title=about,
            units=units,
        )
    return Table(
        title,
        rows,
        [
            [
                Heading(t("Đơn vị", "Unit")),
                Heading(t("Thống nhất đề nghị", "Agreed")),
                Heading(t("Ghi chú", "Note")),
            ]
        ],
    )
