"""A release's file of the papers' details fills today's papers."""

import pytest

from services.tools.auditing.papers import read_details
from tests.audit.commands import APP
from tests.portal.support.word_files import read_word
from tests.released.opened import releases_with, unpacked
from tests.released.write_data import run
from tests.released.write_details import CYCLE, TYPED


@pytest.mark.parametrize("release", releases_with("details"))
def test_its_details_are_read_whole_and_printed(release, tmp_path):
    details = unpacked("details", tmp_path, release) / "details.json"
    assert read_details(details, CYCLE).typed == TYPED

    year = unpacked("seed-year", tmp_path / "year", release)
    options = (
        f"--policy={year / 'policy.txt'}",
        f"--details={details}",
        f"--into={tmp_path / 'to'}",
    )
    run(APP, "paper", str(year / "archive"), CYCLE, "xep-hang", *options)

    [written] = (tmp_path / "to").glob("*.docx")
    text = read_word(written.read_bytes()).text
    for printed in ("Zxq Thị A", "Số: 07", "ngày 20 tháng 11 năm 2020"):
        assert printed in text
