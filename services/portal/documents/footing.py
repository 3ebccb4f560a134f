"""What a paper made from the log rests on: the position of its figures, the checkpoint there, and whether the log only plays."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from thidua.tlog.notes import Checkpoint, unsigned

if TYPE_CHECKING:
    from thidua.tlog.tiles import TileFolder

SANDBOX_MARK: Final = "THỬ NGHIỆM – SỔ THỬ / SANDBOX, không có giá trị"


@dataclass(frozen=True, slots=True)
class Footing:
    """
    ``checkpoint`` is the tree of exactly ``position`` entries; empty while they are not all sealed.

    So a paper made again from a log that has grown says the same.
    """

    position: int
    checkpoint: Checkpoint | None
    sandbox: bool

    @property
    def words(self) -> str:
        """The checkpoint in a line."""
        if self.checkpoint is None:
            return "Mã xác nhận của sổ: vị trí này chưa có."
        return f"Mã xác nhận của sổ {self.checkpoint.origin}: {self.checkpoint.short}"

    def lines(self, source: str) -> tuple[str, str]:
        """What stands under every sheet: where the figures come from, and the checkpoint."""
        told = f"{source}; " if source else ""
        return f"Lập từ sổ thi đua: {told}số liệu đến vị trí {self.position}.", self.words

    @property
    def mark(self) -> str | None:
        """What stands on every sheet of a log that plays."""
        return SANDBOX_MARK if self.sandbox else None


def footing(files: TileFolder, origin: str | None, position: int, *, sandbox: bool) -> Footing:
    """The footing at *position* of the log *origin* whose sealed part *files* holds; no origin, nothing sealed."""
    sealed = origin is not None and position <= files.size
    found = unsigned(origin, position, files.root(position)) if origin and sealed else None
    return Footing(position, found, sandbox)
