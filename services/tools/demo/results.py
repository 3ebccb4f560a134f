"""The demo's final output: the year's results and suggested next steps."""

import shlex
import sys
from collections.abc import Iterable, Iterator, Sequence
from itertools import takewhile
from pathlib import Path
from shutil import which
from typing import Any, Final

from services.archive.store import PUBLIC
from services.common.installation.home_folder import CHECKPOINT_KEY
from services.notifications.pages import PREVIEW_PATH
from services.tools.demo.practice import EVENT, create_practice_folder, latest_cycle
from services.tools.installation.runtime.forking import SOURCE_ROOT
from thidua.client.identity import read_key
from thidua.clock import LOCAL
from thidua.contracts import wire_names
from thidua.contracts.units import ClusterFormed, RegulationIssuedV4, UnitRegisteredV2
from thidua.language import Language
from thidua.refusals import CATALOGUE
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy, write_policy
from thidua.words.codes import WORDS
from thidua.words.events import event_name
lazy from services.tools.demo.format import Line, Scenario
lazy from services.tools.demo.sandbox import Sandbox

SHOWN: Final = 5
"""The number of upcoming scenario lines to show."""


def describe_outcome(
    outcome: dict[str, Any], year: Scenario, language: Language, events: Iterable[str] = ()
) -> str:
    """Describe the year's results in a few lines, with the names that the scenario gives, and then its four *events*."""
    t = language.choose
    names = names_in(year, language)

    def named(*codes: str | None) -> str:
        return ", ".join(names.get(code, code) for code in codes if code) or "–"

    ranking = "; ".join(
        f"{row['rank']}. {named(row['unit'])} {t(row['total'].replace('.', ','), row['total'])}"
        for row in outcome["ranking"]
    )
    lines = [
        f"{year.setup.title} ({t('THỬ NGHIỆM', 'SANDBOX')})",
        *(_explain_names(year) if language is Language.EN else ()),
        f"{t('Xếp hạng', 'Ranking')}: {ranking or '–'}",
    ]
    groups: dict[str, list[str]] = {}
    for row in outcome.get("classes", ()):
        groups.setdefault(f"{t('Xếp loại', 'Class')} {row['class']}", []).append(row["unit"])
    for award in outcome["awards"]:
        word = WORDS["award state"].get(award.get("progress", award["state"]))
        state = t(word.vi, word.en) if word else award["state"]
        groups.setdefault(f"{named(award['award'])} ({state.lower()})", []).append(award["unit"])
    lines += [f"{label}: {named(*units)}" for label, units in groups.items()]
    chair, deputies = named(outcome["chair"]), named(*outcome["deputies"])
    reward, signatures = f"{outcome['reward_total']:,}", outcome["signatures"]
    lines += [
        t(
            f"Đứng đầu năm tới: {chair}; cấp phó: {deputies}",
            f"Next year's chair: {chair}; deputies: {deputies}",
        ),
        t(
            f"Chữ ký giao ước năm tới: {signatures}. Tiền thưởng: {reward.replace(',', '.')} đồng.",
            f"Signatures of next year's pledge: {signatures}. Rewards: {reward} đồng.",
        ),
    ]
    if intended := dict.fromkeys(CATALOGUE[line.expect] for line in year.lines if line.expect):
        reasons = "; ".join(t(refusal.title_vi, refusal.title_en) for refusal in intended)
        lines.append(f"{t('Kịch bản cố ý gửi sai', 'Refused as the scenario intends')}: {reasons}.")
    return "\n".join([*lines, *events, _describe_replay(outcome, language)])


def _explain_names(year: Scenario) -> Iterator[str]:
    """Yield what an English reader needs, because a scenario's title and its units' names are Vietnamese."""
    clusters = (line.data for line in year.lines if line.type in wire_names(ClusterFormed))
    if cluster := next((data["name_en"] for data in clusters if data.get("name_en")), None):
        yield f"In English: {cluster}."
    units = [line.data for line in year.lines if line.type in wire_names(UnitRegisteredV2)]
    columns = zip(*(data.get("short_vi", "").split() for data in units), strict=False)
    shared = " ".join(words[0] for words in takewhile(lambda words: len(set(words)) == 1, columns))
    kinds = {data["kind"] for data in units}
    if shared.startswith("Sở ") and len(kinds) == 1:
        yield f"“{shared}” is a province's department of {WORDS['unit kind'][kinds.pop()].en.lower()}."


def _describe_replay(outcome: dict[str, Any], language: Language) -> str:
    entries, refused = outcome["entries"], outcome["refused"]
    vi = f"Phát lại độc lập cả {entries} mục của sổ ({refused} mục bị từ chối)"
    en = f"An independent replay of all {entries} entries ({refused} of them refused)"
    # Under Compose, the example compares only the figures.
    if outcome["fingerprints_equal"] and outcome.get("verified", True):
        return language.choose(f"{vi} cho đúng các kết quả trên.", f"{en} gave the same results.")
    return language.choose(f"{vi} cho KẾT QUẢ KHÁC.", f"{en} gave DIFFERENT results.")


def names_in(year: Scenario, language: Language) -> dict[str, str]:
    """Return the names that a scenario gives to its units and titles, by code."""
    names = {}
    for line in year.lines:
        if line.type in wire_names(UnitRegisteredV2):
            names[line.data["unit"]] = line.data.get("short_vi") or line.data["name_vi"]
        elif line.type in wire_names(RegulationIssuedV4):
            names |= {
                title["code"]: title[f"name_{language}"] for title in line.data.get("titles", ())
            }
    return names


def write_trust_policy(box: Sandbox, folder: Path) -> Path:
    """
    Write the file of trusted keys for verifying the demo log, and return its path.

    In production an auditor would receive these keys on paper.
    """
    path = folder / "policy.txt"
    path.write_text(write_policy(_trusted_keys(box, folder)), encoding="utf-8")
    return path


def _trusted_keys(box: Sandbox, folder: Path) -> Policy:
    signer = NoteSigner(box.founding.origin, read_key(folder / "keys" / CHECKPOINT_KEY))
    return Policy(signer.public, root_spki=box.founding.root.verifying_key.spki)


def describe_next_lines(remaining: Sequence[Line], language: Language) -> str:
    """Describe the scenario's next lines for a user who continues manually."""
    rows = [
        f"  {line.time.astimezone(LOCAL):%d/%m/%Y %H:%M}  {line.publisher:<8} "
        f"{event_name(line.type, language.value)}"
        for line in remaining[:SHOWN]
    ]
    return "\n".join([language.choose("Kịch bản kể tiếp:", "Next in the scenario:"), *rows])


def describe_next_steps(
    box: Sandbox,
    folder: Path,
    outcome: dict[str, Any],
    language: Language,
    *,
    subscriber_url: str,
    publisher_url: str | None,
) -> str:
    """Return the addresses and sample commands for exploring the running demo."""
    # `make demo` runs the virtual environment's executable, which is not on PATH.
    program = Path(sys.executable).with_name("thidua")
    if not program.exists():
        program = Path(sys.argv[0]).absolute()
    archive, policy = folder / "archive" / PUBLIC, write_trust_policy(box, folder)
    fingerprint = key_fingerprint(_trusted_keys(box, folder))
    authority = box.scenario.setup.authority.code
    send = submit = explain = ""
    publish = ""
    subscribe = _with_redis_url(subscriber_url, _example("subscriber.py"))
    cycle = latest_cycle(box.scenario)
    if cycle and (unit_folder := create_practice_folder(box, folder, cycle)):
        # A subshell leaves the user in the folder to which the other commands are relative.
        from_anywhere = program.name if _is_on_path(program) else program
        send = (
            f"({_command('cd', unit_folder)} && {_command(from_anywhere, 'event', 'send', EVENT)})"
        )
        submit = _example("submit_report.py", unit_folder, cycle)
        if publisher_url:
            publish = _with_redis_url(publisher_url, _example("publisher.py", unit_folder, cycle))
    for second in outcome["ranking"][1:2]:
        result = ("ranking", box.scenario.first_cycle, second["unit"])
        explain = _command(_shortened(program), "explain", archive, *result, "--policy", policy)
    t = language.choose
    pages = box.site + t("", "/en")
    steps = {
        t("Địa chỉ cho phần mềm", "For programs"): box.site,
        t("Bàn làm việc", "The desk"): f"{pages}/ban-lam-viec",
        t("Khen thưởng cá nhân", "Staff titles"): f"{pages}/ban-lam-viec/{authority}/ca-nhan",
        t("Thư báo trong năm", "The year's mails"): f"{box.site}{PREVIEW_PATH}",
        t("Khóa của từng bên", "Everybody's keys"): f"{folder / 'keys'}",
        t("Mã nhận dạng sổ", "Key fingerprint"): fingerprint,
    }
    commands = {
        t("Vì sao xếp thứ hai", "Why second"): explain,
        t("Nộp báo cáo", "Submit a report"): submit,
        t("Gửi bằng FastStream", "Publish with FastStream"): publish,
        t("Nhận sự kiện", "Subscribe to events"): subscribe,
        t("Chép, kiểm tra và phát lại sổ", "Copy, verify and replay the log"): _example(
            "audit_log.py", box.site, fingerprint, folder / "audit"
        ),
    }
    first_steps = {
        t("Mở bằng trình duyệt", "Open in a browser"): pages,
        t("Gửi thử một sự kiện", "Try one event"): send,
    }
    return "\n".join(
        [
            "",
            *(f"{label + ':':<23}{value}" for label, value in steps.items()),
            t("Chạy ở cửa sổ khác, trong cùng thư mục:", "In another terminal, in the same folder:")
            + f" export THIDUA_LANGUAGE={language}",
            *(f"  {label}: {command}" for label, command in commands.items() if command),
            t(
                f"Ctrl-C để dừng; khi đó thư mục này bị xóa cùng sổ và khóa: {folder}",
                f"Ctrl-C to stop; stopping deletes this folder, with its log and keys: {folder}",
            ),
            "",
            *(f"{label + ':':<23}{value}" for label, value in first_steps.items() if value),
        ]
    )


def _with_redis_url(url: str, command: str) -> str:
    return f"REDIS_URL={url} {command}".rstrip()


def _example(name: str, *arguments: str | Path) -> str:
    """Return the command that runs an example, or nothing if there is no copy of it. The wheels have none."""
    paths = (Path(root, "examples", name) for root in (SOURCE_ROOT, Path.cwd()))
    script = next((path for path in paths if path.exists()), None)
    if script is None:
        return ""
    return _command(_shortened(Path(sys.executable)), _shortened(script), *arguments)


def _shortened(path: Path) -> str:
    """Return the shortest way to name a program or a file from the working folder."""
    if _is_on_path(path):
        return path.name
    is_below = Path.cwd() in path.parent.parents
    return str(path.relative_to(Path.cwd()) if is_below else path)


def _is_on_path(program: Path) -> bool:
    return which(program.name) == str(program)


def _command(*words: str | Path) -> str:
    return shlex.join(map(str, words))
