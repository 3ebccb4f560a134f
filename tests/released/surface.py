"""
The public API of this checkout (commands, library, routes, settings, event types) as comparable data.

``python -m tests.released.surface FOLDER`` writes one file per part; README.md in this folder explains when.
"""

import inspect
import pkgutil
import re
import sys
from collections.abc import Iterable, Iterator, Mapping
from importlib import import_module
from importlib.metadata import entry_points
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, get_args

import typer
from typer.main import get_command
lazy from click import Command, Parameter

from services import __main__ as processes
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.caretaker.alerts.settings import AlertSettings
from services.common.processes import FACTORIES
from tests.released.library import library
from tests.released.listings import write_listing
from thidua.cli.app import app as thidua
from thidua.contracts import CONTRACTS
from thidua.signing import Algorithm, SigningKey

ROOT = Path(processes.__file__).parents[1]
ORIGIN = "sandbox/surface"

Json = dict[str, Any]


def commands() -> Json:
    """Return the parameters of every command, keyed by its full name; arguments are identified by position."""

    def walk(words: str, command: Command) -> Iterator[tuple[str, Json]]:
        inner: Mapping[str, Command] = getattr(command, "commands", {})
        for name, one in inner.items():
            yield from walk(f"{words} {name}", one)
        if not inner:
            yield words, {"takes": dict(_describe_parameters(command.params))}

    found = dict(walk("thidua", get_command(thidua)))
    for point in entry_points(group="thidua.commands"):
        found |= walk(f"thidua {point.name}", _command(point.load(), point.name))
    return found | dict(walk("python -m services", get_command(processes.app)))


def _command(found: Any, name: str) -> Command:
    if isinstance(found, typer.Typer):
        return get_command(found)
    alone = typer.Typer(add_completion=False)
    alone.command(name)(found)
    return get_command(alone)


def _describe_parameters(parameters: Iterable[Parameter]) -> Iterator[tuple[str, str]]:
    place = 0
    for parameter in parameters:
        need = "required" if parameter.required else "optional"
        many = " many" if parameter.nargs == -1 or getattr(parameter, "multiple", False) else ""
        names = [*parameter.opts, *parameter.secondary_opts]
        if parameter.param_type_name == "argument":
            place += 1
            names = [f"argument {place}"]
        elif parameter.envvar and isinstance(parameter.envvar, str):
            names.append(parameter.envvar)
        kind = "flag" if getattr(parameter, "is_flag", False) else "value"
        for name in names:
            yield name, f"{need} {kind}{many}"


def exits() -> Json:
    """Return the exit codes by name, and the exit code for each of the library's errors."""
    answers = import_module("thidua.cli.answers")
    errors = import_module("thidua.errors")
    for module in pkgutil.walk_packages(import_module("thidua").__path__, "thidua."):
        import_module(module.name)

    def below(kind: type) -> Iterator[type]:
        for one in kind.__subclasses__():
            if one.__module__.startswith("thidua."):
                yield one
            yield from below(one)

    codes = {one.__name__: answers.exit_of(one.__new__(one)) for one in below(errors.ThiduaError)}
    return {
        "names": {one.name: str(one.value) for one in answers.Exit},
        "errors": {name: str(int(code)) for name, code in codes.items()},
    }


def settings() -> Json:
    """Return the environment variables that each process and the Compose file read."""
    # The caretaker reads the settings of each of its jobs separately.
    kinds = {name: _settings_of(_maker(name)) for name in FACTORIES if name != "caretaker"}
    kinds |= {"caretaker backups": BackupScheduleSettings, "caretaker alerts": AlertSettings}
    found = {name: {"takes": dict(_variables(kind))} for name, kind in kinds.items()}
    compose = (ROOT / "deploy" / "compose.yaml").read_text(encoding="utf-8")
    given: dict[str, str] = {}
    for name, mark in re.findall(r"\$\{(\w+)(?::?([-?]))?", compose):
        required = mark == "?" or given.get(name) == "required"
        given[name] = "required" if required else "optional"
    return found | {"deploy/compose.yaml": {"takes": given}}


def _maker(name: str) -> Any:
    module, _, maker = FACTORIES[name].partition(":")
    return getattr(import_module(module), maker)


def _settings_of(maker: Any) -> Any:
    optional = inspect.signature(maker).parameters["settings"].annotation
    return get_args(optional)[0]


def _variables(kind: Any) -> Iterator[tuple[str, str]]:
    for name, field in kind.model_fields.items():
        variable = f"{kind.model_config['env_prefix']}{name}".upper()
        default = field.get_default(call_default_factory=True, validated_data={})
        secret = getattr(default, "get_secret_value", lambda said=default: said)()
        yield variable, "required" if field.is_required() else f"optional = {secret}"


def routes() -> Json:
    """Return the routes of the three public processes, with the fields of their requests and responses."""
    with TemporaryDirectory() as folder:
        return _routes(Path(folder))


def _routes(folder: Path) -> Json:
    values = {
        "origin": ORIGIN,
        "signing_key": SigningKey.generate(Algorithm.EDDSA).to_pem().decode(),
        "database_url": "sqlite://",
        "archive_dir": folder / "archive",
        "evidence_folder": folder / "evidence",
    }
    found: Json = {}
    for name in ("door", "ballots", "reporting"):
        maker = _maker(name)
        app = maker(_settings_of(maker).model_validate(values))
        found[name] = {path: {} for path in _paths(app.routes)}
        document = app.openapi() if hasattr(app, "openapi") else {"paths": {}}
        for path, methods in document["paths"].items():
            for method, operation in methods.items():
                found[name][f"{method.upper()} {path}"] = _operation(operation, document)
    return found


def _paths(of: Iterable[Any], prefix: str = "") -> Iterator[str]:
    for route in of:
        inner = getattr(route, "original_router", None)
        if inner is not None:
            yield from _paths(inner.routes, prefix + route.include_context.prefix)
        elif isinstance(route, tuple):
            yield from (route[0],) if Path(route[0]).suffix not in {".js", ".css"} else ()
        else:
            # This converter accepts the same addresses that the releases served with a plain parameter.
            yield f"{prefix}{route.path}".replace(":office_file", "")


def _operation(operation: Json, document: Json) -> Json:
    inputs = {
        f"{one['in']} {one['name']}": "required" if one.get("required") else "optional"
        for one in operation.get("parameters", [])
    }
    for kind, body in operation.get("requestBody", {}).get("content", {}).items():
        inputs |= {f"{kind} {name}": need for name, need in _input_fields(body["schema"], document)}
    answers = {
        f"{status} {kind}": dict(_output_fields(content.get("schema", {}), document))
        for status, answer in operation["responses"].items()
        for kind, content in answer.get("content", {}).items()
    }
    return {"takes": inputs, "answers": answers}


def events() -> Json:
    """Return the data fields of every event type, keyed by its wire name."""
    found = {}
    for name, contract in CONTRACTS.items():
        schema = contract.data.model_json_schema()
        found[name] = {"takes": dict(_input_fields(schema, schema))}
    return found


def _input_fields(schema: Json, document: Json, at: str = "") -> Iterator[tuple[str, str]]:
    """Yield each input field and whether it is required when its parent is present."""
    for path, need, _ in _walk(schema, document, at, ()):
        yield path, need


def _output_fields(schema: Json, document: Json) -> Iterator[tuple[str, str]]:
    """Yield each output field and its type."""
    for path, _, kind in _walk(schema, document, "", ()):
        yield path, kind


def _walk(
    schema: Json, document: Json, at: str, above: tuple[str, ...]
) -> Iterator[tuple[str, str, str]]:
    """Yield the path, requirement and type of every field; a recursive schema is visited once."""
    reference = schema.get("$ref")
    if reference is not None:
        if reference in above:
            return
        target: Any = document
        for step in reference.removeprefix("#/").split("/"):
            target = target[step]
        yield from _walk(target, document, at, (*above, reference))
        return
    for one in (*schema.get("anyOf", ()), *schema.get("oneOf", ()), *schema.get("allOf", ())):
        yield from _walk(one, document, at, above)
    if isinstance(schema.get("items"), dict):
        yield from _walk(schema["items"], document, f"{at}[]", above)
    if isinstance(schema.get("additionalProperties"), dict):
        yield from _walk(schema["additionalProperties"], document, f"{at}{{}}", above)
    for name, inner in schema.get("properties", {}).items():
        path = f"{at}.{name}" if at else name
        need = "required" if name in schema.get("required", ()) else "optional"
        yield path, need, _kind(inner, document)
        yield from _walk(inner, document, path, above)


def _kind(schema: Json, document: Json) -> str:
    if "$ref" in schema:
        target: Any = document
        for step in schema["$ref"].removeprefix("#/").split("/"):
            target = target[step]
        return _kind(target, document)
    several = schema.get("anyOf") or schema.get("oneOf")
    if several:
        return " or ".join(sorted({_kind(one, document) for one in several}))
    return str(schema.get("type", "any"))


def surface() -> Json:
    """Return all parts of the API by name."""
    return {
        "commands": commands(),
        "exits": exits(),
        "library": library(),
        "settings": settings(),
        "routes": routes(),
        "events": events(),
    }


if __name__ == "__main__":
    Path(sys.argv[1]).mkdir(parents=True, exist_ok=True)
    for part, found in surface().items():
        write_listing(Path(sys.argv[1]), part, found)
