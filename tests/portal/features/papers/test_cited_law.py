"""A draft cites the law of a day on which it could be signed. Decree 98/2023 ended on 30 June 2025."""

import pytest

from tests.portal.features.papers.office_year import RULES, VOTED, document
from tests.portal.features.workspace.office import CYCLE, RANKED, day, new_cluster
from tests.portal.support.word_files import read_word

JUNE = {"diem/ngay-chot": day("20/6"), "hoi-nghi/ngay": day("25/6")}
DRAFTS = ("cong-nhan/ca-nam", "to-trinh/ca-nam", "quyet-dinh/co-tinh")


@pytest.fixture
async def office(tmp_path):
    """An office that enters, in the following year, a year whose conference met in June 2025."""
    assert CYCLE.endswith("2025")
    authority = new_cluster(tmp_path)
    await authority.sign(RANKED | RULES | VOTED | JUNE)
    return authority


async def test_an_undated_draft_cites_the_law_of_the_logs_day(office):
    for name in DRAFTS:
        paper = await document(office, name)
        assert "368/2026" in paper, name
        assert "98/2023" not in paper, name


async def test_a_dated_draft_cites_the_law_of_its_date(office):
    for name in DRAFTS:
        typed = {f"ghi/K1/{name}/ngay": day("30/6")}
        response = await office.client.post(f"/nam/{CYCLE}/van-ban/{name}.docx", data=typed)
        paper = read_word(response.raise_for_status().content).text
        assert "98/2023" in paper, name
        assert "368/2026" not in paper, name
