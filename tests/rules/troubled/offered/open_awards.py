"""Only what the judge would still accept awaits a decision, and the drafts have exactly that."""

from itertools import combinations

from tests.rules.troubled.offered.judges import would_accept
from tests.rules.troubled.papers import read_decision
from tests.rules.troubled.record import TITLES
from tests.rules.troubled.statements import OfferedFact as Fact
from tests.rules.troubled.statements import (
    by_unit,
    find,
    find_all,
    number_in,
    tables,
    units_in,
)

_AWAITS = "chờ quyết định"


def acceptable_awards(year):
    """Return the undecided awards that were proposed or put to the council, and that the judge would accept."""
    history = year.history
    undecided = {*history.proposals(), *history.council_votes()} - history.outcomes().keys()
    return [award for award in sorted(undecided) if _would_accept(year, award)]


def awaited_on_pages(year, acceptable):
    rows = tables(year.outlets.page("$year/khen-thuong"), "Cụm đề nghị")
    lines = [
        f"{row['Đơn vị']} {row['Hình thức']}"
        for row in next(rows, ())
        if _AWAITS in row["Quyết định"]
    ]
    yield Fact.AWAITED, "awards", _awards_in(year, lines), acceptable
    page = year.outlets.page("$year")
    lines = [
        f"{name} {find_all(_AWAITS + '([^;]*)', find_all(f'^{name} (.*)', page))}"
        for name in TITLES.values()
    ]
    yield Fact.AWAITED, "year", _awards_in(year, lines), acceptable


def awaited_in_api(year, acceptable):
    answer = year.outlets.api("$api/awards")
    # Releases up to 0.10.0 have neither ``approved`` nor ``progress``.
    rows = [*answer["rows"], *answer.get("approved", ())]
    states = {(row["unit"], row["award"]): row.get("progress", row)["state"] for row in rows}
    shown = sorted(award for award in states if states[award] in {"proposed", "approved"})
    yield Fact.AWAITED, "awards", shown, acceptable


def awaited_in_tasks(year, acceptable):
    """Check that the authority is not told to confer an award again that it has ended."""
    for action in year.offers.required:
        if action.word == "award-decided":
            award = (action.fields["unit"], action.fields["award"])
            yield Fact.AWAITED, "decision", (award, award in acceptable), (award, True)


def awaited_in_notice(year, acceptable, papers):
    if notice := papers.get("thong-bao/ca-nam"):
        lines = find_all(r"^Các đề nghị chưa có quyết định:\n((?:- .*\n)+)", notice).splitlines()
        # A suspension only postpones the decision.
        suspended = year.history.suspended_units()
        shown = [award for award in _awards_in(year, lines) if award[0] not in suspended]
        expected = [award for award in acceptable if award[0] not in suspended]
        yield Fact.AWAITED, "undecided", shown, expected


def decisions(year, acceptable, papers):
    drafts = {}
    printed = set()
    for name, paper in papers.items():
        if not name.startswith("quyet-dinh/"):
            continue
        title = name.removeprefix("quyet-dinh/").partition("-lan-")[0]
        rows = read_decision(paper)
        rewards = by_unit(year.record, rows, number_in)
        if "Tổng cộng" in rows:
            totals = {number_in(rows["Tổng cộng"]), number_in(find(r"tổng cộng (.*)", paper))}
            yield Fact.AMOUNT, "total", totals, {sum(rewards.values())}
        number = find(r"^Số: (.*)", paper)
        if number[0].isdigit():
            printed.add((title, number))
            yield Fact.AMOUNT, "decided", rewards, _rewards_under(year, title, number)
        else:
            drafts |= {(unit, title): paper for unit in rewards}
            salary = number_in(find(r"^Điều 2.*theo mức lương cơ sở (.*)", paper))
            days = [day for day, amount in year.record.salaries.items() if amount == salary]
            expected = {year.record.reward(title, day) for day in days}
            yield Fact.AMOUNT, "drafted", set(rewards.values()), expected
    in_force = {(title, data["decision"]) for (_, title), data in year.history.awards().items()}
    yield Fact.DRAFT, "decided", printed, in_force
    yield Fact.DRAFT, "undecided", sorted(drafts), acceptable
    if sorted(drafts) == acceptable:
        yield from _warnings(year, drafts)


def _warnings(year, drafts):
    """Check that a draft warns if, and only if, the judge would refuse its awards together."""
    for title, paper in {title: paper for (_, title), paper in drafts.items()}.items():
        awards = [award for award in drafts if award[1] == title]
        yield (
            Fact.DRAFT,
            "exceeds the quota",
            "vượt số lượng" in paper,
            not _would_accept(year, *awards),
        )
        pairs = [(one, other) for one, other in combinations(drafts, 2) if one[0] == other[0]]
        excluded = sorted(one[0] for one, other in pairs if not _would_accept(year, one, other))
        warned = units_in(year.record, find_all(r"^(.*) cũng có tên trong dự thảo", paper))
        yield Fact.DRAFT, "titles exclude each other", warned, excluded


def _rewards_under(year, title, number):
    return {
        unit: data["reward"]
        for (unit, code), (_, data) in year.history.outcomes().items()
        if data and (code, data["decision"]) == (title, number)
    }


def _would_accept(year, *awards):
    return would_accept(year, awards, voted=year.history.council_votes())


def _awards_in(year, lines):
    return sorted(
        (unit, title)
        for line in lines
        for title, name in TITLES.items()
        if name in line
        for unit in units_in(year.record, line)
    )
