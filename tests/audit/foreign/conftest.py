import sys
from pathlib import Path

import pytest

from tests.audit.foreign.debian import programs


@pytest.fixture(scope="session")
def debian() -> Path:
    """Return the folder of unpacked Debian packages in this environment; ``fsck`` is next to it."""
    return programs(Path(sys.prefix) / "foreign")
