# Runs the default tier for a pull request, and before a release. The container is privileged, because the tests build an
# image and run a Kubernetes.
name: test

on:
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: golang:1.26-trixie
      options: --privileged --volume /var/lib/quorate-local
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with: {fetch-depth: 0, persist-credentials: false}  # the linter compares with an earlier commit
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444  # v5.0.0
        with: {node-version: 24, package-manager-cache: false}
      - name: Run the tests
        run: |
          git config --global --add safe.directory "$PWD"
          tests/run.sh
