"""What the catalogue says about each event type. All of it is derived from the contracts."""

import inspect
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

lazy from markupsafe import Markup

from services.common.event_examples import example_events
from services.portal.core.rendering.navigation import EVENT_CATALOGUE
from services.portal.features.help.guide_files import render_description
from thidua.contracts import EventData, service_of, wire_names
from thidua.contracts.base import DerivedEventData, Role
from thidua.contracts.declared import BY_WORD
from thidua.contracts.remedies import REMEDIES, Bilingual, NoRemedy, Remedy
from thidua.words.events import event_name
from thidua.words.fields import FieldWords, field_words

ROLE_NAMES: Final = {
    Role.AUTHORITY: Bilingual("cơ quan chủ trì", "authority"),
    Role.CHAIR: Bilingual("Cụm trưởng", "chair"),
    Role.DEPUTY: Bilingual("Cụm phó", "deputy"),
    Role.MEMBER: Bilingual("đơn vị thành viên", "member"),
    Role.PRESIDING: Bilingual("đơn vị chủ trì hội nghị", "presiding unit"),
    Role.BOARD: Bilingual("ban kiểm phiếu", "counting board"),
    Role.TEAM: Bilingual("tổ chấm điểm chéo", "cross-check team"),
    Role.TRUSTEE: Bilingual("người giữ khóa kiểm phiếu", "trustee"),
    Role.OWNER: Bilingual("chủ khóa", "key owner"),
    Role.SERVICE: Bilingual("dịch vụ của hệ thống", "a service"),
}


class Field(NamedTuple):
    """A field of an event's ``data``. In *path*, ``[]`` stands for any item of a list and ``*`` for any key of a map."""

    path: str
    words: FieldWords | None
    type: str
    is_required: bool
    values: list[str]
    """The allowed values, if they are few."""


@dataclass(frozen=True, slots=True)
class EventType:
    """The newest version of an event type."""

    data: type[EventData]

    @property
    def path(self) -> str:
        return f"{EVENT_CATALOGUE}/{self.data.word()}"

    @property
    def service(self) -> str | None:
        return service_of(self.data.TYPE)

    @property
    def is_derived(self) -> bool:
        """Whether the deciding service publishes the event itself."""
        return issubclass(self.data, DerivedEventData)

    @property
    def earlier_versions(self) -> list[str]:
        return sorted(wire_names(self.data) - {self.data.TYPE})

    @property
    def description(self) -> list[Markup]:
        """The paragraphs of the contract's docstring, which is in English."""
        paragraphs = inspect.cleandoc(self.data.__doc__ or "").split("\n\n")
        return [render_description(one) for one in paragraphs if not one.startswith("Published by")]

    @property
    def example(self) -> str:
        return json.dumps(example_events()[self.data.TYPE], ensure_ascii=False, indent=2)

    @property
    def remedy(self) -> Remedy | NoRemedy | None:
        return REMEDIES.get(self.data)

    def name(self, language: str) -> str:
        name = event_name(self.data.TYPE, language)
        return name[0].upper() + name[1:]

    def fields(self) -> list[Field]:
        """Return all fields, each followed by its own fields."""
        schema = self.data.model_json_schema()
        return list(self._fields_of(schema, schema.get("$defs", {}), "", ()))

    def _fields_of(
        self,
        model: Mapping[str, Any],
        models: Mapping[str, Any],
        prefix: str,
        names: tuple[str, ...],
    ) -> Iterator[Field]:
        for name, schema in model["properties"].items():
            forms = list(_forms(schema, models))
            words = field_words(self.data.word(), (*names, name))
            yield Field(
                prefix + name,
                None if words.vi == name.replace("_", " ") else words,
                " | ".join(dict.fromkeys(_type_name(form, suffix) for form, suffix in forms)),
                name in model.get("required", ()),
                [str(value) for form, _ in forms for value in _allowed_values(form)],
            )
            # A model that contains itself is listed once.
            inner = {key: one for key, one in models.items() if one is not model}
            for form, suffix in forms:
                if "properties" in form:
                    yield from self._fields_of(
                        form, inner, f"{prefix}{name}{suffix}.", (*names, name)
                    )


def _forms(
    schema: Mapping[str, Any], models: Mapping[str, Any], suffix: str = ""
) -> Iterator[tuple[Mapping[str, Any], str]]:
    """Yield the schemas that a value may have inside its lists and maps, each with the path that leads there."""
    values = [*schema.get("patternProperties", {}).values(), schema.get("additionalProperties")]
    if "$ref" in schema:
        name = schema["$ref"].rpartition("/")[2]
        yield from _forms(models.get(name, {"type": "object"}), models, suffix)
    elif "anyOf" in schema:
        for option in schema["anyOf"]:
            yield from _forms(option, models, suffix)
    elif "items" in schema:
        yield from _forms(schema["items"], models, f"{suffix}[]")
    elif isinstance(values[0], dict):
        yield from _forms(values[0], models, f"{suffix}.*")
    elif schema.get("type") != "null":
        yield schema, suffix


def _type_name(schema: Mapping[str, Any], suffix: str) -> str:
    name = str(schema.get("format") or schema.get("type", "any"))
    for container in reversed(suffix.replace("[]", " list").replace(".*", " map").split()):
        name = f"{container}[{name}]"
    return name


def _allowed_values(schema: Mapping[str, Any]) -> list[object]:
    return [schema["const"]] if "const" in schema else list(schema.get("enum", ()))


EVENT_TYPES: Final = {word: EventType(data) for word, data in BY_WORD.items()}
"""Every event type by its short name."""
MAIN_EVENTS: Final = tuple(
    EVENT_TYPES[word]
    for word in ("report-submitted", "vote-cast", "chair-elected", "pledge-signed")
)
