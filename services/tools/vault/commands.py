"""``thidua vault``: operator commands to add, list, disclose and erase personal data; each erasure is recorded in the log."""

import json
from collections.abc import AsyncIterator, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from typing import Annotated, Any, Final, get_args

import typer
from pydantic import ValidationError

from services.common.installation.partition import configured_names
from services.common.installation.private_files import write_private_file
from services.common.installation.redis_connection import open_full_log_reader, run_with_redis
from services.door.recent_events import RecentEventCache
from services.door.registry_cache import RegistryCache
from services.tools.installation.key_files.root_key import (
    ROOT_KEY_FILE,
    open_root_key,
    require_root_key,
)
from services.tools.vault.backup_command import backup
from services.tools.vault.restore_command import restore
from services.vault.store import Erasure, Vault
from thidua.cli.answers import (
    AsJson,
    Exit,
    KeyFile,
    Kid,
    Origin,
    OutboxFolder,
    Source,
    Url,
    Wait,
    identity,
    note,
    note_delivery,
    show,
)
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.client.identity import Identity
from thidua.client.outbox_state import Item, State
from thidua.client.personal_data import (
    Disclosure,
    DisclosureError,
    misformed,
    read_disclosure,
    speakers,
)
from thidua.client.validation import checked_form
from thidua.clock import WallClock, local_day
from thidua.contracts.units import ErasureGround, PersonalDataErased
from thidua.deciding.derived_events import derived_id
from thidua.errors import RejectError, RetryError
from thidua.given_files import LARGE_FILE, read_file
from thidua.language import both, concat
from thidua.log import Entry, Names
from thidua.signing import ParsedJws, VerifyingKey
from thidua.text_files import as_utf8

PAGE_SIZE: Final = 1000
GROUNDS: Final[tuple[str, ...]] = get_args(ErasureGround)


class DisclosureRejectedError(RejectError):
    """An error raised when a file of personal data has the wrong signer, or its rows do not match their hashes."""

    def __init__(self, path: Path, reason: str) -> None:
        super().__init__(concat(f"{path}: ", both("không nhận", "not accepted"), ": ", reason))


class NotAuthorisedError(RejectError):
    """An error raised when someone may not disclose or erase a row. Only the row's unit and its authority may."""

    def __init__(self, source: str, allowed: tuple[str, str]) -> None:
        super().__init__(
            concat(
                f"{source}: ",
                both("không được; chỉ", "not allowed; only"),
                f" {' · '.join(allowed)}",
            )
        )


class RefusedEventNotFoundError(RejectError):
    """An error raised when the given hash does not identify a logged event that failed schema validation."""

    def __init__(self, event_hash: str) -> None:
        super().__init__(
            concat(
                f"{event_hash}: ",
                both(
                    "không phải sự kiện bị trả vì sai dạng",
                    "not an event that failed schema validation",
                ),
            )
        )


@dataclass(frozen=True, slots=True)
class VaultLogClient:
    """The vault's access to the log in Redis: registered keys, and the stored bytes of events that failed schema validation."""

    client: Any
    names: Names

    async def replay_log(self) -> RegistryCache:
        """Replay the whole log and return the resulting index of keys and events."""
        recent = RecentEventCache()
        async for entry in self._read_entries():
            recent.apply_entry(entry)
        return recent.registries

    async def erase_refused_event_payload(self, event_hash: str) -> tuple[int, bool]:
        """
        Erase the stored bytes of an event that failed schema validation; return its position and whether they existed.

        The log itself is not changed. Raises :class:`RefusedEventNotFoundError`.
        """
        async for entry in self._read_entries():
            if entry.said is not None and entry.said["hash"] == event_hash:
                deleted = await self.client.hdel(self.names.said, str(entry.position))
                return entry.position, bool(deleted)
        raise RefusedEventNotFoundError(event_hash)

    async def _read_entries(self) -> AsyncIterator[Entry]:
        event_log, after = await open_full_log_reader(self.client), 0
        while page := await event_log.read(after, PAGE_SIZE):
            for entry in page:
                yield entry
            after = page[-1].position


def read_verified_disclosure(path: Path, registries: RegistryCache, origin: str) -> Disclosure:
    """
    Read a file of personal data, and check that the data's owner signed the file with an active key.

    Raises ``DisclosureError``, ``SignatureError`` or :class:`DisclosureRejectedError`.
    """
    try:
        disclosure, parsed = read_disclosure(as_utf8(read_file(path, LARGE_FILE)).strip())
    except OSError as error:
        raise DisclosureError(str(path), error.strerror or str(error)) from None
    _verify_signer(path, disclosure, parsed, registries)
    if disclosure.aud != origin:
        raise DisclosureRejectedError(
            path, concat(both("dành cho sổ khác", "for another log"), f": {disclosure.aud}")
        )
    for row in disclosure.rows:
        if disclosure.by not in row.speakers:
            raise DisclosureRejectedError(
                path,
                concat(
                    f"{row.ref}: ",
                    both("không phải của", "does not belong to"),
                    f" {disclosure.by}",
                ),
            )
        if not row.holds:
            raise DisclosureRejectedError(
                path,
                concat(f"{row.ref}: ", both("không mở cam kết", "does not match its commitment")),
            )
    return disclosure


def _verify_signer(
    path: Path, disclosure: Disclosure, parsed: ParsedJws, registries: RegistryCache
) -> None:
    key = registries.find_key(parsed.kid)
    if key is None or key.status != "active" or key.owner != disclosure.by:
        raise DisclosureRejectedError(
            path,
            concat(
                f"{parsed.kid} ",
                both("không phải khóa còn hiệu lực của", "is not a valid key of"),
                f" {disclosure.by}",
            ),
        )
    parsed.verify(VerifyingKey.from_spki(key.spki, key.alg))


def publish_erasure(erasure: Erasure, settings: Identity, *, wait: int) -> Item:
    """
    Publish the event that records an erasure through the outbox, and return its outbox item.

    A retry after an interruption produces the same event. The event stays in the outbox while the door is unavailable.
    """
    client = settings.client(wait=wait)
    seed = "\0".join((settings.need("origin"), PersonalDataErased.TYPE, erasure.ref))
    item = client.queue(
        PersonalDataErased.TYPE,
        erasure.subject.split("/")[0],
        erasure.to_event_data(),
        event_id=str(derived_id(seed)),
        again=True,
    )
    try:
        client.flush()
        note_delivery(client)
    except RetryError as error:
        note(error)
    finally:
        client.door.close()
    return client.outbox.item(item.n)


app = typer.Typer(
    no_args_is_help=True,
    help=both("Quản lý kho dữ liệu cá nhân, xóa được.", "Manage the erasable personal data vault."),
)

_VaultUrl = Annotated[
    str,
    typer.Option(
        "--vault",
        help=both(
            "Địa chỉ kho: sqlite:///FILE hoặc postgresql://…",
            "The vault: sqlite:///FILE or postgresql://…",
        ),
        envvar="THIDUA_VAULT_URL",
    ),
]
_RedisUrl = Annotated[
    Path,
    typer.Option(
        "--redis-url-file",
        help=both(
            "Tệp chứa địa chỉ Redis của người vận hành.", "File with the operator's Redis URL."
        ),
        envvar="THIDUA_OPERATOR_URL_FILE",
    ),
]
_ALLOW_LEADING_HYPHEN: Final = {"ignore_unknown_options": True}
"""Parser settings for commands that take a ref: one base64url ref in 64 starts with a hyphen and is not an option."""
_Ref = Annotated[
    str,
    typer.Argument(
        help=both("Mã ref của dòng, 22 ký tự.", "The row's ref, 22 characters."), metavar="REF"
    ),
]


@app.command()
@command_help(
    """
    Nhận tệp do đơn vị ký.

    Chạy lại không làm thay đổi gì.
    """
)
def put(
    file: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Bản cung cấp do đơn vị hoặc cơ quan chủ trì ký.",
                "Disclosure signed by the unit or its authority.",
            )
        ),
    ],
    redis_url_file: _RedisUrl,
    vault: _VaultUrl,
    origin: Origin = None,
) -> None:
    """
    Store the rows of a disclosure file signed by the unit.

    Repeating this changes nothing.
    """
    registries = run_with_redis(
        redis_url_file, lambda client: VaultLogClient(client, configured_names()).replay_log()
    )
    disclosure = read_verified_disclosure(file, registries, identity(origin=origin).need("origin"))
    with _open_vault(vault) as store:
        for row in disclosure.rows:
            status = both("đã nhận", "taken") if store.put(row) else both("đã có", "was there")
            echo(concat(f"{row.ref}\t{row.unit}\t{row.subject}\t{row.field}\t", status))


@app.command("list")
@command_help("Những gì kho giữ và đã xóa, không có tên ai.")
def list_rows(vault: _VaultUrl, as_json: AsJson = False) -> None:
    """List stored and erased rows, without personal names."""
    today = _today()
    with _open_vault(vault) as store:
        rows, erased = store.stored_rows(), store.erasure_records()
    stored_rows = [row.model_dump(mode="json", exclude={"salt", "value"}) for row in rows]
    erased_rows = [
        {**row.to_event_data(), "ref": row.ref, "position": row.position} for row in erased
    ]
    lines = [
        concat(
            f"{row.ref}\t{row.unit}\t{row.subject}\t{row.field}\t",
            both("đến", "until"),
            f" {row.keep_until}",
        )
        + (concat("\t", both("QUÁ HẠN", "OVER")) if row.keep_until < today else "")
        for row in rows
    ]
    lines += [
        concat(
            f"{row.ref}\t{row.unit}\t{row.subject}\t",
            both("đã xóa theo mục", "erased by entry"),
            f" {row.position or '?'}",
        )
        for row in erased
    ]
    show({"kept": stored_rows, "erased": erased_rows}, lines, as_json=as_json)


@app.command("show", context_settings=_ALLOW_LEADING_HYPHEN)
@command_help("In một dòng, có tên.")
def show_row(ref: _Ref, vault: _VaultUrl) -> None:
    """Print one row, including the person's name."""
    with _open_vault(vault) as store:
        row = store.get_unexpired(ref, _today())
    typer.echo(json.dumps(row.model_dump(mode="json"), ensure_ascii=False, indent=1))


@app.command(context_settings=_ALLOW_LEADING_HYPHEN)
@command_help("Ký bản cung cấp cho kiểm toán viên có căn cứ.")
def disclose(
    refs: Annotated[
        list[str],
        typer.Argument(help=both("Mã ref của các dòng.", "The rows' refs."), metavar="REF…"),
    ],
    out: Annotated[
        Path,
        typer.Option(
            help=both("Tệp mới, chỉ chủ tệp đọc được.", "New file, readable only by its owner.")
        ),
    ],
    to: Annotated[str, typer.Option(help=both("Người nhận.", "The recipient."))],
    basis: Annotated[
        str,
        typer.Option(
            help=both(
                "Quyết định hoặc điều khoản cho phép người nhận có dữ liệu.",
                "The decision or article that entitles the recipient to the data.",
            )
        ),
    ],
    vault: _VaultUrl,
    *,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
) -> None:
    """Sign a disclosure for an auditor with a legal basis."""
    with _open_key_file(key_file) as path:
        settings = identity(key_file=path, kid=kid, source=source, origin=origin)
        key = settings.key()
    with _open_vault(vault) as store:
        rows = tuple(store.get_unexpired(ref, _today()) for ref in refs)
    by = settings.need("source")
    for row in rows:
        if by not in row.speakers:
            raise NotAuthorisedError(by, row.speakers)
    try:
        disclosure = Disclosure(
            v=1, aud=settings.need("origin"), by=by, to=to, basis=basis, rows=rows
        )
    except ValidationError as error:
        raise misformed(error) from None
    if out.exists():
        raise DisclosureError(
            str(out), both("đã có, không ghi đè", "exists and is not overwritten")
        )
    write_private_file(out, disclosure.signed(key, settings.need("kid")) + "\n")
    echo(f"{out}: {len(rows)}")


@app.command(context_settings=_ALLOW_LEADING_HYPHEN)
@command_help(
    """
    Xóa hẳn một dòng và ghi vào sổ.

    Mã thoát 0: đã xóa và ghi sổ; 3: đã xóa nhưng sổ từ chối sự kiện; 7: đã xóa, sự kiện còn trong hộp gửi
    (hãy chạy lại). Với --said, lệnh xóa nội dung đã lưu của một sự kiện sai dạng; không mục nào của sổ thay
    đổi.
    """
)
def erase(
    *,
    ref: Annotated[
        str | None, typer.Argument(help=both("Mã ref của dòng.", "The row's ref."), metavar="[REF]")
    ] = None,
    said: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Thay cho một dòng: mã băm của sự kiện sai dạng.",
                "Instead of a row: hash of an event that failed schema validation.",
            )
        ),
    ] = None,
    ground: Annotated[
        str,
        typer.Option(help=both("Lý do xóa", "The ground for erasing") + f": {', '.join(GROUNDS)}"),
    ] = "request",
    basis: Annotated[
        str | None,
        typer.Option(help=both("Điều khoản hoặc quyết định.", "The article or decision.")),
    ] = None,
    vault: Annotated[
        str | None,
        typer.Option(
            "--vault",
            envvar="THIDUA_VAULT_URL",
            help=both(
                "sqlite:///FILE hoặc postgresql://…; cần khi xóa một dòng.",
                "sqlite:///FILE or postgresql://…; needed for a row.",
            ),
        ),
    ] = None,
    redis_url_file: Annotated[
        Path | None,
        typer.Option(
            envvar="THIDUA_OPERATOR_URL_FILE",
            help=both("Cần khi dùng --said.", "Needed for --said."),
        ),
    ] = None,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    url: Url = None,
    outbox: OutboxFolder = None,
    wait: Wait = 10,
) -> None:
    """
    Delete a row permanently, and record that in the log.

    Exit 0: deleted and recorded. 3: deleted, but the log refused the event. 7: deleted, and the event is
    waiting in the outbox (run the command again). With --said, erase the stored bytes of an event that failed
    schema validation; no log entry changes.
    """
    if said is not None and ref is None:
        if redis_url_file is None:
            raise typer.BadParameter("--redis-url-file")
        position, existed = run_with_redis(
            redis_url_file,
            lambda client: VaultLogClient(client, configured_names()).erase_refused_event_payload(
                said
            ),
        )
        status = both("đã xóa", "erased") if existed else both("đã xóa từ trước", "erased before")
        echo(concat(both("mục", "entry"), f" {position}: ", status))
        return
    if ref is None or said is not None or vault is None or basis is None or ground not in GROUNDS:
        raise typer.BadParameter(
            concat("REF --basis --vault [--ground], ", both("hoặc", "or"), " --said HASH")
        )
    with _open_key_file(key_file) as path:
        settings = identity(
            key_file=path, kid=kid, source=source, origin=origin, url=url, outbox=outbox
        )
        settings.publisher()
        with _open_vault(vault) as store:
            item = _erase_and_publish(store, ref, settings, ground=ground, basis=basis, wait=wait)
    entry_position = (item.answer or {}).get("position")
    echo(
        concat(
            f"{ref}: ",
            both("đã xóa", "erased"),
            "; ",
            both("mục", "entry"),
            f" {entry_position or '?'}: {item.state}",
        )
    )
    if item.state is not State.RECORDED:
        raise typer.Exit(Exit.UNAVAILABLE if item.state in _PENDING_STATES else Exit.REFUSED)


app.command("backup")(backup)
app.command("restore")(restore)

_PENDING_STATES: Final = (State.QUEUED, State.SIGNED)


def _erase_and_publish(
    store: Vault, ref: str, settings: Identity, *, ground: str, basis: str, wait: int
) -> Item:
    erasures = {item.ref: item for item in store.erasure_records()}
    row = erasures.get(ref) or store.get(ref)
    allowed = speakers(row.unit, row.subject)
    if (by := settings.need("source")) not in allowed:
        raise NotAuthorisedError(by, allowed)
    planned = Erasure(ref, row.unit, row.subject, row.commitment, ground, basis)
    # Validate the event first, so that nothing is deleted if the log would reject it as malformed.
    checked_form(PersonalDataErased.TYPE, row.subject.split("/")[0], planned.to_event_data())
    erasure = store.erase(ref, ground=ground, basis=basis, today=_today())
    published = publish_erasure(erasure, settings, wait=wait)
    if published.state is State.RECORDED and published.answer is not None:
        store.set_erasure_position(ref, int(published.answer["position"]))
    return published


def _today() -> date:
    return local_day(WallClock().now())


@contextmanager
def _open_vault(url: str) -> Iterator[Vault]:
    store = Vault(url)
    try:
        yield store
    finally:
        store.close()


@contextmanager
def _open_key_file(key_file: Path | None) -> Iterator[Path | None]:
    """Yield the signing key's file. A copy of the keys stands for its root key."""
    if key_file is None:
        yield None
        return
    with open_root_key(Path(), key_file) as path:
        # The advice for a publisher's missing key is to create one.
        if path.name == ROOT_KEY_FILE:
            require_root_key(path)
        yield path
