"""The settings of every process that serves requests from outside."""

from collections.abc import Mapping
from pathlib import Path

from pydantic import SecretStr

from services.common.access.mode import ACCESS, Mode, parse_mode
from services.common.access.publisher_tokens import TokenDigests, read_tokens
from thidua.errors import SettingsError
from thidua_server.service.settings import Settings


def configured_mode(environment: Mapping[str, str]) -> Mode | None:
    """Return the access mode that the processes would read from *environment*, if it states one."""
    if file := environment.get(f"{ACCESS}_FILE"):
        try:
            return parse_mode(Path(file).read_text("utf-8", "replace"), f"{ACCESS}_FILE")
        except OSError as error:
            raise SettingsError(f"{ACCESS}_FILE", f"cannot read {file}: {error}") from error
    return parse_mode(environment.get(ACCESS))


class AccessSettings(Settings):
    """The settings that control read access. The portal, the door and the ballots service must share the same values."""

    access: Mode = "members"
    """With ``members``, anonymous visitors see only decided results and checkpoints."""
    publisher_tokens: SecretStr | None = None
    """Bearer tokens, one publisher code and token per line; use ``THIDUA_PUBLISHER_TOKENS_FILE``."""

    @property
    def token_digests(self) -> TokenDigests:
        """The digests of the publishers' tokens. Raises :class:`SettingsError` if the list is malformed."""
        text = "" if self.publisher_tokens is None else self.publisher_tokens.get_secret_value()
        return read_tokens(text)
