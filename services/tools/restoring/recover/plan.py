"""What a recovery is about to do, as the operator reads it before she agrees."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from itertools import chain
from pathlib import Path
from typing import Final

from services.common.access.mode import ACCESS
from services.common.installation.redaction import redact_secrets
from services.notifications.smtp import single_line
from services.tools.restoring.recover.choice import (
    Choice,
    describe_backup,
    describe_damage,
    describe_unreadable,
)
from services.tools.restoring.recover.next_steps import list_keys
from services.tools.restoring.steps.moments import format_moment
from thidua.language import both, concat, join, labelled
lazy from services.tools.installation.site_settings import SiteSettings
lazy from services.tools.restoring.recover.findings import Findings
lazy from services.tools.restoring.recover.histories import Damaged
lazy from services.tools.restoring.recover.lost_keys import RestoredKeys
lazy from services.tools.restoring.recover.passed_over import PassedOver
lazy from services.tools.restoring.recover.second_place import CommitPointEnd

_WIDTH: Final = 28


@dataclass(frozen=True)
class Plan:
    """
    A recovery of the log ``origin`` on a machine with these ``findings``.

    Without a ``choice``, the log is the machine's own, or comes from the ``commit_point`` alone. ``usual_settings``
    are left out of the description. ``passed_over`` are the backups beside those that the operator has named.
    ``restored_keys`` are those of the log that the machine will have, if it has been verified.
    """

    origin: str
    fingerprint: str
    findings: Findings
    choice: Choice | None
    passed_over: PassedOver
    commit_point: CommitPointEnd | None
    commit_folder: Path | None
    witnesses: tuple[str, ...]
    settings: SiteSettings
    usual_settings: Mapping[str, str]
    vault: Path | None
    has_vault: bool
    uses_root_key: bool
    restored_keys: RestoredKeys | None

    @property
    def restores(self) -> bool:
        """Whether the log comes from elsewhere. Otherwise the machine keeps its own."""
        return self.findings.gives_way_to(self.choice.leaves if self.choice else None)

    @property
    def may_lose(self) -> bool:
        return self.restores or self.findings.lacks_entries_in_redis

    @property
    def heartbeat(self) -> datetime | None:
        """The time that the operator must compare with that of the loss, if the log comes from a commit point that may be whole."""
        return self.commit_point.last_used if self.commit_point and self.restores else None

    @property
    def loss(self) -> str | None:
        """The entries that only another backup or the read models have, or ``None`` if none are known to be given up."""
        if self.commit_point or not self.may_lose:
            return None
        ends = [one.end.position if one.end else 0 for one in self._damaged]
        ends += [one.position for one in self.passed_over.further]
        first = self._last_kept + 1
        last = max([*ends, self.findings.projected])
        parts = []
        if last == first:
            parts.append(both(f"mục {first}", f"entry {first}"))
        elif last > first:
            parts.append(both(f"các mục {first}–{last}", f"entries {first}–{last}"))
        if any(end < first for end in ends):
            parts.append(
                both(
                    "các mục chỉ có ở những bản trên, nếu có",
                    "any entries that only the backups above have",
                )
            )
        return join("; ", parts) if parts else None

    @property
    def lacks_staff_key(self) -> bool:
        """Whether entries may be lost, and no person at the authority will be able to sign."""
        keys = self.restored_keys
        return (
            self.may_lose and not self.commit_point and keys is not None and not keys.has_staff_key
        )

    @cached_property
    def lost_keys(self) -> list[str]:
        """The offices' keys that only the entries which are given up have registered, as far as those can be read."""
        if self.restored_keys is None or not self.loss:
            return []
        logs = [one.remains.entries(0) for one in self._damaged]
        logs += [one.entries(0) for one in self.passed_over.histories]
        return self.restored_keys.find_lost(chain.from_iterable(logs))

    @property
    def _last_kept(self) -> int:
        if self.choice is not None and self.restores:
            return self.choice.backup.position
        return self.findings.sealed

    @property
    def _damaged(self) -> tuple[Damaged, ...]:
        own = self.choice.damaged if self.choice else ()
        names = {one.name for one in own}
        return (*own, *(one for one in self.passed_over.damaged if one.name not in names))

    def describe(self, now: datetime) -> Iterator[str]:
        yield _row("sổ", "log", self.origin)
        yield _row("mã nhận dạng", "fingerprint", self.fingerprint)
        yield from self._describe_machine()
        if self.choice is not None and self.restores:
            yield from self._describe_choice(self.choice, now)
        if self.choice is not None:
            yield from self._describe_others(self.choice)
        yield from self._describe_loss()
        yield from self._describe_keys()
        if self.commit_point and self.may_lose:
            end = self.commit_point
            rest = both(
                f"đọc đến mục cuối cùng, {end.position}", f"read to its last entry, {end.position}"
            )
            yield _row("điểm chốt", "commit point", f"{end.address}: ", rest)
        if self.heartbeat is not None:
            yield _row("tín hiệu cuối", "last heartbeat", format_moment(self.heartbeat))
        if self.witnesses and self.restores:
            yield _row("hỏi nhân chứng", "witnesses to ask", ", ".join(self.witnesses))
        if self.vault or (self.restores and not self.has_vault):
            none = both(
                "không thấy bản sao lưu (kho trống thì không có); nếu có ở nơi khác, thêm --vault",
                "no backup was found (an empty vault has none); if you have one, add --vault",
            )
            yield _row("kho dữ liệu cá nhân", "vault", self.vault or none)

    def _describe_machine(self) -> Iterator[str]:
        found = self.findings
        if found.has_log:
            fate = both("giữ nguyên", "it is kept")
            if self.restores:
                fate = both(
                    "được thay bằng bản sao lưu, vốn có đủ các mục đó và mới hơn",
                    "it gives way to the backup, which has all of them and more",
                )
            reach = both(f"đến mục {found.end}", f"to entry {found.end}")
            yield _row("sổ hiện có", "log here", reach, "; ", fate)
        if self.restores and found.redis is None:
            yield _row(
                "Redis",
                "Redis",
                both(
                    "chưa đọc được; nếu còn mục mà bản sao lưu không có, sổ trong Redis được giữ nguyên",
                    "not read yet; if it has entries that the backup lacks, its log is kept instead",
                ),
            )
        if self.restores:
            return
        if not found.sealed:
            yield _row(
                "kho lưu",
                "archive",
                both(
                    "đã mất; sẽ dựng lại từ Redis và bản sao lưu",
                    "lost; rebuilt from Redis and the backup",
                ),
            )
        if found.lacks_entries_in_redis:
            yield _row(
                "Redis",
                "Redis",
                both(
                    "thiếu mục; sẽ nạp lại từ kho lưu, mất phần chỉ có trong Redis",
                    "lacks entries; refilled from the archive, which loses what only Redis held",
                ),
            )
        elif found.redis is not None and found.redis.has_lost_files:
            yield _row(
                "Redis",
                "Redis",
                both(
                    "đang chạy nhưng mất tệp; sẽ ghi lại",
                    "runs without its files; they are written again",
                ),
            )
        if found.missing_keys:
            yield _row("khóa", "keys", both("lấy lại từ bản sao khóa", "taken from the copy"))

    def describe_installation(self) -> Iterator[str]:
        """Describe what only a real recovery does."""
        use = both(
            "không dùng; cơ quan chủ trì sẽ tự ghi nhận việc khôi phục",
            "not used; the authority records the restore itself",
        )
        if self.lacks_staff_key:
            use = both(
                "không dùng; cơ quan chủ trì ghi nhận việc khôi phục sau khi có khóa mới",
                "not used; the authority records the restore once it has a new key",
            )
        if self.uses_root_key:
            use = both(
                "chỉ dùng để ghi nhận việc khôi phục, không lưu trên máy này",
                "used only to record the restore, and not stored on this machine",
            )
        if self.may_lose:
            yield _row("khóa gốc", "root key", use)
        if self.findings.settings is not None and (
            self.findings.has_record or self.findings.has_log
        ):
            return
        defaults = both("không có tệp; dùng giá trị mặc định", "no file; the defaults apply")
        yield _row("thiết lập", "settings", self.settings.name or defaults)
        for name, value in self.settings.values.items():
            # The restore decides who may read, whatever the old settings say.
            if name != ACCESS and self.usual_settings.get(name) != value:
                yield redact_secrets(f"    {name}={single_line(value)}")
        if self.findings.has_record or self.findings.has_log:
            return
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

    def _describe_others(self, choice: Choice) -> Iterator[str]:
        for name in choice.unreadable:
            yield concat("  – ", describe_unreadable(name))
        why = both(
            "bỏ qua, vì lần khôi phục trước đã bỏ lịch sử này",
            "passed over, because an earlier restore gave up its history",
        )
        for other in (
            *map(describe_backup, choice.superseded),
            *map(describe_damage, choice.given_up),
        ):
            yield concat("  – ", other, "; ", why)

    def _describe_keys(self) -> Iterator[str]:
        if self.lacks_staff_key:
            yield "  ! " + both(
                "Sổ được khôi phục không có khóa của cán bộ nào ở cơ quan chủ trì. Chưa ai ở đó ký được cho đến khi bạn chạy log invite, lệnh cần khóa gốc.",
                "The restored log has no key of a person at the authority. Nobody there can sign until you run log invite, which needs the root key.",
            )
        if self.lost_keys:
            kids = list_keys(self.lost_keys)
            yield "  ! " + both(
                f"Các khóa sau chỉ được đăng ký trong phần bị mất: {kids}. Nếu biên nhận không đưa lại được các khóa đó, phải mời lại người giữ khóa.",
                f"Only the lost entries registered these keys: {kids}. Unless receipts bring them back, their holders must be invited again.",
            )

    def _describe_loss(self) -> Iterator[str]:
        for damaged in self._damaged:
            yield concat("  ! ", describe_damage(damaged))
        names = {one.name for one in self._damaged}
        for other in (one for one in self.passed_over.further if one.name not in names):
            why = both("có mục mà bản đã nêu không có", "has entries that the named backup lacks")
            yield concat("  ! ", describe_backup(other), "; ", why)
        if not self.loss:
            return
        if (projected := self.findings.projected) > self._last_kept:
            yield "  ! " + both(
                f"Các bảng số liệu trên máy này đã theo sổ đến mục {projected}.",
                f"This machine's read models have followed the log to entry {projected}.",
            )
        yield concat("  ! ", both("Làm tiếp sẽ mất", "Going on gives up"), ": ", self.loss)


def _row(vi: str, en: str, *values: object) -> str:
    return labelled(both(vi, en), _WIDTH, *values)
