"""A desk to which the caretaker has reported that the log is only on this machine."""

from datetime import timedelta

from services.common.installation.only_here import OnlyHere, write_only_here
from tests.portal.support.open_desk import OpenDesk
from tests.support.clock import real_now

OVERDUE = "chỉ nằm trên một máy đã 12 ngày"
ASKED = "Chọn nơi lưu thứ hai"


class WatchedDesk(OpenDesk):
    has_notices = True

    def report(self, protection="undecided", days=12):
        since = real_now() - timedelta(days=days, hours=1)
        notice = OnlyHere(origin=self.founding.origin, protection=protection, copied=0, since=since)
        write_only_here(self.keys.with_name("notices"), notice)
