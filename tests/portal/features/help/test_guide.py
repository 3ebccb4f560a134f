"""The office guide is the site's Help: its links work, each tab has a section, and search finds it."""

from urllib.parse import unquote

import pytest

from services.portal.core.rendering.navigation import CYCLE_PAGES
from services.portal.features.help.guide_files import FOLDER, PICTURES, guide_pages
from tests.portal.support.html import Page
from tests.reporting.entries import CYCLE


@pytest.mark.parametrize(("root", "first"), [("", "don-vi"), ("/en", "tour")])
async def test_help_lists_every_file_and_starts_in_the_readers_language(client, root, first):
    links = Page.read((await client.get(f"{root}/tro-giup")).text).links
    pages = [link for link in links if link.startswith(f"{root}/tro-giup/") and "#" not in link]

    assert pages[0] == f"{root}/tro-giup/{first}"
    assert {f"{root}/tro-giup/{file.stem}" for file in FOLDER.glob("*.md")} < set(pages)


@pytest.mark.parametrize(
    ("root", "first"),
    [("", ["don-vi#đăng-nhập", "don-vi#biểu-quyết"]), ("/en", ["tour#sign-in-and-vote"])],
)
async def test_help_opens_by_role_with_a_clerks_signing_in_and_voting(client, root, first):
    page = Page.read((await client.get(f"{root}/tro-giup")).text)
    links = [unquote(link) for link in page.links if link.startswith(f"{root}/tro-giup/")]

    assert page.faults == []
    assert links[: len(first)] == [f"{root}/tro-giup/{link}" for link in first]
    for path, anchor in (link.split("#") for link in links if "#" in link):
        assert f'id="{anchor}"' in (await client.get(path)).text, anchor


async def test_every_link_and_picture_of_the_guide_is_served_by_the_site(client):
    links = set()
    for guide_page in guide_pages("vi").values():
        page = Page.read((await client.get(guide_page.path)).text)
        assert (page.faults, page.headings.count("h1")) == ([], 1), guide_page.name
        links |= {guide_page.path + link if link[0] == "#" else link for link in page.links}

    assert {f"/tro-giup/pictures/{file.name}" for file in PICTURES.iterdir()} <= links
    for link in links:
        path, _, anchor = link.partition("#")
        assert path.startswith("/"), link
        response = await client.get(path)
        assert response.status_code < 400, link
        assert not anchor or f'id="{unquote(anchor)}"' in response.text, link


@pytest.mark.parametrize("suffix", CYCLE_PAGES)
async def test_each_tab_of_a_year_links_to_the_section_of_its_name(client, suffix):
    sections = guide_pages("vi")["nam-thi-dua"].sections
    [anchor] = [one.anchor for one in sections if one.title == CYCLE_PAGES[suffix][0]]

    page = Page.read((await client.get(f"/nam/{CYCLE}{suffix}")).text)

    assert f"/tro-giup/nam-thi-dua#{anchor}" in page.links


@pytest.mark.everyday("help")
async def test_search_finds_a_section_by_its_heading_without_tone_marks(client):
    found = Page.read((await client.get("/tim", params={"q": "giao uoc"})).text)
    nothing = Page.read((await client.get("/tim", params={"q": "giao uoc zzz"})).text)

    assert found.faults == []
    assert "/tro-giup/nam-thi-dua#giao-ước" in found.links
    assert not any(link.startswith("/tro-giup/") for link in nothing.links)
