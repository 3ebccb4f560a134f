from collections.abc import Iterable, Iterator
from typing import Final

import pytest

from services.portal.core.forms.field_specs import FieldSpec, field_specs
from services.portal.core.forms.form_parsing import FormInput, parse_form, to_form_input
from services.portal.core.forms.forms import SPARE_ROWS, Field, FormBuilder
from thidua.contracts import CONTRACTS, EventData
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.contracts.declared import ABOUT
from thidua.contracts.withdrawal import Withdrawal


def test_figures_days_and_texts_are_read_as_vietnamese_write_them() -> None:
    typed = {"value": ("1.250.000,5",), "as_of": ("25/3/2020",), "note": (" Đã rà soát \r\n",)}
    read = parse_form(field_specs(p.TargetResultReportedV2), typed)
    assert read.faults == ()
    assert read.data == {"value": "1250000.5", "as_of": "2020-03-25", "note": "Đã rà soát"}


@pytest.mark.parametrize(
    ("name", "text"), [("value", "1.250"), ("value", "mười"), ("as_of", "31/2/2020")]
)
def test_what_cannot_be_read_is_a_fault_at_its_own_field(name: str, text: str) -> None:
    read = parse_form(field_specs(p.TargetResultReportedV2), {name: (text,)})
    assert [fault.field for fault in read.faults] == [name]


def test_empty_lines_of_a_table_are_left_out_and_faults_still_point_at_the_line_that_was_typed() -> (
    None
):
    typed = {
        "aims/0/title": ("",),
        "aims/0/who": ("",),
        "aims/2/title": ("co-bo",),
        "aims/2/number": ("1",),
    }
    read = parse_form(field_specs(u.ParticipationRegistered), typed)
    assert read.data == {"aims": [{"title": "co-bo", "number": 1}]}
    assert read.field_for_json_path("/aims/0/number") == "aims/2/number"
    assert read.field_for_json_path("/aims/0/who") == "aims/2/who"


SAID: Final = [
    one.data
    for one in CONTRACTS.values()
    if one.data.ROLES != (Role.SERVICE,)
    and ABOUT[one.wire_type].is_task
    and one.data.word() != "log-opened"
    # The form of a withdrawal asks only for the reason.
    and not issubclass(one.data, Withdrawal)
]


@pytest.mark.parametrize("event", SAID, ids=lambda event: event.TYPE)
def test_every_event_has_a_form_with_a_label_at_each_field(event: type[EventData]) -> None:
    assert list(_unnamed(field_specs(event))) == []


def test_what_commits_to_a_persons_name_is_for_programs_and_asked_of_nobody() -> None:
    committed = [
        (event.word(), one.name, one.kind)
        for event in SAID
        for one in field_specs(event)
        if "cam kết" in one.words.vi
    ]
    assert committed
    assert [one for one in committed if one[2] != "secret"] == []


def _unnamed(shapes: Iterable[FieldSpec]) -> Iterator[str]:
    """Members that a form would call as the contract does."""
    for one in (one for one in shapes if one.kind not in {"secret", "file", "files"}):
        if one.words.vi == one.name.replace("_", " "):
            yield one.name
        if one.options and not one.words.codes:
            yield f"{one.name}: {one.options}"
        yield from _unnamed(one.parts)
        yield from _unnamed(one.item.parts if one.item else ())


def test_what_stands_in_the_log_is_written_into_a_form_as_it_is_read_from_one() -> None:
    data = {"value": "1250000.5", "as_of": "2020-03-25", "note": "Đã rà soát"}
    shapes = field_specs(p.TargetResultReportedV2)
    typed = to_form_input(shapes, data)
    assert typed["value"] == ("1250000,5",)
    assert typed["as_of"] == ("25/03/2020",)
    assert parse_form(shapes, typed).data == data


def test_a_count_is_asked_for_by_unit_and_answer() -> None:
    def called(_kind: str, code: str) -> str:
        return code

    writer = FormBuilder(
        english=False,
        names=lambda _kind: {},
        word=called,
        heading=called,
        typed={"marks/LCA/yes": ("",)},
    )
    fields = {one.name: one for one in writer.build_fields(field_specs(b.CountRecorded))}
    [(unit, cells)] = fields["marks"].rows
    assert unit == "LCA"
    assert [one.name for one in cells] == ["marks/LCA/yes", "marks/LCA/no", "marks/LCA/none"]


@pytest.mark.parametrize(
    ("text", "share"),
    [
        ("từ 2/3", {"num": 2, "den": 3, "op": "at-least"}),
        ("2/3 trở lên", {"num": 2, "den": 3, "op": "at-least"}),
        ("Trên 50%", {"num": 50, "den": 100, "op": "more-than"}),
        ("quá 1/2", {"num": 1, "den": 2, "op": "more-than"}),
    ],
)
def test_a_share_is_written_as_rulebooks_say_it(text: str, share: dict[str, object]) -> None:
    shapes = field_specs(u.RulebookAdopted)
    read = parse_form(shapes, {"voting/quorum": (text,)})
    assert read.data["voting"] == {"quorum": share}
    assert parse_form(shapes, to_form_input(shapes, read.data)).data == read.data


def test_what_is_no_share_is_a_fault_at_its_own_field() -> None:
    read = parse_form(field_specs(u.RulebookAdopted), {"voting/quorum": ("đa số",)})
    assert [fault.field for fault in read.faults] == ["voting/quorum"]


LADDER: Final = "scoring/criteria/0/ladder/steps"


@pytest.mark.parametrize(
    ("more", "lines"), [("", 1), (LADDER, 2 + SPARE_ROWS), ("scoring/criteria", 1)]
)
def test_a_table_inside_a_line_gets_more_lines_only_when_they_are_asked_for(
    more: str, lines: int
) -> None:
    typed = {f"{LADDER}/0/days": ("3",), f"{LADDER}/1/days": ("",)}
    found = {
        one.name: one
        for one in _all(_writer(typed, more).build_fields(field_specs(u.RulebookAdopted)))
    }
    assert len(found[LADDER].rows) == lines


def _writer(typed: FormInput, more: str = "") -> FormBuilder:
    """Writes forms of a year that has no names yet."""
    return FormBuilder(
        english=False,
        names=lambda _: {},
        word=lambda _, code: code,
        heading=lambda _, code: code,
        typed=typed,
        more=more,
    )


def _all(fields: Iterable[Field]) -> Iterator[Field]:
    for one in fields:
        yield one
        yield from _all(one.parts)
        for _, cells in one.rows:
            yield from _all(cells)


def test_a_limit_of_which_no_day_is_written_is_not_set() -> None:
    typed = {
        "deadlines/registration/kind": ("before",),
        "deadlines/dossier/kind": ("before",),
        "deadlines/dossier/date": ("15/12/2020",),
    }
    read = parse_form(field_specs(u.RegulationIssued), typed)
    assert read.data["deadlines"] == {"dossier": {"kind": "before", "date": "2020-12-15"}}


def test_lines_of_a_table_can_be_chosen_in_each_other_by_their_names() -> None:
    typed = {
        "titles/0/code": ("co-bo",),
        "titles/0/name_vi": ("Cờ thi đua của Bộ",),
        "titles/1/name_vi": ("Bằng khen của Bộ trưởng",),
    }
    found = {
        one.name: one for one in _all(_writer(typed).build_fields(field_specs(u.RegulationIssued)))
    }
    assert [(one.value, one.name) for one in found["titles/1/excludes"].options] == [
        ("co-bo", "Cờ thi đua của Bộ"),
        ("danh-hieu-1", "Bằng khen của Bộ trưởng"),
    ]


def test_members_of_one_kind_are_the_lines_of_a_table() -> None:
    fields = _writer({}).build_fields(field_specs(u.RegulationIssued))
    deadlines = next(one for one in fields if one.name == "deadlines")
    assert deadlines.heads == ("Ngày", "Nghĩa là", "Tính theo")
    assert [heading for heading, _ in deadlines.rows][:2] == ["Đăng ký thi đua", "Gửi giao ước"]
