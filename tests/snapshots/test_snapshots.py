"""Every kind of paper, read route and read model gives the text that was reviewed. See README.md."""

import gc
import re
from itertools import pairwise

import pytest
import pytest_asyncio
from syrupy.extensions.single_file import SingleFileSnapshotExtension, WriteMode

from services.portal.features.papers.catalogue import DOCUMENT_KINDS
from services.portal.papers.blocks import Annex, Heading, Table
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.open_data import all_tables
from tests.snapshots.playing import play_years
from tests.snapshots.staff_papers import staff_papers
from tests.snapshots.steps import read_additions

pytestmark = pytest.mark.everyday


class TextFile(SingleFileSnapshotExtension):
    file_extension = "txt"
    _write_mode = WriteMode.TEXT


@pytest.fixture
def reviewed(snapshot):
    return snapshot.use_extension(TextFile)


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def played(tmp_path_factory):
    # Most of what the years allocate stays in use, so searching it for garbage only costs time.
    gc.disable()
    try:
        played = await play_years(tmp_path_factory.mktemp("years"))
    finally:
        gc.enable()
    yield played
    played.readings.log.engine.dispose()


@pytest.fixture
def readings(played):
    return played.readings


@pytest.mark.parametrize("kind", DOCUMENT_KINDS)
def test_paper(readings, reviewed, kind):
    assert kind in readings.papers, "add a print step to years.yaml"
    assert readings.papers[kind] == reviewed


@pytest.mark.parametrize("model", [one for one in ALL if one.tables], ids=lambda one: one.name)
def test_rows(played, reviewed, model):
    assert played.rows[model.name] == reviewed


@pytest.mark.parametrize("name", read_additions())
def test_addition(played, reviewed, name):
    text = played.additions[name]
    if isinstance(text, Exception):
        raise text
    assert f".{name}.v" in text, "publish an event of this type in its addition"
    assert text == reviewed


async def test_staff_papers(tmp_path, reviewed):
    assert await staff_papers(tmp_path) == reviewed


def test_dossier(played, reviewed):
    assert played.dossier == reviewed


def test_authority_work(readings, reviewed):
    assert readings.work == reviewed


def test_remedies(played, reviewed):
    assert played.remedies == reviewed


def test_queries(played, reviewed):
    assert played.queries == reviewed


def test_sentences(played, reviewed):
    assert played.sentences == reviewed


def test_route(readings, reviewed, subtests):
    for route, text in readings.answers.items():
        words = re.findall(r"\w+", route.replace("{authority}/{cluster}/{year}", "year"))
        with subtests.test(route):
            assert text == reviewed(name="-".join(words))


def test_every_route_of_the_read_api_is_read(readings):
    routes = {route.path for route in readings.routes if route.path.startswith("/v1/")}
    # This one describes the product, not a log, and make golden keeps its text.
    assert routes - readings.answers.keys() == {"/v1/asyncapi.json"}


def test_the_years_fill_every_table_of_the_read_models(readings):
    with readings.log.read() as read:
        empty = [table.name for _, table in all_tables() if not read.count(table)]
    # An entry is parked only if a projection fails.
    assert empty == ["parked"], (
        "fill the table in years.yaml: see Adding an event type in README.md"
    )


def test_the_years_fill_every_table_and_section_of_the_papers(readings):
    for name, paper in readings.documents.items():
        assert all(block.rows for block in paper.blocks if isinstance(block, Table)), name
        for block, following in pairwise((*paper.blocks, None)):
            if isinstance(block, Annex | Heading):
                assert not isinstance(following, Annex | Heading | None), (name, block)
