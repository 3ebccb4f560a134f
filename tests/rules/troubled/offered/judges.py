"""What the judges offer, and what they would accept. No reader of the log is asked."""

from dataclasses import replace
from functools import cache, cached_property
from itertools import product
from typing import NamedTuple

from tests.rules.troubled.record import CYCLE, NAMES
from tests.snapshots.log import AUTHORITY
from thidua.contracts import SERVICES, service_of
from thidua.contracts import ballots as b
from thidua.contracts.declared import ABOUT
from thidua.deciding import Recorded
from thidua.deciding.duties import last_day
from thidua.deciding.offers import Offer, hypothetical_event, offers

PARTIES = (AUTHORITY, *NAMES)
_DOSSIER_STEPS = (b.DossierSubmitted, b.DossierReceived, b.DossierCompleted)


class Action(NamedTuple):
    """An offer to one party."""

    party: str
    offer: Offer

    @property
    def word(self):
        return self.offer.data.word()

    @property
    def fields(self):
        return self.offer.data.model_dump(mode="json", exclude_none=True)

    @property
    def last_day(self):
        return last_day(self.offer.due)

    @property
    def name(self):
        """What stays the same until the action is taken."""
        fixed = (str(value) for field, value in self.offer.data if field not in self.offer.asked)
        return self.party, self.word, self.offer.subject, *fixed


class Offers:
    """
    What the judges offer at one moment, except what needs a proof from a key or a trustee.

    Judging a candidate costs far more than listing it, so only the wanted ones are judged.
    """

    def __init__(self, year, earlier=None):
        self._folds = year.log.folds
        self._now = year.now
        self._states = {
            service: (year.record.today, fold.registry(AUTHORITY), fold.cycle(CYCLE))
            for service, fold in self._folds.items()
        }
        self._listed = {service: {} for service in SERVICES}
        # Only the ballots' candidates depend on the time of day.
        for service in ("units", "pledges"):
            if earlier and earlier._states[service] == self._states[service]:
                self._listed[service] = earlier._listed[service]
        self.of_type = cache(self._of_type)

    @cached_property
    def required(self):
        return self._judge(lambda offer: offer.is_required)

    def optional_types(self):
        """Return the types of the optional candidates, all of which the judge may still refuse."""
        lists = (self._candidates(*pair) for pair in product(PARTIES, self._folds))
        return sorted(
            {one.data.word() for listed in lists for one in listed if not one.is_required}
        )

    def renewed(self, action):
        """Return an earlier action as it is offered now, or ``None`` if it is no longer required."""
        kind = action.offer.data.TYPE
        current = self._judge(
            lambda offer: offer.is_required and offer.data.word() == action.word,
            [action.party],
            [service_of(kind)],
        )
        return next((one for one in current if one.name == action.name), None)

    def _of_type(self, word):
        return self._judge(lambda offer: offer.data.word() == word)

    def _candidates(self, party, service):
        listed = self._listed[service]
        if party not in listed:
            fold = self._folds[service]
            candidates = fold.judge.offers(fold.view(), CYCLE, _source(party), self._now)
            listed[party] = [offer for offer in candidates if ABOUT[offer.data.TYPE].is_task]
        return listed[party]

    def _judge(self, is_wanted, parties=PARTIES, services=SERVICES):
        actions = []
        for party, service in product(parties, services):
            if wanted := list(filter(is_wanted, self._candidates(party, service))):
                fold = self._folds[service]
                judge = replace(fold.judge, offers=lambda *_, wanted=wanted: wanted)
                accepted = offers(judge, fold.view(), CYCLE, _source(party), self._now)
                actions += [Action(party, offer) for offer in accepted]
        # Some candidates come from sets, whose order differs between processes.
        return sorted(actions, key=lambda action: action.name)


def is_offered(year, party, word, cycle):
    """Return whether a judge offers *party* an event of a type in any *cycle*, or in the registry."""
    return any(
        offer.data.word() == word
        for fold in year.log.folds.values()
        for subject in (cycle, AUTHORITY)
        for offer in offers(fold.judge, fold.view(), subject, _source(party), year.now)
    )


def would_accept(year, awards, *, voted):
    """
    Return whether the judge would accept all of *awards*, without a superior's file, once the pending steps are done.

    The council does not meet again about the awards on which it has *voted*.
    """
    fold = year.log.folds["ballots"].branch()
    today = year.record.today
    for unit, title in awards:
        _finish_dossier(year, fold, unit)
        if (unit, title) not in voted:
            vote = b.CouncilVoted(title=title, held_on=today, present=15, votes={unit: 15})
            _try(year, fold, AUTHORITY, vote)
        reward = year.record.reward(title, today)
        award = b.AwardDecidedV2(
            unit=unit, award=title, decision="1/QĐ", decided_on=today, reward=reward
        )
        if not _try(year, fold, AUTHORITY, award):
            return False
    return True


def _finish_dossier(year, fold, unit):
    heir = year.record.heir(unit)
    for party, kind in zip((heir, AUTHORITY, heir), _DOSSIER_STEPS, strict=True):
        for offer in fold.judge.offers(fold.view(), CYCLE, _source(party), year.now):
            data = offer.data
            if not isinstance(data, kind) or data.unit != unit:
                continue
            if kind is b.DossierReceived:
                # The paper may have come in time, however late it is entered.
                day = year.record.first_day
                data = b.DossierReceived(unit=unit, postmark=day, received_on=day)
            _try(year, fold, party, data)
            break
    # Without a reason, the judge lets no earlier appraisal be reversed.
    _try(year, fold, AUTHORITY, b.DossierAppraised(unit=unit, result="qualified"))


def _try(year, fold, party, data):
    event = hypothetical_event(_source(party), CYCLE, year.now, data)
    is_recorded = isinstance(fold.judge.judge(event, fold.view(), year.now), Recorded)
    if is_recorded:
        fold.apply(event)
    return is_recorded


def _source(party):
    if party == AUTHORITY:
        return f"/authorities/{party}"
    return f"/units/{party}"
