"""
Import each module of some packages as the first of them, and print those that fail: ``first_imports PACKAGE ...``.

The order of imports matters only within a circle. So the modules are loaded from the bottom up, and each member of a
circle is tried in a fork of a process that has everything below that circle. An interpreter for each module would take
half an hour.
"""

import os
import sys
from collections import defaultdict
from importlib import import_module

import grimp


def reached_from(module, imports):
    reached, waiting = {module}, [module]
    while waiting:
        new = imports[waiting.pop()] - reached
        reached |= new
        waiting += new
    return frozenset(reached)


def circles_from_the_bottom(packages):
    """Return the modules in groups that import each other, lazily or not. Most groups have one member."""
    graph = grimp.build_graph(*packages, cache_dir=None)
    imports = {}
    for module in graph.modules:
        # A root imports only lazily, and would make one circle of all its modules.
        parent = {module.rpartition(".")[0]} & graph.modules - set(packages)
        imports[module] = graph.find_modules_directly_imported_by(module) | parent
    circles = defaultdict(list)
    for module in sorted(imports):
        circles[reached_from(module, imports)].append(module)
    return [circles[reached] for reached in sorted(circles, key=len)]


def load(module):
    try:
        import_module(module)
    except Exception as error:  # noqa: BLE001 - a circle can also end in a missing attribute or name
        print(f"{module}: {error!r}", flush=True)


def load_in_a_fork(module):
    child = os.fork()
    if child == 0:
        load(module)
        os._exit(0)
    os.waitpid(child, 0)


if __name__ == "__main__":
    for first, *others in circles_from_the_bottom(sys.argv[1:]):
        for other in others:
            load_in_a_fork(other)
        for member in (first, *others):
            load(member)
