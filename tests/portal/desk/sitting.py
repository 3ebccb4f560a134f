"""Somebody's key opened in a browser, as from its file."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    PrivateFormat,
    load_pem_private_key,
)

if TYPE_CHECKING:
    from playwright.sync_api import Page

    from thidua.signing import SigningKey

PASSPHRASE: Final = "mot cum tu du dai"


def open_key(page: Page, root: str, signer: SigningKey, kid: str, source: str) -> None:
    """Open the key of *source* on the desk's page that *browser* shows; *root* is the log's root key, which it is filed under."""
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
