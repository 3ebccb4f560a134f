"""What a document states, in a form in which two of its versions can be compared."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from difflib import SequenceMatcher
from itertools import zip_longest
from typing import Final, NamedTuple

from services.portal.papers import blocks as b
from thidua_server.rules.body_names import SHORT_BLANK
lazy from services.portal.papers.document_data import DocumentData

_NAME: Final = re.compile("\0([^\0]+)\0([^\0]+)\0")
"""What stands for a name in a text: a label and the code of its bearer. No text of the log has this character."""
_BLANK: Final = re.compile(f"(?:{SHORT_BLANK})+")
_NUMBERED: Final = re.compile(r"\d\. ([^:]{1,30}): (.+)")
_CLAUSE_END: Final = re.compile(r"[.,;:](?: |$)")
_COMPUTED_COLUMNS: Final = frozenset({"TT", "Tỷ lệ"})
_NOTHING: Final = "(không có)"
_CONCLUSION: Final = "kết luận"
"""The name under which the sentences that conclude a table count as one of its rows."""


class Difference(NamedTuple):
    """A value that two versions state differently: its topic, its row if it is in a table, and the two texts."""

    topic: str
    row: str
    before: str
    after: str
    fills_blank: bool = False

    @property
    def place(self) -> str:
        return ", ".join(filter(None, (self.topic, self.row)))


@dataclass(frozen=True, slots=True)
class Statements:
    """
    The *texts* of a document, by topic and table row.

    The *names* of units and awards are kept apart, so that a corrected name is one difference and its rows still match.
    """

    texts: dict[tuple[str, str], list[str]] = field(default_factory=dict)
    names: dict[str, str] = field(default_factory=dict)

    def differences(self, later: Statements) -> list[Difference]:
        """Return what *later* states differently. A value that several sentences repeat is returned once."""
        found = [
            Difference(_NAME.sub(r"\1", key), "", name, later.names[key])
            for key, name in self.names.items()
            if later.names.get(key, name) != name
        ]
        first, second = self._comparable_with(later), later._comparable_with(self)
        implied = _implied_by_rows(first, second)
        for place in (one for one in first | second if one not in implied):
            topic, row = (_spell(part, self.names | later.names) for part in place)
            for old, new in _pairs(first.get(place, []), second.get(place, [])):
                before, after = _changed_clauses(old, new)
                before, after = _spell(before, self.names), _spell(after, later.names)
                if before != after:
                    was, now = (_BLANK.sub("(chưa ghi)", x) or _NOTHING for x in (before, after))
                    found.append(Difference(topic, row, was, now, _fills_blank(before, after)))
        return [*{(x.row and x.place, x.before, x.after): x for x in found}.values()]

    def _comparable_with(self, other: Statements) -> dict[tuple[str, str], list[str]]:
        """Return the texts with the names spelled out that *other* does not keep apart, such as that of a former member."""
        names = {key: key if key in other.names else name for key, name in self.names.items()}
        found: dict[tuple[str, str], list[str]] = {}
        for (topic, row), texts in self.texts.items():
            place = _spell(topic, names), _spell(row, names)
            found.setdefault(place, []).extend(_spell(text, names) for text in texts)
        return found

    def amended(self, before: Statements, after: Statements) -> Statements:
        """Return these statements as if they had always included the change from *before* to *after*."""
        texts = dict(self.texts)
        for place in before.texts | after.texts:
            own, old, new = (version.texts.get(place, []) for version in (self, before, after))
            changed = dict(_pairs(old, new))
            texts[place] = new if own == old else [changed.get(text, text) for text in own]
        kept = {key: name for key, name in self.names.items() if before.names.get(key) != name}
        return Statements(texts, self.names | after.names | kept)


def read_statements(data: DocumentData, paper: b.OfficialDocument | None) -> Statements:
    """Return what *paper*, which was built from *data*, states."""
    found = Statements()
    if paper is None:
        return found
    data = data.as_of_date(paper.day)
    titles = data.regulation.titles if data.regulation else ()
    keys = {data.cluster_name: f"\0Tên\0{data.cluster}\0"}
    keys |= {title.name_vi: f"\0Tên danh hiệu\0{title.code}\0" for title in titles}
    keys |= {data.unit_full_name(unit): f"\0Tên đơn vị\0{unit}\0" for unit in data.units}
    longest_first = "|".join(map(re.escape, sorted(keys, key=len, reverse=True)))
    names = re.compile(rf"(?<!\w)(?:{longest_first})(?!\w)")

    def set_apart(name: re.Match[str]) -> str:
        found.names[keys[name[0]]] = name[0]
        return keys[name[0]]

    for parts in _texts(paper):
        topic, row, text = (names.sub(set_apart, part) for part in parts)
        found.texts.setdefault((topic, row), []).append(text)
    return found


def _texts(paper: b.OfficialDocument) -> Iterator[tuple[str, str, str]]:
    """Yield the topic, the table row if any, and the wording of each part of the signed text."""
    section = topic = "Nội dung"
    for block in paper.blocks:
        match block:
            case b.Heading() | b.Subheading():
                # Its number changes when another section is added.
                section = topic = block.text.partition(" ")[2]
            case b.Annex():
                section = topic = block.title.capitalize()
            case b.Paragraph(concludes_table=True):
                yield topic, _CONCLUSION, block.text
            case b.Paragraph() if numbered := _NUMBERED.fullmatch(block.text):
                yield numbered[1], "", numbered[2]
            case b.Paragraph():
                topic = block.label.removesuffix(":") or section
                yield topic, "", block.text
            case b.BulletList():
                yield from ((section, "", text) for text in block.texts)
            case b.Table():
                yield from ((topic, *row) for row in _rows(block))
            case _:
                label, texts = _formal_part(block)
                yield from ((label, "", text) for text in texts)


def _formal_part(block: b.Block) -> tuple[str, tuple[str, ...]]:
    match block:
        case b.Letterhead():
            return "Tiêu đề", (block.parent, block.issuer, block.number, block.place)
        case b.Title():
            return "Trích yếu", (block.subject,)
        case b.Addressees():
            return "Kính gửi", block.names
        case b.LegalBases():
            return "Căn cứ", block.texts
        case b.Signatures():
            return "Phần ký", (*(", ".join(one.roles) for one in block.places), *block.recipients)
        case _:
            return "", ()


def _rows(table: b.Table) -> Iterator[tuple[str, str]]:
    named = next(n for n, column in enumerate(table.columns) if not column.figures)
    for row in table.rows:
        cells = (
            # A column has as many decimal places as its longest number, which may be in another row.
            f"{column.heading.lower()} {re.sub(r'(,[0-9]+?)0+$', lambda x: x[1], text)}"
            for n, (column, text) in enumerate(zip(table.columns, row, strict=True))
            if n != named and column.heading not in _COMPUTED_COLUMNS
        )
        yield row[named], "; ".join(cells)


def _implied_by_rows(
    old: dict[tuple[str, str], list[str]], new: dict[tuple[str, str], list[str]]
) -> set[tuple[str, str]]:
    """Return the places of a changed table's introduction and conclusion, if they are gone. Its rows show why."""
    prose = ("", _CONCLUSION)
    changed = {
        topic
        for (topic, row), texts in old.items()
        if row not in prose and new.get((topic, row)) != texts
    }
    return {(topic, row) for topic in changed for row in prose} - new.keys()


def _pairs(old: list[str], new: list[str]) -> Iterator[tuple[str, str]]:
    """Yield each text that differs with the one that took its place. Either may be empty."""
    for step, i, j, k, m in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if step != "equal":
            yield from zip_longest(old[i:j], new[k:m], fillvalue="")


def _changed_clauses(old: str, new: str) -> tuple[str, str]:
    """Return two versions of a text without the clauses that they share."""
    # A number after a colon means nothing without the words before it.
    first, second = (_CLAUSE_END.split(re.sub(r": (?=\d)", " ", text)) for text in (old, new))
    pairs = list(_pairs(first, second)) if old and new else []
    before, after = ("; ".join(filter(None, x)) for x in zip(*pairs or [(old, new)], strict=True))
    return (before, after) if before != after else (old, new)


def _spell(text: str, names: dict[str, str]) -> str:
    return _NAME.sub(lambda key: names[key[0]], text)


def _fills_blank(before: str, after: str) -> bool:
    return bool(after) and all(SHORT_BLANK in clause for clause in before.split("; "))
