"""A small client of the Kubernetes API, for any number of threads."""
import contextlib
import dataclasses
import http.client
import json
import ssl
import threading
import urllib.parse
from typing import Any

from members import Failed

Object = dict[str, Any]
State = dict[str, int]  # the resourceVersion of each object, by its key below the resource's prefix

TIMEOUT = 90  # seconds; the API server ends a request after 60


@dataclasses.dataclass(frozen=True)
class Resource:
    name: str
    path: str  # in the API
    prefix: str  # in the store


PODS = Resource("pods", "/api/v1/pods", "/registry/pods/")
NODES = Resource("nodes", "/api/v1/nodes", "/registry/minions/")
LEASES = Resource("leases", "/apis/coordination.k8s.io/v1/leases", "/registry/leases/")
EVENTS = Resource("events", "/api/v1/events", "/registry/events/")  # has no watch cache


def key_of(item: Object) -> str:
    metadata = item["metadata"]
    return "/".join(metadata[part] for part in ("namespace", "name") if part in metadata)


def version_of(item: Object) -> int:
    return int(item["metadata"]["resourceVersion"])


class Api:
    def __init__(self, address: str, context: ssl.SSLContext, token: str) -> None:
        self.address, self.context = address, context
        self.headers = {"Authorization": f"Bearer {token}"}
        self.local = threading.local()

    def connect(self, timeout: float | None) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection(self.address, context=self.context, timeout=timeout)

    def send(self, method: str, path: str, body: Object | None = None, accept: str = "application/json") -> bytes:
        """Sends one request on this thread's connection, without a retry. Raises Failed unless it succeeds."""
        if not getattr(self.local, "connection", None):
            self.local.connection = self.connect(TIMEOUT)
        kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        try:
            self.local.connection.request(method, path, json.dumps(body).encode() if body else None,
                                          self.headers | {"Content-Type": kind, "Accept": accept})
            response = self.local.connection.getresponse()
            text: bytes = response.read()
        except (OSError, http.client.HTTPException) as error:
            self.disconnect()
            raise Failed(f"{method} {path}: {error!r}") from None
        if response.status >= 300:
            raise Failed(f"{method} {path}: status {response.status}: {text[:300].decode(errors='replace').strip()}")
        return text

    def disconnect(self) -> None:
        """Closes this thread's connection. The next request opens a new one."""
        with contextlib.suppress(AttributeError):
            self.local.connection.close()

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        answer: Object = json.loads(self.send(method, path, body))
        return answer

    def list_versions(self, resource: Resource) -> tuple[int, State]:
        """Returns the resourceVersion and the contents of a consistent list, which it reads in pages."""
        state, query = {}, {"limit": "500"}
        while True:
            page = self.call("GET", f"{resource.path}?{urllib.parse.urlencode(query)}")
            state.update({key_of(item): version_of(item) for item in page["items"]})
            query["continue"] = page["metadata"].get("continue")
            if not query["continue"]:
                return version_of(page), state
