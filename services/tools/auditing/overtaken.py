"""The comparison of what a decision on paper grants with what the log has decided by its end."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import date
from typing import Final, NamedTuple

from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.awards.progress_queries import read_award_progress
from services.reporting.read_models.commendations import list_commendations
from services.tools.auditing.names import title_names
from thidua.audit.inspection import Overtaken
from thidua.clock import local_day
from thidua.contracts.ballots import AwardDecidedV2
from thidua.contracts.commendations import CommendationDecided
from thidua.language import both, concat
from thidua.text import display_number
from thidua.words.codes import WORDS
lazy from services.portal.papers.blocks import Grant
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.tools.auditing.facts import CycleEvents
lazy from thidua.audit.paper_differences import FilledBlank

_WITHDRAWN: Final = both("đã được rút lại hoặc hủy bỏ", "withdrawn or annulled")
_DATE: Final = re.compile(r"(\d\d?)\D+(\d\d?)\D+(\d{4})")
_FIGURE: Final = re.compile(r"[0-9]{1,3}(?:[., ][0-9]{3}){1,4}|[0-9]{1,15}")


class _Outcome(NamedTuple):
    """What the log has instead of a grant. While it ``is_open``, the authority could still decide as the paper does."""

    text: str
    is_open: bool = False


class DecisionReview:
    """The review of one paper, made at *position*, against *read* and *facts* of the log's end."""

    def __init__(
        self, read: ReadSnapshot, facts: CycleEvents, position: int, blanks: Sequence[FilledBlank]
    ) -> None:
        self._read = read
        self._facts = facts
        self._position = position
        written = "; ".join(blank.text for blank in blanks if blank.is_amount)
        self._written = {int(re.sub(r"\D", "", one)) for one in _FIGURE.findall(written)}
        """The amounts that were written over the paper's dots."""
        self._dated = max(_dates_in(blanks), default=date.min)

    def overtaken(self, grants: Sequence[Grant], *, is_draft: bool) -> Iterator[Overtaken]:
        """Yield a finding for each grant that the log no longer supports."""
        for grant in grants:
            find = self._award_outcome
            if grant.commendation is not None:
                find = self._commendation_outcome
            was_recorded = grant.is_recorded or self._was_recorded_later(grant)
            outcome = find(grant, was_recorded=was_recorded)
            if outcome is None:
                continue
            granted = self._describe(grant.recipient, grant.title, grant.amount)
            text = describe_overtaking(granted, outcome.text)
            yield Overtaken(text, is_contradicted=not (is_draft or was_recorded or outcome.is_open))

    def _award_outcome(self, grant: Grant, *, was_recorded: bool) -> _Outcome | None:
        cycle = self._facts.cycle
        key = (grant.unit, grant.title)
        progress = read_award_progress(self._read, cycle).awards.get(key)
        if progress is None:
            return _Outcome(_WITHDRAWN)
        if progress.is_awaited and not was_recorded:
            return None
        if progress.state == "decided":
            rows = read_awards(self._read, cycle).rows
            reward = next(one.reward for one in rows if (one.unit, one.award) == key)
            return self._decided(grant, grant.recipient, grant.title, reward)
        text = _label("award state", progress.state)
        if progress.obstacle:
            text = concat(text, " (", _label("award obstacle", progress.obstacle), ")")
        return _Outcome(text, progress.is_open)

    def _commendation_outcome(self, grant: Grant, *, was_recorded: bool) -> _Outcome | None:
        for one in list_commendations(self._read, self._facts.cycle):
            if (one.unit, one.commendation) != (grant.unit, grant.commendation):
                continue
            if one.state == "proposed" and not was_recorded:
                return None
            if one.state == "decided":
                return self._decided(grant, one.name_vi, one.award or "", one.reward)
            return _Outcome(_label("award state", one.state))
        return _Outcome(_WITHDRAWN)

    def _decided(
        self, grant: Grant, recipient: str, title: str, reward: int | None
    ) -> _Outcome | None:
        if self._agrees(grant, recipient, title, reward):
            return None
        return _Outcome(self._describe(recipient, title, reward))

    def _agrees(self, grant: Grant, recipient: str, title: str, reward: int | None) -> bool:
        if (grant.recipient.casefold(), grant.title) != (recipient.casefold(), title):
            return False
        if not reward:
            return True  # The regulation has no amount, so the log says nothing about it.
        if grant.amount is None:
            return not self._written or reward in self._written
        return grant.amount == reward

    def _was_recorded_later(self, grant: Grant) -> bool:
        """Return whether the log has had the grant as it stands at any time since the paper was made."""
        for one in self._facts.history:
            data = one.data
            if one.position <= self._position or one.event.subject != self._facts.cycle:
                continue
            if self._dated > local_day(one.event.rx):
                continue  # An entry cannot be the record of a later decision.
            if isinstance(data, AwardDecidedV2) and grant.commendation is None:
                recipient = grant.recipient
            elif isinstance(data, CommendationDecided) and data.commendation == grant.commendation:
                recipient = data.name_vi
            else:
                continue
            if data.unit == grant.unit and self._agrees(grant, recipient, data.award, data.reward):
                return True
        return False

    def _describe(self, recipient: str, title: str, amount: int | None) -> str:
        vi, en = title_names(self._facts).get(title, (title, title))
        text = both(f"{vi} cho {recipient}", f"{en} for {recipient}")
        if amount is None:
            return text
        return concat(text, both(f", {display_number(amount)} đồng", f", {amount:,} đồng"))


def describe_overtaking(on_paper: str, in_log: str) -> str:
    """Return the sentences that contrast a paper's result with that of the log's end."""
    paper = concat(both("Văn bản ghi", "The paper has"), ": ", on_paper)
    log = concat(both("Sổ nay ghi", "The log now has"), ": ", in_log)
    return concat(paper, ". ", log, ".")


def _dates_in(blanks: Sequence[FilledBlank]) -> list[date]:
    """Return the dates that were typed at the desk or written over the paper's dots."""
    dates = []
    for blank in blanks:
        if blank.is_date and (found := _DATE.search(blank.text)):
            day, month, year = map(int, found.groups())
            with suppress(ValueError):
                dates.append(date(year, month, day))
    return dates


def _label(table: str, code: str) -> str:
    word = WORDS[table][code]
    return both(word.vi, word.en)
