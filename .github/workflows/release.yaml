# For a tag vX.Y.Z: checks the tag, runs CI and the release gate, pushes the signed image and charts to this repository's
# owner on ghcr.io, and drafts a GitHub release with the files. The last job is privileged, because it builds images.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with: {persist-credentials: false}
      - name: Check that the tag is the version
        run: grep -F "project(quorate VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt

  ci:
    needs: tag
    uses: ./.github/workflows/test.yaml

  gate:
    needs: tag
    uses: ./.github/workflows/test.yaml
    with: {gate: true}

  release:
    needs: [ci, gate]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    permissions:
      contents: write
      packages: write
      id-token: write  # for keyless signing
    container:
      image: golang:1.26-trixie
      options: --privileged
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
      - name: Log in to the registry
        run: |
          deploy/packages.sh release
          apt-get install -y --no-install-recommends gh
          skopeo login --authfile ~/.docker/config.json --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$GH_TOKEN"
      - name: Test the arm64 programs
        run: tests/release/arm64.sh
      - name: Build, push and sign
        run: deploy/release.sh --push "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" --project-url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Draft the release
        run: gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --draft --notes-file docs/operate/upgrading.md
