"""A unit under two authorities: consent, the limits of the second authority, and equal cluster codes."""

from datetime import date

import pytest

from services.portal.core.rendering.formatting import Formatter
from services.reporting.read_models.log.timeline import timeline_entries
from services.reporting.read_models.registry.members import list_cluster_members
from tests.ballots.remedies.stories import read_models
from tests.support.story import told_once
from tests.units import year_2020 as year
from tests.units.keys.key_events import key
from tests.units.registry.remedy_events import withdrawal
from tests.units.scenarios import accept, assert_refused, joined, with_units
from tests.units.year_2020 import CLUSTER, MINISTRY
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.refusals import Code

AT = "2020-02-03 08:00"
JUNE = date(2020, 6, 1)
PROVINCE, UNIT = "/authorities/TINH", "/units/LCA"
BLOC_YEAR = f"TINH/{CLUSTER}/2020"
CONSENT = u.UnitShared(unit="LCA", authority="TINH", basis="QĐ 1")
RENAMING = u.UnitRenamedV2(unit="LCA", name_vi="Mới", short_vi="Mới", valid_from=JUNE, basis="QĐ 2")


@told_once
def two_authorities():
    story = with_units()
    accept(story, AT, MINISTRY, u.AuthorityEstablished(authority="TINH", name_vi="UBND tỉnh"))
    bloc = u.ClusterFormed(cluster=CLUSTER, name_vi="Khối của tỉnh", valid_from=JUNE, basis="QĐ 1")
    for data in (bloc, year.regulation()):
        accept(story, AT, PROVINCE, data, "TINH")
    accept(story, AT, PROVINCE, u.CycleOpened(), BLOC_YEAR)
    return story


@told_once
def shared():
    story = two_authorities()
    accept(story, AT, UNIT, CONSENT)
    accept(story, AT, PROVINCE, joined("LCA"), "TINH")
    return story


def test_a_unit_acts_in_a_second_authoritys_cycle_only_after_consent():
    assert_refused(two_authorities().when(AT, PROVINCE, joined("LCA"), "TINH"), Code.UNIT_UNKNOWN)
    story = shared()
    accept(story, AT, UNIT, year.participation("LCA"), BLOC_YEAR)
    assert story.fold.registry("TINH").home_authority("LCA") == year.AUTHORITY


@pytest.mark.parametrize(
    ("source", "is_recorded"), [(MINISTRY, True), (PROVINCE, False), ("/units/LCH", False)]
)
def test_only_the_unit_or_its_own_authority_gives_or_withdraws_consent(source, is_recorded):
    assert isinstance(two_authorities().when(AT, source, CONSENT), Recorded) is is_recorded
    assert isinstance(shared().when(AT, source, withdrawal(CONSENT)), Recorded) is is_recorded


@pytest.mark.parametrize(
    "data",
    [
        key("LCA/2", UNIT),
        RENAMING,
        u.LetterheadSet(unit="LCA", parent="UBND", place="Lào Cai"),
        u.UnitDissolved(unit="LCA", on=JUNE, basis="NQ 1"),
        u.AccessGranted(unit="LCA", basis="QĐ 1"),
        u.UnitShared(unit="LCA", authority=year.AUTHORITY, basis="QĐ 1"),
        withdrawal(year.unit("LCA", "Lào Cai")),
    ],
    ids=lambda data: data.word(),
)
def test_the_second_authority_has_no_control_of_keys_name_or_status(data):
    assert_refused(shared().when(AT, PROVINCE, data, "TINH"), Code.ROLE_REQUIRED)


def test_changes_by_the_own_authority_and_their_remedies_reach_the_second():
    story, merger = shared(), u.UnitMerged(units=("LCA",), into="LCH", on=JUNE, basis="NQ 1")
    steps = [(RENAMING, None), (merger, None), (withdrawal(merger), None)]
    for data, correction in (*steps, (year.unit("LCA", "Lao Cai"), "Sai tên")):
        assert len(story.when(AT, MINISTRY, data, correction=correction).follows) == 1
        own, second = map(story.fold.registry, (year.AUTHORITY, "TINH"))
        assert second.units["LCA"] == own.units["LCA"]


def test_withdrawn_consent_ends_the_membership_and_keeps_the_past():
    story, later = shared(), "2021-03-01 08:00"
    accept(story, later, UNIT, withdrawal(CONSENT))
    days = (date(2021, 3, 1), date(2021, 3, 2))
    assert [story.fold.registry("TINH").members(CLUSTER, day) for day in days] == [("LCA",), ()]
    with read_models(story) as read:
        assert [list_cluster_members(read, "TINH", CLUSTER, day) for day in days] == [["LCA"], []]
        assert "LCA" in list_cluster_members(read, year.AUTHORITY, CLUSTER, days[1])
    ending = u.MembershipEnded(cluster=CLUSTER, unit="LCA", last_day=days[0], basis="QĐ 1")
    for data in (joined("LCA", days[1]), withdrawal(ending)):
        assert_refused(story.when(later, PROVINCE, data, "TINH"), Code.STATE_FORBIDS)
    accept(story, later, MINISTRY, CONSENT)
    accept(story, later, PROVINCE, joined("LCA", days[1]), "TINH")


def test_a_mistaken_consent_leaves_no_trace_in_the_second_registry():
    story = two_authorities()
    for data in (CONSENT, withdrawal(CONSENT)):
        accept(story, AT, MINISTRY, data)
    assert story.fold.registry("TINH") == two_authorities().fold.registry("TINH")


def test_equal_cluster_codes_keep_their_own_names_and_terms():
    with read_models(shared()) as read:
        bloc, cluster = (Formatter("vi", read, cycle) for cycle in (BLOC_YEAR, year.CYCLE))
        assert bloc.cycle_name(BLOC_YEAR).startswith("Khối của tỉnh")
        assert bloc.cycle_name(year.CYCLE).startswith("Cụm thi đua")
        assert (bloc.t("Cụm", ""), cluster.t("Cụm", "")) == ("Khối", "Cụm")
        for subject, name in (("TINH", "Khối của tỉnh"), (year.AUTHORITY, "biên giới")):
            [entry] = timeline_entries(read, subject=subject, type=u.MembershipStarted.TYPE, most=1)
            assert name in entry.vi


def test_only_a_registered_unit_is_shared():
    unknown = CONSENT.model_copy(update={"unit": "ZZZ"})
    assert_refused(two_authorities().when(AT, MINISTRY, unknown), Code.UNIT_UNKNOWN)


def test_consent_names_another_authority_of_the_log_and_is_given_once():
    unknown, own = (CONSENT.model_copy(update={"authority": x}) for x in ("BTP", year.AUTHORITY))

    assert_refused(two_authorities().when(AT, UNIT, unknown), Code.REFERENCE_UNKNOWN)
    assert_refused(two_authorities().when(AT, UNIT, own), Code.ALREADY_DONE)
    assert_refused(shared().when(AT, UNIT, CONSENT), Code.ALREADY_DONE)
