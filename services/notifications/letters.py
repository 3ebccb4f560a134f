"""The Vietnamese text of each mail. Mails are plain text, so nothing that a user wrote can become markup."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from itertools import groupby
from typing import Final, NamedTuple

from pydantic import BaseModel

from services.notifications.rules import DESK, RECIPIENT, Kind, linked_action
from services.notifications.smtp import single_line
from thidua.text import display_date
lazy from services.reporting.read_models.progress import PendingStep

MAX_ITEMS: Final = 15
"""The number of items listed under one heading; the rest are only counted."""
HEADINGS: Final[Mapping[Kind, str]] = {
    "key": "Khóa ký mới",
    "waiting": "Việc chờ thực hiện",
    "recorded": "Nội dung nhập thay",
    "changed": "Đính chính",
    "result": "Kết quả",
}
"""The heading of each kind of news, in the order in which a mail lists them."""
_ADVICE: Final = {
    HEADINGS["key"]: (
        "Khóa này ký được nhân danh quý cơ quan. Nếu quý cơ quan không biết về khóa này, đề nghị thu hồi khóa "
        "và báo ngay cho cơ quan chủ trì."
    ),
    HEADINGS["recorded"]: "Đề nghị quý cơ quan đối chiếu, xác nhận hoặc kiến nghị nếu có sai sót.",
}
_OVERDUE_ADVICE: Final = "Việc nào đã quá hạn mà sổ không còn nhận, đề nghị liên hệ cơ quan chủ trì để được xem xét lùi hạn."


class Item(BaseModel, frozen=True):
    """One line of a mail with its link; ``position`` is the log entry that it describes, if any."""

    heading: str
    text: str
    link: str
    position: int | None = None
    action: str | None = None
    """What the link's form does, in the cluster's own terms. Mail that an earlier release queued has none."""


class Letter(BaseModel, frozen=True):
    """The content of a mail to the unit or authority with the code ``recipient``."""

    recipient: str
    recipient_name: str
    subject: str
    opening: str
    items: tuple[Item, ...] = ()


class Site(NamedTuple):
    """The details about the installation that appear in every mail."""

    url: str
    is_sandbox: bool = False
    contact: str = ""


def news_letter(recipient: str, name: str, about: str, items: Sequence[Item]) -> Letter:
    """Return the mail about events of one cycle or registry, whose display name is *about*."""
    order = list(HEADINGS.values())
    ordered = sorted(items, key=lambda item: order.index(item.heading))
    first, *others = dict.fromkeys(item.heading for item in ordered)
    # A new key belongs to the recipient, whereas its registry is named after the authority.
    topic = name if first == HEADINGS["key"] else about
    if action := ordered[0].action:
        first = f"Đề nghị {action}"
    return Letter(
        recipient=recipient,
        recipient_name=name,
        subject=f"{', '.join([first, *map(str.lower, others)])}: {topic}",
        opening=f"{about} có các nội dung mới sau đây liên quan đến quý cơ quan.",
        items=tuple(ordered),
    )


def digest_letter(
    recipient: str, name: str, today: date, items: Sequence[Item], overdue: int
) -> Letter:
    """Return the daily mail about deadlines; *overdue* is the number of its items whose deadline has passed."""
    counts = ((overdue, "quá hạn"), (len(items) - overdue, "sắp đến hạn"))
    summary = ", ".join(f"{count} việc {state}" for count, state in counts if count)
    advice = f" {_OVERDUE_ADVICE}" if overdue else ""
    return Letter(
        recipient=recipient,
        recipient_name=name,
        subject=f"Nhắc việc ngày {display_date(today)}: {summary}",
        opening=f"Tính đến ngày {display_date(today)}, quý cơ quan có {summary}.{advice}",
        items=tuple(items),
    )


def reminder_letter(
    recipient: str, name: str, sender_name: str, about: str, items: Sequence[Item]
) -> Letter:
    """Return the mail with which a cluster officer, a unit's representative or the authority reminds a unit of due steps."""
    return Letter(
        recipient=recipient,
        recipient_name=name,
        subject=f"Đề nghị sớm hoàn thành: {about}",
        opening=f"{sender_name} đề nghị quý cơ quan sớm hoàn thành các nội dung sau.",
        items=tuple(items),
    )


def welcome_letter(recipient: str, name: str, added_by_name: str) -> Letter:
    """Return the first mail to a new address. It shows that the address works, and lets a wrong recipient unsubscribe."""
    return Letter(
        recipient=recipient,
        recipient_name=name,
        subject=f"Đăng ký nhận thư báo: {name}",
        opening=(
            f"{added_by_name} đã đăng ký địa chỉ này để nhận thư báo về thời hạn, việc cần làm và kết quả thi đua "
            "của quý cơ quan. Nếu địa chỉ này bị ghi nhầm, xin dùng đường dẫn ở cuối thư để ngừng nhận."
        ),
    )


def describe_deadline(label: str, step: PendingStep, today: date) -> str:
    """Return the line of a mail that states the deadline of an unfinished step, whose display name is *label*."""
    if step.empty:
        label += " (đã nộp nhưng chưa có nội dung, đề nghị đơn vị bổ sung)"
    if step.until is None:
        return label
    last_day = date.fromisoformat(step.until)
    if step.empty:
        return f"{label}: bản gửi sau ngày {display_date(last_day)} được tính là nộp muộn"
    days = (last_day - today).days
    if days < 0 and not step.overdue:
        return (
            f"{label}: hạn dự kiến ngày {display_date(last_day)}, có thể lùi khi công bố lịch nghỉ"
        )
    remaining = "hôm nay" if days == 0 else f"còn {days} ngày"
    state = f"đã quá hạn {-days} ngày" if step.overdue else remaining
    return f"{label}: hạn cuối ngày {display_date(last_day)} ({state})"


def render_subject(letter: Letter, site: Site) -> str:
    """Return a mail's subject line. Mails from a sandbox (test) log are marked as such."""
    return f"[SỔ THỬ] {letter.subject}" if site.is_sandbox else letter.subject


def render_body(letter: Letter, site: Site, unsubscribe_url: str) -> str:
    """Return the text of a mail. Line breaks in names and users' text are removed, so they cannot imitate its layout."""
    lines = [
        f"Kính gửi: {letter.recipient_name}.",
        "",
        letter.opening,
        *_format_mail_items(letter, site),
        "",
        "Trân trọng.",
        "",
        "Thư tự động của Sổ thi đua, xin không trả lời thư này.",
        *([f"Liên hệ: {site.contact}"] if site.contact else []),
        f"Ngừng nhận thư: {unsubscribe_url}",
    ]
    return "".join(f"{single_line(line)}\n" for line in lines)


def _format_mail_items(letter: Letter, site: Site) -> Iterator[str]:
    def url(link: str) -> str:
        return site.url + link.replace(RECIPIENT, letter.recipient)

    for heading, group in groupby(letter.items, key=lambda item: item.heading):
        items = list(group)
        yield from ("", heading.upper())
        for link, neighbours in groupby(items[:MAX_ITEMS], key=lambda item: item.link):
            linked = list(neighbours)
            yield from (f"- {item.text.removesuffix('.')}." for item in linked)
            action = linked[0].action or linked_action(link)
            if action and heading == HEADINGS["waiting"]:
                yield f"Đề nghị quý cơ quan {action} tại:"
            yield url(link)
        if len(items) > MAX_ITEMS:
            yield from (f"- Và {len(items) - MAX_ITEMS} nội dung khác.", url(DESK))
        if heading in _ADVICE:
            yield _ADVICE[heading]
