"""Hiding a log entry's text or a file, and erasing personal data, of which the log stores only hash commitments."""

from dataclasses import dataclass
from typing import Final

from services.units.domain.event_context import RegistryContext
from services.units.domain.topic import RegistryTopic, SharedState
from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused
from thidua.deciding.frozen import replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.rule_versions import LOST_POSITION_REFUSED_SINCE, SIGNER_NAMES_ERASABLE_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.units.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """The hash commitments to personal names in a cycle, each with its unit."""

    committed: frozenset[tuple[str, str]] = frozenset()
    signers: frozenset[tuple[str, str]] = frozenset()

    def personal_name_commitments(self, version: int) -> frozenset[tuple[str, str]]:
        """
        Return (unit, hash commitment) for each personal name recorded in the cycle.

        Version 1 of the decision rules includes only the members of counting boards.
        """
        return (
            self.committed
            if version < SIGNER_NAMES_ERASABLE_SINCE
            else self.committed | self.signers
        )


def decide_text_withheld(data: u.TextWithheld, context: RegistryContext) -> Judgement:
    """
    Validate an order to hide a log entry's text; it is refused if the text is already hidden.

    The decision rules cannot look up entries by position, so the log's readers check that the entry belongs
    to this authority.
    """
    if refusal := check_position_kept(data, context):
        return refusal
    if data.position in context.registry.withheld_entries:
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    return Recorded()


def check_position_kept(data: u.TextWithheld, context: RegistryContext) -> Refused | None:
    """Refuse an event about an entry that a restore has lost since it was signed, because positions are then used again."""
    if context.version < LOST_POSITION_REFUSED_SINCE:
        return None
    for last_kept, announced in context.root.restores:
        if data.position > last_kept and context.event.time < announced:
            return Refused(Code.POSITION_LOST, {"given": data.position})
    return None


def decide_file_taken_down(data: u.FileTakenDown, context: RegistryContext) -> Judgement:
    """Validate an order to remove an evidence file; it is refused if the file's removal was already ordered."""
    if data.file in context.registry.files_taken_down:
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    return Recorded()


def decide_personal_data_erased(data: u.PersonalDataErased, context: RegistryContext) -> Judgement:
    """
    Validate the erasure of the personal data behind a hash commitment in the log.

    Only the unit that recorded the commitment or the authority may erase it, and only once.
    """
    allowed_sources = (f"/authorities/{context.registry.authority}", f"/units/{data.unit}")
    if context.event.source not in allowed_sources:
        return Refused(
            Code.ROLE_REQUIRED, {"required": list(allowed_sources), "held": [context.event.source]}
        )
    if data.cycle is not None and data.cycle.split("/", 1)[0] != context.registry.authority:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.CYCLE, "given": data.cycle})
    erased = (data.unit, data.commitment)
    delegates = {(unit, committed) for (unit, _), committed in context.registry.delegates.items()}
    delegates |= context.registry.former_delegates
    commitments = (
        delegates
        if data.cycle is None
        else context.view.cycle(data.cycle).personal_name_commitments(context.version)
    )
    if erased not in commitments:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.COMMITMENT, "given": data.commitment}
        )
    if erased in context.registry.erased:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.ERASURE_OF(data.commitment)})
    return Recorded()


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case p.PledgeSigned(unit=unit, signer=person) if person is not None:
            return replace(cycle, signers=cycle.signers | {(unit, person)})
        case b.CountingBoardElected(members=board):
            commitments = {
                (member.unit, member.commitment)
                for member in board
                if member.commitment is not None
            }
            return replace(cycle, committed=cycle.committed | commitments)
        case p.ExampleReported(unit=unit, person=person) if person is not None:
            return replace(cycle, signers=cycle.signers | {(unit, person)})
        case _:
            return cycle


def available_erasure_action(
    authority: str, unit: str, commitment: str, cycle: str | None = None
) -> Offer:
    """
    Return the action that erases one item of personal data.

    The argument *commitment* is the hash that represents that data in the log.
    """
    erased = u.PersonalDataErased(
        unit=unit, commitment=commitment, cycle=cycle, ground="request", basis=TEXT
    )
    return Offer(erased, authority, frozenset({"ground", "basis"}))


TOPIC: Final[RegistryTopic[EventData]] = RegistryTopic[EventData](
    rules={
        u.PersonalDataErased: decide_personal_data_erased,
        u.TextWithheld: decide_text_withheld,
        u.FileTakenDown: decide_file_taken_down,
    },
    evolve=_evolve,
    follows=(p.PledgeSigned, p.ExampleReported, b.CountingBoardElected),
)
