"""Published figures are believed to be an earlier release's only in the versions that it had, all of them."""

import pytest

from services.reporting.projector.fingerprint import projection_versions
from thidua.audit.checks import Verdict
from thidua.audit.verdict import verdict_paragraphs
from thidua.tlog import prints
from thidua.tlog.prints import releases
lazy from tests.audit.copies import Copy

OTHER = "1-0123456789abcdef"
"""A version of the ranking that an earlier release has in these tests."""


@pytest.fixture
def earlier(monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """What a release published whose ranking had another shape."""
    of = {**projection_versions(), "ranking": OTHER}
    monkeypatch.setattr(prints, "releases", lambda: {"0.0.9": of, **releases()})
    return of


def v15(copy: Copy) -> tuple[Verdict, str]:
    [found] = [one for one in copy.verify().results if one.check == "V15"]
    return found.verdict, found.en


def test_what_an_earlier_release_published_fails_where_its_shape_is_todays(
    copy: Copy, earlier: dict[str, str]
) -> None:
    figures = {**copy.published(), "ranking": "0" * 64}
    copy.publish(figures, copy.size, earlier)
    assert v15(copy)[0] is Verdict.HOLDS
    copy.publish({**figures, "scores": "0" * 64}, copy.size, earlier)
    verdict, told = v15(copy)
    assert (verdict, "scores" in told, "ranking" in told) == (Verdict.FAILS, True, False)


@pytest.mark.parametrize("cheat", ["left out", "of another release", "unversioned", "unknown"])
def test_a_wrong_figure_passes_under_no_set_of_versions_that_no_release_published(
    copy: Copy, earlier: dict[str, str], cheat: str
) -> None:
    figures, of = {**copy.published(), "ranking": "0" * 64}, dict(earlier)
    if cheat == "left out":
        del figures["ranking"], of["ranking"]
    elif cheat == "of another release":
        of["scores"] = OTHER
    elif cheat == "unversioned":
        del of["ranking"]
    else:
        of["ranking"] = "9-0123456789abcdef"
    copy.publish(figures, copy.size, of)
    verdict, told = v15(copy)
    assert verdict is Verdict.NOT_CHECKED
    assert told.startswith("published by no release known here")
    assert "ranking" in told


def test_where_every_read_model_changed_since_nothing_is_said_to_hold(
    copy: Copy, monkeypatch: pytest.MonkeyPatch
) -> None:
    of = dict.fromkeys(projection_versions(), OTHER)
    monkeypatch.setattr(prints, "releases", lambda: {"0.0.9": of})
    copy.publish(copy.published(), copy.size, of)
    verdict, told = v15(copy)
    assert verdict is Verdict.NOTHING
    assert told.startswith("published by release 0.0.9; 0 read models agree")


def test_an_unknown_read_model_is_met_with_the_advice_to_upgrade(copy: Copy) -> None:
    versions = {**projection_versions(), "later-model": OTHER}
    copy.publish({**copy.published(), "later-model": "0" * 64}, copy.size, versions)
    verified = copy.verify()
    assert (verified.holds, verified.fails) == (False, False)
    assert "Install a newer release" in verdict_paragraphs(verified)[0]
