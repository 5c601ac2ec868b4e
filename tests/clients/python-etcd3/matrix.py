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


class Endpoints:
    def __init__(self, timeout):
        addresses = [address.split(":") for address in os.environ["ENDPOINTS"].split(",")]
        self.clients = [LIBRARY.client(host, int(port), timeout=timeout) for host, port in addresses]
        self.index = 0

    @contextlib.contextmanager
    def use(self):
        index = self.index
        try:
            yield self.clients[index]
        except Exception:
            self.index = (index + 1) % len(self.clients)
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


def watch(client):
    try:
        for event in client.watch("/watched")[0]:
            value = event["kv"]["value"] if isinstance(event, dict) else event.value
            report(f"event {value.decode()}")
    except Exception as error:  # noqa: BLE001 - every error is a result
        report(f"watch-ended {error!r}")


def call(endpoints):
    try:
        with endpoints.use() as client:
            client.put(f"/puts/{NAME}", "value")
            list(client.get_prefix("/page/"))
        report("ok")
    except Exception as error:  # noqa: BLE001 - every error is a result
        report(f"failed {error!r} {getattr(error, 'detail_text', '')}")


def main():
    endpoints = Endpoints(int(os.environ["TIMEOUT"]))
    client = endpoints.clients[0]
    lease = client.lease(TTL)
    start(keep_alive, lease)
    client.put(f"/leases/{NAME}", "", lease=lease)
    lock = client.lock(NAME, ttl=TTL)
    lock.acquire()
    start(keep_alive, lock.lease)
    start(watch, client)
    for _ in sys.stdin:
        start(call, endpoints)


main()
