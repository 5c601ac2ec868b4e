"""Watches every resource that changes during the load, and compares the events with the API server and the store."""
import base64
import contextlib
import http.client
import json
import threading
import time

from members import Cluster, Failed, Member

from apiserver import history
from apiserver.api import (
    EVENTS,
    LEASES,
    NODES,
    PODS,
    Api,
    Resource,
    State,
    key_of,
    version_of,
)
from apiserver.load import Write

LAG_SECONDS_MAX = 30  # an event that has not arrived this long after the last write counts as missed
RESUME_SECONDS = 0.5


def stored_versions(cluster: Cluster, member: Member, resource: Resource, revision: int) -> State:
    """Reads from one member directly, so that the API server's cache cannot hide a missed event."""
    answer = json.loads(cluster.ctl("get", resource.prefix, "--prefix", "--keys-only", "--rev", revision, "-w", "json",
                                    member=member))
    return {base64.b64decode(kv["key"]).decode().removeprefix(resource.prefix): kv["mod_revision"]
            for kv in answer.get("kvs", [])}


def store_position(cluster: Cluster) -> tuple[int, int]:
    """Returns the store's revision, and how often the API server's compactor had written its key by then."""
    answer = json.loads(cluster.ctl("get", "compact_rev_key", "-w", "json"))
    return answer["header"]["revision"], answer["kvs"][0]["version"] if "kvs" in answer else 0


class Watch:
    """Resumes after its last event if the API server ends the stream. It never lists again, so 410 Gone is fatal."""

    def __init__(self, api: Api, resource: Resource, version: int) -> None:
        self.api, self.resource, self.version = api, resource, version
        self.events: list[history.Event] = []
        self.interruptions: list[str] = []  # errors after which the watch was resumed
        self.error: str | None = None
        threading.Thread(target=self.run, daemon=True).start()  # ends when the API server does

    def run(self) -> None:
        try:
            while True:
                self.receive()
        except (Failed, OSError, ValueError, http.client.HTTPException) as error:
            self.error = f"the watch of {self.resource.name} failed after resourceVersion {self.version}: {error}"

    def receive(self) -> None:
        with contextlib.closing(self.api.connect(timeout=None)) as connection:
            connection.request("GET", f"{self.resource.path}?watch=true&resourceVersion={self.version}",
                               headers=self.api.headers)
            response = connection.getresponse()
            if response.status != 200:
                raise Failed(response.read().decode())
            for line in response:
                event = json.loads(line)
                if event["type"] == "ERROR":
                    if event["object"]["code"] == http.HTTPStatus.GONE:
                        raise Failed(json.dumps(event["object"]))
                    self.interruptions.append(f"the watch of {self.resource.name}: {event['object']['message']}")
                    time.sleep(RESUME_SECONDS)
                    return
                self.version = version_of(event["object"])
                self.events.append(history.Event(event["type"], key_of(event["object"]), self.version))


class Watches:
    def __init__(self, api: Api, cluster: Cluster) -> None:
        self.api, self.cluster = api, cluster
        self.first_revision, self.first_compactions = store_position(cluster)
        self.watches = [Watch(api, resource, self.first_revision) for resource in (PODS, EVENTS, LEASES, NODES)]
        self.first = {watch.resource: stored_versions(cluster, cluster.members[0], watch.resource, self.first_revision)
                      for watch in self.watches}

    def interruptions(self) -> list[str]:
        return [text for watch in self.watches for text in watch.interruptions]

    def verify(self, acknowledged: dict[Resource, list[Write]]) -> int:
        """Raises Failed unless the watches are complete and agree with all lists. Returns the number of events."""
        revision, compactions = store_position(self.cluster)
        lists = [(watch.resource, f"member {member.name}", revision,
                  stored_versions(self.cluster, member, watch.resource, revision))
                 for watch in self.watches for member in self.cluster.members]
        lists += [(watch.resource, "the API server's list", *self.api.list_versions(watch.resource))
                  for watch in self.watches]

        def check() -> int:
            received = {watch.resource: list(watch.events) for watch in self.watches}
            for resource, events in received.items():
                history.check_order(resource.name, events)
                history.check_acknowledged(resource.name, events, acknowledged.get(resource, []))
            for resource, source, version, state in lists:
                watched = history.replay(resource.name, self.first[resource], received[resource], version)
                history.check_equal(f"the watch of {resource.name}", watched, source, state)
            everything = [event for events in received.values() for event in events]
            history.check_complete(range(self.first_revision + 1, revision + 1), everything,
                                   compactions - self.first_compactions)
            return len(everything)

        deadline = time.monotonic() + LAG_SECONDS_MAX
        while True:
            if errors := [watch.error for watch in self.watches if watch.error]:
                raise Failed(errors[0])
            try:
                return check()
            except Failed:
                if time.monotonic() > deadline:
                    raise
            time.sleep(1)
