"""The cluster's report compares a target only with the same target of the year before."""

import pytest

from services.portal.features.reports.figures import comparable_code
from services.reporting.read_models.pledge.pledge_queries import PledgeTarget
from tests.portal.features.workspace.office import SET_UP, UNITS, day, new_cluster, text_of
from tests.portal.support.open_desk import AUTHORITY
from tests.support import clock


def target(code, name, measure="%"):
    return PledgeTarget(code, name, measure, "at-least", [], "90", "90", [], [])


LAST_YEAR = [
    target("ct-1", "Hồ sơ đúng hạn"),
    target("ct-2", "Giải ngân"),
    target("gia-dinh", "Gia đình văn hóa"),
]


@pytest.mark.parametrize(
    ("this_year", "expected"),
    [
        pytest.param(target("ct-1", "Hồ sơ đúng hạn"), "ct-1", id="unchanged"),
        pytest.param(target("ct-1", "giải ngân"), "ct-2", id="moved up"),
        pytest.param(target("ct-1", "Mức hài lòng"), None, id="another in its row"),
        pytest.param(target("ct-3", "Gia đình  văn hoá."), "gia-dinh", id="respelt"),
        pytest.param(target("chi-tieu-1", "Giải ngân"), "ct-2", id="imported"),
        pytest.param(target("ct-2", "Giải ngân", "tỷ đồng"), None, id="another measure"),
        pytest.param(target("gia-dinh", "Hộ văn hóa"), "gia-dinh", id="a program's code, renamed"),
        pytest.param(target("gia-dinh", "Hộ văn hóa", "hộ"), None, id="with another measure"),
        pytest.param(target("du-khach", "Du khách"), "du-khach", id="formerly a report's figure"),
    ],
)
def test_a_target_is_compared_with_the_same_one(this_year, expected):
    assert comparable_code(this_year, {old.target: old for old in LAST_YEAR}) == expected


async def enter_year(office, year, results):
    """Record a year whose targets are the keys of *results*, with one unit's results, and return its printed report."""
    cycle = f"{AUTHORITY}/K1/{year}"
    draft = SET_UP | {"quy-che/ngay": day("15/1", year), "han/yearly_report": day("15/11", year)}
    draft |= {f"ky-giao-uoc/{unit}": day("20/2", year) for unit in UNITS}
    draft["bao-cao/yearly/AA/ngay"] = day("8/11", year)
    for row, (name, result) in enumerate(results.items()):
        cells = {"name_vi": name, "value": "50", "measure": "%", "sense": "at-least"}
        draft |= {f"chi-tieu/+{row:03}/{key}": text for key, text in cells.items()}
        draft[f"ket-qua/AA/ct-{row + 1}"] = result
    await office.sign(draft, cycle)
    return text_of((await office.client.get(f"/nam/{cycle}/van-ban/bao-cao-tong-ket/ca-nam")).text)


async def test_the_printed_report_follows_a_target_that_moved_and_was_respelt(tmp_path):
    office = new_cluster(tmp_path)
    await enter_year(office, clock.LAST_YEAR - 1, {"Giải ngân": "60", "Gia đình văn hóa": "80"})

    report = await enter_year(office, clock.LAST_YEAR, {"Gia đình văn hoá": "85", "Hài lòng": "70"})

    assert "85 80 +5 1/1" in report
    assert "70 – – 1/1" in report
