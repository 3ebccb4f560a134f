"""With its defaults untouched, a form records only what is owed, typed or confirmed."""

from typing import override

import pytest

from tests.rules.troubled.offered.defaults import HurriedUser
from tests.rules.troubled.offered.walk import OfferedYear
from tests.support.seeds import seeds

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]
BULK_YEAR = 4
"""A seed in which several decisions wait at once."""


class WatchedYear(OfferedYear):
    """A year in which a hurried user looks at the forms whenever a new kind of event has been recorded."""

    def __init__(self, seed, folder):
        super().__init__(seed, folder)
        self.user = HurriedUser(self)
        self._kinds = set()

    @override
    def _take(self, action):
        super()._take(action)
        is_verdict = action.word in {"dossier-appraised", "council-voted", "award-decided"}
        if is_verdict or action.word not in self._kinds:
            self._kinds.add(action.word)
            self.user.open_new_forms()


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(1))
def test_a_forms_defaults_sign_only_what_is_owed_typed_or_confirmed(seed, tmp_path):
    year = WatchedYear(BULK_YEAR + seed, tmp_path)
    with year.outlets:
        for _ in year.mornings():
            pass

    assert not year.user.faults, "\n".join(year.user.faults)
    if seed == 0:
        assert len(year.user.signed_types) > 60
        assert year.user.bulk_types
