"""Hypothesis strategies that generate schema-valid event data from an event type's JSON schema."""

import json
import re
from functools import cache
from typing import Any, Final

from hypothesis import strategies as st
lazy from hypothesis.strategies import SearchStrategy

from tests.units import year_2020 as year
from thidua.contracts.contract import service_of
from thidua.contracts.remedies import REMEDIES, identifying_fields, withdrawing_service
from thidua.contracts.units import JudgeActivated
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.judge_versions import NEWEST
lazy from thidua.contracts import EventData

POINTS: Final = ("0", "0.25", "0.5", "1", "4.5", "5", "10", "12", "-1", "99999.99", "-99999.99")
DATES: Final = ("2020-03-20", "2020-11-06", "2020-11-09", "2025-07-01", "0001-01-01", "9999-12-31")
UNIT_CODES: Final = (*year.UNITS, "TQU", "XYZ")
CRITERIA: Final = (*year.CODES, "I", "III", "IX")
OWNERS: Final = ("/units/LCA", "/units/XYZ", "/authorities/BVHTTDL", "/services/units")

POOLS: Final[dict[str, tuple[object, ...]]] = {
    **dict.fromkeys(
        ("unit", "units", "into", "receiving", "lead", "members", "checks", "present"), UNIT_CODES
    ),
    **dict.fromkeys(("of", "noticed", "chair", "signed", "declined"), UNIT_CODES),
    "target": ("khach-du-lich", "cua-khau", "khac"),
    **dict.fromkeys(("criterion", "code", "group"), CRITERIA),
    **dict.fromkeys(("kid", "new_kid", "root_kid"), ("BVHTTDL/root", "LCA/1", "LCA/2")),
    **dict.fromkeys(("protest", "adjustment"), ("khieu-nai-1", "thuong-1", "tru-1")),
    "authority": ("BVHTTDL", "BTP"),
    "cluster": (year.CLUSTER, "KHAC"),
    "owner": OWNERS,
    "service": ("units", "ballots", "weather"),
    "team": ("doan-1", "doan-2", "doan-9"),
    "title": ("co-bo", "ctdcp", "khac"),
    "about": ("co-bo", "chair", "ctdcp", "khac"),
    "year": (2019, 2020, 2025),
    "sha256": ("ab" * 32, "cd" * 32),
    **dict.fromkeys(("uploaded", "sent_at"), ("2020-11-30T00:00:00Z", "2019-01-01T00:00:00+07:00")),
    "to": (
        "2020-11-30T00:00:00Z",
        "2019-01-01T00:00:00Z",
        "2020-11-30T00:00:00",
        "9999-12-31T23:59:59Z",
    ),
}


@cache
def any_data(data: type[EventData]) -> SearchStrategy[EventData]:
    """Return a strategy for arbitrary data of one event type, parsed from JSON as in production."""
    if issubclass(data, Withdrawal):
        # Arbitrary names would never reach a judge's own rules, so the withdrawal names a possible item.
        kinds = [kind for kind, remedy in REMEDIES.items() if getattr(remedy, "withdrawn_by", ())]
        items = [any_data(kind) for kind in kinds if _withdrawal_type(kind) is data]
        return st.one_of(items).map(withdrawal_of)
    schema = data.model_json_schema()
    drawn = _strategy_for(schema, schema.get("$defs", {}), "")
    if issubclass(data, JudgeActivated):
        # A version that this release does not support is rejected before it reaches a judge.
        drawn = drawn.map(lambda fields: {**fields, "version": min(fields["version"], NEWEST)})
    return drawn.map(lambda fields: data.model_validate_json(json.dumps(fields)))


def any_correction() -> SearchStrategy[str | None]:
    """Return a strategy for the envelope attribute ``correction``, which most events lack."""
    return st.sampled_from((None, None, "Nhập nhầm"))


def withdrawal_of(data: EventData) -> Withdrawal:
    """Return the event that withdraws the item *data*."""
    return _withdrawal_type(type(data))(
        event=data.word(), item=identifying_fields(data), reason="Nhập nhầm"
    )


def _withdrawal_type(kind: type[EventData]) -> type[Withdrawal]:
    return next(
        withdrawal
        for withdrawal in Withdrawal.__subclasses__()
        if (service_of(withdrawal.TYPE), withdrawal.SCOPE)
        == (withdrawing_service(kind), kind.SCOPE)
    )


def _strategy_for(schema: dict[str, Any], defs: dict[str, Any], name: str) -> SearchStrategy[Any]:
    if "$ref" in schema:
        return _strategy_for(defs[schema["$ref"].rsplit("/", 1)[1]], defs, name)
    if "anyOf" in schema:
        return st.one_of([_strategy_for(choice, defs, name) for choice in schema["anyOf"]])
    if "const" in schema:
        return st.just(schema["const"])
    if "enum" in schema:
        return st.sampled_from(schema["enum"])
    match schema["type"]:
        case "null":
            return st.none()
        case "boolean":
            return st.booleans()
        case "array":
            return _array(schema, defs, name)
        case "object":
            return _object(schema, defs)
        case kind:
            return _scalar(kind, schema, name)


def _array(schema: dict[str, Any], defs: dict[str, Any], name: str) -> SearchStrategy[Any]:
    least = schema.get("minItems", 0)
    return st.lists(
        _strategy_for(schema["items"], defs, name), min_size=least, max_size=max(3, least)
    )


def _object(schema: dict[str, Any], defs: dict[str, Any]) -> SearchStrategy[Any]:
    if "properties" not in schema:
        return st.just({})
    required = {
        key: _strategy_for(part, defs, key)
        for key, part in schema["properties"].items()
        if key in schema.get("required", ())
    }
    optional = {
        key: _strategy_for(part, defs, key)
        for key, part in schema["properties"].items()
        if key not in schema.get("required", ())
    }
    return st.fixed_dictionaries(required, optional=optional)


def _scalar(kind: str, schema: dict[str, Any], name: str) -> SearchStrategy[Any]:
    if fitting := [value for value in POOLS.get(name, ()) if _matches_schema(value, kind, schema)]:
        return st.sampled_from(fitting)
    if kind == "integer":
        low, high = schema.get("minimum", 0), schema.get("maximum", 10**6)
        return st.sampled_from(sorted({low, min(low + 1, high), min(low + 2, high), high}))
    if schema.get("format") == "date":
        return st.sampled_from(DATES)
    if r"\d{1,5}" in schema.get("pattern", ""):
        return st.sampled_from(POINTS)
    if "pattern" in schema:
        return st.from_regex(schema["pattern"].replace("$", r"\Z"))
    return st.sampled_from(("Theo quy định", "x" * schema.get("minLength", 1)))


def _matches_schema(value: object, kind: str, schema: dict[str, Any]) -> bool:
    if isinstance(value, str):
        return kind == "string" and re.search(schema.get("pattern", ""), value) is not None
    return kind == "integer"
