# shellcheck shell=bash
# images.sh: makes the multi-architecture image of a release, and an SBOM for each architecture. Sourced by release.sh.

image_archive() { echo "quorate-$VERSION.oci.tar"; }
sbom_file() { echo "quorate-$VERSION-$1.spdx.json"; }

# scan SOURCE NAME: prints an SPDX document.
scan() {
  SYFT_CHECK_FOR_APP_UPDATE=false SYFT_FILE_METADATA_SELECTION=none SYFT_RELATIONSHIPS_PACKAGE_FILE_OWNERSHIP=false \
    "$PARTS/syft" scan --quiet "$1" --source-name "$2" --source-version "$VERSION" --output spdx-json
}

# The packages in status.d are those that are linked into the programs.
write_sbom() {
  scan "docker-archive:$WORK/image-$1.tar" "$IMAGE" |
    jq '[.packages[] | select(.sourceInfo // "" | contains("/status.d/quorate-linked"))] as $linked
      | if $linked == [] then error("the image does not list its static libraries") else . end
      | (.relationships[] | select(.relationshipType == "DESCRIBES") | .relatedSpdxElement) as $image
      | .relationships += [$linked[] | {spdxElementId: $image, relationshipType: "STATIC_LINK", relatedSpdxElement: .SPDXID}]' \
      >"$OUT/$(sbom_file "$1")"
}

package_images() {
  local arch manifests=(env STORAGE_DRIVER=vfs buildah --root "$WORK/store" --runroot "$WORK/run" manifest)
  quietly "creating the image index" "${manifests[@]}" create release
  for arch in "${ARCHITECTURES[@]}"; do
    "$ROOT/deploy/image.sh" --arch "$arch" --bin "$(build_directory "$arch")/bin" --output "$WORK/image-$arch.tar" --no-load \
      ${REFRESH:+--fresh}
    quietly "converting the image" skopeo copy --format oci "docker-archive:$WORK/image-$arch.tar" "oci:$WORK/oci-$arch:$VERSION"
    quietly "adding the image" "${manifests[@]}" add release "oci:$WORK/oci-$arch:$VERSION"
    say "SBOM for $arch"
    write_sbom "$arch"
  done
  quietly "writing the image archive" "${manifests[@]}" push --all --format oci release "oci-archive:$OUT/$(image_archive):$VERSION"
}
