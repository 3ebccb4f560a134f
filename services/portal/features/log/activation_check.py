"""The question about the newest judge version, which the founding authority gets before it signs under an older one."""

from collections.abc import Iterator
from typing import Final

from services.portal.core.desk.request_context import ROOT
from services.portal.core.ledger.activation import pending_activations
from services.portal.core.rendering.fragments import element, separated
from services.portal.core.signing.activation_question import (
    ACTIVATE,
    ACTIVATION_FIELD,
    KEEP,
    activation_question,
)
from services.portal.core.signing.findings import Question
from thidua.contracts import units as u
lazy from services.portal.core.signing.review_checks import Rehearsed

_URGENT: Final = (
    u.KeyRevoked,
    u.InvitationRevoked,
    u.ReadTokenRevoked,
    u.AccessRevoked,
    u.TextWithheld,
    u.FileTakenDown,
    u.LogRestored,
)
"""The events that end a leak or a danger, and so wait for no other decision."""


def check_judge_version(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask whether to activate the newest version first. The form that opens a year has asked already."""
    request = rehearsed.request
    if not rehearsed.events or not pending_activations(rehearsed.after):
        return
    if any(rehearsed.all_of(*_URGENT, u.CycleOpened, u.JudgeActivatedV2)):
        return
    if question := activation_question(request, is_opening=False):
        # Leaving the review would lose the user's work.
        link = element(
            "a",
            question.options[ACTIVATE],
            href=f"{request.formatter.root}{ROOT}/{request.code}/{ACTIVATION_FIELD}",
            target="_blank",
        )
        text = separated([element("strong", question.label), *question.notes, link], " ")
        yield Question(text, question.options[KEEP])
