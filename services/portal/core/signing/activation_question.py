"""The question whether to activate the newest judge version, which every way of opening a year asks, and every other review."""

from collections import defaultdict
from typing import Final, NamedTuple

from services.portal.core.forms.form_parsing import FieldError, FormInput
from services.portal.core.ledger.activation import pending_activations
from services.reporting.read_models.year.cycles import all_cycles
from thidua.contracts.subject import parse_subject
from thidua.deciding.judge_versions import NEWEST
from thidua.release import development_warning
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from thidua.contracts.units import JudgeActivatedV2

ACTIVATION_FIELD: Final = "phien-ban"
ACTIVATE: Final = "ap-dung"
KEEP: Final = "giu-nguyen"
_MAX_CLUSTERS_NAMED: Final = 10
_UNANSWERED: Final = FieldError(
    ACTIVATION_FIELD,
    "Hãy chọn có áp dụng bộ quy tắc mới hay không.",
    "Choose whether to activate the new rules.",
)


class ActivationQuestion(NamedTuple):
    """A choice without a preselected answer. ``notes`` say what follows from signing the ``activations``."""

    label: str
    options: dict[str, str]
    notes: list[str]
    activations: list[JudgeActivatedV2]

    def events_for(self, answer: str | None) -> list[JudgeActivatedV2]:
        """Return the events to sign before the year is opened."""
        return self.activations if answer == ACTIVATE else []

    def read_form(self, typed: FormInput) -> list[JudgeActivatedV2] | FieldError:
        """Return the events that a form's answer asks for, or the error that it has none."""
        answer = "".join(typed.get(ACTIVATION_FIELD, ()))
        return self.events_for(answer) if answer in self.options else _UNANSWERED


def activation_question(
    request: DeskRequest, *, is_opening: bool = True
) -> ActivationQuestion | None:
    """Return the question, or ``None`` if the log has the newest version or the signer cannot activate it."""
    ledger, t = request.ledger, request.formatter.t
    activations = pending_activations(ledger)
    if not activations or request.source != f"/authorities/{ledger.root_authority}":
        return None
    current = ledger.judge_version
    options = {
        ACTIVATE: t(f"Áp dụng phiên bản {NEWEST} ngay", f"Activate version {NEWEST} now"),
        KEEP: t(f"Giữ phiên bản {current}", f"Keep version {current}"),
    }
    notes = [
        t(
            f"Sổ đang xét theo phiên bản {current}. Phiên bản {NEWEST} sửa những quy tắc có thể cho kết quả sai.",
            f"The log follows version {current}. Version {NEWEST} corrects rules that can give wrong results.",
        ),
        _affected_years(request, is_opening=is_opening),
        t(
            "Người kiểm tra sổ phải cập nhật phần mềm thì mới kiểm tra được các mục ghi sau đó. "
            "Đã áp dụng thì không bỏ được; muốn quay lại bản phần mềm cũ phải khôi phục bản sao lưu và mất các mục ghi sau.",
            "Auditors must update their software to verify later entries. "
            "The activation cannot be undone: rolling back to an older release then means restoring a backup, which loses the later entries.",
        ),
    ]
    if warning := development_warning():
        notes.append(t(*warning))
    label = t("Có áp dụng bộ quy tắc mới không?", "Activate the new rules?")
    return ActivationQuestion(label, options, notes, activations)


def running_years(request: DeskRequest) -> list[str]:
    """Return the cycles of all authorities that are open, oldest first."""
    running = (one for one in all_cycles(request.read) if one.opened and not one.closed)
    return [one.cycle for one in sorted(running, key=lambda one: one.year)]


def _affected_years(request: DeskRequest, *, is_opening: bool) -> str:
    formatter = request.formatter
    by_year: dict[int, list[str]] = defaultdict(list)
    for cycle in running_years(request):
        by_year[parse_subject(cycle).year].append(cycle)
    names = [formatter.t("các năm mở sau này", "the years that are opened later")]
    if is_opening:
        names = [formatter.t("năm được mở lần này", "the year that you open now")]
    for year, running in by_year.items():
        if len(running) > _MAX_CLUSTERS_NAMED:
            names.append(f"{year} ({len(running)} {formatter.t('cụm', 'clusters')})")
        else:
            names += map(formatter.cycle_name, running)
    lead = formatter.t(
        "Nếu áp dụng, quy tắc mới dùng cho nội dung nộp từ nay của",
        "Once active, the new rules judge whatever is submitted for",
    )
    return f"{lead}: {'; '.join(names)}."
