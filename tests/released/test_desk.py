"""A year's draft and a frozen staff workbook of a release open whole at today's desk, on that release's log."""

import json
import re
import shutil

import pytest
from lxml import html

from services.portal.core.workspace.draft import parse_draft
from services.tools.demo.sandbox import JUDGES
from tests.portal.features.workspace.office import Office, text_of
from tests.portal.staff_honours.example import DECIDED, Clerk, edited, publish, serials, words_of
from tests.portal.support.open_desk import AUTHORITY, ORIGIN
from tests.released.opened import JUDGE_VERSIONS, releases_with, unpacked
from tests.released.resumed_desk import ResumedDesk, policy_of
from tests.released.write_cursor import deliver_until
from thidua.audit.checks import Verdict
from thidua.audit.honours import read_workbook
from thidua.audit.verifying import Task, verify
from thidua.client.door_client import Publisher
from thidua.contracts import SERVICES
from thidua.contracts import units as u
from thidua.log.entry import read_entry
from thidua.signing import parse_jws
from thidua.tlog.key_fingerprint import read_claimed_policy

# New events must arrive after the recorded ones, which may be later than the fixed date.
pytestmark = pytest.mark.real_clock


@pytest.fixture(params=releases_with("desk"))
def release(request):
    return request.param


@pytest.fixture
def recording(release, tmp_path):
    return unpacked("desk", tmp_path / "recording", release)


@pytest.fixture
def shown(recording):
    return json.loads((recording / "shown.json").read_text(encoding="utf-8"))


@pytest.fixture
def office(recording, tmp_path):
    return resumed_office(recording, tmp_path)


def resumed_office(recording, folder):
    desk = ResumedDesk(recording, folder)
    root = desk.founding
    return Office(desk, Publisher(ORIGIN, f"/authorities/{AUTHORITY}", root.root_kid, root.root))


async def test_its_draft_shows_every_change_and_gives_the_same_results(recording, shown, office):
    text, cycle = (recording / "draft.json").read_text(encoding="utf-8"), shown["cycle"]
    for slug, cells in shown["cells"].items():
        address = f"/ban-lam-viec/{AUTHORITY}/nam/{cycle}/{slug}"
        page = (await office.client.post(address, data={"nhap": text})).raise_for_status().text
        inputs = {one.name: one.get("value") for one in html.fromstring(page).xpath("//input")}
        assert inputs.items() >= cells.items()

    await office.sign(shown["answers"] | parse_draft(text), cycle)

    assert await office.ranking(cycle) == shown["ranking"]
    awards = (await office.api("awards", cycle))["rows"]
    assert sorted([row["unit"], row["award"]] for row in awards) == shown["proposals"]
    # These three are not in an input of a tab: a note, a text of two lines and a file.
    logged = json.dumps([json.loads(parse_jws(read_entry(at, raw).jws).payload) for at, raw in enumerate(office.desk.door.raw, 1)], ensure_ascii=False)  # fmt: skip
    for typed in ("“số hóa”", "Giao Cụm trưởng trình khen.", "ab" * 32):
        assert typed in logged


async def test_its_staff_workbook_opens_with_its_decision_and_verifies(recording, shown, office):
    workbook = recording / "staff.xlsx"
    # The department signs nothing here, so its page needs no key.
    office.code = "SVH"
    clerk = await Clerk(office).open(workbook.read_bytes())
    assert clerk.table == shown["staff"]
    review = (await clerk.post("ky")).text
    assert 'data-events="[]"' in review, text_of(review)
    certificates = words_of(await clerk.download("in"))
    assert re.findall(r"Số sổ vàng: (\d+)", certificates) == ["01", "02", "03", "04", "05"]

    (saved := recording / "saved.xlsx").write_bytes(await clerk.download("luu"))
    for path in (workbook, saved):
        task = Task(
            recording / "archive", policy_of(recording), JUDGES, honours=read_workbook(path)
        )
        verified = verify(task)
        assert not verified.fails
        assert {one.check: one.verdict for one in verified.results}["V19"] is Verdict.HOLDS


async def test_a_second_staff_decision_follows_the_one_that_it_recorded(
    release, recording, shown, office
):
    version = u.HonoursDecidedV2.SINCE
    if JUDGE_VERSIONS[release] < version:
        publish(
            office,
            *(u.JudgeActivatedV2(service=x, version=version, at_once=True) for x in SERVICES),
        )
    clerk = await Clerk(office.unit("SVH", "2")).open((recording / "staff.xlsx").read_bytes())
    year = shown["cycle"].rpartition("/")[2]
    await clerk.show(2)
    await clerk.answer({"qd/number/2": "230/QĐ-SVH", "qd/day/2": f"28/12/{year}"})
    await clerk.answer(
        {clerk.key("S10", "hold", year): "no", clerk.key("S10", "votes/CSTĐCS", year): "9"}
    )
    assert clerk.table["S01"]["CSTĐCS"] == DECIDED

    both, [event] = await clerk.sign()

    assert (event["data"]["part"], event["data"]["reward"]) == (2, 2_530_000)
    assert "correction" not in event
    assert await serials(clerk) == {"M": 6}
    await clerk.open(both)
    await clerk.show(1)
    assert 'data-events="[]"' in (await clerk.post("ky")).text
    (saved := recording / "both.xlsx").write_bytes(both)
    # The test desk seals the continued log with a key of its own.
    archive = recording.parent / "archive" / "archive"
    task = Task(archive, read_claimed_policy(archive), JUDGES, honours=read_workbook(saved))
    verdicts = {one.check: one.verdict for one in verify(task).results}
    assert Verdict.FAILS not in verdicts.values()
    assert verdicts["V13"] is verdicts["V19"] is Verdict.HOLDS


@pytest.mark.parametrize("release", releases_with("decisions"))
async def test_its_workbook_with_several_decisions_opens_and_verifies(release, tmp_path):
    recording = unpacked("decisions", tmp_path / "recording", release)
    shown = json.loads((recording / "shown.json").read_text(encoding="utf-8"))
    office, workbook = resumed_office(recording, tmp_path), recording / "staff.xlsx"
    office.code = "SVH"
    clerk = await Clerk(office).open(workbook.read_bytes())
    for part, table in enumerate(shown["staff"], 1):
        assert (await clerk.show(part)).table == table
        assert 'data-events="[]"' in (await clerk.post("ky")).text

    (saved := recording / "saved.xlsx").write_bytes(await clerk.download("luu"))
    for path in (workbook, saved):
        task = Task(
            recording / "archive", policy_of(recording), JUDGES, honours=read_workbook(path)
        )
        verified = verify(task)
        assert not verified.fails
        assert {one.check: one.verdict for one in verified.results}["V19"] is Verdict.HOLDS

    def appraise_next_year(book):
        head, *rows = book["Cá nhân"].rows
        column = [cell.value for cell in head].index(f"Xếp loại {shown['year'] + 1}")
        for row in rows:
            row[column].value = "Tốt"

    await clerk.open(edited(workbook.read_bytes(), appraise_next_year))
    # Only 0.5.0 wrote a hold without its year.
    if release == "0.5.0":
        [hold] = clerk.questions
        assert "Tạm dừng xét" in hold
        await clerk.confirm()
    assert "Tạm dừng xét" not in clerk.table["S10"].values()


@pytest.mark.parametrize("release", releases_with("cursor"))
async def test_a_subscriber_resumes_after_the_cursor_that_it_saved(release, tmp_path):
    recording = unpacked("cursor", tmp_path / "recording", release)
    shutil.copytree(recording / "keys", tmp_path / "site" / "keys")
    with ResumedDesk(recording, tmp_path / "site") as desk:
        [event] = await deliver_until(desk, recording / "cursor", lambda _: True)
    assert event.id == (recording / "next").read_text(encoding="utf-8")
