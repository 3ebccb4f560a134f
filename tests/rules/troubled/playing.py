"""The two years of a seed: one that follows written stages, and one that follows the judges' offers."""

from copy import deepcopy
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from services.portal.features.papers.catalogue import DOCUMENT_KINDS
from tests.rules.troubled import api, exports, forms, founding, pages, papers, stages, sums
from tests.rules.troubled.changes import change_registry, draw_changes, end_term
from tests.rules.troubled.offered.inspection import play_and_inspect
from tests.rules.troubled.offered.walk import OfferedYear
from tests.rules.troubled.record import NAMES
from tests.rules.troubled.year import StoryRefusedError, Year
from thidua.contracts import CONTRACTS

_SITE_CHECKS = (*pages.CHECKS, *api.CHECKS, forms.site_form)


class Played(NamedTuple):
    reached: set
    comparisons: list

    @property
    def mismatches(self):
        return [one for one in self.comparisons if one.shown != one.expected]


def play_staged(seed):
    return _play(Year, seed, lambda year: play_stages(year, seed))


def play_offered(seed):
    return _play(OfferedYear, seed, play_and_inspect)


def describe_unreached(reached):
    """Return a text that names the event types and the kinds of paper that are not among those *reached*."""
    words = {contract.data.word() for contract in CONTRACTS.values()}
    lists = {"Event types": words, "Kinds of paper": set(DOCUMENT_KINDS)}
    return "\n".join(
        f"{heading} never reached ({len(names - reached)} of {len(names)}): {' '.join(sorted(names - reached))}"
        for heading, names in lists.items()
    )


def _play(kind, seed, run):
    """Play the year of a seed to its end, whatever its readers show."""
    with TemporaryDirectory() as folder:
        year = kind(seed, Path(folder))
        try:
            run(year)
            year.outlets.as_of = None
            year.check(exports.exported_sums)
        except StoryRefusedError as error:
            year.compare("refused", "story", str(error), "recorded")
        finally:
            year.outlets.close()
    return Played(year.reached, year.comparisons)


def play_stages(year, seed):
    changes = draw_changes(year)
    founding.found_cluster(year)
    founding.sign_earlier_pledge(year)
    founding.open_year(year)
    stages.register(year)
    end_term(year, seed)
    change_registry(year, changes, 60)
    change_registry(year, changes, 140)
    points = [_check_today(year, papers.OF_OPENING)]
    year.outlets.subscribe(NAMES)
    stages.revise_terms(year)
    stages.report(year)
    points.append(_check_today(year, papers.OF_REPORTS))
    stages.score(year)
    change_registry(year, changes, 268)
    stages.convene(year)
    stages.meet(year)
    change_registry(year, changes, 298)
    year.check(papers.decision)
    stages.appraise(year)
    points.append(_check_today(year, papers.OF_CONFERENCE))
    stages.decide(year)
    stages.notify(year)
    change_registry(year, changes, 380)
    _check_today(year, papers.CHECKS)
    year.check(api.feed, papers.audit_report, *sums.CHECKS)
    # Each earlier position costs a replay, so a year looks back at only one.
    year.outlets.as_of, year.record = points[seed % len(points)]
    year.check(*_SITE_CHECKS, *papers.CHECKS)


def _check_today(year, printed):
    """Check the site, the forms and the *printed* papers, and return the log's position with a copy of the record."""
    year.advance_clock()
    year.check(*_SITE_CHECKS, *printed, forms.command_form)
    return len(year.log.entries), deepcopy(year.record)
