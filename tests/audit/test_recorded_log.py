"""A log that one key recorded from paper verifies, and every output says who recorded what."""

import httpx
import pytest

from services.reporting.engine.database import open_engine
from services.tools.auditing.explaining import explain
from tests.audit.copies import Copy
from tests.audit.foreign.second_verifier import second
from tests.audit.reports import audit, parts
from tests.audit.sealed import sealed
from tests.portal.support.sites import site_on
from tests.rules.recorded_year import CYCLE, recorded_year
from tests.support.empty_read_models import start_projector
from tests.support.played import played
from thidua.audit.verified_archive import hold
from thidua.cli.verify import report


@pytest.fixture(scope="module")
def log(tmp_path_factory):
    folder = tmp_path_factory.getbasetemp()
    return played(recorded_year(folder), folder)


@pytest.fixture(scope="module")
def archive(log, tmp_path_factory) -> Copy:
    folder, policy, signer = sealed(
        *log, tmp_path_factory.getbasetemp(), tmp_path_factory.mktemp("recorded") / "archive"
    )
    return Copy(folder, signer, policy)


def test_verify_accepts_the_log_and_says_what_one_key_does_not_prove(archive):
    verified = archive.verify()
    assert verified.holds, report(verified)
    assert "One key recorded everything" in report(verified)
    assert "not that the units sent it" in report(archive.verify_without_application())
    assert len(verified.on_behalf) == verified.counts["records"]
    [sheet] = [
        e for e in verified.on_behalf if (e.unit, e.type) == ("CBG", "score-sheet-submitted")
    ]
    assert sheet.document
    line = (
        f"{sheet.position} {CYCLE} CBG score-sheet-submitted BVHTTDL 2020-10-30 '{sheet.document}'"
    )
    assert line in report(verified)


@pytest.mark.foreign
def test_the_second_verifier_accepts_the_log_and_lists_the_same_records(archive, tmp_path):
    code, result = second(archive, tmp_path / "policy")
    verified = archive.verify_without_application()
    assert (code, result["records"]) == (0, verified.counts["records"])
    assert result["on_behalf"] == verified.document()["on_behalf"]


def test_explain_names_the_recorder_and_the_source_document(archive):
    chain = explain(hold(archive.folder, archive.policy), ["ranking", CYCLE, "SLA"])
    assert chain.findings == []
    links = [link for link in chain.links.values() if "recorded on its behalf" in link.sentence.en]
    assert links
    assert all("that of the recorder BVHTTDL" in link.figures[-1].en for link in links)


async def test_pages_and_the_api_name_the_recorder_and_use_the_stated_dates(log, archive, tmp_path):
    engine = open_engine(f"sqlite:///{tmp_path}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(log[1])
    transport = httpx.ASGITransport(site_on(engine, archive.folder.parent))
    async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
        for suffix in ("", "/xep-hang", "/giao-uoc", "/don-vi/CBG", "/nhap-thay"):
            page = (await client.get(f"/nam/{CYCLE}{suffix}")).text
            assert "Mọi nội dung của các đơn vị trong năm này do" in page, suffix
        pledge = (await client.get(f"/nam/{CYCLE}/giao-uoc")).text
        assert pledge.count('nhập thay">*</abbr>') >= 7
        assert "BVHTTDL/root" not in pledge
        answer = (await client.get(f"/v1/cycles/{CYCLE}/scores/CBG")).json()
        [sheet] = [
            item for item in answer["records"] if item["position"] == answer["data"]["position"]
        ]
        assert (sheet["recorder"], sheet["unit"], sheet["stated"]) == (
            "BVHTTDL",
            "CBG",
            "2020-10-30",
        )
        entry = (await client.get(f"/su-kien/{sheet['position']}")).text
        assert "Đây không phải chữ ký của đơn vị" in entry
        board = (await client.get(f"/v1/cycles/{CYCLE}/board")).json()["data"]
        late = {
            row["unit"]
            for row in board["rows"]
            for cell in row["cells"]
            if (cell["step"], cell["state"]) == ("report", "late")
        }
        assert late == {"DBN", "SLA"}


def test_the_printable_report_lists_every_record_with_its_source_document(archive, tmp_path):
    audited = audit(archive, tmp_path)
    listed = parts(audited)["VIII"]
    assert listed.count("BVHTTDL nhập thay") >= len(audited.verified.on_behalf) > 0
    assert all(record.document in listed for record in audited.verified.on_behalf)
