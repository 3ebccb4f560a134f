from services.reporting.projector.temporary_rebuilds import fingerprints_at_position


def test_rebuilds_in_a_folder_with_a_question_mark_share_no_database(year, tmp_path, monkeypatch):
    def rebuilt(position):
        raw = year.raw[:position]
        return fingerprints_at_position(lambda after, most: raw[after : after + most], position)

    expected, folder = rebuilt(20), tmp_path / "sổ 100% ?"
    folder.mkdir()
    monkeypatch.setenv("TMPDIR", str(folder))
    rebuilt(10)

    assert rebuilt(20) == expected
    assert list(tmp_path.iterdir()) == [folder]
