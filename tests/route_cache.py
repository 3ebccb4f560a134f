"""A cache for FastAPI's analysis of route parameters, which the tests would repeat for every site that they build."""

from __future__ import annotations

from functools import lru_cache

from fastapi.dependencies import utils


def analyse_each_parameter_once() -> None:
    """Make routes share the validator of a parameter that has the same name, annotation and default."""
    analyse = utils.analyze_param
    cached = lru_cache(maxsize=None, typed=True)(analyse)

    def analyse_once(*, path_param_names, **parameter):
        try:
            hash(tuple(parameter.values()))
        except TypeError:
            return analyse(path_param_names=path_param_names, **parameter)
        return cached(path_param_names=frozenset(path_param_names), **parameter)

    utils.analyze_param = analyse_once
