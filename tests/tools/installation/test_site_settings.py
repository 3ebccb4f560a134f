"""Changing the text of a settings file."""

from pathlib import Path

from services.tools.installation.site_settings import SiteSettings


def test_a_change_replaces_every_line_of_its_settings_and_keeps_all_others():
    text = "# Ghi chú\nexport A = 1\nAB=2\nA=3\nGONE=4\nLAST=5"
    changed = SiteSettings(text=text).changed({"A": Path("/mnt/ổ NAS"), "GONE": None})
    assert changed.values == {"AB": "2", "LAST": "5", "A": "/mnt/ổ NAS"}
    assert changed.text.startswith("# Ghi chú\n")


def test_the_line_that_closes_a_recovered_site_stays_the_last():
    closed = SiteSettings(text="A=1\n").closed_by("TLS_ADDRESS=127.0.0.1").changed({"B": "2"})
    assert closed.text.endswith("TLS_ADDRESS=127.0.0.1\n")
    assert closed.closed_by(None).values == {"A": "1", "B": "2"}
