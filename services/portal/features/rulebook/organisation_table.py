"""The table of how a cluster is organised: its template, its officers' titles and what it votes on."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from typing import Any, Final, get_args

from services.portal.core.field_names import dumped_field
from services.portal.core.workspace.cells import Cell, Kind, Table, fields
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.features.rulebook.default_rules import default_regulation, likely_template
from services.portal.features.rulebook.title_cells import is_title_removed
from services.reporting.read_models.registry.organisations import organisations
from thidua.contracts import units as u
from thidua.contracts.base import next_year
from thidua.contracts.organisation import UNSAID, Leadership
from thidua.contracts.rulebook import TitleV2
from thidua.deciding.steps import ABOUT_THE_YEAR
from thidua.text import display_date
from thidua.words.codes import Word
from thidua.words.years import CALENDAR, SCHOOL, SCHOOL_FIRST_MONTH, YEAR_KINDS, YearKind
from thidua_server.law import in_force as law
lazy from services.portal.features.rulebook.basis import Basis
lazy from thidua.words.terms import Terms

_TEMPLATE: Final = "quy-che/mau"
_TERMS: Final = frozenset({"kind_vi", "chair_vi", "deputy_vi"})
_YEAR_SETTINGS: Final[dict[str, dict[str, Any]]] = {
    "calendar": {"first_month": 1, "year_vi": None},
    "school": {"first_month": SCHOOL_FIRST_MONTH, "year_vi": SCHOOL.word},
}


class OrganisationCells:
    """The cells of the organisation in force. In a cluster's first year, a template suggests their values."""

    def __init__(self, year: YearEditor, basis: Basis) -> None:
        t, frame, lock = year.t, year.frame, year.lock_reason(AUTHORITY)
        self._item = {"cluster": frame.cluster, "year": frame.year}
        self._document = basis.document
        self._is_recorded = (frame.cluster, frame.year) in year.registry.organisations
        self._in_force = _in_force(year)
        is_organised = any(cluster == frame.cluster for cluster, _ in year.registry.organisations)
        has_begun = frame.opened or year.ledger.frame(frame.before).opened
        # An interrupted batch may have recorded the organisation, and still needs its template for the regulation.
        is_offered = basis.is_starting and not has_begun
        is_offered &= not is_organised or _TEMPLATE in year.draft
        self.template = _template_cell(year, is_offered=is_offered)
        self._is_new = is_offered and not is_organised and year.require(self.template)
        start = _suggested_organisation(year, self.template.value) if self._is_new else {}
        is_earlier = is_organised and year.registry.organised(frame.cluster, frame.year) is UNSAID
        if is_earlier and basis.is_starting and not has_begun:
            # A year that is entered after a later one is of the same kind.
            self._is_new = True
            following = year.registry.organised(frame.cluster, _next_known_year(year))
            start = following.model_dump(include={*_YEAR_SETTINGS["school"]})
        self._start = self._in_force | start
        self.year_kind = self._year_kind_cell(year)
        self._number, self._first_reported = frame.year, _first_reported(year)
        ways = {way: year.formatter.label("leadership", way) for way in get_args(Leadership)}
        labels: dict[str, tuple[Kind, str]] = {
            "kind_vi": ("line", t("Tên gọi nhóm thi đua", "What the cluster is called")),
            "head_vi": (
                "line",
                t("Chức danh thủ trưởng các đơn vị", "What a member's head is called"),
            ),
            "chair_vi": ("line", t("Tên gọi đơn vị đứng đầu", "What the chair is called")),
            "deputy_vi": ("line", t("Tên gọi cấp phó", "What a deputy is called")),
            "deputies": ("whole", t("Số cấp phó", "Number of deputies")),
            "leadership": (
                "choice",
                t("Cách chọn lãnh đạo năm sau", "How next year's officers are chosen"),
            ),
        }
        self._settings = {
            name: self._cell(
                year,
                f"to-chuc/{name}",
                kind,
                label,
                self._start[name],
                options=ways if kind == "choice" else {},
                is_required=True,
            )
            for name, (kind, label) in labels.items()
        }
        model = basis.regulation or basis.last_year
        regulation = (
            model.model_dump() if model else default_regulation(self.template.value or law.USUAL)
        )
        codes = (title["code"] for title in regulation["titles"])
        self._titles = {code for code in codes if not is_title_removed(year, code)}
        self._consent = {
            title["code"]: self._cell(
                year,
                f"khong-bo-phieu/{title['code']}",
                "yes",
                f"{title['name_vi']}: {t('thống nhất, không bỏ phiếu', 'agreed without a vote')}",
                title["code"] in self._start["by_consent"] or None,
            )
            for title in regulation["titles"]
            if not dumped_field(TitleV2, title, "state_level")
            if title["code"] in self._titles or f"khong-bo-phieu/{title['code']}" in year.draft
        }
        row = year.request.read.first(organisations, authority=frame.authority, **self._item)
        label = f"{t('Cách tổ chức', 'Organisation')}: {t('văn bản căn cứ', 'legal basis')}"
        self._basis = year.copied_cell(
            "to-chuc/can-cu", "line", label, row and row["basis"], lock, basis.document
        )

    @property
    def _start_kind(self) -> str:
        """The code of the kind of year before it is edited. The organisation's own form can set any ``other``."""
        kind = YearKind(self._start["first_month"] != 1, self._start["year_vi"] or "")
        return {CALENDAR: "calendar", SCHOOL.by_start: "school"}.get(kind, "other")

    def _year_kind_cell(self, year: YearEditor) -> Cell:
        t, number = year.t, year.frame.year
        options = {
            code: f"{year.formatter.label('year kind', code)} {YEAR_KINDS[code].by_start.span(number)}"
            for code in _YEAR_SETTINGS
        }
        month = self._start["first_month"]
        options.setdefault(
            self._start_kind, t(f"Năm tính từ {month}/{number}", f"A year from {month}/{number}")
        )
        label = t("Năm thi đua tính theo", "Kind of year")
        return self._cell(
            year,
            "to-chuc/loai-nam",
            "choice",
            label,
            self._start_kind,
            options=options,
            is_required=True,
        )

    @property
    def _year_settings(self) -> dict[str, Any]:
        """The first month and the word of the chosen kind. An unchanged kind keeps its own first month."""
        chosen = self.year_kind.value
        if chosen in _YEAR_SETTINGS and chosen != self._start_kind:
            return _YEAR_SETTINGS[chosen]
        return {name: self._start[name] for name in _YEAR_SETTINGS["school"]}

    @property
    def is_of_new_kind(self) -> bool:
        """Whether the draft makes the year begin in another month."""
        return bool(self._year_settings["first_month"] != self._start["first_month"])

    def terms(self, year: YearEditor) -> Terms:
        """Return the cluster's terms with the chosen kind of year, even while the draft is incomplete."""
        terms, chosen = (
            year.registry.terms(year.frame.cluster, year.frame.year),
            self._year_settings,
        )
        return terms._replace(first_month=chosen["first_month"], year_word=chosen["year_vi"] or "")

    def _cell(
        self, year: YearEditor, key: str, kind: Kind, label: str, value: object, **options: Any
    ) -> Cell:
        recorded, suggested = (None, value) if self._is_new else (value, None)
        lock = year.lock_reason(AUTHORITY)
        # The usual organisation holds without being recorded.
        return year.cell(
            key, kind, label, recorded, lock, suggested=suggested, needs_event=False, **options
        )

    def facts(self) -> Iterator[Fact | Fault]:
        begins = date(self._number, self._year_settings["first_month"], 1)
        if self.year_kind.value != self._start_kind and self._first_reported < begins:
            # The judges compare these days only when a report or score is entered.
            vi = f"Năm này sẽ bắt đầu ngày {display_date(begins)}, nhưng sổ đã có báo cáo hoặc điểm ghi ngày {display_date(self._first_reported)}. Hãy sửa ngày đó và ký trước."
            en = f"The year would begin on {begins}, but a report or score is dated {self._first_reported}. Correct that date and sign first."
            yield Fault(self.year_kind, Word(vi, en))
        settings, consent = self._settings, self._consent
        wanted = self._start | {name: cell.value for name, cell in settings.items()}
        wanted |= self._year_settings
        kept = (x for x in self._start["by_consent"] if x not in consent or consent[x].value)
        ticked = (code for code, cell in consent.items() if cell.value)
        wanted["by_consent"] = tuple(dict.fromkeys((*kept, *ticked)))
        if self._is_recorded or wanted != self._in_force:
            # A recorded organisation may hold for later years that still have the title.
            if not self._is_recorded:
                wanted["by_consent"] = tuple(x for x in wanted["by_consent"] if x in self._titles)
            yield Fact(
                [*settings.values(), self.year_kind, *consent.values(), self._basis],
                u.ClusterOrganised,
                AUTHORITY,
                self._item | {"basis": self._basis.value, "organisation": wanted},
                required_cells=[
                    self.year_kind,
                    *settings.values(),
                    *([] if self._basis.value else [self._document]),
                ],
            )

    def tables(self, year: YearEditor) -> list[Table]:
        template = (
            [replace(self.template, note=self.template.lock_reason)] if self.template.key else []
        )
        cells = [*template, *self._settings.values(), *self._consent.values()]
        return [fields(year.t("Cách tổ chức", "Organisation"), *cells)._replace(download="to-chuc")]


def _suggested_organisation(year: YearEditor, template: str) -> dict[str, Any]:
    """Return a template's organisation. One that was suggested for its titles does not rename a *cụm* to a *khối*."""
    suggested = law.starting_point("organisation", template)
    terms = year.registry.terms(year.frame.cluster, year.frame.year)
    is_named = year.registry.clusters[year.frame.cluster].startswith(terms.cluster)
    if not is_named or template != _likely_template(year):
        return suggested
    return {name: value for name, value in suggested.items() if name not in _TERMS}


def _next_known_year(year: YearEditor) -> int:
    """Return the next opened or organised year, for a year that precedes the cluster's first organisation."""
    frame = year.frame
    first = min(since for cluster, since in year.registry.organisations if cluster == frame.cluster)
    between = range(frame.year + 1, first)
    opened = (one for one in between if year.ledger.frame(next_year(year.cycle, one)).opened)
    return next(opened, first)


def _first_reported(year: YearEditor) -> date:
    """Return the earliest date of the recorded steps that cannot precede their year."""
    days = (
        step.day
        for fold in year.request.ledger.folds.values()
        for key, step in fold.cycle(year.cycle).frame.recording.steps.items()
        if key[0] in ABOUT_THE_YEAR
    )
    return min(days, default=date.max)


def _in_force(year: YearEditor) -> dict[str, Any]:
    """Return the organisation that pages and documents use. Until one is recorded, its terms follow the cluster's name."""
    key = year.frame.cluster, year.frame.year
    organised, terms = year.registry.organised(*key), year.registry.terms(*key)
    named = {"kind_vi": terms.cluster, "chair_vi": terms.chair, "deputy_vi": terms.deputy}
    return organised.model_dump() | named


def _likely_template(year: YearEditor) -> str:
    return likely_template(
        year.registry.clusters[year.frame.cluster],
        year.formatter.full_name(year.frame.authority),
        [year.formatter.full_name(unit) for unit in year.members],
    )


def _template_cell(year: YearEditor, *, is_offered: bool) -> Cell:
    """Return the choice of a template. Afterwards the log holds only the values that it suggested, so the cell says where those change."""
    t = year.t
    names = {code: t(item.name_vi, item.name_en) for code, item in law.templates().items()}
    label = t("Mẫu gợi ý tên gọi, danh hiệu", "Template for terms and titles")
    if is_offered:
        likely = _likely_template(year)
        return year.cell(
            _TEMPLATE, "choice", label, None, "", options=names, suggested=likely, needs_event=False
        )
    # A resumed draft has used its choice. In any other draft, the choice comes too late.
    is_too_late = _TEMPLATE in year.draft and not year.is_resuming
    if not year.request.code or year.regulation is None or is_too_late:
        return Cell()
    used = t(
        "Mẫu chỉ gợi ý giá trị ban đầu. Cơ quan chủ trì sửa từng giá trị ở các ô của thẻ này.",
        "The template only suggested the first values. The authority changes each in its cell on this tab.",
    )
    return year.declare(Cell("", "choice", _TEMPLATE, label, options=names, lock_reason=used))
