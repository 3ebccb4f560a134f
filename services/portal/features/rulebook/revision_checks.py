"""What a review asks about a scoring table that is revised after points were given."""

from collections.abc import Iterator

from services.portal.core.signing.findings import Question
from services.portal.core.workspace.cells import format_value
from services.units import queries as units
from thidua.contracts.units import RulebookAdoptedV5
from thidua_server.rules.revised_tables import names_by_code, successors
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from thidua.contracts.rulebook import Criterion, ScoringTableV5


def check_revised_criteria(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about each criterion with points that the events remove, rename, rescale or bring back."""
    request = rehearsed.request
    for cycle in sorted({event.subject for event, _ in rehearsed.all_of(RulebookAdoptedV5)}):
        before = request.ledger.frame(cycle).rulebook
        after = rehearsed.after.frame(cycle).rulebook
        if before is None or after is None:
            continue
        used = units.criteria_in_use(request.ledger.units, cycle)
        formatter = request.formatter.for_cycle(cycle)
        for vi, en in _doubts(before.scoring, after.scoring, used):
            yield Question(formatter.t(vi, en))


def _doubts(old: ScoringTableV5, new: ScoringTableV5, used: set[str]) -> Iterator[tuple[str, str]]:
    same = successors(names_by_code(old.criteria), names_by_code(new.criteria))
    for code in (code for code in {**old.lines, **new.lines} if code in used):
        was = old.lines.get(code)
        now = new.lines.get(code)
        if was and now:
            yield from _changes(was, now, is_renamed=same.get(code) != code)
        elif was:
            yield (
                f"Điểm đã ghi cho tiêu chí {code} “{was.name_vi}” sẽ không còn được tính. Nếu tiêu chí này chuyển sang phần khác hoặc được chia nhỏ, hãy ghi lại điểm ở thẻ Điểm.",
                f"The points recorded for criterion {code} “{was.name_vi}” will no longer count. If it moves to another section or is divided, enter them again on the Scores tab.",
            )
        elif now:
            yield (
                f"Số {code} vẫn còn điểm của một tiêu chí đã bỏ. Điểm đó sẽ được tính cho “{now.name_vi}”; nếu không đúng, hãy đánh số khác.",
                f"Number {code} still has the points of a removed criterion. They will count for “{now.name_vi}”; if that is wrong, use another number.",
            )


def _changes(was: Criterion, now: Criterion, *, is_renamed: bool) -> Iterator[tuple[str, str]]:
    if is_renamed:
        yield (
            f"Điểm đã ghi cho tiêu chí {was.code} “{was.name_vi}” sẽ được tính cho “{now.name_vi}”. Nếu đây là tiêu chí khác, hãy xóa dòng cũ và thêm dòng với số mới.",
            f"The points recorded for criterion {was.code} “{was.name_vi}” will count for “{now.name_vi}”. If that is another criterion, remove the row and add one with a new number.",
        )
    if was.maximum != now.maximum:
        before, after = (format_value("number", line.maximum) for line in (was, now))
        yield (
            f"Điểm tối đa của tiêu chí {now.code} “{now.name_vi}” đổi từ {before} thành {after}, nhưng điểm đã chấm không được quy đổi. Nếu thang điểm thay đổi, hãy sửa điểm ở thẻ Điểm.",
            f"The maximum of criterion {now.code} “{now.name_vi}” changes from {was.maximum.normalize():f} to {now.maximum.normalize():f}, but the points given are not converted. If the scale changed, correct them on the Scores tab.",
        )
