"""Changing the text of a settings file."""

from pathlib import Path

from services.tools.installation.site_settings import SiteSettings


def test_a_change_replaces_every_line_of_its_settings_and_keeps_all_others():
    text = "# Ghi chú\nexport A = 1\nAB=2\nA=3\nGONE=4\nLAST=5"
    changed = SiteSettings(text=text).changed({"A": Path("/mnt/ổ NAS"), "GONE": None})
    assert changed.values == {"AB": "2", "LAST": "5", "A": "/mnt/ổ NAS"}
    assert changed.text.startswith("# Ghi chú\n")
