"""The wording of an alert, as a mail and as the body of a webhook."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Final

from services.common.installation.suggestions import DIRECT, Installation, Suggestion, with_commands
from thidua.clock import LOCAL, format_instant
lazy from services.caretaker.alerts.rules import Alert, Incident, Incidents

_HEADLINES: Final = {
    "problem": "CẦN XỬ LÝ / NEEDS ATTENTION",
    "reminder": "CHƯA KHẮC PHỤC / STILL NEEDS ATTENTION",
    "recovery": "ĐÃ BÌNH THƯỜNG / RECOVERED",
    "notice": "KHÓA CỦA CƠ QUAN CHỦ TRÌ THAY ĐỔI / AN AUTHORITY'S KEYS CHANGED",
    "test": "CẢNH BÁO THỬ / TEST ALERT",
}


@dataclass(frozen=True, slots=True)
class AlertMessage:
    """An alert about the log ``origin`` on the machine ``host``. ``id`` stays the same when delivery is retried."""

    id: str
    alert: Alert
    origin: str
    host: str
    at: datetime
    installation: Installation = DIRECT

    @property
    def subject(self) -> str:
        return f"{_HEADLINES[self.alert.kind]}: {self.origin} ({self.host})"

    @property
    def text(self) -> str:
        return "\n".join(self._lines()) + "\n"

    def webhook_body(self) -> bytes:
        """Return the JSON payload. ``text`` is for receivers that display a message rather than process it."""
        document = {
            "type": f"thidua.alert.{self.alert.kind}",
            "timestamp": format_instant(self.at),
            "text": self.text,
            "data": {
                "origin": self.origin,
                "host": self.host,
                "open": _to_json(self.alert.open),
                "ended": _to_json(self.alert.ended),
            },
        }
        return json.dumps(document, ensure_ascii=False).encode()

    def _lines(self) -> Iterator[str]:
        yield _HEADLINES[self.alert.kind]
        yield f"Sổ / log: {self.origin}"
        yield f"Máy / host: {self.host}"
        yield f"Lúc / at: {_local_time(self.at)} (UTC+7)"
        if self.alert.kind == "test":
            yield "\nCảnh báo sẽ được gửi đến đây; không cần làm gì. / Alerts will arrive here; no action is needed."
        if self.alert.kind == "notice":
            yield "\nThay đổi / changes:"
            yield from (f"- {change.summary}" for change in self.alert.open.values())
        elif self.alert.open:
            yield "\nSự cố / problems:"
            yield from map(_describe, self.alert.open.values())
        if self.alert.open:
            yield "\nViệc cần làm / what to do:"
            remedies = dict.fromkeys(incident.remedy for incident in self.alert.open.values())
            yield from (f"- {remedy}" for remedy in remedies)
            yield with_commands(
                "\nXem chi tiết trên máy đó / for details, run on that host:",
                self.installation.command(Suggestion.STATUS),
            )
            yield "Hướng dẫn / manual: docs/vi/van-hanh/theo-doi.md, docs/operate/monitoring.md"
        if self.alert.ended:
            yield "\nKhông còn ghi nhận / no longer reported:"
            yield from map(_describe, self.alert.ended.values())


def _describe(incident: Incident) -> str:
    return f"- {incident.summary} (từ / since {_local_time(incident.since)})"


def _local_time(moment: datetime) -> str:
    return f"{moment.astimezone(LOCAL):%H:%M %d/%m/%Y}"


def _to_json(incidents: Incidents) -> list[dict[str, str]]:
    return [
        {
            "key": key,
            "summary": incident.summary,
            "remedy": incident.remedy,
            "since": format_instant(incident.since),
        }
        for key, incident in incidents.items()
    ]
