# One bit flips in a database file of the running leader. That member exits and is replaced, the others are left alone, and
# every member ends with every key.
#
# The database is flushed to a file soon, and its caches are too small for the values, so that every read needs the file.
apply_cluster c 3 '{"config": {"snapshotCount": 100, "extraArgs": {"quorate-cache-bytes": "4194304"}}}'
wait_ready c 3
put_large_values() {
  local i
  {
    echo
    for i in {1..15}; do echo "put data/$i $(head -c 60000 /dev/urandom | base64 -w0)"; done
    printf '\n\n'
  } | ectl c txn >/dev/null
}
read_at() { ectl_at c "$(pod_url "$1")" --insecure-skip-tls-verify get data/ --prefix --consistency=s; }
put_large_values
leader=$(leader_pod c)
damaged=$(member_id c "$leader")
mapfile -t others < <(member_pods c | grep -vx "$leader")
containers() { local pod; for pod in "${others[@]}"; do look "pods/$pod" '.status.containerStatuses[0].containerID'; done; }
untouched=$(containers)
read_at "$leader" >"$LOGS/expected.txt"
expect_equal "keys" 15 "$(grep -c '^data/[0-9]*$' "$LOGS/expected.txt")"

start_writer c
large_file() { kn exec "$leader" -- find /var/lib/quorate/data/member/store -name '*.sst' -size +500k | grep .; }
wait_for "the values are in a file" 60 large_file
stop_writer

# A compaction may replace the file before it is read, so this is repeated until a read fails.
flip_and_read() {
  # shellcheck disable=SC2016  # the pod's shell expands these
  kn exec "$leader" -- sh -ec '
    for file in $(find /var/lib/quorate/data/member/store -name "*.sst" -size +500k); do
      byte=$(od -An -tu1 -j300000 -N1 "$file")
      printf "\\$(printf %o $((byte ^ 1)))" | dd of="$file" bs=1 seek=300000 conv=notrunc
    done' 2>>"$LOGS/flip.txt" || true
  read_at "$leader" >"$LOGS/read.txt" 2>"$LOGS/read-error.txt" || return 0
  cmp -s "$LOGS/expected.txt" "$LOGS/read.txt" || touch "$LOGS/wrong-data"
  return 1
}
wait_for "a read meets the flipped bit" 20 flip_and_read
[ ! -e "$LOGS/wrong-data" ] || fail "the damaged member served wrong data"

replaced() { local members; members=$(live_members c) && [[ $members != *" $damaged"* ]]; }
wait_for "the damaged member is removed" 120 replaced
pod_gone() { lacks "$leader" member_pods c; }
wait_for "its pod is deleted" 60 pod_gone
wait_ready c 3
expect_match "the reason for the replacement" 'exit code 11' "$(look events '.items[].message')"
expect_equal "the containers of the other members" "$untouched" "$(containers)"
wait_for "all members hold the same data" 20 members_agree c
expect_equal "pods" 3 "$(member_pods c | wc -l)"
pods=$(member_pods c)
for pod in $pods; do
  read_at "$pod" | cmp - "$LOGS/expected.txt" || fail "$pod does not have every key"
done
expect_nothing "alarms" ectl c alarm list
