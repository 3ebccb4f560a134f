"""The authority's page of dossiers: what one lacks beside the others is marked before anybody receives it."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from tests.portal.support.open_desk import stopped_before

if TYPE_CHECKING:
    from services.tools.scenarios.format import Line

NAMES = ("Sở VHTTDL Lào Cai", "Sở VHTTDL Lai Châu", "Sở VHTTDL Lạng Sơn", "Sở VHTTDL Sơn La")


def third_received(line: Line) -> bool:
    return line.type.endswith("dossier-received.v1") and line.data["unit"] == "LSN"


async def test_where_no_list_is_set_a_dossier_is_held_against_the_others_for_the_same_title(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    year = stopped_before(tmp_path_factory.mktemp("received"), third_received)
    async with year.visitor() as visitor:
        page = (await visitor.get("/ban-lam-viec/BVHTTDL/ho-so/BVHTTDL/BGPB/2020")).text
    cards = {name: page.partition(f"<h3>{name}")[2].partition("<h3>")[0] for name in NAMES}
    marked = [name for name, card in cards.items() if "các hồ sơ khác cùng danh hiệu có" in card]
    assert marked == ["Sở VHTTDL Lạng Sơn"]
    assert "mẫu 04" in cards[marked[0]]
    assert "Nhận hồ sơ trước" in cards[marked[0]]
    assert "Nhận hồ sơ trước" not in cards["Sở VHTTDL Lào Cai"]


@pytest.mark.everyday("dossiers")
async def test_a_dossier_was_sent_on_the_day_of_its_submission_unless_somebody_says_otherwise(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    year = stopped_before(tmp_path_factory.mktemp("received"), third_received)
    async with year.visitor() as visitor:
        dossiers = (await visitor.get("/ban-lam-viec/BVHTTDL/ho-so/BVHTTDL/BGPB/2020")).text
        card = dossiers.partition("<h3>Sở VHTTDL Lạng Sơn")[2]
        form = card.partition("dossier-received")[2].partition('"')[0]
        page = (await visitor.get(f"/ban-lam-viec/BVHTTDL/dossier-received{form}")).text
    field = page.partition('name="postmark"')[2].partition(">")[0]
    assert 'value="02/12/2020"' in field
