"""The list of all read models."""

from services.reporting.engine.projection import Projection
from services.reporting.projections.awards.awards import AWARDS
from services.reporting.projections.classes import CLASSES
from services.reporting.projections.commendations import COMMENDATIONS
from services.reporting.projections.conference.attendance import ATTENDANCE
from services.reporting.projections.conference.conference_records import CONFERENCE_RECORDS
from services.reporting.projections.conference.conferences import CONFERENCES
from services.reporting.projections.conference.redating import REDATING
from services.reporting.projections.dossiers import DOSSIERS
from services.reporting.projections.evidence.file_signatures import (
    FILE_SIGNATURES,
    SIGNATURE_CHECKS,
)
from services.reporting.projections.evidence.signed_papers import SIGNED_PAPERS
from services.reporting.projections.honours import HONOURS, STAFF_YEARS
from services.reporting.projections.inspections import INSPECTIONS
from services.reporting.projections.keys.invitations import INVITATIONS
from services.reporting.projections.keys.keys import KEYS
from services.reporting.projections.log.corrections import CORRECTIONS
from services.reporting.projections.log.parked import PARKED
from services.reporting.projections.log.refused import REFUSED
from services.reporting.projections.log.search_index import SEARCH
from services.reporting.projections.log.timeline import TIMELINE
from services.reporting.projections.movement import EXAMPLES
from services.reporting.projections.nominations import ELIGIBILITY
from services.reporting.projections.officers.leadership import LEADING
from services.reporting.projections.officers.officers import OFFICERS
from services.reporting.projections.pledge.pledge_terms import PLEDGE_TERMS
from services.reporting.projections.pledge.pledges import PLEDGES
from services.reporting.projections.recording.offices import OFFICES
from services.reporting.projections.recording.records import RECORDS
from services.reporting.projections.registry.changed_names import NAME_VERSIONS
from services.reporting.projections.registry.imported_awards import IMPORTED_AWARDS
from services.reporting.projections.registry.letterheads import LETTERHEADS
from services.reporting.projections.registry.organisations import ORGANISATIONS
from services.reporting.projections.registry.unit_kinds import UNIT_KINDS
from services.reporting.projections.registry.units import UNITS
from services.reporting.projections.reports.period_reports import PERIOD_REPORTS
from services.reporting.projections.reports.sent_reports import SENT_REPORTS
from services.reporting.projections.rulebook.cluster_rules import CLUSTER_RULES
from services.reporting.projections.rulebook.requirements import REQUIREMENTS
from services.reporting.projections.rulebook.rules import RULES, WORKED_DAYS
from services.reporting.projections.scoring.ranking import RANKING
from services.reporting.projections.scoring.ranking_reasons import RANKING_REASONS
from services.reporting.projections.scoring.score_projection import SCORES
from services.reporting.projections.secret_ballots.secret_ballots import SECRET_BALLOTS
from services.reporting.projections.takedowns import CITATIONS, TAKEDOWNS
from services.reporting.projections.typing_errors import TYPING_ERRORS
from services.reporting.projections.voting.ballots import BALLOTS
from services.reporting.projections.voting.outdated import ANNULMENTS
from services.reporting.projections.voting.rechecks import RECHECKS
from services.reporting.projections.voting.ties import TIES
from services.reporting.projections.year.cycles import CYCLES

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
    RANKING_REASONS,
    PLEDGES,
    EXAMPLES,
    INSPECTIONS,
    ANNULMENTS,
    CONFERENCES,
    CONFERENCE_RECORDS,
    BALLOTS,
    ATTENDANCE,
    TIES,
    SECRET_BALLOTS,
    ELIGIBILITY,
    OFFICERS,
    LEADING,
    AWARDS,
    RECHECKS,
    REDATING,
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
    HONOURS,
    STAFF_YEARS,
    CLASSES,
    COMMENDATIONS,
    ORGANISATIONS,
    PERIOD_REPORTS,
    PLEDGE_TERMS,
    UNIT_KINDS,
    CORRECTIONS,
    TYPING_ERRORS,
    NAME_VERSIONS,
    OFFICES,
    RECORDS,
    TAKEDOWNS,
    CITATIONS,
    SEARCH,
    PARKED,
)
"""All projections, in the order in which they are applied to each log entry."""
