name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

env:
  LANG: C.UTF-8

jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: make check check-scripts

  # No package is installed first, because the README promises that these need only Python.
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    env:
      THIDUA_TEST_SERVERS: local
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - run: make test
      - run: .ci/demo

  suite:
    name: ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - target: test-all
          - target: test-system
            # The test of a full disk mounts a small file system in its own namespace.
            options: --privileged
          - target: test-browser
          - target: test-failover
            arguments: --short
            # It creates network namespaces.
            options: --privileged
    # These suites need Debian's packages, among them its Chromium.
    container:
      image: node:26-trixie
      # The crash tests leave orphaned processes for init to collect.
      options: --init --shm-size 1g ${{ matrix.options }}
    env:
      THIDUA_TEST_SERVERS: local
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      # This build looks for libpython at the host's path, and some tests start it without LD_LIBRARY_PATH.
      - name: Let the loader find Python's library
        run: |
          echo "$pythonLocation/lib" > /etc/ld.so.conf.d/python.conf
          ldconfig
          env -i "$pythonLocation/bin/python" --version
      - name: Trust the checkout, which another user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/install
      - run: make ${{ matrix.target }} ARGS=${{ matrix.arguments }}

  docker:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - run: make test-containers
      - run: make test-deploy ARGS=--short
