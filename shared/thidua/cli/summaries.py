"""One-line command summaries, parsed from source because importing every command takes seconds."""

import ast
from functools import cache
from importlib.util import find_spec
from pathlib import Path

from thidua.language import both


def summary(place: str) -> str:
    """Return the summary of the command or group at ``module:name``, or "" if it has no source file."""
    module, _, name = place.partition(":")
    return _summaries(module).get(name, "")


@cache
def _summaries(module: str) -> dict[str, str]:
    spec = find_spec(module)
    if spec is None or spec.origin is None or not spec.origin.endswith(".py"):
        return {}
    found = {}
    for node in ast.parse(Path(spec.origin).read_bytes()).body:
        match node:
            case ast.FunctionDef(name=name):
                found[name] = _function_summary(node)
            case ast.Assign(targets=[ast.Name(id=name)], value=ast.Call(keywords=options)):
                found[name] = _keyword_argument_text(options, "help")
            case _:
                continue
    return found


def _function_summary(function: ast.FunctionDef) -> str:
    en = _first_paragraph(ast.get_docstring(function) or "")
    for decorator in function.decorator_list:
        match decorator:
            case ast.Call(func=ast.Name(id="command_help"), args=[ast.Constant(value=str(vi))]):
                return both(_first_paragraph(vi), en)
            case _:
                continue
    return en


def _first_paragraph(text: str) -> str:
    return text.strip().split("\n\n", 1)[0]


def _keyword_argument_text(options: list[ast.keyword], name: str) -> str:
    match [one.value for one in options if one.arg == name]:
        case [ast.Call(func=ast.Name(id="both"), args=texts)]:
            return both(*map(ast.literal_eval, texts))
        case [ast.Constant(value=str(text))]:
            return text
        case _:
            return ""
