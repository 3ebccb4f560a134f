"""What a recovery is about to do, as the operator reads it before she agrees."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from services.tools.operations.doctor import redact_secrets
from services.tools.recover.choice import describe_backup, describe_damage
from services.tools.recover.sources import format_moment
from thidua._language import both, concat, labelled

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from datetime import datetime
    from pathlib import Path

    from services.tools.recover.choice import Choice
    from services.tools.recover.site_settings import SiteSettings

_WIDTH: Final = 28


@dataclass(frozen=True, slots=True)
class Plan:
    """
    A recovery of the log ``origin``. Without a ``choice``, the log comes from the ``commit_point`` alone.

    ``usual_settings`` are left out of the description.
    """

    origin: str
    fingerprint: str
    choice: Choice | None
    commit_point: str | None
    witnesses: tuple[str, ...]
    settings: SiteSettings
    usual_settings: Mapping[str, str]
    vault: Path | None
    uses_root_key: bool

    @property
    def loss(self) -> str | None:
        """The entries that only a damaged backup may have, or ``None`` if none are given up."""
        if self.choice is None or not self.choice.damaged or self.commit_point:
            return None
        first = self.choice.backup.position + 1
        ends = [one.position for one in self.choice.damaged]
        if None in ends:
            return both(
                f"các mục từ {first} trở đi, nếu bản hỏng có",
                f"the entries from {first} on, if a damaged backup had any",
            )
        last = max(filter(None, ends))
        if last == first:
            return both(f"mục {first}", f"entry {first}")
        return both(f"các mục {first}–{last}", f"entries {first}–{last}")

    def describe(self, now: datetime) -> Iterator[str]:
        yield _row("sổ", "log", self.origin)
        yield _row("mã nhận dạng", "fingerprint", self.fingerprint)
        if self.choice is not None:
            yield from self._describe_choice(self.choice, now)
        if self.commit_point:
            rest = both("đọc đến mục cuối cùng", "read to its last entry")
            yield _row("điểm chốt", "commit point", f"{self.commit_point}: ", rest)
        if self.witnesses:
            yield _row("hỏi nhân chứng", "witnesses to ask", ", ".join(self.witnesses))
        none = both("không khôi phục; muốn có, thêm --vault", "not restored; add --vault for that")
        yield _row("kho dữ liệu cá nhân", "vault", self.vault or none)

    def describe_installation(self) -> Iterator[str]:
        """Describe what only a real recovery does."""
        use = both(
            "không dùng; cơ quan chủ trì sẽ tự ghi nhận việc khôi phục",
            "not used; the authority records the restore itself",
        )
        if self.uses_root_key:
            use = both(
                "chỉ dùng để ghi nhận việc khôi phục, không lưu trên máy này",
                "used only to record the restore, and not stored on this machine",
            )
        yield _row("khóa gốc", "root key", use)
        defaults = both("không có tệp; dùng giá trị mặc định", "no file; the defaults apply")
        yield _row("thiết lập", "settings", self.settings.name or defaults)
        for name, value in self.settings.closed_by(None).values.items():
            if self.usual_settings.get(name) != value:
                yield redact_secrets(f"    {name}={value}")
        yield "! " + both(
            "Hệ thống cũ phải dừng hẳn: hai hệ thống dùng chung khóa sẽ ghi thành hai sổ khác nhau.",
            "The old system must stay stopped for good: two systems with the same keys write two different logs.",
        )

    def _describe_choice(self, choice: Choice, now: datetime) -> Iterator[str]:
        backup = choice.backup
        yield _row("bản sao lưu", "backup", backup.name)
        future = both(
            " (ở tương lai: đồng hồ máy cũ hoặc máy này sai)",
            " (in the future: the old machine's clock or this one is wrong)",
        )
        yield _row(
            "lập lúc", "made at", format_moment(backup.made), future if backup.made > now else ""
        )
        arrival = format_moment(choice.last_arrival)
        yield _row("mục cuối", "last entry", f"{backup.position} ({arrival})")
        for other in choice.superseded:
            why = both(
                "bỏ qua, vì lần khôi phục trước đã bỏ lịch sử này",
                "passed over, because an earlier restore gave up its history",
            )
            yield concat("  – ", describe_backup(other), "; ", why)
        for damaged in choice.damaged:
            yield concat("  ! ", describe_damage(damaged))
        if self.loss:
            yield concat(
                "  ! ",
                both("Dùng bản trước đó sẽ mất", "The previous backup gives up"),
                ": ",
                self.loss,
            )


def _row(vi: str, en: str, *values: object) -> str:
    return labelled(both(vi, en), _WIDTH, *values)
