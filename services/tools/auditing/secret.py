"""Explanation of a secret ballot's outcome: its setup, its voters, the trustees' decryptions and each nominee's total."""

from services.tools.auditing.votes import describe_replacement
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.language import Bilingual
from thidua.voting.setup import answers_of
lazy from services.tools.auditing.chain import Explanation
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent


def explain_secret_ballot(
    facts: CycleEvents, chain: Explanation, ballot: str, tally: RecordedEvent[b.TallyPublished]
) -> None:
    """
    Add to the explanation the log entries that a secret ballot's tally depends on.

    Their cryptographic proofs are verified by ``thidua verify`` (check V16).
    """
    draft = facts.last_of_type(s.ElectionDrafted, lambda data: data.ballot == ballot)
    fixed = facts.last_of_type(s.ElectionFixed, lambda data: data.ballot == ballot)
    opened = facts.last_of_type(s.ElectionOpened, lambda data: data.ballot == ballot)
    encrypted_tally = facts.last_of_type(s.TallyEncrypted, lambda data: data.ballot == ballot)
    result = facts.last_of_type(s.ResultPublished, lambda data: data.ballot == ballot)
    chain.add_required_event(
        fixed, "nội dung phiếu được chốt, có mã băm", "the election fixed, by fingerprint"
    )
    chain.add_required_event(
        opened, "hòm phiếu mở cho thẻ đã đăng ký", "the box opened for credentials"
    )
    voters = secret_ballot_voters(facts, chain, ballot)
    chain.add_required_event(encrypted_tally, "tổng đã mã hóa", "the encrypted sum")
    for decryption in facts.all_of_type(s.PartiallyDecrypted, lambda data: data.ballot == ballot):
        owner = decryption.data.owner
        chain.add_event(
            decryption,
            f"khóa số {owner} giải mã một phần",
            f"key {owner} contributed a partial decryption",
        )
    if not chain.add_required_event(result, "các tổng đã mở", "the decrypted totals"):
        return
    if draft is None:
        chain.add_finding(None, "thiếu: chuẩn bị phiếu kín", "missing: the draft")
        return
    counted = Bilingual("số phiếu được cộng", "votes added up")
    chain.check_equal(result, counted, len(voters), result.data.counted)
    computed = answers_of(
        draft.data.form, draft.data.nominees, result.data.result, result.data.counted
    )
    recorded = {
        unit: (counts.yes, counts.no, counts.none) for unit, counts in tally.data.marks.items()
    }
    words = Bilingual("phiếu từng đơn vị (tán thành, không, không ý kiến)", "votes (yes, no, none)")
    chain.check_equal(tally, words, computed, recorded)


def secret_ballot_voters(facts: CycleEvents, chain: Explanation, ballot: str) -> set[str]:
    """Return the units that voted in a secret ballot, and add each vote and its tracking code to the explanation."""
    latest: dict[str, RecordedEvent[s.SecretVoteCast]] = {}
    for vote in facts.all_of_type(s.SecretVoteCast, lambda data: data.ballot == ballot):
        unit, tracker = vote.event.unit or "", vote.data.tracker
        chain.add_event(
            vote, f"{unit} bỏ phiếu kín, mã {tracker}", f"{unit} voted, tracker {tracker}"
        )
        if unit in latest:
            chain.add_figure(latest[unit], *describe_replacement(vote.position))
        latest[unit] = vote
    return set(latest)
