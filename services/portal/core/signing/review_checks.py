"""The checks that every review makes: of a form, a batch, a year's tabs and a step of the conference's screen."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Final, TypeAlias

from services.portal.core.signing.award_checks import check_awards
from services.portal.core.signing.class_checks import check_classes
from services.portal.core.signing.dossier_dates import check_dossier_dates, check_undated_appraisals
from services.portal.core.signing.election_checks import check_elections, check_kept_grants
from services.portal.core.signing.empty_acts import check_blank_votes, check_protests
from services.portal.core.signing.exemption_checks import check_exemptions
from services.portal.core.signing.findings import Finding, Findings
from services.portal.core.signing.outdated_closing import check_first_closing
from services.portal.core.signing.report_checks import check_closing, check_reports
from services.portal.core.signing.revived_extensions import check_extensions
from services.portal.core.signing.reward_checks import check_rewards
from services.portal.core.signing.salary_checks import check_salaries
from services.portal.core.signing.timing_checks import (
    check_conference_timing,
    check_first_years,
    check_year_of_reports,
)
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger

Check: TypeAlias = "Callable[[DeskRequest, Ledger, Sequence[Mapping[str, Any]]], Iterable[Finding]]"
"""A function of the request, the state after the events, and the events' envelopes."""

_CHECKS: Final[Sequence[Check]] = (
    check_first_years,
    check_elections,
    check_kept_grants,
    check_extensions,
    check_classes,
    check_exemptions,
    check_year_of_reports,
    check_reports,
    check_protests,
    check_closing,
    check_first_closing,
    check_conference_timing,
    check_blank_votes,
    check_undated_appraisals,
    check_dossier_dates,
    check_awards,
    check_rewards,
    check_salaries,
)


def review_findings(
    request: DeskRequest,
    after: Ledger,
    envelopes: Sequence[Mapping[str, Any]],
    own: Iterable[Finding] = (),
) -> Findings:
    """Check *envelopes*, which lead to the state *after*. *own* are the findings that only the calling page can make."""
    shared = (finding for check in _CHECKS for finding in check(request, after, envelopes))
    return Findings.of((*shared, *own))
