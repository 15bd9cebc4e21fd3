# Runs the tests that a change must pass, for each push and pull request, and before a release.
name: test

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # The tests from outside need Debian's packages, so Ubuntu 24.04 builds the program and runs the unit tests.
        include:
          - {name: quick, system: bookworm, command: .ci/run}
          - {name: release, system: bookworm, command: make test-release}
          - {name: ubuntu, system: noble, command: make unit}
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      WARNINGS: error
    container:
      image: swift:6.3-${{ matrix.system }}
      # The tests mount disks, and make network namespaces. The init process reaps the brokers that they kill.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Test
        shell: bash
        run: |
          git config --global --add safe.directory '*'
          scripts/install-dependencies make python3-venv
          ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: output-of-the-parts-${{ matrix.name }}
          path: compat-tests/out/parts
