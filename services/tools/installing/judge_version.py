"""``thidua log judge-version``: the command that switches a running log to a newer version of the decision rules."""

import json
from contextlib import closing
from pathlib import Path
from typing import Annotated, Any, Final

import typer

from services.common.installation.founding_record import GenesisRecord
from services.common.installation.kept_judge import keep_judge
from services.tools.installation.key_files.root_key import (
    RootKey,
    find_pages_url,
    publisher_with_root_key,
)
from services.tools.refusals import describe_refusal
from thidua.cli.answers import Exit, note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.client.door_client import DoorClient, Publisher, Reply
from thidua.client.identity import DEFAULT_URL
from thidua.contracts import SERVICES
from thidua.contracts.units import JudgeActivatedV2
from thidua.deciding.judge_versions import CHANGES, NEWEST
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.refusals import Code
from thidua.release import development_warning

UNITS: Final = "units"


class VersionNotActivatedError(RejectError):
    """An error raised when the log refuses to switch to a newer version of the decision rules."""

    def __init__(self, service: str, version: int, reply: Reply) -> None:
        super().__init__(concat(f"{service}/{version}: ", describe_refusal(reply)))


@command_help(
    """
    Chuyển sổ sang phiên bản xét mới.

    Không có --yes thì chỉ liệt kê các thay đổi. Hãy báo trước cho người kiểm tra: bản phát hành cũ không xét
    lại được các mục ghi sau khi chuyển. Đã chuyển thì không quay lại được.
    """
)
def judge_version(
    version: Annotated[
        int,
        typer.Argument(
            min=1,
            max=NEWEST,
            help=both(
                "Phiên bản cần áp dụng. Mặc định: mới nhất.",
                "The version to activate. Default: the newest.",
            ),
        ),
    ] = NEWEST,
    *,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both(
                "Xác nhận đã đề nghị người kiểm tra cập nhật phần mềm và gửi.",
                "Confirm that auditors were asked to update, and submit.",
            ),
        ),
    ] = False,
    keep: Annotated[
        bool,
        typer.Option(
            "--keep",
            help=both(
                "Không áp dụng gì; ghi nhận quyết định giữ phiên bản hiện tại, để lệnh status không báo lỗi.",
                "Activate nothing; record the decision to keep the present version, so that the status passes.",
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
    Switch a running log to a newer judge version.

    Without --yes, only the changes are listed. Notify auditors first: an older release cannot replay entries
    written after the switch. The switch cannot be undone.
    """
    if keep:
        if yes:
            raise typer.BadParameter(both("chọn --yes hoặc --keep", "give either --yes or --keep"))
        GenesisRecord.read(home)
        keep_judge(home)
        echo(
            both(
                f"Đã ghi nhận: sổ chưa áp dụng phiên bản {NEWEST}. Khi có phiên bản mới hơn, lệnh status sẽ hỏi lại.",
                f"Recorded: the log does not activate version {NEWEST}. The status asks again when there is a newer one.",
            )
        )
        return
    publisher = publisher_with_root_key(home, root_key, find_pages_url(url))
    with closing(DoorClient(url)) as door:
        door.sign_in(publisher)
        publisher.heads[UNITS] = door.head(publisher.kid, UNITS)
        steps = [
            step
            for service in SERVICES
            for step in _inactive_rule_versions(door, publisher, service, version)
        ]
        for line in _describe_changes(steps):
            echo(line, err=True)
        if steps and version == NEWEST and (warning := development_warning()):
            note(both(*warning))
        if steps and not yes:
            echo(
                both(
                    "Chưa gửi gì; báo cho người kiểm toán rồi chạy lại với --yes.",
                    "Nothing was sent: notify the auditors, then run this again with --yes.",
                ),
                err=True,
            )
            raise typer.Exit(Exit.GOOD)
        done = [_activate_versions(door, publisher, service, number) for service, number in steps]
    typer.echo(json.dumps({"activated": done}))


def _inactive_rule_versions(
    door: DoorClient, publisher: Publisher, service: str, version: int
) -> list[tuple[str, int]]:
    """
    Return the versions of a service's decision rules that are not active yet, oldest first.

    To find out whether a version is active, its activation event is submitted as a dry run.
    """
    for number in range(2, version + 1):
        reply = door.rehearse(_sign_activation(publisher, service, number))
        if reply.document.get("code") != Code.ALREADY_DONE:
            return [(service, pending) for pending in range(number, version + 1)]
    return []


def _sign_activation(publisher: Publisher, service: str, version: int) -> str:
    data = JudgeActivatedV2(service=service, version=version, at_once=True)
    authority = publisher.source.rpartition("/")[2]
    return publisher.sign(data.TYPE, authority, data.model_dump(mode="json"))


def _activate_versions(
    door: DoorClient, publisher: Publisher, service: str, version: int
) -> dict[str, Any]:
    jws = _sign_activation(publisher, service, version)
    reply = door.send(jws)
    if reply.outcome != "recorded":
        raise VersionNotActivatedError(service, version, reply)
    publisher.entered(JudgeActivatedV2.TYPE, jws)
    return {"judge": f"{service}/{version}", "position": reply.document["position"]}


def _describe_changes(steps: list[tuple[str, int]]) -> list[str]:
    """Return lines of text that describe what changes with each new version of the decision rules."""
    if not steps:
        return [both("Sổ đang theo phiên bản này.", "The log is judged by this version.")]
    lines = []
    for version in sorted({number for _, number in steps}):
        lines.append(concat(both("Phiên bản", "version"), f" {version}:"))
        lines += [concat("  - ", both(change.vi, change.en)) for change in CHANGES[version]]
    return lines
