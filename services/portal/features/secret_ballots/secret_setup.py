"""The setup progress of a secret ballot: each trustee's next step and the members not yet registered to vote."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Literal, NamedTuple

from services.reporting.projections.secret_ballots.secret_queries import (
    list_key_generation_messages,
    upcoming_elections,
)

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.reporting.projections.secret_ballots.secret_queries import TrusteeShare
    from services.reporting.snapshot import ReadSnapshot

TrusteeStep = Literal["makes", "waits", "tries", "ready"]
"""A trustee's next step: generate its key, wait for the other trustees, verify and test its share, or nothing."""
_ROUNDS: Final = ("committed", "published", "sealed", "confirmed")


class Trustee(NamedTuple):
    """
    A holder of a share of a secret ballot's decryption key.

    If one organisation holds several shares, the field ``office`` tells its holders apart.
    """

    source: str
    office: str
    step: TrusteeStep


class BallotSetup(NamedTuple):
    """
    The progress of preparing a secret ballot.

    The field ``missing`` lists the members that have not registered to vote, and ``least`` is the minimum
    turnout.
    """

    ballot: str
    about: str
    registers: bool
    trustees: tuple[Trustee, ...]
    registered: int
    missing: tuple[str, ...]
    least: int

    @property
    def ready_trustee_count(self) -> int:
        """The number of trustees that are ready for the ballot to open."""
        return sum(trustee.step == "ready" for trustee in self.trustees)


def ballot_setups(read: ReadSnapshot, cycle: str, members: Sequence[str]) -> dict[str, BallotSetup]:
    """Return the latest drafted but unopened secret ballot for each title or office."""
    setups = {}
    for row in sorted(upcoming_elections(read, cycle), key=lambda item: item["position"]):
        shares = list_key_generation_messages(read, cycle, row["ballot"]) or []
        has_keys, registered = row["fingerprint"] is not None, row["registered"]
        setups[row["about"]] = BallotSetup(
            row["ballot"],
            row["about"],
            has_keys,
            tuple(
                Trustee(
                    item.source, item.office, _next_trustee_step(item, shares, has_keys=has_keys)
                )
                for item in shares
            ),
            len(registered),
            tuple(unit for unit in members if unit not in registered),
            row["min_ballots"],
        )
    return setups


def _next_trustee_step(
    share: TrusteeShare, shares: Sequence[TrusteeShare], *, has_keys: bool
) -> TrusteeStep:
    if share.drilled:
        return "ready"
    if has_keys:
        return "tries"
    current_round = next(
        name for name in _ROUNDS if any(getattr(other, name) is None for other in shares)
    )
    return "makes" if getattr(share, current_round) is None else "waits"
