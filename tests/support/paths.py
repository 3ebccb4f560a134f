"""The repository's root, and the files that tests of several folders read."""

from pathlib import Path

ROOT = Path(__file__).parents[2]
SOURCE_FOLDERS = ("services", "shared/thidua", "shared/thidua_server")
SEED = ROOT / "services" / "tools" / "demo" / "border-2020.jsonl"
THREE = ROOT / "tests" / "tools" / "demo" / "three-2023.jsonl"
TIE_FOR_ONE_PLACE = ROOT / "tests" / "tools" / "demo" / "tie-for-one-place.jsonl"
