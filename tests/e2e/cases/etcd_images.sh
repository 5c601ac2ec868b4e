# A cluster runs etcd's image, switches to Quorate's server while a client writes, and switches back.
[ -s "$PARTS/etcd.tar" ] || "$ROOT/deploy/local/pack-image.sh" quorate.dev/test-etcd:1 "$PARTS/etcd.tar" "$PARTS/etcd"
"$CLUSTER" load-image "$PARTS/etcd.tar" --name "$STAGE" >/dev/null
etcd=$(sed -n 's/^ETCD_VERSION=//p' "$ROOT/deploy/local/parts.sh")
runs() {  # runs PROGRAM: every member pod runs this program
  kn get pods -l quorate.dev/cluster=c,app.kubernetes.io/component=member -o json |
    jq -e --arg program "$1" '.items | length == 3 and all(.[]; .spec.containers[0].command[0] | endswith($program))'
}

tell "--- three members of etcd"
apply_cluster c 3 "{\"server\": \"Etcd\", \"version\": \"$etcd\", \"image\": {\"repository\": \"quorate.dev/test-etcd\", \"tag\": \"1\"}}"
wait_ready c 3 180
expect_equal "version" "$etcd" "$(status_of c .status.currentVersion)"
id=$(cluster_id c)
for i in $(seq 1 20); do ectl c put "kept/$i" "$i" >/dev/null; done

tell "--- a killed member passes the start-up guard and restarts"
victim=$(member_pods c | head -1)
kill_container "$victim"
runs_again() { look "pods/$victim" '.status.containerStatuses[0] | select(.restartCount > 0 and .ready).name' | grep . >/dev/null; }
wait_for "the member runs again" 60 runs_again
wait_ready c 3 60

tell "--- compaction and defragmentation free disk space"
used() { ectl_all c endpoint status -w json | jq '[.[].Status.dbSize] | max'; }
for i in $(seq 1 12); do head -c 1000000 /dev/zero | ectl c put big >/dev/null; done
ectl c compaction --physical "$(ectl c get big -w json | jq .header.revision)" >/dev/null
before=$(used)
kn apply -f - >/dev/null <<YAML
apiVersion: quorate.dev/v1alpha1
kind: EtcdTask
metadata: {name: tidy}
spec: {clusterRef: {name: c}, defragment: {}}
YAML
kn wait etcdtask/tidy --for=condition=Complete --timeout=60s >/dev/null || fail "the task: $(kn get etcdtask tidy -o jsonpath='{.status}')"
[ "$(used)" -lt $((before / 2)) ] || fail "a database of $before bytes still has $(used)"

tell "--- the members switch to Quorate, one at a time"
start_writer c
kn patch etcdcluster c --type merge -p "{\"spec\":{\"server\":\"Quorate\",\"version\":\"$VERSION\",\"image\":null}}" >/dev/null
wait_for "all members run Quorate's server" 300 runs quorate-server
wait_ready c 3 60
expect_equal "cluster id" "$id" "$(cluster_id c)"

tell "--- the members switch back to etcd"
kn patch etcdcluster c --type merge \
  -p "{\"spec\":{\"server\":\"Etcd\",\"version\":\"$etcd\",\"image\":{\"repository\":\"quorate.dev/test-etcd\",\"tag\":\"1\"}}}" >/dev/null
wait_for "all members run etcd" 300 runs etcd
wait_ready c 3 60
stop_writer
expect_equal "keys" 20 "$(ectl c get kept/ --prefix --keys-only | grep -c kept/)"
wait_for "all members hold the same data" 20 members_agree c

tell "--- an unsupported version is rejected"
refused=$(kn patch etcdcluster c --type merge -p '{"spec":{"version":"3.4.0"}}' 2>&1) && fail "etcd 3.4 was accepted"
expect_match "the refusal" "must be an etcd 3.5, 3.6 or 3.7 release" "$refused"
