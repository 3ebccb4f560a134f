"""Explanation of a published result: the archived log entries that it depends on, with their signers and proofs."""

import base64
from collections.abc import Mapping
from dataclasses import replace
from datetime import date
from typing import Final

from thidua.clock import format_instant
from thidua.contracts.ballots import OutcomeDecided
from thidua.errors import RejectError
from thidua.language import Bilingual, both, concat
from thidua.log.entry import read_entry
from thidua.signing import VerifyingKey, parse_jws
from thidua.text import display_date
from thidua.words.codes import WORDS
lazy from services.portal.features.papers.filed_papers import FiledPapers
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.reporting.read_models.log.timeline import timeline_entries_at_positions
lazy from services.reporting.read_models.recording.records import Record, open_disputes
lazy from services.tools.auditing.awarding import explain_award
lazy from services.tools.auditing.balloting import explain_ballot
lazy from services.tools.auditing.caveats import REPLAY_STOPPED, applies_to_result, review_log
lazy from services.tools.auditing.chain import Explanation, format_points_text
lazy from services.tools.auditing.classing import explain_performance_classes
lazy from services.tools.auditing.conclusions import conclude_with_outcome, conclude_without_outcome
lazy from services.tools.auditing.corrections import (
    explain_corrections,
    explain_superseded_events,
    flag_outdated_results,
    note_changed_names,
)
lazy from services.tools.auditing.facts import CycleEvents, collect_cycle_events
lazy from services.tools.auditing.names import (
    NoBallotNamedError,
    check_ranked,
    collect_names,
    find_ballot,
    name_the_authorities,
    name_the_years,
)
lazy from services.tools.auditing.pledging import explain_pledge, explain_unit
lazy from services.tools.auditing.replaying import replay_read_models
lazy from services.tools.auditing.scoring import explain_ranking
lazy from services.tools.auditing.ties import tied_for_the_last_place
lazy from services.tools.auditing.versions import explain_versions
lazy from thidua.audit.registered_keys import KeyLine, keys_of
lazy from thidua.audit.verified_archive import HeldFolder
lazy from thidua.client.receipt_files import KeptReceipts

RESULTS: Final = "award CYCLE UNIT TITLE | ranking CYCLE [UNIT] | ballot CYCLE [BALLOT] | pledge CYCLE | unit AUTHORITY UNIT"
"""The usage string that lists the kinds of result that :func:`explain` accepts."""


class NoSuchResultError(RejectError):
    """The error raised if the arguments of ``thidua explain`` name an unknown kind of result or are incomplete."""

    def __init__(self, given: str) -> None:
        super().__init__(concat(given, ": ", both("cần", "expected"), f": {RESULTS}"))


def explain(
    archive: HeldFolder,
    words: list[str],
    position: int | None = None,
    receipts: KeptReceipts | None = None,
) -> Explanation:
    """
    Explain a result by listing the log entries that it depends on, up to the given log position.

    The argument *words* holds the command-line arguments that name the result. Each entry's signature is
    verified, and a Merkle inclusion proof is added. Raise :class:`NoSuchResultError` if the arguments name no
    result.
    """
    until = archive.size if position is None else position
    chain = Explanation(" ".join(words))
    facts = collect_cycle_events(archive.entries(0, until), words[1] if len(words) > 1 else "")
    has_year = facts.cycle.count("/") > 1 and bool(facts.of_year(facts.cycle).history)
    is_known = has_year or ("/" not in facts.cycle and bool(facts.history))
    match words:
        case (
            ["award", _, _, _]
            | ["ranking" | "ballot", _]
            | ["ranking" | "ballot", _, _]
            | ["pledge", _]
        ) if not has_year:
            name_the_years(archive.entries(0, until), chain, facts.cycle)
        case ["unit", _, _] if not is_known:
            name_the_authorities(archive.entries(0, until), chain, facts.cycle)
        case ["award", _, unit, title]:
            explain_award(facts, chain, unit, title)
        case ["ranking", _, *unit] if len(unit) <= 1:
            set_ranking_conclusion(facts, chain, *unit)
        case ["ballot", _]:
            raise NoBallotNamedError(facts)
        case ["ballot", _, name]:
            if (ballot := find_ballot(facts, chain, name)) is not None:
                set_ballot_conclusion(facts, chain, ballot)
        case ["pledge", _]:
            explain_pledge(facts, chain)
        case ["unit", _, unit]:
            explain_unit(facts, chain, unit)
        case _:
            raise NoSuchResultError(" ".join(words))
    kind, _, *about = words
    unit_code = about[0] if about and kind != "ballot" else None
    award = about[1] if kind == "award" else None
    caveats = review_log(archive, chain, until, receipts)
    # The read models' queries expect a well-formed subject, and a typed one can be anything.
    if is_known:
        is_sound = all(caveat.kind != REPLAY_STOPPED for caveat in caveats)
        explain_versions(replace(facts, can_be_replayed=is_sound), chain, unit_code, award)
        explain_corrections(facts, chain, kind, unit_code, award)
        explain_superseded_events(facts, chain)
        _annotate_entries(archive, chain, facts, until, is_log_sound=is_sound)
    _add_ties_to_conclusion(facts, chain, kind, unit_code)
    if chain.not_found is None:
        chain.names = collect_names(facts, about)
    chain.caveats = [caveat for caveat in caveats if applies_to_result(caveat, chain)]
    return chain


def _add_ties_to_conclusion(
    facts: CycleEvents, chain: Explanation, kind: str, unit: str | None
) -> None:
    """Repeat in the conclusion the ties that decided the result: in points for a ranking, otherwise in votes."""
    votes = {
        outcome.position
        for outcome in facts.all_of_type(OutcomeDecided)
        if unit in (None, *tied_for_the_last_place(outcome.data))
        and facts.find_ballot_annulment(outcome.data.ballot) is None
    }
    for note in chain.notes:
        if note.kind == "tie" and (kind == "ranking" or note.position in votes):
            parts = zip(chain.conclusion, note.words, strict=True)
            chain.conclusion = Bilingual(*(f"{so_far.rstrip('.')}. {tie}" for so_far, tie in parts))


def set_ranking_conclusion(facts: CycleEvents, chain: Explanation, unit: str | None = None) -> None:
    if not check_ranked(facts, chain, unit):
        return
    ranking = explain_ranking(facts, chain, unit=unit)
    if ranking is not None:
        rows = [row for row in ranking.data.rows if unit in (None, row.unit)]
        classes = {
            unit: f" ({name})"
            for unit, name in explain_performance_classes(facts, chain, rows).items()
        }
        vi, en = (
            "; ".join(
                f"{row.rank}. {row.unit} {format_points_text(row.total, english=english)}{classes.get(row.unit, '')}"
                for row in rows
            )
            for english in (False, True)
        )
        chain.conclusion = Bilingual(f"xếp hạng: {vi}", f"ranking: {en}")


def set_ballot_conclusion(facts: CycleEvents, chain: Explanation, ballot: str) -> None:
    annulment = facts.find_ballot_annulment(ballot)
    outcome = explain_ballot(
        facts if annulment is None else facts.events_before_position(annulment.position),
        chain,
        ballot,
    )
    if annulment is None and outcome is not None:
        chain.conclusion = conclude_with_outcome(facts, outcome.data)
    elif conclusion := conclude_without_outcome(facts, ballot):
        chain.conclusion = conclusion


def _annotate_entries(
    archive: HeldFolder, chain: Explanation, facts: CycleEvents, until: int, *, is_log_sound: bool
) -> None:
    """Add to each entry of an explanation its description, signer and Merkle inclusion proof, and verify its signature."""
    by_position = {recorded.position: recorded for recorded in facts.with_other_years()}
    keys = keys_of(archive.folder, archive.size)
    with replay_read_models(archive.pages, until) as read:
        read.papers = FiledPapers(BallotArchiveCache(lambda: archive.size, archive.entries))
        flag_outdated_results(read, facts, chain, is_log_sound=is_log_sound)
        note_changed_names(read, facts, chain)
        for record in open_disputes(read, facts.cycle):
            chain.add_outdated_result(
                record.position,
                f"{record.unit} kiến nghị về nội dung nhập thay ở mục {record.position}, chưa được giải quyết",
                f"{record.unit} disputes the record at entry {record.position}, and the dispute is not settled",
            )
        sentences = timeline_entries_at_positions(
            read, [link.position for link in chain.links.values()]
        )
        for link in chain.links.values():
            recorded = by_position[link.position]
            if (sentence := sentences.get(link.position)) is not None:
                link.sentence = Bilingual(sentence.vi, sentence.en)
                if sentence.record is not None:
                    link.figures.append(_describe_paper_source(sentence.record))
                if since := sentence.suspect_from:
                    chain.add_outdated_result(
                        link.position,
                        f"mục {link.position} ký bằng khóa {sentence.kid}, nghi bị lộ từ {display_date(date.fromisoformat(since))}",
                        f"entry {link.position} was signed with {sentence.kid}, which may have leaked on {since}",
                    )
            link.rx, link.signer = format_instant(recorded.event.rx), recorded.event.kid
            if link.position == chain.concluded_by:
                chain.conclusion = link.sentence
            hashes = archive.proof(link.position).hashes
            link.proof = tuple(base64.b64encode(digest).decode() for digest in hashes)
            if not _is_signed(archive, link.position, keys):
                chain.add_finding(
                    recorded,
                    f"chữ ký của {link.signer} không đúng",
                    f"the signature of {link.signer} is invalid",
                )


def _describe_paper_source(record: Record) -> Bilingual:
    """Describe the source document of an event that was entered from paper, and what the event's signature does not prove."""
    vi, en = f"văn bản gốc: {record.document}", f"source document: {record.document}"
    if record.unit:
        state = WORDS["record state"][record.state]
        vi += f"; chữ ký là của bên nhập thay {record.recorder}; {state.vi}"
        en += f"; the signature is that of the recorder {record.recorder}; {state.en}"
    if record.own_unit:
        vi, en = f"{vi}; liên quan đến chính bên nhập", f"{en}; it concerns the recorder itself"
    return Bilingual(vi, en)


def _is_signed(archive: HeldFolder, position: int, keys: Mapping[str, KeyLine]) -> bool:
    """Return whether the event at *position* has a valid signature by the registered key that it names."""
    [(_, raw)] = archive.entries(position - 1, position)
    try:
        parsed = parse_jws(read_entry(position, raw).jws or b"")
        key = keys[parsed.kid]
        parsed.verify(VerifyingKey.from_spki(key.spki, key.alg))
    except RejectError, KeyError:
        return False
    return True
