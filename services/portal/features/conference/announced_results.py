"""The results that a conference has announced, and the entry to annul for each."""

from typing import Final, NamedTuple

from services.portal.core.desk.remedy_labels import FINAL_RESULTS
from services.reporting.read_models.log.corrections import latest_event_per_item
from thidua.contracts import ballots as b
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.features.conference.conference import ConferenceView
lazy from services.reporting.read_models.voting.ballot_queries import Ballot
lazy from thidua.contracts.remedies import Bilingual

_WITHOUT_VOTE: Final = (b.TitleAgreed.word(), b.TieDecided.word())


class AnnouncedResult(NamedTuple):
    """A result in force. ``remedy`` names the withdrawal of the entry at ``position``, which chose any ``units`` without a vote."""

    position: int
    remedy: Bilingual
    about: str
    ballot: Ballot | None = None
    units: tuple[str, ...] = ()


def announced_results(year: YearEditor, view: ConferenceView) -> list[AnnouncedResult]:
    """Return the decided ballots, the settled ties and the agreed titles, the latest first."""
    decided = {ballot.ballot: ballot for ballot in view.ballots if ballot.state == "decided"}
    results = [
        AnnouncedResult(ballot.position, FINAL_RESULTS[b.BallotOpened.word()], ballot.about, ballot)
        for ballot in decided.values()
    ]
    for row in latest_event_per_item(year.request.read, year.cycle):
        word = row["item"].partition(" ")[0]
        if word not in _WITHOUT_VOTE:
            continue
        position = row["position"]
        remedy = FINAL_RESULTS[word]
        event = year.live.recorded_event(position)
        match event and event.data:
            case b.TitleAgreed(title=title, units=units):
                results.append(AnnouncedResult(position, remedy, title, units=units))
            case b.TieDecided(ballot=name, chosen=units) if name in decided:
                ballot = decided[name]
                results.append(AnnouncedResult(position, remedy, ballot.about, ballot, units))
            case _:
                pass
    return sorted(results, key=lambda result: -result.position)
