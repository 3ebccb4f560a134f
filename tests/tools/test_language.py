"""The choice of a command's language."""

import io
import pickle

import pytest

from thidua._language import Language, both, concat, fill, in_language
from thidua.cli._progress import progress_bar
from thidua.cli._terminal import preferred_language
from thidua.errors import RejectError


@pytest.mark.parametrize(
    ("environment", "language"),
    [
        ({}, "en"),
        ({"THIDUA_LANGUAGE": "vi", "LC_ALL": "C"}, "vi"),
        ({"LANG": "vi_VN.UTF-8", "LC_ALL": ""}, "vi"),
        ({"LANG": "vi_VN.UTF-8", "LC_ALL": "C"}, "en"),
        ({"LANG": "fr_FR", "LC_MESSAGES": "vi"}, "vi"),
    ],
)
def test_the_locale_of_messages_chooses_the_language(environment, language, monkeypatch):
    for name in ("THIDUA_LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG"):
        monkeypatch.setenv(name, environment.get(name, ""))
    assert preferred_language() == language


def test_a_message_keeps_its_languages_in_an_error_from_a_worker_and_cuts_no_value():
    error = RejectError("a / b: " + fill(both("thiếu {0}", "lacks {0}"), "{c} / d"))
    message = concat(pickle.loads(pickle.dumps(error)), ".")
    assert message == "a / b: thiếu {c} / d / lacks {c} / d."
    assert in_language(message, Language.VI) == "a / b: thiếu {c} / d."
    assert in_language(message, Language.EN) == "a / b: lacks {c} / d."


@pytest.mark.parametrize("is_terminal", [True, False])
def test_progress_is_shown_only_on_a_terminal(is_terminal, monkeypatch):
    screen = io.StringIO()
    screen.isatty = lambda: is_terminal
    monkeypatch.setattr("sys.stderr", screen)
    monkeypatch.setenv("TERM", "xterm")
    with progress_bar("work", animated=False) as progress:
        progress(1, 4)
    assert "25%" in screen.getvalue() if is_terminal else screen.getvalue() == ""
