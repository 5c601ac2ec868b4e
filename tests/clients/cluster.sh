# cluster.sh: three members with TLS for clients and peers, and authentication. Sourced by run and disturb.
#
# The directory $CLUSTER holds the certificates, data, logs, and NAME.pid for each process. Clients reach member N through
# the process "proxyN", so that their connections can be cut while the member keeps running.
# REQUIRES: HERE, CLUSTER, BIN, and deploy/lib/output.sh.

# free_ports COUNT: keeps each port open until all are chosen, so that they differ.
free_ports() {
  python3 -c '
import socket, sys
sockets = [socket.socket() for _ in range(int(sys.argv[1]))]
for s in sockets: s.bind(("127.0.0.1", 0))
print(*(s.getsockname()[1] for s in sockets))' "$1"
}

port() { cat "$CLUSTER/$1.port"; }  # port client1|peer1|proxy1: and so on

make_certificate() {  # make_certificate FILE KEY-FILE NAME OPTION...
  local certificate=$1 key=$2 name=$3
  shift 3
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj "/CN=$name" \
    -keyout "$CLUSTER/$key" -out "$CLUSTER/$certificate" "$@" 2>"$CLUSTER/openssl.log" ||
    { show_log "$CLUSTER/openssl.log"; die "openssl made no certificate; see above"; }
}

# issue FILE NAME: a certificate of the cluster's CA for that common name. It replaces the old file atomically.
issue() {
  make_certificate "$1.crt.new" "$1.key.new" "$2" -CA "$CLUSTER/ca.crt" -CAkey "$CLUSTER/ca.key" -extensions usr_cert \
    -addext subjectAltName=DNS:localhost,IP:127.0.0.1
  mv "$CLUSTER/$1.key.new" "$CLUSTER/$1.key"
  mv "$CLUSTER/$1.crt.new" "$CLUSTER/$1.crt"
}

# launch NAME COMMAND...: runs it in the background, with the caller's descriptors closed, because the caller may wait for EOF.
launch() {
  local name=$1
  shift
  "$@" </dev/null >>"$CLUSTER/$name.log" 2>&1 &
  echo $! >"$CLUSTER/$name.pid"
  disown  # or this shell reports each process that is killed
}

# finish NAME: kills the process and waits until it has exited. On a busy machine that takes a while, during which its
# port still accepts connections.
finish() {
  local pid
  pid=$(cat "$CLUSTER/$1.pid")
  kill -KILL "$pid" 2>/dev/null || true
  while grep -qsE '^State:[[:space:]]+[^ZX[:space:]]' "/proc/$pid/status"; do sleep 0.02; done
  rm -f "$CLUSTER/$1.pid"
}

accepts() { : <"/dev/tcp/127.0.0.1/$(port "$1")"; }

start_proxy() {
  launch "proxy$1" python3 "$HERE/forward.py" "$(port "proxy$1")" "$(port "client$1")"
  wait_until "an open port of proxy$1" 20 "$CLUSTER/proxy$1.log" accepts "proxy$1"
}

start_member() {
  local i=$1 all
  all="m1=https://127.0.0.1:$(port peer1),m2=https://127.0.0.1:$(port peer2),m3=https://127.0.0.1:$(port peer3)"
  launch "m$i" "$BIN/quorate-server" --name "m$i" --data-dir "$CLUSTER/m$i.data" --log-level warn --initial-cluster "$all" \
    --cert-file "$CLUSTER/m$i.crt" --key-file "$CLUSTER/m$i.key" --trusted-ca-file "$CLUSTER/ca.crt" --client-cert-auth \
    --peer-cert-file "$CLUSTER/m$i.crt" --peer-key-file "$CLUSTER/m$i.key" --peer-trusted-ca-file "$CLUSTER/ca.crt" \
    --peer-client-cert-auth \
    --listen-client-urls "https://127.0.0.1:$(port "client$i")" --advertise-client-urls "https://127.0.0.1:$(port "proxy$i")" \
    --listen-peer-urls "https://127.0.0.1:$(port "peer$i")" --initial-advertise-peer-urls "https://127.0.0.1:$(port "peer$i")"
}

# endpoints: where clients reach the members.
endpoints() { printf 'https://127.0.0.1:%s,https://127.0.0.1:%s,https://127.0.0.1:%s' "$(port proxy1)" "$(port proxy2)" "$(port proxy3)"; }

# ctl COMMAND...: runs quoratectl as root, authenticated by the certificate's common name.
ctl() {
  "$BIN/quoratectl" --endpoints "$(endpoints)" \
    --cacert "$CLUSTER/ca.crt" --cert "$CLUSTER/root.crt" --key "$CLUSTER/root.key" "$@"
}

# start_missing: starts every member and proxy that is not running, and waits until all members are healthy.
start_missing() {
  local i
  for i in 1 2 3; do [ -f "$CLUSTER/m$i.pid" ] || start_member "$i"; done
  for i in 1 2 3; do [ -f "$CLUSTER/proxy$i.pid" ] || start_proxy "$i"; done
  for i in 1 2 3; do wait_until "an open port of m$i" 30 "$CLUSTER/m$i.log" accepts "client$i"; done
  wait_until "three healthy members" 30 "$CLUSTER/m1.log" ctl endpoint health
}

# form_cluster: new certificates and members. Two users may use the keys below clients/ and no others: "visitor", who has a password,
# and "machine", who has only a certificate.
form_cluster() {
  local ports name i=0
  read -r -a ports < <(free_ports 9)
  for name in client1 client2 client3 peer1 peer2 peer3 proxy1 proxy2 proxy3; do
    echo "${ports[i++]}" >"$CLUSTER/$name.port"
  done
  make_certificate ca.crt ca.key ca
  for name in m1 m2 m3; do issue "$name" member; done
  for name in root machine nobody; do issue "$name" "$name"; done
  start_missing
  {
    ctl user add root --no-password
    ctl user grant-role root root
    ctl role add clients
    ctl role grant-permission clients readwrite clients/ --prefix
    ctl user add visitor --new-user-password "let me in"
    ctl user grant-role visitor clients
    ctl user add machine --no-password
    ctl user grant-role machine clients
    ctl auth enable
  } >"$CLUSTER/users.log" 2>&1 || { show_log "$CLUSTER/users.log"; die "quoratectl could not set up the users"; }
}

end_cluster() {
  local file
  for file in "$CLUSTER"/*.pid; do
    [ ! -f "$file" ] || finish "$(basename "$file" .pid)"
  done
}
