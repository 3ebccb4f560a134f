"""The status report as an operator reads it."""

from collections.abc import Iterator, Mapping
from typing import Final

from services.caretaker.health.assessment import (
    Backup,
    CommitPointStatus,
    HealthReport,
)
from services.caretaker.health.readiness_words import with_vietnamese
from services.common.access.mode import LABELS
from thidua.clock import LOCAL, parse_instant
from thidua.language import Bilingual, Message, both, concat, join, labelled
lazy from services.backups.backup_report import ExtraBackups, Uncopied

MINUTE: Final = 60


def format_report(report: HealthReport) -> Iterator[str]:
    """Yield the lines of the human-readable status report."""
    if report.needs:
        yield both("CẦN NGƯỜI XEM", "NEEDS ATTENTION")
        yield from (concat("  ! ", need) for need in report.needs)
    elif report.never_backed_up:
        yield both("CHƯA SAO LƯU", "NOT BACKED UP YET")
    elif report.lacks_copy_elsewhere:
        yield both(
            "ĐANG CHẠY, NHƯNG BẢN SAO Ở NGOÀI MÁY CÒN THIẾU HOẶC ĐÃ CŨ",
            "RUNNING, BUT A COPY OFF THIS MACHINE IS MISSING OR OUTDATED",
        )
    else:
        yield both("TỐT", "GOOD")
    yield from (
        concat("  ", both("lưu ý", "warning"), ": ", warning) for warning in report.warnings
    )
    yield ""
    states = {
        "ready": both("sẵn sàng", "ready"),
        "not ready": both("chưa sẵn sàng", "not ready"),
        "unseen": both("không thấy được từ đây", "not seen from here"),
        "down": both("không trả lời", "does not answer"),
    }
    for process in report.processes:
        yield f"{process.name:<10} " + join(
            "  ", filter(None, (states[process.state], process.words))
        )
    yield ""
    gate = {"open": both("mở", "open"), "closed": both("đóng", "closed")}.get(
        report.gate or "", "?"
    )
    if report.gate_reason:
        gate = concat(gate, ": ", with_vietnamese(report.gate_reason))
    yield labelled(both("quyền xem", "access"), 30, LABELS[report.access] if report.access else "?")
    yield labelled(both("sự kiện cuối", "last event"), 30, _format_time(report.last_event))
    yield labelled(both("vị trí", "position"), 30, _format_optional(report.position))
    yield labelled(both("cổng ghi", "gate"), 30, gate)
    yield labelled(both("đã niêm", "sealed"), 30, _format_optional(report.sealed))
    yield labelled(
        both("điểm chốt", "commit point"), 30, _describe_commit_point(report.commit_point)
    )
    yield labelled(both("chậm", "lag"), 30, _format_counts(report.lag))
    yield labelled(both("chờ xét", "waiting"), 30, _format_counts(report.waiting))
    yield labelled(both("đã ghi", "recorded"), 30, _describe_count(report, report.recorded))
    yield labelled(both("bị từ chối", "refused"), 30, _describe_count(report, report.refused))
    yield labelled(both("để riêng", "parked"), 30, _format_optional(report.parked))
    for disk in report.disks:
        yield labelled(
            both("đĩa", "disk") + f" {disk.folder} ",
            30,
            f"{disk.free / 2**30:.1f} GiB ",
            both("còn trống", "free"),
            ", ",
            both("tổng", "total"),
            f" {disk.size / 2**30:.1f} GiB",
        )
    hours = "?" if report.backup_hours is None else f"{report.backup_hours:.0f} h"
    yield labelled(both("bộ nhớ Redis", "Redis memory"), 30, _describe_memory(report))
    yield labelled(both("sao lưu", "backup"), 30, hours, _describe_backup(report.backup))
    if report.extra_backups is not None:
        pace = _describe_extra_backups(report.extra_backups)
        if latest := report.extra_backups.latest:
            pace = concat(pace, both("; mới nhất: ", "; the newest: "), latest)
        yield labelled(both("sao lưu bổ sung", "extra backups"), 30, pace)
    uncopied = _describe_uncopied(report.uncopied)
    yield labelled(both("chỉ có ở máy này", "only here"), 30, uncopied)


def _describe_count(report: HealthReport, count: int | None) -> str:
    if report.counts_need_sign_in:
        return both("chỉ thành viên xem được", "shown to members only") + ": /kiem-tra"
    return _format_optional(count)


def _describe_memory(report: HealthReport) -> str:
    if report.redis_memory is not None:
        return f"{100 * report.redis_memory:.0f} % " + both("đã dùng", "used")
    if report.redis_memory_bytes is None:
        return "?"
    return f"{report.redis_memory_bytes / 2**20:.0f} MiB, " + both("không giới hạn", "no limit")


def _describe_backup(backup: Backup | None) -> str:
    if backup is None:
        return ""
    labels = {
        "tree": both("cây băm", "tree"),
        "whole": both("kiểm hết", "checked"),
        "fails": both("HỎNG", "FAILS"),
    }
    if backup.proof == "abandoned":
        fault = both("SỔ KHÔNG NỐI TIẾP BẢN NÀY", "THE LOG DOES NOT CONTINUE IT")
        return concat(f"  {backup.folder} @ {backup.position}  ", fault)
    return concat(
        f"  {backup.folder} @ {backup.position}  ",
        labels[backup.proof],
        " ",
        _format_time(backup.proved),
    )


def _describe_extra_backups(extra: ExtraBackups) -> str:
    delay = _format_duration(extra.delay_seconds)
    pause = _format_duration(extra.pause_seconds)
    if extra.pause_seconds <= extra.delay_seconds:
        return both(f"sau mỗi thay đổi {delay.vi}", f"{delay.en} after a change")
    return both(
        f"sau mỗi thay đổi {delay.vi}, nhưng cách nhau ít nhất {pause.vi} để không chiếm nhiều CPU",
        f"{delay.en} after a change, but at least {pause.en} apart, to limit their use of the CPU",
    )


def _format_duration(seconds: int) -> Bilingual:
    if seconds < 2 * MINUTE:
        return Bilingual(f"{seconds} giây", f"{seconds} s")
    minutes = round(seconds / MINUTE)
    return Bilingual(f"{minutes} phút", f"{minutes} min")


def _describe_uncopied(uncopied: Uncopied | None) -> str:
    if uncopied is None:
        return "?"
    if not uncopied.entries:
        return both("không có mục nào", "no entries")
    noun = "entries"
    if uncopied.entries == 1:
        noun = "entry"
    return concat(
        both(f"{uncopied.entries} mục, từ", f"{uncopied.entries} {noun}, since"),
        " ",
        _format_time(uncopied.since),
    )


def _describe_commit_point(commit_point: CommitPointStatus | None) -> str:
    if commit_point is None:
        return "?"
    if commit_point.state == "off":
        return both("không dùng", "off")
    reached = both("đến vị trí", "up to position") + f" {_format_optional(commit_point.position)}"
    return (
        concat(both("LỖI", "FAILING"), ", ", reached)
        if commit_point.state == "failing"
        else reached
    )


def _format_time(instant: str | None) -> str:
    """Give a time as the warnings do, in Vietnam's zone, if a language is chosen. Scripts read the other form."""
    if not instant:
        return "?"
    try:
        local = f"{parse_instant(instant).astimezone(LOCAL):%H:%M %d/%m/%Y}"
    except ValueError:
        return instant
    return Message(instant, vi=local, en=local)


def _format_optional(value: int | None) -> str:
    return "?" if value is None else str(value)


def _format_counts(values: Mapping[str, int]) -> str:
    return "  ".join(f"{name} {value}" for name, value in values.items()) or "?"
