# A cluster scales from one member to five and back to three. Then it loses a pod, a volume, its leader and all pods at once.
# A writer verifies every acknowledged key.
apply_cluster c 1
wait_ready c 1 60
expect_nothing "events about a lost quorum" look events '.items[] | select(.reason // "" | startswith("Quorum")) | .note // .message'
ectl c put kept forever >/dev/null
id=$(cluster_id c)

tell "--- scale"
start_writer c
for size in 3 5 3; do
  scale c $size
  wait_ready c $size 180
  expect_equal "live members" "$size" "$(live_members c | wc -l)"
done
wait_for "writes go on" 20 writer_has $(($(writer_value acknowledged) + 100))
wait_for "all members hold the same data" 20 members_agree c
expect_equal "members in the status" "$(live_members c | cut -d' ' -f1)" "$(status_of c '.status.members[].name' | sort)"
has_three_pvcs() { object persistentvolumeclaims | jq -e '.items | length == 3'; }
wait_for "the PVCs of the removed members are deleted" 20 has_three_pvcs
allows_disruption() { ask apis/policy/v1/NAMESPACE/poddisruptionbudgets | jq -e '.items[0].status.disruptionsAllowed | . == 1 or . == 2'; }
wait_for "the PodDisruptionBudget allows a disruption" 20 allows_disruption

tell "--- a pod is deleted: the same member returns on its volume"
victim=$(status_of c '[.status.members[] | select(.role == "Follower")][0].name')
before=$(member_id c "$victim") uid=$(look "pods/$victim" .metadata.uid)
volume=$(look "pods/$victim" '[.spec.volumes[].persistentVolumeClaim.claimName // empty][0]')
volume_uid=$(look "persistentvolumeclaims/$volume" .metadata.uid)
kn delete pod "$victim" --wait=false >/dev/null
wait_for "the pod is created again" 60 differs "$uid" look "pods/$victim" .metadata.uid
# On a busy machine the status can be that of a moment ago, and the Service still lead to the former pod.
pod_serves() { object "pods/$victim" | jq -e 'any(.status.conditions[]?; .type == "Ready" and .status == "True")'; }
wait_for "it serves" 120 pod_serves
wait_ready c 3
expect_equal "member id" "$before" "$(member_id c "$victim")"
expect_equal "volume" "$volume_uid" "$(look "persistentvolumeclaims/$volume" .metadata.uid)"

tell "--- a volume is deleted: the member is replaced"
kn delete pvc "$volume" --wait=false >/dev/null
kn delete pod "$victim" --grace-period=0 --force >/dev/null 2>&1
wait_for "the old member id is gone" 120 member_removed c "$before"
wait_ready c 3 180
expect_equal "live members" 3 "$(live_members c | wc -l)"
stop_writer

tell "--- the leader is killed: writes go on within 3 s"
start_writer c
term() { ectl c endpoint status -w json | jq '.[0].Status.raftTerm'; }
term_before=$(term)
kill_container "$(leader_pod c)"
new_term() { [ "$(term)" -gt "$term_before" ]; }
wait_for "another leader" 20 new_term
acknowledged=$(writer_value acknowledged)
wait_for "writes go on" 20 writer_has $((acknowledged + 200))
wait_ready c 3
stop_writer
expect_no_outage

tell "--- all pods are deleted at once: everything is back"
uids=$(member_uids c)
kn delete pods -l quorate.dev/cluster=c --grace-period=0 --force >/dev/null 2>&1
all_replaced() { lacks "$uids" member_uids c && [ "$(member_uids c | wc -l)" = 3 ]; }
wait_for "three new pods" 60 all_replaced
wait_for "they serve" 120 ectl c get kept  # the status may still describe the old pods
wait_ready c 3
expect_equal "the key" forever "$(ectl c get kept --print-value-only)"
expect_equal "cluster id" "$id" "$(cluster_id c)"
wait_for "all members hold the same data" 20 members_agree c
