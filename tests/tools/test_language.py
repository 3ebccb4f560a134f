"""The choice of a command's language."""

import pytest

from services.tools.language import Language


@pytest.mark.parametrize(
    ("environment", "language"),
    [
        ({}, "en"),
        ({"LANG": "vi_VN.UTF-8", "LC_ALL": ""}, "vi"),
        ({"LANG": "vi_VN.UTF-8", "LC_ALL": "C"}, "en"),
        ({"LANG": "fr_FR", "LC_MESSAGES": "vi"}, "vi"),
    ],
)
def test_the_locale_of_messages_chooses_the_language(environment, language, monkeypatch):
    for name in ("LC_ALL", "LC_MESSAGES", "LANG"):
        monkeypatch.setenv(name, environment.get(name, ""))
    assert Language.of_locale() == language


def test_half_of_a_message_keeps_its_values():
    assert [one.half_of("Chờ / waiting: door") for one in Language] == [
        "Chờ: door",
        "waiting: door",
    ]
    assert Language.VI.half_of("a / b / c") == "a / b / c"
