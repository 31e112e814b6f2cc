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
      - run: run/setup.sh lint
      - run: run/test.sh
      - run: run/check.sh
