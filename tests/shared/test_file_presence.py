"""Only a path that is really absent counts as absent."""

import pytest

from tests.support.bad_disk import make_unreadable
from thidua.file_presence import exists, glob, is_dir, is_file, may_exist, walk


@pytest.fixture
def tree(tmp_path):
    for name in ("a/x.json", "a/.y.json", "a/deep/z.txt", "b/x.json", "c.json"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    (tmp_path / "link").symlink_to("a")
    (tmp_path / "gone").symlink_to("nowhere")
    return tmp_path


@pytest.mark.parametrize("name", ["a", "c.json", "link", "gone", "none", "none/x", "c.json/x"])
def test_a_readable_disk_gets_the_answers_of_pathlib(tree, name):
    path = tree / name
    assert exists(path) == may_exist(path) == path.exists()
    assert exists(path, follow_symlinks=False) == path.exists(follow_symlinks=False)
    assert (is_dir(path), is_file(path)) == (path.is_dir(), path.is_file())


@pytest.mark.parametrize(
    "pattern", ["*", "*/*.json", "a/[!.]*.json", "*/x.json", "a/deep/z.txt", "none/*", "c.json/*"]
)
def test_a_pattern_matches_as_in_pathlib(tree, pattern):
    assert glob(tree, pattern) == sorted(tree.glob(pattern))


def test_a_walk_follows_links_only_when_asked(tree):
    files = sorted(path for path in tree.rglob("*") if not path.is_dir(follow_symlinks=False))
    assert list(walk(tree)) == files
    assert tree / "link/deep/z.txt" in walk(tree, follow_symlinks=True)
    assert list(walk(tree / "none")) == []


@pytest.mark.parametrize(
    "ask",
    [
        lambda tree: exists(tree / "a"),
        lambda tree: is_dir(tree / "a"),
        lambda tree: is_file(tree / "a/x.json"),
        lambda tree: glob(tree, "*/*.json"),
        lambda tree: glob(tree, "*/x.json"),
        lambda tree: list(walk(tree)),
    ],
)
def test_a_read_error_is_raised(tree, monkeypatch, ask):
    make_unreadable(monkeypatch, tree / "a")
    with pytest.raises(OSError, match="Input/output error"):
        ask(tree)


def test_an_unreadable_path_may_exist(tree, monkeypatch):
    make_unreadable(monkeypatch, tree / "a")
    assert may_exist(tree / "a/none")


def test_a_walk_can_report_an_unreadable_folder_and_go_on(tree, monkeypatch):
    make_unreadable(monkeypatch, tree / "a")
    failed = []
    found = list(walk(tree, on_error=lambda path, error: failed.append(path)))
    assert failed == [tree / "a"]
    assert tree / "b/x.json" in found
