"""The origin of a document's figures, with which an auditor verifies them against the log."""

import io
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

lazy import segno  # keeps the QR library out of startup

from thidua.tlog.notes import Checkpoint, unsigned
lazy from thidua.tlog.tiles import TileFolder

SANDBOX_MARK: Final = "THỬ NGHIỆM – SỔ THỬ, không có giá trị"
MAX_PROPERTY_LENGTH: Final = 255
"""The longest text that an office file's property can hold."""


@dataclass(frozen=True, slots=True)
class Provenance:
    """
    The provenance of a generated document: log position, checkpoint and whether the log is a sandbox.

    ``checkpoint`` covers exactly ``position`` entries, so the document is reproducible after the log grows.
    It is ``None`` until all those entries are archived. Positions and hashes mean nothing to those who sign a
    document, so the printed page has them only as a QR code.
    """

    position: int
    checkpoint: Checkpoint | None
    sandbox: bool

    @property
    def footer(self) -> str:
        """The sentence at the foot of a document."""
        if self.checkpoint is None:
            return "Lập từ Sổ thi đua."
        return "Lập từ Sổ thi đua; mã QR dùng để đối chiếu với sổ."

    def details(self, source: str) -> str:
        """Return text for a file's metadata: the log position, the source entries (*source*) and the log's signed checkpoint."""
        entries = f"Số liệu đến vị trí {self.position}{'; ' if source else ''}{source}."
        checkpoint = "vị trí này chưa có"
        if self.checkpoint is not None:
            checkpoint = f"{self.checkpoint.short} ({self.checkpoint.origin})"
        return f"{entries} Mã xác nhận của sổ: {checkpoint}."[:MAX_PROPERTY_LENGTH]

    def qr_image(self) -> io.BytesIO | None:
        """Return the checkpoint as a QR code in PNG format, or ``None`` if there is no checkpoint yet."""
        if self.checkpoint is None:
            return None
        return io.BytesIO(_draw_qr_code(self.checkpoint.text))

    @property
    def sandbox_warning(self) -> str | None:
        """The warning printed on every page of a sandbox document, or ``None``."""
        return SANDBOX_MARK if self.sandbox else None


def provenance_at_position(
    files: TileFolder, origin: str | None, position: int, *, sandbox: bool
) -> Provenance:
    """
    Return the details that a document's footer prints about the log at the given position.

    The argument *files* is the log's archive. The argument *origin* is the log's name, or ``None`` if nothing
    is archived yet.
    """
    sealed = origin is not None and position <= files.size
    checkpoint = unsigned(origin, position, files.root(position)) if origin and sealed else None
    return Provenance(position, checkpoint, sandbox)


# All papers of a year carry the same checkpoint.
@lru_cache(maxsize=4)
def _draw_qr_code(text: str) -> bytes:
    image = io.BytesIO()
    # Uncompressed, because deflate output differs between zlib builds.
    segno.make(text, error="m").save(image, kind="png", scale=6, border=2, compresslevel=0)
    return image.getvalue()
