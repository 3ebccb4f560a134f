"""The JSON files of a recording. They are compressed, so that searches and diffs leave them out."""

import json
import lzma

from tests.released.opened import RELEASES


def read_listing(release, name):
    return json.loads(lzma.decompress((RELEASES / release / f"{name}.json.xz").read_bytes()))


def write_listing(folder, name, value):
    text = json.dumps(value, ensure_ascii=False, indent=1, sort_keys=True)
    (folder / f"{name}.json.xz").write_bytes(lzma.compress(f"{text}\n".encode()))
