# old_release.sh: installs a released version of Quorate from the repository's history, and upgrades it to this one.
# Sourced by the upgrade tests, after s3.sh.
HELM=$PARTS/helm
REPOSITORY=quorate.dev/quorate  # of the old images; it stands for the user's registry

# release_tree COMMIT: prints the directory that holds this commit's files.
release_tree() {
  local tree=$LOGS/release-$1
  git -C "$ROOT" cat-file -e "$1^{commit}" 2>/dev/null ||
    fail "the release $1 is not in this checkout; fetch the history: git fetch --unshallow"
  [ -d "$tree" ] || { mkdir -p "$tree" && git -C "$ROOT" archive "$1" | tar -x -C "$tree"; }
  printf '%s' "$tree"
}

# release_image COMMIT [ARCHIVE]: prints the path of the release's image archive. Without ARCHIVE, it is built once.
release_image() {
  [ -n "${2:-}" ] || { "$ROOT/tests/peers/install-release" "$1"; return; }
  [ -s "$2" ] || fail "there is no image archive $2"
  printf '%s' "$2"
}

load_image() {
  "$CLUSTER" load-image "$1" --name "$OWN" 2>>"$LOGS/load.txt" ||
    { tail -5 "$LOGS/load.txt" >&2; fail "the image $1 cannot be loaded"; }
}

load_current_image() {
  "$ROOT/deploy/image.sh" --bin "$QUORATE_BIN" --tag "$REPOSITORY:$VERSION" --output "$LOGS/current.tar" --load "$OWN" 2>>"$LOGS/load.txt" ||
    { tail -5 "$LOGS/load.txt" >&2; fail "the current image cannot be built"; }
}

# run_helm COMMAND...: helm, as a user calls it, until the operator is ready.
run_helm() {
  [ "$1" = rollback ] || set -- "$@" --set "image.repository=$REPOSITORY"
  "$HELM" "$@" --namespace quorate-system --wait --timeout 3m >"$LOGS/helm.txt" 2>&1 ||
    { cat "$LOGS/helm.txt" >&2; fail "helm $1"; }
  tell "helm $1: the operator is $(NS=quorate-system look deployments/quorate-operator '.spec.template.spec.containers[0].image')"
}

# install_release SUFFIX TREE ARCHIVE: a dedicated Kubernetes, with the release's chart and image, MinIO and the
# EtcdBackupStore "store".
install_release() {
  own_cluster "$1" --nodes 2
  load_image "$3"
  [ -s "$PARTS/minio.tar" ] || "$ROOT/deploy/local/pack-image.sh" quorate.dev/test-minio:1 "$PARTS/minio.tar" "$PARTS/minio"
  load_image "$PARTS/minio.tar"
  K create namespace quorate-system >/dev/null
  K label namespace quorate-system pod-security.kubernetes.io/enforce=restricted >/dev/null
  run_helm install quorate-operator "$2/helm/quorate-operator"
  start_minio
  apply_store store
}

# apply_files NAME...: manifests in $LOGS. kubectl's output is in $LOGS/apply.txt.
apply_files() {
  kn apply "${@/#/--filename=$LOGS/}" >"$LOGS/apply.txt" 2>&1 ||
    { cat "$LOGS/apply.txt" >&2; fail "a manifest of the old release was refused"; }
}
expect_unchanged_files() {
  apply_files "$@"
  if grep -v ' unchanged$' "$LOGS/apply.txt" >&2; then fail "the manifests of the old release changed something (above)"; fi
}

# What an upgrade must not change: each member's pod, container and PVC, and the spec of each object that a user made.
members() {
  object 'pods?labelSelector=app.kubernetes.io%2Fcomponent%3Dmember' |
    jq -r '.items[] | .status.containerStatuses[0] as $server |
      "\(.metadata.name) \(.metadata.uid) restarts \($server.restartCount) \($server.containerID)"' | sort
  look persistentvolumeclaims '.items[] | "\(.metadata.name) \(.metadata.uid)"' | sort
}
generations() {
  kn get etcdclusters,etcdbackupstores,etcdbackupschedules,etcdbackups -o json |
    jq -r '.items[] | select(.metadata.labels["quorate.dev/schedule"] == null) |
      "\(.kind) \(.metadata.name) \(.metadata.uid) \(.metadata.generation)"' | sort
}
remember_objects() {
  members >"$LOGS/members.txt"
  generations >"$LOGS/generations.txt"
}
nothing_changed() {
  diff "$LOGS/members.txt" <(members) >&2 || fail "a member's pod, container or PVC has changed (above)"
  diff "$LOGS/generations.txt" <(generations) >&2 || fail "the spec of an object has changed (above)"
}

# all_ready COUNT: COUNT clusters and stores exist, and the running operator reports each as Ready.
all_ready() {
  kn get etcdclusters,etcdbackupstores -o json | jq -e --argjson count "$1" '(.items | length) == $count and all(.items[];
    .metadata.generation == .status.observedGeneration and any(.status.conditions[]?; .type == "Ready" and .status == "True"))'
}

# update_members VERSION CLUSTER...: a rolling update, until every member runs that version.
update_members() { patch_members "{\"version\": \"$1\"}" "$@"; }

# patch_members SPEC_JSON VERSION CLUSTER...: the same for any change of the spec.
patch_members() {
  local spec=$1 version=$2 name
  shift 2
  runs() {
    object "etcdclusters/$1" |
      jq -e --arg version "$version" '.status | .currentVersion == $version and ([.members[].version] | unique) == [$version]'
  }
  for name in "$@"; do kn patch etcdcluster "$name" --type=merge -p "{\"spec\": $spec}" >/dev/null; done
  for name in "$@"; do wait_for "all members of $name run $version" 300 runs "$name"; done
}
