"""The body that confers a title. A judge decides with this, so another answer needs a new judge version."""

from typing import Final

from thidua.deciding.same_name import is_same_name
from thidua_server.rules.body_names import (
    ANY_HEAD,
    DOTS,
    issuing_body,
    signer_title_for_organisation,
)
lazy from thidua.contracts.rulebook import TitleV2

THE_AUTHORITY: Final = "Cơ quan chủ trì"
THE_CLUSTER: Final = ("Cụm thi đua", "Khối thi đua")
"""The names by which a title's issuer is the authority or the cluster itself, whatever they are called."""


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
