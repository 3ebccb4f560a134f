"""
Enter a past year's totals and awards from the cluster's papers, with the authority's key.

    python examples/past_results.py FOLDER

FOLDER holds the authority's thidua.toml. Replace the constants with the values of your papers. The units must have
been members in that year. See docs/integrate/authority.md.
"""

import json
import sys
from collections.abc import Iterator
from typing import Any

import thidua
from thidua import events

AUTHORITY, CLUSTER, YEAR, CHAIR = "BNV", "CUM1", 2025, "BB"
MINUTES, DAY = "Biên bản hội nghị tổng kết năm 2025", "2025-12-15"
TOTALS = {"AA": "96", "BB": "98.5", "CC": "91", "DD": "94", "EE": "89.5"}
AWARDS = {"BB": "Cờ thi đua của Bộ", "AA": "Bằng khen của Bộ trưởng"}

SUBJECT = f"{AUTHORITY}/{CLUSTER}/{YEAR}"
FOR_THE_CHAIR = {"onbehalfof": CHAIR, "document": MINUTES, "stated": DAY}
HALF = {"num": 1, "den": 2, "op": "more-than"}
ELECTION = {
    "about": "chair",
    "form": "choose",
    "places": 1,
    "threshold": HALF,
    "base": "members",
    "repeat": "first",
}
# The log ranks only by a regulation and a rulebook, so the year gets the smallest ones.
REGULATION = {
    "year": YEAR,
    "basis": MINUTES,
    "deadlines": {},
    "titles": [
        {"code": "co", "name_vi": "Cờ thi đua", "name_en": "Flag", "kind": "title", "multiple": "0"}
    ],
    "agreed_scores": True,
    "acting": "elected",
    "suspended": "not-considered",
    "reward_step": 1,
    "working_days": dict.fromkeys(
        ("return_within", "complete_within", "appraise_within", "decide_within", "notify_within"), 0
    ),
    "council": {"members": 1, "quorum": HALF, "threshold": HALF},
}
RULEBOOK = {
    "version": 1,
    "adopted_on": DAY,
    "basis": MINUTES,
    "scoring": {
        "total": "100",
        "step": "0.01",
        "criteria": [{"code": "I", "group": "I", "name_vi": "Tổng điểm", "maximum": "100"}],
    },
    "ties": [{"by": "conference"}],
    "voting": {
        "quorum": HALF,
        "self_vote": True,
        "written_opinions": False,
        "suspended_vote": True,
        "questions": [ELECTION],
    },
    "requirements": dict.fromkeys(("registration", "pledge", "ranking", "not_suspended"), False),
}


def step(kind: Any, data: dict[str, Any], subject: str = SUBJECT, **keywords: str) -> Any:
    """Return an event with its subject and keywords. Its ID makes the program safe to run again."""
    event_id = f"past:{CLUSTER}/{YEAR}:{kind.word()}:{data.get('unit', '')}"
    return kind.model_validate_json(json.dumps(data)), subject, {"event_id": event_id, **keywords}


def steps() -> Iterator[Any]:
    yield step(events.RegulationIssued, REGULATION, AUTHORITY)
    yield step(events.CycleOpened, {})
    chair = {"office": "chair", "unit": CHAIR, "elected_on": f"{YEAR}-01-01", "basis": MINUTES}
    yield step(events.OfficerCarriedOver, chair)
    yield step(events.RecordingGranted, {"recorder": AUTHORITY, "units": [CHAIR]})
    yield step(events.RulebookAdopted, RULEBOOK, **FOR_THE_CHAIR)
    for unit, total in TOTALS.items():
        scores = {"unit": unit, "scores": [{"criterion": "I", "points": total}]}
        yield step(events.ScoresAgreed, scores, **FOR_THE_CHAIR)
    yield step(events.ScoringClosed, {}, **FOR_THE_CHAIR)
    yield step(events.RankingApproved, {"ranking": 1}, **FOR_THE_CHAIR)
    # A closed year gives nobody a task.
    yield step(events.CycleClosed, {})
    for unit, title in AWARDS.items():
        award = {"unit": unit, "year": YEAR, "reference": "1", "title_vi": title, "basis": MINUTES}
        yield step(events.AwardImported, award, AUTHORITY)


def enter(client: thidua.Client) -> None:
    """Send the year's events, unless one of them would be refused."""
    rehearsal = client.rehearse(steps())
    if not rehearsal:
        reasons = [trial.reason for trial in rehearsal.trials if not trial]
        sys.exit("\n".join([*reasons, *rehearsal.obstacles]))
    for event, subject, keywords in steps():
        result = client.publish(event, subject, **keywords)
        if not isinstance(result, thidua.Recorded):
            sys.exit(result.reason)


if __name__ == "__main__":
    if len(sys.argv) != 2:  # noqa: PLR2004 - the program and the folder
        sys.exit(__doc__)
    enter(thidua.connect(sys.argv[1]))
