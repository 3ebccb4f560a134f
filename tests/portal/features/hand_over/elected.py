"""A cluster whose conference has elected next year's chair."""

from tests.portal.features.workspace.correcting.finished_year import votes
from tests.portal.features.workspace.office import RANKED, UNITS, day, new_cluster
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR
from thidua.contracts import units as u

NEXT = f"{AUTHORITY}/K1/{LAST_YEAR + 1}"
MEETING = {
    "hoi-nghi/ngay": day("1/12"),
    "hoi-nghi/dia-diem": "Hội trường",
    **{f"du-hop/{unit}": "present" for unit in UNITS},
}


async def after_conference(folder, chair="CC", office="Đơn vị AA", more=None, **options):
    """Return the authority, whose records *office* keeps, after a year that AA chaired."""
    authority = new_cluster(folder, **options)
    election = votes("chair", 0, **{chair: 4}) if chair else {}
    await authority.sign(RANKED | MEETING | election | (more or {}))
    authority.desk.publish_event(u.RecordingOfficeNamed(name_vi=office))
    return authority
