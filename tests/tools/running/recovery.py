"""The check that follows an operator's procedure: the system can still be backed up, restored, verified and continued."""

import json
import re
import shutil
import tempfile
from contextlib import closing, contextmanager
from itertools import count
from pathlib import Path

from tests.tools.running.running import AUTHORITY, Served, entry, succeeded, thidua
from thidua.client.door_client import DoorClient, Publisher
from thidua.clock import parse_instant
from thidua.signing import SigningKey

_UNIT_NUMBERS = count(1)


def root_publisher(served):
    """Return the authority as a publisher that signs with the root key in the data folder."""
    home = served.data / "secrets" / "founding"
    record = json.loads((home / "founded.json").read_text(encoding="utf-8"))
    key = SigningKey.from_pem((home / "keys" / "root.pem").read_bytes())
    authority = record["root_kid"].partition("/")[0]
    return Publisher(record["origin"], f"/authorities/{authority}", record["root_kid"], key)


def record(url, publisher, name, data, subject=None, kept=None):
    """
    Publish an event such as ``key-revoked.v1`` about *subject*, by default the authority, and return its position.

    The signed event and its signed receipt are added to the list *kept*.
    """
    with closing(DoorClient(url)) as door:
        door.sign_in(publisher)
        publisher.heads["units"] = door.head(publisher.kid, "units")
        status = door.status()
        now = parse_instant(status["clock"]) if status.get("sandbox") else None
        kind, _, code = publisher.source.rpartition("/")
        subject = subject or (code if kind == "/authorities" else AUTHORITY)
        door.wants_signed_receipts = kept is not None
        event = publisher.sign(f"thidua.units.{name}", subject, data, time=now)
        reply = door.send(event, wait=30)
    assert reply.outcome == "recorded", reply.document
    if kept is not None:
        kept += [event, reply.document["signed_receipt"]]
    return reply.document["position"]


def record_new_unit(url, publisher, unit=None):
    """Register a unit that the log does not have yet, and return the event's position."""
    unit = unit or f"MOI{next(_UNIT_NUMBERS)}"
    data = {"unit": unit, "name_vi": f"Sở {unit}", "short_vi": unit, "kind": "other"}
    data |= {"province": unit, "valid_from": "2015-01-01", "basis": "QĐ 1"}
    return record(url, publisher, "unit-registered.v1", data)


@contextmanager
def recovered(served, publisher=None, failing=()):
    """
    Back up a running system, restore it into an empty folder, record a new event there, and verify its archive.

    The commands are those of "Moving to a new machine". The restored system is yielded while it runs, and
    *served* is left running. *publisher* signs for the authority; the default is the root key. The
    verification must fail exactly the checks *failing*.
    """
    publisher = publisher or root_publisher(served)
    folder = Path(tempfile.mkdtemp(prefix="recovery-", dir=served.folder))
    backup, keys = folder / "backup", folder / "keys"
    last = record_new_unit(served.url, publisher)
    succeeded(served.admin("backup", backup, "--plain-keys", "--same-disk", "--keys", keys))
    succeeded(served.admin("backup", backup, "--check"))
    with Served(folder) as restored:
        shutil.copytree(keys, restored.data / "secrets")
        shutil.copy(backup / "configuration" / "settings.env", restored.data)
        succeeded(
            restored.admin(
                "restore", backup, "--without-receipts", "--reason", "Diễn tập khôi phục"
            )
        )
        restored.start()
        assert entry(restored.url, last) == entry(served.url, last)
        position = record_new_unit(restored.url, publisher)
        assert position > last
        _verify(restored, position, failing)
        yield restored


def check_recovery(served, publisher=None):
    """Run the steps of :func:`recovered`, and stop the restored system."""
    with recovered(served, publisher):
        pass


def _verify(served, position, failing):
    """Verify the archive as an auditor does, once it holds the entry at *position*."""
    policy = served.data / "secrets" / "founding" / "policy.txt"
    served.wait_until_verifiable(position)
    verified = thidua("verify", served.url, "--policy", policy, "--jobs", "1")
    failed = tuple(re.findall(r"(V\d+) ✗", verified.stdout))
    assert (verified.returncode, failed) == (4 if failing else 0, failing), verified
