"""Events for the tests that correct or withdraw a cycle's scores."""

from decimal import Decimal

from tests.units import year_2020 as year
from thidua.contracts import classes as c
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.contracts.remedies import identifying_fields

DEPUTY = "/units/LCA"
WHY = "Nhập nhầm số liệu"
MINUS = year.adjustment("SLA", "tre-han", "minus", "20")
CORRECTED = u.ScoreCorrected(
    unit="SLA", criterion="I.4", points=Decimal(3), reason=WHY, reference="BB 02"
)
CLASSES = c.ClassesAdopted(basis="QC 1", classes=(c.UnitClass(name_vi="Tốt", least=Decimal(90)),))
AGAINST = s.AdjustmentProtested(
    unit="SLA", protest="kn-1", adjustment="tre-han", claimed=Decimal(0), reason=WHY
)
UPHELD = u.ProtestResolvedV2(
    unit="SLA", protest="kn-1", outcome="upheld", points=Decimal(0), reason=WHY
)


def withdrawal(data):
    return u.CycleEventWithdrawn(
        event=data.word(), item=identifying_fields(upcast(data)), reason=WHY
    )
