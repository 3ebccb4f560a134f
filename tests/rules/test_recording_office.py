"""The office that keeps the records with the authority's key, and the files that records about it need."""

import pytest

from tests.rules.recording import MINISTRY, NOW, REASON, REPORT, SCAN, granted_year, record, send
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.contracts.base import Evidence
from thidua.deciding.key_offices import units_of_office
from thidua.deciding.same_name import is_same_name

AUTHORITY = "BVHTTDL"
STORED = u.EvidenceStored(unit=AUTHORITY, evidence=Evidence(sha256=SCAN, bytes=10, name="a.pdf"))


@pytest.fixture
def log():
    log = granted_year().branch()
    log.accepts(NOW, MINISTRY, r.RecordingGranted(recorder=AUTHORITY, units=("BBB", "CCC")))
    renamed = {"name_vi": "Sở Văn hoá tỉnh C", "short_vi": "Sở C", "valid_from": "2020-02-01"}
    log.accepts(
        NOW,
        MINISTRY,
        u.UnitRenamed.model_validate({"unit": "CCC", "basis": "QĐ 1", **renamed}, strict=False),
    )
    return log


@pytest.mark.parametrize(
    "office",
    [
        {"name_vi": "SỞ VĂN HÓA tỉnh C"},
        {"name_vi": "Sở C"},
        {"name_vi": "Văn phòng", "unit": "CCC"},
    ],
)
def test_a_record_about_the_office_needs_a_stored_file(log, office):
    log.accepts(NOW, MINISTRY, u.RecordingOfficeNamed(**office))
    assert (
        record(log, "BBB", u.ReportSubmitted(unit="BBB", kind="yearly"), by=MINISTRY) == "recorded"
    )
    assert record(log, "CCC", REPORT, by=MINISTRY, document=SCAN) == "SOURCE_FILE_REQUIRED"
    log.accepts(NOW, "/services/door", STORED)
    assert record(log, "CCC", REPORT, by=MINISTRY, document=SCAN) == "recorded"
    assert record(log, "CCC", REPORT, by=MINISTRY, correction=REASON) == "SOURCE_FILE_REQUIRED"


def test_withdrawing_the_current_office_brings_the_one_before_it_back(log):
    for name in ("Sở C", "Sở Văn hóa", "Sở Văn hóa"):
        log.accepts(NOW, MINISTRY, u.RecordingOfficeNamed(name_vi=name))

    def own_units():
        return units_of_office(log.stories["units"].fold.registry(AUTHORITY), ["BBB", "CCC"])

    assert own_units() == []
    withdrawal = u.RegistryEventWithdrawn(event="recording-office-named", item={}, reason=REASON)
    log.accepts(NOW, MINISTRY, withdrawal)
    assert own_units() == ["CCC"]


def test_only_the_authority_names_the_office_and_its_unit_exists(log):
    assert send(log, "/units/AAA", u.RecordingOfficeNamed(name_vi="Sở")) == "ROLE_REQUIRED"
    assert send(log, MINISTRY, u.RecordingOfficeNamed(name_vi="Sở", unit="ZZZ")) == "UNIT_UNKNOWN"


def test_names_with_other_tones_or_letters_differ():
    assert not is_same_name("Xã Tân Lập", "Xã Tấn Lập")
    assert not is_same_name("Xã Hòa An", "Xã Hào An")


def test_only_the_authority_stores_a_file_for_a_year_that_is_not_open(log):
    later, of_unit = f"{AUTHORITY}/BGPB/2021", STORED.model_copy(update={"unit": "AAA"})
    assert send(log, "/services/door", STORED, subject=later) == "recorded"
    assert send(log, "/services/door", of_unit, subject=later) == "CYCLE_UNKNOWN"
    assert send(log, "/services/door", STORED, subject=f"{AUTHORITY}/KHAC/2021") == "CYCLE_UNKNOWN"
    assert send(log, MINISTRY, STORED, subject=f"{AUTHORITY}/BGPB/2022") == "ROLE_REQUIRED"
