"""A simulated desk user who opens a key file, finds a task, fills in its form and signs, using only visible controls."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

from playwright.sync_api import Locator, Page, expect

from services.portal.core.desk.request_context import ROOT, SANDBOX_TIME
from services.portal.core.forms.form_parsing import format_input, to_form_input
from tests.portal.support.navigation import listed_forms, task_pages
from tests.portal.support.review_questions import confirm_all
from tests.shared.server.browser.actions import follow
from thidua.contracts.ballots import VoteCast, VoteCorrected
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.forms.field_specs import FieldSpec
lazy from services.tools.demo.format import Line

PASSPHRASE: Final = "mot cum tu du dai"
_ELSE: Final = """(meant) => [...new Set([...document.getElementById("form").elements]
  .filter((one) => one.name && !meant.includes(one.name) && (one.type === "checkbox" ? one.checked
    : ["text", "textarea", "select-one"].includes(one.type) && one.value))
  .map(({ name }) => name))]"""
"""A script that lists the form fields that are filled in but are not among the intended ones."""


def _named_lines(shapes: Sequence[FieldSpec], data: Mapping[str, Any]) -> dict[str, str]:
    """Map each generated row name in *data* to the form field that contains it."""
    return {
        row[part.name]: f"{shape.name}/{place}/{part.name}"
        for shape in shapes
        for part in shape.parts
        if part.words.made
        for place, row in enumerate(data.get(shape.name, ()))
    }


def _is_ticked_by_default(shapes: Sequence[FieldSpec], name: str) -> bool:
    """Return whether the field *name* is a checkbox whose tick means the same as leaving it out of the event."""
    first, _, rest = name.partition("/")
    if first.isdigit():
        return _is_ticked_by_default(shapes, rest)
    return any(
        _is_ticked_by_default(shape.parts, rest) if rest else shape.ticked
        for shape in shapes
        if shape.name == first
    )


def wait_for_outcome(page: Page) -> None:
    """Wait until the page reports that the signed event was recorded or refused."""
    recorded = page.locator("#outcome", has_text="Đã ghi")
    expect(recorded.or_(page.locator("#outcome.wrong"))).to_be_attached()


@dataclass
class Person:
    """An employee of one office, with their own browser and key file."""

    page: Page
    site: str
    code: str
    key: Path
    files: Path
    _has_key: bool = field(default=False)

    def publish_event(self, line: Line, task: Task, shapes: Sequence[FieldSpec]) -> None:
        """Submit the event of *line* through the form of *task*."""
        page = self.page
        if not self._has_key:
            self._open_key()
        form = f"{ROOT}/{self.code}/{task.name}"
        pages = task_pages(self._open, self.code, task.scope)
        next(path for path, text in pages if form in "".join(listed_forms(text)))
        link = page.locator(f"a[href^='{form}']").first
        if link.count():
            self._unfold(link)
            follow(link)
        else:
            # A tab holds all of this task, so only a bookmark leads to its form.
            self._open(form)
        if not shapes:
            # The task opens on its review page, but the sandbox's time is a field of the form.
            self._press("Sửa lại")
        typed = self._in_rows_of_criteria(to_form_input(shapes, line.data))
        lines = _named_lines(shapes, line.data)
        for name, texts in typed.items():
            if lines.keys().isdisjoint(texts):
                self._fill(name, texts)
        for name in page.evaluate(_ELSE, [*typed, SANDBOX_TIME]):
            if not _is_ticked_by_default(shapes, name):
                self._fill(name, ("",))
        for name, texts in typed.items():
            if lines.keys() & set(texts) and name not in lines.values():
                values = (self._fields(lines[text]).first.input_value() for text in texts)
                self._fill(name, tuple(values))
        self._fill(SANDBOX_TIME, (format_input("moment", line.time.isoformat()),))
        if line.type in {VoteCast.TYPE, VoteCorrected.TYPE}:
            page.locator("#sign").click()
            expect(page.locator("#entries a")).to_be_visible()
            return
        self._press("Kiểm tra và xem lại")
        expect(page.locator("#sign:enabled, #wrong").first).to_be_attached()
        assert page.locator("#sign").is_visible(), (line, page.locator("main").inner_text())
        confirm_all(page)
        page.locator("#sign").click()
        wait_for_outcome(page)
        assert "Đã ghi" in page.locator("#outcome").inner_text(), line

    def _open(self, path: str) -> str:
        self.page.goto(f"{self.site}{path}")
        return self.page.content()

    def _in_rows_of_criteria(self, typed: dict[str, tuple[str, ...]]) -> dict[str, tuple[str, ...]]:
        """Move a cross-check's findings to the rows in which the form shows their criteria."""
        moved = {}
        for name, texts in typed.items():
            row, _, column = name.rpartition("/")
            if name.startswith("findings/"):
                [code] = typed[f"{row}/criterion"]
                heading = self.page.locator(f'[name$="/criterion"][value="{code}"]')
                row = str(heading.get_attribute("name")).rpartition("/")[0]
            moved[f"{row}/{column}" if row else name] = texts
        return moved

    def _open_key(self) -> None:
        self.page.goto(f"{self.site}{ROOT}/khoa")
        expect(self.page.locator("#ready")).to_have_js_property("hidden", True)
        self.page.locator("#by-file summary").click()
        self.page.locator("#file-key").set_input_files(self.key)
        self.page.locator("#file-words").fill(PASSPHRASE)
        self.page.locator("#file [type=submit]").click()
        expect(self.page.locator("#open")).to_be_visible()
        self._has_key = True

    def _unfold(self, element: Locator) -> None:
        """Open every closed ``details`` around *element*, outermost first."""
        summaries = element.locator("xpath=ancestor::details[not(@open)]/summary")
        while summaries.count():
            summaries.first.click()

    def _fields(self, name: str) -> Locator:
        upload = self.page.locator(f'.files[data-name="{name}"] input[type=file]')
        return upload if upload.count() else self.page.locator(f'[name="{name}"]')

    def _fill(self, name: str, texts: tuple[str, ...]) -> None:
        while not (fields := self._fields(name)).count():
            self._add_rows(name)
        first = fields.first
        kind = first.evaluate("field => field.type")
        if kind == "hidden":
            return
        self._unfold(first)
        match kind:
            case "file":
                self._upload(first, name, texts)
            case "radio" | "checkbox":
                # A lone checkbox shares its name with a hidden field, which sends "no".
                for option in fields.and_(self.page.locator(f"[type={kind}]")).all():
                    if option.is_checked() is not (option.get_attribute("value") in texts):
                        option.click()
            case "select-one":
                first.select_option(value=texts[0])
            case _ if first.input_value() != texts[0]:
                first.fill(texts[0])
            case _:
                pass

    def _add_rows(self, name: str) -> None:
        """Add rows to the table that has no row yet for the field *name*."""
        parts = name.split("/")
        for length in range(1, len(parts)):
            table, row = "/".join(parts[:length]), "/".join(parts[: length + 1])
            button = self.page.locator(f'button[name=sua][value="{table}"]').first
            in_row = self.page.locator(f'[name^="{row}/"], [data-name^="{row}/"]')
            if button.count() and not in_row.count():
                self._unfold(button)
                follow(button)
                return
        raise AssertionError((name, self.page.locator("main").inner_text()))

    def _upload(self, chooser: Locator, name: str, texts: tuple[str, ...]) -> None:
        """Upload a PDF for each file that the line names; the store rejects unknown formats."""
        uploaded = self.page.locator(f'.files[data-name="{name}"] li button')
        for index, text in enumerate(texts):
            paper = self.files / f"{json.loads(text)['sha256'][:12]}.pdf"
            paper.write_bytes(b"%PDF-1.7\n" + paper.name.encode() + b"\n%%EOF\n")
            chooser.set_input_files(paper)
            expect(uploaded.nth(index)).to_be_attached()

    def _press(self, label: str) -> None:
        follow(self.page.locator("main").get_by_role("button", name=label, exact=True).first)
