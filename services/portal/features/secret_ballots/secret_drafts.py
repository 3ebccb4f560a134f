"""The forms for drafting secret ballots: one per title or office, prefilled from the log."""

import secrets
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from services.ballots import queries as ballots
from services.portal.core.desk.form_validation import input_field_specs
from services.portal.core.forms.form_parsing import FieldError, FormInput, to_form_input
from services.reporting.read_models.conference.conferences import Conference, list_conferences
from services.reporting.read_models.nominations import list_eligibility_results
from services.reporting.read_models.voting.ballot_queries import list_nominations
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.voting.credentials import draw_base58
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task
lazy from services.reporting.engine.snapshot import ReadSnapshot

ELECTION_DRAFTED: Final = s.ElectionDrafted.word()
_UUID_LENGTH: Final = 14
_ONE_GROUP_FIELD: Final = "mot-nhom"
_THRESHOLD_FIELD: Final = "trustees/1/threshold"


@dataclass(frozen=True, slots=True)
class SecretBallotDraftContext:
    """
    Extra context for the form that drafts a secret ballot.

    ``called`` is the conference at which the ballot can be held, ``kept`` the reusable keys, ``holders`` the
    trustees selected in the form, and ``needed`` the decryption threshold among the units.
    """

    called: Conference | None
    kept: s.ElectionDrafted | None
    holders: frozenset[str]
    needed: str
    is_one_group: bool


def draft_context(
    request: DeskRequest, task: Task, typed: FormInput
) -> SecretBallotDraftContext | None:
    """Return the extra context for a task's form, or ``None`` if the task is not a secret ballot draft."""
    if task.event_name != ELECTION_DRAFTED:
        return None
    return SecretBallotDraftContext(
        _convened_conference(request.read, task) if "conference" in task.offer.asked else None,
        _reusable_keys(request, task),
        _holders(typed),
        " ".join(typed.get(_THRESHOLD_FIELD, ())),
        _ONE_GROUP_FIELD in typed,
    )


def initial_draft_input(
    request: DeskRequest, task: Task, open_tasks: Iterable[Task], members: Iterable[str]
) -> FormInput:
    """
    Return the initial form input for drafting a secret ballot.

    If *open_tasks* contains a task to open a ballot, its nominees are used. Before the conference, the
    nominees are the eligible units that were nominated.
    """
    read = request.read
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
    conference = _convened_conference(read, task)
    kept = _reusable_keys(request, task)
    if conference is not None:
        data["conference"] = conference.conference
    if kept is not None:
        data["keys_of"] = kept.ballot
    data["uuid"] = new_uuid()
    typed = to_form_input(input_field_specs(task), data)
    keepers = ballots.YearEndState(request.ledger.ballots, subject, request.now).record_keepers
    sources = {holder["source"] for group in data["trustees"] for holder in group["holders"]}
    # With the authority's two shares, a record keeper among the units would hold three of five.
    if kept is None and any(f"/units/{unit}" in sources for unit in keepers):
        return {**typed, _ONE_GROUP_FIELD: ("yes",)}
    return typed


_NOMINATION_FIELDS: Final = ("nominees", "for_year", "previous")


def new_uuid() -> str:
    return draw_base58(_UUID_LENGTH, secrets.randbelow)


def with_chosen_trustees(request: DeskRequest, task: Task, typed: FormInput) -> FormInput:
    """Return a draft's input with the trustees of the keys that it reuses, or without the authority's if it has one group."""
    if task.event_name != ELECTION_DRAFTED:
        return typed
    kept = _reusable_keys(request, task)
    if kept and typed.get("keys_of") == (kept.ballot,):
        groups = kept.model_dump(mode="json", include={"trustees"})
        rest = _without(typed, "trustees/", _ONE_GROUP_FIELD)
        return {**rest, **to_form_input(input_field_specs(task), groups)}
    if _ONE_GROUP_FIELD in typed:
        return _without(typed, "trustees/0/")
    return typed


def one_group_faults(typed: FormInput) -> tuple[FieldError, ...]:
    """Refuse a single group in which two separate sets of trustees could each decrypt a sum."""
    if _ONE_GROUP_FIELD not in typed:
        return ()
    size = len(_holders(typed))
    majorities = map(str, range(size // 2 + 1, size + 1))
    if "".join(typed.get(_THRESHOLD_FIELD, ())).strip() in majorities:
        return ()
    fault = FieldError(
        _THRESHOLD_FIELD,
        "Khi chỉ các đơn vị giữ khóa, phải cần quá nửa số đơn vị đó, ví dụ hai trong ba.",
        "If only units hold the key, more than half of them must be needed, such as two of three.",
    )
    return (fault,)


def _without(typed: FormInput, *prefixes: str) -> FormInput:
    return {name: texts for name, texts in typed.items() if not name.startswith(prefixes)}


def _holders(typed: FormInput) -> frozenset[str]:
    sources = (name for name in typed if name.startswith("trustees/") and name.endswith("/source"))
    return frozenset(text for name in sources for text in typed[name])


def _reusable_keys(request: DeskRequest, task: Task) -> s.ElectionDrafted | None:
    state = ballots.YearEndState(request.ledger.ballots, task.offer.subject, request.now)
    return state.reusable_keys(dict(task.offer.data)["conference"])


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
