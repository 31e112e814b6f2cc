# Run the test command of the README on Ubuntu, as an ordinary user with sudo.
# It installs what is missing. Tests that need a user namespace are skipped,
# because Ubuntu restricts those.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ubuntu:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # Ubuntu's own GCC and CMake are too old.
      - run: |
          sudo add-apt-repository --yes ppa:ubuntu-toolchain-r/test
          sudo apt-get install --yes gcc-16
          pipx install --force 'cmake==4.4.*'
          echo CC=gcc-16 >>"$GITHUB_ENV"
      - run: run/setup.sh lint
      - run: run/test.sh
      - run: run/check.sh
