"""What offices do, apart from any log, so that the same acts can be played with and without a loss."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta

from tests.audit.dishonest import CYCLE, payload

AUTHORITY = "BVHTTDL"
DOOR = "door"
TICK = timedelta(milliseconds=10)


@dataclass(eq=False)
class Act:
    """An event's content and the time at which its office means to send it. Two acts are never equal."""

    office: str
    type: str
    data: dict
    time: datetime
    subject: str = CYCLE
    attributes: dict = field(default_factory=dict)
    kid: str | None = None
    """The signing key, if it is not the office's first."""
    target: Act | None = None
    """The act whose position in the log a withholding names."""

    @property
    def word(self):
        return self.type.split(".")[2]

    @property
    def owner(self):
        """The office that repeats the act after a loss. For an upload, that is not the signer."""
        if self.office == DOOR:
            return self.data["unit"]
        return self.office

    def __str__(self):
        return f"{self.office} {self.word} of {self.time:%m-%d %H:%M:%S}"


def act_of(sent):
    event = payload(sent.jws)
    office = event["source"].rpartition("/")[2]
    return Act(office, event["type"], event["data"], sent.arrival, event["subject"])


def in_order(acts):
    return sorted(acts, key=lambda act: act.time)
