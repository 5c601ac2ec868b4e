# shellcheck shell=bash
# charts.sh: packages the charts, and renders the install manifest and the OLM bundle. Sourced by release.sh.

CHARTS=(quorate-operator quorate-cluster)

package_charts() {
  local chart
  say "charts, install manifest and OLM bundle"
  for chart in "${CHARTS[@]}"; do
    grep -qx "version: $VERSION" "$ROOT/helm/$chart/Chart.yaml" || die "helm/$chart/Chart.yaml does not have version $VERSION"
    cp -r "$ROOT/helm/$chart" "$WORK/"
    sed -i "s|repository: quorate.invalid/quorate$|repository: $IMAGE|" "$WORK/$chart/values.yaml"
    sed -i "s|}}quorate.invalid/quorate{{|}}$IMAGE{{|" "$WORK/$chart/templates/_helpers.tpl"
    [ -z "$PROJECT_URL" ] || sed -i "s|docsURL: docs$|docsURL: $PROJECT_URL/blob/v$VERSION/docs|" "$WORK/$chart/values.yaml"
    quietly "packaging $chart" "$PARTS/helm" package "$WORK/$chart" --destination "$OUT"
  done
  "$ROOT/deploy/sync.sh" --check >&2
  {
    printf '# Quorate %s: kubectl apply --server-side -f install.yaml\n' "$VERSION"
    "$PARTS/kubectl" kustomize "$ROOT/deploy/manifests" | sed "s|quorate.invalid/quorate\b|$IMAGE|"
  } >"$OUT/install.yaml"
  "$ROOT/deploy/olm.sh" "$WORK/olm" "$IMAGE"
  tar -C "$WORK/olm" --owner=0 --group=0 -czf "$OUT/quorate-olm-bundle-$VERSION.tar.gz" .
}
