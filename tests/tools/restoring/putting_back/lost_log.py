"""A log in memory whose end is lost, and the recovery of it from its offices' files."""

from services.backups.verified_log import LogToRestore
from services.tools.restoring.putting_back.description import describe_ending
from services.tools.restoring.putting_back.ending import Collected, plan_ending
from tests.audit.dishonest import ORIGIN, payload
from thidua.client.receipt_files import KeptReceipts
from thidua.client.receipts import DOOR_KID, ReceiptClaims, hash_in, sign_receipt
from thidua.clock import to_ms
from thidua.language import Language, in_language
from thidua.log import read_entry
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy


def files_of(founding, entries, silent=()):
    """Return the lines that the offices have kept about these entries, except those of the *silent* ones."""
    lines = []
    for position, raw in enumerate(entries, 1):
        entry = read_entry(position, raw)
        if entry.jws is None or entry.by.startswith("genesis"):
            continue
        source = payload(entry.jws.decode())["source"]
        if not source.startswith("/services/") and source.rpartition("/")[2] not in silent:
            claims = ReceiptClaims.of(ORIGIN, hash_in(entry), entry)
            lines += [entry.jws.decode(), sign_receipt(claims, founding.services["door"], DOOR_KID)]
    return lines


def recover(year, kept, lines, now, *, pending=None, has_root=True, keys=None, **options):
    """Return the ending of a recovery from the *kept* entries, with its plan in English as ``text``."""
    founding = year.founding
    policy = Policy(NoteSigner(ORIGIN, founding.services["door"]).public)
    log = LogToRestore.empty(policy)
    for raw in kept:
        log.add(raw)
    files = KeptReceipts()
    for line in lines:
        files.add(line.encode())
    root = founding.root if has_root else None
    keys = keys or year.folder / "keys"
    collected = Collected(files, **options)
    return plan_ending(log, collected, pending or {}, keys, lambda: root, "Mất máy chủ", to_ms(now))


def plan_of(ending):
    return "\n".join(in_language(line, Language.EN) for line in describe_ending(ending))


def events_in(entries, *words):
    """Return the payload and the entry of each recorded event of these types, or of any."""
    found = []
    for position, raw in enumerate(entries, 1):
        entry = read_entry(position, raw)
        if entry.is_recorded:
            event = payload(entry.jws.decode())
            if not words or event["type"].split(".")[2] in words:
                found.append((event, entry))
    return found
