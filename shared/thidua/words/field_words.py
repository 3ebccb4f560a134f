"""The description of a form field, which event types and the table of common fields both use."""

from typing import Final, Literal, NamedTuple

Known = Literal[
    "",
    "unit",
    "cluster",
    "authority",
    "tied",
    "title",
    "award",
    "about",
    "criterion",
    "target",
    "example",
    "document",
    "class",
    "holder",
    "recorder",
    "scorer",
]
"""The kinds of object in a cycle that a form offers by name, so that users do not have to type codes."""


class FieldWords(NamedTuple):
    """
    The label, help text and input options of one form field.

    - ``known``: the kind of object whose names are offered as choices.
    - ``codes``: the kind of code that the field contains.
    - ``given``: marks a prefilled, read-only field of a table row, such as the criterion in a score sheet.
    - ``made``: the prefix of the identifier that the form generates for each new table row. If ``known`` is
      also set, the choices are the rows of the same table.
    """

    vi: str
    en: str
    help_vi: str = ""
    help_en: str = ""
    known: Known = ""
    codes: str = ""
    given: bool = False
    made: str = ""


KIND_NAME: Final = FieldWords(
    "Tên loại",
    "Name of the kind",
    "Ví dụ Trường tiểu học, Kỷ niệm chương. Để trống nếu không cần nói rõ hơn.",
    "Use your own term; leave it empty if no more detail is needed.",
)
