"""The libraries etcd3 and etcd3gw in the client matrix. tests/partial_failures/README.md has the protocol.

Both take a single endpoint. With several, this program moves to the next after an error, as an application would.
"""

import contextlib
import importlib
import os
import sys
import threading
import time

LIBRARY = importlib.import_module(sys.argv[1])
NAME, TTL = os.environ["NAME"], int(os.environ["TTL"])
RENEWAL_PAUSE_SECONDS, RENEWAL_TIMEOUT_SECONDS = 2, 4
SETTINGS = {"CACERT": "ca_cert", "CERT": "cert_cert", "KEY": "cert_key", "USER": "user", "PASSWORD": "password"}
CREDENTIALS = {SETTINGS[name]: os.environ[f"CLIENT_{name}"] for name in SETTINGS if f"CLIENT_{name}" in os.environ}


class Endpoints:
    def __init__(self, timeout):
        self.addresses = [address.split(":") for address in os.environ["ENDPOINTS"].split(",")]
        self.timeout, self.clients, self.index = timeout, {}, 0
        self.client(0)

    def client(self, index):
        """With a password, a new client logs in at once. So it is not made before it is needed."""
        if index not in self.clients:
            host, port = self.addresses[index]
            self.clients[index] = LIBRARY.client(host, int(port), timeout=self.timeout, **CREDENTIALS)
        return self.clients[index]

    @contextlib.contextmanager
    def use(self):
        index = self.index
        try:
            yield self.client(index)
        except Exception:
            self.index = (index + 1) % len(self.addresses)
            raise


def report(line):
    os.write(1, (line[:200].replace("\n", " ") + "\n").encode())


def start(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def keep_alive(lease):
    endpoints = Endpoints(RENEWAL_TIMEOUT_SECONDS)
    while True:
        with contextlib.suppress(Exception), endpoints.use() as client:
            lease.client = lease.etcd_client = client  # its names in etcd3gw and in etcd3
            lease.refresh()
        time.sleep(RENEWAL_PAUSE_SECONDS)


def watch(client, key, on_event, on_end):
    try:
        for event in client.watch(key)[0]:
            value = event["kv"]["value"] if isinstance(event, dict) else event.value
            report(f"{on_event} {value.decode()}")
    except Exception as error:  # noqa: BLE001 - every error is a result
        report(f"{on_end} {error!r}")


def call(endpoints):
    try:
        with endpoints.use() as client:
            client.put(f"/puts/{NAME}", "value")
            list(client.get_prefix("/page/"))
        report("ok")
    except Exception as error:  # noqa: BLE001 - every error is a result
        report(f"failed {error!r} {getattr(error, 'detail_text', '')}")


def long_call(endpoints):
    try:
        with endpoints.use() as client:
            list(client.get_prefix("/page/"))
        report("long-ok")
    except Exception as error:  # noqa: BLE001 - every error is a result
        report(f"long-failed {error!r} {getattr(error, 'detail_text', '')}")


def main():
    endpoints = Endpoints(int(os.environ["TIMEOUT"]))
    client = endpoints.client(0)
    lease = client.lease(TTL)
    start(keep_alive, lease)
    client.put(f"/leases/{NAME}", "", lease=lease)
    lock = client.lock(NAME, ttl=TTL)
    lock.acquire()
    start(keep_alive, lock.lease)
    patient = Endpoints(int(os.environ["LONG_TIMEOUT"]))
    patient.client(0).get("/watched")  # opens its connection
    start(watch, client, "/watched", "event", "watch-ended")
    start(watch, client, f"/idle/{NAME}", "idle-event", "idle-ended")
    for line in sys.stdin:
        if line.strip() == "long-call":
            start(long_call, patient)
        else:
            start(call, endpoints)


main()
