"""The nodes, pods and events of the load. The API server adds defaults, a token volume and managedFields."""
import hashlib
import time
import uuid

from apiserver.api import Object

NAMESPACES = 40
DEPLOYMENTS = 200  # a multiple of NAMESPACES, so that all replicas are in one namespace


def digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()


def namespace_of(number: int) -> str:
    return f"team-{number % NAMESPACES}"


def app_of(number: int) -> str:
    return f"service-{number % DEPLOYMENTS}"


def pod_name(number: int) -> str:
    return f"{app_of(number)}-{digest(app_of(number))[:10]}-{digest(number)[:10]}"


def node(number: int) -> Object:
    name, resources = f"node-{number}", {"cpu": "16", "memory": "64Gi", "ephemeral-storage": "200Gi", "pods": "110"}
    images = [{"names": [f"registry.example/{app_of(i)}@sha256:{digest(app_of(i), 'image')}"], "sizeBytes": 10**8 + i}
              for i in range(number, number + 20)]
    return {"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux",
                                                  "topology.kubernetes.io/zone": f"zone-{number % 3}"}},
            "status": {"capacity": resources, "allocatable": resources, "images": images}}


def container(name: str, image: str, port: int, settings: dict[str, str]) -> Object:
    probe = {"httpGet": {"path": "/healthz", "port": port}, "periodSeconds": 10}
    fields = {"POD_NAME": "metadata.name", "POD_NAMESPACE": "metadata.namespace", "POD_IP": "status.podIP"}
    return {"name": name, "image": image, "args": [f"--listen=:{port}", "--config=/etc/config/config.yaml"],
            "ports": [{"name": name, "containerPort": port}], "livenessProbe": probe, "readinessProbe": probe,
            "env": [*({"name": key, "value": value} for key, value in settings.items()),
                    *({"name": key, "valueFrom": {"fieldRef": {"fieldPath": path}}} for key, path in fields.items())],
            "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}, "limits": {"memory": "512Mi"}},
            "securityContext": {"allowPrivilegeEscalation": False, "readOnlyRootFilesystem": True,
                                "capabilities": {"drop": ["ALL"]}},
            "volumeMounts": [{"name": "config", "mountPath": "/etc/config"}, {"name": "tmp", "mountPath": "/tmp"}]}


def pod(number: int, nodes: int) -> Object:
    """Returns a replica of a deployment, with an application container and a sidecar."""
    app, namespace = app_of(number), namespace_of(number)
    template = digest(app)[:10]
    settings = {"LOG_LEVEL": "info", "SERVICE_NAME": app, "DATABASE_URL": f"postgres://db.{namespace}.svc:5432/{app}",
                "OTEL_EXPORTER_OTLP_ENDPOINT": "http://collector.monitoring.svc:4317"}
    return {
        "metadata": {
            "name": pod_name(number), "generateName": f"{app}-{template}-",
            "labels": {"app.kubernetes.io/name": app, "app.kubernetes.io/part-of": namespace,
                       "app.kubernetes.io/managed-by": "Helm", "pod-template-hash": template},
            "annotations": {"checksum/config": digest(app, "config"), "prometheus.io/scrape": "true"},
            "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": f"{app}-{template}",
                                 "uid": str(uuid.UUID(digest(app, "uid")[:32])), "controller": True,
                                 "blockOwnerDeletion": True}]},
        "spec": {
            "nodeName": f"node-{number % nodes}", "securityContext": {"runAsNonRoot": True, "fsGroup": 1000},
            "containers": [container("app", f"registry.example/{app}:{digest(app, 'tag')[:12]}", 8080, settings),
                           container("proxy", "registry.example/proxy:1.31.2", 15000, {"LOG_LEVEL": "warning"})],
            "volumes": [{"name": "config", "configMap": {"name": app}}, {"name": "tmp", "emptyDir": {}}]}}


def event(number: int, reason: str) -> Object:
    name, now = pod_name(number), time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    return {"metadata": {"name": f"{name}.{digest(number, reason)[:16]}"},
            "involvedObject": {"apiVersion": "v1", "kind": "Pod", "namespace": namespace_of(number), "name": name,
                               "uid": str(uuid.UUID(digest(number)[:32])), "fieldPath": "spec.containers{app}"},
            "type": "Normal", "reason": reason, "message": f"{reason} container app of pod {name}", "count": 1,
            "source": {"component": "kubelet"}, "reportingComponent": "kubelet",
            "firstTimestamp": now, "lastTimestamp": now}
