"""
The date and origin of each step of a year that is in force, and the order that stated dates must respect.

The state is kept under every judge version, because version 4 can be activated in the middle of a year.
"""

from collections.abc import Mapping
from datetime import date, datetime
from typing import Final, NamedTuple

from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.declared import ABOUT, BY_WORD
from thidua.contracts.remedies import identifying_fields, withdrawn_event_data
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.frozen import omit
lazy from thidua.contracts import Event, EventData

StepKey = tuple[str, tuple[tuple[str, str], ...]]
"""The short name of an event type, and the names and values of its identifying fields."""

_SCORES: Final = ("cross-check-recorded", "scores-agreed")
DEPENDS_ON: Final[Mapping[str, tuple[str, ...]]] = {
    word: tuple(earlier.word() for earlier in ABOUT[kind.TYPE].dated_after)
    for word, kind in BY_WORD.items()
    if ABOUT[kind.TYPE].dated_after
}
ABOUT_THE_YEAR: Final = frozenset(
    {"report-submitted", "period-reported", "score-sheet-submitted", *_SCORES, "scoring-closed"}
)
"""The types of step that describe a year's work, and so cannot be dated before the year begins."""
_CONFERENCE_ACTS: Final = frozenset(
    {kind for kind, earlier in DEPENDS_ON.items() if "conference-opened" in earlier}
    - {"minutes-issued"}
    | {"proceedings-recorded", "tie-decided"}
)
"""The types of step that a conference takes while it meets."""
_LAPSES_WITH: Final = {"points-adjusted": "bonus-approved"}
"""The step with the same key that goes out of force when a step of each type is replaced or withdrawn."""


class Signing(NamedTuple):
    """The key that sent a value, and when it was signed."""

    kid: str
    at: datetime

    @classmethod
    def of(cls, event: Event) -> Signing:
        # Nothing is signed after its arrival, so a clock that is ahead blocks nobody.
        return cls(event.kid, min(event.time, event.rx))


class InForce(NamedTuple):
    """The hash of the event that an item's latest version is, and its signing."""

    event: str
    signing: Signing


class Step(NamedTuple):
    """
    One item in force, such as a unit's report.

    ``day`` is its date. ``event`` and ``signing`` are those of its latest version. ``is_dated_by_record`` is true if someone
    entered that date on the unit's behalf. If the unit then signed the content itself, ``signed`` holds it.
    ``replaced`` is the report that becomes current again if this report, or this withdrawal of it, is withdrawn.
    """

    day: date
    event: str
    signing: Signing
    is_dated_by_record: bool
    signed: EventData | None = None
    replaced: Step | None = None


Steps = Mapping[StepKey, Step]


def step_key(data: EventData) -> StepKey:
    """Return the key of the item that *data* publishes."""
    return data.word(), tuple(identifying_fields(data).items())


def removed_key(data: EventData) -> StepKey | None:
    """Return the key of the item that *data* withdraws, or ``None`` if it withdraws nothing."""
    if isinstance(data, u.ReportWithdrawn):
        return u.ReportSubmittedV3.word(), step_key(data)[1]
    item = withdrawn_event_data(data) if isinstance(data, Withdrawal) else None
    return None if item is None else step_key(item)


def with_step(steps: Steps, event: Event) -> Steps:
    """Return *steps* after the recorded *event*."""
    data = event.data
    gone = None
    kind, fields = removed_key(data) or step_key(data)
    if kind in _LAPSES_WITH:
        steps = omit(steps, (_LAPSES_WITH[kind], fields))
    if (removed := removed_key(data)) is not None:
        gone, steps = steps.get(removed), omit(steps, removed)
        if gone is not None and gone.replaced is not None:
            steps = {**steps, (u.ReportSubmittedV3.word(), removed[1]): gone.replaced}
    if isinstance(data, Withdrawal):
        return steps
    key, is_record = step_key(data), event.onbehalfof is not None
    old, signing = steps.get(key), Signing.of(event)
    if old is None or gone is not None:
        step = Step(event.day, event.hash, signing, is_record, replaced=gone)
    elif event.correction is None:
        replaced = old if isinstance(data, u.ReportSubmittedV3) else None
        step = Step(min(old.day, event.day), event.hash, signing, is_record, replaced=replaced)
    elif is_record:
        step = old._replace(
            day=event.day, event=event.hash, signing=signing, is_dated_by_record=True
        )
        if isinstance(data, b.ConferenceOpened):
            steps = _with_acts_moved(steps, data.conference, old.day, event.day)
    else:
        signed = data if old.is_dated_by_record else None
        step = old._replace(event=event.hash, signing=signing, signed=signed)
    return {**steps, key: step}


def _with_acts_moved(steps: Steps, conference: str, old: date, new: date) -> Steps:
    """Return *steps* with a new date for the acts of *conference* that were recorded for the date *old*."""
    return {
        (kind, fields): step._replace(day=new)
        if kind in _CONFERENCE_ACTS
        and dict(fields).get("conference", conference) == conference
        and (step.day, step.is_dated_by_record) == (old, True)
        else step
        for (kind, fields), step in steps.items()
    }


def latest_prerequisite(steps: Steps, data: EventData) -> tuple[date, str] | None:
    """Return the date and type of the latest step that *data* depends on, or ``None`` if there is none."""
    kinds = DEPENDS_ON.get(data.word())
    if not kinds:
        return None
    return max(
        (
            (step.day, kind)
            for (kind, fields), step in steps.items()
            if kind in kinds
            and all(str(getattr(data, name, value)) == value for name, value in fields)
        ),
        default=None,
    )


def steps_out_of_order(steps: Steps) -> set[tuple[StepKey, StepKey]]:
    """Return each step whose stated date precedes that of a step on which it depends, with that step."""
    return {
        (key, other)
        for key, step in steps.items()
        if step.is_dated_by_record and key[0] in DEPENDS_ON
        for other, earlier in steps.items()
        if step.day < earlier.day and _depends_on(key, other)
    }


class PassedStep(NamedTuple):
    """A *later* step, and the *earlier* one on which it depends but whose date has passed it."""

    later_day: date
    later: StepKey
    earlier_day: date
    earlier: StepKey


def passed_step(steps: Steps, event: Event) -> PassedStep | None:
    """Return the first step that the correction *event* passes, by its own date or by an act that moves with it."""
    after = with_step(steps, event)
    moved = [key for key, step in steps.items() if key in after and after[key].day > step.day]
    passed = (
        PassedStep(step.day, later, after[earlier].day, earlier)
        for earlier in moved
        for later, step in after.items()
        if step.is_dated_by_record
        and steps[earlier].day <= step.day < after[earlier].day
        and _depends_on(later, earlier)
    )
    return min(passed, default=None)


def _depends_on(later: StepKey, earlier: StepKey) -> bool:
    return earlier[0] in DEPENDS_ON.get(later[0], ()) and all(
        dict(later[1]).get(name, value) == value for name, value in earlier[1]
    )
