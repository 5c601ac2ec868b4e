#!/usr/bin/env bash
# `helm upgrade --reuse-values` uses the values of the previous chart instead of this chart's values.yaml. A value that an
# earlier release did not have must therefore fall back to its current default; otherwise a flag has no value and the
# operator exits at start-up. This test also lets the operator parse the rendered flags.
set -euo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
HELM=${QUORATE_CACHE:-$HOME/.cache/quorate}/parts/helm
OPERATOR=${QUORATE_BIN:-$ROOT/build/release/bin}/quorate-operator
WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT

fail() { printf 'upgrade: %s\n' "$*" >&2; exit 1; }
render() { "$HELM" install x "$@" --dry-run=client | grep -v '^LAST DEPLOYED:'; }  # with the notes

[ -x "$HELM" ] || fail "helm is missing; fetch it with: deploy/local/parts.sh tools"
[ -x "$OPERATOR" ] || fail "$OPERATOR is missing; build quorate-operator"
cp -r "$ROOT/helm/quorate-operator" "$WORK/reused"

for values in "$ROOT"/tests/helm/values-*.yaml; do
  sed 's|quorate.dev/quorate|quorate.invalid/quorate|' "$values" >"$WORK/reused/values.yaml"  # users name their own
  # A user may add new values in the same command.
  for added in logLevel=info metrics.{rules,monitors,dashboard}.enabled=true userIDs=assigned deletionProtection=false 'watchNamespaces={a,b}'; do
    render "$ROOT/helm/quorate-operator" --set "$added" >"$WORK/usual"
    render "$WORK/reused" --set "$added" >"$WORK/upgraded" || fail "--reuse-values --set $added does not render"
    diff -u "$WORK/usual" "$WORK/upgraded" || fail "--reuse-values --set $added means something else (above)"
    mapfile -t flags < <(sed -n 's/^        - \(--[a-z-]*=.*\)$/\1/p' "$WORK/upgraded")
    [ ${#flags[@]} -ge 3 ] || fail "the operator has no flags"
    "$OPERATOR" "${flags[@]}" --version >/dev/null || fail "--reuse-values --set $added: the operator refuses its flags"
  done
done
