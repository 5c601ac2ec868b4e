# The image: small, not root, content with a read-only root file system, and every name of its programs answers. Its default
# command serves, and it lists its static libraries.
archive=${PARTS%/*}/images/quorate-$VERSION.tar
[ -s "$archive" ] || fail "no image archive $archive"
size=$(($(stat -c %s "$archive") / 1000000))
tell "the image has $size MB unpacked"
((size < 250)) || fail "$size MB; 250 are allowed"

kn apply -f - >/dev/null <<YAML
apiVersion: v1
kind: Pod
metadata: {name: look, annotations: {kubectl.kubernetes.io/default-container: look}}
spec:
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  terminationGracePeriodSeconds: 0
  containers:
  - name: look
    image: quorate.invalid/quorate:$VERSION
    imagePullPolicy: Never
    command: [sleep, "300"]
    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
  - name: default-command
    image: quorate.invalid/quorate:$VERSION
    imagePullPolicy: Never
    readinessProbe: {exec: {command: [etcdctl, put, k, v]}, periodSeconds: 1, timeoutSeconds: 10}
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
YAML
kn wait --for=condition=Ready pod/look --timeout=90s >/dev/null
expect_equal "user" 65532 "$(kn exec look -- id -u)"
refuses "a write to the root file system" 'read-only file system|permission denied' kn exec look -- sh -c ': >/usr/local/bin/x'
for package in librocksdb-dev libgrpc-dev libprotobuf-dev nlohmann-json3-dev; do
  kn exec look -- grep -qx "Package: $package" /var/lib/dpkg/status.d/quorate-linked || fail "scanners do not see $package"
done
for program in etcd quorate-server quorate-operator; do
  expect_match "$program --version" '[0-9]+\.[0-9]+\.[0-9]+' "$(kn exec look -- $program --version 2>&1)"
done
for program in etcdctl etcdutl quoratectl; do
  expect_match "$program version" '[0-9]+\.[0-9]+\.[0-9]+' "$(kn exec look -- $program version 2>&1)"
done
