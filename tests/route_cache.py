"""Caches for FastAPI's analysis of routes, which the tests would repeat for every site that they build."""

from functools import lru_cache
from types import FunctionType

from fastapi import routing
from fastapi.dependencies import utils


def analyse_each_route_once():
    """Make the routes of all sites share their signatures, and the validators of their parameters and responses."""
    utils._get_signature = _cached_by_code(utils._get_signature)
    utils.analyze_param = _cached_by_arguments(utils.analyze_param)
    routing.create_model_field = _cached_by_arguments(routing.create_model_field)


def _cached_by_code(signature_of):
    """
    Cache a function's signature, although each site has its own closure of it.

    Evaluating the annotations again would also create new ``Query`` objects, which no other cache recognises.
    """
    signatures = {}

    def cached(call):
        if not isinstance(call, FunctionType) or vars(call):
            return signature_of(call)
        defaults = (call.__defaults__, *(call.__kwdefaults__ or {}).items())
        key = (id(call.__globals__), call.__code__, *call.__annotations__.items(), defaults)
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
