"""
Sending the judge what a user makes of a form, a slip or a draft.

Where that fails, the right event is entered instead, so that the rest of the year is still checked.
"""

from tests.rules.troubled.forms import check_rows, rows_by_unit
from tests.rules.troubled.papers import dated_decision, read_decision, read_slip
from tests.rules.troubled.statements import Fact, by_unit, number_in


def send_results(year, results):
    today = year.record.today
    cells = {unit: {"Kết quả": value, "Tính đến ngày": today} for unit, value in results.items()}
    for unit in _send_forms(year, Fact.PLEDGE, "ket-qua", cells):
        year.enter(
            unit, "target-result-reported", target="de-tai", value=results[unit], as_of=today
        )


def send_score_sheets(year, points):
    cells = {unit: {"Điểm tự chấm": value} for unit, value in points.items()}
    for unit in _send_forms(year, Fact.MEMBERS, "tu-cham", cells):
        marks = [{"criterion": "1", "points": points[unit]}]
        year.enter(unit, "score-sheet-submitted", rulebook=1, marks=marks)


def _send_forms(year, fact, kind, cells):
    """Fill the site's form for half of the units and the command's for the others. Return those that failed."""
    units = list(cells)
    answers = dict.fromkeys(units, "no row")
    for make, half in (
        (year.outlets.site_form, units[::2]),
        (year.outlets.command_form, units[1::2]),
    ):
        outlet = f"{make.__name__} {kind}"
        with year.reading(outlet):
            workbook = make(kind)
            year.compare_all(outlet, check_rows(year.record, workbook))
            rows = rows_by_unit(year.record, workbook)
            for unit in rows.keys() & half:
                for heading, value in cells[unit].items():
                    rows[unit][heading].value = value
            for event in year.outlets.events_in(workbook):
                unit = event["data"]["unit"]
                word = event["type"].split(".")[2]
                answers[unit] = year.send(unit, word, event["data"], event["subject"])
            for unit in half:
                year.compare(fact, f"{outlet}: sent to the judge", answers[unit], "recorded")
    return [unit for unit in units if answers[unit] != "recorded"]


def send_count(year, counter):
    """Count slips on which every voter marked as many units as the slip allows, and return the right count."""
    record = year.record
    answer = None
    with year.reading("slip"):
        printed = _count(record, *read_slip(year.outlets, record))
        answer = year.send(counter, "count-recorded", printed)
        year.compare(Fact.VOTE, "slip: sent to the judge", answer, "recorded")
    right = _count(record, record.nominees, record.places)
    if answer != "recorded":
        year.enter(counter, "count-recorded", **right)
    return right


def _count(record, nominees, places):
    voters = len(record.attending())
    marked = sorted(nominees, key=record.ranked.index)[:places]
    marks = {unit: {"yes": 0} for unit in nominees} | {unit: {"yes": voters} for unit in marked}
    slips = dict.fromkeys(("issued", "returned", "valid"), voters)
    return {"ballot": "co", "count": 1, "counters": ["a"], "marks": marks, **slips}


def draft_decision(year, title, day):
    """Draft a decision with *day* typed as its date, and return its rewards by unit."""
    with year.reading("draft_decision"):
        paper = year.outlets.word_file(f"quyet-dinh/{title}", day)
        year.compare_all("draft_decision", dated_decision(year.record, paper, title, day))
        return by_unit(year.record, read_decision(paper), number_in)
    return {}


def send_decision(year, decision, rewards):
    record = year.record
    title = decision["award"]
    day = decision["decided_on"]
    answers = {}
    for unit, reward in rewards.items():
        answers[unit] = year.send(
            "SYT", "award-decided", decision | {"unit": unit, "reward": reward}
        )
        year.compare(Fact.AWARD, "draft_decision: sent to the judge", answers[unit], "recorded")
    for unit in record.awardable(title):
        record.awarded[unit] = record.reward(title, day)
        if answers.get(unit) != "recorded":
            year.enter("SYT", "award-decided", unit=unit, reward=record.awarded[unit], **decision)
