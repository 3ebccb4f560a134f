"""The Rules tab's rule on changing a vote."""

from tests.portal.features.workspace.office import RANKED, new_cluster, text_of

KEY = "quy-che/bo-phieu-lai"


async def planned_rulebook(office, draft):
    events, _ = await office.plan(draft)
    [event] = (event for event in events if "rulebook-adopted" in event["type"])
    return event


def rules(event):
    return [question["repeat"] for question in event["data"]["voting"]["questions"]]


async def test_one_choice_sets_all_questions_and_other_edits_keep_their_differences(tmp_path):
    office = new_cluster(tmp_path)
    scoring = ("diem/", "cum-cham/", "tu-cham/")
    await office.sign({key: text for key, text in RANKED.items() if not key.startswith(scoring)})
    assert "hội nghị chờ hết giờ" in text_of(await office.tab("quy-che", {}))
    event = await planned_rulebook(office, {KEY: "first"})
    assert set(rules(event)) == {"first"}

    event["data"]["voting"]["questions"][0]["repeat"] = "last"
    office.send([event])
    assert "Tùy từng nội dung" in text_of(await office.tab("quy-che", {}))
    assert rules(await planned_rulebook(office, {"quy-che/tuc-so": "3/4"})) == rules(event)
