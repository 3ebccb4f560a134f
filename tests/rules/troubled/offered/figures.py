"""Each total, class, count of votes and amount in papers and mail is that of the recorded event."""

import re
from decimal import Decimal

from tests.rules.troubled.offered.terms import CLASSES, MAXIMA
from tests.rules.troubled.record import TITLES
from tests.rules.troubled.statements import OfferedFact as Fact
from tests.rules.troubled.statements import find, mail_items, number_in, tables, units_in

_RANKING_COLUMNS = {
    "Hạng": "rank",
    "Tự chấm": "self_score",
    "Chấm chéo": "base",
    "Điểm thưởng": "bonus",
    "Điểm trừ": "minus",
    "Tổng điểm": "total",
    "Điểm": "total",
}
_MARK_COLUMNS = {"Tán thành": "yes", "Số phiếu": "yes", "Không tán thành": "no"}
_NUMERALS = ("không", "một", "hai", "ba", "bốn", "năm", "sáu", "bảy", "tám", "chín", "mười")
_DIGITS = {word: value for value, word in enumerate(_NUMERALS)}
_DIGITS |= {"mốt": 1, "tư": 4, "lăm": 5, "linh": 0, "lẻ": 0}
_POWERS = {"mươi": 10, "trăm": 100}
_GROUPS = {"nghìn": 10**3, "triệu": 10**6}
_TITLE_CODES = {name: code for code, name in TITLES.items()}


def paper_figures(year, papers):
    for name, paper in papers.items():
        kind, about = name.split("/")
        for amount, words in re.findall(r"([\d.]+) đồng \(([^()\d]+) đồng\)", paper):
            yield Fact.WORDS, kind, _read_words(words), number_in(amount)
        for check in CHECKS.get(kind, ()):
            for fact, shown, expected in check(year, paper, about):
                yield fact, kind, shown, expected


def _latest_ranking(year, paper, about):
    return _ranking(year, paper, about, year.history.last("ranking-consolidated"))


def _approved_ranking(year, paper, about):
    """Check a paper that keeps the last approved ranking. Minutes keep that of their conference."""
    approval = year.history.last("ranking-approved", conference=about)
    approval = approval or year.history.last("scores-accepted", conference=about)
    approval = approval or year.history.last("ranking-approved")
    if approval is None:
        return _latest_ranking(year, paper, about)
    ranking = year.history.last("ranking-consolidated", version=approval["ranking"])
    return _ranking(year, paper, about, ranking)


def _ranking(year, paper, about, ranking):
    if ranking is None:
        return
    recorded = {row["unit"]: row for row in ranking["rows"]}
    for unit, row in _rows(year, next(tables(paper, "Hạng"), ())):
        for heading, field in _RANKING_COLUMNS.items():
            if row.get(heading, "–") != "–":
                yield Fact.TOTAL, _decimal(row[heading]), Decimal(recorded[unit][field])
        if "Xếp loại" in row:
            yield Fact.CLASS, row["Xếp loại"], _class_of(year, recorded[unit], about)


def _class_of(year, row, conference):
    history = year.history.before("conference-closed", conference=conference)
    if decision := history.last("unit-classed", unit=row["unit"]):
        return decision["unit_class"]
    return next(name for name, least in CLASSES.items() if Decimal(row["total"]) >= least)


def _score_sheet(year, paper, unit):
    sheet = year.history.last("score-sheet-submitted", unit=unit)
    if sheet is None:
        return
    *rows, total = next(tables(paper, "Tự chấm"))
    shown = {row["Mục"]: row["Tự chấm"] for row in rows}
    for mark in sheet["marks"]:
        if mark["criterion"] in MAXIMA:
            yield Fact.TOTAL, _decimal(shown[mark["criterion"]]), Decimal(mark["points"])
    # The other rows are computed points and claimed bonuses. A heading has no mark of its own.
    marks = [_decimal(row["Tự chấm"]) for row in rows if row["Mục"]]
    yield Fact.TOTAL, _decimal(total["Tự chấm"]), sum(marks)


def _minutes(year, paper, conference):
    ballots = {one["ballot"] for one in year.history.all("ballot-opened", conference=conference)}
    bases = {one["ballot"]: one["base"] for one in year.history.all("outcome-decided")}
    recorded = []
    for tally in year.history.all("tally-published"):
        if tally["ballot"] in ballots:
            # A ballot that became void after its count has no outcome.
            base = bases.get(tally["ballot"], tally["valid"])
            counts = ((unit, f"{marks['yes']}/{base}") for unit, marks in tally["marks"].items())
            recorded.append(sorted(counts))
    shown = [
        sorted((unit, list(row.values())[2]) for unit, row in _rows(year, table))
        for table in tables(paper, "Tỷ lệ")
    ]
    yield Fact.VOTES, sorted(shown), sorted(recorded)


def _counting_record(year, paper, ballot):
    if tally := year.history.last("tally-published", ballot=ballot):
        for unit, row in _rows(year, next(tables(paper, "Kết quả"))):
            for heading in sorted(row.keys() & _MARK_COLUMNS.keys()):
                yield Fact.VOTES, int(row[heading]), tally["marks"][unit][_MARK_COLUMNS[heading]]
        for unit, count in _counts_in(year, paper):
            yield Fact.VOTES, count, tally["marks"][unit]["yes"]


def _submission(year, paper, _):
    for unit, row in _rows(year, next(tables(paper, "Số phiếu"), ())):
        title = _TITLE_CODES[row["Danh hiệu, hình thức"]]
        proposal = year.history.last("proposal-recorded", unit=unit, title=title)
        votes = proposal["votes"]
        if year.history.all("title-agreed", ballot=proposal["ballot"]):
            # Nobody voted: the event has the number of those present.
            votes = None
        yield Fact.VOTES, number_in(row["Số phiếu"]), votes


def _achievements(year, paper, unit):
    for name, count in re.findall(r"đề nghị tặng (.*) với (\d+)/\d+ phiếu", paper):
        proposal = year.history.last("proposal-recorded", unit=unit, title=_TITLE_CODES[name])
        yield Fact.VOTES, int(count), proposal["votes"]


def _commendation(year, paper, name):
    if decision := year.history.last("commendation-decided", commendation=name):
        yield Fact.AMOUNT, number_in(find(r"^Điều 2\.(.*)", paper)), decision["reward"]


def mail_figures(year, mails):
    """Compare each mailed figure with the recorded ones. A mail may be about an event that was corrected since."""
    played = year.history.played
    for item, link in sorted({pair for _, body in mails for pair in mail_items(body)}):
        if "/bo-phieu/" in link:
            ballot = link.rpartition("/")[2]
            for outcome in year.history.all("outcome-decided", ballot=ballot):
                for unit, count in _counts_in(year, item):
                    yield Fact.VOTES, "outcome", count, outcome["votes"][unit]
                for needed in re.findall(r"\((\d+/\d+) phiếu\)", item):
                    yield Fact.VOTES, "threshold", needed, f"{outcome['needed']}/{outcome['base']}"
        for fact, pattern, word, field in _MAILED:
            for name, value in re.findall(pattern, item):
                [unit] = units_in(year.record, name)
                recorded = {str(one[field]) for one in played[word] if one["unit"] == unit}
                yield fact, word, {value.replace(".", "")} - recorded, set()


def _rows(year, table):
    return [(unit, row) for row in table for unit in units_in(year.record, row["Đơn vị"])]


def _counts_in(year, text):
    for name, count in re.findall(r"(\w+ \w+) \((\d+) phiếu\)", text):
        for unit in units_in(year.record, name):
            yield unit, int(count)


def _decimal(text):
    return Decimal(find(r"(-?[\d,]+)", text).replace(",", "."))


def _read_words(text):
    """Return the number that Vietnamese words spell."""
    total = 0
    parts = []
    for word in text.lower().replace(",", "").split():
        if word in _GROUPS:
            total += sum(parts) * _GROUPS[word]
            parts = []
        elif word in _POWERS:
            parts[-1] *= _POWERS[word]
        else:
            parts.append(_DIGITS[word])
    return total + sum(parts)


_MAILED = (
    (Fact.VOTES, r"đề nghị tặng (Trường .*) “.*” \((\d+) phiếu", "proposal-recorded", "votes"),
    (Fact.AMOUNT, r"tặng (Trường .*) “.*tiền thưởng ([\d.]+)", "award-decided", "reward"),
    (Fact.AMOUNT, r"đề nghị của (.*), tiền thưởng ([\d.]+)", "commendation-decided", "reward"),
    (Fact.CLASS, r"xếp loại (Trường .*): (Loại \w)", "unit-classed", "unit_class"),
)
CHECKS = {
    "xep-hang": [_latest_ranking],
    "bao-cao-tong-ket": [_approved_ranking],
    "to-trinh": [_approved_ranking, _submission],
    "bien-ban-hoi-nghi": [_approved_ranking, _minutes],
    "bien-ban-kiem-phieu": [_counting_record],
    "tu-cham-diem": [_score_sheet],
    "bien-ban-kiem-tra": [_score_sheet],
    "bao-cao-thanh-tich": [_achievements],
    "quyet-dinh-dot-xuat": [_commendation],
}
"""The checks of each kind of paper that has figures, apart from the decisions on the year's awards."""
