"""Somebody who signs a letter for the head does so with "TL." or "KT."."""

import pytest

from services.portal.features.papers.catalogue import (
    DOCUMENT_KINDS,
    available_documents,
    build_document,
)
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.blocks import Signatures
from services.portal.papers.details import Details
from services.portal.papers.signers import head_title_behind, roles_for_delegate
from services.reporting.engine.snapshot import read_snapshot
from tests.portal.support.sites import followed
from tests.reporting.entries import CYCLE
from tests.reporting.year import year_2020
from thidua.words.terms import Terms
from thidua_server.rules.body_names import DOTS

COMMITTEE = "Ủy ban nhân dân tỉnh Hải Vân"


@pytest.mark.parametrize(
    ("body", "position", "roles"),
    [
        ("Bộ Y tế", "thứ trưởng", ("KT. Bộ trưởng", "Thứ trưởng")),
        ("Sở Y tế", "Phó Giám đốc phụ trách", ("KT. Giám đốc", "Phó Giám đốc phụ trách")),
        ("Sở Y tế", "Phó Giám đốc Sở", ("KT. Giám đốc", "Phó Giám đốc Sở")),
        ("Sở Y tế", "Quyền Giám đốc", ("Q. Giám đốc",)),
        ("Viện Mẫu", "Phó Viện trưởng", ("KT. Viện trưởng", "Phó Viện trưởng")),
        ("Sở Y tế", "Giám đốc", ("Giám đốc",)),
        ("Sở Y tế", "Phó Chánh Văn phòng", ("TL. Giám đốc", "Phó Chánh Văn phòng")),
        (COMMITTEE, "Chánh Văn phòng", ("TL. Chủ tịch", "Chánh Văn phòng")),
        (COMMITTEE, "Phó Chủ tịch", ("TM. Ủy ban nhân dân", "KT. Chủ tịch", "Phó Chủ tịch")),
    ],
)
def test_a_deputy_signs_instead_of_the_head_and_an_officer_by_order(body, position, roles):
    assert roles_for_delegate(body, position) == roles


@pytest.mark.parametrize(
    ("body", "position", "head"),
    [
        ("Thanh tra tỉnh", "Phó Chánh Thanh tra", "Chánh Thanh tra"),
        ("Ban Quản lý Khu kinh tế", "Phó Trưởng ban", "Trưởng ban"),
        ("Chi cục Dân số", "Quyền Chi cục trưởng", "Chi cục trưởng"),
        ("Trường Mẫu", "Hiệu trưởng", "Hiệu trưởng"),
        ("Công ty Mẫu", "Chánh Văn phòng", None),
        ("Công ty Mẫu", "Trưởng phòng", None),
        ("Thanh tra tỉnh", "Đại diện", None),
    ],
)
def test_a_position_shows_the_heads_title_only_if_it_fits_the_bodys_name(body, position, head):
    assert head_title_behind(body, position) == head


def test_the_return_of_a_dossier_is_signed_by_whoever_is_entered(tmp_path):
    boxes = BallotArchiveCache(lambda: 0, lambda *_: iter(()))
    kind = DOCUMENT_KINDS["bo-sung-ho-so"]
    with followed(year_2020(), tmp_path) as engine, read_snapshot(engine) as read:

        def signature(details):
            paper = build_document(read, boxes, kind, CYCLE, "LSN", details)
            [area] = [block for block in paper.blocks if isinstance(block, Signatures)]
            return area.places[0].roles, area.places[0].name

        asked = Details()
        assert signature(asked) == (("Bộ trưởng",), "")
        position, name = (key for key in asked.blanks if key.endswith("-ky-thay"))
        assert asked.blanks[position].is_optional
        assert asked.blanks[name].is_optional
        typed = Details({position: "Chánh Văn phòng", name: "Bà Zxq A"})
        assert signature(typed) == (("TL. Bộ trưởng", "Chánh Văn phòng"), "Zxq A")
        assert signature(Details({name: "Zxq A"})) == (("TL. Bộ trưởng", DOTS), "Zxq A")


def test_a_deputy_changes_the_signature_of_every_paper_and_nothing_else(tmp_path):
    boxes, signed = BallotArchiveCache(lambda: 0, lambda *_: iter(())), set()
    with followed(year_2020(), tmp_path) as engine, read_snapshot(engine) as read:
        for kind, subjects in available_documents(read, boxes, CYCLE):
            for about in list(subjects)[:1]:
                usual = build_document(read, boxes, kind, CYCLE, about, asked := Details())
                typed = {
                    key: f"Phó {blank.assumed}"
                    for key, blank in asked.blanks.items()
                    if key.startswith("chuc-vu/")
                }
                paper = build_document(read, boxes, kind, CYCLE, about, Details(typed))
                changed = [block for block in paper.blocks if block not in usual.blocks]
                assert bool(changed) == bool(typed), kind.code
                for block in changed:
                    assert isinstance(block, Signatures), kind.code
                    assert any(
                        role.startswith("KT. ") for place in block.places for role in place.roles
                    )
                    signed.add(kind.code)
    assert signed >= {"to-trinh", "xep-hang", "bo-sung-ho-so"}


def test_the_title_of_the_members_heads_does_not_rename_a_departments_director():
    assert Terms(head="Hiệu trưởng").say("Giám đốc, Giám đốc Sở") == "Hiệu trưởng, Giám đốc Sở"
