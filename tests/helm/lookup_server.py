"""A fake API server for the lookups of the cluster chart's templates."""

import json
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

API = "quorate.dev/v1alpha1"
KINDS = ("EtcdCluster", "EtcdUser", "EtcdRole", "EtcdBackupStore", "EtcdBackupSchedule")
PVC = "PersistentVolumeClaim"
CRD_API, CRD = "apiextensions.k8s.io/v1", "CustomResourceDefinition"


@contextmanager
def api_server(*objects: dict[str, Any], forbidden: str | None = None) -> Iterator[list[str]]:
    """Serves these objects to the templates' lookups, and yields the flags with which Helm connects."""
    kinds = (*KINDS, PVC)
    volumes = [one for one in objects if one["kind"] == PVC]
    resources = [{"name": kind.lower() + "s", "kind": kind, "namespaced": True, "verbs": ["get"]} for kind in kinds]
    replies: dict[str, Any] = {
        "/version": {"major": "1", "minor": "30", "gitVersion": "v1.30.0"},
        "/apis": {"groups": [{"name": "quorate.dev", "versions": [{"groupVersion": API, "version": "v1alpha1"}]}]},
        f"/apis/{API}": {"groupVersion": API, "resources": resources[:-1]},
        "/api/v1": {"groupVersion": "v1", "resources": resources[-1:]},
        "/api/v1/namespaces/db/persistentvolumeclaims": {"apiVersion": "v1", "kind": f"{PVC}List", "items": volumes},
    }
    replies |= {f"/apis/{API}/namespaces/db/{one['kind'].lower()}s/{one['metadata']['name']}": one for one in objects}
    replies[f"/apis/{CRD_API}"] = {"groupVersion": CRD_API, "resources": [{"name": "crds", "kind": CRD}]}
    replies |= {f"/apis/{CRD_API}/crds/{one['metadata']['name']}": one for one in objects if one["kind"] == CRD}

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            path = self.path.partition("?")[0]
            reply = replies.get(path)
            self.send_response_only(403 if path.rpartition("/")[2] == forbidden else 200 if reply else 404)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(reply).encode())

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server, tempfile.NamedTemporaryFile() as kubeconfig:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        flags = ["--dry-run=server", "--disable-openapi-validation", "--take-ownership"]
        try:
            yield [*flags, f"--kubeconfig={kubeconfig.name}", f"--kube-apiserver=http://127.0.0.1:{server.server_port}"]
        finally:
            server.shutdown()
