"""
The data of a ballot's draft counting minutes (*biên bản kiểm phiếu*), for all three voting modes.

Fields that do not apply to a mode are empty: a roll call has no ballot papers or counting board, and a secret
ballot has no box to unseal. Personal names and the document's number and date are not in the log and are
filled in by hand.
"""

from dataclasses import dataclass
from datetime import date
from typing import Any, Literal

from services.portal.papers.meetings import held_at
from services.reporting.read_models.conference.attendance import (
    AttendanceChange,
    changes_during_ballot,
    conference_at_ballot,
)
from services.reporting.read_models.conference.conferences import Conference, list_conferences
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.rulebook.rules import cycle_regulation, find_rulebook
from services.reporting.read_models.secret_ballots.secret_queries import (
    CheckedTrackers,
    count_voter_confirmed_votes,
    find_secret_election,
    list_key_generation_messages,
    list_vote_trackers,
)
from services.reporting.read_models.voting.ballot_queries import (
    Ballot,
    BallotDetails,
    ballot_details,
)
from services.reporting.read_models.voting.slips import SlipCount, count_registered, count_slips
from thidua.clock import LOCAL, parse_instant
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.portal.papers.document_data import DocumentData
lazy from services.reporting.engine.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class NomineeLine:
    """
    The votes for one nominee.

    ``percent`` is a share of the number of voters on which the threshold is based, rounded half up to two
    places. ``no`` and ``none`` are null when voters mark names in a list, which has no explicit "no".
    """

    unit: str
    yes: int
    no: int | None
    none: int | None
    percent: str | None
    outcome: Literal["passed", "tied", "again", "reached", "not-passed"] | None


@dataclass(frozen=True, slots=True)
class KeyHolder:
    """A trustee of a secret ballot, and whether the trustee took part in decrypting the tally."""

    owner: int
    source: str
    office: str
    took_part: bool


@dataclass(frozen=True, slots=True)
class SecretBox:
    """
    The data that anyone needs to verify the count of a secret ballot.

    ``trackers`` lists the sorted trackers of the counted votes. ``replaced`` is the number of votes
    superseded by a later one. ``checked`` reports how many counted votes their voters confirmed, by signed
    statement, to have looked up. ``bel_sha256`` is null until the ballot's last entry is sealed.
    ``registered`` is the number of units that could vote, which papers print as the slips issued.
    """

    fingerprint: str
    holders: list[KeyHolder]
    bel_sha256: str | None
    bel_bytes: int | None
    trackers: list[str]
    replaced: int
    checked: CheckedTrackers | None
    registered: int | None


@dataclass(frozen=True, slots=True)
class WrittenOpinion:
    """A vote that a member sent in writing, identified by the hash of its scan. It is signed and therefore not secret."""

    unit: str
    document: str | None
    counted: bool
    is_late: bool


@dataclass(frozen=True, slots=True)
class CountingMinutes:
    """
    The draft counting minutes: the figures, the outcome against the threshold and the legal bases.

    ``ballot`` holds the times, quorum, threshold and outcome. ``counts`` are the counting board's counts.
    ``names`` maps unit codes to their names on the day of the count. ``by_hand`` lists the units whose show
    of hands the secretary recorded, and ``voters`` all whose open vote at the conference counted. ``conference``
    has the presiding unit and the attendance of this ballot, and ``attendance_changes`` says who arrived or
    left during it. ``slips`` tells the slips from written opinions, which the ballot's own figures include.
    """

    cycle: str
    ballot: Ballot
    bases: list[str]
    rulebook: int | None
    conference: Conference | None
    lines: list[NomineeLine]
    counts: list[dict[str, Any]]
    written: list[WrittenOpinion]
    secret: SecretBox | None
    names: dict[str, str]
    by_hand: list[str]
    voters: list[str]
    attendance_changes: list[AttendanceChange]
    slips: SlipCount | None


def build_counting_minutes(
    read: ReadSnapshot, boxes: BallotArchiveCache, cycle: str, ballot: str
) -> CountingMinutes | None:
    """Return the minutes of a counted or voided ballot, or ``None`` for an unfinished or unknown one."""
    full = ballot_details(read, cycle, ballot)
    if full is None or full.ballot.state not in ("decided", "void"):
        return None
    summary = full.ballot
    conferences = [
        conference_at_ballot(read, cycle, each, ballot)
        for each in list_conferences(read, cycle)
        if each.conference == summary.conference
    ]
    rules = find_rulebook(read, cycle, summary.rulebook)
    issued = cycle_regulation(read, cycle)
    bases = [each.basis for each in (issued, rules and rules.rules) if each]
    return CountingMinutes(
        cycle=cycle,
        ballot=summary,
        bases=bases,
        rulebook=rules.version if rules else None,
        conference=conferences[0] if conferences else None,
        lines=_nominee_lines(summary, listed=is_list_ballot(read, full, cycle)),
        counts=full.counts,
        written=[
            WrittenOpinion(vote["unit"], vote["document"], vote["counted"], vote["after_opening"])
            for vote in full.votes
            if vote["kind"] == "written"
        ],
        secret=_build_secret_box(read, boxes, summary, cycle),
        names=_unit_names_on_counting_date(read, summary, conferences, cycle),
        by_hand=sorted(full.hands),
        voters=[x["unit"] for x in full.votes if x["counted"] and x["kind"] != "written"],
        attendance_changes=changes_during_ballot(read, cycle, ballot),
        slips=count_slips(read, cycle, summary),
    )


def ballot_time(ballot: Ballot, conference: Conference | None) -> str:
    """
    Return the time to print as a ballot's date.

    If the ballot was entered afterwards from its final count, its own time is unknown and the conference's
    start is used. An adjourned conference sat on several days, so its ballots keep their own.
    """
    has_one_sitting = conference is not None and conference.adjourned_reason is None
    if ballot.recorded is not None and conference and conference.starts and has_one_sitting:
        return held_at(conference) or conference.starts
    return ballot.decided or ballot.closed or ballot.opened


def describe_slips_issued(ballot: Ballot, slips: SlipCount) -> str:
    line = f"Số phiếu phát ra: {slips.issued}"
    if ballot.mode == "secret":
        return f"{line} (số đơn vị đã đăng ký bỏ phiếu)"
    return line


def format_percentage(votes: int, base: int) -> str:
    """Format *votes* as a percentage of *base*, rounded half up to two places, such as ``85.71``."""
    hundredths = (votes * 20_000 + base) // (2 * base)
    return f"{hundredths // 100}.{hundredths % 100:02}"


def _nominee_lines(ballot: Ballot, *, listed: bool) -> list[NomineeLine]:
    if ballot.valid is None:
        return []
    lines = []
    for code in ballot.nominees:
        marks = ballot.marks.get(code, {})
        yes = marks.get("yes", 0)
        lines.append(
            NomineeLine(
                unit=code,
                yes=yes,
                no=None if listed else marks.get("no", 0),
                none=None if listed else marks.get("none", 0),
                percent=format_percentage(yes, ballot.base) if ballot.base else None,
                outcome=ballot.nominee_outcome(code),
            )
        )
    return lines


def is_list_ballot(read: ReadSnapshot, full: BallotDetails, cycle: str) -> bool:
    """Return whether voters marked names in a list instead of answering for each nominee."""
    ballot = full.ballot
    # A count from paper may have votes against, whichever form the rulebook prescribes.
    if ballot.recorded and any(marks.get("no") for marks in ballot.marks.values()):
        return False
    secret = find_secret_election(read, cycle, ballot.ballot)
    if secret is not None:
        return secret.form == "list"
    rules = find_rulebook(read, cycle, ballot.rulebook)
    questions = rules.rules.voting.questions if rules else ()
    return any(each.form == "choose" for each in questions if each.about == ballot.about)


def _build_secret_box(
    read: ReadSnapshot, boxes: BallotArchiveCache, ballot: Ballot, cycle: str
) -> SecretBox | None:
    election = find_secret_election(read, cycle, ballot.ballot)
    if election is None or election.fingerprint is None:
        return None
    votes = list_vote_trackers(read, cycle, ballot.ballot) or []
    box = boxes.get_digest(read, cycle, ballot.ballot) if ballot.state == "decided" else None
    return SecretBox(
        fingerprint=election.fingerprint,
        holders=[
            KeyHolder(each.owner, each.source, each.office, each.decrypted)
            for each in list_key_generation_messages(read, cycle, ballot.ballot) or []
        ],
        bel_sha256=box.sha256 if box else None,
        bel_bytes=box.bytes if box else None,
        trackers=sorted(vote.tracker for vote in votes if vote.counts),
        replaced=sum(not vote.counts for vote in votes),
        registered=count_registered(read, cycle, ballot),
        checked=count_voter_confirmed_votes(read, cycle, ballot.ballot),
    )


def _unit_names_on_counting_date(
    read: ReadSnapshot, ballot: Ballot, conferences: list[Conference], cycle: str
) -> dict[str, str]:
    moment = ballot_time(ballot, next(iter(conferences), None))
    day: date = parse_instant(moment).astimezone(LOCAL).date()
    unit_names = get_name_lookup(read)
    codes = {*ballot.nominees, *ballot.roll}
    for each in conferences:
        codes |= {*each.present, *each.remote, *each.absent}
        codes |= {member["unit"] for member in each.board} | {each.presiding or cycle}
    codes -= {cycle}
    return {code: unit_names.full_name(code, day) for code in sorted(codes)}


def remark_on_blank_votes(data: DocumentData, ballot: Ballot) -> str:
    """Return the clause that explains why a roll call's marks are fewer than its voters, if they are."""
    details = ballot_details(data.read, data.cycle, ballot.ballot)
    counted = (vote["marks"] for vote in (details.votes if details else ()) if vote["counted"])
    blank = sum(set(marks.values()) <= {"none"} for marks in counted)
    return f"; {blank} đơn vị không chọn đơn vị nào" if blank else ""
