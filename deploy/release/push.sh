# shellcheck shell=bash
# push.sh: pushes the image and the charts of a release to a registry, and signs them by digest. Sourced by release.sh.

# sign COMMAND ARGUMENT...: with a key, nothing is sent to Sigstore's public services, because the registry may be private.
sign() {
  local command=$1 options=(--yes)
  shift
  [ -z "$KEY" ] || options+=(--key "$KEY" --use-signing-config=false --tlog-upload=false)
  [[ -z $PLAIN_HTTP || $command == sign-blob ]] || options+=(--allow-http-registry)
  "$PARTS/cosign" "$command" "${options[@]}" "$@" >"$WORK/last.log" || die "cosign $command failed; see above"
}

# A wrong password should not leave an unsigned image in the registry.
check_signing_key() {
  [ -z "$KEY" ] || "$PARTS/cosign" public-key --key "$KEY" >/dev/null || die "cannot use the key $KEY; is COSIGN_PASSWORD set?"
}

push_image() {
  local archive image
  archive=oci-archive:$DIST/$(image_archive)
  quietly "pushing $IMAGE" skopeo copy --all --preserve-digests --digestfile "$WORK/digest" \
    ${PLAIN_HTTP:+--dest-tls-verify=false} "$archive" "docker://$IMAGE:$VERSION"
  sign sign --recursive "$IMAGE@$(cat "$WORK/digest")"
  for image in $(skopeo inspect --raw "$archive" | jq -r '.manifests[] | "\(.platform.architecture)=\(.digest)"'); do
    sign attest --type spdxjson --predicate "$DIST/$(sbom_file "${image%=*}")" "$IMAGE@${image#*=}"
  done
  say "pushed and signed $IMAGE:$VERSION ($(cat "$WORK/digest"))"
}

push_chart() {
  local digest
  quietly "pushing $1" "$PARTS/helm" push ${PLAIN_HTTP:+--plain-http} "$DIST/$1-$VERSION.tgz" "oci://$REGISTRY/charts"
  digest=$(sed -n 's/^Digest: //p' "$WORK/last.log")
  sign sign "$REGISTRY/charts/$1@$digest"
  say "pushed and signed oci://$REGISTRY/charts/$1:$VERSION ($digest)"
}

push_release() {
  local chart
  push_image
  for chart in "${CHARTS[@]}"; do push_chart "$chart"; done
  sign sign-blob --bundle "$DIST/SHA256SUMS.sigstore.json" "$DIST/SHA256SUMS"
}
