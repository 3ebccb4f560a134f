"""
What all readers of a conference's screen have in common, computed once for each change of the log.

Every phone in the hall requests the screen at about the same time. Nothing here may depend on the reader.
"""

import threading
from collections.abc import Callable
from typing import Any

lazy from markupsafe import Markup

from services.ballots import queries as ballots
from services.portal.features.conference.authority_shares import keepers_of_ballot
from services.portal.features.conference.changes import read_changes
from services.portal.features.conference.conference import (
    ballot_counts_match,
    conference_view,
    shorten_names,
)
from services.portal.features.conference.headline import read_announcement
from services.reporting.read_models.voting.ballot_queries import awaited_repeats
from services.reporting.read_models.year.cycles import find_cycle
from thidua.clock import local_day
lazy from services.portal.core.desk.request_context import DeskRequest


class Hall:
    """A cycle's conference at one position of the log, with the parts of its screen in one language."""

    def __init__(self, request: DeskRequest, cycle: str) -> None:
        ledger = request.ledger
        today = local_day(request.now)
        members = ledger.active_members(cycle, today)
        self.state = ballots.YearEndState(ledger.ballots, cycle, request.now)
        self.view = conference_view(request.read, cycle, members, self.state)
        self.short_names = shorten_names({unit: request.formatter.name(unit) for unit in members})
        self.announcement = read_announcement(request.read, cycle, self.view)
        self.keepers = {
            secret.draft.ballot: keepers_of_ballot(request, cycle, secret.draft)
            for secret in self.state.secret_ballots
        }
        self.annulled = awaited_repeats(request.read, cycle)
        self.changes = read_changes(
            request.read, ledger, cycle, self.view, self.state, self.announcement
        )
        self.of_year = find_cycle(request.read, cycle)
        self._cycle = cycle
        self._parts: dict[str, Markup] = {}

    @property
    def ballot_in_progress(self) -> str:
        """The name of the ballot that is open, or else of a secret one that is being prepared or counted."""
        if running := self.view.running_ballot:
            return running.ballot.ballot
        return next((secret.draft.ballot for secret in reversed(self._secrets)), "")

    @property
    def _secrets(self) -> list[ballots.SecretProgress]:
        return [secret for secret in self.state.secret_ballots if secret.stage != "unused"]

    def stage_context(self) -> dict[str, Any]:
        """Return what the stage's template needs besides its headline."""
        return {
            "cycle": self._cycle,
            "of_year": self.of_year,
            "at": self.view,
            "annulled": self.annulled,
            "agree": ballot_counts_match,
            "brief": self.short_names,
            "keepers": self.keepers,
            "secrets": self._secrets,
            "left": {ballot.name: ballot.left for ballot in self.state.ballots},
        }

    def render_once(self, name: str, caller: Callable[[], Markup]) -> Markup:
        """Return the body of a template's ``call`` block as the first reader got it."""
        if name not in self._parts:
            self._parts[name] = caller()
        return self._parts[name]


class HallCache:
    """The halls at the position of the log that was last requested."""

    def __init__(self) -> None:
        self._moment: object = None
        self._halls: dict[str, Hall] = {}
        self._lock = threading.Lock()

    def get(self, request: DeskRequest, cycle: str) -> Hall:
        """Return a cycle's hall. Readers that arrive while it is computed wait for it."""
        read = request.read
        if read.is_earlier:
            return Hall(request, cycle)
        moment = (request.ledger.position, read.generation, read.position, local_day(request.now))
        with self._lock:
            if moment != self._moment:
                self._moment = moment
                self._halls.clear()
            if cycle not in self._halls:
                self._halls[cycle] = Hall(request, cycle)
            return self._halls[cycle]
