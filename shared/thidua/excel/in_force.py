"""The submissions of a year that are in force, which an export shows and with which an import compares its rows."""

from typing import Final, NamedTuple

from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.steps import StepKey, Steps, step_key, with_step
from thidua.excel.forms import FORMS, Form, form_for
from thidua.excel.replay import replayed_event
lazy from thidua.contracts import EventData
lazy from thidua.excel.rules import RawEvent

WORDS: Final = frozenset(form.word for form in FORMS.values()) | {
    kind.word()
    for kind in (
        u.ReportWithdrawn,
        u.CycleEventWithdrawn,
        p.PledgeEventWithdrawn,
        u.PaperAttached,
        u.ScoringClosed,
    )
}
"""The short names of the event types that :class:`InForce` needs."""


class Submission(NamedTuple):
    """A recorded event of a form. ``hash`` is empty if its source gave none."""

    number: int
    data: EventData
    hash: str


class InForce:
    """
    The state of the year *subject* after the recorded events that are applied to it, in the log's order.

    The judges' steps say which version of an item is in force. A result or a draft also keeps its predecessors
    of other days or numbers, which are rows of their own in a form, until the item is withdrawn.
    """

    def __init__(self, subject: str) -> None:
        self.subject = subject
        self._steps: Steps = {}
        self._count = 0
        self._series: dict[str, tuple[Submission, ...]] = {}
        """Each version of an item behind its predecessors, by the name that its step has for it."""

    def apply(self, event: RawEvent) -> None:
        if event.subject != self.subject or (data := event.parsed()) is None:
            return
        if data.word() not in WORDS:
            return
        self._count += 1
        name = str(self._count)
        if form := form_for(data):
            earlier = self._series_of(step_key(data))
            if event.attributes.correction is not None:
                earlier = earlier[:-1]
            kept = (one for one in earlier if form.again(one.data) != form.again(data))
            self._series[name] = (*kept, Submission(self._count, data, event.attributes.hash))
        replayed = replayed_event(self.subject, data, event.attributes)
        self._steps = with_step(self._steps, replayed._replace(hash=name))

    def submissions(self, form: Form) -> list[EventData]:
        """Return all that *form* shows, in the log's order."""
        found = (one for key in self._steps if key[0] == form.word for one in self._series_of(key))
        return [one.data for one in sorted(found, key=lambda one: one.number)]

    def versions(self, data: EventData) -> tuple[Submission, ...]:
        """Return what a form shows of the item that *data* is about. The last one is the value in force."""
        return self._series_of(step_key(data))

    def awaits_content(self, submission: Submission) -> bool:
        """Return whether *submission* is a report without content or a signed copy, which can still be replaced."""
        data = submission.data
        if not isinstance(data, u.ReportSubmittedV3):
            return False
        if data.summary or data.figures or data.evidence:
            return False
        return not any(
            word == u.ScoringClosed.word()
            or (word == u.PaperAttached.word() and ("event", submission.hash) in fields)
            for word, fields in self._steps
        )

    def _series_of(self, key: StepKey) -> tuple[Submission, ...]:
        step = self._steps.get(key)
        return () if step is None else self._series[step.event]
