"""The docstrings of a class's attributes, which Python does not keep."""

import ast
import inspect
from itertools import pairwise


def attribute_docstrings(kind: type) -> dict[str, str]:
    """Return the docstring of each attribute that *kind* itself declares with one."""
    [definition] = ast.parse(inspect.getsource(kind)).body
    found = {}
    for statement, following in pairwise(definition.body):
        match statement, following:
            case (
                ast.AnnAssign(target=ast.Name(id=name)) | ast.Assign(targets=[ast.Name(id=name)]),
                ast.Expr(value=ast.Constant(value=str(docstring))),
            ):
                found[name] = docstring
    return found
