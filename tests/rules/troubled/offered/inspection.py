"""The checks of an offered year's mornings, and what the year has reached."""

from tests.rules.troubled import sums
from tests.rules.troubled.offered import figures, open_awards, open_work
from tests.rules.troubled.offered.requests import Requests
from tests.rules.troubled.record import MULTIPLES

SETBACKS = ("tie", "lesser award", "returned dossier")
_AWARD_PAPERS = ("quyet-dinh/", "thong-bao/")
_OUTLINES = ("bao-cao-thanh-tich", "bien-ban-hoi-dong")
"""The papers of a proposed unit that the year's list leaves out."""
_RESULTS = ("ranking-consolidated", "outcome-decided", "commendation-decided", "cycle-closed")


def play_and_inspect(year):
    checked_tasks = set()
    mailed = Requests()
    results = None
    for _ in year.mornings():
        mails = year.outlets.new_mails()
        _check(year, open_work.tasks, checked_tasks)
        _check(year, open_work.board)
        _check(year, open_work.digests, mails)
        _check(year, mailed.requests, mails)
        _check(year, open_work.dossier_deadlines)
        _check(year, figures.mail_figures, mails)
        before = results
        results = [year.history.all(word) for word in _RESULTS]
        with year.reading("papers"):
            _inspect_results(year, has_new_figures=results != before)
        year.reached.update(_setbacks(year))
    year.check(*sums.CHECKS)


def _inspect_results(year, *, has_new_figures):
    proposals = year.history.proposals()
    if not (proposals or has_new_figures):
        return
    names = year.outlets.papers()
    names += [f"{kind}/{unit}" for kind in _OUTLINES for unit, _ in sorted(proposals)]
    papers = {}
    for name in names:
        kind = name.partition("/")[0]
        is_wanted = name.startswith(_AWARD_PAPERS) or (has_new_figures and kind in figures.CHECKS)
        if is_wanted or kind not in year.reached:
            papers[name] = year.outlets.paper(name)
            year.reached.add(kind)
    _check(year, figures.paper_figures, papers)
    if proposals:
        acceptable = open_awards.acceptable_awards(year)
        _check(year, open_awards.awaited_on_pages, acceptable)
        _check(year, open_awards.awaited_in_api, acceptable)
        _check(year, open_awards.awaited_in_tasks, acceptable)
        _check(year, open_awards.awaited_in_notice, acceptable, papers)
        _check(year, open_awards.decisions, acceptable, papers)


def _check(year, check, *arguments):
    with year.reading(check.__name__):
        year.compare_all(check.__name__, check(year, *arguments))


def _setbacks(year):
    """Yield the setbacks that this morning's checks have seen."""
    history = year.history
    if history.all("revote-ordered", reason="tie") or history.all("tie-left-open"):
        yield "tie"
    if year.offers.of_type("dossier-completed"):
        yield "returned dossier"
    proposals = history.proposals()
    for award in history.all("award-decided"):
        proposed = [MULTIPLES[title] for unit, title in proposals if unit == award["unit"]]
        if MULTIPLES[award["award"]] < min(proposed, default=0):
            yield "lesser award"
