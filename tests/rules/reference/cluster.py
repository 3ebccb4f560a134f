"""The end of a generated year: its disputes, the closing of scoring, the conference and the final comparison."""

from datetime import date
from functools import partial

from tests.rules.reference import model
from tests.rules.reference.checks import FaultError
from tests.rules.reference.entering import Secretariat
from tests.rules.reference.installation import (
    AUTHORITY,
    FILE,
    Signer,
    Step,
    withdrawal,
)
from tests.rules.reference.items import (
    CHAIR,
    DEPUTY,
    PLACES,
    Item,
)
from tests.rules.reference.office import OFFICE, Record
from thidua.clock import start_of_local_day


class Cluster(Secretariat):
    """A secretariat that brings its years to their results. ``amended`` holds the recorded reports whose text the unit signed."""

    def __init__(self, version: int, *, will_upgrade: bool = False, last_year: int) -> None:
        super().__init__(version, will_upgrade=will_upgrade)
        self.disputes: dict[Record, tuple[Item, bool]] = {}
        self.disputed: set[Record] = set()
        self.amended: set[Item] = set()
        self.last_year = last_year
        self.attendance: dict[int, Step] = {}
        self._ballots: dict[Item, str] = {}

    def get_ready_to_close(self, year: int) -> None:
        """Finish what a closing waits for. Mistakes that it does not wait for stay."""
        self.reopen(year)
        while self.disputes:
            self.answer(next(iter(self.disputes)))
        for kinds in (("registration", "waiver"), ("sheet",), ("check", "agreed")):
            for item in self.outstanding():
                is_needed = (
                    item.unit in {CHAIR, DEPUTY}
                    or item.kind in {"check", "agreed"}
                    or (item._replace(kind="check") in self.entered and item.kind == "sheet")
                )
                if (
                    item.kind in kinds
                    and item.year == year
                    and item not in self.entered
                    and is_needed
                ):
                    self.put_right(item)
        for item in [one for one in self.entered if one.year == year]:
            if (
                item.kind == "sheet"
                and item._replace(kind="check") not in self.entered
                and self.is_enterable(item, None)
            ):
                self._withdraw(item)
            approval = item._replace(kind="approval")
            if item.kind == "bonus" and item.unit == CHAIR and approval not in self.entered:
                self.enter(*((approval, True) if approval in self.truth else (item, None)))
        for item in [
            one
            for one in self._protests
            if one not in self.entered and self.can_act(one.unit, one.year)
        ]:
            self.drop_protest(item)
        self.plan(year)
        self.wait(1)
        self._latest = self.today

    def close(self, year: int, *, on_paper: bool | None = None) -> None:
        self.get_ready_to_close(year)
        if self.product.version < 4 and year in self.ranked:
            # Version 3 refuses this from a recorder, a fault that would hide the rarer ones.
            on_paper = bool(on_paper)
        step = Step(self.signer(CHAIR, year, on_paper=on_paper), "scoring-closed", year, {})
        self.note_record(Item("closing", year), step.signer, self.insist(step))
        self.note_closing(year)

    def note_closing(self, year: int) -> None:
        self.ranked.add(year)
        self.check_year(year, marks_excuse=False)

    def answer(self, record: Record) -> None:
        """Have the authority answer a dispute. If upholding it is refused, the record is put right first."""
        item, is_justified = self.disputes.pop(record)
        outcome = "upheld" if is_justified else "rejected"
        data = {"unit": record.signer.behalf, "record": record.hash, "outcome": outcome}

        def put_right() -> None:
            if self.records.get(item) == record and item in self.outstanding():
                self.put_right(item)

        self.insist(
            Step(OFFICE, "dispute-answered", item.year, data),
            partial(self.reopen_year, item.year),
            put_right,
        )
        if is_justified and self.records.get(item) == record and item not in self.amended:
            self.forget(item)
            # Only version 4 removes the record, including one whose dispute was upheld earlier.
            self.upgrade()
            self._check_removed(item)

    def _check_removed(self, item: Item) -> None:
        """Require that an upheld dispute has removed a step that the model does not know."""
        if item.kind == "plan":
            self._plans.pop(item.year)
        is_left = (item.kind == "closing" and self.product.is_scoring_closed(item.year)) or (
            item.kind == "endorsement"
            and item.name == str(self.product.published(item.year).version)
            and self.product.published(item.year).is_approved
        )
        if is_left:
            raise FaultError("upheld", item.kind, "still in force")

    def meet(self, year: int) -> None:
        """Hold a conference on the current ranking, after annulling the votes of an earlier one."""
        published = self.product.published(year)
        if published is None or ("ranking", None) in published.marked:
            self.close(year)
        rows = self.product.published(year).rows
        if self.will_upgrade and rows != model.ranking(self.facts(year)).rows:
            # The conference does not vote on a ranking that version 3 got wrong.
            self.upgrade()
            self.meet(year)
            return
        self.reopen_year(year)
        for item in [one for one in self.entered if (one.kind, one.year) == ("award", year)]:
            key = {"unit": item.unit, "award": item.name}
            self.insist(withdrawal(OFFICE, "award-decided", year, key))
            self.forget(item)
        for item in self._dependents(Item("closing", year), ("vote",)):
            ballot = {"ballot": self._ballots[item]}
            self.insist(withdrawal(self.signer(AUTHORITY, year), "ballot-opened", year, ballot))
            self.forget(item)
        signer = self.signer(CHAIR, year)
        day = signer.stated or self.keyboard_day
        at, present = {"conference": f"hn-{len(self.story)}"}, self.members(year, day)
        version = {"ranking": self.product.published(year).version}
        self.insist(
            Step(signer, "conference-convened", year, {**at, "starts": start_of_local_day(day)})
        )
        self.insist(Step(signer, "conference-opened", year, at))
        self.attendance[year] = Step(
            signer, "attendance-recorded", year, {**at, "present": present}
        )
        self.insist(self.attendance[year])
        self.insist(Step(signer, "scores-accepted", year, at | version))
        # The next year's officers are fixed if that year is played.
        is_recounted = self.product.version >= 5
        for title in (*PLACES, *[model.CHAIR] * (is_recounted and year == self.last_year)):
            self._vote(
                Item("vote", year, "", title), Step(signer, "vote-recorded", year, at), day, present
            )
        if not self.product.published(year).is_approved:
            approval = self.insist(Step(signer, "ranking-approved", year, at | version))
            self.note_record(
                Item("endorsement", year, "", str(version["ranking"])), signer, approval
            )
        self.insist(Step(signer, "conference-closed", year, at))
        if is_recounted:
            self._award(year, day)

    def _award(self, year: int, day: date) -> None:
        """Confer a title on one of the proposed units, with the model's amount."""
        facts = self.facts(year)
        free = [
            (title, code)
            for title, codes in self.product.published(year).proposals.items()
            for code in codes
            if Item("suspension", year, code) not in self.entered
        ]
        for title, code in self.rng.sample(free, min(1, len(free))):
            data = {"unit": code, "award": title, "decision": "QĐ 1", "decided_on": day}
            data |= {"reward": model.reward(facts), "document": FILE}
            self.insist(Step(Signer(AUTHORITY, None, day), "award-decided", year, data))
            self.entered[Item("award", year, code, title)] = data["reward"]

    def _vote(self, item: Item, step: Step, day: date, present: list[str]) -> None:
        facts, voters = self.facts(item.year), len(present)
        rows = model.ranking(facts).rows
        free = model.eligible(facts, rows, day).difference(
            *self.product.published(item.year).proposals.values()
        )
        if item.name == model.CHAIR:
            free = {*rows} & {*self.members(item.year + 1, max(day, date(item.year + 1, 1, 1)))}
        if self.product.version >= 5 and voters > facts.rules.quorum.needed(voters):
            voters -= self.rng.randrange(2)
        # One nominee of each rank, so that no tie is left to the conference.
        by_rank = {rows[code].rank: code for code in present if code in free}
        yes = {code: self.rng.randint(voters // 2, voters) for code in by_rank.values()}
        if yes:
            self._ballots[item] = ballot = f"{item.name}-{len(self.story)}"
            marks = {code: {"yes": n, "no": voters - n, "none": 0} for code, n in yes.items()}
            counts = dict.fromkeys(("issued", "returned", "valid"), voters)
            data = {
                **step.data,
                "ballot": ballot,
                "about": item.name,
                "for_year": item.year + 1 if item.name == model.CHAIR else None,
                "method": "hands",
                "marks": marks,
                **counts,
            }
            self.note_record(item, step.signer, self.insist(step._replace(data=data)))
            self.entered[item] = model.Vote(item.name, day, voters, yes, tuple(present))

    def finish(self) -> None:
        """
        Put everything right, close and approve where that is needed, and require the true results, unmarked.

        What a unit signed itself before it ceased to exist can no longer be changed, and counts as true.
        """
        self.upgrade()
        self._latest = self.today
        while self.disputes:
            self.answer(next(iter(self.disputes)))
        while items := self.outstanding():
            self.put_right(items[0])
        for year in self.years:
            published = self.product.published(year)
            if published and published.judge < self.product.version:
                self.close(year)
                published = self.product.published(year)
            if published is None or published.marked or not published.is_approved:
                self.meet(year)
        for year in self.years:
            self.check_year(year, marks_excuse=False)
            published = self.product.published(year)
            if published.marked or not published.is_approved:
                raise FaultError("marked", "final", str(published.marked))
