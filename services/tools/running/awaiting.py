"""What ``thidua serve`` does while a recovery awaits the offices' receipts: it serves only the notice."""

import time
from collections.abc import Callable
from typing import Final

from services.common.installation.recovery_mark import RecoveryMark
from services.common.installation.suggestions import Installation
from services.tools.installation.runtime.proxy import serve_proxy
from services.tools.restoring.notice.app import create_notice_app
from services.tools.restoring.steps.unfinished_restore import RestoreUnfinishedError
from thidua.language import both, concat
lazy from services.tools.installation.served.data_folder import DataFolder
lazy from services.tools.installation.served.site_address import SiteAddress

_POLL_SECONDS: Final = 0.5


def serve_notice(
    folder: DataFolder, mark: RecoveryMark, address: SiteAddress, say: Callable[[str], None]
) -> None:
    """Serve the notice until the recovery has ended. The caller leaves the folder unlocked, for that command."""
    notice = create_notice_app(mark.origin)
    with serve_proxy(
        address.port, lambda _: "", address.host, address.tls, wrap=lambda _: notice
    ) as url:
        waiting = RestoreUnfinishedError(Installation(data=str(folder.path)), mark)
        say(concat(both("Thông báo ở", "the notice is at"), f": {address.public_url or url}/"))
        say(concat(waiting, "\n", waiting.printed_advice()))
        say(both("Sau đó hệ thống tự khởi động.", "The system then starts by itself."))
        while (current := RecoveryMark.read(folder.archive_dir)) and not current.allows_start:
            time.sleep(_POLL_SECONDS)
