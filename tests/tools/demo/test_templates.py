"""Every kind of cluster that is shipped: its scenario says what its template says, ends with a closed year, in its own words."""

import json
import re
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path
from typing import Any, Final

import httpx
import pytest
lazy from sqlalchemy import Engine

from services.door.outcomes import UnloggedResponse
from services.door.recent_events import RecentEventCache
from services.door.responses import dry_run_response
from services.portal.features.conference.conference import titles_awarded_by_consensus
from services.portal.features.papers.catalogue import available_documents, build_document
from services.portal.papers import blocks as a
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.reporting.engine.database import open_engine
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.pledge.pledge_terms import Term
from services.reporting.read_models.registry.unit_queries import all_units
from services.reporting.read_models.rulebook.issuers import awarding_bodies_by_title
from services.tools.auditing.chain import Explanation
from services.tools.auditing.duties import compute_task_list, format_task_list
from services.tools.auditing.facts import collect_cycle_events
from services.tools.auditing.pledging import explain_pledge
from services.tools.demo.command import resolve_scenario_path
from services.tools.demo.format import read_scenario
from tests.audit.sealed import sealed
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.support.empty_read_models import start_projector
from tests.support.played import played
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.deciding.frozen import omit
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry
from thidua_server.law.in_force import templates
lazy from thidua.contracts import Event

FOREIGN: Final = {
    "khoi-so": "[Cc]ụm|CỤM",
    "khoi-thuoc-so": "[Cc]ụm|CỤM",
    "khoi-xa": "[Cc]ụm|CỤM|Giám đốc",
    "truong-hoc": "[Kk]hối thi đua|Giám đốc",
    "cum-tinh": "[Kk]hối thi đua|Giám đốc",
    "cum-so": "[Kk]hối thi đua|Hiệu trưởng",
}
"""By kind of cluster the words that belong to another one."""
FIRST_REGULATION: Final = ("cum-so", "khoi-xa")
"""The scenarios whose regulation is of the first version, in which the authority confers every title."""


@pytest.fixture(name="kind", scope="module", params=list(FOREIGN))
def each_kind(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(name="log", scope="module")
def played_log(kind: str, tmp_path_factory: pytest.TempPathFactory) -> list[tuple[int, bytes]]:
    return played(shipped_file(kind), tmp_path_factory.mktemp("keys"))[1]


@pytest.fixture(name="events", scope="module")
def told(log: list[tuple[int, bytes]]) -> list[Event]:
    entries = [read_entry(position, raw) for position, raw in log]
    assert all(entry.is_recorded for entry in entries)
    return [recorded_event(entry) for entry in entries]


def shipped_file(kind: str) -> Path:
    return resolve_scenario_path(Path(kind))


def differences(template: Any, said: Any, at: str = "") -> Iterator[str]:
    """Where *said* has something else than *template*, which leaves out figures and days."""
    if isinstance(template, dict):
        for name, value in template.items():
            yield from differences(value, said.get(name), f"{at}/{name}")
    elif isinstance(template, list):
        if len(template) != len(said):
            yield f"{at}: {len(template)} != {len(said)}"
        for place, (value, other) in enumerate(zip(template, said, strict=False)):
            yield from differences(value, other, f"{at}/{place}")
    elif template != said:
        yield f"{at}: {template} != {said}"


def test_every_template_has_a_scenario() -> None:
    assert templates().keys() == FOREIGN.keys()


def test_a_path_is_taken_as_it_is_and_only_a_name_alone_is_a_shipped_year(tmp_path: Path) -> None:
    for path in (tmp_path / "khoi-xa", Path("mine/khoi-xa"), Path("mine.jsonl")):
        assert resolve_scenario_path(path) == path
    assert resolve_scenario_path(Path("khoi-xa")).is_file()


def test_a_scenario_says_what_its_template_says(kind: str) -> None:
    said = {line.type.split(".")[2]: line.data for line in read_scenario(shipped_file(kind)).lines}
    template = templates()[kind]
    organised = said.get("cluster-organised", {"organisation": {}})["organisation"]
    # The shipped years must also play under judge version 2, so they cannot state these newer rules.
    titles = [omit(title, "holders") for title in template.regulation["titles"]]
    if kind in FIRST_REGULATION:
        titles = [omit(title, "authority_vi") for title in titles]
    regulation = {
        **omit(omit(template.regulation, "late"), "agreed_scores"),
        "deadlines": {},
        "titles": titles,
    }
    scoring = omit(template.rulebook["scoring"], "own_bonus_approval")
    assert [
        *differences(template.organisation, organised),
        *differences(regulation, said["regulation-issued"]),
        *differences({**template.rulebook, "scoring": scoring}, said["rulebook-adopted"]),
    ] == []


def test_a_template_records_late_submissions_and_gives_its_flags_to_units_only(kind: str) -> None:
    regulation = templates()[kind].regulation
    assert regulation["late"] == "record"
    flags = [title for title in regulation["titles"] if title["name_vi"].startswith("Cờ")]
    assert all(flag["holders"] == ["unit"] for flag in flags)


def test_a_year_ends_closed_with_its_awards_and_the_officers_of_the_next(
    kind: str, events: list[Event]
) -> None:
    data = [event.data for event in events]
    assert isinstance(data[-1], u.CycleClosed)
    proposed = {(one.unit, one.title) for one in data if isinstance(one, b.ProposalRecorded)}
    assert proposed == {(one.unit, one.award) for one in data if isinstance(one, b.AwardDecided)}
    organisation = templates()[kind].organisation
    following = events[-1].subject.replace("2024", "2025")
    by_vote = organisation.get("leadership", "vote") == "vote"
    named = [
        one.data.unit
        for one in events
        if one.subject == following
        and isinstance(one.data, b.OfficerRecognised if by_vote else b.OfficerCarriedOver)
    ]
    assert len({*named}) == 1 + organisation.get("deputies", 1)
    assert any(isinstance(one, b.ChairElected) for one in data) == by_vote


@pytest.fixture(name="engine", scope="module")
def read_models(
    log: list[tuple[int, bytes]], tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Engine]:
    engine = open_engine(f"sqlite:///{tmp_path_factory.mktemp('kind')}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(log)
    yield engine
    engine.dispose()


def test_a_conference_shows_who_was_proposed_without_a_ballot(
    kind: str, engine: Engine, events: list[Event]
) -> None:
    agreed = {
        one.data.title: {*one.data.units} for one in events if isinstance(one.data, b.TitleAgreed)
    }
    with read_snapshot(engine) as read:
        shown = titles_awarded_by_consensus(read, events[-1].subject)
    assert {title: {*units} for title, units in shown.items()} == agreed
    assert agreed.keys() == {*templates()[kind].organisation.get("by_consent", ())}


def test_refusals_at_the_door_and_duties_speak_as_the_cluster_does(
    kind: str, log: list[tuple[int, bytes]], events: list[Event]
) -> None:
    recent = RecentEventCache()
    for position, raw in log:
        recent.apply_entry(read_entry(position, raw))
    facts = {"required": ["chair", "deputy"], "held": ["member"]}
    trial = {"outcome": "refused", "rx": "", "by": "units/2"}
    told = UnloggedResponse("ROLE_REQUIRED", facts, trial)
    _, refused = dry_run_response(
        "x", told, recent.registries.terminology_for_subject(events[-1].subject)
    )
    leading = next(one.data.unit for one in events if isinstance(one.data, b.OfficerCarriedOver))
    duties = format_task_list(compute_task_list(log, leading, None, None))
    for text in (refused["detail_vi"], refused["fix_vi"], duties):
        assert re.search(FOREIGN[kind], text) is None, text


def test_units_and_titles_are_of_the_kinds_that_their_people_name(
    kind: str, engine: Engine, events: list[Event]
) -> None:
    with read_snapshot(engine) as read:
        shown = {one.kind_vi for one in all_units(read)}
        confers = awarding_bodies_by_title(read, events[-1].subject)
    known = {
        "khoi-so": "Sở, ngành",
        "khoi-thuoc-so": "Đơn vị sự nghiệp",
        "khoi-xa": "Xã",
        "truong-hoc": "Trường tiểu học",
    }
    assert shown == {known.get(kind)}
    own = {
        "khoi-so": {"bang-khen-tinh", "co-tinh"},
        "khoi-thuoc-so": {"giay-khen-so"},
        "truong-hoc": {"giay-khen"},
    }
    if kind not in FIRST_REGULATION:
        for title in templates()[kind].regulation["titles"]:
            if title["code"] in confers:
                assert confers[title["code"]].decider.startswith(title["authority_vi"])
            else:
                assert title["code"] in own[kind]


def test_a_pledge_over_several_years_goes_on_with_what_was_reported_before(
    kind: str, engine: Engine, log: list[tuple[int, bytes]], events: list[Event]
) -> None:
    """Only the provinces' own clusters sign for more than a year."""
    next_year = events[-1].subject.replace("2024", "2025")
    with read_snapshot(engine) as read:
        following = find_pledge(read, next_year)
    if kind != "cum-tinh":
        assert following is None
        return
    assert following is not None
    assert (following.term, following.state) == (Term(2024, 2028), "concluded")
    assert following.signed_units == following.members
    (homes,) = (one for one in following.targets if one.results)
    assert [(one.value, one.counted) for one in homes.results] == [("300.0", "2400.0")]
    assert homes.ahead
    explained = Explanation("pledge")
    explain_pledge(collect_cycle_events(log, next_year), explained)
    assert explained.findings == []
    assert explained.conclusion.en == "signed in 2024, until 2028: 4/4 signatures"


@pytest.fixture(name="papers", scope="module")
def written(
    engine: Engine, log: list[tuple[int, bytes]], events: list[Event]
) -> dict[str, a.OfficialDocument]:
    """The last paper of each kind."""
    cycle, made = events[-1].subject, {}
    with read_snapshot(engine) as read:
        boxes = BallotArchiveCache(lambda: len(log), lambda after, until: iter(log[after:until]))
        for one, subjects in available_documents(read, boxes, cycle):
            paper = build_document(read, boxes, one, cycle, subjects[-1])
            assert paper is not None, one.code
            made[one.code] = paper
    return made


def test_signatures_follow_a_paragraph_that_moves_to_their_sheet(
    papers: dict[str, a.OfficialDocument],
) -> None:
    assert [
        code
        for code, paper in papers.items()
        for above, block in pairwise(paper.blocks)
        if isinstance(block, a.Signatures) and not isinstance(above, a.Paragraph | a.BulletList)
    ] == []


def test_a_submission_counts_each_unit_once_and_says_how_they_were_chosen(
    papers: dict[str, a.OfficialDocument], events: list[Event]
) -> None:
    data, text = [one.data for one in events], str(papers["to-trinh"])
    proposals = [one for one in data if isinstance(one, b.ProposalRecorded)]
    units = {one.unit for one in proposals if one.title != "co-luan-luu"}
    assert f"khen thưởng {len(units):02} đơn vị" in text
    voted = any(one.ballot for one in proposals)
    assert ("đối với" in text) == voted


def test_a_decision_is_that_of_who_confers_the_title_and_leaves_a_missing_amount_blank(
    kind: str, papers: dict[str, a.OfficialDocument]
) -> None:
    """The last title of a *khối* of departments is its own rotating flag."""
    text = str(papers["quyet-dinh"])
    for own in ("text='TRƯỞNG KHỐI THI ĐUA VĂN HÓA – XÃ HỘI'", "Tặng Cờ luân lưu của Khối"):
        assert (own in text) == (kind == "khoi-so")
    assert kind != "khoi-so" or "kèm theo là ……………… đồng" in text


def test_papers_keep_the_word_for_appraising_dossiers_away_from_cross_checks(
    papers: dict[str, a.OfficialDocument],
) -> None:
    for code in ("ke-hoach-kiem-tra", "bien-ban-kiem-tra", "xep-hang"):
        assert "thẩm định" not in str(papers[code]).lower()


@pytest.mark.system
async def test_its_pages_and_papers_have_no_word_of_another_kind(
    kind: str,
    engine: Engine,
    papers: dict[str, a.OfficialDocument],
    events: list[Event],
    tmp_path: Path,
) -> None:
    year = f"/nam/{events[-1].subject}"
    texts = {code: str(paper) for code, paper in papers.items()}
    # The tabs read their values from the archive.
    archive, *_ = sealed(*played(shipped_file(kind), tmp_path), tmp_path, tmp_path / "archive")
    transport: Any = httpx.ASGITransport(site_on(engine, archive.parent))
    async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
        todo = ["/", "/su-kien", "/don-vi", year]
        for path in todo:
            answer = await client.get(path)
            assert answer.status_code == httpx.codes.OK, path
            if "html" in answer.headers["content-type"]:
                page = Page.read(answer.text)
                texts[path] = page.text
                own = {link for link in page.links if link.startswith(f"{year}/")}
                todo += sorted(link for link in own.difference(todo) if "/van-ban/" not in link)
    found = {
        place: text[max(0, wrong.start() - 40) : wrong.end() + 40]
        for place, text in texts.items()
        if (wrong := re.search(FOREIGN[kind], text))
    }
    assert found == {}
    organisation = Organisation.model_validate_json(json.dumps(templates()[kind].organisation))
    assert f"năm {organisation.terms.year(2024)}" in texts[year]
    assert f", năm {organisation.terms.year(2024)}" in texts["/"]
    agreed = {one.data.title for one in events if isinstance(one.data, b.TitleAgreed)}
    first_line = texts["/"].partition("Tìm đơn vị")[0]
    for title in templates()[kind].regulation["titles"]:
        assert title["code"] not in agreed or title["name_vi"] in first_line
