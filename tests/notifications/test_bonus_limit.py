"""A mail about a bonus says how much of it counts."""

from services.notifications.sentences import describe_event
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.log.timeline import timeline_entries
from tests.portal.features.workspace.office import CYCLE, SET_UP, new_cluster, scores
from thidua.contracts import units as u


async def test_a_bonus_above_the_limit_is_described_with_the_limit(tmp_path):
    authority = new_cluster(tmp_path)
    await authority.sign(SET_UP | {"quy-che/thuong-toi-da": "3"})
    chair = authority.unit("AA")
    await chair.sign(scores(DD=(50, 30)))

    def sentence(name, kind):
        data = {"unit": "DD", "adjustment": name, "kind": kind, "points": "2", "reason": "Lý do"}
        chair.send([{"type": u.PointsAdjusted.TYPE, "subject": CYCLE, "data": data}])
        with read_snapshot(authority.desk.engine) as read:
            [entry] = timeline_entries(read, most=1)
            return describe_event(read, entry)

    assert "tối đa" not in sentence("a", "bonus")
    assert "4 điểm thưởng, nhưng chỉ được tính tối đa 3 điểm" in sentence("b", "bonus")
    assert "tối đa" not in sentence("c", "minus")
