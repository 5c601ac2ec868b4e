"""Creates the nodes and pods, and then replaces pods at a fixed rate, as a rolling update does."""
import collections
import concurrent.futures
import dataclasses
import functools
import time
from collections.abc import Callable, Iterable

from members import Failed

from apiserver import manifests
from apiserver.api import EVENTS, PODS, Api, Object, Resource, key_of, version_of
from apiserver.manifests import namespace_of, pod_name

PROTOBUF = "application/vnd.kubernetes.protobuf"
THREADS = 128  # requests in flight; later ones wait, which counts as their latency

Write = tuple[str, int]  # an object's key and its new resourceVersion
Request = Callable[[float], None]  # takes the time when it was due


@dataclasses.dataclass(frozen=True)
class Size:
    nodes: int
    pods: int
    churn: float  # pods replaced per second


def collection(number: int, resource: Resource) -> str:
    return f"/api/v1/namespaces/{namespace_of(number)}/{resource.name}"


def pod_path(number: int) -> str:
    return f"{collection(number, PODS)}/{pod_name(number)}"


def for_each(numbers: Iterable[int], action: Callable[[int], object]) -> None:
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        collections.deque(pool.map(action, numbers), maxlen=0)


class Load:
    def __init__(self, api: Api, size: Size) -> None:
        self.api, self.size = api, size
        self.acknowledged: dict[Resource, list[Write]] = {PODS: [], EVENTS: []}
        self.write_seconds: list[float] = []  # from the time when each write was due; includes failed writes
        self.errors: list[str] = []
        self.stopped = False

    def create_nodes(self) -> None:
        for number in range(manifests.NAMESPACES):
            name = namespace_of(number)
            self.api.send("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
            self.api.send("POST", f"/api/v1/namespaces/{name}/serviceaccounts", {"metadata": {"name": "default"}})
        for_each(range(self.size.nodes),
                 lambda number: self.api.send("POST", "/api/v1/nodes", manifests.node(number), PROTOBUF))

    def create_pods(self) -> None:
        for_each(range(self.size.pods), lambda number: self.api.send(*self.creation(number), PROTOBUF))

    def all_pods_run(self) -> bool:
        return not self.api.call("GET", f"{PODS.path}?fieldSelector=status.phase!=Running&limit=1")["items"]

    def creation(self, number: int) -> tuple[str, str, Object]:
        return ("POST", f"{collection(number, PODS)}?fieldManager=kube-controller-manager",
                manifests.pod(number, self.size.nodes))

    def write(self, resource: Resource, method: str, path: str, body: Object | None, due: float) -> None:
        try:
            written = self.api.call(method, path, body)
            self.acknowledged[resource].append((key_of(written), version_of(written)))
        except Failed as error:
            self.errors.append(str(error))
        self.write_seconds.append(time.monotonic() - due)

    def read(self, path: str, _due: float) -> None:
        try:
            self.api.send("GET", path, accept=PROTOBUF)
        except Failed as error:
            self.errors.append(str(error))

    def requests(self, turn: int) -> list[Request]:
        """Returns the requests that create one pod, update one, and delete the oldest. kwok adds its own."""
        old, middle, new = turn, turn + self.size.pods // 2, turn + self.size.pods

        def write(resource: Resource, method: str, path: str, body: Object | None) -> Request:
            return functools.partial(self.write, resource, method, path, body)

        def read(path: str) -> Request:
            return functools.partial(self.read, path)

        condition = {"type": "example.com/InService", "status": "True", "message": f"turn {turn}"}
        requests = [
            write(PODS, *self.creation(new)),
            *(write(EVENTS, "POST", f"{collection(new, EVENTS)}?fieldManager=kubelet", manifests.event(new, reason))
              for reason in ("Pulled", "Created", "Started")),
            read(pod_path(middle)),  # a kubelet reads a pod before it patches the status
            write(PODS, "PATCH", f"{pod_path(middle)}/status?fieldManager=kubelet",
                  {"status": {"conditions": [condition]}}),
            write(PODS, "DELETE", pod_path(old), None),
        ]
        if turn % 10 == 0:
            requests.append(read(f"{collection(turn // 10, PODS)}?limit=500"))
        if turn % 50 == 0:
            requests.append(read(f"{collection(turn // 50, EVENTS)}?limit=500"))
        return requests

    def run(self, seconds: float) -> None:
        """Sends the requests as an open loop, and waits for the last response."""
        begin, sent = time.monotonic(), []
        with concurrent.futures.ThreadPoolExecutor(THREADS) as pool:
            for turn in range(int(seconds * self.size.churn)):
                requests = self.requests(turn)
                for position, request in enumerate(requests):
                    due = begin + (turn + position / len(requests)) / self.size.churn
                    time.sleep(max(0, due - time.monotonic()))
                    if self.stopped:
                        pool.shutdown(cancel_futures=True)
                        return
                    sent.append(pool.submit(request, due))
        for future in sent:
            future.result()
