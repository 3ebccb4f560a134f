"""The read model of the offices' decisions on yearly titles for their staff and divisions. It has counts, and no names."""

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import units as u
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows

honour_decisions = define_table(
    "honour_decisions",
    "Quyết định khen thưởng cá nhân, tập thể thuộc cơ quan",
    "Decisions on the titles of an office's staff and divisions",
    code_column("unit", "đơn vị, hoặc chính cơ quan chủ trì", "the unit, or the authority itself", key=True),
    integer_column("year", key=True),
    code_column("authority", index=True),
    text_column("name_vi", "tên cơ quan ghi trong quyết định", "the office's name in the decision"),
    text_column("decision", "số quyết định", "number of the decision"),
    date_column("decided_on"),
    json_column("counts", "số lượng theo danh hiệu và đối tượng", "counts by title and kind of recipient"),
    integer_column("reward", "tổng tiền thưởng, đồng", "total reward in đồng"),
    position_column(),
    integer_column("part", "lần quyết định trong năm, từ 1", "running number in the year, from 1", key=True),
)  # fmt: skip

HONOURS = Projection("honours", "Khen thưởng cá nhân, tập thể", "Staff titles", 2, honour_decisions)

staff_years = define_table(
    "staff_years",
    "Cơ quan xét khen thưởng theo năm dương lịch hay năm học",
    "The kind of year in each office's rules for staff titles",
    code_column("unit", "đơn vị, hoặc chính cơ quan chủ trì", "the unit, or the authority itself", key=True),
    integer_column("year", "năm; với năm học là năm kết thúc", "the year, or the end of a school year", key=True),
    code_column("year_kind", "loại năm, nếu đã ghi", "the kind of year, if stated"),
    position_column(),
)  # fmt: skip

STAFF_YEARS = Projection(
    "staff_years", "Loại năm xét khen thưởng", "Years of staff titles", 1, staff_years
)
STAFF_YEARS.mirror(u.HonourRulesSetV2, staff_years)


@HONOURS.on(u.HonoursDecidedV2)
def _on_decided(entry: ProjectedEntry, data: u.HonoursDecidedV2, rows: BufferedRows) -> None:
    values = data.model_dump(mode="json", include=set(honour_decisions.columns.keys()))
    values |= {"part": data.part or 1, "authority": entry.authority, "position": entry.position}
    rows.put(honour_decisions, **values)


@HONOURS.on_withdrawn(u.HonoursDecidedV2)
def _on_withdrawn(_entry: ProjectedEntry, item: u.HonoursDecidedV2, rows: BufferedRows) -> None:
    rows.delete(honour_decisions, item.unit, item.year, item.part or 1)
