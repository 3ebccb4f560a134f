"""The registry's events that tests correct and withdraw."""

from datetime import date

from tests.units import year_2020 as year
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.contracts.registry import upcast
from thidua.contracts.remedies import identifying_fields

JUNE = date(2020, 6, 1)


def withdrawal(data):
    return u.RegistryEventWithdrawn(
        event=data.word(), item=identifying_fields(upcast(data)), reason="Nhập nhầm"
    )


def ended(code, last_day=JUNE):
    return u.MembershipEnded(cluster=year.CLUSTER, unit=code, last_day=last_day, basis="QĐ 1")


def merger(code, into="LCA"):
    return u.UnitMerged(units=(code,), into=into, on=JUNE, basis="NQ 1")


EARLIER_AWARD = u.AwardImported(
    unit="LCA", year=1995, reference="co", title_vi="Cờ thi đua", basis="Sổ theo dõi"
)
MISTAKES = (
    u.CalendarPublished(year=2022, holidays=(date(2022, 1, 1),)),
    u.BaseSalarySet(amount=1, valid_from=JUNE, basis="NĐ 1"),
    year.regulation(2021),
    u.DossierRequirementsSet(
        year=2020, basis="CV 1", papers=(u.RequiredPaper(kind="to-trinh", name_vi="Tờ trình"),)
    ),
    year.unit("TQU", "Tuyên Quang"),
    u.UnitRenamedV2(
        unit="LCA", name_vi="Sai", short_vi="Sai", valid_from=JUNE, basis="QĐ 1", kind_vi="Sở"
    ),
    u.LetterheadSet(unit="LCA", parent="UBND", place="Lào Cai"),
    EARLIER_AWARD,
    merger("CBG"),
    u.UnitSplit(unit="CBG", into=("LCA", "LSN"), continues=False, on=JUNE, basis="NQ 1"),
    u.UnitDissolved(unit="CBG", receiving="LCA", on=JUNE, basis="NQ 1"),
    u.ClusterFormed(cluster="SAI", name_vi="Cụm", valid_from=JUNE, basis="QĐ 1"),
    u.ClusterOrganised(
        cluster=year.CLUSTER, year=2020, basis="QĐ 1", organisation=Organisation(deputies=2)
    ),
    ended("CBG"),
)
