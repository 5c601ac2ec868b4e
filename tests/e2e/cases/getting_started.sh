# Runs the commands of docs/getting-started.md in one shell, and compares their output with what the page shows.
# The blocks marked "install" are not run: the setup of the end-to-end tests has installed the operator with the same script.
# shellcheck source=../../docs/blocks.sh
. "$ROOT/tests/docs/blocks.sh"
PAGE=$ROOT/docs/getting-started.md

expect_equal "marks of the command blocks" "install kubectl" "$(blocks "$PAGE" | cut -f1 | sort -u | xargs)"
blocks "$PAGE" | sed -n 's/^kubectl\t//p' | tr '\001' '\n' >"$LOGS/commands.sh"
# The page uses the reader's default namespace.
sed -i -e "1i kubectl() { command kubectl --namespace=$NS \"\$@\"; }" \
  -e "s/^kubectl quorate /command &--namespace=$NS /" "$LOGS/commands.sh"
KUBECONFIG=$KUBECONFIG PATH=$PARTS:$QUORATE_BIN:$PATH bash -eu "$LOGS/commands.sh" </dev/null 2>&1 | tee "$LOGS/output.txt" ||
  fail "a command of docs/getting-started.md failed (above)"

# Column widths and ages differ from run to run. The page mentions the warning that this Kubernetes of two nodes causes.
normalize() { sed -E 's/ +/ /g; s/ ([0-9]+[ms])+$//; s/,QuorumOnOneNode//'; }
shown_output() { sed -n '/^```text$/,/^```$/p' "$@" | grep -v '^```' | normalize; }
normalize <"$LOGS/output.txt" >"$LOGS/normalized.txt"
while read -r line; do
  grep -qxF -- "$line" "$LOGS/normalized.txt" || fail "no command printed '$line'"
done < <(shown_output "$PAGE")
expect_equal "reads of the key: after the put, the replacement and the restore" 3 "$(grep -cx hello "$LOGS/output.txt")"
namespace_is_empty() { local left; left=$(kn get etcdclusters,etcdbackups,etcdbackupstores,pods,pvc,secrets -o name) && [ -z "$left" ]; }
wait_for "the clean-up has left nothing" 60 namespace_is_empty
