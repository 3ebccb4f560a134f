"""The checks of papers and of the audit report. However late a paper is printed, it speaks as on its own date."""

import re
from datetime import date

from tests.rules.troubled.record import FIRST_TARGET, TITLES, YEAR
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

_LETTERHEAD_DATE = r"…, (ngày .*)"


def plan(outlets, record):
    paper = outlets.paper("ke-hoach/ca-nam")
    day = record.acts["launch"]
    yield Fact.TERMS, "year", find(r"^Phát động phong trào thi đua (.*)", paper), record.year_name
    yield Fact.TERMS, "regulation", int(find(r"Quyết định số (\d+)/QĐ-SYT", paper)), YEAR
    deadline = day_in(find(r"^- Báo cáo tổng kết năm: (.*)", paper))
    yield Fact.TERMS, "deadline", deadline, record.report_deadline(day)
    yield Fact.PLEDGE, "target", int(find(r"ít nhất (\d+)", paper)), FIRST_TARGET
    yield _signer(record, paper, day)


def recognition(outlets, record):
    officers = find_all(r"^- Cụm (?:trưởng|phó): (.*)", outlets.paper("cong-nhan/ca-nam"))
    day = record.acts["recognition"]
    yield Fact.OFFICERS, "officers", names_in(officers), record.names(record.officers(day), day)


def draft_recognition(outlets, record):
    # Decree 152/2025 applies from 1 July 2025, which is after every election of these years.
    day = date(2025, 7, 1)
    paper = outlets.word_file("cong-nhan/ca-nam", day)
    yield Fact.ACT, "typed date", day_in(find(_LETTERHEAD_DATE, paper)), day
    yield Fact.ACT, "cited decree", find(r"Nghị định số (\d+/\d+)", paper), "152/2025"
    officers = units_in(record, find_all(r"Cụm (?:trưởng|phó): (.*)", paper))
    yield Fact.OFFICERS, "officers", officers, sorted(record.officers())


def pledge(outlets, record):
    paper = outlets.paper("giao-uoc/ca-nam")
    day = record.acts["pledge"]
    yield Fact.ACT, "date", day_in(find(_LETTERHEAD_DATE, paper)), day
    yield Fact.PLEDGE, "target", int(find(r"ít nhất (\d+)", paper)), FIRST_TARGET
    original, _, _ = paper.partition("Đơn vị tham gia giao ước sau:")
    signers = names_in(find_all(r"^(.*) Giám đốc$", original))
    yield Fact.MEMBERS, "signers", signers, record.names(record.members(day), day)


def registration(outlets, record):
    unit = min(record.registered, key=record.registered.get)
    day = record.registered[unit]
    paper = outlets.paper(f"dang-ky/{unit}")
    yield Fact.ACT, "date", day_in(find(r"đơn vị đăng ký (ngày .*)", paper)), day
    yield Fact.NAME, "unit", set(names_in(paper)), {record.name(unit, day)}


def unit_report(outlets, record):
    if record.reported:
        unit = min(record.reported, key=record.reported.get)
        paper = outlets.paper(f"bao-cao-nam/{unit}")
        yield Fact.NAME, "unit", set(names_in(paper)), {record.name(unit, record.reported[unit])}
        [(target, result)] = column(paper, "Kết quả", key="Mức phấn đấu").items()
        yield Fact.PLEDGE, "target", number_in(target), record.target
        yield Fact.PLEDGE, "result", number_in(result), record.results[unit]


def ranking(outlets, record):
    if day := record.acts.get("ranking"):
        paper = outlets.paper("xep-hang/ca-nam")
        yield _ranked(record, paper, day)
        yield _signer(record, paper, day)


def invitation(outlets, record):
    if day := record.acts.get("conference"):
        paper = outlets.paper("giay-moi/tk")
        yield Fact.ACT, "date", day_in(find(r"^Thời gian: (.*)", paper)), day
        yield _signer(record, paper, day)


def read_slip(outlets, record):
    """Return the units on the printed slip, and how many of them a voter may mark."""
    paper = outlets.paper("phieu-bau/co")
    places = number_in(find(r"^Cách ghi phiếu: (.*)", paper).replace("một", "1"))
    return sorted(by_unit(record, column(paper, "Chọn"))), places


def slip(outlets, record):
    if record.nominees:
        nominees, places = read_slip(outlets, record)
        yield Fact.VOTE, "nominees", nominees, sorted(record.nominees)
        yield Fact.VOTE, "places", places, record.places


def minutes(outlets, record):
    if day := record.acts.get("conference"):
        paper = outlets.paper("bien-ban-hoi-nghi/tk")
        yield Fact.ACT, "date", day_in(find(_LETTERHEAD_DATE, paper)), day
        yield (
            Fact.MEMBERS,
            "count",
            int(find(r"Đại diện \d+/(\d+)", paper)),
            len(record.members(day)),
        )
        presiding = names_in(find(r"Chủ trì: (.*)", paper))
        yield Fact.OFFICERS, "presiding", presiding, record.names(record.officers(day)[:1], day)
        yield _ranked(record, paper, day)
        for title, units in record.proposed.items():
            proposed = names_in(find(rf"^- Đề nghị tặng {TITLES[title]} (.*)", paper))
            yield Fact.AWARD, "proposed", proposed, record.names(units, day)


def counting_record(outlets, record):
    if day := record.acts.get("conference"):
        paper = outlets.paper("bien-ban-kiem-phieu/co")
        nominees = names_in(find(r"Danh sách: (.*)", paper))
        yield Fact.VOTE, "nominees", nominees, record.names(record.nominees, day)
        yield Fact.VOTE, "places", int(find(r"số lượng đề nghị: (\d+)", paper)), record.places
        roll = names_in(find(r"có quyền bỏ phiếu (.*)", paper))
        yield Fact.MEMBERS, "roll", roll, record.names(record.members(day), day)


def cluster_report(outlets, record):
    if not record.reported:
        return
    paper = outlets.paper("bao-cao-tong-ket/ca-nam")
    day = record.acts.get("cluster report", record.today)
    members = names_in(find(r"gồm \d+ đơn vị: (.*)", paper))
    yield Fact.MEMBERS, "members", members, record.names(record.members(day), day)
    officers = names_in(find(r"^(Cụm (?:trưởng|phó)(?: điều hành thay Cụm trưởng)? là .*)", paper))
    yield Fact.OFFICERS, "officers", officers, record.names(record.officers(day), day)
    yield _signer(record, paper, day)
    # A unit owes no report that was due before it joined.
    obliged = {
        unit for unit in record.participants(day) if record.joined[unit] <= record.report_deadline()
    }
    missing = units_in(record, find_all(r"Chưa gửi: ([^.]*)", paper))
    yield Fact.REPORT, "not sent", missing, sorted(obliged - record.reported.keys())
    yield Fact.REPORT, "sent", int(find(r"(\d+)/\d+ đơn vị đã gửi", paper)), len(record.reported)
    results = by_unit(record, column(paper, record.year_name.capitalize()), number_in)
    yield Fact.PLEDGE, "results", results, record.results
    [share] = column(paper, "Số đơn vị đạt", key="Chỉ tiêu").values()
    yield Fact.PLEDGE, "met", share.split()[0], record.share_on_target
    signed, asked = map(int, find(r"(\d+/\d+) đơn vị (?:đã )?ký", paper).split("/"))
    parties = record.participants(day)
    if "Tiếp tục thực hiện giao ước" in paper:
        parties = record.members(day)
    unsigned = set(parties) - record.signed.keys()
    yield Fact.PLEDGE, "units that have not signed", asked - signed, len(unsigned)


def submission(outlets, record):
    if day := record.acts.get("conference"):
        paper = outlets.paper("to-trinh/ca-nam")
        titles = {unit: TITLES[title] for title, units in record.proposed.items() for unit in units}
        yield Fact.AWARD, "proposed", by_unit(record, column(paper, "Danh hiệu")), titles
        yield Fact.ACT, "conference", day_in(find(r"đã họp (.*)", paper)), day
        yield _signer(record, paper, day)


def read_decision(paper):
    """Return a decision's rewards by recipient. It has no list if there is only one."""
    if "DANH SÁCH" in paper:
        return column(paper, "Tiền thưởng")
    return {find(r"^Điều 1\.(.*)", paper): find(r"^Điều 2\.(.*)", paper)}


def decision(outlets, record):
    for title in record.proposed:
        paper = outlets.paper(f"quyet-dinh/{title}")
        yield (
            Fact.AWARD,
            "units",
            sorted(by_unit(record, read_decision(paper))),
            record.awardable(title),
        )
        if day := record.acts.get("decision"):
            yield from dated_decision(record, paper, title, day)


def dated_decision(record, paper, title, day):
    rows = read_decision(paper)
    rewards = by_unit(record, rows, number_in)
    expected = dict.fromkeys(record.awardable(title), record.reward(title, day))
    yield Fact.AWARD, "rewards", rewards, expected
    yield Fact.NAME, "recipients", names_in(" ".join(rows)), record.names(rewards, day)
    yield Fact.ACT, "date", day_in(find(_LETTERHEAD_DATE, paper)), day
    if "Tổng cộng" in rows:
        yield Fact.AWARD, "total", number_in(rows["Tổng cộng"]), sum(expected.values())


def notice(outlets, record):
    if day := record.acts.get("notice"):
        rows = column(outlets.paper("thong-bao/ca-nam"), "Quyết định")
        days = dict.fromkeys(record.awarded, record.acts["decision"])
        yield Fact.AWARD, "decisions", by_unit(record, rows, day_in), days
        yield Fact.NAME, "units", names_in(" ".join(rows)), record.names(record.awarded, day)


def audit_report(outlets, record):
    results = find(rf"{record.year_name} \(SYT.*\n((?:\|.*\n)+)", outlets.audit_report())
    recognised = units_in(record, find_all(r"Hải Vân công nhận (.*)", results))
    yield (
        Fact.OFFICERS,
        "recognised",
        recognised,
        sorted(record.officers(record.acts["recognition"])),
    )
    refused = units_in(record, find_all(r"không công nhận (.*)", results))
    yield Fact.OFFICERS, "refused", refused, sorted(record.refused)
    ranked = names_in(find(r"^\| Xếp hạng (.*)", results))
    # An auditor compares the approved ranking with the minutes.
    yield Fact.NAME, "ranking", ranked, record.names(record.ranked, record.acts["conference"])
    nominees = names_in(find(r"^\| Biểu quyết co .*Số phiếu: (.*)", results))
    yield Fact.VOTE, "nominees", nominees, record.names(record.nominees, record.acts["conference"])
    rewards = dict(re.findall(r"Hải Vân tặng (.*), tiền thưởng (.*)", results))
    yield Fact.AWARD, "rewards", by_unit(record, rewards, number_in), record.awarded


def _signer(record, paper, day):
    signer = names_in(find(r"^TM\. Cụm (.*)", paper))
    return Fact.OFFICERS, "signer", signer, record.names(record.officers(day)[:1], day)


def _ranked(record, paper, day):
    names = [name for cell in column(paper, "Hạng") for name in names_in(cell)]
    return Fact.NAME, "ranking", names, [record.name(unit, day) for unit in record.ranked]


OF_OPENING = (plan, recognition, pledge, registration)
OF_REPORTS = (unit_report, cluster_report)
OF_CONFERENCE = (ranking, invitation, minutes, counting_record, submission, decision)
CHECKS = (*OF_OPENING, *OF_REPORTS, *OF_CONFERENCE, slip, notice)
"""The checks that hold on any day, and through ``as_of``."""
