"""The read model of good-practice examples: what a unit did, the cluster's follow-up, and adoption by other units."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from services.reporting.engine.columns import (
    code_column,
    define_table,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import pledges as p
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

examples = define_table(
    "examples",
    "Điển hình tiên tiến",
    "Good examples",
    code_column("cycle", key=True),
    code_column("example", key=True),
    code_column("unit"),
    text_column("name_vi", "tên điển hình", "name of the example"),
    text_column("field", "lĩnh vực", "field"),
    text_column("place"),
    text_column("who", "tập thể, hoặc chức vụ của cá nhân", "the collective, or the person's role"),
    text_column("done"),
    text_column("result", "kết quả", "result"),
    json_column("figures", "số liệu", "figures"),
    json_column("evidence"),
    timestamp_column("rx"),
    position_column(),
)
followings = define_table(
    "example_followings",
    "Theo dõi điển hình tiên tiến",
    "The cluster's follow-up on good examples",
    code_column("cycle", key=True),
    code_column("example", key=True),
    position_column(key=True),
    code_column("stage", "việc của cụm", "stage of the follow-up"),
    text_column("note", "ghi chú", "note"),
    text_column("by", "bên gửi", "publisher"),
    timestamp_column("rx"),
)
adoptions = define_table(
    "example_adoptions",
    "Học tập điển hình tiên tiến",
    "Adoptions of good examples",
    code_column("cycle", key=True),
    code_column("example", key=True),
    code_column("unit", key=True),
    text_column("done"),
    text_column("result", "kết quả", "result"),
    json_column("figures", "số liệu", "figures"),
    json_column("evidence"),
    timestamp_column("rx"),
    position_column(),
)

EXAMPLES = Projection(
    "examples", "Điển hình tiên tiến", "Good examples", 2, examples, followings, adoptions
)
EXAMPLES.copy(p.ExampleReported, examples)
EXAMPLES.mirror(p.ExampleAdopted, adoptions)


@EXAMPLES.on(p.ExampleFollowed)
def _on_good_practice_follow_up(
    entry: ProjectedEntry, data: p.ExampleFollowed, rows: BufferedRows
) -> None:
    if entry.correction is not None:
        _delete_follow_up_notes(rows, entry.subject, example=data.example, stage=data.stage)
    rows.put(
        followings,
        cycle=entry.subject,
        example=data.example,
        position=entry.position,
        stage=data.stage,
        note=data.note,
        by=entry.unit,
        rx=entry.effective_time,
    )


@EXAMPLES.on_withdrawn(p.ExampleReported)
def _on_good_practice_withdrawn(
    entry: ProjectedEntry, item: p.ExampleReported, rows: BufferedRows
) -> None:
    rows.delete(examples, entry.subject, item.example)
    _delete_follow_up_notes(rows, entry.subject, example=item.example)


@EXAMPLES.on_withdrawn(p.ExampleFollowed)
def _on_good_practice_follow_up_withdrawn(
    entry: ProjectedEntry, item: p.ExampleFollowed, rows: BufferedRows
) -> None:
    _delete_follow_up_notes(rows, entry.subject, example=item.example, stage=item.stage)


def _delete_follow_up_notes(rows: BufferedRows, cycle: str, **equals: str) -> None:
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


def list_good_practice_examples(read: ReadSnapshot, cycle: str) -> list[GoodExample]:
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


def filter_good_practices(
    candidates: Iterable[GoodExample], field: str | None, place: str | None
) -> list[GoodExample]:
    """Filter good-practice examples by field of activity and by place. An empty filter matches every example."""
    return [
        example
        for example in candidates
        if (field or example.field, place or example.place) == (example.field, example.place)
    ]
