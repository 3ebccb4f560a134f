"""The sandbox that the fixture ``thidua_sandbox`` provides. :class:`thidua.testing.Sandbox` describes its members."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import date, datetime, time
from pathlib import Path
from typing import Final

from services.tools.installation.new_log import plan_new_log
from services.tools.testing import example_year
from services.tools.testing.local_site import LocalSite
from thidua.client.client import Client
from thidua.client.identity import Identity
from thidua.client.results import Recorded
from thidua.clock import LOCAL, to_ms
from thidua.contracts.units import ClockAdvanced, KeyRegisteredV2
from thidua.example_units import EXAMPLE_UNITS
from thidua.signing import Algorithm, SigningKey, possession_proof
lazy from thidua.client.publisher_client import PublisherClient
lazy from thidua.contracts import EventData

ORIGIN: Final = "sandbox/test/p0"


class LocalClient(Client):
    """The real client, which signs at the sandbox's time and reaches its site without a network."""

    def __init__(self, identity: Identity, site: LocalSite, now: Callable[[], datetime]) -> None:
        super().__init__(identity)
        self._transport = site
        self._now = now

    @contextmanager
    def _open_sender(self, seconds: float) -> Iterator[PublisherClient]:
        with super()._open_sender(seconds) as sender:
            sender.now = self._now
            yield sender

    def open_example_year(self) -> None:
        with self._open_sender(60) as sender:
            sender.queue_all(example_year.opening_events())
            flushed = sender.flush()
        if failed := (*flushed.refused, *flushed.unsent):
            message = f"the sandbox's year was not opened: {failed[0].answer}"
            raise RuntimeError(message)


class LocalSandbox:
    """A new sandbox with its files in *folder*."""

    year: Final = example_year.YEAR
    units: Final = tuple(EXAMPLE_UNITS)

    def __init__(self, folder: Path) -> None:
        self.now = example_year.START
        self._folder = folder
        code = example_year.AUTHORITY
        founding = plan_new_log(
            folder,
            origin=ORIGIN,
            authority=code,
            name_vi=example_year.AUTHORITY_NAME,
            name_en=None,
            rx_ms=to_ms(self.now),
        )
        self._site = LocalSite(folder, founding, lambda: self.now)
        self.authority = self._new_client(f"/authorities/{code}", founding.root_kid, founding.root)
        self._clients = {code: self.authority}
        self.authority.open_example_year()

    def client(self, unit: str) -> Client:
        if unit not in self._clients:
            key = SigningKey.generate(Algorithm.EDDSA)
            kid = f"{unit}/test"
            registered = KeyRegisteredV2(
                kid=kid,
                owner=f"/units/{unit}",
                alg="EdDSA",
                spki=key.verifying_key.spki,
                proof=possession_proof(key, ORIGIN, kid),
            )
            self._publish(registered)
            self._clients[unit] = self._new_client(registered.owner, kid, key)
        return self._clients[unit]

    def advance_to(self, moment: date | datetime) -> None:
        if not isinstance(moment, datetime):
            moment = datetime.combine(moment, time(9), LOCAL)
        if moment.tzinfo is None or moment < self.now:
            message = f"expected a time with a time zone from {self.now} on, given {moment}"
            raise ValueError(message)
        if moment > self.now:
            self.now = moment
            self._publish(ClockAdvanced(to=moment))

    def close(self) -> None:
        for client in self._clients.values():
            client.close()
        self._site.stop()

    def _publish(self, data: EventData) -> None:
        result = self.authority.publish(data, self.authority.unit, again=True)
        if not isinstance(result, Recorded):
            raise ValueError(result.reason)  # noqa: TRY004 - the argument is wrong, not its type

    def _new_client(self, source: str, kid: str, key: SigningKey) -> LocalClient:
        home = self._folder / "clients" / source.rpartition("/")[2]
        home.mkdir(parents=True)
        (home / "key.pem").write_bytes(key.to_pem())
        settings = {
            "origin": ORIGIN,
            "url": "http://thidua.invalid",
            "source": source,
            "kid": kid,
            "key_file": str(home / "key.pem"),
            "outbox": str(home),
        }
        return LocalClient(Identity(settings), self._site, lambda: self.now)
