"""What the demo prints once its year is played: the outcome, and where to go from there."""

from __future__ import annotations

import sys
from pathlib import Path
from shutil import which
from typing import TYPE_CHECKING, Any, Final

from rich.console import Console
from rich.table import Table

from services.archive.store import PUBLIC
from services.tools.operations.init import CHECKPOINT_KEY
from services.tools.scenarios.practice import EVENT, practice_folder
from thidua.client.identity import read_key
from thidua.clock import LOCAL
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy, write_policy
from thidua.words.codes import in_both
from thidua.words.events import event_name

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.tools.scenarios.format import Line, Scenario
    from services.tools.scenarios.sandbox import Sandbox

SHOWN: Final = 5
"""So many lines of what the scenario would tell next."""


def say_outcome(outcome: dict[str, Any], year: Scenario) -> None:
    """Print the outcome for people, Vietnamese first; codes of units and titles stay as the scenario has them."""
    console = Console()
    console.print(f"[bold]{year.setup.title}[/bold]   (THỬ NGHIỆM / SANDBOX)")
    console.print(
        f"Đơn vị đứng đầu năm tới / next chair: [bold]{outcome['chair']}[/bold]   "
        f"Cấp phó / deputies: [bold]{', '.join(outcome['deputies'])}[/bold]   "
        f"Chữ ký giao ước / signatures: {outcome['signatures']}"
    )
    ranking = Table("Hạng", "Đơn vị", "Tổng điểm", title="Xếp hạng / ranking")
    for row in outcome["ranking"]:
        ranking.add_row(str(row["rank"]), row["unit"], row["total"].replace(".", ","))
    console.print(ranking)
    if "classes" in outcome:
        classes = Table("Đơn vị", "Mức", title="Xếp loại / classes")
        for row in outcome["classes"]:
            classes.add_row(row["unit"], row["class"])
        console.print(classes)
    ballots = Table(
        "Nội dung",
        "Hình thức",
        "Phát/thu/hợp lệ",
        "Phiếu thuận",
        "Cần",
        "Đạt",
        title="Bỏ phiếu / ballots",
    )
    for ballot in outcome["ballots"]:
        votes = ", ".join(f"{unit} {n}" for unit, n in ballot["votes"].items())
        figures = f"{ballot['issued']}/{ballot['returned']}/{ballot['valid']}"
        passed = ", ".join(ballot["passed"])
        ballots.add_row(
            in_both("office", ballot["subject"]),
            in_both("mode", ballot["mode"]),
            figures,
            votes,
            str(ballot["threshold"]),
            passed,
        )
    console.print(ballots)
    awards = Table("Đơn vị", "Khen thưởng", "Trạng thái", title="Khen thưởng / awards")
    for award in outcome["awards"]:
        awards.add_row(award["unit"], award["award"], in_both("award state", award["state"]))
    console.print(awards)
    console.print(f"Tiền thưởng / reward: {outcome['reward_total']:,} đồng".replace(",", "."))
    equal = "khớp / equal" if outcome["fingerprints_equal"] else "KHÔNG KHỚP / NOT EQUAL"
    console.print(
        f"{outcome['entries']} mục / entries, {outcome['recorded']} ghi nhận / recorded, "
        f"{outcome['refused']} từ chối / refused; dựng lại từ nhật ký / rebuilt from the log: {equal}"
    )


def paper_policy(box: Sandbox, folder: Path) -> Path:
    """What an auditor would have on paper: here the demo itself founded the log, so it writes it."""
    signer = NoteSigner(box.founding.origin, read_key(folder / "keys" / CHECKPOINT_KEY))
    policy = Policy(signer.public, root_spki=box.founding.root.verifying_key.spki)
    path = folder / "policy.txt"
    path.write_text(write_policy(policy), encoding="utf-8")
    return path


def what_comes(left: Sequence[Line]) -> str:
    """What the scenario would tell next, for people who now play it themselves."""
    told = [
        f"  {line.time.astimezone(LOCAL):%d/%m/%Y %H:%M}  {line.publisher:<8} "
        f"{event_name(line.type, 'vi')} / {event_name(line.type, 'en')}"
        for line in left[:SHOWN]
    ]
    return "\n".join(["Kịch bản kể tiếp / what the scenario tells next:", *told])


def places(box: Sandbox, folder: Path) -> str:
    """Where a newcomer goes: people to the one site, programs to the door, auditors to the archive."""
    # `make demo` runs the environment's own program, which is on nobody's path.
    program = which("thidua") or Path(sys.argv[0]).absolute()
    audit = f"{program} verify {folder / 'archive' / PUBLIC} --policy {paper_policy(box, folder)}"
    here = practice_folder(box, folder)
    authority = box.scenario.setup.authority.code
    practice = f"cd {here} && {program} event send {EVENT}" if here else "–"
    return f"""
Mở bằng trình duyệt / open in a browser:  {box.site}
  Bàn làm việc / the desk:                {box.site}/ban-lam-viec
  Bỏ phiếu kín / voting page:             {box.site}/bo-phieu
  Khóa của từng bên / everybody's keys:   {folder / "keys"}  (LCA.pem, {authority}.pem, …)
Cho phần mềm / for programs, the door:    {box.system.url("door")}
  Gửi thử một sự kiện / try one event:    {practice}
Tự kiểm / audit:  {audit}
Ctrl-C để dừng / to stop."""
