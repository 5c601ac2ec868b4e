# shellcheck shell=bash
# plugin.sh: packages the kubectl plugin for each platform, with its krew manifest and SBOM. Sourced by release.sh.

# krew_platform OS ARCH ARCHIVE PROGRAM
krew_platform() {
  cat <<YAML
    - selector:
        matchLabels: {os: $1, arch: $2}
      uri: ${PROJECT_URL:+$PROJECT_URL/releases/download/v$VERSION/}$3
      sha256: $(sha256sum "$OUT/$3" | cut -d' ' -f1)
      bin: $4
YAML
}

package_plugin() {
  local os arch folder archive program
  cat >"$OUT/quorate.krew.yaml" <<YAML
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: quorate
spec:
  version: v$VERSION
  homepage: ${PROJECT_URL:-https://quorate.dev}
  shortDescription: Operate Quorate's etcd clusters
  description: |
    Shows the status, load and logs of EtcdClusters. Takes, lists and restores
    backups, restarts members, and approves waiting plans.
  caveats: |
    For shell completion, add a link beside the plugin:
      ln -s kubectl-quorate "\${KREW_ROOT:-\$HOME/.krew}/bin/kubectl_complete-quorate"
  platforms:
YAML
  for os in linux darwin windows; do
    for arch in "${ARCHITECTURES[@]}"; do
      [ "$os/$arch" != windows/arm64 ] || continue
      say "kubectl plugin for $os/$arch"
      folder=$WORK/plugin-$os-$arch archive=kubectl-quorate_${VERSION}_${os}_$arch.tar.gz program=kubectl-quorate
      [ $os != windows ] || program+=.exe
      GOOS=$os GOARCH=$arch "$ROOT/deploy/plugin.sh" "$folder"
      cp "$ROOT/LICENSE" "$folder/"
      tar -C "$folder" --owner=0 --group=0 -czf "$OUT/$archive" "$program" LICENSE
      krew_platform "$os" "$arch" "$archive" "$program" >>"$OUT/quorate.krew.yaml"
    done
  done
  scan "file:$WORK/plugin-linux-${ARCHITECTURES[0]}/kubectl-quorate" kubectl-quorate >"$OUT/kubectl-quorate-$VERSION.spdx.json"
}
