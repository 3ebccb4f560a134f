# The whole stack on one machine. Start it with `make up` or `docker compose up` at the repository's root; docs/reference/settings.md describes each setting.
# Only the site, the door and the voting page are published, and only on the loopback address. With the `tls` profile,
# only the proxy is published.
# What cannot be rebuilt is in the data folder, which neither Git nor Docker deletes. `z` labels a mount for SELinux.
# The stores may be volumes, which take no `z`; `provision` labels them with the whole data folder.
name: thidua

x-archive: &archive ${THIDUA_STORE_ARCHIVE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/archive}:/archive:ro

# A starting container is not called unhealthy for this long, because a busy machine or a long log can take minutes.
x-patience: &patience ${THIDUA_UP_SECONDS:-900}s

x-guarded: &guarded
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Not unless-stopped: such containers stay down after the Docker engine is killed and restarted.
  restart: always
  logging: {driver: json-file, options: {max-size: 10m, max-file: "5"}}

x-service: &service
  <<: *guarded
  image: ${THIDUA_IMAGE:-thidua:dev}
  # Our two images are built here, and are in no registry.
  pull_policy: never
  init: true
  stop_grace_period: 30s
  mem_limit: ${THIDUA_MEMORY:-512m}
  pids_limit: 128
  tmpfs: ["/tmp:size=64m,mode=1777"]
  depends_on: &founded
    # Not required, because Redis may be external; see REDIS_CONTAINERS.
    redis: {condition: service_healthy, required: false}
    init: {condition: service_completed_successfully}
  # A readiness check: Redis responds, the log followers are running and nothing is halted. The archive also requires an
  # open log, and the pages require readable read models.
  healthcheck:
    # Use a plain socket and a long interval, so that probes do not starve seven processes starting on two cores.
    test:
      - CMD
      - python
      - -IS
      - -c
      - |
        import socket
        c = socket.socket()
        c.settimeout(12)
        if c.connect_ex(("127.0.0.1", 8000)):
            raise SystemExit("not listening yet")
        c.sendall(b"GET /health/ready HTTP/1.0\r\n\r\n")
        head, _, body = c.makefile("rb").read().partition(b"\r\n\r\n")
        print(body.decode())
        raise SystemExit(head.split()[1:2] != [b"200"])
    interval: 15s
    timeout: 15s
    retries: 3
    start_period: *patience
    start_interval: 4s

x-environment: &environment
  THIDUA_ORIGIN_FILE: /run/secrets/origin
  THIDUA_LOG_LEVEL: ${THIDUA_LOG_LEVEL:-info}
  # Empty disables tracing. Your collector must join the `backend` network, which has no outbound access.
  THIDUA_OTLP_ENDPOINT: ${THIDUA_OTLP_ENDPOINT:-}
  # A starting process reads the entries that were trimmed from Redis from this folder.
  THIDUA_ARCHIVE_DIR: /archive

x-access: &access
  # The file has the stored mode, which THIDUA_ACCESS can close but not open. The variable is repeated here so that
  # changing it restarts these containers.
  THIDUA_ACCESS: ${THIDUA_ACCESS:-}
  THIDUA_ACCESS_FILE: /run/secrets/access
  THIDUA_PUBLISHER_TOKENS_FILE: /run/secrets/publisher_tokens

# Both are empty unless a commit point is configured; see docs/operate/failover.md.
x-commit-point: &commit_point
  THIDUA_COMMIT_POINT_URL_FILE: /run/secrets/commit_point_url
  THIDUA_COMMIT_POINT_FOLDER: ${THIDUA_COMMIT_POINT_FOLDER:-}

# Only this subfolder of the second place, so that the door and the judges cannot reach the backups.
x-commit-point-folder: &commit_point_folder ${THIDUA_COMMIT_POINT_FOLDER:-no-commit-point}:${THIDUA_COMMIT_POINT_FOLDER:-/no-commit-point}${THIDUA_COMMIT_POINT_FOLDER:+:z}

# Lets the health check know which containers run on this host, and under which name.
x-layout: &layout
  COMPOSE_PROFILES: ${COMPOSE_PROFILES:-}
  THIDUA_DOMAIN: ${THIDUA_DOMAIN:-localhost}
  THIDUA_HOSTS: ${THIDUA_HOSTS:-}
  THIDUA_HOST_ADDRESS: ${THIDUA_HOST_ADDRESS:-}

x-evidence-bucket: &evidence_bucket
  THIDUA_EVIDENCE_BUCKET: ${THIDUA_EVIDENCE_BUCKET:-}
  THIDUA_EVIDENCE_ENDPOINT: ${THIDUA_EVIDENCE_ENDPOINT:-}
  THIDUA_EVIDENCE_ACCESS_KEY_FILE: /run/secrets/evidence_access_key
  THIDUA_EVIDENCE_SECRET_KEY_FILE: /run/secrets/evidence_secret_key

services:
  redis:
    <<: *guarded
    image: ${REDIS_IMAGE:-redis:8.8}
    scale: ${REDIS_CONTAINERS:-1}
    user: "999:999"
    init: true
    entrypoint: [/etc/thidua-redis/start]
    working_dir: /data
    # Redis replies only after fsync and never evicts keys. Users and permissions are in the access list secret.
    command:
      - redis-server
      - --aclfile
      - /run/secrets/redis_users.acl
      - --dir
      - /data
      - --appendonly
      - "yes"
      - --appendfsync
      - always
      - --aof-timestamp-enabled
      - "yes"
      - --maxmemory
      - ${REDIS_MAXMEMORY:-600mb}
      - --maxmemory-policy
      - noeviction
      # Limit the argument size and the query buffer of clients that publish directly to Redis.
      - --proto-max-bulk-len
      - 1mb
      - --maxmemory-clients
      - 30%
      - --save
      - "3600 1"
      - --protected-mode
      - "yes"
      - --latency-monitor-threshold
      - "100"
    volumes:
      - ${THIDUA_STORE_REDIS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/redis}:/data
      - ./redis:/etc/thidua-redis:ro,z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/redis:/run/secrets:ro,z
    depends_on: &provisioned
      provision: {condition: service_completed_successfully}
    networks: [backend]
    # Rewriting the append-only file forks the server, which needs about 1.7 times maxmemory.
    mem_limit: ${REDIS_MEMORY:-1g}
    pids_limit: 64
    stop_grace_period: 60s
    healthcheck:
      test: [CMD-SHELL, "redis-cli --user health --pass x --no-auth-warning ping | grep -q PONG"]
      interval: 10s
      timeout: 3s
      retries: 3
      start_period: *patience
      start_interval: 500ms

  # Runs only on three hosts, where compose.hosts.yaml enables it. The Sentinels replace a failed Redis primary.
  sentinel:
    <<: *guarded
    profiles: [hosts]
    image: ${REDIS_IMAGE:-redis:8.8}
    user: "999:999"
    entrypoint: [/etc/thidua-hosts/start-sentinel]
    volumes:
      - sentinel-data:/data
      - ./hosts:/etc/thidua-hosts:ro,z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/replication:/run/replication:ro,z
    depends_on: *provisioned
    networks: [backend]
    mem_limit: 64m
    pids_limit: 32
    healthcheck:
      test: [CMD-SHELL, "redis-cli -p 26379 --user health --pass x --no-auth-warning ping | grep -q PONG"]
      interval: 10s
      timeout: 3s
      retries: 3
      start_period: *patience
      start_interval: 500ms

  postgres:
    <<: *guarded
    image: ${POSTGRES_IMAGE:-postgres:17.12}
    scale: ${POSTGRES_CONTAINERS:-1}
    user: "999:999"
    environment:
      POSTGRES_USER: postgres
      # Match the volume's path: from version 18 the image defaults to another one, where the data would be lost with the container.
      PGDATA: /var/lib/postgresql/data
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres_password
      POSTGRES_INITDB_ARGS: "--data-checksums --auth-local=scram-sha-256 --auth-host=scram-sha-256"
    command:
      - postgres
      - -c
      - shared_buffers=${POSTGRES_SHARED_BUFFERS:-192MB}
      - -c
      # Twelve each for four web processes and the four others that read, and three that PostgreSQL reserves.
      - max_connections=100
      - -c
      - wal_compression=on
      - -c
      - idle_in_transaction_session_timeout=60s
      - -c
      - log_min_duration_statement=500
      - -c
      - log_lock_waits=on
    volumes:
      - postgres-17-data:/var/lib/postgresql/data
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/postgres:/run/secrets:ro,z
      # The first start creates the roles and the read-model database; the projector creates the tables.
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/postgres-init:/docker-entrypoint-initdb.d:ro,z
    depends_on: *provisioned
    tmpfs: ["/tmp:size=64m,mode=1777", "/run/postgresql:size=1m,mode=3777,uid=999,gid=999"]
    networks: [database]
    mem_limit: ${POSTGRES_MEMORY:-768m}
    shm_size: 128m
    pids_limit: 160
    stop_grace_period: 60s
    healthcheck:
      # Check over TCP: during the first start the Unix socket responds before the database is set up.
      test: [CMD-SHELL, "pg_isready -q -h 127.0.0.1 -U reporting -d thidua"]
      interval: 10s
      timeout: 3s
      retries: 5
      start_period: *patience
      start_interval: 500ms

  # Initialises the log on the first start and does nothing on later ones; it never overwrites a log. Without the
  # authority's name it prints a link and waits for the set-up form, which it serves through `site`.
  init:
    <<: *service
    restart: "no"
    build:
      context: ..
      dockerfile: deploy/Dockerfile
      target: thidua
      args: &built {BASE: "${PYTHON_IMAGE:-python:3.15-slim}", SOURCE: "${IMAGE_SOURCE:-}", LICENCE: "${IMAGE_LICENCE:-NOASSERTION}"}
    # The services must not start on a log that has lost entries. Other commands in this container repair such a log.
    entrypoint: [sh, -ec, '[ "$$2" != set-up ] || python -m services check-log; exec thidua "$$@"', init]
    command: [log, set-up, --home, /founding, --host, 0.0.0.0, --port, "8000", --public-url, "http://127.0.0.1:${PAGES_PORT:-8080}"]
    environment:
      <<: [*environment, *commit_point]
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_init
      THIDUA_INSIDE_COMPOSE: "true"
      COMPOSE_PROFILES: ${COMPOSE_PROFILES:-}
      THIDUA_AUTHORITY: ${THIDUA_AUTHORITY:-}
      THIDUA_AUTHORITY_NAME: ${THIDUA_AUTHORITY_NAME:-}
      THIDUA_AUTHORITY_NAME_EN: ${THIDUA_AUTHORITY_NAME_EN:-}
      THIDUA_FOUNDED_AT: ${THIDUA_FOUNDED_AT:-}
      THIDUA_ACCESS: ${THIDUA_ACCESS:-}
    volumes:
      - *commit_point_folder
      - *archive
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/founding:/founding:z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/init:/run/secrets:ro,z
    networks: [backend, setup]
    depends_on:
      <<: *provisioned
      redis: {condition: service_healthy, required: false}
    healthcheck: {disable: true}

  door:
    <<: *service
    scale: ${DOOR_CONTAINERS:-1}
    command: [run, door, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: [*environment, *access, *commit_point, *evidence_bucket]
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_door
      THIDUA_MAX_BATCH: ${THIDUA_MAX_BATCH:-100}
      THIDUA_MAX_BODY: ${THIDUA_MAX_BODY:-4194304}
      THIDUA_WAIT_MOST: ${THIDUA_WAIT_MOST:-30}
      THIDUA_SIGNING_KEY_FILE: /run/secrets/door.pem
      THIDUA_EVIDENCE_FOLDER: /evidence
      THIDUA_EVIDENCE_MAX_BYTES: ${THIDUA_EVIDENCE_MAX_BYTES:-52428800}
      THIDUA_EVIDENCE_QUOTA: ${THIDUA_EVIDENCE_QUOTA:-5368709120}
      THIDUA_EVIDENCE_TYPES: ${THIDUA_EVIDENCE_TYPES:-pdf,png,jpg,heic,webp,tiff,docx,xlsx,pptx,odt,ods,doc}
      THIDUA_EVIDENCE_SCAN: ${THIDUA_EVIDENCE_SCAN:-}
      THIDUA_EVIDENCE_DAYS: ${THIDUA_EVIDENCE_DAYS:-7}
      THIDUA_SIGNATURE_ROOTS: /run/secrets/signature_roots.pem
      THIDUA_BODY_SECONDS: ${THIDUA_BODY_SECONDS:-20}
      THIDUA_RATE_EVENTS: ${THIDUA_RATE_EVENTS:-1000}
      THIDUA_RATE_BYTES: ${THIDUA_RATE_BYTES:-10485760}
      THIDUA_MAX_WAITING: ${THIDUA_MAX_WAITING:-50000}
      THIDUA_TRACE_SHARE: ${THIDUA_TRACE_SHARE:-1}
      THIDUA_CLIENT_SUBJECT_HEADER: ${THIDUA_CLIENT_SUBJECT_HEADER:-}
      THIDUA_PAGE_ORIGINS: ${THIDUA_PAGE_ORIGINS:-}
    volumes:
      - *commit_point_folder
      - ${THIDUA_STORE_EVIDENCE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/evidence}:/evidence
      - *archive
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/door:/run/secrets:ro,z
    networks: [backend, edge]
    ports: ["127.0.0.1:${DOOR_PORT:-8081}:8000"]

  units:
    <<: *service
    command: [run, units, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: [*environment, *commit_point]
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_units
      THIDUA_SIGNING_KEY_FILE: /run/secrets/units.pem
    volumes:
      - *commit_point_folder
      - *archive
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/units:/run/secrets:ro,z
    networks: [backend]

  ballots:
    <<: *service
    command: [run, ballots, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: [*environment, *access, *commit_point]
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_ballots
      THIDUA_SIGNING_KEY_FILE: /run/secrets/ballots.pem
      THIDUA_DOOR_URL: ${THIDUA_DOOR_URL:-}
    volumes:
      - *commit_point_folder
      - *archive
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/ballots:/run/secrets:ro,z
    networks: [backend, edge]
    ports: ["127.0.0.1:${VOTING_PORT:-8083}:8000"]

  pledges:
    <<: *service
    command: [run, pledges, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: [*environment, *commit_point]
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_pledges
      THIDUA_SIGNING_KEY_FILE: /run/secrets/pledges.pem
    volumes:
      - *commit_point_folder
      - *archive
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/pledges:/run/secrets:ro,z
    networks: [backend]

  # The only writer of the read models.
  projector:
    <<: *service
    command: [run, projector, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: *environment
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_projector
      THIDUA_DATABASE_URL_FILE: /run/secrets/database_url
    volumes:
      - *archive
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/projector:/run/secrets:ro,z
    networks: [backend, database]
    depends_on: &projected
      <<: *founded
      postgres: {condition: service_healthy, required: false}

  # The only writer of the archive: seals the log and controls its write gate. It needs outbound access to the witnesses.
  archive:
    <<: *service
    command: [run, archive, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: *environment
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_archive
      THIDUA_DATABASE_URL_FILE: /run/secrets/database_url_reader
      THIDUA_SIGNING_KEY_FILE: /run/secrets/reporting.pem
      THIDUA_ROOT_SPKI_FILE: /run/secrets/root_spki
      THIDUA_REDIS_FOLDER: /redis
      THIDUA_WITNESSES: /run/secrets/witnesses
      # Trimming is safe because every process mounts the archive and reads older entries from it at startup.
      THIDUA_REDIS_ENTRIES: ${THIDUA_REDIS_ENTRIES:-100000}
      THIDUA_EVENT_STREAM_LENGTH: ${THIDUA_EVENT_STREAM_LENGTH:-10000}
    # Redis's folder is mounted to report its free space, since a full disk stops Redis.
    volumes:
      - ${THIDUA_STORE_ARCHIVE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/archive}:/archive
      - ${THIDUA_STORE_REDIS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/redis}:/redis:ro
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/archive:/run/secrets:ro,z
    networks: [backend, database, edge]
    depends_on: *projected

  # The public pages. This process has no access to Redis or to any key, and writes only temporary files.
  web:
    <<: *service
    scale: ${WEB_CONTAINERS:-1}
    command: [run, web, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: [*environment, *access]
      THIDUA_DATABASE_URL_FILE: /run/secrets/database_url_reader
      THIDUA_VOTING_PAGE: ${THIDUA_VOTING_PAGE:-/}
      # At boot, Docker ignores depends_on.
      THIDUA_START_AFTER: projector:8000 archive:8000
      THIDUA_SITE_LOGO: ${THIDUA_SITE_LOGO:-${LOGO_FILE:+/logo}}
      THIDUA_VERIFIER_URL: ${THIDUA_VERIFIER_URL:-}
      THIDUA_SITE_CONTACT: ${THIDUA_SITE_CONTACT:-}
      THIDUA_MAIL_FROM: ${THIDUA_MAIL_FROM:-}
      THIDUA_NOTICES_DIR: /notices
    volumes:
      - *archive
      - notices:/notices:ro
      # A long replay for `as_of` goes to nameless files here, because /tmp counts as memory.
      - /var/tmp
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/web:/run/secrets:ro,z
      # In the short syntax, a bare name would be a volume's, and a mistyped path would become a folder.
      - {type: bind, source: "${LOGO_FILE:-/dev/null}", target: /logo, read_only: true, bind: {create_host_path: false}}
    networks: [database, edge]
    depends_on:
      <<: *projected
      projector: {condition: service_healthy}

  # E-mail and webhooks; idle until they are configured. Nothing waits for it. `edge` gives it outbound access.
  notifications:
    <<: *service
    command: [run, notifications, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: *environment
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_notifications
      THIDUA_DATABASE_URL_FILE: /run/secrets/database_url_reader
      THIDUA_PUBLISHER_TOKENS_FILE: /run/secrets/publisher_tokens
      THIDUA_SMTP_URL_FILE: /run/secrets/smtp_url
      THIDUA_WEBHOOKS_FILE: /run/secrets/webhooks.toml
      THIDUA_NOTIFICATION_ROOTS_FILE: /run/secrets/notification_roots.pem
      THIDUA_NOTIFICATIONS_DIR: /notifications
      THIDUA_MAIL_FROM: ${THIDUA_MAIL_FROM:-}
      THIDUA_MAIL_QUIET_SECONDS: ${THIDUA_MAIL_QUIET_SECONDS:-120}
      THIDUA_PUBLIC_URL: ${THIDUA_PUBLIC_URL:-}
      THIDUA_SITE_CONTACT: ${THIDUA_SITE_CONTACT:-}
    volumes:
      - ${THIDUA_STORE_NOTIFICATIONS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/notifications}:/notifications
      - *archive
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/notifications:/run/secrets:ro,z
    networks: [backend, database, edge]
    depends_on:
      <<: *projected
      projector: {condition: service_healthy}

  # Scheduled backups and alerts; see docs/operate/backups.md. It has no private key, and waits for no store, because it reports their failures.
  caretaker:
    <<: *service
    command: [run, caretaker, --host, 0.0.0.0, --port, "8000"]
    environment:
      <<: [*environment, *commit_point, *evidence_bucket, *layout]
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_caretaker
      THIDUA_DATABASE_URL_FILE: /run/secrets/database_url_reader
      THIDUA_HOME: /founding
      THIDUA_KEY_DIGESTS_FILE: /run/secrets/key_digests
      THIDUA_CONFIGURATION: /settings/thidua.env
      THIDUA_EVIDENCE_FOLDER: /evidence
      THIDUA_NOTIFICATIONS_DIR: /notifications
      THIDUA_VAULT_URL: sqlite:////vault/vault.sqlite3
      THIDUA_VAULT_BACKUP_DIR: /vault-backups
      THIDUA_BACKUP_DIR: /backups/scheduled
      THIDUA_BACKUP_BUCKET_URL_FILE: /run/secrets/backup_bucket_url
      THIDUA_BACKUP_HOURS: ${THIDUA_BACKUP_HOURS:-24}
      THIDUA_BACKUP_EXTRA_MINUTES: ${THIDUA_BACKUP_EXTRA_MINUTES:-1}
      THIDUA_BACKUP_KEEP_DAYS: ${THIDUA_BACKUP_KEEP_DAYS:-7}
      THIDUA_BACKUP_KEEP_WEEKS: ${THIDUA_BACKUP_KEEP_WEEKS:-4}
      THIDUA_BACKUP_KEEP_MONTHS: ${THIDUA_BACKUP_KEEP_MONTHS:-0}
      THIDUA_BACKUP_RESERVE: ${THIDUA_BACKUP_RESERVE:-2GiB}
      THIDUA_ALERTS_FILE: /run/secrets/alerts.toml
      THIDUA_ALERTS_DIR: /alerts
      THIDUA_NOTICES_DIR: /notices
      THIDUA_SMTP_URL_FILE: /run/secrets/smtp_url
      THIDUA_NOTIFICATION_ROOTS_FILE: /run/secrets/notification_roots.pem
      THIDUA_MAIL_FROM: ${THIDUA_MAIL_FROM:-}
      THIDUA_PUBLIC_URL: ${THIDUA_PUBLIC_URL:-}
      THIDUA_INSIDE_COMPOSE: "true"
    # Alerts name the machine rather than the container.
    uts: host
    # A backup gives way to the services, which have 1024. Its process's priority counts only inside the container.
    cpu_shares: 128
    volumes:
      - *commit_point_folder
      - alerts:/alerts
      - notices:/notices
      # Verification rebuilds the read models here, because SQLite cannot write to a network share.
      - scratch:/var/tmp
      - *archive
      - ${THIDUA_STORE_EVIDENCE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/evidence}:/evidence:ro
      # The status lists the damaged files that are kept in these two.
      - damaged:/damaged:ro
      - ${THIDUA_STORE_REDIS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/redis}:/redis:ro
      # SQLite needs write access to lock these two databases.
      - ${THIDUA_STORE_NOTIFICATIONS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/notifications}:/notifications
      - ${THIDUA_STORE_VAULT:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/vault}:/vault
      - ${THIDUA_BACKUPS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/backups}/scheduled:/backups/scheduled:z
      - ${THIDUA_VAULT_BACKUPS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/vault-backups}:/vault-backups:z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/founding:/founding:ro,z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/caretaker:/run/secrets:ro,z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/mounts/settings:/settings:ro,z
    # The second one hides the keys, which are stored beside the genesis record.
    tmpfs: ["/tmp:size=64m,mode=1777", "/founding/keys:size=4k,ro"]
    networks: [backend, database, edge]
    depends_on: *provisioned

  # A single address for the pages, the desk, the voting page and their requests to the door. It has no access to the stores.
  site: &site
    <<: *guarded
    image: ${PROXY_IMAGE:-thidua-proxy:dev}
    pull_policy: never
    build:
      context: ..
      dockerfile: deploy/Dockerfile
      target: proxy
      args: *built
    environment: &proxied
      THIDUA_DOMAIN: ${THIDUA_DOMAIN:-localhost}
      THIDUA_MAX_BODY: ${THIDUA_MAX_BODY:-4194304}
      THIDUA_BODY_SECONDS: ${THIDUA_BODY_SECONDS:-20}
      THIDUA_WAIT_MOST: ${THIDUA_WAIT_MOST:-30}
      THIDUA_CLIENT_SUBJECT_HEADER: ${THIDUA_CLIENT_SUBJECT_HEADER:-}
    volumes: ["./proxy:/etc/thidua-proxy:ro,z"]
    tmpfs: ["/tmp:size=256m,mode=1777"]
    # It waits for no other container, because it also serves the set-up form.
    networks: [edge, setup]
    ports: ["127.0.0.1:${PAGES_PORT:-8080}:8080"]
    mem_limit: 384m
    pids_limit: 32
    stop_grace_period: 15s
    # Check only that the proxy is listening; the processes behind it have their own health checks.
    healthcheck:
      test: [CMD, python, -IS, -c, "import socket; socket.create_connection(('127.0.0.1', 8080), 4)"]
      interval: 30s
      timeout: 5s
      retries: 3
      start_period: *patience
      start_interval: 1s

  # Optional (COMPOSE_PROFILES=tls): the same site published over TLS, with a separate port for the door.
  proxy:
    <<: *site
    profiles: [tls]
    networks: [edge]
    depends_on:
      web: {condition: service_healthy}
      door: {condition: service_healthy}
    volumes:
      - ./proxy:/etc/thidua-proxy:ro,z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/tls:/tls:ro,z
    ports:
      - "${TLS_ADDRESS:-0.0.0.0}:${PAGES_TLS_PORT:-443}:8443"
      - "${TLS_ADDRESS:-0.0.0.0}:${DOOR_TLS_PORT:-8443}:8444"
    # Send a request through TLS to the door.
    healthcheck:
      test: [CMD-SHELL, "openssl s_client -connect 127.0.0.1:8444 -quiet </etc/thidua-proxy/probe 2>/dev/null | grep -q '^HTTP/1.1 200'"]
      interval: 30s
      timeout: 5s
      retries: 3
      start_period: *patience
      start_interval: 1s

  # Runs before the proxy starts: creates a self-signed certificate if there is none.
  certificate:
    <<: *guarded
    profiles: [provision]
    image: ${PROXY_IMAGE:-thidua-proxy:dev}
    pull_policy: never
    restart: "no"
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    entrypoint: [/etc/thidua-proxy/certificate]
    environment: *proxied
    volumes:
      - ./proxy:/etc/thidua-proxy:ro,z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/tls:/tls:z
    network_mode: none
    mem_limit: 64m
    pids_limit: 16
    healthcheck: {disable: true}

  # Runs first at every start: checks for damaged files, creates the missing secrets, and fills each container's folder in secrets/mounts.
  provision:
    <<: *guarded
    image: ${THIDUA_IMAGE:-thidua:dev}
    pull_policy: never
    restart: "no"
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE]
    working_dir: /
    # The stores wait for this container, so they never start on the data of another installation, or with an outdated image.
    entrypoint: [
      /deploy/check-project, "${COMPOSE_PROJECT_NAME:-}", "${THIDUA_ENV_FILE:-}",
      /deploy/check-keys, /archive, /secrets,
      /deploy/data-folder, start, "${COMPOSE_PROJECT_NAME:-}", "${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}", "${THIDUA_ENV_FILE:-}",
      python, -m, services]
    command: [provision, /secrets, --check, --mounts, --backup-folder, /backups/scheduled, --backup-folder, /vault-backups]
    environment:
      # Empty keeps the name of an existing log, and gives a new log a random one.
      THIDUA_ORIGIN: ${THIDUA_ORIGIN:-}
      THIDUA_ACCESS: ${THIDUA_ACCESS:-}
      THIDUA_INSIDE_COMPOSE: "true"
      REDIS_ADDRESS: ${REDIS_ADDRESS:-}
      POSTGRES_ADDRESS: ${POSTGRES_ADDRESS:-}
      STORES_INTERNAL: ${STORES_INTERNAL:-true}
      THIDUA_COMMIT_POINT_FOLDER: ${THIDUA_COMMIT_POINT_FOLDER:-}
      # deploy/up reads it from here.
      THIDUA_UP_SECONDS: ${THIDUA_UP_SECONDS:-900}
      THIDUA_HOSTS: ${THIDUA_HOSTS:-}
      THIDUA_HOST_ADDRESS: ${THIDUA_HOST_ADDRESS:-}
    volumes:
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}:/secrets:z
      - ${THIDUA_BACKUPS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/backups}:/backups:z
      - ${THIDUA_VAULT_BACKUPS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/vault-backups}:/vault-backups:z
      - ${THIDUA_STORE_ARCHIVE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/archive}:/archive
      - damaged:/damaged
      - ${THIDUA_STORE_EVIDENCE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/evidence}:/evidence
      - ${THIDUA_STORE_NOTIFICATIONS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/notifications}:/notifications
      - ${THIDUA_STORE_REDIS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/redis}:/redis
      - ${THIDUA_STORE_VAULT:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/vault}:/vault
      # deploy/data-folder uses the rest. It marks the checkout, and looks for data that an earlier release has left in volumes.
      - .:/deploy:z
      - ${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}:/installation:z
      - {type: bind, source: "${THIDUA_ENV_FILE:-/dev/null}", target: /settings.env, read_only: true, bind: {create_host_path: false}}
      - last-start:/last-start
      - archive:/former/archive:ro
      - redis-data:/former/redis:ro
      - evidence:/former/evidence:ro
      - notifications:/former/notifications:ro
      - vault:/former/vault:ro
    network_mode: none
    mem_limit: ${THIDUA_MEMORY:-512m}
    pids_limit: 64
    healthcheck: {disable: true}

  # Run by deploy/admin access grant LCA. Manages direct publishing to Redis; see docs/operate/larger-installations.md.
  access:
    <<: *guarded
    profiles: [access]
    image: ${THIDUA_IMAGE:-thidua:dev}
    pull_policy: never
    restart: "no"
    user: "999:999"
    entrypoint: [thidua, access]
    working_dir: /publishers
    environment:
      THIDUA_LANGUAGE: ${THIDUA_LANGUAGE:-}
      THIDUA_OPERATOR_URL_FILE: /run/secrets/redis_url_operator
      THIDUA_ACCESS_LIST: /redis_users.acl
      THIDUA_ARCHIVE_DIR: /archive
    secrets: [redis_url_operator]
    configs: &authorities [{source: store_authorities, target: /store_authorities.pem}]
    volumes:
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/publishers:/publishers:z
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/redis_users.acl:/redis_users.acl:z
      - *archive
    networks: [backend]
    mem_limit: ${THIDUA_MEMORY:-512m}
    pids_limit: 64
    healthcheck: {disable: true}

  # Run by deploy/admin vault list. Opens the vault of personal data, which only the caretaker also reads; see docs/operate/personal-data.md.
  vault:
    <<: *guarded
    profiles: [vault]
    image: ${THIDUA_IMAGE:-thidua:dev}
    pull_policy: never
    restart: "no"
    # Publishing an erasure reads the log's name from a variable only.
    entrypoint: [sh, -c, 'THIDUA_ORIGIN=$$(cat /run/secrets/origin) exec thidua vault "$$@"', vault]
    working_dir: /vault
    tmpfs: ["/tmp:size=64m,mode=1777"]
    environment:
      <<: *environment
      THIDUA_LANGUAGE: ${THIDUA_LANGUAGE:-}
      THIDUA_VAULT_URL: sqlite:////vault/vault.sqlite3
      THIDUA_OPERATOR_URL_FILE: /run/secrets/redis_url_vault
      THIDUA_URL: http://door:8000
      THIDUA_OUTBOX: /vault/outbox
    secrets: [redis_url_vault, origin]
    configs: *authorities
    volumes:
      - ${THIDUA_STORE_VAULT:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/vault}:/vault
      - *archive
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/founding:/founding:ro,z
      - ${THIDUA_VAULT_BACKUPS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/vault-backups}:/vault-backups:ro,z
    networks: [backend]
    mem_limit: ${THIDUA_MEMORY:-512m}
    pids_limit: 64
    healthcheck: {disable: true}

  # Run by deploy/admin backup /backups/2026-11-25 …, or restore, or upgrade; see docs/operate/backups.md.
  operator:
    <<: *guarded
    profiles: [operator]
    image: ${THIDUA_IMAGE:-thidua:dev}
    pull_policy: never
    restart: "no"
    # Root, because it reads files of several users and restores their ownership.
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE]
    entrypoint: [thidua]
    working_dir: /backups
    environment:
      <<: [*commit_point, *evidence_bucket, *layout]
      # No container that `up` starts may have it: another shell's value would restart all that depend on it.
      THIDUA_LANGUAGE: ${THIDUA_LANGUAGE:-}
      THIDUA_REDIS_URL_FILE: /run/secrets/redis_url_operator
      THIDUA_DATABASE_URL_FILE: /run/secrets/database_url
      THIDUA_ARCHIVE_DIR: /archive
      THIDUA_EVIDENCE_FOLDER: /evidence
      THIDUA_NOTIFICATIONS_DIR: /notifications
      THIDUA_BACKUP_DIR: /backups/scheduled
      THIDUA_BACKUP_BUCKET_URL_FILE: /run/secrets/backup_bucket_url
      THIDUA_ACCESS: ${THIDUA_ACCESS:-}
      THIDUA_INSIDE_COMPOSE: "true"
      TMPDIR: /var/tmp
    secrets: [redis_url_operator, database_url, backup_bucket_url, commit_point_url, evidence_access_key, evidence_secret_key]
    configs: *authorities
    volumes:
      - *commit_point_folder
      - ${THIDUA_STORE_ARCHIVE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/archive}:/archive
      - ${THIDUA_STORE_EVIDENCE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/evidence}:/evidence
      - ${THIDUA_STORE_NOTIFICATIONS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/notifications}:/notifications
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}:/secrets:z
      - ${THIDUA_BACKUPS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/backups}:/backups:z
      - ${THIDUA_BACKUP_KEYS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/backup-keys}:/keys:z
      # For deploy/repair.
      - damaged:/damaged
      - ${THIDUA_STORE_REDIS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/redis}:/redis
      - ${THIDUA_STORE_VAULT:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/vault}:/vault
      - ${THIDUA_VAULT_BACKUPS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/vault-backups}:/vault-backups:ro,z
      - .:/deploy:ro,z
      # Verification rebuilds the read models here, on disk. `run --rm` removes this anonymous volume.
      - /var/tmp
    tmpfs: ["/tmp:size=64m,mode=1777"]
    # `edge` gives outbound access to the witnesses.
    networks: [backend, database, edge]
    mem_limit: ${THIDUA_MEMORY:-512m}
    pids_limit: 64
    healthcheck: {disable: true}

  # Run by deploy/admin recover. Unlike the operator's container, it starts before any secret exists.
  recovery:
    <<: *guarded
    profiles: [recovery]
    image: ${THIDUA_IMAGE:-thidua:dev}
    pull_policy: never
    restart: "no"
    init: true
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE]
    entrypoint: [thidua, recover]
    environment:
      THIDUA_EVIDENCE_BUCKET: ${THIDUA_EVIDENCE_BUCKET:-}
      THIDUA_EVIDENCE_ENDPOINT: ${THIDUA_EVIDENCE_ENDPOINT:-}
      THIDUA_ARCHIVE_DIR: /archive
      THIDUA_EVIDENCE_FOLDER: /evidence
      THIDUA_NOTIFICATIONS_DIR: /notifications
      THIDUA_VAULT_URL: sqlite:////vault/vault.sqlite3
      THIDUA_INSIDE_COMPOSE: "true"
      TMPDIR: /var/tmp
    volumes:
      - ${THIDUA_STORE_ARCHIVE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/archive}:/archive
      - ${THIDUA_STORE_EVIDENCE:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/evidence}:/evidence
      - ${THIDUA_STORE_NOTIFICATIONS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/notifications}:/notifications
      - ${THIDUA_STORE_VAULT:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/vault}:/vault
      - ${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}:/secrets:z
      - ${THIDUA_STORE_REDIS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/stores/redis}:/redis:ro
      - damaged:/damaged
      - .:/deploy:ro,z
      # An interrupted download waits here for the next run.
      - scratch:/var/tmp
    tmpfs: ["/tmp:size=64m,mode=1777", /run/secrets]
    networks: [backend, database, edge]
    mem_limit: ${THIDUA_MEMORY:-512m}
    pids_limit: 64
    healthcheck: {disable: true}

  # Optional (COMPOSE_PROFILES=monitoring): metrics and alerts. It only reads from the services.
  prometheus:
    <<: *guarded
    profiles: [monitoring]
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.13.7}
    user: "65534:65534"
    command:
      - --config.file=/etc/thidua/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=${PROMETHEUS_KEEP:-30d}
      - --storage.tsdb.retention.size=2GB
    volumes: ["./prometheus:/etc/thidua:ro,z", "prometheus-data:/prometheus"]
    networks: [backend, edge]
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
    mem_limit: 512m
    pids_limit: 64
    stop_grace_period: 30s
    healthcheck:
      test: [CMD, promtool, check, ready, "--url=http://127.0.0.1:9090"]
      interval: 30s
      timeout: 5s
      retries: 3
      start_period: *patience
      start_interval: 1s

networks:
  # Outbound access is needed only for an external store, a commit point or other hosts.
  backend: {internal: "${STORES_INTERNAL:-true}"}
  database: {internal: "${STORES_INTERNAL:-true}"}
  edge: {}
  setup: {internal: true}

volumes:
  sentinel-data: {}
  postgres-17-data: {}
  alerts: {}
  notices: {}
  scratch: {}
  damaged: {}
  prometheus-data: {}
  last-start: {}
  # This stays empty. It stands in for a commit point that is no folder.
  no-commit-point: {}
  # These stay empty, unless a THIDUA_STORE_ setting names them, as it does after an upgrade from a release before 0.14.0.
  redis-data: {}
  archive: {}
  evidence: {}
  notifications: {}
  vault: {}

# Only the containers that are run manually mount single files, which exist by then.
configs:
  store_authorities: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/store_authorities.pem"}

secrets:
  origin: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/origin"}
  redis_url_operator: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/redis_url_operator"}
  redis_url_vault: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/redis_url_vault"}
  backup_bucket_url: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/backup_bucket_url"}
  database_url: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/database_url"}
  commit_point_url: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/commit_point_url"}
  evidence_access_key: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/evidence_access_key"}
  evidence_secret_key: {file: "${THIDUA_SECRETS:-${THIDUA_DATA_FOLDER:-/var/lib/thidua/${COMPOSE_PROJECT_NAME}}/secrets}/evidence_secret_key"}
