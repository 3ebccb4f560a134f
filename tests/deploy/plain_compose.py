"""Plain Compose restarts a real installation with HTTPS or refuses."""

import os

from tests.deploy.checkout import Checkout
from tests.deploy.proof import check_tls, require
from tests.deploy.stack import Stack, StackError, containers_of
lazy from tests.deploy.steps import Steps


def prove_plain_compose(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    real = Checkout.clone(stack, "real")
    with steps.step("a real log"):
        real.run("make up")
        real.register_unit("DVA")
        entries = real.entries()
    with steps.step("docker compose up turns HTTPS on, with a certificate") as notes:
        real.run("echo COMPOSE_PROFILES=tls >> deploy/.env && docker compose up --wait")
        real.run("sudo cat deploy/secrets/tls/certificate.pem > certificate.pem")
        os.environ["SSL_CERT_FILE"] = str(real.folder / "certificate.pem")
        stack.tls = True
        notes.append(check_tls(stack))
    with steps.step("a restart with plain Compose keeps HTTPS") as notes:
        real.run("make down")
        require(not containers_of(stack.project), "make down has left containers")
        real.run("docker compose up --wait")
        notes.append(check_tls(stack))
        require(real.entries() == entries, "the log has changed")
    with steps.step("what plain Compose cannot honour is refused before a container changes"):
        for setting in ("THIDUA_HOSTS=127.0.0.1,127.0.0.2,127.0.0.3", "THIDUA_ENV_FILE=other.env"):
            _check_refused(real, setting)
    with steps.step("docker compose down stops everything, even with a refused setting"):
        real.run("echo THIDUA_HOSTS=127.0.0.1 >> deploy/.env && docker compose down")
        require(not containers_of(stack.project), "containers are left")


def _check_refused(checkout: Checkout, setting: str) -> None:
    before = containers_of(checkout.stack.project)
    try:
        checkout.run(f"{setting} docker compose up --detach")
    except StackError as error:
        require("run make up" in str(error), error)
    else:
        raise StackError(f"{setting} was not refused")
    require(containers_of(checkout.stack.project) == before, "a container has changed")
    for command in ("ps", "logs"):
        require("door" in checkout.run(f"{setting} docker compose {command}"), command)
