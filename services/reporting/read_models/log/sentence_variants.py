"""The sentences of the entries whose own fields do not tell all that is needed to describe them truly."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Final

from services.reporting.read_models.commendations import commendations
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.log.timeline_sentences import Variant
from services.reporting.read_models.officers.seats import read_seats
from services.reporting.read_models.rulebook.issuers import awarding_bodies_by_title
from services.reporting.read_models.voting.ballot_queries import list_ballots
from services.reporting.read_models.voting.ballots import ballots
from services.reporting.read_models.voting.slips import count_slips
from services.reporting.read_models.voting.void_reasons import translate_void_reason
from thidua.contracts import EventData, wire_names
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import units as u
from thidua.language import Bilingual
from thidua.words.events import EVENTS
from thidua_server.rules.body_names import SHORT_BLANK
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

type _Found = Iterator[tuple[Row, Variant]]

_COMPETENT_BODY: Final = Bilingual("Cấp có thẩm quyền", "The competent body")


def find_variants(read: ReadSnapshot, rows: list[Row]) -> dict[int, Variant]:
    """Return the sentences that replace the usual ones of some of the timeline's *rows*, by position."""
    groups = defaultdict(list)
    for row in rows:
        if row["outcome"] == "recorded" and row["type"] in _FINDERS:
            groups[_FINDERS[row["type"]], row["subject"]].append(row)
    return {
        row["position"]: variant
        for (find, cycle), group in groups.items()
        for row, variant in find(read, cycle, group)
    }


def _proposals_by_consent(read: ReadSnapshot, cycle: str, rows: list[Row]) -> _Found:
    """In the log, the proposals that had no vote directly follow the consent."""
    types = {b.TitleAgreed.TYPE, b.ProposalRecorded.TYPE}
    found = read.values(timeline, "position", "type", subject=cycle, type=types, outcome="recorded")
    agreed = {position for position, kind in found if kind == b.TitleAgreed.TYPE}
    for position, _ in sorted(found):
        if position - 1 in agreed:
            agreed.add(position)
    variant = Variant(
        "Cụm đề nghị tặng {unit} “{title}” (thống nhất, không bỏ phiếu)",
        "The cluster proposes {unit} for “{title}” (agreed without a vote)",
    )
    return ((row, variant) for row in rows if row["position"] in agreed)


def _cancellations(read: ReadSnapshot, cycle: str, rows: list[Row]) -> _Found:
    """In the log, the judge's cancellation directly follows the extension that names the regulation's own day."""
    follow = {
        row["position"]
        for row in read.rows(
            timeline, subject=cycle, type=u.ExtensionCancelled.TYPE, outcome="recorded"
        )
    }
    variant = Variant(
        "{who} hủy gia hạn “{deadline}”: {reason}",
        "{who} cancelled the extension of the deadline “{deadline}”: {reason}",
    )
    return ((row, variant) for row in rows if row["position"] + 1 in follow)


def _outcomes_of_revotes(read: ReadSnapshot, cycle: str, rows: list[Row]) -> _Found:
    """The outcome of a re-vote after a tie has a threshold that does not apply."""
    revotes = {one["ballot"] for one in read.rows(ballots, cycle=cycle) if one["tie_round"]}
    variant = Variant(
        "Kết quả {ballot}: bỏ phiếu lại, không áp dụng tỷ lệ, đạt: {passed}",
        "The ballot {ballot}: a re-vote without a threshold, passed: {passed}",
    )
    return ((row, variant) for row in rows if row["facts"]["ballot"] in revotes)


def _tallies_of_slips(read: ReadSnapshot, cycle: str, rows: list[Row]) -> _Found:
    held = {ballot.ballot: ballot for ballot in list_ballots(read, cycle)}
    for row in rows:
        facts = row["facts"]
        if facts["ballot"] not in held:
            continue
        # A corrected count has replaced this entry's figures in the ballot.
        own = replace(
            held[facts["ballot"]],
            issued=facts["issued"],
            returned=facts["returned"],
            valid=facts["valid"],
        )
        slips = count_slips(read, cycle, own)
        if slips is None:
            continue
        usual = EVENTS[row["type"]]
        figures = {"issued": slips.issued, "returned": slips.returned, "added": slips.added}
        variant = Variant(usual.vi, usual.en, figures)
        if slips.added:
            variant = Variant(
                "Kết quả bỏ phiếu {ballot}: {returned} phiếu, cộng thêm {added} ý kiến bằng văn bản, hợp lệ {valid}",
                "The tally of {ballot}: issued {issued}, returned {returned}, and {added} in writing, valid {valid}",
                figures,
            )
        yield row, variant


def _appointments(read: ReadSnapshot, cycle: str, rows: list[Row]) -> _Found:
    """The event that enters a year's first officers also appoints their successors."""
    appointed = {
        (seat.office, term.unit, str(term.named_on))
        for seat in read_seats(read, cycle)
        for term in seat.terms
        if term.how == "appointment"
    }
    variant = Variant(
        "{who} cử {unit} làm {office} từ ngày {elected_on}",
        "{who} appointed {unit} as {office} from {elected_on}",
    )
    for row in rows:
        facts = row["facts"]
        if (facts["office"], facts["unit"], facts["elected_on"]) in appointed:
            yield row, variant


def _voided_by_the_judge(_read: ReadSnapshot, _cycle: str, rows: list[Row]) -> _Found:
    for row in rows:
        reason = row["facts"]["reason"]
        if english := translate_void_reason(reason):
            usual = EVENTS[row["type"]]
            yield row, Variant(usual.vi, usual.en, names={"reason": Bilingual(reason, english)})


def _decisions_of_other_bodies(read: ReadSnapshot, cycle: str, rows: list[Row]) -> _Found:
    """The authority publishes every decision, but only records those on a title that another body confers."""
    bodies = awarding_bodies_by_title(read, cycle)
    for row in rows:
        title = _title_decided(read, row)
        if title not in bodies:
            continue
        usual = EVENTS[row["type"]]
        decider = Bilingual(bodies[title].decider, bodies[title].decider)
        # A proposal can be turned down on its way to the issuer too.
        if SHORT_BLANK in decider.vi or row["type"] in _REFUSALS:
            decider = _COMPETENT_BODY
        variant = Variant(
            usual.vi.replace("{who}", "{decider}") + " ({who} ghi nhận)",
            usual.en.replace("{who}", "{decider}") + " (recorded by {who})",
            names={"decider": decider},
        )
        yield row, variant


def _title_decided(read: ReadSnapshot, row: Row) -> str | None:
    title: str | None = row["facts"].get("award") or row["facts"].get("title")
    if title:
        return title
    for one in read.rows(commendations, cycle=row["subject"]):
        if row["position"] in {one["answered_at"], one["ended_at"]}:
            return str(one["award"] or one["proposed"])
    return None


_REFUSALS: Final = {*wire_names(b.AwardRefused), *wire_names(c.CommendationRefused)}
_KINDS: Final[dict[type[EventData], Callable[[ReadSnapshot, str, list[Row]], _Found]]] = {
    u.DeadlineExtended: _cancellations,
    b.ProposalRecorded: _proposals_by_consent,
    b.OutcomeDecided: _outcomes_of_revotes,
    b.TallyPublished: _tallies_of_slips,
    b.OfficerCarriedOver: _appointments,
    b.BallotVoided: _voided_by_the_judge,
    b.AwardDecidedV2: _decisions_of_other_bodies,
    b.AwardRefused: _decisions_of_other_bodies,
    b.AwardRevoked: _decisions_of_other_bodies,
    b.AwardDowngraded: _decisions_of_other_bodies,
    c.CommendationDecided: _decisions_of_other_bodies,
    c.CommendationRefused: _decisions_of_other_bodies,
    c.CommendationRevoked: _decisions_of_other_bodies,
}
_FINDERS: Final = {name: find for kind, find in _KINDS.items() for name in wire_names(kind)}
