"""
Damage to each kind of file in a real data folder, and the check that the system comes back from it.

``python -m tests.tools.running.damage`` tries every kind and prints a table.
"""

import re
import shlex
import shutil
import sqlite3
import sys
import tempfile
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import httpx
from typer.testing import CliRunner

from services.caretaker.health.damage import damage_warnings
from services.common.installation.suggestions import Installation
from services.reporting.engine.database import sqlite_url
from services.vault.store import Vault
from tests.audit.persons import row
from tests.door.evidence.signed_files import signed
from tests.support.clock import LAST_YEAR
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.keys import register_key, signing_options
from tests.tools.running.recovery import record, record_new_unit, root_publisher
from tests.tools.running.running import AUTHORITY, IDENTITY, ORIGIN, Served, succeeded, thidua
from thidua.cli.app import app
from thidua_server.service.embedded_redis import LOOPBACK, free_port

HARMS = ("missing", "cut short", "ending in zeros")


def harm(path, how):
    """Delete a file, cut its second half off, or replace that half with zeros."""
    if path.suffix == ".sqlite3" and how != "missing":
        # A young database is still wholly in its write-ahead log, which would hide the damage.
        with closing(sqlite3.connect(path)) as connection:
            connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    content = path.read_bytes()
    half = content[: len(content) // 2]
    if how == "missing":
        path.unlink()
    else:
        path.write_bytes(half if how == "cut short" else half.ljust(len(content) or 512, b"\0"))


def kinds_of_file(data):
    """Return the newest file of each kind, by its path without numbers, hashes and the names of processes."""
    kinds = {}
    for path in sorted(filter(Path.is_file, data.rglob("*")), key=lambda p: p.stat().st_mtime_ns):
        kind = path.relative_to(data).as_posix()
        kind = re.sub(r"backups/\d[^/]+", "backups/*", kind)
        kind = re.sub(r"^(evidence/\w+|backups/\*/\w+)/.*", r"\1/*", kind)
        kind = re.sub(r"(?<=logs/)\w+|\w+(?=\.pid)|\b\d{2,}", "*", kind)
        kinds[kind] = path.relative_to(data)
    return dict(sorted(kinds.items()))


@dataclass
class Original:
    """A members-only installation as a power cut left it, with an entry that its backup lacks."""

    data: Path
    keys: Path
    entries: list

    @classmethod
    def create(cls, folder, *, awaits_self_check=False):
        with Served(folder) as served:
            (served.data / "secrets").mkdir(parents=True)
            (served.data / "secrets" / "smtp_url").write_text(f"smtp://{LOOPBACK}:{free_port()}")
            (served.data / "settings.env").write_text("THIDUA_MAIL_FROM=thidua@thidua.test\n")
            served.start(*IDENTITY, "--access", "members")
            _upload_evidence(served)
            with _vault(served) as vault:
                vault.put(row("LCA"))
            succeeded(served.admin("backups", "run"))
            succeeded(
                served.admin("backups", "copy-keys", "--plain-keys", "--same-disk", folder / "keys")
            )
            entries = _record_and_seal(served)
            if awaits_self_check:
                for name in ("checks.json", "table-check.json"):
                    wait_until((served.data / "archive" / name).exists, name)
        return cls(served.data, folder / "keys", entries)

    def copy(self, folder):
        served = Served(folder)
        shutil.copytree(self.data, served.data)
        return served

    def recover(self, served):
        """Start a damaged copy, after the command that it names if it stops, and check it. Return the refusal, the warnings and the output."""
        refusal = ""
        try:
            served.start()
        except AssertionError:
            refusal = served.output()
            assert served.process.poll() == 1, refusal
            assert "the repair loses: " in refusal, refusal
            command = refusal.splitlines()[-1].replace("FOLDER", str(self.keys))
            arguments = shlex.split(command)[1:]
            if arguments[0] == "recover":
                arguments.append("--without-receipts")
            succeeded(thidua(*arguments, typed="y\ny\n"))
            served.give_up_awaited_entries()
            served.start()
        entries = _record_and_seal(served, root_publisher(self))
        assert entries[: len(self.entries)] == self.entries
        warnings = "\n".join(damage_warnings(Installation(data=str(served.data))))
        # What a repair has left in a file may matter only when that file is read again.
        served.kill_all()
        output = served.output()
        served.start()
        assert _record_and_seal(served, root_publisher(self))[: len(entries)] == entries
        assert httpx.get(f"{served.url}/v1/entries/1", timeout=PATIENCE).status_code == 401
        policy = served.data / "secrets" / "founding" / "policy.txt"
        archive = served.data / "archive" / "archive"
        verified = CliRunner().invoke(
            app, ["verify", str(archive), f"--policy={policy}", "--jobs=1"]
        )
        assert verified.exit_code == 0, verified.output
        with _vault(served) as vault:
            assert vault.stored_rows() == [row("LCA")]
        return refusal, warnings, output


def _vault(served):
    return closing(Vault(sqlite_url(served.data / "vault.sqlite3")))


def _record_and_seal(served, publisher=None):
    position = record_new_unit(served.url, publisher or root_publisher(served))
    archive = served.wait_until_verifiable(position)
    return list(archive.tile_folder().entries())


def _upload_evidence(served):
    root = root_publisher(served)
    cycle = f"{AUTHORITY}/KHOI/{LAST_YEAR}"
    record_new_unit(served.url, root, "LCA")
    unit = register_key(served, root, "/units/LCA", "LCA/1")
    terms = {"cluster": "KHOI", "valid_from": "2015-01-01", "basis": "QĐ 1"}
    record(served.url, root, "cluster-formed.v1", terms | {"name_vi": "Khối thi đua"})
    record(served.url, root, "membership-started.v1", terms | {"unit": "LCA"})
    record(served.url, root, "cycle-opened.v1", {}, cycle)
    file = served.folder / "bao-cao.pdf"
    file.write_bytes(signed("Giám đốc"))
    options = (*signing_options(served, unit)[2:], "--origin", ORIGIN, "--url", served.url)
    succeeded(thidua("evidence", "put", file, "--unit", "LCA", "--subject", cycle, *options))


def rounds(kinds):
    """
    Divide the kinds of file into groups that are damaged together, because starting is what takes the time.

    A group has one file of the log, and one of each other store. The copies that repairs read stay intact in it.
    """
    stores = {}
    for kind in kinds:
        if re.match(r"redis/append|archive/archive/(tile|checkpoint$)|.*founded|settings", kind):
            store = "log"
        elif kind == "redis/server.log":
            # A repair would append to it.
            store = "backups"
        elif re.match(r"run/|logs/|secrets/founding/keys|backups/\w", kind):
            store = kind
        else:
            store = re.match(r"archive/archive|(vault-)?backups|\w+", kind)[0]
        stores.setdefault(store, []).append(kind)
    backups = [*stores.pop("backups"), *stores.pop("vault-backups")]
    count = max(map(len, stores.values()))
    for index in range(count):
        yield [files[index] for files in stores.values() if index < len(files)]
    for ending in ("manifest.json", "manifest.sha256"):
        yield [kind for kind in backups if kind.endswith(ending)]
    yield [kind for kind in backups if "manifest" not in kind]


def try_kinds(original, folder, kinds, how):
    """Damage one file of each of *kinds* in a copy, recover it, and return what the start did about each."""
    files = kinds_of_file(original.data)
    with original.copy(folder) as served:
        for kind in kinds:
            harm(served.data / files[kind], how)
        refusal, warnings, output = original.recover(served)
    outcomes = {}
    for kind in kinds:
        path = served.data / files[kind]
        if re.search(f"^{re.escape(str(path))}: ", refusal, re.MULTILINE):
            outcomes[kind] = "stops"
        elif f"repairing {path}: " in refusal + output:
            assert how == "missing" or path.name in warnings
            outcomes[kind] = "repairs"
        elif {str(path), str(path.parent)} & set(re.split(r"[,\s]+", warnings)):
            outcomes[kind] = "warns"
        else:
            outcomes[kind] = "starts"
    return outcomes


def main():
    with tempfile.TemporaryDirectory() as scratch:
        original = Original.create(Path(scratch), awaits_self_check=True)
        table = {kind: [] for kind in kinds_of_file(original.data)}
        for how in HARMS:
            for kinds in rounds(table):
                try:
                    outcomes = try_kinds(original, Path(tempfile.mkdtemp(dir=scratch)), kinds, how)
                except Exception as error:  # noqa: BLE001 - the table shows it, and the other kinds are tried
                    print(repr(error), file=sys.stderr)
                    outcomes = dict.fromkeys(kinds, "FAILS")
                print(how, outcomes, file=sys.stderr)
                for kind, outcome in outcomes.items():
                    table[kind].append(outcome)
    print(f"| File | {' | '.join(HARMS)} |\n| --- | --- | --- | --- |")
    for kind, outcomes in table.items():
        print(f"| `{kind}` | {' | '.join(outcomes)} |")
    return any("FAILS" in outcomes for outcomes in table.values())


if __name__ == "__main__":
    sys.exit(main())
