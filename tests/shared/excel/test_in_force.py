"""An export holds what is in force, after corrections, withdrawals and their undoing."""

from datetime import date
from decimal import Decimal

import pytest

from tests.shared.excel.workbooks import CYCLE, EVENTS, rules_2020
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.excel.checking import check
from thidua.excel.exporting import exported
from thidua.excel.replay import Attributes
from thidua.excel.rules import RawEvent

REASON = "Nhập nhầm số liệu"
ITEM = {"unit": "LCA", "kind": "yearly"}
TARGET = rules_2020("ket-qua").targets[0].code


def told(data, subject=CYCLE, correction=None):
    values, attributes = data.model_dump(mode="json"), Attributes(correction=correction)
    return RawEvent(type=data.TYPE, subject=subject, data=values, attributes=attributes)


def result(month, **attributes):
    day = date(2020, month, 1)
    data = p.TargetResultReportedV2(unit="LCA", target=TARGET, value=Decimal(1), as_of=day)
    return told(data, **attributes)


def export(kind, events):
    return [draft.data for draft in check(exported(rules_2020(kind), events, "LCA")).drafts]


STEPS = {
    "A": told(u.ReportSubmittedV3(**ITEM, summary="A")),
    "B": told(u.ReportSubmittedV3(**ITEM, summary="B")),
    "corrected": told(u.ReportSubmittedV3(**ITEM, summary="C"), correction=REASON),
    "withdrawn": told(u.ReportWithdrawn(**ITEM, reason=REASON)),
    "withdrawn-in-2019": told(u.ReportWithdrawn(**ITEM, reason=REASON), "BVHTTDL/BGPB/2019"),
    "undone": told(u.CycleEventWithdrawn(event="report-withdrawn", item=ITEM, reason=REASON)),
}


@pytest.mark.parametrize(
    ("story", "current"),
    [
        ("A B withdrawn", "A"),
        ("A B withdrawn withdrawn", ""),
        ("A B withdrawn undone", "B"),
        ("A B withdrawn undone withdrawn", "A"),
        ("A corrected withdrawn", ""),
        ("A corrected B withdrawn", "C"),
        ("A withdrawn-in-2019", "A"),
    ],
)
def test_a_withdrawal_restores_the_replaced_report(story, current):
    reports = export("bao-cao", [STEPS[step] for step in story.split()])
    assert [report.summary for report in reports] == list(current)


@pytest.mark.parametrize(
    ("kind", "word"),
    [("tu-cham", "score-sheet-submitted"), ("dang-ky", "participation-registered")],
)
def test_a_withdrawn_submission_is_not_exported(kind, word):
    withdrawal = u.CycleEventWithdrawn(event=word, item={"unit": "LCA"}, reason=REASON)
    assert export(kind, [*EVENTS, *EVENTS, told(withdrawal)]) == []


def test_a_correction_replaces_the_latest_result_and_a_withdrawal_removes_all():
    events = [result(3), result(6), result(7, correction=REASON)]
    assert [one.as_of.month for one in export("ket-qua", events)] == [3, 7]
    item = {"unit": "LCA", "target": TARGET}
    events.append(
        told(p.PledgeEventWithdrawn(event="target-result-reported", item=item, reason=REASON))
    )
    assert [one.as_of.month for one in export("ket-qua", [*events, result(9)])] == [9]
