"""A secret ballot is offered step by step, though only a voter's own client can make its proofs."""

from tests.ballots.secret_ballots.phieu_kin import (
    AFTER,
    CLOSES,
    DRAFTED,
    OPENED,
    VOTED,
    Held,
    drafted,
    fixed,
    is_open,
)
from tests.ballots.year_2020 import CHAIR
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.deciding.offers import Offer, offers


def offered(held: Held, source: str, at: str) -> list[Offer]:
    story = held.story
    found = offers(story.judge, story.fold.view(), story.cycle, source, local(at))
    return [one for one in found if isinstance(one.data, SECRET) or one.data == held.opening()]


SECRET = (s.ElectionDrafted, s.CredentialRegistered, s.SecretVoteCast, s.TrackerChecked)


def words(held: Held, source: str, at: str) -> dict[str, bool]:
    """What is offered of the secret ballot, and whether it is owed."""
    return {one.data.word(): one.is_required for one in offered(held, source, at)}


def test_a_member_registers_votes_and_confirms_in_this_order() -> None:
    prepared, opened = drafted(), is_open()
    assert words(prepared, "/units/LSN", DRAFTED) == {"credential-registered": True}

    [vote] = offered(opened, "/units/LSN", VOTED)
    assert (vote.data.word(), vote.is_required, vote.due) == (
        "secret-vote-cast",
        True,
        local(CLOSES),
    )

    opened.all_vote({"LSN": ["LCA"]})
    assert words(opened, "/units/LSN", VOTED) == {
        "secret-vote-cast": False,
        "tracker-checked": False,
    }
    assert "secret-vote-cast" not in words(opened, "/units/LSN", AFTER)


def test_who_presides_drafts_it_and_opens_it_once_every_key_is_there_and_tried() -> None:
    def opens(held: Held) -> bool:
        story = held.story
        found = offers(story.judge, story.fold.view(), story.cycle, CHAIR, local(OPENED))
        return any(
            isinstance(one.data, b.BallotOpened) and one.data.mode == "secret" for one in found
        )

    held = fixed()
    assert "election-drafted" in words(held, CHAIR, DRAFTED)
    assert not opens(held)
    assert opens(held.drilled().registered())
