"""The browser keeps the door's signatures, and the desk names the checkpoint that it saw."""

import base64
from pathlib import Path

import pytest

from services.portal.core import desk
from tests.shared.server.browser.door import Chains, Door
from tests.shared.server.browser.sending import FILES, KID, ORIGIN, ROOT, event, open_key, script
from thidua.signing import Algorithm, SigningKey
from thidua.signing.base64url import encode_base64url

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]

TREE_ROOT = b"\xfb" * 32
SEND = """
const { keepLatestCheckpoint, seenCheckpoint } = await import("/checkpoint.js");
const signer = await keys.openStoredKey(root);
await seenCheckpoint(origin); // An attempt that sends no event must not replace the stored checkpoint.
await sending.signAndSend({ door: "", origin, event: { ...event, seen: await seenCheckpoint(origin) } }, signer);
keepLatestCheckpoint(origin);
return (await store.everything("receipts")).map(({ token }) => token);
"""


def checkpoint(size):
    return f"{ORIGIN}\n{size}\n{base64.b64encode(TREE_ROOT).decode()}\n\n— {ORIGIN} AAAAAAAA\n".encode()


def test_a_pending_event_leaves_both_receipts_and_names_the_checkpoint(page):
    chains = Chains({KID: SigningKey.generate(Algorithm.ES256)})
    source = Path(desk.__file__).parent / "static" / "checkpoint.js"
    files = {**FILES, "checkpoint.js": source.read_bytes(), "archive/checkpoint": checkpoint(9)}

    def decide_later(path, body):
        if path == "/v1/events":
            chains.take(body)
            return 202, {"status": "pending", "arrival_receipts": ["a.r.rival"]}
        if path.startswith("/v1/receipts/"):
            return 200, {**chains.answer(path, body)[1], "signed_receipt": "r.e.ceipt"}
        return None

    with Door(chains, files, decide_later) as door:
        page.goto(door.url)
        open_key(page, door)
        kept = script(page, SEND, root=ROOT, origin=ORIGIN, event=event("first"))
        for size in (12, 7, 8):
            files["archive/checkpoint"] = checkpoint(size)
            script(page, SEND, root=ROOT, origin=ORIGIN, event=event(f"at-{size}"))

    assert set(kept) == {"a.r.rival", "r.e.ceipt", door.bodies[0].decode()}
    assert [(sent.seen.size, sent.seen.root) for sent in chains.events] == [
        (size, encode_base64url(TREE_ROOT)) for size in (9, 9, 12, 7)
    ]
