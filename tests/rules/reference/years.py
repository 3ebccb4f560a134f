"""Generated years: drawing one from a seed, playing it, and shortening one that fails."""

import re
from random import Random
from typing import Final, NamedTuple

from tests.rules.reference.checks import FaultError
from tests.rules.reference.cluster import Cluster
from tests.rules.reference.items import CHAIR, DEPUTY
from tests.rules.reference.moves import AFTER_THE_VOTE, DISTURBANCES, MOVES
from tests.rules.reference.office import FIRST_YEAR, Told
from thidua.deciding.judge_versions import NEWEST

_FORMALITIES: Final = frozenset(
    {
        "regulation-issued",
        "base-salary-set",
        "cycle-opened",
        "evidence-stored",
        "officer-carried-over",
        "recording-granted",
        "cross-check-planned",
        "conference-convened",
        "conference-opened",
        "attendance-recorded",
        "scores-accepted",
        "conference-closed",
    }
)


class Year(NamedTuple):
    """A script of moves. Each has its own seed, so that dropping one changes the others little."""

    seed: int
    version: int
    moves: tuple[tuple[str, int], ...]


class Played(NamedTuple):
    year: Year
    story: list[Told]
    fault: FaultError | None

    def __str__(self) -> str:
        """List the steps, without formalities and without those about units that the fault does not concern."""
        last = self.story[-1]
        named = re.findall(
            r"\b[A-F]1\b", f"{self.fault} {last.step.data.get('unit') if last.refusal else ''}"
        )
        told = [
            one
            for one in self.story[:-1]
            if one.step.name not in _FORMALITIES and (not named or one.step.unit in {*named, None})
        ]
        moves = ", ".join(name for name, _ in self.year.moves)
        lines = (
            f"{day} {step}" + (refusal and f" -> {refusal}") for day, step, refusal in (*told, last)
        )
        title = f"Year {self.year.seed} under version {self.year.version}: {moves}"
        return "\n".join((title, *lines, f"=> {self.fault}"))


def generated(seed: int, version: int = NEWEST, only: tuple[str, ...] = ()) -> Year:
    """Draw a year. Under the newest version, one in four begins under version 3 or 4. *only* limits the kinds of disturbance."""
    rng = Random(seed)
    # A few kinds of disturbance, each several times, meet more often than many kinds once.
    kinds = rng.sample(sorted(DISTURBANCES), rng.randint(3, 10))
    kinds += rng.sample(("dispute", "wrong report", "new left", "wait"), rng.randrange(3))
    names = ["work", "work", "work", "close", "meet"]
    if rng.random() < 0.15:
        names += ["second year", "work", "work", "close"]
    extra = [
        *rng.choices(only or kinds, k=rng.randint(6, 14)),
        *rng.choices(("repair", "repair", "answer", "close"), k=4),
    ]
    last = []
    if version == NEWEST:
        extra, last = extra[2:], rng.choices(AFTER_THE_VOTE, k=2)
        if rng.random() < 0.25:
            version, extra = rng.choice((3, 3, 4)), [*extra, "upgrade"]
    for name in extra:
        names.insert(rng.randint(0, len(names)), name)
    after = names.index("meet") + 1
    names[after:after] = last
    return Year(seed, version, tuple((name, rng.getrandbits(32)) for name in names))


def play(year: Year) -> Played:
    """Play *year* to its end or to its first fault."""
    names = {name for name, _ in year.moves}
    last_year = FIRST_YEAR + ("second year" in names)
    cluster = Cluster(year.version, will_upgrade="upgrade" in names, last_year=last_year)
    rng = cluster.rng
    rng.seed(f"set-up {year.seed}")
    cluster.recorder = rng.choice((CHAIR, DEPUTY, "C1"))
    try:
        if rng.random() < 0.15:
            cluster.wait(450, on_paper=True)
        cluster.open_year(FIRST_YEAR)
        for name, seed in year.moves:
            rng.seed(seed)
            cluster.wait(rng.choice((0, 0, 1, 3)))
            MOVES[name](cluster, rng.choice(cluster.years))
        cluster.finish()
    except FaultError as fault:
        return Played(year, cluster.story, fault)
    return Played(year, cluster.story, None)


def shortened(played: Played) -> Played:
    """Drop every move without which a failed year still has the same kind of fault."""
    for move in reversed(played.year.moves):
        if move[0] != "upgrade":
            shorter = play(
                played.year._replace(moves=tuple(one for one in played.year.moves if one != move))
            )
            if shorter.fault and shorter.fault.kind == played.fault.kind:
                played = shorter
    return played
