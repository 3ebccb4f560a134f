"""The comparison of a corrected year with one that had the same values from the start."""

import difflib
import gc
import os
import pickle
import re
import traceback
import warnings
from random import Random

from tests.portal.features.workspace.correcting.cluster import Cluster, RefusedError
from tests.portal.features.workspace.correcting.filed_papers import FilingCabinet
from tests.portal.features.workspace.correcting.finished_year import (
    CHAIR,
    DOSSIER_DAYS,
    OPENING,
    RECORDER,
    SET_UP,
    VALUES,
    file,
)
from tests.portal.support.open_desk import AUTHORITY
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.rule_versions import CLASSES_REDATED_SINCE, TABS_EDITABLE_SINCE

_CLOSING, _APPROVAL, _SUBMISSION = "diem/ngay-chot", "hoi-nghi/thong-qua", "to-trinh/tep"
_RECORDERS_OWN = ("giao-uoc/chuc-vu", f"ket-qua/{RECORDER}/")
"""What the authority enters for a recorder, whose own acts would bear today's date."""
_IMPORTS = {"quy-che/bang-diem": ("tieu-chi/", "muc-diem/"), "giao-uoc/chi-tieu": ("chi-tieu/",)}
_PAPERS = {"approval", "minutes", "cluster-report"}
_CLOSED_AFTER_APPROVAL = re.compile(f"{_APPROVAL}: [^|]*bước “tổng hợp xếp hạng”")
_RANKING = ("ranking.rows", "ranking.left_out")
"""What a ranking prints: its rows, and the members that it does not rank."""
_BEFORE_THE_VOTES = ("ranking.rows", "eligibility", "rulebook", "scores", "cell ")
"""What must be right even if a vote is marked."""
_AFTER_THE_VOTES = (
    "cell phieu/",
    "cell thong-nhat/",
    "cell ho-so/",
    "cell quyet-dinh/",
    "cell to-trinh/",
    "cell hoi-nghi/thong-qua",
)


def on_a_copy(cluster, work):
    """Return what *work* returns in a child process, and put the cluster's files back afterwards."""
    saved = {path: path.read_bytes() for path in cluster.folder.rglob("*") if path.is_file()}
    reading, writing = os.pipe()
    with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
        # The child runs nothing that another thread of the test runner could have locked.
        child = os.fork()
    if child == 0:
        gc.disable()
        try:
            answer = work(), None
        except BaseException:  # noqa: BLE001 - the parent reports it
            answer = None, traceback.format_exc()
        with os.fdopen(writing, "wb") as pipe:
            pickle.dump(answer, pipe)
        os._exit(0)
    os.close(writing)
    with os.fdopen(reading, "rb") as pipe:
        result, crash = pickle.load(pipe)
    os.waitpid(child, 0)
    for path in [
        path for path in cluster.folder.rglob("*") if path.is_file() and path not in saved
    ]:
        path.unlink()
    for path, content in saved.items():
        if not path.exists() or path.read_bytes() != content:
            # In place, because the database stays open.
            with path.open("r+b" if path.exists() else "wb") as stored:
                stored.write(content)
                stored.truncate()
    assert crash is None, crash
    return result


def differences(got, wanted):
    lines = []
    for key in sorted({*got, *wanted}):
        one, other = got.get(key), wanted.get(key)
        if one != other and key.startswith("paper "):
            one, other = (one or "").split(" "), (other or "").split(" ")
            steps = difflib.SequenceMatcher(None, one, other, autojunk=False).get_opcodes()
            _, i, j, k, m = next(step for step in steps if step[0] != "equal")
            one, other = (
                " ".join(one[max(i - 4, 0) : j + 1]),
                " ".join(other[max(k - 4, 0) : m + 1]),
            )
        if one != other:
            lines.append(f"{key}: {str(one)[:120]}, not {str(other)[:120]}")
    return lines


class Trial:
    """
    A finished year to correct, and an empty cluster in which to enter the corrected values from the start.

    The year is begun under the judge *version*, and kept by *clerk*. If it *is_closed*, the authority has closed it.
    """

    def __init__(self, folder, clerk=AUTHORITY, version=NEWEST, *, is_closed=False):
        self.values = VALUES | ({"nam/ket-thuc": "yes"} if is_closed else {})
        if clerk == CHAIR:
            self.values |= DOSSIER_DAYS
        self.empty = Cluster(folder / "empty", clerk)
        self.year = Cluster(folder / "year", clerk, version)
        self.lacks = (
            (
                "rulebook.rules.scoring.own_bonus_approval",
                "cell quy-dinh/scoring.own_bonus_approval",
            )
            if version < TABS_EDITABLE_SINCE
            else ()
        )
        """What a new year has, and one that was begun under an older judge version could not have."""
        if version < CLASSES_REDATED_SINCE:
            self.lacks += ("cell xep-loai/ngay",)
        if version < TABS_EDITABLE_SINCE:
            model = Cluster(folder / "model")
            model.enter(
                SET_UP
                | OPENING
                | {"cum-cham/AA/1.1": "1", "diem/ngay-cham": VALUES["diem/ngay-cham"]}
            )
            self.year.begin_under_version_3(model)
            self.year.sign(self.year.authority, self.values)
        else:
            self.year.enter(self.values)
        self.year.read_back()
        self.original = self.year.view()
        assert not self.year.marks()
        ours, theirs = self.year.cells(), self.year.cells(self.year.clerk)
        self.fixed = {
            key
            for key, cell in ours.items()
            if cell.lock_reason and not _is_ordinarily_editable(self.year, theirs[key])
        }
        """The cells that no office can simply edit, such as a vote that the chair signed."""
        if clerk == CHAIR:
            # The chair's own scores bear the day of signing, so it is not offered a date that others follow.
            # Nor has the pledge that it signed a row for a new target.
            self.fixed |= {"diem/ngay-cham", "ngay-tu-cham/CC", "chi-tieu/+000/value"}
        # The copies inherit the routes that a first request builds.
        self.empty.site.ledger.latest_snapshot()
        self.empty.warm_up()

    def check(self, drafts, seed=0):
        """Sign *drafts* in turn, up to the first that is refused. Return the verdict, and what is wrong with the outcome."""
        got = on_a_copy(
            self.year,
            lambda: _Correction(self, Random(seed), is_interrupted=bool(seed)).run(drafts),
        )
        wanted = on_a_copy(self.empty, lambda: self._from_the_start(got["values"]))
        if "refused" in got:
            is_right = (
                "refused" in wanted
                or _asks_to_remove_lapsed_rounds(got["refused"], wanted["view"])
                or _elects_a_former_member(got["refused"], got["values"])
                # A result that the clerk has just signed itself takes the authority's annulment, outside the tabs.
                or f"{self.year.clerk.code} đã tự ký kết quả này" in got["refused"]
            )
            return ("refused", []) if is_right else ("dead end", [got["refused"]])
        marks = got["marks"]
        if "refused" in wanted:
            if not marks and self._needs_its_history(wanted["refused"], got["view"]):
                return "not comparable", []
            return (
                ("marked", []) if marks else ("different", [f"from the start: {wanted['refused']}"])
            )
        lines = [
            x for x in differences(got["view"], wanted["view"]) if not x.startswith(self.lacks)
        ]
        if not marks:
            return ("different", lines) if lines else ("same", [])
        wrong = [
            x
            for x in lines
            if x.startswith(_BEFORE_THE_VOTES) and not x.startswith(_AFTER_THE_VOTES)
        ]
        wrong += [
            f"a mark on what is the same: {mark}" for mark in marks if _is_same(mark, got, wanted)
        ]
        return ("different", wrong) if wrong else ("marked", [])

    def _needs_its_history(self, refusal, view):
        """Return whether the corrected year is one that is possible, but cannot be entered in one go."""
        clerk = self.year.clerk.code
        return (
            _only_a_loser_is_ineligible(refusal, view)
            # The approval was withdrawn after the votes. A new year has one cell for it and for accepting the scores.
            or (
                "Hãy đánh dấu ô “Hội nghị đã thông qua" in refusal
                and not view.get(f"cell {_APPROVAL}")
            )
            # This sheet is late already, so its date may follow another. A new year assumes no late date.
            or refusal.startswith("ngay-tu-cham/CC: Hãy ghi ngày thực tế")
            # The chair signed the attendance before it knew of the new member.
            or (clerk == CHAIR and "tham gia sau ngày họp" in refusal)
            # A recorder cannot correct the closing. It closes reopened scoring again, which may follow the conference.
            or (clerk == RECORDER and bool(_CLOSED_AFTER_APPROVAL.search(refusal)))
        )

    def _from_the_start(self, values):
        try:
            self.empty.enter(values)
        except RefusedError as refused:
            return {"refused": str(refused)}
        self.empty.read_back()
        return {"view": self.empty.view()}


def _asks_to_remove_lapsed_rounds(refusal, fresh):
    """Return whether a refusal only asks the user to clear rounds that the *fresh* year does not have either."""
    rounds = [
        re.fullmatch(r"(phieu/[^/]+/\d+/)\S+: .*hãy xóa hết số phiếu\.", error)
        for error in refusal.split(" | ")
    ]
    return all(rounds) and not any(key.startswith(f"cell {x[1]}") for x in rounds for key in fresh)


def _elects_a_former_member(refusal, values):
    """Return whether an election is refused for a nominee that leaves. A new year has no cell for its votes."""
    found = re.fullmatch(
        r"phieu/(?:chair|deputy)/\S+: [^|]* (\w+)” không phải là thành viên[^|]*", refusal
    )
    return bool(found and values.get(f"thanh-vien/{found[1]}/den"))


def _only_a_loser_is_ineligible(refusal, view):
    """Return whether a new year refuses the votes for a nominee that the corrected year has not proposed anyway."""
    found = re.fullmatch(r"phieu/([^/]+)/\d+/\w+/(\w+): [^\n]*chưa đủ điều kiện[^\n]*", refusal)
    proposed = {key.partition("]")[0] for key in view if key.startswith("awards.rows[")}
    return bool(found and proposed) and f"awards.rows[{found[1]}/{found[2]}" not in proposed


def _is_same(mark, got, wanted):
    """Return whether the year from the start has the marked result too."""
    kind, unit = mark["kind"], mark["unit"]
    if kind in _PAPERS:
        return False
    about = got["ballots"].get(mark["name"], mark["name"])
    start = {"ballot": f"ballots[{about}/", "pledge": "pledge"}.get(
        kind, f"awards.rows[{about}/{unit}]"
    )
    if kind == "ranking":
        start = "ranking.rows"
    # A vote whose winner cannot take office has the same count.
    starts = (start, "officers") if kind == "ballot" else (start,)
    if mark["cause"] == "attendance":
        # A signed count with more slips than units could not have been held. The new year has another count.
        starts += (f"ballots[{about}/1].issued",)
    one, other = (
        {k: v for k, v in x["view"].items() if k.startswith(starts)} for x in (got, wanted)
    )
    return one == other


class _Correction:
    """The offices at work on a copy of the year. They follow what the desk tells them to do next."""

    def __init__(self, trial, random, *, is_interrupted):
        self.year, self.original, self.values = trial.year, trial.original, dict(trial.values)
        self.random, self.is_interrupted, self.files = random, is_interrupted, iter(range(10))
        self.cabinet = FilingCabinet(self.year)

    def run(self, drafts):
        year = self.year
        for draft in drafts:
            # The user was told that these were not recorded, so they do not return with their item.
            for key in year.declined:
                self.values[key] = getattr(year.cells().get(key), "recorded_text", "")
            year.declined = set()
            try:
                self.edit(draft)
            except RefusedError as refused:
                return {"refused": str(refused), "values": self.values}
        year.activate()
        # The minutes print a new ranking only once it is approved.
        for renewed in ({"approval"}, _PAPERS):
            kinds = {mark["kind"] for mark in year.marks()}
            if kinds & renewed and kinds <= _PAPERS:
                if "approval" in kinds and len(drafts) == 1:
                    changed = differences(year.view(), self.original)
                    assert any(x.startswith(_RANKING) for x in changed), "the ranking is the same"
                try:
                    self.renew_papers(kinds & renewed)
                except RefusedError as refused:
                    return {"refused": str(refused), "values": self.values}
                assert not renewed & {mark["kind"] for mark in year.marks()}, year.marks()
        return {
            "view": year.view(),
            "marks": year.marks(),
            "values": self.values,
            "ballots": year.ballot_topics(),
        }

    def edit(self, draft):
        """Have each cell changed by the office that can, and forget the values that vanish with a row."""
        year, before = self.year, self.year.cells()
        year.was_warned = False
        typed = {key: text for key, text in draft.items() if text is not None}
        # An imported table replaces the rows that were typed before.
        replaced = tuple(row for key in draft for row in _IMPORTS.get(key, ()))
        kept = {k: v for k, v in self.values.items() if not k.startswith(replaced)}
        self.values = {k: v for k, v in (kept | draft).items() if v is not None}
        clerks = before if year.clerk is year.authority else year.cells(year.clerk)
        for_authority = {
            k: v
            for k, v in typed.items()
            if k in before and (k not in clerks or not _is_ordinarily_editable(year, clerks[k]))
        }
        # A cell that an edit brings up belongs to the same office. So do the signatures that the authority recorded.
        rows = tuple(f"{key.rpartition('/')[0]}/" for key in for_authority)
        for_authority |= {
            k: v
            for k, v in typed.items()
            if (k not in before and k.startswith(rows))
            or (year.clerk.code == RECORDER and k.startswith(_RECORDERS_OWN))
        }
        for_clerk = {k: v for k, v in typed.items() if k not in for_authority}
        for office, part in ((year.authority, for_authority), (year.clerk, for_clerk)):
            if part:
                self.sign(office, year.as_typed_by(office, part))
        year.read_back()
        after = year.cells()
        for office in () if year.clerk is year.authority else (year.authority, year.clerk):
            self.bring_copies_along(office, before)
        for key in (self.values.keys() & before.keys()) - typed.keys():
            is_gone = key not in after or not (after[key].recorded_text or after[key].is_copy)
            if (
                is_gone
                and before[key].recorded_text
                and not any(map(key.startswith, _IMPORTS.values()))
            ):
                self.values[key] = ""
        self.merge_reasons()

    def merge_reasons(self):
        """A claim's reason goes with the claim. The cluster's own reason is then the only one of its row."""
        for key, text in [*self.values.items()]:
            table, _, row = key.partition("/")
            if table == "ly-do-diem" and text and not self.values.get(f"tu-cham/{row}"):
                self.values |= {f"ghi-chu/{row}": text, key: ""}

    def bring_copies_along(self, office, before):
        """Let the copies follow that another office's edit had to leave as they were."""
        left = [
            key
            for key, cell in self.year.cells(office).items()
            if cell.is_set_apart and not cell.lock_reason and not self.values.get(key)
            if not (key in before and before[key].is_set_apart)
        ]
        if left:
            assert self.year.was_warned, f"nobody was told that these stay: {left}"
            self.sign(office, dict.fromkeys(left, ""))
            self.year.read_back()

    def sign(self, office, draft):
        """Sign a draft, after doing what its refusal asks for, if that is a step of its own."""
        is_interrupted = self.is_interrupted and self.random.random() < 0.5
        try:
            self.year.sign(office, draft, self.random.random() if is_interrupted else None)
        except RefusedError as refused:
            # A table that the authority has just corrected has no new rows for its recorder.
            is_taken_over = any(
                key in self.year.cells() and key not in self.year.cells(office)
                for key in refused.year.texts_without_cell
            )
            if is_taken_over or "hoặc cơ quan chủ trì mới sửa được" in str(refused):
                self.sign(self.year.authority, draft)
            else:
                self.sign(office, self.remedy(office, draft, refused))
        else:
            self.cabinet.check()

    def remedy(self, office, draft, refused):
        year, cells = self.year, refused.year.cells
        if refused.planner.needs_newer_rules:
            year.activate()
            return draft
        if refused.year.texts_without_cell:
            return {
                key: text
                for key, text in draft.items()
                if key not in refused.year.texts_without_cell
            }
        if later := re.findall(r"(\S+): Hãy giữ nguyên ô này", str(refused)):
            self.sign(office, {key: text for key, text in draft.items() if key not in later})
            return {key: draft[key] for key in later}
        closing = cells.get(_CLOSING)
        if refused.planner.waits_for_reopening and not refused.year.frame.closed:
            year.sign(year.authority, {_CLOSING: ""})
            return {_CLOSING: closing.recorded_text} | draft
        if _APPROVAL in cells and not cells[_APPROVAL].value and self.values.get(_APPROVAL) != "":
            return draft | {_APPROVAL: "yes"}
        error = _SUBMISSION in cells and refused.year.error_of(cells[_SUBMISSION])
        if error and "Hãy tải dự thảo mới" in error.text:
            return draft | self.new_file(_SUBMISSION)
        if (
            cells.get(_SUBMISSION)
            and cells[_SUBMISSION].recorded_text
            and _SUBMISSION not in draft
            and any(cell.key.startswith("to-trinh/") for cell in refused.year.invalid_cells)
        ):
            return draft | self.new_file(_SUBMISSION)
        raise refused

    def new_file(self, key):
        self.values[key] = file(f"e{next(self.files)}")
        return {key: self.values[key]}

    def renew_papers(self, kinds):
        draft = {_APPROVAL: "yes"} if "approval" in kinds else {}
        draft |= self.new_file("to-trinh/bien-ban") if "minutes" in kinds else {}
        draft |= self.new_file(_SUBMISSION) if "cluster-report" in kinds else {}
        self.edit(draft)


def _is_ordinarily_editable(year, cell):
    """Return whether the year's clerk can change a cell without stating a typing error."""
    is_count = (
        cell.key.startswith("phieu/") and cell.recorded_item and not cell.key.endswith("/bien-ban")
    )
    return not (cell.lock_reason or (is_count and year.clerk is not year.authority))
