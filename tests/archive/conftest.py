"""The read-model fixtures of the reporting tests."""

from tests.reporting.fixtures import engine, followed, new_engine, told, year

__all__ = ["engine", "followed", "new_engine", "told", "year"]
