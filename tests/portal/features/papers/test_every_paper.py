"""With its details entered, every kind of paper of every template can be signed as it comes."""

import html
import re
from decimal import Decimal
from itertools import pairwise
from pathlib import Path

import pytest

from services.portal.features.papers.catalogue import (
    DOCUMENT_KINDS,
)
from services.portal.papers import blocks as a
from services.portal.papers.blocks import Table
from services.reporting.engine.database import open_engine
from services.reporting.engine.snapshot import read_snapshot
from services.tools.demo.command import resolve_scenario_path
from services.tools.demo.format import read_scenario
from tests.portal.features.papers.filled_papers import (
    FILE,
    TEXTS,
    filled_papers,
    papers_of,
    texts,
)
from tests.portal.features.papers.office_year import RULES, VOTED, publish
from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    UNITS,
    day,
    new_cluster,
    scores,
    text_of,
)
from tests.portal.support.open_desk import AUTHORITY
from tests.portal.support.word_files import read_word
from tests.support.empty_read_models import start_projector
from tests.support.played import played
from thidua.contracts import units as u
from thidua.text import display_number
from thidua_server.law.in_force import templates

DEPARTMENT, PROVINCE = "Sở Y tế tỉnh Hải Vân", "Ủy ban nhân dân tỉnh Hải Vân"
CHAIRMAN, PREMIER = f"Chủ tịch {PROVINCE}", "Thủ tướng Chính phủ"
CHAIR = "Trưởng khối Cụm số 1"
SIGNERS = {
    "cum-so": ("Bộ Y tế", {"co-bo": "Bộ trưởng Bộ Y tế", "bang-khen-bo": "Bộ trưởng Bộ Y tế"}),
    "cum-tinh": ("Bộ Nội vụ", {"co-chinh-phu": PREMIER, "bang-khen-thu-tuong": PREMIER}),
    "khoi-so": (DEPARTMENT, {"co-tinh": CHAIRMAN, "bang-khen-tinh": CHAIRMAN, "co-luan-luu": CHAIR}),
    "khoi-thuoc-so": (DEPARTMENT, {"co-tinh": CHAIRMAN, "bang-khen-tinh": CHAIRMAN, "giay-khen-so": f"Giám đốc {DEPARTMENT}"}),
    "khoi-xa": (PROVINCE, {"co-tinh": CHAIRMAN, "bang-khen-tinh": CHAIRMAN}),
    "truong-hoc": (DEPARTMENT, {"tap-the-xuat-sac": CHAIRMAN, "giay-khen": f"Giám đốc {DEPARTMENT}"}),
}  # fmt: skip
"""For each template, an authority and who signs the decision on each title."""
CODE = re.compile(r"\b[a-z]+(-[a-z0-9]+)+\b|\bNone\b|[{}_]|vào sổ thi đua")
TAB = f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}/van-ban"


def faults(papers):
    for name, paper in papers.items():
        yield from (
            (name, text) for text in texts(paper.blocks) if "…" in text or CODE.search(text)
        )
        for block, following in pairwise((*paper.blocks, None)):
            # Only an annex starts a page. A table without rows prints dots.
            is_bare = isinstance(block, a.Annex | a.Heading) and following is None
            is_empty = isinstance(block, a.Table) and not block.rows
            if is_bare or is_empty or isinstance(block, a.DraftingInstruction):
                yield name, block
            is_signed = isinstance(following, a.Signatures) and name[0] != "phieu-bau"
            if is_signed and not getattr(block, "text", "").endswith("./."):
                yield name, block


def rows(paper):
    return [row for block in paper.blocks if isinstance(block, a.Table) for row in block.rows]


async def office_with(folder, template, authority, draft):
    office = new_cluster(folder)
    renamed = u.AuthorityEstablished(authority=AUTHORITY, name_vi=authority)
    publish(office, renamed, correction="Đổi tên")
    await office.sign({"quy-che/mau": template} | draft)
    return office


async def assert_ready_to_sign(office, authority, signers, instructions=()):
    papers = papers_of(office)
    assert tuple(faults(papers)) == instructions

    ranking = (await office.api("ranking"))["rows"]
    for kind in ("xep-hang", "bao-cao-tong-ket", "bien-ban-hoi-nghi"):
        [paper] = (paper for (code, _), paper in papers.items() if code == kind)
        printed = {(row[0], row[1], row[-1]) for row in rows(paper)}
        for line in ranking:
            total = display_number(Decimal(line["total"]), 1)
            assert (f"{line['rank']}", f"Đơn vị {line['unit']}", total) in printed, kind

    asked = " ".join(texts(papers["to-trinh", "ca-nam"].blocks))
    for award in (await office.api("awards"))["rows"]:
        signer = signers[award["award"]]
        decision = list(texts(papers["quyet-dinh", award["award"]].blocks))
        assert signer.upper() in decision
        assert f"cho Đơn vị {award['unit']}," in " ".join(decision)
        if award["reward"]:
            assert f"là {display_number(award['reward'])} đồng (" in " ".join(decision)
        if signer.endswith(authority):
            assert "Quyết định tặng" in asked
        else:
            assert (f"Trình {signer} tặng" in asked) == (signer != CHAIR)
    assert ("Quyết định tặng" in asked) == any(x.endswith(authority) for x in signers.values())
    return papers


@pytest.mark.parametrize("template", templates())
async def test_a_templates_papers_are_complete_before_and_after_a_correction(template, tmp_path):
    authority, signers = SIGNERS[template]
    first, *others = signers
    # A school year begins in September.
    dates = {"quy-che/ngay": day("15/9"), "quy-che/can-dang-ky": "", "quy-che/can-giao-uoc": ""}
    year = {f"danh-hieu/{first}/he-so": "8", f"danh-hieu/{first}/so-luong": "1"}
    year |= {f"khong-bo-phieu/{title}": "yes" for title in others}
    year |= {f"ky-giao-uoc/{unit}": day("20/9") for unit in UNITS}
    year |= {"dang-ky/CC/ngay": day("18/9"), "dang-ky/CC/danh-hieu": first}
    office = await office_with(tmp_path, template, authority, RANKED | dates | year)
    conference = {"hoi-nghi/ngay": day("25/11"), "hoi-nghi/dia-diem": "Hội trường"}
    conference |= {f"phieu/{first}/0/co/CC": "4"}
    conference |= {f"thong-nhat/{x}/{unit}": "yes" for x, unit in zip(others, UNITS, strict=False)}
    await office.sign(conference)
    # The salary has risen since the conference, and the decision has no date yet.
    rise = a.DraftingInstruction(
        "Nếu quyết định ký từ ngày 01/07/2026 thì phải tính lại tiền thưởng theo mức lương cơ sở 2.530.000 đồng."
    )
    await assert_ready_to_sign(office, authority, signers, ((("quyet-dinh", first), rise),))

    await office.sign(scores(DD=(41, 30)))
    await office.sign({"hoi-nghi/thong-qua": "yes"})
    decided = {"so": "15/QĐ-X", "ngay": day("25/12"), "tep": FILE}
    await office.sign(
        {"to-trinh/tep": FILE, "to-trinh/ngay": day("8/12")}
        | {f"quyet-dinh/CC/{first}/{name}": text for name, text in decided.items()}
    )
    papers = await assert_ready_to_sign(office, authority, signers)
    assert {"dinh-chinh-bien-ban", "thong-bao"} <= {kind for kind, _ in papers}
    minutes, note = (
        next(p for (code, _), p in papers.items() if code == kind)
        for kind in ("bien-ban-hoi-nghi", "dinh-chinh-bien-ban")
    )
    assert a.Title("BẢN ĐÍNH CHÍNH", f"Biên bản {minutes.blocks[0].cited}") in note.blocks
    assert note.blocks[-2] == a.Paragraph("Các nội dung khác giữ nguyên./.")
    is_committee = authority == PROVINCE
    assert (
        a.Addressees((CHAIRMAN if is_committee else authority,))
        in papers["to-trinh", "ca-nam"].blocks
    )
    assert ("TM. Ủy ban nhân dân" in texts(papers["thong-bao", "ca-nam"].blocks)) == is_committee
    assert "TM. Ủy ban nhân dân" not in texts(papers["quyet-dinh", first].blocks)
    heading = PROVINCE if authority == DEPARTMENT else ""
    assert papers["thong-bao", "ca-nam"].blocks[0].parent == heading
    notice = " ".join(texts(papers["thong-bao", "ca-nam"].blocks))
    assert re.search(r"Các đề nghị chưa có quyết định: +Đơn vị \w\w: ", notice)
    assert "Số: 15/QĐ-X" in texts(papers["quyet-dinh", first].blocks)

    # Each paper's form has a field for everything that its file asks for.
    page = (await office.client.get(TAB)).text
    kinds = {"ngay": TEXTS["day"], "tien-thuong": TEXTS["amount"]}
    forms = {
        html.unescape(url): {
            name: kinds.get(name.rpartition("/")[2], "Zxq T")
            for name in re.findall(r'name="(ghi/[^"]+)"', body)
        }
        for url, body in re.findall(r' action="([^"]+docx)"(.*?)</form>', page, re.DOTALL)
    }
    files = [*forms] if template == "khoi-thuoc-so" else [*forms][-1:]
    *_, certificates = read = [
        (await office.client.post(url, data=forms[url])).raise_for_status().content for url in files
    ]
    assert [
        url for url, file in zip(files, read, strict=False) if "…" in read_word(file).text
    ] == []
    assert signers[first] in read_word(certificates).lines
    # The space keeps the text from occurring by chance in a signature or a hash.
    assert not [p for p in tmp_path.rglob("*") if p.is_file() and b"Zxq T" in p.read_bytes()]


def test_the_kinds_that_the_tables_cannot_enter_are_complete_in_the_shipped_years(
    tmp_path, tmp_path_factory
):
    kinds = {"dinh-chinh-bien-ban"}
    for name in ("border-2020", "khoi-xa"):
        path = resolve_scenario_path(Path(name))
        log = played(path, tmp_path_factory.mktemp("keys"))[1]
        projector = start_projector(engine := open_engine(f"sqlite:///{tmp_path}/{name}.sqlite3"))
        projector.apply(log)
        with read_snapshot(engine) as read:
            papers = filled_papers(read, log, read_scenario(path).first_cycle)
        engine.dispose()
        assert list(faults(papers)) == []
        kinds |= {kind for kind, _ in papers}
    assert kinds == DOCUMENT_KINDS.keys()

    request, decision = (
        " ".join(texts(papers[f"{kind}-dot-xuat", "kt-xa2-1"].blocks))
        for kind in ("to-trinh", "quyet-dinh")
    )
    for text in (request, decision):
        assert "thiên tai của xã, thuộc Ủy ban nhân dân xã thứ hai, đã có" in text
        assert "Quy chế" not in text
    assert "TM. Ủy ban nhân dân Chủ tịch" in request
    assert "kính trình Chủ tịch Ủy ban nhân dân tỉnh" in request


async def test_an_unknown_issuer_is_a_gap_until_the_rules_tab_corrects_it(tmp_path):
    # The template of earlier releases named no issuer for this title.
    issuer, decision = "danh-hieu/bang-khen-tinh/cap", ("quyet-dinh", "bang-khen-tinh")
    office = await office_with(tmp_path, "khoi-so", DEPARTMENT, RANKED | {issuer: ""})
    conference = {"hoi-nghi/ngay": day("25/11"), "hoi-nghi/dia-diem": "Hội trường"}
    await office.sign(conference | {"thong-nhat/bang-khen-tinh/BB": "yes"})
    printed = list(texts(papers_of(office)[decision].blocks))
    assert f"THỦ TRƯỞNG {a.DOTS}" in printed
    assert "Chưa rõ cấp quyết định tặng Bằng khen" in (await office.client.get(TAB)).text
    assert "Chưa rõ: hãy ghi đầy đủ" in text_of(await office.tab("quy-che"))

    await office.sign({issuer: CHAIRMAN})
    assert CHAIRMAN.upper() in texts(papers_of(office)[decision].blocks)
    assert list(faults(papers_of(office))) == []
    assert await office.api("outdated") == []


async def test_the_rules_tab_adds_several_titles_with_their_issuers_and_removes_one(tmp_path):
    office = await office_with(tmp_path, "khoi-so", DEPARTMENT, SET_UP)
    new = {"danh-hieu/+/ten": "Giấy khen của Giám đốc Sở"}
    assert "Cấp quyết định tặng" in await office.obstacles(new)
    twice = {"danh-hieu/+/ten": "Cờ luân lưu của Khối", "danh-hieu/+/cap": "Giám đốc Sở"}
    assert "Đã có danh hiệu này" in await office.obstacles(twice)

    second = {"danh-hieu/+1/ten": "Kỷ niệm chương", "danh-hieu/+1/cap": "Giám đốc Sở"}
    assert 'name="danh-hieu/+3/ten"' in await office.tab("quy-che", second)
    await office.sign(new | {"danh-hieu/+/cap": "Giám đốc Sở"} | second)
    assert "danh-hieu/ky-niem-chuong/ten" in await office.values("quy-che")
    key = "danh-hieu/giay-khen-cua-giam-doc-so"
    assert (await office.values("quy-che"))[f"{key}/cap"] == "Giám đốc Sở"
    await office.sign({f"{key}/ten": ""})
    assert f"{key}/cap" not in await office.values("quy-che")


async def test_a_recorded_count_keeps_its_number_and_the_ranking_explains_its_points(tmp_path):
    office = new_cluster(tmp_path)
    on_paper = {"phieu/co-tinh/0/hinh-thuc": "paper", "phieu/co-tinh/0/bien-ban": "Số 1/BB-KP"}
    own = {key.replace("cum-cham", "tu-cham"): text for key, text in scores(CC=(58, 38)).items()}
    own |= {"ngay-tu-cham/CC": day("16/11"), "tu-cham/CC/thuong-nhap-thay": "2"}
    await office.sign(
        RULES
        | RANKED
        | own
        | {"cum-cham/CC/thuong-nhap-thay": "1", "cum-cham/BB/tru-nhap-thay": "1"}
    )
    await office.sign(VOTED | on_paper)
    papers = papers_of(office)
    [count] = (paper for (kind, _), paper in papers.items() if kind == "bien-ban-kiem-phieu")
    assert count.blocks[0].number == "Số: 1/BB-KP"
    ranking = list(texts(papers["xep-hang", "ca-nam"].blocks))
    assert "Điểm tự chấm chưa gồm điểm thưởng do đơn vị đề nghị." in ranking
    *_, details = (x.rows for x in papers["xep-hang", "ca-nam"].blocks if isinstance(x, Table))
    assert details == (
        ("Đơn vị CC", "Đã ghi", "1,0", ""),
        ("Đơn vị BB", "Đã ghi", "", "1,0"),
        ("Tổng cộng", "", "1,0", "1,0"),
    )
