"""The settings of every process that serves requests from outside."""

from __future__ import annotations

from typing import Final, Literal, TypeAlias

from pydantic import SecretStr

from services.access.publisher_tokens import TokenDigests, read_tokens
from thidua.service.settings import Settings

ACCESS: Final = "THIDUA_ACCESS"
Mode: TypeAlias = Literal["public", "members"]


class AccessSettings(Settings):
    """The settings that control read access. The portal, the gateway and the ballots service must share the same values."""

    access: Mode = "public"
    """With ``members``, anonymous visitors see only decided results and checkpoints."""
    publisher_tokens: SecretStr | None = None
    """Bearer tokens, one publisher code and token per line; use ``THIDUA_PUBLISHER_TOKENS_FILE``."""

    @property
    def token_digests(self) -> TokenDigests:
        """The digests of the publishers' tokens. Raises :class:`SettingsError` if the list is malformed."""
        text = "" if self.publisher_tokens is None else self.publisher_tokens.get_secret_value()
        return read_tokens(text)
