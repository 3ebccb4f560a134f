"""
File imports for a cluster's year: the scoring table and the pledge's targets.

The resulting events are signed by the cluster's chair, or by someone who may act on its behalf.
"""

from __future__ import annotations

import json
import re
from contextlib import suppress
from decimal import Decimal
from itertools import count
from typing import TYPE_CHECKING, Any, Final

from services.pledges import queries as pledges
from services.portal.core.tables import criteria
from services.portal.core.tables.cells import format_number
from services.portal.features.importing import targets
from services.portal.features.importing.import_kinds import (
    ImportContext,
    ImportedEvent,
    ImportKind,
    ImportSetting,
    Preview,
    legal_basis_setting,
)
from services.portal.features.rulebook.default_rules import default_rulebook
from thidua.contracts import Role, taken_by
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.recording import RecordingGranted
from thidua.deciding.registry import acting_chair, cycle_date_range, regulation_in_force, roles_held
from thidua.excel.cells import CellFaultError, day_of
from thidua.excel.wording import comparable
from thidua.text import display_date
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence
    from datetime import date

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.tables.tables import Table
    from thidua.contracts import EventData

STEPS: Final = tuple(map(Decimal, ("1", "0.5", "0.25", "0.1", "0.05", "0.01")))
"""The steps of points that are offered. The last one restricts nothing."""
_CITED_DATE: Final = re.compile(r"\b\d{1,2}/\d{1,2}/\d{4}\b")
_COMPUTED_SCORING: Final = ("ladder", "bands", "evidence", "target", "exempt")
"""The fields of a criterion that no office table holds, and that an unchanged criterion therefore keeps."""


def available_imports(request: DeskRequest, cycle: str) -> list[ImportKind]:
    """Return the file imports to offer on a home screen: those that the user may perform and whose data the year still lacks."""
    ledger = request.ledger
    if reason_import_is_blocked(ImportContext(request, cycle)) is not None:
        return []
    has_pledge = pledges.has_pledge(ledger.folds[pledges.JUDGE.service], cycle)
    return [SCORING] * (ledger.shared_cycle_state(cycle).rulebook is None) + [TARGETS] * (
        not has_pledge
    )


def reason_import_is_blocked(context: ImportContext) -> Word | None:
    """Return the reason why the signer cannot import into the cycle, or ``None``."""
    request, frame = context.request, context.request.ledger.shared_cycle_state(context.subject)
    if not frame.opened or frame.closed:
        return Word("Năm thi đua này chưa mở hoặc đã kết thúc.", "This year is not open.")
    chair = _chair_code(context)
    if _is_officer(context):
        return None
    if chair is None:
        return Word(
            "Cụm chưa có Cụm trưởng. Cơ quan chủ trì cần cử Cụm trưởng trước.",
            "The cluster has no chair yet. The authority must name one first.",
        )
    if request.code == frame.authority or chair in frame.recording.units_granted_to(request.code):
        return None
    return Word(
        "Việc này do Cụm trưởng, Cụm phó hoặc người được giao nhập thay Cụm trưởng thực hiện.",
        "Only the chair, a deputy or the chair's recorder can do this.",
    )


def _active_rules_version(context: ImportContext) -> int:
    return context.request.ledger.folds["units"].version()


def _chair_code(context: ImportContext) -> str | None:
    ledger, frame = (
        context.request.ledger,
        context.request.ledger.shared_cycle_state(context.subject),
    )
    before = ledger.shared_cycle_state(frame.before)
    return acting_chair(
        context.registry, frame, before, context.today, _active_rules_version(context)
    )


def _is_officer(context: ImportContext) -> bool:
    request, frame = context.request, context.request.ledger.shared_cycle_state(context.subject)
    before, version = (
        request.ledger.shared_cycle_state(frame.before),
        _active_rules_version(context),
    )
    roles = roles_held(request.source, context.registry, frame, before, context.today, version)
    return bool(roles & {Role.CHAIR, Role.DEPUTY})


def _date_setting(context: ImportContext, label: Word) -> ImportSetting:
    """
    Return the input that asks for the imported document's date.

    The default is today. For a year that is over, it is the year's first day, or the date of the legal basis
    if that is later.
    """
    first, last = cycle_date_range(
        context.registry, context.request.ledger.shared_cycle_state(context.subject)
    )
    for cited in _CITED_DATE.findall(_regulation_legal_basis(context)):
        with suppress(CellFaultError):
            first = max(first, min(day_of(cited), last))
    return ImportSetting(
        "day", label, display_date(first if last < context.today else context.today), "day"
    )


def _events_on_behalf_of_chair(
    context: ImportContext, data: EventData, document: str, day: date
) -> Iterator[ImportedEvent]:
    """
    Yield the events that submit *data* in the name of the cluster's chair.

    A chair or deputy submits the event directly. Anyone else submits it on the chair's behalf, preceded if
    necessary by an event that gives permission to do so.
    """
    code, chair = context.request.code, _chair_code(context)
    if chair is None or _is_officer(context):
        yield ImportedEvent(data)
        return
    if chair not in context.request.ledger.shared_cycle_state(
        context.subject
    ).recording.units_granted_to(code):
        yield ImportedEvent(RecordingGranted(recorder=code, units=(chair,)))
    attributes = {"onbehalfof": chair, "document": document, "stated": day.isoformat()}
    yield ImportedEvent(data, attributes=attributes)


def _on_behalf_notes(context: ImportContext) -> list[Word]:
    chair = _chair_code(context)
    if chair is None or _is_officer(context):
        return []
    name = context.request.formatter.name(chair)
    return [
        Word(
            f"Sổ sẽ ghi rõ đây là nội dung nhập thay cho Cụm trưởng ({name}).",
            f"The log will show that this was recorded on behalf of the chair ({name}).",
        )
    ]


def _regulation_legal_basis(context: ImportContext) -> str:
    regulation = regulation_in_force(
        context.registry, context.request.ledger.shared_cycle_state(context.subject)
    )
    return "" if regulation is None else regulation.basis


def _preview_scoring_table(
    context: ImportContext, tables: Sequence[Table], _cluster: str
) -> Preview:
    ledger, formatter = context.request.ledger, context.request.formatter
    frame, reading = ledger.shared_cycle_state(context.subject), criteria.read_criteria(tables)
    earlier = frame.rulebook or ledger.shared_cycle_state(frame.before).rulebook
    steps = (earlier.scoring.step, STEPS[-1]) if earlier else STEPS[-1:]
    step = next(step for step in steps if not any(item.maximum % step for item in reading.criteria))

    def build_events(values: Mapping[str, Any]) -> Iterator[ImportedEvent]:
        rulebook = _build_next_rulebook(context, earlier, reading, values)
        if (
            frame.rulebook is None
            or frame.rulebook.scoring.model_dump() != rulebook.scoring.model_dump()
        ):
            accepted = taken_by(rulebook, ledger.folds["units"].version())
            yield from _events_on_behalf_of_chair(context, accepted, values["basis"], values["day"])

    rows: list[tuple[str, ...]] = []
    for item in reading.criteria:
        rows += [(item.section,)] if item.section else []
        rows.append(
            (item.code, item.name_vi, formatter.points(str(item.maximum)), item.guidance or "")
        )
    scored = sum(
        not any(
            other.code.startswith(f"{item.code}.")
            for other in reading.criteria[index + 1 : index + 2]
        )
        for index, item in enumerate(reading.criteria)
    )
    figures: list[tuple[Word, object]] = [
        (Word("Tiêu chí được chấm", "Scored criteria"), scored),
        (Word("Tổng điểm", "Total"), formatter.points(str(reading.total))),
    ]
    if reading.bonus_cap is not None:
        figures.append(
            (Word("Điểm thưởng tối đa", "Bonus at most"), formatter.points(str(reading.bonus_cap)))
        )
    other_rules = (
        Word(
            "Quy định về biểu quyết, xử lý bằng điểm và điều kiện xét giữ như quy chế gần nhất.",
            "The rules on voting, ties and eligibility stay as in the latest rulebook.",
        )
        if earlier
        else Word(
            "Quy định về biểu quyết, xử lý bằng điểm và điều kiện xét lấy theo mẫu. Bước sau cho xem trước khi ký; Cụm trưởng sửa được về sau.",
            "The rules on voting, ties and eligibility come from the template. The next step shows them, and the chair can change them later.",
        )
    )
    return Preview(
        figures,
        [Word("Số", "No."), criteria.NAME.label, criteria.MAXIMUM.label, criteria.GUIDANCE.label],
        rows,
        reading.problems,
        [
            legal_basis_setting(
                earlier.basis if earlier else _regulation_legal_basis(context),
                Word(
                    "Số, ngày của văn bản có bảng điểm này.",
                    "Number and date of the document with this table.",
                ),
            ),
            _date_setting(context, Word("Ngày thông qua", "Adopted on")),
            ImportSetting(
                "step",
                Word("Chấm lẻ đến", "Smallest step of points"),
                format_number(step),
                "step",
            ),
        ],
        build_events,
        [*_on_behalf_notes(context), other_rules],
        _explain_separate_parts(reading),
    )


def _explain_separate_parts(reading: criteria.ParsedCriteria) -> Word | None:
    if not reading.separate_parts:
        return None
    parts = ", ".join(f"“{name}”" for name in reading.separate_parts)
    vi = f"Phần {parts} không thành tiêu chí tự chấm và không tính vào tổng điểm ở trên. Các điểm này được ghi riêng cho từng đơn vị ở bước chốt điểm."
    en = f"{parts} does not become a criterion and is not in the total above. These points are entered for each unit when scoring is closed."
    if reading.bonus_cap:
        figures = (reading.total, reading.bonus_cap, reading.total + reading.bonus_cap)
        addition = "{} + {} = {}".format(*map(format_number, figures))
        vi += f" Kể cả điểm thưởng, mỗi đơn vị được tối đa {addition} điểm."
        en += f" With the bonus, a unit can reach {addition.replace(',', '.')} points."
    return Word(vi, en)


def _build_next_rulebook(
    context: ImportContext,
    earlier: u.RulebookAdoptedV4 | None,
    reading: criteria.ParsedCriteria,
    values: Mapping[str, Any],
) -> u.RulebookAdoptedV4:
    """Return a new version of the rulebook with the imported scoring table; other rules come from the latest version or a template."""
    ledger = context.request.ledger
    current = ledger.shared_cycle_state(context.subject).rulebook
    rules = (
        earlier.model_dump(mode="json", exclude_none=True)
        if earlier
        else default_rulebook(ledger, context.subject)
    )
    old = {
        (comparable(item["name_vi"]), item.get("maximum")): item
        for item in rules["scoring"].get("criteria", ())
    }
    lines = [
        item.model_dump(mode="json", exclude_unset=True, exclude_none=True)
        for item in reading.criteria
    ]
    for line in lines:
        unchanged = old.get((comparable(line["name_vi"]), line["maximum"]), {})
        line |= {name: unchanged[name] for name in _COMPUTED_SCORING if unchanged.get(name)}
    scoring = {
        **rules["scoring"],
        "total": str(reading.total),
        "step": str(values["step"]),
        "criteria": lines,
        # The reader accepts only headings that equal the sum of their rows.
        "capped": [],
    }
    if reading.bonus_cap is not None:
        scoring["bonus_cap"] = str(reading.bonus_cap)
    named = {
        "group": {line["group"] for line in lines},
        "criterion": {line["code"] for line in lines},
    }
    data = {
        **rules,
        "version": current.version + 1 if current else 1,
        "adopted_on": values["day"].isoformat(),
        "basis": values["basis"],
        "scoring": scoring,
        # A tie-break rule cannot name a part that the new table lacks.
        "ties": [
            rule
            for rule in rules["ties"]
            if "group" not in rule or rule["group"] in named[rule["by"]]
        ],
    }
    return u.RulebookAdoptedV4.model_validate_json(json.dumps(data))


def _preview_targets(context: ImportContext, tables: Sequence[Table], _cluster: str) -> Preview:
    ledger, formatter = context.request.ledger, context.request.formatter
    frame, state = ledger.shared_cycle_state(context.subject), ledger.folds[pledges.JUDGE.service]
    current = pledges.latest_draft(state, context.subject)
    earlier = current or pledges.latest_draft(state, frame.before)
    reading = targets.read_targets(tables)
    imported = _reuse_existing_codes(
        reading.targets, earlier, ledger.members(context.subject, context.today)
    )

    def build_events(values: Mapping[str, Any]) -> Iterator[ImportedEvent]:
        content = {"theme": values["theme"], "text": values["text"], "targets": imported}
        if current is None or any(
            getattr(current, name) != value for name, value in content.items()
        ):
            draft = p.PledgeDraftedV3(
                version=pledges.next_version(state, context.subject),
                until=current.until if current else None,
                **content,
            )
            yield from _events_on_behalf_of_chair(
                context, draft, values.get("basis", ""), values.get("day", context.today)
            )

    theme = earlier.theme if earlier else f"Giao ước thi đua năm {frame.year}"
    text = (
        earlier.text
        if earlier
        else "Các đơn vị thành viên cam kết thi đua thực hiện các chỉ tiêu sau."
    )
    settings = [
        ImportSetting("theme", Word("Chủ đề", "Theme"), theme),
        ImportSetting("text", Word("Nội dung giao ước", "Text of the pledge"), text, "text"),
    ]
    notes = _on_behalf_notes(context)
    if notes:
        document = Word("Số, ngày của bản giao ước.", "Number and date of the pledge.")
        settings += [
            legal_basis_setting(_regulation_legal_basis(context), document),
            _date_setting(context, Word("Ngày của văn bản", "Date of the document")),
        ]
    if current is not None:
        notes.append(
            Word(
                "Bản này thay bản giao ước hiện có. Đơn vị đã ký sẽ phải ký lại.",
                "This replaces the present pledge. Units that have signed must sign again.",
            )
        )
    return Preview(
        [(Word("Chỉ tiêu", "Targets"), len(imported))],
        [targets.NAME.label, targets.VALUE.label],
        [
            (
                item.name_vi,
                formatter.format_pledge_target(item.sense, str(item.value), item.measure),
            )
            for item in imported
        ],
        reading.problems,
        settings,
        build_events,
        notes,
    )


def _reuse_existing_codes(
    imported: Sequence[p.TargetV2], earlier: p.PledgeDraftedV3 | None, members: Sequence[str]
) -> tuple[p.TargetV2, ...]:
    """
    Return the imported pledge targets with their codes assigned.

    A target with the same name as one in the earlier pledge keeps that target's code and scope, so that years
    can be compared.
    """
    old = {comparable(target.name_vi): target for target in (earlier.targets if earlier else ())}
    used = {target.target for target in old.values()}
    free = (code for number in count(1) if (code := f"chi-tieu-{number}") not in used)
    result = []
    for target in imported:
        same = old.pop(comparable(target.name_vi), None)
        update = (
            {"target": next(free)}
            if same is None
            else {
                "target": same.target,
                "years": same.years,
                "of": tuple(unit for unit in same.of if unit in members),
            }
        )
        result.append(target.model_copy(update=update))
    return tuple(result)


SCORING: Final = ImportKind(
    "bang-diem",
    Word("Nhập bảng tiêu chí chấm điểm", "Import the scoring table"),
    Word(
        "Cần tên tiêu chí và điểm tối đa. Giữ nguyên cách đánh số, dòng đề mục, dòng tổng và cột hướng dẫn chấm.",
        "It needs the criteria and their maximum points. Leave the numbering, headings, totals and guidance as they are.",
    ),
    "STT\tNội dung\tĐiểm chuẩn\nI\tThực hiện nhiệm vụ\t60\n1\tHoàn thành kế hoạch\t40\n2\tBáo cáo đúng hạn\t20",
    criteria.FIELDS,
    _preview_scoring_table,
    is_of_cycle=True,
)
TARGETS: Final = ImportKind(
    "chi-tieu",
    Word("Nhập chỉ tiêu giao ước", "Import the pledge's targets"),
    Word(
        "Mỗi chỉ tiêu một dòng, có mức phấn đấu và đơn vị tính.",
        "One row per target, with its value and unit of measure.",
    ),
    "Chỉ tiêu\tĐơn vị tính\tMức phấn đấu\nHồ sơ giải quyết đúng hạn\t%\t98\nSố vụ vi phạm\tvụ\tkhông quá 2",
    targets.FIELDS,
    _preview_targets,
    is_of_cycle=True,
)
