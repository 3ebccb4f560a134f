"""The read-model fixtures of the reporting tests."""

from tests.reporting.conftest import engine, followed, new_engine, told, year

__all__ = ["engine", "followed", "new_engine", "told", "year"]
