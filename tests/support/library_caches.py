"""
A cache for the validators that FastAPI builds for each route's parameters.

The tests make hundreds of sites. Patch a library only if that saves a tenth of ``make test-all``, as this does.
"""

from functools import lru_cache
from types import FunctionType

from fastapi.dependencies import utils


def install_caches():
    utils._get_signature = _cached_by_code(utils._get_signature)
    utils.analyze_param = _cached_by_arguments(utils.analyze_param)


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
