"""Where the rules of a new year start: from those of the year before, else from what is known of the law; the rest is asked."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.desk.filling import asked_shapes
from services.portal.desk.typed import as_typed
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.deciding.working_days import is_weekend
from thidua.law import in_force as law
from thidua.text import display_date
from thidua.words.codes import Word
from thidua.words.fields import PAPERS

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping
    from datetime import datetime

    from services.portal.desk.duties import Task
    from services.portal.desk.ledger import Ledger
    from services.portal.desk.typed import Typed
    from thidua.law.in_force import DayOff

_OPEN: Final = frozenset({"basis", "adopted_on", "deadlines"})
"""What differs in every year; the rest is folded away while it is as it was."""
_BY_LAW: Final = {"titles/multiple": "titles", "reward_step": "reward_step"}
"""Members whose figure is the law's, and where the form says so."""
_WEEKDAYS: Final = (Word("thứ Bảy", "a Saturday"), Word("Chủ nhật", "a Sunday"))


class Start(NamedTuple):
    """
    A form before anybody touched it.

    ``year`` is the one whose rules it holds, and ``kept`` what is taken over from them as it was. ``notes`` say at a
    field what is known of it.
    """

    typed: Typed
    year: int | None = None
    kept: frozenset[str] = frozenset()
    notes: Mapping[str, Word] = {}

    def untouched(self, typed: Typed, faults: Iterable[str]) -> frozenset[str]:
        """What of ``kept`` nobody has changed since and nothing is wrong with."""
        changed = {
            name
            for name in {*self.typed, *typed}
            if _written(self.typed, name) != _written(typed, name)
        }
        return self.kept - {name.partition("/")[0] for name in (*changed, *faults)}


def _written(typed: Typed, name: str) -> list[str]:
    return [text for text in typed.get(name, ()) if text]


def started(ledger: Ledger, task: Task, now: datetime, template: str | None = None) -> Start | None:
    """
    Where the form of *task* starts; ``None`` for what is no rule of a year.

    With a *template* it starts as clusters of that kind do, whatever stood before.
    """
    registry = ledger.registry(task.offer.subject.partition("/")[0])
    match upcast(task.offer.data):
        case u.CalendarPublishedV2(year=year):
            stands = registry.calendars.get(year)
            if stands is not None:
                worked = registry.worked.get(year, ())
                return _start(task, {"holidays": _days(stands), "worked": _days(worked)})
            return _calendar(task, year)
        case u.BaseSalarySet():
            return _salary(task, registry.salary(local_day(now)), local_day(now))
        case u.RegulationIssuedV2(year=year) as offered:
            known = (year, year - 1) if template is None else ()
            before = next((one for one in known if one in registry.regulations), None)
            return _regulation(task, offered, before, local_day(now), template or law.USUAL)
        case u.ClusterOrganised() as offered:
            data = offered.model_dump(mode="json", exclude_none=True, exclude={"basis"})
            if template is not None:
                data["organisation"] = law.starting_point("organisation", template)
            return _start(task, data)
        case u.DossierRequirementsSet(year=year) as offered:
            before = next((one for one in (year, year - 1) if one in registry.papers), None)
            return _papers(task, offered, before)
        case u.RulebookAdoptedV2() as offered:
            return _rulebook(ledger, task, offered)
        case _:
            return None


def _start(
    task: Task,
    data: Mapping[str, Any],
    year: int | None = None,
    kept: Iterable[str] = (),
    notes: Mapping[str, Word] | None = None,
) -> Start:
    kept = task.offer.asked.intersection(kept)
    return Start(as_typed(asked_shapes(task), data), year, kept, notes or {})


def _calendar(task: Task, year: int) -> Start:
    known = law.calendar(year)
    if known is None:
        return _start(task, {})
    notes = {"holidays": _told(known.holidays)}
    if not known.worked:
        as_of = display_date(law.calendars_as_of())
        notes["worked"] = Word(
            f"Đến {as_of} chưa có thông báo ngày làm bù năm {year}. Khi có, hãy công bố lại lịch này.",
            f"None were announced for {year} by {law.calendars_as_of()}. Publish this calendar again once there are.",
        )
    else:
        notes["worked"] = _told(known.worked)
    holidays, worked = (_days(one.day for one in days) for days in (known.holidays, known.worked))
    return _start(task, {"holidays": holidays, "worked": worked, "basis": known.basis}, notes=notes)


def _told(days: Iterable[DayOff]) -> Word:
    said = "; ".join(f"{one.day:%d/%m} {one.why}" for one in days)
    return Word(
        f"{said}. Hãy đối chiếu với thông báo trước khi ký.",
        f"{said}. Compare it with the announcement before you sign.",
    )


def _days(days: Iterable[date]) -> list[str]:
    return [day.isoformat() for day in sorted(days)]


def _salary(task: Task, stands: int | None, today: date) -> Start:
    known = law.salary(today)
    if known is None or known.amount == stands:
        return _start(task, {"valid_from": today.isoformat()})
    data = {"amount": known.amount, "valid_from": known.since.isoformat(), "basis": known.basis}
    return _start(task, data, notes={"basis": _CHECKED})


_CHECKED: Final = Word(
    "Hãy đối chiếu số liệu với văn bản trước khi ký.",
    "Compare the figures with the document before you sign.",
)


def templates_for(task: Task) -> Mapping[str, Word]:
    """The kinds of clusters with whose names a form may start, by code; none where it says nothing of a kind."""
    if not isinstance(task.offer.data, u.RegulationIssuedV2 | u.ClusterOrganised):
        return {}
    return {code: Word(one.name_vi, one.name_en) for code, one in law.templates().items()}


def _regulation(
    task: Task, offered: u.RegulationIssuedV2, before: int | None, today: date, template: str
) -> Start:
    year = offered.year
    if before is None:
        data = law.starting_point("regulation", template)
        limits = _NO_DATES if today.year < year else _BEGUN
        return _start(task, data, notes={**_figures(year), "deadlines": limits})
    data = offered.model_dump(mode="json", exclude_none=True, exclude={"basis"})
    changed = before != year and _regime(before) != _regime(year)
    notes = dict(_figures(year)) if changed else {}
    if changed:
        # What the former law set is asked anew: nobody signs last year's figure as this year's law.
        for title in data["titles"]:
            title.pop("factor", None)
            del title["multiple"]
        del data["reward_step"]
    if off := [*_days_off(offered)]:
        notes["deadlines"] = Word(
            f"Rơi vào ngày nghỉ cuối tuần: {', '.join(one.vi for one in off)}.",
            f"On a weekend: {', '.join(one.en for one in off)}.",
        )
    due = offered.deadlines
    if any(one is not None and one.date <= today for one in (due.registration, due.pledge_sent)):
        notes["deadlines"] = _BEGUN
    kept = data.keys() - _OPEN - notes.keys()
    return _start(task, data, before, kept, notes)


_NO_DATES: Final = Word(
    "Theo hướng dẫn công tác thi đua của năm này. Thời hạn để trống là không đặt.",
    "By the guidance for the year. What is left empty sets no limit.",
)
_BEGUN: Final = Word(
    "Năm này đã bắt đầu. Hạn đăng ký và hạn gửi giao ước nào đã qua thì để trống hoặc đặt sau hôm nay: quá hạn thì sổ không nhận nữa.",
    "This year has begun. Leave limits for registering and for the pledge empty where they have passed, or set them after today: nothing is recorded after them.",
)


def _regime(year: int) -> law.Regime | None:
    return law.regime(date(year, 1, 1))


def _figures(year: int) -> Mapping[str, Word]:
    """What is known of the figures that the law sets for a year, by the field that asks for them."""
    now, former = _regime(year), law.figures_before(date(year, 1, 1))
    if now is None:
        return {}
    known = {one.of: one for one in now.figures}
    once = {one.of: one for one in former.figures} if former else {}
    notes = {}
    for member, place in _BY_LAW.items():
        vi, en = f"Ghi theo {now.basis}.", f"As {now.basis} has it."
        if (figure := known.get(member)) is not None:
            vi, en = f"{figure.vi} ({figure.basis}).", f"{figure.en} ({figure.basis})."
        elif former is not None and former.last is not None and member in once:
            figure, last = once[member], former.last
            vi += f" Đến hết {display_date(last)}: {figure.vi} ({figure.basis})."
            en += f" Until {last}: {figure.en} ({figure.basis})."
        notes[place] = Word(vi, en)
    return notes


def _days_off(regulation: u.RegulationIssuedV2) -> Iterator[Word]:
    for _, deadline in regulation.deadlines:
        if deadline is not None and is_weekend(deadline.date):
            name = _WEEKDAYS[deadline.date.weekday() - 5]
            yield Word(f"{display_date(deadline.date)} ({name.vi})", f"{deadline.date} ({name.en})")


def _papers(task: Task, offered: u.DossierRequirementsSet, before: int | None) -> Start:
    if before is not None:
        return _start(task, offered.model_dump(mode="json", exclude={"basis"}), before, {"papers"})
    usual = [{"kind": kind, "name_vi": name.vi} for kind, name in PAPERS.items()]
    return _start(task, {"papers": usual[:-1]}, notes={"papers": _BY_ARTICLE_84})


_BY_ARTICLE_84: Final = Word(
    "Ba văn bản theo Điều 84 Luật 06/2022/QH15. Thêm văn bản mà cơ quan mình yêu cầu.",
    "These three are in Article 84 of Law 06/2022/QH15. Add what your office asks for.",
)


def _rulebook(ledger: Ledger, task: Task, offered: u.RulebookAdoptedV2) -> Start:
    frame = ledger.frame(task.offer.subject)
    rulebooks = {frame.year: frame.rulebook, frame.year - 1: ledger.frame(frame.before).rulebook}
    known = next((year for year, one in rulebooks.items() if one is not None), None)
    if known is not None:
        data = offered.model_dump(mode="json", exclude_none=True, exclude={"basis"})
        return _start(task, data, known, data.keys() - _OPEN)
    registry = ledger.registry(frame.authority)
    regulation = registry.regulations.get(frame.year)
    organised = registry.organised(frame.cluster, frame.year)
    titles = regulation.titles if regulation else ()
    data = law.starting_point("rulebook", law.template_with([one.code for one in titles]))
    questions: list[dict[str, Any]] = [
        {"about": one.code}
        for one in titles
        if not one.state_level and one.code not in organised.by_consent
    ]
    if organised.leadership == "vote":
        more = {"places": organised.deputies} if organised.deputies > 1 else {}
        questions += [{"about": "chair"}, {"about": "deputy", **more}]
    data |= {"adopted_on": offered.adopted_on.isoformat(), "voting": {"questions": questions}}
    return _start(task, data, notes={"voting": _OWN_RULES, "scoring": _OWN_POINTS})


_OWN_RULES: Final = Word(
    "Pháp luật không quy định số thành viên tối thiểu và tỷ lệ phiếu của hội nghị cụm: ghi như cụm đã thống nhất.",
    "The law sets no quorum and no share of votes for a cluster's conference: write what its members agreed.",
)
_OWN_POINTS: Final = Word(
    "Tên các tiêu chí là gợi ý. Ghi tiêu chí và điểm tối đa như cụm đã thống nhất.",
    "The names are suggestions. Write the criteria and maxima that the members agreed.",
)
