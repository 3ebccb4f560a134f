"""The application's part of an audit: rebuilt papers, each year's results, and what changed after a position."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from functools import cache
from typing import Final

from services.portal.features.papers.catalogue import DOCUMENT_KINDS
from services.portal.features.papers.filed_papers import FiledPapers
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.blocks import DRAFT_NOTICE
from services.portal.papers.provenance import provenance_at_position
from services.reporting.engine.withholding import TextMask
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.log.timeline import timeline_entries_at_positions
from services.reporting.read_models.year.cycles import Cycle, all_cycles
from services.tools.auditing.blank_statements import StatementFinder
from services.tools.auditing.chain import Explanation
from services.tools.auditing.corrections import flag_outdated_results
from services.tools.auditing.facts import CycleEvents, collect_cycle_events
from services.tools.auditing.masking import read_mask
from services.tools.auditing.names import collect_names
from services.tools.auditing.overtaken import DecisionReview, describe_overtaking
from services.tools.auditing.rebuilding import FoundPaper, PaperFinder
from services.tools.auditing.replaying import replay_read_models
from services.tools.auditing.year_results import Key, YearResult, in_words, list_results
from thidua.audit.caveats import format_time
from thidua.audit.inspection import Change, Figure, Inspection, Overtaken, RebuiltPaper, Step, Year
from thidua.clock import parse_instant, to_ms
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.language import both, concat
from thidua.words.codes import WORDS
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.audit.paper_files import Content, Paper
lazy from thidua.audit.verified_archive import HeldFolder

_AS_BEFORE: Final = both(
    "(đã sửa hoặc rút lại, rồi trở về như trước)", "(changed or withdrawn, and then as before)"
)


@contextmanager
def inspect_log(archive: HeldFolder) -> Iterator[Inspection]:
    """Replay a log whose decisions have been verified, and yield the reader of its results."""
    with replay_read_models(archive.pages, archive.size) as read:
        yield _LogInspection(archive, read)


class _LogInspection:
    def __init__(self, archive: HeldFolder, read: ReadSnapshot) -> None:
        self._archive = archive
        self._read = read
        self._boxes = BallotArchiveCache(lambda: archive.size, archive.entries)
        read.papers = FiledPapers(self._boxes)
        self._cycles = [cycle for cycle in all_cycles(read) if cycle.opened]
        self._facts = cache(self._collect_facts)
        self._results = cache(self._list_results)

    def rebuild(self, papers: list[Paper], position: int) -> list[RebuiltPaper | None]:
        if all(paper.content is None for paper in papers):
            return [None] * len(papers)
        archive = self._archive
        origin = archive.checkpoint.origin
        footer = provenance_at_position(
            archive.files, origin, position, sandbox=origin.startswith("sandbox/")
        )
        rebuilt: list[RebuiltPaper | None] = [None] * len(papers)
        pending = {index: one.content for index, one in enumerate(papers) if one.content}
        for read in self._as_the_site_showed(position):
            boxes = BallotArchiveCache(lambda: archive.size, archive.entries)
            finder = PaperFinder(read, boxes, footer)
            for index, content in list(pending.items()):
                found = self._review(finder, content, position)
                candidates = filter(None, (rebuilt[index], found))
                rebuilt[index] = min(candidates, key=lambda one: len(one.differences), default=None)
                if found is not None and not found.differences:
                    del pending[index]
            if not pending:
                break
        return rebuilt

    def _as_the_site_showed(self, position: int) -> Iterator[ReadSnapshot]:
        """
        Yield the read models at *position* with each set of withheld texts that a genuine paper can have.

        The site masks what is withheld when the paper is downloaded, which for an earlier date's paper is later.
        """
        with replay_read_models(self._archive.pages, position) as read:
            then = read.mask = read_mask(self._archive, read)
            yield read
        tried = [then.entries]
        for mask in (read_mask(self._archive, self._read), TextMask()):
            if mask.entries not in tried:
                tried.append(mask.entries)
                with replay_read_models(self._archive.pages, position) as read:
                    read.mask = mask
                    yield read

    def _review(self, finder: PaperFinder, content: Content, position: int) -> RebuiltPaper | None:
        found = finder.find(content)
        if found is None:
            return None
        facts = self._facts(found.rebuilt.cycle)
        statements = StatementFinder(facts)
        blanks = tuple(
            one._replace(statements=statements.find_in_blank(one)) for one in found.rebuilt.blanks
        )
        rebuilt = found.rebuilt._replace(blanks=blanks)
        if rebuilt.differences:
            return rebuilt  # What such a paper grants is not known.
        is_draft = any(
            line.place == "body" and line.text == DRAFT_NOTICE.text for line in content.lines
        )
        review = DecisionReview(self._read, facts, position, blanks)
        overtaken = [
            *self._overtaken_results(found, position),
            *review.overtaken(found.document.grants, is_draft=is_draft),
        ]
        return rebuilt._replace(overtaken=tuple(overtaken))

    def _overtaken_results(self, paper: FoundPaper, position: int) -> Iterator[Overtaken]:
        """Yield the results that the paper prints and that have changed since. :class:`DecisionReview` has the awards."""
        cycle = paper.rebuilt.cycle
        printed = DOCUMENT_KINDS[paper.rebuilt.kind].rests_on
        earlier = self._results(cycle, position)
        own_ballot = ("ballot", paper.about)
        keys = (
            [own_ballot] if own_ballot in earlier else [key for key in earlier if key[0] in printed]
        )
        for key in keys:
            then, now = earlier[key], self._results(cycle, self._archive.size).get(key)
            if now is not None and then.text != now.text:
                yield Overtaken(describe_overtaking(then.text, now.text), is_contradicted=False)

    def changes_after(self, position: int, cycle: str | None) -> tuple[Change, ...]:
        changes = (
            self._change(one, key, position)
            for one in self._cycles_meant(position, cycle)
            for key in self._results(one, self._archive.size)
        )
        return tuple(filter(None, changes))

    def figures(self, position: int, cycle: str | None) -> tuple[Figure, ...]:
        return tuple(
            Figure(one, result.name, result.text)
            for one in self._cycles_meant(position, cycle)
            for result in self._results(one, position).values()
        )

    def _cycles_meant(self, position: int, cycle: str | None) -> list[str]:
        if cycle is not None:
            return [cycle]
        return [one.cycle for one in self._cycles if self._had_begun(one.cycle, position)]

    def years(self) -> tuple[Year, ...]:
        return tuple(self._year(cycle) for cycle in self._cycles)

    def describe(self, positions: Iterable[int]) -> dict[int, Step]:
        steps = {}
        entries = timeline_entries_at_positions(self._read, list(positions))
        for position, entry in sorted(entries.items()):
            sentence = both(entry.vi, entry.en)
            if entry.record is not None and entry.record.unit:
                state = WORDS["record state"][entry.record.state]
                sentence = concat(sentence, " (", both(state.vi, state.en), ")")
            time = format_time(to_ms(parse_instant(entry.rx)))
            office = entry.source.rpartition("/")[2]
            steps[position] = Step(position, time, office, entry.kid, sentence)
        return steps

    def _collect_facts(self, cycle: str) -> CycleEvents:
        # Parsing the other clusters' events for each year would take the square of the log's length.
        cluster = f"{cycle.rpartition('/')[0]}/"
        rows = self._read.values(timeline, "position", "subject", outcome="recorded")
        positions = [
            at for at, subject in rows if "/" not in subject or subject.startswith(cluster)
        ]
        return collect_cycle_events(self._boxes.entries_at(sorted(positions)), cycle)

    def _list_results(self, cycle: str, position: int) -> dict[Key, YearResult]:
        facts = self._facts(cycle).events_before_position(position + 1)
        return list_results(facts, lambda at: self.describe([at])[at].sentence)

    def _had_begun(self, cycle: str, position: int) -> bool:
        return self._facts(cycle).of_year(cycle).history[0].position <= position

    def _change(self, cycle: str, key: Key, position: int) -> Change | None:
        before = self._results(cycle, position).get(key)
        now = self._results(cycle, self._archive.size)[key]
        if before is not None and before.text == now.text and now.revised_at <= position:
            return None
        steps = self.describe(at for at in now.steps if at > position)
        earlier = before.text if before else ""
        text = concat(now.text, " ", _AS_BEFORE) if earlier == now.text else now.text
        return Change(cycle, now.name, earlier, text, tuple(steps.values()))

    def _year(self, cycle: Cycle) -> Year:
        facts = self._facts(cycle.cycle)
        results = sorted(
            self._results(cycle.cycle, self._archive.size).values(),
            key=lambda result: max(result.steps, default=0),
        )
        whole = Explanation(cycle.cycle, names=collect_names(facts, []))
        for result in results:
            if result.chain is not None:
                whole.findings += result.chain.findings
        for one in facts.history:
            whole.add_event(one, "", "")
        flag_outdated_results(self._read, facts, whole)
        notes = tuple(in_words(whole, one.words) for one in (*whole.findings, *whole.outdated))
        formed = facts.last_of_type(u.ClusterFormed, lambda data: data.cluster == cycle.cluster)
        cluster = formed.data.name_vi if formed else cycle.cluster
        terms = facts.terms(cycle.year)
        return Year(
            cycle.cycle,
            both(
                f"{cluster}, năm {terms.year(cycle.year)}", f"{cluster}, {terms.span(cycle.year)}"
            ),
            tuple((result.name, result.text) for result in results),
            notes,
            self._changes_after_conference(facts),
        )

    def _changes_after_conference(self, facts: CycleEvents) -> tuple[Change, ...] | None:
        """Compare each result with what it was at the end of the first conference that had it."""
        ends = _conference_ends(facts)
        if not ends:
            return None
        changes = []
        for key, result in self._results(facts.cycle, self._archive.size).items():
            since = next((end for end in ends if key in self._results(facts.cycle, end)), ends[-1])
            if key[0] == "decision":
                # The authority always decides after the conference, so only a second decision is a change.
                since = max(since, min(result.steps, default=0))
            changes.append(self._change(facts.cycle, key, since))
        return tuple(filter(None, changes))


def _conference_ends(facts: CycleEvents) -> list[int]:
    """
    Return the first closing of each conference that dealt with results, even if that was withdrawn later.

    Leaving a conference open must not hide a change, so until its closing each of its decisions counts as an end.
    """
    ends: list[int] = []
    decisions: list[int] = []
    deciding = b.ScoresAccepted | b.RankingApproved | b.TitleAgreed | b.OutcomeDecided
    for one in facts.history:
        if isinstance(one.data, deciding):
            decisions.append(one.position)
        elif isinstance(one.data, b.ConferenceClosed) and decisions:
            ends.append(one.position)
            decisions.clear()
    return ends + decisions
