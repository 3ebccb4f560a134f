"""Who was eligible for each title when the cluster decided on it, which a later change of the facts does not alter."""

from services.reporting.read_models.awards.awards import proposals
from services.reporting.read_models.nominations import eligibility_changes
from services.reporting.read_models.voting.ballots import ballots
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


def eligibility_at_the_vote(read: ReadSnapshot, cycle: str) -> dict[tuple[str, str], Row]:
    """Return each verdict, by title and unit, as it was at the title's first vote or consent that still counts."""
    # An earlier release's read models, which are served during a rebuild, keep only the latest verdicts.
    if not read.has_table(eligibility_changes):
        return {}
    acts = [
        (row["position"], row["about"])
        for row in read.rows(ballots, cycle=cycle)
        if row["state"] != "void" and not row["annulled"]
    ]
    acts += [(row["position"], row["title"]) for row in read.rows(proposals, cycle=cycle)]
    first = {title: position for position, title in sorted(acts, reverse=True)}
    return {
        (row["title"], row["unit"]): row
        for row in read.rows(eligibility_changes, cycle=cycle)
        if row["position"] < first.get(row["title"], 0)
    }
