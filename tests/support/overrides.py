"""
Find the overrides in a file of the tests that no longer override anything, or that nothing would watch.

``typing.override`` alone checks nothing, because the tests are not type-checked. The file is read and not run, so the
check also reaches classes inside functions, and the suites that CI does not start.
"""

import ast
import pkgutil
import sys
from types import ModuleType

_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


def override_mistakes(source):
    """Yield the line and a description of each mistake in a module's *source*."""
    module = _Module(source)
    for node in ast.walk(module.tree):
        if isinstance(node, ast.ClassDef):
            yield from _method_mistakes(module, node)
        elif isinstance(node, ast.Assign):
            yield from _assignment_mistakes(module, node)


def _method_mistakes(module, definition):
    methods = [
        node
        for node in definition.body
        if isinstance(node, _FUNCTIONS) and not node.name.startswith("__")
    ]
    inherited = dict(module.inherited(definition)) if methods else {}
    for method in methods:
        name = f"{definition.name}.{method.name}"
        marks = {ast.unparse(mark).removeprefix("typing.") for mark in method.decorator_list}
        if "override" in marks and method.name not in inherited:
            yield method.lineno, f"{name} overrides nothing"
        elif "override" not in marks and inherited.get(method.name):
            yield method.lineno, f"{name} needs @override"


def _assignment_mistakes(module, assignment):
    for target in assignment.targets:
        name = isinstance(target, ast.Attribute) and module.imported(target)
        if name and _can_be_renamed(name) and _is_missing(name):
            yield target.lineno, f"{ast.unparse(target)} replaces nothing"


def _is_missing(dotted_name):
    """Return whether a module or a class lacks the name. Any other owner may be a fixture, whose value is not known here."""
    owner_name, _, name = dotted_name.rpartition(".")
    try:
        owner = pkgutil.resolve_name(owner_name)
    except AttributeError:
        return _is_missing(owner_name)
    return isinstance(owner, ModuleType | type) and not hasattr(owner, name)


def _can_be_renamed(dotted_name):
    return dotted_name.partition(".")[0] not in sys.stdlib_module_names


class _Module:
    def __init__(self, source):
        self.tree = ast.parse(source)
        self._classes = {}
        self._imports = {}
        for node in ast.walk(self.tree):
            if isinstance(node, ast.ClassDef):
                self._classes[node.name] = node
            elif isinstance(node, ast.ImportFrom):
                for alias in node.names:
                    self._imports[alias.asname or alias.name] = f"{node.module}.{alias.name}"
            elif isinstance(node, ast.Import):
                for alias in node.names:
                    name = alias.name if alias.asname else alias.name.partition(".")[0]
                    self._imports[alias.asname or name] = name

    def imported(self, expression):
        """Return the full name of what *expression* names, or ``None`` unless it begins with an imported name."""
        if isinstance(expression, ast.Attribute):
            owner = self.imported(expression.value)
            return owner and f"{owner}.{expression.attr}"
        return self._imports.get(expression.id) if isinstance(expression, ast.Name) else None

    def inherited(self, definition):
        """Yield each name that a class inherits, with whether it can be renamed. The nearest base comes last."""
        for written in reversed(definition.bases):
            base = written.value if isinstance(written, ast.Subscript) else written
            if name := self.imported(base):
                for owner in reversed(getattr(pkgutil.resolve_name(name), "__mro__", ())):
                    yield from ((key, _can_be_renamed(owner.__module__)) for key in vars(owner))
            elif own := self._classes.get(ast.unparse(base)):
                yield from self.inherited(own)
                yield from ((node.name, True) for node in own.body if isinstance(node, _FUNCTIONS))
