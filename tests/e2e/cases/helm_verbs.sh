# Random installs, upgrades, rollbacks and uninstalls with Helm 3 and 4, while a client writes with the password and the
# certificates that it has read once. QUORATE_SEED_BASE replays a run, and QUORATE_STEPS sets its length.
# shellcheck shell=bash source=../s3.sh
. "$HERE/s3.sh"
"$ROOT/deploy/local/parts.sh" helm3 >/dev/null
SEED=${QUORATE_SEED_BASE:-1} STEPS=${QUORATE_STEPS:-6}
set_replay "QUORATE_SEED_BASE=$SEED QUORATE_STEPS=$STEPS tests/e2e/run.sh helm_verbs"
RANDOM=$SEED
CHART=$ROOT/helm/quorate-cluster HELM=helm3
declare -A VALUES=([size]=1 [guest]=1 [protected]=0 [team]=0 [txn]=0)
REVISIONS=() LARGEST=1 GUEST_PASSWORD="" UNINSTALLS=0

helm() { "$PARTS/$HELM" --namespace "$NS" "$@" 2>&1; }
must() { tell "$HELM $1: ${VALUES[*]@K}"; helm "$@" >"$LOGS/helm.txt" || fail "$HELM $*: $(cat "$LOGS/helm.txt")"; }
as() {  # as USER:PASSWORD ARGUMENT...
  "$PARTS/etcdctl" --endpoints="$(service_url c)" --cacert="$LOGS/client/ca.crt" --cert="$LOGS/client/tls.crt" \
    --key="$LOGS/client/tls.key" --dial-timeout=20s --command-timeout=20s --user="$1" "${@:2}"
}
write_forever() {
  local key
  for ((key = 0; ; ++key)); do
    ! as "app:$PASSWORD" put "/app/$key" "value" >/dev/null 2>>"$LOGS/writer.err" || echo "/app/$key" >>"$LOGS/acknowledged"
    sleep 1
  done
}
tidy_up() { kn patch etcdcluster c --type=merge -p '{"spec": {"deletionProtection": false, "deletion": null}}' &>/dev/null || true; }

deploy() {
  local truth=(false true) guest=(null '{readOnly: [/app/]}')
  cat >"$LOGS/values.yaml" <<YAML
replicas: 1
storage: {size: ${VALUES[size]}Gi}
auth: {enabled: true}
users: {app: {readWrite: [/app/]}, guest: ${guest[${VALUES[guest]}]}}
backup: {store: {s3: {bucket: $BUCKET, endpoint: "http://$S3_HOST:9000", credentialsSecretRef: s3-credentials}}, schedule: ""}
commonLabels: {team: ${VALUES[team]}}
spec:
  deletionProtection: ${truth[${VALUES[protected]}]}
  deletion: {backupStoreRef: c}
  config: {maxTxnOps: 20${VALUES[txn]}}
YAML
  must upgrade --install c "$CHART" -f "$LOGS/values.yaml" --history-max 0 "$@"
  REVISIONS+=("${VALUES[*]@K}")
}
flip() { local name; for name in "$@"; do VALUES[$name]=$((1 - VALUES[$name])); done; }
roll_back() {
  eval "VALUES=(${REVISIONS[$1 - 1]})"
  must rollback c "$1" --history-max 0
  REVISIONS+=("${VALUES[*]@K}")
}
release_objects() {
  kn get etcdclusters,etcdusers,etcdroles,etcdbackupstores -o json | jq -c '.items[].metadata | [.uid, .deletionTimestamp]'
}
reinstall() {
  local before
  if ((VALUES[protected])); then
    before=$(release_objects)
    refuses "$HELM uninstall" 'is protected, so nothing was deleted' helm uninstall c
    expect_equal "the objects after a refused uninstall" "$before" "$(release_objects)"
    return
  fi
  must uninstall c --wait --timeout 10m
  ((++UNINSTALLS))
  expect_equal "final backups" "$UNINSTALLS" "$(backups_stored)"
  REVISIONS=()
  flip guest
  deploy
}

has_written() { (($(wc -l <"$LOGS/acknowledged") > $1)); }
guest_reads() { GUEST_PASSWORD=$(secret_value c-guest-connection password) && as "guest:$GUEST_PASSWORD" get /app/0; }
guest_is_revoked() {
  not_found object etcdusers/c-guest && not_found object etcdroles/c-guest &&
    [[ $(as "guest:$GUEST_PASSWORD" get /app/0 2>&1) == *"authentication failed"* ]]
}
is_settled() {
  is_ready c 1 && [ "$(condition c Progressing)" != True ] &&
    [ "$(look "persistentvolumeclaims/$(member_pods c)-data" '"\(.status.capacity.storage) \(.metadata.labels.team)"')" = "${LARGEST}Gi ${VALUES[team]}" ]
}
check() {
  ((VALUES[size] <= LARGEST)) || LARGEST=${VALUES[size]}
  wait_for "the cluster has these values" 120 is_settled
  expect_equal "the release" deployed "$(helm status c -o json | jq -r .info.status)"
  expect_equal "the report of a kept size" "$( ((VALUES[size] < LARGEST)) && echo True || echo absent)" "$(condition c SpecPartlyIgnored)"
  wait_for "the client writes" 30 has_written "$(wc -l <"$LOGS/acknowledged")"
  if ((VALUES[guest])); then wait_for "the guest reads" 30 guest_reads; else wait_for "the guest is revoked" 30 guest_is_revoked; fi
}

start_minio
deploy
wait_ready c 1
kn wait --for=condition=Ready etcduser/c-app --timeout=3m >/dev/null
cp -r "$(certificates c-app)" "$LOGS/client"
PASSWORD=$(secret_value c-app-connection password)
touch "$LOGS/acknowledged"
write_forever &
WRITER_PID=$!
check

tell "--- one step of each kind"
VALUES[size]=2; flip protected; deploy; check
for HELM in helm3 helm; do reinstall; done
roll_back 1; check
HELM=helm3 deploy --force; check  # removes the finalizers that the next step needs
reinstall; check

tell "--- random steps"
helms=(helm3 helm) switches=(guest protected team txn)
for ((step = 0; step < STEPS; ++step)); do
  HELM=${helms[RANDOM % 2]}
  case $((RANDOM % 8)) in
    0 | 1) roll_back $((RANDOM % ${#REVISIONS[@]} + 1)) ;;
    2 | 3) reinstall ;;
    4) VALUES[size]=$((RANDOM % 3 + 1)); deploy ;;
    5) HELM=helm3; flip team; deploy --force ;;
    *) flip "${switches[RANDOM % 4]}" "${switches[RANDOM % 4]}"; deploy ;;
  esac
  check
done

kill "$WRITER_PID"
as "app:$PASSWORD" get /app/ --prefix --keys-only | sort >"$LOGS/stored"
expect_nothing "acknowledged writes that are lost" comm -23 <(sort "$LOGS/acknowledged") "$LOGS/stored"
if grep -E 'authentication failed|permission denied' "$LOGS/writer.err"; then fail "the client was locked out"; fi
tell "$(wc -l <"$LOGS/acknowledged") acknowledged writes are there"
