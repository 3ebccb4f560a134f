"""The HTML elements from which templates build a table's cells. A template has them as ``html``."""

from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import Any, Final
from urllib.parse import urlencode

from services.portal.core.rendering.fragments import (
    LINE_BREAK,
    Fragment,
    Part,
    element,
    file_only,
    join,
    page_only,
    separated,
    with_remark,
)
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.reporting.read_models.awards.award_queries import Award
lazy from services.reporting.read_models.log.timeline import TimelineEntry
lazy from services.reporting.read_models.recording.records import Record

_MAX_SHORT_TEXT: Final = 160
_MAX_FILE_NAME: Final = 150
_AWARD_STATUSES: Final = {
    "decided": "success",
    "proposed": "info",
    "approved": "info",
    "postponed": "warning",
    "answered": "warning",
    "downgraded": "warning",
}
_RECORD_STATUSES: Final = {"confirmed": "success", "disputed": "error", "upheld": "warning"}


def link(url: str, *parts: Part, class_: str = "", **attributes: object) -> Fragment:
    """Return a link to *url*, which is used as given."""
    return element("a", parts, class_=class_, href=url, **attributes)


def button(text: Part, url: str, *, primary: bool = False, small: bool = False) -> Fragment:
    """Return a link that looks like a button."""
    return link(url, text, class_=f"button{' main' if primary else ''}{' small' if small else ''}")


def tag(text: str, status: str = "neutral") -> Fragment:
    """Return a status label. Its colour replaces the symbol with which *text* may begin."""
    return element("span", text.lstrip("✓✗⚠○– "), class_=f"tag {status}")


def hidden(*parts: Part) -> Fragment:
    """Return parts that only a screen reader presents."""
    return element("span", parts, class_="visually-hidden")


def note(*parts: Part) -> Fragment:
    """Return parts in small type on a line of their own."""
    return with_remark(None, [LINE_BREAK, element("small", parts)])


def folded(summary: Part, content: Part) -> Fragment:
    """Return *content* that opens below its *summary*. A download has the content alone."""
    return element("details", page_only(element("summary", summary)), content)


def folded_list(summary: Part, items: Iterable[Part]) -> Fragment:
    """Return a list that opens below its *summary*."""
    return folded(summary, element("ul", [element("li", item) for item in items]))


def marked_words(words: Iterable[tuple[str, bool]]) -> Fragment:
    """Return words, of which those paired with true are highlighted."""
    return join([[element("mark", word) if is_marked else word, " "] for word, is_marked in words])


def with_text(macro_output: str, text: str) -> Fragment:
    """Return a macro's output with the *text* that a download has for it, or nothing if the output is empty."""
    return join(page_only(macro_output), file_only(text) if macro_output else None)


class Elements:
    """The elements of one page, in the language of its formatter."""

    br = LINE_BREAK
    code = staticmethod(partial(element, "code"))
    p = staticmethod(partial(element, "p"))
    small = staticmethod(partial(element, "small"))
    span = staticmethod(partial(element, "span"))
    strong = staticmethod(partial(element, "strong"))
    button = staticmethod(button)
    file_only = staticmethod(file_only)
    folded = staticmethod(folded)
    folded_list = staticmethod(folded_list)
    hidden = staticmethod(hidden)
    link = staticmethod(link)
    marked_words = staticmethod(marked_words)
    note = staticmethod(note)
    page_only = staticmethod(page_only)
    separated = staticmethod(separated)
    tag = staticmethod(tag)
    with_text = staticmethod(with_text)

    def __init__(self, formatter: Formatter) -> None:
        self._s, self._t = formatter, formatter.t

    def long_text(self, text: str | None) -> str:
        """Return user text. A long one is clamped to two lines, and shown in full when clicked or printed."""
        shown = self._s.user_text(text)
        if not text or (len(text) <= _MAX_SHORT_TEXT and "\n" not in text):
            return shown
        clamped = element("details", element("summary", shown, class_="told"), class_="long")
        return join(page_only(clamped), file_only(separated(text.split("\n"), LINE_BREAK)))

    def row_link(self, position: int | None, value: Part) -> Fragment:
        """Return the value of a row that links to its log entry. A download has :meth:`entry_cell` for that instead."""
        return join(page_only(self._s.entry_link(position, value)), file_only(value))

    def entry_cell(self, position: int | None, later: int | None = None) -> Fragment:
        """Return a row's cell in ``ui.entry_column``, for its log entry and a *later* one."""
        word = self._t("chi\N{NO-BREAK SPACE}tiết", "details")
        positions = dict.fromkeys(filter(None, (position, later)))
        return separated((self._s.entry_link(one, word) for one in positions), LINE_BREAK)

    def draft_mark(self, code: str, task_name: str) -> Fragment:
        """Return the mark that a script reveals if the browser has a draft of a desk's task."""
        text = self._t("có bản nháp", "draft saved")
        return element("span", text, class_="draft", data_draft=f"{code}/{task_name}", hidden=True)

    def award_tag(self, state: str) -> Fragment:
        """Return the label of an award's state."""
        return tag(self._s.label("award state", state), _AWARD_STATUSES.get(state, "error"))

    def award_obstacle(self, cycle: str, award: Award) -> Fragment:
        """Return the label beside a proposal that cannot be awarded or whose dossier was sent back, or nothing."""
        if award.progress.owed and award.progress.owed.step == "complete":
            returned = self._t("hồ sơ bị trả lại để bổ sung", "the dossier was returned")
            return join(" ", _wrapping_tag(returned, "warning"))
        if reason := self._s.for_cycle(cycle).award_obstacle(award):
            return join(" ", _wrapping_tag(reason, "warning"))
        return join()

    def outdated_vote(self, cycle: str, ballot: str) -> Fragment:
        """Return the label beside the result of an outdated vote, or nothing if it is current."""
        mark = self._s.outdated_vote(cycle, ballot)
        return join(_wrapping_tag(mark, "warning") if mark else None)

    def suspicion(self, entry: TimelineEntry) -> str:
        """Return the warning about an entry whose key may have leaked."""
        words = self._t(
            "Cần xem lại: ký bằng khóa nghi bị lộ từ", "Needs review: its key may have leaked on"
        )
        return f"{words} {self._s.format_date(entry.suspect_from)}"

    def replacements(self, entry: TimelineEntry) -> Fragment:
        """Return links to the entries that an entry replaces or is replaced by, and any doubt about its key."""
        s, tags = self._s, []
        if old := entry.replaces:
            label = s.label("replaces", old.change)
            tags.append(_wrapping_tag([label, " ", s.position_link(old.original)]))
        if new := entry.replaced:
            label = s.label("replaced", new.change)
            tags.append(_wrapping_tag([label, " ", s.position_link(new.position)], "late"))
        if entry.suspect_from:
            tags.append(_wrapping_tag(self.suspicion(entry), "warning"))
        return join(tags)

    def file_link(
        self, sha256: str, label: Part, unit: str | None = None, cycle: str | None = None
    ) -> Fragment:
        """Return a link to a stored file. The log does not hold its name, so it is named after unit, label and year."""
        year = self._s.year_span(cycle) if cycle and parse_subject(cycle).is_cycle else None
        words = unit and self._s.name(unit), join(label).striptags(), year
        name = " - ".join(filter(None, words))[:_MAX_FILE_NAME]
        url = f"{self._s.root}/ban-lam-viec/mo-tep/{sha256}?{urlencode({'ten': name})}"
        return link(url, label, class_="file", rel="nofollow", data_sha256=sha256, data_file=name)

    def file_links(
        self,
        files: Sequence[str | Mapping[str, Any]] | None,
        label: Part,
        unit: str | None = None,
        cycle: str | None = None,
    ) -> Fragment:
        """Return links to an event's files, given as hashes or as records with a hash. Several files are numbered."""
        hashes = [file if isinstance(file, str) else file["sha256"] for file in files or ()]
        return separated(
            self.file_link(sha256, [label, f" ({number})"] if hashes[1:] else label, unit, cycle)
            for number, sha256 in enumerate(hashes, 1)
        )

    def submission_link(self, position: int, label: Part) -> Fragment:
        """Return a link to the page that shows one submission with its files and receipt."""
        return self._s.link(f"/ban-lam-viec/ban-nop/{position}", label)

    def source_document(self, record: Record) -> str:
        """Return the paper from which an entry was recorded: a link to its file, or its number and date."""
        if not record.is_file:
            return self._s.user_text(record.document)
        label = self._t("Văn bản gốc", "Source document")
        return self.file_link(record.document, label, record.unit, record.subject)

    def record_state(self, record: Record) -> Fragment:
        """Return the labels that say whether a unit accepts a record, and whether it concerns its recorder."""
        status = _RECORD_STATUSES.get(record.state, "neutral")
        state = tag(self._s.label("record state", record.state), status)
        own = tag(self._t("liên quan đến chính bên nhập", "concerns the recorder"), "warning")
        return join(state if record.unit else None, [" ", own] if record.own_unit else None)

    def record_responses(self, record: Record) -> Fragment:
        """Return a paragraph for each response to a record that gives a reason."""
        s, label = self._s, self._t("Minh chứng", "Evidence")
        paragraphs = [
            element(
                "p",
                f"{s.source_name(one.source)}, {s.format_date(one.rx)}: ",
                [s.user_text(one.reason), " "],
                self.file_links(one.evidence, label, record.unit, record.subject),
            )
            for one in record.responses
            if one.reason
        ]
        return join(paragraphs)


def _wrapping_tag(content: Part, status: str = "") -> Fragment:
    return join(" ", element("span", content, class_=f"tag wraps {status}".strip()))
