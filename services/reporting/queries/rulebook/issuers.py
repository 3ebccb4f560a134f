"""The body that confers each title."""

from typing import Final, NamedTuple

from services.reporting.projections.recording.offices import find_office
from services.reporting.projections.rulebook.rules import cycle_regulation
from services.reporting.queries.registry.body_names import (
    ANY_HEAD,
    DOTS,
    issuing_body,
    signer_title_for_organisation,
)
from services.reporting.queries.registry.unit_queries import get_name_lookup
from thidua.deciding.same_name import is_same_name
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.rulebook import TitleV2

THE_AUTHORITY: Final = "Cơ quan chủ trì"
THE_CLUSTER: Final = ("Cụm thi đua", "Khối thi đua")
"""The names by which a title's issuer is the authority or the cluster itself, whatever they are called."""


class Issuer(NamedTuple):
    """A ``body`` that confers a title, and who decides in its name. What is unknown is dots."""

    body: str
    decider: str


def awarding_bodies_by_title(read: ReadSnapshot, cycle: str) -> dict[str, Issuer]:
    """Return the issuers of a cycle's titles by code, except for those that the authority confers itself."""
    regulation = cycle_regulation(read, cycle)
    if regulation is None:
        return {}
    issuers = {title.code: find_issuer(read, cycle, title) for title in regulation.titles}
    return {code: issuer for code, issuer in issuers.items() if issuer}


def find_issuer(read: ReadSnapshot, cycle: str, title: TitleV2) -> Issuer | None:
    """Return who confers a title in a cycle, or ``None`` if the authority does."""
    authority = cycle.partition("/")[0]
    names = get_name_lookup(read)
    cluster = names.authority_or_cluster_name(cycle.rpartition("/")[0])
    # Bodies are recognised by their Vietnamese names, whatever the page's language.
    own = names.authority_or_cluster_name(authority)
    body = title_issuer(title, cluster, own, find_office(read, authority).parent or "")
    if body is None:
        return None
    head = signer_title_for_organisation(body)
    if head.title == ANY_HEAD:
        return Issuer(body, body)
    return Issuer(body, head.in_full)


def title_issuer(title: TitleV2, cluster: str, authority: str, parent: str = "") -> str | None:
    """
    Return the body that confers a title, or ``None`` if the authority does. What is unknown is dots.

    The other arguments are the names of the cluster, its authority and the parent in its letterhead.
    """
    decider = title.authority_vi
    if decider is None:
        # The default cannot be meant for "Bằng khen của Chủ tịch ..." under a department.
        owner = signer_title_for_organisation(title.name_vi.partition(" của ")[2]).title
        is_own = owner in {ANY_HEAD, signer_title_for_organisation(authority).title}
        return None if is_own and not title.state_level else DOTS
    if any(is_same_name(decider, name) for name in (THE_AUTHORITY, authority)):
        return None
    if any(is_same_name(decider, name) for name in (*THE_CLUSTER, cluster)):
        return cluster
    body = issuing_body(decider, authority, parent)
    return None if is_same_name(body, issuing_body(authority)) else body
