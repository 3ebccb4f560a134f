"""What the services share about the statement of a typing error."""

from datetime import timedelta
from typing import Final

STATEMENT_LASTS: Final = timedelta(hours=1)
"""The time for correcting a stated typing error, so that an abandoned statement does not cover later changes."""
