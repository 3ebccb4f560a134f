"""A helper that unlocks a key in the browser, as if it had been opened from its file."""

from collections.abc import Iterable
from typing import Final

from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    PrivateFormat,
    load_pem_private_key,
)
lazy from playwright.sync_api import Page

lazy from thidua.client.door_client import Publisher
lazy from thidua.signing import SigningKey

PASSPHRASE: Final = "mot cum tu du dai"


def open_key(page: Page, root: str, signer: SigningKey, kid: str, source: str) -> None:
    """Unlock the key of *source* on the desk page shown in *page*; *root* is the log's root key, under which it is stored."""
    key = load_pem_private_key(signer.to_pem(), None)
    sealed = key.private_bytes(
        Encoding.PEM, PrivateFormat.PKCS8, BestAvailableEncryption(PASSPHRASE.encode())
    )
    public = signer.verifying_key
    known = {"kid": kid, "source": source, "alg": public.alg.value, "spki": public.spki}
    page.evaluate(
        "import('/ban-lam-viec/tep/keys.js').then((keys) => "
        f"keys.openKeyFile({root!r}, {sealed.decode()!r}, {PASSPHRASE!r}, [{known!r}]).then(() => true))"
    )


def open_keys(page: Page, root: str, publishers: Iterable[Publisher]) -> None:
    """Unlock the keys of one person's offices together, as her sign-in code does."""
    for publisher in publishers:
        open_key(page, root, publisher.key, publisher.kid, publisher.source)
        page.evaluate(
            """async (root) => {
              const keys = await import("/ban-lam-viec/tep/keys.js");
              window.unlocked = [...(window.unlocked ?? []), await keys.openStoredKey(root)];
              await keys.holdKeys(root, window.unlocked);
            }""",
            root,
        )
