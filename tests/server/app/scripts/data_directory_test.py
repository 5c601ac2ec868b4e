"""Members that start on imported, copied or forced data directories, or with other flags than before."""
import itertools
import os
import pathlib
import re
import shutil
import signal
import subprocess
import unittest

from changing_cluster import ETCD_3_6, QUORATE, ChangingClusterTest, peer_url
from members import BIN, PATIENCE, accepts, eventually, http, isolate

LENIENT = "--strict-reconfig-check=false"
NO_RESERVE = "--quorate-disk-reserve-bytes=0"


class ImportTest(ChangingClusterTest):
    def setUp(self) -> None:
        super().setUp()
        self.serve(1, LENIENT, server=ETCD_3_6)
        self.ctl("put", "k", "first")

    # Regression: etcd made an empty database, and served only the keys that were in the log.
    def test_etcd_refuses_every_directory_that_quorate_has_used(self) -> None:
        self.ctl("snapshot", "save", "saved.db")
        self.stop(1)
        barrier = self.data(1) / "member/snap/.touch"
        for origin in ("etcd, killed while it tested the directory", "release 0.5", "a restore", "nothing"):
            if origin.startswith("etcd"):
                barrier.touch()
            else:
                shutil.rmtree(barrier if origin == "release 0.5" else self.data(1))
            if origin == "a restore":
                self.restore(BIN / "quoratectl", self.data(1))
            self.serve(1)
            self.assertEqual(self.value("k"), "" if origin == "nothing" else "first")
            self.kill(1)
            self.assert_etcd_refuses()
            self.assertIn("snapshot save --data-dir", (barrier / "README").read_text())
            self.ctl("verify", str(self.data(1)))

    def test_the_import_warns_of_start_scripts_and_the_manuals_test_finds_the_data(self) -> None:
        manual = (pathlib.Path(__file__).parents[4] / "docs/standalone/index.md").read_text()
        condition = re.search(r"^if (.*member/store.*); then$", manual, re.MULTILINE)
        assert condition, "the manual has no test for start scripts"

        def has_data() -> bool:
            return subprocess.run(["sh", "-c", condition[1]], env={"DATA_DIR": self.data(1)}, check=False).returncode == 0

        self.stop(1)
        self.assertTrue(has_data())
        for _ in range(2):
            self.serve(1)
            self.stop(1)
            self.assertTrue(has_data())
            # Releases 0.5 and 0.6 would not start, and a copy would pass for a backup.
            self.assertFalse((self.data(1) / "member/snap/db").exists())
        warnings = [line for line in self.log().splitlines() if "start script" in line]
        self.assertEqual(len(warnings), 1)
        self.assertRegex(warnings[0], '"level":"warn".*member/snap/db.*member/store')
        shutil.rmtree(self.data(1))
        self.assertFalse(has_data())
        self.serve(1)
        self.assertTrue(has_data())

    def test_a_start_script_may_defragment_the_directory(self) -> None:
        self.stop(1)
        self.serve(1)
        self.stop(1)
        before = self.digests()
        done = self.run_ctl("defrag", f"--data-dir={self.data(1)}")
        self.assertEqual((done.returncode, self.digests()), (0, before), done.stderr)
        self.assertIn("Skipped: ", done.stderr)

    def test_a_leftover_store_does_not_win_over_files_that_were_copied_back(self) -> None:
        self.stop(1)
        shutil.copytree(self.data(1), self.work / "copy")
        self.serve(1)
        self.ctl("put", "k", "rolled back")
        self.stop(1)
        shutil.copytree(self.work / "copy", self.data(1), dirs_exist_ok=True)
        shutil.rmtree(self.data(1) / "member/snap/.touch")
        self.serve(1, server=ETCD_3_6)
        self.ctl("put", "k", "good")
        self.stop(1)
        self.assert_refused(1, "move member/store away")
        shutil.rmtree(self.data(1) / "member/store")
        self.serve(1)
        self.assertEqual(self.value("k"), "good")

    def test_etcd_does_not_start_empty_on_a_restore_in_quorates_format(self) -> None:
        store = f"--store=dir://{self.work}/store"
        (self.work / "store").mkdir()
        self.ctl("backup", "save", store)
        self.stop(1)
        shutil.rmtree(self.data(1))
        self.ctl("backup", "restore", "latest", store, "--database-format=quorate", f"--data-dir={self.data(1)}",
                 "--name=m1", f"--initial-cluster=m1={peer_url(1)}", f"--initial-advertise-peer-urls={peer_url(1)}")
        for _ in range(2):  # before and after Quorate has run there
            self.assert_etcd_refuses()
            self.serve(1)
            self.assertEqual(self.value("k"), "first")
            self.stop(1)

    def test_an_import_that_fails_at_its_last_step_is_repeated_with_newer_data(self) -> None:
        self.stop(1)
        obstacle = self.data(1) / "member/snap/db.imported"
        obstacle.mkdir()
        self.start_member(1, 1)
        self.assertNotEqual(self.members[1].wait(PATIENCE), 0)
        self.assertTrue((self.data(1) / "member/store").exists())
        obstacle.rmdir()
        self.serve(1, server=ETCD_3_6)
        self.ctl("put", "k", "newer")
        self.stop(1)
        self.serve(1)
        self.assertEqual(self.value("k"), "newer")

    def test_etcd_still_runs_after_a_refusal(self) -> None:
        self.start_member(2, 2, f"--data-dir={self.data(1)}")
        self.assertEqual(self.members[2].wait(PATIENCE), 1)
        self.assertIn("stop etcd first", self.log("m2"))
        self.ctl("snapshot", "save", "saved.db")
        self.stop(1)
        self.assert_refused(12, "not to the expected", "--quorate-expected-cluster-id=1")
        self.restore(BIN / "quoratectl", self.work / "other")
        self.assert_refused(11, "does not belong to the log", "--wal-dir=other/member/wal")
        self.serve(1, server=ETCD_3_6)
        self.assertEqual(self.value("k"), "first")

    def test_a_learner_that_etcd_refused_is_not_imported(self) -> None:
        added = [self.run_ctl("member", "add", "m", "--learner", "--peer-urls", peer_url(n)).returncode for n in (2, 3)]
        self.assertEqual(added, [0, 1])
        self.ctl("put", "k", "second")
        members = self.member_list()
        self.stop(1)
        self.serve(1, "--max-learners=5")
        self.assertEqual(self.member_list(), members)


class LearnerTest(ChangingClusterTest):
    def test_a_lower_limit_does_not_undo_committed_changes(self) -> None:
        self.serve(1, LENIENT, "--max-learners=2")
        self.add_learner(2)
        self.add_learner(3)
        self.assertIn("too many learner", self.run_ctl("member", "add", "m4", "--learner", "--peer-urls", peer_url(4)).stderr)
        self.promote(2)
        self.kill(1)
        self.serve(1)
        for number in (1, 2):
            self.assertEqual(self.roles(number), ["m1", "m2", "m3 learner"])
            self.assertNotIn("refused a committed", self.log(f"m{number}"))

    def test_the_voters_are_those_of_etcd_members_with_a_higher_limit(self) -> None:
        self.serve(1, LENIENT, "--max-learners=2", server=ETCD_3_6)
        self.add_learner(2)
        self.add_learner(3, "--max-learners=2", server=ETCD_3_6)
        self.promote(3)
        self.promote(2)
        self.assertEqual(self.roles(2), ["m1", "m2", "m3"])
        self.assertIn("refused a committed", self.log("m2"))

    def test_a_learner_can_be_forced_into_a_new_cluster(self) -> None:
        self.serve(1)
        self.ctl("put", "k", "kept")
        self.add_learner(2)
        self.kill(1, 2)
        self.serve(2, "--force-new-cluster")
        self.assertEqual((self.value("k", 2), self.roles(2)), ("kept", ["m2"]))
        self.ctl("put", "k", "new", member=2)


class RollbackTest(ChangingClusterTest):
    FLAG = "--quorate-accept-rollback=monday"

    def put_copy_back(self, number: int) -> None:
        shutil.rmtree(self.data(number))
        shutil.copytree(self.work / f"copy{number}", self.data(number))

    def start_and_await_waiting(self, number: int) -> None:
        self.start_member(number, 3, self.FLAG)
        eventually(lambda: "waiting until every voter" in self.log(f"m{number}"))

    def test_the_whole_cluster_returns_to_the_newest_copy_but_one_member_does_not(self) -> None:
        self.start(size=3)
        for number in (1, 2, 3):
            self.ctl_when_ready("put", "k", f"copy {number}", member=number)
            self.stop(number)
            shutil.copytree(self.data(number), self.work / f"copy{number}")
            self.serve(number)
        self.ctl_when_ready("put", "k", "unwanted")
        self.kill(1, 2, 3)
        for number in (1, 2, 3):
            self.put_copy_back(number)
        self.start_member(3, 3)
        eventually(lambda: accepts(32380))
        self.start_member(1, 3, "--election-timeout=30000")  # which is also how long it waits for an answer
        self.assertEqual(self.members[1].wait(PATIENCE), 16)
        self.kill(3)

        self.start_and_await_waiting(1)
        self.start_and_await_waiting(2)
        self.serve(3, self.FLAG)
        self.assertEqual([self.value("k", number) for number in (1, 2, 3)], ["copy 3"] * 3)

        eventually(lambda: "accepted the rollback" in self.log())
        self.stop(1)
        self.serve(1, self.FLAG)
        self.assertEqual(self.log().count("starting from a copy"), 1)
        self.stop(1)
        self.put_copy_back(1)
        self.start_member(1, 3, self.FLAG, "--election-timeout=30000")
        self.assertEqual(self.members[1].wait(PATIENCE), 16)

    def copy_running_members(self) -> None:
        """Leaves all members stopped on copies, of which member 3 has the newest."""
        for number in (1, 2, 3):
            for _ in range(10):
                self.ctl_when_ready("put", "k", f"copy {number}", member=number)
            self.members[number].send_signal(signal.SIGSTOP)
            os.waitpid(self.members[number].pid, os.WUNTRACED)
            shutil.copytree(self.data(number), self.work / f"copy{number}")
            self.members[number].send_signal(signal.SIGCONT)
        self.kill(1, 2, 3)
        for number in (1, 2, 3):
            self.put_copy_back(number)

    def test_a_newer_copy_that_comes_late_exits_without_serving(self) -> None:
        """It took the replay of its log for its publication, and served its own keys under the others' leader."""
        self.start(NO_RESERVE, size=3)
        self.copy_running_members()
        for number in (1, 2):
            (self.data(number) / "member/recollection.json").unlink()  # as if they had not saved it yet
            self.start_member(number, 3)
        self.ctl_when_ready("put", "k", "after")
        self.start_member(3, 3)
        self.assertEqual(self.members[3].wait(PATIENCE), 16)
        self.assertIn("contradicts this member's log", self.log("m3"))
        self.assertEqual(self.log("m3").count("ready to serve client requests"), 1)
        self.assertEqual(self.value("k"), "after")

    def test_a_copy_that_was_never_flushed_asks_the_others(self) -> None:
        self.start(NO_RESERVE, size=3)
        self.kill(1)
        shutil.copytree(self.data(1), self.work / "copy1")
        self.serve(1, "--election-timeout=5000")
        self.kill(1, 2)
        eventually(lambda: self.metric("etcd_server_has_leader", 3) == 0)
        self.put_copy_back(1)
        self.start_member(1, 3, "--election-timeout=30000")
        self.assertEqual(self.members[1].wait(PATIENCE), 16)

    POD = "--quorate-pod=owner/1/first/1"
    SAVED_POD = "--quorate-pod=owner/1/second/1"
    ADOPTING_POD = "--quorate-pod=other/2/second/3"

    def start_restored(self, number: int, pod: str) -> None:
        (self.work / f"m{number}.log").unlink()
        self.start_member(number, 3, NO_RESERVE, pod)
        eventually(lambda: "waiting for the other voters" in self.log(f"m{number}"))

    def assert_newest_copy_wins_in_every_order(self, *pods: str) -> None:
        self.copy_running_members()
        for order in itertools.permutations((1, 2, 3)):
            self.start_restored(order[0], pods[0])
            self.start_restored(order[1], pods[1])
            self.start_member(order[2], 3, NO_RESERVE, pods[2])
            self.assertEqual([self.value("k", number) for number in order], ["copy 3"] * 3, order)
            self.kill(*order)
            for number in order:
                self.put_copy_back(number)

    def test_restored_pods_continue_from_the_newest_unflushed_copy(self) -> None:
        self.start(NO_RESERVE, self.POD, size=3)
        self.assert_newest_copy_wins_in_every_order(self.SAVED_POD, self.SAVED_POD, self.ADOPTING_POD)

    def test_adopted_volumes_continue_from_the_newest_flushed_copy(self) -> None:
        self.start(NO_RESERVE, self.POD, size=3)
        self.stop(1, 2, 3)
        self.start(NO_RESERVE, self.POD, size=3)
        self.assert_newest_copy_wins_in_every_order(self.ADOPTING_POD, self.ADOPTING_POD, self.SAVED_POD)

    def test_a_voter_whose_name_does_not_resolve_yet_is_not_taken_for_etcd(self) -> None:
        self.serve(1, LENIENT, self.POD)
        self.ctl("member", "add", "m2", "--peer-urls=http://m2.invalid:2380")
        self.kill(1)
        self.start_restored(1, self.SAVED_POD)

    def test_two_volumes_of_three_resume_and_then_restart_without_waiting(self) -> None:
        self.start(NO_RESERVE, self.POD, size=3)
        self.copy_running_members()
        self.start_member(1, 3, "--quorate-pod=other/2/second/2", "--listen-metrics-urls=http://127.0.0.1:42379")
        eventually(lambda: accepts(42379) and http("/livez", member=4)[0] == 200)
        self.serve(2, "--quorate-pod=other/2/second/2")
        self.assertEqual((self.value("k", 1), self.value("k", 2)), ("copy 2", "copy 2"))
        self.stop(1, 2)
        logged = len(self.log())
        for number in (1, 2):
            self.start_member(number, 3, "--quorate-pod=other/3/third/3")
        self.assertEqual(self.value("k"), "copy 2")
        self.assertNotIn("waiting for the other voters", self.log()[logged:])


class EmptiedStoreTest(ChangingClusterTest):
    """A member that had compacted less of an emptied store than the others was taken for corrupt."""

    SLOW = ("--compaction-batch-limit=1", "--compaction-sleep-interval=1h")

    def compact_slowly_on(self, server: pathlib.Path) -> None:
        for number in (1, 2):
            self.start_member(number, 3, "--corrupt-check-time=200ms")
        self.ctl_when_ready("put", "k", "v")
        self.start_member(3, 3, *self.SLOW, server=server)
        self.await_member(3)
        self.empty_and_compact()

    def empty_and_compact(self) -> None:
        for _ in range(30):
            self.ctl("put", "k", "v")
        self.ctl("compact", str(self.ctl_json("del", "k")["header"]["revision"]))

    def assert_healthy_after_checks(self, outcome: str) -> None:
        def total(name: str) -> float:
            return sum(self.metric(f"quorate_{name}_total", number) for number in (1, 2))
        before = total(outcome)
        eventually(lambda: total(outcome) >= before + 8 or total("divergence"))
        self.assertEqual(total("divergence"), 0)
        self.ctl("put", "k", "v", member=3)

    def test_a_slow_member_has_the_same_hash(self) -> None:
        self.compact_slowly_on(QUORATE)
        self.assert_healthy_after_checks("hash_check_equal")

    def verify_backup_of_slow(self, server: pathlib.Path) -> str:
        self.serve(1, *self.SLOW, server=server)
        self.empty_and_compact()
        store = f"--store=dir://{self.work}/backups"
        self.ctl("backup", "save", store)
        return self.ctl("backup", "verify", "latest", store)

    def test_a_backup_has_the_members_hash(self) -> None:
        self.assertRegex(self.verify_backup_of_slow(QUORATE), r"HashKV \d+")

    def test_a_backup_of_etcd_is_not_called_damaged(self) -> None:
        self.verify_backup_of_slow(ETCD_3_6)

    def test_a_slow_etcd_is_not_compared(self) -> None:
        self.compact_slowly_on(ETCD_3_6)
        self.assert_healthy_after_checks("hash_check_unknown")


class StartAdviceTest(ChangingClusterTest):
    def test_files_of_root_are_reported_with_a_command_that_repairs_them(self) -> None:
        self.work.chmod(0o755)
        as_user = self.work / "as-user"
        server = shutil.copy(QUORATE, self.work)
        as_user.write_text(f'#!/bin/sh\nexec setpriv --reuid=1234 --regid=1234 --clear-groups {server} "$@"\n')
        as_user.chmod(0o755)
        self.start_member(1, 1, server=as_user)
        self.assertEqual(self.members[1].wait(PATIENCE), 1)
        self.assertIn("permission denied; the server runs as user 1234; run `mkdir", self.log())
        subprocess.run(["sh", "-c", self.log().split("`")[-2]], cwd=self.work, check=True)
        for program in (as_user, QUORATE):
            self.serve(1, server=program)
            self.stop(1)
        self.start_member(1, 1, server=as_user)
        self.assertEqual(self.members[1].wait(PATIENCE), 1)
        self.assertIn("belongs to user 0, but the server runs as user 1234; run `chown", self.log())
        subprocess.run(self.log().split("`")[-2].split(), cwd=self.work, check=True)
        self.serve(1, server=as_user)

    def test_a_member_that_was_added_again_is_told_to_join(self) -> None:
        self.start(LENIENT, size=3)
        self.ctl("put", "k", "v")
        self.kill(3)
        shutil.rmtree(self.data(3))
        self.ctl_when_ready("member", "remove", self.id_of(3))
        self.ctl_when_ready("member", "add", "m3", "--peer-urls", peer_url(3))
        self.start_member(3, 3)
        self.assertNotEqual(self.members[3].wait(PATIENCE), 0)
        self.assertIn("--initial-cluster-state=existing", self.log("m3").splitlines()[-1])
        self.serve(3, "--initial-cluster-state=existing")


if __name__ == "__main__":
    isolate()
    unittest.main()
