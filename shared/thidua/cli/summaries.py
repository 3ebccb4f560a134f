"""One-line command summaries, parsed from source because importing every command takes seconds."""

from __future__ import annotations

import ast
from importlib.util import find_spec
from pathlib import Path


def summary(place: str) -> str:
    """Return the summary of the command or group at ``module:name``, or "" if it has no source file."""
    module, _, name = place.partition(":")
    spec = find_spec(module)
    if spec is None or spec.origin is None or not spec.origin.endswith(".py"):
        return ""
    for node in ast.parse(Path(spec.origin).read_bytes()).body:
        match node:
            case ast.FunctionDef(name=found) if found == name:
                return (ast.get_docstring(node) or "").split("\n\n", 1)[0]
            case ast.Assign(targets=[ast.Name(id=found)], value=ast.Call(keywords=options)) if (
                found == name
            ):
                return _keyword_argument_text(options, "help")
    return ""


def _keyword_argument_text(options: list[ast.keyword], name: str) -> str:
    given = [one.value for one in options if one.arg == name]
    return str(ast.literal_eval(given[0])) if given else ""
