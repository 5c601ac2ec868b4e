# A cluster with a large database loses all members and volumes while clients write, and is restored by the runbook.
# The test measures the downtime and the lost writes. QUORATE_E2E_MIB is the size of the database (default 1024).
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
MIB=${QUORATE_E2E_MIB:-1024}
LOAD=""
tidy_up() { stop_clock; [ -z "$LOAD" ] || kill "$LOAD" 2>/dev/null || true; }
start_minio
apply_store offsite
apply_cluster orders 3 '{"storage": {"size": "8Gi"}, "archive": {"storeRef": {"name": "offsite"}, "interval": "1s"}, "repair": {"gracePeriod": "10s"}}'
wait_ready orders 3

URL=$(service_url orders) FOLDER=$(certificates orders)
put() { "$PARTS/etcdctl" --endpoints="$URL" --cacert="$FOLDER/ca.crt" --cert="$FOLDER/tls.crt" --key="$FOLDER/tls.key" \
  --command-timeout=60s put "$1" >/dev/null; }
# Four clients write random bytes, which do not compress.
fill() { local n; for ((n = $1; n < MIB; n += 4)); do head -c 1048576 /dev/urandom | put "big/$n" || return 1; done; }
begin=$SECONDS
fillers=()
for first in 0 1 2 3; do fill $first & fillers+=($!); done
for filler in "${fillers[@]}"; do wait "$filler" || fail "could not fill the database"; done
tell "$MIB MiB were written in $((SECONDS - begin)) s"
begin=$SECONDS
apply_backup full orders offsite 30m
wait_for "there is a backup" 600 backup_is full Completed
tell "the backup took $((SECONDS - begin)) s: $(kn get etcdbackup full -o jsonpath='{.status.sizeBytes}') bytes"
while :; do head -c 65536 /dev/urandom | put "load/$RANDOM" 2>/dev/null || sleep 0.2; done &
LOAD=$!
start_clock orders
archive_reaches() { [[ $(curl -sS --max-time 3 "http://$(kn get pod orders-archive -o jsonpath='{.status.podIP}'):2381/status" | jq -r '.completeUntil // empty') > $1 ]]; }
wait_for "the archive continues from the backup" 300 archive_reaches "$(date -u +%FT%TZ)"
keys=$(ectl orders get "" --from-key --count-only -w fields | sed -n 's/^"Count" : //p')
# shellcheck disable=SC2046  # one word for each pod
destroy $(member_pods orders)
kill $LOAD
LOAD=""
wait_for "the status offers a restore" 180 offers orders '.[0].action == "Restore"'
follow troubleshoot/total-data-loss
report_loss orders
((LOST_MS <= 15000)) || fail "writes of $LOST_MS ms are lost; 15000 are allowed with an archive"
(($(ectl orders get "" --from-key --count-only -w fields | sed -n 's/^"Count" : //p') >= keys)) || fail "some of the $keys keys are missing"
wait_for "all members hold the same data" 60 members_agree orders
