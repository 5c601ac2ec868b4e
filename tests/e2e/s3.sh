# s3.sh: MinIO in the test's namespace, and a small S3 client made of curl. Sourced by tests that need a store.

S3_USER=story S3_PASSWORD=${S3_PASSWORD:-secret-$(openssl rand -hex 12)} BUCKET=backups

# Each namespace with an EtcdBackupStore needs them.
apply_credentials() {
  kn create secret generic s3-credentials --from-literal=AWS_ACCESS_KEY_ID=$S3_USER \
    --from-literal=AWS_SECRET_ACCESS_KEY=$S3_PASSWORD >/dev/null
}

start_minio() {
  S3_HOST=minio.$NS.svc
  apply_credentials
  kn apply -f - >/dev/null <<YAML
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: minio}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: minio}
spec: {selector: {app: minio}, ports: [{port: 9000}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: minio}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: minio}}
  template:
    metadata: {labels: {app: minio}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 2
      containers:
      - name: minio
        image: quorate.dev/test-minio:1
        imagePullPolicy: Never
        args: [server, /data, --address, "\$(POD_IP):9000"]
        env:
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: MINIO_ROOT_USER, value: $S3_USER}
        - {name: MINIO_ROOT_PASSWORD, value: $S3_PASSWORD}
        - {name: MINIO_BROWSER, value: "off"}  # the console would listen on all addresses
        - {name: MINIO_UPDATE, value: "off"}
        - {name: HOME, value: /data}
        volumeMounts: [{name: data, mountPath: /data}]
        resources: {requests: {cpu: 100m}}  # without it, the other tests leave it no CPU
        # Not health/ready: that says 200 while S3's requests still get 503.
        startupProbe: {httpGet: {path: /minio/health/cluster, port: 9000}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 180}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes: [{name: data, persistentVolumeClaim: {claimName: minio}}]
YAML
  wait_for "MinIO runs" 180 rolled_out deployments/minio
  S3_URL=http://$(look services/minio .spec.clusterIP):9000
  wait_for "the bucket exists" 60 make_bucket
}

make_bucket() { s3 GET "/$BUCKET?list-type=2" || s3 PUT "/$BUCKET"; }

# s3 METHOD PATH_AND_QUERY [FILE]: one signed request; the body on stdout. The query must come sorted and encoded.
s3() {
  local hash=e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855 body=()
  if [ -n "${3:-}" ]; then
    hash=$(sha256sum "$3" | cut -d' ' -f1)
    body=(--data-binary "@$3" -H 'Content-Type: application/octet-stream')
  fi
  curl -sS --fail --noproxy '*' --max-time 20 -X "$1" --aws-sigv4 aws:amz:us-east-1:s3 --user "$S3_USER:$S3_PASSWORD" \
    -H "x-amz-content-sha256: $hash" "${body[@]}" "$S3_URL$2"
}

# s3_keys: every key in the bucket, sorted.
s3_keys() { s3 GET "/$BUCKET?list-type=2" | { grep -o '<Key>[^<]*</Key>' || true; } | sed 's/<[^>]*>//g' | sort; }
backups_stored() { s3_keys | { grep -c '/manifest.json$' || true; }; }

# apply_store NAME [SECRET]
apply_store() {
  jq -n --arg name "$1" --arg secret "${2:-s3-credentials}" --arg bucket $BUCKET --arg endpoint "http://$S3_HOST:9000" '
    {apiVersion: "quorate.dev/v1alpha1", kind: "EtcdBackupStore", metadata: {name: $name},
     spec: {s3: {bucket: $bucket, prefix: "stories", endpoint: $endpoint, credentialsSecretRef: {name: $secret}}}}' |
    kn apply --server-side -f - >/dev/null
}
# apply_backup NAME CLUSTER STORE [DEADLINE]
apply_backup() {
  jq -n --arg name "$1" --arg cluster "$2" --arg store "$3" --arg deadline "${4:-1m}" '
    {apiVersion: "quorate.dev/v1alpha1", kind: "EtcdBackup", metadata: {name: $name},
     spec: {clusterRef: {name: $cluster}, storeRef: {name: $store}, deadline: $deadline, retries: 0}}' | kn apply --server-side -f - >/dev/null
}
backup_phase() { look "etcdbackups/$1" .status.phase; }
backup_is() { [ "$(backup_phase "$1")" = "$2" ]; }
backup_says() { kn get etcdbackup "$1" -o json | jq -r '"\(.status.reason // "") \(.status.message // "")"'; }
