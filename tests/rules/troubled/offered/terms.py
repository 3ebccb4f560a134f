"""The regulation and the rulebook of an offered year, which the seed varies."""

from tests.rules.troubled.record import MULTIPLES, TITLES, YEAR

COUNCIL = 15
CLASSES = {"Loại A": 92, "Loại B": 86, "Loại C": 0}
"""The least total of each class."""
MAXIMA = {"1": 60, "2": 35}
"""The criteria that people score. The remaining five points are computed from the report's date."""
_HALF = {"num": 1, "den": 2}
_DEADLINES = {
    "registration": 40,
    "pledge_sent": 55,
    "half_year_report": 180,
    "yearly_report": 245,
    "cluster_report": 305,
    "dossier": 315,
}


def draw_organisation(year):
    period = {"code": "dot-1", "name_vi": "Đợt I", "last_month": 3, "days": 10}
    return year.rng.choice(({}, {}, {"periods": [period]}, {"by_consent": ["bang-khen"]}))


def draw_regulation(year):
    choice = year.rng.choice
    flag, certificate = (
        {"code": code, "name_vi": name, "name_en": code, "multiple": MULTIPLES[code]}
        for code, name in TITLES.items()
    )
    flag |= {"kind": "title", "quota": choice((1, 2, 2))}
    certificate |= {
        "kind": "commendation",
        "excludes": choice((["co"], ["co"], ["co"], [])),
        "council": choice((True, True, True, False)),
    }
    state_flag = {"code": "co-cp", "name_vi": "Cờ của Chính phủ", "name_en": "co-cp"}
    state_flag |= {"kind": "title", "multiple": 12, "state_level": True}
    steps = ("return", "complete", "appraise", "decide", "notify")
    return {
        "year": YEAR,
        "basis": f"QĐ {YEAR}/QĐ-SYT",
        "deadlines": {
            name: {"date": year.record.day(number), "kind": choice(("at-latest", "before"))}
            for name, number in _DEADLINES.items()
        },
        "titles": [flag, certificate, state_flag],
        "working_days": {f"{step}_within": choice((4, 6, 8)) for step in steps},
        "council": {"members": COUNCIL, "quorum": _HALF, "threshold": _HALF},
        "acting": "elected",
        "suspended": choice(("considered", "not-considered")),
        "reward_step": 1000,
        "late": choice(("record", "record", "refuse")),
        "agreed_scores": choice((True, False)),
    }


def draw_rulebook(year):
    choice = year.rng.choice
    criteria = [
        {"code": code, "group": code, "name_vi": f"Nhiệm vụ {code}", "maximum": maximum}
        for code, maximum in MAXIMA.items()
    ]
    ladder = {"report": "yearly", "steps": [{"days": 0, "points": 5}], "beyond": 2}
    criteria.append(
        {"code": "3", "group": "3", "name_vi": "Đúng hạn", "maximum": 5, "ladder": ladder}
    )
    rule = {
        "threshold": choice((_HALF, {"num": 1, "den": 3})),
        "base": choice(("members", "valid")),
    }
    questions = [
        {"about": "co", "form": choice(("choose", "agree")), "places": 2},
        {"about": "bang-khen", "form": "agree", "places": 3},
        {"about": "chair", "form": "agree", "places": 1},
        {"about": "deputy", "form": "agree", "places": len(year.record.deputies)},
    ]
    return {
        "scoring": {
            "total": 100,
            "step": "0.5",
            "bonus_cap": 5,
            "own_bonus_approval": True,
            "criteria": criteria,
        },
        "ties": [{"by": "conference"}],
        "voting": {
            "quorum": _HALF,
            "self_vote": True,
            "written_opinions": True,
            "suspended_vote": True,
            "questions": [question | rule for question in questions],
        },
        "requirements": {"registration": choice((True, False)), "pledge": choice((True, False))},
        "by_hands": ["chair", "deputy"],
    }
