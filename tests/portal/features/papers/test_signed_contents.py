"""Documents read as an office writes them, and show what was true when they were signed."""

from collections.abc import Iterator
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path

import pytest

from services.portal.features.papers.catalogue import DOCUMENT_KINDS, build_document
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.details import TICK, Details
from services.portal.papers.provenance import Provenance
from services.portal.papers.word import to_word
from services.reporting.engine.snapshot import ReadSnapshot, read_snapshot
from services.reporting.projector.as_of import read_models_as_of
from tests.ballots.commendation_events import DECIDED, RESCUE
from tests.portal.support.word_files import WordFile, read_word
from tests.reporting import year
from tests.reporting.entries import CYCLE, MINISTRY, Entries, unit
from tests.rules.recorded_year import recorded_year
from tests.support.played import played
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua_server.rules.body_names import signer_title_for_organisation

pytestmark = pytest.mark.slow

PREVIOUS = "BVHTTDL/BGPB/2019"
LIST = "1. Mở lớp\n2. Dựng nhà văn hóa"
REVISED = "ít nhất 300 nghìn lượt, đã điều chỉnh từ mức giao ước là ít nhất 500 nghìn lượt"


def snapshot(log: list[tuple[int, bytes]]) -> Iterator[ReadSnapshot]:
    engine = read_models_as_of(lambda after, most: log[after : after + most], len(log))
    with read_snapshot(engine) as read:
        yield read
    engine.dispose()


def document(
    read: ReadSnapshot, kind: str, about: str = "ca-nam", details: Details | None = None
) -> WordFile:
    boxes = BallotArchiveCache(lambda: 0, lambda *_: iter(()))
    paper = build_document(read, boxes, DOCUMENT_KINDS[kind], CYCLE, about, details)
    return read_word(to_word(paper, Provenance(read.position, None, sandbox=False)))


def rows(file: WordFile) -> list[list[str]]:
    return [row for table in file.tables for row in table]


def report(code: str, visitors: int, summary: str | None = None) -> u.ReportSubmitted:
    figures = {"du-khach": Decimal(visitors)}
    return u.ReportSubmitted(unit=code, kind="yearly", summary=summary, figures=figures)


@pytest.fixture(scope="module")
def read() -> Iterator[ReadSnapshot]:
    """Provide the year 2020, after which a unit is renamed, the chair replaced and the rulebook changed."""
    log = Entries(judge=3)
    year.founding(log)
    for code, visitors in (("SLA", 100), ("CBG", 50)):
        log.publish_event(unit(code), report(code, visitors), PREVIOUS)
    year.spring(log)
    year.autumn(log)
    log.publish_event(unit("SLA"), report("SLA", 130, LIST))
    year.conference(log)
    notes = b.ProceedingsRecorded(conference="hoi-nghi", discussion=LIST, conclusions="Giao ban.")
    log.publish_event(year.CHAIR, notes)
    for source, data in (
        (unit("LCA"), RESCUE),
        (MINISTRY, DECIDED),
        (unit("LCA"), RESCUE.model_copy(update={"commendation": "kt.2", "name_vi": "Thư viện"})),
    ):
        log.publish_event(source, data)
    log.at = "2020-12-10 08:00"
    later = date(2020, 12, 10)
    names = {"name_vi": "Sở Tây Bắc", "short_vi": "Sở Tây Bắc", "basis": "QĐ 2"}
    log.publish_event(MINISTRY, u.UnitRenamed(unit="LCH", valid_from=later, **names))
    log.publish_event(
        MINISTRY, b.OfficerCarriedOver(office="chair", unit="CBG", elected_on=later, basis="QĐ")
    )
    changed = {"version": 2, "basis": "Quy chế sửa đổi", "adopted_on": later}
    log.publish_event(unit("CBG"), year.rulebook().model_copy(update=changed))
    decided = {"decision": "QĐ 7", "decided_on": date(2020, 12, 9), "reward": 11_920_000}
    log.publish_event(MINISTRY, b.AwardDecided(unit="LCA", award=year.FLAG, **decided))
    starts = datetime(2020, 12, 1, 1, tzinfo=UTC)
    log.publish_event(
        unit("CBG"), b.ConferenceConvened(conference="sau", starts=starts, place="Sơn La")
    )
    log.publish_event(unit("CBG"), b.ConferenceOpened(conference="sau"))
    log.publish_event(unit("CBG"), b.ConferenceClosed(conference="sau"))
    yield from snapshot(log.raw)


def test_minutes_give_attendance_ranking_shares_pledge_and_conclusions(read: ReadSnapshot) -> None:
    minutes = document(read, "bien-ban-hoi-nghi", "hoi-nghi")
    assert (
        "Đại diện 7/7 đơn vị thành viên: Sở Văn hóa, Thể thao và Du lịch Cao Bằng; Sở Văn hóa, Thể thao và Du lịch Điện Biên"
        in minutes.text
    )
    assert [
        "1",
        "Sở Văn hóa, Thể thao và Du lịch Lào Cai",
        "98,0",
        "97,0",
        "1,5",
        "0,0",
        "98,5",
    ] in rows(minutes)
    assert [
        "3",
        "Sở Văn hóa, Thể thao và Du lịch Lạng Sơn",
        "6/7",
        "85,71%",
        "Đề nghị tặng",
    ] in rows(minutes)
    assert ["4", "Sở Văn hóa, Thể thao và Du lịch Sơn La", "1/7", "14,29%", "Không đạt"] in rows(
        minutes
    )
    assert "Lào Cai làm Cụm trưởng năm 2021" in minutes.text
    assert "Đại diện 7/7 đơn vị đã ký kết giao ước thi đua năm 2021" in minutes.text
    assert {*LIST.splitlines(), "Giao ban."} <= set(minutes.lines)


def test_minutes_recorded_afterwards_have_the_day_of_the_meeting_and_only_its_matters(
    read: ReadSnapshot,
) -> None:
    minutes = document(read, "bien-ban-hoi-nghi", "sau").text
    assert "08 giờ 00, ngày 01 tháng 12 năm 2020" in minutes
    assert [text for text in ("ngày 10", "Cờ thi đua", "giao ước") if text in minutes] == []


@pytest.mark.parametrize(
    ("kind", "about"),
    [("giao-uoc", "ca-nam"), ("xep-hang", "ca-nam"), ("to-trinh", "ca-nam"), ("bien-ban-hoi-nghi", "hoi-nghi"), ("bien-ban-kiem-phieu", "phieu-1"), ("tu-cham-diem", "LCH")],
)  # fmt: skip
def test_a_later_name_or_rulebook_is_not_in_an_earlier_document(
    read: ReadSnapshot, kind: str, about: str
) -> None:
    text = document(read, kind, about).text.casefold()
    assert "lai châu" in text
    assert [later for later in ("tây bắc", "sửa đổi") if later in text] == []


def test_the_submission_counts_every_unit_that_was_voted_on(read: ReadSnapshot) -> None:
    assert "đối với 04 đơn vị, đề nghị tặng cho 03 đơn vị" in document(read, "to-trinh").text


def test_an_achievement_report_has_the_units_targets(read: ReadSnapshot) -> None:
    assert ["1", "Số lượt khách", REVISED, "320 nghìn lượt", "đạt"] in rows(
        document(read, "bao-cao-thanh-tich", "LCA")
    )


def test_the_chair_of_the_day_signs(read: ReadSnapshot) -> None:
    signer = "CỤM TRƯỞNG\nGIÁM ĐỐC SỞ VĂN HÓA, THỂ THAO VÀ DU LỊCH LAI CHÂU"
    assert signer in document(read, "to-trinh").text
    assert "DU LỊCH CAO BẰNG\n(ký" in document(read, "bao-cao-tong-ket").text


def test_the_pledge_has_the_signed_target_and_its_revision_in_an_annex(read: ReadSnapshot) -> None:
    signed, _, annex = document(read, "giao-uoc").text.partition("PHỤ LỤC")
    assert "ít nhất 500 nghìn lượt" in signed
    assert "300" not in signed
    assert "ít nhất 300 nghìn lượt\nGiãn cách xã hội" in annex


def test_the_clusters_report_totals_figures_and_compares_like_with_like(read: ReadSnapshot) -> None:
    summed = {"BGPB/bao-cao-tong-ket/ca-nam/cong-du-khach-so-luot-khach-nghin-luot": TICK}
    file = document(read, "bao-cao-tong-ket", details=Details(summed))
    assert ["1", "Số lượt khách (nghìn lượt)", REVISED, "450", "150", "+30", "1/2"] in rows(file)  # fmt: skip
    assert ["4", "Sở Văn hóa, Thể thao và Du lịch Lào Cai", "320", "–", "–", "Đạt"] in rows(file)
    assert ["7", "Sở Văn hóa, Thể thao và Du lịch Sơn La", "130", "100", "+30", "Chưa đạt"] in rows(
        file
    )
    assert (
        file.text.partition("Sở Văn hóa, Thể thao và Du lịch Sơn La: ")[2]
        .partition("\n")[2]
        .startswith(f"{LIST}.")
    )


def test_a_second_commendation_does_not_repeat_the_first(read: ReadSnapshot) -> None:
    first = document(read, "quyet-dinh-dot-xuat", RESCUE.commendation).text
    assert "2.980.000 đồng" in first
    assert RESCUE.reason in first
    for kind in ("to-trinh-dot-xuat", "quyet-dinh-dot-xuat"):
        second = document(read, kind, "kt.2").text
        assert "Thư viện" in second
        assert RESCUE.name_vi not in second
    assert second.count("2.980.000") == second.count("theo mức lương cơ sở 1.490.000") == 1


def test_a_second_decision_on_a_title_does_not_pay_the_first_again(read: ReadSnapshot) -> None:
    first, second = (document(read, "quyet-dinh", f"{year.FLAG}{end}") for end in ("", "-lan-2"))
    assert "là 11.920.000 đồng (Mười một triệu chín trăm hai mươi nghìn đồng), chi" in first.text
    assert "Lạng Sơn" in second.text
    assert "Lào Cai" not in second.text
    assert "BỘ TRƯỞNG BỘ VĂN HÓA, THỂ THAO VÀ DU LỊCH" in first.lines
    assert "- Bộ Văn hóa" not in first.text


@pytest.mark.parametrize(
    ("body", "head"),
    [
        ("Ủy ban nhân dân tỉnh Lào Cai", "Chủ tịch Ủy ban nhân dân tỉnh Lào Cai"),
        ("Phòng Giáo dục và Đào tạo", "Trưởng Phòng Giáo dục và Đào tạo"),
        ("Thủ tướng Chính phủ", "Thủ tướng Chính phủ"),
        ("Bộ trưởng Bộ Nội vụ", "Bộ trưởng Bộ Nội vụ"),
        ("Viện Hàn lâm", "Thủ trưởng Viện Hàn lâm"),
    ],
)
def test_a_decision_is_made_by_the_head_of_its_issuer(body: str, head: str) -> None:
    assert signer_title_for_organisation(body).in_full == head


def test_a_record_names_its_recorder_and_is_not_the_units_signature(
    read: ReadSnapshot, tmp_path: Path
) -> None:
    own = document(read, "giao-uoc")
    assert "ký số" not in own.text
    assert (own.text.count("đã xác nhận trên Sổ"), own.foot[0].count("nhập thay")) == (7, 0)
    (tmp_path / "keys").mkdir()
    log = played(recorded_year(tmp_path, p.TargetRevised.word()), tmp_path / "keys")[1]
    for recorded in snapshot(log):
        pledge = document(recorded, "giao-uoc")
        assert (pledge.text.count("đã xác nhận trên Sổ"), pledge.foot[0].count("nhập thay")) == (
            0,
            1,
        )
        [foot, *_] = document(recorded, "dang-ky", "LCA").foot
        assert "Lào Cai do Bộ Văn hóa, Thể thao và Du lịch nhập thay." in foot
