"""A minimal Kubernetes client: requests, and caches that follow a watch."""

import json
import logging
import ssl
import threading
import time
import urllib.request
from http.client import HTTPException, HTTPResponse
from pathlib import Path
from typing import Any

Json = dict[str, Any]
REQUEST_ERRORS = (OSError, HTTPException)
log = logging.getLogger("kubelet")


def timestamp() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def key_of(resource: Json) -> tuple[str, str]:
    return resource["metadata"]["namespace"], resource["metadata"]["name"]


class Client:
    """Paths are relative to /api/v1. A failure raises one of REQUEST_ERRORS."""

    def __init__(self, url: str, pki: Path) -> None:
        self.url = url
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.load_verify_locations(pki / "ca.crt")
        tls.load_cert_chain(pki / "admin.crt", pki / "admin.key")
        no_proxy = urllib.request.ProxyHandler({})
        self._opener = urllib.request.build_opener(no_proxy, urllib.request.HTTPSHandler(context=tls))

    def open(self, method: str, path: str, body: Json | None = None) -> HTTPResponse:
        media_type = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"{self.url}/api/v1/{path}", data, {"Content-Type": media_type}, method=method)
        response: HTTPResponse = self._opener.open(request)
        return response

    def call(self, method: str, path: str, body: Json | None = None) -> Json:
        with self.open(method, path, body) as response:
            return dict(json.load(response))


class Informer:
    """All objects of one resource by namespace and name. `objects` is replaced, never changed, so it needs no lock."""

    def __init__(self, client: Client, resource: str, changed: threading.Event) -> None:
        self.objects: dict[tuple[str, str], Json] = {}
        self._client, self._resource, self._changed = client, resource, changed
        self._list()
        threading.Thread(target=self._run, daemon=True).start()

    def _list(self) -> str:
        listing = self._client.call("GET", self._resource)
        self.objects = {key_of(item): item for item in listing["items"]}
        self._changed.set()
        return str(listing["metadata"]["resourceVersion"])

    def _watch(self, version: str) -> None:
        with self._client.open("GET", f"{self._resource}?watch=true&resourceVersion={version}") as stream:
            for event in map(json.loads, stream):
                if event["type"] == "ERROR":
                    return
                key = key_of(event["object"])
                objects = self.objects | {key: event["object"]}
                if event["type"] == "DELETED":
                    del objects[key]
                self.objects = objects
                self._changed.set()

    def _run(self) -> None:
        while True:
            try:
                self._watch(self._list())
            except (*REQUEST_ERRORS, json.JSONDecodeError) as error:
                log.warning("watch %s: %s", self._resource, error)
            time.sleep(1)


class Cluster:
    """What all pods share: the API server and the state directory of cluster.sh."""

    def __init__(self, url: str, state: Path) -> None:
        self.state = state
        self.client = Client(url, state / "pki")
        self.changed = threading.Event()
        self.pods = Informer(self.client, "pods", self.changed)
        self.services = Informer(self.client, "services", self.changed)
        self.secrets = Informer(self.client, "secrets", self.changed)
        self.config_maps = Informer(self.client, "configmaps", self.changed)
