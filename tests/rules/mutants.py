"""
The small mistakes that can be made in the judges' source, and modules in which each can be switched on.

A *mutant* replaces one expression of a function:

- ``disable`` turns a guard off. A guard is a condition that leads to a refusal, or a call of a function that returns a
  refusal or ``None``.
- ``flip`` exchanges ``<`` and ``<=``, ``>`` and ``>=``, ``==`` and ``!=``, ``in`` and ``not in``, or ``is`` and ``is not``.
- ``drop`` leaves out an operand of ``and`` or ``or``, or a condition of a comprehension.

The modules are changed as they are imported, never on disk.
"""

import ast
from collections import Counter, defaultdict
from copy import deepcopy
from dataclasses import dataclass
from importlib.abc import MetaPathFinder
from importlib.machinery import PathFinder, SourceFileLoader
from pathlib import Path
from typing import Final

ROOT: Final = Path(__file__).parents[2]
FOLDERS: Final = (
    *(f"services/{name}/domain" for name in ("units", "pledges", "ballots")),
    "shared/thidua/deciding",
)
_MEMBERSHIP_AND_IDENTITY: Final = {ast.In: ast.NotIn, ast.Is: ast.IsNot}
_PAIRS: Final = {ast.Lt: ast.LtE, ast.Gt: ast.GtE, ast.Eq: ast.NotEq, **_MEMBERSHIP_AND_IDENTITY}
_FLIPPED: Final = _PAIRS | {second: first for first, second in _PAIRS.items()}
_ACCEPTED: Final = "__import__('thidua.deciding.judge', fromlist=['Recorded']).Recorded()"


@dataclass(frozen=True, eq=False)
class Mutant:
    """
    An expression and its replacement.

    The path, the function and the ``change`` identify a mutant, and stay the same when lines move. If it
    ``is_condition``, only the truth of its value matters.
    """

    path: str
    function: str
    change: str
    lines: range
    original: ast.expr
    replacement: ast.expr
    is_condition: bool

    @property
    def key(self) -> tuple[str, str, str]:
        return self.path, self.function, self.change

    @property
    def is_guard(self) -> bool:
        return self.change.startswith("disable ")

    def __str__(self) -> str:
        return f"{self.path}:{self.lines.start} {self.function}: {self.change}"


class _Finder(ast.NodeVisitor):
    """Lists the mutants of a module. *results* has the names of the judges' functions by return type."""

    def __init__(self, path: str, results: dict[str, set[str]]) -> None:
        self.path, self.results = path, results
        self.mutants: list[Mutant] = []
        self.function = self.returns = ""
        self.conditions: set[ast.expr | None] = set()
        self.guards: set[ast.expr] = set()
        self.repeats: Counter[tuple[str, str]] = Counter()

    def visit_FunctionDef(self, node: ast.FunctionDef) -> None:
        outer = self.function, self.returns
        self.function, self.returns = node.name, ast.unparse(node.returns) if node.returns else ""
        last = node.body[-1]
        # The guards above such a return accept, so the refusal is what remains.
        if self._returns_refusal(last) and self.returns in {"Refused | None", "Judgement"}:
            accepted = _expression(_ACCEPTED if self.returns == "Judgement" else "None")
            self._disable(last.value, accepted, last)
        self.generic_visit(node)
        self.function, self.returns = outer

    def visit_If(self, node: ast.If) -> None:
        self.conditions.add(node.test)
        if self._returns_refusal(node.body[-1]):
            self._disable(node.test, _always(node.test, truth=False), node.body[-1])
        self.generic_visit(node)

    def visit_IfExp(self, node: ast.IfExp) -> None:
        self.conditions.add(node.test)
        refuses_otherwise = self._is_call(node.orelse, "Refused")
        if refuses_otherwise != self._is_call(node.body, "Refused"):
            self._disable(node.test, _always(node.test, truth=refuses_otherwise), node)
        self.generic_visit(node)

    def visit_Call(self, node: ast.Call) -> None:
        if self._is_call(node, "Refused | None"):
            self._disable(node, ast.Constant(None), node)
        self.generic_visit(node)

    def visit_match_case(self, node: ast.match_case) -> None:
        self.conditions.add(node.guard)
        self.generic_visit(node)

    def visit_UnaryOp(self, node: ast.UnaryOp) -> None:
        if isinstance(node.op, ast.Not):
            self.conditions.add(node.operand)
        self.generic_visit(node)

    def visit_Compare(self, node: ast.Compare) -> None:
        operands = [node.left, *node.comparators]
        for index, operator in enumerate(node.ops):
            flipped = _FLIPPED[type(operator)]
            # A test that notices the disabled guard also notices that it refuses the opposite.
            if node in self.guards and {type(operator), flipped} & _MEMBERSHIP_AND_IDENTITY.keys():
                continue
            operators = [*node.ops[:index], flipped(), *node.ops[index + 1 :]]
            pair = ast.Compare(operands[index], [operator], [operands[index + 1]])
            self._add("flip", pair, node, ast.Compare(node.left, operators, node.comparators))
        self.generic_visit(node)

    def visit_BoolOp(self, node: ast.BoolOp) -> None:
        if node in self.conditions:
            self.conditions.update(node.values)
        for operand in node.values:
            if self._is_call(operand, "Refused | None") and isinstance(node.op, ast.Or):
                continue  # the same as disabling this guard
            if ast.unparse(operand) == "''":
                continue  # in ``name or ""``, it only satisfies the type checker
            others = [value for value in node.values if value is not operand]
            if _assigns(operand):
                neutral = _always(operand, truth=isinstance(node.op, ast.And))
                others.insert(node.values.index(operand), neutral)
            rest = ast.BoolOp(node.op, others) if len(others) > 1 else others[0]
            self._add("drop", operand, node, rest)
        self.generic_visit(node)

    def visit_comprehension(self, node: ast.comprehension) -> None:
        self.conditions.update(node.ifs)
        for condition in node.ifs:
            self._add("drop", condition, condition, _always(condition, truth=True))
        self.generic_visit(node)

    def _returns_refusal(self, node: ast.stmt) -> bool:
        return (
            isinstance(node, ast.Return)
            and self._is_call(node.value, "Refused")
            and self.returns != "Refused"
        )

    def _is_call(self, node: ast.expr | None, result: str) -> bool:
        return (
            isinstance(node, ast.Call)
            and ast.unparse(node.func).rpartition(".")[2] in self.results[result]
        )

    def _disable(self, node: ast.expr, replacement: ast.expr, end: ast.stmt | ast.expr) -> None:
        self.guards.add(node)
        self._add("disable", node, node, replacement, end)

    def _add(
        self,
        verb: str,
        named: ast.expr,
        node: ast.expr,
        replacement: ast.expr,
        end: ast.stmt | ast.expr | None = None,
    ) -> None:
        # Code outside a function has run before a mutant can be switched on.
        if not self.function:
            return
        change = f"{verb} {ast.unparse(named)}"
        self.repeats[self.function, change] += 1
        if (count := self.repeats[self.function, change]) > 1:
            change += f" #{count}"
        end = end or node
        lines = range(min(node.lineno, end.lineno), end.end_lineno + 1)
        is_condition = node in self.conditions
        self.mutants.append(
            Mutant(self.path, self.function, change, lines, node, replacement, is_condition)
        )


def _expression(source: str) -> ast.expr:
    return ast.parse(source, mode="eval").body


def _assigns(node: ast.expr) -> bool:
    return any(isinstance(part, ast.NamedExpr) for part in ast.walk(node))


def _always(node: ast.expr, *, truth: bool) -> ast.expr:
    """Return a condition that always has the given *truth*, and still assigns the names that *node* does."""
    if not _assigns(node):
        return ast.Constant(truth)
    return ast.BoolOp(ast.Or() if truth else ast.And(), [node, ast.Constant(truth)])


def find_mutants() -> tuple[dict[str, ast.Module], list[Mutant]]:
    """Return the judges' modules, by their path in the repository, and their mutants."""
    paths = sorted(path for folder in FOLDERS for path in (ROOT / folder).rglob("*.py"))
    trees = {
        path.relative_to(ROOT).as_posix(): ast.parse(path.read_text(encoding="utf-8"))
        for path in paths
    }
    results = defaultdict(set, Refused={"Refused"})
    for node in (node for tree in trees.values() for node in ast.walk(tree)):
        if isinstance(node, ast.FunctionDef) and node.returns:
            results[ast.unparse(node.returns)].add(node.name)
    mutants: list[Mutant] = []
    for path, tree in trees.items():
        finder = _Finder(path, results)
        finder.visit(tree)
        mutants += finder.mutants
    return trees, mutants


class _Switches(ast.NodeTransformer):
    def __init__(self, mutants: list[Mutant]) -> None:
        self.replacements = defaultdict(list)
        for number, mutant in enumerate(mutants):
            # The copy stays free of switches, because only one mutant is on at a time.
            self.replacements[mutant.original].append((number, deepcopy(mutant.replacement)))

    def visit(self, node: ast.AST) -> ast.AST:
        switched = self.generic_visit(node)
        for number, replacement in self.replacements.get(node, ()):
            switch = _expression(
                f"... if _trial.active == {number} else _trial.compare({number}, ..., lambda: ...)"
            )
            for part in ast.walk(switch):
                ast.copy_location(part, node)
            switch.body = switch.orelse.args[2].body = replacement
            switch.orelse.args[1] = switched
            switched = switch
        return switched


class Importer(MetaPathFinder):
    """
    Imports the modules of *mutants* with a switch for each, numbered by its place in the list.

    A switch evaluates the replacement if ``trial.active`` is its number. Otherwise it returns
    ``trial.compare(number, value, replacement)``, where the last argument is a function.
    """

    def __init__(self, trees: dict[str, ast.Module], mutants: list[Mutant], trial: object) -> None:
        switches = _Switches(mutants)
        self.trial = trial
        self.modules = {
            (ROOT / path).resolve(): ast.fix_missing_locations(switches.visit(trees[path]))
            for path in {mutant.path for mutant in mutants}
        }

    def find_spec(self, name, path, target=None):
        spec = PathFinder.find_spec(name, path)
        tree = self.modules.get(Path(spec.origin).resolve()) if spec and spec.origin else None
        if tree is None:
            return None
        trial = self.trial

        class Loader(SourceFileLoader):
            def exec_module(self, module):
                module._trial = trial
                super().exec_module(module)

            def get_code(self, fullname):
                return compile(tree, spec.origin, "exec")

        spec.loader = Loader(name, spec.origin)
        return spec
