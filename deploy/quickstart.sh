#!/usr/bin/env bash
# quickstart.sh: builds Quorate, starts a local Kubernetes, installs the operator, creates a three-member cluster, and
# shows what the operator does.
#
# Usage: deploy/quickstart.sh [--nodes N] [--name NAME]            use a local Kubernetes (needs Linux)
#        deploy/quickstart.sh --cluster current --image REFERENCE  use the current context of your kubeconfig
#        deploy/quickstart.sh operator [...]                       install the operator, but create no EtcdCluster
#        deploy/quickstart.sh tour [--cluster current]             only repeat the tour
#        deploy/quickstart.sh down [--cluster current]             remove what this script created
#
#   --nodes N     number of nodes of the local Kubernetes, 1 to 3 (default 1)
#   --name NAME   name of the local Kubernetes (default: default)
#   --pods MODE   containers (needs root with all privileges on Debian 12 or 13) or processes (needs no privileges).
#                 The default is QUORATE_PODS, or containers if this machine allows them
#   --skip-build  use the programs in build/release/bin
#   --no-tour     skip the tour, as --cluster current does
#   --image REF   an image that your cluster can pull: docker build -t REF . && docker push REF
#
# The script creates the cluster demo from deploy/examples/cluster.yaml, unless it exists, writes a key and reads it back.
# The tour then scales up another cluster, destroys its leader, backs it up and restores it, while a client writes. It
# uses only the namespace quorate-tour, deletes that afterwards, and fails if a write was lost.
# It is safe to run again. Only the first run installs packages and compiles Quorate.
set -euo pipefail

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(cd "$HERE/.." && pwd)
# shellcheck source=lib/output.sh
. "$HERE/lib/output.sh"
# shellcheck source=lib/build.sh
. "$HERE/lib/build.sh"
# shellcheck source=lib/system.sh
. "$HERE/lib/system.sh"
# shellcheck source=lib/space.sh
. "$HERE/lib/space.sh"
# shellcheck source=lib/etcd_cluster.sh
. "$HERE/lib/etcd_cluster.sh"
# shellcheck source=lib/tour.sh
. "$HERE/lib/tour.sh"
export STARTED_MS

CACHE=${QUORATE_CACHE:-$HOME/.cache/quorate}
NAMESPACE=quorate-system
VERSION=$(sed -n 's/^project(quorate VERSION \([0-9.]*\).*/\1/p' "$ROOT/CMakeLists.txt")
WHERE=local
NAME=default
NODES=()
IMAGE=""
IMAGE_KEY=""  # changes with the programs that the local Kubernetes runs
SKIP_BUILD=""
TOUR=yes
COMMAND=up
CREATOR=quorate-quickstart  # marks the release, the EtcdCluster and the tour's namespace, in the annotation created-by

usage() { sed -n '2,/^set -/p' "$0" | sed '$d; s/^# \{0,1\}//'; }

parse() {
  while [ $# -gt 0 ]; do
    case $1 in
      up | down | operator | tour) COMMAND=$1 ;;
      --no-tour) TOUR="" ;;
      --skip-build) SKIP_BUILD=yes ;;
      --cluster=* | --nodes=* | --name=* | --pods=* | --image=*) set -- "${1%%=*}" "${1#*=}" "${@:2}"; continue ;;
      --cluster) need_value "$@"; WHERE=$2; shift ;;
      --nodes) need_value "$@"; NODES=(--nodes "$2"); shift ;;
      --name) need_value "$@"; NAME=$2; shift ;;
      --pods) need_value "$@"; QUORATE_PODS=$2; shift ;;
      --image) need_value "$@"; IMAGE=$2; shift ;;
      -h | --help) usage; exit 0 ;;
      *) die "unknown argument '$1'; see $0 --help" ;;
    esac
    shift
  done
  check_cluster_name "$NAME"
  [[ ${#NODES[@]} == 0 || $COMMAND == down ]] || check_node_count "${NODES[1]}" "$NAME"
  [[ -z $IMAGE || ${IMAGE##*/} == *:* && $IMAGE != *@* ]] ||
    die "--image $IMAGE: expected a repository and a tag, such as registry.example.com/quorate:$VERSION"
  [[ $WHERE == local || $WHERE == current ]] || die "--cluster $WHERE: expected 'local' (start a local Kubernetes, the default) or 'current' (use your kubeconfig)"
  [[ $COMMAND == up && $WHERE == local ]] || TOUR=""
}

step() { phase "$*"; printf '\n[%6ss] == %s\n' "$(elapsed)" "$*" >&2; }

# From here on the time of each step is noted; see tell_phases.
note_times() {
  mkdir -p "$BUILD" && [ -w "$BUILD" ] || die "you cannot write to $BUILD; use your own copy of the sources"
  export PHASES=$BUILD/quickstart.phases
  : >"$PHASES"
}

use_current() {
  KUBECTL=$(command -v kubectl) && HELM=$(command -v helm) || die "--cluster current needs kubectl and helm; install them and run this again"
  local context
  context=$("$KUBECTL" config current-context 2>/dev/null) || die "your kubeconfig has no current context; see: kubectl config get-contexts"
  say "using the context '$context'"
}

use_local() {
  KUBECTL=$CACHE/parts/kubectl HELM=$CACHE/parts/helm
  KUBECONFIG=$("$HERE/local/cluster.sh" kubeconfig --name "$NAME") || exit 1
  export KUBECONFIG KUBECACHEDIR=${KUBECONFIG%/*}/kubectl-cache
  bypass_proxy "$(network_of "$NAME")"
}

list_host_changes() {
  cat >&2 <<TEXT
The local Kubernetes changes no kernel setting of this machine. "$0 down" removes:
  - a network namespace with a link and routes, and the state in $(state_root)
It keeps:
  - the Debian packages of deploy/packages.sh, which enable containerd.service
  - several GB in $BUILD, $CACHE and ccache's directory
TEXT
}

describe_processes() {
  cat >&2 <<TEXT
Kubernetes' control plane, the operator and the members are real. A stand-in for the kubelet runs each pod as a process
on a loopback address. This does not cover the image, isolation, resource limits, kube-proxy, CoreDNS or the loss of a
node; see "Pods as processes" in deploy/README.md.
"$0 down --name $NAME" stops every process and deletes $(state_root)/$NAME.
It keeps the packages, and several GB in $BUILD, $CACHE and ccache's directory.
TEXT
}

# Sets RELEASE and DEMO to none, own or foreign.
find_owners() {
  local found
  RELEASE=none DEMO=none
  if found=$("$HELM" get values quorate-operator --namespace "$NAMESPACE" 2>&1); then
    RELEASE=$(owner_in "$found")
  elif [[ $found != *"release: not found"* ]]; then
    die "cannot read the Helm release quorate-operator: $found"
  fi
  found=$("$KUBECTL" get crd etcdclusters.quorate.dev --ignore-not-found -o name)
  [ -z "$found" ] || found=$("$KUBECTL" get etcdcluster demo --ignore-not-found -o json)
  [ -z "$found" ] || DEMO=$(owner_in "$found")
}
owner_in() { if [[ $1 == *"$CREATOR"* ]]; then echo own; else echo foreign; fi; }

refuse_foreign_objects() {
  find_owners
  [ "$RELEASE" != foreign ] || die "this script did not create the Helm release quorate-operator, and leaves it alone;" \
    "to create a cluster with that operator: kubectl create -f $HERE/examples/cluster.yaml"
  [[ $DEMO != foreign || $COMMAND == operator ]] ||
    die "this script did not create the EtcdCluster demo, and leaves it alone; switch your context to another namespace"
}

# An existing demo may have been scaled or edited, and stays as it is. The PVCs of a deleted one are kept, and the new one
# continues with their data.
create_demo() {
  local found patch="metadata: {annotations: {created-by: $CREATOR}}"
  found=$(kube get etcdcluster demo --ignore-not-found -o jsonpath='{.metadata.name}{.metadata.deletionTimestamp}')
  if [ "$found" = demo ]; then
    say "demo exists, and is left as it is"
    return
  elif [ -n "$found" ]; then
    say "waiting until the last demo is deleted"
    kube wait etcdcluster/demo --for=delete --timeout="${WAIT_SECONDS}s" >/dev/null ||
      die "demo is still being deleted; see: kubectl describe etcdcluster demo"
  fi
  # On your own Kubernetes, they may be those of a demo that this script did not create.
  if [[ $WHERE == local && -n $(kube get pvc -l quorate.dev/cluster=demo -o name) ]]; then
    say "demo continues with the PVCs of the deleted one"
    patch+=$'\nspec: {bootstrap: {adopt: true}}'
  fi
  kube patch --local -f "$HERE/examples/cluster.yaml" --type merge -o json -p "$patch" | kube apply --server-side -f - >/dev/null
}

build_programs() {
  [ -z "$SKIP_BUILD" ] || return 0
  step "Quorate"
  build quorate-server quoratectl quorate-operator
}

start_kubernetes() {
  step "Kubernetes"
  finish_parts
  local storage=(--storage quorate)  # an existing cluster keeps its storage
  [ ! -e "$(state_root)/$NAME/storage-kind" ] || storage=()
  "$HERE/local/cluster.sh" up --name "$NAME" "${NODES[@]}" "${storage[@]}"
  use_local
}

prepare_containers() {
  check_system /etc/os-release
  list_host_changes
  step "packages"
  "$HERE/packages.sh" build cluster >&2
  prepare_parts kubernetes coredns tools ${TOUR:+prebuilt_minio}
  [ -n "$SKIP_BUILD" ] || prepare_base_image
  build_programs
  step "image"
  "$HERE/image.sh" --no-load
  start_kubernetes
  "$HERE/image.sh" --load "$NAME"
  IMAGE_KEY=$(cat "$CACHE/images/quorate-$VERSION.tar.key")
}

prepare_processes() {
  local operator=${QUORATE_BIN:-$BUILD/bin}/quorate-operator
  [ -z "$IMAGE" ] || die "pods that run as processes use no image; --image needs --cluster current or --pods containers"
  describe_processes
  need_free_ports
  step "packages"
  "$HERE/packages.sh" build processes >&2
  prepare_parts control_plane tools ${TOUR:+prebuilt_minio}
  build_programs
  start_kubernetes
  IMAGE_KEY=$(sha256sum <"$operator")
}

# The chart says where images come from; the annotation makes a new image replace a running operator under the same tag.
install_operator() {
  local set=(--set-string "podAnnotations.created-by=$CREATOR")
  [ "$WHERE" = local ] || set+=(--reuse-values)
  # Such pods share the host's ports, and 8080 is often taken.
  [[ $WHERE != local || $QUORATE_PODS != processes ]] || set+=(--set metrics.port=26080 --set healthProbe.port=26081)
  step "operator"
  [ -z "$IMAGE" ] || set+=(--set-string "image.repository=${IMAGE%:*}" --set-string "image.tag=${IMAGE##*:}")
  [ -z "$IMAGE_KEY" ] || set+=(--set-string "podAnnotations.quorate\.dev/image-key=${IMAGE_KEY:0:16}")
  "$KUBECTL" get namespace "$NAMESPACE" >/dev/null 2>&1 || "$KUBECTL" create namespace "$NAMESPACE" >/dev/null
  "$KUBECTL" label namespace "$NAMESPACE" pod-security.kubernetes.io/enforce=restricted --overwrite >/dev/null
  "$HELM" upgrade --install quorate-operator "$ROOT/helm/quorate-operator" --namespace "$NAMESPACE" "${set[@]}" \
    --wait --timeout 2m >"$BUILD/helm.log" 2>&1 || {
    show_log "$BUILD/helm.log"
    "$KUBECTL" -n "$NAMESPACE" get pods >&2 || true
    "$KUBECTL" -n "$NAMESPACE" logs deployment/quorate-operator --tail=15 >&2 || true
    die "the operator did not become ready; its pods and log are above"
  }
  say "operator: ready in namespace $NAMESPACE"
}

write_and_read() {
  local value answer
  value="written $(date -u +%FT%TZ)"
  etcdctl_in demo put quickstart/hello "$value" >/dev/null
  answer=$(etcdctl_in demo get quickstart/hello --print-value-only)
  [ "$answer" = "$value" ] || die "read back '$answer' instead of '$value'"
  say "put quickstart/hello; get quickstart/hello: $answer"
}

goodbye() {
  local pod options=""
  pod=$(kube get etcdcluster demo -o jsonpath='{.status.leader}')
  [ "$WHERE" = local ] || options+=" --cluster current"
  [ "$NAME" = default ] || options+=" --name $NAME"
  cat <<TEXT

$("$KUBECTL" get etcdclusters,etcdmembers)

The cluster demo is running. Things to try:
$([ "$WHERE" = current ] || printf '\n  %s\n' "$("$HERE/local/cluster.sh" env --name "$NAME")")
  kubectl exec $pod -- etcdctl get --prefix ''
      lists the keys
  kubectl delete pod $pod
      the member restarts with its existing volume
  kubectl delete pvc/$pod-data pod/$pod --wait=false
      the operator replaces a member that has lost its data
  kubectl scale etcdcluster demo --replicas=5
      the cluster scales up, one learner at a time
  kubectl get etcdcluster demo -w
      watch the progress; kubectl describe etcdcluster demo shows conditions and events
  kubectl explain etcdcluster.spec
      describes every field; deploy/examples has more manifests

  deploy/quickstart.sh tour$options
      runs the tour; docs/getting-started.md has such steps to type yourself
  deploy/quickstart.sh down$options
      removes $(if [ "$WHERE" = local ]; then echo "the local Kubernetes"; else echo "the cluster and the operator"; fi)
TEXT
}

check_space() {
  local sizes=("$CACHE" 600 "$(state_root)/$NAME" 400)
  [ "$QUORATE_PODS" = processes ] || sizes=("$CACHE" 1200 "$(state_root)/$NAME" 1000)
  [ -n "$SKIP_BUILD" ] || sizes+=("$BUILD" 1100)
  need_space "${sizes[@]}"
}

check_built() {
  local bin=$BUILD/bin program
  [ "$QUORATE_PODS" = containers ] || bin=${QUORATE_BIN:-$bin}
  for program in "$bin"/{quorate-server,quoratectl,quorate-operator}; do
    [ -x "$program" ] || die "$program does not exist; run this without --skip-build"
  done
}

prepare() {
  if [ "$WHERE" = local ]; then
    choose_pods_for "$NAME"
    [ -z "$SKIP_BUILD" ] || check_built
    check_space
    note_times
    "prepare_$QUORATE_PODS"
  else
    use_current
    [ -n "$IMAGE" ] || die "your cluster must be able to pull the image: docker build -t REF $ROOT && docker push REF, then: $0 --cluster current --image REF"
    command -v jq >/dev/null || die "jq is missing; install it and run this again"
    refuse_foreign_objects
    note_times
  fi
  install_operator
}

operator() {
  prepare
  tell_phases
}

up() {
  local replicas
  prepare
  step "the cluster demo"
  create_demo
  replicas=$(kube get etcdcluster demo -o jsonpath='{.spec.replicas}')
  if [ "$replicas" != 0 ]; then
    wait_for_cluster demo
    say "demo: Ready, with $replicas members"
    write_and_read
  fi
  if [ -n "$TOUR" ]; then
    step "tour"
    run_tour
  fi
  tell_phases
  if [ "$replicas" != 0 ]; then goodbye; else say "demo is hibernated; to wake it: kubectl scale etcdcluster demo --replicas=3"; fi
}

tour() {
  "use_$WHERE"
  command -v jq >/dev/null || die "jq is missing; install it and run this again"
  [ -n "$("$KUBECTL" get deployments --all-namespaces -l app.kubernetes.io/name=quorate-operator -o name)" ] ||
    die "the tour needs Kubernetes and the operator; run this without 'tour' first"
  [ "$WHERE" != local ] || "$HERE/local/parts.sh" prebuilt_minio >/dev/null
  run_tour
}

down() {
  if [ "$WHERE" = local ]; then
    "$HERE/local/cluster.sh" down --name "$NAME"
    return
  fi
  use_current
  find_owners
  case $DEMO in
    own) "$KUBECTL" delete --ignore-not-found -f "$HERE/examples/cluster.yaml" --timeout=2m >&2 ;;
    foreign) say "this script did not create the EtcdCluster demo; to delete it: kubectl delete etcdcluster demo" ;;
  esac
  (remove_tour) || true  # while the operator can still remove its finalizers
  case $RELEASE in
    own) "$HELM" uninstall quorate-operator --namespace "$NAMESPACE" --ignore-not-found >&2 ;;
    foreign) say "this script did not create the operator's release; to remove it: helm uninstall quorate-operator -n $NAMESPACE" ;;
  esac
  say "the CRDs and PVCs are kept: kubectl get crd,pvc"
}

parse "$@"
"$COMMAND"
