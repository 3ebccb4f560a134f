"""A browser may keep a static file only under the address of its present content."""

import re

from services.portal.core.rendering.static_files import versioned_url
from tests.portal.support.open_desk import OpenDesk


async def test_a_pages_static_files_are_kept_and_any_other_version_is_revalidated(tmp_path):
    desk = OpenDesk(tmp_path, until=lambda line: "cycle-opened" in line.type)
    async with desk.visitor() as client:
        addresses = re.findall(r'/static/[^"]+', (await client.get("/su-kien")).text)
        assert len(addresses) >= 3
        for address in addresses:
            present = await client.get(address)
            assert "immutable" in present.headers["cache-control"], address
            path = address.partition("?")[0]
            for former in (path, f"{path}?v=0123"):
                answer = await client.get(former)
                assert answer.content == present.content
                assert answer.headers["cache-control"] == "no-cache"


def test_an_address_changes_with_the_files_content(tmp_path):
    logo = tmp_path / "logo.svg"
    logo.write_text("<svg/>")
    first = versioned_url("/static/logo", logo)
    logo.write_text("<svg></svg>")
    assert versioned_url("/static/logo", logo) != first
