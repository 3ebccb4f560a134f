"""The page of the seed year's conference at its stages."""

import re

CONFERENCE = "hoi-nghi/BVHTTDL/BGPB/2020"


def stage(page: str) -> str:
    """What the projector shows large."""
    text = page.partition('id="stage"')[2].partition("</section>")[0]
    return " ".join(re.sub(r"<[^>]+>", " ", text).split())


def first(page: str) -> str:
    """What the page tells its visitor to do first."""
    found = re.search(r'id="first"[^>]*>([^<]*)<', page)
    return found[1] if found else ""
