"""The reference of the commands, from the declarations that their ``--help`` prints."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

from tests.docs.reference.markdown import page, prose, table
from tests.support.command_tree import commands
from thidua.cli.help import SECTIONS, description_of, parameter_descriptions
from thidua.language import Language, in_language

_ADDED_BY_TYPER: Final = {"install_completion", "show_completion"}


def commands_page() -> str:
    shown = {name: command for name, command in commands().items() if not command.hidden}
    groups = {
        in_language(heading, Language.EN): [
            name
            for first in words.split()
            for name in shown
            if name.split()[:2] == ["thidua", first]
        ]
        for heading, words in SECTIONS.items()
    }
    grouped = {name for names in groups.values() for name in names}
    groups["Other commands"] = [name for name in shown if name not in grouped]
    return page(
        "Commands",
        "Every `thidua` command also takes `--help`, and `--language` with `vi` or `en`. Run an "
        "[operator's command](../operate/monitoring.md#operator-commands) with `deploy/admin` or "
        "`thidua admin` in place of `thidua`. See also the [exit codes](exit-codes.md).",
        "\n".join(
            f"- {heading}: {', '.join(map(_link, names))}" for heading, names in groups.items()
        ),
        *(
            part
            for names in groups.values()
            for name in names
            for part in _section(name, shown[name])
        ),
    )


def _link(name: str) -> str:
    return f"[{name.removeprefix('thidua ')}](#{name.replace(' ', '-')})"


def _section(name: str, command: Any) -> Iterator[str]:
    yield f"## {name}"
    yield prose(in_language(description_of(command), Language.EN))
    if examples := getattr(command.callback, "examples", ()):
        yield "\n".join(("```sh", *examples, "```"))
    descriptions = parameter_descriptions(command)
    rows = (
        (
            _spelling(parameter),
            prose(in_language(descriptions.get(parameter.name, parameter.help or ""), Language.EN)),
            _default(parameter),
        )
        for parameter in command.params
        if not parameter.hidden and parameter.name not in _ADDED_BY_TYPER
    )
    yield table(("Argument or option", "Meaning", "Default"), rows)


def _spelling(parameter: Any) -> str:
    if parameter.param_type_name == "argument":
        return f"`{parameter.name.upper()}`"
    return ", ".join(f"`{name}`" for name in (*parameter.opts, *parameter.secondary_opts))


def _default(parameter: Any) -> str:
    notes = [f"`{parameter.envvar}`"] if parameter.envvar else []
    default = parameter.default
    if parameter.required:
        notes.append("required")
    elif parameter.secondary_opts:
        notes.append(f"`{(parameter.opts if default else parameter.secondary_opts)[0]}`")
    elif isinstance(default, Path) and default.is_absolute():
        # The path of a shipped file depends on where the package is installed.
        notes.append(default.name)
    elif parameter.show_default and default not in (None, "") and default is not False:
        notes.append(f"`{default}`")
    return ", or else ".join(notes)
