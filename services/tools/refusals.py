"""The message for an operator's event that the log did not record."""

from thidua.language import both
lazy from thidua.client.door_client import Reply


def describe_refusal(reply: Reply) -> str:
    """Return the door's reason in both languages, or the outcome if it gave none."""
    return both(
        reply.document.get("detail_vi") or reply.outcome,
        reply.document.get("detail_en") or reply.outcome,
    )
