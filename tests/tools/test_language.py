"""The choice of a command's language."""

import io
import pickle
from types import SimpleNamespace
from typing import override

import pytest

from services.archive.trimming import NotTrimmedError
from services.backups.verified_log import NotRestoredError, load_trust_policy
from services.tools.installing.judge_version import VersionNotActivatedError, _describe_changes
from services.tools.installing.setup.invitations import setup_link_lines
from services.tools.keys.authority_keys import KeyNotRegisteredError
from services.tools.restoring.steps.clear_alarm import AlarmNotClearedError
from thidua.audit.checks import Result, Verdict
from thidua.audit.verifying import policy_in
from thidua.cli.answers import fail
from thidua.cli.events import sign_event
from thidua.cli.progress import progress_bar
from thidua.cli.terminal import preferred_language
from thidua.client.invitation_link import InvitationLink
from thidua.client.publisher_client import Flushed
from thidua.client.validation import FormFaultsError
from thidua.deciding.judge_versions import CHANGES, NEWEST
from thidua.errors import RejectError, SettingsError, ThiduaError
from thidua.language import Language, both, concat, fill, in_language, message_of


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


@pytest.mark.parametrize(
    ("language", "prefix"), [(None, ""), (Language.VI, ""), (Language.EN, "/en")]
)
def test_the_setup_link_opens_the_page_in_the_chosen_language(language, prefix):
    link = InvitationLink()
    lines = [in_language(line, language) for line in setup_link_lines("https://a.test", link)]
    assert f"    https://a.test{prefix}/cai-dat#{link.secret}" in lines


@pytest.mark.parametrize("language", [None, *Language])
def test_a_command_without_the_logs_keys_suggests_admin_if_a_language_is_chosen(language, tmp_path):
    with pytest.raises(NotRestoredError) as refused:
        load_trust_policy(None, tmp_path, tmp_path)
    assert ("thidua admin --data" in in_language(message_of(refused.value), language)) == (
        language is not None
    )


@pytest.mark.parametrize("is_terminal", [True, False])
def test_progress_is_shown_only_on_a_terminal(is_terminal, monkeypatch):
    screen = io.StringIO()
    screen.isatty = lambda: is_terminal
    monkeypatch.setattr("sys.stderr", screen)
    monkeypatch.setenv("TERM", "xterm")
    with progress_bar("work", animated=False) as progress:
        progress(1, 4)
    assert "25%" in screen.getvalue() if is_terminal else screen.getvalue() == ""


@pytest.mark.parametrize(
    "read",
    [
        sign_event,
        lambda path: policy_in(path, path.with_name("archive")),
        lambda path: load_trust_policy(None, path, path),
    ],
    ids=["event", "policy", "genesis record"],
)
def test_a_missing_file_is_explained_in_vietnamese_only_if_that_is_chosen(read, tmp_path):
    with pytest.raises(ThiduaError) as refused:
        read(tmp_path / "missing")
    message = message_of(refused.value)
    assert "No such file" in message
    assert "không có tệp" not in message
    assert "No such file" not in in_language(message, Language.VI)
    assert "không có tệp" in in_language(message, Language.VI)


@pytest.mark.parametrize("language", [None, *Language])
def test_an_invalid_event_points_to_the_examples_if_a_language_is_chosen(language):
    advice = in_language(FormFaultsError([]).printed_advice(), language)
    assert ("/tro-giup/su-kien" in advice) == (language is not None)


REFUSAL = SimpleNamespace(
    outcome="refused", document={"detail_vi": "thiếu", "detail_en": "missing"}
)


@pytest.mark.parametrize(
    ("error", "prefix"),
    [
        (VersionNotActivatedError("units", 2, REFUSAL), "units/2: "),
        (KeyNotRegisteredError("A/2", REFUSAL), "A/2: "),
        (AlarmNotClearedError("thiếu", "missing"), ""),
        (NotTrimmedError("thiếu", "missing"), ""),
    ],
)
def test_an_operators_refusal_is_printed_in_the_chosen_language(error, prefix):
    assert str(error) == f"{prefix}thiếu / missing"
    assert in_language(message_of(error), Language.EN) == f"{prefix}missing"


def test_the_changes_of_a_judge_version_are_listed_in_the_chosen_language():
    lines = [in_language(line, Language.EN) for line in _describe_changes([("units", NEWEST)])]
    assert lines == [f"version {NEWEST}:", *(f"  - {change.en}" for change in CHANGES[NEWEST])]


def test_the_texts_that_a_program_gets_are_plain_strings():
    message = both("thiếu", "missing")
    errors = [RejectError(message), SettingsError("A", message), FormFaultsError([])]
    texts = [
        *(text for error in errors for text in (str(error), f"{error}", error.diagnostics())),
        Flushed((), (), {"units": message}).held["units"],
        Result("V01", Verdict.FAILS, message, message).en,
    ]
    assert {type(text) for text in texts} == {str}


def test_a_command_prints_one_language_of_an_error_and_the_whole_of_a_subclasss_own_texts(
    monkeypatch, capsys
):
    class OwnError(SettingsError):
        def __str__(self):
            return "own / text"

        @override
        def diagnostics(self):
            return "own / advice"

    monkeypatch.setenv("THIDUA_LANGUAGE", "en")
    fail(SettingsError("A", both("thiếu", "missing")))
    fail(OwnError("A", both("thiếu", "missing")))
    assert capsys.readouterr().err.splitlines() == [
        "setting A: missing",
        "Correct A in the environment and start again.",
        "own / text",
        "own / advice",
    ]
