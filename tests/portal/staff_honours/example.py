"""One department's year: its rules, its workbook in its own layout, and a clerk who works on it over HTTP."""

import html
import io
import json
import re
import zipfile
from datetime import date

import openpyxl

from services.portal.features.rulebook.honour_rules import honour_template
from tests.portal.features.workspace.office import LAST_YEAR, text_of
from tests.portal.support.open_desk import AUTHORITY
from thidua.contracts import units as u

YEAR = LAST_YEAR
SALARY = u.BaseSalarySet(amount=2_530_000, valid_from=date(YEAR, 7, 1), basis="NĐ 1")
DETAILS = {"qd/council": "9", "qd/number": "215/QĐ-SVH", "qd/day": f"18/12/{YEAR}"}
CLASSES = {
    "E": "HTXSNV",
    "G": "Hoàn thành tốt nhiệm vụ",
    "C": "HTNV",
    "F": "Không hoàn thành",
    "-": "-",
    "?": "",
}
NAMES = {f"S{n:02}": f"Zxq Thị {letter}" for n, letter in enumerate("ABCDEGHKKMNP", 1)}
"""S08 and S09 have the same name. No other text contains "Zxq"."""
STAFF = {
    # Sex, service, classes, earlier titles, votes.
    "S01": ("Nam", 20, "GGEEE", f"CS {YEAR - 2}–{YEAR - 1}", 9),
    "S02": ("Nữ", 15, "EEEEE", f"CS {YEAR - 4}-{YEAR - 1}; CSTĐ cấp tỉnh ({YEAR - 4}–{YEAR - 2}); Bằng khen {YEAR - 2}–{YEAR - 1}; Kỷ niệm chương", 9),
    "S03": ("Nữ", 14, "GGGGG", f"Chiến sỹ thi đua cơ sở năm {YEAR - 1}", 8),
    "S04": ("Nam", 19, "GGGGG", f"CS {YEAR - 2}, {YEAR - 1}", 8),
    "S05": ("Nam", 25, "GGGGC", "", ""),
    "S06": ("Nữ", 9, "????E", "", 8),
    "S07": ("Nam", 7, "GGGGG", "", 7),
    "S08": ("Nữ", 15, "GGGGG", "", ""),
    "S09": ("Nữ", 6, "GGGGG", "", ""),
    "S10": ("Nam", 22, "GGGEE", f"CS {YEAR - 1}", ""),
    "S11": ("Nam", 8, "GGGGF", "", ""),
    "S12": ("Nữ", 0, "-----", "", ""),
}  # fmt: skip
INITIATIVES = [("S01", YEAR - 1, "Tỉnh"), ("S02", YEAR, "Cấp tỉnh"), *((code, YEAR, "Cơ sở") for code in ("S03", "S04", "S07")), ("S05", YEAR - 4, "Cơ sở")]  # fmt: skip


def rules(office, percent=25):
    fields = honour_template(office, YEAR).model_dump(mode="json")
    fields["titles"][5]["votes"], fields["quotas"][0]["percent"] = None, percent
    return u.HonourRulesSetV2.model_validate_json(json.dumps(fields))


def to_xlsx(sheets):
    book, content = openpyxl.Workbook(), io.BytesIO()
    book.remove(book.active)
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append([None if value == "" else value for value in row])
        for cell in (cell for row in sheet.iter_rows() for cell in row if cell.data_type == "f"):
            cell.data_type = "s"
    book.save(content)
    return content.getvalue()


def workbook(staff=STAFF, names=NAMES, **more_sheets):
    years = [f"Xếp loại năm {year}" for year in range(YEAR - 4, YEAR + 1)]
    persons = [
        ["DANH SÁCH CÔNG CHỨC, VIÊN CHỨC"],
        ["STT", "Mã CB", "Họ và tên", "Giới tính", "Phòng", "Số năm công tác", *years, "Khen thưởng đã có", "Số phiếu", "Xác nhận GK", "Tạm dừng xét", "Kỷ luật", "Ghi chú"],
        *(
            [n, code, names[code], sex, "Phòng A" if n <= 6 else "Phòng B", service, *map(CLASSES.get, classes), titles, votes,
             "x" * (code == "S08"), "x" * (code == "S10"), "x" * (code == "S11"), "Nghỉ thai sản 6 tháng" * (code == "S03")]
            for n, (code, (sex, service, classes, titles, votes)) in enumerate(staff.items(), 1)
        ),
    ]  # fmt: skip
    initiatives = [
        ["Mã CB", "Tác giả", "Tên sáng kiến", "Năm", "Cấp công nhận"],
        *(
            [code, names[code], "Số hóa hồ sơ của tỉnh", year, level]
            for code, year, level in INITIATIVES
        ),
    ]
    divisions = [["Tập thể", f"Xếp loại {YEAR}"], ["Phòng A", "Xuất sắc"], ["Phòng B", "Tốt"]]
    return to_xlsx(
        {"Cán bộ": persons, "Sáng kiến": initiatives, "Tập thể": divisions, **more_sheets}
    )


def edited(content, change):
    book, saved = openpyxl.load_workbook(io.BytesIO(content)), io.BytesIO()
    change(book)
    book.save(saved)
    return saved.getvalue()


def words_of(document):
    return text_of(zipfile.ZipFile(io.BytesIO(document)).read("word/document.xml").decode())


def publish(office, *events):
    office.send(
        {
            "type": data.TYPE,
            "subject": AUTHORITY,
            "data": data.model_dump(mode="json", exclude_none=True),
        }
        for data in events
    )


class Clerk:
    """The page of staff titles as a browser holds it."""

    def __init__(self, office):
        self.office, self.answers, self.fields, self.page = office, {}, {}, ""
        self._url = f"/ban-lam-viec/{office.code}/ca-nhan"

    async def open(self, content, answers=(), *more):
        self.answers = {}
        files = [("tep", (f"so{n}.xlsx", each)) for n, each in enumerate((content, *more))]
        self.page = (await self.office.client.post(self._url, files=files)).text
        self._carry(self.page)
        return await self.answer(answers) if answers else await self._confirm_if_clear()

    async def confirm(self):
        """Press the review page's button, which accepts the guesses."""
        found = re.search(r'data-confirmed="([^"]*)"', self.page)
        return await self.answer(json.loads(html.unescape(found[1])))

    async def _confirm_if_clear(self):
        """Go on if nothing is highlighted, or only unread texts, which the clerk ticks as changing nothing."""
        unread = re.findall(r'data-answer="(chua-doc/\w+)"\s+value="co">', self.page)
        if unread and len(unread) == len(self.questions):
            await self.review(dict.fromkeys(unread, "co"))
        is_clear = "data-confirmed" in self.page and not self.questions
        return await self.confirm() if is_clear else self

    def _carry(self, page):
        self.fields = dict(re.findall(r'name="(du-lieu|hat-giong)" value="([^"]*)"', page))
        if found := re.search(r'name="tra-loi" value="([^"]*)"', page):
            self.answers = json.loads(html.unescape(found[1]))

    async def show(self, part):
        """Turn to one of the year's decisions."""
        key = re.search(r'id="lan" data-answer="([^"]*)"', self.page)[1]
        return await self.answer({key: str(part)})

    async def answer(self, answers):
        await self.review(answers)
        return await self._confirm_if_clear()

    async def review(self, answers=()):
        """Send answers, and stay on the review page if it appears."""
        self.answers |= answers
        self.page = (await self.post("")).text
        self._carry(self.page)
        return self

    async def post(self, action, **more):
        data = {**self.fields, "tra-loi": json.dumps(self.answers), "viec": action, **more}
        return await self.office.client.post(self._url, data=data)

    async def download(self, action, **more):
        response = await self.post(action, **more)
        assert "content-disposition" in response.headers, self.questions
        return response.content

    async def sign(self):
        """Download the frozen workbook, sign, and return the workbook and the events."""
        review = (await self.post("ky")).text
        assert "data-events" in review, text_of(review)
        events = json.loads(html.unescape(re.search(r'data-events="([^"]*)"', review)[1]))
        self._carry(review)
        frozen = await self.download("chot")
        self.office.send(events)
        await self.answer({})
        return frozen, events

    @property
    def questions(self):
        """The causes of the review page's highlights."""
        return [
            text_of(text) for text in re.findall(r'<p id="hoi-\d+">(.*?)</p>', self.page, re.DOTALL)
        ]

    @property
    def _rows(self):
        assert not self.questions
        rows = re.findall(r'<tr id="xet-([^"]+)">(.*?)</tr>', self.page, re.DOTALL)
        return {
            text_of(head[2]).partition(" ·")[0] or text_of(head[1]): (key, row)
            for key, row in rows
            for head in [re.search(r"<summary>(.*?)<small>(.*?)</small>", row, re.DOTALL)]
        }

    def key(self, code, field, year=YEAR):
        return f"xet/{year}/{self._rows[code][0]}/{field}"

    def reasons(self, code, title):
        return text_of(
            re.search(rf'data-title="{title}"[^>]*>(.*?)<select', self._rows[code][1], re.DOTALL)[1]
        )

    @property
    def table(self):
        """Each row's cells other than "not eligible", and its reward, by staff code or name."""
        table = {}
        for code, (_, row) in self._rows.items():
            cells = re.findall(r'data-title="([^"]+)".*?<summary>(.*?)</summary>', row, re.DOTALL)
            shown = {
                title: text_of(text)
                for title, text in cells
                if text_of(text) not in {"Không đạt", "Chưa xác nhận"}
            }
            reward = text_of(row.rpartition('class="n">')[2]).replace(".", "")
            table[code] = shown | ({"đồng": int(reward)} if reward else {})
        return table

    @property
    def total(self):
        return sum(row.get("đồng", 0) for row in self.table.values())


DECIDED, UNCHANGED = "Đã có ở quyết định khác", 'data-events="[]"'


async def serials(clerk):
    """Return the certificates' numbers by the recipient's last initial."""
    found = re.findall(r"Zxq Thị (\w).*?Số sổ vàng: (\d+)", words_of(await clerk.download("in")))
    return {name: int(serial) for name, serial in found}
