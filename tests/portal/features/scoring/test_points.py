"""A unit whose points others changed finds them on its desk, with their reason and the way to protest."""

import re

import pytest

from tests.portal.features.scoring.desk_pages import desk_of, shown
from tests.portal.features.workspace.office import (
    CYCLE,
    SET_UP,
    day,
    new_cluster,
    scores,
    scoring_table,
    text_of,
)
from tests.portal.support.moments import chair_answers, chair_opens


def parts(page):
    """Return the markup of the unit's standing, and what follows it."""
    standing, _, rest = page.partition('class="card standing"')[2].partition("</section>")
    return standing, rest


async def test_changed_points_stand_before_those_that_were_kept(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    changed, kept = parts(await desk_of("LSN", tmp_path_factory, chair_answers))
    assert re.search(
        "Thể dục thể thao : tự chấm 12,0, được 11,5 .* Minh chứng chưa đủ", text_of(changed)
    )
    [lowered] = re.findall(r'/score-protested\.[^"]+', changed)
    assert kept.count("/score-protested.") > 1
    assert lowered not in kept


@pytest.mark.everyday("scoring")
async def test_a_protest_claims_what_the_unit_gave_itself(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    changed = parts(await desk_of("LSN", tmp_path_factory, chair_answers))[0]
    [path] = re.findall(r'href="([^"]+/score-protested\.[^"]+)"', changed)
    form = await shown(path, tmp_path_factory, chair_answers)
    assert re.search(r'name="claimed"[^>]* value="12,0"', form)
    assert "Tối đa: 12,0." in form
    typed = {"claimed": "11", "reason": "Minh chứng đã gửi"}
    review = await shown(path, tmp_path_factory, chair_answers, typed)
    assert "Điểm đề nghị không cao hơn điểm hiện nay (11,5)." in review


async def test_a_protest_stays_on_the_desk_until_it_is_answered(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    page = await desk_of("CBG", tmp_path_factory, chair_answers)
    assert "kiến nghị ngày 12/11/2020, đề nghị 11,0 điểm. Đang chờ trả lời" in text_of(
        parts(page)[0]
    )


async def test_there_is_nothing_to_protest_against_once_scoring_is_closed(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    page = await desk_of("LSN", tmp_path_factory, chair_opens)
    assert "/score-protested." not in page
    assert "Kiến nghị" not in text_of(parts(page)[0])


async def test_a_page_says_when_its_self_score_leaves_out_the_claimed_bonus(tmp_path):
    item = {"code": "sk", "name_vi": "Sáng kiến", "kind": "bonus", "maximum": "2"}
    table = scoring_table(("1", 60), ("2", 40), bonus_cap="5", adjustment_items=[item])
    office = new_cluster(tmp_path)
    claims = scores("tu-cham", DD=(58, 38), CC=(50, 30)) | {"tu-cham/DD/sk": "2"}
    await office.sign(SET_UP | {"quy-che/bang-diem": table})
    for unit in ("CC", "DD"):
        await office.unit(unit).sign({k: v for k, v in claims.items() if f"/{unit}/" in k})
    agreed = scores(AA=(50, 31), BB=(55, 35), CC=(50, 30), DD=(58, 38)) | {"cum-cham/DD/sk": "1,5"}
    await office.sign(agreed | {"diem/ngay-chot": day("20/11")})

    said = {
        page: "chưa gồm điểm thưởng" in (await office.client.get(f"/nam/{CYCLE}/{page}")).text
        for page in ("xep-hang", "don-vi/DD", "don-vi/CC")
    }

    assert said == {"xep-hang": True, "don-vi/DD": True, "don-vi/CC": False}


async def test_a_protest_against_a_lowered_bonus_claims_what_the_unit_asked_for(tmp_path):
    item = {"code": "sk", "name_vi": "Sáng kiến", "kind": "bonus", "maximum": "2"}
    table = scoring_table(("1", 60), ("2", 40), bonus_cap="5", adjustment_items=[item])
    authority = new_cluster(tmp_path)
    await authority.sign(SET_UP | {"quy-che/bang-diem": table})
    unit = authority.unit("DD")
    await unit.sign(scores("tu-cham", DD=(58, 38)) | {"tu-cham/DD/sk": "2"})
    await authority.sign(
        scores(DD=(58, 38)) | {"cum-cham/DD/sk": "1,5", "diem/ngay-cham": day("15/11")}
    )

    [path] = set(re.findall(r'href="([^"]+/adjustment-protested[^"]+)"', await unit.tab("diem")))

    assert re.search(r'name="claimed"[^>]* value="2,0"', (await unit.client.get(path)).text)
