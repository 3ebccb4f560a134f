"""
The details that the log does not hold, such as a signer's name or a document's number.

A builder asks :class:`Details` for each by key and label, and gets the typed text or dots. The questions are
noted, so a form lists exactly what its documents print. The texts include personal names: they last for one
request, and are never stored or logged.
"""

import re
import unicodedata
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Final, Literal, NamedTuple

from services.portal.core.rendering.errors import InvalidDetailError
from services.portal.papers.blocks import PERSON
from thidua.excel.cells import CellFaultError, day_of
from thidua_server.rules.body_names import DOTS, SHORT_BLANK

Kind = Literal["line", "person", "text", "day", "amount", "tick"]
FIELD_PREFIX: Final = "ghi/"
"""What precedes a detail's key in the name of a form field."""
MAX_LENGTH: Final = 10_000
TICK: Final = "x"
"""The text of a detail that is ticked."""
_OF_ONE_VERSION: Final = frozenset({"so", "ngay"})
_HONORIFIC: Final = re.compile(r"^(?:ông|bà|đồng chí|đ/c)\s+", re.IGNORECASE)
_AMOUNT: Final = re.compile(r"[0-9]{1,12}|[0-9]{1,3}(?:[., ][0-9]{3}){1,3}")


class Blank(NamedTuple):
    """A detail that a document asks for. Its label is in Vietnamese, like the text that fills it."""

    key: str
    label: str
    kind: Kind
    is_optional: bool
    is_shared: bool
    assumed: str = ""
    """What the document prints unless the user types something else. The field shows it, marked as assumed."""


@dataclass(frozen=True, slots=True)
class Details:
    """
    The *typed* texts by key, and the *blanks* that have been asked for so far.

    A key with a slash, such as ``thu-truong/SYT``, is shared by all documents of an authority's year. One
    without, such as ``so``, belongs to the document that :meth:`of_document` named.
    """

    typed: Mapping[str, str] = field(default_factory=dict, repr=False)
    blanks: dict[str, Blank] = field(default_factory=dict, repr=False)
    document: str = ""
    assumptions: Mapping[str, str] = field(default_factory=dict, repr=False)
    version: int = 0

    @classmethod
    def from_form(cls, form: Mapping[str, tuple[str, ...]]) -> Details:
        """Return the details in a submitted form that has the fields of ``details.html``."""
        names = (name for name in form if name.startswith(FIELD_PREFIX))
        return cls({name.removeprefix(FIELD_PREFIX): form[name][0] for name in names})

    def of_document(self, name: str, version: int = 0) -> Details:
        """
        Return the same details for the document whose own keys begin with *name*.

        Each *version* of a corrected document has its own number and date, and shares the other texts.
        """
        return replace(self, document=f"{name}/", version=version)

    def assuming(self, texts: Mapping[str, str]) -> Details:
        """Return the same details, in which the blanks with these keys have these *texts* unless others are typed."""
        return replace(self, assumptions=texts)

    def line(self, key: str, label: str, empty: str = DOTS, *, assumed: str = "") -> str:
        """
        Return a short text, or else the *assumed* one, or else *empty*, which is dots or nothing.

        A detail is optional if leaving it out prints no dots.
        """
        is_optional = bool(assumed) or SHORT_BLANK not in empty
        return self._ask(key, label, "line", is_optional=is_optional, assumed=assumed) or empty

    def text(self, key: str, label: str, empty: str = DOTS) -> str:
        """Return a text that may have several lines, or else *empty*."""
        return self._ask(key, label, "text", is_optional=SHORT_BLANK not in empty) or empty

    def person(self, key: str, label: str) -> str:
        """Return a person's name for a sentence, with the form of address if one was typed."""
        typed = self._ask(key, label, "person")
        return typed[:1].upper() + typed[1:] or PERSON

    def signer(self, key: str, label: str, *, assumed: str = "") -> str:
        """Return the same person's name as it stands below a signature, or nothing."""
        return _HONORIFIC.sub("", self._ask(key, label, "person", assumed=assumed))

    def day(self, key: str, label: str) -> date | None:
        """Return a date; raise :class:`InvalidDetailError` if the text is not one."""
        typed = self._ask(key, label, "day")
        try:
            return day_of(typed) if typed else None
        except CellFaultError:
            fix = "Hãy ghi ngày/tháng/năm, ví dụ 20/3/2025.", "Enter day/month/year: 20/3/2025."
            raise InvalidDetailError(self._full(key), label, *fix) from None

    def amount(self, key: str, label: str) -> int | None:
        """Return an amount in đồng; raise :class:`InvalidDetailError` if the text is not one."""
        typed = self._ask(key, label, "amount")
        if typed and not _AMOUNT.fullmatch(typed):
            fix = "Hãy ghi số đồng, ví dụ 2.340.000.", "Enter whole đồng, such as 2340000."
            raise InvalidDetailError(self._full(key), label, *fix)
        return int(re.sub(r"\D", "", typed)) if typed else None

    def is_ticked(self, key: str, label: str) -> bool:
        """Return whether the user confirms *label*; raise :class:`InvalidDetailError` if the text is no tick."""
        typed = self._ask(key, label, "tick", is_optional=True)
        if typed and typed != TICK:
            fix = f"Hãy ghi “{TICK}” hoặc để trống.", f"Enter “{TICK}”, or leave it empty."
            raise InvalidDetailError(self._full(key), label, *fix)
        return bool(typed)

    def _full(self, key: str) -> str:
        if self.version and key in _OF_ONE_VERSION:
            return f"{self.document}sua-{self.version}/{key}"
        return key if "/" in key else self.document + key

    def _ask(
        self, key: str, label: str, kind: Kind, *, is_optional: bool = False, assumed: str = ""
    ) -> str:
        full = self._full(key)
        if self.assumptions.get(key):
            assumed = self.assumptions[key]
            is_optional = True
        self.blanks.setdefault(full, Blank(full, label, kind, is_optional, "/" in key, assumed))
        typed = unicodedata.normalize("NFC", self.typed.get(full, ""))
        if len(typed) > MAX_LENGTH:
            fix = f"Hãy rút còn {MAX_LENGTH} ký tự.", f"Shorten it to {MAX_LENGTH} characters."
            raise InvalidDetailError(full, label, *fix)
        lines = (" ".join(line.split()) for line in typed.splitlines())
        return ("\n" if kind == "text" else " ").join(filter(None, lines)) or assumed
