"""The first start on a data folder: choosing the log's name and authority, and writing its first entries."""

import asyncio
from collections.abc import Callable, Mapping
from pathlib import Path
from unicodedata import normalize

from dotenv import set_key

from services.common.access.mode import ACCESS, Mode
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.suggestions import Installation
from services.tools.installation.new_log import (
    LogLostError,
    check_commit_point_unused,
    existing_log_name,
    genesis_time_ms,
    is_log_initialised,
    recreate_genesis_record,
)
from services.tools.installation.served.settings import commit_point_address, read_settings
from services.tools.installing.setup.first_entries import initialise_log
from services.tools.installing.setup.identity import (
    AUTHORITY,
    FOUNDED_AT,
    NAME,
    ORIGIN,
    check_identity,
    complete_identity,
)
from thidua.client.invitation_link import InvitationLink
from thidua.errors import RejectError, ThiduaError
from thidua.file_presence import exists
from thidua.language import both
from thidua_server.service.settings import Settings
lazy from services.tools.installation.served.data_folder import DataFolder


class IdentityChangedError(RejectError):
    """An option or a setting contradicts the log that the folder already has."""

    remedy = both(
        "Hãy bỏ giá trị đó khỏi lệnh hoặc settings.env, hoặc dùng thư mục khác cho sổ mới.",
        "Remove that value from the command or from settings.env, or use another folder for a new log.",
    )

    def __init__(self, value: str, recorded: str) -> None:
        super().__init__(
            f"{value}: "
            + both(
                f"sổ này đã khởi tạo với {recorded}, không đổi được",
                f"this log was initialised with {recorded}, which cannot be changed",
            )
        )


class InsideCheckoutError(ThiduaError):
    """A real log would be founded in a Git working tree."""

    remedy = both(
        "Chưa lập sổ. Hãy nêu một thư mục ở ngoài, như --data ~/thidua-data, hoặc lập sổ thử bằng --origin sandbox/thu/p0.",
        "No log was created. Name a folder outside it, such as --data ~/thidua-data, or practise with --origin sandbox/thu/p0.",
    )

    def __init__(self, folder: Path, checkout: Path) -> None:
        super().__init__(describe_checkout(folder, checkout))


def describe_checkout(folder: Path, checkout: Path) -> str:
    return f"{folder}: " + both(
        f"nằm trong kho Git {checkout}, nên git clean sẽ xóa sổ, khóa và các bản sao lưu",
        f"is inside the Git checkout {checkout}, where git clean would delete the log, its keys and its backups",
    )


def ensure_log(
    folder: DataFolder,
    redis_url: str,
    options: Mapping[str, str],
    ask: Callable[[InvitationLink, Mapping[str, str]], Mapping[str, str]],
    founded_at: str = "",
    access: Mode | None = None,
) -> InvitationLink | None:
    """
    Initialise a log unless the data folder already has one. For a new log, return the first user's invitation link.

    The log's name and its authority come from the command-line *options* or from ``settings.env``. If the
    authority's name is not given there, the callback ``ask(link, given)`` is called to obtain them. If the
    folder's log has been lost, no new log is created in its place. *founded_at* is the time of a new
    sandbox's first entries, unless ``settings.env`` gives one. A new log is members-only unless the answers, that
    file or *access* say otherwise.
    """
    saved = read_settings(folder)
    recovery = Installation(data=str(folder.path)).recover_command()
    if not exists(folder.genesis_record_file) and asyncio.run(existing_log_name(redis_url)):
        # The first start was killed between writing the log and writing its record.
        asyncio.run(recreate_genesis_record(folder.keys_dir, redis_url))
    if exists(folder.genesis_record_file):
        record = GenesisRecord.read(folder.keys_dir)
        recorded = saved | {ORIGIN: record.origin, AUTHORITY: record.authority}
        for setting, value in (saved | dict(options)).items():
            if normalize("NFC", value.strip()) != normalize(
                "NFC", recorded.get(setting, value).strip()
            ):
                raise IdentityChangedError(value, recorded[setting])
        is_log_initialised(record.origin, redis_url, folder.genesis_record_file, recovery)
        return None
    if any(folder.archive_dir.iterdir()):
        raise LogLostError(saved.get(ORIGIN, str(folder.path)), folder.archive_dir, recovery)
    check_commit_point_unused(commit_point_address(folder))

    given, link = saved | dict(options), InvitationLink()
    check_identity(given)
    is_sandbox = ORIGIN in given and Settings(origin=given[ORIGIN]).is_sandbox
    if not is_sandbox and (checkout := folder.find_checkout()):
        raise InsideCheckoutError(folder.path, checkout)
    answers = given if NAME in given else ask(link, given)
    identity = complete_identity(answers)
    founded_at = saved.get(FOUNDED_AT) or founded_at
    # Reject an unusable time before the log's name is saved.
    genesis_time_ms(founded_at, Settings(origin=identity[ORIGIN]))
    # The mode comes first, because a folder with a log's name and no mode is that of an old, public log.
    set_key(folder.settings_file, ACCESS, answers.get(ACCESS) or access or "members")
    for setting, value in identity.items():
        set_key(folder.settings_file, setting, value)
    initialise_log(
        folder.keys_dir, redis_url, {**given, **answers, **identity, FOUNDED_AT: founded_at}, link
    )
    return link
