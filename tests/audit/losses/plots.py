"""The kinds of loss. Each takes a stretch of the year, and adds acts whose order or date could matter."""

from dataclasses import replace
from datetime import timedelta

from tests.audit.administration import new_key
from tests.audit.dishonest import at
from tests.audit.losses.acts import AUTHORITY, DOOR, TICK, Act, act_of, in_order
from tests.audit.losses.years import DRAFTED, END

CHAIR = "LCH"
DEPUTY = "LCA"
UNITS = ("LCA", "LCH", "LSN", "SLA", "HGI", "DBN", "CBG")
CORRECTION = {"correction": "Ghi nhầm số liệu"}
REPORTING = (at("10-26 00:00"), at("11-02 00:00"))
KINDS = {}


class Plot:
    """
    A stretch of *year* that begins between *start* and *end*, and is lost. The backup has *size* entries.

    ``later`` is the rest of the year. The acts of ``meanwhile`` get their times from the repair, during which they
    arrive. ``keys`` has the added keys by their ids, and ``current_kids`` the units that have changed to one.
    """

    def __init__(self, year, random, start, end, longest=8):
        self.year = year
        self.random = random
        first = random.choice([i for i, one in enumerate(year.sent) if start <= one.arrival < end])
        self.size = year.sent[first].size
        acts = [act_of(sent) for sent in year.sent[first:]]
        count = random.randint(1, longest)
        self.lost = acts[:count]
        self.later = acts[count:]
        self.meanwhile = []
        self.keys = {}
        self.current_kids = {}
        self._time = random.choice(self.lost).time

    def act(self, office, name, data, **fields):
        """Return an act that follows the previously added one."""
        self._time += 2 * TICK
        return Act(office, f"thidua.{name}", data, self._time, **fields)

    def lose(self, *acts):
        self.lost = in_order([*self.lost, *acts])

    def scatter(self, acts):
        """Lose some of the acts, let some arrive during the repair, and drop the others."""
        for act in acts:
            place = self.random.choice(("lost", "lost", "lost", "meanwhile", "nowhere", "nowhere"))
            if place == "lost":
                self.lose(act)
            elif place == "meanwhile":
                self.meanwhile.append(act)

    def report(self, unit, summary, **fields):
        data = {"unit": unit, "kind": "yearly", "summary": summary}
        return self.act(unit, "units.report-submitted.v1", data, **fields)

    def upload(self, unit, evidence):
        return self.act(DOOR, "units.evidence-stored.v2", {"unit": unit, "evidence": evidence})

    def new_file(self):
        return {"sha256": self.random.randbytes(32).hex(), "bytes": 1000, "name": "van-ban.pdf"}


def kind(build):
    KINDS[build.__name__.replace("_", " ")] = build
    return build


@kind
def any_days(years, random):
    return Plot(years.ordinary, random, at("03-12 00:00"), END, longest=12)


@kind
def pledge(years, random):
    plot = Plot(years.ordinary, random, at("03-18 00:00"), at("03-20 09:10"), longest=12)
    aims = {"unit": "LCA", "aims": [{"title": "bang-khen-bo"}], "goals": ["Hoàn thành nhiệm vụ"]}
    plot.scatter([plot.act("LCA", "units.participation-registered.v1", aims)])
    return plot


@kind
def scores(years, random):
    start = random.choice((at("10-26 00:00"), at("11-10 09:05")))
    plot = Plot(years.ordinary, random, start, at("11-14 00:00"))
    rulebook = act_of(plot.year.last("rulebook-adopted", CHAIR))
    unit = {"unit": random.choice((CHAIR, DEPUTY)), "reason": "Rà soát lại"}
    is_about_ties = random.random() < 0.5
    steps = random.sample([{"by": "group", "group": "IV"}, {"by": "base"}], 2)
    rivals = []
    for officer, step in zip((CHAIR, DEPUTY), steps, strict=True):
        if is_about_ties:
            name = rulebook.type.removeprefix("thidua.")
            data = rulebook.data | {"ties": [step, {"by": "conference"}]}
        else:
            name = "units.points-adjusted.v1"
            data = unit | {"adjustment": "thuong-1", "kind": "bonus", "points": random.choice("12")}
        rivals.append(plot.act(officer, name, data, attributes=CORRECTION))
    extension = {"deadline": "yearly_report", "last_day": "2020-11-02", "reason": "Mưa lũ"}
    rivals.append(plot.act(AUTHORITY, "units.deadline-extended.v1", extension | {"basis": "CV 1"}))
    plot.scatter(rivals)
    return plot


def quota_and_corrected_scores(plot):
    quota = {"title": "co-bo", "quota": plot.random.randint(2, 4), "basis": "CV 1"}
    yield plot.act(AUTHORITY, "ballots.quota-set.v1", quota)
    for officer in (CHAIR, DEPUTY):
        score = {"unit": "LSN", "criterion": "I.1", "points": plot.random.choice("1234")}
        reason = {"reason": "Cộng nhầm", "reference": "BB 1"}
        yield plot.act(officer, "units.score-corrected.v1", score | reason)


@kind
def conference(years, random):
    plot = Plot(years.ordinary, random, at("11-21 08:00"), at("11-21 10:01"))
    plot.scatter(quota_and_corrected_scores(plot))
    return plot


@kind
def awards(years, random):
    plot = Plot(years.ordinary, random, at("11-26 00:00"), END)
    plot.scatter(quota_and_corrected_scores(plot))
    suspension = {"unit": random.choice(("LSN", "SLA")), "reason": "Thanh tra", "basis": "CV 2"}
    names = ("units.unit-suspended.v1", "units.suspension-lifted.v1")
    plot.scatter(plot.act(AUTHORITY, name, suspension) for name in names)
    return plot


@kind
def uploads(years, random):
    plot = Plot(years.ordinary, random, *REPORTING, longest=4)
    for report in list(plot.lost):
        for evidence in report.data.get("evidence", ()):
            upload = plot.upload(report.office, evidence)
            plot.lose(replace(upload, time=report.time - 2 * TICK))
    plot.lose(plot.upload(random.choice(UNITS), plot.new_file()))
    plot.scatter([plot.upload(random.choice(UNITS), plot.new_file())])
    return plot


@kind
def on_behalf(years, random):
    plot = Plot(years.ordinary, random, *REPORTING, longest=4)
    unit = random.choice(("SLA", "DBN", "CBG"))
    recorder = random.choice((CHAIR, AUTHORITY))
    grant = {"recorder": recorder, "units": [unit], "basis": "CV 3"}
    plot.lose(plot.act(AUTHORITY, "units.recording-granted.v1", grant))
    scan = plot.new_file()
    plot.lose(plot.upload(recorder, scan))
    paper = {"onbehalfof": unit, "document": scan["sha256"], "stated": "2020-10-25"}
    plot.lose(replace(plot.report(unit, "Báo cáo giấy", attributes=paper), office=recorder))
    ended = plot.act(unit, "units.recording-ended.v1", {"recorder": recorder, "units": [unit]})
    plot.scatter([ended, plot.report(unit, "Báo cáo của đơn vị")])
    return plot


@kind
def keys(years, random):
    plot = Plot(years.ordinary, random, at("10-26 00:00"), at("11-10 00:00"), longest=4)
    unit = random.choice(UNITS)
    old = f"{unit}/1"
    new = f"{unit}/2"
    plot.keys[new], fields = new_key(new)
    if random.random() < 0.4:
        rotation = {"kid": old, "new_kid": new, **fields}
        changes = [plot.act(unit, "units.key-rotated.v1", rotation, subject=AUTHORITY)]
    else:
        revocation = {"kid": old, "reason": "Mất máy tính"}
        registration = {"kid": new, "owner": f"/units/{unit}", **fields}
        changes = [
            plot.act(AUTHORITY, "units.key-revoked.v1", revocation, subject=AUTHORITY),
            plot.act(AUTHORITY, "units.key-registered.v2", registration, subject=AUTHORITY),
        ]
    for act in (*plot.lost, *plot.later):
        if act.office == unit and act.time > changes[-1].time:
            act.kid = new
    plot.lose(*changes)
    plot.current_kids[unit] = new
    plot.scatter([plot.report(unit, "Báo cáo bổ sung", kid=new)])
    if random.random() < 0.5:
        plot.meanwhile.append(plot.report(unit, "Báo cáo ký bằng khóa cũ"))
    return plot


@kind
def withholding(years, random):
    plot = Plot(years.ordinary, random, at("05-01 00:00"), at("11-13 00:00"), longest=4)
    reason = {"reason": "Có thông tin cá nhân"}
    act = plot.act(AUTHORITY, "units.text-withheld.v1", reason, subject=AUTHORITY)
    if random.random() < 0.4:
        act.data = reason | {"position": plot.size - random.randrange(10)}
    else:
        act.target = random.choice([one for one in plot.lost if one.time < act.time])
    if random.random() < 0.7:
        plot.lose(act)
    else:
        plot.meanwhile.append(act)
    return plot


@kind
def returned_dossier(years, random):
    plot = Plot(years.ordinary, random, at("12-08 00:00"), at("12-11 00:00"), longest=1)
    while plot.lost[-1].word != "dossier-returned":
        plot.lose(plot.later.pop(0))
    # The last day for completing the dossier is 17 December, unless its return moves.
    completion = plot.later[0]
    completion.time += timedelta(days=random.choice((0, 1, 2, 2, 5)))
    return plot


@kind
def secret_ballot(years, random):
    start = random.choice((DRAFTED, at("11-21 09:40")))
    return Plot(years.secret, random, start, at("11-21 09:50"), longest=12)
