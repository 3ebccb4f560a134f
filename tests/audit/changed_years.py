"""Archives of the seed year with some of its lines changed."""

from services.tools.demo.format import read_scenario
from tests.audit.sealed import sealed
from tests.support.paths import SEED
from tests.support.played import played, with_lines
from thidua.audit.verified_archive import hold
from thidua.contracts import units as u

CYCLE = "BVHTTDL/BGPB/2020"
YEAR = read_scenario(SEED)


def archive_of(folder, lines):
    public, policy, _ = sealed(*played(with_lines(YEAR, lines), folder), folder, folder)
    return hold(public, policy)


def first(kind):
    return next(line for line in YEAR.lines if line.type == kind.TYPE)


def until(kind):
    return YEAR.lines[: YEAR.lines.index(first(kind))]


def changed(line, **fields):
    return line.model_copy(update=fields)


def withdrawal(kind, after, event, reason, **item):
    data = {"event": event.word(), "item": item, "reason": reason}
    return changed(
        first(u.ScoringClosed), publisher="BVHTTDL", time=after.time, type=kind.TYPE, data=data
    )
