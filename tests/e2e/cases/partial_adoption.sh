# A deleted cluster is created again with a minority of its PVCs. Its members never open their client ports, and yet the
# operator offers choices, each of which brings the data back.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
[ -s "$PARTS/etcd.tar" ] || "$ROOT/deploy/local/pack-image.sh" quorate.dev/test-etcd:1 "$PARTS/etcd.tar" "$PARTS/etcd"
"$CLUSTER" load-image "$PARTS/etcd.tar" --name "$STAGE" >/dev/null
etcd=$(sed -n 's/^ETCD_VERSION=//p' "$ROOT/deploy/local/parts.sh")

CLUSTERS=(archived five upstream)
declare -A SIZE=([archived]=3 [five]=5 [upstream]=3)
declare -A ACTION=([archived]=Restore [five]=Recover [upstream]=Recover)
declare -A SPEC=(
  [archived]='{"auth": {"enabled": true}, "archive": {"storeRef": {"name": "offsite"}, "interval": "1s"}}'
  [five]='{}'
  [upstream]="{\"server\": \"Etcd\", \"version\": \"$etcd\", \"image\": {\"repository\": \"quorate.dev/test-etcd\", \"tag\": \"1\"}}"
)
as_admin() {  # as_admin CLUSTER ARGUMENT...
  [ "$1" != archived ] || set -- "$@" --user="root:$(look secrets/archived-root '.data.password | @base64d')"
  ectl "$@"
}
has_backup() { object etcdbackups | jq -e 'any(.items[]; .status.phase == "Completed")'; }
is_archived() { curl -sS --max-time 3 "http://$(look pods/archived-archive .status.podIP):2381/status" | jq -e '.revision >= 2'; }

start_minio
apply_store offsite
for name in "${CLUSTERS[@]}"; do apply_cluster "$name" "${SIZE[$name]}" "${SPEC[$name]}"; done
for name in "${CLUSTERS[@]}"; do
  wait_ready "$name" "${SIZE[$name]}" 300
  as_admin "$name" put /kept "$name" >/dev/null
done
wait_for "the base backup is complete" 180 has_backup
wait_for "the archive has the write" 180 is_archived

tell "--- the clusters and a majority of their PVCs are deleted"
lost=()
for name in "${CLUSTERS[@]}"; do
  mapfile -t members < <(member_pods "$name")
  lost+=("${members[@]:${SIZE[$name]}/2}")
done
kn delete etcdclusters --all --timeout=180s >/dev/null
kn delete pvc "${lost[@]/%/-data}" --timeout=120s >/dev/null
for name in "${CLUSTERS[@]}"; do
  apply_cluster "$name" "${SIZE[$name]}" "$(jq '.bootstrap.adopt = true' <<<"${SPEC[$name]}")"
done

for name in "${CLUSTERS[@]}"; do
  wait_for "$name offers a recovery with the write" 180 offers "$name" '.[0] | .action == "Recover" and .revision == 2'
  expect_equal "QuorumLost of $name" True "$(condition "$name" QuorumLost)"
  expect_match "the message of $name" "$((${SIZE[$name]} / 2)) of ${SIZE[$name]} voters" "$(status_of "$name" .status.message)"
  choice=$(offered "map(select(.action == \"${ACTION[$name]}\"))[0].id")
  kn annotate etcdcluster "$name" "quorate.dev/approve=$choice" >/dev/null
done

tell "--- the approved choices bring the data back"
for name in "${CLUSTERS[@]}"; do
  wait_ready "$name" "${SIZE[$name]}" 400
  wait_for "the certificate of $name has the Service's new address" 120 as_admin "$name" get /kept
  expect_equal "the data of $name" "$name" "$(as_admin "$name" get /kept --print-value-only)"
done
