"""The tables of a conference's votes: a table for each round, and the decisions on ties and by consent."""

from collections.abc import Mapping
from dataclasses import replace

from services.portal.core.workspace.cells import Cell, Heading, Row, Table, number_cell
from services.portal.features.conference.vote_cells import SWITCH_TO_VOTE, Consent, Count, Tie
from services.portal.features.rulebook.rulebook_summary import describe_threshold
from thidua.refusals import Code
lazy from services.ballots.queries import Ballot
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.features.conference.session import Session
lazy from thidua.deciding import Refused


def _obstacle(year: YearEditor, refused: Refused | None) -> str:
    """Return why a unit cannot be a nominee, or nothing if it can."""
    formatter = year.formatter
    if refused is None:
        return ""
    if refused.code is Code.EXCLUSIVE_TITLE:
        title = formatter.title_or_office_name(str(refused.facts["holds"]))
        return formatter.t(f"Đã được xét “{title}”.", f"Already stands for “{title}”.")
    if refused.code is Code.OVERLAP:
        return formatter.t("Đã giữ chức danh khác.", "Already holds the other office.")
    return formatter.explain_refusal({"code": refused.code, "facts": refused.facts})["detail"]


def _ballot(year: YearEditor, session: Session, count: Count, name: str) -> Ballot | None:
    held = session.agenda_item(year, count.question).ballots
    return next((one for one in held if one.name == name and one.state != "voided"), None)


def _nominees(
    year: YearEditor,
    session: Session,
    count: Count,
    ballot: Ballot | None,
    obstacles: Mapping[str, Refused | None],
    *,
    is_outdated: bool = False,
) -> Table:
    """Return a round's nominees, each with its result if *ballot* is the decided round."""
    t, ranking = year.t, session.state(year).ranking
    results = {unit: _obstacle(year, refused) for unit, refused in obstacles.items()}
    if ballot is not None:
        undecided = (*(ballot.ordered.among if ballot.ordered else ()), *ballot.tied_nominees)
        passed = ballot.outcome.passed if ballot.outcome else ()
        results |= dict.fromkeys(undecided, t("Chưa phân định", "Undecided"))
        chosen = ballot.settled.chosen if ballot.settled else ()
        results |= dict.fromkeys(
            (*passed, *chosen),
            t("⚠ Đạt, cần xem lại", "⚠ Passed, outdated")
            if is_outdated
            else t("✓ Đạt", "✓ Passed"),
        )
    ranks = ranking.ranks if ranking else {}
    votes = ballot.outcome.votes if ballot and ballot.outcome else {}
    rows = []
    for unit in sorted(count.units, key=lambda unit: (ranks.get(unit, len(ranks) + 1), unit)):
        counts = [number_cell(votes.get(unit))] if count.is_live else count.marks.get(unit, ())
        cells = [number_cell(ranks.get(unit)), *counts, Cell(results.get(unit, ""))]
        rows.append(Row(year.formatter.name(unit), cells))
    against = [] if count.is_live else [t("Không tán thành", "Against")]
    labels = [
        t("Đơn vị", "Unit"),
        t("Hạng", "Rank"),
        t("Tán thành", "For"),
        *against,
        t("Kết quả", "Result"),
    ]
    return Table(count.title, rows, [[*map(Heading, labels)]])


def count_tables(
    year: YearEditor,
    session: Session,
    count: Count,
    name: str,
    obstacles: Mapping[str, Refused | None],
) -> list[Table]:
    """Return the table of a round, whose ballot has the given *name* once it is planned."""
    ballot = _ballot(year, session, count, name)
    outdated = year.formatter.outdated_vote(year.cycle, name)
    table = _nominees(year, session, count, ballot, obstacles, is_outdated=bool(outdated))
    cells = dict(count.details)
    if "returned" in cells and not cells["returned"].text:
        # The blank shows the number of slips issued, which a download has as a number.
        cells["returned"] = replace(cells["returned"], value=cells["issued"].value)
    details = (
        Row(cell.label.removeprefix(f"{count.title}: "), [Cell(), cell]) for cell in cells.values()
    )
    is_public = count.is_live or (count.old is not None and count.old.data.ballot == name)
    link = year.t("Xem cuộc bỏ phiếu", "See the ballot"), year.public_url(f"bo-phieu/{name}")
    note = describe_threshold(count.question, year.formatter)
    vote = ballot or session.agenda_item(year, count.question).next_vote
    if vote and vote.tie:
        note = year.t(
            "Vòng này không áp dụng tỷ lệ, chọn theo số phiếu",
            "No threshold applies in this round; the most votes win",
        )
    if ballot and ballot.outcome and ballot.outcome.tie_by:
        by = year.formatter.inline_label("tie", ballot.outcome.tie_by)
        note += year.t(f". Bằng phiếu, phân định theo {by}", f". Equal in votes, decided by {by}")
    if outdated:
        note = f"⚠ {outdated}. {note}"
    links = []
    if is_public:
        links.append(link)
        if not year.frame.closed and not session.lock_reason:
            label = year.t("Kết quả đã công bố bị sai?", "Is an announced result wrong?")
            links.append((label, year.desk_url(f"hoi-nghi/{year.cycle}#annulling")))
    return [table._replace(rows=[*table.rows, *details], note=note, links=links)]


def count_effects(year: YearEditor, session: Session, count: Count, name: str) -> list[Table]:
    """Return the result of a round that the draft enters, for the review."""
    if (ballot := _ballot(year, session, count, name)) is None:
        return []
    table = _nominees(year, session, count, ballot, {})
    return [table._replace(rows=[row for row in table.rows if row.cells[1].text])]


def tie_tables(year: YearEditor, tie: Tie) -> list[Table]:
    t = year.t
    note = (
        t("Đánh dấu đơn vị trúng thăm.", "Tick the units that were drawn.")
        if tie.is_by_lots
        else t("Đánh dấu đơn vị được hội nghị chọn.", "Tick the units that the conference chose.")
    )
    rows = [Row(year.formatter.name(unit), [cell]) for unit, cell in tie.chosen.items()]
    if not tie.reason.lock_reason:
        rows.append(Row(t("Lý do", "Reason"), [tie.reason]))
    headings = [[Heading(t("Đơn vị", "Unit")), Heading(t("Được chọn", "Chosen"))]]
    return [Table(tie.title, rows, headings, note)]


def consent_tables(year: YearEditor, session: Session, consent: Consent) -> list[Table]:
    t, candidates = year.t, session.state(year).candidates(consent.about)
    obstacles = {candidate.unit: candidate.obstacle for candidate in candidates}
    rows = [
        Row(
            year.formatter.name(unit),
            [cell, Cell("" if cell.text else _obstacle(year, obstacles.get(unit)))],
        )
        for unit, cell in consent.cells.items()
    ]
    labels = t("Đơn vị", "Unit"), t("Thống nhất đề nghị", "Agreed"), t("Ghi chú", "Note")
    note = "" if consent.agreements else t(*SWITCH_TO_VOTE[:2])
    return [Table(consent.title, rows, [[*map(Heading, labels)]], note)]
