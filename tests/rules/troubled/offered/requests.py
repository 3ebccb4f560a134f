"""Mail agrees with the desk: what a mail asks for can be done, and what must be done is mailed."""

import re
from collections import defaultdict

from tests.rules.troubled.offered.judges import is_offered
from tests.rules.troubled.statements import OfferedFact as Fact
from tests.rules.troubled.statements import mail_items

_ASKED_BY_A_PAGE = {
    "/hoi-nghi/": {"vote-cast"},
    "/ho-so/": {"dossier-received", "dossier-appraised", "commendation-decided"},
    "/kiem-tra": {"inspection-recorded"},
}
"""The tasks that a mail asks for with the link to a page instead of a form."""
UNMAILED = {
    "The daily digest has it once its deadline is near, which another check compares.": {
        "cluster-report-submitted",
        "dossier-submitted",
        "pledge-sent",
        "period-reported",
        "report-submitted",
        "score-sheet-submitted",
        "shortcoming-mended",
        "target-result-reported",
    },
    "It is the officers' own next step in leading the year, and no other office's event asks for it.": {
        "ballot-opened",
        "conference-convened",
        "cross-check-planned",
        "pledge-drafted",
        "rulebook-adopted",
        "scores-agreed",
        "scoring-closed",
    },
    "It is a step of a sitting, whose screen leads those who are in the room.": {
        "attendance-recorded",
        "box-opened",
        "box-sealed",
        "conference-closed",
        "conference-opened",
        "count-recorded",
        "count-signed",
        "counting-board-elected",
        "minutes-issued",
        "nomination-submitted",
        "ranking-approved",
        "scores-accepted",
        "slips-issued",
        "title-agreed",
    },
    "It follows from the authority's own last act, and its desk lists it.": {
        "award-decided",
        "council-voted",
        "officer-carried-over",
        "result-notified",
    },
}
"""The required tasks that no event's mail asks for, by reason."""
ANNOUNCED = {"cross-check-recorded": "The plan's mail gives the days on which the team checks."}
"""The requests that are mailed before they can be met, with the reason."""
_WAITS = re.compile("Chỉ trả lời được sau khi|Chỉ quyết định được tại hội nghị")
_FORM = re.compile(r"/den-viec/(\w+/\w+/\d+)/([\w-]+)$")


class Requests:
    """The tasks that each party has been asked for so far."""

    def __init__(self):
        self._asked = defaultdict(set)
        self._played = {}

    def requests(self, year, mails):
        played = {word: len(events) for word, events in year.history.played.items()}
        for recipient, body in mails:
            for _, link in mail_items(body):
                self._asked[recipient] |= _tasks_of(link)
            for cycle, word in _forms_asked_for(body):
                # A day's mails are written next morning, when somebody may have acted.
                is_done = played.get(word) != self._played.get(word)
                can_be_met = is_done or is_offered(year, recipient, word, cycle)
                yield Fact.REQUEST, word, (recipient, can_be_met), (recipient, True)
        self._played = played
        unmailed = set().union(*UNMAILED.values())
        for action in year.offers.required:
            if action.word not in unmailed and not _has_own_reason(year, action):
                claim = (action.party, action.word in self._asked[action.party])
                yield Fact.MAILED, action.word, claim, (action.party, True)


def _forms_asked_for(body):
    """Yield the forms that a mail asks for now. It may itself say what one of them waits for."""
    waiting = {link for item, link in mail_items(body) if _WAITS.search(item)}
    for link in re.findall(r"^Đề nghị quý cơ quan .* tại:\n(.*)", body, re.MULTILINE):
        if (form := _FORM.search(link)) and form[2] not in ANNOUNCED and link not in waiting:
            yield form.groups()


def _tasks_of(link):
    tasks = {link.rpartition("/")[2]}
    return tasks.union(*(words for page, words in _ASKED_BY_A_PAGE.items() if page in link))


def _has_own_reason(year, action):
    """Return whether a task that is usually mailed is not this time. Each comment gives the reason."""
    record = year.record
    # Mail follows an event, and a unit that joins later gets the digest.
    if record.joined.get(action.party, record.first_day) > record.first_day:
        return action.word in {"participation-registered", "pledge-signed"}
    # Nobody is mailed their own event.
    if action.word == "cross-check-recorded":
        return action.party in year.history.publishers["cross-check-planned"]
    return (
        action.word in {"points-adjusted", "protest-resolved"}
        and action.party == action.fields["unit"]
    )
