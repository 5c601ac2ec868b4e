# An etcd with authentication and without TLS, as Bitnami's chart installs it by default, is migrated, backed up and repaired.
# Its users keep their passwords, and authentication is never off.
# shellcheck shell=bash source=../old_etcd.sh
. "$HERE/old_etcd.sh"
# shellcheck source=../s3.sh
. "$HERE/s3.sh"

start_old_etcd
old user add root:old-password >/dev/null
old user add app:app-password >/dev/null
old role add app >/dev/null
old role grant-permission app readwrite /app/ --prefix >/dev/null
old user grant-role app app >/dev/null
old auth enable >/dev/null 2>&1
old --user app:app-password put /app/key before >/dev/null

tell "--- the operator says what it needs"
apply_cluster c 3 "{\"tls\": {\"mode\": \"None\"}, \"bootstrap\": {\"migrateFrom\": {\"endpoints\": [\"http://old-0.old.$NS.svc:2379\"]}}}"
start_minio
apply_store store
wait_for "it asks for the password" 30 says c 'Secret c-root .*spec.auth.useRootPassword'
kn create secret generic c-root --from-literal=password=wrong >/dev/null
kn patch etcdcluster c --type merge -p '{"spec": {"auth": {"useRootPassword": true}}}' >/dev/null
wait_for "it reports the wrong password" 30 says c 'authentication failed'
expect_equal "members" 3 "$(old --user root:old-password member list | wc -l)"

tell "--- the new members join, and the old ones leave"
kn patch secret c-root -p '{"stringData": {"password": "old-password"}}' >/dev/null
wait_for "the new members serve alongside the old ones" 180 says c '3 of 3 members are serving alongside 3'
expect_equal "the application's key" before "$(ectl c --user app:app-password get /app/key --print-value-only)"
kn patch etcdcluster c --type merge -p '{"spec": {"repair": {"foreignMembers": "Remove"}}}' >/dev/null
wait_ready c 3 120
expect_equal "members" 3 "$(quorate etcdctl c --root member list </dev/null | wc -l)"
refuses "a client without a user" 'user name is empty' ectl c get /app/key
refuses "another prefix" 'permission denied' ectl c --user app:app-password put /other x

tell "--- the cluster is backed up and repaired"
quorate backup c --timeout 5m
victim=$(status_of c '[.status.members[] | select(.role == "Follower")][0].name')
kn delete "pvc/$victim-data" "pod/$victim" --wait=false >/dev/null
is_gone() { lacks "$victim" status_of c '.status.members[].name'; }
wait_for "$victim is replaced" 120 is_gone
wait_ready c 3 120
ectl c --user app:app-password put /app/key after >/dev/null
