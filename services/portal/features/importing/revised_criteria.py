"""The criteria of an imported scoring table that already have points, signed or in the draft."""

from textwrap import shorten
from typing import Final

from services.portal.features.rulebook.kept_numbers import with_kept_numbers
from services.portal.features.scoring.score_column import CRITERION_KEYS
from services.portal.importing.answers import IGNORE, digest
from services.portal.importing.cells import Problem
from services.units import queries as units
from thidua.excel.faults import quoted
from thidua.words.codes import Word
from thidua_server.rules.revised_tables import names_by_code, successors
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.importing.account import Account
lazy from thidua.contracts.rulebook import Criterion, ScoringTableV5

_REMOVED: Final = Word(
    "Đã bỏ: điểm không còn được tính", "It is removed, and its points no longer count"
)


def keep_scored_criteria(
    year: YearEditor, account: Account, table: ScoringTableV5, drafted: ScoringTableV5 | None
) -> ScoringTableV5:
    """Return a file's *table* with the numbers of the criteria that have points. Ask about each that may have a new name."""
    recorded = year.request.ledger.frame(year.cycle).rulebook
    tables = filter(None, (recorded.scoring if recorded else None, drafted))
    earlier = list({line.code: line for one in tables for line in one.criteria}.values())
    used = units.criteria_in_use(year.request.ledger.units, year.cycle)
    used.update(key.rpartition("/")[2] for key in year.draft if key.startswith(CRITERION_KEYS))
    same = successors(names_by_code(earlier), names_by_code(table.criteria))
    fresh = {code: line for code, line in table.lines.items() if code not in same.values()}
    renamed: dict[str, str | None] = {}
    for line in earlier:
        if line.code in used and line.code not in same:
            answer = _ask_for_new_name(account, line, list(fresh.values())) if fresh else ""
            renamed[line.code] = answer if fresh.pop(answer, None) else None
    kept = with_kept_numbers(table, earlier, used, renamed)
    pairs = zip(table.criteria, kept.criteria, strict=True)
    if moves := ", ".join(f"{old.code} → {new.code}" for old, new in pairs if old.code != new.code):
        listed = shorten(moves, 300, placeholder="…")
        account.note(
            f"Tiêu chí đã có điểm giữ nguyên số cũ, nên các số sau trong tệp được ghi lại: {listed}.",
            f"A criterion that has points keeps its number, so these numbers of the file are rewritten: {listed}.",
        )
    return kept


def _ask_for_new_name(account: Account, line: Criterion, fresh: list[Criterion]) -> str:
    name = quoted(line.name_vi)
    problem = Problem(
        f"Tiêu chí {line.code} “{name}” đã có điểm, nhưng tệp không có tên này. Nay đó là tiêu chí nào?",
        f"Criterion {line.code} “{name}” has points, but the file lacks this name. Which criterion is it now?",
    )
    labels = {one.code: f"{one.code} {quoted(one.name_vi)}" for one in fresh}
    options = {code: Word(label, label) for code, label in labels.items()} | {IGNORE: _REMOVED}
    return account.ask(problem, options, f"hoi/{digest(problem.en, labels)}", "")
