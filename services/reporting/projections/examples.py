"""The read model of good-practice examples: what a unit did, the cluster's follow-up, and adoption by other units."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from services.reporting.columns import code, document, moment, position, read_model, text
from services.reporting.projection import Projection
from thidua.contracts import pledges as p

if TYPE_CHECKING:
    from collections.abc import Iterable

    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows
    from services.reporting.snapshot import ReadSnapshot

examples = read_model(
    "examples",
    "Điển hình tiên tiến",
    "Good examples",
    code("cycle", key=True),
    code("example", key=True),
    code("unit"),
    text("name_vi", "tên điển hình", "name of the example"),
    text("field", "lĩnh vực", "field"),
    text("place"),
    text("who", "tập thể, hoặc chức vụ của cá nhân", "the collective, or the person's role"),
    text("done"),
    text("result", "kết quả", "result"),
    document("figures", "số liệu", "figures"),
    document("evidence"),
    moment("rx"),
    position(),
)
followings = read_model(
    "example_followings",
    "Theo dõi điển hình tiên tiến",
    "The cluster's follow-up on good examples",
    code("cycle", key=True),
    code("example", key=True),
    position(key=True),
    code("stage", "việc của cụm", "stage of the follow-up"),
    text("note", "ghi chú", "note"),
    text("by", "bên gửi", "publisher"),
    moment("rx"),
)
adoptions = read_model(
    "example_adoptions",
    "Học tập điển hình tiên tiến",
    "Adoptions of good examples",
    code("cycle", key=True),
    code("example", key=True),
    code("unit", key=True),
    text("done"),
    text("result", "kết quả", "result"),
    document("figures", "số liệu", "figures"),
    document("evidence"),
    moment("rx"),
    position(),
)

EXAMPLES = Projection(
    "examples", "Điển hình tiên tiến", "Good examples", 2, examples, followings, adoptions
)


@EXAMPLES.on(p.ExampleReported)
def _on_example_reported(entry: ProjectedEntry, data: p.ExampleReported, rows: Rows) -> None:
    fields = data.model_dump(mode="json", exclude={"person"})
    rows.put(examples, cycle=entry.subject, rx=entry.effective, position=entry.position, **fields)


@EXAMPLES.on(p.ExampleFollowed)
def _on_example_followed(entry: ProjectedEntry, data: p.ExampleFollowed, rows: Rows) -> None:
    if entry.correction is not None:
        _delete_notes(rows, entry.subject, example=data.example, stage=data.stage)
    rows.put(
        followings,
        cycle=entry.subject,
        example=data.example,
        position=entry.position,
        stage=data.stage,
        note=data.note,
        by=entry.unit,
        rx=entry.effective,
    )


@EXAMPLES.on(p.ExampleAdopted)
def _on_example_adopted(entry: ProjectedEntry, data: p.ExampleAdopted, rows: Rows) -> None:
    fields = data.model_dump(mode="json")
    rows.put(adoptions, cycle=entry.subject, rx=entry.effective, position=entry.position, **fields)


@EXAMPLES.on_withdrawn(p.ExampleReported)
def _on_example_withdrawn(entry: ProjectedEntry, item: p.ExampleReported, rows: Rows) -> None:
    rows.delete(examples, entry.subject, item.example)
    _delete_notes(rows, entry.subject, example=item.example)


@EXAMPLES.on_withdrawn(p.ExampleFollowed)
def _on_follow_up_withdrawn(entry: ProjectedEntry, item: p.ExampleFollowed, rows: Rows) -> None:
    _delete_notes(rows, entry.subject, example=item.example, stage=item.stage)


@EXAMPLES.on_withdrawn(p.ExampleAdopted)
def _on_adoption_withdrawn(entry: ProjectedEntry, item: p.ExampleAdopted, rows: Rows) -> None:
    rows.delete(adoptions, entry.subject, item.example, item.unit)


def _delete_notes(rows: Rows, cycle: str, **equals: str) -> None:
    for row in rows.where(followings, cycle=cycle, **equals):
        rows.delete(followings, cycle, row["example"], row["position"])


@dataclass(frozen=True, slots=True)
class GoodExample:
    """The latest report of a good-practice example, with the cluster's follow-up and the units that adopted it."""

    example: str
    unit: str
    name_vi: str
    field: str
    place: str
    who: str
    done: str
    result: str
    figures: list[dict[str, Any]]
    evidence: list[dict[str, Any]]
    followed: list[dict[str, Any]]
    adopted: list[dict[str, Any]]
    rx: str
    position: int


def examples_of(read: ReadSnapshot, cycle: str) -> list[GoodExample]:
    """Return a cycle's good-practice examples, the most widely adopted first."""
    followed, adopted = read.rows(followings, cycle=cycle), read.rows(adoptions, cycle=cycle)
    results = [
        GoodExample(
            **{name: row[name] for name in GoodExample.__slots__ if name in row},
            followed=[dict(note) for note in followed if note["example"] == row["example"]],
            adopted=[
                dict(adoption) for adoption in adopted if adoption["example"] == row["example"]
            ],
        )
        for row in read.rows(examples, cycle=cycle)
    ]
    return sorted(results, key=lambda example: (-len(example.adopted), example.position))


def filter_examples(
    candidates: Iterable[GoodExample], field: str | None, place: str | None
) -> list[GoodExample]:
    """Filter good-practice examples by field of activity and by place. An empty filter matches every example."""
    return [
        example
        for example in candidates
        if (field or example.field, place or example.place) == (example.field, example.place)
    ]
