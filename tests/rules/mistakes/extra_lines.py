"""
Lines that the tests add to a shipped year, so that every correctable event type occurs in some year.

A new type needs none: its golden example is played in the year that it names.
"""

import json
from typing import Any, Final

from thidua.contracts import ballots as b
from thidua.contracts import classes, commendations, scoring
from thidua.contracts import pledges as p
from thidua.contracts import units as u

_MINISTRY: Final = "BTC-MAU"
_NEXT: Final = "BTC-MAU/CUM-2/2025"
_BASIS: Final = {"basis": "QĐ 12/QĐ-MAU"}
_REASON: Final = {"reason": "Theo đề nghị của đơn vị"}
_BOTH: Final = _BASIS | _REASON
_DECISION: Final = {"decision": "QĐ 120/QĐ-MAU", "decided_on": "2025-01-27"}
_TARGET: Final = {
    "target": "ho-so",
    "name_vi": "Hồ sơ đúng hạn",
    "measure": "%",
    "value": "98",
    "sense": "at-least",
}
_SECOND: Final = {"conference": "bat-thuong"}
_BALLOT: Final = {"ballot": "bau-lai"}
_COMMENDATION: Final = {"name_vi": "Đội cứu hộ", "award": "bang-khen-bo"}
_PROPOSAL: Final = _COMMENDATION | _REASON | {"kind": "sudden", "who": "division"}


def _unit(code: str, valid_from: str = "2010-01-01") -> dict[str, str]:
    names = {"name_vi": f"Sở {code}", "short_vi": code}
    return (
        {"unit": code, "kind": "other", "province": code, "valid_from": valid_from} | names | _BASIS
    )


EXTRA_FIELDS: Final = {
    "cum-so+": {
        u.RegulationIssued: {"agreed_scores": True},
        u.RulebookAdoptedV2: {"by_hands": ["deputy"], "scoring": {"own_bonus_approval": True}},
    },
    "cum-tinh+": {
        kind: {"ranking": 2}
        for kind in (b.ScoresAccepted, b.RankingApproved, b.ClusterReportSubmitted)
    },
}
"""The fields that an extended year sets in its shipped lines, because an extra line needs them."""

# fmt: off
_HONOUR_RULES = {"unit": "SOA", "year": 2023, "titles": [{"short": "LĐTT", "name_vi": "Lao động tiên tiến", "recipient": "individual", "kind": "title"}], "conditions": [{"short": "LĐTT", "kind": "attested"}]} | _BASIS
HONOUR_RULES = u.HonourRulesSetV2.model_validate_json(json.dumps(_HONOUR_RULES))
_HONOURS = {
    "unit": "SOA", "year": 2023, "name_vi": "Sở tỉnh A", "decision": "12/QĐ-SA", "decided_on": "2024-01-10", "council_size": 5, "salary": 1800000, "reward": 0, "root": "A" * 43,
    "rules": HONOUR_RULES.digest, "counts": [{"name_vi": "Lao động tiên tiến", "recipient": "individual", "granted": 3, "paid": 3}],
}
EXTRA_LINES: Final[dict[str, list[tuple[Any, ...]]]] = {
    "cum-so": [
        # Units that take no part in the year are restructured, and one of them leaves the cluster.
        *((f"2024-01-09 08:0{n}", _MINISTRY, u.UnitRegisteredV2, _unit(f"SO{n}")) for n in range(1, 7)),
        ("2024-01-09 09:00", _MINISTRY, u.MembershipStarted, {"cluster": "CUM-2", "unit": "SO1", "valid_from": "2020-01-01"} | _BASIS),
        ("2024-01-09 09:10", _MINISTRY, u.MembershipEnded, {"cluster": "CUM-2", "unit": "SO1", "last_day": "2023-12-20"} | _BASIS),
        ("2024-01-10 08:00", _MINISTRY, u.UnitMerged, {"units": ["SO1"], "into": "SO2", "on": "2024-01-10"} | _BASIS),
        ("2024-01-10 08:10", _MINISTRY, u.UnitSplit, {"unit": "SO3", "into": ["SO4", "SO5"], "continues": False, "on": "2024-01-10"} | _BASIS),
        ("2024-01-10 08:20", _MINISTRY, u.UnitDissolved, {"unit": "SO6", "on": "2024-01-10"} | _BASIS),
        ("2024-01-11 08:00", _MINISTRY, u.UnitRenamedV2, {"unit": "SOD", "name_vi": "Sở tỉnh Đ", "short_vi": "Sở Đ", "valid_from": "2024-01-11"} | _BASIS),
        ("2024-01-11 08:10", _MINISTRY, u.LetterheadSet, {"unit": "SOA", "parent": "UBND tỉnh A", "place": "Tỉnh A"}),
        ("2024-01-11 08:12", _MINISTRY, u.RecordingOfficeNamed, {"name_vi": "Văn phòng Bộ", "place": "Hà Nội"}),
        ("2024-01-11 08:15", _MINISTRY, u.AwardImported, {"unit": "SOA", "year": 2022, "reference": "kt-1", "title_vi": "Bằng khen"} | _BASIS),
        ("2024-01-11 08:16", "SOA", u.HonourRulesSetV2, _HONOUR_RULES),
        ("2024-01-11 08:17", "SOA", u.HonoursDecidedV2, _HONOURS),
        ("2024-01-11 08:20", "SOA", u.DelegateAppointed, {"unit": "SOA", "delegate": "van-thu", "role_vi": "Văn thư", "commitment": "ab" * 32, "valid_from": "2024-01-11"}),
        ("2024-01-11 08:30", _MINISTRY, u.DossierRequirementsSet, {"year": 2024, "papers": [{"kind": "to-trinh", "name_vi": "Tờ trình"}]} | _BASIS),
        ("2024-01-11 08:40", _MINISTRY, u.AuthorityEstablished, {"authority": "BO-KHAC", "name_vi": "Bộ khác"}),
        # The authority intervenes in the year, and the members contest their points.
        ("2024-03-01 08:00", _MINISTRY, u.DeadlineExtended, {"deadline": "registration", "last_day": "2024-03-20"} | _REASON),
        ("2024-04-01 08:00", _MINISTRY, u.ExceptionGranted, {"unit": "SOD", "rule": "pledge"} | _REASON),
        ("2024-05-02 08:00", _MINISTRY, u.UnitSuspended, {"unit": "SOC"} | _BOTH),
        ("2024-06-03 08:00", _MINISTRY, u.SuspensionLifted, {"unit": "SOC"} | _BOTH),
        ("2024-06-04 08:00", _MINISTRY, u.UnitSuspended, {"unit": "SOD"} | _BOTH),
        ("2024-07-08 08:00", "SOD", u.ReportWithdrawn, {"unit": "SOD", "kind": "half-year"} | _REASON),
        ("2024-08-01 08:00", _MINISTRY, b.QuotaSet, {"title": "bang-khen-bo", "quota": 3} | _BASIS),
        ("2024-09-04 08:00", "SOB", commendations.CommendationProposed, {"unit": "SOB", "commendation": "kt-1"} | _PROPOSAL),
        ("2024-09-05 08:00", _MINISTRY, commendations.CommendationRefused, {"unit": "SOB", "commendation": "kt-1"} | _REASON),
        ("2024-09-06 08:00", "SOC", commendations.CommendationProposed, {"unit": "SOC", "commendation": "kt-2"} | _PROPOSAL),
        ("2024-09-09 08:00", _MINISTRY, commendations.CommendationDecided, {"unit": "SOC", "commendation": "kt-2", "reward": 7020000} | _COMMENDATION | _DECISION | {"decided_on": "2024-09-09"}),
        ("2024-09-16 08:00", _MINISTRY, commendations.CommendationRevoked, {"unit": "SOC", "commendation": "kt-2"} | _REASON | _DECISION | {"decided_on": "2024-09-16"}),
        ("2024-11-21 08:00", "SOA", u.PointsAdjusted, {"unit": "SOD", "adjustment": "tru-1", "kind": "minus", "points": "2"} | _REASON),
        ("2024-11-21 09:00", "SOD", scoring.AdjustmentProtested, {"unit": "SOD", "protest": "kn-1", "adjustment": "tru-1", "claimed": "1"} | _REASON),
        ("2024-11-22 08:00", "SOA", u.ProtestResolvedV2, {"unit": "SOD", "protest": "kn-1", "outcome": "upheld", "points": "1"} | _REASON),
        ("2024-11-22 08:10", "SOA", scoring.BonusClaimed, {"unit": "SOA", "adjustment": "thuong-1", "points": "2"} | _REASON),
        ("2024-11-22 08:20", "SOA", scoring.ScoresAgreed, {"unit": "SOD", "scores": [{"criterion": "I.4", "points": "9"}]}),
        ("2024-11-22 08:30", "SOA", u.PointsAdjusted, {"unit": "SOA", "adjustment": "thuong-1", "kind": "bonus", "points": "1"} | _REASON),
        ("2024-11-22 08:40", "SOB", scoring.BonusApproved, {"unit": "SOA", "adjustment": "thuong-1", "points": "1"}),
        ("2024-11-22 09:00", _MINISTRY, scoring.ScoreReviewedV2, {"unit": "SOD", "criterion": "I.2", "points": "16"} | _BOTH),
        ("2024-11-22 09:10", _MINISTRY, scoring.PointsDeducted, {"unit": "SOD", "deduction": "vi-pham", "points": "2"} | _BOTH),
        ("2024-11-22 10:00", "SOA", b.StateTitleProposed, {"unit": "SOA", "title": "ctdcp"} | _BASIS),
        # The deputy elected for the next year is not recognised, and a second conference elects it again.
        ("2025-01-09 08:00", _MINISTRY, b.RecognitionRefused, {"office": "deputy", "unit": "SOC", "decided_on": "2025-01-09"} | _REASON, _NEXT),
        ("2025-01-09 09:00", "SOA", b.ConferenceConvened, _SECOND | {"starts": "2025-01-10T08:00:00+07:00", "place": "Tỉnh A"}),
        ("2025-01-10 08:00", "SOA", b.ConferenceOpened, _SECOND),
        ("2025-01-10 08:10", "SOA", b.AttendanceRecorded, _SECOND | {"present": ["SOA", "SOB", "SOC"], "absent": ["SOD"]}),
        ("2025-01-10 08:20", "SOA", b.BallotOpened, _SECOND | _BALLOT | {"about": "deputy", "mode": "roll-call", "nominees": ["SOC"], "for_year": 2025, "closes": "2025-01-10T08:25:00+07:00"}),
        ("2025-01-10 08:21", "SOA", b.BallotExtended, _BALLOT | {"closes": "2025-01-10T08:29:00+07:00"} | _REASON),
        ("2025-01-10 08:22", "SOA", b.WrittenOpinionReceived, _BALLOT | {"member": "SOD", "document": "ab" * 32, "marks": {"SOC": "yes"}}),
        ("2025-01-10 08:23", "SOA", b.HandsRecorded, _BALLOT | {"voters": ["SOA", "SOB", "SOC"], "yes": {"SOC": ["SOA", "SOB"]}}),
        ("2025-01-10 08:24", "SOC", b.VoteCorrected, _BALLOT | {"marks": {"SOC": "yes"}} | _REASON),
        ("2025-01-10 08:40", "SOA", b.ConferenceAdjourned, _SECOND | _REASON),
        ("2025-01-13 08:00", "SOB", p.PledgeDraftedV3, {"version": 1, "theme": "Giao ước năm 2025", "text": "Cùng thi đua", "targets": [_TARGET]}, _NEXT),
        ("2025-01-13 09:00", "SOD", p.PledgeDeclined, {"unit": "SOD", "version": 1} | _REASON, _NEXT),
        # The authority reconsiders two awards.
        ("2025-01-27 08:00", _MINISTRY, b.AwardRevoked, {"unit": "SOC", "award": "bang-khen-bo"} | _DECISION | _REASON),
        ("2025-01-27 08:10", _MINISTRY, b.AwardDowngraded, {"unit": "SOA", "award": "co-bo", "to": "bang-khen-bo", "reward": 7020000} | _DECISION | _REASON),
        ("2025-01-27 08:20", _MINISTRY, b.AwardRefused, {"unit": "SOC", "title": "bang-khen-bo"} | _REASON),
    ],
    "cum-tinh": [
        ("2024-11-21 08:00", "TINHA", u.ScoringClosed, {}),
        ("2024-11-22 08:00", "HDTW-MAU", u.CycleEventWithdrawn, {"event": "scoring-closed"} | _REASON),
        ("2024-11-22 09:00", "TINHA", u.ScoreCorrectedV2, {"unit": "TINHC", "criterion": "I.2", "points": "141", "reference": "Biên bản số 2"} | _REASON),
    ],
    "khoi-xa": [
        ("2024-11-28 08:00", "XA1", classes.UnitClassed, {"unit": "XA3", "unit_class": "Hoàn thành nhiệm vụ"} | _REASON),
    ],
    "border-2020": [],
}
"""For each extended year: the local time, publisher, type and fields of each line, and its subject if not the usual one."""
# fmt: on
