"""Whatever the mistake and however late it is noticed, the documented remedy leads to the clean year's results."""

import os
import random
from collections import Counter
from collections.abc import Iterator
from functools import cache
from typing import Any, Final, get_args

import pytest

from tests.rules.mistakes.facts import facts
from tests.rules.mistakes.mistakes import KINDS, Mistake, mistakes_in
from tests.rules.mistakes.read_models import projected_outcome
from tests.rules.mistakes.repair import POINTS, Repair
from tests.rules.mistakes.years import EXTENDED, SHIPPED, Year, year_named
from tests.support.seeds import seeds
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.contracts.recording import RecordingEvent
from thidua.contracts.remedies import REMEDIES, Remedy, withdrawn_event_type
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.judge_versions import NEWEST
lazy from thidua.contracts import Event, EventData

pytestmark = pytest.mark.slow

RUNS_PER_YEAR: Final = int(os.environ.get("THIDUA_RULES", "6"))
"""The number of random mistakes that are repaired in each shipped year; ``make test-long`` repairs more."""

_KEYS: Final = "No result depends on keys or Redis access, and these runs sign nothing."
_SECRET: Final = (
    "A secret ballot needs the trustees' cryptography, which is too slow for these runs."
)
_IN_USE: Final = "It cannot be withdrawn once the year is in use; it is corrected instead."
_OTHERS_LATE: Final = (
    "Some reports of 2020 were late, and extending the deadline would give them their points too."
)
_CONTINUED: Final = "A pledge that has continued into the next year is redrafted there, so this year keeps its text."
# fmt: off
EXCLUDED: Final[dict[tuple[object, ...], str]] = {
    (u.KeyRegisteredV2,): _KEYS,
    (u.KeyRotated,): _KEYS,
    (u.KeyRevoked,): _KEYS,
    (u.KeyOfficeNamed,): _KEYS,
    (u.InvitationIssued,): _KEYS,
    (u.InvitationAccepted,): _KEYS,
    (u.InvitationRevoked,): _KEYS,
    (u.ReadTokenIssued,): _KEYS,
    (u.ReadTokenRevoked,): _KEYS,
    **{(kind,): "No result depends on it; tests/units/test_takedowns.py withdraws it." for kind in (u.TextWithheld, u.FileTakenDown)},
    (u.AccessGranted,): _KEYS,
    (u.AccessRevoked,): _KEYS,
    (s.ElectionDrafted,): _SECRET,
    (s.CredentialRegistered,): _SECRET,
    **{(kind,): "No result depends on it; tests/rules/test_recording.py tests its remedy." for kind in get_args(RecordingEvent)},
    (u.PaperAttached,): "It names an event by its hash, which changes when that step is repeated. No result depends on it.",
    (b.BallotVoided,): "The next vote is refused, so the mistake is noticed at once. The remedy is an ordinary new ballot.",
    (b.ConferenceTakenOver,): "It has no value to get wrong, and a duplicate is refused. The right officer takes over again.",
    (b.RollCallClosed,): "It has no value to get wrong, and an early or repeated one is refused. Without it, the timer gives the same result.",
    (b.VoteRecorded,): "Only its record's number and scan can be corrected, which the sweep of the year's cells does.",
    (b.TieDecided,): "It needs a tie in both votes and ranking, which an extra line cannot produce in a shipped year.",
    (b.ProceedingsRecorded,): "It holds only free text, on which no result depends. A later one replaces it.",
    (u.UnitShared,): "It changes another authority's registry, not the year. tests/units/registry/test_shared_units.py withdraws it.",
    (u.ClusterFormed, "early"): _IN_USE,
    (u.CycleOpened, "early"): _IN_USE,
    (u.DeadlineExtended, "text"): "A later extension must name another day, so a typing error in the reason stays.",
    (p.MovementApproved, "number"): "It cannot be withdrawn, so a movement entered for the wrong year stays in that year.",
    **{(p.PledgeDraftedV3, kind, "cum-tinh"): _CONTINUED for kind in ("number", "unit", "duplicate", "text")},
    (u.ReportSubmittedV3, "omission", "border-2020"): _OTHERS_LATE,
    (u.ReportSubmittedV3, "choice", "border-2020"): _OTHERS_LATE,
}
"""What the runs leave out, and why: a whole event type, one kind of mistake in it, or that kind in one year."""
# fmt: on

CORRECTABLE: Final = [kind for kind, remedy in REMEDIES.items() if isinstance(remedy, Remedy)]


@pytest.mark.parametrize("name", SHIPPED)
@pytest.mark.search
def test_a_random_mistake_in_a_shipped_year_is_repaired(name: str) -> None:
    year, tally = year_named(name), Counter()
    for seed in seeds(100 * RUNS_PER_YEAR):
        rng = random.Random(f"{name} {seed}")
        event_type = rng.choice(sorted({step.data.word() for step in year.steps}))
        index = rng.choice(
            [n for n, step in enumerate(year.steps) if step.data.word() == event_type]
        )
        kind = rng.choice(("number", "unit", "date", "duplicate", "omission"))
        mistakes = [mistake for mistake in _mistakes(year, index) if mistake.kind == kind]
        if not mistakes:
            continue
        run = Repair(year, rng.choice(mistakes))
        if not run.make():
            tally["refused"] += 1
            continue
        run.continue_to(rng.choice(POINTS))
        _repair_and_check(run)
        tally["repaired"] += 1
        if tally["repaired"] % 8 == 1:
            _check_read_models(run)
        if tally["repaired"] == RUNS_PER_YEAR:
            break
    assert tally["repaired"] == RUNS_PER_YEAR, tally


@pytest.mark.parametrize(
    "event_type",
    [kind for kind in CORRECTABLE if (kind,) not in EXCLUDED],
    ids=lambda kind: kind.word(),
)
def test_a_mistake_in_every_correctable_type_is_repaired_at_all_three_points(
    event_type: type[EventData],
) -> None:
    """A step that comes after the point is noticed at once. A new type needs an extra line or an exclusion."""
    for point in POINTS:
        runs = _unnoticed_until(point, event_type, random.Random(f"{event_type.word()} {point}"))
        run = next(runs, None)
        assert run is not None, f"no year has such a mistake that stays unnoticed until {point}"
        _repair_and_check(run)


def test_a_decision_that_is_entered_after_the_notice_needs_a_new_notice() -> None:
    year = year_named("khoi-thuoc-so")
    decisions = [n for n, step in enumerate(year.steps) if isinstance(step.data, b.AwardDecidedV2)]
    for index in decisions:
        run = Repair(year, Mistake(index, "omission", None))
        run.continue_to(POINTS[-1])
        _repair_and_check(run)


def test_only_correctable_types_that_no_year_contains_are_wholly_excluded() -> None:
    played = {type(step.data) for name in (*SHIPPED, *EXTENDED) for step in year_named(name).steps}
    assert {key[0] for key in EXCLUDED if len(key) == 1} == set(CORRECTABLE) - played
    assert all(key[0] in played and key[1] in KINDS for key in EXCLUDED if len(key) > 1)


@pytest.mark.parametrize("name", SHIPPED)
def test_a_wrong_score_that_gave_the_award_to_another_unit_is_repaired(name: str) -> None:
    year = year_named(name)
    clean = year.outcome(year.clean[-1])
    for run in _unnoticed_until(
        POINTS[-1], u.ScoreSheetSubmittedV2, random.Random(name), years=[year]
    ):
        left_alone = year.outcome(run.log)
        if left_alone.awards != clean.awards:
            break
    else:
        pytest.fail("no wrong score changes the awards")
    assert left_alone.ranking != clean.ranking
    _repair_and_check(run)
    _check_read_models(run)


@pytest.mark.parametrize("name", SHIPPED)
def test_a_shipped_year_has_the_same_results_under_every_judge_version_that_accepts_it(
    name: str,
) -> None:
    year = year_named(name)
    # Version 1 does not know the good examples and inspections of 2020, which do not affect its results.
    first = 1 if name == "border-2020" else max(step.since for step in year.steps)
    assert first < NEWEST
    expected = year.outcome(year.clean[-1])
    assert expected.ranking
    assert expected.awards
    assert all(expected.officers)
    for version in range(first, NEWEST):
        log = year.play(version)[-1]
        assert {story.fold.version() for story in log.stories.values()} == {version}
        assert year.outcome(log) == expected, f"judge version {version}"


def _mistakes(year: Year, index: int) -> list[Mistake]:
    event_type = type(year.steps[index].data)
    return [
        mistake
        for mistake in mistakes_in(year, index)
        if not {(event_type, mistake.kind), (event_type, mistake.kind, year.name.rstrip("+"))}
        & EXCLUDED.keys()
    ]


def _unnoticed_until(
    point: str, event_type: type[EventData], rng: random.Random, years: list[Year] | None = None
) -> Iterator[Repair]:
    """Yield runs in which a mistake in *event_type* was recorded and the year went on to *point*."""
    shipped = sorted(map(year_named, SHIPPED), key=lambda year: len(year.steps))
    for year in years or (*shipped, *map(year_named, EXTENDED)):
        indexes = [n for n, step in enumerate(year.steps) if isinstance(step.data, event_type)]
        # An omission needs no remedy of the type's own, and a typing error changes no fact.
        mistakes = [m for index in indexes for m in _mistakes(year, index) if m.kind != "omission"]
        rng.shuffle(mistakes)
        for mistake in sorted(
            mistakes, key=lambda m: (m.kind == "text", m.kind in {"early", "duplicate"})
        ):
            run = Repair(year, mistake)
            if run.make() and run.continue_to(point):
                yield run


def _repair_and_check(run: Repair) -> None:
    year, (index, kind, wrong) = run.year, run.mistake
    right, noticed = year.steps[index].data, len(run.log.events)
    label = f"{year.name}, step {index}, {kind}: {wrong!r}"
    if kind in {"number", "unit", "date", "choice", "text"}:
        assert wrong != right
        assert wrong in [event.data for event in run.log.events[len(year.clean[index].events) :]], (
            label
        )
    try:
        run.remedy()
        run.finish()
    except AssertionError as error:
        error.add_note(label)
        raise
    assert any(
        _is_remedy(event, right, is_omitted=wrong is None) for event in run.log.events[noticed:]
    ), label
    assert year.outcome(run.log) == year.outcome(year.clean[-1]), label
    found, expected = facts(year, run.log), _clean_facts(year.name)
    differences = {
        path: (found.get(path), expected.get(path))
        for path in found.keys() | expected.keys()
        if found.get(path) != expected.get(path) and not path.endswith(tuple(run.shifted))
    }
    assert not differences, label


def _is_remedy(event: Event, item: EventData, *, is_omitted: bool) -> bool:
    """Return whether *event* is a remedy that ``REMEDIES`` documents for *item*."""
    remedy, data = REMEDIES[type(item)], event.data
    if isinstance(data, Withdrawal):
        annuls_its_ballot = hasattr(item, "ballot") and withdrawn_event_type(data) is b.BallotOpened
        return annuls_its_ballot or withdrawn_event_type(data) is type(item)
    if type(data) is type(item) and (is_omitted or event.correction is not None):
        return True
    return isinstance(data, remedy.superseded_by)


@cache
def _clean_facts(name: str) -> dict[str, object]:
    year = year_named(name)
    return facts(year, year.clean[-1])


@cache
def _clean_read_models(name: str) -> dict[str, Any]:
    year = year_named(name)
    return projected_outcome(year.clean[-1], year.cycle)


def _check_read_models(run: Repair) -> None:
    year = run.year
    expected = _clean_read_models(year.name)
    assert [row["unit"] for row in expected["ranking"]] == [
        row[0] for row in year.outcome(run.log).ranking
    ]
    assert projected_outcome(run.log, year.cycle) == expected, run.mistake
