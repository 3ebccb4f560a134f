"""Publishing an invitation with the root key, and the lines that give the operator a link."""

from collections.abc import Iterator

from services.tools.refusals import describe_refusal
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.invitation import SETUP_PATH
from thidua.client.invitation_link import InvitationLink
from thidua.clock import parse_instant
from thidua.errors import RejectError, RetryError
from thidua.language import Message, both
lazy from thidua.contracts import EventData


class InvitationRefusedError(RejectError):
    """An error raised when the log refuses an invitation event, or when no unconfirmed key has the given check code."""


class PagesUnavailableError(RetryError):
    """The list of invitations could not be read."""

    remedy = both(
        "Hãy khởi động hệ thống, hoặc nêu đúng --pages-url.",
        "Start the system, or give the right --pages-url.",
    )

    def __init__(self, url: str) -> None:
        super().__init__(f"{url}: " + both("không trả lời", "does not answer"))


def setup_link_lines(site: str, link: InvitationLink) -> Iterator[str]:
    """Yield the console message that announces the set-up link."""
    yield (
        both(
            "Mở đường dẫn này bằng trình duyệt để cài đặt", "open this link in a browser to set up"
        )
        + ":"
    )
    yield ""
    url = link.url(site, SETUP_PATH)
    yield "    " + Message(url, vi=url, en=link.url(site, f"/en{SETUP_PATH}"))
    yield ""
    yield both("Chỉ dùng một lần; đừng gửi cho người khác.", "It works once; do not share it.")


def publish_registry_event(door: DoorClient, publisher: Publisher, data: EventData) -> None:
    """Publish an event in the registry of the publisher's authority; raise ``InvitationRefusedError`` unless it is recorded."""
    status = door.status()
    now = parse_instant(status["clock"]) if status.get("sandbox") else None
    authority = publisher.source.rpartition("/")[2]
    jws = publisher.sign(data.TYPE, authority, data.model_dump(mode="json"), time=now)
    # The dry run keeps a refusal out of the log, for example under an older judge version.
    reply = door.rehearse(jws)
    if reply.document.get("code") is None:
        reply = door.send(jws)
    if reply.outcome != "recorded":
        raise InvitationRefusedError(describe_refusal(reply))
    publisher.entered(data.TYPE, jws)
