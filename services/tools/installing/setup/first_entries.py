"""Initialisation of a log together with its recording office and the invitation for its first user."""

import asyncio
from collections.abc import Mapping
from pathlib import Path

from services.tools.installation.new_log import (
    genesis_time_ms,
    plan_new_log,
    write_genesis_entries,
    write_genesis_record,
)
from services.tools.installing.setup.identity import (
    AUTHORITY,
    FOUNDED_AT,
    NAME,
    NAME_EN,
    OFFICE,
    ORIGIN,
)
from thidua.atomic_files import sync_folders
from thidua.contracts.units import RecordingOfficeNamed
from thidua_server.service.settings import Settings
lazy from thidua.client.invitation_link import InvitationLink


def initialise_log(
    home: Path, redis_url: str, settings: Mapping[str, str], link: InvitationLink
) -> None:
    """Initialise a log: create its keys in *home*, and write its first entries and the invitation for *link* in one step."""
    genesis = plan_new_log(
        home,
        origin=settings[ORIGIN],
        authority=settings[AUTHORITY],
        name_vi=settings[NAME],
        name_en=settings.get(NAME_EN),
        rx_ms=genesis_time_ms(settings.get(FOUNDED_AT), Settings(origin=settings[ORIGIN])),
    )
    # The keys must outlive a power cut that the log survives.
    sync_folders([home / "keys", home, *home.parents[:2]])
    invitation = link.to_invitation_event(genesis.origin, genesis.authority)
    office = (
        [RecordingOfficeNamed.model_validate_json(settings[OFFICE])] if OFFICE in settings else []
    )
    entries = asyncio.run(write_genesis_entries(genesis, redis_url, invitation, *office))
    root_spki = genesis.root.verifying_key.spki
    write_genesis_record(home, genesis.origin, entries, genesis.root_kid, root_spki)
