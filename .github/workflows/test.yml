# Runs the tests that a change must pass, for each push and pull request.
name: test

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # The tests need Debian 12's packages.
      image: swift:6.3-bookworm
      # They mount disks, and make network namespaces. The init process reaps the brokers that they kill.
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
          scripts/install-dependencies make
          .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: output-of-the-parts
          path: compat-tests/out/parts
