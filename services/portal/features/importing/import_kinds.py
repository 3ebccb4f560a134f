"""The interface between the import page and each kind of importable table, and the imports of units and of past awards."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from datetime import date
from hashlib import sha256
from typing import TYPE_CHECKING, Any, Final, Literal, NamedTuple

from services.portal.features.importing import awards, units
from services.reporting.projections.log.timeline import timeline
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.contracts import wire_names
from thidua.excel._layout import normalise_words
from thidua.text import display_date
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.tables.cells import Cell, Problem
    from services.portal.core.tables.tables import ColumnSpec, Table
    from thidua.contracts import EventData
    from thidua.deciding.registry import Registry

CLUSTER_SETTING: Final = "cum"
"""The only setting that changes how the rows are read."""
_UNIT_KINDS: Final = {
    "vhttdl": "culture-sports-tourism",
    "vhtt": "culture-sports",
    "du lich": "tourism",
}
_MAX_REFERENCE: Final = 38


class ImportContext(NamedTuple):
    """The context of a file import: the request, the target registry or cycle, and the log that supplies default values."""

    request: DeskRequest
    subject: str
    live: LiveLedger | None = None

    @property
    def registry(self) -> Registry:
        """The registry of units and rules of the authority that the import concerns."""
        return self.request.ledger.registry(self.subject.partition("/")[0])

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
        event = self.live.recorded_event(max(positions, default=0)) if self.live else None
        return "" if event is None else str(getattr(event.data, "basis", None) or "")


class ImportSetting(NamedTuple):
    """A value that the user enters once for a whole file import, such as a date."""

    name: str
    label: Word
    default: str
    kind: Literal["line", "text", "day", "step"] = "line"
    help: Word = Word("", "")
    required: bool = True


class ImportedEvent(NamedTuple):
    """An event built from an imported table, with the cell at which to report the error if the event is refused."""

    data: EventData
    cell: Cell | None = None
    attributes: Mapping[str, Any] | None = None


@dataclass(frozen=True)
class Preview:
    """
    The preview of a file import: the parsed rows, the extra values to ask for, and a function that builds the events.

    A row with a single text is a section title. The function ``events`` receives the extra values by name.
    """

    figures: Sequence[tuple[Word, object]]
    headings: Sequence[Word]
    rows: Sequence[Sequence[str]]
    problems: list[Problem]
    settings: Sequence[ImportSetting]
    events: Callable[[Mapping[str, Any]], Iterator[ImportedEvent]]
    notes: Sequence[Word] = field(default=())
    explanation: Word | None = None
    """Why the figures differ from those that the user sees in the file."""


class ImportKind(NamedTuple):
    """
    One kind of table that can be imported from a file.

    ``example`` is a small tab-separated sample. The function ``preview`` parses the tables, and also receives
    the cluster name that the user typed.
    """

    slug: str
    title: Word
    hint: Word
    example: str
    fields: Sequence[ColumnSpec]
    preview: Callable[[ImportContext, Sequence[Table], str], Preview]
    is_of_cycle: bool = False


def legal_basis_setting(default: str, example: Word) -> ImportSetting:
    """Return the input that asks for the legal basis of an import."""
    return ImportSetting("basis", Word("Căn cứ", "Legal basis"), default, help=example)


def _preview_units(context: ImportContext, tables: Sequence[Table], cluster: str) -> Preview:
    ledger, registry, t = context.request.ledger, context.registry, context.request.formatter.t
    authorities = ledger.authorities()
    taken = {*authorities, *(code for name in authorities for code in ledger.registry(name).units)}
    reading = units.read_units(tables, registry, taken, cluster.strip())
    current = {(m.cluster, m.unit): m for m in registry.memberships if m.last_day is None}
    joining = [
        unit for unit in reading.units if unit.cluster and (unit.cluster, unit.code) not in current
    ]
    clusters_of = {unit: registry.clusters[cluster] for cluster, unit in current}
    reading.problems.extend(
        unit.cell.warning(
            f"“{unit.name}” vẫn là thành viên của “{clusters_of[unit.code]}”, nên sẽ thuộc cả hai.",
            f"“{unit.name}” remains a member of “{clusters_of[unit.code]}”, and will belong to both.",
        )
        for unit in joining
        if unit.code in clusters_of
    )
    new_clusters = {
        code: name for code, name in reading.clusters.items() if code not in registry.clusters
    }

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
    rows: list[tuple[str, ...]] = []
    for index, unit in enumerate(reading.units):
        if index == 0 or reading.units[index - 1].cluster != unit.cluster:
            name = reading.clusters.get(unit.cluster) or t("Chưa thuộc cụm nào", "In no cluster")
            rows.append((f"{name} ({sizes[unit.cluster]})",))
        state = t("mới", "new") if unit.code not in registry.units else t("đã có", "registered")
        rows.append((unit.name, unit.short, unit.code, state))
    settings = [
        legal_basis_setting(
            context.latest_legal_basis(u.UnitRegisteredV2, u.ClusterFormed, u.MembershipStarted),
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
                "Đơn vị chỉ được xét từ ngày này. Muốn nhập cả năm trước thì lấy ngày đầu năm trước.",
                "Units take part from this day. To enter last year too, use its first day.",
            ),
        ),
    ]
    if cluster or "" in sizes:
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
        [units.NAME.label, units.SHORT.label, units.CODE.label, Word("Trong sổ", "In the log")],
        rows,
        reading.problems,
        settings,
        build_events,
    )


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


def _preview_awards(context: ImportContext, tables: Sequence[Table], _cluster: str) -> Preview:
    registry, t = context.registry, context.request.formatter.t
    reading = awards.read_awards(tables, registry)
    listed: dict[tuple[str, int, str], awards.ListedAward] = {}
    for award in reading.awards:
        key = award.unit, award.year, _normalised_title_id(award.title)
        if key in listed and listed[key].decision != award.decision:
            # The same commendation can be given twice in a year, by different decisions.
            key = award.unit, award.year, _normalised_title_id(f"{award.title} {award.decision}")
        listed.setdefault(key, award)
    new = {key: award for key, award in listed.items() if key not in registry.imported_awards}

    def build_events(values: Mapping[str, Any]) -> Iterator[ImportedEvent]:
        for (unit, year, reference), award in new.items():
            imported = u.AwardImported(
                unit=unit,
                year=year,
                reference=reference,
                title_vi=award.title,
                decision=award.decision or None,
                decided_on=award.decided_on,
                authority_vi=award.issuer or None,
                basis=values["basis"],
            )
            yield ImportedEvent(imported, award.cell)

    rows = [
        (
            registry.units[award.unit].names[-1].short_vi,
            str(award.year),
            award.title,
            f"{award.decision} {display_date(award.decided_on) if award.decided_on else ''}",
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
            Word("Trong sổ", "In the log"),
        ],
        rows,
        reading.problems,
        [legal_basis_setting(context.latest_legal_basis(u.AwardImported), source)],
        build_events,
    )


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
    Word(
        "Chỉ cần tên các đơn vị. Tên cụm có thể ở một cột riêng, ở dòng phía trên các đơn vị hoặc là tên trang tính.",
        "The units' names are enough. A cluster's name can be in its own column, in a row above its units, or the name of a sheet.",
    ),
    "STT\tTên đơn vị\nI\tCụm thi đua số 1\n1\tSở Nội vụ\n2\tSở Tài chính",
    units.FIELDS,
    _preview_units,
)
AWARDS: Final = ImportKind(
    "khen-thuong",
    Word("Nhập khen thưởng các năm trước", "Import awards of earlier years"),
    Word(
        "Mỗi khen thưởng một dòng, hoặc mỗi năm một cột. Các đơn vị phải có trong sổ trước.",
        "One row per award, or one column per year. The units must be registered first.",
    ),
    "Đơn vị\tNăm\tDanh hiệu\tSố quyết định\nSở Nội vụ\t2023\tCờ thi đua\t12/QĐ-UBND",
    awards.FIELDS,
    _preview_awards,
)
