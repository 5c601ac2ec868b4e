# An etcd with mutual TLS and authentication is migrated. Its users keep their passwords, and authentication is never off.
# shellcheck shell=bash source=../old_etcd.sh
. "$HERE/old_etcd.sh"
names() { echo "DNS:*.$1.$NS.svc,DNS:*.$1.$NS.svc.cluster.local"; }

issue old old "$(names old)"
issue server members "$(names c-peer),DNS:c-client.$NS.svc,DNS:localhost"
issue peer members "$(names c-peer)"
issue client root DNS:client
start_old_etcd https
# The certificates do not name the addresses by which the test reaches the members.
as_root=(--cert "$LOGS/client.crt" --key "$LOGS/client.key" --insecure-skip-tls-verify)
old "${as_root[@]}" user add root:old-password >/dev/null
old "${as_root[@]}" user add app:app-password >/dev/null
old "${as_root[@]}" role add app >/dev/null
old "${as_root[@]}" role grant-permission app readwrite /app/ --prefix >/dev/null
old "${as_root[@]}" user grant-role app app >/dev/null
old "${as_root[@]}" auth enable >/dev/null 2>&1
old "${as_root[@]}" put /app/key before >/dev/null

kn create secret generic c-root --from-literal=password=old-password >/dev/null
apply_cluster c 3 '{"auth": {"enabled": true, "useRootPassword": true},
  "tls": {"mode": "Secrets", "secrets": {"server": {"name": "server"}, "peer": {"name": "peer"}, "client": {"name": "client"}}},
  "bootstrap": {"migrateFrom": {"endpoints": ["https://old-0.old.'"$NS"'.svc:2379"], "secretRef": {"name": "client"}}}}'
wait_for "the new members serve alongside the old ones" 180 says c '3 of 3 members are serving alongside 3'
kn patch etcdcluster c --type merge -p '{"spec": {"repair": {"foreignMembers": "Remove"}}}' >/dev/null
wait_ready c 3 120

as_app() { quorate etcdctl c --user app:app-password "$@" </dev/null; }
expect_equal "the application's key" before "$(as_app get /app/key --print-value-only)"
refuses "another prefix" 'permission denied' as_app put /other x
expect_equal "members" 3 "$(quorate etcdctl c --root member list </dev/null | wc -l)"
