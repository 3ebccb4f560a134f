"""
The default rules that the set-up pages suggest for a new cluster: names from a template, plus suggested figures.

The figures in ``default_rules.json`` are not law. Each has a cell on the Rules tab, which the review marks as assumed.
"""

import json
import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

from thidua.deciding.registry import regulation_in_force
from thidua_server.law import in_force as law
lazy from services.portal.core.ledger.ledger import Ledger

_SUGGESTIONS: Final = (Path(__file__).parent / "default_rules.json").read_text(encoding="utf-8")
_LOCAL_AUTHORITY: Final = re.compile(r"\b(ubnd|ban nhân dân|tỉnh|thành phố)\b")


def likely_template(cluster_name: str, authority_name: str, member_names: Sequence[str]) -> str:
    """Return the template that the names of a cluster, its authority and its members suggest."""
    if member_names and all(name.lower().startswith("trường ") for name in member_names):
        return "truong-hoc"
    name = cluster_name.lower()
    found = (
        code
        for code, hints in json.loads(_SUGGESTIONS)["names"].items()
        if any(hint in name for hint in hints)
    )
    template = next(found, law.USUAL)
    if template not in {law.USUAL, "khoi-so"}:
        return template
    # Only a ministry confers the usual template's titles.
    authority = authority_name.lower()
    if authority.startswith("sở "):
        return "khoi-thuoc-so"
    if _LOCAL_AUTHORITY.search(authority):
        return "khoi-so"
    return template


def default_regulation(template: str) -> dict[str, Any]:
    """Return default data for an authority's first regulation, without its year, legal basis, deadlines' dates and rewards."""
    return {**json.loads(_SUGGESTIONS)["regulation"], **law.starting_point("regulation", template)}


def default_questions(ledger: Ledger, cycle: str) -> dict[str, dict[str, Any]]:
    """Return the questions that a year's titles and organisation call for, by title or office."""
    frame = ledger.frame(cycle)
    registry = ledger.registry(frame.authority)
    regulation = regulation_in_force(registry, frame)
    organisation = registry.organised(frame.cluster, frame.year)
    titles = regulation.titles if regulation else ()
    places = {
        title.code: title.quota or None
        for title in titles
        if not title.state_level and title.code not in organisation.by_consent
    }
    if organisation.leadership == "vote":
        places |= {"chair": 1, "deputy": organisation.deputies}
    return {
        about: {
            "about": about,
            **json.loads(_SUGGESTIONS)["question"],
            **({"form": "choose", "places": count} if count else {"form": "agree"}),
        }
        for about, count in places.items()
    }


def default_rulebook(ledger: Ledger, cycle: str) -> dict[str, Any]:
    """
    Return default data for a cluster's first rulebook, without its version, date, legal basis and scoring criteria.

    These defaults allow a show of hands for every vote, and make every ranked unit eligible.
    """
    frame = ledger.frame(cycle)
    regulation = regulation_in_force(ledger.registry(frame.authority), frame)
    titles = regulation.titles if regulation else ()
    questions = default_questions(ledger, cycle)
    data = law.starting_point("rulebook", law.template_with([title.code for title in titles]))
    del data["scoring"]["criteria"]
    return {
        **data,
        "voting": {**json.loads(_SUGGESTIONS)["voting"], "questions": [*questions.values()]},
        "by_hands": [*questions],
        # An office that starts with its score sheet has not entered who registered and who signed the pledge.
        "requirements": {**data["requirements"], "registration": False, "pledge": False},
    }
