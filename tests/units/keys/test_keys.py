"""Keys and delegates: proof of possession, use once ever, rotation, revocation; log and authorities."""

from datetime import UTC, date, datetime

import pytest

from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.keys.key_events import AT, FIRST, SECOND, THIRD, key, with_key
from tests.units.scenarios import ORIGIN, accept, assert_refused
from thidua.contracts import SERVICES
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua.signing import Algorithm, SigningKey, possession_proof
lazy from services.units.domain import Cycle
lazy from tests.support.story import Story

ES256 = SigningKey.generate(Algorithm.ES256)


def rotated(kid: str, new_kid: str, signer: SigningKey = SECOND) -> u.KeyRotated:
    public = signer.verifying_key
    return u.KeyRotated.model_validate(
        {
            "kid": kid,
            "new_kid": new_kid,
            "alg": str(public.alg),
            "spki": public.spki,
            "proof": possession_proof(signer, ORIGIN, new_kid),
        }
    )


def revoked(kid: str) -> u.KeyRevoked:
    return u.KeyRevoked(kid=kid, reason="Lộ khóa riêng")


def signed_by(story: Story[Cycle], kid: str, source: str, data: u.KeyRotated) -> Judgement:
    """The judgement on an event signed with a chosen key; recorded, it joins the story."""
    event = story.event(AT, source, data)._replace(kid=kid)
    judgement = story.judge.judge(event, story.fold.view(), event.rx)
    if isinstance(judgement, Recorded):
        story.fold.apply(event)
    return judgement


@pytest.mark.parametrize("signer", [FIRST, ES256])
def test_the_authority_registers_a_key_with_its_proof_of_possession(signer: SigningKey) -> None:
    story = scenarios.with_units()

    accept(story, AT, year.MINISTRY, key("LCA/2020-1", "/units/LCA", signer))

    held = story.fold.registry(year.AUTHORITY).keys["LCA/2020-1"]
    assert (held.owner, held.spki, held.status) == (
        "/units/LCA",
        signer.verifying_key.spki,
        "active",
    )


def test_a_unit_does_not_register_keys() -> None:
    story = scenarios.with_units()

    judgement = story.when(AT, "/units/LCA", key("LCA/2020-1", "/units/LCA"))

    assert_refused(judgement, Code.ROLE_REQUIRED, required=["authority"])


def further(kid: str, use: str = "sign", owner: str = "/units/LCA") -> u.KeyRegisteredV2:
    told = key(kid, owner, SECOND).model_dump()
    return u.KeyRegisteredV2.model_validate({**told, "use": use})


def test_who_has_a_key_registers_further_ones_of_its_own_named_after_its_code() -> None:
    story = with_key()

    accept(story, AT, "/units/LCA", further("LCA/van-thu", "prepare"))
    accept(story, AT, "/units/LCA", u.KeyRegisteredV2(**dict(key("LCA/2", "/units/LCA", THIRD))))

    keys = story.fold.registry(year.AUTHORITY).keys
    assert {kid: one.use for kid, one in keys.items() if one.owner == "/units/LCA"} == {
        "LCA/2020-1": "sign",
        "LCA/van-thu": "prepare",
        "LCA/2": "sign",
    }
    named = story.when(AT, "/units/LCA", further("HGI/van-thu"))
    assert_refused(named, Code.KEY_INVALID, expected="LCA/…")


@pytest.mark.parametrize("owner", ["/units/LCH", year.MINISTRY, "/services/units"])
def test_no_unit_registers_a_key_of_another(owner: str) -> None:
    judgement = with_key().when(AT, "/units/LCA", further("LCA/2", owner=owner))

    assert_refused(judgement, Code.ROLE_REQUIRED, required=["authority"])


def test_a_key_to_prepare_is_followed_by_one_to_prepare() -> None:
    story = with_key()
    accept(story, AT, "/units/LCA", further("LCA/van-thu", "prepare"))

    data = rotated("LCA/van-thu", "LCA/van-thu-2", THIRD)
    assert isinstance(signed_by(story, "LCA/van-thu", "/units/LCA", data), Recorded)

    assert story.fold.registry(year.AUTHORITY).keys["LCA/van-thu-2"].use == "prepare"


def test_a_key_to_prepare_does_not_stand_in_for_the_authoritys_last_one() -> None:
    story = scenarios.with_units()
    accept(story, AT, year.MINISTRY, further("BVHTTDL/van-thu", "prepare", year.MINISTRY))

    assert_refused(story.when(AT, year.MINISTRY, revoked("BVHTTDL/root")), Code.STATE_FORBIDS)
    accept(story, AT, year.MINISTRY, revoked("BVHTTDL/van-thu"))


def test_a_name_of_a_key_is_used_once_ever() -> None:
    story = with_key()
    accept(story, AT, year.MINISTRY, revoked("LCA/2020-1"))

    judgement = story.when(AT, year.MINISTRY, key("LCA/2020-1", "/units/LCA", SECOND))

    assert_refused(judgement, Code.KEY_USED, kid="LCA/2020-1")


def test_key_material_is_used_once_ever() -> None:
    story = with_key()
    accept(story, AT, year.MINISTRY, revoked("LCA/2020-1"))

    judgement = story.when(AT, year.MINISTRY, key("LCH/2020-1", "/units/LCH"))

    assert_refused(judgement, Code.KEY_USED, kid="LCH/2020-1")


def test_a_key_is_not_used_again_under_another_authority() -> None:
    story = with_key()
    accept(story, AT, year.MINISTRY, u.AuthorityEstablished(authority="BTP", name_vi="Bộ Tư pháp"))
    accept(story, AT, "/authorities/BTP", year.unit("STP-LC", "Lào Cai"), "BTP")

    used = key("LCA/2020-1", "/units/STP-LC", SECOND)
    assert_refused(story.when(AT, "/authorities/BTP", used, "BTP"), Code.KEY_USED)
    fresh = key("STP/2020-1", "/units/STP-LC", SECOND)
    accept(story, AT, "/authorities/BTP", fresh, "BTP")


@pytest.mark.parametrize("origin", ["other/log/p0", "sandbox/border/p1"])
def test_a_proof_made_for_another_log_does_not_hold(origin: str) -> None:
    story = scenarios.with_units()

    data = key("LCA/2020-1", "/units/LCA", origin=origin)

    assert_refused(story.when(AT, year.MINISTRY, data), Code.POSSESSION_UNPROVEN)


def test_a_proof_made_by_another_key_or_for_another_name_does_not_hold() -> None:
    story = scenarios.with_units()
    data = key("LCA/2020-1", "/units/LCA")
    foreign = data.model_copy(update={"proof": possession_proof(SECOND, ORIGIN, "LCA/2020-1")})
    renamed = data.model_copy(update={"kid": "LCA/2020-2"})
    garbled = data.model_copy(update={"proof": "A" * 61})

    for fault in (foreign, renamed, garbled):
        assert_refused(story.when(AT, year.MINISTRY, fault), Code.POSSESSION_UNPROVEN)


def test_a_key_that_does_not_fit_its_algorithm_is_invalid() -> None:
    story = scenarios.with_units()
    data = key("LCA/2020-1", "/units/LCA").model_copy(update={"alg": "ES256"})

    assert_refused(story.when(AT, year.MINISTRY, data), Code.KEY_INVALID, kid="LCA/2020-1")


@pytest.mark.parametrize(
    ("owner", "code"),
    [
        ("/units/XYZ", Code.UNIT_UNKNOWN),
        ("/authorities/BTP", Code.REFERENCE_UNKNOWN),
        ("/services/weather", Code.REFERENCE_UNKNOWN),
    ],
)
def test_the_owner_of_a_key_must_exist(owner: str, code: Code) -> None:
    story = scenarios.with_units()

    assert_refused(story.when(AT, year.MINISTRY, key("K/1", owner)), code)


def test_services_get_their_keys_from_the_founding_authority_alone() -> None:
    story = scenarios.with_units()
    accept(story, AT, year.MINISTRY, u.AuthorityEstablished(authority="BTP", name_vi="Bộ Tư pháp"))
    data = key("services/units-2", "/services/units")

    other = story.when(AT, "/authorities/BTP", data, "BTP")
    assert_refused(other, Code.ROLE_REQUIRED, required=["authority BVHTTDL"])
    accept(story, AT, year.MINISTRY, data)


def test_a_further_authority_gets_its_first_key_from_the_founding_authority() -> None:
    story = scenarios.with_units()
    early = story.when(AT, year.MINISTRY, key("BTP/2020-1", "/authorities/BTP"))
    assert_refused(early, Code.REFERENCE_UNKNOWN, what="authority")

    accept(story, AT, year.MINISTRY, u.AuthorityEstablished(authority="BTP", name_vi="Bộ Tư pháp"))
    accept(story, AT, year.MINISTRY, key("BTP/2020-1", "/authorities/BTP"))


def test_only_the_founding_authority_establishes_authorities_and_each_once() -> None:
    story = scenarios.with_units()
    data = u.AuthorityEstablished(authority="BTP", name_vi="Bộ Tư pháp")
    third = u.AuthorityEstablished(authority="BNV", name_vi="Bộ Nội vụ")
    accept(story, AT, year.MINISTRY, data)

    assert_refused(story.when(AT, year.MINISTRY, data), Code.ALREADY_DONE)
    judgement = story.when(AT, "/authorities/BTP", third, "BTP")
    assert_refused(judgement, Code.ROLE_REQUIRED, required=["authority BVHTTDL"])


def test_a_key_is_rotated_by_the_key_that_goes() -> None:
    story = with_key()

    judgement = signed_by(story, "LCA/2020-1", "/units/LCA", rotated("LCA/2020-1", "LCA/2020-2"))

    assert isinstance(judgement, Recorded)
    keys = story.fold.registry(year.AUTHORITY).keys
    assert (keys["LCA/2020-1"].status, keys["LCA/2020-2"].status) == ("rotated", "active")
    assert keys["LCA/2020-2"].owner == "/units/LCA"


def test_no_other_key_rotates_a_key() -> None:
    story = with_key()
    accept(story, AT, year.MINISTRY, key("LCA/2020-3", "/units/LCA", THIRD))
    data = rotated("LCA/2020-1", "LCA/2020-2")

    other_key = signed_by(story, "LCA/2020-3", "/units/LCA", data)
    assert_refused(other_key, Code.ROLE_REQUIRED, held=["LCA/2020-3"])
    unknown = signed_by(story, "LCA/9", "/units/LCA", rotated("LCA/9", "LCA/2020-2"))
    assert_refused(unknown, Code.REFERENCE_UNKNOWN, what="key", given="LCA/9")


def test_a_key_that_ended_is_not_rotated_and_not_revoked_again() -> None:
    story = with_key()
    accept(story, AT, year.MINISTRY, revoked("LCA/2020-1"))

    again = story.when(AT, year.MINISTRY, revoked("LCA/2020-1"))
    assert_refused(again, Code.ALREADY_DONE, what="key LCA/2020-1 revoked")
    late = signed_by(story, "LCA/2020-1", "/units/LCA", rotated("LCA/2020-1", "LCA/2020-2"))
    assert_refused(late, Code.STATE_FORBIDS, needed="active")


def leaked(kid, day):
    return u.KeyRevoked(kid=kid, reason="Lộ khóa riêng", suspect_from=date(2020, 1, day))


@pytest.mark.parametrize("version", [6, 7])
def test_a_rotated_key_is_reported_as_leaked_from_version_7_even_if_one_key_remains(version):
    story = scenarios.initial_scenario(version=version)
    [root] = story.fold.registry(year.AUTHORITY).keys
    assert signed_by(story, root, year.MINISTRY, rotated(root, "BVHTTDL/2")) == Recorded()

    judgement = story.when(AT, year.MINISTRY, leaked(root, 3))

    assert isinstance(judgement, Recorded) is (version == 7)
    assert story.fold.registry(year.AUTHORITY).keys["BVHTTDL/2"].status == "active"


@pytest.mark.parametrize("version", [7, 8])
def test_from_version_8_a_leak_is_not_dated_after_today(version):
    story = scenarios.initial_scenario(version=version)
    accept(story, AT, year.MINISTRY, key("BVHTTDL/2", year.MINISTRY))
    today, tomorrow = leaked("BVHTTDL/2", 5), leaked("BVHTTDL/2", 6)

    assert isinstance(story.branch().when(AT, year.MINISTRY, tomorrow), Recorded) is (version == 7)
    accept(story, AT, year.MINISTRY, today)


def test_the_day_of_a_leak_is_added_later_and_only_moves_back():
    story = with_key()
    accept(story, AT, year.MINISTRY, revoked("LCA/2020-1"))
    accept(story, AT, year.MINISTRY, leaked("LCA/2020-1", 4))
    accept(story, AT, year.MINISTRY, leaked("LCA/2020-1", 3))

    for data in (leaked("LCA/2020-1", 3), leaked("LCA/2020-1", 4), revoked("LCA/2020-1")):
        assert_refused(story.when(AT, year.MINISTRY, data), Code.ALREADY_DONE)


def test_a_key_is_revoked_by_its_owner_or_the_authority_and_nobody_else() -> None:
    story = with_key()
    accept(story, AT, year.MINISTRY, key("LCH/2020-1", "/units/LCH", SECOND))

    stranger = story.when(AT, "/units/LCH", revoked("LCA/2020-1"))
    assert_refused(stranger, Code.ROLE_REQUIRED, held=["/units/LCH"])
    accept(story, AT, "/units/LCA", revoked("LCA/2020-1"))
    accept(story, AT, year.MINISTRY, revoked("LCH/2020-1"))
    unknown = story.when(AT, year.MINISTRY, revoked("LCA/9"))
    assert_refused(unknown, Code.REFERENCE_UNKNOWN, given="LCA/9")


def test_the_authoritys_last_key_is_rotated_and_never_revoked() -> None:
    story = with_key()

    judgement = story.when(AT, year.MINISTRY, revoked("BVHTTDL/root"))
    assert_refused(judgement, Code.STATE_FORBIDS, needed="another active key")
    accept(story, AT, year.MINISTRY, key("BVHTTDL/2020-1", year.MINISTRY, SECOND))
    accept(story, AT, year.MINISTRY, revoked("BVHTTDL/root"))


@pytest.mark.parametrize("service", [*SERVICES, "door"])
@pytest.mark.parametrize("version", [4, 5])
def test_a_deciding_services_key_is_not_revoked_from_judge_5(service: str, version: int) -> None:
    story, kid = scenarios.initial_scenario(version=version), f"services/{service}"
    accept(story, AT, year.MINISTRY, key(kid, f"/{kid}"))

    judgement = story.when(AT, year.MINISTRY, revoked(kid))

    if (service == "door") or version == 4:
        assert judgement == Recorded()
    else:
        assert_refused(judgement, Code.STATE_FORBIDS, state=Phrase.IRREPLACEABLE_KEY(kid))


def delegate(unit: str = "LCA", **changed: object) -> u.DelegateAppointed:
    given = {
        "unit": unit,
        "delegate": "giam-doc",
        "role_vi": "Giám đốc Sở",
        "commitment": "ab" * 32,
        "valid_from": date(2020, 1, 1),
    }
    return u.DelegateAppointed.model_validate({**given, **changed})


def test_a_unit_appoints_its_own_delegate_once_by_name() -> None:
    story = scenarios.with_units()

    for stranger in ("/units/LCH", year.MINISTRY):
        assert_refused(story.when(AT, stranger, delegate()), Code.ROLE_REQUIRED)
    ends_early = delegate(valid_to=date(2019, 12, 31))
    assert_refused(story.when(AT, "/units/LCA", ends_early), Code.DATE_INVALID)
    accept(story, AT, "/units/LCA", delegate())
    assert_refused(story.when(AT, "/units/LCA", delegate()), Code.ALREADY_DONE)


def clock(text: str) -> u.ClockAdvanced:
    return u.ClockAdvanced(to=datetime.fromisoformat(text))


def test_the_clock_is_advanced_in_a_sandbox_only() -> None:
    real = scenarios.initial_scenario(sandbox=False)
    judgement = real.when(AT, year.MINISTRY, clock("2021-01-01T00:00:00+00:00"))
    assert_refused(judgement, Code.STATE_FORBIDS, needed="sandbox")


@pytest.mark.parametrize("back", ["2020-12-31T23:59:59+00:00", "2022-01-01T00:00:00"])
def test_the_clock_never_goes_backwards_and_names_its_zone(back: str) -> None:
    story = scenarios.initial_scenario()
    accept(story, AT, year.MINISTRY, clock("2021-01-01T00:00:00+00:00"))

    assert_refused(story.when(AT, year.MINISTRY, clock(back)), Code.DATE_INVALID)
    assert story.fold.registry(year.AUTHORITY).clock == datetime(2021, 1, 1, tzinfo=UTC)


def test_the_clock_does_not_go_behind_what_has_arrived() -> None:
    story = scenarios.initial_scenario()

    judgement = story.when(AT, year.MINISTRY, clock("2020-01-05T00:59:59+00:00"))

    assert_refused(judgement, Code.DATE_INVALID)


def test_a_log_is_opened_once() -> None:
    story = scenarios.initial_scenario()

    judgement = story.when(AT, year.MINISTRY, scenarios.log_opened())

    assert_refused(judgement, Code.ALREADY_DONE)


def test_judge_versions_are_activated_one_by_one() -> None:
    story = scenarios.initial_scenario()
    story.given(AT, year.MINISTRY, u.JudgeActivated(service="units", version=1))

    def activate(service: str, version: int) -> Judgement:
        return story.when(AT, year.MINISTRY, u.JudgeActivated(service=service, version=version))

    assert_refused(activate("units", 1), Code.ALREADY_DONE)
    assert_refused(activate("units", 3), Code.STATE_FORBIDS, needed="units/2")
    assert_refused(activate("weather", 1), Code.REFERENCE_UNKNOWN, given="weather")
    assert isinstance(activate("units", 2), Recorded)


def test_a_restored_log_is_announced_by_the_founding_authority() -> None:
    story = scenarios.initial_scenario()
    accept(story, AT, year.MINISTRY, u.AuthorityEstablished(authority="BTP", name_vi="Bộ Tư pháp"))
    restored = u.LogRestored(position=4711, reason="Mất ổ đĩa máy chủ")

    other = story.when(AT, "/authorities/BTP", restored, "BTP")
    assert_refused(other, Code.ROLE_REQUIRED)
    accept(story, AT, year.MINISTRY, restored)


def test_the_clock_does_not_go_behind_what_has_arrived_after_it_was_advanced() -> None:
    story = scenarios.initial_scenario()
    accept(story, AT, year.MINISTRY, clock("2020-02-01T00:00:00+00:00"))

    judgement = story.when("2020-03-01 08:00", year.MINISTRY, clock("2020-02-15T00:00:00+00:00"))

    assert_refused(judgement, Code.DATE_INVALID)
