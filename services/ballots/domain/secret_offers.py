"""Actions available to officers for drafting a secret ballot and opening it as drafted."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Final

from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.secret_ballots.drafting import build_opening_event_from_draft
from thidua.contracts import secret_ballots as s
from thidua.deciding.offers import Offer, free_name

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.ballots.domain.event_context import EventContext
    from services.ballots.domain.state import Cycle

_DAY: Final = timedelta(days=1)
_MEMBER_TRUSTEE_COUNT: Final = 3
_PLACEHOLDER_UUID: Final = "1" * 14
"""A placeholder for the random UUID of a new election."""


def available_secret_ballot_actions(
    context: EventContext, cycle: Cycle, conference: str | None
) -> Iterator[Offer]:
    """
    Yield the actions with which the unit that presides over *conference* drafts and opens secret ballots.

    If there is no conference, the actions are those of a cluster officer.
    """
    subject = context.shared_cycle_state.subject
    for name, election in cycle.elections.items():
        if name not in cycle.ballots and election.fixed is not None:
            opened = build_opening_event_from_draft(election.draft, context.event.rx + _DAY)
            yield Offer(opened, subject, frozenset({"closes"}), owed=True)
    rulebook = context.shared_cycle_state.rulebook
    members = context.members
    if rulebook is None or len(members) < _MEMBER_TRUSTEE_COUNT:
        return
    question = rulebook.voting.questions[0]
    drafted = s.ElectionDrafted(
        ballot=free_name("phieu", {*cycle.ballots, *cycle.elections}),
        conference=conference,
        about=question.about,
        nominees=members[:1],
        for_year=context.shared_cycle_state.year + 1 if question.about in OFFICES else None,
        uuid=_PLACEHOLDER_UUID,
        form="list" if question.form == "choose" else "each",
        trustees=_default_trustee_groups(context.registry.authority, members),
        min_ballots=3,
        decrypt_hours=48,
        complaint_days=30,
    )
    input_fields = frozenset(s.ElectionDrafted.model_fields) - {"ballot", "conference"}
    yield Offer(drafted, subject, input_fields)


def _default_trustee_groups(authority: str, members: tuple[str, ...]) -> tuple[s.TrusteeGroup, ...]:
    """
    Return the two suggested groups of trustees (key holders) for a secret ballot.

    The first has two offices of the authority, and decryption needs one of them. The second has three member
    units, and decryption needs two of them.
    """
    source = f"/authorities/{authority}"
    offices = tuple(s.Holder(source=source, office=f"khoa-{number}") for number in (1, 2))
    units = tuple(
        s.Holder(source=f"/units/{unit}", office="khoa")
        for unit in members[-_MEMBER_TRUSTEE_COUNT:]
    )
    return (
        s.TrusteeGroup(threshold=1, holders=offices),
        s.TrusteeGroup(threshold=2, holders=units),
    )
