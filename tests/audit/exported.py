"""The comparison of plain sums over an export's ``current`` tables with the site's totals."""

import csv
from collections import Counter
from datetime import date, datetime
from decimal import Decimal

from thidua.clock import local_day

TABLES = ("ranking", "reports", "votes", "signatures", "awards", "officers")


def read_table(folder, name):
    with (folder / "current" / f"{name}.csv").open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def sums(rows, column, *by):
    """Add up a column by some others, as a pivot table does. Sums of zero are left out."""
    totals = Counter()
    for row in rows:
        totals[tuple(row[name] for name in by)] += Decimal(row[column] or 0)
    return _without_zeros(totals)


def compare_sums(folder, api):
    """Yield the name of each sum, its value in the export, and the site's. *api* returns the data of an address."""
    tables = {name: read_table(folder, name) for name in TABLES}
    comparisons = (_ranking, _reports, _votes, _signatures, _awards, _officers)
    for cycle in (one["cycle"] for one in api("/v1/cycles") if one["opened"]):
        for name, compare in zip(TABLES, comparisons, strict=True):
            rows = [
                row
                for row in tables[name]
                if f"{row['authority']}/{row['cluster']}/{row['year']}" == cycle
            ]
            for what, exported, shown in compare(rows, api, f"/v1/cycles/{cycle}"):
                yield f"{cycle} {name}: {what}", exported, _without_zeros(shown)


def _awards(rows, api, year):
    commended = [one for one in api(f"{year}/commendations") if one["state"] == "decided"]
    shown = Counter()
    for one in (*(row for row in api(f"{year}/awards")["rows"] if row["paid"]), *commended):
        shown[one["unit"], one["award"]] += Decimal(one["reward"] or 0)
    yield "reward", sums(rows, "reward", "unit", "code"), shown


def _officers(rows, api, year):
    officers = api(f"{year}/officers")
    held = filter(None, (officers["chair"], *officers["deputies"]))
    shown = Counter((one["unit"], one["office"]) for one in held)
    yield "seats", dict(Counter((row["unit"], row["office"]) for row in rows)), shown


def _ranking(rows, api, year):
    lines = (api(f"{year}/ranking") or {"rows": []})["rows"]
    for column in ("rank", "self_score", "base", "bonus", "minus", "total"):
        shown = {(line["unit"],): Decimal(line[column]) for line in lines}
        yield column, sums(rows, column, "unit"), shown


def _reports(rows, api, year):
    submitted, days, missed = Counter(), Counter(), Counter()
    for line in api(f"{year}/board")["rows"]:
        unit = line["unit"]
        for report in api(f"{year}/units/{unit}/reports"):
            submitted[unit, report["kind"]] += 1
        for cell in (*line["cells"], *line["periods"]):
            if cell["step"].endswith("report") and cell["state"] == "late":
                day = local_day(datetime.fromisoformat(cell["rx"]))
                days[unit,] += (day - date.fromisoformat(cell["until"])).days
            if cell["step"].endswith("report") and cell["state"] == "missed":
                missed[unit,] += 1
    yield "submitted", sums(rows, "submitted", "unit", "kind"), submitted
    yield "days late", sums(rows, "days_late", "unit"), days
    yield "missed", Counter((row["unit"],) for row in rows if row["state"] == "missed"), missed


def _votes(rows, api, year):
    decided = [one for one in api(f"{year}/ballots") if one["state"] == "decided"]
    marks = {
        (ballot["ballot"], nominee, mark): count
        for ballot in decided
        for nominee, answers in ballot["marks"].items()
        for mark, count in answers.items()
    }
    yield "marks", sums(rows, "count", "ballot", "unit", "mark"), marks
    won = {(one["ballot"], unit): yes for one in decided for unit, yes in one["votes"].items()}
    yield "yes", sums([row for row in rows if row["mark"] == "yes"], "count", "ballot", "unit"), won
    # An anonymous row would hide a named vote that the export lacks or counts twice.
    named = {one["ballot"] for one in decided if one["mode"] == "roll-call" and not one["recorded"]}
    odd = [
        row
        for row in rows
        if int(row["count"]) < 1 or (row["ballot"] in named and not row["voter"])
    ]
    yield "marks without their voter", sums(odd, "count", "ballot", "unit", "mark"), {}


def _signatures(rows, api, year):
    answers = (api(f"{year}/pledge") or {"signatures": []})["signatures"]
    shown = {(one["unit"],): int(one["answer"] == "signed") for one in answers}
    yield "signed", sums(rows, "signed", "unit"), shown


def _without_zeros(totals):
    return {key: value for key, value in totals.items() if value}
