"""The Conference tab, which one person fills in during the meeting or afterwards from its minutes."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots import queries as ballots
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields
from services.portal.core.workspace.tabs import Tab
from services.portal.features.conference.session import Session
from services.portal.features.conference.vote_tables import vote_tables
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from collections.abc import Mapping

    from services.portal.core.workspace.planner import Planner


def _build(year: Planner) -> list[Table]:
    if year.frame.rulebook is None:
        return []
    t, session = year.t, Session(year)
    session.convene()
    if (
        session.presiding.recorded
        and year.frame.chair != year.request.ledger.shared_cycle_state(year.cycle).chair
    ):
        presided = year.formatter.name(session.presiding.recorded)
        year.warnings.append(
            t(
                f"Biên bản hội nghị vẫn ghi {presided} chủ trì.",
                f"The minutes still say that {presided} presided.",
            )
        )
    cells = [session.day, session.time, session.place, session.presiding]
    links = (
        [(t("Màn hình hội nghị", "Conference screen"), year.desk_url(f"hoi-nghi/{year.cycle}"))]
        if year.request.code and year.request.ledger.shared_cycle_state(year.cycle).opened
        else []
    )
    minutes = (
        t("Biên bản hội nghị", "Minutes"),
        year.public_url(f"van-ban/bien-ban-hoi-nghi/{session.name}"),
    )
    if session.find(b.ConferenceOpened):
        links.insert(0, minutes)
    if session.day.value is None:
        return [
            fields(
                t("Hội nghị tổng kết", "The year-end conference"),
                *cells[:3],
                note=t(
                    "Ghi ngày họp để điền điểm danh và số phiếu.",
                    "Enter the date to fill in the attendance and the votes.",
                )
                if not session.day.lock
                else "",
                links=links,
            )
        ]
    attendance, approved = session.attendance_table(), _approval_cell(session)
    votes = [*vote_tables(session)]
    old = session.find(b.ProceedingsRecorded)
    texts = {
        name: year.cell(
            f"hoi-nghi/{name}",
            "text",
            label,
            old and getattr(old.data, name),
            year.lock(session.by, old),
            version=old,
        )
        for name, label in (
            ("discussion", t("Ý kiến thảo luận", "Discussion")),
            ("conclusions", t("Kết luận", "Conclusions")),
        )
    }
    if any(cell.is_changed for cell in texts.values()):
        session.publish(
            [*texts.values()],
            b.ProceedingsRecorded,
            conference=session.name,
            **{name: cell.value for name, cell in texts.items()},
        )
    session.close()
    if (planned := session.state.conference) and planned.state in {"open", "closed"}:
        year.results.append(minutes)
    note = (
        ""
        if approved
        else t(
            "Chưa chốt điểm nên chưa bình xét được danh hiệu.",
            "Titles can be voted on once scoring is closed.",
        )
    )
    return [
        fields(
            t("Hội nghị tổng kết", "The year-end conference"),
            *cells,
            *([approved] if approved else []),
            session.closed,
            note=note,
            links=links,
        ),
        attendance,
        *votes,
        fields(t("Thảo luận và kết luận", "Discussion and conclusions"), *texts.values()),
    ]


def _note_confirmed_proposals(
    year: Planner, recorded: ballots.YearEndState, ranks: Mapping[str, int]
) -> None:
    """Show the earlier proposals with their new ranks, because approving the ranking confirms them."""
    t, formatter = year.t, year.formatter
    rows = [
        Row(
            formatter.name(unit),
            [
                Cell(str(ranks.get(unit, "–")), "number"),
                Cell(", ".join(map(formatter.title_or_office_name, titles))),
            ],
        )
        for unit, titles in recorded.proposals.items()
    ]
    if rows:
        headings = [
            [
                *map(
                    Heading,
                    (t("Đơn vị", "Unit"), t("Hạng mới", "New rank"), t("Đề nghị", "Proposed for")),
                )
            ]
        ]
        year.effects.append(
            Table(t("Các đề nghị được giữ nguyên", "The proposals that stay"), rows, headings)
        )


def _approval_cell(session: Session) -> Cell | None:
    """Return whether the conference approved the ranking, and plan that. A new ranking is never approved unasked."""
    year, ranking = session.year, session.state.ranking
    if ranking is None:
        return None
    recorded = ballots.YearEndState(
        year.request.ledger.folds["ballots"], year.cycle, year.request.now
    )
    is_same = recorded.ranking is not None and recorded.ranking.version == ranking.version
    old = year.recorded.find(b.RankingApproved, ranking=ranking.version) if is_same else None
    label = year.t(
        "Hội nghị đã thông qua bảng xếp hạng này", "The conference approved this ranking"
    )
    cell = year.cell(
        "hoi-nghi/thong-qua",
        "yes",
        label,
        old is not None,
        year.lock(session.by, old),
        version=old,
        suggested=session.is_new or None,
    )
    if cell.is_changed and not cell.value:
        year.withdraw([cell], old)
    elif cell.is_changed:
        conference, item = (
            session.state.conference,
            {"conference": session.name, "ranking": ranking.version},
        )
        if (conference and conference.accepted == ranking.version) or session.publish(
            [cell], b.ScoresAccepted, **item
        ):
            session.publish([cell], b.RankingApproved, **item)
        _note_confirmed_proposals(year, recorded, ranking.ranks)
    return cell


TAB: Final = Tab("hoi-nghi", _build)
