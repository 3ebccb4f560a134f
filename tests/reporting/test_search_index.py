"""Search finds whole words, phrases first, with or without diacritics, alike on SQLite and PostgreSQL."""

import unicodedata
from datetime import date

from sqlalchemy import Engine, inspect

from services.reporting.engine.database import create_generation, drop_generation, write_transaction
from services.reporting.engine.search_tokens import parse_query
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.projector.live import Projector
from services.reporting.read_models.log.search_queries import (
    find_clusters,
    find_entries,
    find_units,
)
from tests.reporting.entries import MINISTRY, Entries, unit
from tests.reporting.year import founding
from thidua.contracts import units as u

PHRASE = "Làng Tả Van có homestay, đồng hành cùng Hòa Bình theo QĐ 07/2019"
SCATTERED = "Van nước bên tả ngạn; 文化; qq; OR NOT; 1e5"


def project(engine: Engine) -> None:
    log = Entries()
    founding(log)
    log.publish_event(unit("LCA"), u.ReportSubmitted(unit="LCA", kind="yearly", summary=PHRASE))
    report = u.ReportSubmitted(unit="SLA", kind="yearly", summary=SCATTERED)
    log.publish_event(unit("SLA"), report, subject="BVHTTDL/KHAC/2021")
    log.refuse(unit("SLA"), report.model_copy(update={"summary": "homestay"}), "ROLE_WRONG", {})
    names = {"name_vi": "Sở Tây Bắc", "short_vi": "Tây Bắc", "basis": "QĐ 2"}
    log.publish_event(MINISTRY, u.UnitRenamed(unit="SLA", valid_from=date(2021, 1, 1), **names))
    projector = Projector(engine)
    projector.start()
    projector.apply(log.raw[:-3])
    projector.apply(log.raw[-3:])


def test_entries_are_found_by_their_whole_words(engine: Engine) -> None:
    expected = {
        "Tả Van": [PHRASE, SCATTERED],
        "van ta": [SCATTERED, PHRASE],
        '"tả van"': [PHRASE],
        "“tả van” homestay": [PHRASE],
        '"tả van': [PHRASE],
        "homestay": [PHRASE],
        "home": [],
        "home*": [],
        "hoà bình": [PHRASE],
        unicodedata.normalize("NFD", "HÒA BÌNH"): [PHRASE],
        "\N{LATIN CAPITAL LETTER ETH}ồng hành": [PHRASE],
        "homestay 07/2019": [PHRASE],
        "homestay 2019/07": [],
        "tả van 2021": [SCATTERED],
        "nộp báo cáo lào cai": [PHRASE],
        "文化": [SCATTERED],
        "qq": [SCATTERED],
        "1e5": [SCATTERED],
        "homestay OR ngạn": [],
        "ngạn NOT": [SCATTERED],
        "homestay') | !(\\ \0 words:": [],
    }
    project(engine)
    with read_snapshot(engine) as read:
        for typed, texts in expected.items():
            found = find_entries(read, parse_query(typed), limit=10)
            assert ([hit.text for hit in found.page], found.total) == (texts, len(texts)), typed
        second = find_entries(read, parse_query("tả van"), offset=1, limit=1)
        assert (second.total, [hit.text for hit in second.page]) == (2, [SCATTERED])
        assert find_entries(read, parse_query("tả van"), types=["other"], limit=1).total == 0
        assert find_units(read, parse_query("Sơn La")) == ["SLA"]
        assert find_units(read, parse_query("tay bac")) == ["SLA"]
        assert find_units(read, parse_query("sơn")) == ["LSN", "SLA"]
        assert [row["cluster"] for row in find_clusters(read, parse_query("bien gioi"))] == ["BGPB"]


def test_a_phrase_is_found_however_often_its_words_came_before(engine: Engine) -> None:
    log = Entries()
    founding(log)
    text = "điểm " * 300 + "thưởng cho sáng kiến"
    log.publish_event(unit("LCA"), u.ReportSubmitted(unit="LCA", kind="yearly", summary=text))
    projector = Projector(engine)
    projector.start()
    projector.apply(log.raw)
    with read_snapshot(engine) as read:
        queries = map(parse_query, ('"điểm thưởng"', '"thưởng điểm"'))
        assert [find_entries(read, query, limit=1).total for query in queries] == [1, 0]


def test_a_dropped_generation_leaves_no_index_and_the_live_one_keeps_its_own(
    engine: Engine,
) -> None:
    project(engine)
    tables = inspect(engine).get_table_names()
    with write_transaction(engine) as connection:
        drop_generation(connection, create_generation(connection, "building", "next"))
    assert sorted(inspect(engine).get_table_names()) == sorted(tables)
    with read_snapshot(engine) as read:
        assert find_entries(read, parse_query("homestay"), limit=1).total == 1
