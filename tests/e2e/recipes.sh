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
  local address
  [[ $1 =~ ^(https://)?([a-z-]+)\.$NS\.svc:2379$ ]] || fail "$1 is not the endpoint of a Service in this namespace"
  address=$(look "services/${BASH_REMATCH[2]}" .spec.clusterIP) || fail "the Service of $1 was not found"
  echo "${BASH_REMATCH[1]}$address:2379"
}

# start_apiserver ENDPOINT CA CERT KEY PREFIX [FLAG...]: runs a kube-apiserver in the background, with these files below
# $LOGS. Sets API_PORT, which `api PATH [CURL_OPTION...]` uses.
start_apiserver() {
  local state=${KUBECONFIG%/*} endpoint
  endpoint=$(reachable "$1") API_PORT=$((20000 + RANDOM % 10000))
  API_NETWORK=--net=/run/netns/quorate-$(cat "$state/subnet")
  echo 'token,admin,admin,system:masters' >"$LOGS/tokens-$API_PORT.csv"
  nsenter "$API_NETWORK" "$PARTS/kube-apiserver" --etcd-servers="https://${endpoint#https://}" --etcd-cafile="$LOGS$2" \
    --etcd-certfile="$LOGS$3" --etcd-keyfile="$LOGS$4" --etcd-prefix="$5" "${@:6}" --bind-address=127.0.0.1 --secure-port="$API_PORT" \
    --advertise-address=192.0.2.1 --endpoint-reconciler-type=none --cert-dir="$LOGS/apiserver" --token-auth-file="$LOGS/tokens-$API_PORT.csv" \
    --service-account-issuer=test --service-account-key-file="$state/pki/sa.pub" \
    --service-account-signing-key-file="$state/pki/sa.key" 2>"$LOGS/apiserver-$API_PORT.log" &
}
api() {
  nsenter "$API_NETWORK" curl -sS --fail-with-body --insecure --max-time 20 -H 'Authorization: Bearer token' "${@:2}" \
    "https://127.0.0.1:$API_PORT$1"
}
