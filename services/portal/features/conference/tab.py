"""The Conference tab, which one person fills in during the meeting or afterwards from its minutes."""

from collections.abc import Iterator
from functools import partial
from typing import Final
from urllib.parse import urlencode

from services.ballots import queries as ballots
from services.portal.core.signing.findings import Information
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields, number_cell
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.core.workspace.tabs import Link, Note, Part, Tab
from services.portal.features.conference.session import Session
from services.portal.features.conference.vote_parts import Votes
from services.portal.features.scoring.tab import CLOSED_ON
from services.reporting.read_models.conference.conferences import Conference, list_conferences
from services.reporting.read_models.conference.standing import read_meeting_kinds
from services.reporting.read_models.voting.ballot_queries import Ballot, ballot_names, list_ballots
from thidua.contracts import ballots as b
from thidua.words.codes import Word
from thidua_server.rules.meetings import is_by_election
lazy from services.portal.core.workspace.editor import YearEditor


class _Approval:
    """Whether the conference approved the current ranking. A new ranking is never approved unasked."""

    def __init__(self, year: YearEditor, session: Session, ranking: int) -> None:
        self._session, self.ranking = session, ranking
        old = year.recorded.find(b.RankingApproved, ranking=ranking)
        self._accepted = year.recorded.find(
            b.ScoresAccepted, conference=session.name, ranking=ranking
        )
        self._closed_on = year.cells.get(CLOSED_ON, Cell())
        self.cell = year.cell(
            "hoi-nghi/thong-qua",
            "yes",
            year.t(
                "Hội nghị đã thông qua bảng xếp hạng này", "The conference approved this ranking"
            ),
            old is not None,
            year.lock_reason(session.by, old),
            recorded_item=old,
            suggested=session.is_new or None,
        )
        # Closing again with the same result keeps the ranking's date, so the judge would not see a later closing.
        closing, is_record = (
            self._closed_on.recorded_item,
            year.actor_code(session.by) != year.request.code,
        )
        self._is_dated = (
            old.step.is_dated_by_record
            if old
            else is_record and closing is not None and closing.step.is_dated_by_record
        )

    def facts(self, *, has_title_votes: bool) -> Iterator[Fact | Fault]:
        session, cell, closed_on = self._session, self.cell, self._closed_on
        if cell.value or (self._accepted and (has_title_votes or not cell.is_changed)):
            yield session.act([cell], b.ScoresAccepted, self._accepted, ranking=self.ranking)
        if cell.value:
            yield session.act([cell], b.RankingApproved, cell.recorded_item, ranking=self.ranking)
        if (
            cell.value
            and self._is_dated
            and closed_on.kind == "day"
            and closed_on.recorded_text
            and closed_on.value
            and session.day.value < closed_on.value
        ):
            message = Word(
                "Hội nghị đã thông qua bảng xếp hạng, nên ngày họp không thể trước ngày chốt điểm; hãy sửa cả hai ngày.",
                "The conference approved the ranking, so it cannot precede the closing of scoring; correct both dates.",
            )
            yield Fault(closed_on if closed_on.is_changed else session.day, message)


def _parts(year: YearEditor) -> Iterator[Part]:
    if year.frame.rulebook is None:
        return
    session = Session(year)
    yield Part(tables=partial(_closed_by_elections, year, session))
    yield Part("convening", session.convening)
    if session.day.value is None:
        yield Part(tables=lambda: [_undated_table(year, session)])
        return
    ranking, votes = session.state(year).ranking, Votes(year, session)
    approval = ranking and _Approval(year, session, ranking.version)
    approved = approval.cell if approval else None
    is_convened = not (year.error_of(session.day) or year.error_of(session.place))
    yield Part(
        "meeting",
        partial(session.meeting, approved) if is_convened or session.opened else tuple,
        lambda: [_general_table(year, session, approved), _attendance_table(year, session)],
        lambda: _notes(year, session, approved),
    )
    yield Part("held votes", votes.held_facts, notes=lambda: votes.annulments(year))
    if approval:
        facts = partial(approval.facts, has_title_votes=votes.has_title_votes)
        yield Part(f"approval {approval.ranking}", facts)
    yield from votes.parts(year)
    title = year.t("Thảo luận và kết luận", "Discussion and conclusions")
    yield Part("proceedings", session.proceedings, lambda: [fields(title, *session.texts.values())])
    if not year.invalid_cells:
        yield Part("closing", session.closing)


def _minutes(year: YearEditor, conference: str) -> Link:
    url = year.public_url(f"van-ban/bien-ban-hoi-nghi/{conference}")
    return Link(year.t("Biên bản hội nghị", "Minutes"), url)


def _links(year: YearEditor, session: Session) -> list[Link]:
    screen = Link(
        year.t("Màn hình hội nghị", "Conference screen"), year.desk_url(f"hoi-nghi/{year.cycle}")
    )
    links = []
    if session.opened:
        links.append(_minutes(year, session.name))
    if year.request.code and year.unedited.frame.opened and not session.is_early:
        links.append(screen)
    return links


def _closed_by_elections(year: YearEditor, session: Session) -> Iterator[Table]:
    """Lead to the papers and corrections of each meeting for a by-election whose place on the tab a later one has taken."""
    t = year.t
    read = year.request.read
    kinds = read_meeting_kinds(read, year.cycle)
    for one in list_conferences(read, year.cycle):
        is_past = one.state == "closed" and one.conference != session.name
        if not is_past or kinds[one.conference] != "by-election":
            continue
        day = year.formatter.format_date(one.sitting_starts)
        links = [_minutes(year, one.conference)]
        note = t("Hội nghị đã bế mạc.", "The meeting has closed.")
        if year.request.code:
            corrections = year.desk_url(f"sua-sai?{urlencode({'nam': year.cycle})}")
            links.append(Link(t("Sửa sai sót", "Corrections"), corrections))
            note += t(
                " Đính chính ngày họp, điểm danh hoặc số phiếu ở mục Sửa sai sót.",
                " Correct its date, attendance or count on the corrections page.",
            )
        title = t(f"Hội nghị bầu bổ sung ngày {day}", f"The meeting for a by-election on {day}")
        yield fields(title, note=note, links=links)


def _title(year: YearEditor, session: Session) -> str:
    if session.is_by_election:
        return year.t("Hội nghị bầu bổ sung", "The meeting for a by-election")
    return year.t("Hội nghị tổng kết", "The year-end conference")


def _undated_table(year: YearEditor, session: Session) -> Table:
    note = year.t(
        "Ghi ngày họp để điền điểm danh và số phiếu.",
        "Enter the date to fill in the attendance and the votes.",
    )
    return fields(
        _title(year, session),
        *(session.day, session.time, session.place),
        note="" if session.day.lock_reason else note,
        links=_links(year, session),
    )


def _general_table(year: YearEditor, session: Session, approved: Cell | None) -> Table:
    notes: list[str] = []
    for one in list_conferences(year.request.read, year.cycle):
        if one.conference != session.name:
            notes += _votes_of_other_conference(year, session, one)
        elif one.state == "adjourned":
            notes.append(_adjournment(year, one))
        elif one.resumed:
            day = year.formatter.format_date(one.resumed)
            notes.append(
                year.t(
                    f"Hội nghị đã tạm hoãn và họp lại ngày {day}; chủ trì và điểm danh là của buổi họp lại.",
                    f"The conference was adjourned and resumed on {day}; the presiding unit and the attendance are those of that sitting.",
                )
            )
    notes += _votes_without_meeting(year, session)
    seats = year.ledger.seats(year.cycle, year.today)
    if not session.is_by_election and any(seat.awaits("election") for seat in seats):
        notes.append(
            year.t(
                "Các bảng bầu ở thẻ này là cho năm sau. Chức danh đang khuyết của năm nay được bầu bổ sung ở Màn hình hội nghị.",
                "The elections on this tab are for next year. This year's vacant seat is filled on the conference's screen.",
            )
        )
    if not approved and not session.is_by_election and year.invalid_cells:
        first = year.invalid_cells[0]
        tab = year.tab_of[first.key]
        if tab != "hoi-nghi":
            notes.append(
                year.t(
                    f"Hãy sửa ô “{first.label}” trước; bấm “Xem lại và ký” để đến ô đó.",
                    f"Correct the cell “{first.label}” first; “Review and sign” leads to it.",
                )
            )
    if not approved and not session.is_by_election:
        notes.append(
            year.t(
                "Chưa chốt điểm nên chưa bình xét được danh hiệu.",
                "Titles can be voted on once scoring is closed.",
            )
        )
    return fields(
        _title(year, session),
        *(session.day, session.time, session.place, session.presiding),
        *([session.reason] if session.reason.key else []),
        *([approved] if approved else []),
        session.closed,
        note=" ".join(notes),
        links=_links(year, session),
    )


def _adjournment(year: YearEditor, conference: Conference) -> str:
    if conference.resumes is None:
        return year.t(
            "Hội nghị đang tạm hoãn, chưa định ngày họp lại.",
            "The conference is adjourned without a new date.",
        )
    moment = year.formatter.timestamp(conference.resumes)
    return year.t(
        f"Hội nghị đang tạm hoãn, họp lại {moment}.", f"The conference is adjourned until {moment}."
    )


def _votes_of_other_conference(
    year: YearEditor, session: Session, other: Conference
) -> Iterator[str]:
    """Name the votes of another conference, because the tab shows the year's votes under one date and attendance."""
    ballots_held = list_ballots(year.request.read, year.cycle)
    questions = dict.fromkeys(
        one.about
        for one in ballots_held
        if one.conference == other.conference and _is_on_tab(year, session, one)
    )
    if not questions:
        return
    day = year.formatter.format_date(other.starts)
    names = ", ".join(map(year.formatter.title_or_office_name, questions))
    yield year.t(
        f"Hội nghị ngày {day} đã biểu quyết: {names}; chủ trì và điểm danh của buổi đó có trong biên bản riêng.",
        f"The conference of {day} voted on: {names}. Its own minutes have its presiding unit and attendance.",
    )


def _is_on_tab(year: YearEditor, session: Session, ballot: Ballot) -> bool:
    return is_by_election(ballot.about, ballot.for_year, year.frame.year) == session.is_by_election


def _votes_without_meeting(year: YearEditor, session: Session) -> Iterator[str]:
    """Name the written votes, which the tab also shows under the conference's date."""
    read = year.request.read
    names = ballot_names(read, year.cycle, english=year.formatter.english)
    shown = (one for one in list_ballots(read, year.cycle) if _is_on_tab(year, session, one))
    written = [names[one.ballot] for one in shown if not one.conference]
    if written:
        yield f"{year.t('Biểu quyết không qua hội nghị', 'Voted on without a meeting')}: {'; '.join(written)}."


def _attendance_table(year: YearEditor, session: Session) -> Table:
    t, rulebook, voters = year.t, year.frame.rulebook, len(session.state(year).voters)
    needed = rulebook.voting.quorum.needed(voters) if rulebook else 0
    return Table(
        t("Điểm danh", "Attendance"),
        [Row(year.formatter.name(unit), [cell]) for unit, cell in session.attendance.items()],
        [[Heading(t("Đơn vị", "Unit")), Heading(t("Dự họp", "Attendance"), offers_fill_down=True)]],
        t(
            f"Cần ít nhất {needed}/{voters} đơn vị dự họp.",
            f"At least {needed} of {voters} units must attend.",
        ),
    )


def _notes(year: YearEditor, session: Session, approved: Cell | None) -> Iterator[Note]:
    t, formatter, state = year.t, year.formatter, session.state(year)
    if state.conference and state.conference.state in {"open", "closed"}:
        yield _minutes(year, session.name)
    recorded = ballots.YearEndState(year.request.ledger.ballots, year.cycle, year.request.now)
    if state.ranking is None or approved is None:
        return
    is_replaced = recorded.ranking is not None and recorded.ranking.version != state.ranking.version
    if is_replaced and recorded.approved_ranking_version is not None and not approved.value:
        text = t(
            "Hội nghị đã thông qua bảng xếp hạng cũ; bảng mới cần được thông qua lại.",
            "The conference approved the old ranking; the new one needs its approval.",
        )
        yield Information(text)
    if not (approved.is_changed and approved.value):
        return
    ranks, current = state.ranking.ranks, state.current_proposals()
    staying = {
        unit: kept
        for unit in sorted(ranks, key=lambda unit: (ranks[unit], unit))
        if (kept := [x for x in recorded.proposals.get(unit, ()) if (unit, x) in current])
    }
    if staying:
        rows = [
            Row(
                formatter.name(unit),
                [
                    number_cell(ranks[unit]),
                    Cell(", ".join(map(formatter.title_or_office_name, titles))),
                ],
            )
            for unit, titles in staying.items()
        ]
        labels = t("Đơn vị", "Unit"), t("Hạng mới", "New rank"), t("Đề nghị", "Proposed for")
        yield Table(
            t("Các đề nghị được giữ nguyên", "The proposals that stay"),
            rows,
            [[*map(Heading, labels)]],
        )


TAB: Final = Tab("hoi-nghi", _parts)
