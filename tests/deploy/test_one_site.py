"""One site for people: every path is answered by the process that the table names, through each of its proxies."""

import socket
import ssl
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

import httpx
import pytest

from services.common.routing import PROXY, ROUTES, nginx_map, process_for_path
from services.tools.installation.runtime.proxy import PortTakenError, serve_proxy
from tests.deploy.proxies import PORTS, StubServers, forwarder, house, nginx
from tests.support.waiting import wait_until
from thidua_server.service.embedded_redis import LOOPBACK, free_port

ANSWERED = {
    "/": "web",
    "/en/": "web",
    "/ban-lam-viec/LCA": "web",
    "/v1/openapi.json": "web",
    "/v1/keys": "web",
    "/v1/entries/1": "web",
    "/v1/receipt?hash=x": "web",
    "/nam/BVHTTDL/BGPB/2020/bo-phieu": "web",
    "/v1/events?dry_run=true": "door",
    "/v1/evidence/uploads/0a": "door",
    "/v1/receipts/x%2Fy": "door",
    "/v1/publishers/LCA/receipts": "door",
    "/v1/keys/LCA/1/head?service=units": "door",
    "/v1/event-types/thidua.units.report-submitted.v1": "door",
    "/v1/refusals": "door",
    "/v1/status": "door",
    "/v1/door/openapi.json": "door",
    "/bo-phieu": "ballots",
    "/bo-phieu/page.js": "ballots",
}
INSIDE = ("/metrics", "/health/ready", "/asyncapi")


class Site(NamedTuple):
    client: httpx.Client
    behind: StubServers
    kind: str

    def told(self, method: str, path: str, **more: Any) -> dict[str, Any]:
        """What the stand-in that answered has seen."""
        answer = self.client.request(method, path, **more)
        assert answer.status_code == 207, answer.text
        return dict(answer.json())


@pytest.fixture(
    scope="module",
    params=["forwarder", *(pytest.param(one, marks=pytest.mark.redis) for one in PORTS)],
)
def site(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Site]:
    kind = request.param
    with house() as behind:
        folder = tmp_path_factory.mktemp("proxy")
        made = forwarder(behind) if kind == "forwarder" else nginx(behind, folder, kind)
        with made as address, httpx.Client(base_url=address, verify=False, timeout=60) as client:
            yield Site(client, behind, kind)


def test_each_path_is_answered_by_its_process(site: Site) -> None:
    for path, process in ANSWERED.items():
        # At the door's own address all of /v1 is the door's.
        is_door = "door" in site.kind and process == "web" and path.startswith("/v1")
        wanted = "door" if is_door else process
        told = site.told("GET", path)
        assert (told["process"], told["target"]) == (wanted, path)


def test_the_feed_is_served_at_every_address(site: Site) -> None:
    assert site.told("GET", "/v1/feed?wait=25")["process"] == "web"


def test_what_the_processes_say_of_themselves_stays_inside(site: Site) -> None:
    for path in INSIDE:
        inside = site.kind == "loopback" and path != "/asyncapi"
        assert site.client.get(path).status_code == (207 if inside else 404), path


def test_a_request_and_its_answer_pass_unchanged(site: Site) -> None:
    headers = {"prefer": "wait=5", "authorization": "Thidua x", "host": "so.example.vn"}
    told = site.told("POST", "/v1/events", content=b"x" * 70_000, headers=headers)
    assert told["bytes"] == 70_000
    assert headers.items() <= told["headers"].items()
    answer = site.client.get("/")
    assert answer.headers.get_list("set-cookie") == ["a=1", "b=2"]
    assert len(answer.headers.get_list("date")) == 1
    there = site.client.base_url.join(answer.headers["location"])
    assert there == site.client.base_url.join("/next")
    asked = site.client.head("/bo-phieu")
    assert asked.status_code == 207
    assert int(asked.headers["content-length"]) > 0


def test_the_proxy_of_the_stack_compresses_pages_and_scripts(site: Site) -> None:
    long = "x" * 2000
    # A sandbox's forwarder stays on its machine, where that would only cost time.
    wanted = None if site.kind == "forwarder" else "gzip"
    for path, how in (("html", wanted), ("css", wanted), ("js", wanted), ("pdf", None)):
        answer = site.client.get(f"/found.{path}", params={"given": long})
        assert answer.headers.get("content-encoding") == how, path
        assert answer.json()["target"].endswith(long)


def test_a_file_goes_on_as_it_comes(site: Site) -> None:
    site.behind.begun.clear()
    url = site.client.base_url
    with socket.create_connection((url.host, url.port or 0), 60) as plain:
        line = plain
        if url.scheme == "https":
            trusting = ssl.create_default_context()
            trusting.check_hostname, trusting.verify_mode = False, ssl.CERT_NONE
            line = trusting.wrap_socket(plain)
        line.sendall(
            b"PATCH /v1/evidence/uploads/0a HTTP/1.1\r\nhost: so\r\ncontent-length: 8\r\n\r\nhalf"
        )
        assert site.behind.begun.wait(60), "the first half waits for the second"
        line.sendall(b"rest")
        assert line.recv(12) == b"HTTP/1.1 207"
        line.close()


def test_an_oversized_workbook_is_answered_by_the_page(site: Site) -> None:
    size = 15_000_001
    told = site.told("POST", "/nop-excel", content=bytes(size), headers={"connection": "close"})
    assert (told["process"], told["method"], told["target"]) == ("web", "POST", "/nop-excel")
    assert int(told["headers"]["content-length"]) >= size
    assert told["bytes"] == (0 if site.kind.startswith("tls") else size)


def test_who_waits_for_a_judgement_holds_up_nobody(site: Site) -> None:
    site.behind.may_answer.clear()
    with ThreadPoolExecutor() as pool:
        waiting = [pool.submit(site.told, "GET", "/v1/receipts/slow") for _ in range(8)]
        assert site.told("GET", "/v1/status")["process"] == "door"
        assert not any(one.done() for one in waiting)
        site.behind.may_answer.set()
        assert {one.result()["process"] for one in waiting} == {"door"}


@pytest.mark.parametrize("prefix", ["", "/en"])
def test_two_halls_at_one_address_follow_the_log_and_still_get_pages(site, prefix):
    site.behind.may_answer.clear()
    site.behind.held.clear()
    unlimited = httpx.Limits(max_connections=None)
    with (
        httpx.Client(
            base_url=site.client.base_url, verify=False, timeout=60, limits=unlimited
        ) as phones,
        ThreadPoolExecutor(130) as pool,
    ):
        polls = [pool.submit(phones.get, f"{prefix}/truc-tiep/slow?wait=20") for _ in range(130)]
        try:
            wait_until(
                lambda: len(site.behind.held) == 130 or any(one.done() for one in polls), "all wait"
            )
            assert site.told("GET", "/ban-lam-viec/LCA")["process"] == "web"
        finally:
            site.behind.may_answer.set()
        assert {one.result().status_code for one in polls} == {207}


def test_the_polls_of_a_hall_full_of_voters_do_not_use_up_the_limit_for_pages(site):
    with httpx.Client(base_url=site.client.base_url, verify=False) as phones:
        answers = {phones.get("/bo-phieu/dien-bien.json?phieu=a").status_code for _ in range(340)}
    assert answers == {207}


def test_a_process_that_is_away_is_told_of_in_words(site: Site) -> None:
    site.behind.stop("ballots")  # no test of this site comes after this one
    answer = site.client.get("/bo-phieu")
    assert (answer.status_code, answer.headers["retry-after"]) == (503, "2")
    assert "thử lại" in answer.text
    assert "Try again" in answer.text


def test_a_port_that_is_taken_is_named() -> None:
    with socket.create_server((LOOPBACK, 0)) as other:
        port = other.getsockname()[1]
        with pytest.raises(PortTakenError, match=str(port)), serve_proxy(port, str):
            pass


def test_the_proxy_has_the_table_as_it_is() -> None:
    assert PROXY.read_text(encoding="utf-8") == nginx_map(), "make golden"


def test_a_path_is_no_prefix_of_another_word() -> None:
    assert {process_for_path(f"{route.path.rstrip('/')}x") for route in ROUTES} == {"web"}


def test_a_page_comes_though_the_connection_for_it_was_just_closed() -> None:
    answer = b"HTTP/1.1 200 OK\r\ncontent-length: 4\r\nconnection: close\r\n\r\npage"
    with socket.create_server((LOOPBACK, 0)) as behind, ThreadPoolExecutor() as pool:

        def serve() -> None:
            for told in (b"", answer):
                line, _ = behind.accept()
                with line:
                    line.recv(4096)
                    line.sendall(told)

        served = pool.submit(serve)
        url = f"http://{LOOPBACK}:{behind.getsockname()[1]}"
        with serve_proxy(0, lambda _process: url) as address:
            assert httpx.get(address, timeout=60).text == "page"
        served.result()


def test_the_sites_own_proxy_ignores_the_offices_proxy(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("http_proxy", "all_proxy"):
        monkeypatch.setenv(name, f"http://{LOOPBACK}:{free_port()}")
    monkeypatch.setenv("no_proxy", "")
    with house() as behind, forwarder(behind) as address:
        assert httpx.get(f"{address}/v1/keys", trust_env=False).status_code == 207


def test_a_redirect_keeps_the_published_port(site: Site) -> None:
    published = site.client.base_url.copy_with(port=18480)
    answer = site.client.get("/", headers={"host": published.netloc.decode()})
    assert published.join(answer.headers["location"]) == published.join("/next")
