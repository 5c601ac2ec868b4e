# Runs CI. The other workflows call it for the release gate and for the shares of the nightly tier. The container is
# privileged, because the tests build an image and run a Kubernetes.
name: test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      suite:
        description: ci, gate or nightly
        type: string
        default: ci
      shard:
        description: The share of the nightly tier, such as 1/4
        type: string
        default: ""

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
      group: ${{ github.workflow }}-${{ inputs.suite }}-${{ inputs.shard }}-${{ github.ref }}
      cancel-in-progress: true
    container:
      # The slow tier builds earlier releases, which compile only on Debian 12.
      image: golang:1.27-${{ (inputs.suite || 'ci') == 'ci' && 'trixie' || 'bookworm' }}
      options: --privileged --init --volume /var/lib/quorate-local
    env:
      SUITE: ${{ inputs.suite || 'ci' }}
      SHARD: ${{ inputs.shard }}
      CCACHE_MAXSIZE: 2G
      # The gate's programs are published, so it takes only the cache of an earlier attempt of the same run.
      CACHE_KEY: ${{ inputs.suite || 'ci' }}-${{ inputs.shard }}-${{ inputs.suite == 'gate' && github.run_id || 'shared' }}
      CACHED: |
        ~/.cache/ccache
        ~/.cache/go-build
        ~/.cache/quorate/parts
        ~/.cache/quorate/images/quorate-????????.tar
        /go/pkg/mod
        ${{ inputs.suite == 'gate' && 'build/release/slow/passed' || '' }}
        ${{ inputs.suite == 'gate' && 'build/release/slow/failed' || '' }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with: {fetch-depth: 0, persist-credentials: false}  # the linter and the upgrade tests need earlier commits
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444  # v5.0.0
        with: {node-version: 26, package-manager-cache: false}
      # The tests install zstd, and a cache that was saved with it is found only with it.
      - name: Prepare the container
        run: |
          git config --global --add safe.directory "$PWD"
          deploy/packages.sh download
      - uses: actions/cache/restore@0057852bfaa89a56745cba8c7296529d2fc39830  # v4.3.0
        id: cache
        with:
          path: ${{ env.CACHED }}
          key: ${{ env.CACHE_KEY }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: ${{ env.CACHE_KEY }}-
      - name: Choose new seeds for a scheduled run
        if: github.event_name == 'schedule'
        run: echo "QUORATE_SEED_BASE=$((GITHUB_RUN_ID % 1000000000 + 1))" >>"$GITHUB_ENV"
      - name: Run CI
        if: env.SUITE == 'ci'
        timeout-minutes: 120
        run: .ci/run --pods containers
      - name: Run a share of the nightly tier
        if: env.SUITE == 'nightly'
        timeout-minutes: 330
        run: tests/run.sh --slow nightly --shard "$SHARD" --pods containers
      - name: Run the release gate
        if: env.SUITE == 'gate'
        timeout-minutes: 230
        run: tests/run.sh --slow release --pods containers
      - name: Package the programs that have passed, and test those for arm64 and the static ones
        if: env.SUITE == 'gate'
        timeout-minutes: 110
        run: |
          deploy/release.sh --tested --registry "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" \
            --project-url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          deploy/debian13.sh tests/release/arm64.sh
          deploy/debian13.sh tests/install/static.sh dist/quorate-*-linux-*.tar.gz
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02  # v4.6.2
        if: env.SUITE == 'gate'
        with: {name: dist, path: dist, if-no-files-found: error, overwrite: true}
      - uses: actions/cache/save@0057852bfaa89a56745cba8c7296529d2fc39830  # v4.3.0
        if: ${{ !cancelled() && github.event_name != 'pull_request' }}
        with:
          path: ${{ env.CACHED }}
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - name: Name the logs
        if: always()
        run: echo "LOGS=$SUITE${SHARD%/*}-logs-$GITHUB_RUN_ATTEMPT" >>"$GITHUB_ENV"
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02  # v4.6.2
        if: always()
        with:
          name: ${{ env.LOGS }}
          retention-days: 14
          path: |
            build/release/*.log
            build/release/slow
            build/release/e2e*/**/*.log
            build/release/e2e*/**/*.txt
            build/*/findings
