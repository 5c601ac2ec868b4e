# A StatefulSet of real etcd is migrated into an EtcdCluster while a client writes. Then the old members are removed.
[ -s "$PARTS/etcd.tar" ] || "$ROOT/deploy/local/pack-image.sh" quorate.dev/test-etcd:1 "$PARTS/etcd.tar" "$PARTS/etcd"
"$CLUSTER" load-image "$PARTS/etcd.tar" --name "$STAGE" >/dev/null
kn apply -f - >/dev/null <<YAML
apiVersion: v1
kind: Service
metadata: {name: old}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: old}, ports: [{name: client, port: 2379}, {name: peer, port: 2380}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: old}
spec:
  serviceName: old
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: old}}
  template:
    metadata: {labels: {app: old}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 2
      containers:
      - name: etcd
        image: quorate.dev/test-etcd:1
        imagePullPolicy: Never
        env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
        args:
        - --name=\$(POD)
        - --data-dir=/data/etcd
        - --listen-client-urls=http://0.0.0.0:2379
        - --advertise-client-urls=http://\$(POD).old.$NS.svc:2379
        - --listen-peer-urls=http://0.0.0.0:2380
        - --initial-advertise-peer-urls=http://\$(POD).old.$NS.svc:2380
        - --initial-cluster=old-0=http://old-0.old.$NS.svc:2380,old-1=http://old-1.old.$NS.svc:2380,old-2=http://old-2.old.$NS.svc:2380
        resources: {requests: {cpu: 100m}}  # without it, the other tests leave them no CPU
        readinessProbe: {httpGet: {path: /health, port: 2379}, periodSeconds: 1}
        volumeMounts: [{name: data, mountPath: /data}]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes: [{name: data, emptyDir: {}}]
YAML
wait_for "three members of etcd serve" 60 rolled_out statefulsets/old
old() { "$PARTS/etcdctl" --endpoints="http://$(kn get pod old-0 -o jsonpath='{.status.podIP}'):2379" --command-timeout=60s "$@"; }
for i in $(seq 1 20); do old put "kept/$i" "$i" >/dev/null; done
id=$(old member list -w json --hex | jq -r .header.cluster_id)

tell "--- the new members join"
apply_cluster c 3 "{\"tls\": {\"mode\": \"None\"}, \"bootstrap\": {\"migrateFrom\": {\"endpoints\": [
  \"http://old-0.old.$NS.svc:2379\", \"http://old-1.old.$NS.svc:2379\", \"http://old-2.old.$NS.svc:2379\"]}}}"
beside() { status_of c .status.message | grep '3 of 3 members are serving alongside 3' >/dev/null; }
wait_for "the new members serve alongside the old ones" 180 beside
tell "status: $(status_of c .status.message)"
expect_equal "members" 6 "$(old member list | wc -l)"

tell "--- the old members are removed while a client writes"
start_writer c
kn patch etcdcluster c --type merge -p '{"spec":{"repair":{"foreignMembers":"Remove"}}}' >/dev/null
alone() { [ "$(live_members c | wc -l)" = 3 ]; }
wait_for "only the new members are left" 120 alone
wait_ready c 3 120
stop_writer
expect_equal "cluster id" "$id" "$(cluster_id c)"
expect_equal "keys" 20 "$(ectl c get kept/ --prefix --keys-only | grep -c kept/)"
wait_for "all members hold the same data" 20 members_agree c
