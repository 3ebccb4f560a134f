"""The instruction for publishing an event. Vietnamese names are instructions already, but English ones are in the past tense."""

from typing import Final

from thidua.words.events import event_name

_VERBS: Final = (
    "accept", "activate", "adjourn", "adjust", "adopt", "advance", "agree", "answer", "appoint", "appraise",
    "approve", "attach", "claim", "close", "complete", "confirm", "convene", "correct", "decide",
    "decline", "dispute", "dissolve", "downgrade", "draft", "elect", "end", "erase", "extend", "follow",
    "import", "issue", "launch", "lift", "name", "open", "organise", "publish", "recognise", "record",
    "refuse", "rename", "report", "resolve", "return", "review", "revise", "revoke", "seal", "share",
    "sign",
)  # fmt: skip
_IMPERATIVES: Final = {f"{verb.removesuffix('e')}ed": verb for verb in _VERBS} | {
    "cast": "cast",
    "held": "record",
    "planned": "plan",
    "sent": "send",
    "set": "set",
    "split": "split",
    "submitted": "submit",
    "withdrawn": "withdraw",
    "withheld": "withhold",
}
_OWN_WORDING: Final = {
    "access-granted": "grant direct access",
    "access-revoked": "revoke direct access",
    "adjustment-protested": "protest against bonus or minus points",
    "authority-established": "add an authority",
    "cluster-formed": "form a cluster",
    "commendation-proposed": "propose a commendation",
    "conference-taken-over": "take over the conference",
    "council-voted": "record the council's vote",
    "cycle-closed": "close the year",
    "cycle-opened": "open the year",
    "dossier-received": "record the dossier's receipt",
    "example-reported": "report a good example",
    "exception-granted": "grant an exception",
    "file-taken-down": "take down the file",
    "membership-started": "add a member",
    "officer-carried-over": "name an officer",
    "officer-term-ended": "end an officer's term",
    "participation-registered": "register for the year",
    "period-reported": "submit the periodic report",
    "points-deducted": "deduct points",
    "recording-ended": "end the right to record",
    "recording-granted": "grant the right to record",
    "result-notified": "notify the units of the results",
    "score-protested": "protest against a score",
    "shortcoming-mended": "report a corrected shortcoming",
    "state-title-proposed": "propose a state title",
    "unit-classed": "classify the unit",
    "unit-merged": "merge units",
    "unit-registered": "add a unit",
    "unit-suspended": "suspend a unit",
    "vote-cast": "vote",
    "written-opinion-received": "record a written opinion",
}


def instruction(wire_type: str, language: str) -> str:
    """Return what a task asks of its user, such as "adopt the rulebook" for ``rulebook-adopted``."""
    name = event_name(wire_type, language)
    if language != "en":
        return name
    thing, _, participle = name.rpartition(" ")
    regular = f"{_IMPERATIVES[participle]} the {thing}" if participle in _IMPERATIVES else name
    return _OWN_WORDING.get(wire_type.split(".")[2], regular)
