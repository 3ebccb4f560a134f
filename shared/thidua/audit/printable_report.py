"""An audit's report as one HTML file to print and sign. It is built as a tree, so the log's text stays text."""

import re
from collections.abc import Iterable, Sequence
from datetime import datetime
from difflib import SequenceMatcher
from importlib.metadata import version
from importlib.resources import files
from typing import Final, NamedTuple
from xml.etree.ElementTree import Element, SubElement, tostring

from thidua.audit.caveats import Concern, Severity
from thidua.audit.checks import CHECKS, Verdict
from thidua.audit.coverage import summarise_coverage
from thidua.audit.paper_differences import (
    IN_LOG,
    IN_PAPER,
    describe_blanks,
    list_blanks,
    list_cut_statements,
    side_by_side,
)
from thidua.audit.repair.concerns import by_office, most_serious
from thidua.audit.verdict import (
    describe_key_replacements,
    describe_reading,
    describe_steps,
    distinct_changes,
    list_unproven,
    offer_rebuilt_paper,
    reported_findings,
    summarise_changes,
    verdict_paragraphs,
)
from thidua.language import Language, both, concat, in_language
lazy from thidua.audit.inspection import Change
lazy from thidua.audit.paper_review import PaperCheck
lazy from thidua.audit.verifying import Verified

type _Row = Sequence[str | list[str]]

REBUILT_FOLDER: Final = "rebuilt"
_TITLE: Final = both("BÁO CÁO KẾT QUẢ KIỂM TRA SỔ THI ĐUA", "AUDIT REPORT ON THE EMULATION LOG")
_NUMERALS: Final = ("I", "II", "III", "IV", "V", "VI", "VII", "VIII")
_NONE: Final = both("Không có.", "None.")
_ENTRY: Final = both("Mục", "Entry")
_OFFICE: Final = both("Cơ quan, đơn vị", "Office")
_NOT_READ: Final = both(
    "Chưa xác định được, vì không xét lại được toàn bộ sổ.",
    "Unknown, because the whole log could not be replayed.",
)
_KEEP_EVIDENCE: Final = both(
    "Đề nghị giữ nguyên bản sao, văn bản và biên nhận làm bằng chứng, đồng thời yêu cầu các bên liên quan giải trình.",
    "Keep the copy, the papers and the receipts as evidence, and ask those concerned to explain.",
)
_VERDICTS: Final = {
    Verdict.HOLDS: both("Đạt", "Passed"),
    Verdict.FAILS: both("KHÔNG ĐẠT", "FAILED"),
    Verdict.NOTHING: both("Không có dữ liệu để kiểm tra", "Nothing to check"),
    Verdict.NOT_CHECKED: both("CHƯA KẾT LUẬN", "NOT CHECKED"),
}
_SEVERITIES: Final = {
    Severity.FAILURE: both("KHÔNG ĐẠT", "FAILED"),
    Severity.INCONCLUSIVE: both("Cần làm rõ", "Unresolved"),
    Severity.WARNING: both("Lưu ý", "Warning"),
}
_FOLLOW_UPS: Final = {
    "root-key": both(
        "Bên vận hành có thể đã dùng được khóa này. Đề nghị cơ quan chủ trì xác nhận các nội dung đó là của mình.",
        "The operator may have had this key. Ask the authority to confirm that those events are its own.",
    ),
    "added-key": both(
        "Đề nghị cơ quan có tên trên xác nhận khóa này do người của mình giữ.",
        "Ask that office to confirm that its own staff hold this key.",
    ),
    "file-not-used": both(
        "Tệp này không phải biên nhận hay văn bản của sổ, nên chưa được đối chiếu.",
        "This file is neither receipts nor a paper of the log, so it was not checked.",
    ),
}
_RESULTS_VI: Final = {
    "award": "khen thưởng",
    "ballot": "biểu quyết",
    "cycle": "năm thi đua",
    "pledge": "giao ước",
    "ranking": "xếp hạng",
    "registry": "danh sách đơn vị của",
}


class Scope(NamedTuple):
    """What was audited, and when."""

    source: str
    fingerprint: str
    made: datetime
    copy: str
    """The folder or file from which the log was verified."""
    has_earlier_copy: bool
    """Whether the site's log had to continue the copy of an earlier audit."""


class _Page:
    """A document to which messages are appended in one language."""

    def __init__(self, language: Language) -> None:
        self.language = language
        self.root = Element("html", lang=str(language))
        head = SubElement(self.root, "head")
        SubElement(head, "meta", charset="utf-8")
        SubElement(head, "meta", name="viewport", content="width=device-width, initial-scale=1")
        self.add("title", _TITLE, head)
        self.add(
            "style", files(__package__).joinpath("printable_report.css").read_text("utf-8"), head
        )
        self.body = SubElement(self.root, "body")
        self._numerals = iter(_NUMERALS)

    def add(self, tag: str, text: str = "", parent: Element | None = None) -> Element:
        element = SubElement(self.body if parent is None else parent, tag)
        element.text = in_language(text, self.language)
        element.tail = "\n"
        return element

    def box(self, style: str, heading: str, paragraphs: Iterable[str]) -> None:
        box = SubElement(self.body, "div", {"class": style})
        self.add("strong", heading, self.add("p", parent=box))
        for paragraph in paragraphs:
            self.add("p", paragraph, box)

    def section(self, vi: str, en: str) -> None:
        self.add("h2", concat(f"{next(self._numerals)}. ", both(vi, en)))

    def bullets(self, items: Iterable[str]) -> None:
        bullets = self.add("ul")
        for item in items:
            self.add("li", item, bullets)

    def table(self, style: str, headings: Sequence[str], rows: Sequence[_Row]) -> None:
        if not rows:
            self.add("p", _NONE)
            return
        table = SubElement(self.body, "table", {"class": style})
        head = SubElement(SubElement(table, "thead"), "tr")
        for heading in headings:
            self.add("th", heading, head)
        for cells in rows:
            row = SubElement(table, "tr")
            for content in cells:
                cell = SubElement(row, "td")
                paragraphs = content if isinstance(content, list) else [content]
                for paragraph in paragraphs:
                    self.add("p", paragraph, cell)

    def by_rank(self, result: str) -> list[str]:
        """Split the text of a ranking into a line for each unit."""
        return re.split(r"; (?=\d+\. )", in_language(result, self.language))


def render_report(scope: Scope, found: Verified | str, language: Language) -> str:
    """Return the report of a verification, or of the failure that kept the log from being copied."""
    page = _Page(language)
    header = page.add("header")
    office = both("Cơ quan kiểm tra: ………………………… Số: …………", "Auditing office: ………………………… No.: …………")
    page.add("p", office, header)
    page.add("h1", _TITLE, header)
    time = f"{scope.made:%H:%M}"
    day = f"{scope.made:%d/%m/%Y}"
    page.add(
        "em",
        both(f"Lập lúc {time} ngày {day}", f"Prepared on {day} at {time}, Vietnam time"),
        header,
    )
    page.section("Kết luận", "Verdict")
    if isinstance(found, str):
        rest = both("Các nội dung khác không được kiểm tra.", "Nothing else was checked.")
        page.box("verdict", found, [rest, _KEEP_EVIDENCE])
        page.bullets(_describe_scope(scope))
        _add_signature(page)
    else:
        _add_verdict(page, found, scope)
        _add_unproven(page, found)
        _add_caveats(page, found)
        _add_coverage(page, found)
        _add_papers(page, found, scope)
        _add_results(page, found)
        _add_changes(page, found)
        _add_records(page, found)
        _add_signature(page, asks_conclusion=bool(found.losses))
        _add_loss_annex(page, found)
        _add_differences(page, found)
        _add_statements(page, found)
        _add_checks(page, found)
    return f"<!doctype html>\n{tostring(page.root, encoding='unicode', method='html')}\n"


def _describe_scope(scope: Scope) -> list[str]:
    # An address may carry a proxy's password.
    source = re.sub(r"(?<=://)[^/]*@", "", scope.source)
    return [
        both("Nguồn", "Source") + f": {source}",
        both("Mã nhận dạng sổ đã nhập", "Key fingerprint given") + f": {scope.fingerprint}",
        both("Công cụ", "Tool") + f": thidua {version('thidua')}",
    ]


def _remark_on_blanks(found: Verified) -> list[str]:
    remarks = []
    if count := sum(bool(check.blanks) for check in found.papers):
        vi = f"Có {count} văn bản đã điền chỗ trống. Sổ không xác nhận được phần điền thêm; hãy đọc phần đó (trích tại phần V) và so với kết quả tại phần VI."
        en = f"The log cannot confirm what was filled into the blanks of {count} of the papers. Read that (part V), and compare it with the results in part VI."
        remarks.append(both(vi, en))
    if count := sum(any(one.is_amount for one in check.blanks) for check in found.papers):
        vi = f"Có {count} văn bản điền số tiền mà sổ không lưu, nêu tại phần V."
        remarks.append(
            both(vi, f"Part V has papers with amounts that the log cannot confirm ({count}).")
        )
    if count := sum(bool(check.stated_results) for check in found.papers):
        vi = f"Có {count} văn bản mà phần điền thêm nêu tên đơn vị, hình thức khen thưởng hoặc số tiền. Sổ KHÔNG xác nhận các câu đó; nguyên văn in tại phần V hoặc phụ lục."
        en = f"In {count} of the papers, a blank names a unit, an award or an amount. The log does NOT confirm those sentences, which part V or the annex prints whole."
        remarks.append(both(vi, en))
    return remarks


def _list_attention(found: Verified) -> list[str]:
    """Return what a person has to follow up, each with the part that has the details."""
    remarks = []
    if found.fails or any(check.is_disputed for check in found.papers):
        remarks.append(_KEEP_EVIDENCE)
    if any(check.differs for check in found.papers):
        vi = "Các dòng khác sổ nêu tại phụ lục. Nguyên nhân có thể là văn bản bị sửa, hoặc được lập theo câu chữ của phiên bản khác."
        en = "The annex has the lines that differ. The cause could be an edit, or another release's wording."
        remarks.append(both(vi, en))
    if any(check.overtaken for check in found.papers):
        vi = "Phần V nêu từng kết quả trên văn bản mà sổ nay ghi khác."
        remarks.append(
            both(vi, "Part V has each result on a paper that the log now has otherwise.")
        )
    if count := len(reported_findings(found)):
        vi = f"Có {count} điểm cần xác minh thêm, nêu tại phần III."
        remarks.append(both(vi, f"Part III has findings to follow up ({count})."))
    if count := sum(check.rebuilt is None for check in found.papers):
        vi = f"Có {count} văn bản CHƯA được đối chiếu nội dung; lý do và cách làm nêu tại phần V."
        remarks.append(both(vi, f"Part V says which papers were NOT compared, and why ({count})."))
    remarks += _remark_on_blanks(found)
    if count := sum(caveat.count for caveat in found.caveats if caveat.kind == "file-not-used"):
        vi = f"Có {count} tệp KHÔNG được đối chiếu, nêu tại phần III."
        remarks.append(both(vi, f"Part III names files that were NOT checked ({count})."))
    if any(year.changes for year in found.year_results or ()):
        vi = "Có kết quả thay đổi sau hội nghị, nêu tại phần VII."
        remarks.append(both(vi, "Results changed after a conference; see part VII."))
    remarks += describe_key_replacements(found)
    if found.origin.startswith("sandbox/"):
        vi = "Đây là sổ thử, không có giá trị chính thức."
        remarks.append(both(vi, "This is a sandbox, which has no official standing."))
    return remarks


def _add_verdict(page: _Page, found: Verified, scope: Scope) -> None:
    first, *others = verdict_paragraphs(found)
    page.box("verdict", first, others)
    concerns = _list_concerns(found)
    if shown := most_serious(concerns):
        heading = both("Những việc cần xem xét về phần bị mất", "What to weigh about the loss")
        if len(shown) < len(concerns):
            vi = f" ({len(shown)}/{len(concerns)} việc; xem đủ tại phụ lục)"
            heading += both(vi, f" ({len(shown)} of {len(concerns)}; the annex has all)")
        _add_concerns(page, "h3", heading, shown)
    if remarks := _list_attention(found):
        page.add("h3", both("Cần lưu ý", "For your attention"))
        page.bullets(remarks)
    page.add("h3", both("Phạm vi kiểm tra", "What was audited"))
    page.bullets(
        [
            both("Tên sổ", "Log") + f": {found.origin}",
            *_describe_period(found),
            both("Số mục, kể cả các mục do hệ thống tự ghi", "Entries, with those of the services")
            + f": {found.size}",
            both("Gốc của cây băm", "Root")
            + f": {' '.join(re.findall('.{8}', found.root)) or '–'}",
            *_describe_scope(scope),
        ]
    )
    if found.log_verdict is Verdict.HOLDS:
        page.add(
            "p",
            both(
                "Khóa của sổ khớp với mã nhận dạng đã nhập.",
                "The log's keys match that fingerprint.",
            ),
        )
    if found.log_verdict is Verdict.HOLDS and scope.has_earlier_copy:
        vi = "Sổ giữ nguyên mọi mục có trong bản sao của lần kiểm tra trước."
        page.add("p", both(vi, "The log continues the copy from the previous audit."))


def _list_concerns(found: Verified) -> list[Concern]:
    return list(dict.fromkeys(one for caveat in found.losses for one in caveat.concerns))


def _add_concerns(page: _Page, tag: str, heading: str, concerns: Sequence[Concern]) -> None:
    page.add(tag, heading)
    rows: list[_Row] = [[office, texts] for office, texts in by_office(concerns).items()]
    page.table("named loss", [_OFFICE, both("Nội dung", "Finding")], rows)


def _add_loss_annex(page: _Page, found: Verified) -> None:
    concerns = _list_concerns(found)
    if len(most_serious(concerns)) < len(concerns):
        vi = "Phụ lục. Toàn bộ những việc cần xem xét về phần bị mất"
        _add_concerns(page, "h2", both(vi, "Annex. Everything to weigh about the loss"), concerns)


def _describe_period(found: Verified) -> list[str]:
    if not {1, found.size} <= found.described_entries.keys():
        return []
    first = found.described_entries[1]
    last = found.described_entries[found.size]
    names = {office.source: office.name for office in found.coverage}
    authority = names.get(f"/authorities/{first.office}", first.office)
    return [
        both("Cơ quan lập sổ", "Set up by") + f": {authority}",
        both(
            f"Thời gian ghi sổ: từ {first.time} đến {last.time}",
            f"Period: {first.time} to {last.time}",
        ),
    ]


def _add_unproven(page: _Page, found: Verified) -> None:
    page.section("Những điều chưa chứng minh được", "What was not proven")
    page.add(
        "p",
        both(
            "Lần kiểm tra này chưa đủ căn cứ để khẳng định các điều sau:",
            "This audit does not prove:",
        ),
    )
    page.bullets(list_unproven(found))
    if checks := ", ".join(
        one.check for one in found.results if one.verdict is Verdict.NOT_CHECKED
    ):
        vi = f"Các phép kiểm chưa kết luận được: {checks}; lý do nêu tại phụ lục."
        page.add("p", both(vi, f"Checks without a conclusion: {checks}. The annex says why."))


def _add_caveats(page: _Page, found: Verified) -> None:
    page.section("Những điểm cần xác minh", "Findings")
    rows: list[_Row] = []
    for caveat in reported_findings(found):
        text = in_language(page.language.choose(caveat.vi, caveat.en), page.language)
        summary = in_language(caveat.summary, page.language)
        lines = [concat(_SEVERITIES[caveat.severity], ": ", text)]
        if caveat.severity is not Severity.WARNING and summary not in {"", text}:
            lines.insert(0, summary)
        if caveat.kind in _FOLLOW_UPS:
            lines.append(_FOLLOW_UPS[caveat.kind])
        if caveat.affects:
            lines.append(
                both("Có thể ảnh hưởng đến", "Could affect")
                + f": {'; '.join(_name_result(one, page.language) for one in caveat.affects)}"
            )
        rows.append([str(caveat.position or "–"), lines])
    if rows or found.holds:
        page.table("numbered", [_ENTRY, both("Nội dung", "Finding")], rows)
    else:
        page.add("p", both("Xem phần I và phụ lục.", "See part I and the annex."))


def _name_result(result: str, language: Language) -> str:
    kind, _, subject = result.partition(" ")
    return language.choose(f"{_RESULTS_VI.get(kind, kind)} {subject}", result)


def _add_coverage(page: _Page, found: Verified) -> None:
    page.section("Biên nhận của các cơ quan, đơn vị", "Coverage by receipts")
    if not found.coverage:
        page.add("p", _NONE if found.holds else _NOT_READ)
        return
    limit = both(
        "Sự kiện bị bỏ khỏi sổ (nếu có) không nằm trong số này.",
        "A dropped event is not in these counts.",
    )
    page.add("p", concat(summarise_coverage(found.coverage), " ", limit))
    rows: list[_Row] = []
    for office in found.coverage:
        counts = [f"{office.with_receipt}/{office.events}"]
        if office.uncounted:
            vi = "Biên nhận không kèm sự kiện đã ký nên không được tính"
            counts.append(
                both(vi, "Receipts without the signed event, not counted") + f": {office.uncounted}"
            )
        rows.append([f"{office.name} ({office.source.rpartition('/')[2]})", counts])
    page.table("even", [_OFFICE, both("Số sự kiện có biên nhận", "Events with a receipt")], rows)


def _add_papers(page: _Page, found: Verified, scope: Scope) -> None:
    page.section("Văn bản đã đối chiếu", "Papers checked")
    papers = sorted(
        found.papers,
        key=lambda check: (
            not check.is_disputed,
            not check.overtaken,
            check.rebuilt is not None,
            not check.blanks,
        ),
    )
    if papers:
        vi = "Chỉ văn bản được lưu từ trước khi kiểm tra mới giúp phát hiện việc viết lại sổ."
        page.add(
            "p", both(vi, "Only a paper that was kept before the audit can reveal a rewritten log.")
        )
    names_by_finding: dict[tuple[str, ...], list[str]] = {}
    for check in papers:
        names_by_finding.setdefault(tuple(_describe_paper(check, scope)), []).append(
            check.paper.name
        )
    rows: list[_Row] = [[names, list(finding)] for finding, names in names_by_finding.items()]
    page.table(
        "named small", [both("Văn bản", "Paper"), both("Kết quả đối chiếu", "Finding")], rows
    )
    _add_blanks(page, [check for check in papers if check.blanks])
    listed_later = {change for year in found.year_results or () for change in year.changes or ()}
    changes = distinct_changes(found)
    if listed_later.intersection(changes):
        vi = "Chi tiết các thay đổi sau hội nghị nêu tại phần VII."
        page.add("p", both(vi, "Part VII has the details of the changes after a conference."))
    for change in changes:
        if change not in listed_later:
            _add_change(page, change)


def _add_blanks(page: _Page, papers: Sequence[PaperCheck]) -> None:
    """Add the blanks' whole contents in a fold, because a few reports would fill many printed pages."""
    if not papers:
        return
    fold = page.add("details")
    vi = "Toàn văn nội dung từng chỗ trống: mở mục này trong tệp báo cáo, trên máy tính"
    page.add("summary", both(vi, "Each blank in full: open this fold in the report's file"), fold)
    for check in papers:
        page.add("h3", check.paper.name, fold)
        for line in list_blanks(check.blanks):
            page.add("p", line, fold)


def _describe_paper(check: PaperCheck, scope: Scope) -> list[str]:
    if check.state != "continued":
        return [concat(check.text_finding, " ", check.finding)]
    lines = [
        check.text_finding,
        *(one.text for one in check.overtaken),
        *describe_blanks(check.blanks),
        *describe_reading(check),
    ]
    if check.rebuilt is None:
        vi = "Thay YEAR bằng mã ghi trong ngoặc sau tên năm thi đua ở phần VI."
        command = offer_rebuilt_paper(check, scope.copy, ["--fingerprint", scope.fingerprint])
        lines = [
            check.finding,
            *lines,
            *command,
            both(vi, "Replace YEAR with a year's code from part VI."),
        ]
    elif check.differs:
        offer = both("Bản lập lại để so", "The rebuilt paper, to compare")
        lines.append(offer + f": {REBUILT_FOLDER}/{check.rebuilt.name}")
    # Results that were only added later are the year's ordinary course, and part VI lists them.
    if any(change.before for change in check.changes or ()):
        lines += summarise_changes(check)
    return lines


def _add_differences(page: _Page, found: Verified) -> None:
    papers = [check for check in found.papers if check.differs]
    if papers:
        page.add("h2", both("Phụ lục. Những dòng khác sổ", "Annex. The lines that differ"))
    for check in papers:
        page.add("h3", check.paper.name)
        page.table("even", [IN_LOG, IN_PAPER], list(side_by_side(check.differences)))
        for row in page.body[-1].findall("tr"):
            _mark_changed_words(*row.iter("p"))


def _add_statements(page: _Page, found: Verified) -> None:
    papers = [check for check in found.papers if list_cut_statements(check.blanks)]
    if not papers:
        return
    vi = "Phụ lục. Những câu điền thêm có nêu đơn vị, hình thức khen thưởng hoặc số tiền"
    page.add(
        "h2", both(vi, "Annex. Sentences in long blanks that name a unit, an award or an amount")
    )
    vi = "Sổ không xác nhận các câu này; hãy so với kết quả tại phần VI."
    page.add("p", both(vi, "The log does not confirm them; compare them with part VI."))
    for check in papers:
        page.add("h3", check.paper.name)
        page.bullets(list_cut_statements(check.blanks))


def _mark_changed_words(rebuilt: Element, held: Element) -> None:
    old = (rebuilt.text or "").split()
    new = (held.text or "").split()
    rebuilt.text = held.text = ""
    for change, *ends in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        tag = "mark"
        if change == "equal":
            tag = "span"
        for line, words in ((rebuilt, old[slice(*ends[:2])]), (held, new[slice(*ends[2:])])):
            part = SubElement(line, tag)
            part.text = " ".join(words)
            part.tail = " "


def _add_results(page: _Page, found: Verified) -> None:
    page.section("Kết quả từng năm theo sổ", "Each year's results in the log")
    if found.year_results is None:
        page.add("p", _NOT_READ)
        return
    if not found.year_results:
        page.add("p", _NONE)
    elif found.log_verdict is not Verdict.HOLDS:
        vi = "Sổ chưa đạt, nên các kết quả dưới đây chưa được xác nhận."
        page.add("p", both(vi, "The log did not pass, so these results are not confirmed."))
    elif not found.holds:
        vi = "Đây là kết quả theo sổ hiện có; nếu sổ không bị mất một phần, kết quả có thể đã khác."
        page.add("p", both(vi, "Without the loss, these results might have been different."))
    for year in found.year_results:
        page.add("h3", concat(year.name, f" ({year.cycle})"))
        rows: list[_Row] = [[name, page.by_rank(text)] for name, text in year.results]
        page.table("named", [both("Nội dung", "Subject"), both("Kết quả", "Result")], rows)
        if year.notes:
            page.add("p", both("Cần xem lại:", "To be reviewed:"))
            page.bullets(year.notes)


def _add_changes(page: _Page, found: Verified) -> None:
    page.section("Thay đổi sau hội nghị", "Changes after the conference")
    if not found.year_results:
        page.add("p", _NOT_READ if found.year_results is None else _NONE)
    for year in found.year_results or ():
        if year.changes is None:
            state = both("chưa họp bình xét.", "no conference has decided anything yet.")
            page.add("p", concat(year.name, ": ", state))
        elif not year.changes:
            state = both("sổ không ghi thay đổi nào sau hội nghị.", "no later change is recorded.")
            page.add("p", concat(year.name, ": ", state))
        for change in year.changes or ():
            _add_change(page, change)


def _add_change(page: _Page, change: Change) -> None:
    page.add("h3", concat(f"{change.cycle}: ", change.result))
    row = [page.by_rank(change.before or _NONE), page.by_rank(change.after)]
    page.table("even", [both("Trước", "Before"), both("Nay", "Now")], [row])
    page.bullets(describe_steps(change))


def _add_records(page: _Page, found: Verified) -> None:
    page.section("Nội dung nhập thay đơn vị", "Entered on a unit's behalf")
    if not found.on_behalf:
        page.add("p", _NOT_READ if found.year_results is None else _NONE)
        return
    vi = "Sổ chỉ chứng minh bên nhập đã nhập gì; cần đối chiếu với các văn bản gốc."
    en = "The log proves only what the recorder entered; compare it with the source documents."
    page.add("p", both(vi, en))
    rows: list[_Row] = []
    for record in found.on_behalf:
        step = found.described_entries.get(record.position)
        day = "/".join(reversed(record.stated.split("-"))) or "–"
        vi = f"{record.recorder} nhập thay {record.unit}; ngày khai: {day}"
        en = f"{record.recorder} for {record.unit}; stated date: {day}"
        what = step.sentence if step else record.type
        rows.append([str(record.position), [what, record.subject], [both(vi, en), record.document]])
    source = both("Bên nhập, văn bản gốc", "Recorder and source document")
    page.table("numbered", [_ENTRY, both("Nội dung", "Event"), source], rows)


def _add_signature(page: _Page, *, asks_conclusion: bool = False) -> None:
    if asks_conclusion:
        vi = "Kết luận và kiến nghị của người kiểm tra về phần bị mất"
        page.box("conclusion", both(vi, "The auditor's conclusion on the loss"), [""] * 6)
    instruction = both("(Ký, ghi rõ họ tên, chức vụ)", "(Signature, name and position)")
    page.box("signature", both("NGƯỜI KIỂM TRA", "AUDITOR"), [instruction])


def _add_checks(page: _Page, found: Verified) -> None:
    page.add("h2", both("Phụ lục. Kết quả từng phép kiểm", "Annex. The checks"))
    rows: list[_Row] = []
    for result in found.results:
        check = CHECKS[result.check]
        outcome = [_VERDICTS[result.verdict]]
        if result.position is not None:
            outcome.append(concat(_ENTRY, f" {result.position}"))
        if result.vi and result.verdict is not Verdict.NOTHING:
            outcome.append(result.detail)
        rows.append([result.check, both(check.title_vi, check.title_en), outcome])
    page.table(
        "numbered small",
        [both("Mã", "No."), both("Phép kiểm", "Check"), both("Kết quả", "Result")],
        rows,
    )
