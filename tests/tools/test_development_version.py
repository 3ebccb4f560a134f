"""A development version warns before a log comes to depend on its rules, and a release does not."""

from concurrent.futures import Future

import httpx
import pytest
import typer
from typer.testing import CliRunner

from services.tools.installing.setup.form import setup_app
from services.tools.installing.upgrading import upgrade
from tests.portal.features.workspace.office import new_cluster
from tests.portal.support.open_desk import AUTHORITY
from thidua.client.invitation_link import InvitationLink

WARNING = "may still change"


@pytest.fixture(params=["9.0.dev0", "9.0"])
def warns(request, install_version):
    install_version(request.param)
    return request.param != "9.0"


async def test_the_set_up_form_warns(warns):
    transport = httpx.ASGITransport(setup_app(InvitationLink(), {}, Future()))
    async with httpx.AsyncClient(transport=transport, base_url="http://setup") as client:
        page = await client.get("/en/cai-dat")
    assert (WARNING in page.raise_for_status().text) == warns


async def test_the_page_that_activates_new_rules_warns(warns, tmp_path):
    office = new_cluster(tmp_path, judge_version=6)
    page = await office.client.get(f"/en/ban-lam-viec/{AUTHORITY}/phien-ban")
    assert (WARNING in page.raise_for_status().text) == warns


def test_an_upgrade_warns_before_it_opens_any_store(warns, tmp_path):
    app = typer.Typer()
    app.command()(upgrade)
    done = CliRunner().invoke(app, ["--database-url", f"sqlite:///{tmp_path}/none.sqlite3"])
    assert "there are no read models" in done.stderr
    assert (WARNING in done.stderr) == warns
