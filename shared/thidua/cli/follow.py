"""``thidua event follow``: print the feed of accepted events."""

from contextlib import ExitStack
from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.answers import Exit, fail, identity, note
from thidua.cli.help import command_help
from thidua.cli.pipe import DeliveredCursor, abandon_output, write_lines
from thidua.client.cursor_file import CursorFile
from thidua.client.cursor_trail import position_of
from thidua.client.feed import Feed, FeedFilter, NoFeedVerdictError
from thidua.errors import ThiduaError
from thidua.language import both


@command_help(
    """
    In các sự kiện đã ghi nhận và chờ sự kiện mới.

    Mỗi dòng là một CloudEvent dạng JSON. Mã thoát 1: phần sổ của con trỏ đã mất khi khôi phục; 3: yêu cầu bị
    từ chối; 7: máy chủ không trả lời (chỉ với --once), hoặc proxy chặn yêu cầu; 141: bên đọc đầu ra đã dừng.
    """,
    examples=["thidua event follow --url https://thidua.example.vn --unit LCA --once"],
)
def follow_events(
    *,
    after: Annotated[
        str,
        typer.Option(
            help=both(
                "Con trỏ, vị trí hoặc latest. Con trỏ đã lưu được ưu tiên.",
                "A cursor, a position, or latest. A saved cursor takes precedence.",
            )
        ),
    ] = "0",
    types: Annotated[
        list[str] | None,
        typer.Option(
            "--type",
            help=both(
                "Loại sự kiện, như chair-elected; có thể nêu nhiều lần.",
                "Such as chair-elected; repeatable.",
            ),
        ),
    ] = None,
    clusters: Annotated[
        list[str] | None,
        typer.Option(
            "--cluster",
            help=both(
                "Cụm, như BVHTTDL/BGPB; có thể nêu nhiều lần.", "Such as BVHTTDL/BGPB; repeatable."
            ),
        ),
    ] = None,
    units: Annotated[
        list[str] | None,
        typer.Option(
            "--unit",
            help=both(
                "Đơn vị liên quan, như LCA; có thể nêu nhiều lần.",
                "A unit concerned, such as LCA; repeatable.",
            ),
        ),
    ] = None,
    cursor_file: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp giữ con trỏ để lần chạy sau đọc tiếp.",
                "File that keeps the cursor, so that the next run continues.",
            )
        ),
    ] = None,
    once: Annotated[
        bool,
        typer.Option(
            "--once",
            help=both(
                "Dừng ở cuối sổ, không chờ.", "Stop at the end of the log instead of waiting."
            ),
        ),
    ] = False,
    url: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Địa chỉ trang web, như khi mở bằng trình duyệt.",
                "URL of the site, as opened in a browser.",
            ),
            envvar="THIDUA_URL",
        ),
    ] = None,
    read_token_file: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp chứa mã xem, cho trang chỉ dành cho thành viên.",
                "File with a read token, for a members-only installation.",
            )
        ),
    ] = None,
) -> None:
    """
    Print accepted events in order, and wait for new ones.

    Each line is a CloudEvent in JSON. Exit 1: the cursor's history was lost in a restore; 3: the request was
    refused; 7: the server is unavailable (only with --once), or a gateway blocks the request; 141: the reader
    of the output has left.
    """
    wanted = FeedFilter(types or (), clusters or (), units or ())
    try:
        settings = identity(url=url, read_token_file=read_token_file)
        with ExitStack() as stack:
            saved = None
            if cursor_file is not None:
                saved = CursorFile(cursor_file)
                after = saved.read(after)
                stack.enter_context(saved.claimed(note))
            feed = stack.enter_context(Feed(settings.url, proof=settings.proof()))
            unchecked = None if saved is None else saved.printed
            delivered = DeliveredCursor(after)
            for page in feed.pages(after, wanted=wanted, wait=not once, on_retry=note):
                if unchecked is not None:
                    # The reader skips the positions that it has, so it must learn if a restore has reused them.
                    feed.page(unchecked, limit=1)
                    unchecked = None
                write_lines(event.to_json().encode() for event in page.events)
                if saved is None:
                    continue
                # Saved after printing, so that an interrupted run repeats events instead of losing them.
                delivered.note_page(page.cursor, is_empty=not page.events)
                printed = _latest_printed(delivered.cursor, page.cursor, saved.printed)
                if (delivered.cursor, printed) != (after, saved.printed):
                    after = delivered.cursor
                    saved.write(after, printed)
    except BrokenPipeError:
        raise typer.Exit(abandon_output()) from None
    except NoFeedVerdictError as error:
        fail(error)
        raise typer.Exit(Exit.UNAVAILABLE) from None
    except ThiduaError as error:
        raise typer.Exit(fail(error)) from None


def _latest_printed(delivered: str, page_end: str, earlier: str | None) -> str | None:
    """Return the furthest cursor that any run has printed, or ``None`` if that counts as *delivered*."""
    furthest = max(page_end, earlier or page_end, key=position_of)
    return None if furthest == delivered else furthest
