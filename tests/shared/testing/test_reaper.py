"""Testcontainers' reaper, which removes the containers of a killed run."""

import pytest
lazy from testcontainers.core import config, container  # collection need not load Docker's client

from tests.support import servers


class StoppedError(Exception):
    """Ends the start of a container before it needs a Docker engine."""


@pytest.mark.slow
@pytest.mark.parametrize(("setting", "is_disabled"), [("", False), ("true", True)])
def test_the_reaper_is_on_unless_the_environment_turns_it_off(monkeypatch, setting, is_disabled):
    def stop(*arguments, **options):
        raise StoppedError

    monkeypatch.setenv("TESTCONTAINERS_RYUK_DISABLED", setting)
    settings = config.TestcontainersConfiguration(tc_properties={})
    monkeypatch.setattr(config, "testcontainers_config", settings)
    monkeypatch.setattr(container, "DockerContainer", stop)

    with pytest.raises(StoppedError), servers._run_redis_container():
        pass

    assert settings.ryuk_disabled is is_disabled
