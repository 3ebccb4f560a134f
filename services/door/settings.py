"""The door's settings: the common service settings, request limits and client authentication."""

from typing import Annotated

from pydantic import Field

from services.common.access.settings import AccessSettings
from services.door.evidence.settings import EvidenceSettings
from services.door.limits import ClientAuthentication


class DoorSettings(EvidenceSettings, AccessSettings):
    """The settings of one door replica, including the inherited settings for evidence files."""

    max_batch: Annotated[int, Field(ge=1, le=1000)] = 100
    """Maximum number of events in one request."""
    max_body: Annotated[int, Field(ge=1024)] = 4 * 1024 * 1024
    """Maximum size of a request body in bytes."""
    body_seconds: Annotated[float, Field(gt=0, le=600)] = 20.0
    """Timeout in seconds for receiving a request body."""
    wait_most: Annotated[float, Field(ge=0, le=120)] = 30.0
    """Maximum number of seconds that a request may wait for the decision on its events."""
    rate_events: Annotated[int, Field(ge=0)] = 1000
    """Average number of events per second allowed for each publisher; 0 means no limit."""
    rate_bytes: Annotated[int, Field(ge=0)] = 10 * 1024 * 1024
    """Average number of event bytes per second allowed for each publisher; 0 means no limit."""
    max_waiting: Annotated[int, Field(ge=0)] = 50_000
    """Maximum number of entries in an inbox before the door reports that it is busy; 0 means no limit."""
    trace_share: Annotated[float, Field(ge=0, le=1)] = 1.0
    """Fraction of events that are traced if a collector is configured; the other services follow the door's choice."""
    client_subject_header: Annotated[str, Field(pattern=r"^[A-Za-z0-9-]{0,60}$")] = ""
    """Header in which the TLS proxy passes the client certificate's subject; if empty, no certificate is required."""

    page_origins: Annotated[str, Field(pattern=r"^(https?://[^\s/,]+( |$))*$")] = ""
    """Space-separated origins whose scripts may submit events and read the responses (CORS)."""

    @property
    def client_authentication(self) -> ClientAuthentication:
        """The credentials required of clients. Raises :class:`SettingsError` if the token list is malformed."""
        return ClientAuthentication(self.token_digests, subjects=bool(self.client_subject_header))
