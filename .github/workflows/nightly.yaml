# Runs the nightly tier with new seeds, and CI too on a schedule. A release calls it once.
name: nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        shard: [1/4, 2/4, 3/4, 4/4]
    uses: ./.github/workflows/test.yaml
    with: {suite: nightly, shard: "${{ matrix.shard }}"}

  ci:
    if: github.event_name == 'schedule'
    uses: ./.github/workflows/test.yaml
