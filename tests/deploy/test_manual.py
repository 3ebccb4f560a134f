"""The operator's manual names no command that its test neither runs nor leaves out for a reason."""

import re
import sys

from tests.deploy.manual import BLOCK, LOST, MANUAL, NOT_RUN, ROOT, TLS, commands, find_command
from tests.deploy.stack import run
from tests.deploy.upgrading import upgrade_blocks

ALL = list(commands())


def test_every_block_of_the_manual_is_shell() -> None:
    text = "\n".join(page.read_text(encoding="utf-8") for page in MANUAL)
    found = list(BLOCK.finditer(text))
    assert {block["language"] for block in found} == {"sh"}
    assert len(found) == text.count("```") // 2


def test_what_is_left_out_has_a_reason_and_stands_in_the_manual() -> None:
    assert all(one.why_not for one in ALL if one.why_not is not None)
    assert {one.text for one in ALL} >= NOT_RUN.keys()


def test_most_of_the_manual_is_run_and_the_runbooks_wholly() -> None:
    executed = [one for one in ALL if one.why_not is None]
    assert len({one.text for one in executed}) > 25
    assert {one.section for one in executed} >= {TLS, LOST}
    assert not [
        one for one in ALL if one.section == LOST and one.why_not and one.text not in NOT_RUN
    ]


def test_each_command_that_the_suite_looks_up_is_in_the_manual_once() -> None:
    sources = "\n".join(path.read_text("utf-8") for path in (ROOT / "tests/deploy").glob("*.py"))
    lookups = re.findall(r"""(?:find_command\(|run_block\(stack, )(["'])(.+?)\1\)""", sources)
    counts = {words: sum(words in one.text for one in ALL) for _, words in lookups}

    assert len(counts) > 15
    assert {words: count for words, count in counts.items() if count != 1} == {}


def test_the_checklist_for_going_live_has_only_commands_of_these_pages() -> None:
    checklist = (ROOT / "docs/operate/go-live.md").read_text(encoding="utf-8")
    shown = {block["text"].strip() for block in BLOCK.finditer(checklist)}
    known = {line.partition(" # ")[0].strip() for one in ALL for line in one.text.splitlines()}
    assert set() < shown <= known


def test_to_restore_everything_of_ours_is_stopped() -> None:
    [restore] = [one.text for one in ALL if " log restore " in one.text and one.section == LOST]
    assert restore.startswith("make down\n")


def test_no_step_names_a_volume_or_container_of_the_default_project() -> None:
    for page in (ROOT / "docs").rglob("*.md"):
        assert not re.findall(r"docker [^`\n]*\bthidua[_-]\w+", page.read_text("utf-8")), page


def test_the_suite_finds_one_upgrade_and_one_rollback() -> None:
    forward, back = upgrade_blocks()
    assert forward.startswith("git switch --detach RELEASE-COMMIT")
    assert "RELEASE-COMMIT" in back


def test_a_clone_without_tags_finds_and_checks_out_a_later_release(tmp_path) -> None:
    def shell(script: str) -> list[str]:
        return run("bash", "-ec", f"cd '{tmp_path}'\n{script}").splitlines()

    shell("""
        commit() { git -C origin -c user.name=test -c user.email=test@example.vn commit -q --allow-empty -m "$1"; }
        git init -q origin
        commit "Release 0.7.0"
        git clone -q origin clone
        git -C clone switch -q --detach
        commit "Release 0.8.0"
        commit "Release 0.8.0"
        commit "Release the lock earlier"
    """)
    listing, _, choosing = find_command("--grep").partition("\n")

    releases = shell(f"cd clone\n{listing}")
    commits = {line.split()[-1]: line.split()[0] for line in releases}
    shown = shell("cd clone\n" + choosing.replace("RELEASE-COMMIT", commits["0.8.0"]))

    assert commits.keys() == {"0.7.0", "0.8.0"}
    assert len(releases) == 2
    assert [commits["0.8.0"]] == shell("git -C origin rev-parse --short HEAD~")
    assert shown == [f"{commits['0.8.0']} Release 0.8.0"]


def test_the_manuals_make_commands_do_not_inherit_the_arguments_of_the_suite(tmp_path) -> None:
    script = (
        "from pathlib import Path; from tests.deploy.stack import Stack, run; "
        "environment = Stack(Path(), None, '').environment(); "
        "print(run('make', '--dry-run', 'status', environment=environment))"
    )
    makefile = tmp_path / "Makefile"
    makefile.write_text(f'suite:\n\t@"{sys.executable}" -c "{script}"\n', encoding="utf-8")

    printed = run("make", "-C", str(ROOT), "-f", str(makefile), "ARGS=--jobs 3")

    assert "deploy/admin status" in printed
    assert "--jobs" not in printed
