"""The files in a log's home folder."""

from pathlib import Path
from typing import Final

from thidua.atomic_files import replacing
from thidua.file_presence import exists
from thidua.signing import Algorithm, SigningKey

PRIVATE: Final = 0o600
CHECKPOINT_KEY: Final = "reporting.pem"
"""The file of the key that signs the archive's checkpoints; its public key is distributed on paper, not in the log."""
RECORD: Final = "founded.json"
"""The file name of the genesis record, which contains the log's name and public root key."""
POLICY_FILE: Final = "policy.txt"
"""The file name of the trust policy for auditors, which is stored beside the genesis record."""


def load_or_create_key(path: Path, algorithm: Algorithm) -> SigningKey:
    """Load the private key at *path*, first creating it with owner-only permissions if it does not exist."""
    if not exists(path):
        path.parent.mkdir(parents=True, exist_ok=True)
        # A crash must not leave an empty key, which would never be replaced.
        with replacing(path, mode=PRIVATE) as file:
            file.write(SigningKey.generate(algorithm).to_pem())
    return SigningKey.from_pem(path.read_bytes())
