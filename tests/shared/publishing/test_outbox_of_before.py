"""An outbox that release 0.1.0 kept in a journal is taken over whole, once, and that release stops at it."""

import sqlite3
from pathlib import Path

import pytest

from tests.released.opened import unpacked
from tests.shared.publishing.pretend import PretendDoor, client, queue
from thidua.client import outbox_store
from thidua.client.outbox import JOURNAL, NewerOutboxError, Outbox
from thidua.client.outbox_state import Holding
from thidua.journal import Journal


def folded(folder: Path) -> Holding:
    """What a program of that release sees in *folder*."""
    held = Holding()
    for record in Journal(folder / JOURNAL).read():
        held.take(record)
    return held


def holds(outbox: Outbox, before: Holding) -> bool:
    """Whether *outbox* has every event, signature and head of *before*."""
    return (
        outbox.items == list(before.items.values())
        and outbox.unsent == [before.items[n] for n in before.unsent]
        and all(outbox.version(one) == version for one, version in before.versions.items())
        and all(outbox.head(*chain) == head for chain, head in before.heads.items())
    )


@pytest.fixture
def released(tmp_path: Path) -> Path:
    return unpacked("outbox", tmp_path)


def test_every_event_signature_and_head_is_taken_over(released: Path) -> None:
    before = folded(released)
    assert {str(item.state) for item in before.items.values()} == {
        item.id for item in before.items.values()
    }

    assert holds(Outbox(released), before)
    assert holds(Outbox(released), before)


def test_a_program_of_before_stops_at_an_outbox_that_was_taken_over(released: Path) -> None:
    Outbox(released)
    with pytest.raises(NewerOutboxError):
        folded(released)


def test_a_takeover_that_was_cut_off_is_done_again(
    released: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    before = folded(released)

    def cut(*_: object) -> None:
        raise KeyboardInterrupt

    with monkeypatch.context() as patched:
        patched.setattr(outbox_store, "_import_journal_state", cut)
        with pytest.raises(KeyboardInterrupt):
            Outbox(released)

    assert holds(Outbox(released), before)


def test_lines_ended_as_windows_ends_them_are_read(tmp_path: Path) -> None:
    sender = client(tmp_path / "today", PretendDoor())
    texts = []
    for number, event_id in enumerate("abc", 1):
        queue(sender, "units", event_id)
        record = {
            "op": "queued",
            "n": number,
            "id": event_id,
            "type": "thidua.units.report-submitted.v1",
        }
        record |= {
            "subject": "BNV/KHOI/2026",
            "data": {"unit": "SOA"},
            "time": "2026-03-01T00:00:00.000Z",
        }
        journal = Journal(tmp_path / "one.jsonl")
        journal.append([record])
        texts.append(journal.path.read_bytes().rstrip(b"\n"))
        journal.path.unlink()
    folder = tmp_path / "before"
    folder.mkdir()
    # A process cut the line feed of its own last line before it wrote the next one.
    (folder / JOURNAL).write_bytes(texts[0] + b"\r" + texts[1] + b"\r\n" + texts[2] + b"\r\n")

    assert Outbox(folder).items == sender.outbox.items


def test_looking_into_an_outbox_that_is_none_makes_no_file(tmp_path: Path) -> None:
    assert Outbox(tmp_path / "box").items == []
    assert not (tmp_path / "box").exists()


def test_an_outbox_is_plain_sqlite(tmp_path: Path) -> None:
    queue(client(tmp_path, PretendDoor()), "units", "a")
    tables = sqlite3.connect(tmp_path / outbox_store.STORE)
    assert tables.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
    plan = tables.execute(
        f"EXPLAIN QUERY PLAN SELECT * FROM events e WHERE e.{outbox_store.UNSENT_STATES} ORDER BY e.n"
    ).fetchall()
    tables.close()
    assert "events_unsent" in str(plan)
    assert "TEMP B-TREE" not in str(plan)
