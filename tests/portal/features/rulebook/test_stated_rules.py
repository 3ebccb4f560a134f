"""The Rules page states every rule that applies: it changes whenever a field of the rulebook or the regulation does."""

import json
from functools import reduce
from operator import getitem
from typing import get_args

import pytest
from pydantic import BaseModel

from tests.portal.features.workspace.office import CYCLE, SET_UP, new_cluster
from tests.portal.support.open_desk import AUTHORITY
from tests.snapshots.texts import page_text
from tests.support.clock import LAST_YEAR
from thidua.contracts import units as u
from thidua.contracts.rulebook import DeadlineName

NOT_STATED = {
    "version": "It numbers the rulebooks, and the page shows the one in force.",
    "adopted_on": "It dates the rulebook, and is no rule.",
    "basis": "It cites a paper, and is no rule.",
    "scoring.total": "It must be the sum of the criteria, which the page shows.",
    "scoring.capped": "It must list the headings whose maximum is below their rows' sum, and the page shows both.",
    "scoring.bonus_items.code": "Only programs name an item by its code.",
    "scoring.adjustment_items.code": "Only programs name an item by its code.",
    "titles.code": "Only programs name a title by its code.",
    "year": "It says which year's page shows the regulation.",
    "group": "With `clusters`, it says whose page shows the regulation.",
    "clusters": "It says whose page shows the regulation.",
    **{
        f"deadlines.{name}.counts": "The judge accepts only one value, the day of arrival."
        for name in ("registration", "half_year_report", "yearly_report")
    },
}
HALF = {"num": 1, "den": 2, "op": "at-least"}
BANDS = [
    {"low": "0", "low_belongs": True, "high": "40", "high_belongs": True, "points": "5"},
    {"low": "40", "low_belongs": False, "high": "100", "high_belongs": True, "points": "10"},
]
RULEBOOK = {
    "adopted_on": f"{LAST_YEAR}-01-15",
    "basis": "Quy chế số 1",
    "scoring": {
        "total": "100",
        "step": "0.5",
        "criteria": [
            {"code": "1", "group": "1", "name_vi": "Nhiệm vụ", "maximum": "70"},
            {"code": "2", "group": "2", "name_vi": "Báo cáo", "maximum": "10", "ladder": {"report": "yearly", "steps": [{"days": 0, "points": "10"}], "beyond": "0"}},
            {"code": "3", "group": "3", "name_vi": "Tỷ lệ", "maximum": "10", "bands": BANDS},
            {"code": "4.1", "group": "4", "name_vi": "Chỉ tiêu", "maximum": "10", "target": "90"},
        ],
        "bonus_items": [{"code": "a", "name_vi": "Sáng kiến", "points": "1"}],
        "adjustment_items": [{"code": "b", "kind": "minus", "name_vi": "Vắng họp", "points": "1"}],
    },
    "ties": [{"by": "criterion", "group": "1"}, {"by": "base"}],
    "voting": {
        "quorum": HALF, "self_vote": True, "written_opinions": True, "suspended_vote": True,
        "questions": [
            {"about": about, "form": "choose", "threshold": HALF, "base": "members", "places": 1}
            for about in ("co-bo", "chair")
        ],
    },
    "requirements": {},
    "by_hands": ["chair"],
}  # fmt: skip
REGULATION = {
    "year": LAST_YEAR,
    "basis": "Quyết định số 1",
    "deadlines": {name: {"date": f"{LAST_YEAR}-11-15", "kind": "at-latest"} for name in get_args(DeadlineName)},
    "titles": [
        {"code": code, "name_vi": f"Tên {code}", "name_en": f"Name {code}", "kind": "title", "multiple": "1"}
        for code in ("khac", "co-bo", "bang-khen-bo")
    ],
    "working_days": {f"{step}_within": 5 for step in ("return", "complete", "appraise", "decide", "notify")},
    "council": {"members": 9, "quorum": HALF, "threshold": HALF},
    "acting": "elected",
    "suspended": "considered",
    "reward_step": 10000,
}  # fmt: skip


def shares(*paths):
    changes = {"num": 2, "den": 3, "op": "more-than"}
    return {f"{path}.{name}": value for path in paths for name, value in changes.items()}


def below(path, **changes):
    return {f"{path}.{name}": value for name, value in changes.items()}


RULEBOOK_CHANGES = {
    **below("scoring", step="0.25", bonus_cap="3", rounding="down", own_bonus_approval=True),
    **below("scoring.criteria.0", name_vi="Việc khác", evidence=True, section="Phần A", guidance="Mỗi việc 1 điểm", exempt=["DD"]),
    **below("scoring.criteria.3", code="4.2", group="4.1"),
    "scoring.criteria.0.maximum": "75",
    **below("scoring.criteria.1.ladder", report="half-year", beyond="1"),
    **below("scoring.criteria.1.ladder.steps.0", days=2, points="9"),
    **below("scoring.criteria.2.bands.0", high="50", high_belongs=False, points="6"),
    **below("scoring.criteria.2.bands.1", low="30", low_belongs=True),
    "scoring.criteria.3.target": "80",
    **below("scoring.bonus_items.0", name_vi="Giải thưởng", points="2", times=2),
    **below("scoring.adjustment_items.0", kind="bonus", name_vi="Nộp muộn", points="2", maximum="4"),
    "ties.0.group": "2",
    "ties.1.by": "bonus",
    **shares("voting.quorum", "voting.questions.0.threshold"),
    **below("voting", self_vote=False, written_opinions=False, suspended_vote=False, board_size=5, extensions=2),
    **below("voting.questions.0", about="bang-khen-bo", form="agree", base="present", places=2, rounds=3, tie="empty", repeat="first"),
    **below("requirements", registration=False, pledge=False, ranking=False, not_suspended=False, minimum_total="90", minimum_months=10),
    "by_hands": ["co-bo"],
}  # fmt: skip
REGULATION_CHANGES = {
    **{
        path: value
        for name in get_args(DeadlineName)
        for path, value in below(f"deadlines.{name}", date=f"{LAST_YEAR}-11-20", kind="before", counts="sent").items()
        if path not in NOT_STATED
    },
    **below("titles.0", name_vi="Cờ", name_en="Flag", kind="commendation", multiple="2", factor=2, quota=3, excludes=["co-bo"],
            state_level=True, kind_vi="Kỷ niệm chương", authority_vi="Thủ tướng Chính phủ", holders=["unit"], council=False),
    **{f"working_days.{name}": 7 for name in REGULATION["working_days"]},
    **below("council", members=11, tie="fails"),
    **shares("council.quorum", "council.threshold"),
    "acting": "outgoing", "suspended": "not-considered", "reward_step": 1000, "late": "record", "agreed_scores": True, "outside_scorers": True,
}  # fmt: skip
ADJOINING = {
    "scoring.criteria.2.bands.0.high": ("scoring.criteria.2.bands.1.low", "50"),
    "scoring.criteria.2.bands.0.high_belongs": ("scoring.criteria.2.bands.1.low_belongs", True),
    "scoring.criteria.2.bands.1.low": ("scoring.criteria.2.bands.0.high", "30"),
    "scoring.criteria.2.bands.1.low_belongs": ("scoring.criteria.2.bands.0.high_belongs", False),
}
"""The change that has to go with another, because bands may leave no gap."""
CHANGES = {u.RulebookAdoptedV5: RULEBOOK_CHANGES, u.RegulationIssuedV4: REGULATION_CHANGES}


def models_in(annotation):
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        yield annotation
    for argument in get_args(annotation):
        yield from models_in(argument)


def fields_of(model):
    """Yield the dotted path of each field that holds a value, from the event's own schema."""
    for name, field in model.model_fields.items():
        if inner := next(models_in(field.annotation), None):
            yield from (f"{name}.{path}" for path in fields_of(inner))
        else:
            yield name


def changed(data, path, value):
    """Return a copy of *data* with another value at a path, in which no two parts are the same object."""
    data = json.loads(json.dumps(data))
    *parents, name = (int(step) if step.isdigit() else step for step in path.split("."))
    reduce(getitem, parents, data)[name] = value
    return data


def test_each_field_is_tried_or_has_a_reason_not_to_be_stated():
    fields = {path for kind in CHANGES for path in fields_of(kind)}
    tried = {
        ".".join(step for step in path.split(".") if not step.isdigit())
        for changes in CHANGES.values()
        for path in changes
    }
    assert fields - tried == NOT_STATED.keys()


@pytest.mark.parametrize("kind", CHANGES)
async def test_the_page_changes_with_each_rule(tmp_path, kind):
    authority = new_cluster(tmp_path)
    await authority.sign(SET_UP)
    chair = authority.unit("AA")
    versions = iter(range(2, 1000))

    def publish(kind, data):
        if kind is u.RegulationIssuedV4:
            authority.send([{"type": kind.TYPE, "subject": AUTHORITY, "data": data}])
            return
        total = sum(int(line["maximum"]) for line in data["scoring"]["criteria"])
        data = changed(data, "scoring.total", f"{total}") | {"version": next(versions)}
        chair.send([{"type": kind.TYPE, "subject": CYCLE, "data": data}])

    async def page(language=""):
        return page_text((await chair.client.get(f"{language}/nam/{CYCLE}/quy-che")).text)

    publish(u.RegulationIssuedV4, REGULATION)
    publish(u.RulebookAdoptedV5, RULEBOOK)
    usual = REGULATION if kind is u.RegulationIssuedV4 else RULEBOOK
    before = {language: await page(language) for language in ("", "/en")}
    silent = []
    for path, value in CHANGES[kind].items():
        publish(kind, changed(changed(usual, path, value), *ADJOINING.get(path, (path, value))))
        language = "/en" if path.endswith("_en") else ""
        if await page(language) == before[language]:
            silent.append(path)

    assert silent == []
    publish(kind, usual)
    assert await page() == before[""], "the page must not change with every event"


async def test_a_minimum_and_the_limit_of_a_show_of_hands_are_stated_beside_the_other_rules(
    tmp_path,
):
    authority = new_cluster(tmp_path)
    await authority.sign(SET_UP)
    data = changed(RULEBOOK, "requirements.minimum_total", "90") | {"version": 2}
    authority.unit("AA").send([{"type": u.RulebookAdoptedV5.TYPE, "subject": CYCLE, "data": data}])

    text = page_text((await authority.client.get(f"/nam/{CYCLE}/quy-che")).text)

    assert "Điểm tối thiểu | Tổng điểm từ 90 trở lên." in text
    assert "Cho phép biểu quyết giơ tay | ✓ Chỉ với: Bầu Cụm trưởng." in text
