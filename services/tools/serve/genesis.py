"""The first start on a data folder: choosing the log's name and authority, and writing its first entries."""

from __future__ import annotations

import asyncio
import secrets
from typing import TYPE_CHECKING, Final

from dotenv import set_key
from pydantic import TypeAdapter, ValidationError

from services.tools.operations.founding_record import FoundingRecord, has_example_domain
from services.tools.operations.init import (
    LogLostError,
    existing_log_name,
    is_log_initialised,
    plan_new_log,
    recreate_genesis_record,
    write_genesis_entries,
    write_genesis_record,
)
from services.tools.serve.settings import read_settings
from thidua.clock import WallClock
from thidua.contracts.base import Code, Name
from thidua.errors import RejectError
from thidua.service.settings import Settings
from thidua.tlog.writing import sync_folders

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from services.tools.serve.data_folder import DataFolder

ORIGIN: Final = "THIDUA_ORIGIN"
AUTHORITY: Final = "THIDUA_AUTHORITY"
NAME: Final = "THIDUA_AUTHORITY_NAME"
QUESTIONS: Final = {
    NAME: "Tên cơ quan chủ trì / name of the authority",
    AUTHORITY: "Mã cơ quan / code of the authority",
    ORIGIN: "Tên sổ / name of the log",
}
_FORMATS: Final = {
    NAME: "--name: cần 1–300 ký tự / 1 to 300 characters are needed",
    AUTHORITY: "--authority: cần 2–16 chữ in hoa, chữ số, dấu gạch ngang, như BVHTTDL / "
    "2 to 16 capitals, digits and hyphens are needed",
    ORIGIN: "--origin: cần tên riêng gồm chữ thường, chữ số và . / -, như thidua.bnv.gov.vn/p0 / "
    "a name of your own in lower-case letters, digits and . / - is needed",
}


class InvalidIdentityError(RejectError):
    """The log's name, or the authority's code or name, is not valid."""

    remedy = "Hãy sửa rồi chạy lại; chưa khởi tạo sổ. / Correct it and try again; no log was initialised."

    def __init__(self, setting: str, value: str) -> None:
        super().__init__(f"{value!r}: {_FORMATS[setting]}")


class IdentityChangedError(RejectError):
    """An option or a setting contradicts the log that the folder already has."""

    remedy = (
        "Hãy bỏ giá trị đó khỏi lệnh hoặc settings.env, hoặc dùng thư mục khác cho sổ mới. / "
        "Remove that value from the command or from settings.env, or use another folder for a new log."
    )

    def __init__(self, value: str, recorded: str) -> None:
        super().__init__(
            f"{value}: sổ này đã khởi tạo với {recorded}, không đổi được / "
            f"this log was initialised with {recorded}, which cannot be changed"
        )


def ensure_log(
    folder: DataFolder, redis_url: str, options: Mapping[str, str], ask: Callable[[str, str], str]
) -> bool:
    """
    Initialise the log unless the folder already has one, and return whether it was initialised now.

    The log's name and its authority come from the command-line *options* or from ``settings.env``. Missing
    values are requested with ``ask(question, default)``. If the folder's log has been lost, no new log is
    created in its place.
    """
    saved = read_settings(folder)
    if not folder.record.exists() and asyncio.run(existing_log_name(redis_url)):
        # The first start was killed between writing the log and writing its record.
        asyncio.run(recreate_genesis_record(folder.home, redis_url))
    if folder.record.exists():
        record = FoundingRecord.read(folder.home)
        recorded = saved | {ORIGIN: record.origin, AUTHORITY: record.authority}
        for setting, value in (saved | dict(options)).items():
            if value != recorded.get(setting, value):
                raise IdentityChangedError(value, recorded[setting])
        is_log_initialised(record.origin, redis_url, folder.record)
        return False
    if any(folder.archive.iterdir()):
        raise LogLostError(saved.get(ORIGIN, str(folder.path)), folder.archive)

    identity = _choose_identity(saved | dict(options), ask)
    for setting, value in identity.items():
        set_key(folder.settings, setting, value)
    genesis = plan_new_log(
        folder.home,
        origin=identity[ORIGIN],
        authority=identity[AUTHORITY],
        name_vi=identity[NAME],
        name_en=saved.get("THIDUA_AUTHORITY_NAME_EN"),
        rx_ms=WallClock().now_ms(),
    )
    # The keys must outlive a power cut that the log survives.
    sync_folders([folder.home / "keys", folder.home, folder.secrets, folder.path])
    entries = asyncio.run(write_genesis_entries(genesis, redis_url))
    root_spki = genesis.root.verifying_key.spki
    write_genesis_record(folder.home, genesis.origin, entries, genesis.root_kid, root_spki)
    return True


def _choose_identity(given: Mapping[str, str], ask: Callable[[str, str], str]) -> dict[str, str]:
    # Signed events name their log, so two installations must not share a default name.
    defaults = {
        NAME: "Cơ quan chủ trì",
        AUTHORITY: "CQCT",
        ORIGIN: f"thidua/{secrets.token_hex(6)}/p0",
    }
    identity = {}
    for setting, question in QUESTIONS.items():
        value = given[setting] if setting in given else ask(question, defaults[setting])
        if not _is_valid_setting(setting, value):
            raise InvalidIdentityError(setting, value)
        identity[setting] = value
    return identity


def _is_valid_setting(setting: str, value: str) -> bool:
    try:
        if setting == ORIGIN:
            return Settings(origin=value).is_sandbox or not has_example_domain(value)
        TypeAdapter(Code if setting == AUTHORITY else Name).validate_python(value.strip() and value)
    except ValidationError:
        return False
    return True
