"""The log says who did what."""
import base64
import json
import unittest

from members import MembersTest, eventually, http, isolate

SECRET = "a-secret-that-must-not-be-logged"
ROOT, ANN = "--user=root:root", "--user=ann:ann"


def encode(text):
    return base64.b64encode(text.encode()).decode()


class AuditTest(MembersTest):
    def audited(self, name="m1"):
        lines = (json.loads(line) for line in self.log(name).splitlines() if line.startswith("{"))
        return [line for line in lines if line["msg"] == "audit"]

    def summary(self, *fields, since=0):
        return [tuple(line.get(field) for field in fields) for line in self.audited()[since:]]

    def test_each_administrative_change_has_one_line_that_a_restart_does_not_repeat(self):
        self.start()
        self.enable_auth()
        self.assertEqual(self.summary("method", "name", "role"), [
            ("UserAdd", "root", None), ("UserGrantRole", "root", "root"), ("UserAdd", "ann", None),
            ("RoleAdd", "own", None), ("RoleGrantPermission", "own", None), ("UserGrantRole", "ann", "own"),
            ("AuthEnable", None, None)])
        self.ctl(ROOT, "user", "passwd", "ann", "--interactive=false", stdin=SECRET)
        for command in "put k " + SECRET, "compact 2", "snapshot save s.db", "alarm list", "member list", "user list":
            self.ctl(ROOT, *command.split())
        added = self.ctl_json(ROOT, "member", "add", "m2", "--learner", "--peer-urls=http://127.0.0.1:22380")
        member = f"{added['member']['ID']:x}"
        self.ctl(ROOT, "member", "remove", member)
        self.ctl(ROOT, "auth", "disable")
        self.assertEqual(self.summary("method", "user", "result", "id", since=7), [
            (method, "root", "ok", member if method.startswith("Member") else None)
            for method in ("UserChangePassword", "Compact", "Snapshot", "MemberAdd", "MemberRemove", "AuthDisable")])
        before = self.audited()
        self.assertTrue(all(line["remote-addr"].startswith("127.0.0.1:") for line in before))
        self.members[1].kill()
        self.members[1].wait()
        self.start()
        self.assertEqual(self.audited(), before)
        self.assertNotIn(SECRET, self.log())

    def test_the_member_that_serves_a_deletion_logs_its_range_and_revision(self):
        self.start(size=3)
        for key in "/config/a", "/config/b", "/größe/c", "single":
            self.ctl("put", key, SECRET)
        self.ctl("del", "single")
        self.ctl("del", "/nothing/", "--prefix")
        deleted = self.ctl_json("del", "/config/", "--prefix", "--prev-kv")["header"]["revision"]
        deletion = {"request_delete_range": {"key": encode("/größe/"), "range_end": encode("/größe0")}}
        self.assertEqual(http("/v3/kv/txn", {"success": [{"request_txn": {"success": [deletion]}}]})[0], 200)
        self.assertEqual(self.summary("method", "key", "range-end", "deleted", "revision"), [
            ("DeleteRange", "/config/", "/config0", 2, deleted), ("Txn", "/größe/", "/größe0", 1, deleted + 1)])
        self.assertEqual(self.audited("m2") + self.audited("m3"), [])
        self.assertNotIn(SECRET, self.log())

    def test_each_denial_has_one_line_and_keys_are_named_only_where_metrics_name_them(self):
        self.start()
        self.enable_auth()
        self.ctl(ANN, "put", "/ann/private", "v")
        self.ctl(ANN, "del", "/ann/", "--prefix")
        commands = "get /private", "put /private v", "watch /private", "snapshot save s.db"
        for command in commands:
            self.assertNotEqual(self.run_ctl(ANN, *command.split()).returncode, 0, command)
        token = json.loads(http("/v3/auth/authenticate", {"name": "ann", "password": "ann"})[1])["token"]
        http("/v3/lock/lock", {"name": encode("/private")}, headers={"Authorization": token})
        self.run_ctl(f"--user=ann:{SECRET}", "get", "/ann/private")
        self.assertEqual(http("/config/local/log", {"Level": "error"}, method="PUT")[0], 403)
        lines = self.summary("method", "user", "level", since=7)
        self.assertEqual(lines[0], ("DeleteRange", "ann", "info"))
        for method in "Range", "Put", "Watch", "Snapshot", "Txn":
            self.assertEqual(lines.count((method, "ann", "warn")), 1, lines)
        self.assertEqual(lines[-2:], [("Authenticate", "", "warn"), ("SetLogLevel", "", "warn")])
        self.run_ctl(ANN, "top")
        self.assertIn(("Load", "ann"), self.summary("method", "user"))
        self.assertNotIn("private", json.dumps(self.audited()))
        self.assertEqual(self.summary("key", since=7)[0], (None,))
        self.assertNotIn(SECRET, self.log())

        self.members[1].terminate()
        self.members[1].wait()
        self.start("--quorate-prefix-metrics=on")
        self.run_ctl(ANN, "get", "/private")
        self.assertEqual(self.summary("method", "key")[-1], ("Range", "/private"))

    def test_a_change_of_the_log_level_names_its_caller(self):
        self.start()
        self.enable_auth()
        token = json.loads(http("/v3/auth/authenticate", {"name": "root", "password": "root"})[1])["token"]
        http("/config/local/log", {"Level": "error"}, method="PUT", headers={"Authorization": token})
        self.assertRegex(self.log(), r'"changed log level".*"user":"root".*"remote-addr":"127')

    def test_a_flood_of_denials_is_counted(self):
        self.start()
        self.enable_auth()
        for _ in range(200):
            self.assertEqual(http("/v3/kv/range", {"key": encode("k")})[0], 400)
        written = len(self.audited()) - 7
        self.assertLess(written, 40)
        self.assertEqual(self.metric("quorate_audit_suppressed_lines_total"), 200 - written)

    def test_what_a_member_does_by_itself_has_no_address(self):
        self.start("--quota-backend-bytes=1000000", "--auto-compaction-retention=1s")
        self.ctl("put", "k", "v")
        eventually(lambda: ("Compact", "") in self.summary("method", "remote-addr"))
        self.run_ctl("put", "large", stdin="v" * 1_200_000)
        eventually(lambda: ("ACTIVATE", "NOSPACE", "") in self.summary("action", "alarm", "remote-addr"))
        self.ctl("alarm", "disarm")
        self.assertIn(("DEACTIVATE", "NOSPACE", "ok"), self.summary("action", "alarm", "result"))


if __name__ == "__main__":
    isolate()
    unittest.main()
