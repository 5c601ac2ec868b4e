# A StatefulSet of real etcd is migrated into an EtcdCluster while a client writes. Then the old members are removed.
# shellcheck source=../old_etcd.sh
. "$HERE/old_etcd.sh"
start_old_etcd
for i in $(seq 1 20); do old put "kept/$i" "$i" >/dev/null; done
id=$(old member list -w json --hex | jq -r .header.cluster_id)

tell "--- the new members join"
apply_cluster c 3 "{\"tls\": {\"mode\": \"None\"}, \"bootstrap\": {\"migrateFrom\": {\"endpoints\": [
  \"http://old-0.old.$NS.svc:2379\", \"http://old-1.old.$NS.svc:2379\", \"http://old-2.old.$NS.svc:2379\"]}}}"
wait_for "the new members serve alongside the old ones" 180 says c '3 of 3 members are serving alongside 3'
tell "status: $(status_of c .status.message)"
expect_equal "members" 6 "$(old member list | wc -l)"

tell "--- the old members are removed while a client writes"
start_writer c
kn patch etcdcluster c --type merge -p '{"spec":{"repair":{"foreignMembers":"Remove"}}}' >/dev/null
alone() { [ "$(live_members c | wc -l)" = 3 ]; }
wait_for "only the new members are left" 120 alone
wait_ready c 3 120
stop_writer
expect_equal "cluster id" "$id" "$(cluster_id c)"
expect_equal "keys" 20 "$(ectl c get kept/ --prefix --keys-only | grep -c kept/)"
wait_for "all members hold the same data" 20 members_agree c
