"""quoratectl top, backup top, backup changes, and the metrics by prefix."""
import base64
import json
import os
import pty
import socket
import subprocess
import unittest

from members import BIN, CACHE, MembersTest, eventually, http, isolate

SECRET = "a-value-that-must-not-be-shown"
ROW = 48  # bytes that a revision takes beside its key and value


def encode(text):
    return base64.b64encode(text.encode()).decode()


def names(rows):
    return [row["name"] for row in rows]


class TopTest(MembersTest):
    def fill(self):
        for key in "/registry/pods/a/1", "/registry/pods/a/1", "/registry/pods/b/2", "/registry/minions/n", "plain":
            self.ctl("put", key, SECRET)
        self.ctl("del", "plain")

    def test_sizes_by_prefix_are_exact_and_shrink_with_a_compaction(self):
        self.start()
        self.fill()
        pod = ROW + len("/registry/pods/a/1") + len(SECRET)
        size = self.ctl_json("top")["size"]
        self.assertEqual(size["prefixes"][0], {"prefix": "/registry/pods/", "resource": "pods", "bytes": 3 * pod,
                                               "keys": 2, "oldRevisions": 1, "oldBytes": pod})
        self.assertEqual([(row["prefix"], row.get("resource"), row["keys"]) for row in size["prefixes"][1:]],
                         [("", None, 0), ("/registry/minions/", "nodes", 1)])
        self.assertEqual(self.metric('quorate_prefix_bytes{prefix="/registry/pods/",resource="pods"}'), 3 * pod)
        self.assertEqual(self.metric("etcd_debugging_mvcc_keys_total"), 3)
        below = self.ctl_json("top", "--prefix=/registry/pods/", "--limit=1")["size"]
        self.assertEqual((below["prefixes"][0]["prefix"], below["other"]["bytes"]), ("/registry/pods/a/", pod))
        self.ctl("put", "last", "")
        self.ctl("compact", "8", "--physical")
        self.assertEqual(self.ctl_json("top")["size"]["total"]["oldRevisions"], 0)

    def test_a_snapshot_a_backup_and_a_snapshot_of_etcd_give_the_same_sizes(self):
        self.start()
        self.fill()
        live = {"size": self.ctl_json("top")["size"]}
        self.ctl("snapshot", "save", "quorate.db")
        self.ctl("backup", "save", f"--store=dir://{self.work}/store")
        self.members[1].kill()
        self.members[1].wait()
        self.assertEqual(self.ctl_json("top", "--snapshot=quorate.db"), live)
        self.assertEqual(self.ctl_json("backup", "top", "latest", f"--store=dir://{self.work}/store"), live)
        self.start("--data-dir=etcd", server=CACHE / "parts/etcd")
        self.fill()
        self.assertIn("use --snapshot", self.run_ctl("top").stderr)
        self.ctl("snapshot", "save", "etcd.db")
        self.assertEqual(self.ctl_json("top", "--snapshot=etcd.db"), live)

    def test_a_bumped_revision_adds_no_key_and_a_damaged_snapshot_is_refused(self):
        self.start()
        self.fill()
        self.ctl("snapshot", "save", "s.db")
        self.members[1].kill()
        self.members[1].wait()
        peer = "http://127.0.0.1:12380"
        self.ctl("snapshot", "restore", "s.db", "--data-dir=restored", "--bump-revision=1000", "--mark-compacted",
                 "--name=m1", f"--initial-cluster=m1={peer}", f"--initial-advertise-peer-urls={peer}")
        self.start("--data-dir=restored")
        self.assertEqual((self.ctl_json("top")["size"]["total"]["keys"], self.metric("etcd_debugging_mvcc_keys_total")),
                         (3, 3))
        (self.work / "damaged.db").write_bytes((self.work / "s.db").read_bytes().replace(b"minions", b"MINIONS"))
        self.assertIn("is damaged", self.run_ctl("top", "--snapshot=damaged.db").stderr)

    def test_without_a_quorum_it_shows_the_members_that_are_left(self):
        self.start(size=3)
        for number in 2, 3:
            self.members[number].kill()
            self.members[number].wait()
        done = self.run_ctl("top", "--cluster", "-w", "json")
        self.assertEqual([len(json.loads(done.stdout)[field]) for field in ("members", "errors")], [1, 2])

    def test_at_debug_level_slow_requests_are_logged_without_a_limit(self):
        self.start("--log-level=debug", "--warning-unary-request-duration=1ns")
        for _ in range(15):
            http("/v3/kv/put", {"key": encode("k")})
        self.assertEqual(self.log().count('"/etcdserverpb.KV/Put"'), 15)

    def test_the_load_of_all_members_is_summed_by_key_user_and_client(self):
        self.start(size=3)
        self.enable_auth()
        token = {"Authorization": json.loads(http("/v3/auth/authenticate", {"name": "ann", "password": "ann"})[1])["token"]}

        def report(order):
            for member in 1, 2, 3:
                for _ in range(4):
                    http("/v3/kv/put", {"key": encode("/ann/hot"), "value": encode(SECRET)}, member=member, headers=token)
            for _ in range(6):
                http("/v3/kv/range", {"key": encode("/ann/read")}, headers=token)
            http("/v3/kv/put", {"key": encode("/ann/large"), "value": encode(SECRET * 1000)}, headers=token)
            return self.ctl_json("top", "--cluster", "--user=root:root", "--sort", order)

        for order, key in ("writes", "/ann/hot"), ("reads", "/ann/read"), ("bytes", "/ann/large"):
            found = report(order)
            self.assertEqual(names(found["keys"])[0], key)
        self.assertEqual((len(found["members"]), names(found["users"])[0], names(found["clients"])),
                         (3, "ann", ["127.0.0.1"]))
        shown = self.ctl("top", "--cluster", "--user=root:root", "--limit=100")
        self.assertIn("value_size:", shown)
        self.assertNotIn(SECRET, shown + json.dumps(found))
        self.assertIn("1 of 3 members", self.ctl("top", "--user=root:root"))

    def test_with_authentication_only_root_sees_prefixes(self):
        self.start()
        self.fill()
        self.enable_auth()
        self.assertIn("permission denied", self.run_ctl("top", "--user=ann:ann").stderr)
        self.assertIn("user name is empty", self.run_ctl("top").stderr)
        self.assertNotIn("quorate_prefix", http("/metrics")[1])

    def test_with_client_certificates_the_metrics_name_no_prefix(self):
        for member, flags in ((1, ["--quorate-prefix-metrics=on"]), (2, [])):
            self.start_member(member, 2, "--client-cert-auth", *flags)
        self.await_member(1)
        self.await_member(2)
        self.ctl("put", "/customers/acme/plan", "gold")
        self.ctl("get", "/customers/acme/plan", member=2)
        http("/metrics", member=2)  # would start a count
        eventually(lambda: "/customers/" in http("/metrics")[1])
        self.assertNotIn("/customers/", http("/metrics", member=2)[1])

    def test_a_watcher_that_does_not_read_is_named(self):
        self.start()
        with socket.create_connection(("127.0.0.1", 12379)) as stalled:
            body = json.dumps({"create_request": {"key": encode("/w/"), "range_end": encode("/w0")}})
            stalled.sendall(f"POST /v3/watch HTTP/1.1\r\nHost: a\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
            stalled.recv(1)
            for _ in range(250):  # a stream may have 129 revisions unread, besides those in its socket
                http("/v3/kv/put", {"key": encode("/w/k"), "value": encode("x" * 120_000)})
            watcher = self.ctl_json("top")["watchers"]["lagging"][0]
            self.assertEqual((watcher["key"], watcher["blocked"], watcher["client"]),
                             ("/w/*", True, f"127.0.0.1:{stalled.getsockname()[1]}"))
            self.assertGreater(watcher["revisionsBehind"], 5)
            self.assertGreater(self.metric("etcd_debugging_mvcc_pending_events_total"), 0)

    def test_on_a_terminal_it_updates_until_a_signal_and_escapes_keys(self):
        self.start()
        self.ctl("put", "\x1b]0;title\x07", "v")
        terminal, device = pty.openpty()
        with subprocess.Popen([BIN / "quoratectl", "--endpoints=127.0.0.1:12379", "top", "--interval=100ms"],
                              stdout=device) as top:
            seen = b""
            while seen.count(b"\x1b[2J") < 3:
                seen += os.read(terminal, 65536)
            top.terminate()
        os.close(terminal)
        os.close(device)
        self.assertEqual(top.returncode, 0)
        screen = seen.split(b"\x1b[2J")[1].decode().splitlines()
        self.assertLess(len(screen), 24)
        self.assertLessEqual(max(map(len, screen)), 80)
        self.assertIn(rb"\x1b]0;title\x07", seen)


class ChangesTest(MembersTest):
    def test_the_revision_before_a_listed_deletion_restores_the_keys(self):
        self.start()
        store = f"--store=dir://{self.work}/store"
        self.ctl("backup", "save", store)
        self.assertIn("BackupNotFound: no archive", self.run_ctl("backup", "changes", store).stderr)
        self.launch("archiver", BIN / "quoratectl", "--endpoints=127.0.0.1:12379", "backup", "archive", store,
                    "--interval=100ms")
        for key in "/config/a", "/other", "/config/b", "/config/c":
            self.ctl("put", key, SECRET)
        self.ctl("del", "/config/", "--prefix")
        search = ["backup", "changes", store, "--prefix=/config/"]
        eventually(lambda: "DELETE" in self.run_ctl(*search).stdout)
        found = self.ctl_json(*search)["revisions"]
        self.assertEqual([(one["revision"], one["puts"], one["deletions"]) for one in found],
                         [(2, 1, 0), (4, 1, 0), (5, 1, 0), (6, 0, 3)])
        self.assertEqual(self.ctl_json(*search, "--since", found[-1]["time"])["revisions"][-1], found[-1])
        self.assertEqual(self.ctl_json(*search, "--until=1h")["revisions"], [])
        self.assertTrue(self.ctl_json(*search, "--limit=3")["truncated"])
        listed = self.run_ctl(*search, "--deletions", "--names=1")
        self.assertEqual([line.split(", ")[3:] for line in listed.stdout.splitlines()],
                         [["DELETE", "/config/a"], ["DELETE", "(2 more)"]])
        self.ctl("put", "/config/later", "kept")
        recommended = listed.stderr.split("restore with:\n")[1].splitlines()[0].split()
        self.ctl("backup", "restore-keys", "latest", store, *recommended)
        self.assertEqual(self.ctl("get", "/config/", "--prefix", "--print-value-only").split(), [SECRET] * 3 + ["kept"])
        advice = listed.stderr.split("use ")[-1].rstrip(".\n").split()
        self.ctl("backup", "put-back", "latest", "/config/", "--prefix", store, *advice)
        self.assertEqual(self.ctl("get", "/config/", "--prefix", "--print-value-only").split(), [SECRET] * 3)
        for key in "/odd/it's $a", "/odd/it's $b":
            self.ctl("put", key, SECRET)
        self.ctl("del", "/odd/", "--prefix")
        quoted = r"--prefix $'/odd/it\x27s\x20\x24'"
        eventually(lambda: quoted in self.run_ctl("backup", "changes", store, "--prefix=/odd/").stderr)
        for segment in (self.work / "store").rglob("*"):
            if segment.is_file() and "archive" in str(segment.relative_to(self.work)):
                segment.write_bytes(segment.read_bytes()[:-4] + b"oops")
        self.assertIn("BackupDamaged", self.run_ctl(*search).stderr)


if __name__ == "__main__":
    isolate()
    unittest.main()
