"""A person at the desk: opens a key file, finds a task, fills in its form, signs; by visible controls alone."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final

from services.portal.desk.form_parsing import format_input, to_form_input
from services.portal.desk.request_context import ROOT, SANDBOX_TIME

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence
    from pathlib import Path

    from services.portal.desk.field_specs import FieldSpec
    from services.portal.desk.tasks import Task
    from services.tools.scenarios.format import Line
    from tests.shared.browser.chromium import Browser

PASSPHRASE: Final = "mot cum tu du dai"
_FOUND: Final = """((name) => {
  const files = document.querySelector(`.files[data-name="${name}"]`);
  const all = files ? [files.querySelector("input[type=file]")] : [...document.getElementsByName(name)];
  return all.map((one, place) => {
    one.id ||= `${name.replaceAll("/", "-")}-${place}`;
    const options = [...(one.options ?? [])].map((option) => option.value);
    return { id: one.id, type: one.type, value: one.value, checked: one.checked ?? false, options };
  });
})"""

_FOLDED: Final = """((id) => {
  let fold = null;
  for (let one = document.getElementById(id).parentElement.closest("details"); one; one = one.parentElement.closest("details"))
    if (!one.open) fold = one;
  if (fold) fold.querySelector("summary").id = "fold";
  return fold !== null;
})"""
"""Whether the element is folded away; what it is in gets the id ``fold`` on its summary."""
_SHORT_TABLE: Final = """((name) => {
  const parts = name.split("/");
  for (let length = 1; length < parts.length; length += 1) {
    const button = document.querySelector(`button[name=sua][value="${parts.slice(0, length).join("/")}"]`);
    const line = parts.slice(0, length + 1).join("/");
    if (button && !document.querySelector(`[name^="${line}/"], [data-name^="${line}/"]`)) {
      button.id = "more";
      return true;
    }
  }
  return false;
})"""
"""Finds the table that has no line for a field."""
_ELSE: Final = """((meant) => [...new Set([...document.getElementById("form").elements]
  .filter((one) => one.name && !meant.includes(one.name) && (one.type === "checkbox" ? one.checked
    : ["text", "textarea", "select-one"].includes(one.type) && one.value))
  .map(({ name }) => name))])"""
"""What is filled in beside what is meant."""


def _named_lines(shapes: Sequence[FieldSpec], data: Mapping[str, Any]) -> dict[str, str]:
    """The names that lines of tables get in *data*, each with the field that holds it."""
    return {
        row[part.name]: f"{shape.name}/{place}/{part.name}"
        for shape in shapes
        for part in shape.parts
        if part.words.made
        for place, row in enumerate(data.get(shape.name, ()))
    }


@dataclass
class Person:
    """Who works for one office, with a browser profile and a key file of their own."""

    browser: Browser
    site: str
    code: str
    key: Path
    files: Path
    _has_key: bool = field(default=False)

    def says(self, line: Line, task: Task, shapes: Sequence[FieldSpec]) -> None:
        """Say what *line* says, by the form of *task*."""
        self.browser.profile(self.code)
        if not self._has_key:
            self._open_key()
        self.browser.open(f"{self.site}{ROOT}/{self.code}")
        self._follow(f"{ROOT}/{self.code}/{task.name}")
        if not shapes:
            # It is ready to be signed at once; the sandbox's time stands in its form.
            self._press("Sửa lại")
        typed = to_form_input(shapes, line.data)
        lines = _named_lines(shapes, line.data)
        for name, texts in typed.items():
            if lines.keys().isdisjoint(texts):
                self._fill(name, texts)
        self._clear_but(typed)
        for name, texts in typed.items():
            if lines.keys() & set(texts) and name not in lines.values():
                self._fill(name, tuple(self._value(lines[one]) for one in texts))
        self._fill(SANDBOX_TIME, (format_input("moment", line.time.isoformat()),))
        self._press("Kiểm tra và xem lại")
        self.browser.until(
            "document.getElementById('sign')?.disabled === false || document.getElementById('wrong')"
        )
        assert self.browser.sees("sign"), (line, self.browser.text())
        self.browser.click("sign")
        self.browser.until("/Đã ghi|wrong/.test(outcome.textContent + outcome.className)")
        assert "Đã ghi" in self.browser.text("outcome"), (line, self.browser.text())

    def _open_key(self) -> None:
        self.browser.open(f"{self.site}{ROOT}/khoa")
        self.browser.until("document.getElementById('ready')?.hidden !== false")
        self.browser.choose_file("file-key", self.key)
        self.browser.click("file-words")
        self.browser.type(PASSPHRASE)
        self.browser.click_submit("file")
        self.browser.shows("open")
        self._has_key = True

    def _follow(self, path: str) -> None:
        """Click a link."""
        link = f"document.querySelector(`a[href$='{path}']`)"
        assert self.browser.run(f"{link} !== null"), (path, self.browser.text())
        self.browser.run(f"{link}.id = 'wanted'")
        self._unfold("wanted")
        self.browser.leave_by("wanted")

    def _unfold(self, id_: str) -> None:
        """Open all that the element is folded away in, from the outside."""
        while self.browser.run(f"{_FOLDED}({json.dumps(id_)})"):
            self.browser.click("fold")
            self.browser.run("document.getElementById('fold').removeAttribute('id')")

    def _fill(self, name: str, texts: tuple[str, ...]) -> None:
        while not (found := self.browser.run(f"{_FOUND}({json.dumps(name)})")):
            self._ask_for_lines(name)
        first = found[0]
        if first["type"] != "hidden":
            self._unfold(first["id"])
        match first["type"]:
            case "hidden":
                pass
            case "file":
                self._choose(first["id"], name, texts)
            case "radio" | "checkbox":
                for one in found:
                    if one["checked"] is not (one["value"] in texts):
                        self.browser.click(one["id"])
            case "select-one":
                self.browser.run(f"document.getElementById({first['id']!r}).focus()")
                wanted, now = (
                    first["options"].index(texts[0]),
                    first["options"].index(first["value"]),
                )
                self.browser.press(
                    "ArrowDown" if wanted > now else "ArrowUp", times=abs(wanted - now)
                )
            case _ if first["value"] != texts[0]:
                self.browser.click(first["id"])
                self.browser.run(f"document.getElementById({first['id']!r}).select()")
                self.browser.type(texts[0])
            case _:
                pass

    def _ask_for_lines(self, name: str) -> None:
        """The table that *name* belongs to has too few lines."""
        assert self.browser.run(f"{_SHORT_TABLE}({json.dumps(name)})"), (name, self.browser.text())
        self._unfold("more")
        self.browser.leave_by("more")

    def _value(self, name: str) -> str:
        return str(self.browser.run(f"document.getElementsByName({name!r})[0].value"))

    def _clear_but(self, typed: Collection[str]) -> None:
        """Empty what stands in the form and is not meant."""
        for one in self.browser.run(f"{_ELSE}({json.dumps([*typed, SANDBOX_TIME])})"):
            self._fill(one, ("",))

    def _choose(self, id_: str, name: str, texts: tuple[str, ...]) -> None:
        """Choose a file for each that the line names; the store takes only what it can tell the kind of."""
        for number, text in enumerate(texts, 1):
            paper = self.files / f"{json.loads(text)['sha256'][:12]}.pdf"
            paper.write_bytes(b"%PDF-1.7\n" + paper.name.encode() + b"\n%%EOF\n")
            self.browser.choose_file(id_, paper)
            held = f"document.querySelectorAll(`.files[data-name='{name}'] li button`).length"
            self.browser.until(f"{held} >= {number}")

    def _press(self, words: str) -> None:
        id_ = self.browser.run(
            "(() => { const one = [...document.querySelectorAll('main button')]"
            f".find((each) => each.checkVisibility() && each.textContent.trim() === {words!r});"
            " one.id ||= 'pressed'; return one.id; })()"
        )
        self.browser.leave_by(id_)
