# (no stage) The quickstart, the commands that it suggests, Getting started and the mission work without privileges, with
# pods as processes. They run in a copy of the sources without .git, and in a home directory with a space in its name. If
# this test runs as root, they run as nobody.
# shellcheck source=../s3.sh
. "$HERE/s3.sh"
SCRATCH=$(mktemp -d '/tmp/quorate e2e.XXXXXX')
COPY=$SCRATCH/src
NAME=$(stage_of "$COPY")
STATE=$SCRATCH/.local/state/quorate-local/$NAME
drop_root=()
user() {
  "${drop_root[@]}" env -i -C "$COPY" HOME="$SCRATCH" PATH="$SCRATCH/.cache/quorate/parts:$PATH" \
    QUORATE_E2E_MISSION_ONLY=1 GOGC="$GOGC" GOMAXPROCS="$GOMAXPROCS" "$@"
}
tidy_up() {
  cp -r "$STATE/logs" "$COPY/build/release/e2e" "$LOGS/" 2>/dev/null || true
  [ "$KUBECONFIG" = /nowhere ] || collect_logs || true
  KUBECONFIG=/nowhere
  user deploy/local/cluster.sh down --all && rm -rf "$SCRATCH"
}

"$ROOT/deploy/local/parts.sh" tools gojq etcd control_plane minio >/dev/null
mkdir -p "$COPY"/{tests,build/release/bin} "$SCRATCH/.cache/quorate"
cp -r "$ROOT"/{deploy,docs,foundation,helm,CMakeLists.txt} "$COPY/"
cp -r "$HERE" "$ROOT/tests/docs" "$COPY/tests/"
cp "$QUORATE_BIN"/quorate{-server,-operator,-checker,-ask,ctl} "$QUORATE_BIN/kubectl-quorate" "$COPY/build/release/bin/"
cp -al "$PARTS" "$SCRATCH/.cache/quorate/" 2>/dev/null || cp -a --remove-destination "$PARTS" "$SCRATCH/.cache/quorate/"
if ((EUID == 0)); then
  drop_root=(setpriv --reuid=65534 --regid=65534 --clear-groups --no-new-privs)
  chown -R 65534 "$COPY"
  find "$SCRATCH" -type d -exec chown 65534 {} +  # the files of the parts are hard links
fi

tell "--- the choice of the mode"
# shellcheck disable=SC2016  # the inner shell expands it
choose=(env -u QUORATE_PODS -C "$COPY/deploy/lib" bash -euc '. ./output.sh; . ./system.sh; choose_pods "$1" 2>&1' choose)
printf 'PRETTY_NAME="Ubuntu 24.04"\nID=ubuntu\n' >"$SCRATCH/ubuntu"
expect_match "Ubuntu" 'warning: .*untested.*Ubuntu.*pods run as processes' "$("${choose[@]}" "$SCRATCH/ubuntu" | paste -s)"
if ((EUID == 0)); then
  for capability in sys_admin net_admin; do  # Docker grants neither by default
    expect_match "root without $capability" 'pods run as processes: root' \
      "$(setpriv --bounding-set=-$capability --inh-caps=-all "${choose[@]}" /etc/os-release)"
  done
fi

tell "--- the quickstart"
refuses "containers" 'you are not root; use --pods processes' user deploy/quickstart.sh --pods containers
user deploy/quickstart.sh --name "$NAME" --skip-build 2>&1 | tee "$LOGS/quickstart.txt"
for text in 'pods run as processes: you are not root' 'not cover' 'get quickstart/hello: written' \
  'storage .MinIO' 'writes lost +0$'; do
  expect_match "the output" "$text" "$(cat "$LOGS/quickstart.txt")"
done
KUBECONFIG=$STATE/kubeconfig NS=default
K() { user kubectl --kubeconfig "$KUBECONFIG" "$@"; }
open_proxy
expect_equal "permissions of the state" 700 "$(stat -c %a "$STATE")"
expect_match "the plugin's logs" 'ready to serve client requests' \
  "$(user env KUBECONFIG="$KUBECONFIG" build/release/bin/kubectl-quorate logs demo --tail=-1 --since=1h)"

tell "--- the suggested commands, in their order"
suggested() {  # suggested START [PREFIX]: runs the line of the quickstart's output that starts so
  local line
  line=$(grep "^  $1" "$LOGS/quickstart.txt") || fail "the quickstart does not suggest $1"
  user bash -c "$(grep '^  export ' "$LOGS/quickstart.txt"); ${2:-} $line"
}
run_again() { user deploy/quickstart.sh --name "$NAME" --skip-build --no-tour >"$LOGS/again.txt" 2>&1 || fail "$(cat "$LOGS/again.txt")"; }
expect_equal "suggestions" 6 "$(grep -c '^  kubectl ' "$LOGS/quickstart.txt")"
pod=$(sed -n 's/^  kubectl delete pod //p' "$LOGS/quickstart.txt")
uid=$(look "pods/$pod" .metadata.uid)
member=$(member_id demo "$pod")
pod_ready() { object "pods/$1" | jq -e '.status.containerStatuses[0].ready'; }
expect_match "exec" quickstart/hello "$(suggested 'kubectl exec')"
suggested 'kubectl delete pod'
run_again
wait_for "$pod has a new pod" 60 differs "$uid" look "pods/$pod" .metadata.uid
wait_for "$pod is ready" 60 pod_ready "$pod"
expect_equal "the member after a restart" "$member" "$(member_id demo "$pod")"
suggested 'kubectl delete pvc'
run_again
wait_for "$pod is replaced" 120 member_removed demo "$member"
suggested 'kubectl scale'
run_again
wait_ready demo 5
watch_shows() { [[ $(suggested 'kubectl get' 'timeout 3') == *5/5* ]]; }
wait_for "the watch shows five members" 30 watch_shows
expect_match "explain" replicas "$(suggested 'kubectl explain')"

tell "--- the quickstart after a deletion of demo"
ectl demo put mine kept >/dev/null
kn delete etcdcluster demo --wait=false >/dev/null
run_again
expect_equal "a key of the deleted cluster" kept "$(ectl demo get mine --print-value-only)"

tell "--- a backup to a PVC stays in the state directory"
kn create -f - >/dev/null <<YAML
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata: {name: disk}
spec: {pvc: {claimName: backups, subPath: production}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackup
metadata: {name: first}
spec: {clusterRef: {name: demo}, storeRef: {name: disk}}
YAML
kn wait etcdbackup/first --for=jsonpath='{.status.phase}'=Completed --timeout=3m
volume=$(K get pv "$(look persistentvolumeclaims/backups .spec.volumeName)" -o jsonpath='{.spec.local.path}')
expect_match "the backup" "^$STATE/.*/production/default/demo/" "$(user find "$volume" -name manifest.json)"

tell "--- every listener is on loopback, and the control plane requires credentials"
user deploy/local/cluster.sh load-program test-minio "$SCRATCH/.cache/quorate/parts/minio" --name "$NAME"
start_minio
groups=$(cut -d' ' -f1 "$STATE"/run/*.pid | paste -sd,)
# shellcheck disable=SC2046  # directories; short-lived processes may have gone
inodes=$(user find $(pgrep -g "$groups" | sed 's|.*|/proc/&/fd|') -lname 'socket:*' -printf '%l' 2>/dev/null || true)
listeners=$(cat /proc/net/tcp* | awk -v ours="$inodes" '$4 == "0A" && index(ours, "[" $10 "]") {print $2}')
(($(wc -l <<<"$listeners") >= 3 * 3)) || fail "the members' listeners were not found: $listeners"
expect_nothing "listeners outside 127.0.0.0/8 and ::1" sed -E '/^(0{16}FFFF0000)?.{6}7F:/d; /^0{24}01000000:/d' <<<"$listeners"
expect_nothing "listeners on the ports 8080 and 8081" sed -n '/:1F9[01]$/p' <<<"$listeners"
control=https://$(cat "$STATE/subnet").1
expect_equal "the API server's response" 401 "$(curl -sk "$control:26443/version" | jq .code)"
for port in 26479 26480 "$(ask api/v1/nodes/node1 | jq .status.daemonEndpoints.kubeletEndpoint.Port)"; do
  drops_request "$control:$port/version" || fail "port $port serves a client without a certificate"
done
kn delete etcdcluster/demo deployment/minio >/dev/null

tell "--- the stand-in kubelet"
# run_pod NAME SCRIPT [CONTAINER_FIELDS]
run_pod() {
  kn create -f - >/dev/null <<YAML
{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "$1"}, "spec": {
  "terminationGracePeriodSeconds": 1, "volumes": [{"name": "v", "secret": {"secretName": "word"}}],
  "containers": [{${3:-} "name": "c", "image": "quorate", "command": ["sh", "-c", "$2"],
                  "volumeMounts": [{"name": "v", "mountPath": "/etc/v"}]}]}}
YAML
}
container_has() { object "pods/$1" | jq -e ".status.containerStatuses[0] | $2"; }
run_pod app "trap '' TERM; echo started; exec sleep infinity"
run_pod crashing "echo why >/dev/termination-log; exit 3"
run_pod hanging "exec sleep infinity" '"livenessProbe": {"httpGet": {"port": 26481}, "periodSeconds": 1},'
kn run foreign --image=nginx >/dev/null
wait_for "a pod waits for its Secret" 30 container_has app '.state.waiting.message | test("word.*not found")'
wait_for "an unknown image is reported" 30 container_has foreign '.state.waiting.message | test("--pods containers")'
kn create secret generic word --from-literal=word=old >/dev/null
wait_for "the pod starts" 30 pod_ready app
expect_equal "the Secret" old "$(kn exec app -- cat /etc/v/word)"
kn patch secret word -p '{"stringData": {"word": "new"}}' >/dev/null
wait_for "the pod sees the new Secret" 30 differs old kn exec app -- cat /etc/v/word
expect_equal "the log" started "$(kn logs app)"
expect_equal "exec with input" "$(seq 50000 | cksum)" "$(seq 50000 | kn exec -i app -- cat | cksum)"
refuses "a failing command" 'exit code 7' kn exec app -- sh -c 'exit 7'
wait_for "a crashed container restarts" 30 container_has crashing \
  '.restartCount > 0 and (.lastState.terminated | .exitCode == 3 and .message == "why\n")'
wait_for "a failed liveness probe restarts a container" 30 container_has hanging '.restartCount > 0'
kn delete pod app crashing hanging foreign --timeout=2m >/dev/null  # app ignores SIGTERM

tell "--- the mission"
user tests/e2e/run.sh setup
for file in cases/mission.sh cases/getting_started.sh; do  # with their paths, they are inputs of this test in the gate
  user tests/e2e/run.sh "$(basename "$file" .sh)"
done
refuses "a test that needs containers" '^skipped: ' user tests/e2e/run.sh image

tell "--- up and down after the stand-in was killed"
kubelet_pid() { cut -d' ' -f1 "$STATE/run/kubelet.pid"; }
running_in() { ps -eo pgid=,stat=,args= | awk -v groups=",$1," 'index(groups, "," $1 ",") && $2 !~ /^Z/'; }
old=$(kubelet_pid)
leader=$(lease_holder)
kill -9 "$old"
exit_is_reported() { [[ $(user deploy/local/cluster.sh status --name "$NAME") == *kubelet*EXITED* ]]; }
wait_for "the status reports the exit" 30 exit_is_reported
user deploy/local/cluster.sh up --name "$NAME"
expect_nothing "pods of the killed stand-in" running_in "$old"
wait_for "the operator runs again" 60 operator_leads "$leader"
groups+=,$(kubelet_pid)
kill -9 "$(kubelet_pid)" "$PROXY_PID"
expect_match "orphans" quorate-operator "$(running_in "$groups")"
KUBECONFIG=/nowhere PROXY_PID=""
suggested 'deploy/quickstart.sh down'
expect_nothing "processes after down" running_in "$groups"
[ ! -e "$STATE" ] || fail "down has left $STATE"
user tests/e2e/run.sh cleanup
user mkdir -p "$SCRATCH/shared/photos"
user env QUORATE_STATE="$SCRATCH/shared" deploy/local/cluster.sh down --all
[ -d "$SCRATCH/shared/photos" ] || fail "down has deleted a directory that is no cluster"
