"""Random sequences of edits, and the settings in which they are tried."""

import re
from random import Random

from tests.portal.features.workspace.correcting.edits import DECISIVE, ORDINARY
from tests.portal.features.workspace.correcting.finished_year import CHAIR, RECORDER

SETTINGS = {
    "authority": {},
    "chair": {"clerk": CHAIR},
    "recorder": {"clerk": RECORDER},
    "closed": {"is_closed": True},
    "version-4": {"version": 4},
    "version-3": {"version": 3},
}
_CLERKS_OWN = re.compile(
    r"lanh-dao/\d$|quy-che/nhap-thay|hoi-nghi/chu-tri|nam/|thanh-vien/(AA|EE)/den"
)
"""The cells that would make another office the clerk, or take the year out of its hands."""


def random_drafts(trial, seed):
    """Return two to four drafts of one or two edits each. Some take an earlier edit back."""
    random, drafts, made = Random(seed), [], []
    for _ in range(random.randint(2, 4)):
        if made and random.random() < 0.3:
            drafts.append(_taken_back(trial, made.pop(random.randrange(len(made)))))
            continue
        used = {key for edit in made for key in edit.draft}
        edits = [
            edit
            for edit in (DECISIVE if random.random() < 0.2 else ORDINARY)
            if not used & edit.draft.keys() and _is_possible(trial, edit)
        ]
        chosen = random.sample(edits, random.randint(1, 2))
        if len(chosen) > 1 and chosen[0].draft.keys() & chosen[1].draft.keys():
            chosen.pop()
        made += [edit for edit in chosen if not _removes_a_title(edit)]
        drafts.append({key: text for edit in chosen for key, text in edit.draft.items()})
    return drafts


def _removes_a_title(edit):
    """Return whether an edit leaves no cell in which to take it back. A title returns through a new row, at the end of the list."""
    return any(
        re.fullmatch(r"danh-hieu/.*/ten", key) and not text for key, text in edit.draft.items()
    )


def _is_possible(trial, edit):
    """Return whether some office can make an edit. The date of an office's own signature is fixed."""
    if trial.year.clerk is trial.year.authority:
        return True
    return not any(_CLERKS_OWN.match(key) or key in trial.fixed for key in edit.draft)


def _taken_back(trial, edit):
    shown = trial.original
    return edit.back or {
        key: trial.values.get(key, shown.get(f"cell {key}", "")) for key in edit.draft
    }


def describe(drafts):
    return " ; ".join(
        " ".join(f"{key}={str(text)[:16]}" for key, text in [*draft.items()][:4])
        for draft in drafts
    )
