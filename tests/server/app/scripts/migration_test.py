"""Migrations from real etcd 3.5.16, 3.6 and 3.7 with a history of restores and promotions, and back to etcd."""
import concurrent.futures
import json
import pathlib
import shutil
import subprocess
import unittest

from changing_cluster import ETCD_3_6, QUORATE, ChangingClusterTest, peer_url
from members import CACHE, eventually, http, isolate

VERSIONS = ("3.4.16", "3.5.16", "3.7.4")
ETCD_3_4, ETCD_3_5, ETCD_3_7 = (CACHE / "etcd" / version / "etcd" for version in VERSIONS)
FLAGS = ("--strict-reconfig-check=false", "--snapshot-count=100")


class HistoryTest(ChangingClusterTest):
    def fill(self, count: int) -> None:
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            statuses = pool.map(lambda _: http("/v3/kv/put", {"key": "Zg==", "value": "dg=="})[0], range(count))
            self.assertEqual(set(statuses), {200})

    def await_version(self, version: str, member: int = 1) -> None:
        eventually(lambda: json.loads(http("/version", member=member)[1])["etcdcluster"] == version)

    def make_history(self, etcd: pathlib.Path) -> None:
        """Restores one member from a cluster of three, and grows it to three by promotions.

        For 3.5, etcd 3.4 makes the restore, which leaves the old members in the database.
        """
        first = ETCD_3_4 if etcd == ETCD_3_5 else etcd
        self.start(size=3, server=first)
        self.ctl("put", "k", "restored")
        self.ctl("snapshot", "save", "saved.db")
        self.kill(1, 2, 3)
        for number in (1, 2, 3):
            shutil.rmtree(self.data(number))
        self.restore(first.with_name("etcdctl" if first == ETCD_3_4 else "etcdutl"), self.data(1))
        self.serve(1, server=first)
        self.stop(1)
        self.serve(1, *FLAGS, server=etcd)
        for number in (2, 3):
            self.add_learner(number, *FLAGS, server=etcd)
            self.promote(number)
        self.ctl("member", "update", self.id_of(2), f"--peer-urls={peer_url(2)},http://localhost:22380")

    def replace(self, old: tuple[int, ...], new: tuple[int, ...], server: pathlib.Path) -> None:
        for number in new:
            shutil.rmtree(self.data(number), ignore_errors=True)
            self.add_learner(number, *FLAGS, server=server, via=old[0])
            self.promote(number, old[0])
        for number in old + new:
            self.assertEqual(self.member_list(number), self.member_list(old[0]))
        endpoints = ",".join(f"127.0.0.1:{number}2379" for number in old + new)
        hashes = self.ctl_json("endpoint", "hashkv", "--endpoints", endpoints, member=old[0])
        self.assertEqual(len({each["HashKV"]["hash"] for each in hashes}), 1)
        self.ctl("move-leader", self.id_of(new[-1], old[0]), "--endpoints", endpoints, member=old[0])
        for number in old:
            self.ctl("member", "remove", self.id_of(number, new[-1]), member=new[-1])
            self.kill(number)
        for number in new:
            self.assertEqual(self.roles(number), [f"m{each}" for each in new])
            self.assertEqual(self.value("k", number), "restored")
            self.ctl("put", "written", "again", member=number)


class JoinTest(HistoryTest):
    def migrate(self, etcd: pathlib.Path) -> None:
        self.make_history(etcd)
        self.fill(5300)  # etcd keeps 5,000 entries for members that catch up
        self.replace((1, 2, 3), (4, 5, 6), QUORATE)
        self.assertIn("read a received snapshot", self.log("m4"))

    def test_from_3_5_and_back_to_3_6(self) -> None:
        self.migrate(ETCD_3_5)
        self.replace((4, 5, 6), (1, 2, 3), ETCD_3_6)

    def test_from_3_6_and_back(self) -> None:
        self.migrate(ETCD_3_6)
        self.replace((4, 5, 6), (1, 2, 3), ETCD_3_6)

    def test_from_3_7_and_back(self) -> None:
        self.migrate(ETCD_3_7)
        self.replace((4, 5, 6), (1, 2, 3), ETCD_3_7)

    def test_from_3_7_to_3_6_after_a_downgrade(self) -> None:
        self.serve(1, *FLAGS, server=ETCD_3_7)
        self.await_version("3.7.0")
        self.ctl("put", "k", "restored")
        self.replace((1,), (2,), QUORATE)
        self.assert_storage_version("3.7.0")
        self.ctl("downgrade", "enable", "3.6", member=2)
        self.await_version("3.6.0", 2)
        eventually(lambda: not self.ctl_json("endpoint", "status", member=2)[0]["Status"]["downgradeInfo"].get("enabled"))
        self.assert_storage_version("3.6.0")
        self.stop(2)
        self.serve(2, *FLAGS)
        self.replace((2,), (3,), ETCD_3_6)
        shutil.rmtree(self.data(1))
        self.restore(ETCD_3_6.with_name("etcdutl"), self.data(1))
        self.serve(1, server=ETCD_3_6)
        self.assertEqual(self.value("k"), "restored")

    def assert_storage_version(self, version: str) -> None:
        self.assertEqual(json.loads(http("/version", member=2)[1])["storage"], version)
        self.assertEqual(self.ctl_json("endpoint", "status", member=2)[0]["Status"]["storageVersion"], version)
        self.assertIn(f"Server version {version}", self.ctl("snapshot", "save", "saved.db", member=2))
        self.assertEqual(self.ctl_json("snapshot", "status", "saved.db")["version"], version)


class DirectoryTest(HistoryTest):
    def import_each(self, etcd: pathlib.Path) -> None:
        """Member 1 has the history in its log, the others in a snapshot; member 3 is killed."""
        self.make_history(etcd)
        members = self.member_list()
        for number in (1, 2, 3):
            (self.kill if number == 3 else self.stop)(number)
            self.serve(number, *FLAGS)
            self.assertEqual(self.member_list(number), members)
            self.assertEqual(self.value("k"), "restored")
            self.fill(150)
        self.add_learner(4)

    def test_3_5(self) -> None:
        self.import_each(ETCD_3_5)

    def test_3_6(self) -> None:
        self.import_each(ETCD_3_6)

    def test_3_7(self) -> None:
        self.import_each(ETCD_3_7)

    def test_no_release_of_etcd_starts_on_quorates_directory(self) -> None:
        self.serve(1)
        self.stop(1)
        for etcd in (ETCD_3_4, ETCD_3_5, ETCD_3_6, ETCD_3_7):
            self.assert_etcd_refuses(etcd)


class V2Test(HistoryTest):
    def setUp(self) -> None:
        super().setUp()
        self.serve_v2()

    def serve_v2(self) -> None:
        self.serve(1, "--enable-v2", *FLAGS, server=ETCD_3_5)

    def test_a_directory_is_refused_until_its_keys_are_deleted(self) -> None:
        self.assertEqual(http("/v2/keys/old?value=kept", method="PUT")[0], 201)
        for puts in (1, 150):  # the key is in the log, and then in a .snap file
            self.fill(puts)
            self.stop(1)
            self.assert_refused(11, "v2 store is in use (/1/old)")
            self.serve_v2()
            self.assertIn("kept", http("/v2/keys/old")[1])
        http("/v2/keys/old", method="DELETE")
        self.fill(150)
        self.stop(1)
        self.serve(1)
        self.assertEqual(self.value("f"), "v")

    def test_skip_check_ignores_keys_in_the_snapshot_but_not_in_the_log(self) -> None:
        skip = "--v2-deprecation=write-only-skip-check"
        self.assertEqual(http("/v2/keys/old?value=dropped", method="PUT")[0], 201)
        self.stop(1)
        self.assert_refused(11, "v2 store is in use (/1/old)", skip)
        self.serve_v2()
        self.fill(150)
        self.stop(1)
        self.serve(1, skip)
        self.assertIn("not importing etcd's v2 data", self.log())
        self.stop(1)
        self.serve(1)
        self.assertEqual(self.value("f"), "v")

    def test_a_learner_refuses_snapshots_until_the_keys_are_deleted(self) -> None:
        http("/v2/keys/old?value=kept", method="PUT")
        self.fill(5300)
        self.ctl("member", "add", "m2", "--learner", "--peer-urls", peer_url(2))
        self.start_member(2, 2, "--initial-cluster-state=existing")
        eventually(lambda: "v2 store is in use" in self.log("m2"))
        http("/v2/keys/old", method="DELETE")
        self.promote(2)
        self.assertEqual(self.value("f", 2), "v")

    def test_a_health_check_does_not_stop_a_quorate_member(self) -> None:
        self.add_learner(2)
        self.promote(2)
        self.assertEqual(http("/health")[0], 200)
        self.ctl("put", "k", "after", member=2)


if __name__ == "__main__":
    for each_version in VERSIONS:
        subprocess.run([pathlib.Path(__file__).resolve().parents[3] / "peers/install-etcd", each_version],
                       check=True, stdout=subprocess.DEVNULL)
    isolate()
    unittest.main()
