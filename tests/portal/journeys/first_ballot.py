"""Opening the seed year's first ballot in the browser."""

from services.tools.demo.format import Line
from tests.portal.journeys.played_desk import Seated
from thidua.contracts import ballots as b


def first_ballot(line: Line) -> bool:
    return line.type == b.BallotOpened.TYPE


def opens(chair: Seated, mode: str) -> None:
    chair.click("Mở bỏ phiếu: Cờ thi đua")
    chair.ticks("mode", mode)
    chair.signs()
