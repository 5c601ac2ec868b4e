#!/usr/bin/env python3
"""Renders the cluster chart from values as users write them. Usage: tests/helm/cluster_values.py HELM"""

import json
import re
import subprocess
import sys
import tempfile
import threading
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
API = "quorate.dev/v1alpha1"
KINDS = ("EtcdCluster", "EtcdUser", "EtcdRole", "EtcdBackupStore", "EtcdBackupSchedule")
GLOBAL = "global: {imageRegistry: mirror.example, imagePullSecrets: [a, {name: b}], storageClass: fast, team: x}\n"
EVERY_KIND = "users: {app: {readWrite: [/app/]}}\nbackup: {store: {pvc: {claimName: backups}}}"


class HelmError(Exception):
    pass


def render(values: str, *flags: str) -> dict[str, Any]:
    """Returns the objects of the release c by kind."""
    command = [sys.argv[1], "template", "c", str(ROOT / "helm/quorate-cluster"), "-n", "db", "-f", "-"]
    command += ["--kube-version=1.30.0", f"--api-versions={API}", *flags]
    result = subprocess.run(command, input=values, capture_output=True, text=True, check=False)
    if result.returncode:
        raise HelmError(result.stderr)
    return {found["kind"]: found for found in yaml.safe_load_all(result.stdout) if found}


@contextmanager
def api_server(*objects: dict[str, Any]) -> Iterator[list[str]]:
    """Serves these objects to the templates' lookups, and yields the flags with which Helm connects."""
    resources = [{"name": kind.lower() + "s", "kind": kind, "namespaced": True, "verbs": ["get"]} for kind in KINDS]
    replies: dict[str, Any] = {
        "/version": {"major": "1", "minor": "30", "gitVersion": "v1.30.0"},
        "/apis": {"groups": [{"name": "quorate.dev", "versions": [{"groupVersion": API, "version": "v1alpha1"}]}]},
        f"/apis/{API}": {"groupVersion": API, "resources": resources},
        f"/apis/{API}/namespaces/db/etcdclusters": {"apiVersion": API, "kind": "EtcdClusterList", "items": []},
    }
    replies |= {f"/apis/{API}/namespaces/db/{one['kind'].lower()}s/{one['metadata']['name']}": one for one in objects}

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            reply = replies.get(self.path.partition("?")[0])
            self.send_response_only(200 if reply else 404)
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


class ClusterValuesTest(unittest.TestCase):
    def assert_has(self, actual: dict[str, Any], fields: str) -> None:
        expected = yaml.safe_load(fields)
        self.assertEqual({name: actual.get(name) for name in expected}, expected)

    def test_mistakes_are_refused_by_name(self) -> None:
        with self.assertRaises(HelmError) as refusal:
            render("""
              spec: {deletionProtecton: true, scheduling: {tolerations: [{efect: NoSchedule}]},
                config: {heartbeatInterval: 100, logLevel: loud}}
              tls: {extraSans: [a]}
              users: {app: {readOnly: [007], passwordSecretRef: {name: a}}}
              backup: {store: {encrypton: {}}, retention: {dayly: 1}}""")
        for name in ("deletionProtecton", "efect", "heartbeatInterval", "logLevel", "extraSans", "readOnly",
                     "passwordSecretRef", "encrypton", "dayly"):
            self.assertIn(name, str(refusal.exception))

    def test_empty_sections_change_nothing(self) -> None:
        values = yaml.safe_load((ROOT / "helm/quorate-cluster/values.yaml").read_text())
        sections = "".join(f"{name}:\n" for name, value in values.items() if isinstance(value, dict))
        default = render("")
        self.assertEqual(render(sections), default)
        self.assertEqual(render("users: {app: null}\nspec: {auth: null, image: null, tls: null}"), default)

    def test_scalars_are_converted(self) -> None:
        objects = render("""
          commonLabels: {cost-center: 12345678, gone: null}
          storage: {size: 10737418240}
          resources: {requests: {cpu: 0.5}, limits: {cpu: 2}}
          backup: {store: {s3: {bucket: b, credentialsSecretRef: s3}}, verification: none}
          spec:
            image: {pullSecrets: [regcred, {name: other}]}
            repair: {policy: Off}
            config: {logLevel: info, autoCompaction: {retention: 10000000}, extraArgs: {enable-pprof: false}}""")
        self.assert_has(objects["EtcdCluster"]["spec"], """
          storage: {size: 10737418240}
          resources: {requests: {cpu: "0.5"}, limits: {cpu: 2}}
          image: {pullSecrets: [{name: regcred}, {name: other}]}
          repair: {policy: "Off"}
          config: {logLevel: Info, autoCompaction: {retention: "10000000"}, extraArgs: {enable-pprof: "false"}}""")
        self.assert_has(objects["EtcdCluster"]["metadata"]["labels"], '{cost-center: "12345678", gone: null}')
        self.assert_has(objects["EtcdBackupStore"]["spec"]["s3"], "credentialsSecretRef: {name: s3}")
        self.assert_has(objects["EtcdBackupSchedule"]["spec"], "verification: {mode: None}")

    def test_empty_values_with_a_meaning_are_kept(self) -> None:
        spec = """{replicas: 0, resources: {requests: {}}, disruption: {pdb: false}, pod: {spec: {affinity: null}},
          storage: {size: 1Gi, storageClassName: ""}, networkPolicy: {clients: [{pods: {}}]}}"""
        self.assert_has(render(f"spec: {spec}")["EtcdCluster"]["spec"], spec)

    def test_a_retention_rule_without_a_value_does_not_enable_the_default_rules(self) -> None:
        default = "{daily: 7, weekly: 4}"
        cases = {"{daily: }": "{}", "{daily: , keepLast: 3}": "{keepLast: 3}", "{}": default, "null": default}
        for written, expected in cases.items():
            with self.subTest(written):
                objects = render(f"backup: {{existingStore: s, retention: {written}}}")
                self.assert_has(objects["EtcdBackupSchedule"]["spec"], f"retention: {expected}")

    def test_null_in_spec_unsets_another_value(self) -> None:
        objects = render("resources: {limits: {cpu: 1, memory: 1Gi}}\nspec: {resources: {limits: {cpu: null}}}")
        self.assert_has(objects["EtcdCluster"]["spec"], "resources: {limits: {memory: 1Gi}}")

    def test_the_examples_are_accepted(self) -> None:
        for page in ("bitnami", "cluster-chart"):
            render(re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / f"docs/operate/{page}.md").read_text())[0])

    def test_the_test_pod_has_the_settings_of_the_members(self) -> None:
        pod = render("""
          version: 0.3.0
          spec:
            image: {repository: mirror.example/q, pullSecrets: [a], pullPolicy: Never}
            scheduling: {nodeSelector: {pool: db}, tolerations: [{key: db}], priorityClassName: high}
            pod:
              labels: {team: a}
              annotations: {mesh: "no"}
              spec: {runtimeClassName: r, affinity: {nodeAffinity: {a: b}, podAntiAffinity: {c: d}}}""")["Pod"]
        self.assert_has(pod["spec"], """{nodeSelector: {pool: db}, tolerations: [{key: db}], priorityClassName: high,
          imagePullSecrets: [{name: a}], runtimeClassName: r, affinity: {nodeAffinity: {a: b}}}""")
        self.assert_has(pod["metadata"]["labels"], "team: a")
        self.assert_has(pod["metadata"]["annotations"], '{mesh: "no", helm.sh/hook: test}')
        container = pod["spec"]["containers"][0]
        self.assert_has(container, '{image: "mirror.example/q:0.3.0", imagePullPolicy: Never}')
        self.assertEqual(container["resources"]["requests"], container["resources"]["limits"])

    def test_global_values_apply_to_a_new_cluster_and_stay(self) -> None:
        with api_server() as flags:
            objects = render(GLOBAL, *flags)
        self.assert_has(objects["EtcdCluster"]["spec"], """
          image: {repository: mirror.example/quorate, pullSecrets: [{name: a}, {name: b}]}
          storage: {size: 8Gi, storageClassName: fast}""")
        with api_server(objects["EtcdCluster"]) as flags:
            self.assertEqual(render(GLOBAL, "--is-upgrade", *flags), objects)
            self.assertNotIn("image", render(GLOBAL + "useGlobal: false", *flags)["EtcdCluster"]["spec"])

    def test_global_values_do_not_change_a_cluster_that_may_run_without_them(self) -> None:
        old = render("")["EtcdCluster"]
        old["metadata"].pop("annotations", None)
        self.assertEqual(render(GLOBAL)["EtcdCluster"], old)
        with api_server(old) as flags:
            self.assertEqual(render(GLOBAL, "--is-upgrade", *flags)["EtcdCluster"], old)

    def test_own_values_take_precedence_over_global_ones(self) -> None:
        objects = render(GLOBAL + "useGlobal: true\nstorage: {storageClassName: own}\nspec: {server: Etcd}")
        self.assert_has(objects["EtcdCluster"]["spec"]["storage"], "storageClassName: own")
        self.assertRegex(objects["EtcdCluster"]["spec"]["image"]["repository"], "^mirror.example/.*etcd$")
        self.assertRegex(objects["Pod"]["spec"]["containers"][0]["image"], "^mirror.example/quorate:")

    def test_an_install_fails_while_an_object_is_being_deleted(self) -> None:
        objects = render(EVERY_KIND)
        for kind in KINDS:
            objects[kind]["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"
            with api_server(objects[kind]) as flags, self.assertRaisesRegex(HelmError, f"{kind} .* --for=delete"):
                render(EVERY_KIND, *flags)
        with api_server(objects["EtcdCluster"]) as flags:
            render(EVERY_KIND, "--is-upgrade", *flags)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
