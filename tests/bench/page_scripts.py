"""The intervals of the pages' scripts, so that a benchmark cannot drift from them."""

import re

from tests.support.paths import ROOT


def script_constant(script, name, root=ROOT):
    return int(
        re.search(rf"const {name} = (\d+);", (root / "services/portal" / script).read_text())[1]
    )


WAIT_SECONDS = script_constant("core/desk/static/following.js", "WAIT_SECONDS")
