#!/usr/bin/env python3
"""Checks the promises that SECURITY.md makes about the roles of the operator's chart."""

import os
import subprocess
import unittest
from pathlib import Path
from typing import Any

import yaml

CHART = Path(__file__).resolve().parents[2] / "helm/quorate-operator"
HELM = Path(os.environ.get("QUORATE_CACHE", Path.home() / ".cache/quorate")) / "parts/helm"
READING = {"get", "list", "watch"}


def objects(values: str) -> list[dict[str, Any]]:
    text = subprocess.check_output([HELM, "template", "x", CHART, "--set", values])
    return [one for one in yaml.safe_load_all(text) if one]


def rules(values: str) -> list[tuple[dict[str, Any], dict[str, Any]]]:
    """Returns each rule with the metadata of its role."""
    return [(one["metadata"], rule) for one in objects(f"crds.install=false,{values}") for rule in one.get("rules", [])]


class PermissionsTest(unittest.TestCase):
    def test_the_operator_is_confined_to_the_watched_namespaces(self) -> None:
        granted = rules("rbac.aggregate=false,watchNamespaces={a,b}")
        own_pod = {"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}
        granted = [(role, rule) for role, rule in granted if (role.get("namespace"), rule) != ("default", own_pod)]
        scopes = {role.get("namespace") for role, rule in granted if {"secrets", "pods", "*"} & set(rule["resources"])}
        self.assertEqual(scopes, {"a", "b"})
        self.assertEqual({verb for role, rule in granted if "namespace" not in role for verb in rule["verbs"]}, READING)

    def test_a_namespaced_release_has_only_objects_of_its_namespace(self) -> None:
        found = objects("mode=namespace,metrics.monitors.enabled=true,metrics.rules.enabled=true")
        self.assertEqual({one["metadata"].get("namespace") for one in found}, {"default"})
        (deployment,) = (one for one in found if one["kind"] == "Deployment")
        self.assertIn("--namespaces=default", deployment["spec"]["template"]["spec"]["containers"][0]["args"])

    def test_the_prerequisites_bind_nobody_and_run_nothing(self) -> None:
        found = objects("mode=prerequisites,metrics.monitors.enabled=true,metrics.dashboard.enabled=true")
        policies = {"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"}
        self.assertEqual({one["kind"] for one in found}, {"CustomResourceDefinition", "ClusterRole"} | policies)

    def test_editors_write_no_members_and_no_status(self) -> None:
        written = " ".join(
            resource
            for role, rule in rules("mode=full") + rules("mode=prerequisites")
            if "rbac.authorization.k8s.io/aggregate-to-edit" in role["labels"] and set(rule["verbs"]) - READING
            for resource in rule["resources"]
        )
        self.assertIn("etcdclusters", written)
        self.assertNotRegex(written, r"etcdmembers|/status|\*")


if __name__ == "__main__":
    unittest.main()
