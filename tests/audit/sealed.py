"""The archive of a played log, sealed in this process."""

from pathlib import Path
from typing import Final

from services.archive.fingerprint_publishing import publish_fingerprints
from services.archive.store import Archive
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position
from thidua.audit.authentic import Authenticity
from thidua.signing import Algorithm
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy
lazy from thidua.deciding.genesis import Founding

AT_ONCE: Final = 50
"""The number of entries sealed per batch; small enough to produce earlier checkpoints too."""


def sealed(
    founding: Founding, raw: list[tuple[int, bytes]], keys: Path, folder: Path
) -> tuple[Path, Policy, NoteSigner]:
    """Seal a log into *folder* and publish its fingerprints; return the archive, its policy and the log's signer."""
    signer = NoteSigner(
        founding.origin, load_or_create_key(keys / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
    )
    archive = Archive(folder, signer, lambda: Authenticity(founding.origin))
    archive.start()
    for start in range(0, len(raw), AT_ONCE):
        archive.seal(raw[start : start + AT_ONCE])
    prints = fingerprints_at_position(lambda after, most: raw[after : after + most], len(raw))
    publish_fingerprints(archive, len(raw), prints)
    archive.stop()
    policy = Policy(signer.public, root_spki=founding.root.verifying_key.spki)
    return archive.public, policy, signer
