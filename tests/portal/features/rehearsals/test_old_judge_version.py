"""Under an old judge version, the founding authority is asked before it signs, and has the activation as a task."""

import pytest

from tests.portal.features.task_forms.award_decision import events as batch_events
from tests.portal.features.workspace.office import new_cluster
from tests.portal.support.open_desk import AUTHORITY
from thidua import events, new_read_token
from thidua.client.access import ACCESS_HEADER
from thidua.deciding.judge_versions import NEWEST

DESK = f"/ban-lam-viec/{AUTHORITY}"


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path, judge_version=NEWEST - 1)


async def required_tasks(office, unit):
    tasks = (await office.client.get(f"/v1/units/{unit}/tasks")).json()["data"]
    return {task["event"] for task in tasks if task["required"]}


def as_json(event):
    data = event.model_dump(mode="json", exclude_none=True)
    return {"type": event.TYPE, "subject": AUTHORITY, "data": data}


async def questions(office, event):
    """Return the review's questions about one of the authority's events."""
    answer = await office.client.post(
        "/v1/rehearsals",
        json={"events": [{"id": "tried", **as_json(event)}]},
        headers={ACCESS_HEADER: office.signer.session()},
    )
    result = answer.json()["data"]
    assert result["decisions"][0]["outcome"] == "recorded", result
    return [one["text_en"] for one in result["remarks"] if one["kind"] == "question"]


async def test_the_question_comes_before_a_signature_but_not_before_a_revocation(office):
    digest = new_read_token().digest
    issued = events.ReadTokenIssued(digest=digest, name="Thanh tra", purpose="auditor")
    [question] = await questions(office, issued)
    assert "rules" in question
    office.send([as_json(issued)])
    assert await questions(office, events.ReadTokenRevoked(digest=digest)) == []
    office.send(batch_events((await office.client.post(f"{DESK}/phien-ban")).text))
    another = issued.model_copy(update={"digest": new_read_token().digest})
    assert await questions(office, another) == []


async def test_the_task_is_the_founding_authoritys_until_it_activates(office):
    assert "judge-activated" in await required_tasks(office, AUTHORITY)
    assert "judge-activated" not in await required_tasks(office, "AA")
    office.send(batch_events((await office.client.post(f"{DESK}/phien-ban")).text))
    assert "judge-activated" not in await required_tasks(office, AUTHORITY)
