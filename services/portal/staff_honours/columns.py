"""The columns of a staff workbook. A heading names a field, and may add a year and a title, class or level."""

import re
from collections.abc import Callable, Sequence
from functools import partial
from typing import Final

from services.portal.importing.headers import (
    NUMBER,
    ColumnSpec,
    assign_columns,
    has_letters,
    ignored_columns,
)
from services.portal.importing.values import parse_periods, unknown_words
from services.portal.staff_honours.spellings import (
    CLASSES,
    REACHES,
    SANCTIONS,
    mark_in,
    spellings,
)
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word
lazy from services.portal.importing.tables import Table
lazy from services.portal.staff_honours.title_names import TitleNames
lazy from thidua.contracts.units import HonourRulesSetV2


def _yearly(
    key: str, vi: str, en: str, headings: str, unlike: str = "", harmless: str = ""
) -> ColumnSpec:
    return ColumnSpec(key, Word(vi, en), headings, unlike=unlike, repeats=True, harmless=harmless)


HARMLESS: Final = (
    "can bo, cong chuc, vien chuc, nguoi lao dong, giao vien, nhan vien, cbcc, ccvc, cbccvc, cbgv, cc, vc, ca nhan, tap the, "
    "ket qua, khen thuong, thanh tich, hinh thuc, cong tac, hien tai, hien nay, hang nam, qua cac nam, so yeu ly lich"
)
"""The phrases that change the meaning of no heading in a staff workbook."""
LAST_YEAR: Final = re.compile(
    r"(?<!các )(?<!những )\bnăm (?:học )?(?:trước|ngoái)\b(?! đây)", re.IGNORECASE
)
_YEARS_OF: Final = re.compile(r"^(?:các|những) năm (?!trước)(?:đạt |được )?", re.IGNORECASE)
_INTERIM: Final = re.compile(
    r"\b(?:(?:quy|hoc k[yi]|hk) (?:[1-4]|i+|iv)|thang \d\d?|6 thang|tu (?:xep loai|danh gia|nhan))\b"
)
_GROUNDS: Final = frozenset({"ly do", "hanh vi", "hanh vi vi pham", "noi dung vi pham"})
_HELPERS: Final = frozenset({"dong tac gia", "cong su", "thanh vien", "nguoi tham gia"})
_DATES: Final = frozenset({"ngay", "ngay thang", "ngay thang nam", "thoi gian", "thoi diem"})
_MONTHS_IN_YEAR: Final = 12
_MIN_AGE: Final = 15
_LEVELS: Final = ", ".join(f"cap {words}" for words in REACHES)


# fmt: off
# Any of the three keys that start with "name" identifies a row.
NAME: Final = ColumnSpec(
    "name",
    Word("Họ và tên", "Name"),
    "ho va ten, ho ten, ten, ten can bo, ca nhan, ten ca nhan, tac gia, ten tac gia, chu nhiem, nguoi duoc khen, nguoi thuc hien, can bo",
    harmless="dong tac gia, nhom tac gia, sang kien, de tai, khai sinh, thuong",
    required=True,
    is_main=True,
)
CODE: Final = ColumnSpec(
    "name/code",
    Word("Mã cán bộ", "Staff code"),
    "ma, ma so, ma can bo, ma cb, ma nv, ma nhan vien, ma cc, ma vc, ma ccvc, ma cbcc, ma cbccvc, ma cong chuc, ma vien chuc, ma nhan su, so hieu, ma gv, msnv, mscb",
    is_main=True,
)
DIVISION: Final = ColumnSpec(
    "name/division",
    Word("Phòng, ban", "Division"),
    "tap the, ten tap the, phong ban, phong, ten phong, don vi, ten don vi, don vi cong tac, bo phan, to, to chuyen mon, khoa, "
    "khoa phong, phong khoa, to bo mon, bo mon, phong ban don vi, phong don vi, don vi phong ban, to khoi, phong to, noi cong tac, "
    "hat, tram, hat tram, doi, to doi, phan xuong, chi nhanh",
    harmless="ban, truc thuoc, trung tam",
    is_main=True,
)
COAUTHORS: Final = ColumnSpec("coauthors", Word("Đồng tác giả sáng kiến", "Co-authors of the initiative"))
SURNAME: Final = ColumnSpec("surname", Word("Họ, tên đệm", "Family name"), "ho, ho va, ho dem, ho lot, ho va ten dem, ho va chu lot, ho ten dem")
SEX: Final = _yearly("sex", "Giới tính", "Sex", "gioi tinh, gioi, phai, gt, nam nu, ong ba, danh xung", harmless="nu, ngay sinh, nam sinh, ngay thang nam sinh")
BIRTH: Final = ColumnSpec("birth", Word("Ngày sinh", "Birth date"), "ngay sinh, nam sinh, ngay thang nam sinh, sinh ngay")
POST: Final = ColumnSpec("post", Word("Chức vụ", "Post"), "chuc vu, chuc danh, vi tri viec lam, cv, vtvl", harmless="nghe nghiep, chinh quyen, don vi, nhiem vu")
SINCE: Final = ColumnSpec(
    "since",
    Word("Năm vào ngành", "Start of service"),
    "nam vao nganh, vao nganh, ngay tuyen dung, tuyen dung, bat dau cong tac, ngay vao lam",
    harmless="ngay, thang, thoi gian, thoi diem, lan dau",
)
SERVICE: Final = ColumnSpec("service", Word("Số năm công tác", "Years of service"), "so nam cong tac, tham nien, thoi gian cong tac", unlike="phu cap", harmless="thang, so thang, trong nganh, nganh, tinh den, den, het, nay")
ROW_YEAR: Final = ColumnSpec("year", Word("Năm", "Year"), "nam, nam hoc, nam xet, nam dat, nam cong nhan, nam khen thuong, nam danh gia, nam duoc tang", unlike="sinh")
CLASS: Final = _yearly("class", "Xếp loại", "Appraisal class", "xep loai, danh gia, phan loai, muc do hoan thanh, xl, kq danh gia, xlvc, xlcc, xlcb, xlcl, xlccvc, dgxl, kqxl, xl vc, xl cc, xl cl", "dang vien, chuan nghe nghiep, chuan nn", "chat luong, cl, muc, muc do, nhiem vu, cuoi nam, ca nam, kq, thu truong, cap co tham quyen")
TITLES: Final = _yearly(
    "titles", "Danh hiệu, khen thưởng đã có", "Earlier titles", "danh hieu, khen thuong, da duoc tang, thanh tich da dat, thi dua, dhtd, huan chuong, khen cao, htkt",
    "phieu, xac nhan, y kien, ngoai le, de nghi, dang ky, quyet dinh",
    "da co, da dat, dat duoc, da nhan, duoc tang, da duoc, duoc cong nhan, cac nam truoc, truoc day, khac, cao nhat",
)
INITIATIVES: Final = _yearly("initiatives", "Sáng kiến", "Initiatives", "sang kien, ten sang kien, de tai, giai phap, sk, skkn, so sk, so skkn, so luong sk, sk dt, skkn dt, sk nckh", "cap sang kien", f"dt, kinh nghiem, nckh, nghien cuu khoa hoc, khoa hoc, cai tien, so luong, duoc cong nhan, da duoc cong nhan, cap cong nhan, cap, {_LEVELS}")
REACH: Final = _yearly("reach", "Cấp công nhận sáng kiến", "Level of the initiative", "cap, cap cong nhan, cap sang kien, pham vi, pham vi anh huong", harmless="sang kien, de tai, sk, skkn, ap dung, duoc cong nhan")
RESULT: Final = ColumnSpec("result", Word("Kết quả (được công nhận hay không)", "Result (recognised or not)"), "ket qua, tinh trang, ket qua cong nhan", harmless="sang kien, xet, xet duyet, nghiem thu")
DISCIPLINED: Final = _yearly("disciplined", "Kỷ luật", "Disciplined", "ky luat, ki luat, bi kl, hinh thuc kl", harmless=f"bi, xu ly, vi pham, ngay, {SANCTIONS}")
HOLD: Final = _yearly("hold", "Tạm dừng xét", "On hold", "tam dung, tam hoan, chua xet, tam dinh chi", harmless="xet")
WORKED: Final = _yearly("worked", "Thời gian làm việc trong năm", "Time worked in the year", "so thang cong tac, so thang lam viec, thoi gian lam viec trong nam, thoi gian cong tac trong nam", harmless="thuc te, thang")
ABSENT: Final = _yearly("absent", "Thời gian nghỉ trong năm", "Time away in the year", "so ngay nghi, so thang nghi, thoi gian nghi, nghi om, nghi khong luong", harmless="viec, ngay, thang, om, khong luong, tong")
VOTES: Final = _yearly("votes", "Số phiếu", "Votes", "so phieu, phieu, phieu bau, phieu dong y, phieu tan thanh", "tong so phieu, khong dong y", "hoi dong, binh xet, bau, tin nhiem")
ATTESTED: Final = _yearly("attested", "Xác nhận thành tích", "Attested", "xac nhan")
CHOICE: Final = _yearly("choice", "Ý kiến thủ trưởng", "The head's choice", "y kien thu truong")
REASON: Final = _yearly("reason", "Lý do ngoại lệ", "Reason for an exception", "ly do ngoai le")
REMARK: Final = _yearly("remark", "Ghi chú", "Remark", "ghi chu")._replace(is_prose=True)
# These two are not copied, but they can tell the year and the level of the row's other facts.
DECISION: Final = ignored_columns(
    "decision",
    Word("Số, ngày quyết định", "Number or date of a decision"),
    "so quyet dinh, quyet dinh, so qd, ngay quyet dinh, ngay qd, ngay ky, ngay ban hanh, ngay hieu luc, ngay cong nhan",
)
ISSUER: Final = ignored_columns(
    "issuer",
    Word("Cấp, cơ quan khen thưởng", "Who gave the award"),
    "cap khen, cap khen thuong, co quan khen, co quan khen thuong, co quan ban hanh, cap quyet dinh, co quan quyet dinh",
)
_MATERNITY: Final = ignored_columns(
    "maternity",
    Word("Nghỉ thai sản, không ảnh hưởng việc xét", "Maternity leave, which changes nothing"),
    "thai san, nghi thai san, thoi gian nghi thai san, so thang nghi thai san, so ngay nghi thai san, nghi sinh",
)._replace(unlike="om, khong luong")
_NOT_NEEDED: Final = ignored_columns(
    "other",
    Word("Không cần cho việc xét, không chép sang sổ", "Not needed, and not copied to the workbook"),
    "trinh do, chuyen mon, ngach, ma ngach, bac luong, he so, phu cap, dang vien, tien thuong, ty le, tong so phieu, de nghi, dang ky, "
    "chuan nghe nghiep, chuan nn",
    identity="cccd, cmnd, so cccd, can cuoc, dinh danh, dien thoai, sdt, email, dia chi, que quan, noi o, dan toc, ton giao",
)
# fmt: on
_DECISIVE: Final = frozenset(
    spec.key for spec in (CLASS, TITLES, INITIATIVES, REACH, VOTES, ATTESTED)
)
_READS_NONE: Final = frozenset(
    spec.key for spec in (CLASS, TITLES, INITIATIVES, REACH, RESULT, DISCIPLINED, HOLD, CHOICE)
)
_FIGURE: Final = re.compile(r"\d")
_FIXED: Final = (
    *(
        NUMBER,
        NAME,
        SURNAME,
        CODE,
        DIVISION,
        SEX,
        BIRTH,
        POST,
        SINCE,
        SERVICE,
        ROW_YEAR,
        INITIATIVES,
        REACH,
        RESULT,
    ),
    *(DISCIPLINED, HOLD, VOTES, ATTESTED, CHOICE, REASON, REMARK),
    *(COAUTHORS, WORKED, ABSENT, DECISION, ISSUER, _MATERNITY, _NOT_NEEDED),
)  # fmt: skip


def column_specs(rules: HonourRulesSetV2) -> tuple[ColumnSpec, ...]:
    """Return the fields of a workbook. A column may be headed by one title or one class, and have marks below."""
    titles = ", ".join(name for title in rules.titles for name in spellings(title))
    entries = (VOTES, ATTESTED, CHOICE, REASON)
    classes = ", ".join(name for name, value in CLASSES.items() if value != "none")
    specs = (
        *(
            spec._replace(harmless=f"{spec.harmless}, {titles}") if spec in entries else spec
            for spec in _FIXED
        ),
        CLASS._replace(headings=f"{CLASS.headings}, {classes}"),
        TITLES._replace(headings=f"{TITLES.headings}, {titles}"),
    )
    fits: dict[ColumnSpec, Callable[[str], object]] = {
        **dict.fromkeys((SURNAME, POST), has_letters),
        **dict.fromkeys((SINCE, SERVICE, ROW_YEAR), _FIGURE.search),
        **dict.fromkeys((CLASS, TITLES, DISCIPLINED, REACH), _fits_code),
        BIRTH: partial(fits_birth, rules.year),
        SEX: partial(_fits_sex, rules.year),
    }
    by_key = {spec.key: check for spec, check in fits.items()}
    return tuple(
        spec._replace(
            fits=by_key.get(spec.key),
            is_decisive=spec.key in _DECISIVE,
            reads_none=spec.key in _READS_NONE,
        )
        for spec in specs
    )


def fits_birth(year: int, text: str) -> bool:
    """Return whether a text can be the birth date of somebody who works in *year*."""
    years = re.findall(r"(?<!\d)\d{4}(?!\d)", text)
    return bool(re.search(r"\d\D*\d\D*\d", text)) and all(
        int(each) <= year - _MIN_AGE for each in years
    )


def _fits_code(text: str) -> bool:
    """Return whether a text can be a class, title or sanction: words, a mark, a grade or years, but no other figure."""
    return bool(
        has_letters(text) or re.fullmatch(r"[0-4]|\D+", text) or re.search(r"(?:19|20)\d\d", text)
    )


def _fits_sex(year: int, text: str) -> bool:
    # Lists often have the birth date under "Nam" or "Nữ".
    return bool(re.fullmatch(r"[012]|\D{1,8}", text)) or fits_birth(year, text)


def without_years(heading: str) -> str:
    """Return a heading without the words that say which years it is about."""
    return _YEARS_OF.sub("", LAST_YEAR.sub("", parse_periods(heading).rest)).strip(" -–,()")


def assign_meanings(names: TitleNames, table: Table) -> None:
    """Match a table's headings again without their years, and apply what only their diacritics or cells show."""
    header = table.header
    table.grants = True
    if not any(header.levels):
        return
    plain = [tuple(filter(None, map(without_years, texts))) for texts in header.levels]
    assigned = assign_columns(plain, list(table.fields.values()))
    table.meanings = {column: key for column, (key, _) in assigned.items()}
    for column, texts in enumerate(header.levels):
        # Without diacritics, "nam" (male) is "năm" (year).
        if texts and texts[-1].casefold() in {"nam", "nữ"}:
            table.meanings[column] = SEX.key
        elif table.meanings.get(column) in {None, RESULT.key} and _has_classes(
            table.texts.get(column, ())
        ):
            table.meanings[column] = CLASS.key
        name = normalise_words("".join(plain[column][-1:]))
        if CLASSES.get(name) == "none" and all(map(mark_in, table.texts.get(column, ()))):
            table.meanings[column], table.understood[column] = CLASS.key, name
        elif plain[column]:
            _assign_by_content(names, table, column, plain[column][-1])
    _label_birth_dates(table)
    _settle_grades(table)
    _set_aside_interim_classes(table)
    _assign_in_logs(table, plain)
    for top, left, _, right in table.grid.merged:
        if top == header.top and right == left + 1 and table.meanings.get(left) == NAME.key:
            table.meanings |= {left: SURNAME.key, right: NAME.key}


def _assign_by_content(names: TitleNames, table: Table, column: int, heading: str) -> None:
    """Settle a column whose lowest *heading* leaves its meaning to the cells, or has more words than its field."""
    key, texts = table.meanings.get(column), table.texts.get(column, ())
    whole, understood = " ".join(table.header.levels[column]), []
    if key is None and normalise_words(heading) == "hinh thuc":
        if any(unknown_words(text, SANCTIONS) != unknown_words(text) for text in texts):
            table.meanings[column] = DISCIPLINED.key
        elif any(names.find("individual", text) for text in texts):
            table.meanings[column] = TITLES.key
    elif key in {None, TITLES.key} and names.find("individual", heading):
        table.meanings[column] = TITLES.key
        understood.append(normalise_words(heading))
    elif key == WORKED.key and any(
        re.fullmatch("[0-9]{2,3}", text) and int(text) > _MONTHS_IN_YEAR for text in texts
    ):
        if "trong năm" in whole.lower() or SERVICE.key in table.meanings.values():
            del table.meanings[column]
        else:
            table.meanings[column] = SERVICE.key
    elif key == NAME.key and POST.key not in table.meanings.values():
        understood.append("chuc vu")
    elif second := second_field(table, column):
        understood.append(table.fields[second].headings)
    if table.meanings.get(column) in {CLASS.key, TITLES.key, INITIATIVES.key, DISCIPLINED.key}:
        if _YEARS_OF.match(table.header.levels[column][-1]):
            understood.append("nhung nam, nam dat, nam duoc")
        if not parse_periods(whole).value and ROW_YEAR.key not in table.meanings.values():
            understood += LAST_YEAR.findall(whole)
    if understood:
        table.understood[column] = ", ".join(understood)


def second_field(table: Table, column: int) -> str:
    """Return the other field in a heading such as "Chức vụ, đơn vị công tác", unless it has its own column."""
    other = {POST.key: DIVISION, DIVISION.key: POST}.get(table.meanings.get(column, ""))
    if other is None or other.key in table.meanings.values():
        return ""
    return other.key if _mentions(table.heading(column).text, other) else ""


def _mentions(text: str, spec: ColumnSpec) -> bool:
    return unknown_words(text, spec.headings) != unknown_words(text)


def _label_birth_dates(table: Table) -> None:
    sexes = (column for column, key in table.meanings.items() if key == SEX.key)
    if any(re.search(r"\d{4}", text) for column in sexes for text in table.texts.get(column, ())):
        label = Word("Ngày sinh, theo giới tính", "Birth date, by sex")
        table.fields = {**table.fields, SEX.key: table.fields[SEX.key]._replace(label=label)}


def _settle_grades(table: Table) -> None:
    """Read "Xếp loại" in a list of initiatives as their result. Where it may be their authors' class, leave it to the user."""
    found = {key: column for column, key in table.meanings.items()}
    if INITIATIVES.key not in found or table.is_own:
        return
    subject = " ".join((table.grid.name, *table.subjects[:2]))
    is_titled = _mentions(subject, INITIATIVES)
    is_named = normalise_words(table.heading(found[INITIATIVES.key]).text).startswith("ten ")
    for column in [column for column, key in table.meanings.items() if key == CLASS.key]:
        if not _may_be_grades(table, column, found[INITIATIVES.key]):
            continue
        is_own = _mentions(table.heading(column).text, INITIATIVES)
        if is_own or (is_titled and not _mentions(subject, CLASS)):
            table.meanings[column] = (
                _NOT_NEEDED.key if RESULT.key in table.meanings.values() else RESULT.key
            )
            table.understood[column] = f"{CLASS.headings}, {INITIATIVES.headings}"
        elif (is_named or is_titled) and column > found[INITIATIVES.key]:
            del table.meanings[column]


def speaks_of_duties(text: str) -> bool:
    """Return whether a text is worded like a person's class, and not like a mere grade such as "Tốt"."""
    return bool(re.search("ht|hoan thanh", normalise_words(text)))


def _may_be_grades(table: Table, column: int, initiatives: int) -> bool:
    """Return whether a column has no more cells than there are initiatives, and none speaks of duties."""
    texts = table.texts.get(column, ())
    if any(map(speaks_of_duties, (table.heading(column).text, *texts))):
        return False
    return len(texts) <= len(table.texts.get(initiatives, ()))


def _assign_in_logs(table: Table, headings: Sequence[Sequence[str]]) -> None:
    """Settle the headings that have a meaning only in a list of sanctions or of initiatives."""
    keys = set(table.meanings.values())
    if not keys.isdisjoint({CLASS.key, TITLES.key}):
        return
    for column, texts in enumerate(headings):
        heading = normalise_words(" ".join(texts))
        if DISCIPLINED.key in keys and heading in _GROUNDS:
            table.meanings.setdefault(column, _NOT_NEEDED.key)
        elif DISCIPLINED.key in keys and heading in _DATES:
            table.meanings.setdefault(column, DECISION.key)
        elif INITIATIVES.key in keys and heading in _HELPERS and COAUTHORS.key not in keys:
            keys.add(table.meanings.setdefault(column, COAUTHORS.key))


def _set_aside_interim_classes(table: Table) -> None:
    """Leave out the classes of quarters and those that persons gave themselves, if the table has the year's."""
    headings = [" ".join(texts) for texts in table.header.levels]
    years = [{period.last for period in parse_periods(text).value} for text in headings]
    interim = [_INTERIM.search(normalise_words(without_years(text))) for text in headings]
    final = [
        years[column]
        for column, key in table.meanings.items()
        if key == CLASS.key and not interim[column]
    ]
    for column, found in enumerate(interim):
        is_class = table.meanings.get(column) == CLASS.key
        is_bare = found and found[0] == found.string and column not in table.meanings
        if found and (is_class or is_bare) and any(years[column] <= each for each in final):
            table.meanings[column] = _NOT_NEEDED.key


def _has_classes(texts: Sequence[str]) -> bool:
    return sum(normalise_words(text) in CLASSES for text in texts) * 2 > len(texts)
