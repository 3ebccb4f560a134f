"""The place of the default scenario, which a command needs before it imports the event types."""

from pathlib import Path
from typing import Final

SEED: Final = Path(__file__).with_name("border-2020.jsonl")
