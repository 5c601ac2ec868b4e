# lib.sh: functions for writing end-to-end tests. Sourced by run.sh, which sets the paths.
#
# A test runs in its own namespace ($NS). The expect_* functions fail it immediately and print the actual value;
# wait_for polls until a command succeeds. Nothing sleeps for a guess.
#
# A command that could not run proves nothing, so do not negate one: use lacks, differs, not_found or refuses.
# Every check that tests share has a control in controls.sh, in which it fails.

# kubectl caches discovery by address, and the local clusters reuse addresses.
K() { "$PARTS/kubectl" --kubeconfig "$KUBECONFIG" --cache-dir "${KUBECONFIG%/*}/kubectl-cache" "$@"; }
kn() { K -n "$NS" "$@"; }
jq() { "$PARTS/gojq" "$@"; }  # Debian's jq needs 40 ms to begin, and the tests call it thousands of times

# ask PATH: an object of this namespace as JSON. Polling with kubectl would cost a core, and a TLS handshake for each question a
# fifth of one; so the questions go through the test's `kubectl proxy`.
ask() { "$QUORATE_BIN/quorate-ask" "$PROXY_SOCKET" "/${1/NAMESPACE/namespaces\/$NS}"; }
# object KIND/NAME, KIND or KIND?labelSelector=KEY%3DVALUE; kinds as in URLs: persistentvolumeclaims
object() {
  case $1 in
    etcd*) ask "apis/quorate.dev/v1alpha1/NAMESPACE/$1" ;;
    deployments* | statefulsets*) ask "apis/apps/v1/NAMESPACE/$1" ;;
    *) ask "api/v1/NAMESPACE/$1" ;;
  esac
}
look() { object "$1" | jq -r "$2"; }  # look OBJECT FILTER
members_of() { printf 'quorate.dev%%2Fcluster%%3D%s,app.kubernetes.io%%2Fcomponent%%3Dmember' "$1"; }  # a label selector
# rolled_out deployments/NAME or statefulsets/NAME
rolled_out() {
  object "$1" | jq -e '.metadata.generation == .status.observedGeneration and .spec.replicas == (.status.updatedReplicas // 0)
    and .spec.replicas == (.status.readyReplicas // 0) and .spec.replicas == (.status.replicas // 0)'
}
tell() { printf '[%6ss] %s\n' "$(elapsed)" "$*"; }
fail() { printf '[%6ss] FAILED: %s\n' "$(elapsed)" "$*" >&2; exit 1; }

# wait_for WHAT SECONDS COMMAND... SECONDS is the limit for a machine that runs only this test; it is doubled because five
# run at a time. Each try costs CPU time that other tests need, so long waits ask less often. $LOGS/waits.txt records how
# much of each limit was used.
wait_for() {
  local what=$1 seconds=$(($2 * 2)) begin waited
  shift 2
  begin=$(now_ms)
  until "$@" >/dev/null 2>&1; do
    waited=$(($(now_ms) - begin))
    ((waited < seconds * 1000)) || fail "not within $seconds s: $what"
    if ((waited < 1000)); then sleep 0.2; elif ((waited < 5000)); then sleep 0.5; else sleep 1; fi
  done
  waited=$((($(now_ms) - begin) / 1000))
  [ ! -d "${LOGS:-}" ] || echo "$waited of $seconds s: $what" >>"$LOGS/waits.txt"
  tell "$what (waited $waited s)"
}

expect_equal() { [ "$2" = "$3" ] || fail "$1: expected '$2', got '$3'"; }
expect_match() { grep -qiE -- "$2" <<<"$3" || fail "$1: expected to match /$2/, got: $3"; }

# expect_nothing WHAT COMMAND...: the command succeeds, and prints nothing.
expect_nothing() {
  local output
  output=$("${@:2}") || fail "$1: ${*:2} failed"
  expect_equal "$1" "" "$output"
}

# refuses WHAT PATTERN COMMAND...: the command fails, and says this.
refuses() {
  local what=$1 pattern=$2 text
  shift 2
  if text=$("$@" 2>&1); then fail "$what was allowed"; fi
  expect_match "$what" "$pattern" "$text"
}

# lacks PATTERN COMMAND...: the command succeeds, and no whole line of its output matches.
lacks() {
  local output
  [ -n "$1" ] && output=$("${@:2}") && [ "$(grep -cxE -- "$1" <<<"$output")" = 0 ]
}

# differs OLD COMMAND...: the command succeeds, and prints another value. Neither value may be missing.
differs() {
  local output
  output=$("${@:2}") && [[ ${1:-null} != null && ${output:-null} != null && $output != "$1" ]]
}

# not_found object|ask ARGUMENT: the API server says that the object does not exist.
not_found() { [[ $("$@" 2>&1 >/dev/null) == *": HTTP/1.0 404 "* ]]; }

# drops_request URL: the server accepts the connection, and ends it without an HTTP response.
drops_request() {
  local status=0
  curl -s --insecure --max-time 60 "$1" || status=$?
  [[ $status =~ ^(1|16|35|52|55|56)$ ]]  # curl's errors of HTTP, TLS, sending and receiving
}

# load_program NAME: loads a program of parts.sh into the nodes, as the image quorate.dev/test-NAME:1.
load_program() {
  [ "$PARTS/$1.tar" -nt "$PARTS/$1" ] || "$ROOT/deploy/local/pack-image.sh" "quorate.dev/test-$1:1" "$PARTS/$1.tar" "$PARTS/$1"
  "$CLUSTER" load-image "$PARTS/$1.tar" --name "${OWN:-$STAGE}" >/dev/null
}

secret_value() { look "secrets/$1" ".data[\"$2\"] // \"\" | @base64d"; }  # secret_value NAME KEY

# On a busy machine, a login's bcrypt can exceed etcdctl's default timeouts.
ETCDCTL_TIMEOUTS=(--command-timeout=30s --dial-timeout=20s)
quorate() {  # the kubectl plugin
  [ "$1" != etcdctl ] || set -- "$@" "${ETCDCTL_TIMEOUTS[@]}"
  PATH=$QUORATE_BIN:$PATH "$PARTS/kubectl" quorate -n "$NS" "$@"
}

# --- clusters ---

# apply_cluster NAME REPLICAS [EXTRA_SPEC_JSON]
apply_cluster() {
  jq -n --arg name "$1" --argjson replicas "$2" --arg version "$VERSION" --argjson extra "${3:-{\}}" '
    {apiVersion: "quorate.dev/v1alpha1", kind: "EtcdCluster", metadata: {name: $name},
     spec: ({replicas: $replicas, version: $version, storage: {size: "1Gi"}} + $extra)}' |
    kn apply --server-side --field-manager=story -f - >/dev/null || fail "the cluster $1 was refused"
}
scale() { kn scale etcdcluster "$1" --replicas="$2" >/dev/null; tell "scale $1 to $2"; }
status_of() { object "etcdclusters/$1" | jq -r "$2"; }
says() { status_of "$1" '.status.message // empty' | grep -E -- "$2"; }  # says CLUSTER PATTERN
condition() { status_of "$1" "[.status.conditions[]? | select(.type == \"$2\") | .status][0] // \"absent\""; }

# Ready, as kubectl wait and kstatus see it, with exactly this many voters and no learner.
is_ready() {
  object "etcdclusters/$1" | jq -e --argjson size "$2" '
    .metadata.generation == .status.observedGeneration and .status.voters == $size and (.status.learners // 0) == 0
    and .status.readyReplicas == $size and any(.status.conditions[]?; .type == "Ready" and .status == "True")'
}
wait_ready() { wait_for "$1 is Ready with $2 members" "${3:-300}" is_ready "$1" "$2"; }

member_pods() { look "pods?labelSelector=$(members_of "$1")" '.items[].metadata.name' | sort; }
member_uids() { look "pods?labelSelector=$(members_of "$1")" '.items[].metadata.uid' | sort; }
member_status() { status_of "$1" ".status.members[] | select(.name == \"$2\") | $3"; }
leader_pod() { status_of "$1" .status.leader; }

# Endpoints as the host reaches them: the host has a route to pods and Services.
scheme() {  # it never changes, so it is asked for once
  [ -s "$LOGS/$1.scheme" ] || status_of "$1" 'if .spec.tls.mode == "None" then "http" else "https" end' >"$LOGS/$1.scheme"
  cat "$LOGS/$1.scheme"
}
service_url() { printf '%s://%s:2379' "$(scheme "$1")" "$(look "services/$1-client" .spec.clusterIP)"; }
pod_url() { printf '%s://%s:2379' "$(scheme "${1%-*}")" "$(look "pods/$1" .status.podIP)"; }
all_urls() { local pod urls=(); for pod in $(member_pods "$1"); do urls+=("$(pod_url "$pod")"); done; (IFS=,; printf '%s' "${urls[*]}"); }

# certificates CLUSTER: the folder of an application that has mounted the cluster's Secret; empty without TLS.
certificates() {
  local folder=$LOGS/$1-connection own=$BASHPID secret file content
  mkdir -p "$folder"
  if secret=$(object "secrets/$1-connection" 2>/dev/null); then
    while read -r file content; do
      base64 -d <<<"$content" >"$folder/$file.$own"
      mv "$folder/$file.$own" "$folder/$file"
    done < <(jq -r '.data | to_entries[] | select(.key | test("[.](crt|key)$")) | "\(.key) \(.value)"' <<<"$secret")
  fi
  printf '%s' "$folder"
}
# etcdctl as that application. The certificates do not name pods' addresses, so only the Service is verified.
ectl_at() {  # ectl_at CLUSTER URLS ARGUMENT...
  local folder program=$PARTS/etcdctl words=(--endpoints="$2" "${ETCDCTL_TIMEOUTS[@]}")
  folder=$(certificates "$1")
  [ ! -e "$folder/tls.key" ] || words+=(--cacert="$folder/ca.crt" --cert="$folder/tls.crt" --key="$folder/tls.key")
  shift 2
  [ -z "${QUORATE_E2E_MISSION_ONLY:-}" ] || program=$QUORATE_BIN/quoratectl
  "$program" "${words[@]}" "$@"
}
ectl() { local cluster=$1; shift; ectl_at "$cluster" "$(service_url "$cluster")" "$@"; }
ectl_all() { local cluster=$1; shift; ectl_at "$cluster" "$(all_urls "$cluster")" --insecure-skip-tls-verify "$@"; }

# The live member list, by real etcdctl: "NAME ID" lines, sorted.
live_members() { ectl "$1" member list -w json --hex | jq -r '.members[] | "\(.name) \(.ID)"' | sort; }
member_id() { live_members "$1" | awk -v name="$2" '$1 == name {print $2}'; }
cluster_id() { ectl "$1" member list -w json --hex | jq -r .header.cluster_id; }

# member_removed CLUSTER ID: the cluster returns its member list, and that member is not in it.
member_removed() { [ -n "$2" ] && lacks ".* $2" live_members "$1"; }

# members_agree CLUSTER: the pods are exactly the listed members, and each returns the same HashKV at the current revision.
members_agree() {
  local names pods pod urls=() revision
  names=$(live_members "$1" | cut -d' ' -f1 | sort) || return 1
  # etcdctl would wait its whole timeout for a pod that is terminating or has no address yet.
  pods=$(look "pods?labelSelector=$(members_of "$1")" \
    '.items[] | select(.status.podIP and .metadata.deletionTimestamp == null) | .metadata.name' | sort) || return 1
  [ "$pods" = "$names" ] || return 1
  for pod in $pods; do urls+=("$(pod_url "$pod")"); done
  revision=$(ectl "$1" get / -w json | jq -e .header.revision) || return 1
  ectl_at "$1" "$(IFS=,; printf '%s' "${urls[*]}")" --insecure-skip-tls-verify endpoint hashkv --rev "$revision" -w json |
    jq -e --argjson count ${#urls[@]} '[.[].HashKV.hash | numbers] | length == $count and (unique | length) == 1'
}

# --- the writer that checks ---

# start_writer CLUSTER [USER]: USER is an EtcdUser with a certificate, for a cluster with authentication.
start_writer() {
  WRITER_REPORT=$LOGS/writer-$1.json
  rm -f "$WRITER_REPORT" "$WRITER_REPORT.live"
  "$QUORATE_BIN/quorate-checker" --endpoint "$(service_url "$1")" --certificates "$(certificates "${2:-$1}")" --report "$WRITER_REPORT" --prefix "writer$RANDOM" \
    2>"$LOGS/writer-$1.err" &
  WRITER_PID=$!
  wait_for "the writer writes" 20 writer_has 1
}
writer_value() { jq ".$1" "$WRITER_REPORT.live"; }
writer_has() { [ "$(writer_value acknowledged)" -ge "$1" ]; }

# stop_writer: writes must still succeed. Then all that was acknowledged is read back; a loss or a failed read fails the test.
stop_writer() {
  local status=0
  rm -f "$WRITER_REPORT.live"  # its count is up to half a second old
  wait_for "the writer reports" 20 writer_has 1 >/dev/null
  wait_for "writes still succeed" 20 writer_has $(($(writer_value acknowledged) + 10))
  kill "$WRITER_PID"
  wait "$WRITER_PID" || status=$?
  WRITER_PID=""
  tell "writer: $(cat "$WRITER_REPORT")"
  [ "$status" = 0 ] || { head -5 "$LOGS"/writer-*.err >&2; fail "an acknowledged write was lost or a read failed (above)"; }
}

# expect_no_outage: the writer, running or stopped, has never waited longer than an election takes on a busy machine.
GAP_MS_MAX=3000
expect_no_outage() {
  local gap
  gap=$(jq -e .longest_gap_ms "$WRITER_REPORT${WRITER_PID:+.live}") || fail "the writer has no report"
  ((gap <= GAP_MS_MAX)) || fail "no write was acknowledged for $gap ms; $GAP_MS_MAX are allowed"
}

# kill_container POD [NAMESPACE]: SIGKILL to its program, with no word to Kubernetes.
kill_container() { signal_container SIGKILL "$@"; }

# signal_container SIGNAL POD [NAMESPACE]
signal_container() {
  local id socket signal=$1
  shift
  id=$(K -n "${2:-$NS}" get pod "$1" -o jsonpath='{.status.containerStatuses[0].containerID}')
  for socket in "${KUBECONFIG%/*}"/node*/containerd.sock; do
    ctr -a "$socket" -n k8s.io tasks kill -s "$signal" "${id#containerd://}" 2>/dev/null && return 0
  done
  fail "the program of pod $1 does not run"
}

# --- the operator ---

operator_pod() { NS=quorate-system look 'pods?labelSelector=app.kubernetes.io%2Fcomponent%3Doperator' '.items[0].metadata.name'; }
operator_leads() { local holder; holder=$(lease_holder) && [ -n "$holder" ] && [ "$holder" != "${1:-}" ]; }  # somebody else than $1
lease_holder() { ask apis/coordination.k8s.io/v1/namespaces/quorate-system/leases/quorate-operator | jq -r '.spec.holderIdentity // ""'; }
operator_ready() { NS=quorate-system rolled_out deployments/quorate-operator; }

# --- when it fails ---

# set_replay COMMAND: prints the command that repeats a seeded test, now and at the end of a failure's output.
set_replay() { REPLAY=$1; tell "replay: $REPLAY"; }

collect_logs() {
  local pod dir=$LOGS
  {
    kn get etcdclusters,etcdmembers,etcdusers,etcdroles,etcdbackups,etcdbackupschedules,etcdbackupstores,pods,pvc,services,pdb -o wide
    kn describe etcdclusters,etcdmembers,etcdbackups,etcdbackupschedules,etcdbackupstores
    kn get events --sort-by=.lastTimestamp
  } >"$dir/objects.txt" 2>&1
  kn get etcdclusters,etcdmembers,etcdbackups,pods,pvc -o yaml >"$dir/objects.yaml" 2>&1
  for pod in $(kn get pods -o name 2>/dev/null | sed 's#^pod/##'); do
    kn logs "$pod" --all-containers --tail=500 >"$dir/$pod.log" 2>&1
    kn logs "$pod" --all-containers --previous --tail=200 >"$dir/$pod.previous.log" 2>/dev/null || rm -f "$dir/$pod.previous.log"
  done
  K -n quorate-system logs deployment/quorate-operator --tail=2000 >"$dir/operator.log" 2>&1
  kn get etcdclusters,etcdmembers,pods >&2 2>/dev/null
  K -n quorate-system get pods >&2 2>/dev/null
  show_log "$dir/operator.log" 6
  printf 'everything that was collected: %s\n' "$dir" >&2
  [ -z "${REPLAY:-}" ] || printf 'replay: %s\n' "$REPLAY" >&2
}

# issue SECRET COMMON_NAME SUBJECT_ALTERNATIVE_NAMES: a Secret and $LOGS/SECRET.{crt,key}, from the CA $LOGS/ca.crt.
issue() {
  local ca=$LOGS/ca file=$LOGS/$1
  [ -e "$ca.crt" ] || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /CN=company \
    -keyout "$ca.key" -out "$ca.crt" 2>/dev/null
  openssl req -x509 -CA "$ca.crt" -CAkey "$ca.key" -extensions usr_cert -newkey ec -pkeyopt ec_paramgen_curve:P-256 \
    -nodes -days 9 -subj "/CN=$2" -addext "subjectAltName=$3" -keyout "$file.key" -out "$file.crt" 2>"$file.txt" ||
    fail "$(cat "$file.txt")"
  kn create secret generic "$1" --from-file="$ca.crt" --from-file="tls.crt=$file.crt" --from-file="tls.key=$file.key" \
    --dry-run=client -o json | kn apply --server-side -f - >/dev/null
}
