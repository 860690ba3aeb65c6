# All steps are in .ci/run, so that they also run locally and on other CI services.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: [node, tools, apps, web, sanitizers]
    container:
      # Debian 13 with GCC 16 and git, without which the checkout has no history.
      image: gcc:16-trixie
      # The fault tests mount file systems and create network namespaces.
      options: --privileged --init --volume /dev:/dev
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build earlier releases
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      # The checkout belongs to the runner's user, and the tests run as root.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      # Compiled objects, and the build of the previous release.
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/concordat
          key: ${{ matrix.part }}-${{ github.sha }}
          restore-keys: ${{ matrix.part }}-
      - run: .ci/run ${{ matrix.part }}
