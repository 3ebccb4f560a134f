"""A page with an open key, which sends events to a door."""

import json
from collections.abc import Iterator
from typing import Any, Final

import pytest
from playwright.sync_api import Page

from tests.shared.server.browser.door import Chains, Door
from thidua.signing import Algorithm, SigningKey
from thidua_server import browser as scripts

ORIGIN: Final = "so.example.vn/p0"
ROOT: Final = "khoa-goc"
KID: Final = "LCA/van-thu"
WORDS: Final = "bốn từ dễ nhớ"
FILES: Final = {name: scripts.script(name) for name in scripts.FILES}


@pytest.fixture
def door() -> Iterator[Door]:
    with Door(Chains({KID: SigningKey.generate(Algorithm.ES256)}), FILES) as running:
        yield running


@pytest.fixture
def page(page: Page, door: Door) -> Page:
    """A page at the door with the key open."""
    page.goto(door.url)
    open_key(page, door)
    return page


def script(page: Page, body: str, **given: Any) -> Any:
    """What *body* returns, with the modules and the names in *given* at hand."""
    names = "".join(f"const {name} = {json.dumps(value)};" for name, value in given.items())
    loaded = "const [keys, lostEvents, sending, store] = await Promise.all(['/keys.js', '/lost_events.js', '/sending.js', '/store.js'].map((one) => import(one)));"
    return page.evaluate(f"(async () => {{ {loaded} {names} {body} }})()")


def open_key(page: Page, door: Door) -> Any:
    [(kid, key)] = door.chains.keys.items()
    spki = key.verifying_key.spki
    known = {"kid": kid, "source": "/units/LCA", "alg": "ES256", "spki": spki, "use": "sign"}
    body = "await keys.openKeyFile(root, pem, words, [known]); return (await keys.keyState(root)).open.kid;"
    return script(page, body, root=ROOT, pem=key.to_pem().decode(), words=WORDS, known=known)


def event(name: str, **data: Any) -> dict[str, Any]:
    told = {"unit": "LCA", "delegate": "giam-doc", "role_vi": "Giám đốc"}
    told |= {"commitment": "ab" * 32, "valid_from": "2026-01-05", **data}
    wire_type = "thidua.units.delegate-appointed.v1"
    return {"id": name, "type": wire_type, "subject": "BVHTTDL", "data": told}
