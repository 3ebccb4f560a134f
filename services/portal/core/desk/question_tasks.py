"""One task per title or office for drafting a secret ballot."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, get_args

from services.portal.core.field_names import with_fields
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts._subject import parse_subject

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.core.ledger.ledger import Ledger
    from thidua.deciding.offers import Offer


def split_by_question(ledger: Ledger, offer: Offer) -> Iterator[Offer]:
    """
    Split the action that drafts a secret ballot into one action per title or office that can be voted on.

    Any other action is yielded unchanged. The ballots service offers one action for all titles and offices.
    Separate forms ensure that nominees saved for a title are never restored into an officer election. A draft
    that names no conference may be assigned to one that is already convened.
    """
    drafted = offer.data
    rulebook = (
        ledger.shared_cycle_state(offer.subject).rulebook
        if parse_subject(offer.subject).is_cycle
        else None
    )
    if not isinstance(drafted, s.ElectionDrafted) or rulebook is None:
        yield offer
        return
    asked = offer.asked - {"about"} | ({"conference"} if drafted.conference is None else set())
    next_year = parse_subject(offer.subject).year + 1
    for question in rulebook.voting.questions:
        by_names, is_office = question.form == "choose", question.about in get_args(b.Office)
        draft = with_fields(
            drafted,
            {
                "about": question.about,
                "for_year": next_year if is_office else None,
                "form": "list" if by_names else "each",
            },
        )
        settled = {
            name for name, is_fixed in (("form", by_names), ("for_year", not is_office)) if is_fixed
        }
        yield replace(offer, data=draft, asked=asked - settled)
