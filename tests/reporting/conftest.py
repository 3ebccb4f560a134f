"""The fixtures for read models."""

from tests.reporting.fixtures import engine, followed, new_engine, told, year

__all__ = ["engine", "followed", "new_engine", "told", "year"]
