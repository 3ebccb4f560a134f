"""
``thidua key join``: acceptance of an invitation by a program.

The key's file and the acceptance's outbox are named after the invitation, so a repeated command finds them.
"""

import json
import sys
import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Annotated, Any, Final

import typer

from thidua.cli.answers import AsJson, Exit, identity, note, note_delivery, show
from thidua.cli.help import command_help
from thidua.cli.private_files import write_new
from thidua.cli.terminal import ask_secret
from thidua.client.access import sign_session
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.identity import PROJECT_FILE, of_form, read_key
from thidua.client.invitation import Invitation, InvitationError, Link, NotJoinedYetError
from thidua.client.key_request import KeyRequest
from thidua.client.outbox import Outbox, State
from thidua.client.publisher_client import PublisherClient
from thidua.clock import WallClock, local_day
from thidua.contracts.units import InvitationAccepted
from thidua.language import both, concat
from thidua.signing import Algorithm, SigningKey
from thidua.text_files import as_utf8
lazy from thidua.client.client_proof import ClientProof

_POLL_SECONDS: Final = 1.0
_CATCH_UP_SECONDS: Final = 15.0
"""The time for which the command waits for the site to show what the log has just recorded."""
_FAILED: Final = (State.REFUSED, State.STUCK)
_ENDED: Final = {
    "expired": both("Giấy mời đã hết hạn.", "The invitation has expired."),
    "revoked": both(
        "Nơi mời đã thu hồi giấy mời, hoặc không xác nhận khóa.",
        "The inviter revoked the invitation, or declined the key.",
    ),
}
_USED: Final = both(
    "Giấy mời đã được dùng cho một khóa không có trong thư mục này. Nếu không phải người của cơ quan dùng, hãy báo ngay cho nơi đã mời.",
    "The invitation was used for a key that is not in this folder. If nobody at your office used it, tell the inviter at once.",
)
_DRAFTS_ONLY: Final = both(
    "Giấy mời này chỉ cho phép soạn, không cho phép ký, nên phần mềm không dùng được. Giấy mời chưa bị dùng.",
    "This invitation is for preparing drafts, not for signing, so a program cannot use it. It was not used.",
)


@command_help(
    """
    Tham gia theo giấy mời: tạo khóa và tệp cấu hình.

    Lệnh ghi khóa, hộp gửi và thidua.toml vào thư mục làm việc, không ghi đè tệp nào, rồi in một sự kiện mẫu. Nếu cơ
    quan đã có khóa, lệnh in mã kiểm tra và chờ nơi mời xác nhận. Nếu bị gián đoạn, chạy lại để làm tiếp.

    Mã thoát 0: khóa đã có hiệu lực; 3: giấy mời không dùng được; 7: chưa xong.
    """,
    examples=["thidua key join", "thidua key join < link.txt > event.json"],
)
def join(
    link: Annotated[
        str | None,
        typer.Argument(
            help=both(
                "Đường dẫn trên giấy mời. Nên bỏ trống để lệnh hỏi, vì đường dẫn là bí mật.",
                "The invitation's link. It is secret, so prefer to omit it and be asked.",
            ),
            show_default=False,
        ),
    ] = None,
    *,
    name: Annotated[
        str,
        typer.Option(
            help=both(
                "Tên khóa, đứng sau mã đơn vị; được thêm số nếu trùng.",
                "The key's name after the unit's code; numbered if it is taken.",
            )
        ),
    ] = "phan-mem",
    patience: Annotated[
        int,
        typer.Option(
            min=0,
            help=both("Số giây chờ nơi mời xác nhận.", "Seconds to wait for the confirmation."),
        ),
    ] = 900,
    ca_file: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp chứng thư CA (PEM), nếu trang dùng chứng thư tự cấp; được ghi vào thidua.toml.",
                "The CA certificate (PEM), if the site has a private one; it is recorded in thidua.toml.",
            )
        ),
    ] = None,
    as_json: AsJson = False,
) -> None:
    """
    Join by invitation: make a key and the settings.

    Writes the key, an outbox and thidua.toml to the working folder, overwrites nothing, and prints a sample event. If the
    office already has a key, it prints a check code and waits for the inviter to confirm it. After an
    interruption, run it again to resume.

    Exit 0: the key is valid; 3: the invitation cannot be used; 7: not finished yet.
    """
    parsed = Link.parse(link or _ask_for_link())
    settings = identity(ca_file=ca_file)
    proof = replace(settings.proof(), access=None)
    invitation = parsed.fetch_invitation(proof)
    of_form("origin", invitation.origin)
    key_file = Path(f"{invitation.code}-{parsed.reference[:8]}.pem")
    _check_usable(invitation, key_file, name)
    _write_if_absent(key_file, SigningKey.generate(Algorithm.ES256).to_pem())
    key = read_key(key_file, settings.passphrase)
    note(concat(both("Sổ", "Log"), f": {invitation.origin} ({parsed.site})"))
    note(concat(both("Cơ quan", "Office"), f": {invitation.name} ({invitation.code})"))

    outbox = Outbox(settings.state_home.expanduser() / "thidua" / "joining" / key_file.stem)
    if invitation.status == "open":
        with closing(DoorClient(parsed.site, proof=proof)) as door:
            signer = Publisher(invitation.origin, invitation.owner, invitation.kid, parsed.key)
            _accept(PublisherClient(outbox, signer, door), invitation, key, name)
        invitation = _poll(partial(_fetch_after, "open", parsed, proof), _CATCH_UP_SECONDS)
    kid = _accepted_kid(invitation, key)
    if invitation.status == "pending":
        _show_check_code(invitation, key, kid)
        invitation = _poll(partial(_fetch_after, "pending", parsed, proof), patience)
        kid = _accepted_kid(invitation, key)

    member = replace(proof, access=partial(sign_session, invitation.origin, kid, key))
    sample = _poll(partial(_fetch_sample, parsed, member, invitation), _CATCH_UP_SECONDS)
    values = {
        "origin": invitation.origin,
        "source": invitation.owner,
        "kid": kid,
        "key_file": key_file.name,
        "url": parsed.site,
    }
    if "ca_file" in settings.values:
        values["ca_file"] = settings.values["ca_file"]
    # Named after the invitation, so that joining another log in this folder never sends it these events.
    _write_settings(values, outbox=f"outbox-{key_file.stem}", receipts=outbox.evidence())
    if not as_json:
        _note_next_step(kid, key_file, has_sample=sample is not None)
    lines = [json.dumps(sample, ensure_ascii=False)] if sample else []
    show({**values, "sample": sample}, lines, as_json=as_json)


def _ask_for_link() -> str:
    if not sys.stdin.isatty():
        return as_utf8(sys.stdin.buffer.read()).decode(errors="replace")
    question = both("Dán đường dẫn trên giấy mời", "Paste the invitation's link")
    return ask_secret(question)


def _check_usable(invitation: Invitation, key_file: Path, name: str) -> None:
    """Stop before the invitation is used up if the command could not finish."""
    if invitation.status in _ENDED:
        raise InvitationError(_ENDED[invitation.status])
    if invitation.status != "open" and not key_file.exists():
        raise InvitationError(_USED)
    if invitation.use != "sign":
        raise InvitationError(_DRAFTS_ONLY)
    of_form("kid", invitation.free_kid(name))
    settings = Path(PROJECT_FILE)
    if settings.exists() and key_file.name.encode() not in settings.read_bytes():
        note(
            both(
                f"{PROJECT_FILE} đã có, không ghi đè. Hãy chạy lệnh trong thư mục khác.",
                f"{PROJECT_FILE} exists and is not overwritten. Run the command in another folder.",
            )
        )
        raise typer.Exit(Exit.USAGE)


def _accept(client: PublisherClient, invitation: Invitation, key: SigningKey, name: str) -> None:
    """Send the acceptance, or the one that an interrupted run left, and exit unless it is recorded."""
    for rejected in client.outbox.stuck:
        client.outbox.drop(rejected.n)
    item = next(iter(client.outbox.unsent), None)
    if item is None and not any(sent.state is State.RECORDED for sent in client.outbox.items):
        request = KeyRequest.of(
            key, origin=invitation.origin, owner=invitation.owner, kid=invitation.free_kid(name)
        )
        data = {
            **request.key.model_dump(mode="json", exclude={"owner"}),
            "invitation": invitation.kid,
            "pending": invitation.needs_confirmation,
        }
        item = client.queue(InvitationAccepted.TYPE, invitation.authority, data)
    flushed = client.flush()
    if item is not None and (item := client.outbox.item(item.n)).state in _FAILED:
        problem = item.answer or {}
        for part in ("detail", "fix"):
            note(both(problem.get(f"{part}_vi", ""), problem.get(f"{part}_en", "")))
        raise typer.Exit(Exit.REFUSED)
    if flushed.unsent:
        note_delivery(client)
        raise NotJoinedYetError(
            both("Chưa biết sổ đã ghi khóa hay chưa.", "The key may not have been recorded yet.")
        )


def _poll[T](fetch: Callable[[], T], seconds: float) -> T:
    """Return the result of *fetch*, repeating it for *seconds* while waiting can help."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return fetch()
        except NotJoinedYetError as error:
            if error.needs_attention or time.monotonic() >= deadline:
                raise
        time.sleep(_POLL_SECONDS)


def _fetch_after(status: str, link: Link, proof: ClientProof) -> Invitation:
    """Fetch the invitation; raise ``NotJoinedYetError`` if it still has this *status*."""
    invitation = link.fetch_invitation(proof)
    if invitation.status == status:
        raise NotJoinedYetError(both("Khóa chưa được xác nhận.", "The key is not confirmed yet."))
    return invitation


def _accepted_kid(invitation: Invitation, key: SigningKey) -> str:
    """Return the name under which the invitation registers *key*; raise ``InvitationError`` if it does not."""
    if invitation.status in _ENDED:
        raise InvitationError(_ENDED[invitation.status])
    if invitation.new_kid is None or not invitation.was_accepted_with(key):
        raise InvitationError(_USED)
    return invitation.new_kid


def _show_check_code(invitation: Invitation, key: SigningKey, kid: str) -> None:
    # The code comes from the local key: one that the site supplied would prove nothing.
    request = KeyRequest.of(key, origin=invitation.origin, owner=invitation.owner, kid=kid)
    note(concat(both("Mã kiểm tra", "Check code"), f": {request.check_code}"))
    note(
        both(
            "Cơ quan đã có khóa, nên hãy gọi điện đọc mã này cho nơi đã mời. Đang chờ xác nhận…",
            "Your office already has a key, so telephone the inviter and read out this code. Waiting for the confirmation…",
        )
    )


def _fetch_sample(link: Link, proof: ClientProof, invitation: Invitation) -> dict[str, Any] | None:
    """Check that the key is still valid, and return an event for its office, or ``None`` for a unit without an open year."""
    statuses = {key["kid"]: key["status"] for key in link.fetch_data("/v1/keys", proof)}
    if statuses.get(invitation.new_kid) != "active":
        raise InvitationError(
            both("Khóa này đã bị thu hồi hoặc thay thế.", "This key was revoked or replaced.")
        )
    code = invitation.code
    # An empty text is invalid, so a sample that nobody has filled in is never recorded.
    if invitation.owner.startswith("/authorities/"):
        data = {"cluster": "CUM1", "name_vi": "", "valid_from": "YYYY-MM-DD", "basis": ""}
        return {"id": "cluster-1", "type": "cluster-formed", "subject": code, "data": data}
    memberships = link.fetch_data(f"/v1/units/{code}", proof)["memberships"]
    this_year = local_day(WallClock().now()).year
    cycles = link.fetch_data("/v1/cycles", proof)
    # Next year is opened before this one ends, and has nothing to report yet.
    cycles.sort(key=lambda cycle: (cycle["year"] > this_year, abs(cycle["year"] - this_year)))
    for cycle in cycles:
        is_open = cycle["opened"] and not cycle["closed"]
        if is_open and any(_covers(membership, cycle) for membership in memberships):
            return {
                "id": f"first-report:{cycle['cycle']}",
                "type": "report-submitted",
                "subject": cycle["cycle"],
                "data": {"unit": code, "kind": "half-year", "summary": ""},
            }
    return None


def _covers(membership: dict[str, Any], cycle: dict[str, Any]) -> bool:
    is_same_cluster = all(membership[name] == cycle[name] for name in ("authority", "cluster"))
    first_year, last_year = membership["valid_from"][:4], (membership["last_day"] or "9999")[:4]
    return bool(is_same_cluster and first_year <= str(cycle["year"]) <= last_year)


def _write_if_absent(path: Path, content: bytes) -> None:

    if not path.exists():
        write_new(path, content)


def _write_settings(values: dict[str, str], *, outbox: str, receipts: list[str]) -> None:
    """Write the settings, unless an earlier run did, and warn of variables that take precedence over them."""
    if not Path(PROJECT_FILE).exists():
        created = Outbox(Path(outbox))
        created.create()
        # Without the acceptance, a recovery could put back nothing that the new key has signed.
        created.keep_receipts(receipts)
        values = {**values, "outbox": outbox}
    lines = (
        f"{name} = {json.dumps(value, ensure_ascii=False)}\n" for name, value in values.items()
    )
    _write_if_absent(Path(PROJECT_FILE), "".join(lines).encode())
    found = identity()
    if "ca_file" in values and "ca_file" not in found.values:
        addition = both(f"Hãy thêm vào {PROJECT_FILE}", f"Add to {PROJECT_FILE}")
        note(concat(addition, f": ca_file = '{values['ca_file']}'"))
    for name, value in values.items():
        if name not in found.files and found.values.get(name, value) != value:
            overrides = both(f"được dùng thay cho {PROJECT_FILE}", f"overrides {PROJECT_FILE}")
            note(concat(f"THIDUA_{name.upper()} ", overrides))


def _note_next_step(kid: str, key_file: Path, *, has_sample: bool) -> None:
    joined = both(
        f"Khóa {kid} đã có hiệu lực. Cấu hình ở {PROJECT_FILE}; hãy giữ bí mật tệp {key_file}.",
        f"The key {kid} is valid. The settings are in {PROJECT_FILE}; keep {key_file} private.",
    )
    no_year = both(
        "Đơn vị chưa có năm thi đua nào đang mở. Khi có, chạy lại lệnh này với cùng đường dẫn để xem sự kiện mẫu.",
        "The unit has no open year. Once it has, run this command again with the same link for a sample event.",
    )
    advice = both(
        "Ghi sự kiện mẫu sau vào event.json, điền các ô trống, rồi xét thử: thidua event send event.json --dry-run",
        "Save this sample as event.json, fill in the empty texts, and try it: thidua event send event.json --dry-run",
    )
    note(joined)
    if not has_sample:
        note(no_year)
        return
    note(advice)
    note(
        both(
            "Nếu bỏ --dry-run, sự kiện được gửi thật và nằm vĩnh viễn trong sổ.",
            "Without --dry-run the event is really sent, and stays in the log permanently.",
        )
    )
