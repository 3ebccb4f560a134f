"""The JSON API of a cycle: progress board, ranking, scores, pledge, ballots, awards and dossiers."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated, Any, Final, TypeAlias

from fastapi import APIRouter, Query
from pydantic_core import to_jsonable_python

from services.portal.api.responses import Answer
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from services.reporting.progress import Board
from services.reporting.projections.awards.awards import Awards, read_awards
from services.reporting.projections.classes import Classes, read_performance_classes
from services.reporting.projections.commendations import Commendation, list_commendations
from services.reporting.projections.conference.conferences import Conference, list_conferences
from services.reporting.projections.dossiers import Dossier, list_dossiers
from services.reporting.projections.inspections import Inspection, list_inspections
from services.reporting.projections.movement import (
    GoodExample,
    filter_good_practices,
    list_good_practice_examples,
)
from services.reporting.projections.nominations import EligibilityResult, list_eligibility_results
from services.reporting.projections.officers.officers import Officers, read_officers
from services.reporting.projections.pledge.pledge_queries import Pledge, find_pledge
from services.reporting.projections.recording.records import Record, read_paper_records
from services.reporting.projections.registry.unit_queries import find_unit
from services.reporting.projections.rulebook.rules import Rulebook, find_rulebook
from services.reporting.projections.scoring.ranking import Ranking, find_ranking
from services.reporting.projections.scoring.score_queries import (
    EvidenceFile,
    Scores,
    list_evidence_files,
    read_unit_scores,
)
from services.reporting.projections.secret_ballots.secret_queries import (
    SecretElection,
    TrackedVote,
    TrusteeShare,
    find_secret_election,
    list_key_generation_messages,
    list_vote_trackers,
)
from services.reporting.projections.secret_ballots.tracker_search import (
    MIN_PREFIX_LENGTH,
    TrackerSearch,
    find_tracker,
    parse_tracker_prefix,
)
from services.reporting.projections.voting.ballot_queries import (
    Ballot,
    BallotDetails,
    ballot_details,
    list_ballots,
    list_nominations,
)
from services.reporting.projections.voting.outdated import OutdatedResult, outdated_results
from services.reporting.projections.year.board import read_progress_board
from services.reporting.projections.year.cycles import (
    Cycle,
    Milestone,
    all_cycles,
    find_cycle,
    list_milestones,
)
from services.reporting.snapshot import ReadSnapshot

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from services.portal.history_cache import ReadModelProvider

YEAR: Final = "/{authority}/{cluster}/{year}"
CycleQuery: TypeAlias = "Callable[[str, Callable[[ReadSnapshot], Any]], Answer[Any]]"


def build_cycle_router(read_models: ReadModelProvider, *, sandbox: bool) -> APIRouter:
    """Return the routes under ``/v1/cycles``."""
    routes = APIRouter(prefix="/cycles")

    def query_cycle(cycle: str, question: Callable[[ReadSnapshot], Any]) -> Answer[Any]:
        with read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            data, records = question(read), read_paper_records(read, cycle)
            cited = set(_cited_positions(to_jsonable_python(data))) if records else set()
            return Answer(
                position=read.position,
                sandbox=sandbox,
                data=data,
                records=[record for position, record in records.items() if position in cited],
            )

    @routes.get("", summary="Các năm thi đua / cycles")
    def cycles() -> Answer[list[Cycle]]:
        """List all cycles, newest first."""
        with read_models.open_snapshot() as read:
            return Answer(position=read.position, sandbox=sandbox, data=all_cycles(read))

    _add_overview_routes(routes, query_cycle)
    _add_score_and_pledge_routes(routes, query_cycle)
    _add_conference_routes(routes, query_cycle)
    return routes


def _cited_positions(value: object, name: str = "") -> Iterator[int]:
    """Yield the log positions in JSON data, whose fields are named ``position`` or end in ``_position`` or ``_at``."""
    if isinstance(value, dict) and "recorder" not in value:
        for key, item in value.items():
            yield from _cited_positions(item, key)
    elif isinstance(value, list):
        for item in value:
            yield from _cited_positions(item, name)
    elif isinstance(value, int) and name.endswith(("position", "_at")):
        yield value


def _add_overview_routes(routes: APIRouter, query_cycle: CycleQuery) -> None:
    @routes.get(YEAR, summary="Một năm thi đua / one cycle")
    def one(cycle: given.Cycle) -> Answer[Cycle]:
        """Return a cycle with the times at which it was opened and closed."""
        return query_cycle(cycle, lambda read: find_cycle(read, cycle))

    @routes.get(f"{YEAR}/board", summary="Bảng theo dõi / the board")
    def board_of(cycle: given.Cycle) -> Answer[Board]:
        """Return each unit's status per step (done, late, open or missed), and the next steps with their deadlines."""
        return query_cycle(cycle, lambda read: read_progress_board(read, cycle))

    @routes.get(f"{YEAR}/milestones", summary="Các mốc đã qua / milestones")
    def milestones(cycle: given.Cycle) -> Answer[list[Milestone]]:
        """List the milestones that the cluster has reached, in their usual order."""
        return query_cycle(cycle, lambda read: list_milestones(read, cycle))

    @routes.get(f"{YEAR}/records", summary="Nội dung nhập thay / records from paper")
    def records(cycle: given.Cycle) -> Answer[list[Record]]:
        """List the events that were recorded from paper, with the recorder, the source document and any dispute."""
        return query_cycle(cycle, lambda read: list(read_paper_records(read, cycle).values()))

    @routes.get(f"{YEAR}/rulebook", summary="Quy chế và bảng điểm / the rulebook")
    def rulebook_of(cycle: given.Cycle, version: given.Version = None) -> Answer[Rulebook | None]:
        """Return the scoring table and voting rules (latest version by default), or null if none is adopted."""
        return query_cycle(
            cycle, lambda read: _require_version(find_rulebook(read, cycle, version), version)
        )

    @routes.get(f"{YEAR}/officers", summary="Cụm trưởng, Cụm phó / chair and deputy")
    def officers(cycle: given.Cycle) -> Answer[Officers]:
        """Return the cycle's officers and how each was appointed."""
        return query_cycle(cycle, lambda read: read_officers(read, cycle))


def _add_score_and_pledge_routes(routes: APIRouter, query_cycle: CycleQuery) -> None:
    @routes.get(f"{YEAR}/ranking", summary="Xếp hạng / the ranking")
    def ranking_of(cycle: given.Cycle, version: given.Version = None) -> Answer[Ranking | None]:
        """Return each unit's points, adjustments, total and rank with reasons, or null if there is no ranking yet."""
        return query_cycle(
            cycle, lambda read: _require_version(find_ranking(read, cycle, version), version)
        )

    @routes.get(f"{YEAR}/classes", summary="Xếp loại đơn vị / classes of units")
    def classes(cycle: given.Cycle) -> Answer[Classes | None]:
        """Return each unit's rating class, assigned by points or by decision, or null if the cluster uses no classes."""
        return query_cycle(cycle, lambda read: read_performance_classes(read, cycle))

    @routes.get(f"{YEAR}/scores/{{code}}", summary="Điểm của một đơn vị / a unit's scores")
    def scores_of(cycle: given.Cycle, code: given.Code) -> Answer[Scores]:
        """Return a unit's self-assessed and current points per criterion, with the reasons for changes."""

        def query_scores(read: ReadSnapshot) -> Scores:
            require_found(find_unit(read, code), code)
            return read_unit_scores(read, cycle, code)

        return query_cycle(cycle, query_scores)

    @routes.get(f"{YEAR}/evidence/{{code}}", summary="Tài liệu kiểm chứng / a unit's evidence")
    def evidence_files(cycle: given.Cycle, code: given.Code) -> Answer[list[EvidenceFile]]:
        """List a unit's evidence files, with whether each is stored and where else it is used."""

        def query_evidence_files(read: ReadSnapshot) -> list[EvidenceFile]:
            require_found(find_unit(read, code), code)
            return list_evidence_files(read, cycle, code)

        return query_cycle(cycle, query_evidence_files)

    @routes.get(f"{YEAR}/pledge", summary="Giao ước thi đua / the pledge")
    def pledge_of(cycle: given.Cycle) -> Answer[Pledge | None]:
        """
        Return the pledge's text, signatures and targets, or null if it is not drafted.

        Each target includes its revisions and reported results.
        """
        return query_cycle(cycle, lambda read: find_pledge(read, cycle))

    @routes.get(f"{YEAR}/examples", summary="Điển hình tiên tiến / good examples")
    def examples(
        cycle: given.Cycle, field: given.FilterText = None, place: given.FilterText = None
    ) -> Answer[list[GoodExample]]:
        """List the good examples, with their place, results, follow-up and the units that adopted them."""
        return query_cycle(
            cycle,
            lambda read: filter_good_practices(
                list_good_practice_examples(read, cycle), field, place
            ),
        )

    @routes.get(f"{YEAR}/inspections", summary="Kiểm tra phong trào / inspections of the movement")
    def inspections(cycle: given.Cycle) -> Answer[list[Inspection]]:
        """List the inspections, with their participants, findings, recommendations and follow-up."""
        return query_cycle(cycle, lambda read: list_inspections(read, cycle))


def _add_conference_routes(routes: APIRouter, query_cycle: CycleQuery) -> None:
    @routes.get(f"{YEAR}/conferences", summary="Hội nghị / conferences")
    def conferences(cycle: given.Cycle) -> Answer[list[Conference]]:
        """List the conferences, with their times, attendance, counting board and minutes."""
        return query_cycle(cycle, lambda read: list_conferences(read, cycle))

    @routes.get(f"{YEAR}/nominations", summary="Giới thiệu / nominations")
    def nominations(cycle: given.Cycle) -> Answer[list[dict[str, Any]]]:
        """List the nominations, with nominee, title or office, and nominator."""
        return query_cycle(cycle, lambda read: list_nominations(read, cycle))

    @routes.get(f"{YEAR}/eligibility", summary="Điều kiện xét / eligibility")
    def eligibility_of(cycle: given.Cycle) -> Answer[list[EligibilityResult]]:
        """List each unit's eligibility per title, with the rule, fact and event behind every finding."""
        return query_cycle(cycle, lambda read: list_eligibility_results(read, cycle))

    @routes.get(f"{YEAR}/ballots", summary="Bỏ phiếu / ballots")
    def ballots(cycle: given.Cycle) -> Answer[list[Ballot]]:
        """List the ballots, with the numbers of ballot papers, the votes, the threshold and the outcome."""
        return query_cycle(cycle, lambda read: list_ballots(read, cycle))

    @routes.get(f"{YEAR}/ballots/{{ballot}}", summary="Một cuộc bỏ phiếu / one ballot")
    def ballot_of(cycle: given.Cycle, ballot: given.Slug) -> Answer[BallotDetails]:
        """Return a ballot with every count by the counting board and, once it is closed, its roll-call votes."""
        return query_cycle(
            cycle, lambda read: require_found(ballot_details(read, cycle, ballot), ballot)
        )

    @routes.get(
        f"{YEAR}/ballots/{{ballot}}/election", summary="Phiếu kín / a secret ballot's set-up"
    )
    def election_of(cycle: given.Cycle, ballot: given.Slug) -> Answer[SecretElection]:
        """Return the data that voter and trustee clients need: fingerprint, exact texts, credentials and progress."""
        return query_cycle(
            cycle, lambda read: require_found(find_secret_election(read, cycle, ballot), ballot)
        )

    @routes.get(
        f"{YEAR}/ballots/{{ballot}}/trackers", summary="Mã tra cứu phiếu kín / trackers in the box"
    )
    def trackers(cycle: given.Cycle, ballot: given.Slug) -> Answer[list[TrackedVote]]:
        """List the tracker (fingerprint) of every encrypted vote in a secret ballot, and whether the vote counts."""
        return query_cycle(
            cycle, lambda read: require_found(list_vote_trackers(read, cycle, ballot), ballot)
        )

    @routes.get(
        f"{YEAR}/ballots/{{ballot}}/tracker", summary="Tìm một mã tra cứu / look for a tracker"
    )
    def tracker_of(
        cycle: given.Cycle,
        ballot: given.Slug,
        starts: Annotated[str, Query(min_length=MIN_PREFIX_LENGTH, max_length=60)],
    ) -> Answer[TrackerSearch]:
        """
        Look up an encrypted vote by its tracker (fingerprint) and report it as present, replaced or absent.

        The first 8 characters of the tracker are enough.
        """
        prefix = require_found(parse_tracker_prefix(starts), starts)
        return query_cycle(
            cycle, lambda read: require_found(find_tracker(read, cycle, ballot, prefix), ballot)
        )

    @routes.get(
        f"{YEAR}/ballots/{{ballot}}/key-generation", summary="Khóa kiểm phiếu / the trustees' keys"
    )
    def keys_of(cycle: given.Cycle, ballot: given.Slug) -> Answer[list[TrusteeShare]]:
        """List the data that each trustee of a secret ballot published in each round of key generation."""
        return query_cycle(
            cycle,
            lambda read: require_found(list_key_generation_messages(read, cycle, ballot), ballot),
        )

    @routes.get(f"{YEAR}/outdated", summary="Kết quả cần xem lại / outdated results")
    def outdated(cycle: given.Cycle) -> Answer[list[OutdatedResult]]:
        """List the results that are based on a superseded ranking or on an annulled ballot."""
        return query_cycle(cycle, lambda read: outdated_results(read, cycle))

    @routes.get(f"{YEAR}/awards", summary="Đề nghị và khen thưởng / proposals and awards")
    def awards(cycle: given.Cycle) -> Answer[Awards]:
        """Return the award proposals, the decisions and the current reward amounts."""
        return query_cycle(cycle, lambda read: read_awards(read, cycle))

    @routes.get(
        f"{YEAR}/commendations",
        summary="Khen thưởng đột xuất, theo chuyên đề / ad hoc and thematic commendations",
    )
    def commendations(cycle: given.Cycle) -> Answer[list[Commendation]]:
        """List the ad hoc and thematic commendations proposed, their decisions and how soon they were published."""
        return query_cycle(cycle, lambda read: list_commendations(read, cycle))

    @routes.get(f"{YEAR}/dossiers", summary="Hồ sơ / dossiers")
    def dossiers(cycle: given.Cycle) -> Answer[list[Dossier]]:
        """List the award dossiers with their processing history, and the units' and the authority's deadlines in working days."""
        return query_cycle(cycle, lambda read: list_dossiers(read, cycle))


def _require_version(value: Any, version: int | None) -> Any:
    """Return *value*, which may be ``None`` for the latest version; raise a 404 if a requested version is missing."""
    return value if version is None else require_found(value, version)
