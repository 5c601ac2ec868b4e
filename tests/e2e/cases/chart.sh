# The chart: values are checked, the operator may do no more than it must, and uninstalling it harms no cluster.
HELM=$PARTS/helm
CHART=$ROOT/helm/quorate-operator
"$HELM" lint "$CHART" --strict >"$LOGS/lint.txt" 2>&1 || { cat "$LOGS/lint.txt" >&2; fail "helm lint"; }
for wrong in replicas=-1 replicas=many image.pullPolicy=Sometimes imagee.tag=1 logLevel=loud; do
  if "$HELM" template x "$CHART" --set "$wrong" >"$LOGS/template.txt" 2>&1; then fail "--set $wrong was accepted"; fi
  expect_match "--set $wrong" "${wrong%%[.=]*}" "$(cat "$LOGS/template.txt")"
done
"$HELM" template x "$CHART" --set crds.keep=false --set replicas=2 --set rbac.aggregate=false --set metrics.service=false >/dev/null

tell "the operator's rights"
can() { K auth can-i "$@" --as=system:serviceaccount:quorate-system:quorate-operator -A 2>/dev/null || true; }
for allowed in "create pods" "delete persistentvolumeclaims" "update etcdclusters.quorate.dev --subresource=status" "get secrets" "create secrets" "delete secrets" "update etcdbackupstores.quorate.dev --subresource=finalizers" "create poddisruptionbudgets.policy"; do
  # shellcheck disable=SC2086  # verb and resource are two words
  expect_equal "may $allowed" yes "$(can $allowed)"
done
for forbidden in "list secrets" "create pods --subresource=exec" "delete nodes" "create deployments.apps" "create clusterroles.rbac.authorization.k8s.io" "delete etcdclusters.quorate.dev" "delete customresourcedefinitions.apiextensions.k8s.io"; do
  # shellcheck disable=SC2086
  expect_equal "may $forbidden" no "$(can $forbidden)"
done

tell "uninstall and install again under a cluster"
unprotect() { kn patch etcdcluster c --type=merge -p '{"spec": {"deletionProtection": false}}' >/dev/null; }
tidy_up() { unprotect 2>/dev/null || true; }
apply_cluster c 1 '{"deletionProtection": true, "tls": {"mode": "None"}}'  # the other cases scale with TLS
wait_ready c 1
expect_match "a protected cluster is not deleted" 'is protected; set spec.deletionProtection to false' "$(kn delete etcdcluster c --wait=false 2>&1)"
expect_equal "it is not even marked" null "$(object etcdclusters/c | jq .metadata.deletionTimestamp)"
unprotect
kn delete etcdcluster c --dry-run=server >/dev/null
ectl c put key value >/dev/null
uid=$(kn get pods -o jsonpath='{.items[0].metadata.uid}')
"$HELM" uninstall quorate-operator -n quorate-system --wait >/dev/null 2>&1
expect_equal "the cluster answers" value "$(ectl c get key --print-value-only)"
expect_equal "the kinds are kept" 10 "$(K get crd -o name | grep -c '\.quorate\.dev$')"
# shellcheck source=../disasters.sh
. "$HERE/disasters.sh"
follow troubleshoot/operator-down
start_writer c
scale c 3
wait_ready c 3
stop_writer
wait_for "all members hold the same data" 20 members_agree c
expect_match "the first member's pod is the same" "$uid" "$(kn get pods -o jsonpath='{.items[*].metadata.uid}')"
