"""``thidua evidence`` before it calls the site."""

import pytest


@pytest.mark.everyday("thidua evidence")
def test_a_download_never_overwrites_a_file(desk, tmp_path):
    (tmp_path / "report.pdf").write_bytes(b"ours")

    result = desk.run("evidence", "get", "ab" * 32, "--to", "report.pdf")

    assert result.code != 0
    assert "exists and is not overwritten" in result.err
    assert (tmp_path / "report.pdf").read_bytes() == b"ours"
