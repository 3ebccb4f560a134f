"""The stages of a troubled year, from the registrations to the notice of the awards."""

from datetime import timedelta

from tests.rules.troubled import api, mails, papers, round_trips
from tests.rules.troubled.record import TITLES

_CONFERENCE = {"conference": "tk"}
_CORRECTION = {"correction": "Nhập nhầm"}


def register(year):
    record = year.record
    year.go_to(25)
    own, represented = year.rng.sample(record.members(), 2)
    aims = [{"title": "co"}]
    year.enter(own, "participation-registered", aims=aims)
    record.registered[own] = record.today
    day = _enter_from_paper(year, represented, "participation-registered", aims=aims)
    record.registered[represented] = day


def revise_terms(year):
    """Have a newcomer sign the pledge, and change its target and the deadline of the reports."""
    record = year.record
    year.go_to(200)
    for unit in record.members():
        if unit not in record.signed:
            year.enter(unit, "pledge-signed", version=1, signer_role="Giám đốc")
            record.signed[unit] = record.today
    if year.meets("revised target"):
        record.target = 45
        revision = {"target": "de-tai", "value": record.target, "reason": "Giảm kinh phí"}
        year.enter(year.leader, "target-revised", noticed=record.members(), **revision)
    if year.meets("extended deadline"):
        record.report_deadlines[record.today] = record.day(250)
        extension = {"deadline": "yearly_report", "last_day": record.report_deadline()}
        year.enter("SYT", "deadline-extended", reason="Bão lớn", basis="CV 20", **extension)
        year.check(mails.extension_mail)


def report(year):
    """Send the reports and results. One report is withdrawn, and some members send none."""
    record = year.record
    year.go_to(238)
    year.advance_clock()
    first, second, empty, withdrawn, *others = year.rng.sample(record.members(), 6)
    values = year.rng.sample(range(40, 58), 4)
    record.results |= dict(zip((first, second, *others), values, strict=True))
    round_trips.send_results(year, {unit: record.results[unit] for unit in others})
    year.go_to(243)
    yearly = {"kind": "yearly", "summary": "Hoàn thành kế hoạch"}
    year.enter(first, "report-submitted", figures={"de-tai": values[0]}, **yearly)
    record.reported[first] = record.today
    day = _enter_from_paper(
        year, second, "report-submitted", figures={"de-tai": values[1]}, **yearly
    )
    record.reported[second] = day
    if year.meets("empty report"):
        year.enter(empty, "report-submitted", kind="yearly")
        record.reported[empty] = record.today
        record.without_content.add(empty)
    if year.meets("corrections"):
        year.enter(withdrawn, "report-submitted", figures={"de-tai": 99}, **yearly)
        year.enter(withdrawn, "report-withdrawn", kind="yearly", reason="Gửi nhầm")
    year.go_to(247)
    year.enter(others[0], "report-submitted", **yearly)
    record.reported[others[0]] = record.today
    year.check(mails.reminder_mail, api.report_calendars)


def score(year):
    record = year.record
    year.go_to(255)
    order = year.rng.sample(record.members(), len(record.members()))
    points = {unit: 98 - 2 * place for place, unit in enumerate(order)}
    round_trips.send_score_sheets(year, points)
    year.go_to(260)
    for unit in order:
        scores = [{"criterion": "1", "points": points[unit]}]
        year.enter(year.leader, "scores-agreed", unit=unit, scores=scores)
    unit = next(unit for unit in order if unit not in record.officers())
    protest = {"unit": unit, "protest": "kn-1", "reason": "Theo minh chứng"}
    year.enter(unit, "score-protested", criterion="1", claimed=100, **protest)
    year.check(mails.protest_mail)
    year.enter(year.leader, "protest-resolved", outcome="rejected", **protest)
    if year.meets("deduction"):
        deduction = {"deduction": "vi-pham", "points": 3, "reason": "Vi phạm", "basis": "KL 9"}
        year.enter("SYT", "points-deducted", unit=order[-1], **deduction)
    year.enter(year.leader, "scoring-closed")
    record.ranked = order
    record.acts["ranking"] = record.today


def convene(year):
    record = year.record
    year.go_to(275)
    if year.meets("changed quota"):
        record.places = year.rng.choice((1, 2, 2))
        year.enter("SYT", "quota-set", title="co", quota=record.places, basis="HD 21")
    starts = year.now + timedelta(days=10)
    year.enter(
        year.leader, "conference-convened", starts=starts, place="Giảng đường", **_CONFERENCE
    )
    year.check(mails.summons_mail, api.conference_calendars)
    record.nominees = [*record.ranked[:3], record.ranked[4]]
    for unit in record.nominees:
        year.enter(year.leader, "nomination-submitted", about="co", nominee=unit)
    year.check(papers.slip)


def meet(year):
    """Hold the conference. The flags go to the first units of the ranking, and the certificates to the next three."""
    record = year.record
    year.go_to(285)
    year.enter(year.leader, "conference-opened", **_CONFERENCE)
    record.acts["conference"] = record.today
    if year.meets("written opinion"):
        record.absent = [unit for unit in record.members() if unit not in record.officers()][-1:]
    # The judge accepts only a list of exactly its own members.
    attendance = {"present": record.attending(), "absent": record.absent}
    year.enter(year.leader, "attendance-recorded", **attendance, **_CONFERENCE)
    year.enter(year.leader, "scores-accepted", ranking=1, **_CONFERENCE)
    _vote_on_flags(year)
    year.check(mails.outcome_mail)
    others = record.ranked[record.places :]
    if year.meets("annulment"):
        _vote_on_certificates(year, "nham", others[-2:])
        ballot = {"event": "ballot-opened", "item": {"ballot": "nham"}}
        year.enter("SYT", "ballot-event-withdrawn", reason="Phát nhầm phiếu", **ballot)
    _vote_on_certificates(year, "bang-khen", others[:3])
    year.enter(year.leader, "ranking-approved", ranking=1, **_CONFERENCE)
    year.enter(year.leader, "conference-closed", **_CONFERENCE)
    year.go_to(290)
    year.enter(year.leader, "cluster-report-submitted", ranking=1, document="$file report")
    record.acts["cluster report"] = record.today


def _vote_on_flags(year):
    record = year.record
    voters = record.attending()
    head, second, third = voters[:3]
    board = [
        {"member": "a", "unit": head, "head": True},
        {"member": "b", "unit": second},
        {"member": "c", "unit": third},
    ]
    year.enter(year.leader, "counting-board-elected", members=board, **_CONFERENCE)
    # The ballot drops one nominated unit, and has one that nobody nominated.
    record.nominees = record.ranked[:4]
    question = {"about": "co", "mode": "paper", "nominees": record.nominees}
    year.enter(year.leader, "ballot-opened", ballot="co", **question, **_CONFERENCE)
    year.enter(head, "slips-issued", ballot="co", prepared=len(voters), issued_to=voters, unused=0)
    for unit in record.absent:
        marks = dict.fromkeys(record.ranked[: record.places], "yes")
        opinion = {"member": unit, "document": "$file opinion", "marks": marks}
        year.enter(year.leader, "written-opinion-received", ballot="co", **opinion)
    year.check(papers.slip)
    year.enter(head, "box-sealed", ballot="co")
    year.enter(head, "box-opened", ballot="co")
    count = round_trips.send_count(year, head)
    year.enter(second, "count-recorded", **count | {"count": 2, "counters": ["b"]})
    year.enter(head, "count-signed", ballot="co", count=1, member="a")
    year.enter(second, "count-signed", ballot="co", count=1, member="b")
    record.proposed["co"] = record.ranked[: record.places]


def _vote_on_certificates(year, ballot, units):
    voters = len(year.record.attending())
    year.enter(
        year.leader,
        "vote-recorded",
        ballot=ballot,
        about="bang-khen",
        method="paper",
        issued=voters,
        returned=voters,
        valid=voters,
        marks={unit: {"yes": voters} for unit in units},
        record="BB 22",
        **_CONFERENCE,
    )
    year.record.proposed["bang-khen"] = units


def appraise(year):
    record = year.record
    year.go_to(305)
    documents = [{"kind": "to-trinh", "name": "Tờ trình", "sha256": "$file dossier"}]
    titles = {unit: title for title, units in record.proposed.items() for unit in units}
    for unit, title in titles.items():
        year.enter(
            record.heir(unit), "dossier-submitted", unit=unit, titles=[title], documents=documents
        )
    year.go_to(312)
    if year.meets("failed appraisal"):
        _reject_one(year)
    for unit in titles:
        days = {"postmark": record.day(305), "received_on": record.today}
        year.enter("SYT", "dossier-received", unit=unit, **days)
        appraisal = {"result": "qualified"}
        if unit in record.rejected:
            appraisal = {"result": "not-qualified", "reason": "Báo cáo sơ sài"}
        year.enter("SYT", "dossier-appraised", unit=unit, **appraisal)


def _hold_council(year, qualified):
    record = year.record
    year.go_to(325)
    record.acts["council"] = year.recent_day()
    if year.meets("lost council vote"):
        _reject_one(year)
    for title, units in qualified.items():
        votes = dict.fromkeys(units, 3) | dict.fromkeys(record.awardable(title), 14)
        sitting = {"held_on": record.acts["council"], "present": 15}
        year.enter("SYT", "council-voted", title=title, votes=votes, **sitting)


def _reject_one(year):
    """Draw a proposal to reject, but leave one for each title."""
    lists = map(year.record.awardable, TITLES)
    candidates = [unit for units in lists if len(units) > 1 for unit in units]
    year.record.rejected.add(year.rng.choice(candidates))


def decide(year):
    """Draft the decisions before the council meets, and again only if it rejects one of their units."""
    record = year.record
    day = record.day(338)
    qualified = {title: record.awardable(title) for title in TITLES}
    drafts = {title: round_trips.draft_decision(year, title, day) for title in TITLES}
    _hold_council(year, qualified)
    year.go_to(340)
    for title in TITLES:
        if record.awardable(title) != qualified[title]:
            drafts[title] = round_trips.draft_decision(year, title, day)
        round_trips.send_decision(year, _decision(title, day), drafts[title])
    record.acts["decision"] = day
    if year.meets("corrections"):
        _correct_decisions(year, record.day(330))


def _correct_decisions(year, day):
    record = year.record
    year.go_to(344)
    record.acts["decision"] = day
    for title in TITLES:
        for unit in record.awardable(title):
            record.awarded[unit] = record.reward(title, day)
            award = _decision(title, day) | {"unit": unit, "reward": record.awarded[unit]}
            year.enter("SYT", "award-decided", _CORRECTION, **award)


def _decision(title, day):
    number = 30 + list(TITLES).index(title)
    return {"award": title, "decision": f"{number}/QĐ-SYT", "decided_on": day}


def notify(year):
    record = year.record
    year.go_to(350)
    record.acts["notice"] = year.recent_day()
    units = sorted(set(map(record.heir, record.awarded)))
    year.enter("SYT", "result-notified", units=units, notified_on=record.acts["notice"])


def _enter_from_paper(year, unit, word, **fields):
    """Enter a unit's act, on its behalf if the year has such records, and return the date of the act."""
    record = year.record
    # The grant names only the members at the opening.
    if record.joined[unit] > record.first_day or not year.meets("records on behalf"):
        year.enter(unit, word, **fields)
        return record.today
    day = year.recent_day()
    paper = {"onbehalfof": unit, "document": "CV 23", "stated": day.isoformat()}
    year.enter("SYT", word, paper, **fields)
    return day
