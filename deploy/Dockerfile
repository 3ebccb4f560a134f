# One image for every process, and one for the TLS proxy. No other registry image is named but the base, so that both
# build wherever that one is.
ARG BASE=python:3.13-slim
# What both say of themselves; the version is that of pyproject.toml.
ARG VERSION=0.3.0 SOURCE="" LICENCE=NOASSERTION

# The proxy, of Debian's packages; its configuration is mounted. Built for the profile `tls` alone.
FROM ${BASE} AS proxy
RUN apt-get -qq update \
 && DEBIAN_FRONTEND=noninteractive apt-get -qq install --yes --no-install-recommends nginx openssl >/dev/null \
 && rm -rf /var/lib/apt/lists/* /etc/nginx/sites-enabled \
 && useradd --uid 10002 --user-group --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin proxy-thidua
ARG VERSION SOURCE LICENCE
LABEL org.opencontainers.image.title="thidua-proxy" org.opencontainers.image.version="$VERSION" \
  org.opencontainers.image.source="$SOURCE" org.opencontainers.image.licenses="$LICENCE"
USER 10002:10002
EXPOSE 8443 8444
ENTRYPOINT ["/etc/thidua-proxy/start"]

FROM ${BASE} AS build
RUN python -m venv /opt/thidua
ENV PATH=/opt/thidua/bin:$PATH PIP_DISABLE_PIP_VERSION_CHECK=1
COPY requirements/run.lock /src/requirements/run.lock
# Wheels alone: neither this stage nor the next one has a compiler.
RUN --mount=type=cache,target=/var/cache/pip \
    PIP_CACHE_DIR=/var/cache/pip pip install --quiet --require-hashes --only-binary=:all: -r /src/requirements/run.lock
COPY shared /src/shared
COPY pyproject.toml /src/pyproject.toml
COPY services /src/services
# The root is read-only when it runs: pip compiles bytecode now.
RUN pip install --quiet --no-deps --no-build-isolation /src/shared /src \
 && pip uninstall --quiet --yes pip

FROM ${BASE} AS thidua
RUN useradd --uid 10001 --user-group --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin thidua \
 && install --directory --owner 10001 --group 10001 --mode 0700 /archive /evidence /vault
COPY --from=build /opt/thidua /opt/thidua
ENV PATH=/opt/thidua/bin:$PATH PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1
ARG VERSION SOURCE LICENCE
LABEL org.opencontainers.image.title="thidua" org.opencontainers.image.version="$VERSION" \
  org.opencontainers.image.source="$SOURCE" org.opencontainers.image.licenses="$LICENCE"
USER 10001:10001
WORKDIR /opt/thidua
EXPOSE 8000
ENTRYPOINT ["python", "-m", "services"]
CMD ["--help"]
