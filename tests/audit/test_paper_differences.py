"""A changed figure is never buried among the blanks that an office filled in."""

from thidua.audit._paper_differences import compare_lines

REBUILT = ["Số: ……/BB", "…………", "6 Điện Biên 95,0", "7 Cao Bằng 93,5"]


def test_a_changed_figure_comes_first_beside_its_own_row():
    first, *others = compare_lines(
        ["Số: 12/BB", "Giám đốc", REBUILT[2], "7 Cao Bằng 99,5"], REBUILT
    )

    assert first.changed_words() == [(["93,5"], ["99,5"])]
    assert [one.is_filled_blank() for one in (first, *others)] == [False, True, True]


def test_an_added_or_removed_row_is_no_filled_blank():
    for held in (REBUILT[:-1], [*REBUILT, REBUILT[-1]]):
        assert [one.is_filled_blank() for one in compare_lines(held, REBUILT)] == [False]


def test_deleting_the_drafts_notice_as_it_asks_is_no_edit():
    [deleted] = compare_lines(REBUILT, ["BẢN NHÁP, chưa có giá trị: xóa dòng này.", *REBUILT])

    assert deleted.edits() == []


def test_other_words_are_an_edit_but_come_after_other_figures():
    found = compare_lines(
        ["Đã tham gia: 7.", "Số phiếu: 4"], ["Đã tham gia: 7 (theo sổ).", "Số phiếu: 6"]
    )

    assert [(one.held, one.changes_a_figure()) for one in found] == [
        ("Số phiếu: 4", True),
        ("Đã tham gia: 7.", False),
    ]
    assert not any(one.is_filled_blank() for one in found)
