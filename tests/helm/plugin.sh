#!/usr/bin/env bash
# Runs the kubectl plugin with a fake kubectl that records its calls. Checks the choice of the member, the approval, and that
# the support bundle has no Secrets.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

fail() { printf 'plugin: %s\n' "$*" >&2; exit 1; }

cat >"$WORK/kubectl" <<'SH'
#!/usr/bin/env bash
printf '%s\n' "$*" >>"$CALLS"
case "$*" in
  *"-o jsonpath={range .items[*]}{.metadata.name}"*) printf 'demo-a False\ndemo-b True\ndemo-c True\n' ;;
  *"etcdctl get denied"*) exit 1 ;;
  *"spec.auth.enabled"*) printf true ;;
  *"get pods -A"*) printf 'quorate-system quorate-operator-1\n' ;;
  *"get pods"*"-o name"*) printf 'pod/demo-a\n' ;;
  *"get etcdcluster demo"*) printf 'waiting for approval: annotate --overwrite etcdcluster demo quorate.dev/update=0123abcdef' ;;
  *"get etcdrestores"*) printf '  status:\n    keys:\n      names:\n      - + /private/a\n        /private/b\n      plannedAt: 90\n' ;;
  *"get etcdtasks"*) printf 'the server does not have this kind\n' >&2; exit 1 ;;
  *) printf 'said: %s\n' "$*" ;;
esac
SH
chmod +x "$WORK/kubectl"
export PATH=$WORK:$PATH CALLS=$WORK/calls
plugin() { "$ROOT/deploy/kubectl-quorate" "$@"; }

plugin -n db etcdctl demo get --prefix / >/dev/null
grep -qxF -- '-n db exec -i demo-b -c server -- etcdctl get --prefix /' "$CALLS" || fail "etcdctl did not run in a ready member"
plugin status demo -n shop >/dev/null
grep -q -- '^-n shop get etcdclusters demo ' "$CALLS" || fail "-n after the command was dropped"
plugin etcdctl demo -n shop put a -n >/dev/null
grep -qxF -- '-n shop exec -i demo-b -c server -- etcdctl put a -n' "$CALLS" || fail "the arguments of etcdctl were changed"
if plugin status --all 2>/dev/null; then fail "an unknown option was accepted"; fi
if plugin etcdctl demo get denied 2>"$WORK/hint"; then fail "the exit code of etcdctl was lost"; fi
grep -q 'demo-root' "$WORK/hint" || fail "a refused command does not name the root user's password"
plugin update demo >/dev/null
grep -qxF -- 'annotate --overwrite etcdcluster demo quorate.dev/update=0123abcdef' "$CALLS" || fail "update did not approve"

plugin -n db support-bundle "$WORK/bundle.tar.gz" >/dev/null
tar -C "$WORK" -xzf "$WORK/bundle.tar.gz"
for file in etcdclusters.yaml events.txt logs/demo-a.txt logs/operator-quorate-operator-1.txt; do
  [ -s "$WORK/quorate-support/$file" ] || fail "$file is not in the bundle"
done
grep -q 'does not have this kind' "$WORK/quorate-support/etcdtasks.yaml" || fail "a missing CRD aborted the bundle"
if grep -rq /private "$WORK/quorate-support"; then fail "the bundle has keys of etcd"; fi
grep -q plannedAt "$WORK/quorate-support/etcdrestores.yaml" || fail "the bundle lacks the rest of an EtcdRestore"
grep -q 'get pods -l .*,!quorate.dev/names-keys -o name' "$CALLS" || fail "the bundle has the logs of pods that print keys"
if grep -qi 'secret' "$CALLS"; then fail "the plugin asked for Secrets"; fi
if plugin nonsense 2>/dev/null; then fail "an unknown command was accepted"; fi
