# shellcheck shell=bash
# recipes.sh: runs the pages of docs/applications, and reads the application's settings from them. Sourced by the cases.
# shellcheck source=disasters.sh
. "$HERE/disasters.sh"

# recipe PAGE [SED_OPTION...]: creates the page's cluster. From then on, `setting FILTER` queries the page's YAML block.
recipe() {
  local page=$1
  shift
  tell "--- $page"
  follow "applications/$page" -e 's/8Gi/1Gi/' "$@"
  sed -n '/^```yaml/,/^```$/{/^```/d; p}' "$ROOT/docs/applications/$page.md" | sed -E "s/\.db\.svc/.$NS.svc/" >"$LOGS/settings.yaml"
}
setting() { jq --yaml-input -r "$1" "$LOGS/settings.yaml"; }

# mount_secret NAME DIRECTORY: writes its keys as files below $LOGS, where a pod would have them below /.
mount_secret() {
  local key
  mkdir -p "$LOGS$2"
  for key in $(look "secrets/$1" '.data | keys[]'); do secret_value "$1" "$key" >"$LOGS$2/$key"; done
}

# reachable ENDPOINT: the same endpoint with the Service's address, because this machine does not use the cluster's DNS.
reachable() {
  [[ $1 =~ ^(https://)?([a-z-]+)\.$NS\.svc:2379$ ]] || fail "$1 is not the endpoint of a Service in this namespace"
  echo "${BASH_REMATCH[1]}$(look "services/${BASH_REMATCH[2]}" .spec.clusterIP):2379"
}
