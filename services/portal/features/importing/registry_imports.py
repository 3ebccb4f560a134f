"""The imports into an authority's registry, which are signed as batches: units and clusters, and past awards."""

import re
from collections import Counter
from collections.abc import Callable, Container, Iterator, Mapping
from datetime import date
from hashlib import sha256
from typing import Any, Final, NamedTuple, cast

from services.portal.core.field_names import event_field
from services.portal.core.workspace.editor import SUGGESTION_PREFIX
from services.portal.features.importing import awards, units
from services.portal.features.importing.preview import (
    DraftChange,
    ImportedEvent,
    ImportKind,
    ImportSetting,
    Preview,
)
from services.portal.importing.answers import table_key
from services.portal.importing.captions import periods_in
from services.portal.importing.cells import Problem
from services.portal.importing.titles import years_in
from services.portal.importing.values import parse_references
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.registry.imported_awards import list_imported_awards
from services.reporting.read_models.registry.year_kinds import is_among_schools
from thidua.clock import local_day
from thidua.contracts import EventData, taken_by, wire_names
from thidua.contracts import units as u
from thidua.deciding.namesakes import distinct_name
from thidua.excel.layout import normalise_words
from thidua.text import display_date
from thidua.words.codes import Word
from thidua.words.years import CALENDAR, YEAR_KINDS
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.importing.account import Account, RecordField
lazy from thidua.contracts.topics.registry import YearNumbering
lazy from thidua.deciding.registry import Registry

CLUSTER_SETTING: Final = "cum"
"""The only setting that changes how the rows are read."""
_UNIT_KINDS: Final = {
    "vhttdl": "culture-sports-tourism",
    "vhtt": "culture-sports",
    "du lich": "tourism",
}
_MAX_REFERENCE: Final = 38


class ImportContext(NamedTuple):
    """The context of a file import: the authority's request, the log that supplies default values, and the cluster that the user named."""

    request: DeskRequest
    live: LiveLedger
    cluster: str = ""

    @property
    def registry(self) -> Registry:
        """The registry of units and rules of the authority that the import concerns."""
        return self.request.ledger.registry(self.request.code)

    @property
    def today(self) -> date:
        """The current day in Vietnam."""
        return local_day(self.request.now)

    def latest_legal_basis(self, *kinds: type[EventData]) -> str:
        """Return the legal basis of the registry's latest event of one of *kinds*, or an empty string."""
        read, subject = self.request.read, self.registry.authority
        positions = (
            row["position"]
            for name in wire_names(*kinds)
            for row in read.newest_rows(
                timeline, "position", most=1, subject=subject, type=name, outcome="recorded"
            )
        )
        event = self.live.recorded_event(max(positions, default=0))
        return "" if event is None else str(event_field(event.data, "basis") or "")

    def first_names(self) -> dict[str, str]:
        """Return the units' codes by every name under which they were registered, including those that were corrected since."""
        positions = (
            position
            for name in wire_names(u.UnitRegisteredV2, u.UnitRenamedV2)
            for (position,) in self.request.read.values(
                timeline, "position", subject=self.request.code, type=name, outcome="recorded"
            )
        )
        events: list[Any] = [
            event.data for event in map(self.live.recorded_event, positions) if event
        ]
        return {units.name_key(data.name_vi): data.unit for data in events}


def legal_basis_setting(default: str, example: Word) -> ImportSetting:
    """Return the input that asks for the legal basis of an import."""
    return ImportSetting("basis", Word("Căn cứ", "Legal basis"), default, help=example)


def _likely_basis(context: ImportContext, account: Account, *kinds: type[EventData]) -> str:
    """Return the decisions that the tables come with. The log's last basis is offered only if they cite no document."""
    tables = account.tables.values()
    if cited := dict.fromkeys(table.decision for table in tables if table.decision):
        return "; ".join(cited)
    if any(parse_references(cell.text).value for table in tables for cell in table.titles):
        return ""
    return context.latest_legal_basis(*kinds)


def _preview_units(context: ImportContext, account: Account) -> Preview:
    ledger, registry, t = context.request.ledger, context.registry, context.request.formatter.t
    authorities = ledger.authorities()
    taken = {*authorities, *(code for name in authorities for code in ledger.registry(name).units)}
    reading = units.read_units(account, registry, taken, context.cluster, context.first_names)
    current = {(m.cluster, m.unit): m for m in registry.memberships if m.last_day is None}
    joining = [
        unit for unit in reading.units if unit.cluster and (unit.cluster, unit.code) not in current
    ]
    clusters_of = {unit: registry.clusters[cluster] for cluster, unit in current}
    for unit in (unit for unit in joining if unit.code in clusters_of):
        account.note(
            f"“{unit.name}” vẫn là thành viên của “{clusters_of[unit.code]}”, nên sẽ thuộc cả hai.",
            f"“{unit.name}” remains a member of “{clusters_of[unit.code]}”, and will belong to both.",
        )
    new_clusters = {
        code: name for code, name in reading.clusters.items() if code not in registry.clusters
    }

    if any(unit.is_new for unit in reading.units):
        account.note(
            "Nếu tệp không ghi mã hoặc tên viết tắt, sổ đặt theo tên đơn vị; xem ở “Nội dung sẽ nhập”.",
            "Where the file has no code or short name, it is made from the name; see “What will be imported”.",
        )

    def build_events(values: Mapping[str, Any]) -> Iterator[ImportedEvent]:
        since, basis = values["valid_from"], values["basis"]
        for code, name in new_clusters.items():
            formed = u.ClusterFormed(cluster=code, name_vi=name, valid_from=since, basis=basis)
            yield ImportedEvent(formed)
        for unit in (unit for unit in reading.units if unit.is_new):
            yield ImportedEvent(_build_unit_registration(unit, since, basis), unit.cell)
        for unit in joining:
            known = registry.units.get(unit.code)
            day = max(since, known.valid_from) if known else since
            started = u.MembershipStarted(
                cluster=unit.cluster, unit=unit.code, valid_from=day, basis=basis
            )
            yield ImportedEvent(started, unit.cell)

    sizes = Counter(unit.cluster for unit in reading.units)
    rows: list[tuple[str | RecordField, ...]] = []
    for index, unit in enumerate(reading.units):
        if index == 0 or reading.units[index - 1].cluster != unit.cluster:
            name = reading.clusters.get(unit.cluster) or t("Chưa thuộc cụm nào", "In no cluster")
            rows.append((f"{name} ({sizes[unit.cluster]})",))
        state = t("mới", "new") if unit.code not in registry.units else t("đã có", "registered")
        rows.append((*unit.fields, state))
    settings = [
        legal_basis_setting(
            _likely_basis(
                context, account, u.UnitRegisteredV2, u.ClusterFormed, u.MembershipStarted
            ),
            Word(
                "Số, ngày của quyết định chia cụm.",
                "Number and date of the decision on the clusters.",
            ),
        ),
        ImportSetting(
            "valid_from",
            Word("Áp dụng từ ngày", "In force from"),
            display_date(_start_date(context, reading)),
            "day",
            Word(
                "Đơn vị chỉ được xét từ ngày này. Muốn nhập kết quả các năm trước thì lấy ngày đầu của năm sớm nhất. Đơn vị đã có trong sổ giữ ngày cũ.",
                "Units take part from this day. To enter earlier years, use the first day of the earliest. Registered units keep their dates.",
            ),
        ),
    ]
    if context.cluster or "" in sizes:
        hint = Word(
            "Dùng cho các đơn vị mà tệp không ghi cụm.",
            "For the units to which the file gives no cluster.",
        )
        settings.insert(
            0,
            ImportSetting(
                CLUSTER_SETTING, Word("Tên cụm", "Cluster"), "", help=hint, required=False
            ),
        )
    return Preview(
        [
            (Word("Đơn vị mới", "New units"), sum(unit.is_new for unit in reading.units)),
            (Word("Cụm mới", "New clusters"), len(new_clusters)),
            (Word("Đơn vị vào cụm", "New memberships"), len(joining)),
        ],
        [
            units.NAME.label,
            units.SHORT.label,
            units.CODE.label,
            units.CLUSTER.label,
            Word("Vai trò", "Office"),
            Word("Trong sổ", "In the log"),
        ],
        rows,
        _officer_drafts(context, account, reading),
        settings,
        build_events,
    )


def _officer_drafts(
    context: ImportContext, account: Account, reading: units.ParsedUnits
) -> dict[str, list[DraftChange]]:
    """Return the chairs and deputies for the drafts of the list's year, where that year is not open yet."""
    titles = [cell.text for table in account.tables.values() for cell in table.titles]
    # A list without a year of its own applies from the year of its date.
    dated = (int(year) for text in titles for year in re.findall(r"(?:năm |/)(20\d\d)\b", text))
    stated = next(filter(None, map(years_in, titles)), None)
    year = stated[0] if stated else max(dated, default=_current_year(context, reading))
    kind = next((one.kind.by_start for text in titles for one in periods_in(text)), CALENDAR)
    if any(unit.office for unit in reading.units):
        problem = Problem("Cụm trưởng, Cụm phó của năm", "The chair and the deputy are those of")
        key = table_key(reading.units[0].cell.grid, "nam")
        typed = account.state(problem, key, kind.span(year), years_in)
        for period in periods_in(typed)[:1]:
            kind, year = period.kind.by_start, period.kind.start(period.first)
    drafts: dict[str, list[DraftChange]] = {}
    seats: set[tuple[str, str]] = set()
    for unit in reading.units:
        cycle = f"{context.request.code}/{unit.cluster}/{year}"
        is_open = context.request.ledger.frame(cycle).opened
        if (
            unit.office
            and unit.cluster
            and not is_open
            and (cycle, unit.office) not in seats
            and abs(year - context.today.year) <= 1
        ):
            seats.add((cycle, unit.office))
            drafts.setdefault(cycle, []).append(
                (f"{SUGGESTION_PREFIX}lanh-dao/{int(unit.office == 'deputy')}", unit.code)
            )
    if drafts:
        account.note(
            f"Cụm trưởng, Cụm phó sẽ được điền sẵn khi bạn mở năm {kind.name(year)} trên máy này, trừ khi hội nghị năm trước còn phải bầu.",
            f"The chair and the deputy will be filled in when you open {kind.span(year)} on this computer, unless last year's conference has yet to elect them.",
        )
    return drafts


def _current_year(context: ImportContext, reading: units.ParsedUnits) -> int:
    """Return the year that is under way in the list's first cluster. A school year may have begun last autumn."""
    today = context.today
    cluster = next((unit.cluster for unit in reading.units if unit.cluster), "")
    first_month = context.registry.organised(cluster, today.year).first_month
    return today.year if today.month >= first_month else today.year - 1


def _start_date(context: ImportContext, reading: units.ParsedUnits) -> date:
    """
    Return the default start date for imported units: 1 January of this year.

    For an authority's first import it is 1 January of last year, so that last year's results can be entered
    too.
    """
    registry, today = context.registry, context.today
    listed = {unit.code for unit in reading.units}
    is_first_list = listed >= registry.units.keys() and not registry.regulations
    return date(today.year - is_first_list, 1, 1)


def _build_unit_registration(unit: units.ListedUnit, since: date, basis: str) -> u.UnitRegisteredV2:
    words = normalise_words(units.short_name(unit.name))
    kind = next(
        (kind for name, kind in _UNIT_KINDS.items() if words.startswith(f"so {name} ")), "other"
    )
    return u.UnitRegisteredV2.model_validate(
        {
            "unit": unit.code,
            "name_vi": unit.name,
            "short_vi": unit.short,
            "kind": kind,
            "province": unit.code,
            "valid_from": since,
            "basis": basis,
            "kind_vi": unit.kind or None,
        }
    )


def _preview_awards(context: ImportContext, account: Account) -> Preview:
    registry, t = context.registry, context.request.formatter.t
    listed: dict[tuple[str, int, str], awards.ListedAward] = {}
    names: dict[tuple[str, int, str], str] = {}
    for award in awards.read_awards(account, registry):
        name = award.title
        key = _award_key(award, name)
        if key in listed and listed[key].decision != award.decision:
            # The same commendation can be given twice in a year, by different decisions.
            key = _award_key(award, name := f"{award.title} {award.decision}")
        listed.setdefault(key, award)
        names.setdefault(key, name)
    new = {
        key: award
        for key, award in listed.items()
        if key not in registry.imported_awards
        and not _is_recorded_otherwise(context, award, names[key], listed)
    }

    version = context.request.ledger.units.version()
    has_kinds = version >= u.AwardImportedV2.SINCE
    kinds = {key: _year_kind(context, account, award) for key, award in new.items() if has_kinds}

    def build_events(values: Mapping[str, Any]) -> Iterator[ImportedEvent]:
        for (unit, year, reference), award in new.items():
            imported = u.AwardImportedV2(
                unit=unit,
                year=year,
                year_kind=kinds.get((unit, year, reference)),
                reference=reference,
                title_vi=award.title,
                decision=award.decision or None,
                decided_on=award.decided_on,
                authority_vi=award.issuer or None,
                basis=values["basis"],
            )
            yield ImportedEvent(taken_by(imported, version), award.cell)

    rows: list[tuple[str | RecordField, ...]] = [
        (
            distinct_name(
                registry, award.unit, registry.units[award.unit].names[-1].valid_from
            ).short_vi,
            *award.fields,
            t("mới", "new") if key in new else t("đã có", "recorded"),
        )
        for key, award in listed.items()
    ]
    source = Word(
        "Sổ sách, hồ sơ mà danh sách này lấy từ đó.", "The records from which this list comes."
    )
    return Preview(
        [
            (Word("Khen thưởng mới", "New awards"), len(new)),
            (Word("Đơn vị", "Units"), len({award.unit for award in new.values()})),
        ],
        [
            units.NAME.label,
            awards.YEAR.label,
            awards.TITLE.label,
            awards.DECISION.label,
            awards.DATE.label,
            awards.ISSUER.label,
            Word("Trong sổ", "In the log"),
        ],
        rows,
        {},
        [legal_basis_setting(_likely_basis(context, account, u.AwardImportedV2), source)],
        build_events,
    )


def _year_kind(
    context: ImportContext, account: Account, award: awards.ListedAward
) -> YearNumbering | None:
    """Return what an award's year stands for, if the file or the user says so. A school's single number is asked about once."""
    if award.is_of_school_year:
        return "school"
    if not is_among_schools(context.request.read, award.unit, award.year):
        return None
    problem = award.cell.problem(
        f"Đơn vị này thi đua theo năm học, mà tệp chỉ ghi “{award.year}”. Đó là năm nào? Các năm khác trong tệp được hiểu cùng cách.",
        f"This unit counts in school years, but the file says only “{award.year}”. Which year is that? The file's other years are read alike.",
    )
    options = {
        code: Word(f"Năm {kind.name(award.year)}", kind.span(award.year))
        for code, kind in YEAR_KINDS.items()
    }
    return cast(
        "YearNumbering | None", account.ask(problem, options, "hoi/loai-nam", "school") or None
    )


def _award_key(award: awards.ListedAward, name: str) -> tuple[str, int, str]:
    """Return an award's unit, year and reference. The reference marks a school year, which 0.4.0 filed a year earlier."""
    return award.unit, award.year, _normalised_title_id(name + " năm học" * award.is_of_school_year)


def _is_recorded_otherwise(
    context: ImportContext,
    award: awards.ListedAward,
    name: str,
    listed: Container[tuple[str, int, str]],
) -> bool:
    """Return whether the log has an award under the other kind of year, or under the first year of its school year."""
    other = award._replace(is_of_school_year=not award.is_of_school_year)
    same_year, earlier = (
        _award_key(other, name),
        _award_key(other._replace(year=award.year - 1), name),
    )
    for key in (same_year, earlier) if award.is_of_school_year else (same_year,):
        if key in context.registry.imported_awards and key not in listed:
            decisions = {
                stored.decision or ""
                for stored in list_imported_awards(context.request.read, award.unit)
                if (stored.year, normalise_words(stored.title_vi))
                == (key[1], normalise_words(award.title))
            }
            # Without a decision, an unmarked award of the same year may be that of the next school year.
            is_open = key == same_year and award.is_of_school_year
            if (award.decision in decisions and (award.decision or not is_open)) or (
                not is_open and not (award.decision and any(decisions))
            ):
                return True
    return False


def _normalised_title_id(title: str) -> str:
    """Return an identifier for an award title's name that is the same however the name is spelled."""
    words = normalise_words(title).replace(" ", "-")
    if 0 < len(words) <= _MAX_REFERENCE:
        return words
    digest = sha256((words or title).encode()).hexdigest()[:8]
    return f"{words[:_MAX_REFERENCE]}-{digest}".lstrip("-")


UNITS: Final = ImportKind(
    "don-vi",
    Word("Nhập danh sách đơn vị và cụm", "Import units and clusters"),
    Word("Các đơn vị và cụm", "Units and clusters"),
    Word(
        "Chỉ cần tên các đơn vị. Tên cụm có thể ở một cột riêng, ở dòng phía trên các đơn vị hoặc là tên trang tính.",
        "The units' names are enough. A cluster's name can be in its own column, in a row above its units, or the name of a sheet.",
    ),
    "STT\tTên đơn vị\nI\tCụm thi đua số 1\n1\tSở Nội vụ\n2\tSở Tài chính",
    columns=(units.CLUSTER, units.NAME, units.SHORT, units.CODE),
)
AWARDS: Final = ImportKind(
    "khen-thuong",
    Word("Nhập khen thưởng các năm trước", "Import awards of earlier years"),
    Word("Khen thưởng đã nhận của các đơn vị", "Awards that units received"),
    Word(
        "Mỗi khen thưởng một dòng, hoặc mỗi năm một cột. Các đơn vị phải có trong sổ trước.",
        "One row per award, or one column per year. The units must be registered first.",
    ),
    "Đơn vị\tNăm\tDanh hiệu\tSố quyết định\nSở Nội vụ\t2023\tCờ thi đua\t12/QĐ-UBND",
    columns=(units.NAME, awards.YEAR, awards.TITLE, awards.DECISION, awards.DATE, awards.ISSUER),
)
REGISTRY_IMPORTS: Final[Mapping[ImportKind, Callable[[ImportContext, Account], Preview]]] = {
    UNITS: _preview_units,
    AWARDS: _preview_awards,
}
