"""Each fact stands under its own year, and no text for people names a school year by one number."""

import html
import io
import json
import re
import zipfile
from contextlib import closing
from datetime import date
from types import SimpleNamespace
from urllib.parse import urljoin

import pytest

from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from services.portal.core.rendering.formatting import Formatter
from services.portal.staff_honours.documents import DOCUMENTS
from services.reporting.engine.database import open_engine
from services.reporting.read_models.log.entries import timeline
from services.tools.auditing.explaining import explain
from tests.audit.sealed import sealed
from tests.notifications.service import Service
from tests.portal.features.importing.review_page import Form, events_of
from tests.portal.features.papers.filled_papers import FILE, papers_of, texts
from tests.portal.features.papers.office_year import RULES, VOTED, document, publish
from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    UNITS,
    day,
    new_cluster,
    text_of,
)
from tests.portal.staff_honours.example import Clerk, to_xlsx
from tests.portal.support.html import Page
from tests.portal.support.navigation import listed_forms
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import real_now
from thidua.audit.verified_archive import hold
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua.words.years import YEAR_KINDS

DESK = f"/ban-lam-viec/{AUTHORITY}"
NEXT = f"{AUTHORITY}/K1/2026"
ONE_NUMBER = re.compile(r"(?<![\w/.:–-])202[2-8](?![\w/–-])")
PAIR = re.compile(r"202\d–202\d")
CALENDAR_TEXTS = re.compile(
    r"(tháng \d+ năm|nghỉ( lễ)?( năm|:)) \d{4}|Năm \d{4} Ngày nghỉ|dương lịch \d{4} Năm học \S+"
)
"""Dates, holidays and the choice between the kinds, which are the same for every cluster."""
UNREAD = re.compile(
    r"^/(en|tro-giup|v1|static|docs|du-lieu-mo)\b|as_of=|calendar-published|viec/(BB|DD)"
)
"""Translations, fixed texts, the past, holidays, further members' desks, and the data for programs, which keeps the stored numbers."""


def words_in(content):
    """Return the text of a Word file, a workbook, or an archive of them."""
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        return " ".join(
            text_of(archive.read(name).decode())
            if name.endswith(".xml")
            else words_in(archive.read(name))
            for name in archive.namelist()
            if name.endswith(("document.xml", "sharedStrings.xml", ".docx", ".xlsx"))
        )


async def page_text(office, path):
    return Page.read((await office.client.get(path)).text).text


async def crawl(office, *starts):
    """Return the text of the pages and downloads that links lead to. Of those that differ only in a unit or an item, one is read."""
    found, seen, queue = {}, set(), [*starts]
    with office.desk._site.state.read_models.open_snapshot() as read:
        types = dict(read.values(timeline, "position", "type"))
    for path in queue:
        shape = re.sub(
            r"(?<=su-kien/)\d+|(?<=\.)0000\d{4}", lambda at: types.get(int(at[0]), ""), path
        )
        shape = re.sub(r"(?<!viec/)\b(AA|BB|CC|DD)\b|[0-9a-f]{8,}|\d+", "", shape)
        shape = re.sub(r"(?<=\?)(?!.*(csv|xlsx)).*", "", shape).replace("csv", "xlsx")
        if shape in seen or UNREAD.search(path):
            continue
        seen.add(shape)
        response = await office.client.get(path, follow_redirects=True)
        assert not response.is_server_error, path
        media = response.headers.get("content-type", "")
        if media.startswith("text/html"):
            page = Page.read(re.sub(r"(?s)<pre.*?</pre>", "", response.text))
            found[path] = page.text
            links = (urljoin(path, link).partition("#")[0] for link in page.links)
            queue += (link for link in links if link.startswith("/"))
        elif response.content.startswith(b"PK"):
            found[path] = words_in(response.content)
        elif media.startswith(("text/csv", "text/calendar")):
            found[path] = response.text.replace("\r\n ", "")
        if "Tên năm" in found.get(path, ""):
            # A released column keeps the stored number, and the last one has its name.
            del found[path]
    return found


async def import_award(office, year, answers=None):
    """Import an award of the unit CC, and return the first page of the review."""
    path, rows = (
        f"{DESK}/nhap/khen-thuong",
        [["Đơn vị", "Năm", "Danh hiệu"], ["Đơn vị CC", year, "Giấy khen cũ"]],
    )
    first = page = (
        await office.client.post(path, files={"tep": ("a.xlsx", to_xlsx({"A": rows}))})
    ).text
    if answers:
        page = (
            await office.client.post(
                path, data=Form(page).values | {"tra-loi": json.dumps(answers)}
            )
        ).text
    values = Form(page).values | {"basis": "Sổ cũ"}
    office.send(events_of((await office.client.post(path, data=values)).text))
    return text_of(first)


def staff_list(year, sanction=""):
    return to_xlsx({"Cán bộ": [
        [f"KẾT QUẢ XẾP LOẠI NĂM {year.upper()}"],
        ["Họ và tên", "Xếp loại", "Số phiếu", "Xác nhận GK", "Kỷ luật"],
        ["Zxq Thị A", "HTXSNV", 9, "x", sanction],
    ]})  # fmt: skip


DECISION = {"qd/council": "9", "qd/number": "45/QĐ-CC", "qd/day": "15/6/2026"}


@pytest.mark.parametrize(
    ("kind", "before", "name", "after", "wrong"),
    [
        ("calendar", "2024", "2025", "2026", PAIR),
        ("school", "học 2024–2025", "học 2025–2026", "học 2026–2027", ONE_NUMBER),
    ],
    ids=["calendar", "school"],
)
async def test_every_page_download_mail_and_paper_names_the_year(
    tmp_path, kind, before, name, after, wrong
):
    office = new_cluster(tmp_path)
    source = EventSource(
        SealedLog(tmp_path / "archive"), open_engine(f"sqlite:///{tmp_path}/read.sqlite3")
    )
    with closing(
        Service(SimpleNamespace(source=source, archive=office.desk._archive), tmp_path / "mail")
    ) as post:
        post.now = real_now()
        post.subscribe(AUTHORITY, *UNITS)
        start = {
            "to-chuc/loai-nam": kind,
            "to-chuc/leadership": "vote",
            "quy-che/ngay": day("15/9"),
        }
        await office.sign(
            RANKED | RULES | start | {f"ky-giao-uoc/{unit}": day("20/9") for unit in UNITS}
        )
        await office.sign(VOTED | {"phieu/chair/0/co/BB": "4"})
        decided = {"so": "15/QĐ-X", "ngay": day("25/12"), "tep": FILE}
        await office.sign(
            {"to-trinh/tep": FILE, "to-trinh/ngay": day("8/12")}
            | {f"quyet-dinh/CC/co-tinh/{key}": text for key, text in decided.items()}
        )
        await office.sign({"quy-che/ngay": "5/9/2026"}, NEXT)
        suspended = {"unit": "DD", "reason": "Đang thanh tra", "basis": "QĐ 9"}
        office.send([{"type": u.UnitSuspended.TYPE, "subject": NEXT, "data": suspended}])
        post.now = real_now()
        post.write()
        mails = {
            f"mail {n}": f"{mail.subject} {mail.body}" for n, mail in enumerate(post.deliver())
        }
    assert any(f"năm {after}" in text for text in mails.values()), mails
    shown = mails | {"import": await import_award(office, f"Năm {before}")}

    clerk = await Clerk(office.unit("CC")).open(staff_list(name), DECISION)
    shown["staff review"] = Page.read((await clerk.post("ky")).text).text
    frozen, _ = await clerk.sign()
    shown["staff"] = Page.read(clerk.page).text
    for action in ("in", *(f"{paper}.docx" for paper in DOCUMENTS if paper != "to-trinh")):
        shown[action] = words_in(await clerk.download(action))
        assert f"năm {name}" in shown[action], action
    await clerk.open(frozen)
    assert "Đã ký quyết định" in clerk.page
    assert "khác bản đã ký" not in clerk.page
    shown["staff reading"] = Page.read((await clerk.review({"xem-tep": "yes"})).page).text

    shown |= {key: " ".join(texts(paper.blocks)) for key, paper in papers_of(office).items()}
    log = list(enumerate(office.desk.door.raw, 1))
    archive, policy, _ = sealed(office.desk.founding, log, tmp_path, tmp_path / "copy")
    chain = explain(hold(archive, policy), ["award", CYCLE, "CC", "co-tinh"])
    shown["explain"] = " ".join(texts((chain.conclusion, *chain.links.values())))
    assert f"quy định thi đua năm {name}" in shown["explain"]
    shown |= await crawl(
        office, f"/nam/{CYCLE}", "/don-vi/CC", "/", DESK, "/ban-lam-viec/CC", "/thong-ke"
    )
    assert f"năm {after}" in await page_text(office, f"/nam/{NEXT}")
    faults = {
        text[max(found.start() - 40, 0) : found.end() + 10]: place
        for place, whole in shown.items()
        for text in [CALENDAR_TEXTS.sub("", whole)]
        for found in wrong.finditer(text)
    }
    assert not faults

    statistics = shown["/thong-ke"]
    assert f"Thống kê khen thưởng năm {name} " in statistics
    assert "Lao động tiên tiến Cá nhân 1 –" in statistics
    assert re.search(r"Cờ thi đua\D* Đơn vị 1 0", statistics)
    assert "Giấy khen cũ Đơn vị 0 1" in statistics
    assert "chưa ghi rõ năm học" not in statistics
    assert f"{before.split()[-1]} – – Giấy khen cũ" in shown["/don-vi/CC"]


async def school_bloc(folder, version=NEWEST):
    office = new_cluster(folder, judge_version=version)
    await office.sign(SET_UP | {"to-chuc/loai-nam": "school", "quy-che/ngay": day("15/9")})
    return office


async def test_the_kind_of_year_is_seen_before_the_first_signature_and_holds_for_an_earlier_year(
    tmp_path,
):
    office = new_cluster(tmp_path)
    assert "Nhập lại năm 2025 hoặc năm học 2025–2026" in await page_text(office, DESK)
    assert "Cụm số 1, năm học 2025–2026" in await office.tab(
        "quy-che", {"to-chuc/loai-nam": "school"}
    )
    await office.sign(
        {
            "quy-che/mau": "truong-hoc",
            "quy-che/can-cu": "QĐ 1",
            "lanh-dao/0": "AA",
            "quy-che/ngay": "5/9/2026",
        },
        NEXT,
    )
    assert "Nhập lại năm học 2025–2026" in await page_text(office, DESK)
    await office.sign(SET_UP | {"quy-che/ngay": day("15/9")})
    assert "năm học 2025–2026" in await page_text(office, f"/nam/{CYCLE}")
    await office.sign({"to-chuc/loai-nam": "calendar"})
    assert "năm học 2025–2026" not in await page_text(office, f"/nam/{CYCLE}")


async def test_a_year_cannot_become_a_school_year_that_begins_after_its_scores(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(RANKED | {"diem/ngay-chot": day("20/6")})
    assert "sẽ bắt đầu ngày 01/09/2025" in await office.obstacles({"to-chuc/loai-nam": "school"})


async def test_staff_titles_of_an_older_log_are_assumed_until_the_office_states_their_year(
    tmp_path,
):
    office = await school_bloc(tmp_path, 5)
    clerk = await Clerk(office.unit("CC")).open(staff_list("2026"), DECISION)
    assert "cần áp dụng bộ quy tắc mới" in clerk.page
    frozen, _ = await clerk.sign()
    assert re.search(
        "năm học 2025–2026 .* chưa ghi rõ năm học", await page_text(office, "/thong-ke")
    )

    publish(
        office, u.JudgeActivatedV2(at_once=True, service="units", version=u.HonourRulesSetV2.SINCE)
    )
    for answers, name in (({}, "học 2025–2026"), ({"loai-nam/CC": "calendar"}, "2026")):
        _, events = await (await clerk.open(frozen, answers)).sign()
        assert [event["type"] for event in events] == [u.HonourRulesSetV2.TYPE]
        statistics = await page_text(office, "/thong-ke")
        assert f"Thống kê khen thưởng năm {name} " in statistics
        assert "chưa ghi rõ năm học" not in statistics


async def test_a_schools_award_with_one_number_is_assumed_until_its_year_is_stated(tmp_path):
    office = await school_bloc(tmp_path)
    old = {"unit": "CC", "year": 2023, "reference": "co", "title_vi": "Cờ", "basis": "Sổ"}
    marked = old | {"year": 2020, "reference": "co-nam-hoc"}
    by_start = old | {"year": 2017, "decided_on": date(2018, 8, 1)}
    publish(office, *(u.AwardImported(**each) for each in (old, marked, by_start)))
    page = await page_text(office, "/don-vi/CC")
    assert re.findall(r"(\S+) – – Cờ nhập từ hồ sơ( năm học tạm)?", page) == [
        ("2022–2023", " năm học tạm"), ("2019–2020", ""), ("2017–2018", " năm học tạm"),
    ]  # fmt: skip

    publish(office, u.AwardImportedV2(**old, year_kind="school-by-start"), correction="Ghi rõ năm")
    assert "Đó là năm nào?" in await import_award(office, "2021", {"hoi/loai-nam": "calendar"})
    page = await page_text(office, "/don-vi/CC")
    assert "2023–2024 – – Cờ nhập từ hồ sơ 2021 – – Giấy khen cũ nhập từ hồ sơ 2019" in page


async def form_path(office, event, *pages):
    forms = [form for page in pages for form in listed_forms((await office.client.get(page)).text)]
    return next(form for form in forms if f"/{event}." in form)


async def test_the_form_of_an_earlier_award_takes_a_school_year_by_name(tmp_path):
    office = new_cluster(tmp_path)
    path = await form_path(
        office, "award-imported", f"{DESK}/danh-muc/don-vi", f"{DESK}/danh-muc/quy-dinh"
    )
    form = (await office.client.get(path)).text
    assert 'value="2023–2024"' in form
    assert re.search(r'value="calendar"[^>]*(checked|selected)', form)
    values = {"unit": "CC", "year": "2023–2024", "title_vi": "Cờ", "basis": "Sổ cũ"}
    review = html.unescape((await office.client.post(path, data=values)).text)
    assert re.search(r'"year": ?2024,.*"year_kind": ?"school"', review)


async def test_the_form_that_opens_a_first_year_says_its_kind(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    office.send(
        [
            {
                "type": u.ClusterFormed.TYPE,
                "subject": AUTHORITY,
                "data": {
                    "cluster": "K2",
                    "name_vi": "Cụm số 2",
                    "valid_from": "2020-01-01",
                    "basis": "QĐ 1",
                },
            }
        ]
    )
    await office.sign({"lanh-dao/0": "CC"}, NEXT)
    path = await form_path(office, "cycle-opened", f"{DESK}/dieu-hanh/{AUTHORITY}/K2/2026")
    assert (
        "là năm dương lịch: Cụm số 2."
        in (await office.client.post(path, data={"basis": "KH 1"})).text
    )


async def test_a_refusal_names_the_school_year_of_an_office(tmp_path):
    office = await school_bloc(tmp_path)
    award = {"unit": "CC", "year": 2025, "reference": "co", "title_vi": "Cờ", "basis": "Sổ"}
    publish(office, u.AwardImportedV2(**award, year_kind="school-by-start"))
    with office.desk._site.state.read_models.open_snapshot() as read:
        formatter = Formatter("vi", read)
        for fact in (
            Phrase.HONOURS("CC", 2026),
            Phrase.HONOUR_RULES("CC", 2026),
            Phrase.IMPORTED_AWARD("CC", 2025),
        ):
            problem = {"code": Code.ALREADY_DONE, "facts": {"what": fact}}
            assert re.search(
                "năm học 2025–2026 .*của Đơn vị CC",
                formatter.explain_refusal(problem, AUTHORITY)["detail"],
            )


async def test_a_template_suggests_its_terms_but_nothing_for_a_removed_title(tmp_path):
    draft = SET_UP | {"quy-che/mau": "truong-hoc", "danh-hieu/tap-the-xuat-sac/ten": ""}
    values = await new_cluster(tmp_path).values("quy-che", draft)
    assert (values["to-chuc/kind_vi"], values["to-chuc/head_vi"]) == ("Cụm", "Hiệu trưởng")
    assert values["danh-hieu/giay-khen/cap"]
    assert "danh-hieu/tap-the-xuat-sac/cap" not in values


async def test_a_dated_sanction_counts_in_the_school_year_of_its_day(tmp_path):
    clerk = Clerk(new_cluster(tmp_path))
    for dated, name in (("15/10/2025", "2025–2026"), ("15/3/2025", "2024–2025")):
        await clerk.open(staff_list("học 2025-2026", f"Khiển trách ngày {dated}"))
        assert f"kỷ luật năm học {name}" in (await clerk.review({"xem-tep": "yes"})).page


@pytest.mark.parametrize("kind", YEAR_KINDS.values(), ids=YEAR_KINDS)
def test_a_years_name_gives_back_its_number(kind):
    assert [kind.number(kind.name(year)) for year in (1999, 2000, 2026)] == [1999, 2000, 2026]
    assert kind.number("2024-2026") is None
    assert kind.number("2025" if kind.is_split else "2025-26") is None


async def test_years_of_different_kinds_name_each_other_by_their_own_kind(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(RANKED | RULES | {"to-chuc/leadership": "vote"})
    await office.sign(VOTED | {"phieu/chair/0/co/BB": "4"})
    await office.sign({"to-trinh/bien-ban": FILE})

    await office.sign({"to-chuc/loai-nam": "school", "quy-che/ngay": "5/9/2026"}, NEXT)

    assert "← Năm 2025 " in text_of(await office.tab("quy-che", cycle=NEXT))
    conference = text_of(await office.tab("hoi-nghi"))
    assert "Năm học 2026–2027 →" in conference
    assert "Bầu Trưởng khối 2026–2027" in conference
    assert "Trưởng khối năm học 2026–2027" in await page_text(office, f"/nam/{CYCLE}/van-ban")
    assert "Trưởng khối năm học 2026–2027" in await document(office, "bien-ban-hoi-nghi/hoi-nghi-1")
    assert not await office.api("outdated")


@pytest.mark.parametrize(
    ("first", "later", "name"),
    [("calendar", "school", "2024"), ("school", "calendar", "2024–2025")],
)
async def test_an_earlier_year_is_of_the_kind_of_the_year_that_follows_it(
    tmp_path, first, later, name
):
    office, earlier = new_cluster(tmp_path), f"{AUTHORITY}/K1/2024"
    await office.sign(SET_UP | {"to-chuc/loai-nam": first, "quy-che/ngay": day("15/9")})
    await office.sign({"to-chuc/loai-nam": later, "quy-che/ngay": "5/9/2026"}, NEXT)

    assert f'value="{first}" selected' in await office.tab("quy-che", cycle=earlier)
    with office.desk._site.state.read_models.open_snapshot() as read:
        assert Formatter("vi", read).year_span(earlier) == name


async def test_the_review_warns_of_deadlines_that_precede_the_school_year(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | {"han/registration": day("24/3")})
    school, warning = {"to-chuc/loai-nam": "school"}, "lại trước ngày đó"

    # A new kind of year does not take over the last year's deadlines, so that one is typed.
    for cycle, year, typed in ((CYCLE, 2025, {}), (NEXT, 2026, {"han/registration": "24/3/2026"})):
        review = text_of((await office.post("", school | typed, cycle)).text)
        assert re.search(rf"01/09/{year}, [^.]*{warning}: [^;.]*\(24/03/{year}\)\.", review)
        moved = school | {"han/registration": f"24/9/{year}"}
        assert warning not in (await office.post("", moved, cycle)).raise_for_status().text
