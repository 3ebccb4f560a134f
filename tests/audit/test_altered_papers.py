"""No paper passes after a figure or a name in it was changed, or a result was written into a blank."""

import re
from functools import partial
from random import Random

import docx
import pytest
from docx.oxml.ns import qn

from services.portal.features.papers.catalogue import DOCUMENT_KINDS
from services.tools.auditing.inspection import inspect_log
from services.tools.auditing.papers import write_documents
from tests.audit.honest_logs import log_until, published
from tests.support.seeds import seeds
from thidua.audit.paper_files import read_papers
from thidua.audit.paper_review import PaperCheck, check_texts
from thidua.audit.verified_archive import hold

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.search, pytest.mark.timeout(900)]

CHANGES = {r"\d+": r"9\g<0>", r"(?i)bệnh viện|trung tâm|sở y tế": "Trạm xá"}
RESULTS = ("Bệnh viện An", "Trạm xá đứng đầu", "được tặng Cờ thi đua", "kèm 50.000.000 đồng")


@pytest.fixture(scope="module")
def archive(tmp_path_factory):
    log = log_until(tmp_path_factory.mktemp("years"))
    yield hold(*published(log))
    log.engine.dispose()


@pytest.fixture(scope="module")
def inspection(archive):
    with inspect_log(archive) as inspection:
        yield inspection


@pytest.fixture(scope="module")
def genuine(archive, inspection, tmp_path_factory):
    """Return a Word file of each kind."""
    papers = {}
    for year in inspection.years():
        folder = tmp_path_factory.mktemp("plain")
        for path in write_documents(archive, year.cycle, None, archive.size, folder, None):
            kind = max((code for code in DOCUMENT_KINDS if code in path.name), key=len)
            if path.suffix == ".docx":
                papers.setdefault(kind, path)
    assert set(papers) == set(DOCUMENT_KINDS)
    return papers


def texts_of(document, pattern):
    return [one for one in document.element.iter(qn("w:t")) if re.search(pattern, one.text or "")]


def edited(plain, target, change):
    document = docx.Document(plain)
    change(document)
    document.save(target)
    return target


def fill_ordinarily(document):
    """Write the paper's number, as the clerk does who issues it."""
    for text in texts_of(document, "^Số: …"):
        text.text = re.sub("…+", "12", text.text, count=1)


def write_result(chance, document):
    """Write a result into a blank, or after some text if the paper has no blank."""
    text = chance.choice(texts_of(document, "…") or texts_of(document, r"\w$"))
    text.text = re.sub("…+|$", f" {chance.choice(RESULTS)}", text.text, count=1)


def alter(chance, document):
    choices = [
        (text, pattern, new)
        for pattern, new in CHANGES.items()
        for text in texts_of(document, pattern)
        if not re.search("…|BẢN NHÁP", text.text)
    ]
    text, pattern, new = chance.choice(choices)
    text.text = re.sub(pattern, new, text.text, count=1)


@pytest.mark.parametrize("seed", seeds(1))
def test_only_the_genuine_paper_of_each_kind_passes(inspection, genuine, tmp_path, seed):
    chance = Random(seed)
    changes = {
        "ordinary": fill_ordinarily,
        "result": partial(write_result, chance),
        "altered": partial(alter, chance),
    }
    paths = [
        edited(plain, tmp_path / f"{kind}-{name}.docx", change)
        for kind, plain in genuine.items()
        for name, change in changes.items()
    ]

    checks = check_texts([PaperCheck(one, "continued") for one in read_papers(paths)], inspection)

    assert [one.paper.name for one in checks if one.passes] == [
        f"{kind}-ordinary.docx" for kind in genuine
    ]
    assert any(one.blanks for one in checks if one.passes)
