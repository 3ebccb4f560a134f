"""
What is shown adds up. Each check recomputes a figure from the parts that are displayed, and from nothing else.

The record serves only to tell which unit a name stands for.
"""

import re
from decimal import Decimal
from math import ceil, prod

from tests.rules.troubled.statements import Sum, day_in, find, find_all, names_in, tables

_NUMBER = re.compile(r"-?\d[\d.]*(?:,\d+)?")
_RANKING_PARTS = (("Chấm chéo", "Điểm chấm"), ("Thưởng", "Điểm thưởng"), ("Trừ", "Điểm trừ"))
_PAPERS_WITH_RANKING = ("xep-hang/", "bao-cao-tong-ket/", "to-trinh/", "bien-ban-hoi-nghi/")


def numbers_in(text):
    return [Decimal(one.replace(".", "").replace(",", ".")) for one in _NUMBER.findall(text)]


def _number(text):
    return next(iter(numbers_in(text)), Decimal(0))


def scores_table(outlets, _record):
    """Each column's total is its criteria and its bonus, less its minus points."""
    lines = outlets.page("$year/diem").splitlines()
    rows = [[cell.strip() for cell in line.split("|")[1:]] for line in lines if line[0] == "|"]
    headings = [row[0] for row in rows]
    if "Tổng" not in headings:
        return
    end = headings.index("Tổng")
    parts = list(_signed_rows(rows[headings.index("Tiêu chí") + 1 : end]))
    for place, total in enumerate(rows[end][2:], 2):
        if total:
            added = sum(_number(row[place]) * sign for sign, row in parts)
            yield Sum.TOTAL, "scores", _number(total), added


def _signed_rows(rows):
    """Leave out the rows that are the sum of those below them. The minus points come last."""
    sign = 1
    for row in rows:
        if row[0].startswith(("Điểm trừ", "Phần điểm trừ")):
            sign = -1
        if not row[0].startswith("Phần"):
            yield sign, row


def rankings(outlets, _record):
    texts = {"page": outlets.page("$year/xep-hang")}
    for name in outlets.papers():
        if name.startswith(_PAPERS_WITH_RANKING):
            texts[name.partition("/")[0]] = outlets.paper(name)
    for place, text in texts.items():
        for row in next(tables(text, "Hạng"), ()):
            base, bonus, minus = (_cell(row, headings) for headings in _RANKING_PARTS)
            if base:
                total = _cell(row, ("Tổng", "Tổng điểm"))
                yield (
                    Sum.TOTAL,
                    place,
                    _number(total),
                    _number(base) + _number(bonus) - _number(minus),
                )


def _cell(row, headings):
    return next((row[heading] for heading in headings if heading in row), "")


def rewards(outlets, _record):
    """Each reward is what the Rules page makes of the base salary that the list of events gives for its day."""
    rows = next(tables(outlets.page("$year/khen-thuong"), "Số, ngày"), ())
    paid = [row for row in rows if "đồng" in row["Tiền thưởng"] and "(" not in row["Tiền thưởng"]]
    if not paid:
        return
    rules = outlets.page("$year/quy-che")
    titles = next(tables(rules, "Hệ số tiền thưởng"))
    step = _number(find_all(r"làm tròn lên đến ([\d.]+)", rules)) or 1
    events = outlets.page("/su-kien?type=base-salary-set")
    salaries = re.findall(r"lương cơ sở ([\d.]+) đồng từ ngày (\S+)", events)
    for row in paid:
        [title] = (one for one in titles if row["Hình thức"].startswith(one["Danh hiệu"]))
        decided = day_in(row["Số, ngày"])
        _, salary = max((day_in(day), amount) for amount, day in salaries if day_in(day) <= decided)
        exact = prod(numbers_in(title["Hệ số tiền thưởng"])) * _number(salary)
        yield Sum.REWARD, title["Danh hiệu"], _number(row["Tiền thưởng"]), ceil(exact / step) * step


def verdicts(outlets, record):
    """A target is met if the last figure of a result reaches the target that the same page or paper states."""
    page = outlets.page("$year/giao-uoc")
    target = find_all(r"^Chỉ tiêu: (.*)", page)
    for row in next(tables(page, "So với chỉ tiêu"), ()):
        yield _verdict("page", target, row["Kết quả"], row["So với chỉ tiêu"])
    names = outlets.papers()
    for name in (one for one in names if one.startswith("bao-cao-nam/")):
        for row in next(tables(outlets.paper(name), "Mức phấn đấu"), ()):
            yield _verdict("bao-cao-nam", row["Mức phấn đấu"], row["Kết quả"], row["Đánh giá"])
    if "bao-cao-tong-ket/ca-nam" not in names:
        return
    paper = outlets.paper("bao-cao-tong-ket/ca-nam")
    summary = next(tables(paper, "Số đơn vị đạt"), ())
    for figure, rows in zip(summary, tables(paper, "Đánh giá"), strict=False):
        target = figure["Mức phấn đấu của mỗi đơn vị"]
        for row in rows:
            if names_in(row["Đơn vị"]):
                result = row[record.year_name.capitalize()]
                yield _verdict("bao-cao-tong-ket", target, result, row["Đánh giá"])


def _verdict(place, target, result, verdict):
    reached = numbers_in(result)[-1:]
    is_met = bool(reached) and reached[0] >= _number(find(r"ít nhất (\S+)", target))
    return Sum.VERDICT, place, (result, verdict.lower() == "đạt"), (result, is_met)


def slips(outlets, _record):
    """Each outlet counts as many slips as the list of events names units that got one, and all slips are accounted for."""
    events = outlets.page("/su-kien?type=slips-issued")
    listed = [names_in(units) for units in re.findall(r"phát phiếu .*” cho (.*?) \|", events)]
    most = max(map(len, listed), default=None)
    page = outlets.page("$year/bo-phieu")
    for row in next(tables(page, "Phiếu phát"), ()):
        if row["Phiếu phát"] == "–":
            continue
        issued = _number(row["Phiếu phát"])
        added = _number(row.get("Ý kiến bằng văn bản, tính thêm", ""))
        counted = _number(row["Hợp lệ"]) + _number(row["Không hợp lệ"])
        yield Sum.SLIPS, "list: counted", counted, _number(row["Phiếu thu, số biểu quyết"]) + added
        if most is not None:
            yield (
                Sum.SLIPS,
                "list: issued to listed units",
                (issued, issued <= most),
                (issued, True),
            )
    for name in outlets.papers():
        if name.startswith("bien-ban-kiem-phieu/"):
            yield from _slips_of_record(outlets, name.partition("/")[2], listed)


def _slips_of_record(outlets, ballot, listed):
    paper = outlets.paper(f"bien-ban-kiem-phieu/{ballot}")
    page = outlets.page(f"$year/bo-phieu/{ballot}")
    if voted := find_all(r"đã biểu quyết: (\d+)", paper):
        voters = {
            name
            for rows in tables(page, "Lúc")
            for row in rows
            for name in names_in(next(iter(row.values())))
        }
        if voters:
            yield Sum.SLIPS, "record: voters", int(voted) <= len(voters), True
    elif "Số phiếu chuẩn bị" in paper:
        issued = int(find(r"Số phiếu phát ra: (\d+)", paper))
        yield Sum.SLIPS, "record: issued", (issued, issued in map(len, listed)), (issued, True)
        yield Sum.SLIPS, "page: issued", int(find(r"^Phát ra \| (\d+)", page)), issued


CHECKS = (scores_table, rankings, rewards, verdicts, slips)
