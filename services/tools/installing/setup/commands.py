"""``thidua log set-up`` initialises a log from a browser form; ``thidua log invite`` issues another link."""

import asyncio
import re
import sys
from contextlib import closing
from http import HTTPStatus
from pathlib import Path
from typing import Annotated, Any, Final

import httpx
import typer

from services.caretaker.health.entry_points import has_proxy
from services.common.access.mode import ACCESS, parse_mode, store_mode
from services.common.installation.home_folder import RECORD
from services.tools.installation.key_files.root_key import RootKey, publisher_with_root_key
from services.tools.installation.new_log import check_commit_point_unused, existing_log_name
from services.tools.installing.initialising import initialise
from services.tools.installing.policy_file import prepare_paper_record
from services.tools.installing.setup.first_entries import initialise_log
from services.tools.installing.setup.identity import (
    AUTHORITY,
    FOUNDED_AT,
    NAME,
    NAME_EN,
    ORIGIN,
    check_identity,
    code_from_name,
)
from services.tools.installing.setup.invitations import (
    InvitationRefusedError,
    PagesUnavailableError,
    publish_registry_event,
    setup_link_lines,
)
from services.tools.options import Home
from thidua.cli.answers import note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo, localised
from thidua.client.answers import NoVerdictError, naming_certificate, read_answer
from thidua.client.client_proof import ClientProof
from thidua.client.door_client import DoorClient, Publisher, unreachable_error
from thidua.client.identity import DEFAULT_URL
from thidua.client.invitation_link import InvitationLink
from thidua.client.key_request import KeyRequest
from thidua.contracts.units import InvitationRevoked, KeyRegisteredV2, KeyRevoked
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat, join
from thidua.network import Transport
from thidua_server.service.embedded_redis import LOOPBACK
from thidua_server.service.settings import Settings
lazy from services.tools.installing.setup.form import (
    ask_in_browser,  # other log commands need no web server
)

DEFAULT_SITE: Final = f"http://{LOOPBACK}:8080"
_REPLACED: Final = "Khóa bị mất, đã thay bằng khóa mới"
Site = Annotated[
    str,
    typer.Option(
        help=both("Địa chỉ mà người dùng mở.", "The address that people open."),
        envvar="THIDUA_PUBLIC_URL",
    ),
]


class FormUnreachableError(RejectError):
    """The TLS proxy starts only once the log exists, and closes the port on which the form would wait."""

    remedy = both(
        "Hãy ghi THIDUA_AUTHORITY_NAME vào deploy/.env, hoặc bỏ tls khỏi COMPOSE_PROFILES đến khi cài đặt xong; rồi chạy make up.",
        "In deploy/.env, set THIDUA_AUTHORITY_NAME, or leave tls out of COMPOSE_PROFILES until the log is set up; then run make up.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "không mở được biểu mẫu cài đặt khi đã bật HTTPS; chưa khởi tạo sổ",
                "the set-up form cannot be opened while HTTPS is on; no log was initialised",
            )
        )


@command_help(
    """
    Khởi tạo sổ qua trình duyệt.

    Compose chạy lệnh này trước các dịch vụ. Nếu đã có sổ, lệnh không đổi gì. Nếu nêu tên cơ quan chủ trì,
    lệnh không hỏi gì và làm như thidua init --once.
    """
)
def set_up(
    *,
    home: Home = Path("thidua-home"),
    public_url: Site = DEFAULT_SITE,
    host: Annotated[
        str,
        typer.Option(
            help=both(
                "Địa chỉ nhận kết nối của biểu mẫu.", "The address on which the form listens."
            )
        ),
    ] = LOOPBACK,
    port: Annotated[
        int, typer.Option(min=1, max=65535, help=both("Cổng của biểu mẫu.", "The form's port."))
    ] = 8080,
    name: Annotated[
        str,
        typer.Option(
            help=both("Tên tiếng Việt của cơ quan chủ trì.", "The authority's name in Vietnamese."),
            envvar=NAME,
        ),
    ] = "",
    name_en: Annotated[
        str,
        typer.Option(
            help=both("Tên tiếng Anh của cơ quan chủ trì.", "The authority's name in English."),
            envvar=NAME_EN,
        ),
    ] = "",
    authority: Annotated[
        str,
        typer.Option(help=both("Mã cơ quan chủ trì.", "The authority's code."), envvar=AUTHORITY),
    ] = "",
    founded_at: Annotated[
        str, typer.Option(help=both("Như ở thidua init.", "As for thidua init."), envvar=FOUNDED_AT)
    ] = "",
    access: Annotated[
        str,
        typer.Option(
            help=both(
                "Quyền xem, nếu không muốn biểu mẫu hỏi.",
                "The access mode, if the form should not ask for it.",
            ),
            envvar=ACCESS,
        ),
    ] = "",
    profiles: Annotated[str, typer.Option(envvar="COMPOSE_PROFILES", hidden=True)] = "",
) -> None:
    """
    Initialise a log from a form in the browser, then exit.

    Compose runs this before the services. It changes nothing if the log exists. If the authority's name is
    given, it asks nothing and acts like thidua init --once.
    """
    settings = Settings.from_environment()
    redis_url = settings.redis_url.get_secret_value()
    options = {
        ORIGIN: settings.origin,
        AUTHORITY: authority,
        NAME: name,
        NAME_EN: name_en,
        ACCESS: access,
        FOUNDED_AT: founded_at,
    }
    given = {setting: value for setting, value in options.items() if value}
    if name or exists(home / RECORD) or asyncio.run(existing_log_name(redis_url)):
        code = authority or code_from_name(name)
        initialise(
            settings.origin,
            code,
            name,
            home,
            name_en=name_en or None,
            founded_at=founded_at,
            once=True,
        )
        echo(join("\n", prepare_paper_record(home)))
        return
    check_commit_point_unused(settings.commit_point_address)
    check_identity(given)
    if has_proxy(profiles):
        raise FormUnreachableError
    link = InvitationLink()
    message = join("\n", setup_link_lines(public_url, link))
    identity = ask_in_browser((host, port), link, given, lambda: echo(message))
    store_mode(home, parse_mode(identity[ACCESS]) or "members")
    initialise_log(home, redis_url, given | identity, link)
    echo(concat(f"{settings.origin}: ", both("đã khởi tạo", "initialised")))
    echo(join("\n", prepare_paper_record(home)))


@command_help(
    """
    In đường dẫn để người của cơ quan chủ trì tạo khóa.

    Các đường dẫn trước của người vận hành hết hiệu lực. Nếu cơ quan chủ trì đã có khóa, khóa mới cần được
    người giữ khóa đó xác nhận trong trình duyệt, hoặc xác nhận bằng --confirm; khi ấy lệnh hỏi có thu hồi các
    khóa cũ không.
    """
)
def invite(
    *,
    confirm: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Chỉ xác nhận khóa có mã kiểm tra do người được mời đọc cho bạn.",
                "Instead, confirm the key whose check code the invitee read to you.",
            )
        ),
    ] = None,
    revoke: Annotated[
        list[str] | None,
        typer.Option(
            metavar="KEY",
            help=both(
                "Chỉ thu hồi khóa đã mất này của cơ quan chủ trì. Có thể nêu nhiều lần.",
                "Instead, revoke this lost key of the authority. May be repeated.",
            ),
        ),
    ] = None,
    home: Home = Path("thidua-home"),
    root_key: RootKey = None,
    url: Annotated[
        str,
        typer.Option(
            help=both("Địa chỉ cổng tiếp nhận.", "The door's address."), envvar="THIDUA_URL"
        ),
    ] = DEFAULT_URL,
    pages_url: Annotated[
        str,
        typer.Option(
            help=both("Địa chỉ trang web.", "The pages' address."), envvar="THIDUA_PAGES_URL"
        ),
    ] = DEFAULT_SITE,
    public_url: Site = DEFAULT_SITE,
) -> None:
    """
    Print a link for the authority's staff to make a key.

    The operator's earlier links stop working. If the authority already has a key, the new one needs
    confirmation: by that key's holder in the browser, or with --confirm, which then offers to revoke the
    older keys.
    """
    publisher = publisher_with_root_key(home, root_key, pages_url)
    authority = publisher.source.rpartition("/")[2]
    invitations = _read_invitations(
        f"{pages_url.rstrip('/')}/ban-lam-viec/{authority}/moi.json", publisher
    )
    with closing(DoorClient(url)) as door:
        door.sign_in(publisher)
        publisher.heads["units"] = door.head(publisher.kid, "units")
        if confirm is not None:
            key, older = _key_with_check_code(invitations, publisher.origin, confirm)
            publish_registry_event(door, publisher, key)
            echo(concat(f"{key.kid}: ", both("đã có hiệu lực", "is now valid")))
            # The pages leave out only the first root key.
            older = [kid for kid in older if kid != publisher.kid]
            revoke = revoke or [kid for kid in older if _offer_to_revoke(kid)]
        for kid in revoke or ():
            publish_registry_event(door, publisher, KeyRevoked(kid=kid, reason=_REPLACED))
            echo(concat(f"{kid}: ", both("đã thu hồi", "is revoked")))
        if confirm is not None or revoke:
            return
        for invitation in invitations:
            if (invitation["status"], invitation["issued_with"]) == ("open", publisher.kid):
                publish_registry_event(
                    door, publisher, InvitationRevoked(invitation=invitation["kid"])
                )
        link = InvitationLink()
        publish_registry_event(
            door, publisher, link.to_invitation_event(publisher.origin, authority)
        )
    note(both("Dùng một lần, trong 7 ngày.", "It works once, within 7 days."))
    echo(link.url(public_url))


def _offer_to_revoke(kid: str) -> bool:
    """Ask at a terminal whether to revoke an older key. Elsewhere, name the option that does."""
    warning = concat(f"{kid}: ", both("khóa cũ vẫn ký được", "this older key can still sign"))
    if sys.stdin.isatty():
        return typer.confirm(
            localised(
                concat(
                    warning, ". ", both("Đã mất, thu hồi ngay?", "If it is lost, revoke it now?")
                )
            )
        )
    echo(
        concat(
            warning,
            ". ",
            both(
                "Nếu đã mất, chạy lại lệnh, thay --confirm bằng",
                "if it is lost, run this command again with, instead of --confirm",
            ),
            f": --revoke {kid}",
        )
    )
    return False


def _read_invitations(url: str, publisher: Publisher) -> list[dict[str, Any]]:
    auth = ClientProof(access=publisher.session).auth
    try:
        with httpx.Client(timeout=30, auth=auth, transport=Transport()) as http:
            invitations = read_answer(http.get(url), lambda document: isinstance(document, list))
    except NoVerdictError as error:
        raise unreachable_error(url, error) from None
    except httpx.HTTPError as error:
        raise naming_certificate(PagesUnavailableError(url), url, error) from None
    if isinstance(invitations, list):
        return invitations
    if invitations["status"] >= HTTPStatus.INTERNAL_SERVER_ERROR:
        raise PagesUnavailableError(url)
    title = both(invitations["title_vi"], invitations["title_en"])
    raise InvitationRefusedError(concat(f"{publisher.kid}: {invitations['code']}: ", title))


def _key_with_check_code(
    invitations: list[dict[str, Any]], origin: str, code: str
) -> tuple[KeyRegisteredV2, list[str]]:
    """Return the waiting key that has this check code, and the ids of its owner's other active keys."""
    letters = re.sub(r"[^A-Z]", "", code.upper())
    for invitation in invitations:
        if invitation["status"] == "pending":
            terms = {name: invitation[name] for name in ("owner", "use")}
            key = KeyRegisteredV2(kid=invitation["new_kid"], **terms, **invitation["request"])
            if KeyRequest(origin, key).check_code.replace("-", "") == letters:
                return key, invitation["active_kids"]
    message = concat(
        f"{code}: ",
        both("không có khóa nào chờ xác nhận với mã này", "no waiting key has this check code"),
    )
    error = InvitationRefusedError(message)
    error.remedy = both(
        "Hãy nghe lại mã. Lệnh này chỉ xác nhận khóa của cơ quan chủ trì; khóa của đơn vị được xác nhận trên Bàn làm việc, trang Mời đơn vị.",
        "Ask for the code again. This command confirms only the authority's keys; a unit's key is confirmed at the desk, under Invite units.",
    )
    raise error
