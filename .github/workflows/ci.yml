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

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs Debian's packages as root. The container has no Docker client and cannot create network namespaces,
    # so the script skips the deployment and failover suites.
    container:
      image: node:20-bookworm
      # The crash tests leave orphaned processes for init to collect.
      options: --init --shm-size 1g
    env:
      LANG: C.UTF-8
      THIDUA_TEST_SERVERS: local
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Trust the checkout, which another user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
