"""What minutes say about a meeting: when and where it was held, who presided and who was absent."""

from collections.abc import Iterable
from dataclasses import replace
from typing import Literal

from services.portal.papers.blocks import Signature
from services.portal.papers.dates import NO_TIME, format_date, format_time, to_day
from services.portal.papers.letterheads import cluster_letterhead
from services.portal.papers.signatures import person_with_signature
lazy from services.portal.papers.document_data import DocumentData
lazy from services.reporting.read_models.conference.attendance import AttendanceChange
lazy from services.reporting.read_models.conference.conferences import Conference


def held_at(conference: Conference) -> str | None:
    """Return when a conference's last sitting began. One that was entered afterwards did not begin when it was opened in the log."""
    if conference.resumed:
        return conference.resumed
    return conference.starts if conference.recorded_afterwards else conference.opened


def cite_minutes(data: DocumentData, conference: Conference) -> str:
    """Return the number and date of a conference's minutes, as their own letterhead has them."""
    own = data.details.of_document(f"{data.cluster}/bien-ban-hoi-nghi/{conference.conference}")
    minutes = replace(data, details=own).as_of_date(held_at(conference))
    return cluster_letterhead(minutes, "BB", day=minutes.signed_on).cited


def conference_start(data: DocumentData, moment: str | None) -> str:
    """Format the start of a conference, and ask for its time if the log has only the day."""
    text = format_time(moment)
    if NO_TIME not in text or moment is None:
        return text
    key, day = f"khai-mac/{data.cluster}-{to_day(moment)}", format_date(moment)
    return text.replace(NO_TIME, time_of(data, key, f"Giờ khai mạc hội nghị {day}"))


def conference_place(data: DocumentData, conference: Conference) -> str:
    """Return where a conference meets."""
    key = f"dia-diem/{data.cluster}-{conference.conference}"
    return conference.place or data.details.line(key, "Địa điểm hội nghị")


def conference_role(
    data: DocumentData, role: Literal["chu-tri", "thu-ky"]
) -> tuple[str, Signature]:
    """Return who presides over the cluster's meetings or takes their minutes: for a sentence, and as a signature field."""
    title = {"chu-tri": "Chủ trì", "thu-ky": "Thư ký"}[role]
    return person_with_signature(data, f"{role}/{data.cluster}", f"{title} hội nghị", title)


def time_of(data: DocumentData, key: str, label: str) -> str:
    """Return a time of day that the log does not have."""
    return data.details.line(key, f"{label} (ví dụ: 08 giờ 30)", NO_TIME)


def describe_attendance_change(
    data: DocumentData, change: AttendanceChange, opening: str = "Vào"
) -> str:
    """Say who arrived or left at one time. The date is given only if it is not the document's."""
    when = format_time(change.at)
    if to_day(change.at) == data.document_date and NO_TIME not in when:
        when = when.partition(",")[0]
    when = when.replace(f"{NO_TIME}, ", "")
    arrived, left = "đến dự", "rời hội nghị"
    if change.is_correction:
        when += ", theo danh sách điểm danh được đính chính"
        arrived, left = "được ghi là có dự", "được ghi là vắng"
    moves = ((change.arrived, arrived), (change.left, left))
    said = "; ".join(f"{data.join_short_names(units)} {verb}" for units, verb in moves if units)
    return f"{opening} {when}: {said}"


def describe_absentees(units: Iterable[str], named: str) -> str:
    """Return the line that lists the absent units, given their names, or states that none were absent."""
    count = len(tuple(units))
    return f"Vắng {count} đơn vị: {named}" if count else "Vắng: không"
