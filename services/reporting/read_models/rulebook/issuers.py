"""The body that confers each title."""

from typing import NamedTuple

from services.reporting.read_models.recording.offices import find_office
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.rulebook.rules import cycle_regulation
from thidua_server.rules.body_names import (
    ANY_HEAD,
    signer_title_for_organisation,
)
from thidua_server.rules.issuers import title_issuer
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.rulebook import TitleV2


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
