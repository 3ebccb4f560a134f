"""The fixtures for read models, in-process sites and the browser."""

from tests.portal.support.sites import (
    client,
    engine_2020,
    engine_secret,
    secret_reader,
    secret_site,
    site,
    visit,
)
from tests.reporting.fixtures import engine, followed, new_engine, told, year
from tests.shared.server.browser.fixtures import allow_errors, browser, errors, new_page, page

__all__ = [
    "allow_errors",
    "browser",
    "client",
    "engine",
    "engine_2020",
    "engine_secret",
    "errors",
    "followed",
    "new_engine",
    "new_page",
    "page",
    "secret_reader",
    "secret_site",
    "site",
    "told",
    "visit",
    "year",
]
