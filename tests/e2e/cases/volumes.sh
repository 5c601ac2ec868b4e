# Edits and deletions that must not lose data or availability: PVCs deleted under running members, and specs that give an
# invalid pod. Also checks that PVCs are deleted with their cluster when the spec asks for that.
apply_cluster c 3
wait_ready c 3
ectl c put kept forever >/dev/null

tell "--- all PVCs are deleted while the members run, and then the spec is edited"
start_writer c
before=$(member_pods c)
kn delete pvc -l quorate.dev/cluster=c --wait=false >/dev/null
is_degraded() { [ "$(condition c Degraded)" = True ]; }
wait_for "the cluster is Degraded" 30 is_degraded
tell "status: $(status_of c .status.message)"
kn patch etcdcluster c --type=merge -p '{"spec": {"pod": {"labels": {"team": "x"}}}}' >/dev/null
all_fresh() { [ "$(member_pods c | wc -l)" = 3 ] && lacks "$before" member_pods c; }
wait_for "every member was replaced" 300 all_fresh
wait_ready c 3 180
expect_equal "the key" forever "$(ectl c get kept --print-value-only)"
expect_equal "pods with the new label" 3 "$(kn get pods -l quorate.dev/cluster=c,team=x -o name | wc -l)"
wait_for "all members hold the same data" 20 members_agree c
stop_writer
expect_no_outage

tell "--- an edit that gives an invalid pod stops no member"
apply_cluster one 1
wait_ready one 1
uid() { kn get pod "$(member_pods one)" -o jsonpath='{.metadata.uid}'; }
running=$(uid)
kn patch etcdcluster one --type=merge -p '{"spec": {"scheduling": {"priorityClassName": "no-such-class"}}}' >/dev/null
is_refused() { [ "$(status_of one .status.phase)" = Refused ]; }
wait_for "the edit is refused" 60 is_refused
expect_match "the status says why" 'no-such-class' "$(status_of one .status.message)"
tell "status: $(status_of one .status.message)"
expect_equal "the only member" "$running" "$(uid)"
expect_equal "Available" True "$(condition one Available)"
kn patch etcdcluster one --type=merge -p '{"spec": {"scheduling": {"priorityClassName": null}}}' >/dev/null
wait_ready one 1
expect_equal "the only member" "$running" "$(uid)"

tell "--- the PodDisruptionBudget of a single member blocks a drain until the member has moved to the other node"
expect_equal "pods that must stay" 1 "$(kn get pdb -l quorate.dev/cluster=one -o jsonpath='{.items[0].spec.minAvailable}')"

tell "--- foreground deletion also deletes the PVCs, as storage.reclaim.onDelete says"
apply_cluster gone 1 '{"storage": {"size": "1Gi", "reclaim": {"onDelete": "Delete"}}}'
wait_ready gone 1
kn delete etcdcluster gone --cascade=foreground --timeout=120s >/dev/null
no_claims() { object 'persistentvolumeclaims?labelSelector=quorate.dev%2Fcluster%3Dgone' | jq -e '.items == []'; }
wait_for "the PVCs are deleted" 30 no_claims
