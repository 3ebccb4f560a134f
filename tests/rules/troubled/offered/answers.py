"""What a user fills in for an offer. Nothing here says which step comes next."""

import json
from datetime import timedelta

from tests.rules.troubled.offered import terms
from tests.rules.troubled.record import FIRST_TARGET, TITLES
from thidua.deciding.offers import HASH, TEXT


def prefilled(year, action):
    """Return an offer's fields, with a text or a file for each placeholder."""
    number = len(year.log.raw)
    text = json.dumps(action.fields, ensure_ascii=False)
    text = text.replace(TEXT, f"Nội dung {number}").replace(HASH, f"$file {number}")
    fields = json.loads(text, parse_float=str)
    if "decision" in action.offer.asked:
        # The awards of one day share a decision.
        fields["decision"] = f"{year.now:%y%j}/QĐ-SYT"
    return fields


def fill_in(year, action):
    """Return an offer's fields as a user might send them. The judge may refuse them."""
    fields = prefilled(year, action)
    typed = {"unit": year.rng.choice(year.record.members())}
    typed["nominee"] = typed["unit"]
    if answer := _ANSWERS.get(action.word):
        typed |= answer(year, fields)
    return fields | {name: typed[name] for name in typed.keys() & action.offer.asked}


def _some(year, items, least=1, most=None):
    items = sorted(items)
    most = min(most or len(items), len(items))
    return sorted(year.rng.sample(items, year.rng.randint(min(least, most), most)))


def _in_days(year, least, most):
    return year.record.today + timedelta(days=year.rng.randint(least, most))


def _points(year, criterion):
    return str(terms.MAXIMA.get(criterion, 10) - year.rng.randint(0, 18) / 2)


def _officer(year, fields):
    if fields["office"] == "chair":
        return {"unit": year.record.chair}
    return {"unit": year.rng.choice(year.record.deputies)}


def _rulebook(year, fields):
    if fields["version"] > 1:
        return {}
    return terms.draw_rulebook(year)


def _classes(_year, _fields):
    return {"classes": [{"name_vi": name, "least": least} for name, least in terms.CLASSES.items()]}


def _pledge(_year, fields):
    return {
        "targets": [
            target | {"value": FIRST_TARGET, "measure": "bài"} for target in fields["targets"]
        ]
    }


def _scores(year, fields):
    [name] = fields.keys() & {"marks", "scores"}
    computed = [one for one in fields[name] if one["criterion"] not in terms.MAXIMA]
    typed = [{"criterion": code, "points": _points(year, code)} for code in terms.MAXIMA]
    return {name: typed + computed}


def _score(year, fields):
    return {"points": _points(year, fields["criterion"])}


def _findings(year, _fields):
    findings = [
        {"criterion": code, "points": _points(year, code), "reason": "Theo sổ sách"}
        for code in _some(year, terms.MAXIMA, least=0)
    ]
    return {"findings": findings}


def _check_plan(year, _fields):
    starts = max(year.record.day(248), _in_days(year, 0, 2))
    return {"starts": starts, "ends": starts + timedelta(days=6)}


def _inspection(year, fields):
    plan = year.history.last("inspection-planned", inspection=fields["inspection"])
    found = {"shortcoming": "hc-1", "found": "Thiếu sổ", "recommended": "Lập sổ"}
    return {"shortcomings": [found | {"of": plan["inspected"][0], "until": _in_days(year, 5, 30)}]}


def _attendance(year, fields):
    invited = [*fields["present"], *fields["remote"], *fields["absent"]]
    absent = _some(year, invited, least=0, most=1)
    return {"present": sorted(set(invited) - set(absent)), "remote": [], "absent": absent}


def _ballot(year, fields):
    nominees = fields["nominees"]
    if fields["about"] in TITLES:
        nominees = year.rng.choice((nominees, year.record.members()))
    question = {"nominees": _some(year, nominees, least=3, most=4)}
    if year.rng.random() < 0.4:
        question |= {"mode": "paper", "closes": None}
    return question


def _slip(year, about, nominees, places):
    """Return one voter's marks."""
    questions = year.history.last("rulebook-adopted")["voting"]["questions"]
    [form] = (one["form"] for one in questions if one["about"] == about)
    if form == "choose":
        chosen = _some(year, nominees, least=places, most=places)
        return dict.fromkeys(nominees, "none") | dict.fromkeys(chosen, "yes")
    return {unit: year.rng.choice(("yes", "yes", "yes", "no")) for unit in sorted(nominees)}


def _vote(year, fields):
    about = year.history.last("ballot-opened", ballot=fields["ballot"])["about"]
    places = year.history.last("roll-frozen", ballot=fields["ballot"])["places"]
    return {"marks": _slip(year, about, fields["marks"], places)}


def _count(year, fields):
    # A second counter finds what the first one did.
    if first := year.history.last("count-recorded", ballot=fields["ballot"]):
        return {name: first[name] for name in ("returned", "valid", "marks")}
    slips = [_vote(year, fields)["marks"] for _ in range(fields["issued"])]
    marks = {
        unit: {mark: sum(slip[unit] == mark for slip in slips) for mark in ("yes", "no", "none")}
        for unit in fields["marks"]
    }
    return {"returned": len(slips), "valid": len(slips), "marks": marks}


def _appraisal(year, _fields):
    if year.rng.random() < 0.15:
        return {"result": "not-qualified", "reason": "Báo cáo sơ sài"}
    return {}


def _council(year, fields):
    """Vote on the offered units and on others with a dossier, whatever title they were proposed for."""
    results = {one["unit"]: one["result"] for one in year.history.all("dossier-appraised")}
    qualified = [unit for unit in results if results[unit] == "qualified"]
    units = sorted({*_some(year, fields["votes"]), *_some(year, qualified)})
    votes = {unit: year.rng.choice((3, 6, 11, 12, 13)) for unit in units}
    # Chance alone rarely gives a unit a lesser title than the proposed one.
    flags = sorted(unit for unit, title in year.history.proposals() if title == "co")
    for unit in [unit for unit in flags if unit in qualified][:1]:
        votes[unit] = 13
        if fields["title"] == "co":
            votes[unit] = year.rng.choice((3, 3, 13))
    return {"present": year.rng.randint(13, terms.COUNCIL), "votes": votes}


_ANSWERS = {
    "officer-carried-over": _officer,
    "rulebook-adopted": _rulebook,
    "classes-adopted": _classes,
    "participation-registered": lambda *_: {"aims": [{"title": title} for title in TITLES]},
    "pledge-drafted": _pledge,
    "target-revised": lambda year, _: {"value": year.rng.randint(40, 49)},
    "target-result-reported": lambda year, _: {"value": year.rng.randint(40, 60)},
    "report-submitted": lambda year, _: {"summary": year.rng.choice(("Đạt",) * 9 + (None,))},
    "period-reported": lambda *_: {"summary": "Đạt"},
    "inspection-recorded": _inspection,
    "score-sheet-submitted": _scores,
    "scores-agreed": _scores,
    "score-corrected": _score,
    "score-reviewed": _score,
    "cross-check-planned": _check_plan,
    "cross-check-recorded": _findings,
    "unit-classed": lambda year, _: {"unit_class": year.rng.choice(list(terms.CLASSES))},
    "quota-set": lambda year, _: {"quota": year.rng.randint(2, 4)},
    "attendance-recorded": _attendance,
    "ballot-opened": _ballot,
    "title-agreed": lambda year, fields: {"units": _some(year, fields["units"], most=3)},
    "vote-cast": _vote,
    "vote-corrected": _vote,
    "written-opinion-received": _vote,
    "count-recorded": _count,
    "dossier-appraised": _appraisal,
    "council-voted": _council,
}
