"""A share shows whether it must be reached or exceeded, and the office chooses."""

import pytest

from services.portal.core.workspace.draft import Change
from tests.portal.features.workspace.office import CYCLE, SET_UP, new_cluster, text_of

KEY = "quy-che/tan-thanh"


@pytest.mark.parametrize(
    ("typed", "shown", "needed"),
    [("2/3", "> 2/3", 9), ("từ 2/3", "≥ 2/3", 8), ("≥ 1/2", "≥ 1/2", 6)],
)
async def test_the_comparison_is_shown_before_it_counts(tmp_path, typed, shown, needed):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    draft = {KEY: Change(typed, "1/2")}
    assert "Hiện là > 1/2." in text_of((await office.post("/quy-che", draft)).text)
    assert shown in text_of((await office.post("", draft)).text)

    await office.sign(draft)
    questions = office.desk.ledger.frame(CYCLE).rulebook.voting.questions
    assert {question.threshold.needed(12) for question in questions} == {needed}
    public = text_of((await office.client.get(f"/nam/{CYCLE}/quy-che")).text)
    assert f"để thông qua {shown}" in public
    sign, fraction = shown.split()
    download = await office.client.get(f"/nam/{CYCLE}/quy-che?bang=quy-che-3.csv")
    assert f"để thông qua,{fraction},{sign}" in download.text
    assert await office.sign(draft) == []
    assert "Cần một tỷ lệ" in await office.obstacles({KEY: "từ 2/0"})
