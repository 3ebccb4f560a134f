"""From judge version 13, an event's text stays within one fixed Unicode version."""

import sys
import unicodedata

import pytest

from tests.ballots import conference_2020 as conference
from tests.pledges import scenarios as pledges
from tests.units import scenarios as units
from tests.units import year_2020 as year
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV3
from thidua.deciding import Recorded
from thidua.refusals import Code
from thidua_server.rules.characters import UNICODE_VERSION, is_assigned

AT = "2020-11-21 10:00"
UNASSIGNED = "\u0378"


def report(text):
    return u.ReportSubmittedV3(unit="LCA", kind="yearly", summary=text)


def report_with_file(text):
    file = EvidenceV3(sha256="1" * 64, bytes=1, name=text)
    return u.ReportSubmittedV3(unit="LCA", kind="yearly", evidence=(file,))


def cluster(text):
    return u.ClusterFormed(
        cluster="K9",
        name_vi=text,
        valid_from=year.regulation().deadlines.yearly_report.date,
        basis="QĐ 9",
    )


def result(text):
    return pledges.result("LCA").model_copy(update={"note": text})


def quota(text):
    return b.QuotaSet(title="co-bo", quota=2, basis=text)


@pytest.mark.parametrize(
    ("start", "source", "build"),
    [
        (units.registered, "/units/LCA", report),
        (units.registered, "/units/LCA", report_with_file),
        (units.registered, year.MINISTRY, cluster),
        (pledges.concluded, "/units/LCA", result),
        (conference.ready, year.MINISTRY, quota),
    ],
)
def test_every_service_refuses_a_character_that_the_version_lacks(start, source, build):
    story = start()

    judgement = story.when(AT, source, build(f"Số {UNASSIGNED}"))

    units.assert_refused(judgement, Code.CHARACTER_UNKNOWN, given="U+0378")
    assert isinstance(story.when(AT, source, build("Số 1 – “Tốt” 🎉")), Recorded)


def test_the_reason_of_a_correction_is_text_too():
    judgement = units.reported().when(
        AT, "/units/LCA", report("Sửa"), correction=f"Gõ nhầm {UNASSIGNED}"
    )

    units.assert_refused(judgement, Code.CHARACTER_UNKNOWN)


def test_version_12_takes_any_character():
    units.accept(units.under(12, units.registered()), AT, "/units/LCA", report(UNASSIGNED))


def test_the_table_agrees_with_pythons_own():
    characters = map(chr, range(sys.maxunicode + 1))
    differing = [
        one for one in characters if is_assigned(one) == (unicodedata.category(one) == "Cn")
    ]

    # A later Python only adds characters.
    assert not any(map(is_assigned, differing))
    assert not differing or unicodedata.unidata_version != UNICODE_VERSION
