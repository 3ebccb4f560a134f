# deploy/up adds this override if THIDUA_HOSTS is set. It is the same on every host; see docs/operate/failover.md.
x-hosts: &hosts
  THIDUA_HOSTS: ${THIDUA_HOSTS}
  THIDUA_HOST_ADDRESS: ${THIDUA_HOST_ADDRESS:?set it to the private address of this host, one of THIDUA_HOSTS}

services:
  redis:
    entrypoint: [/etc/thidua-redis/start, /etc/thidua-hosts/start-redis]
    environment: *hosts
    volumes: ["./hosts:/etc/thidua-hosts:ro,z", "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/replication:/run/replication:ro,z"]
    ports: ["${THIDUA_HOST_ADDRESS}:6379:6379"]
    depends_on:
      sentinel: {condition: service_healthy}
    # Healthy means a synchronised replica, or a primary that has one. The first start waits for the other hosts.
    healthcheck:
      test:
        - CMD-SHELL
        - REDISCLI_AUTH=$$(cat /run/replication/sentinel_password) redis-cli --user sentinel info replication | grep -qE 'master_link_status:up|state=online'

  sentinel:
    profiles: !reset []
    environment: *hosts
    ports: ["${THIDUA_HOST_ADDRESS}:26379:26379"]

  # The load balancer forwards requests to the site, and checks the readiness of the site and the door.
  site:
    ports: ["${THIDUA_HOST_ADDRESS}:${PAGES_PORT:-8080}:8080"]
  door:
    ports: ["${THIDUA_HOST_ADDRESS}:${DOOR_PORT:-8081}:8000"]
