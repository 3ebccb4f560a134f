"""The commands of the product, with their options."""

from functools import cache
from importlib import import_module
from importlib.metadata import entry_points

import typer
from typer.main import get_command
lazy from click import Command

from thidua.cli.app import OWN, _build_command_tree, app


def app_for(name):
    """Return the application with only one of the library's commands, as ``thidua`` builds it for a run."""
    return _build_command_tree({name: OWN[name]})


def loaded(command: object, name: str) -> Command:
    if isinstance(command, typer.Typer):
        return get_command(command)
    alone = typer.Typer(add_completion=False)
    alone.command(name)(command)
    return get_command(alone)


@cache
def commands() -> dict[str, Command]:
    """Every command by the words that call it, the application's own among them."""
    found: dict[str, Command] = {}

    def walk(words: str, command: Command) -> None:
        inner = getattr(command, "commands", None)
        if not inner:
            found[words] = command
        for name, one in (inner or {}).items():
            walk(f"{words} {name}", one)

    walk("thidua", get_command(app))
    for point in entry_points(group="thidua.commands"):
        walk(f"thidua {point.name}", loaded(point.load(), point.name))
    walk("python -m services", get_command(import_module("services.__main__").app))
    return found


def options(command: Command) -> set[str]:
    return {"--help", "--language"} | {
        name for one in command.params for name in (*one.opts, *one.secondary_opts)
    }
