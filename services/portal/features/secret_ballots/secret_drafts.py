"""The forms for drafting secret ballots: one per title or office, prefilled from the log."""

from __future__ import annotations

import secrets
from dataclasses import dataclass
from datetime import timedelta
from typing import TYPE_CHECKING, Final

from services.portal.core.desk.form_validation import input_field_specs
from services.portal.core.forms.form_parsing import format_input, to_form_input
from services.reporting.projections.conference.conferences import list_conferences
from services.reporting.projections.nominations import list_eligibility_results
from services.reporting.projections.secret_ballots.secret_queries import reusable_keys
from services.reporting.projections.voting.ballot_queries import list_nominations
from thidua.clock import format_instant
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.voting.credentials import draw_base58

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import datetime

    from services.portal.core.desk.tasks import Task
    from services.portal.core.forms.form_parsing import FormInput
    from services.reporting.projections.conference.conferences import Conference
    from services.reporting.projections.secret_ballots.secret_queries import ReusableKeys
    from services.reporting.snapshot import ReadSnapshot

ELECTION_DRAFTED: Final = s.ElectionDrafted.word()
_UUID_LENGTH: Final = 14
_CONFERENCE_VOTING_PERIOD: Final = timedelta(minutes=30)


@dataclass(frozen=True, slots=True)
class SecretBallotDraftContext:
    """
    Extra context for the form that drafts a secret ballot.

    ``called`` is the conference at which the ballot can be held, ``kept`` the reusable keys, ``holders`` the
    trustees selected in the form, and ``needed`` the decryption threshold among the units.
    """

    called: Conference | None
    kept: ReusableKeys | None
    holders: frozenset[str]
    needed: str


def draft_context(
    read: ReadSnapshot, task: Task, typed: FormInput
) -> SecretBallotDraftContext | None:
    """Return the extra context for a task's form, or ``None`` if the task is not a secret ballot draft."""
    if task.event_name != ELECTION_DRAFTED:
        return None
    sources = (name for name in typed if name.startswith("trustees/") and name.endswith("/source"))
    return SecretBallotDraftContext(
        _convened_conference(read, task) if "conference" in task.offer.asked else None,
        reusable_keys(read, task.offer.subject),
        frozenset(text for name in sources for text in typed[name]),
        " ".join(typed.get("trustees/1/threshold", ())),
    )


def initial_draft_input(
    read: ReadSnapshot, task: Task, open_tasks: Iterable[Task], members: Iterable[str]
) -> FormInput:
    """
    Return the initial form input for drafting a secret ballot.

    If *open_tasks* contains a task to open a ballot, its nominees are used. Before the conference, the
    nominees are the eligible units that were nominated.
    """
    offered = task.offer.data
    data = offered.model_dump(mode="json", exclude_none=True)
    about, subject = data["about"], task.offer.subject
    openings = (item.offer.data for item in open_tasks if item.offer.subject == subject)
    opening = next(
        (
            item
            for item in openings
            if isinstance(item, b.BallotOpened) and item.about == about and item.mode != "secret"
        ),
        None,
    )
    if opening is not None:
        proposed = opening.model_dump(mode="json", exclude_none=True)
        data |= {name: proposed[name] for name in _NOMINATION_FIELDS if name in proposed}
    else:
        data["nominees"] = _eligible_nominees(read, subject, about, members)
    conference, kept = _convened_conference(read, task), reusable_keys(read, subject)
    if conference is not None:
        data["conference"] = conference.conference
    if kept is not None:
        data |= {"keys_of": kept.ballot, "trustees": kept.groups}
    data["uuid"] = draw_base58(_UUID_LENGTH, secrets.randbelow)
    return to_form_input(input_field_specs(task), data)


_NOMINATION_FIELDS: Final = ("nominees", "for_year", "previous")


def default_closing_time(task: Task, now: datetime) -> FormInput:
    """Return the default closing time of a secret ballot held at a conference, where attendees wait for the result."""
    data = task.offer.data
    if not isinstance(data, b.BallotOpened) or data.mode != "secret" or data.conference is None:
        return {}
    return {"closes": (format_input("moment", format_instant(now + _CONFERENCE_VOTING_PERIOD)),)}


def with_reused_keys(read: ReadSnapshot, task: Task, typed: FormInput) -> FormInput:
    """
    Return the input of a secret ballot's form, adjusted for reusing an earlier ballot's encryption keys.

    The key holders (trustees) are copied from that earlier ballot.
    """
    kept = reusable_keys(read, task.offer.subject) if task.event_name == ELECTION_DRAFTED else None
    if kept is None or typed.get("keys_of") != (kept.ballot,):
        return typed
    rest = {name: texts for name, texts in typed.items() if not name.startswith("trustees/")}
    return {**rest, **to_form_input(input_field_specs(task), {"trustees": kept.groups})}


def _convened_conference(read: ReadSnapshot, task: Task) -> Conference | None:
    """Return the latest conference that is convened and not closed."""
    conferences = list_conferences(read, task.offer.subject)
    return next(
        (conference for conference in reversed(conferences) if conference.state != "closed"), None
    )


def _eligible_nominees(
    read: ReadSnapshot, cycle: str, about: str, members: Iterable[str]
) -> list[str]:
    barred = {
        item.unit
        for item in list_eligibility_results(read, cycle)
        if item.title == about and not item.eligible
    }
    nominated = {
        item["nominee"] for item in list_nominations(read, cycle) if item["about"] == about
    }
    eligible = [unit for unit in members if unit not in barred]
    return [unit for unit in eligible if unit in nominated] or eligible
