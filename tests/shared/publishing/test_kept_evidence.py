"""An outbox names the checkpoint that it saw, keeps receipts, and lets its key confirm an arrival time."""

import pytest
from typer.testing import CliRunner

from tests.released.opened import unpacked
from tests.shared.publishing.pretend import KEY, ORIGIN, PretendDoor, client, payload_of, queue
from tests.support.command_tree import app_for
from thidua.client.outbox import Outbox
from thidua.client.outbox_store import STORE
from thidua.client.receipt_files import read_receipt_files, sign_arrivals
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import NoteSigner, unsigned

LOG_KEY, OTHER_KEY = (SigningKey.generate(Algorithm.EDDSA) for _ in range(2))
RX = "2026-03-01T02:00:00.000Z"


def show_checkpoint(door, size, key=LOG_KEY, origin=ORIGIN):
    checkpoint = unsigned(origin, size, bytes([size]) * 32)
    door.latest_checkpoint = checkpoint.signed(NoteSigner(origin, key).line(checkpoint.text))


def publish(sender, door):
    """Publish an event, and return the size of the checkpoint that it names."""
    number = queue(sender, "units", f"e-{len(door.log)}")
    sender.flush()
    return payload_of(sender.outbox.item(number).signed.jws).get("seen", {}).get("size")


def named_size(folder, door, size, key=LOG_KEY, origin=ORIGIN):
    """Publish from a new process while the log shows a checkpoint of *size*; return the size that the event names."""
    show_checkpoint(door, size, key, origin)
    return publish(client(folder, door), door)


def test_an_event_names_the_checkpoint_seen_before_whether_the_log_grew_or_shrank(tmp_path):
    door = PretendDoor()

    named = [named_size(tmp_path, door, size) for size in (5, 120, 121, 7, 8, 9)]

    assert named == [5, 5, 120, 121, 7, 8]


def test_a_checkpoint_is_kept_while_only_events_signed_earlier_are_sent(tmp_path):
    door = PretendDoor()
    named_size(tmp_path, door, 120)
    show_checkpoint(door, 121)
    sender = client(tmp_path, door)
    number = queue(sender, "units", "signed-earlier")
    sender.outbox.sign([sender.outbox.item(number)], sender.publisher)

    assert len(sender.flush().recorded) == 1
    assert [named_size(tmp_path, door, size) for size in (122, 123)] == [120, 122]


def test_a_running_client_stops_naming_a_checkpoint_when_it_cannot_fetch_another(tmp_path):
    door = PretendDoor()
    named_size(tmp_path, door, 120)
    show_checkpoint(door, 118)
    sender = client(tmp_path, door)
    sender.clock = lambda: 0.0
    assert publish(sender, door) == 120

    door.latest_checkpoint, sender.clock = None, lambda: 100.0
    assert publish(sender, door) is None

    show_checkpoint(door, 125)
    sender.clock = lambda: 200.0
    assert publish(sender, door) == 118


def test_an_event_names_no_checkpoint_of_another_log(tmp_path):
    door = PretendDoor()
    named_size(tmp_path, door, 9)

    assert named_size(tmp_path, door, 3, OTHER_KEY) == 3
    assert named_size(tmp_path, door, 4, origin="so.khac.vn/p0") is None


@pytest.mark.parametrize("release", ["0.1.0", "0.2.0"])
def test_a_released_outbox_keeps_its_events_and_takes_receipts(tmp_path, release):
    unpacked("outbox", tmp_path, release)
    folder = next((path.parent for path in tmp_path.rglob(STORE)), tmp_path)
    signed = [item.signed.jws for item in Outbox(folder).items if item.signed]

    Outbox(folder).keep_receipts(["a.b.c", "a.b.c"])

    assert signed
    assert sorted(Outbox(folder).evidence()) == sorted([*signed, "a.b.c"])


def test_receipts_are_exported_checked_and_countersigned(tmp_path):
    sender = client(tmp_path / "outbox", PretendDoor())
    queue(sender, "units", "e-1")
    [item] = sender.flush().settled
    sender.outbox.keep_receipts(
        sign_arrivals(ORIGIN, RX, [item.event_hash], LOG_KEY, "services/door")
    )
    (tmp_path / "key.pem").write_bytes(KEY.to_pem())
    (tmp_path / "key.pem").chmod(0o600)
    path = tmp_path / "receipts.jws"
    own = ["--source", "/units/SOA", "--origin", ORIGIN, "--outbox", str(tmp_path / "outbox")]
    signing = [*own, "--key-file", str(tmp_path / "key.pem"), "--kid", "SOA/1"]

    def run(*words):
        return CliRunner().invoke(app_for(words[0]), list(words))

    path.write_text(
        run("outbox", "receipts", *own).stdout
        + run("receipt", "countersign", item.event_hash, *signing).stdout
    )
    checked = run("receipt", "check", str(path), "--door-key", LOG_KEY.verifying_key.spki)

    [(claims, jws)] = read_receipt_files([path]).countersignatures
    jws.verify(KEY.verifying_key)
    assert (claims.hash, claims.rx) == (item.event_hash, RX)
    assert checked.exit_code == 0
    assert "Only the signature was checked" in checked.stdout
    assert run("receipt", "countersign", "A" * 43, *signing).exit_code == 5
