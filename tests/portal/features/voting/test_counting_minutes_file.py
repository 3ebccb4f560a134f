"""The counting minutes as a Word file: the figures of the page, blanks for people, and the same bytes whenever it is made."""

import re
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import httpx
import pytest
lazy from fastapi import FastAPI

from services.archive.store import SealedLog
from services.portal.features.voting.documents import record_number
from services.portal.papers.packing import MEDIA
from tests.ballots.secret_ballots.phieu_kin import NAME
from tests.portal.support.html import Page
from tests.portal.support.sites import followed, seal, site_on
from tests.portal.support.word_files import WordFile, read_word
from tests.reporting.archives import ORIGIN
from tests.reporting.entries import CYCLE, MINISTRY, Entries, unit
from tests.reporting.year import founding, year_2020
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Share
from thidua.tlog.notes import unsigned
from thidua_server.rules.body_names import DOTS

PAGE = f"/nam/{CYCLE}/bo-phieu/{{}}/bien-ban"
FILE = f"{PAGE}.docx"
MINUTES = f"/v1/cycles/{CYCLE}/ballots/{{}}/minutes"
PAPER = f"/nam/{CYCLE}/van-ban/bien-ban-kiem-phieu/{{}}.docx"
SOUTH = "Sở Văn hóa, Thể thao và Du lịch"
BOARD = "Trưởng ban, Sở Văn hóa, Thể thao và Du lịch Cao Bằng"


async def asked(site: FastAPI, path: str) -> httpx.Response:
    transport = httpx.ASGITransport(site)
    async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
        return await client.get(path)


async def opened(site: FastAPI, ballot: str) -> WordFile:
    answer = await asked(site, FILE.format(ballot))
    assert answer.status_code == 200, answer.text
    return read_word(answer.content)


class Sites:
    """Sites over logs, each in a folder of its own."""

    def __init__(self, folder: Path, held: ExitStack) -> None:
        self.folder = folder
        self._held = held

    def of(
        self, log: Entries, name: str, *, sealed: int | None = None, sandbox: bool = True
    ) -> FastAPI:
        """The site of a log, its first entries sealed: all, unless another number is given."""
        folder = self.folder / name
        folder.mkdir()
        engine = self._held.enter_context(followed(log, folder))
        if sealed != 0:
            seal(Entries(raw=log.raw[:sealed]), folder)
        return site_on(engine, folder, sandbox=sandbox)


@pytest.fixture
def sites(tmp_path: Path) -> Iterator[Sites]:
    with ExitStack() as held:
        yield Sites(tmp_path, held)


def figures(minutes: dict[str, Any], *, answered: bool) -> list[list[str]]:
    """The rows of the nominees as the JSON has them."""
    outcomes = {"passed": "đạt", "not-passed": "không đạt"}
    rows = []
    for place, line in enumerate(minutes["lines"], 1):
        marks = [line["yes"], line["no"], line["none"]] if answered else [line["yes"]]
        percent = line["percent"].replace(".", ",")
        name = minutes["names"][line["unit"]]
        rows.append([str(place), name, *map(str, marks), percent, outcomes[line["outcome"]]])
    return rows


async def test_the_file_of_a_paper_ballot_has_every_figure_the_board_and_its_places_to_sign(
    site: FastAPI,
) -> None:
    minutes = (await asked(site, MINUTES.format("phieu-2"))).json()["data"]
    file = await opened(site, "phieu-2")
    assert file.tables[1][1:] == figures(minutes, answered=True)
    assert file.tables[1][4][2:6] == ["6", "1", "0", "85,71"]
    assert file.tables[2][1] == ["1", BOARD, "7", "7", BOARD, "–"]
    for line in (
        "Kiểm phiếu: Bằng khen của Bộ trưởng năm 2020",
        "Căn cứ Thông tư số 07/2019/TT-BVHTTDL;",
        "Căn cứ Quy chế Cụm 2020.",
        "3. Ban kiểm phiếu gồm 1 người:",
        f"- Ông (bà) {DOTS}, Trưởng ban, {SOUTH} Cao Bằng.",
        "- Số phiếu chuẩn bị: 8, còn lại, đã hủy: 1;",
        "- Số phiếu phát ra: 7;",
        "- Số phiếu thu về: 7;",
        "- Số phiếu hợp lệ: 7;",
        "- Số phiếu không hợp lệ: 0.",
        "TM. BAN KIỂM PHIẾU",
        "TRƯỞNG BAN",
    ):
        assert line in file.lines, line
    assert "(4/7 phiếu); số lượng đề nghị: 4" in file.text
    assert (
        f"Các đơn vị được đề nghị tặng Bằng khen của Bộ trưởng gồm: {SOUTH} Sơn La (7 phiếu); "
        in file.text
    )
    assert "V. Hòm phiếu kín" not in file.text


async def test_the_file_of_a_roll_call_has_neither_slips_nor_board_nor_box(site: FastAPI) -> None:
    minutes = (await asked(site, MINUTES.format("phieu-3"))).json()["data"]
    file = await opened(site, "phieu-3")
    assert file.tables[1][1:] == figures(minutes, answered=True)
    assert "Biểu quyết: Cụm trưởng năm 2021" in file.lines
    assert f"3. Thư ký: Ông (bà) {DOTS}." in file.lines
    assert {"THƯ KÝ", "CHỦ TRÌ", "- Số đơn vị đã biểu quyết: 7."} <= set(file.lines)
    for absent in ("Ban kiểm phiếu", "BAN KIỂM PHIẾU", "chuẩn bị", "Niêm hòm", "Mã tra cứu"):
        assert absent not in file.text
    assert len(file.tables) == 3


async def test_the_file_of_a_secret_ballot_has_fingerprint_trustees_bel_and_trackers(
    secret_site: FastAPI,
) -> None:
    minutes = (await asked(secret_site, MINUTES.format(NAME))).json()["data"]
    box = minutes["secret"]
    file = await opened(secret_site, NAME)
    assert file.tables[1][1:] == figures(minutes, answered=False)
    assert f"Mã băm nội dung phiếu: {box['fingerprint']}" in file.lines
    assert f"SHA-256: {box['bel_sha256']}" in file.text
    assert "(7; đã thay bằng phiếu sau: 1):" in file.text
    first = file.lines.index(f"- {box['trackers'][0]}")
    assert file.lines[first : first + 7] == [f"- {one}" for one in box["trackers"]]
    holders = [line for line in file.lines if "tham gia" in line and DOTS in line]
    assert [("đã tham gia" in line) for line in holders] == [True, False, True, False, True]
    assert "tìm thấy trong hòm: 0/7." in file.text
    assert {"ĐẠI DIỆN NGƯỜI GIỮ KHÓA", "CHỦ TRÌ"} <= set(file.lines)
    assert "- Số phiếu không hợp lệ: 0 (phiếu sai mẫu bị từ chối ngay khi bỏ)." in file.lines


async def test_what_the_log_does_not_say_is_a_blank_to_fill(site: FastAPI) -> None:
    for ballot in ("phieu-1", "phieu-3"):
        file = await opened(site, ballot)
        [_, [left, right]] = file.tables[0]
        assert left.split("\n")[-1] == "Số: ……/BB-……"
        assert right.split("\n")[-1] == "………………, ngày 21 tháng 11 năm 2020"
        [places] = file.tables[-1]
        hands = [hand for place in places if (hand := place.partition("Nơi nhận:")[0].strip())]
        # The board of the first ballot has only its head.
        assert len(hands) == (1 if ballot == "phieu-1" else 2)
        assert all(hand.split("\n")[-2:] == ["(ký, ghi rõ họ tên)", DOTS] for hand in hands)
        assert f"Chủ trì: Ông (bà) {DOTS}, {SOUTH} Lai Châu" in file.text
        assert any(line.startswith("BẢN NHÁP") for line in file.lines)


async def test_the_page_leads_to_the_file_of_the_moment_it_shows(site: FastAPI) -> None:
    for language in ("", "/en"):
        page = await asked(site, f"{language}{PAGE.format('phieu-1')}")
        assert PAPER.format("phieu-1") in Page.read(page.text).links
        earlier = await asked(site, f"{language}{PAGE.format('phieu-1')}?as_of=150")
        assert f"{PAPER.format('phieu-1')}?as_of=150" in Page.read(earlier.text).links
    answer = await asked(site, f"{PAPER.format('phieu-1')}?as_of=150")
    assert answer.content == (await asked(site, f"{FILE.format('phieu-1')}?as_of=150")).content
    assert answer.headers["content-type"] == MEDIA["docx"]
    assert answer.headers["content-disposition"] == (
        'attachment; filename="bien-ban-kiem-phieu-BGPB-2020-phieu-1-150.docx"'
    )
    assert "Số liệu đến vị trí 150;" in read_word(answer.content).word.core_properties.comments


@pytest.mark.parametrize(
    "path",
    [
        FILE.format("khong-co"),
        FILE.format("phieu-1").replace("2020", "1999"),
        f"{FILE.format('phieu-1')}?as_of=20",
        f"{FILE.format('phieu-1')}?as_of=hom-qua",
    ],
)
async def test_there_is_no_file_of_what_is_not_counted_or_unknown(site: FastAPI, path: str) -> None:
    answer = await asked(site, path)
    assert answer.status_code == 404
    assert answer.headers["content-type"].startswith("text/html")


async def test_made_of_the_same_entries_it_is_the_same_file_however_far_the_log_has_gone_on(
    site: FastAPI, sites: Sites
) -> None:
    log = year_2020()
    for position in (150, len(log.raw)):
        now = sites.of(Entries(raw=log.raw[:position]), str(position))
        first = await asked(now, FILE.format("phieu-1"))
        again = await asked(now, FILE.format("phieu-1"))
        later = await asked(site, f"{FILE.format('phieu-1')}?as_of={position}")
        assert first.status_code == 200
        assert first.content == again.content == later.content
        file = read_word(first.content)
        files = SealedLog(sites.folder / str(position)).tile_folder()
        short = unsigned(ORIGIN, position, files.root()).short
        assert file.word.core_properties.comments.endswith(f"của sổ: {short} ({ORIGIN}).")
        assert file.foot[0] == "Lập từ Sổ thi đua; mã QR dùng để đối chiếu với sổ."
        assert "<w:drawing>" in file.word.sections[0].first_page_footer._element.xml


async def test_a_position_that_is_not_sealed_is_said_to_be_none(sites: Sites) -> None:
    log = year_2020()
    for name, sealed in (("none", 0), ("some", 150)):
        file = await opened(sites.of(log, name, sealed=sealed), "phieu-1")
        assert file.word.core_properties.comments.endswith("của sổ: vị trí này chưa có.")
        assert file.foot[0] == "Lập từ Sổ thi đua."


async def test_only_the_file_of_a_log_that_plays_says_so_and_under_every_sheet(
    site: FastAPI, sites: Sites
) -> None:
    assert "THỬ NGHIỆM" in (await opened(site, "phieu-1")).foot[1]
    real = sites.of(year_2020(), "real", sandbox=False)
    assert len((await opened(real, "phieu-1")).foot) == 1


def roll_call(marks: dict[str, b.Answer], reason: str | None = None) -> Entries:
    """A roll call of two; with a *reason* it is void."""
    log = Entries()
    founding(log)
    log.publish_event(MINISTRY, u.CycleOpened(), at="2020-11-21 08:00")
    opening = {"ballot": "goi-ten", "about": "co-bo", "mode": "roll-call", "nominees": ("LCA",)}
    log.publish_event(unit("LCH"), b.BallotOpened(**opening))
    for code, answer in marks.items():
        log.publish_event(unit(code), b.VoteCast(ballot="goi-ten", marks={"LCA": answer}))
    if reason is not None:
        log.publish_event(unit("LCH"), b.BallotVoided(ballot="goi-ten", reason=reason))
        return log
    log.publish_event("/services/ballots", b.BallotClosed(ballot="goi-ten", reason="all-voted"))
    two = {"issued": 2, "returned": 2, "valid": 2, "written": 0}
    answers = {"LCA": b.Answers(yes=1, no=1)}
    tally = b.TallyPublished(ballot="goi-ten", mode="roll-call", marks=answers, **two)
    log.publish_event("/services/ballots", tally)
    threshold = {"base_of": "members", "base": 2, "share": Share(num=2, den=3), "needed": 2}
    outcome = b.OutcomeDecided(
        ballot="goi-ten", about="co-bo", rulebook=1, round=1, members=2, participants=2, quorum=2,
        places=1, votes={"LCA": 1}, reached=(), passed=(), next="empty", **threshold,
    )  # fmt: skip
    log.publish_event("/services/ballots", outcome)
    return log


async def test_who_voted_what_does_not_change_a_byte_of_the_file(sites: Sites) -> None:
    made = []
    for name, marks in (("a", ("yes", "no")), ("b", ("no", "yes"))):
        log = roll_call(dict(zip(("LCA", "HGI"), marks, strict=True)))
        # Without a checkpoint, which is another for other votes.
        site = sites.of(log, name, sealed=0)
        made.append((await asked(site, FILE.format("goi-ten"))).content)
    first, second = made
    assert read_word(first).tables[1][1][2:5] == ["1", "1", "0"]
    assert first == second


async def test_no_line_of_the_file_names_a_voter_beside_a_tracker_and_no_hash_but_the_archives_stands_in_it(
    secret_site: FastAPI,
) -> None:
    file = await opened(secret_site, NAME)
    minutes = (await asked(secret_site, MINUTES.format(NAME))).json()["data"]
    for line in file.lines:
        if any(tracker in line for tracker in minutes["secret"]["trackers"]):
            assert re.fullmatch(r"- [A-Za-z0-9+/]{43}", line)
    hashes = set(re.findall(r"\b[0-9a-f]{64}\b", file.text))
    assert hashes == {minutes["secret"]["bel_sha256"]}


async def test_a_void_ballot_says_why_whatever_was_written_as_the_reason(sites: Sites) -> None:
    reason = "Hòm <w:p> bị \x00 vỡ & ]]> {{ 1 }}\r\n\ufffe mở"
    site = sites.of(roll_call({}, reason), "site")
    file = await opened(site, "goi-ten")
    shown = "Hòm <w:p> bị \ufffd vỡ & ]]> {{ 1 }}\n\ufffd mở"
    assert f"Cuộc bỏ phiếu không có kết quả (đã hủy): {shown}." in file.text
    assert "Không có kết quả." in file.lines
    assert "2. Lấy ý kiến các thành viên, không họp. Chủ trì:" in file.text


@pytest.mark.parametrize(
    ("record", "number"),
    [("Số 1/BB-KP", "1/BB-KP"), ("Biên bản số 03/BB-KTĐ ngày 1/12/2025", "03/BB-KTĐ"), ("02, ngày 1/12", "02"), ("ngày 25/11/2025", ""), ("25/11/2025", "")],
)  # fmt: skip
def test_the_number_of_a_recorded_count_is_not_taken_from_its_date(record, number):
    assert record_number(record) == number
