"""``thidua log correct-clock``: the command that records that the server's clock was far ahead and has been corrected."""

import json
from contextlib import closing
from pathlib import Path
from typing import Annotated

import typer

from services.tools.installation.key_files.root_key import (
    RootKey,
    find_pages_url,
    publisher_with_root_key,
)
from services.tools.refusals import describe_refusal
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.client.door_client import DoorClient, Reply
from thidua.client.identity import DEFAULT_URL
from thidua.clock import WallClock, format_instant
from thidua.contracts.units import ClockCorrected
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.refusals import Code


class ClockNotCorrectedError(RejectError):
    """The clock correction was refused."""

    remedy = both(
        "Sổ vẫn giữ các thời điểm nhận như cũ. Xem docs/vi/van-hanh/su-co.md, mục Đồng hồ sai.",
        "The log's arrival times are unchanged. See docs/operate/faults.md, A wrong clock.",
    )

    def __init__(self, reply: Reply) -> None:
        message = describe_refusal(reply)
        # The judge's own words are about a date in the event, which the operator has not given.
        if reply.document.get("code") == Code.DATE_INVALID:
            message = both(
                "Không sửa được: ngày ghi sai đầu tiên phải muộn hơn cả sự kiện liền trước lẫn hôm nay ít nhất một tuần. Nếu sai ít hơn, cứ để hệ thống chạy: sự kiện mới mang thời điểm nhận sai cuối cùng cho đến khi giờ thật vượt qua thời điểm đó.",
                "This cannot be corrected: the first wrong date must be at least a week after both the event before it and today. After a smaller error, leave the system running: new events get the last wrong arrival time until the real time passes it.",
            )
        super().__init__(message)


@command_help(
    """
    Báo đồng hồ máy chủ đã đúng lại.

    Thời điểm nhận trong sổ không bao giờ lùi. Vì vậy, sau khi đồng hồ chạy nhanh, sự kiện mới vẫn mang ngày
    tương lai và bị tính là muộn. Lệnh này cho thời điểm nhận theo lại đồng hồ. Chỉ dùng được khi ngày ghi sai
    đầu tiên muộn hơn cả sự kiện liền trước lẫn hôm nay ít nhất một tuần.
    """
)
def correct_clock(
    reason: Annotated[
        str,
        typer.Argument(
            help=both(
                "Sự việc đã xảy ra; được ghi vĩnh viễn vào sổ.",
                "What happened; it is recorded in the log permanently.",
            )
        ),
    ],
    *,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both(
                "Xác nhận giờ đang hiển thị là đúng và gửi.",
                "Confirm that the time shown is correct, and submit.",
            ),
        ),
    ] = False,
    home: Annotated[
        Path,
        typer.Option(
            help=both(
                "Thư mục của sổ, chứa founded.json và các khóa.",
                "The log's home folder, with founded.json and the keys.",
            ),
            envvar="THIDUA_HOME",
        ),
    ] = Path("thidua-home"),
    root_key: RootKey = None,
    url: Annotated[
        str,
        typer.Option(
            help=both("Địa chỉ cổng tiếp nhận.", "The door's address."), envvar="THIDUA_URL"
        ),
    ] = DEFAULT_URL,
) -> None:
    """
    Record that the server's clock is correct again.

    Arrival times in the log never go backwards. After the clock has run ahead, new events therefore keep
    getting the future date and count as late. This command makes arrival times follow the clock again. It
    works only if the first wrong date is at least a week after both the previous event and today.
    """
    now = WallClock().now()
    if not yes:
        echo(
            concat(
                both("Bây giờ là", "it is now"),
                f" {format_instant(now)}. ",
                both(
                    "Chưa gửi gì; đúng giờ thì chạy lại với --yes.",
                    "Nothing was sent: if that is right, run this again with --yes.",
                ),
            ),
            err=True,
        )
        return
    publisher = publisher_with_root_key(home, root_key, find_pages_url(url))
    with closing(DoorClient(url)) as door:
        door.sign_in(publisher)
        publisher.heads["units"] = door.head(publisher.kid, "units")
        authority = publisher.source.rpartition("/")[2]
        reply = door.send(
            publisher.sign(ClockCorrected.TYPE, authority, {"reason": reason}, time=now)
        )
    if reply.outcome != "recorded":
        raise ClockNotCorrectedError(reply)
    typer.echo(json.dumps({"position": reply.document["position"], "time": format_instant(now)}))
