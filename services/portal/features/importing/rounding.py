"""The rounding of scores that formulas computed, and its effect on the order of the units."""

from collections import defaultdict
from collections.abc import Callable, Mapping
from decimal import ROUND_HALF_UP, Decimal, InvalidOperation
from itertools import combinations

from services.portal.importing.cells import Cell, Problem, format_number
lazy from services.portal.importing.account import Account

Scorer = tuple[str, str]
"""A unit, and the side that scored it."""


class Rounding:
    """The scores that were rounded to *step*, with how far each unit's stored and displayed figures are from them."""

    def __init__(self, step: Decimal) -> None:
        self._step = step
        self._stored: dict[Scorer, Decimal] = defaultdict(Decimal)
        self._displayed: dict[Scorer, Decimal] = defaultdict(Decimal)
        self._counts: dict[Scorer, int] = defaultdict(int)

    def points(self, scorer: Scorer, cell: Cell, points: Decimal) -> Decimal:
        """Return a criterion's points, rounded to the step if the cell computes more decimals than it shows."""
        try:
            stored, displayed = Decimal(cell.text), Decimal(cell.displayed.replace(",", "."))
        except InvalidOperation:
            return points
        rounded = round((stored / self._step).quantize(Decimal(1), ROUND_HALF_UP) * self._step, 2)
        self._stored[scorer] += stored - rounded
        self._displayed[scorer] += displayed - rounded
        self._counts[scorer] += 1
        return rounded

    def explains(self, scorer: Scorer, difference: Decimal) -> bool:
        """Return whether rounding alone can make a sum in the file differ this much from that of the imported points."""
        return abs(difference) <= self._counts[scorer] * self._step / 2

    def report(
        self, account: Account, totals: Mapping[Scorer, Decimal], name: Callable[[str], str]
    ) -> None:
        """Say how the scores were rounded, and highlight the units whose order that changes."""
        if not self._stored:
            return
        vi = f"Điểm do công thức tính được làm tròn đến {format_number(self._step)} điểm."
        en = f"Scores that formulas computed are rounded to {self._step.normalize():f} points."
        if pairs := _reordered(totals, self._stored, name):
            problem = Problem(
                f"{vi} Việc làm tròn làm thay đổi thứ tự của: {pairs}. Nếu không đúng, hãy sửa điểm.",
                f"{en} That changes the order of: {pairs}. If it should not, edit the scores.",
            )
            account.confirm(
                problem, "Lấy điểm đã làm tròn", "Use the rounded scores", is_safe=False
            )
        else:
            account.note(
                f"{vi} Việc làm tròn không làm thay đổi thứ tự các đơn vị.",
                f"{en} That does not change the order of the units.",
            )
        if pairs := _reordered(totals, self._displayed, name):
            account.note(
                f"Nếu cộng các số hiện trên màn hình của tệp thì thứ tự sẽ khác ở: {pairs}.",
                f"Adding up the figures that the file displays would give another order for: {pairs}.",
            )


def _reordered(
    totals: Mapping[Scorer, Decimal], shifts: Mapping[Scorer, Decimal], name: Callable[[str], str]
) -> str:
    """List the pairs of units that are ordered or tied differently once their totals are shifted."""
    # Spreadsheets keep about ten digits, so smaller differences are ties.
    shifted = {key: round(total + shifts.get(key, 0), 6) for key, total in totals.items()}
    return "; ".join(
        f"{name(one[0])} – {name(other[0])}"
        for one, other in combinations(totals, 2)
        if one[1] == other[1]
        and totals[one].compare(totals[other]) != shifted[one].compare(shifted[other])
    )
