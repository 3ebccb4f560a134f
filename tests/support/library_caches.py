"""Caches for work that libraries do once per site, database or command, of which the tests make thousands."""

from functools import cache, lru_cache
from types import FunctionType

import typer.testing
from fastapi import routing
from fastapi.dependencies import utils
from sqlalchemy import Engine, event


def install_caches():
    # The routes of all sites share their signatures, and the validators of their parameters and responses.
    utils._get_signature = _cached_by_code(utils._get_signature)
    utils.analyze_param = _cached_by_arguments(utils.analyze_param)
    routing.create_model_field = _cached_by_arguments(routing.create_model_field)
    typer.testing._get_command = cache(typer.testing._get_command)
    event.listen(Engine, "engine_connect", _share_sqlite_statements)


class _Statements(dict):
    """Compiled statements. SQLAlchemy's key starts with the engine's own dialect, which is left out here."""

    def get(self, key, default=None):
        return super().get(key[1:], default)

    def __setitem__(self, key, statement):
        super().__setitem__(key[1:], statement)


_SQLITE_STATEMENTS = _Statements()


def _share_sqlite_statements(connection):
    if connection.dialect.name == "sqlite":
        connection.execution_options(compiled_cache=_SQLITE_STATEMENTS)


def _cached_by_code(signature_of):
    """
    Cache a function's signature, although each site has its own closure of it.

    Evaluating the annotations again would also create new ``Query`` objects, which no other cache recognises.
    """
    signatures = {}

    def cached(call):
        function = getattr(call, "__func__", call)
        if not isinstance(function, FunctionType) or vars(function):
            return signature_of(call)
        defaults = (call.__defaults__, *(call.__kwdefaults__ or {}).items())
        annotations = tuple(call.__annotations__.items())
        key = (type(call), id(call.__globals__), call.__code__, annotations, defaults)
        if not _is_hashable(key):
            return signature_of(call)
        if key not in signatures:
            signatures[key] = signature_of(call)
        return signatures[key]

    return cached


def _cached_by_arguments(function):
    cached = lru_cache(maxsize=None, typed=True)(function)

    def call(**arguments):
        frozen = {
            name: frozenset(value) if isinstance(value, set) else value
            for name, value in arguments.items()
        }
        return cached(**frozen) if _is_hashable(tuple(frozen.values())) else function(**arguments)

    return call


def _is_hashable(value):
    try:
        hash(value)
    except TypeError:
        return False
    return True
