"""
Disable the judges' refusal guards one at a time, and list those whose absence no test notices.

A guard is a condition that leads to a refusal, or a call of a function that returns a refusal or ``None``. The modules
are changed as they are imported, never on disk. One run of the tests notes in which of them each guard refuses; only
those are repeated without the guard, in a forked process.
"""

from __future__ import annotations

import argparse
import ast
import builtins
import json
import os
import re
import subprocess
import sys
import tempfile
import traceback
from collections import defaultdict
from importlib.abc import MetaPathFinder
from importlib.machinery import PathFinder, SourceFileLoader
from pathlib import Path
from random import Random
from typing import TYPE_CHECKING, Any, Final, NamedTuple

import pytest

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

ROOT: Final = Path(__file__).parents[2]
FOLDERS: Final = (
    *(f"services/{name}/domain" for name in ("units", "pledges", "ballots")),
    "shared/thidua/deciding",
)
TESTS: Final = ("tests/units", "tests/pledges", "tests/ballots", "tests/rules")
EVERYDAY: Final = "not (system or postgres or redis or ballots or foreign or page or desk or long)"


class Guard(NamedTuple):
    path: str
    first: int
    last: int
    text: str

    def __str__(self) -> str:
        return f"{self.path}:{self.first} {self.text[:110]}"


class Switches(ast.NodeTransformer):
    """Wraps each guard of a module in a call of ``switch(number, value)``, which returns ``None`` for a disabled guard."""

    def __init__(self, path: str, results: dict[str, set[str]], guards: list[Guard]) -> None:
        self.path, self.results, self.guards = path, results, guards
        self.returns = ""

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        outer, self.returns = self.returns, ast.unparse(node.returns) if node.returns else ""
        last = node.body[-1]
        self.generic_visit(node)
        # The guards above such a return accept, so the refusal is what remains.
        if self._returns_refusal(last) and self.returns in {"Refused | None", "Judgement"}:
            last.value = self._switched(last.value, last)
            if self.returns == "Judgement":
                last.value = ast.BoolOp(
                    ast.Or(), [last.value, ast.parse("_accepted()", mode="eval").body]
                )
        self.returns = outer
        return node

    def visit_If(self, node: ast.If) -> ast.AST:
        self.generic_visit(node)
        if self._returns_refusal(node.body[-1]):
            node.test = self._switched(node.test, node.body[-1])
        return node

    def visit_IfExp(self, node: ast.IfExp) -> ast.AST:
        self.generic_visit(node)
        if self._is_call(node.orelse, "Refused") and not self._is_call(node.body, "Refused"):
            negated = ast.copy_location(ast.UnaryOp(ast.Not(), node.test), node.test)
            node.test, node.body, node.orelse = negated, node.orelse, node.body
        if self._is_call(node.body, "Refused") and not self._is_call(node.orelse, "Refused"):
            node.test = self._switched(node.test, node)
        return node

    def visit_Call(self, node: ast.Call) -> ast.AST:
        self.generic_visit(node)
        return self._switched(node, node) if self._is_call(node, "Refused | None") else node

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

    def _switched(self, node: ast.expr, end: ast.stmt | ast.expr) -> ast.expr:
        first = min(node.lineno, end.lineno)
        self.guards.append(
            Guard(
                self.path, first, end.end_lineno, re.sub(r"_switch\(\d+, ", "(", ast.unparse(node))
            )
        )
        call = ast.Call(
            ast.Name("_switch", ast.Load()), [ast.Constant(len(self.guards) - 1), node], []
        )
        return ast.copy_location(call, node)


def switchable_modules() -> tuple[dict[str, ast.Module], list[Guard]]:
    """Return the judges' modules with switchable guards, by absolute path, and the guards by number."""
    paths = sorted(path for folder in FOLDERS for path in (ROOT / folder).rglob("*.py"))
    trees = {path: ast.parse(path.read_text(encoding="utf-8")) for path in paths}
    results = defaultdict(set, Refused={"Refused"})
    for node in (node for tree in trees.values() for node in ast.walk(tree)):
        if isinstance(node, ast.FunctionDef) and node.returns:
            results[ast.unparse(node.returns)].add(node.name)
    guards: list[Guard] = []
    for path, tree in trees.items():
        Switches(path.relative_to(ROOT).as_posix(), results, guards).visit(tree)
    return {str(path): ast.fix_missing_locations(tree) for path, tree in trees.items()}, guards


def changed_lines(since: str) -> Iterator[tuple[str, int]]:
    """Yield the path and number of each line of the judges that was added or changed after the commit *since*."""
    command = ["git", "diff", "--unified=0", "--no-color", since, "--", *FOLDERS]
    path = ""
    for line in subprocess.check_output(command, cwd=ROOT, encoding="utf-8").splitlines():
        if line.startswith("+++ b/"):
            path = line.removeprefix("+++ b/")
        elif hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))? @@", line):
            first = int(hunk[1])
            yield from ((path, number) for number in range(first, first + int(hunk[2] or 1)))


class Importer(MetaPathFinder):
    def __init__(self, modules: dict[str, ast.Module]) -> None:
        self.modules = modules

    def find_spec(self, name, path, target=None):
        spec = PathFinder.find_spec(name, path)
        tree = self.modules.get(str(Path(spec.origin).resolve())) if spec and spec.origin else None
        if tree is None:
            return None

        class Loader(SourceFileLoader):
            def get_code(self, fullname):
                return compile(tree, spec.origin, "exec")

        spec.loader = Loader(name, spec.origin)
        return spec


class Trial:
    """A pytest plugin that runs the collected tests once with every guard, and then without each chosen one."""

    def __init__(self, guards: list[Guard], chosen: dict[str, list[int]]) -> None:
        self.guards, self.chosen = guards, chosen
        self.disabled: int | None = None
        self.refusing: set[int] = set()
        self.problems = 0

    def switch(self, number: int, value: Any) -> Any:
        if value:
            self.refusing.add(number)
        return None if number == self.disabled else value

    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        if session.testsfailed:
            pytest.exit("the tests cannot be collected", 2)
        refusing = _forked(lambda: [*self._run(session, session.items)])
        passing = {}
        for item, numbers in zip(session.items, refusing, strict=True):
            if numbers is None:
                self.problems += 1
                print(f"{item.nodeid} fails with every guard in place, and is left out")
            else:
                passing[item] = set(numbers)
        # A test in which few guards refuse is probably quick, and about one of them.
        ordered = sorted(passing, key=lambda item: len(passing[item]))
        for title, numbers in self.chosen.items():
            survivors = 0
            for self.disabled in numbers:
                tests = [item for item in ordered if self.disabled in passing[item]]
                if not tests or _forked(lambda tests=tests: None not in self._run(session, tests)):
                    survivors += 1
                    print(f"{self.guards[self.disabled]} (refuses in {len(tests)} tests)")
            print(f"{survivors} of {len(numbers)} {title} guards survive\n")
            self.problems += survivors
        return True

    def _run(self, session: pytest.Session, items: list[pytest.Item]) -> Iterator[list[int] | None]:
        """Run each test, and yield the guards that refused in it, or ``None`` if it failed."""
        for item, following in zip(items, [*items[1:], None], strict=True):
            self.refusing.clear()
            failed = session.testsfailed
            item.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
            if session.testsfailed > failed:
                # The caller may stop here, and fixtures may have started servers.
                session._setupstate.teardown_exact(None)
            yield None if session.testsfailed > failed else [*self.refusing]


def _forked(work: Callable[[], Any]) -> Any:
    """Return the result of *work* from a child process, so that the years that tests cache do not outlive it."""
    with tempfile.TemporaryFile("w+") as result:
        sys.stdout.flush()
        if child := os.fork():
            os.waitpid(child, 0)
            result.seek(0)
            return json.load(result)
        try:
            os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
            json.dump(work(), result)
            result.flush()
        except BaseException:  # noqa: BLE001 - the child must not return into pytest
            traceback.print_exc()
        os._exit(0)


def _accepted() -> object:
    return sys.modules["thidua.deciding.judge"].Recorded()


def main() -> int:
    parser = argparse.ArgumentParser(description="List the refusal guards that no test needs.")
    parser.add_argument(
        "--since", default="HEAD", help="try every guard that changed after this commit"
    )
    parser.add_argument("--random", type=int, default=50, help="the number of other guards to try")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("tests", nargs="*", default=TESTS)
    options = parser.parse_args()
    modules, guards = switchable_modules()
    lines = set(changed_lines(options.since))
    changed = [
        n
        for n, guard in enumerate(guards)
        if any((guard.path, line) in lines for line in range(guard.first, guard.last + 1))
    ]
    others = sorted(set(range(len(guards))).difference(changed))
    drawn = sorted(Random(options.seed).sample(others, min(options.random, len(others))))
    trial = Trial(guards, {"changed": changed, "other": drawn})
    builtins._switch, builtins._accepted = trial.switch, _accepted
    sys.meta_path.insert(0, Importer(modules))
    status = pytest.main(["-qq", "--capture=no", "-m", EVERYDAY, *options.tests], [trial])
    return int(status) or bool(trial.problems)


if __name__ == "__main__":
    sys.exit(main())
