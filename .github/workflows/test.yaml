# Runs CI, or the release gate. The container is privileged, because the tests build an image and run a Kubernetes.
name: test

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 3 * * 1,4"
  workflow_call:
    inputs:
      gate:
        description: Run the release gate instead of CI
        type: boolean
        default: false

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    concurrency:
      group: ${{ inputs.gate && 'gate' || 'ci' }}-${{ github.event_name }}-${{ github.ref }}
      cancel-in-progress: true
    container:
      # The gate builds the previous release, which compiles only on Debian 12.
      image: golang:1.26-${{ inputs.gate && 'bookworm' || 'trixie' }}
      options: --privileged --init --volume /var/lib/quorate-local
    env:
      SUITE: ${{ inputs.gate && 'gate' || 'ci' }}
      CCACHE_MAXSIZE: 2G
      CACHED: |
        ~/.cache/ccache
        ~/.cache/go-build
        ~/.cache/quorate/parts
        /go/pkg/mod
        build/release/slow/passed
        build/release/slow/failed
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with: {fetch-depth: 0, persist-credentials: false}  # the linter and the upgrade tests need earlier commits
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444  # v5.0.0
        with: {node-version: 24, package-manager-cache: false}
      # The tests install zstd, and a cache that was saved with it is found only with it.
      - name: Prepare the container
        run: |
          git config --global --add safe.directory "$PWD"
          deploy/packages.sh download
      - uses: actions/cache/restore@0057852bfaa89a56745cba8c7296529d2fc39830  # v4.3.0
        id: cache
        with:
          path: ${{ env.CACHED }}
          key: ${{ env.SUITE }}-${{ hashFiles('deploy/local/parts.sh') }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ${{ env.SUITE }}-${{ hashFiles('deploy/local/parts.sh') }}-
      - name: Choose new seeds for a scheduled run
        if: github.event_name == 'schedule'
        run: echo "QUORATE_SEED_BASE=$((GITHUB_RUN_ID % 1000000000 + 1))" >>"$GITHUB_ENV"
      - name: Run CI
        if: ${{ !inputs.gate }}
        timeout-minutes: 120
        run: .ci/run --pods containers
      - name: Run the release gate
        if: inputs.gate
        timeout-minutes: 335  # leaves time to save the passes, so that a rerun of the job resumes
        run: tests/run.sh --slow release --pods containers
      - uses: actions/cache/save@0057852bfaa89a56745cba8c7296529d2fc39830  # v4.3.0
        if: ${{ !cancelled() && github.event_name != 'pull_request' }}
        with:
          path: ${{ env.CACHED }}
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02  # v4.6.2
        if: always()
        with:
          name: ${{ env.SUITE }}-logs-${{ github.run_attempt }}
          retention-days: 14
          path: |
            build/release/*.log
            build/release/slow
            build/release/e2e*/**/*.log
            build/release/e2e*/**/*.txt
            build/*/findings
