"""The example year on a Compose stack. ``deploy/example`` runs this module in the operator's container."""

import asyncio
import sys
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any, Final

import httpx
import typer

from services.common.installation.exits import exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.reporting.projector.temporary_rebuilds import fingerprints_of_log
from services.tools.demo.format import Scenario, read_scenario
from services.tools.demo.four_events import describe_four_events
from services.tools.demo.log_reading import read_entries
from services.tools.demo.narration import Narrator
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.progress import Progress
from services.tools.demo.results import describe_outcome, names_in
from services.tools.demo.shipped import SEED
from services.tools.installation.key_files.root_key import publisher_with_root_key
from services.tools.installing.policy_file import prepare_paper_record
from services.tools.installing.setup.invitations import (
    PagesUnavailableError,
    publish_registry_event,
)
from thidua.cli.terminal import preferred_language
from thidua.cli.verify import EXIT_FAILS
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.invitation_link import InvitationLink
from thidua.contracts.units import KeyRevoked
from thidua.errors import RejectError
from thidua.language import Language, both, in_language
from thidua_server.service.settings import Settings
lazy from thidua.log import Entry

HOME: Final = Path("/secrets/founding")
PLAYED_MARKER: Final = Path("/backups/example-played")
DOOR_URL: Final = "http://door:8000"
PAGES_URL: Final = "http://web:8000"
_HANDED_OVER: Final = "Hết kịch bản ví dụ; người dùng thử tạo khóa riêng"


class ExampleNotPlayableError(RejectError):
    """The log is not the example's, or an earlier run played only a part of the year."""

    remedy = both("Hãy xóa bản ví dụ rồi chạy lại.", "Remove the example, and start it again.")

    def __init__(self, origin: str) -> None:
        super().__init__(
            f"{origin}: "
            + both(
                "năm ví dụ cần sổ thử riêng còn trống; có thể lần chạy trước bị gián đoạn",
                "the example year needs its own empty sandbox; an earlier run may have been interrupted",
            )
        )


def main(site: str) -> None:
    """Play the example year unless that is done, and print its outcome and new invitation links to *site*."""
    language = preferred_language()
    scenario = read_scenario(SEED)
    with exit_on_error(), closing(DoorClient(DOOR_URL)) as door:
        root = publisher_with_root_key(HOME, None, PAGES_URL)
        if root.origin != scenario.setup.origin:
            raise ExampleNotPlayableError(root.origin)
        progress = Progress(sys.stderr, language=language)
        narrator = Narrator(scenario, partial(_read_log, scenario), progress)
        player = ScenarioPlayer(scenario, door, root.key, root.kid, narrator.line_played)
        if not PLAYED_MARKER.exists():
            _play(player, root)
            PLAYED_MARKER.touch()
            narrator.tell_new_entries()
        links = list(_invite_offices(door, root, scenario, site, language))
        player.wait_until_caught_up()
        outcome = _fetch_outcome(scenario)
        names = names_in(scenario, language)
        events = describe_four_events(_read_log(scenario), _read_page, names, language)
        lines = [
            "",
            describe_outcome(outcome, scenario, language, events),
            next(iter(prepare_paper_record(HOME))),
            "",
            both(f"Xem kết quả: {site}/", f"See the results: {site}/en/"),
            both(
                "Muốn làm việc thay một cơ quan, mở đường dẫn mời của cơ quan đó. Mỗi đường dẫn dùng một lần:",
                "To work as an office, open its invitation link. Each link works once:",
            ),
            *links,
            both(
                "Chạy lại lệnh để có đường dẫn mới. Khóa thứ hai của một cơ quan cần được xác nhận ở bàn làm việc của Bộ.",
                "Repeat the command for new links. An office's second key needs confirmation at the ministry's desk.",
            ),
        ]
    for line in lines:
        typer.echo(in_language(line, language))
    if not outcome["fingerprints_equal"]:
        raise typer.Exit(EXIT_FAILS)


def _play(player: ScenarioPlayer, root: Publisher) -> None:
    door = player.door
    if door.status()["position"] > GenesisRecord.read(HOME).entries:
        raise ExampleNotPlayableError(root.origin)
    player.play()
    # The player's keys end with this process. While they are active, a visitor's key would wait for confirmation.
    root.heads["units"] = door.head(root.kid, "units")
    for unit in player.scenario.setup.publishers:
        publish_registry_event(door, root, KeyRevoked(kid=f"{unit}/1", reason=_HANDED_OVER))


def _invite_offices(
    door: DoorClient, root: Publisher, scenario: Scenario, site: str, language: Language
) -> Iterator[str]:
    """Invite the authority and each unit, and yield a line with each link."""
    names = names_in(scenario, language)
    offices = {root.source: language.choose("Bộ", "Ministry")}
    offices |= {f"/units/{unit}": names[unit] for unit in scenario.setup.publishers}
    root.heads["units"] = door.head(root.kid, "units")
    for owner, name in offices.items():
        link = InvitationLink()
        publish_registry_event(door, root, link.to_invitation_for(root.origin, owner))
        yield f"  {name:<20} {link.url(language.choose(site, f'{site}/en'))}"


def _read_log(scenario: Scenario, after: int = 0) -> list[Entry]:
    redis_url = Settings(origin=scenario.setup.origin).redis_url.get_secret_value()
    return asyncio.run(read_entries(redis_url, after))


def _read_page(path: str) -> dict[str, Any]:
    try:
        response = httpx.get(PAGES_URL + path, timeout=60, trust_env=False)
        return dict(response.raise_for_status().json())
    except httpx.HTTPError:
        raise PagesUnavailableError(PAGES_URL) from None


def _fetch_outcome(scenario: Scenario) -> dict[str, Any]:
    """Return the year's results, and whether read models that are rebuilt from the log equal those being served."""
    outcome = _read_page(f"/v1/outcome?cycle={scenario.first_cycle}")
    served = _read_page("/v1/fingerprints")
    entries = _read_log(scenario)
    rebuilt = fingerprints_of_log(entries[: served["position"]])
    return {**outcome, "fingerprints_equal": rebuilt == served["fingerprints"]}


if __name__ == "__main__":
    typer.run(main)
