"""A secret ballot prepared on the desk: one draft for each matter of the year, begun with what the log knows of it."""

from __future__ import annotations

import secrets
from dataclasses import dataclass, replace
from datetime import timedelta
from typing import TYPE_CHECKING, Final, get_args

from services.portal.desk.filling import asked_shapes
from services.portal.desk.typed import as_typed, written
from services.reporting.projections.ballot_queries import nominations_of
from services.reporting.projections.conferences import conferences_of
from services.reporting.projections.eligibility import eligibility
from services.reporting.projections.secret_queries import keys_at_hand
from thidua.clock import format_instant
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.voting.credentials import draw_base58

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator
    from datetime import datetime

    from services.portal.desk.duties import Task
    from services.portal.desk.ledger import Ledger
    from services.portal.desk.typed import Typed
    from services.reporting.projections.conferences import Conference
    from services.reporting.projections.secret_queries import KeysAtHand
    from services.reporting.reading import Reading
    from thidua.deciding.offers import Offer

DRAFTED: Final = s.ElectionDrafted.word()
_UUID_LENGTH: Final = 14
_AT_TABLE: Final = timedelta(minutes=30)


def by_matter(ledger: Ledger, offer: Offer) -> Iterator[Offer]:
    """
    *offer* itself; where it is the draft of a secret ballot, one for each matter that the rulebook has voted on.

    The judge offers one draft and leaves its matter open; each matter is a form of its own, so that nobody's nominees
    for a title are restored into the election of an officer. A draft beside a conference may be for one that is called.
    """
    drafted = offer.data
    rulebook = ledger.frame(offer.subject).rulebook if "/" in offer.subject else None
    if not isinstance(drafted, s.ElectionDrafted) or rulebook is None:
        yield offer
        return
    asked = offer.asked - {"about"} | ({"conference"} if drafted.conference is None else set())
    next_year = int(offer.subject.rpartition("/")[2]) + 1
    for question in rulebook.voting.questions:
        by_names, is_office = question.form == "choose", question.about in get_args(b.Office)
        said = drafted.model_copy(
            update={
                "about": question.about,
                "for_year": next_year if is_office else None,
                "form": "list" if by_names else "each",
            }
        )
        settled = {
            name for name, is_so in (("form", by_names), ("for_year", not is_office)) if is_so
        }
        yield replace(offer, data=said, asked=asked - settled)


@dataclass(frozen=True, slots=True)
class Drafting:
    """
    What the form of a draft is made of beside its fields.

    ``called`` is the conference that the ballot can be held at, ``kept`` the keys that can be used again, ``holders`` the
    sources that keep a key by what was filled in, and ``needed`` how many of the units must come.
    """

    called: Conference | None
    kept: KeysAtHand | None
    holders: frozenset[str]
    needed: str


def drafting(read: Reading, task: Task, typed: Typed) -> Drafting | None:
    """What the page of *task* shows beside its fields; ``None`` for what is no draft of a secret ballot."""
    if task.event != DRAFTED:
        return None
    sources = (name for name in typed if name.startswith("trustees/") and name.endswith("/source"))
    return Drafting(
        _called(read, task) if "conference" in task.offer.asked else None,
        keys_at_hand(read, task.offer.subject),
        frozenset(text for name in sources for text in typed[name]),
        " ".join(typed.get("trustees/1/threshold", ())),
    )


def begun(read: Reading, task: Task, known: Iterable[Task], members: Iterable[str]) -> Typed:
    """
    The form of a draft as nobody has touched it yet.

    Who stands for it is whom a ballot opened now would have, by the judge's own offer among the tasks in *known*; before the
    conference it is who was named for it and may be considered.
    """
    offered = task.offer.data
    told = offered.model_dump(mode="json", exclude_none=True)
    about, subject = told["about"], task.offer.subject
    openings = (one.offer.data for one in known if one.offer.subject == subject)
    opening = next(
        (
            one
            for one in openings
            if isinstance(one, b.BallotOpened) and one.about == about and one.mode != "secret"
        ),
        None,
    )
    if opening is not None:
        standing = opening.model_dump(mode="json", exclude_none=True)
        told |= {name: standing[name] for name in _STANDING if name in standing}
    else:
        told["nominees"] = _able(read, subject, about, members)
    called, kept = _called(read, task), keys_at_hand(read, subject)
    if called is not None:
        told["conference"] = called.conference
    if kept is not None:
        told |= {"keys_of": kept.ballot, "trustees": kept.groups}
    told["uuid"] = draw_base58(_UUID_LENGTH, secrets.randbelow)
    return as_typed(asked_shapes(task), told)


_STANDING: Final = ("nominees", "for_year", "previous")


def closing(task: Task, now: datetime) -> Typed:
    """When the box of a secret ballot closes for those who sit at a conference: they wait for it, and not for a day."""
    data = task.offer.data
    if not isinstance(data, b.BallotOpened) or data.mode != "secret" or data.conference is None:
        return {}
    return {"closes": (written("moment", format_instant(now + _AT_TABLE)),)}


def with_kept_keys(read: Reading, task: Task, typed: Typed) -> Typed:
    """What was sent, with the trustees whose keys are used again in place of those who were ticked."""
    kept = keys_at_hand(read, task.offer.subject) if task.event == DRAFTED else None
    if kept is None or typed.get("keys_of") != (kept.ballot,):
        return typed
    rest = {name: texts for name, texts in typed.items() if not name.startswith("trustees/")}
    return {**rest, **as_typed(asked_shapes(task), {"trustees": kept.groups})}


def _called(read: Reading, task: Task) -> Conference | None:
    """The conference that is called and not over."""
    known = conferences_of(read, task.offer.subject)
    return next((one for one in reversed(known) if one.state != "closed"), None)


def _able(read: Reading, cycle: str, about: str, members: Iterable[str]) -> list[str]:
    barred = {
        one.unit for one in eligibility(read, cycle) if one.title == about and not one.eligible
    }
    named = {one["nominee"] for one in nominations_of(read, cycle) if one["about"] == about}
    able = [unit for unit in members if unit not in barred]
    return [unit for unit in able if unit in named] or able
