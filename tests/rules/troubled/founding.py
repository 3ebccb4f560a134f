"""The registry, the previous year and the opening of the troubled one."""

from datetime import date, timedelta

from tests.rules.troubled import papers
from tests.rules.troubled.record import CYCLE, MULTIPLES, NAMES, TITLES, YEAR

_SINCE = date(2015, 1, 5)
_HALF = {"num": 1, "den": 2}


def found_cluster(year, **organisation):
    """Register the units, of which all but one are members, and draw the officers."""
    record = year.record
    members = year.rng.sample(sorted(NAMES), len(NAMES) - 1)
    record.chair = members[0]
    record.deputies = members[1:2]
    if year.meets("several deputies"):
        record.deputies = members[1 : year.rng.randint(3, 4)]
    organisation |= {"deputies": len(record.deputies)}
    if record.first_day.month != 1:
        organisation |= {"first_month": record.first_day.month, "year_vi": "học"}
    cluster = {"cluster": "K1", "basis": "QĐ 1"}
    year.enter("SYT", "cluster-formed", name_vi="Cụm các trường y", valid_from=_SINCE, **cluster)
    year.enter("SYT", "cluster-organised", year=YEAR - 1, organisation=organisation, **cluster)
    for unit, name in NAMES.items():
        details = {"kind": "other", "province": "HV", "valid_from": _SINCE, "basis": "QĐ 2"}
        year.enter("SYT", "unit-registered", unit=unit, **unit_names(name), **details)
        kid = f"{unit}/1"
        key = {"alg": "EdDSA", "spki": f"$spki {kid}", "proof": f"$proof {kid}"}
        year.enter("SYT", "key-registered", kid=kid, owner=f"/units/{unit}", **key)
    for unit in members:
        year.enter("SYT", "membership-started", unit=unit, valid_from=_SINCE, **cluster)
        record.joined[unit] = _SINCE
    # The salary rises shortly before the decisions, or between their date and their entry.
    record.salaries = {_SINCE: 1_800_000, date(2024, 7, 1): 2_340_000}
    record.salaries[record.day(year.rng.choice((332, 340)))] = 2_530_000
    for since, amount in record.salaries.items():
        year.enter("SYT", "base-salary-set", amount=amount, valid_from=since, basis="NĐ 3")


def unit_names(name):
    return {"name_vi": f"Trường Y {name}", "short_vi": f"Trường {name}"}


def sign_earlier_pledge(year):
    """Play as much of the previous year as a pledge of three years needs."""
    if not year.meets("continued pledge"):
        return
    cycle = f"SYT/K1/{YEAR - 1}"
    _issue_regulation(year, YEAR - 1, {})
    year.enter("SYT", "cycle-opened", {"cycle": cycle})
    _appoint_chair(year, cycle)
    if not year.meets("summed target"):
        _sign_pledge(year, cycle, until=YEAR + 1)
        return
    record = year.record
    _sign_pledge(year, cycle, "sum", until=YEAR + 1)
    record.carried_over = 9
    result = {"target": "de-tai", "value": record.carried_over, "as_of": record.today}
    for unit in record.members():
        year.enter(unit, "target-result-reported", {"cycle": cycle}, **result)


def open_year(year):
    record = year.record
    year.go_to(5)
    record.report_deadlines[date.min] = record.day(245)
    deadline = {"date": record.report_deadline(), "kind": "at-latest"}
    _issue_regulation(year, YEAR, {"yearly_report": deadline})
    year.enter("SYT", "cycle-opened")
    offices = {record.chair: "chair"} | dict.fromkeys(record.deputies, "deputy")
    _appoint_chair(year, CYCLE)
    _adopt_rulebook(year)
    _elect_deputies(year)
    year.go_to(12)
    year.advance_clock()
    year.check(papers.draft_recognition)
    day = year.recent_day()
    record.acts["recognition"] = day
    if len(record.deputies) > 2 and year.meets("refused deputy"):
        record.refused[year.rng.choice(record.deputies)] = day
    for unit, office in offices.items():
        answer = {"office": office, "unit": unit, "decided_on": day}
        if unit in record.refused:
            year.enter("SYT", "recognition-refused", reason="Sắp tổ chức lại", **answer)
        else:
            year.enter("SYT", "officer-recognised", decision="6/QĐ-SYT", **answer)
    year.go_to(18)
    year.enter(year.leader, "movement-launched", theme="Dạy tốt", contents=["Đổi mới bài giảng"])
    record.acts["launch"] = record.today
    year.enter("SYT", "recording-granted", recorder="SYT", units=record.members(), basis="QĐ 7")
    if not record.signed:
        _sign_pledge(year, CYCLE)


def _appoint_chair(year, cycle):
    election = {"unit": year.record.chair, "elected_on": year.record.today, "basis": "BB 5"}
    year.enter("SYT", "officer-carried-over", {"cycle": cycle}, office="chair", **election)


def _elect_deputies(year):
    """Elect the deputies by roll call, each with one vote fewer than the one before."""
    record = year.record
    question = {"about": "deputy", "nominees": record.deputies, "for_year": YEAR}
    closes = year.now + timedelta(hours=1)
    year.enter(
        record.chair, "ballot-opened", ballot="pho", mode="roll-call", closes=closes, **question
    )
    for number, unit in enumerate(record.members(), 1):
        marks = dict.fromkeys(record.deputies, "no") | dict.fromkeys(
            record.deputies[:number], "yes"
        )
        year.enter(unit, "vote-cast", ballot="pho", marks=marks)


def _issue_regulation(year, number, deadlines):
    flag, certificate = (
        {"code": code, "name_vi": name, "name_en": code, "multiple": MULTIPLES[code]}
        for code, name in TITLES.items()
    )
    if year.meets("another body's award"):
        year.record.factors["bang-khen"] = 2
        certificate |= {"factor": 2, "authority_vi": "Chủ tịch Ủy ban nhân dân tỉnh Hải Vân"}
    steps = ("return", "complete", "appraise", "decide", "notify")
    year.enter(
        "SYT",
        "regulation-issued",
        year=number,
        basis=f"QĐ {number}/QĐ-SYT",
        deadlines=deadlines,
        titles=[flag | {"kind": "title", "quota": 3}, certificate | {"kind": "commendation"}],
        working_days={f"{step}_within": 20 for step in steps},
        council={"members": 15, "quorum": _HALF, "threshold": _HALF},
        acting="elected",
        suspended="considered",
        reward_step=1000,
        late="record",
        agreed_scores=True,
    )


def _adopt_rulebook(year):
    rule = {"threshold": _HALF, "base": "members"}
    criterion = {"code": "1", "group": "1", "name_vi": "Nhiệm vụ", "maximum": 100}
    year.enter(
        year.leader,
        "rulebook-adopted",
        version=1,
        adopted_on=year.record.today,
        basis="Quy chế 8/QC-K1",
        scoring={"total": 100, "step": 1, "bonus_cap": 5, "criteria": [criterion]},
        ties=[{"by": "conference"}],
        voting={
            "quorum": _HALF,
            "self_vote": True,
            "written_opinions": True,
            "suspended_vote": True,
            "questions": [
                {"about": "co", "form": "choose", "places": year.record.places, **rule},
                {"about": "bang-khen", "form": "agree", **rule},
                {"about": "chair", "form": "agree", "places": 1, **rule},
                {"about": "deputy", "form": "agree", "places": len(year.record.deputies), **rule},
            ],
        },
        requirements={"registration": False, "pledge": False},
    )


def _sign_pledge(year, cycle, years="each", **term):
    record = year.record
    target = {"target": "de-tai", "name_vi": "Đề tài", "measure": "bài", "sense": "at-least"}
    year.enter(
        record.chair,
        "pledge-drafted",
        {"cycle": cycle},
        version=1,
        theme="Học đi đôi với hành",
        text="Dạy đủ giờ.",
        targets=[target | {"value": record.target, "years": years}],
        **term,
    )
    for unit in record.members():
        year.enter(unit, "pledge-signed", {"cycle": cycle}, version=1, signer_role="Giám đốc")
        record.signed[unit] = record.today
    year.enter(record.chair, "pledge-sent", {"cycle": cycle}, version=1)
    record.acts["pledge"] = record.today
