"""What a department, or the authority, has to do now and may do: what the judges themselves would take from it."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from datetime import timedelta
from typing import TYPE_CHECKING, Final

from services.portal.desk.replanning import with_plans_anew
from services.portal.desk.secret_drafts import by_matter
from thidua.deciding import duties

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import date, datetime

    from services.portal.desk.ledger import Ledger
    from thidua.deciding.offers import Offer

SOON: Final = timedelta(days=7)
"""What is owed within this time is urgent."""
ELSEWHERE: Final = frozenset(
    {
        "key-registered", "key-rotated", "key-revoked", "delegate-appointed", "personal-data-erased",
        "credential-registered", "secret-vote-cast", "tracker-checked", "trustee-committed", "trustee-published",
        "trustee-shares-sealed", "trustee-key-confirmed", "trustee-drill-passed", "partially-decrypted",
        "key-share-destroyed", "judge-activated", "log-restored", "clock-corrected",
    }
)  # fmt: skip
"""What needs secrets or an operator: keys have a page of their own, secret votes too, the rest are commands."""


@dataclass(frozen=True, slots=True)
class Task:
    """
    One thing that somebody may say now, with a name that stays the same until it is said.

    ``until`` is the moment at which its time is over, ``None`` where nothing sets a limit.
    """

    name: str
    source: str
    offer: Offer
    until: datetime | None

    @property
    def event(self) -> str:
        """The event's word, such as ``pledge-signed``."""
        return self.offer.data.word()

    @property
    def last_day(self) -> date | None:
        """The last whole day on which it may be said; ``None`` where an hour ends it, or nothing does."""
        return duties.last_day(self.offer.due)

    def is_late(self, now: datetime) -> bool:
        """Whether its time is over."""
        return self.until is not None and self.until <= now

    def is_urgent(self, now: datetime) -> bool:
        """Whether it is owed and its time is over or nearly so."""
        return self.offer.owed and self.until is not None and self.until - SOON <= now


def source_of(ledger: Ledger, code: str) -> str | None:
    """The source that a code speaks as; ``None`` for a code that nobody has."""
    return duties.source_of(next(iter(ledger.folds.values())), code)


def tasks(ledger: Ledger, source: str, at: datetime) -> tuple[Task, ...]:
    """Everything that *source* may say *at* a moment, what is owed first and by its limit."""
    offers = duties.everything(ledger.folds.values(), source, at)
    return tuple(
        Task(_name(one), source, one, duties.over_at(one.due))
        for offer in with_plans_anew(ledger, source, offers, at)
        if offer.data.word() not in ELSEWHERE
        for one in by_matter(ledger, offer)
    )


def opened_by(before: Iterable[Task], after: Iterable[Task]) -> tuple[Task, ...]:
    """What somebody may do after an event and could not before it."""
    known = {one.name for one in before}
    return tuple(one for one in after if one.name not in known)


def _name(offer: Offer) -> str:
    """The event's word and a few letters that tell it from others of its type."""
    known = (f"{name}={value}" for name, value in offer.data if name not in offer.asked)
    digest = hashlib.sha256("\0".join((offer.subject, *known)).encode()).hexdigest()
    return f"{offer.data.word()}.{digest[:8]}"
