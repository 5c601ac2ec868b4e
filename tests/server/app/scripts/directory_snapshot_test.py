"""`snapshot save --data-dir` on the directories that real members leave behind."""
import hashlib
import json
import pathlib
import shutil
import subprocess
import unittest
from typing import Any

from changing_cluster import ETCD_3_6, ChangingClusterTest
from members import BIN, CACHE, eventually, isolate


class DirectorySnapshotTest(ChangingClusterTest):
    def save(self, number: int = 1) -> dict[str, Any]:
        def contents() -> dict[pathlib.Path, tuple[int, bytes]]:
            return {path: (path.stat().st_mtime_ns, hashlib.sha1(path.read_bytes() if path.is_file() else b"").digest())
                    for path in self.data(number).rglob("*")}
        before = contents()
        saved = self.ctl_json("snapshot", "save", "--data-dir", self.data(number), "saved.db")
        self.assertEqual(contents(), before)
        self.assertEqual([path.name for path in self.work.glob("saved.db*")], ["saved.db"])
        return saved

    def serve_snapshot_with_etcd(self) -> None:
        shutil.rmtree(self.data(1))
        self.restore(CACHE / "parts/etcdutl", self.data(1))
        self.start(server=ETCD_3_6)

    def assert_save_fails(self, advice: str) -> None:
        done = self.run_ctl("snapshot", "save", "--data-dir", self.data(1), "saved.db")
        self.assertEqual(done.returncode, 1)
        self.assertIn(advice, done.stderr)
        self.assertEqual(list(self.work.glob("saved.db*")), [])

    def test_a_read_only_mount_gives_keys_leases_and_users_that_only_the_wal_has(self) -> None:
        self.serve(1)
        self.ctl("put", "/ann/k", "flushed")
        self.stop(1)
        self.serve(1)
        lease = self.ctl("lease", "grant", "600").split()[1]
        self.ctl("put", "/ann/k", "logged", "--lease", lease)
        self.ctl("compact", "3")
        self.enable_auth()
        self.kill(1)
        script = 'mount --bind -o ro "$1" "$1" && exec "$0" snapshot save --data-dir "$1" saved.db -w json'
        done = subprocess.run(["unshare", "--mount", "sh", "-c", script, BIN / "quoratectl", self.data(1)],
                              cwd=self.work, check=False, capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertEqual(json.loads(done.stdout)["revision"], 3)
        self.serve_snapshot_with_etcd()
        self.assertEqual(self.ctl("get", "/ann/k", "--user=ann:ann"), "/ann/k\nlogged\n")
        self.assertIn("/ann/k", self.ctl("lease", "timetolive", lease, "--keys", "--user=root:root"))

    def test_entries_without_a_quorum_are_included_and_reported(self) -> None:
        self.start("--election-timeout=5000", size=2)
        self.ctl("put", "k", "committed")
        leader = 1 if self.metric("etcd_server_is_leader") else 2
        self.kill(3 - leader)
        self.launch("put", BIN / "quoratectl", f"--endpoints=127.0.0.1:{leader}2379", "put", "k", "in doubt")
        eventually(lambda: any(b"in doubt" in path.read_bytes() for path in self.data(leader).rglob("*.wal")))
        self.stop(leader)
        saved = self.save(leader)
        self.assertEqual((saved["revision"], saved["committedRevision"], saved["unconfirmedEntries"]), (3, 2, 1))
        self.assertIn("not known to be committed: 1",
                      self.ctl("snapshot", "save", "--data-dir", self.data(leader), "saved.db"))
        self.serve_snapshot_with_etcd()
        self.assertEqual(self.value("k"), "in doubt")

    def test_a_directory_of_etcd_is_read_with_its_wal(self) -> None:
        self.serve(1, "--backend-batch-interval=1h", server=ETCD_3_6)
        self.ctl("put", "k", "logged")
        self.assert_save_fails("running member")
        self.kill(1)
        self.assertGreater(self.save()["walEntries"], 0)
        self.serve_snapshot_with_etcd()
        self.assertEqual(self.value("k"), "logged")

    def test_a_running_or_incomplete_member_gives_no_file(self) -> None:
        self.assert_save_fails("not a member's data directory")
        self.serve(1)
        self.ctl("put", "k", "v")
        self.assert_save_fails("running member")
        self.stop(1)
        self.assertEqual(self.save()["unconfirmedEntries"], 0)
        shutil.rmtree(self.data(1))
        self.restore(BIN / "quoratectl", self.data(1))
        self.assertEqual(self.save()["revision"], 2)
        (self.work / "saved.db").unlink()
        self.serve(1)
        self.stop(1)
        shutil.rmtree(self.data(1) / "member/store")
        self.assert_save_fails("does not continue it")

    def test_a_received_snapshot_that_is_not_installed_yet_wins_over_the_store(self) -> None:
        self.serve(1)
        self.ctl("put", "k", "v")
        self.stop(1)
        self.save()
        shutil.rmtree(self.data(1))
        self.restore(BIN / "quoratectl", self.data(1))  # its WAL has a snapshot record at index 1
        member = self.data(1) / "member"
        shutil.copy(member / "snap/db", self.work / "db")
        self.serve(1)
        self.ctl("put", "k", "later")
        self.kill(1)
        (member / "store").rename(self.work / "files")
        (member / "store").mkdir()
        for form in ("db", "files"):
            received = (self.work / form).rename(member / f"snap/{1:016x}.snap.{form}")
            self.assertEqual(self.save()["revision"], 3)
            received.rename(self.work / form)

    def test_etcds_runbooks_are_told_the_command(self) -> None:
        self.serve(1, server=ETCD_3_6)
        self.stop(1)
        self.serve(1)
        self.stop(1)
        for command in ("snapshot status", "hashkv", "snapshot restore --skip-hash-check"):
            for path, code in (("", 1), ("member/snap/db", 1), ("member/snap/db.imported", 0)):
                done = self.run_ctl(*command.split(), self.data(1) / path)
                self.assertEqual(done.returncode, code, done.stderr)
                self.assertIn(f"snapshot save --data-dir {self.data(1)}", done.stderr)


if __name__ == "__main__":
    isolate()
    unittest.main()
