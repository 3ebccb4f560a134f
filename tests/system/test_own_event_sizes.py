"""
No event that a service says itself is too large for an entry, at all limits of the contracts at once.

Such an event cannot be left out, so one that does not fit would stop its service for every cluster.
"""

import json
from typing import Any, Final

import pytest

from services.ballots.domain import Cycle
from services.units.domain.registry.clusters import MAX_MEMBERS
from services.units.domain.rulebook.adoption import MAX_GROUPS
from services.units.domain.scoring.ranking import is_publishable
from tests.ballots import year_2020 as year
from tests.support.story import Story
from thidua.contracts import CONTRACTS, EventData, Role, event_of
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.contracts.rulebook import Question, Title
from thidua.deciding import DerivedEvent
from thidua.deciding.batch import Signer
from thidua.deciding.derived_events import MOST_DATA_BYTES, derived_payload, fits_an_entry
from thidua.log.entry import MAX_ENTRY_BYTES, write_recorded
from thidua.signing import Algorithm, SigningKey, sign
from thidua.signing.chain_head import ChainHead
from thidua.voting import setup
from thidua.voting.group import BELENIOS_2048

WIDE: Final = "ế"
"""A letter of three bytes."""
SUBJECT: Final = f"{'B' * 16}/{'C' * 16}/2020"
WORKED_OUT: Final = {
    b.EligibilityDeterminedV2,
    s.ElectionFixed,
    s.TallyEncrypted,
    u.RankingConsolidatedV3,
}
"""Their judges see to their size; the tests below ask them."""
OWN: Final = {
    data
    for name in CONTRACTS
    if (data := event_of(name)) is not None and Role.SERVICE in data.ROLES
}
FORMATS: Final = {"date": "2020-12-31", "date-time": "2020-12-31T23:59:59.999999+07:00"}
PATTERNS: Final = {
    "^[A-Z0-9][A-Z0-9-]{1,15}$": "U{:015}",
    "^[a-z0-9][a-z0-9.-]{0,47}$": "s{:047}",
    "^[0-9a-f]{64}$": "{:064}",
    "^[A-Za-z0-9_-]{43}$": "{:043}",
    "^[A-Za-z0-9+/]{43}$": "{:043}",
    "^[1-9A-HJ-NP-Za-km-z]{14}$": "1" * 14,
    r"^-?\d{1,5}(\.\d{1,2})?$": "-99999.99",
    r"^[A-Z]{1,5}(\.[0-9]{1,2}){0,3}$": "ABCDE.{:02}.99.99",
    r"^[A-Z0-9][A-Za-z0-9]{0,4}(\.[A-Za-z0-9]{1,3}){0,3}$": "ABCDE.{:03}.999.999",
}
"""For each pattern of a name its longest text, numbered."""


def largest(schema: dict[str, Any], defs: dict[str, Any], number: int = 0) -> Any:
    """The longest value that *schema* allows in a cluster of the most members."""
    if "$ref" in schema:
        return largest(defs[schema["$ref"].rpartition("/")[2]], defs, number)
    if "anyOf" in schema:
        values = [largest(one, defs, number) for one in schema["anyOf"]]
        return max(values, key=lambda value: len(json.dumps(value)))
    if "enum" in schema or "const" in schema:
        return max(schema.get("enum", [schema.get("const")]), key=len)
    match schema["type"]:
        case "null" | "boolean":
            return None if schema["type"] == "null" else False
        case "integer":
            return schema.get("maximum", 2**53)
        case "string" if "pattern" in schema:
            return PATTERNS[schema["pattern"]].format(number)
        case "string":
            return FORMATS.get(schema.get("format")) or WIDE * schema["maxLength"]
        case "array":
            length = min(schema.get("maxItems", MAX_MEMBERS), MAX_MEMBERS)
            return [largest(schema["items"], defs, at) for at in range(length)]
        case "object" if "properties" in schema:
            return {name: largest(one, defs, number) for name, one in schema["properties"].items()}
    names = schema.get("propertyNames", {"type": "string"})
    if "enum" in names or "$ref" in names:
        keys = defs[names["$ref"].rpartition("/")[2]]["enum"] if "$ref" in names else names["enum"]
    else:
        pattern = names.get("pattern") or next(iter(schema["patternProperties"]))
        most = MAX_GROUPS[2] if "{0,4}" in pattern else MAX_MEMBERS
        keys = [PATTERNS[pattern].format(at) for at in range(most)]
    values = schema.get("additionalProperties") or next(iter(schema["patternProperties"].values()))
    return {key: largest(values, defs, number) for key in keys}


def entry_of(data: EventData) -> bytes:
    """The entry in which a service says *data*, with everything around it as long as it may be."""
    service = data.TYPE.split(".")[1]
    signer = Signer(service, "o" * 121, SigningKey.generate(Algorithm.EDDSA))
    after = ChainHead(2**53 - 1, "h" * 43)
    own = DerivedEvent(data, SUBJECT)
    payload = derived_payload(
        signer, own, cause="c" * 43, ordinal=9, rx_ms=1_600_000_000_000, after=after
    )
    jws = sign(payload, signer.key, signer.kid).encode()
    return write_recorded(1_600_000_000_000, f"{service}/9999", jws)


@pytest.mark.parametrize("kind", sorted(OWN - WORKED_OUT, key=lambda kind: kind.TYPE))
def test_an_own_event_fits_an_entry_at_all_limits_of_its_contract(kind: type[EventData]) -> None:
    schema = kind.model_json_schema()
    data = kind.model_validate_json(json.dumps(largest(schema, schema.get("$defs", {}))))
    assert fits_an_entry(data)
    assert len(entry_of(data)) <= MAX_ENTRY_BYTES


def test_a_ranking_is_published_only_if_it_fits_and_that_of_the_largest_cluster_does() -> None:
    schema = u.RankingConsolidatedV3.model_json_schema()
    longest = u.RankingConsolidatedV3.model_validate_json(
        json.dumps(largest(schema, schema["$defs"]))
    )
    full = longest.model_copy(update={"left_out": (), "left_out_reasons": {}})
    small = full.rows[0].model_copy(update={"groups": {}})

    assert is_publishable(full)
    assert len(entry_of(full)) <= MAX_ENTRY_BYTES
    assert not is_publishable(longest)
    assert not is_publishable(full.model_copy(update={"rows": (small,) * (MAX_MEMBERS + 1)}))


def test_what_is_said_to_fit_an_entry_fits_it() -> None:
    """The longest data that passes, to the byte."""
    frame = len(b.BallotVoided.model_construct(ballot="x", reason="").model_dump_json())
    longest = b.BallotVoided.model_construct(ballot="x", reason="r" * (MOST_DATA_BYTES - frame))
    assert fits_an_entry(longest)
    assert not fits_an_entry(longest.model_copy(update={"reason": longest.reason + "r"}))
    assert len(entry_of(longest)) <= MAX_ENTRY_BYTES


@pytest.mark.parametrize(("letter", "findings"), [("a", 4), (WIDE, 1), ("\x01", 1)])
def test_the_eligibility_of_the_largest_cluster_fits_for_every_title_and_names_what_hinders(
    letter: str, findings: int
) -> None:
    story = full_cluster(letter, titles=20)
    told = story.told(b.EligibilityDeterminedV2)
    assert len(told) == 20
    for data in told:
        assert isinstance(data, b.EligibilityDeterminedV2)
        assert len(data.rows) == MAX_MEMBERS
        assert {len(row.findings) for row in data.rows if row.unit not in year.UNITS} == {findings}
        assert all(any(not one.holds for one in row.findings) for row in data.rows)
        assert len(entry_of(data)) <= MAX_ENTRY_BYTES


def full_cluster(letter: str, titles: int) -> Story[Cycle]:
    """64 units with names and reasons of *letter* as long as they may be, all under inspection, and the ranking."""
    known = tuple(
        Title(code=f"t{at:047}", name_vi="T", name_en="T", kind="title", multiple="1", quota=1)
        for at in range(titles)
    )
    story = year.prepared(rules=year.regulation(titles=known))
    for at in range(MAX_MEMBERS - len(year.UNITS)):
        year.join(story, f"U{at:015}")
    for unit in (*year.UNITS, *(f"U{at:015}" for at in range(MAX_MEMBERS - len(year.UNITS)))):
        held = u.UnitSuspended(unit=unit, reason=letter * 2000, basis="QĐ 1")
        story.given("2020-11-01 08:00", year.MINISTRY, held)
    story.given("2020-11-13 17:00", "/services/units", year.ranking())
    story.due(at="2020-11-13 17:00")
    return story


@pytest.mark.parametrize(
    ("form", "asked"), [("each", "agree"), ("list", "agree"), ("list", "choose")]
)
def test_the_longest_secret_ballot_fits_with_its_election_and_its_sum(
    form: str, asked: str
) -> None:
    question = Question.model_validate(
        {
            "about": "a" * 48,
            "form": asked,
            "threshold": Share(num=1, den=2),
            "base": "members",
            "places": 1,
        }
    )
    fits = setup.fitting(form, question, MAX_MEMBERS, 1)
    nominees = tuple(f"U{at:015}" for at in range(fits))
    draft = s.ElectionDrafted.model_construct(
        ballot="b" * 48,
        about="a" * 48,
        nominees=nominees,
        uuid="1" * 14,
        form=form,
        min_ballots=1000,
    )
    frozen = setup.Frozen(
        subject=SUBJECT,
        drafted_by="h" * 43,
        question=question,
        quorum=Share(num=1, den=2),
        rulebook=999,
        roll=[f"U{at:015}" for at in range(MAX_MEMBERS)],
        places=1,
        round=5,
        names=dict.fromkeys(nominees, WIDE * 300),
    )
    election = setup.election_of(draft, frozen, BELENIOS_2048.g)
    fixed = s.ElectionFixed(
        ballot="b" * 48,
        uuid="1" * 14,
        fingerprint=election.fingerprint,
        election=election.text,
        trustees="0" * 64,
    )
    assert len(entry_of(fixed)) <= MAX_ENTRY_BYTES
    widths = [one.width for one in election.questions]
    number = {"alpha": "9" * 617, "beta": "9" * 617}
    sums = {
        "num_tallied": 64,
        "total_weight": 64,
        "encrypted_tally": [[number] * width for width in widths],
    }
    text = json.dumps(sums, separators=(",", ":"))
    tally = s.TallyEncrypted(ballot="b" * 48, counted=64, tally=text)
    assert len(entry_of(tally)) <= MAX_ENTRY_BYTES
