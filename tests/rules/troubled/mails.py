"""The checks of mail, each made directly after the event that causes it. Nobody is mailed their own event."""

from tests.rules.troubled.statements import Fact, day_in, find, names_in


def extension_mail(outlets, record):
    yield from _check(record, outlets.mails("gia hạn"), Fact.MEMBERS, record.members())


def reminder_mail(outlets, record):
    mails = outlets.mails("/report\n")
    yield from _check(record, mails, Fact.REPORT, record.owing_report())
    lines = {unit: find(r"^(.*)\n.*/report$", body) for unit, body in mails.items()}
    submitted = {unit for unit, line in lines.items() if "đã nộp" in line}
    yield Fact.REPORT, "without content", submitted, record.without_content
    days = {day_in(line) for line in lines.values()}
    yield Fact.TERMS, "deadline", days, {record.report_deadline()}


def protest_mail(outlets, record):
    yield from _check(record, outlets.mails("/protest-resolved"), Fact.OFFICERS, record.officers())


def summons_mail(outlets, record):
    summoned = set(record.members()) - {record.officers()[0]}
    yield from _check(record, outlets.mails("triệu tập"), Fact.MEMBERS, summoned)


def outcome_mail(outlets, record):
    existing = [unit for unit in record.participants() if record.heir(unit) == unit]
    yield from _check(record, outlets.mails("/bo-phieu/co"), Fact.MEMBERS, existing)


def _check(record, mails, fact, recipients):
    yield fact, "recipients", sorted(mails), sorted(recipients)
    greetings = " ".join(find(r"^Kính gửi: (.*)", body) for body in mails.values())
    yield Fact.NAME, "greetings", names_in(greetings), record.names(mails)
