"""The results that a draft would outdate: the review warns of them, unless the log's rules could not mark them."""

from collections.abc import Iterator
from typing import Final

from services.ballots import queries as ballots
from services.portal.core.signing.findings import Information, Question
from services.reporting.engine.outdated_marks import FiledPaper
from services.reporting.engine.projected_entry import planned_entry
from services.units import queries as units
from thidua.contracts import ballots as b
from thidua.contracts import scoring as s
from thidua.contracts import service_of
from thidua.deciding.rule_versions import RESULTS_RECOUNTED_SINCE
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.core.workspace.planner import Planner
lazy from thidua.contracts import units as u

_QUOTED_DATES: Final = ("dang-ky/", "ky-giao-uoc/")
"""The cells whose dates the findings on eligibility quote."""


def warn_of_outdated_results(planner: Planner) -> None:
    """Warn of each vote, proposal and award that the plan makes outdated, or refuse the plan under older rules."""
    year, formatter = planner.year, planner.year.formatter
    if year.invalid_cells or not planner.batch.events:
        return
    before, after = (
        ballots.results_that_differ(ledger.ballots, year.cycle, year.request.now)
        for ledger in (year.request.ledger, year.ledger)
    )
    if year.judge_version < RESULTS_RECOUNTED_SINCE and (
        any(result.needs_activation for result in after - before) or _is_unnoticed(year)
    ):
        planner.refuse_under_older_rules(year.changed_cells)
    marked = {(result.kind, result.name, result.unit) for result in before if result.cause}
    by_cause: dict[str, list[str]] = {}
    for result in after:
        if result.cause and (result.kind, result.name, result.unit) not in marked:
            what = (
                f"{formatter.title_or_office_name(result.name)}, {formatter.name(result.unit)}"
                if result.unit
                else formatter.ballot_name(year.cycle, result.name)
            )
            name = f"{formatter.label('outdated result', result.kind)}: {what}"
            by_cause.setdefault(result.cause, []).append(name)
    planner.findings += (
        Information(
            f"{words[:1].upper()}{words[1:]}. "
            f"{year.t('Sẽ được đánh dấu cần xem lại', 'These will be marked as outdated')}: "
            f"{'; '.join(sorted(names))}."
        )
        for cause, names in sorted(by_cause.items())
        for words in [formatter.label("outdated cause", cause)]
    )


def warn_of_outdated_papers(planner: Planner) -> None:
    """Warn of each filed paper whose text the plan changes, and name the changes."""
    year, read = planner.year, planner.year.request.read
    if year.invalid_cells or not planner.batch.events or read.papers is None:
        return
    first = max(read.position, year.request.ledger.position) + 1
    planned = [
        planned_entry(event, position, f"{service_of(event.type)}/{year.judge_version}")
        for position, event in enumerate(planner.batch.simulated, first)
    ]
    words = year.t("sẽ được đánh dấu cần xem lại", "will be marked as outdated")
    planner.findings += (
        Information(
            f"{year.formatter.label('outdated result', paper.kind)} {words}. {paper.summary}."
        )
        for paper in read.papers.outdated_by(read, year.cycle, planned)
    )
    # No file is read, so one that is attached in the same draft counts as having its changes.
    check = year.t(
        "tệp vừa đính kèm phải có cả các thay đổi sau; nếu chưa có, hãy ký các thay đổi trước, rồi tải dự thảo mới",
        "the attached file must include these changes; if it does not, sign them first and download a new draft",
    )
    if attached := list(_attached_papers(planner, first)):
        earlier = planned[: attached[0].position - first]
        answer = year.t("Tệp đã có các thay đổi này", "The file includes these changes")
        planner.findings += (
            Question(
                f"{year.formatter.label('outdated result', paper.kind)}: {check}. {paper.summary}.",
                answer,
            )
            for paper in read.papers.changed_before_filing(read, year.cycle, attached, earlier)
        )


def _attached_papers(planner: Planner, first: int) -> Iterator[FiledPaper]:
    """Yield the papers that get a new file in a plan whose entries begin at the position *first*."""
    files = {cell.value.sha256 for cell in planner.changed if cell.kind == "file" and cell.value}
    for position, event in enumerate(planner.batch.simulated, first):
        match event.data:
            case b.MinutesIssued(document=file, conference=name) if file in files:
                yield FiledPaper("minutes", name, position, position)
            case b.ClusterReportSubmitted(document=file) if file in files:
                yield FiledPaper("cluster-report", None, position, position)


def _rankings(year: YearEditor) -> list[u.RankingConsolidatedV3 | None]:
    """Return the published ranking before and after the plan."""
    return [
        units.published_ranking(editor.ledger.units, year.cycle) for editor in (year.unedited, year)
    ]


def _is_unnoticed(year: YearEditor) -> bool:
    """Return whether judge version 4 would keep findings or scores that the plan invalidates, or repeat the same ranking."""
    before, after = _rankings(year)
    is_redated = any(
        cell.key.startswith(_QUOTED_DATES)
        and cell.kind == "day"
        and cell.recorded_text
        and cell.value
        for cell in year.changed_cells
    )
    is_repeated = before and after and before.version != after.version and before.rows == after.rows
    old, new = year.unedited.regulation, year.regulation
    ends_agreed = old and new and old.agreed_scores and not new.agreed_scores
    return bool(
        (before and is_redated)
        or is_repeated
        or (ends_agreed and year.recorded.all(s.ScoresAgreed))
    )
