"""The checks of pages. Each yields a fact, a place, what the place shows, and what the record has."""

from datetime import timedelta

from tests.rules.troubled.statements import (
    Fact,
    by_unit,
    column,
    day_in,
    find,
    find_all,
    names_in,
    number_in,
    units_in,
)

_MILESTONES = {
    "launch": "Phát động phong trào",
    "recognition": "Công nhận Cụm trưởng, Cụm phó",
    "ranking": "Chốt chấm điểm",
    "conference": "Khai mạc hội nghị",
    "cluster report": "Báo cáo của cụm",
    "council": "Hội đồng biểu quyết",
    "decision": "Quyết định khen thưởng",
    "notice": "Thông báo kết quả",
}


def year_page(outlets, record):
    page = outlets.page("$year")
    yield Fact.TERMS, "year", find(r"^Cụm các trường y, (.*)", page), record.year_name
    deadline = day_in(find(r"\| Báo cáo năm hạn (\S+)", page))
    yield Fact.TERMS, "deadline", deadline, record.report_deadline()
    officers = units_in(record, find_all(r"Cụm (?:trưởng|phó): ([^.]*), được công nhận\.", page))
    yield Fact.OFFICERS, "officers", officers, sorted(record.officers())
    reports = column(page, "Báo cáo năm")
    yield Fact.REPORT, "dates", by_unit(record, reports, day_in), record.reported
    registered = by_unit(record, column(page, "Đăng ký"), day_in)
    yield Fact.ACT, "registrations", registered, record.registered
    signed = by_unit(record, column(page, "Ký giao ước"), day_in)
    for unit in record.participants():
        yield Fact.ACT, "signature", signed.get(unit), record.signed.get(unit)
    owing = units_in(record, find_all(r"^\| (Trường[^|]*)\|.*(?:Chưa làm|Quá hạn|Không nộp)", page))
    yield Fact.MEMBERS, "outsiders with work", set(owing) - set(record.participants()), set()
    milestones = column(page, "Lần cuối", key="Mốc")
    for act, label in _MILESTONES.items():
        yield Fact.ACT, act, day_in(milestones.get(label, "")), record.acts.get(act)


def cluster_page(outlets, record):
    page = outlets.page("/cum/SYT/K1")
    ends = column(page, "Đến hết ngày")
    last_days = {unit: day - timedelta(days=1) for unit, day in record.left.items()}
    yield Fact.MEMBERS, "last days", by_unit(record, ends, day_in), last_days
    yield (
        Fact.MEMBERS,
        "first days",
        by_unit(record, column(page, "Từ ngày"), day_in),
        record.joined,
    )
    yield Fact.NAME, "members", names_in(" ".join(ends)), record.names(record.joined)
    named = find(rf"^{record.year_name.capitalize()}: (.*)", page).split(",")
    officers = units_in(record, " ".join(one for one in named if "không được công nhận" not in one))
    yield Fact.OFFICERS, "officers", officers, sorted(record.officers())


def unit_page(outlets, record):
    for unit in record.successors:
        [end] = column(outlets.page(f"/don-vi/{unit}"), "Đến hết ngày", key="Cụm").values()
        yield Fact.MEMBERS, "last day", day_in(end), record.left[unit] - timedelta(days=1)
    for unit in record.renamed:
        heading = find(r"^(Trường Y .*)", outlets.page(f"/don-vi/{unit}"))
        yield Fact.NAME, "heading", names_in(heading), [record.name(unit)]


def unit_year_page(outlets, record):
    for unit in record.without_content:
        page = outlets.page(f"$year/don-vi/{unit}")
        yield Fact.REPORT, "step", day_in(find(r"^Báo cáo năm (.*)", page)), record.reported[unit]
        yield Fact.REPORT, "list", day_in(find(r"^Báo cáo năm: (.*)", page)), record.reported[unit]


def pledge_page(outlets, record):
    page = outlets.page("$year/giao-uoc")
    yield Fact.PLEDGE, "target", int(find(r"^Chỉ tiêu: ít nhất (\d+)", page)), record.target
    yield Fact.ACT, "signatures", by_unit(record, column(page, "Lúc"), day_in), record.signed
    if record.results:
        results = by_unit(record, column(page, "Kết quả"), number_in)
        yield Fact.PLEDGE, "results", results, record.results
        yield (
            Fact.PLEDGE,
            "met",
            find(r"^.*?(\d+/\d+)", find(r"^(.*đơn vị đạt chỉ tiêu.*)", page)),
            record.share_on_target,
        )


def awards_page(outlets, record):
    if record.awarded:
        page = outlets.page("$year/khen-thuong")
        rewards = by_unit(record, column(page, "Tiền thưởng"), number_in)
        yield Fact.AWARD, "rewards", rewards, record.awarded
        total = number_in(find(r"^Tổng tiền thưởng: (.*)", page))
        yield Fact.AWARD, "total", total, sum(record.awarded.values())
        for act, heading in (("decision", "Số, ngày"), ("council", "Ngày họp")):
            days = by_unit(record, column(page, heading), day_in)
            yield Fact.ACT, act, set(days.values()), {record.acts[act]}


CHECKS = (year_page, cluster_page, unit_page, unit_year_page, pledge_page, awards_page)
