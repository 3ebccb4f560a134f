"""The read models. Each module defines one model's tables, event handlers and queries."""

from __future__ import annotations

from services.reporting.projection import Projection
from services.reporting.projections.awards import AWARDS
from services.reporting.projections.ballots import BALLOTS
from services.reporting.projections.classes import CLASSES
from services.reporting.projections.cluster_rules import CLUSTER_RULES
from services.reporting.projections.commendations import COMMENDATIONS
from services.reporting.projections.conference_records import CONFERENCE_RECORDS
from services.reporting.projections.conferences import CONFERENCES
from services.reporting.projections.corrections import CORRECTIONS
from services.reporting.projections.cycles import CYCLES
from services.reporting.projections.dossiers import DOSSIERS
from services.reporting.projections.eligibility import ELIGIBILITY
from services.reporting.projections.examples import EXAMPLES
from services.reporting.projections.file_signatures import FILE_SIGNATURES, SIGNATURE_CHECKS
from services.reporting.projections.imported_awards import IMPORTED_AWARDS
from services.reporting.projections.inspections import INSPECTIONS
from services.reporting.projections.invitations import INVITATIONS
from services.reporting.projections.keys import KEYS
from services.reporting.projections.leadership import LEADING
from services.reporting.projections.letterheads import LETTERHEADS
from services.reporting.projections.officers import OFFICERS
from services.reporting.projections.organisations import ORGANISATIONS
from services.reporting.projections.outdated import ANNULMENTS
from services.reporting.projections.parked import PARKED
from services.reporting.projections.period_reports import PERIOD_REPORTS
from services.reporting.projections.pledge_terms import PLEDGE_TERMS
from services.reporting.projections.pledges import PLEDGES
from services.reporting.projections.ranking import RANKING
from services.reporting.projections.records import RECORDS
from services.reporting.projections.refused import REFUSED
from services.reporting.projections.requirements import REQUIREMENTS
from services.reporting.projections.rules import RULES, WORKED_DAYS
from services.reporting.projections.score_projection import SCORES
from services.reporting.projections.search_index import SEARCH
from services.reporting.projections.secret_ballots import SECRET_BALLOTS
from services.reporting.projections.sent_reports import SENT_REPORTS
from services.reporting.projections.signed_papers import SIGNED_PAPERS
from services.reporting.projections.takedowns import CITATIONS, TAKEDOWNS
from services.reporting.projections.ties import TIES
from services.reporting.projections.timeline import TIMELINE
from services.reporting.projections.unit_kinds import UNIT_KINDS
from services.reporting.projections.units import UNITS

__all__ = ["ALL"]

ALL: tuple[Projection, ...] = (
    UNITS,
    RULES,
    WORKED_DAYS,
    CLUSTER_RULES,
    REQUIREMENTS,
    SENT_REPORTS,
    CYCLES,
    SCORES,
    RANKING,
    PLEDGES,
    EXAMPLES,
    INSPECTIONS,
    ANNULMENTS,
    CONFERENCES,
    CONFERENCE_RECORDS,
    BALLOTS,
    TIES,
    SECRET_BALLOTS,
    ELIGIBILITY,
    OFFICERS,
    LEADING,
    AWARDS,
    DOSSIERS,
    KEYS,
    INVITATIONS,
    REFUSED,
    TIMELINE,
    SIGNED_PAPERS,
    FILE_SIGNATURES,
    SIGNATURE_CHECKS,
    LETTERHEADS,
    IMPORTED_AWARDS,
    CLASSES,
    COMMENDATIONS,
    ORGANISATIONS,
    PERIOD_REPORTS,
    PLEDGE_TERMS,
    UNIT_KINDS,
    CORRECTIONS,
    RECORDS,
    TAKEDOWNS,
    CITATIONS,
    SEARCH,
    PARKED,
)
"""All projections, in the order in which they are applied to each log entry."""
