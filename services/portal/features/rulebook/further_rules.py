"""The rules that few offices change. Each has a cell, so that its default is seen and can be changed before it is signed."""

from collections.abc import Callable, Mapping, Sequence
from copy import deepcopy
from functools import reduce
from operator import getitem
from typing import Any, Final, NamedTuple, get_args

from services.portal.core.workspace.cells import Cell, Kind, Table, Threshold, fields
from thidua.contracts.rulebook import TieStepV2
lazy from services.portal.core.workspace.editor import YearEditor


class Rule(NamedTuple):
    """A field of an event, by its dotted *path*. Its last name also names the labels of its *choices*."""

    path: str
    kind: Kind
    vi: str
    en: str
    choices: Sequence[str] = ()


OF_REGULATION: Final = (
    Rule("late", "choice", "Khi nộp sau thời hạn", "Late submissions", ("record", "refuse")),
    Rule("acting", "choice", "Đơn vị điều hành khi chờ công nhận Cụm trưởng", "Who acts until the chair is recognised", ("elected", "outgoing")),
    Rule("suspended", "choice", "Đơn vị đang tạm dừng xét", "Suspended units", ("not-considered", "considered")),
    Rule("reward_step", "whole", "Tiền thưởng làm tròn lên đến (đồng)", "Rewards are rounded up to (đồng)"),
    Rule("council.members", "whole", "Số thành viên Hội đồng", "Members of the council"),
    Rule("council.quorum", "share", "Tỷ lệ thành viên Hội đồng phải dự họp", "Share of the council that must attend"),
    Rule("council.threshold", "share", "Tỷ lệ tán thành của Hội đồng", "Share of the council's votes needed"),
    Rule("working_days.return_within", "whole", "Số ngày làm việc để trả hồ sơ chưa đủ", "Working days to return an incomplete dossier"),
    Rule("working_days.complete_within", "whole", "Số ngày làm việc để bổ sung hồ sơ", "Working days to complete a dossier"),
    Rule("working_days.appraise_within", "whole", "Số ngày làm việc để thẩm định", "Working days to appraise"),
    Rule("working_days.decide_within", "whole", "Số ngày làm việc để quyết định", "Working days to decide"),
    Rule("working_days.notify_within", "whole", "Số ngày làm việc để thông báo kết quả", "Working days to notify"),
)  # fmt: skip
OF_RULEBOOK: Final = (
    Rule("voting.self_vote", "yes", "Được bỏ phiếu cho đơn vị mình", "A unit may vote for itself"),
    Rule("voting.written_opinions", "yes", "Tính cả ý kiến bằng văn bản", "Written opinions count"),
    Rule("voting.suspended_vote", "yes", "Đơn vị tạm dừng xét vẫn được bỏ phiếu", "Suspended units vote"),
    Rule("requirements.ranking", "yes", "Chỉ xét đơn vị có xếp hạng", "Only ranked units are eligible"),
    Rule("requirements.not_suspended", "yes", "Không xét đơn vị đang tạm dừng", "Suspended units are not eligible"),
    Rule("scoring.own_bonus_approval", "yes", "Điểm thưởng Cụm trưởng tự cho phải được duyệt", "A bonus that the chair gives itself needs approval"),
)  # fmt: skip


class RuleCells:
    """The cells of *rules*, with their values in an event's *data*. *declare* takes a key, a kind, a label and a value."""

    def __init__(
        self,
        year: YearEditor,
        rules: Sequence[Rule],
        data: Mapping[str, Any],
        declare: Callable[..., Cell],
    ) -> None:
        self.cells: dict[str, Cell] = {}
        for path, kind, vietnamese, english, choices in rules:
            parent, name = _locate(data, path)
            value = parent.get(name)
            self.cells[path] = declare(
                f"quy-dinh/{path}",
                kind,
                year.t(vietnamese, english),
                Threshold(**value) if kind == "share" else value,
                options={code: year.formatter.label(name, code) for code in choices},
            )
        year.require(*(x for x in self.cells.values() if x.kind != "yes" and x.key in year.draft))

    def applied_to(self, data: dict[str, Any]) -> dict[str, Any]:
        """Return a copy of *data* with the cells' values."""
        data = deepcopy(data)
        for path, cell in self.cells.items():
            parent, name = _locate(data, path)
            if cell.kind == "yes":
                parent[name] = bool(cell.value)
            elif cell.value is not None:
                is_share = cell.kind == "share"
                parent[name] = with_share(parent[name], cell) if is_share else cell.value
        return data


class TieCells:
    """The steps by which equal totals are ranked, in their order, with a blank cell for one more."""

    def __init__(
        self, year: YearEditor, ties: Sequence[Mapping[str, str]], declare: Callable[..., Cell]
    ) -> None:
        plain = [{"by": by} for by in get_args(TieStepV2) if by not in {"group", "criterion"}]
        self._rules = {" ".join(rule.values()): rule for rule in (*plain, *ties)}
        options = {
            code: f"{year.formatter.label('tie', rule['by'])} {rule.get('group', '')}".strip()
            for code, rule in self._rules.items()
        }
        self.cells = [
            declare(
                f"bang-diem-nhau/{number}",
                "choice",
                year.t(f"Khi bằng điểm, bước {number}", f"Equal totals, step {number}"),
                " ".join(rule.values()) or None,
                options=options,
            )
            for number, rule in enumerate((*ties, {}), 1)
        ]

    def values(self) -> list[Mapping[str, str]]:
        chosen = dict.fromkeys(cell.value for cell in self.cells if cell.value)
        return [self._rules[code] for code in chosen]


def folded_table(title: str, cells: Sequence[Cell], download: str) -> Table:
    return fields(title, *cells)._replace(download=download, is_folded=True)


def with_share(share: dict[str, Any], cell: Cell) -> dict[str, Any]:
    """Return *share* with the fraction and the comparison in *cell*, as far as that has them."""
    if cell.value is None:
        return share
    changed = share | {"num": cell.value.num, "den": cell.value.den}
    if cell.value.op not in {None, Threshold(**share).op}:
        changed["op"] = cell.value.op
    return changed


def _locate(data: Mapping[str, Any], path: str) -> tuple[Any, str]:
    *parents, name = path.split(".")
    return reduce(getitem, parents, data), name
