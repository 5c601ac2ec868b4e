#!/usr/bin/env bash
# `quickstart.sh --cluster current` changes only what it has created. kubectl and helm are fakes that keep the release and
# the EtcdCluster in two files. tests/e2e/cases/quickstart.sh uses the real ones.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT
export PATH=$WORK:$PATH KUBECONFIG=$WORK/none REAL_KUBECTL=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts/kubectl
cd "$WORK"
cp -r "$ROOT/deploy" "$ROOT/CMakeLists.txt" .

cat >helm <<'SH'
#!/bin/bash
case $1 in
  get) cat release 2>/dev/null || { echo "Error: release: not found" >&2; exit 1; } ;;
  upgrade) echo "$*" >release ;;
  uninstall) rm -f release ;;
esac
SH
cat >kubectl <<'SH'
#!/bin/bash
case $* in
  "patch --local "*) exec "$REAL_KUBECTL" "$@" ;;
  "apply "*) jq '.status.conditions = [{type: "Ready", status: "True"}]' >cluster ;;
  "get crd "*) [ ! -e cluster ] || echo found ;;
  "get etcdcluster demo "*deletionTimestamp*) [ ! -e cluster ] || echo demo ;;
  "get etcdcluster demo "*) cat cluster ;;
  "delete "*) rm cluster ;;
  *etcdctl*" put "*) echo "${*: -1}" >value ;;
  *etcdctl*" get "*) cat value ;;
esac
SH
chmod +x helm kubectl

fail() { printf 'quickstart: %s\n' "$*" >&2; cat out >&2; exit 1; }
quickstart() { deploy/quickstart.sh "$@" --cluster current --image registry.example.com:5000/quorate:dev >out 2>&1; }

refuses() {  # refuses PATTERN ARGUMENT...: before it installs or builds anything
  if deploy/quickstart.sh "${@:2}" >out 2>&1 || ! grep -q -- "$1" out || grep -q '== packages' out; then fail "${*:2}"; fi
}
export QUORATE_STATE=$WORK/state QUORATE_PODS=processes
refuses 'expected 1, 2 or 3' --nodes 9
refuses '--cluster needs a value' --cluster
refuses '--name needs a value' --name --no-tour
QUORATE_BIN=$WORK/none refuses 'run this without --skip-build' --skip-build
refuses 'lower-case letters' --name=My_Cluster
refuses 'a repository and a tag' --cluster current --image registry.example.com:5000/quorate
printf '#!/bin/sh\necho header; echo /dev/full 9000 8500 500 95%% /disk\n' | install /dev/stdin df
QUORATE_CHECK_SPACE='' refuses 'not enough disk space.*/disk has 500 MB' up
rm df

quickstart up && quickstart up || fail "it does not run twice"
[ "$(jq -r .spec.image cluster)" = null ] || fail "the members do not follow the operator's image"
grep -q -- --reuse-values release || fail "the values of the release are reset"
jq '.spec.replicas = 5 | .status.conditions = [{type: "Stalled", status: "True", reason: "NoRoom", message: "add a node"}]' \
  cluster >edited && cp edited cluster
sed -i 's/^STALLED_SECONDS=.*/STALLED_SECONDS=1/' deploy/lib/etcd_cluster.sh
if quickstart up; then fail "a Stalled cluster counts as Ready"; fi
grep -q 'NoRoom: add a node' out && grep -q 'demo is Stalled' out || fail "it does not say why the cluster is Stalled"
cmp cluster edited || fail "an existing demo was changed"
quickstart down && quickstart down || fail "down does not run twice"
[[ ! -e cluster && ! -e release ]] || fail "down has left something"

for foreign in release cluster; do
  echo '{}' >$foreign
  if quickstart up; then fail "it has taken over a foreign $foreign"; fi
  grep -q 'did not create' out || fail "it does not say why it stops"
  quickstart down || fail "down fails"
  [ "$(cat release cluster 2>/dev/null)" = '{}' ] || fail "something has changed beside a foreign $foreign"
  rm $foreign
done
