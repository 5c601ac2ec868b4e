# A full volume is expanded automatically, members move to another StorageClass, and a cluster hibernates and resumes.
apply_cluster c 3
# The volumes of this class are separate file systems, so they can fill up.
apply_cluster small 1 '{"storage": {"size": "512Mi", "storageClassName": "standard-sized", "autoGrow": {"limit": "640Mi", "threshold": 50}}}'
apply_cluster sleeper 1 '{"deletion": {"backupStoreRef": {"name": "shelf"}}}'
kn apply --server-side -f - >/dev/null <<YAML
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: shelf}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata: {name: shelf}
spec: {pvc: {claimName: shelf}}
---
apiVersion: quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {name: every-minute}
spec: {clusterRef: {name: sleeper}, storeRef: {name: shelf}, schedule: "* * * * *"}
YAML
volumes() { look "persistentvolumeclaims?labelSelector=quorate.dev%2Fcluster%3D$1" "[.items[] | $2] | unique | join(\" \")"; }

tell "--- a volume fills up"
wait_ready small 1
pod=$(member_pods small)
uid=$(look "pods/$pod" .metadata.uid)
kn exec "$pod" -- sh -ec 'head -c 250000000 /dev/zero >/var/lib/quorate/something-else'

tell "--- members move to another storage class, one after the other"
wait_ready c 3
start_writer c
kn patch etcdcluster c --type=merge -p '{"spec": {"storage": {"storageClassName": "standard-local"}}}' >/dev/null

tell "--- meanwhile, a cluster hibernates after a final backup, and its schedule pauses"
wait_ready sleeper 1
ectl sleeper put kept forever >/dev/null
members=$(live_members sleeper)
scale sleeper 0
sleeps() { [ "$(status_of sleeper .status.phase)" = Hibernated ] && lacks '.+' member_pods sleeper; }
wait_for "no pod is left" 90 sleeps
expect_equal "the last backup" Completed "$(look etcdbackups/sleeper-sleep .status.phase)"
asleep=$(date -u +%FT%TZ)
schedule_sleeps() { look etcdbackupschedules/every-minute '.status.conditions[].reason' | grep -x ClusterSleeps >/dev/null; }
wait_for "the schedule reports the hibernation" 20 schedule_sleeps

tell "--- the members have moved"
has_moved() { [ "$(volumes c .spec.storageClassName)" = standard-local ]; }
wait_for "every volume has the new class, and the old volumes are deleted" 180 has_moved
wait_ready c 3 60
stop_writer
expect_no_outage
wait_for "all members hold the same data" 20 members_agree c

tell "--- the full volume has grown meanwhile, up to its limit"
has_grown() { [ "$(volumes small .status.capacity.storage)" = 640Mi ]; }
wait_for "the volume has 640Mi" 90 has_grown
tell "status: $(status_of small .status.growth.reason)"
expect_equal "the spec" 512Mi "$(status_of small .spec.storage.size)"
expect_equal "the pod, which was not restarted" "$uid" "$(look "pods/$pod" .metadata.uid)"

tell "--- it fills up completely, and accepts writes again after it is expanded"
kn exec "$pod" -- sh -c 'cat /dev/zero >>/var/lib/quorate/something-else' >/dev/null 2>&1 || true
rejects_writes() { [[ $(ectl small put a b 2>&1) == *"database space exceeded"* ]]; }
wait_for "writes are refused" 20 rejects_writes
kn patch etcdcluster small --type=merge -p '{"spec": {"storage": {"size": "1Gi", "autoGrow": {"limit": "2Gi"}}}}' >/dev/null
takes() { ectl small put a b; }
wait_for "writes are accepted" 30 takes

tell "--- the hibernated cluster resumes with its data"
late=$(look etcdbackups ".items[] | select(.metadata.creationTimestamp > \"$asleep\") | .metadata.name")
expect_equal "backups during the hibernation" "" "$late"
kn patch etcdcluster sleeper --type=merge -p '{"spec": {"replicas": 1, "deletion": null}}' >/dev/null
wait_ready sleeper 1 60
expect_equal "the key" forever "$(ectl sleeper get kept --print-value-only)"
expect_equal "members" "$members" "$(live_members sleeper)"
schedule_wakes() { lacks ClusterSleeps look etcdbackupschedules/every-minute '.status.conditions[]?.reason'; }
wait_for "the schedule resumes too" 20 schedule_wakes
