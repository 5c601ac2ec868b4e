"""What a member must hold, worked out from the requests alone. Keys and values stay in base64."""
import base64
import random
import subprocess

from member import BIN

EVERYTHING = {"key": "AA==", "range_end": "AA=="}


def encode(data):
    return base64.b64encode(data).decode()


class Model:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.keys = {}
        self.events = []  # one for each revision from 2 on
        self.compacted = 1
        self.leases = []
        self.unanswered = None  # the event of a write that may or may not have happened

    @property
    def revision(self):
        return len(self.events) + 1

    def apply(self, event):
        key = event["kv"]["key"]
        if key in self.keys:
            event["prev_kv"] = self.keys.pop(key)
        if "type" not in event:
            self.keys[key] = event["kv"]
        self.events.append(event)
        self.unanswered = None

    def put(self, member, key, compare=False, value_bytes=700):
        """Both forms make the member read the old value while it applies the entry."""
        old, revision = self.keys.get(key), str(self.revision + 1)
        pair = {"key": key, "value": encode(self.random.randbytes(value_bytes))}
        self.unanswered = {"kv": pair | {"create_revision": old["create_revision"] if old else revision,
                                         "mod_revision": revision, "version": str(int(old["version"]) + 1 if old else 1)}}
        if compare:
            same = {"key": key, "target": "VALUE", "value": old["value"]}
            assert member.call("kv/txn", compare=[same], success=[{"request_put": pair}]).get("succeeded")
        else:
            assert member.call("kv/put", **pair, prev_kv=True).get("prev_kv") == old, "wrong previous value"
        self.apply(self.unanswered)

    def delete(self, member, key):
        self.unanswered = {"type": "DELETE", "kv": {"key": key, "mod_revision": str(self.revision + 1)}}
        member.call("kv/deleterange", key=key)
        self.apply(self.unanswered)

    def compact(self, member, revision):
        self.compacted = revision
        member.call("kv/compaction", revision=revision, physical=True)

    def write(self, member, count):
        for _ in range(count):
            key = encode(b"key-%d" % self.random.randrange(80))
            if key in self.keys and self.random.random() < 0.2:
                self.delete(member, key)
            else:
                self.put(member, key)

    def grant_leases(self, member, count):
        for _ in range(count):
            self.leases.append(member.call("lease/grant", TTL=10**6, ID=self.random.getrandbits(62))["ID"])

    def check_range(self, member, serializable=False):
        answer = member.call("kv/range", **EVERYTHING, serializable=serializable)
        revision = int(answer["header"]["revision"])
        if self.unanswered and revision > self.revision:
            self.apply(self.unanswered)
        assert revision == self.revision, f"{member.name} is at revision {revision}, not {self.revision}"
        found = {pair["key"]: pair for pair in answer.get("kvs", [])}
        assert found == self.keys, f"the {len(found)} keys of {member.name} are not the {len(self.keys)} written"

    def watch(self, member, first):
        """Begins a watch, and returns a function that checks its events up to the model's revision."""
        stream = member.stream("watch", create_request=EVERYTHING | {"start_revision": first, "prev_kv": True})
        assert next(stream)["result"]["created"]

        def check():
            revision = first
            while revision <= self.revision:
                result = next(stream)["result"]
                assert not result.get("canceled"), result
                for event in result.get("events", []):
                    assert event == self.events[revision - 2], f"wrong event in place of revision {revision}"
                    revision += 1
        return check

    def check(self, member):
        self.check_range(member)
        self.watch(member, self.compacted + 1)()
        leases = [lease["ID"] for lease in member.call("lease/leases").get("leases", [])]
        assert sorted(leases) == sorted(self.leases), f"{len(leases)} of {len(self.leases)} leases"


def fill(member, seed):
    """Leaves the member killed, with several files in each level in use and writes that only its WAL has."""
    model = Model(seed)
    levels = (0, 4, 5, 6)
    for level in (6, 5, 4, 0, 0):
        member.start()
        model.grant_leases(member, 20 if level else 2)
        model.write(member, 30 if level else 10)
        if level == 4:
            model.compact(member, 45)
        member.stop()
        shape = subprocess.check_output([BIN / "quorate-move-to-level", member.directory / "member/store",
                                         str(level if level in levels else 6)], text=True)
        files = {name: [int(count) for count in counts] for name, *counts in map(str.split, shape.splitlines())}
        if files["version"] >= [8, 2]:
            levels = (0, 6)  # at each start, it would merge the middle levels of so small a database into one file
    assert all(files[family][level] >= 2 for family in ("rev", "lease") for level in levels), shape
    member.start()
    model.write(member, 5)
    member.kill()
    return model
