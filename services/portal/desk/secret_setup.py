"""A secret ballot before its box opens: what each trustee has still to do, and who has not registered to vote."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Literal, NamedTuple

from services.reporting.projections.secret_queries import elections_ahead, key_generation

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.reporting.projections.secret_queries import TrusteeShare
    from services.reporting.reading import Reading

Step = Literal["makes", "waits", "tries", "ready"]
"""A trustee makes its key, waits for the others' part of a round, compares and tries its share, or is done."""
_ROUNDS: Final = ("committed", "published", "sealed", "confirmed")


class Trustee(NamedTuple):
    """One who keeps a key; ``office`` tells several of one source apart."""

    source: str
    office: str
    step: Step


class SetUp(NamedTuple):
    """A ballot that is prepared; ``missing`` are the members that have not registered, ``least`` is how many must."""

    ballot: str
    about: str
    registers: bool
    trustees: tuple[Trustee, ...]
    registered: int
    missing: tuple[str, ...]
    least: int

    @property
    def tried(self) -> int:
        """How many trustees have nothing more to do before the opening."""
        return sum(one.step == "ready" for one in self.trustees)


def set_ups(read: Reading, cycle: str, members: Sequence[str]) -> dict[str, SetUp]:
    """By what it is about, the secret ballot drafted last that is not open yet."""
    found = {}
    for row in sorted(elections_ahead(read, cycle), key=lambda one: one["position"]):
        shares = key_generation(read, cycle, row["ballot"]) or []
        has_keys, registered = row["fingerprint"] is not None, row["registered"]
        found[row["about"]] = SetUp(
            row["ballot"],
            row["about"],
            has_keys,
            tuple(
                Trustee(one.source, one.office, _step(one, shares, has_keys=has_keys))
                for one in shares
            ),
            len(registered),
            tuple(unit for unit in members if unit not in registered),
            row["min_ballots"],
        )
    return found


def _step(share: TrusteeShare, shares: Sequence[TrusteeShare], *, has_keys: bool) -> Step:
    if share.drilled:
        return "ready"
    if has_keys:
        return "tries"
    now = next(name for name in _ROUNDS if any(getattr(one, name) is None for one in shares))
    return "makes" if getattr(share, now) is None else "waits"
