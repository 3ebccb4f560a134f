"""The origin of a document's figures, printed in its footer so that readers can verify them against the log."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from thidua.tlog.notes import Checkpoint, unsigned

if TYPE_CHECKING:
    from thidua.tlog.tiles import TileFolder

SANDBOX_MARK: Final = "THỬ NGHIỆM – SỔ THỬ / SANDBOX, không có giá trị"


@dataclass(frozen=True, slots=True)
class Provenance:
    """
    The provenance of a generated document: log position, checkpoint and whether the log is a sandbox.

    ``checkpoint`` covers exactly ``position`` entries, so the document is reproducible after the log grows.
    It is ``None`` until all those entries are sealed.
    """

    position: int
    checkpoint: Checkpoint | None
    sandbox: bool

    @property
    def checkpoint_footer_line(self) -> str:
        """The footer line that quotes the checkpoint."""
        if self.checkpoint is None:
            return "Mã xác nhận của sổ: vị trí này chưa có."
        return f"Mã xác nhận của sổ {self.checkpoint.origin}: {self.checkpoint.short}"

    def footer_lines(self, source: str) -> tuple[str, str]:
        """Return the footer lines of every page: the source of the figures and the checkpoint."""
        prefix = f"{source}; " if source else ""
        return (
            f"Lập từ sổ thi đua: {prefix}số liệu đến vị trí {self.position}.",
            self.checkpoint_footer_line,
        )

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
