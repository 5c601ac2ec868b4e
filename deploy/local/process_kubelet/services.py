"""Services, in place of kube-proxy and CoreDNS: a TCP relay on each cluster IP, and the names for pod_network.c."""

import random
import socket
import threading
from contextlib import suppress

from .api import Cluster, Json, key_of, log
from .container import port_number

Address = tuple[str, int]


def is_endpoint(service: Json, pod: Json) -> bool:
    """Kubernetes rejects loopback addresses in EndpointSlices, so the selector is evaluated here."""
    selector, labels = service["spec"].get("selector"), pod["metadata"].get("labels", {})
    if not selector or key_of(pod)[0] != key_of(service)[0] or not selector.items() <= labels.items():
        return False
    ready = any(c["type"] == "Ready" and c["status"] == "True" for c in pod["status"].get("conditions", []))
    return ready or bool(service["spec"].get("publishNotReadyAddresses"))


def copy_stream(source: socket.socket, target: socket.socket) -> None:
    with suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(1 << 16):
            target.sendall(data)
    with suppress(OSError):
        target.shutdown(socket.SHUT_WR)


class Services:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._listeners: dict[Address, socket.socket] = {}
        self._backends: dict[Address, list[Address]] = {}

    def sync(self, pods_by_ip: dict[str, Json]) -> None:
        names, backends = {}, {}
        for (namespace, name), service in self._cluster.services.objects.items():
            domain, cluster_ip = f"{name}.{namespace}.svc.cluster.local", service["spec"].get("clusterIP")
            endpoints = {ip: pod["spec"] for ip, pod in pods_by_ip.items() if is_endpoint(service, pod)}
            if cluster_ip == "None":
                for ip, spec in endpoints.items():
                    names[domain] = ip
                    if spec.get("subdomain") == name and "hostname" in spec:
                        names[f"{spec['hostname']}.{domain}"] = ip
            elif cluster_ip and "selector" in service["spec"]:
                names[domain] = cluster_ip
                for port in service["spec"]["ports"]:
                    backends[cluster_ip, port["port"]] = [
                        (ip, port_number(port["targetPort"], spec["containers"])) for ip, spec in endpoints.items()
                    ]
        self._backends = backends
        self._sync_listeners()
        self._publish(names)

    def _publish(self, names: dict[str, str]) -> None:
        directory = self._cluster.state / "names"
        directory.mkdir(exist_ok=True)
        old = {link.name: str(link.readlink()) for link in directory.iterdir()}
        for name, _ in old.items() - names.items():
            (directory / name).unlink()
        for name, ip in names.items() - old.items():
            (directory / name).symlink_to(ip)

    def _sync_listeners(self) -> None:
        for address in self._listeners.keys() - self._backends.keys():
            with self._listeners.pop(address) as listener:
                listener.shutdown(socket.SHUT_RDWR)  # interrupts accept()
        for address in self._backends.keys() - self._listeners.keys():
            try:
                self._listeners[address] = socket.create_server(address)
            except OSError as error:
                log.warning("listen for a Service: %s", error)
            else:
                threading.Thread(target=self._accept, args=(self._listeners[address], address), daemon=True).start()

    def _accept(self, listener: socket.socket, address: Address) -> None:
        with suppress(OSError):
            while True:
                threading.Thread(target=self._relay, args=(listener.accept()[0], address), daemon=True).start()

    def _relay(self, client: socket.socket, address: Address) -> None:
        with client, suppress(OSError):
            if backends := self._backends.get(address):
                with socket.create_connection(random.choice(backends)) as backend:
                    requests = threading.Thread(target=copy_stream, args=(client, backend), daemon=True)
                    requests.start()
                    copy_stream(backend, client)
                    requests.join()
