"""Papers as an auditor holds them: downloaded, and perhaps edited."""

from services.portal.papers.packing import reproducible_zip
from services.tools.auditing.papers import write_documents
from tests.audit.changed_years import CYCLE
from thidua.excel.container import unpacked


def download(archive, kind, folder, position=None, details=None):
    folder.mkdir(exist_ok=True)
    return write_documents(archive, CYCLE, kind, position or archive.size, folder, details)


def edited(path, name, part, old, new):
    """Save a copy of an office file in which one part has *new* for *old*."""
    parts = unpacked(path.read_bytes())
    assert old.encode() in parts[part]
    return with_part(path, name, part, parts[part].replace(old.encode(), new.encode(), 1))


def with_part(path, name, part, content):
    copy = path.with_stem(name)
    copy.write_bytes(reproducible_zip((unpacked(path.read_bytes()) | {part: content}).items()))
    return copy
