"""What receivers see: submissions, files, what a form answers, and drafts whose form has changed."""

import io
import json
import re
import zipfile
from contextlib import contextmanager
from html import unescape

import httpx
import pytest

from services.portal.core.desk.tasks import available_tasks, publisher_source_uri
from services.portal.features.task_forms.draft_migration import renumbered_criteria
from services.tools.demo.format import read_scenario
from tests.portal.support.html import Page
from tests.portal.support.open_desk import OpenDesk
from tests.portal.support.two_clusters import (
    FIRST,
    OLD_SCORE_DRAFT,
    OLD_SCORE_FORM,
    SECOND,
    two_clusters,
)
from tests.support.paths import THREE
from thidua.contracts.declared import ABOUT, BY_WORD

CYCLE = "BVHTTDL/BGPB/2020"
DESK = "/ban-lam-viec"


@contextmanager
def open_site(folder, until, year=None):
    """Provide an HTTP client whose ``tasks`` function lists the open tasks of a unit or authority."""
    with (
        OpenDesk(folder, until, year) as desk,
        httpx.Client(base_url=desk.url(""), timeout=60) as client,
    ):
        ledger = desk._site.state.ledger.latest_snapshot()
        client.tasks = lambda code: available_tasks(
            ledger, publisher_source_uri(ledger, code), ledger.clock
        )
        yield client


@pytest.fixture(scope="module")
def client(tmp_path_factory):
    """Provide the seed year just before the first protest is answered."""
    folder = tmp_path_factory.mktemp("receiving")
    with open_site(folder, lambda line: "protest-resolved" in line.type) as client:
        yield client


def text_of(response):
    page = Page.read(response.text)
    assert page.faults == []
    return " ".join(page.text.split())


def report_of(client, unit):
    links = re.findall(
        rf'href="({DESK}/ban-nop/\d+)">Báo cáo năm', client.get(f"/nam/{CYCLE}/don-vi/{unit}").text
    )
    return client.get(links[0])


def test_a_submission_shows_its_sender_its_files_and_a_named_receipt(client):
    response = report_of(client, "LCA")
    assert "Nơi gửi: Sở VHTTDL Lào Cai" in text_of(response)
    assert re.search(r'data-file="Sở VHTTDL Lào Cai - [^"]+ - 2020"', response.text)
    assert 'download="Biên nhận - Sở VHTTDL Lào Cai - Báo cáo năm - 2020.jws"' in response.text
    assert re.search(r'href="/v1/receipts/[\w-]{43}\?signed=true"', response.text)
    assert f"{DESK}/LCA/sua-sai?muc=" in response.text


def test_a_visitor_without_a_key_is_told_how_to_get_access(client):
    [link, *_] = re.findall(rf'href="({DESK}/mo-tep/[^"]+)"', report_of(client, "LCA").text)
    assert "Chưa có khóa: hãy đề nghị" in text_of(client.get(unescape(link)))


def test_a_position_without_a_submission_leads_to_the_entry_page(client):
    assert client.get(f"{DESK}/ban-nop/99999").headers["location"] == "/su-kien/99999"


@pytest.mark.everyday("reports")
def test_the_archive_has_every_report_under_the_name_of_its_unit(client):
    page = client.get(f"/en{DESK}/bao-cao/{CYCLE}")
    archive = client.get(re.search(r'data-archive="([^"]+)"', page.text)[1])
    names = zipfile.ZipFile(io.BytesIO(archive.content)).namelist()
    assert "so-vhttdl-lao-cai-bao-cao-nam-2020.docx" in names
    assert len(set(names)) == page.text.count(f"{DESK}/ban-nop/") >= 7
    for part in json.loads(re.search(r"data-parts='([^']*)'", page.text)[1]):
        assert f"{part['stem'].rpartition('-tep-')[0]}.docx" in names


def form_of(client, unit, event):
    task = next(task for task in client.tasks(unit) if task.event_name == event)
    return f"{DESK}/{unit}/{task.name}"


def test_the_answer_to_a_protest_shows_the_protest_and_the_contested_points(client):
    text = text_of(client.get(form_of(client, "LCH", "protest-resolved")))
    assert "Kiến nghị về điểm · Sở VHTTDL Cao Bằng" in text
    assert "Tiêu chí I.4 " in text
    assert "Đơn vị tự chấm: 11,0" in text


def test_a_deduction_links_to_a_protest_that_shows_it_and_takes_files(client):
    unit, task = next(
        (unit, task)
        for unit in ("CBG", "DBN", "HGI", "LCA", "LCH", "LSN", "SLA")
        for task in client.tasks(unit)
        if task.event_name == "adjustment-protested"
    )
    assert f'{task.name}">Kiến nghị<' in client.get(f"{DESK}/{unit}").text
    form = client.get(f"{DESK}/{unit}/{task.name}").text
    assert 'class="answered" open' in form
    assert 'data-name="evidence"' in form


def test_every_answer_shares_its_keys_with_what_it_answers():
    for answer in BY_WORD.values():
        about = ABOUT[answer.TYPE]
        for event in (answer, *about.answers):
            assert set(about.shared_fields) <= set(event.model_fields), (answer, event)


@pytest.fixture(scope="module")
def checking(tmp_path_factory):
    """Provide the form on which SOB checks SOA, as a client and an address."""

    def is_check(line):
        return "cross-check-recorded" in line.type and line.publisher == "SOB"

    with open_site(tmp_path_factory.mktemp("checking"), is_check, read_scenario(THREE)) as client:
        yield client, form_of(client, "SOB", "cross-check-recorded")


def test_a_checker_sees_each_self_score_and_the_report(checking):
    client, form = checking
    text = text_of(client.get(form))
    assert "A.1 Nhiệm vụ chuyên môn 27,0 / 30,0" in text
    assert "Báo cáo năm, 10/11/2023" in text


def test_a_blank_row_agrees_with_the_self_score_and_an_error_stays_on_its_criterion(checking):
    client, form = checking
    rows = {
        "findings/0/criterion": "A.1", "findings/0/points": "", "findings/1/criterion": "B.1", "findings/1/reason": "Thiếu minh chứng",
    }  # fmt: skip
    review = client.post(form, data={**rows, "findings/1/points": "0"})
    event = json.loads(unescape(re.search(r'data-event="([^"]+)"', review.text)[1]))
    assert [(row["criterion"], row["points"]) for row in event["data"]["findings"]] == [
        ("B.1", "0.0")
    ]
    refused = client.post(form, data={**rows, "findings/1/points": "21"})
    [row] = [row for row in refused.text.split("<tr") if "aria-invalid" in row]
    assert "B.1 Công tác thi đua" in row


@pytest.fixture(scope="module")
def clusters(tmp_path_factory):
    year = two_clusters()
    with open_site(
        tmp_path_factory.mktemp("clusters"), lambda line: line is year.lines[-1], year
    ) as client:
        yield client


def test_one_review_covers_the_dossiers_of_several_clusters(clusters):
    assert "Hồ sơ chờ xử lý (5)" in text_of(clusters.get(f"{DESK}/BNV/ho-so"))
    typed = {"received_on": "20/12/2023"}
    for dossier, result in ((f"{FIRST}/2023/SOA", "qualified"), (f"{SECOND}/2023/SOE", "returned")):
        typed |= {f"{dossier}/result": result, f"{dossier}/postmark": "18/12/2023"}
    incomplete = clusters.post(f"{DESK}/BNV/ho-so", data=typed)
    assert incomplete.status_code == 422
    assert "SOE: Cần điền mục này" in text_of(incomplete)
    typed |= {f"{SECOND}/2023/SOE/missing": "Biên bản", f"{SECOND}/2023/SOE/reason": "Thiếu"}
    review = clusters.post(f"{DESK}/BNV/ho-so", data=typed)
    events = json.loads(unescape(re.search(r'data-events="([^"]+)"', review.text)[1]))
    assert [(event["type"].split(".")[2], event["data"]["unit"]) for event in events] == [
        ("dossier-received", "SOA"), ("dossier-received", "SOE"), ("dossier-appraised", "SOA"), ("dossier-returned", "SOE"),
    ]  # fmt: skip
    assert clusters.get(f"{DESK}/SOA/ho-so").status_code == 404


def test_the_form_for_a_dossier_opens_its_documents(clusters):
    form = clusters.get(form_of(clusters, "BNV", "dossier-received"))
    assert re.search(r'data-file="SO[A-F] - Tờ trình - 2023"', form.text)


def test_an_old_form_address_leads_to_the_current_form(clusters):
    response = clusters.get(f"{DESK}/SOA/{OLD_SCORE_FORM}")
    assert response.headers["location"] == form_of(clusters, "SOA", "score-sheet-submitted")


def test_a_draft_follows_its_criteria_and_shows_what_no_longer_fits(clusters):
    draft = {**OLD_SCORE_DRAFT, "removed_field": "Ý kiến thêm", "ban-nhap": OLD_SCORE_FORM}
    response = clusters.post(f"{DESK}/SOA/{OLD_SCORE_FORM}", data=draft)
    assert re.search(r'name="marks/1/criterion"\s+value="A.2"', response.text)
    assert re.search(r'name="marks/1/points"[^>]*value="27"', response.text)
    assert re.search(r'name="marks/0/points"[^>]*value=""', response.text)
    leftovers = text_of(response).partition("không còn chỗ trong biểu mẫu")[2]
    assert re.search("B.1 Công tác thi đua, [^:]+: Đã phát động ba đợt thi đua", leftovers)
    assert "Nội dung khác: Ý kiến thêm" in leftovers


def test_a_draft_of_a_closed_task_is_shown_and_can_move_to_a_similar_one(clusters):
    closed = clusters.post(f"{DESK}/SOA/report-submitted.00000000", data={"summary": "Đạt"})
    assert ": Đạt" in text_of(closed)
    target = re.search(r'formaction="([^"]+)"', closed.text)[1]
    moved = clusters.post(target, data={"summary": "Đạt", "ban-nhap": "report-submitted.00000000"})
    assert ">Đạt</textarea>" in moved.text


@pytest.mark.parametrize(
    ("new", "expected"),
    [
        ({"1": "1 Thu", "2": "2 Chi"}, {"1": "1", "2": "2"}),
        ({"1": "1 Chi", "2": "2 Thu"}, {"1": "2", "2": "1"}),
        ({"1": "1 Thu ngân sách", "2": "2 Chi"}, {"1": "1", "2": "2"}),
        ({"1": "1 Chi"}, {"1": None, "2": "1"}),
    ],
)
def test_a_criterion_is_recognised_by_its_name_before_its_number(new, expected):
    assert renumbered_criteria({"1": "1 Thu", "2": "2 Chi"}, new) == expected
