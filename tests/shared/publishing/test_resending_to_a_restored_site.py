"""The outboxes of several offices give a really restored site its scores back, in whatever order they flush."""

import json
import shutil
from contextlib import ExitStack, closing
from datetime import datetime

import pytest

from tests.support.paths import THREE
from tests.tools.running.serve.recovery import root_publisher
from tests.tools.running.serve.reporting_year import THIS_RELEASE, prepare_year
from tests.tools.running.serve.running import Served, succeeded
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.outbox import Outbox, State
from thidua.client.publisher_client import PublisherClient
from thidua.signing import SigningKey

pytestmark = [pytest.mark.system, pytest.mark.extended]

NOW = datetime.fromisoformat("2023-11-22T08:00:00+07:00")
"""The time of every event, because the clock of a sandbox follows the events, and never goes back."""
SCORING = ("report-submitted", "score-sheet-submitted", "cross-check", "scoring-closed")


def scoring_lines():
    """Return the scenario's events from the first report to the close of scoring."""
    lines = [json.loads(line) for line in THREE.read_text(encoding="utf-8").splitlines()]
    found = [line for line in lines if line.get("type", "..").split(".")[2].startswith(SCORING)]
    end = next(index for index, line in enumerate(found) if "scoring-closed" in line["type"])
    return found[: end + 1]


def office(served, unit, door):
    pem = (served.data / "secrets" / "founding" / "keys" / f"{unit}.pem").read_bytes()
    key = SigningKey.from_pem(pem)
    publisher = Publisher(root_publisher(served).origin, f"/units/{unit}", f"{unit}/1", key)
    return PublisherClient(Outbox(served.folder / unit), publisher, door, now=lambda: NOW)


def test_no_lost_event_is_refused_although_the_chair_flushes_before_a_unit(tmp_path):
    with Served(tmp_path) as old, Served(tmp_path, "new") as new, ExitStack() as stack:
        prepare_year(THIS_RELEASE, old)
        old.start()
        succeeded(old.admin("backup", tmp_path / "backup"))
        offices = {
            unit: office(old, unit, stack.enter_context(closing(DoorClient(old.url))))
            for unit in ("SOA", "SOB", "SOC")
        }
        for line in scoring_lines():
            sender = offices[line["publisher"]]
            sender.queue(line["type"], line["subject"], line["data"])
            assert sender.flush(patience=60).recorded

        shutil.copytree(old.data / "secrets", new.data / "secrets")
        shutil.copy(old.data / "settings.env", new.data)
        old.kill_all()
        succeeded(new.admin("restore", tmp_path / "backup", "--reason", "Cháy máy"))
        new.port = old.port
        new.url = old.url
        new.start()

        chair = offices["SOA"]
        early = offices["SOB"].flush()
        assert (early.uncompared, early.held) == ({}, {"units": "AWAITS_LOST_EVENTS"})
        assert chair.flush().held == {"units": "AWAITS_LOST_EVENTS"}
        for unit in ("SOC", "SOB"):
            assert offices[unit].flush(patience=60).unsent == ()
        assert chair.flush().held == {"units": "RESEND_ON_REQUEST"}
        [closing_event] = chair.outbox.unsent
        chair.requested = closing_event.id
        chair.flush(patience=60)

    states = [item.state for sender in offices.values() for item in sender.outbox.items]
    assert states == [State.RECORDED] * len(scoring_lines())
