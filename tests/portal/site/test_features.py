"""The features are listed in one place, and their files share one namespace."""

from collections import Counter
from pathlib import Path

import pytest

from services import portal
from services.portal.site import FEATURES, SCRIPT_FOLDERS, TEMPLATE_FOLDERS


def test_every_feature_with_routes_is_listed_once():
    with_routes = [path.parent for path in Path(portal.__file__).parent.rglob("routes.py")]

    assert sorted(feature.folder for feature in FEATURES) == sorted(with_routes)


@pytest.mark.parametrize(
    "folders", [TEMPLATE_FOLDERS, SCRIPT_FOLDERS], ids=["templates", "scripts"]
)
def test_no_file_hides_another_of_the_same_name(folders):
    names = Counter(path.name for folder in folders for path in folder.glob("*"))

    assert set(names.values()) == {1}, names.most_common(3)
