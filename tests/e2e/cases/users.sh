# Authentication is enabled while an application writes. Users and roles are custom resources, and an application mounts
# one Secret. Permissions are enforced, passwords are rotated, and changes made with etcdctl are reverted.
declare_access() {  # declare_access KIND NAME SPEC_JSON
  jq -n --arg kind "$1" --arg name "$2" --argjson spec "$3" '{apiVersion: "quorate.dev/v1alpha1", kind: $kind,
    metadata: {name: $name}, spec: ({clusterRef: {name: "demo"}} + $spec)}' | kn apply --server-side -f - >/dev/null
}
is_kept() { object "$1" | jq -e 'any(.status.conditions[]?; .type == "Ready" and .status == "True" and .reason == "Kept")'; }
secret() { look "secrets/$1" ".data.$2 | @base64d"; }  # secret NAME KEY
# at USER LOGIN ARGUMENT...: etcdctl with the certificate in the user's Secret, and NAME:PASSWORD unless it is empty
at() {
  local folder login=$2
  folder=$(certificates "$1")
  shift 2
  "$PARTS/etcdctl" --endpoints="$url" --cacert="$folder/ca.crt" --cert="$folder/tls.crt" --key="$folder/tls.key" \
    --command-timeout=20s --dial-timeout=20s ${login:+"--user=$login"} "$@"
}
as() { local user=$1; shift; at "$user" "$user:$(secret "$user-connection" password)" "$@"; }
as_root() { at demo "root:$(secret demo-root password)" "$@"; }

apply_cluster demo 3
declare_access EtcdRole writer '{"permissions": [{"type": "ReadWrite", "prefix": "writer"}]}'
declare_access EtcdUser writer '{"roles": ["writer"], "clientCertificate": {}}'
kn create secret generic own --from-literal=password=first >/dev/null
declare_access EtcdUser guest '{"roles": ["orders"], "passwordSecretRef": {"name": "own", "key": "password"}}'
wait_ready demo 3
url=$(service_url demo)
has_certificate() { [ -e "$(certificates writer)/tls.key" ]; }
wait_for "the writer has a certificate with its name" 30 has_certificate
start_writer demo writer

tell "--- authentication is enabled, and clients need a user"
kn patch etcdcluster demo --type=merge -p '{"spec": {"auth": {"enabled": true}}}' >/dev/null
is_closed() { ! ectl demo get x; }
wait_for "a client without a user is refused" 30 is_closed
refuses "a certificate without a user" 'user name is empty|permission denied' ectl demo get x
as_root user list >/dev/null || fail "the password in the Secret demo-root is rejected"

tell "--- a pod mounts the Secret of its user, as in deploy/examples/user.yaml"
kn apply -f "$ROOT/deploy/examples/user.yaml" >/dev/null
wait_for "the user of the example is Ready" 30 is_kept etcdusers/orders
as orders put /orders/1 new >/dev/null
succeeded() { [ "$(look pods/orders .status.phase)" = Succeeded ]; }
wait_for "the pod has read its keys" 60 succeeded
refuses "a key outside the role's range" 'permission denied' as orders put /other x
refuses "reading all keys" 'permission denied' as orders get --prefix ''
refuses "the list of users" 'permission denied' as orders user list

tell "--- the role's permission is replaced with etcdctl"
# The operator reconciles the role periodically, and may revert this before the write.
is_refused_after_replacement() {
  local answer
  as_root role revoke-permission orders /orders/ --prefix >/dev/null &&
    as_root role grant-permission orders readwrite /other >/dev/null &&
    ! answer=$(as orders put /orders/2 new 2>&1) && [[ $answer == *'permission denied'* ]]
}
wait_for "a key of the application is refused" 60 is_refused_after_replacement

tell "--- meanwhile, passwords change: a generated one that is too old, and one in a Secret of your own"
old_password=$(secret orders-connection password)
kn annotate secret orders-connection --overwrite quorate.dev/password-generated=2026-01-01T00:00:00Z >/dev/null
kn patch etcduser orders --type=merge -p '{"spec": {"rotateAfter": "720h"}}' >/dev/null
has_another() { differs "$old_password" secret orders-connection password && as orders endpoint status; }
wait_for "the Secret has a new password, and the cluster accepts it" 30 has_another
refuses "the old password" 'authentication failed' at orders "orders:$old_password" get /orders/1
wait_for "the guest has the password of the Secret" 60 at guest guest:first endpoint status
kn patch secret own -p '{"stringData": {"password": "second"}}' >/dev/null
wait_for "the guest has the new password of the Secret" 60 at guest guest:second endpoint status
refuses "the guest's old password" 'authentication failed' at guest guest:first get /orders/1

wait_for "the role has the permissions of its EtcdRole again" 60 as orders put /orders/2 new
refuses "the permission that was granted with etcdctl" 'permission denied' as orders put /other x

tell "--- a deleted user loses access immediately"
kn delete etcduser guest --timeout=30s >/dev/null || fail "the user is not deleted"
refuses "the deleted user" 'authentication failed' at guest guest:second get /orders/1

tell "--- authentication is disabled again"
kn patch etcdcluster demo --type=merge -p '{"spec": {"auth": {"enabled": false}}}' >/dev/null
wait_for "a client no longer needs a user" 30 ectl demo get /orders/1
stop_writer
wait_for "all members hold the same data" 20 members_agree demo
