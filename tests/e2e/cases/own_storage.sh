# The stage keeps its own state in Quorate's server. It works, and survives a crash of that server.
expect_equal "the stage's storage" quorate "$(cat "${KUBECONFIG%/*}/storage-kind")"
load_program pause
K label namespace "$NS" pod-security.kubernetes.io/enforce- >/dev/null

kn create deployment sleeper --image=quorate.dev/test-pause:1 --replicas=2 >/dev/null
available() { [ "$(look deployments/sleeper .status.availableReplicas)" = "$1" ]; }
wait_for "two pods run" 60 available 2
"$PARTS/kubectl" -n "$NS" get pods --watch -o name >"$LOGS/watch.txt" 2>/dev/null &
watcher=$!
tidy_up() { kill $watcher 2>/dev/null || true; }
wait_for "the watch has started" 20 test -s "$LOGS/watch.txt"
kn scale deployment sleeper --replicas=4 >/dev/null
wait_for "four pods run" 60 available 4
saw_pods() { [ "$(sort -u "$LOGS/watch.txt" | wc -l)" -ge 4 ]; }
wait_for "a watch sees them" 20 saw_pods
K create namespace "$NS-empty" >/dev/null
K delete namespace "$NS-empty" --timeout=60s >/dev/null

tell "our server is killed and started again"
server=$(cut -d' ' -f1 "${KUBECONFIG%/*}/run/storage.pid")
kill -9 "$server"
wait_for "the server has exited" 20 test ! -e "/proc/$server/exe"
"$CLUSTER" up --name "$STAGE" 2>>"$LOGS/up.txt" || { tail -20 "$LOGS/up.txt" >&2; fail "Kubernetes does not return after our server's restart"; }
kn scale deployment sleeper --replicas=1 >/dev/null
wait_for "one pod runs" 60 available 1
wait_for "the operator is ready" 60 operator_ready
