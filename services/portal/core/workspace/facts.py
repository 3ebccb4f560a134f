"""What a tab says should hold for the values in its cells."""

from collections.abc import Hashable, Mapping, Sequence
from datetime import date
from enum import Enum, auto
from typing import Any, NamedTuple

from thidua.contracts.remedies import REMEDIES, Remedy
lazy from services.portal.core.workspace.cells import Cell
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts import EventData
lazy from thidua.refusals import Code
lazy from thidua.words.codes import Word


class AskedInReview(Enum):
    """A field's value that the review asks for, if the event has to be signed. It may also stand in a row of a list."""

    REASON = auto()
    SOURCE = auto()


class Fact(NamedTuple):
    """One item that should be in force, as an event of *actor*. Fields that *values* omits stay as they are."""

    cells: Sequence[Cell]
    event_type: type[EventData]
    actor: str
    """A unit's code, ``AUTHORITY`` or ``OFFICER``."""
    values: Mapping[str, Any]
    recorded_item: RecordedItem[EventData] | None = None
    day: date | None = None
    """The date of the act, if it is recorded on the actor's behalf."""
    document: str | None = None
    """The source of such a record, if the review need not ask for one."""
    required_cells: Sequence[Cell] = ()
    correction: str | None = None
    """The reason for its correction, if the review need not ask for one."""
    has_own_date: bool = True
    """False if the judge moves its date along with another item's."""
    correct_if_changed: Hashable = None
    """Anything else whose change is a correction of the item."""
    replace_if_changed: Hashable = None
    """If this changes, the item is withdrawn and entered again."""
    ending_event: EventData | None = None
    """What is published in place of a withdrawal."""
    refusal_advice: tuple[Code, Word] | None = None
    """What to say in place of one kind of refusal, if the tab offers a shorter way out."""
    lapses_in_batch: bool = False
    """True if the batch itself makes it lapse, so that an interrupted draft must remember to enter it again."""
    since: int = 1
    """The judge version that these values need, if their event type is older."""
    is_prerequisite: bool = False
    """True if the later facts of its part rest on it, so that their refusals would only bury its own error."""
    is_resubmitted: bool = False
    """True if a change is a new submission with its own date, instead of a correction."""
    resumes_with: Mapping[str, str | None] = frozendict()
    """The texts of an interrupted draft, or ``None`` to drop one, where the typed ones would mean something else once it is recorded."""

    @property
    def key(self) -> Hashable:
        """What identifies the item among the facts of one part."""
        remedy = REMEDIES[self.event_type]
        names = remedy.key if isinstance(remedy, Remedy) else ()
        return self.event_type, self.replace_if_changed, *(self.values.get(name) for name in names)

    def changes_since(self, before: Fact) -> dict[str, Any] | None:
        """Return the values that differ from those of *before*, or ``None`` if the two facts are the same."""
        changed = {
            name: value for name, value in self.values.items() if value != before.values.get(name)
        }
        is_same = (
            self.document == before.document
            and self.correct_if_changed == before.correct_if_changed
        )
        return None if is_same and not changed and not self.is_redated(before) else changed

    def is_redated(self, before: Fact) -> bool:
        return self.has_own_date and self.day not in {None, before.day}


class Fault(NamedTuple):
    """A reason why the values cannot hold together. One that the recorded values have too stops nothing."""

    cell: Cell
    message: Word
