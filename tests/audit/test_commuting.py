"""The judges record each pair that the verifiers let change places, and give the same results, in both orders."""

from datetime import timedelta
from itertools import combinations_with_replacement

import pytest

from tests.audit.dishonest import CYCLE, HonestYear, at, payload
from tests.audit.reordering import END, comparable, results
from tests.audit.resending import PRESENT, before, play, publish, recorded, vote
from tests.ballots.secret_ballots import phieu_kin as secret
from tests.ballots.year_2020 import UNITS
from thidua.audit._lost_order import COMMUTING
from thidua.contracts import secret_ballots as s
from thidua.contracts._declared import BY_WORD
from thidua.deciding import Recorded

pytestmark = pytest.mark.slow

PAIRS = list(
    dict.fromkeys(pair for group in COMMUTING for pair in combinations_with_replacement(group, 2))
)
SECRET_PAIRS = [pair for pair in PAIRS if BY_WORD[pair[0]] in vars(s).values()]
BOX_STEPS = ("slips-issued", "box-sealed")
"""These have no owner, so the verifiers never let them change places with each other."""
BOX_PAIRS = [pair for pair in PAIRS if pair[0] in BOX_STEPS and pair[1] not in BOX_STEPS]
OPEN_PAIRS = [pair for pair in PAIRS if pair not in SECRET_PAIRS and pair[0] not in BOX_STEPS]
REASON = {"reason": "Ghi nhầm"}


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"), end=END)


def as_played(year, kind, units):
    return [(unit, payload(year.last(kind, unit).jws)["data"]) for unit in units]


def own(units, **data):
    return [(unit, {"unit": unit, **data}) for unit in units]


def spring(year):
    units = ("DBN", "CBG")
    acts = {
        "participation-registered": as_played(year, "participation-registered", units),
        "pledge-signed": own(units, version=1, signer_role="Giám đốc"),
        "pledge-declined": own(units, version=1, **REASON),
    }
    return before(year, "03-20 09:09"), at("03-20 09:09"), at("11-14 00:00"), acts


def reports(year):
    units = ("LCA", "LCH")  # Their totals are equal.
    operator = before(year, "11-02 00:00")
    period = {"code": "quy-3", "name_vi": "Quý III", "last_month": 9, "days": 60}
    data = {"cluster": "BGPB", "year": 2020, "basis": "CV 1", "organisation": {"periods": [period]}}
    operator.administer("cluster-organised.v1", data, at("11-02 08:00"))
    example = payload(year.last("example-reported", "HGI").jws)["data"]
    acts = {
        "report-submitted": as_played(year, "report-submitted", units),
        "report-withdrawn": own(units, kind="yearly", **REASON),
        "period-reported": own(units, period="quy-3", summary="Báo cáo quý"),
        "score-sheet-submitted": as_played(year, "score-sheet-submitted", units),
        "bonus-claimed": own(units, adjustment="de-nghi", points="0.5", reason="Có sáng kiến"),
        "example-reported": [
            (unit, example | {"unit": unit, "example": unit.lower()}) for unit in units
        ],
        "target-result-reported": own(units, target="khach-du-lich", value="5", as_of="2020-10-30"),
    }
    return operator, at("11-02 09:00"), at("11-14 00:00"), acts


def dossiers(year):
    acts = {"dossier-submitted": as_played(year, "dossier-submitted", ("LCA", "LCH"))}
    return before(year, "11-29 00:00"), at("12-01 10:00"), END, acts


def roll_call(year):
    operator = before(year, "11-21 09:40")
    absent = ["SLA", "CBG"]
    attendance = {"conference": "tong-ket-2020", "present": PRESENT[:5], "absent": absent}
    publish(operator, "LCH", "ballots.attendance-recorded.v1", attendance, "11-21 09:39")
    play(operator, "11-21 09:40", "11-21 09:41")
    for unit in PRESENT[:5]:
        vote(operator, unit, "yes", "11-21 09:41")
    yes, no = ({"ballot": "phieu-3", "marks": {"LCA": answer}} for answer in ("yes", "no"))
    acts = {
        "vote-cast": [("DBN", yes), ("HGI", no)],
        "vote-corrected": [("LCH", no | REASON), ("LSN", no | REASON)],
        "written-opinion-received": [
            (unit, marks | {"member": unit, "document": "ab" * 32})
            for unit, marks in zip(absent, (no, yes), strict=True)
        ],
    }
    return operator, at("11-21 09:42"), at("11-21 09:50"), acts


def paper_count(year):
    units = ("SLA", "DBN")
    counts = as_played(year, "count-recorded", units)
    acts = {
        "count-recorded": [(unit, data | {"count": data["count"] + 2}) for unit, data in counts],
        "count-signed": as_played(year, "count-signed", units),
    }
    return before(year, "11-21 09:32"), at("11-21 09:32"), at("11-21 09:40"), acts


SCENES = {
    "participation-registered": spring,
    "report-submitted": reports,
    "dossier-submitted": dossiers,
    "vote-cast": roll_call,
    "count-recorded": paper_count,
}
"""For each group: a log, the time of the pair, the time by which its results follow, and two senders' acts by type."""


def replay(year, pair, order):
    """Return the decision and data of every entry from the pair to its results, without the pair itself."""
    group = next(group for group in COMMUTING if set(pair) <= set(group))
    operator, time, end, acts = SCENES[group[0]](year)
    size = len(operator.raw)
    signed = []
    for index, kind in enumerate(pair):
        unit, data = acts[kind][index]
        signed.append(operator.publisher(unit).sign(BY_WORD[kind].TYPE, CYCLE, data, time=time))
    assert len({payload(jws)["source"] for jws in signed}) == 2
    for second, jws in enumerate(signed[::order]):
        reply = operator.send(jws, arrival=time + timedelta(seconds=second))
        assert reply.outcome == "recorded", reply
    for claim in sorted(recorded(operator, "bonus-claimed"), key=lambda data: data["unit"]):
        # Scoring cannot close while a claim is unanswered.
        bonus = claim | {"kind": "bonus"}
        publish(operator, "LCH", "units.points-adjusted.v1", bonus, "11-02 10:00")
    for sent in year.sent:
        if time < sent.arrival < end:
            operator.send(operator.sign_again(sent, sent.arrival), arrival=sent.arrival)
    entries = [entry for entry in operator.entries()[size:] if entry.jws.decode() not in signed]
    events = [(entry.refused, payload(entry.jws.decode())) for entry in entries]
    return [(refused, event["type"].split(".")[2], comparable(event)) for refused, event in events]


@pytest.mark.parametrize("pair", OPEN_PAIRS, ids="+".join)
def test_a_listed_pair_gives_the_same_decisions_and_results_in_both_orders(year, pair):
    kept = replay(year, pair, 1)

    final = {"ranking-consolidated", "outcome-decided", "award-decided"}
    assert final & {kind for refused, kind, _ in kept if not refused}
    assert replay(year, pair, -1) == kept


def replay_paper_ballot(year, pair, order):
    """Return the results of a paper ballot in which an absent unit acts just after, or before, a step of the board."""
    operator = before(year, "11-21 09:00")
    attendance = {"conference": "tong-ket-2020", "present": PRESENT, "absent": ["CBG"]}
    publish(operator, "LCH", "ballots.attendance-recorded.v1", attendance, "11-21 08:59")
    opinion = {"ballot": "phieu-1", "member": "CBG", "document": "ab" * 32, "marks": {"LCA": "yes"}}

    def without_the_absent_unit(event):
        data = event["data"]
        if "issued_to" in data:
            data.update(issued_to=PRESENT, unused=2)
        if "counters" in data:
            marks = {unit: {"yes": 4} for unit in data["marks"]}
            data.update(issued=6, returned=6, valid=6, marks=marks)

    step = next(sent for sent in year.sent if f".{pair[0]}." in payload(sent.jws)["type"])
    time = f"{step.arrival + timedelta(seconds=order):%m-%d %H:%M:%S}"
    play(operator, "11-21 09:00", time, without_the_absent_unit)
    publish(operator, "CBG", f"ballots.{pair[1]}.v1", opinion, time)
    play(operator, time, "11-21 09:20", without_the_absent_unit)
    assert all(entry.is_recorded for entry in operator.entries()[operator.size :])
    assert recorded(operator, "tally-published")[0]["written"] == 1
    return results(operator)


@pytest.mark.parametrize("pair", BOX_PAIRS, ids="+".join)
def test_a_written_opinion_counts_alike_before_and_after_a_step_of_the_board(year, pair):
    assert replay_paper_ballot(year, pair, 1) == replay_paper_ballot(year, pair, -1)


def secret_rounds(held):
    """Yield the time and the senders' messages of each round. A round needs the earlier ones in the log."""

    def by_trustees(messages):
        return [(held.hands.trustee_source_uri(one.owner), one) for one in messages]

    def checks(votes):
        return [
            (source, s.TrackerChecked(ballot=secret.NAME, tracker=one.tracker))
            for source, one in votes
        ]

    messages = secret.custody(held.draft)[1]
    for kind in dict.fromkeys(map(type, messages)):
        yield secret.DRAFTED, by_trustees(one for one in messages if type(one) is kind)
    drills = by_trustees(held.drill(seat.owner) for seat in held.hands.seats)
    credentials = [(f"/units/{unit}", held.voters.register(unit)) for unit in UNITS]
    yield secret.DRAFTED, drills + credentials
    held.opened()
    votes = [
        (f"/units/{unit}", held.vote(unit, *secret.THREE[: 1 + index % 3]))
        for index, unit in enumerate(UNITS)
    ]
    yield secret.VOTED, votes[:2]
    yield secret.VOTED, votes[2:] + checks(votes[:2])
    held.closed()
    yield secret.AFTER, by_trustees(map(held.decryption, (1, 3, 5))) + checks(votes[2:])


def replay_secret(pair, order):
    """Return what the judge derives in a secret ballot, in which the pair ends each round that has it."""
    held = secret.drafted()
    derived = []
    was_played = False
    for time, acts in secret_rounds(held):
        firsts, seconds = ([act for act in acts if act[1].word() == kind] for kind in pair)
        last = next(([one, other] for one in firsts for other in seconds if one[0] != other[0]), [])
        was_played |= bool(last)
        for source, data in [act for act in acts if act not in last] + last[::order]:
            judgement = held.story.when(time, source, data)
            assert isinstance(judgement, Recorded), judgement
            derived += [one.data for one in judgement.follows]
    assert was_played
    return derived


@pytest.mark.parametrize("pair", SECRET_PAIRS, ids="+".join)
def test_a_listed_pair_of_a_secret_ballot_gives_the_same_results_in_both_orders(pair):
    kept = replay_secret(pair, 1)

    assert "outcome-decided" in [data.word() for data in kept]
    assert replay_secret(pair, -1) == kept
