"""Every valid value of every event type survives its form: render, submit as a browser would, sign."""

import json
import re
from random import Random

import pytest
from lxml import html

from services.portal.core.desk.form_validation import build_event, input_field_specs
from services.portal.core.forms.field_specs import field_specs
from services.portal.core.forms.form_parsing import to_form_input
from services.portal.core.forms.forms import FormBuilder
from tests.portal.core.forms.event_forms import FORM, task_for
from tests.support.seeds import seeds
from thidua.contracts import CONTRACTS
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.contracts.declared import ABOUT

pytestmark = pytest.mark.slow

KINDS = [
    contract.data
    for contract in CONTRACTS.values()
    if contract.data.ROLES != (Role.SERVICE,)
    and ABOUT[contract.wire_type].is_task
    and contract.data.word() != "log-opened"
]
PATTERN_SAMPLES = (
    "0", "12.5", "-3.25", "1250", "LCA", "SLA", "I", "II.4", "co-bo", "bang-khen", "unit", "2021-q1", "q1", "m03",
    "/units/LCA", "BVHTTDL/BGPB/2020", "ab" * 32, "cd" * 32, "x" * 43, "A" * 14,
)  # fmt: skip
TEXTS = ("Không", "false", "0", "no", 'Sở "Văn hóa" <b> & Du lịch')


class Values:
    """A generator of JSON values for a schema; *least* is the probability of false, zero, empty or absent."""

    def __init__(self, schema, random, least):
        self.definitions, self.random, self.least = schema.get("$defs", {}), random, least

    def is_least(self):
        return self.random.random() < self.least

    def of(self, schema, *, filled=False):
        if "$ref" in schema:
            return self.of(self.definitions[schema["$ref"].rpartition("/")[2]])
        if "anyOf" in schema:
            return self.of(schema["anyOf"][0], filled=True)
        if "enum" in schema or "const" in schema:
            return self.random.choice(schema.get("enum") or [schema["const"]])
        match schema["type"]:
            case "boolean":
                return not self.is_least()
            case "integer":
                low = schema.get("minimum", 0)
                return (
                    low
                    if self.is_least()
                    else self.random.randint(low, schema.get("maximum", 10**7))
                )
            case "string":
                return self.text(schema)
            case "array":
                items = [
                    self.of(schema["items"])
                    for _ in range(self.size(schema.get("minItems", 0), filled))
                ]
                if all(isinstance(item, str) for item in items) and len(set(items)) < len(items):
                    return self.of(schema, filled=filled)
                return items
            case _:
                return self.mapping(schema)

    def size(self, smallest, filled):
        return (
            max(smallest, int(filled))
            if self.is_least()
            else max(smallest, self.random.randint(1, 2))
        )

    def text(self, schema):
        if "format" in schema:
            return {"date": "2020-02-29", "date-time": "2020-11-21T00:00:00+07:00"}[
                schema["format"]
            ]
        samples = (
            [text for text in PATTERN_SAMPLES if re.search(schema["pattern"], text)]
            if "pattern" in schema
            else TEXTS
        )
        return self.random.choice(
            [text for text in samples if len(text) >= schema.get("minLength", 0)]
        )

    def mapping(self, schema):
        if "properties" in schema:
            # An optional field is left out half as often as its value is the least one.
            return {
                name: self.of(part)
                for name, part in schema["properties"].items()
                if name in schema.get("required", ()) or self.random.random() > self.least / 2
            }
        [(pattern, value)] = schema.get(
            "patternProperties", {None: schema.get("additionalProperties")}
        ).items()
        keys = {"type": "string", **({"pattern": pattern} if pattern else schema["propertyNames"])}
        # A key with an empty list means the same as no key.
        return {
            self.of(keys): self.of(value, filled=True)
            for _ in range(self.size(schema.get("minProperties", 0), False))
        }


def submitted(task, typed):
    """Render a task's form with *typed*, and return what a browser submits if nothing is touched."""
    builder = FormBuilder(
        english=False,
        names=lambda _: {"SLA": "Sơn La", "LCA": "Lào Cai"},
        word=lambda _, code: code,
        heading=lambda _, code: code,
        typed=typed,
        spare=1,
    )
    page = FORM.render(
        fields=builder.build_fields(input_field_specs(task)), t=lambda vi, _: vi, more=""
    )
    values = {}
    for name, text in html.fromstring(page).form_values():
        values[name] = (*values.get(name, ()), text or "")
    return values


def comparable(shapes, data):
    """Return *data* with ``None`` for each group without any value, which means the same."""
    result = dict(data)
    for shape in shapes:
        value = data.get(shape.name)
        if shape.kind == "group" and value:
            parts = comparable(shape.parts, value)
            result[shape.name] = parts if any(part is not None for part in parts.values()) else None
        elif shape.kind == "rows" and value:
            result[shape.name] = [comparable(shape.parts, row) for row in value]
    return result


@pytest.mark.parametrize("kind", KINDS, ids=lambda kind: kind.TYPE)
@pytest.mark.search
def test_every_valid_value_is_signed_as_it_was_shown(kind):
    schema, shapes = kind.model_json_schema(), field_specs(kind)
    for seed, least in zip(seeds(7), (1, 1, 0.7, 0.5, 0.5, 0.3, 0), strict=True):
        given = Values(schema, Random(f"{kind.TYPE} {seed}"), least).of(schema)
        if kind is u.ProtestResolvedV2 and given["outcome"] == "upheld":
            # The judge requires these points, although the schema does not.
            given.setdefault("points", "0")
        data = kind.model_validate_json(json.dumps(given))
        task = task_for(data)

        result = build_event(task, submitted(task, to_form_input(shapes, given)))

        assert result.faults == (), given
        signed = kind.model_validate_json(json.dumps(result.event.envelope()["data"]))
        assert comparable(shapes, signed.model_dump()) == comparable(shapes, data.model_dump())


def test_a_new_form_shows_the_defaults_of_its_checkboxes():
    typed = submitted(task_for(u.RulebookAdoptedV5.model_construct()), {})
    assert "yes" in typed["requirements/pledge"]
    assert typed["voting/self_vote"] == ("no",)
