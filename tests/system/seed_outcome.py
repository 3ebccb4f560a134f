"""The outcome that the seed year must have."""

from typing import Any

from services.tools.demo.format import read_scenario
from tests.support.paths import SEED


def ends_as_the_worked_example_says(outcome: dict[str, Any]) -> None:
    assert (outcome["chair"], outcome["deputy"], outcome["signatures"]) == ("LCA", "HGI", 7)
    ranking = [(row["unit"], row["total"], row["rank"]) for row in outcome["ranking"]]
    assert ranking == [
        ("LCA", "98.5", 1),
        ("LCH", "98.5", 2),
        ("LSN", "97.0", 3),
        ("SLA", "96.0", 4),
        ("HGI", "96.0", 5),
        ("DBN", "95.0", 6),
        ("CBG", "93.5", 7),
    ]
    votes = [
        (
            one["subject"],
            one["mode"],
            one["issued"],
            one["returned"],
            one["valid"],
            one["votes"],
            one["threshold"],
        )
        for one in outcome["ballots"]
    ]
    assert votes == [
        ("co-bo", "paper", 7, 7, 7, {"LCA": 7, "LCH": 7, "LSN": 6, "SLA": 1}, 5),
        ("bang-khen-bo", "paper", 7, 7, 7, {"SLA": 7, "HGI": 7, "DBN": 7, "CBG": 6}, 4),
        ("chair", "roll-call", 7, 7, 7, {"LCA": 7}, 4),
        ("deputy", "roll-call", 7, 7, 7, {"HGI": 7}, 4),
    ]
    assert next(one["passed"] for one in outcome["ballots"]) == ["LCA", "LCH", "LSN"]
    assert {(one["unit"], one["award"]) for one in outcome["awards"]} == {
        *((unit, "co-bo") for unit in ("LCA", "LCH", "LSN")),
        *((unit, "bang-khen-bo") for unit in ("SLA", "HGI", "DBN", "CBG")),
    }
    assert {one["state"] for one in outcome["awards"]} == {"decided"}
    assert outcome["reward_total"] == 47_680_000
    assert outcome["recorded"] + outcome["refused"] == outcome["entries"]
    assert outcome["refused"] == sum(line.expect is not None for line in read_scenario(SEED).lines)
