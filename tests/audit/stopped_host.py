"""A small stopped installation, on which ``log replace-keys`` runs in this process."""

import json
import shutil
from dataclasses import dataclass
from pathlib import Path

from typer.testing import CliRunner

from services.archive.signer import parse_checkpoint_signer
from services.archive.store import PUBLIC, Archive, SealedLog
from services.common.installation.founding_record import GenesisRecord
from services.tools.installation.new_log import write_genesis_record
from services.tools.log_app import app
from tests.audit.copies import Copy
from tests.audit.signed_log import ORIGIN, SignedLog, signed_log
from thidua.audit.authentic import Authenticity
from thidua.tlog.prints import PublishedPrints


@dataclass
class Host:
    """A stopped installation, whose *folder* is both its home folder and its archive's."""

    folder: Path
    log: SignedLog

    @property
    def public(self):
        return self.folder / PUBLIC

    @property
    def policy(self):
        return GenesisRecord.read(self.folder).policy()

    @property
    def fingerprint(self):
        return SealedLog(self.folder).key_fingerprint()

    def archive(self):
        pem = (self.folder / "keys" / "reporting.pem").read_bytes()
        signer = parse_checkpoint_signer(ORIGIN, pem)
        return Archive(self.folder, signer, lambda: Authenticity(ORIGIN))

    def grow(self):
        list(self.log.grow(2))
        archive = self.archive()
        archive.start()
        archive.seal(list(enumerate(self.log.entries, 1)))
        prints = PublishedPrints(ORIGIN, archive.position, {})
        (self.public / prints.path).parent.mkdir(exist_ok=True)
        (self.public / prints.path).write_text(prints.signed(archive.signer), encoding="utf-8")
        archive.stop()

    def run(self, *options):
        places = ["--home", str(self.folder), "--archive", str(self.folder)]
        return CliRunner().invoke(app, ["replace-keys", *places, *options], catch_exceptions=False)

    def replace(self, *options):
        result = self.run("--yes", "--json", *options)
        assert result.exit_code == 0, result.output
        return json.loads(result.stdout)

    def copied(self, name):
        return Host(Path(shutil.copytree(self.folder, self.folder.with_name(name))), self.log)

    def files(self):
        paths = (path for path in self.folder.rglob("*") if path.is_file())
        return {path: path.read_bytes() for path in paths if path.name != "writer.lock"}


def new_host(folder):
    """Return an installation with three checkpoints, two of which are packed."""
    host = Host(folder, signed_log(folder))
    founding = host.log.founding
    root = founding.root.verifying_key.spki
    write_genesis_record(host.folder, ORIGIN, len(host.log.entries), founding.root_kid, root)
    for _ in range(3):
        host.grow()
    Copy(host.public, host.log.signer, host.policy).pack()
    return host
