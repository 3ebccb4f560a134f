"""A scenario with two clusters and two years: dossiers of 2023 wait for the authority while 2024 is being scored."""

import json
from hashlib import sha256

from services.tools.demo.format import parse_scenario
from tests.support.paths import THREE

FIRST, SECOND = "BNV/KHOI-3", "BNV/KHOI-4"
_SECOND_CLUSTER = {
    "KHOI-3": "KHOI-4", "số 3": "số 4", "SOA": "SOD", "SOB": "SOE", "SOC": "SOF", "Sở A": "Sở D", "Sở B": "Sở E", "Sở C": "Sở F",
}  # fmt: skip
_NEW_CRITERIA = [
    {"code": "A.1", "group": "A", "name_vi": "Chuyển đổi số", "maximum": "20"},
    {"code": "A.2", "group": "A", "name_vi": "Nhiệm vụ chuyên môn", "maximum": "30"},
]
"""The second scoring table of 2024, in which A.1 has become A.2 and B.1 is gone."""

# Release 0.2.0 named a task after its subject and its fixed fields in this way.
OLD_SCORE_FORM = (
    "score-sheet-submitted."
    + sha256(f"{FIRST}/2024\0unit=SOA\0rulebook=1".encode()).hexdigest()[:8]
)
"""The name of SOA's score sheet under the first scoring table of 2024."""
OLD_SCORE_DRAFT = {
    "marks/0/criterion": "A.1",
    "marks/0/points": "27",
    "marks/0/note": "Theo báo cáo số 12",
    "marks/1/criterion": "B.1",
    "marks/1/points": "18",
    "marks/1/note": "Đã phát động\nba đợt thi đua",
}


def two_clusters():
    """Return the scenario; SOD has not sent its dossier, and the last line is left for a test to stop at."""
    header, *texts = THREE.read_text().splitlines()
    setup = json.loads(header)
    setup["setup"]["publishers"] |= dict.fromkeys(("SOD", "SOE", "SOF"), "ES256")
    lines = []
    for text in (text for text in texts if json.loads(text)["time"] < "2023-12-19"):
        copy = text
        for first, second in _SECOND_CLUSTER.items():
            copy = copy.replace(first, second)
        lines.append(json.loads(text))
        if copy != text and not ("dossier-submitted" in copy and "SOD" in copy):
            lines.append(json.loads(copy))
    rules = next(line["data"] for line in lines if "rulebook-adopted" in line["type"])
    revised = {**rules, "version": 2, "scoring": {**rules["scoring"], "criteria": _NEW_CRITERIA}}
    year_2024 = [
        ("SOA", "rulebook-adopted", {**rules, "adopted_on": "2024-01-03"}),
        ("SOA", "participation-registered", {"unit": "SOA", "aims": [{"title": "co"}]}),
        ("SOA", "rulebook-adopted", {**revised, "adopted_on": "2024-01-03"}),
        ("SOB", "participation-registered", {"unit": "SOB", "aims": [{"title": "co"}]}),
    ]
    lines += [
        {
            "publisher": publisher,
            "time": f"2024-01-03T08:0{minute}:00+07:00",
            "type": f"thidua.units.{event}.v1",
            "subject": f"{FIRST}/2024",
            "data": data,
        }
        for minute, (publisher, event, data) in enumerate(year_2024)
    ]
    return parse_scenario(
        "\n".join(json.dumps(line, ensure_ascii=False) for line in (setup, *lines))
    )
