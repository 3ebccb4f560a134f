"""Settings for an evidence store with a stand-in for the virus scanner."""

import sys
from pathlib import Path
from typing import Any

from pydantic import SecretStr

from services.common.installation.home_folder import load_or_create_key
from thidua.signing import Algorithm

STUB = """
import pathlib, sys, time
content = open(sys.argv[1], "rb").read()
if b"HOLD-ON" in content and not pathlib.Path(__file__).with_name("go").exists():
    sys.exit(2)
sys.exit(1 if b"EICAR-STANDARD" in content else 0)
"""


def store_settings(folder: Path) -> dict[str, Any]:
    """Return door settings for an evidence store in *folder*, with a stub scanner that can be made to stall."""
    stub = folder / "stub.py"
    stub.write_text(STUB, encoding="utf-8")
    key = load_or_create_key(folder / "keys" / "door.pem", Algorithm.EDDSA)
    return {
        "evidence_folder": folder / "evidence",
        "evidence_scan": f"{sys.executable} {stub}",
        "evidence_max_bytes": 2_000_000,
        "evidence_quota": 9_000_000,
        "signing_key": SecretStr(key.to_pem().decode()),
    }
