"""The comparison of a year's published results with those of the reference model."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date

from tests.rules.reference import model
lazy from tests.rules.reference.installation import Published


class FaultError(AssertionError):
    """A broken rule. ``kind`` is how it was broken and in what, such as ``("wrong", "bonus")``."""

    def __init__(self, how: str, what: str, detail: str) -> None:
        super().__init__(f"{how} {what}: {detail}")
        self.kind = how, what


def check_published(
    published: Published, facts: model.Facts, *, marks_excuse: bool, version: int
) -> None:
    """Raise :class:`FaultError` unless each result equals the model's or, with *marks_excuse*, is marked as outdated."""
    if not (marks_excuse and ("ranking", None) in published.marked):
        for what, detail in _ranking_differences(published, model.ranking(facts)):
            raise FaultError("unmarked" if marks_excuse else "wrong", what, detail)
    if version < 5:
        _check_unmarked_proposals(published, facts)
    elif ("ranking", None) not in published.marked:
        _check_marks_are_exact(published, facts)


def _check_marks_are_exact(published: Published, facts: model.Facts) -> None:
    """Require a mark on each vote, proposal and award that the model gives differently, and on no other."""
    rows = model.ranking(facts).rows
    eligible = model.eligible(facts, rows, date.max)
    if published.votes.keys() != {vote.title for vote in facts.votes}:
        raise FaultError("wrong", "votes", str(published.votes))
    for vote in facts.votes:
        title, right = vote.title, model.outcome(facts, rows, vote)
        needed, places, winners = published.votes[title]
        differs = right is None or right.is_open or winners != {*right.winners}
        _check_mark(("ballot", title) in published.marked, differs, "vote", f"{vote} gives {right}")
        if title == model.CHAIR:
            proposed = []
        elif {*(proposed := published.proposals.get(title, []))} != winners:
            raise FaultError("wrong", "proposals", f"{title} goes to {proposed}, not {winners}")
        if not differs and (needed, places) != (right.needed, right.places):
            raise FaultError("wrong", "figures", f"{needed} needed for {places}, not {right}")
        if not differs and winners <= eligible and proposed not in ([], [*right.winners]):
            raise FaultError("wrong", "order", f"{proposed}, not {right.winners}")
        for unit in proposed:
            is_lost = right is None or unit not in right.winners or unit not in eligible
            is_marked = ("proposal", title, unit) in published.marked_units
            _check_mark(is_marked, is_lost, "proposal", f"{title} for {unit}; {right}")
            if (paid := published.rewards.get((title, unit))) is not None:
                is_marked, due = (
                    ("award", title, unit) in published.marked_units,
                    model.reward(facts),
                )
                _check_mark(
                    is_marked, is_lost or paid != due, "award", f"{unit}: {paid}, {due} due"
                )


def _check_mark(is_marked: bool, differs: bool, what: str, detail: str) -> None:
    if is_marked != differs:
        raise FaultError("marked" if is_marked else "unmarked", what, detail)


def _check_unmarked_proposals(published: Published, facts: model.Facts) -> None:
    titles = {*published.proposals, *(vote.title for vote in facts.votes)}
    titles -= {name for kind, name in published.marked if kind in {"ballot", "proposal"}}
    # A marked title awaits a new vote. Its runner-up does not move up, and so does not lose another title.
    votes = tuple(vote for vote in facts.votes if vote.title in titles)
    expected = model.proposals(replace(facts, votes=votes)) if titles else {}
    for title in sorted(titles):
        found, right = published.proposals.get(title, []), expected.get(title, [])
        if sorted(found) != sorted(right):
            raise FaultError("unmarked", "proposals", f"{title} goes to {found}, not {right}")


def _ranking_differences(published: Published, right: model.Ranking) -> Iterator[tuple[str, str]]:
    if published.judge < 4:
        # A ranking keeps the rules of its time, which did not list the units that had left.
        listed = {
            unit: why
            for unit, why in right.left_out.items()
            if why != "left" or unit in published.left_out
        }
        right = right._replace(left_out=listed)
    for unit in sorted({*right.rows, *right.left_out} - {*published.rows, *published.left_out}):
        yield "vanished member", unit
    if (
        published.rows.keys() != right.rows.keys()
        or published.left_out.keys() != right.left_out.keys()
    ):
        yield (
            "ranked units",
            f"{sorted(published.rows)} without {sorted(published.left_out)}, not {sorted(right.rows)} without {right.left_out}",
        )
    for unit, reason in published.left_out.items():
        if reason not in {None, right.left_out[unit]}:
            yield "reason", f"{unit} is left out as {reason}, not {right.left_out[unit]}"
    for unit, row in right.rows.items():
        for code, points in row.points.items():
            if (found := published.rows[unit].points[code]) != points:
                yield f"section {code}", f"{unit} has {float(found):g}, not {float(points):g}"
    for column in ("base", "bonus", "minus", "total", "rank"):
        for unit, row in right.rows.items():
            found, value = getattr(published.rows[unit], column), getattr(row, column)
            if found != value:
                yield column, f"{unit} has {float(found):g}, not {float(value):g}"
