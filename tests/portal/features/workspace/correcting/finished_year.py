"""The cells of a finished year that has every kind of cell: five units, from the rules to the superior's decisions."""

import json

from tests.portal.features.workspace.office import LAST_YEAR, day
from thidua.contracts import units as u

UNITS = ("AA", "BB", "CC", "DD", "EE")
CHAIR, RECORDER, OUTSIDER = "AA", "EE", "FF"
FLAG, MERIT = "co-bo", "bang-khen-bo"


def file(mark):
    return json.dumps({"sha256": mark * 32, "bytes": 9, "name": f"{mark * 4}.pdf"})


def each(key, value):
    return {key.replace("*", unit): value for unit in UNITS}


def votes(about, number, method="hands", **yes):
    key = f"phieu/{about}/{number}"
    counts = {f"{key}/co/{unit}": str(count) for unit, count in yes.items()}
    return counts | {f"{key}/hinh-thuc": method}


def scoring_table(target="100", *, has_bonus_item=True):
    steps = [{"days": 0, "points": "10"}, {"days": 3, "points": "7"}]
    ladder = {"ladder": {"report": "yearly", "steps": steps, "beyond": "2"}}
    lines = [("1", 60, {}), ("1.1", 30, {}), ("1.2", 30, {}), ("2", 30, {"target": target}), ("3", 10, ladder)]  # fmt: skip
    criteria = [
        {
            "code": code,
            "group": code[0],
            "name_vi": f"Tiêu chí {code}",
            "maximum": str(most),
            **more,
        }
        for code, most, more in lines
    ]
    item = {"code": "sang-kien", "name_vi": "Sáng kiến", "points": "1", "times": 3}
    table = {"total": "100", "step": "0.5", "criteria": criteria}
    return json.dumps(table | ({"bonus_items": [item]} if has_bonus_item else {}))


def targets(value):
    target = {
        "target": "ct-1",
        "name_vi": "Số mô hình mới",
        "sense": "at-least",
        "measure": "mô hình",
    }
    return json.dumps([target | {"value": value}])


BASIS = "Quyết định số 12/QĐ-UBND"
REGISTRY = (
    u.DossierRequirementsSet(
        year=LAST_YEAR,
        basis=BASIS,
        papers=(u.RequiredPaper(kind="thanh-tich", name_vi="Báo cáo thành tích"),),
    ),
)
"""What the year needs from the forms, once its regulation exists."""
PERIOD = {"code": "quy-1", "name_vi": "Quý I", "last_month": 3, "days": 10}
# DD and EE are equal in every respect, so that the conference has a tie to decide.
_POINTS = {"AA": (25, 25, 80), "BB": (28, 27, 90), "CC": (29, 29, 100), "DD": (20, 22, 70), "EE": (20, 22, 70)}  # fmt: skip
CODES = ("1.1", "1.2", "2")
SET_UP = {
    "quy-che/can-cu": BASIS,
    "quy-che/ngay": day("15/1"),
    "lanh-dao/0": CHAIR,
    "lanh-dao/1": "BB",
    "han/registration": day("28/2"),
    "han/pledge_sent": day("15/3"),
    "han/half_year_report": day("30/6"),
    "han/yearly_report": day("10/11"),
    "han/cluster_report": day("15/12"),
    "han/dossier": day("20/12"),
    f"danh-hieu/{FLAG}/so-luong": "2",
    f"danh-hieu/{FLAG}/he-so": "8",
    f"danh-hieu/{MERIT}/so-luong": "2",
    f"danh-hieu/{MERIT}/he-so": "2",
    f"khong-bo-phieu/{MERIT}": "yes",
    "quy-che/diem-thong-nhat": "yes",
}
OPENING = {
    "quy-che/bang-diem": scoring_table(),
    "quy-che/thuong-toi-da": "5",
    "xep-loai/+0/ten": "Tốt",
    "xep-loai/+0/tu": "0",
    "quy-che/can-dang-ky": "yes",
    "quy-che/can-giao-uoc": "yes",
    "gia-han/yearly_report": day("12/11"),
    "giao-uoc/chu-de": "Đoàn kết, kỷ cương",
    "giao-uoc/noi-dung": "Các đơn vị cam kết thi đua.",
    "giao-uoc/chi-tieu": targets("3"),
    "giao-uoc/chuc-vu": "Giám đốc Sở",
    "giao-uoc/ngay-gui": day("5/3"),
    **each("dang-ky/*/ngay", day("10/2")),
    **each("dang-ky/*/danh-hieu", FLAG),
    **each("ky-giao-uoc/*", day("20/2")),
    **each("bao-cao/yearly/*/ngay", day("8/11")),
    "bao-cao/yearly/BB/ngay": day("14/11"),
    **each("ket-qua/*/ct-1", "4"),
    "bao-cao/yearly/CC/tep": file("a1"),
    "bao-cao/yearly/CC/tom-tat": "Hoàn thành kế hoạch.",
    "bao-cao/half-year/CC/ngay": day("20/6"),
    "bao-cao/half-year/CC/tep": file("a2"),
    "bao-cao/half-year/CC/tom-tat": "Đúng tiến độ.",
    "bao-cao/quy-1/CC/ngay": day("5/4"),
}
YEAR_END = {
    **{
        f"cum-cham/{unit}/{code}": str(points)
        for unit, row in _POINTS.items()
        for code, points in zip(CODES, row, strict=True)
    },
    **{f"tu-cham/CC/{code}": n for code, n in zip(CODES, ("30", "29", "100"), strict=True)},
    "ghi-chu/CC/1.1": "Vượt kế hoạch",
    "ngay-tu-cham/CC": day("16/11"),
    "tu-cham/BB/thuong-nhap-thay": "3",
    "ghi-chu/BB/thuong-nhap-thay": "Mô hình mới",
    "cum-cham/BB/thuong-nhap-thay": "2",
    "tu-cham/CC/sang-kien": "2",
    "cum-cham/CC/sang-kien": "1",
    "cum-cham/BB/tru-nhap-thay": "1",
    "diem/ngay-cham": day("20/11"),
    "diem/ngay-chot": day("24/11"),
    "hoi-nghi/ngay": day("1/12"),
    "hoi-nghi/gio": "08:30",
    "hoi-nghi/dia-diem": "Hội trường",
    "hoi-nghi/discussion": "Nhất trí với báo cáo.",
    "hoi-nghi/conclusions": "Thông qua báo cáo.",
    **each("du-hop/*", "present"),
    **votes(FLAG, 0, "paper", CC=4, DD=3, EE=3),
    f"phieu/{FLAG}/0/bien-ban": "Số 1/BB-KP",
    **votes(FLAG, 1, DD=2, EE=2),
    f"phieu/{FLAG}/2/chon/DD": "yes",
    f"thong-nhat/{MERIT}/BB": "yes",
    **votes("chair", 0, DD=4),
    **votes("deputy", 0, CC=2, BB=2),
    **votes("deputy", 1, CC=3, BB=1),
    "to-trinh/tep": file("b1"),
    "to-trinh/ngay": day("8/12"),
    "to-trinh/bien-ban": file("b2"),
    **{f"ho-so/{unit}/da-gui": "yes" if unit in {"BB", "CC", "DD"} else "" for unit in UNITS},
    "ho-so/CC/tep-thanh-tich": file("b3"),
    **{
        f"quyet-dinh/{award}/{name}": value
        for award, number in ((f"CC/{FLAG}", "15/QĐ-B"), (f"BB/{MERIT}", "16/QĐ-B"))
        for name, value in (("so", number), ("ngay", day("25/12")), ("tep", file("c1")))
    },
}
VALUES = SET_UP | OPENING | YEAR_END
DOSSIER_DAYS = {f"ho-so/{unit}/ngay": day("8/12") for unit in ("BB", "CC", "DD")}
"""What the chair types too. Its own submission bears today's date, which the dossiers do not follow because it is late."""
