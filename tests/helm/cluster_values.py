#!/usr/bin/env python3
"""Renders the cluster chart from values as users write them. Usage: tests/helm/cluster_values.py HELM"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

import yaml
from lookup_server import API, KINDS, PVC, api_server

ROOT = Path(__file__).resolve().parents[2]
RECORD = "helm.quorate.dev/release"
GLOBAL = "global: {imageRegistry: mirror.example, imagePullSecrets: [a, {name: b}], storageClass: fast, team: x}\n"
EVERY_KIND = "users: {app: {readWrite: [/app/]}}\nbackup: {store: {pvc: {claimName: backups}}}"


class HelmError(Exception):
    pass


def render(values: str, *flags: str, chart: Path = ROOT / "helm/quorate-cluster") -> dict[str, Any]:
    """Returns the objects of the release c by kind."""
    command = [sys.argv[1], "template", "c", str(chart), "-n", "db", "-f", "-"]
    command += ["--kube-version=1.30.0", f"--api-versions={API}", *flags]
    result = subprocess.run(command, input=values, capture_output=True, text=True, check=False)
    if result.returncode:
        raise HelmError(result.stderr)
    return {found["kind"]: found for found in yaml.safe_load_all(result.stdout) if found}


def record_of(objects: dict[str, Any]) -> Any:
    return json.loads(objects["EtcdCluster"]["metadata"]["annotations"][RECORD])


def notes(values: str, *flags: str) -> str:
    command = [sys.argv[1], "install", "c", str(ROOT / "helm/quorate-cluster"), "-n", "db", "-f", "-", *flags]
    return subprocess.check_output(command, input=values, text=True).partition("NOTES:")[2]


def volume(cluster: str, storage_class: str, annotations: dict[str, str]) -> dict[str, Any]:
    metadata = {"name": "data", "labels": {"quorate.dev/cluster": cluster}, "annotations": annotations}
    return {"apiVersion": "v1", "kind": PVC, "metadata": metadata, "spec": {"storageClassName": storage_class}}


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
        del old["metadata"]["annotations"]["helm.quorate.dev/use-global"]
        self.assertEqual(render(GLOBAL)["EtcdCluster"], old)
        with api_server(old) as flags:
            self.assertEqual(render(GLOBAL, "--is-upgrade", *flags)["EtcdCluster"], old)

    def test_a_reinstall_keeps_the_class_and_the_labels_of_its_volumes(self) -> None:
        for kept, applies in ((volume("c", "slow", {}), False), (volume("other", "slow", {}), True),
                              (volume("c", "fast", {"quorate.dev/inherited": "{}"}), True)):
            with self.subTest(kept), api_server(kept) as flags:
                spec = render(GLOBAL + "commonLabels: {app: shop}", *flags)["EtcdCluster"]["spec"]
                found = {"image" in spec, "storageClassName" in spec["storage"], "inheritedMetadata" in spec}
                self.assertEqual(found, {applies})

    def test_a_release_of_chart_0_3_passes_its_labels_on_once_it_opts_in(self) -> None:
        cluster = render("")["EtcdCluster"]
        cluster["metadata"] |= {"labels": {"helm.sh/chart": "etcd-0.3.0_0123"}, "annotations": {}}
        for more, inherits in (("", False), ("", False), ("inheritMetadata: true", True), ("", True)):
            with api_server(cluster) as flags:
                cluster = render("commonLabels: {app: shop}\n" + more, "--is-upgrade", *flags)["EtcdCluster"]
            self.assertEqual("inheritedMetadata" in cluster["spec"], inherits)

    def test_a_protected_release_is_kept_and_lists_its_objects(self) -> None:
        argo, flux = "argocd.argoproj.io/sync-options", "kustomize.toolkit.fluxcd.io/prune"
        protected = EVERY_KIND + "\nspec: {deletionProtection: true}\ncommonAnnotations: "
        objects = render(protected + f"{{{argo}: Validate=false}}")
        for kind in KINDS:
            self.assert_has(objects[kind]["metadata"]["annotations"],
                            f"{argo}: Validate=false,Delete=false,Prune=false\n{flux}: disabled")
        self.assertCountEqual(json.loads(objects["EtcdCluster"]["metadata"]["annotations"][RECORD])["objects"],
                              ["EtcdUser/c-app", "EtcdRole/c-app", "EtcdBackupSchedule/c"])

    def test_an_own_prune_setting_replaces_only_that_of_its_tool(self) -> None:
        argo, flux = "argocd.argoproj.io/sync-options", "kustomize.toolkit.fluxcd.io/prune"
        policy = "helm.sh/resource-policy"
        kept = {argo: "Delete=false,Prune=false", flux: "disabled", policy: "keep"}
        protected = EVERY_KIND + "\nspec: {deletionProtection: true}\ncommonAnnotations: "
        keeping = ({policy: "keep"}, {flux: "Disabled"}, {argo: "Delete=confirm,Prune=confirm"})
        for own in (*keeping, {policy: ""}, {flux: "enabled"}):
            with self.subTest(own):
                objects = render(protected + json.dumps(own))
                self.assertEqual(objects["EtcdUser"]["metadata"]["annotations"], kept | own)
                self.assertEqual(list(record_of(objects)), ["declared" if own in keeping else "objects"])

    def test_reused_values_without_a_backup_section_get_the_schedule(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            chart = shutil.copytree(ROOT / "helm/quorate-cluster", Path(directory, "reused"))
            (chart / "values.yaml").write_text("replicas: 3")
            self.assertEqual(render("backup: {existingStore: s}", chart=chart), render("backup: {existingStore: s}"))
        self.assertNotIn("EtcdBackupSchedule", render("backup: {existingStore: s, schedule: null}"))

    def test_a_reinstall_passes_new_labels_on_unless_the_earlier_release_withheld_its_own(self) -> None:
        for recorded in "true", "false":
            with api_server(volume("c", "", {"helm.quorate.dev/inherit-metadata": recorded})) as flags:
                spec = render("commonLabels: {team: a}", *flags)["EtcdCluster"]["spec"]
            self.assertEqual("inheritedMetadata" in spec, recorded == "true")

    def test_pvcs_are_listed_only_for_the_values_for_which_chart_0_5_did(self) -> None:
        argo = "commonAnnotations: {argocd.argoproj.io/sync-options: Prune=false}"
        with api_server(forbidden="persistentvolumeclaims") as flags:
            render(EVERY_KIND, *flags)
            render(GLOBAL + "useGlobal: true\ninheritMetadata: true\n" + argo, *flags)
            for values in GLOBAL, argo:
                with self.assertRaisesRegex(HelmError, "lookUpVolumes"):
                    render(values, *flags)

    def test_an_upgrade_with_nulls_neither_creates_nor_deletes_a_schedule(self) -> None:
        values = "backup: {existingStore: s, store: null, schedule: null, timeZone: null, verification: null}"
        objects = render(values)
        with api_server(objects["EtcdCluster"]) as flags:
            self.assertNotIn("EtcdBackupSchedule", render(values, "--is-upgrade", *flags))
        with api_server(*objects.values()) as flags:
            self.assertIn("EtcdBackupSchedule", render(values, "--is-upgrade", *flags))

    def test_under_helm_the_prune_setting_of_one_other_tool_keeps_no_user(self) -> None:
        argo, flux = "argocd.argoproj.io/sync-options: Prune=false", "kustomize.toolkit.fluxcd.io/prune: disabled"
        for own, name in (argo, "objects"), (flux, "objects"), (f"{argo}, {flux}", "declared"):
            with self.subTest(own), api_server() as flags:
                objects = render(f"spec: {{deletionProtection: true}}\ncommonAnnotations: {{{own}}}", *flags)
                self.assertEqual(record_of(objects), {name: []})

    def test_the_notes_name_a_removed_user_that_helm_keeps(self) -> None:
        keep = "commonAnnotations: {helm.sh/resource-policy: keep}\n"
        with api_server(*render(EVERY_KIND).values()) as flags:
            self.assertNotIn("delete etcduser", notes("", *flags))
        with api_server(*render(EVERY_KIND + "\nspec: {deletionProtection: true}").values()) as flags:
            self.assertNotIn("delete etcduser", notes(EVERY_KIND, *flags))
            self.assertRegex(notes("", *flags), "(?s)to the operator.*delete etcduser c-app")
        with api_server(*render(keep + EVERY_KIND).values()) as flags:
            self.assertRegex(notes(keep, *flags), "(?s)keep their access.*delete etcduser c-app")

    def test_an_unprotected_release_has_the_uninstall_hook_only_if_it_asks(self) -> None:
        with api_server() as flags:
            self.assertNotIn("PodDisruptionBudget", render("", *flags))
        hook = render("uninstallHook: true")["PodDisruptionBudget"]
        self.assertEqual(hook, render("spec: {deletionProtection: true}")["PodDisruptionBudget"])

    def test_passwords_without_tls_must_be_asked_for(self) -> None:
        plain, auth = "tls: {mode: None}\n", "auth: {enabled: true, useRootPassword: true}\n"
        self.assert_has(render(plain + auth + EVERY_KIND)["EtcdCluster"]["spec"], plain + auth)
        with self.assertRaisesRegex(HelmError, "auth.useRootPassword"):
            render(plain + "auth: {enabled: true}")
        with self.assertRaisesRegex(HelmError, "users.app.clientCertificate needs TLS"):
            render(plain + auth + "users: {app: {clientCertificate: true}}")

    def test_a_migrated_release_is_reinstalled_with_its_own_data(self) -> None:
        values = "spec: {bootstrap: {migrateFrom: {endpoints: ['http://old:2379']}}}\n"
        self.assert_has(render(values)["EtcdCluster"]["spec"]["bootstrap"], "adoptIfPresent: true")
        spec = render(values + "backup: {existingStore: s, restoreNewest: true}")["EtcdCluster"]["spec"]
        self.assertCountEqual(spec["bootstrap"], ["adoptIfPresent", "migrateFrom", "restore"])

    def test_own_values_take_precedence_over_global_ones(self) -> None:
        objects = render(GLOBAL + "useGlobal: true\nstorage: {storageClassName: own}\nspec: {server: Etcd}")
        self.assert_has(objects["EtcdCluster"]["spec"]["storage"], "storageClassName: own")
        self.assertRegex(objects["EtcdCluster"]["spec"]["image"]["repository"], "^mirror.example/.*etcd$")
        self.assertRegex(objects["Pod"]["spec"]["containers"][0]["image"], "^mirror.example/quorate:")

    def test_a_move_fails_if_the_crd_would_drop_its_fields(self) -> None:
        crd = yaml.safe_load((ROOT / "crds/etcdclusters.yaml").read_text())
        with api_server(crd) as flags:
            render(EVERY_KIND + "\nmove: {receive: x}", *flags)
        del crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]["properties"]["handover"]
        for side in "receive", "handOver":
            with api_server(crd) as flags, self.assertRaisesRegex(HelmError, "CRDs of 0.6"):
                render(EVERY_KIND + f"\nmove: {{{side}: x}}", *flags)

    def test_helm_3_fails_if_the_crd_would_drop_continue_from(self) -> None:
        values = "backup: {existingStore: s, continue: true}"
        crd = yaml.safe_load((ROOT / "crds/etcdclusters.yaml").read_text())
        with api_server(crd) as flags:
            live = render(values, *flags)["EtcdCluster"]
        with api_server(live, forbidden=crd["metadata"]["name"]) as flags:
            render(values, "--is-upgrade", *flags)
        spec = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]
        del spec["properties"]["bootstrap"]["properties"]["continueFrom"]
        if subprocess.check_output([sys.argv[1], "version", "--short"], text=True).startswith("v3."):
            with api_server(crd) as flags, self.assertRaisesRegex(HelmError, "CRDs of 0.7"):
                render(values, *flags)
        else:  # the API server refuses it; see tests/e2e/cases/upgrade_0_6.sh
            with api_server(forbidden=crd["metadata"]["name"]) as flags:
                render(values, *flags)

    def test_the_notes_recommend_to_continue(self) -> None:
        advice = "Set backup.continue=true"
        with api_server() as flags:
            self.assertIn(advice, notes("backup: {existingStore: s}", *flags))
            self.assertNotIn(advice, notes("", *flags))
            self.assertNotIn(advice, notes("backup: {existingStore: s, restoreNewest: true, restoreFrom: prod/orders}", *flags))
            self.assertNotIn("backup.continue", notes("backup: {existingStore: s, continue: true}", *flags))
            self.assertIn("no effect", notes("backup: {existingStore: s, continue: true, restoreNewest: true}", *flags))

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
