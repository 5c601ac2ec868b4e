# (no stage) deploy/release.sh pushes a release to a local registry. A user without the checkout verifies it, installs it, and runs
# the main job. Then everything but the bucket is lost, and the cluster is recovered as docs/troubleshoot/new-kubernetes.md says.
# shellcheck shell=bash source=../disasters.sh
. "$HERE/disasters.sh"
GOMAXPROCS=$(nproc) "$ROOT/deploy/local/parts.sh" registry release krew minio >/dev/null
"$ROOT/deploy/packages.sh" release >&2
# shellcheck source=../../../deploy/lib/debian.sh
. "$ROOT/deploy/lib/debian.sh"
QEMU=/proc/sys/fs/binfmt_misc/qemu-aarch64
HAD_QEMU=$(cat "$QEMU" 2>/dev/null || true)
enable_arm64_emulation  # that of release.sh ends with its mount namespace
own_cluster release --nodes 2
state=${KUBECONFIG%/*} subnet=$(cat "${KUBECONFIG%/*}/subnet")
REGISTRY=10.$subnet.0.1:5000 USER_DIR=$(mktemp -d) DIST=$USER_DIR/dist
tidy_up() {
  [ -n "$HAD_QEMU" ] || echo -1 >"$QEMU"
  [ -z "${REGISTRY_PID:-}" ] || kill "$REGISTRY_PID"
  cd "$ROOT" && rm -rf "$USER_DIR"
}
cd "$USER_DIR" || exit

printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: "%s"}\n' "$USER_DIR/registry" "$REGISTRY" >registry.yaml
nsenter --net="/run/netns/quorate-$subnet" "$PARTS/docker-registry" serve registry.yaml >"$LOGS/registry.log" 2>&1 &
REGISTRY_PID=$!
mkdir -p "$state/registries/$REGISTRY"
printf 'server = "http://%s"\n[host."http://%s"]\n' "$REGISTRY" "$REGISTRY" >"$state/registries/$REGISTRY/hosts.toml"
export COSIGN_PASSWORD=test
"$PARTS/cosign" generate-key-pair 2>/dev/null
"$PARTS/cosign" generate-key-pair --output-key-prefix other 2>/dev/null
GOMAXPROCS=$(nproc) "$ROOT/deploy/release.sh" --registry "$REGISTRY/etcd" --output "$DIST" \
  --project-url https://example.com/quorate --no-refresh  # other tests use this machine's libraries and build directory
push() { "$ROOT/deploy/release.sh" --push "$1" --no-build --plain-http --key cosign.key --output "$DIST"; }
refuses "a push to another registry" 'was not built for' push "$REGISTRY/other"
push "$REGISTRY/etcd"

tell "--- signatures, checksums and SBOM"
IMAGE=$REGISTRY/etcd/quorate:$VERSION
verify() { "$PARTS/cosign" "$1" --key "${KEY:-cosign.pub}" --insecure-ignore-tlog "${@:2}"; }
for reference in "$IMAGE" "$REGISTRY/etcd/charts/quorate-"{operator,cluster}":$VERSION"; do
  verify verify --allow-http-registry "$reference" >/dev/null || fail "$reference is not signed"
done
KEY=other.pub refuses "another key" 'signature|verif' verify verify --allow-http-registry "$IMAGE"
verify verify-blob --bundle "$DIST/SHA256SUMS.sigstore.json" "$DIST/SHA256SUMS" || fail "the checksums are not signed"
(cd "$DIST" && sha256sum --check --quiet SHA256SUMS) || fail "the checksums are wrong"
for arch in amd64 arm64; do
  digest=$(skopeo inspect --tls-verify=false --raw "docker://$IMAGE" | jq -r ".manifests[] | select(.platform.architecture == \"$arch\").digest")
  verify verify-attestation --allow-http-registry --type spdxjson "${IMAGE%:*}@$digest" >/dev/null || fail "no SBOM is attested for $arch"
  for package in libssl3t64 librocksdb-dev libgrpc++-dev; do
    expect_match "the SBOM" "^pkg:deb/debian/${package//+/(%2B|[+])}@.*arch=$arch" \
      "$(jq -r '.packages[].externalRefs[]?.referenceLocator' "$DIST/quorate-$VERSION-$arch.spdx.json")"
  done

  # The programs of the image run. The Debian packages install beside them, so their dependencies are right.
  buildah=(env STORAGE_DRIVER=vfs BUILDAH_ISOLATION=chroot buildah --root "$USER_DIR/store" --runroot "$USER_DIR/run")
  container=$("${buildah[@]}" from --quiet --tls-verify=false --arch $arch "${IMAGE%:*}@$digest")
  expect_match "the programs for $arch" "^$arch .*Quorate version: $VERSION" "$("${buildah[@]}" run --user 0 -v "$DIST:/dist" "$container" sh -ec \
    "dpkg -i /dist/*_$arch.deb >&2; dpkg --print-architecture; etcd --version; /usr/bin/quorate-operator --version; /usr/bin/quoratectl version" | paste -sd' ')"
done

tell "--- krew installs the plugin"
export KREW_ROOT=$USER_DIR/krew KREW_NO_UPGRADE_CHECK=1 PATH=$USER_DIR/krew/bin:$PATH
"$PARTS/krew" install --manifest "$DIST/quorate.krew.yaml" --archive "$DIST/kubectl-quorate_${VERSION}_linux_amd64.tar.gz"
expect_match "the plugin" "version $VERSION" "$("$PARTS/kubectl" quorate --version)"

tell "--- the operator is installed from install.yaml, and the nodes pull its image"
K apply --server-side -f "$DIST/install.yaml" >/dev/null
wait_for "the operator runs" 120 operator_ready
load_program minio
# shellcheck source=mission.sh
. "$HERE/cases/mission.sh"
expect_equal "the members' image" "$IMAGE" "$(look "pods/$(leader_pod c)" '.spec.containers[0].image')"
kn delete etcdclusters --all >/dev/null

tell "--- the chart of a cluster, from the registry"
NS=db
make_namespace
apply_credentials
"$PARTS/helm" install orders --plain-http "oci://$REGISTRY/etcd/charts/quorate-cluster" --version "$VERSION" -n db --wait --timeout 10m \
  --set storage.size=1Gi --set-json "backup.store={\"s3\": {\"bucket\": \"$BUCKET\", \"prefix\": \"production\",
    \"endpoint\": \"http://$S3_HOST:9000\", \"credentialsSecretRef\": {\"name\": \"s3-credentials\"}}}" >/dev/null
"$PARTS/helm" test orders -n db >/dev/null
ectl orders put order 42 >/dev/null
"$PARTS/kubectl" quorate backup orders -n db

tell "--- everything but the bucket is lost"
K delete namespace db >/dev/null
K delete crd etcdbackups.quorate.dev --timeout=2m >/dev/null  # while the operator can remove their finalizers
K delete -f "$DIST/install.yaml" --ignore-not-found --timeout=5m >/dev/null
sed -n '/^```yaml/,/^```$/{/^```/d; p}' "$ROOT/docs/troubleshoot/new-kubernetes.md" | sed -e "s/etcd-backups/$BUCKET/" \
  -e "s/ACCESS_KEY_ID: .*/ACCESS_KEY_ID: $S3_USER/; s/SECRET_ACCESS_KEY: .*/SECRET_ACCESS_KEY: $S3_PASSWORD/" \
  -e "s|region: .*|endpoint: http://$S3_HOST:9000|" >store.yaml
QUORATE_BIN=$KREW_ROOT/bin follow troubleshoot/new-kubernetes -e "s|oci://quorate.invalid/|--plain-http oci://$REGISTRY/etcd/|; s|store.yaml|$USER_DIR/store.yaml|"
expect_equal "the recovered value" 42 "$(ectl orders get order --print-value-only)"
