"""The texts of ``years.yaml``. Those of the years are complete before an addition is played, so that it changes none."""

from dataclasses import dataclass

from services.reporting.read_models.catalogue import ALL
from tests.snapshots.log import Log
from tests.snapshots.masks import mask
from tests.snapshots.queries import query_lines
from tests.snapshots.readings import Readings
from tests.snapshots.remedies import RowChanges
from tests.snapshots.steps import read_additions, read_steps
from thidua.contracts.declared import BY_WORD


@dataclass
class Played:
    readings: Readings
    rows: dict
    dossier: str
    remedies: str
    queries: str
    sentences: str
    additions: dict
    """The text of each addition, or the error that stopped it."""


async def play_years(folder):
    """Play the years under their fixed judge version, and then each addition under that of its type."""
    steps = read_steps()
    log = Log(folder, start=steps[0][0])
    readings = Readings(log)
    await readings.play(steps)
    changes = RowChanges(log)
    played = Played(
        readings,
        rows={model.name: readings.rows(model) for model in ALL},
        dossier=readings.dossier("SYT/K1/2023", "CA"),
        remedies=_text(log, changes.remedy_lines()),
        queries=_text(log, query_lines(log)),
        sentences=await readings.sentences(),
        additions={},
    )
    for name, added in read_additions().items():
        try:
            played.additions[name] = await _play_addition(log, changes, name, added)
        except Exception as error:  # noqa: BLE001 - the addition's own test raises it
            # If every test failed, --snapshot-update would delete all snapshots as unused.
            played.additions[name] = error
    return played


async def _play_addition(log, changes, name, steps):
    """Return the rows that the steps change, their sentences, and what they print, read and count."""
    log.activate(steps[0][0], BY_WORD[name].SINCE)
    changes.catch_up()
    start = len(log.raw)
    readings = Readings(log)
    await readings.play(steps)
    sections = (
        _text(log, changes.entry_lines()),
        f"=== sentences\n{await readings.sentences(after=start)}",
        *readings.papers.values(),
        *readings.answers.values(),
        readings.work,
    )
    return "\n".join(filter(None, sections))


def _text(log, lines):
    return mask("".join(f"{line}\n" for line in lines), log.names)
