"""An edit for every kind of cell of the finished year."""

import os
from typing import NamedTuple

from tests.portal.features.workspace.correcting.finished_year import (
    FLAG,
    MERIT,
    OUTSIDER,
    VALUES,
    each,
    file,
    scoring_table,
    targets,
)
from tests.portal.features.workspace.office import LAST_YEAR, day


class Edit(NamedTuple):
    """
    A draft, and the draft that takes it back if that is not simply the former values.

    In ``back``, ``None`` marks a key that a year with the right values from the start would not have had.
    """

    draft: dict
    back: dict | None = None

    def __str__(self):
        return " ".join(f"{key}={text[:24]}" for key, text in [*self.draft.items()][:2])


def cell(key, *texts):
    return [Edit({key: text}) for text in texts]


def dated(key, *days):
    return cell(key, *map(day, days))


def emptied(*parts):
    return {key: "" for key in VALUES if any(part in key for part in parts)}


def recorded(*parts):
    return {key: VALUES[key] for key in emptied(*parts)}


def row(key, **cells):
    return {f"{key}/{name}": text for name, text in cells.items()}


_NEW_CRITERION = row("tieu-chi/+0", ma="4", ten="Chuyển đổi số", diem="10")
_NEW_POINTS = each("cum-cham/*/4", "5") | {"tu-cham/CC/4": "5"}
_NO_CRITERION = row("tieu-chi/1.2", ten="", diem="")
NO_TARGET = row("chi-tieu/ct-1", name_vi="", value="")
NEW_PASS_FAIL = row(
    "chi-tieu/+000", name_vi="Cơ quan văn hóa", sense="pass-fail", value="", measure=""
)
NEW_TARGET = row("chi-tieu/+000", name_vi="Số hội thi", sense="at-least", value="2", measure="cuộc")
_NEW_TITLE = row("danh-hieu/+", ten="Giấy khen", cap="Cơ quan chủ trì")
_NEW_TITLE |= row("danh-hieu/+1", ten="Kỷ niệm chương", cap="Cơ quan chủ trì")
_NEW_ITEM = row("muc-diem/+0", ten="Chậm", loai="minus", **{"moi-lan": "2", "toi-da": "6"})
# A year that is entered from the start has the class in a new row.
_OTHER_CLASS = row("xep-loai/tot-1", ten="", tu="") | row("xep-loai/+0", ten="Giỏi", tu="10")
_NEW_MEMBER = row("thanh-vien/+", tu=day("10/12")) | {"thanh-vien/+/don-vi": OUTSIDER}
AA_ABOVE_BB = {"cum-cham/AA/1.1": "30", "cum-cham/AA/1.2": "30"}
DD_ABOVE_CC = {"cum-cham/CC/1.1": "10", "cum-cham/CC/1.2": "10"}
EQUAL_WINNERS = row(f"phieu/{FLAG}/0/co", DD="4", EE="2")
OTHER_CHOICE = row(f"phieu/{FLAG}/2/chon", DD="", EE="yes")

ORDINARY = [
    *cell("quy-che/can-cu", "Quyết định số 21/QĐ-UBND"),
    *dated("quy-che/ngay", "10/1", "25/1"),
    *dated("xep-loai/ngay", "12/1", "26/1"),
    *cell("xep-loai/can-cu", "Quy chế số 3/QC-CTĐ"),
    *cell("lanh-dao/0", "CC"),
    *cell("lanh-dao/1", "DD"),
    *cell("quy-che/nhap-thay", "DD"),
    *cell("to-chuc/kind_vi", "Khối"),
    *cell("to-chuc/head_vi", "Chủ tịch"),
    *cell("to-chuc/chair_vi", "Trưởng cụm"),
    *cell("to-chuc/deputy_vi", "Phó cụm"),
    *cell("thanh-vien/CC/ten", "Đơn vị CC mới"),
    *cell("thanh-vien/BB/ten-ngan", "BB mới"),
    *dated("thanh-vien/EE/tu", "5/1"),
    *dated("thanh-vien/AA/den", "30/12"),
    Edit(_NEW_MEMBER, dict.fromkeys(_NEW_MEMBER) | {f"thanh-vien/{OUTSIDER}/tu": ""}),
    *dated("han/registration", "5/2"),
    *dated("han/pledge_sent", "1/3"),
    *dated("han/half_year_report", "15/6"),
    *dated("han/yearly_report", "5/11"),
    *cell("han/cluster_report", day("5/12"), ""),
    *dated("han/dossier", "25/12"),
    *cell("gia-han/yearly_report", day("14/11"), ""),
    *dated("gia-han/dossier", "28/12"),
    *cell(f"danh-hieu/{FLAG}/he-so", "12", ""),
    *cell(f"danh-hieu/{FLAG}/ten", "Cờ thi đua xuất sắc"),
    *cell(f"danh-hieu/{MERIT}/cap", "Thủ tướng Chính phủ", ""),
    *cell(f"danh-hieu/{MERIT}/so-luong", "3", ""),
    *cell("quy-che/bang-diem", scoring_table("120")),
    *cell("tieu-chi/1.1/ten", "Công tác tham mưu"),
    *cell("tieu-chi/1.1/diem", "35"),
    *cell("tieu-chi/2/diem", "40"),
    *cell("tieu-chi/1/diem", "55"),
    Edit(
        _NEW_CRITERION | _NEW_POINTS,
        dict.fromkeys(_NEW_CRITERION | _NEW_POINTS) | row("tieu-chi/4", ten="", diem=""),
    ),
    Edit(
        _NO_CRITERION,
        row("tieu-chi/+1", ma="1.2", ten="Tiêu chí 1.2", diem="30") | recorded("/1.2"),
    ),
    *cell("quy-che/buoc-diem", "1"),
    *cell("quy-che/thuong-toi-da", "10", ""),
    *cell("quy-che/tuc-so", "1/2"),
    *cell("quy-che/can-dang-ky", ""),
    *cell("quy-che/tinh-tren", "present"),
    *cell("bang-diem-nhau/1", "minus"),
    *cell("quy-dinh/acting", "outgoing"),
    *cell("quy-dinh/council.quorum", "3/4"),
    *cell("quy-dinh/working_days.decide_within", "9"),
    *cell("quy-dinh/voting.written_opinions", ""),
    *cell(f"phieu/{FLAG}/2/ly-do", "Có nhiều mô hình hơn"),
    *cell("quy-che/can-giao-uoc", ""),
    *dated("dang-ky/CC/ngay", "5/2", "15/2"),
    *cell("dang-ky/CC/danh-hieu", MERIT),
    *dated("ky-giao-uoc/CC", "15/2", "25/2"),
    *cell("giao-uoc/chu-de", "Đổi mới, sáng tạo", ""),
    *cell("giao-uoc/noi-dung", "Các đơn vị cam kết hoàn thành nhiệm vụ."),
    *cell("giao-uoc/chuc-vu", "Phó Giám đốc", ""),
    *cell("giao-uoc/ngay-gui", day("10/3"), ""),
    *cell("giao-uoc/chi-tieu", targets("5")),
    *cell("chi-tieu/ct-1/name_vi", "Số mô hình hay"),
    *cell("chi-tieu/ct-1/sense", "at-most"),
    *cell("chi-tieu/ct-1/value", "6"),
    *cell("chi-tieu/ct-1/measure", "sáng kiến"),
    Edit(NEW_TARGET, dict.fromkeys(NEW_TARGET) | row("chi-tieu/ct-2", name_vi="", value="")),
    *dated("bao-cao/yearly/CC/ngay", "5/11", "13/11"),
    *cell("bao-cao/yearly/CC/tep", file("d1"), ""),
    *cell("bao-cao/yearly/CC/tom-tat", "Vượt kế hoạch.", ""),
    *dated("bao-cao/half-year/CC/ngay", "15/6"),
    Edit(emptied("bao-cao/half-year/")),
    *dated("bao-cao/quy-1/CC/ngay", "15/4"),
    *cell("ket-qua/CC/ct-1", "2", ""),
    *cell("cum-cham/CC/1.1", "20"),
    *cell("ly-do-cham/CC/1.1", "Thiếu minh chứng"),
    *cell("cum-cham/BB/2", "80"),
    *cell("tu-cham/CC/1.1", "29"),
    *cell("tu-cham/CC/2", "90"),
    *cell("ghi-chu/CC/1.1", "Đạt kế hoạch", ""),
    *cell("ngay-tu-cham/CC", day("18/11"), day("17/11")),
    *cell("cum-cham/BB/thuong-nhap-thay", "3"),
    *cell("tu-cham/BB/thuong-nhap-thay", "4", ""),
    *cell("ghi-chu/BB/thuong-nhap-thay", "Giải thưởng cấp tỉnh", ""),
    *cell("cum-cham/CC/sang-kien", "2"),
    *cell("cum-cham/BB/tru-nhap-thay", "2", ""),
    *cell("diem/ngay-cham", day("18/11"), ""),
    *dated("diem/ngay-chot", "22/11", "27/11"),
    *dated("hoi-nghi/ngay", "28/11", "4/12"),
    *cell("hoi-nghi/gio", "14:00", ""),
    *cell("hoi-nghi/dia-diem", "Nhà khách"),
    *cell("hoi-nghi/chu-tri", "BB"),
    *cell("hoi-nghi/be-mac", ""),
    *cell("du-hop/EE", "remote"),
    *cell(f"phieu/{FLAG}/0/bien-ban", "Số 2/BB-KP"),
    *cell("phieu/chair/0/co/DD", "5"),
    *cell("phieu/chair/0/khong/DD", "1"),
    *cell("phieu/deputy/1/co/CC", "4"),
    *cell("phieu/deputy/1/phat-ra", "4"),
    Edit(row("phieu/chair/0", **{"hinh-thuc": "paper", "bien-ban": "Số 3/BB-KP", "thu-ve": "4"})),
    Edit(row("phieu/deputy/0", **{"hinh-thuc": "paper", "bien-ban": "Số 4/BB", "hong/blank": "1"})),
    *cell(f"thong-nhat/{MERIT}/AA", "yes"),
    *cell("hoi-nghi/discussion", "Có hai ý kiến góp ý."),
    *cell("hoi-nghi/conclusions", "Thông qua phương hướng.", ""),
    *cell("to-trinh/tep", file("d3")),
    *dated("to-trinh/ngay", "6/12", "12/12"),
    *cell("to-trinh/bien-ban", file("d4"), ""),
    *cell("ho-so/DD/da-gui", ""),
    *dated("ho-so/BB/ngay", "14/12"),
    *cell("ho-so/CC/tep-thanh-tich", file("d6"), ""),
    *cell(f"quyet-dinh/CC/{FLAG}/so", "51/QĐ-B"),
    *cell(f"quyet-dinh/CC/{FLAG}/ngay", day("20/12"), day("10/1", LAST_YEAR + 1)),
    *cell(f"quyet-dinh/CC/{FLAG}/tep", file("d5")),
    *cell("nam/ket-thuc", "yes"),
    # The copies, set apart from their sources.
    *cell("mo-nam/can-cu", "Kế hoạch số 3/KH-UBND"),
    *cell("to-chuc/can-cu", "Quyết định số 7/QĐ-UBND"),
    *cell("quy-che-cum/can-cu", "Biên bản số 1/BB-CTĐ"),
    *cell("lanh-dao/1/can-cu", "Quyết định số 9/QĐ-UBND"),
    *dated("lanh-dao/1/ngay", "20/1"),
    *dated("giao-uoc/ngay-lap", "12/2"),
    *cell("chuc-vu-ky/DD", "Phó Chủ tịch"),
    *dated("ngay-ket-qua/CC/ct-1", "30/10"),
    *dated("ngay-cham/DD", "19/11"),
    *dated("ngay-de-nghi/BB/thuong-nhap-thay", "17/11"),
    *dated("ngay-cho-diem/BB/thuong-nhap-thay", "21/11"),
    *cell("ly-do-diem/BB/thuong-nhap-thay", "Mô hình được nhân rộng"),
    *dated("hoi-nghi/ngay-khai-mac", "2/12"),
    *dated("to-trinh/ngay-bien-ban", "5/12"),
    *cell("ho-so/BB/to-trinh", file("d7")),
    # Evidence, whose cells exist only while one unit is shown.
    *cell("minh-chung/CC/1.1", file("d8")),
    *cell("minh-chung/CC/sang-kien", file("d9")),
    Edit(NEW_PASS_FAIL, dict.fromkeys(NEW_PASS_FAIL) | row("chi-tieu/ct-2", name_vi="", value="")),
]
"""Edits that must be accepted, and that change no winner."""

DECISIVE = [
    *cell("lanh-dao/1", ""),
    Edit({"lanh-dao/0": "BB", "lanh-dao/1": "AA"}),
    *cell("to-chuc/loai-nam", "school"),
    *cell("to-chuc/deputies", "2"),
    *cell("to-chuc/leadership", "rotation"),
    *cell(f"khong-bo-phieu/{MERIT}", ""),
    *cell(f"danh-hieu/{FLAG}/so-luong", "3", "1"),
    Edit(
        _NEW_TITLE,
        dict.fromkeys(_NEW_TITLE)
        | {"danh-hieu/giay-khen/ten": "", "danh-hieu/ky-niem-chuong/ten": ""},
    ),
    Edit(_NEW_ITEM, dict.fromkeys(_NEW_ITEM) | {"muc-diem/muc-cham/ten": ""}),
    Edit(
        _OTHER_CLASS,
        dict.fromkeys(_OTHER_CLASS) | recorded("xep-loai/") | {"xep-loai/gioi-1/ten": ""},
    ),
    Edit({"muc-diem/sang-kien/loai": "minus"} | emptied("CC/sang-kien")),
    Edit({"muc-diem/sang-kien/ten": "Sáng kiến cấp tỉnh"} | emptied("CC/sang-kien")),
    Edit(row("muc-diem/sang-kien", **{"moi-lan": "", "toi-da": "2,5"})),
    *cell("danh-hieu/ctdcp/ten", ""),
    *cell(f"danh-hieu/{MERIT}/ten", ""),
    *cell(f"bieu-quyet/{FLAG}/so-cho", "1"),
    *cell(f"bieu-quyet/{MERIT}/co", "yes"),
    *cell("quy-che/tan-thanh", "2/5", "2/3"),
    *cell("quy-che/gio-tay", ""),
    *cell("quy-che/bo-phieu-lai", "first"),
    *cell("quy-dinh/reward_step", "1000000"),
    *cell("quy-che/diem-thong-nhat", ""),
    *cell("tieu-chi/1.2/diem", "28"),
    *dated("thanh-vien/DD/den", "30/12"),
    Edit(NO_TARGET, dict.fromkeys(NO_TARGET) | recorded("giao-uoc/chi-tieu", "ket-qua/")),
    Edit(emptied("dang-ky/DD/")),
    *cell("ky-giao-uoc/DD", ""),
    Edit(emptied("bao-cao/yearly/AA/", "ket-qua/AA/")),
    Edit(emptied("tu-cham/CC/1", "tu-cham/CC/2", "ghi-chu/CC/", "ngay-tu-cham/CC")),
    *cell("cum-cham/EE/1.1", "25"),
    *cell("diem-tinh/CC/3", "5"),
    *dated("diem/ngay-chot", "5/12"),
    *dated("hoi-nghi/ngay", "22/11", "10/12"),
    *cell("hoi-nghi/thong-qua", ""),
    *cell("du-hop/EE", "absent"),
    *cell(f"phieu/{FLAG}/0/co/EE", "2"),
    *map(Edit, (AA_ABOVE_BB, DD_ABOVE_CC, EQUAL_WINNERS, OTHER_CHOICE)),
    Edit({"phieu/chair/0/co/DD": "1", "phieu/chair/0/co/EE": "4"}),
    Edit({f"thong-nhat/{MERIT}/BB": ""}),
    Edit(emptied("to-trinh/tep", "to-trinh/ngay", "ho-so/")),
    Edit(emptied("quyet-dinh/CC/")),
    *cell(f"quyet-dinh/CC/{FLAG}/tien", "1000000"),
]
"""Edits that remove an item, overturn a result or contradict other values."""

IS_ONE_BY_ONE = os.environ.get("THIDUA_SWEEP") == "each"
ROUNDS = len(ORDINARY) if IS_ONE_BY_ONE else 12
