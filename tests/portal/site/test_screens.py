"""Each kind of screen in the seed year, opened when its turn has come, as axe-core judges it."""

from pathlib import Path
from typing import Final

import pytest
lazy from playwright.sync_api import Page

from tests.portal.site.screens import (
    CYCLE,
    DESK,
    Visitor,
    says,
)
from tests.portal.support.open_desk import AUTHORITY, OpenDesk

pytestmark = pytest.mark.page

FORMS: Final = (
    "regulation-issued", "participation-registered", "rulebook-adopted", "pledge-signed",
    "target-result-reported", "report-submitted", "cross-check-planned", "score-sheet-submitted",
    "cross-check-recorded", "points-adjusted", "protest-resolved", "conference-convened",
    "attendance-recorded", "nomination-submitted", "counting-board-elected", "slips-issued",
    "count-recorded", "count-signed", "vote-cast", "minutes-issued", "dossier-submitted",
    "dossier-received", "dossier-returned", "dossier-appraised", "council-voted", "award-decided",
)  # fmt: skip
"""In the order in which the year comes to them."""
BESIDE: Final = {
    "regulation-issued": ("/khoa", "/chu-ky"),
    "pledge-signed": (f"/{AUTHORITY}/nhap/don-vi", f"/{AUTHORITY}/nhap-thay/{CYCLE}"),
    "score-sheet-submitted": ("/LCH",),
    "protest-resolved": (f"/LCH/nam/{CYCLE}",),
    "conference-convened": (f"/LCH/nam/{CYCLE}/hoi-nghi",),
    "count-signed": (f"/DBN/hoi-nghi/{CYCLE}", "/DBN"),
    "vote-cast": (f"/LCH/hoi-nghi/{CYCLE}", f"/LCA/hoi-nghi/{CYCLE}"),
    "dossier-received": (f"/{AUTHORITY}/ho-so",),
    "award-decided": (
        "",
        f"/{AUTHORITY}",
        f"/{AUTHORITY}/nam/{CYCLE}",
        *(f"/{AUTHORITY}/danh-muc/{section}" for section in ("don-vi", "cum", "khoa", "quy-dinh")),
        f"/{AUTHORITY}/ho-so/{CYCLE}",
        f"/{AUTHORITY}/cung-luc/award-decided.2020",
    ),
}
"""Pages of the desk that have most to show before the first event of a kind."""
HOMES: Final = ("regulation-issued", "report-submitted", "cross-check-recorded")
"""The events whose publishers' home screens are checked: an authority without a year, a member and a checker."""
PROJECTED: Final = ("attendance-recorded", "vote-cast", "minutes-issued")
"""Before the first of these the projector shows that the conference is open, who has voted, and an outcome."""
PUBLIC: Final = (
    "/", "/don-vi/LCA", f"/nam/{CYCLE}", f"/nam/{CYCLE}/xep-hang", f"/nam/{CYCLE}/don-vi/LCA",
)  # fmt: skip


@pytest.mark.usefixtures("allow_errors")
def test_nothing_serious_on_any_kind_of_screen_keeps_people_out(page: Page, tmp_path: Path) -> None:
    with OpenDesk(tmp_path, says(FORMS[0])) as desk:
        visitor = Visitor(page, desk)
        for kind in FORMS:
            # Nobody reports a single target in the seed year; it may be done while reports are due.
            line = desk.play_on(
                says("report-submitted" if kind == "target-result-reported" else kind)
            )
            # A checking team's task opens on the day of its plan.
            desk.comes(line.time)
            form = visitor.form_of(line, kind)
            visitor.opens(form)
            if kind == "pledge-signed":
                visitor.reviews()
            if kind == "score-sheet-submitted":
                visitor.opens(f"{form}/excel")
            if kind in HOMES:
                visitor.opens(f"{DESK}/{line.publisher}")
            for path in BESIDE.get(kind, ()):
                visitor.opens(DESK + path)
            if kind in PROJECTED:
                visitor.looks_from_afar(f"{DESK}/LCH/hoi-nghi/{CYCLE}")
        for path in PUBLIC:
            visitor.opens(path)
        assert visitor.found == {}
