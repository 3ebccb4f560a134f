"""A dossier whose time for completion runs into the next year."""

from datetime import date

from services.ballots.domain.state import Cycle
from tests.ballots.year_2020 import accept, proposed, received, returned, submitted
from tests.support.story import Story


def returned_before_new_year() -> Story[Cycle]:
    """A dossier is returned on 29 December 2021, and the holidays of 2022 are not published."""
    story = proposed()
    accept(story, "2020-12-04 08:00", submitted("HGI"), "/units/HGI")
    accept(story, "2020-12-07 09:00", received("HGI", date(2020, 12, 4), date(2020, 12, 7)))
    accept(story, "2021-12-29 10:00", returned("HGI"))
    return story
