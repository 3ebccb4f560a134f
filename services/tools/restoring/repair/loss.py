"""What ``repair`` and ``log restore`` do about the entries that they give up: they leave a recovery that awaits receipts."""

from dataclasses import dataclass

from services.backups.verified_log import NotRestoredError
from services.common.installation.recovery_mark import AWAITING, COLLECT, RECOVERY_MARK
from services.common.installation.suggestions import FOLDER, with_commands
from services.tools.restoring.repair.read_models import delete_read_models_beyond
from services.tools.restoring.steps.moments import format_moment
from services.tools.restoring.steps.outcome import Outcome
from thidua.cli.terminal import echo
from thidua.clock import from_ms
from thidua.language import concat
lazy from services.tools.installation.stores import Stores


@dataclass(frozen=True, slots=True)
class Loss:
    """The loss of a log's last entries. ``stores`` is ``None`` if the log's Redis is not the installation's."""

    stores: Stores | None
    reason: str
    without_receipts: bool = False

    def awaits_receipts(self, origin: str) -> bool:
        # A sandbox has no arrival times of its own to keep.
        return not (self.without_receipts or origin.startswith("sandbox/"))

    def give_up_after(self, origin: str, position: int) -> None:
        """Delete what was derived from the entries after *position*, and keep a real log from starting without them."""
        if self.awaits_receipts(origin):
            self._mark(stage="restoring", arguments=[])
        if self.stores is not None:
            delete_read_models_beyond(self.stores, position)

    def await_receipts(self, origin: str) -> None:
        """Let a start show only the notice, and name the command that puts the entries back."""
        stores = self._installation()
        tail = stores.ask_redis(lambda log: log.tail())
        [last] = stores.ask_redis(lambda log: log.read(tail - 1, 1))
        arguments = ["--receipts", FOLDER]
        since = format_moment(from_ms(last.rx_ms))
        self._mark(stage="awaiting", origin=origin, kept=tail, since=since, arguments=arguments)
        command = stores.installation.recover_command(*arguments)
        echo(concat(AWAITING, "\n", with_commands(COLLECT, command)), err=True)

    def _mark(self, **changes: object) -> None:
        archive = self._installation().archive.folder
        # A recovery may already be waiting, and have more to tell the operator.
        outcome = Outcome.read(archive / RECOVERY_MARK) or Outcome(
            since="?", is_new_machine=False, has_older_addresses=False
        )
        changes |= {"reason": self.reason, "may_have_lost": True, "has_ended": False}
        outcome.model_copy(update=changes).write(archive / RECOVERY_MARK)

    def _installation(self) -> Stores:
        if self.stores is None or not self.stores.archive.position:
            raise NotRestoredError(
                "có thể đã mất các mục sau kho lưu này, và chỉ đưa lại được trên bản cài đặt còn kho lưu của mình: "
                "hãy dùng lệnh recover trước; nếu không có mục nào sau đó, hoặc muốn bỏ hẳn các mục đó, hãy thêm --without-receipts",
                "entries after this archive may be lost, and only an installation with its own archive can put them back: "
                "use the command recover first; if there are none, or you mean to give them up, add --without-receipts",
            )
        return self.stores
