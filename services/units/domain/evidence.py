"""Evidence files, and signed documents that are attached to the event from which they were generated. A file may be deleted in a closed year."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_publisher,
    publisher_roles,
)
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event, EventData, Role
from thidua.contracts import units as u
from thidua.contracts.base import Evidence
from thidua.deciding import Judgement, Recorded, Refused, role_required
from thidua.deciding.frozen import replace
from thidua.deciding.offers import HASH, Offer
from thidua.deciding.rule_versions import (
    AUTHORITY_FILES_FOR_UNOPENED_YEAR_SINCE,
    AUTHORITY_OWNS_FILES_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.units.domain.state import Cycle

EVIDENCE_STORE_SOURCE: Final = Phrase.DOOR_SOURCE
"""The event source that publishes on behalf of the evidence store."""
MAX_DOCUMENT_OFFERS: Final = 100
"""
Maximum number of documents offered for signing; more than a unit has in a year.

The limit stops a client that resubmits its report every hour from flooding the unit's workspace.
"""


_SIGNABLE_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {
        u.ParticipationRegistered,
        u.ReportSubmittedV3,
        u.ScoreSheetSubmittedV3,
        u.CrossCheckPlanned,
        u.CrossCheckRecordedV3,
        u.RankingConsolidatedV3,
    }
)


@dataclass(frozen=True, slots=True)
class EventWithDocumentToSign:
    """
    A node in a linked list of the events from which a document is generated for signing.

    Each node also holds the unit that published the event. A year has many such events, and a linked list
    grows without being copied.
    """

    event: str
    unit: str | None
    before: EventWithDocumentToSign | None = field(default=None, repr=False)


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """
    The files of a cycle.

    ``last_signable`` is the latest event with a document to sign, and ``signed`` lists the signed files attached
    to such events.
    """

    evidence: frozenset[tuple[str, str]] = frozenset()
    last_signable: EventWithDocumentToSign | None = None
    signed: frozenset[tuple[str, str]] = frozenset()

    def events_with_document_to_sign(self) -> Mapping[str, str | None]:
        """
        Return the events from which a document is generated for signing, oldest first.

        The result maps each event's hash to the unit that published it.
        """
        events, node = list[tuple[str, str | None]](), self.last_signable
        while node is not None:
            events.append((node.event, node.unit))
            node = node.before
        return dict(reversed(events))


def decide_paper_attached(data: u.PaperAttached, context: CycleContext) -> Judgement:
    """
    Validate the attachment of a signed document to the event from which it was generated.

    That event's publisher attaches each file once. The ranking is published by the service itself, so the
    chair or deputy attaches its document.
    """
    if refusal := check_publisher(context, data) or check_may_attach_document(context, data.event):
        return refusal
    if (data.event, data.document) in context.cycle.signed:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.SIGNED_PAPER(data.document)})
    return Recorded()


def check_may_attach_document(context: CycleContext, event: str) -> Refused | None:
    """
    Refuse a publisher that may not attach a signed document to an event.

    The argument *event* is the hash of that event.
    """
    signable = context.cycle.events_with_document_to_sign()
    if event not in signable:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.EVENT_SIGNED_ON_PAPER, "given": event}
        )
    publisher, roles = signable[event], publisher_roles(context)
    if publisher is None and not roles & {Role.CHAIR, Role.DEPUTY}:
        return role_required((Role.CHAIR, Role.DEPUTY), roles)
    if publisher not in (None, context.event.unit):
        required = [f"{Role.MEMBER} {publisher}"]
        return Refused(Code.ROLE_REQUIRED, {"required": required, "held": sorted(map(str, roles))})
    return None


def decide_evidence_stored(data: u.EvidenceStoredV2, context: CycleContext) -> Judgement:
    """
    Validate the record of a stored evidence file, once per file, owner and cycle.

    Only the evidence store at the door publishes it, never the uploader. From judge
    version 2, the cluster's authority may also own files, such as its decisions. From version 4, the year
    need not be open for that, because a file is stored before the batch that opens the year and cites it.
    """
    frame = context.frame
    if context.version >= AUTHORITY_OWNS_FILES_SINCE and data.unit == frame.authority:
        is_any_year = (
            context.version >= AUTHORITY_FILES_FOR_UNOPENED_YEAR_SINCE
            and frame.cluster in context.registry.clusters
        )
        refusal = None if is_any_year else check_publisher(context, data)
    else:
        refusal = check_publisher(context, data, data.unit) or check_membership(context, data.unit)
    if refusal:
        return refusal
    if context.event.source != EVIDENCE_STORE_SOURCE:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [EVIDENCE_STORE_SOURCE], "held": [context.event.source]},
        )
    if (data.unit, data.evidence.sha256) in context.cycle.evidence:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.EVIDENCE(data.evidence.sha256)})
    return check_evidence_criterion(context, data.evidence) or Recorded()


def decide_evidence_checked(data: u.EvidenceChecked, context: CycleContext) -> Judgement:
    """Validate the result of checking the digital signatures in a stored file. It is accepted even after the year is closed."""
    if context.event.source != EVIDENCE_STORE_SOURCE:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [EVIDENCE_STORE_SOURCE], "held": [context.event.source]},
        )
    if (data.unit, data.sha256) not in context.cycle.evidence:
        return Refused(
            Code.STATE_FORBIDS,
            {"state": Phrase.EVIDENCE(data.sha256), "needed": u.EvidenceStoredV2.word()},
        )
    return Recorded()


def check_evidence_criterion(context: CycleContext, evidence: Evidence) -> Refused | None:
    rulebook = context.frame.rulebook
    if (
        evidence.criterion is None
        or rulebook is None
        or evidence.criterion in rulebook.scoring.lines
    ):
        return None
    return Refused(Code.CRITERION_UNKNOWN, {"criterion": evidence.criterion})


def decide_evidence_deleted(data: u.EvidenceDeleted, context: CycleContext) -> Judgement:
    """
    Validate the event that records the deletion of an evidence file.

    Only the evidence store may publish it, and only for a file that the log lists as stored.
    """
    if context.event.source != EVIDENCE_STORE_SOURCE:
        facts = {"required": [EVIDENCE_STORE_SOURCE], "held": [context.event.source]}
        return Refused(Code.ROLE_REQUIRED, facts)
    if (data.unit, data.sha256) not in context.cycle.evidence:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": u.EvidenceStoredV2.word(), "given": data.sha256}
        )
    return Recorded()


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case u.EvidenceDeleted(unit=unit, sha256=sha256):
            return replace(cycle, evidence=cycle.evidence - {(unit, sha256)})
        case u.EvidenceStoredV2(unit=unit, evidence=evidence):
            return replace(cycle, evidence=cycle.evidence | {(unit, evidence.sha256)})
        case u.PaperAttached(event=paper, document=document):
            return replace(cycle, signed=cycle.signed | {(paper, document)})
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case u.PaperAttached(event=event) if context.event.unit is not None:
            return check_may_attach_document(context, event)
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case u.PaperAttached(event=paper, document=document) if (paper, document) in cycle.signed:
            return replace(cycle, signed=cycle.signed - {(paper, document)})
        case _:
            return None


def note_document_to_sign(cycle: Cycle, event: Event) -> Cycle:
    """Return *cycle* with *event*, of any topic, noted if a document for signing is generated from it."""
    if type(event.data) not in _SIGNABLE_EVENTS:
        return cycle
    latest = EventWithDocumentToSign(event.hash, event.unit, cycle.last_signable)
    return replace(cycle, last_signable=latest)


def _available_signed_document_actions(
    context: CycleContext, publisher: str | None
) -> Iterator[Offer]:
    """
    Yield the actions that attach a signed document to the latest events of *publisher*.

    Pass ``None`` as *publisher* to select the events that the service published itself, such as the ranking.
    """
    events = [
        event
        for event, published_by in context.cycle.events_with_document_to_sign().items()
        if published_by == publisher
    ]
    for event in events[-MAX_DOCUMENT_OFFERS:]:
        attached = u.PaperAttached(event=event, document=HASH)
        yield Offer(attached, context.frame.subject, frozenset({"document"}))


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        u.EvidenceStoredV2: decide_evidence_stored,
        u.EvidenceChecked: decide_evidence_checked,
        u.EvidenceDeleted: decide_evidence_deleted,
        u.PaperAttached: decide_paper_attached,
    },
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    member_actions=_available_signed_document_actions,
    officer_actions=lambda context: _available_signed_document_actions(context, None),
)
