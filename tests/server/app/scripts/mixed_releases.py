"""Members of this build and of an earlier release share a cluster, and open each other's database files.

Usage: mixed_releases.py IMAGE_ARCHIVE_OF_THAT_RELEASE
"""
import base64
import json
import os
import subprocess
import sys
import tarfile
import unittest

from members import BIN, MembersTest, eventually, http, isolate

NEW = BIN / "quorate-server"
SHORT_LOG = ("--snapshot-count=20", "--snapshot-catchup-entries=5")


class MixedReleasesTest(MembersTest):
    def setUp(self):
        super().setUp()
        root = self.work / "image"
        root.mkdir()
        with tarfile.open(sys.argv[1]) as image:
            for layer in json.load(image.extractfile("manifest.json"))[0]["Layers"]:
                subprocess.run(["tar", "-x", "-C", root], input=image.extractfile(layer).read(), check=True)
        libraries = root / "usr/lib/x86_64-linux-gnu"
        self.old = self.work / "old-server"
        self.old.write_text(f"#!/bin/sh\nexec {libraries}/ld-linux-x86-64.so.2 --library-path {libraries} "
                            f'{root}/usr/local/bin/quorate-server "$@"\n')
        self.old.chmod(0o755)
        self.model = {}

    def write(self):
        for _ in range(300):
            key = base64.b64encode(b"/k/" + os.urandom(1)).decode()
            self.model[key] = base64.b64encode(os.urandom(8000) * 4).decode()
            eventually(lambda key=key: http("/v3/kv/put", {"key": key, "value": self.model[key]})[0] == 200)
        self.ctl("compact", "--physical", str(self.ctl_json("get", "none")["header"]["revision"] - 100))

    def assert_holds_model(self, member):
        rows = self.ctl_json("get", "/k/", "--prefix", member=member).get("kvs", [])
        self.assertTrue({row["key"]: row["value"] for row in rows} == self.model, f"member {member} has other data")

    def stop(self, member, signal="terminate"):
        getattr(self.members[member], signal)()
        self.members[member].wait()

    def test_each_opens_the_others_directory_after_a_stop_or_a_crash(self):
        for turn, server in enumerate([NEW, self.old] * 4):
            self.start(*SHORT_LOG, server=server)
            self.assert_holds_model(1)
            self.write()
            if turn in (4, 5):
                self.ctl("defrag")
            self.stop(1, "kill" if turn in (2, 3) else "terminate")

    def catch_up(self, leaders, follower):
        for member, server in enumerate([leaders, leaders, follower], 1):
            self.start_member(member, 3, *SHORT_LOG, server=server)
        self.await_member(1)
        self.await_member(3)
        self.write()
        self.assert_holds_model(3)
        self.stop(3)
        self.write()
        for member in (1, 2):  # a restart drops the entries that the leader keeps for a follower
            self.stop(member)
            self.start_member(member, 3, *SHORT_LOG, server=leaders)
            self.await_member(member)
        self.start_member(3, 3, *SHORT_LOG, server=follower)
        self.await_member(3)
        self.write()
        self.assert_holds_model(3)
        self.assertIn('"format":"files"', self.log("m3"))

    def test_the_earlier_release_catches_up_from_the_files_of_this_build(self):
        self.catch_up(NEW, self.old)

    def test_this_build_catches_up_from_the_files_of_the_earlier_release(self):
        self.catch_up(self.old, NEW)


if __name__ == "__main__":
    isolate()
    unittest.main(argv=sys.argv[:1])
