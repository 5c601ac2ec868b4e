"""Faults that last: a damaged file, a file system without hard links, and clients that use up the descriptors."""
import base64
import contextlib
import http.client
import json
import pathlib
import shutil
import socket
import tempfile
import unittest
import urllib.request

from injector import Fault, Injector
from member import Member, OpenFailure, eventually, isolate, quoratectl
from model import fill

DATA_UNUSABLE = 11


def flip_bit(path, offset):
    with open(path, "r+b") as file:
        byte = file.read()[offset]
        file.seek(offset)
        file.write(bytes([byte ^ 1]))


def succeeds(member, path, **request):
    with contextlib.suppress(OpenFailure):
        return member.call(path, **request)
    return None


class ContainmentTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.members = [Member(self.work, number) for number in (1, 2, 3, 4)]
        for member in self.members:
            self.addCleanup(member.kill)
        self.leader = self.members[0]
        self.leader.flags = ["--feature-gates=InitialCorruptCheck=false"]
        self.model = fill(self.leader, seed=1)

    def damage(self, member):
        """Flips a bit of the oldest value that exists, and returns where."""
        value = base64.b64decode(next(iter(self.model.keys.values()))["value"])[100:140]
        places = []
        for path in member.directory.glob("member/store/*.sst"):
            with contextlib.suppress(FileNotFoundError, ValueError):
                place = path, path.read_bytes().index(value)
                flip_bit(*place)
                places.append(place)
        self.assertTrue(places)
        return places

    def join(self, member):
        learner = self.leader.add_learner(member)
        member.start()
        eventually(lambda: succeeds(self.leader, "cluster/member/promote", ID=learner))
        self.assertTrue(member.logged("initial corruption checking passed"), "it is compared before its promotion")
        self.leader.cluster = member.cluster

    def test_a_backup_of_a_damaged_member_fails_and_the_member_stays_down(self):
        self.leader.start()
        places = self.damage(self.leader)
        with self.assertRaises(OpenFailure):
            quoratectl("snapshot", "save", self.work / "saved.db", f"--endpoints={self.leader.url}")
        self.assertEqual(self.leader.wait(), DATA_UNUSABLE)
        self.assertTrue(self.leader.logged("this member's database is damaged"))
        self.leader.launch()
        self.assertEqual(self.leader.wait(), DATA_UNUSABLE)
        self.assertTrue(self.leader.logged("verifying the whole database"))
        for place in places:
            flip_bit(*place)
        self.leader.start()
        self.model.check(self.leader)
        self.assertFalse((self.leader.directory / "member/damaged").exists())

    def test_a_restored_member_that_lacks_files_never_starts_without_its_data(self):
        self.leader.start()
        quoratectl("snapshot", "save", self.work / "saved.db", f"--endpoints={self.leader.url}")
        member = self.members[1]
        quoratectl("snapshot", "restore", self.work / "saved.db", *member.identity())
        member.start()
        member.stop()
        store = member.directory / "member/store"
        for path in (store / "CURRENT", store / (store / "CURRENT").read_text().strip(), store):
            path.rename(self.work / "lost")
            with self.assertRaises(OpenFailure):
                quoratectl("verify", member.directory)
            for _ in range(2):
                member.launch()
                self.assertEqual(member.wait(), DATA_UNUSABLE, path)
                self.assertTrue(member.logged("restore a backup"))
            if path == store:
                shutil.rmtree(store)
            (self.work / "lost").rename(path)
        member.start()
        self.model.check(member)

    def test_the_periodic_check_finds_damage_that_no_client_reads(self):
        self.leader.flags.append("--corrupt-check-time=200ms")
        self.leader.start()
        self.damage(self.leader)
        self.assertEqual(self.leader.wait(), DATA_UNUSABLE)

    def test_a_new_member_does_not_copy_the_damage_and_only_the_leader_exits(self):
        self.leader.start()
        for member in self.members[1:3]:
            self.join(member)
        self.assertFalse(self.leader.logged("storage engine"), "a transfer causes no warning")
        newcomer = self.members[3]
        learner = self.leader.add_learner(newcomer)
        self.damage(self.leader)
        newcomer.launch()
        self.assertEqual(self.leader.wait(), DATA_UNUSABLE)
        eventually(lambda: succeeds(self.members[1], "cluster/member/promote", ID=learner))
        for member in self.members[1:]:
            eventually(lambda member=member: succeeds(member, "kv/range", key="AA=="))
            self.model.check(member)

    def test_a_leader_without_hard_links_sends_a_bbolt_file(self):
        injector = Injector(self.work / "control", Fault("link", 1, "EPERM", lasting=True))
        self.leader.environment = injector.environment(self.leader.directory)
        self.leader.start()
        with injector.armed():
            self.join(self.members[1])
        self.assertTrue(self.members[1].logged('"format":"bbolt"'))
        self.model.check_range(self.members[1], serializable=True)

    def test_idle_clients_leave_descriptors_to_the_database_and_the_probes(self):
        ports = [self.leader.port, 3001, 3002]
        self.leader.flags += ["--listen-client-urls=" + ",".join(f"http://127.0.0.1:{port}" for port in ports),
                              "--listen-metrics-urls=http://127.0.0.1:3003"]
        self.leader.start()
        early = self.enterContext(contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.leader.port)))

        def hash_kv():
            early.request("POST", "/v3/maintenance/hashkv", "{}")
            return json.load(early.getresponse())["hash"]
        before = hash_kv()
        with contextlib.ExitStack() as idle:
            for port in ports * 120:
                idle.enter_context(socket.create_connection(("127.0.0.1", port)))
            with urllib.request.urlopen("http://127.0.0.1:3003/readyz", timeout=60) as response:
                self.assertEqual(response.status, 200)
            self.assertEqual(hash_kv(), before)
        self.model.check(self.leader)
        self.assertFalse(self.leader.logged("many open files"))


if __name__ == "__main__":
    isolate()
    unittest.main()
