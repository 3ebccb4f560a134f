"""Known tables in combinations of layouts and formats are read exactly, or the reader asks about the odd cell."""

import random
from decimal import Decimal

import pytest

from tests.portal.support.imports import (
    MEMBERS,
    account_of,
    questions,
    read_criteria,
    read_scores,
    read_targets,
    read_units,
)
from tests.portal.support.table_files import FORMATS
from tests.support.seeds import seeds

pytestmark = [pytest.mark.search, pytest.mark.slow]
TOPICS = (
    *("Ban hành kế hoạch", "Cải cách hành chính", "Tổng hợp báo cáo", "Cộng tác viên cơ sở"),
    *(
        "Điểm công tác Đảng",
        "Giải ngân vốn",
        "Lãnh đạo, chỉ đạo",
        "Sáng kiến",
        "Hội họp",
        "Dân vận",
    ),
)
SECTIONS = ("Nhiệm vụ chính trị", "Phong trào thi đua", "Xây dựng đoàn thể")
TITLES = [["UBND TỈNH A", "", "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM"], ["PHỤ LỤC NĂM 2025", "<"]]
SIGNATURES = [["", "NGƯỜI LẬP BIỂU", "THỦ TRƯỞNG ĐƠN VỊ"], ["", "(Ký, ghi rõ họ tên)", ""]]
ODD_VALUES = ("{} triệu", "khoảng {}", "{} hoặc 1", "{}?", "({} - 1)", "{}/2", "#REF!")


def text(number):
    return f"{Decimal(number).normalize():f}".replace(".", ",")


def scoring_table(draw):
    """Return the lines of a table as (number, name, maximum, codes of its criteria), and the maxima by code."""
    lines, maxima, topics = [], {}, draw.sample(TOPICS, len(TOPICS))
    style, case = draw.choice(("{1}", "{0}.{1}", "{2})")), draw.choice((str, str.upper))
    for section, roman in enumerate(("I", "II", "III")[: draw.randint(2, 3)], 1):
        rows = []
        for place in range(1, draw.randint(2, 4)):
            number = style.format(section, place, "abc"[place - 1])
            code = f"{roman}.{number.rstrip(')').rpartition('.')[2]}"
            maxima[code] = Decimal(draw.randint(8, 80)) / 2
            rows.append((number, topics.pop(), maxima[code], [code]))
        codes = [row[3][0] for row in rows]
        lines += [(roman, case(SECTIONS[section - 1]), sum(map(maxima.get, codes)), codes), *rows]
    if draw.random() < 0.6:
        label = draw.choice(("Tổng cộng", "TỔNG ĐIỂM", "Cộng"))
        lines.append(("", label, sum(maxima.values()), [*maxima]))
    return lines, maxima


def criteria_case(draw):
    lines, maxima = scoring_table(draw)
    form = draw.choice(("{}", "{} điểm", "Tối đa {}"))
    rows = [[number, name, form.format(text(most))] for number, name, most, _ in lines]
    header = [
        "STT",
        draw.choice(("Nội dung", "Tiêu chí")),
        draw.choice(("Điểm chuẩn", "Thang điểm")),
    ]

    def read(account):
        return {line.code: line.maximum for line in read_criteria(account).criteria}

    return [header], rows, read, maxima


def scores_case(draw):
    lines, maxima = scoring_table(draw)
    sides = draw.choice((["tu-cham", "cum-cham"], ["cum-cham"]))
    columns = [(side, unit) for unit in draw.sample([*MEMBERS], 3) for side in sides]
    labels = {"tu-cham": "Tự chấm", "cum-cham": draw.choice(("Khối chấm", "Thống nhất"))}
    points = {
        f"{side}/{unit}/{code}": most - Decimal(draw.randint(0, 6)) / 2
        for side, unit in columns
        for code, most in maxima.items()
    }

    def value(side, unit, codes):
        return text(sum(points[f"{side}/{unit}/{code}"] for code in codes))

    if draw.random() < 0.3:
        lines = [
            (codes[0] if number else "", name, most, codes)
            for number, name, most, codes in lines
            if not number.isupper()
        ]
        header = [
            [
                "TT",
                "Đơn vị",
                "Bên chấm",
                *(
                    f"{number}. {name} ({text(most)} điểm)" if number else name
                    for number, name, most, _ in lines
                ),
            ]
        ]
        rows = [
            [
                str(place),
                MEMBERS[unit],
                labels[side],
                *(value(side, unit, line[3]) for line in lines),
            ]
            for place, (side, unit) in enumerate(columns, 1)
        ]
        return header, rows, read_scores, points
    header = [["TT", "Nội dung", "Điểm chuẩn"]]
    if len(sides) == 1:
        header[0] += [MEMBERS[unit] for _, unit in columns]
    elif draw.random() < 0.3:
        header[0] += [f"{MEMBERS[unit]} - {labels[side]}" for side, unit in columns]
    else:
        header[0] += [MEMBERS[unit] if side == sides[0] else "<" for side, unit in columns]
        header.append([*[draw.choice(("^", ""))] * 3, *(labels[side] for side, _ in columns)])
    rows = [
        [number, name, text(most), *(value(*column, codes) for column in columns)]
        for number, name, most, codes in lines
    ]
    return header, rows, read_scores, points


def targets_case(draw):
    limits = {
        "{}": "at-least",
        "≥ {}": "at-least",
        "từ {} trở lên": "at-least",
        "≤ {}": "at-most",
        "không quá {}": "at-most",
    }
    rows, expected = [], []
    for place, name in enumerate(draw.sample(TOPICS, 4), 1):
        value, form = Decimal(draw.randint(1, 199)) / 2, draw.choice([*limits])
        measure = draw.choice(("%", "lượt", "tỷ đồng"))
        rows.append([str(place), name, measure, form.format(text(value))])
        expected.append(f"{limits[form]} {value.normalize():f} {measure}")
    return [["TT", "Chỉ tiêu", "ĐVT", "Mức phấn đấu"]], rows, read_targets, expected


def units_case(draw):
    names = draw.sample(
        [
            "Xã An Bình",
            "Xã An Hòa",
            "Sở Văn hóa, Thể thao và Du lịch",
            "Trạm Y tế xã",
            "Phường 10",
            "Công an xã",
        ],
        5,
    )
    clusters = {"Cụm số 1": names[:2], "Khối các trường": names[2:]}
    layout, rows = draw.choice(("column", "sections", "one cell")), []
    for roman, (cluster, members) in zip(("I", "II"), clusters.items(), strict=True):
        if layout == "one cell":
            rows.append([roman, cluster, draw.choice(("; ", ", ", "\n")).join(members)])
        elif layout == "column":
            rows += [[str(n), "^" if n > 1 else cluster, name] for n, name in enumerate(members, 1)]
        else:
            rows += [[roman, cluster], *([str(n), name] for n, name in enumerate(members, 1))]

    def read(account):
        reading = read_units(account)
        return [(reading.clusters[unit.cluster], unit.name) for unit in reading.units]

    header = ["TT", *["Cụm thi đua"] * (layout != "sections"), "Đơn vị"]
    return [header], rows, read, [(c, name) for c, members in clusters.items() for name in members]


def rendered(draw, header, rows):
    """Return a file of the table with some of what offices add around it, and the row in which its body starts."""
    above = TITLES * draw.randint(0, 1) + header
    if draw.random() < 0.3:
        above.append([f"({number})" for number in range(1, len(header[0]) + 1)])
    name = draw.choice([*FORMATS])
    lines = [*above, *rows, *SIGNATURES * draw.randint(0, 1)]
    width = max(map(len, lines))
    content = FORMATS[name]([line + [""] * (width - len(line)) for line in lines])
    return content, len(above) + (name == "docx")


every_kind = pytest.mark.parametrize("case", [criteria_case, scores_case, targets_case, units_case])


@every_kind
def test_a_common_layout_is_read_exactly_without_a_question(case):
    for seed in seeds(60):
        draw = random.Random(seed)
        header, rows, read, expected = case(draw)
        account = account_of(rendered(draw, header, rows)[0])
        assert (read(account), questions(account)) == (expected, []), seed


@every_kind
def test_an_odd_cell_is_asked_about_or_changes_nothing(case):
    asked = 0
    for seed in seeds(60):
        draw = random.Random(seed)
        header, rows, read, expected = case(draw)
        row = draw.randrange(len(rows))
        if case is units_case or draw.random() < 0.3:
            # A figure in a column that the header does not have.
            rows[row] += [""] * (len(header[0]) - len(rows[row])) + ["7"]
        else:
            rows[row][-1] = draw.choice(ODD_VALUES[case is targets_case :]).format(rows[row][-1])
        content, first = rendered(draw, header, rows)
        account = account_of(content)
        result = read(account)
        if questions(account):
            asked += 1
            places = [question.problem.place for question in account.doubts]
            assert (first + row, len(rows[row]) - 1) in [place[2:] for place in places if place], (
                seed
            )
        else:
            assert result == expected, seed
    assert asked > 30
