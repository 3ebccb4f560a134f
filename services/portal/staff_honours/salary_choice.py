"""The base salary of a staff decision, while the log lacks the statutory one."""

from collections.abc import Mapping
from datetime import date
from typing import Final, NamedTuple

from services.portal.core.ledger.base_salary import UnrecordedSalary, unrecorded_salary
from thidua.text import display_number
from thidua.words.codes import Word
lazy from thidua.contracts.units import BaseSalarySet, HonoursDecidedV2
lazy from thidua.deciding.registry import Registry

_STATUTORY: Final = "statutory"
_RECORDED: Final = "recorded"
_UNANSWERED: Final = Word(
    "Hãy chọn mức lương cơ sở mà quyết định dùng.", "Choose the base salary that the decision uses."
)
_WAITS_FOR_AUTHORITY: Final = Word(
    "Dự thảo đã tính theo mức mới, nhưng chỉ ký được sau khi cơ quan chủ trì ghi mức này vào sổ. "
    "Hãy đề nghị cơ quan chủ trì làm việc về mức lương cơ sở ở mục “Quy định chung cần ban hành” trên bàn làm việc của họ.",
    "The drafts use the new amount, but you can sign only once the authority has recorded it. "
    "Ask the authority to do the task about the base salary, under “Rules to issue for all clusters” on its desk.",
)


class SalaryChoice(NamedTuple):
    """The choice between two salaries. An authority is not asked, because its signature can record the statutory one."""

    missing: UnrecordedSalary
    key: str
    answer: str
    is_asked: bool

    @property
    def options(self) -> dict[str, Word]:
        new, old = self.missing.statutory.amount, self.missing.recorded
        return {
            _STATUTORY: Word(
                f"{display_number(new)} đồng, theo quy định của Nhà nước",
                f"{new:,} đồng, as the law sets it",
            ),
            _RECORDED: Word(
                f"{display_number(old)} đồng, như sổ đang ghi", f"{old:,} đồng, as the log has it"
            ),
        }

    @property
    def amount(self) -> int:
        """The salary of the drafts and the decision, in đồng."""
        if self.answer == _RECORDED:
            return self.missing.recorded
        return self.missing.statutory.amount

    @property
    def event(self) -> BaseSalarySet | None:
        """The event that the signer must record before the decision."""
        return self.missing.event if self.answer == _STATUTORY else None

    @property
    def fault(self) -> Word | None:
        """Why the decision cannot be signed yet."""
        if not self.is_asked or self.answer == _RECORDED:
            return None
        return _WAITS_FOR_AUTHORITY if self.answer else _UNANSWERED


def choose_salary(
    signer: str,
    registry: Registry,
    day: date,
    signed: HonoursDecidedV2 | None,
    answers: Mapping[str, str],
) -> SalaryChoice | None:
    """Return the choice for a decision of *day*, or ``None`` if there is only one salary."""
    missing = unrecorded_salary(registry.salaries, day)
    if missing is None:
        return None
    key = f"luong-co-so/{missing.statutory.since}"
    if signed and unrecorded_salary(registry.salaries, signed.decided_on) == missing:
        # The signed decision has answered, and its papers must stay as they are.
        return SalaryChoice(missing, key, _RECORDED, is_asked=False)
    if signer == registry.authority:
        return SalaryChoice(missing, key, _STATUTORY, is_asked=False)
    answer = answers[key] if answers.get(key) in {_STATUTORY, _RECORDED} else ""
    return SalaryChoice(missing, key, answer, is_asked=True)
