"""What was recorded under a criterion stays with it when the scoring table is revised."""

import html
import json
import random
import re
from http import HTTPStatus

import pytest

from services.portal.core.workspace.draft import Change, format_draft
from services.portal.features.rulebook.kept_numbers import follows_numbering, with_kept_numbers
from tests.portal.features.workspace.office import (
    AUTHORITY,
    CYCLE,
    WITHOUT_TABLE,
    day,
    new_cluster,
    scores,
    scoring_table,
    text_of,
)
from tests.portal.support.table_files import workbook_of
from thidua.contracts.rulebook import ScoringTableV5
from thidua_server.rules.revised_tables import first_reassigned

TABLE = "quy-che/bang-diem"
ROWS = {"Nhiệm vụ": 40, "Cải cách": 30, "Phong trào": 30}
SCORED = scores(AA=(38, 28, 15), BB=(38, 15, 27)) | {"diem/ngay-cham": day("18/11")}
CLOSED = {"diem/ngay-chot": day("20/11")}


def numbered(rows):
    return scoring_table(
        *((str(n), most, {"name_vi": name}) for n, (name, most) in enumerate(rows.items(), 1))
    )


def without(name):
    return {other: most for other, most in ROWS.items() if other != name}


@pytest.fixture
async def office(tmp_path):
    office = new_cluster(tmp_path, ("AA", "BB"))
    await office.sign(WITHOUT_TABLE | {TABLE: numbered(ROWS)} | SCORED)
    return office


async def imported(office, rows, draft=(), answers=()):
    """Return the import page of a table, and the texts that it puts into the draft."""
    lines = [
        ["TT", "Nội dung", "Điểm chuẩn"],
        *([n, *row] for n, row in enumerate(rows.items(), 1)),
    ]
    fields = {
        "nhap": format_draft({key: Change(text) for key, text in dict(draft).items()}),
        "tra-loi": json.dumps(dict(answers)),
    }
    address = f"/ban-lam-viec/{AUTHORITY}/nhap/bang-diem/{CYCLE}"
    files = {"tep": ("tep.xlsx", workbook_of({"Sheet1": lines}))}
    page = (await office.client.post(address, data=fields, files=files)).text
    found = re.search(r'data-drafts="([^"]*)"', page)
    changes = json.loads(html.unescape(found[1]))[CYCLE] if found else []
    return page, {key: text[0] for key, *text in changes if text}


async def review(office, draft):
    answer = await office.post("", draft)
    assert answer.status_code == HTTPStatus.OK, text_of(answer.text)
    return text_of(answer.text)


def codes_by_name(text):
    return {line["name_vi"]: line["code"] for line in json.loads(text)["criteria"]}


async def test_points_stay_with_their_criterion_when_an_import_removes_a_row(office):
    _, draft = await imported(office, without("Cải cách"))
    assert "“Cải cách” sẽ không còn được tính" in await review(office, draft)
    await office.sign(draft | CLOSED)
    assert await office.ranking() == ["BB 65", "AA 53"]


async def test_points_follow_a_name_that_is_typed_into_another_row_even_if_signing_is_interrupted(
    office,
):
    draft = {
        "tieu-chi/2/ten": Change("Phong trào", "Cải cách"),
        "tieu-chi/3/ten": Change("", "Phong trào"),
        "tieu-chi/3/diem": Change("", "30"),
    }
    events, resumed = await office.plan(draft | CLOSED)
    office.send(events[:1])
    await office.sign(resumed)
    assert await office.ranking() == ["BB 65", "AA 53"]


async def test_unsigned_points_stay_with_their_criterion(tmp_path):
    office = new_cluster(tmp_path, ("AA", "BB"))
    draft = WITHOUT_TABLE | {TABLE: numbered(ROWS)} | SCORED
    _, revised = await imported(office, dict(reversed(ROWS.items())), draft)
    assert codes_by_name(revised[TABLE]) == codes_by_name(draft[TABLE])


async def test_an_import_asks_what_became_of_a_scored_criterion_whose_name_it_lacks(office):
    rows = {"Nhiệm vụ": 40, "Chuyển đổi số": 30, "Thi đua": 30, "Cải cách": 30}
    page, _ = await imported(office, rows)
    assert "“Phong trào” đã có điểm" in text_of(page)
    [key] = set(re.findall(r"hoi/[0-9a-f]{12}", page))
    _, draft = await imported(office, rows, answers={key: "3"})
    assert codes_by_name(draft[TABLE]) == {
        "Nhiệm vụ": "1",
        "Chuyển đổi số": "4",
        "Thi đua": "3",
        "Cải cách": "2",
    }


@pytest.mark.parametrize(
    ("draft", "question"),
    [
        (
            {"tieu-chi/2/ten": Change("Chuyển đổi số")},
            "“Cải cách” sẽ được tính cho “Chuyển đổi số”",
        ),
        ({"tieu-chi/2/diem": Change("300")}, "đổi từ 30 thành 300"),
    ],
)
async def test_the_review_asks_about_a_new_name_or_maximum(office, draft, question):
    assert question in await review(office, draft)


async def test_a_tie_step_follows_its_criterion(tmp_path):
    office = new_cluster(tmp_path, ("AA", "BB"))
    events, _ = await office.plan(WITHOUT_TABLE | {TABLE: numbered(ROWS)})
    [rulebook] = (event for event in events if "rulebook-adopted" in event["type"])
    rulebook["data"]["ties"] = [
        {"by": "criterion", "group": "2"},
        {"by": "criterion", "group": "3"},
    ]
    office.send(events)
    events, _ = await office.plan({TABLE: numbered(without("Cải cách"))})
    assert events[0]["data"]["ties"] == [{"by": "criterion", "group": "2"}]
    assert codes_by_name(json.dumps(events[0]["data"]["scoring"]))["Phong trào"] == "2"


@pytest.mark.parametrize("seed", range(6))
async def test_no_total_changes_without_a_question_when_rows_are_removed_inserted_and_swapped(
    office, seed
):
    chance = random.Random(seed)
    rows = chance.sample([*ROWS.items()], 2 + seed % 2)
    rows[chance.randrange(len(rows)) : 0] = [("Chuyển đổi số", 10)] * (seed % 3 > 0)
    page, draft = await imported(office, dict(rows))
    for key in set(re.findall(r"hoi/[0-9a-f]{12}", page)):
        _, draft = await imported(office, dict(rows), answers={key: "-"})
    removed = ROWS.keys() - dict(rows).keys()
    assert ("sẽ không còn được tính" in await review(office, draft)) == bool(removed)
    if code := codes_by_name(draft[TABLE]).get("Chuyển đổi số"):
        draft |= {f"cum-cham/{unit}/{code}": "0" for unit in ("AA", "BB")}
    await office.sign(draft | CLOSED)
    kept = [number for number, name in enumerate(ROWS, 1) if name not in removed]
    totals = {
        f"{unit} {sum(int(SCORED[f'cum-cham/{unit}/{n}']) for n in kept)}" for unit in ("AA", "BB")
    }
    assert set(await office.ranking()) == totals


def table_of(sections):
    lines = [
        {"code": f"{group}.{n}", "group": group, "name_vi": name, "maximum": "10"}
        | ({"section": f"{group}. {title}"} if n == 1 else {})
        for group, (title, names) in zip(("I", "II", "III", "IV"), sections, strict=False)
        for n, name in enumerate(names, 1)
    ]
    return ScoringTableV5.model_validate_json(
        json.dumps({"total": str(10 * len(lines)), "step": "1", "criteria": lines})
    )


def places(table):
    titles = {
        line.group: line.section.partition(". ")[2] for line in table.criteria if line.section
    }
    return {line.code: (titles[line.group], line.name_vi) for line in table.criteria}


@pytest.mark.parametrize("seed", range(40))
def test_no_scored_number_ever_passes_to_another_criterion(seed):
    chance = random.Random(seed)
    sections = [
        (title, ["Báo cáo", *(f"{title} {n}" for n in range(3))])
        for title in ("Dân vận", "Giám sát", "Tổ chức")
    ]
    old = table_of(sections)
    for step in range(chance.randint(1, 3)):
        rows = chance.choice([sections, *(names for _, names in sections)])
        first, second = (chance.randrange(len(rows)) for _ in range(2))
        change = chance.choice(["remove", "insert", "swap"])
        if change == "swap":
            rows[first], rows[second] = rows[second], rows[first]
        elif change == "remove" and rows[1:]:
            del rows[first]
        elif rows is not sections:
            rows.insert(first, f"Mới {step}")
    revised = table_of(sections)
    removed = {
        code: None for code, place in places(old).items() if place not in places(revised).values()
    }
    kept = with_kept_numbers(revised, old.criteria, old.lines, removed)
    assert list(places(kept).values()) == list(places(revised).values())
    assert {code: place for code, place in places(kept).items() if code in old.lines} == {
        code: place for code, place in places(old).items() if code not in removed
    }
    assert first_reassigned(old.criteria, kept.criteria, old.lines) is None


def test_a_number_alone_names_no_criterion_once_the_numbers_are_out_of_order():
    assert follows_numbering(["I.1", "I.2", "II.1", "IX.10"])
    assert not follows_numbering(["1", "4", "2"])
    assert not follows_numbering(["II.1", "I.1"])
