"""The routes of secret ballots."""

from pathlib import Path
from typing import Annotated, Final

from fastapi import APIRouter, Query

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.routing import CYCLE_API, Feature, Site
from services.portal.features.secret_ballots.trustee_page import trustee_pages
from services.reporting.read_models.secret_ballots.secret_queries import (
    SecretElection,
    TrackedVote,
    TrusteeShare,
    find_secret_election,
    list_key_generation_messages,
    list_vote_trackers,
)
from services.reporting.read_models.secret_ballots.tracker_search import (
    MIN_PREFIX_LENGTH,
    TrackerSearch,
    find_tracker,
    parse_tracker_prefix,
)


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(
        f"{CYCLE_API}/ballots/{{ballot}}/election", summary="Phiếu kín / a secret ballot's set-up"
    )
    def election_of(cycle: given.Cycle, ballot: given.Slug) -> Answer[SecretElection]:
        """Return the data that voter and trustee clients need: fingerprint, exact texts, credentials and progress."""
        return site.query_cycle(
            cycle, lambda read: require_found(find_secret_election(read, cycle, ballot), ballot)
        )

    @routes.get(
        f"{CYCLE_API}/ballots/{{ballot}}/trackers",
        summary="Mã tra cứu phiếu kín / trackers in the box",
    )
    def trackers(cycle: given.Cycle, ballot: given.Slug) -> Answer[list[TrackedVote]]:
        """List the tracker (fingerprint) of every encrypted vote in a secret ballot, and whether the vote counts."""
        return site.query_cycle(
            cycle, lambda read: require_found(list_vote_trackers(read, cycle, ballot), ballot)
        )

    @routes.get(
        f"{CYCLE_API}/ballots/{{ballot}}/tracker", summary="Tìm một mã tra cứu / look for a tracker"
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
        return site.query_cycle(
            cycle, lambda read: require_found(find_tracker(read, cycle, ballot, prefix), ballot)
        )

    @routes.get(
        f"{CYCLE_API}/ballots/{{ballot}}/key-generation",
        summary="Khóa kiểm phiếu / the trustees' keys",
    )
    def keys_of(cycle: given.Cycle, ballot: given.Slug) -> Answer[list[TrusteeShare]]:
        """List the data that each trustee of a secret ballot published in each round of key generation."""
        return site.query_cycle(
            cycle,
            lambda read: require_found(list_key_generation_messages(read, cycle, ballot), ballot),
        )

    return routes


_FOLDER: Final = Path(__file__).parent
FEATURE: Final = Feature(
    _FOLDER, api=[_api], desk=[trustee_pages], libraries=[_FOLDER / "noble-ciphers"]
)
