"""Registers the nodes, and gives each scheduled pod an address and a worker."""

import argparse
import ipaddress
import logging
import threading
from collections import deque
from pathlib import Path

from .api import Cluster, Json, timestamp
from .container import Container
from .pod import PodWorker
from .server import Server
from .services import Services

CAPACITY = {"cpu": "64", "memory": "256Gi", "ephemeral-storage": "1Ti", "pods": "110"}  # nothing is reserved


class Kubelet:
    def __init__(self, cluster: Cluster, network: ipaddress.IPv4Network) -> None:
        self._cluster = cluster
        self._workers: dict[str, PodWorker] = {}  # by the pod's UID
        self._ip, *pod_ips = map(str, network.hosts())
        taken = {pod["status"].get("podIP") for pod in cluster.pods.objects.values()}
        self._free_ips = deque(ip for ip in pod_ips if ip not in taken)

    def run(self, nodes: int) -> None:
        server = Server(self._ip, self._cluster.state / "pki", self._find_container)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        for number in range(1, nodes + 1):
            self._register_node(f"node{number}", server.server_address[1])
        services = Services(self._cluster)
        while True:
            self._cluster.changed.wait(timeout=5)
            self._cluster.changed.clear()
            pods = {pod["metadata"]["uid"]: pod for pod in self._cluster.pods.objects.values()}
            new_workers = self._sync_workers(pods)
            services.sync({worker.sandbox.ip: pods[uid] for uid, worker in self._workers.items() if uid in pods})
            for worker in new_workers:  # their names resolve by now
                worker.thread.start()

    def _register_node(self, name: str, port: int) -> None:
        call = self._cluster.client.call
        if not call("GET", f"nodes?fieldSelector=metadata.name={name}")["items"]:
            labels = {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux"}
            call("POST", "nodes", {"metadata": {"name": name, "labels": labels}})
        status = {
            "capacity": CAPACITY,
            "addresses": [{"type": "InternalIP", "address": self._ip}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": port}},
            "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": timestamp()}],
        }
        call("PATCH", f"nodes/{name}/status", {"status": status})

    def _sync_workers(self, pods: dict[str, Json]) -> list[PodWorker]:
        for uid in self._workers.keys() - pods.keys():
            if not self._workers[uid].thread.is_alive():
                self._free_ips.append(self._workers.pop(uid).sandbox.ip)
        new_workers = {}
        for uid, pod in pods.items():
            ip = pod["status"].get("podIP")
            if uid not in self._workers and "nodeName" in pod["spec"] and (ip or self._free_ips):
                new_workers[uid] = PodWorker(self._cluster, pod, ip or self._free_ips.popleft())
        self._workers |= new_workers
        return list(new_workers.values())

    def _find_container(self, namespace: str, pod_name: str, name: str) -> Container | None:
        pod = self._cluster.pods.objects.get((namespace, pod_name))
        if pod and (worker := self._workers.get(pod["metadata"]["uid"])):
            return next((container for container in worker.containers if container.spec["name"] == name), None)
        return None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--api", required=True, help="the URL of the API server")
    parser.add_argument("--state", required=True, type=Path, help="the cluster's state directory")
    parser.add_argument("--network", required=True, type=ipaddress.IPv4Network, help="addresses for nodes and pods")
    parser.add_argument("--nodes", required=True, type=int, help="the number of nodes")
    options = parser.parse_args()
    logging.basicConfig(format="%(asctime)s %(message)s")
    Kubelet(Cluster(options.api, options.state.resolve()), options.network).run(options.nodes)


if __name__ == "__main__":
    main()
