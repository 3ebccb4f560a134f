"""
Pieces of a page that carry their plain text and their typed value beside their HTML.

A table's cells are made of these, so its download never has to read the HTML.
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import Final, TypeAlias

from markupsafe import Markup, escape

Value: TypeAlias = int | Decimal | date
Part: TypeAlias = "str | int | Sequence[Part] | None"
"""Text, a number, a fragment, or a list of them in order. ``None`` and an undefined expression are left out."""
_Content: TypeAlias = "tuple[str, str | None, Value | None]"

_NEW_LINE_ELEMENTS: Final = ("li", "p")


class Figure(str):  # noqa: SLOT000 - a subclass of str cannot have slots
    """A formatted number or date that keeps its exact value."""

    value: Value


class Fragment(Markup):
    """
    HTML with its plain ``text`` and, if it shows a single number or date, that ``value``.

    The text is ``None`` if some of the HTML came without one, for example from a macro or from ``~``.
    """

    text: str | None = None
    value: Value | None = None
    remarked: tuple[Part, Part] | None = None
    """The value and the remark that it consists of, which a download puts in separate columns."""


def figure(text: str, value: Value) -> Figure:
    """Return *text* as the formatted form of *value*."""
    result = Figure(text)
    result.value = value
    return result


def fragment(html: str, text: str | None, value: Value | None = None) -> Fragment:
    """Return a fragment of *html*, which must be escaped already."""
    # A page makes thousands of these, so Markup's own constructor is skipped.
    result = str.__new__(Fragment, html)
    result.text, result.value = text, value
    return result


def join(*parts: Part) -> Fragment:
    """Return the parts one after the other, with nothing between them."""
    return fragment(*_concatenate(parts))


def separated(parts: Iterable[Part], separator: Part = ", ") -> Fragment:
    """Return the parts with *separator* between them."""
    return join([[separator, part] if index else part for index, part in enumerate(parts)])


def element(name: str, *parts: Part, **attributes: object) -> Fragment:
    """
    Return an HTML element around the parts, with those attributes that have a value.

    ``data_key`` stands for ``data-key``, and ``class_`` for ``class``.
    """
    html, text, value = _concatenate(parts)
    if text is not None and name in _NEW_LINE_ELEMENTS:
        text = f"\n{text}"
    written = _format_attributes(attributes) if attributes else ""
    return fragment(f"<{name}{written}>{html}</{name}>", text, value)


def with_remark(value: Part, remark: Part) -> Fragment:
    """Return a *value* that is followed by a *remark* on it."""
    result = join(value, remark)
    result.remarked = (value, remark)
    return result


def split_remarks(part: Part) -> tuple[Part, Part]:
    """Return a part without its remarks, and those remarks."""
    if isinstance(part, Fragment) and part.remarked:
        return part.remarked
    if isinstance(part, (list, tuple)):
        pairs = [split_remarks(one) for one in part]
        return [value for value, _ in pairs], [remark for _, remark in pairs]
    return part, None


def page_only(*parts: Part) -> Fragment:
    """Return parts that a page shows and a download leaves out."""
    return fragment(_concatenate(parts)[0], "")


def file_only(*parts: Part) -> Fragment:
    """Return parts that a download has and a page leaves out."""
    result = fragment("", *_concatenate(parts)[1:])
    result.remarked = split_remarks(parts)
    return result


def _format_attributes(attributes: Mapping[str, object]) -> str:
    return "".join(
        f" {name.rstrip('_').replace('_', '-')}" + ("" if value is True else f'="{escape(value)}"')
        for name, value in attributes.items()
        if value
    )


def _concatenate(parts: Sequence[Part]) -> _Content:
    """Return the HTML and the text of all parts, and the value of the only part that has any text."""
    if len(parts) == 1:
        return _content_of(parts[0])
    htmls, texts, values = [], [], []
    for part in parts:
        html, text, value = _content_of(part)
        htmls.append(html)
        texts.append(text)
        if text and not text.isspace():
            values.append(value)
    whole = None if None in texts else "".join(filter(None, texts))
    return "".join(htmls), whole, values[0] if len(values) == 1 else None


def _content_of(part: Part) -> _Content:
    if isinstance(part, Fragment):
        return part, part.text, part.value
    if isinstance(part, (list, tuple)):
        return _concatenate(part)
    if isinstance(part, Markup):
        return part, None, None
    if part is None:
        return "", "", None
    value = part.value if isinstance(part, Figure) else part if isinstance(part, int) else None
    # As in a browser, only an element starts a new line.
    return escape(part), str(part).replace("\n", " "), value


LINE_BREAK: Final = fragment("<br>", "\n")
