# COMPOSE_PROFILES is empty, so nothing changes.
services: {}
