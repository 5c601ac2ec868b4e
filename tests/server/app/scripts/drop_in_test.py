"""Features of etcd that its operators and their scripts rely on."""
import gzip
import json
import socket
import subprocess
import unittest

from members import (
    BIN,
    CACHE,
    PATIENCE,
    MembersTest,
    accepts,
    eventually,
    http,
    install,
    isolate,
)


def raw_http(request, half_close=False):
    with socket.create_connection(("127.0.0.1", 12379), PATIENCE) as connection:
        connection.sendall(request)
        if half_close:
            connection.shutdown(socket.SHUT_WR)
        return connection.makefile("rb").read().decode()


class HttpTest(MembersTest):
    def test_requests_as_scripts_write_them(self):
        self.start()
        self.assertIn('"etcdcluster":"3.6.0"', http("/version")[1])
        self.assertIn('"health":"true"', raw_http(b"GET /health HTTP/1.0\n\n"))
        self.assertIn('"header"', raw_http(b'POST /v3/kv/%72ange HTTP/1.0\nContent-Length: 16\r\n\n{"key":\n"YQ=="\n}'))
        for path in [b"/version", b"/health", b"/metrics"] * 10:
            self.assertIn("200 OK", raw_http(b"GET " + path + b" HTTP/1.0\r\n\r\n", half_close=True))
        self.assertIn("Location: /health?a=b", raw_http(b"GET //health?a=b HTTP/1.0\r\n\r\n"))

    def test_a_watch_over_a_websocket_with_a_token(self):
        from websockets.sync.client import connect
        self.start()
        self.enable_auth()
        token = json.loads(http("/v3/auth/authenticate", {"name": "ann", "password": "ann"})[1])["token"]
        create = json.dumps({"create_request": {"key": "L2Fubi9r"}})  # /ann/k
        with connect("ws://127.0.0.1:12379/v3/watch", subprotocols=["Bearer", token]) as watch:
            watch.send([create[:9], create[9:]])
            self.assertNotIn("canceled", json.loads(watch.recv(PATIENCE))["result"])
            self.assertTrue(watch.ping().wait(PATIENCE))
            self.ctl("put", "/ann/k", "--user=ann:ann", stdin="v" * 100_000)
            self.assertEqual(len(json.loads(watch.recv(PATIENCE))["result"]["events"][0]["kv"]["value"]), 133_336)
            watch.send('{"cancel_request": {}}')
            self.assertTrue(json.loads(watch.recv(PATIENCE))["result"]["canceled"])
        eventually(lambda: self.metric("etcd_debugging_mvcc_watch_stream_total") == 0)
        with connect("ws://127.0.0.1:12379/v3/watch") as watch:
            watch.send(create)
            self.assertIn("user name is empty", watch.recv(PATIENCE))
        with connect("ws://127.0.0.1:12379/v3/kv/range", additional_headers={"Authorization": token}) as unary:
            unary.send('{"key": "L2Fubi9r", "count_only": true}')
            self.assertEqual([json.loads(message)["count"] for message in unary], ["1"])

    def test_cors_also_limits_websockets(self):
        from websockets.exceptions import InvalidStatus
        from websockets.sync.client import connect
        self.start("--cors=http://good.test:80")
        connect("ws://127.0.0.1:12379/v3/watch", origin="http://good.test:80").close()
        self.assertRaises(InvalidStatus, connect, "ws://127.0.0.1:12379/v3/watch", origin="http://bad.test:80")

    def test_reflection_lets_a_client_without_proto_files_call_a_method(self):
        import grpc
        from google.protobuf import descriptor_pool, message_factory
        from grpc_reflection.v1alpha.proto_reflection_descriptor_database import (
            ProtoReflectionDescriptorDatabase,
        )
        self.start()
        with grpc.insecure_channel("127.0.0.1:12379") as channel:
            database = ProtoReflectionDescriptorDatabase(channel)
            pool = descriptor_pool.DescriptorPool(database)
            self.assertEqual(len([pool.FindServiceByName(name) for name in database.get_services()]), 10)
            self.assertRaises(KeyError, pool.FindServiceByName, "no.Such")
            status = message_factory.GetMessageClass(pool.FindMessageTypeByName("etcdserverpb.StatusResponse"))
            response = status.FromString(channel.unary_unary("/etcdserverpb.Maintenance/Status")(b""))
            self.assertRegex(response.version, r"^3\.6\.")


class LogTest(MembersTest):
    def lines(self, message):
        return [line for line in map(json.loads, self.log().splitlines()) if line["msg"] == message]

    def test_slow_requests_are_logged_without_values_and_not_without_limit(self):
        self.start("--warning-apply-duration=1ns", "--warning-unary-request-duration=1ns")
        self.ctl("put", "k", "secret")
        for _ in range(15):
            self.ctl("get", "k")
        slow = {line["prefix"]: line["request"] for line in self.lines("apply request took too long")}
        self.assertEqual(slow["read-only range "], 'key:"k"')
        self.assertIn('put:<key:"k" value_size:6>', slow[""])
        self.assertEqual(self.lines("request stats")[0]["response type"], "/etcdserverpb.KV/Put")
        self.assertEqual(len(self.lines("request stats")), 10)
        self.assertNotIn("secret", self.log())

    def test_root_changes_the_log_level(self):
        self.start()
        self.assertEqual(http("/config/local/log", {"Level": "DEBUG"}, "PUT")[0], 204)
        self.ctl("get", "k")
        self.assertEqual([line["level"] for line in self.lines("request stats")], ["debug"])
        self.assertEqual(http("/config/local/log", {"Level": "loud"}, "PUT")[0], 400)
        self.enable_auth()
        self.assertEqual(http("/config/local/log", {"Level": "ERROR"}, "PUT")[0], 403)
        self.assertIn("permission denied", self.run_ctl("log-level", "error", "--user=ann:ann").stderr)
        self.ctl("log-level", "error", "--user=root:root")
        before = self.log()
        self.ctl("get", "k", "--user=root:root")
        self.assertEqual(self.log(), before)

    def test_the_log_is_rotated_compressed_and_pruned(self):
        logs = self.work / "logs"
        logs.mkdir()
        expired, foreign = logs / "m1-2001-01-01T00-00-00.000.log", logs / "m2-2001-01-01T00-00-00.000.log"
        expired.touch()
        foreign.touch()
        self.start("--log-level=debug", "--log-outputs=logs/m1.log", "--enable-log-rotation",
                   '--log-rotation-config-json={"maxsize": 1, "maxage": 7, "maxbackups": 2, "compress": true}')
        eventually(lambda: not expired.exists())
        for _ in range(3000):
            http("/v3/kv/range", {"key": "AAAA" * 100})
        eventually(lambda: [path.suffix for path in logs.glob("m1-*")] == [".gz", ".gz"])
        for path in logs.glob("m1-*"):
            text = gzip.decompress(path.read_bytes())
            self.assertTrue(1_000_000 < len(text) <= 2**20 and all(map(json.loads, text.splitlines())))
        self.assertTrue(foreign.exists())


class ClusterTest(MembersTest):
    def test_with_checkpoints_a_new_leader_continues_a_lease_unless_it_was_renewed(self):
        self.start("--feature-gates=LeaseCheckpoint=true", "--quorate-lease-checkpoint-interval=2s", size=3)
        aging, renewed = (self.ctl("lease", "grant", "600").split()[1] for _ in range(2))

        def ttl(lease):
            return self.ctl_json("lease", "timetolive", lease)["ttl"]

        # Over 13 s have passed then. The last checkpoint can be a whole interval old, and is rounded up.
        eventually(lambda: ttl(aging) <= 586)
        self.ctl("lease", "keep-alive", "--once", renewed)
        statuses = {number: self.ctl_json("endpoint", "status", member=number)[0]["Status"] for number in (1, 2, 3)}
        leader = next(number for number, one in statuses.items() if one["leader"] == one["header"]["member_id"])
        self.ctl("move-leader", f"{statuses[leader % 3 + 1]['header']['member_id']:x}", member=leader)
        self.assertLessEqual(ttl(aging), 597)
        self.assertGreaterEqual(ttl(renewed) - ttl(aging), 6)

    def test_snapshots_and_compactions_are_counted(self):
        flags = ["--snapshot-count=10", "--snapshot-catchup-entries=1"]
        self.start(*flags, size=3)
        self.members[3].kill()
        self.members[3].wait()
        eventually(lambda: self.run_ctl("put", "k", "v").returncode == 0)
        for _ in range(40):
            self.ctl("put", "k", "v")
        self.ctl("compact", "21", "--physical")
        self.assertEqual(self.metric("etcd_debugging_mvcc_db_compaction_keys_total"), 19)
        self.assertEqual(self.metric("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count"), 1)
        self.assertGreater(self.metric('etcd_server_apply_duration_seconds_count{op="Put",success="true",version="v3"}'), 40)
        # A leader keeps the entries that member 3 lacks until a flush in the background has ended.
        eventually(lambda: self.ctl("put", "k", "v") and all(
            self.log(name).count("compacted Raft logs") >= 3 for name in ("m1", "m2")))
        for number in 1, 2:
            self.members[number].terminate()
            self.members[number].wait()
            self.start_member(number, 3, *flags)
        eventually(lambda: self.run_ctl("put", "k", "v").returncode == 0)
        self.start_member(3, 3, *flags)
        self.await_member(3)
        # Each new leader may send one.
        eventually(lambda: self.metric("etcd_snap_db_save_total_duration_seconds_count", member=3))
        self.assertRegex(http("/metrics", member=3)[1], r'etcd_network_snapshot_receive_success\{From="\w+"\} 1')

    def test_the_gateway_spreads_connections_and_skips_a_dead_member(self):
        self.start(size=3)
        gateway = self.launch("gateway", BIN / "quorate-server", "gateway", "start", "--listen-addr", "127.0.0.1:42379",
                              "--endpoints=127.0.0.1:12379,http://127.0.0.1:22379", "--endpoints=localhost:32379")
        eventually(lambda: accepts(42379))
        self.ctl("put", "k", stdin="v" * 1_000_000, member=4)

        def reached():
            return {self.ctl_json("get", "k", "--consistency=s", member=4)["header"]["member_id"] for _ in range(6)}

        self.assertEqual(len(reached()), 3)
        self.members[2].kill()
        self.members[2].wait()
        self.assertEqual(len(reached()), 2)
        self.assertEqual(self.log("gateway").count("deactivated endpoint"), 1)
        gateway.terminate()
        self.assertEqual(gateway.wait(), 0)

    def test_the_grpc_proxy_of_etcd_works_in_front_of_a_member(self):
        self.start()
        self.launch("proxy", CACHE / "parts/etcd", "grpc-proxy", "start", "--listen-addr=127.0.0.1:42379",
                    "--endpoints=127.0.0.1:12379", "--namespace=/app/")
        eventually(lambda: accepts(42379))
        self.ctl("put", "k", "through-the-proxy", member=4)
        self.assertEqual(self.ctl("get", "/app/k", "--print-value-only"), "through-the-proxy\n")
        self.assertEqual(self.ctl("lock", "l", "echo", "held", member=4), "held\n")
        self.launch("watch", BIN / "quoratectl", "--endpoints=127.0.0.1:42379", "watch", "k", "--rev=1")
        eventually(lambda: "through-the-proxy" in self.log("watch"))


class CommandLineTest(MembersTest):
    def test_mistakes_are_refused_with_their_reason(self):
        for words, reason in [(["grpc-proxy", "start"], "works in front of it"),
                              (["gateway", "start", "--endpoints=localhost:23790"], "should not resolve to the gateway"),
                              (["gateway", "start", "--endpoint=a:1"], "unknown flag"),
                              (["--enable-log-rotation"], "requires a single file path"),
                              (["--enable-log-rotation", "--log-outputs=a", '--log-rotation-config-json={"maxage":"7"}'],
                               "maxage must be a whole number")]:
            done = subprocess.run([BIN / "quorate-server", *words], capture_output=True, text=True, cwd=self.work,
                                  timeout=PATIENCE, check=False)
            self.assertTrue(done.returncode != 0 and reason in done.stderr, done)

    def test_a_configuration_file_with_merge_keys_and_keys_of_old_releases(self):
        (self.work / "etcd.yml").write_text("""
<<: {name: merged, log-level: warn}
log-level: info
listen-client-urls: http://127.0.0.1:12379
client-transport-security: &tls
  ca-file: ca.crt
  auto-tls: false
peer-transport-security:
  <<: *tls
  peer-client-cert-auth: false
""")
        self.launch("m1", BIN / "quorate-server", "--config-file=etcd.yml", "--max-txn-ops=1")
        self.await_member(1)
        self.assertIn('"name":"merged"', self.log())
        self.assertIn("ignored: --max-txn-ops", self.log())

    def test_the_command_lines_of_scripts(self):
        (self.work / "key").write_text("secret")
        self.members[1] = self.launch("m1", "bash", "-c", f"""ETCD_INITIAL_CORRUPT_CHECK=true exec {BIN}/quorate-server \
            --experimental-initial-corrupt-check --auth-token=jwt,sign-method=HS256,priv-key=/dev/fd/7 7< <(cat key) \
            --listen-client-urls=http://127.0.0.1:12379 --advertise-client-urls=http://127.0.0.1:12379""")
        self.await_member(1)
        missing = "Error: EOF: the failure requests are missing; if there are none, add an empty line\n"
        cut = self.run_ctl("txn", stdin="\nput cut short\n\n")
        self.assertEqual((cut.returncode, cut.stderr, self.ctl("get", "cut")), (3, missing, ""))
        for endpoints in "HTTP://127.0.0.1:12379", "127.0.0.1:12379,", "[127.0.0.1]:12379":
            subprocess.run([BIN / "etcdctl", "--endpoints", endpoints, "get", "k"], check=True)
        self.ctl("snapshot", "save", "s.db")
        self.ctl("snapshot", "restore", "s.db", "--data-dir=restored", "--wal-dir=log/")
        self.assertEqual(len(list((self.work / "log").glob("*.wal"))), 1)


if __name__ == "__main__":
    install("grpcio==1.86.0", "grpcio-reflection==1.86.0", "websockets==15.0.1")
    isolate()
    unittest.main()
