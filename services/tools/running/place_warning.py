"""The warning of a start that cannot compare its log with the commit point."""

from collections.abc import Iterator
from contextlib import closing

from services.common.installation.founding_record import GenesisRecord
from services.tools.installation.served.settings import commit_point_address
from thidua.language import both, concat, message_of
from thidua_server.service.commit_point import CommitPoint, CommitPointError
from thidua_server.service.object_store import open_store
from thidua_server.service.place_errors import PlaceUnavailableError
lazy from services.tools.installation.served.data_folder import DataFolder


def describe_unreachable_place(folder: DataFolder) -> Iterator[str]:
    """Yield a warning if the data *folder* has a commit point that cannot be used now."""
    if (address := commit_point_address(folder)) is None:
        return
    try:
        with closing(open_store(address)) as store:
            CommitPoint(store, GenesisRecord.read(folder.keys_dir).origin).check_open()
    except (PlaceUnavailableError, CommitPointError) as error:
        yield concat(both("Lưu ý", "Warning"), ": ", message_of(error))
        yield both(
            "Sự kiện mới phải chờ, và các trang có thể đã cũ nếu máy vừa quay về bản chụp. Hệ thống tự cập nhật khi nơi lưu thứ hai trả lời.",
            "New events wait, and the pages may be outdated if this machine was returned to a snapshot. It catches up when the second place answers.",
        )
