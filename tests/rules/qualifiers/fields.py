"""Every field of the events that set a year's terms, each with another valid value."""

from copy import deepcopy
from datetime import date, datetime, timedelta
from decimal import Decimal
from types import NoneType, UnionType
from typing import Annotated, Literal, Union, get_args, get_origin

from pydantic import BaseModel

from tests.rules.troubled.record import NAMES, YEAR
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u

KINDS = {
    kind.word(): kind
    for kind in (u.RegulationIssuedV4, u.RulebookAdoptedV5, p.PledgeDraftedV3, b.BallotOpened)
}
_DEADLINE = {"date": f"{YEAR}-12-20", "kind": "at-latest"}
_TWO_THIRDS = {"num": 2, "den": 3}
_LADDER = {"report": "yearly", "steps": [{"days": 0, "points": 100}], "beyond": 90}
_BAND = {"low": 0, "low_belongs": True, "high": 100, "high_belongs": True, "points": 100}
_ITEM = {"code": "sang-kien", "name_vi": "Sáng kiến", "points": 1}
GIVEN = {
    "regulation-issued deadlines.registration": _DEADLINE,
    "regulation-issued deadlines.pledge_sent": _DEADLINE,
    "regulation-issued deadlines.half_year_report": _DEADLINE,
    "regulation-issued deadlines.cluster_report": _DEADLINE,
    "regulation-issued deadlines.dossier": _DEADLINE,
    "regulation-issued titles.excludes": ["bang-khen"],
    "regulation-issued titles.kind_vi": "Cờ luân lưu",
    "regulation-issued titles.authority_vi": "Chủ tịch Ủy ban nhân dân tỉnh Hải Vân",
    "regulation-issued titles.holders": ["unit"],
    "regulation-issued council.quorum": _TWO_THIRDS,
    "regulation-issued council.threshold": _TWO_THIRDS,
    "regulation-issued reward_step": 500_000,
    "regulation-issued clusters": ["K1"],
    "rulebook-adopted scoring.step": "0.5",
    "rulebook-adopted scoring.capped": ["1"],
    "rulebook-adopted scoring.bonus_items": [_ITEM],
    "rulebook-adopted scoring.adjustment_items": [_ITEM | {"kind": "bonus"}],
    "rulebook-adopted scoring.criteria.ladder": _LADDER,
    "rulebook-adopted scoring.criteria.bands": [_BAND],
    "rulebook-adopted scoring.criteria.section": "Phần chuyên môn",
    "rulebook-adopted scoring.criteria.guidance": "Trừ một điểm mỗi lần chậm",
    "rulebook-adopted scoring.criteria.target": 100,
    "rulebook-adopted scoring.criteria.exempt": sorted(NAMES)[:1],
    "rulebook-adopted voting.quorum": _TWO_THIRDS,
    "rulebook-adopted voting.questions.threshold": _TWO_THIRDS,
    "rulebook-adopted requirements.minimum_total": 50,
    "rulebook-adopted requirements.minimum_months": 3,
    "rulebook-adopted by_hands": ["deputy"],
    "ballot-opened for_year": YEAR + 1,
    "ballot-opened closes": f"{YEAR}-12-31T10:00:00.000Z",
    "pledge-drafted targets.of": sorted(NAMES)[:6],
}
"""The other values that cannot be derived from a field's type and its present value."""
_NAMING = {
    "code",
    "target",
    "ballot",
    "about",
    "group",
    "conference",
    "version",
    "year",
    "previous",
}
"""Later events refer to these, so another value would only have them refused."""


def variations(word, fields):
    """Yield the path of each field of an event, and the event with another value there, or ``None`` if there is none."""
    present = KINDS[word].model_validate(fields, strict=False)
    dumped = present.model_dump(mode="json")
    for path, values in _other_values(word, present, ()):
        name = ".".join(step for step in path if step != 0)
        if not values:
            yield name, None, None
        for value in values:
            changed = deepcopy(dumped)
            parent = changed
            for step in path[:-1]:
                parent = parent[step]
            parent[path[-1]] = value
            yield name, value, changed


def _other_values(word, model, path):
    """Of a list of objects, only the first is varied."""
    for name, field in type(model).model_fields.items():
        value = getattr(model, name)
        place = (*path, name)
        key = f"{word} {'.'.join(step for step in place if step != 0)}"
        if key in GIVEN:
            yield place, [GIVEN[key]]
        elif isinstance(value, BaseModel):
            yield from _other_values(word, value, place)
        elif isinstance(value, tuple) and value and isinstance(value[0], BaseModel):
            yield from _other_values(word, value[0], (*place, 0))
        elif name not in _NAMING:
            yield place, _derive(field.annotation, value)


def _derive(annotation, value):
    if choices := _choices(annotation):
        return [choice for choice in choices if choice != value][:2]
    match value:
        case bool():
            return [not value]
        case int() | Decimal():
            return [str(value + 1)]
        case datetime() | date():
            return [(value + timedelta(days=1)).isoformat()]
        case str():
            return [f"{value} mới"]
        case (*most, _) if most:
            return [most]
    return []


def _choices(annotation):
    origin = get_origin(annotation)
    if origin is Literal:
        return get_args(annotation)
    if origin in {Annotated, Union, UnionType}:
        return next(
            (
                found
                for one in get_args(annotation)
                if one is not NoneType and (found := _choices(one))
            ),
            (),
        )
    return ()
