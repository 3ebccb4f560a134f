# One image for all services, and one for the TLS proxy. The base is the only image pulled from a registry, so both
# can be built wherever it is available.
ARG BASE=python:3.15-slim
# Values for the images' labels; the version matches pyproject.toml.
ARG VERSION=0.15.0.dev0 SOURCE="" LICENCE=NOASSERTION

# The proxy, built from Debian's packages; its configuration is mounted at run time.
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
# Install only wheels: neither this stage nor the next has a compiler.
RUN --mount=type=cache,target=/var/cache/pip \
    PIP_CACHE_DIR=/var/cache/pip pip install --quiet --require-hashes --only-binary=:all: -r /src/requirements/run.lock
COPY shared /src/shared
COPY pyproject.toml /src/pyproject.toml
COPY services /src/services
# The root filesystem is read-only at run time, so pip compiles the bytecode now.
RUN pip install --quiet --no-deps --no-build-isolation /src/shared /src \
 && pip uninstall --quiet --yes pip

FROM ${BASE} AS thidua
# The official image deletes the standard library's bytecode, which every process would then compile at each start.
RUN python -m compileall -q -x '/(site-packages|tests?)/' "$(python -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')"
RUN useradd --uid 10001 --user-group --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin thidua \
 && install --directory --owner 10001 --group 10001 --mode 0700 /archive /evidence /notifications /alerts /notices /vault \
 && ln --symbolic /run/secrets/store_authorities.pem /store_authorities.pem
COPY --from=build /opt/thidua /opt/thidua
# A start compares these with the checkout's, to refuse an outdated image.
COPY deploy/compose.yaml deploy/Dockerfile /built-from/
ENV PATH=/opt/thidua/bin:$PATH PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1
# By default, glibc keeps the freed buffers of a large page in each thread's arena, and the web process outgrows its limit.
ENV MALLOC_MMAP_THRESHOLD_=1048576 MALLOC_TRIM_THRESHOLD_=4194304 MALLOC_ARENA_MAX=2
ARG VERSION SOURCE LICENCE
LABEL org.opencontainers.image.title="thidua" org.opencontainers.image.version="$VERSION" \
  org.opencontainers.image.source="$SOURCE" org.opencontainers.image.licenses="$LICENCE"
USER 10001:10001
WORKDIR /opt/thidua
EXPOSE 8000
ENTRYPOINT ["python", "-m", "services"]
CMD ["--help"]
