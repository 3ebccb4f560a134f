"""Rules for attaching a signed document to the event from which it was generated."""

from __future__ import annotations

from services.units.domain.event_context import CycleContext, check_publisher, publisher_roles
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.deciding import Judgement, Recorded, Refused, role_required
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_signed_document_attached_event(
    data: u.PaperAttached, context: CycleContext
) -> Judgement:
    """
    Validate the attachment of a signed document to the event from which it was generated.

    That event's publisher attaches each file once. The ranking is published by the service itself, so the
    chair or deputy attaches its document.
    """
    if refusal := check_publisher(context, data) or check_may_attach_document(context, data.event):
        return refusal
    if (data.event, data.document) in context.cycle.signed:
        return Refused(Code.ALREADY_DONE, {"what": Fact.SIGNED_PAPER(data.document)})
    return Recorded()


def check_may_attach_document(context: CycleContext, event: str) -> Refused | None:
    """
    Refuse a publisher that may not attach a signed document to an event.

    The argument *event* is the hash of that event.
    """
    signable = context.cycle.events_with_document_to_sign()
    if event not in signable:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.EVENT_SIGNED_ON_PAPER, "given": event})
    publisher, roles = signable[event], publisher_roles(context)
    if publisher is None and not roles & {Role.CHAIR, Role.DEPUTY}:
        return role_required((Role.CHAIR, Role.DEPUTY), roles)
    if publisher not in (None, context.event.unit):
        required = [f"{Role.MEMBER} {publisher}"]
        return Refused(Code.ROLE_REQUIRED, {"required": required, "held": sorted(map(str, roles))})
    return None
