"""A unit's dossier as one file: the files it sent, the year's papers, and a list of both with fingerprints and what is missing."""

from __future__ import annotations

from dataclasses import dataclass
from hashlib import sha256
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.documents.blocks import Column, Heading, Items, Line, Paper, Table, Title
from services.portal.documents.files import File, files_of
from services.portal.documents.packing import packed
from services.portal.documents.papers import KINDS
from services.reporting.projections.awards import awards_of
from services.reporting.projections.dossiers import dossiers_of
from services.reporting.projections.requirements import lacking, required_papers
from services.reporting.projections.scores import evidence
from services.reporting.projections.timeline import newest_moment
from services.reporting.projections.unit_queries import names

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from services.portal.documents.boxes import Boxes
    from services.portal.documents.footing import Footing
    from services.reporting.reading import Reading

MOST_BYTES: Final = 200_000_000
"""What the files of one dossier may hold together: more than a document system takes."""
_OF_UNIT: Final = ("dang-ky", "tu-cham-diem", "bien-ban-kiem-tra", "bao-cao-thanh-tich", "bien-ban-hoi-dong")  # fmt: skip
_OF_CLUSTER: Final = ("xep-hang", "bien-ban-kiem-phieu", "bien-ban-hoi-nghi", "to-trinh")
Draft = tuple[str, File]
"""What a paper is called, and its file."""


class Attached(NamedTuple):
    """A file that the unit sent with its dossier: its name in the archive, what it is, and its hash."""

    name: str
    called: str
    sha256: str


@dataclass(frozen=True, slots=True)
class Dossier:
    """
    What the archive holds: *files* are made here, *attached* lie in the evidence store.

    *missing* names the papers that the authority asks for and the unit has not sent; it is ``None`` without such a list.
    """

    name: str
    files: tuple[File, ...]
    attached: tuple[Attached, ...]
    missing: tuple[str, ...] | None

    def archive(self, contents: Iterable[bytes] = ()) -> bytes:
        """The ZIP with the *contents* of the attached files in their order; without them, what can be made from the log."""
        files = [(one.name, one.content) for one in self.files]
        sent = zip((one.name for one in self.attached), contents, strict=False)
        return packed([*files, *sent])


def sent_by(read: Reading, cycle: str, unit: str) -> tuple[Attached, ...]:
    """The files of a unit's dossier, those added later last."""
    found = next((one for one in dossiers_of(read, cycle) if one.unit == unit), None)
    told = [*found.documents, *found.added] if found else []
    attached = []
    for place, one in enumerate(told, 1):
        stored = read.rows(evidence, sha256=one["sha256"])
        # The store's own name for a file ends with what it found it to be.
        known = [row["name"].rpartition(".")[2] for row in stored if row["position"]]
        ending = known[0] if known and known[0].isalnum() else "bin"
        name = f"da-gui/{place:02}-{one['kind']}.{ending}"
        attached.append(Attached(name, one["name"], one["sha256"]))
    return tuple(attached)


def missing_of(read: Reading, cycle: str, unit: str) -> tuple[str, ...] | None:
    """The names of the papers that the unit's dossier still needs; ``None`` while the authority has set no list."""
    asked = required_papers(read, cycle)
    if asked is None:
        return None
    found = next((one for one in dossiers_of(read, cycle) if one.unit == unit), None)
    proposed = [one.award for one in awards_of(read, cycle).rows if one.unit == unit]
    kinds = {one["kind"] for one in (*found.documents, *found.added)} if found else set()
    titles = found.titles if found and found.titles else proposed
    return tuple(one.name_vi for one in lacking(asked, titles, kinds))


def common_drafts(read: Reading, boxes: Boxes, cycle: str, footing: Footing) -> list[Draft]:
    """The papers about the whole cluster, which are the same in every unit's dossier."""
    return _drafts(read, boxes, cycle, footing, _OF_CLUSTER)


def dossier_of(
    read: Reading,
    boxes: Boxes,
    cycle: str,
    unit: str,
    footing: Footing,
    common: Sequence[Draft] | None = None,
) -> Dossier | None:
    """
    The dossier of a unit that was proposed for something; ``None`` for any other.

    Who makes several dossiers makes what is *common* to them once.
    """
    if unit not in {one.unit for one in awards_of(read, cycle).rows}:
        return None
    if common is None:
        common = common_drafts(read, boxes, cycle, footing)
    drafts = [*_drafts(read, boxes, cycle, footing, _OF_UNIT, unit), *common]
    from services.portal.documents.word import to_word  # noqa: PLC0415 - a start needs no Word

    attached, missing = sent_by(read, cycle, unit), missing_of(read, cycle, unit)
    papers = [file for _, file in drafts]
    prints = [(one.name, sha256(one.content).hexdigest()) for one in papers]
    called = [
        (f"{name} ({file.name})", digest)
        for (name, file), (_, digest) in zip(drafts, prints, strict=True)
    ]
    listed = _list(read, cycle, unit, attached, called, missing)
    told = File("danh-muc.docx", to_word(listed, footing))
    prints = [(told.name, sha256(told.content).hexdigest()), *prints]
    sums = [*prints, *((one.name, one.sha256) for one in attached)]
    text = "".join(f"{digest}  {name}\n" for name, digest in sums)
    _, cluster, year = cycle.split("/")
    return Dossier(
        f"ho-so-{cluster}-{year}-{unit}-{footing.position}.zip",
        (told, File("SHA256SUMS", text.encode()), *papers),
        attached,
        missing,
    )


def _drafts(
    read: Reading,
    boxes: Boxes,
    cycle: str,
    footing: Footing,
    codes: Iterable[str],
    unit: str | None = None,
) -> list[Draft]:
    return [
        (KINDS[code].vi, File(f"lap-tu-so/{file.name}", file.content))
        for code in codes
        for file in files_of(read, boxes, cycle, footing, code, unit)
    ]


def _list(
    read: Reading,
    cycle: str,
    unit: str,
    attached: Iterable[Attached],
    prints: Iterable[tuple[str, str]],
    missing: tuple[str, ...] | None,
) -> Paper:
    """The list that lies on top: what was sent, what is missing, what was made from the log."""
    sent = [(f"{one.called} ({one.name})", one.sha256) for one in attached]
    state: tuple[Line | Items, ...]
    if missing is None:
        state = (Line("Cơ quan chủ trì chưa quy định thành phần hồ sơ của năm nay."),)
    elif missing:
        state = (Line("Còn thiếu theo quy định của cơ quan chủ trì:"), Items(missing))
    else:
        state = (Line("Đủ thành phần theo quy định của cơ quan chủ trì."),)
    year = cycle.rpartition("/")[2]
    moment = newest_moment(read)
    if moment is None:
        msg = f"{cycle} is known from entries, and each has its moment"
        raise AssertionError(msg)
    return Paper(
        f"Danh mục hồ sơ của {unit}, {cycle}",
        moment,
        (
            Title("DANH MỤC HỒ SƠ", f"Đề nghị khen thưởng năm {year}, {names(read).full(unit)}"),
            Heading("I. Thành phần hồ sơ"),
            *state,
            Heading("II. Văn bản đơn vị đã gửi"),
            _prints("Văn bản đã gửi", sent) if sent else Line("Đơn vị chưa gửi văn bản nào."),
            Heading("III. Bản nháp lập từ sổ thi đua, để đối chiếu hoặc để điền và ký"),
            _prints("Bản nháp", prints),
        ),
    )


def _prints(caption: str, files: Iterable[tuple[str, str]]) -> Table:
    columns = (Column("TT", 12, figures=True), Column("Văn bản", 68), Column("Mã băm SHA-256", 80))
    return Table(caption, columns, tuple((f"{at}", *one) for at, one in enumerate(files, 1)))
