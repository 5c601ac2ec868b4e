# Two real Patroni nodes with PostgreSQL keep their state in a cluster with TLS and authentication, as docs/applications/patroni.md
# describes. The primary survives a restart of all members. When it is killed, the replica takes over with all rows.
# shellcheck shell=bash source=../recipes.sh
. "$HERE/recipes.sh"
PATRONI=${PARTS%/*}/patroni-4.1.6
"$ROOT/deploy/packages.sh" postgresql >&2
POSTGRES=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1)
[ -d "$PATRONI" ] || { /usr/bin/python3 -m pip install --quiet --target "$PATRONI.new" 'patroni[etcd3,psycopg2-binary]==4.1.6' && mv "$PATRONI.new" "$PATRONI"; }

# PostgreSQL does not run as root, so its user gets a copy of everything.
WORK=$(mktemp -d) NODES=()
IN_NETWORK=(nsenter "--net=/run/netns/quorate-$(cat "${KUBECONFIG%/*}/subnet")")
tidy_up() {
  kill "${NODES[@]}" 2>/dev/null || true
  wait "${NODES[@]}" 2>/dev/null || true
  rm -rf "$WORK"
}
sql() { "${IN_NETWORK[@]}" "$POSTGRES/psql" -h 127.0.0.1 -p "1543$1" -U postgres -Atc "$2"; }
answers() { [ "$(sql "$1" "$2")" = "$3" ]; }
start_node() {
  setting . | jq --arg work "$WORK" --arg n "$1" --arg bin "$POSTGRES" --arg host "$(reachable "$(setting '.etcd3.hosts[0]')")" \
    --arg password "$(secret_value patroni-connection password)" '
    .etcd3 |= (.hosts = [$host] | .cacert = $work + .cacert | .password = $password) | . + {name: "node\($n)",
    restapi: {listen: "127.0.0.1:1800\($n)", connect_address: "127.0.0.1:1800\($n)"},
    bootstrap: {dcs: {ttl: 20, loop_wait: 2, retry_timeout: 9}},
    postgresql: {listen: "127.0.0.1:1543\($n)", connect_address: "127.0.0.1:1543\($n)", data_dir: "\($work)/node\($n)", bin_dir: $bin,
      pgpass: "\($work)/pgpass\($n)", parameters: {unix_socket_directories: $work},
      pg_hba: ["host all all 127.0.0.1/32 trust", "host replication all 127.0.0.1/32 trust"],
      authentication: {superuser: {username: "postgres"}, replication: {username: "replicator"}}}}' >"$WORK/node$1.yaml"
  (cd "$WORK" && HOME=$WORK PYTHONPATH=$WORK/python exec "${IN_NETWORK[@]}" setpriv --reuid nobody --regid nogroup --clear-groups \
    /usr/bin/python3 -m patroni "node$1.yaml") >"$LOGS/node$1.log" 2>&1 &
  NODES[$1]=$!
}

recipe patroni
mount_secret patroni-connection /etc/etcd
cp -r "$LOGS/etc" "$WORK/"
cp -r "$PATRONI" "$WORK/python"
chown -R nobody "$WORK"

start_node 1
wait_for "node1 is the primary" 60 answers 1 'select pg_is_in_recovery()' f
start_node 2
sql 1 'create table orders as select generate_series(1, 1000)' >/dev/null
wait_for "node2 replicates" 90 answers 2 'select count(*) from orders' 1000

tell "--- all members restart"
quorate restart postgres-dcs --timeout 10m
if grep -i 'demot' "$LOGS/node1.log"; then fail "the primary was demoted"; fi
sql 1 'insert into orders values (1001)' >/dev/null
wait_for "node2 replicates" 30 answers 2 'select count(*) from orders' 1001

tell "--- the primary is killed"
kill -9 "${NODES[1]}"
kill -QUIT "$(head -1 "$WORK/node1/postmaster.pid")"
wait_for "node2 is the primary" 60 answers 2 'select pg_is_in_recovery()' f
sql 2 'insert into orders values (1002)' >/dev/null
expect_equal "the leader key" node2 "$(quorate etcdctl postgres-dcs --root get /service/orders/leader --print-value-only </dev/null)"
start_node 1
wait_for "node1 follows" 90 answers 1 'select count(*) from orders' 1002
