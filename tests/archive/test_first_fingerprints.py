"""A new log can be audited at once, because it gets published fingerprints without waiting to be idle."""

from services.archive.fingerprint_publishing import fingerprint_task
from services.archive.store import Archive
from services.reporting.engine.database import open_engine
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position
from tests.audit.signed_log import ORIGIN, signed_log
from thidua.audit.authentic import Authenticity
from thidua.tlog.prints import FOLDER, read_prints


async def test_a_log_that_is_never_idle_gets_its_first_fingerprints_and_no_others(tmp_path):
    log = signed_log(tmp_path)
    archive = Archive(tmp_path, log.signer, lambda: Authenticity(ORIGIN))
    archive.start()
    founding = list(enumerate(log.entries, 1))
    archive.seal(founding)
    task = fingerprint_task(open_engine("sqlite://"), archive)

    for _ in range(3):
        await task.step()
        archive.seal(list(log.grow(1)))
    archive.stop()

    [note] = (archive.public / FOLDER).iterdir()
    published = read_prints(note.read_bytes(), log.signer.public)
    rebuilt = fingerprints_at_position(lambda after, most: founding[after:][:most], len(founding))
    assert (published.position, published.prints) == (len(founding), rebuilt)
