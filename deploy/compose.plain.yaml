# What plain `docker compose` runs at the repository's root. There, Compose takes variables from deploy/.env, but neither
# profiles nor the project's name. So the variables choose overrides that give the same stack as deploy/up, or refuse the start.
include:
  - path:
      - compose.yaml
      - plain/profiles-${COMPOSE_PROFILES:-none}.yaml
      - plain/hosts${THIDUA_HOSTS:+-refused}.yaml
      - plain/settings${THIDUA_ENV_FILE:+-refused}.yaml
