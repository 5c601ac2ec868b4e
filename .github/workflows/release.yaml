# For a tag vX.Y.Z: runs CI, the nightly tier and the release gate. The gate's job packages the programs that it has tested.
# The later jobs compile nothing of Quorate: they attest those files, push them to ghcr.io, and draft a GitHub release.
# GitHub grants permissions to whole jobs, so each job that may write does one thing, and only one step gets its token.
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

  nightly:
    needs: tag
    uses: ./.github/workflows/nightly.yaml

  gate:
    needs: tag
    uses: ./.github/workflows/test.yaml
    with: {suite: gate}

  attest:
    needs: [ci, nightly, gate]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      attestations: write
      id-token: write
    steps:
      - uses: actions/download-artifact@634f93cb2916e3fdff6788551b99b062d0335ce0  # v5.0.0
        with: {name: dist, path: dist}
      - name: Check the files, and read the image's digest
        id: image
        working-directory: dist
        run: |
          sha256sum --check --quiet SHA256SUMS
          echo "name=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/quorate" >>"$GITHUB_OUTPUT"
          echo "digest=$(tar -xOf quorate-*.oci.tar index.json | jq -r '.manifests[0].digest')" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a  # v3.0.0
        with: {subject-checksums: dist/SHA256SUMS}
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a  # v3.0.0
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}

  push:
    needs: attest
    runs-on: ubuntu-24.04  # has skopeo and jq
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
      id-token: write  # for keyless signing
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with: {persist-credentials: false}
      - uses: actions/download-artifact@634f93cb2916e3fdff6788551b99b062d0335ce0  # v5.0.0
        with: {name: dist, path: dist}
      - name: Install cosign and Helm
        run: deploy/local/parts.sh tools release
      - name: Push and sign
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          skopeo login --authfile ~/.docker/config.json --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$GH_TOKEN"
          trap 'skopeo logout --authfile ~/.docker/config.json ghcr.io' EXIT
          deploy/release.sh --push "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" --no-build
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02  # v4.6.2
        with: {name: signature, path: dist/SHA256SUMS.sigstore.json, if-no-files-found: error, overwrite: true}

  draft:
    needs: push
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8  # v5.0.0
        with: {persist-credentials: false}
      - uses: actions/download-artifact@634f93cb2916e3fdff6788551b99b062d0335ce0  # v5.0.0
        with: {name: dist, path: dist}
      - uses: actions/download-artifact@634f93cb2916e3fdff6788551b99b062d0335ce0  # v5.0.0
        with: {name: signature, path: dist}
      - name: Write the notes
        run: deploy/release/notes.sh "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" >notes.md
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --draft --verify-tag --notes-file notes.md
