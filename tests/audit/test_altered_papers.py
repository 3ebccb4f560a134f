"""No paper passes after a figure or a name in it was changed, or a result was written into a blank."""

import io
import re
from random import Random

import docx
import pytest
from docx.oxml.ns import qn

from services.portal.papers.layout.details import Details
from services.portal.papers.pages.catalogue import DOCUMENT_KINDS
from services.tools.auditing.inspection import inspect_log
from services.tools.auditing.papers import write_documents
from tests.audit.honest_logs import log_until, published
from tests.support.seeds import seeds
from thidua.audit.paper_files import read_papers
from thidua.audit.paper_review import PaperCheck, check_texts
from thidua.audit.verified_archive import hold

pytestmark = [pytest.mark.slow, pytest.mark.search, pytest.mark.timeout(900)]

ORDINARY = {"day": "5/2/2025", "person": "Bà Lê Thị Hoa", "line": "12", "text": "Đã họp đủ."}
RESULTS = ("Bệnh viện {unit} đứng đầu", "được tặng Cờ thi đua", "kèm 50.000.000 đồng")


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
    """Return each kind's year and Word file, with the blanks that the year's papers have."""
    papers = {}
    for year in inspection.years():
        asked = Details()
        folder = tmp_path_factory.mktemp("plain")
        for path in write_documents(archive, year.cycle, None, archive.size, folder, asked):
            kind = max((code for code in DOCUMENT_KINDS if code in path.name), key=len)
            if path.suffix == ".docx":
                papers.setdefault(kind, (year.cycle, path))
    return papers


def filled(archive, cycle, kind, folder, result=None, chance=None):
    """Write a paper with ordinary details. One of them is *result*, if that is given."""
    asked = Details()
    (folder / "asked").mkdir(parents=True)
    write_documents(archive, cycle, kind, archive.size, folder / "asked", asked)
    blanks = {
        key: blank.kind
        for key, blank in asked.blanks.items()
        if blank.kind in ORDINARY and "chuc-vu" not in key and not blank.assumed
    }
    typed = {key: ORDINARY[blank] for key, blank in blanks.items()}
    if result is not None:
        typed[chance.choice([key for key in blanks if blanks[key] != "day"])] = result
    paths = write_documents(archive, cycle, kind, archive.size, folder, Details(typed))
    words = (path for path in paths if path.suffix == ".docx")
    return next(path for path in words if result is None or result.lower() in text_of(path))


def text_of(path):
    return "".join(text.text or "" for text in docx.Document(path).element.iter(qn("w:t"))).lower()


def altered(path, chance, folder):
    """Save a copy in which one figure or one name outside the blanks is another."""
    document = docx.Document(io.BytesIO(path.read_bytes()))
    pattern, new = chance.choice(
        [(r"\d+", r"9\g<0>"), (r"(?i)bệnh viện|trung tâm|sở y tế", "Trạm xá")]
    )
    texts = [
        one
        for one in document.element.iter(qn("w:t"))
        if re.search(pattern, one.text or "") and not re.search("…|BẢN NHÁP", one.text)
    ]
    text = chance.choice(texts)
    text.text = re.sub(pattern, new, text.text, count=1)
    document.save(folder / "altered.docx")
    return folder / "altered.docx"


def passes(inspection, *paths):
    checks = [PaperCheck(paper, "continued") for paper in read_papers(paths)]
    return [check.passes for check in check_texts(checks, inspection)]


def test_the_years_have_every_kind_of_paper(genuine):
    assert set(genuine) == set(DOCUMENT_KINDS)


@pytest.mark.parametrize("seed", seeds(1))
def test_only_the_genuine_paper_of_each_kind_passes(archive, inspection, genuine, tmp_path, seed):
    chance = Random(seed)
    papers = []
    for kind, (cycle, plain) in genuine.items():
        folder = tmp_path / kind
        result = chance.choice(RESULTS).format(unit="Đa khoa tỉnh")
        papers += [
            filled(archive, cycle, kind, folder / "ordinary"),
            filled(archive, cycle, kind, folder / "result", result, chance),
            altered(plain, chance, folder),
        ]

    found = passes(inspection, *papers)

    wrong = [str(path) for at, path in enumerate(papers) if found[at] != (at % 3 == 0)]
    assert wrong == []
