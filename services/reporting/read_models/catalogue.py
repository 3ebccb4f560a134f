"""The list of all read models."""

from services.reporting.engine.projection import Projection
from services.reporting.read_models.awards.awards import AWARDS
from services.reporting.read_models.classes import CLASSES
from services.reporting.read_models.commendations import COMMENDATIONS
from services.reporting.read_models.conference.attendance import ATTENDANCE
from services.reporting.read_models.conference.conference_records import CONFERENCE_RECORDS
from services.reporting.read_models.conference.conferences import CONFERENCES
from services.reporting.read_models.conference.redating import REDATING
from services.reporting.read_models.dossiers import DOSSIERS
from services.reporting.read_models.evidence.file_signatures import (
    FILE_SIGNATURES,
    SIGNATURE_CHECKS,
)
from services.reporting.read_models.evidence.signed_papers import SIGNED_PAPERS
from services.reporting.read_models.honours import HONOURS, STAFF_YEARS
from services.reporting.read_models.inspections import INSPECTIONS
from services.reporting.read_models.keys.invitations import INVITATIONS
from services.reporting.read_models.keys.keys import KEYS
from services.reporting.read_models.log.corrections import CORRECTIONS
from services.reporting.read_models.log.parked import PARKED
from services.reporting.read_models.log.refused import REFUSED
from services.reporting.read_models.log.search_index import SEARCH
from services.reporting.read_models.log.timeline import TIMELINE
from services.reporting.read_models.movement import EXAMPLES
from services.reporting.read_models.nominations import ELIGIBILITY
from services.reporting.read_models.officers.leadership import LEADING
from services.reporting.read_models.officers.officers import OFFICERS
from services.reporting.read_models.pledge.pledge_terms import PLEDGE_TERMS
from services.reporting.read_models.pledge.pledges import PLEDGES
from services.reporting.read_models.recording.offices import OFFICES
from services.reporting.read_models.recording.records import RECORDS
from services.reporting.read_models.registry.changed_names import NAME_VERSIONS
from services.reporting.read_models.registry.imported_awards import IMPORTED_AWARDS
from services.reporting.read_models.registry.letterheads import LETTERHEADS
from services.reporting.read_models.registry.organisations import ORGANISATIONS
from services.reporting.read_models.registry.unit_kinds import UNIT_KINDS
from services.reporting.read_models.registry.units import UNITS
from services.reporting.read_models.reports.period_reports import PERIOD_REPORTS
from services.reporting.read_models.reports.sent_reports import SENT_REPORTS
from services.reporting.read_models.rulebook.cluster_rules import CLUSTER_RULES
from services.reporting.read_models.rulebook.requirements import REQUIREMENTS
from services.reporting.read_models.rulebook.rules import RULES, WORKED_DAYS
from services.reporting.read_models.scoring.ranking import RANKING
from services.reporting.read_models.scoring.ranking_reasons import RANKING_REASONS
from services.reporting.read_models.scoring.score_projection import SCORES
from services.reporting.read_models.secret_ballots.secret_ballots import SECRET_BALLOTS
from services.reporting.read_models.takedowns import CITATIONS, TAKEDOWNS
from services.reporting.read_models.typing_errors import TYPING_ERRORS
from services.reporting.read_models.voting.ballots import BALLOTS
from services.reporting.read_models.voting.outdated import ANNULMENTS
from services.reporting.read_models.voting.rechecks import RECHECKS
from services.reporting.read_models.voting.ties import TIES
from services.reporting.read_models.year.cycles import CYCLES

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
