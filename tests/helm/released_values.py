#!/usr/bin/env python3
"""Renders each release's examples and values with its own charts and with today's, and compares the objects.

Usage: tests/helm/released_values.py [HELM]

Every difference must match an entry of released_differences.yaml, and every entry must match a difference.
"""

import io
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml
from lookup_server import API, api_server

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PARTS = Path(os.environ.get("QUORATE_CACHE", Path.home() / ".cache/quorate")) / "parts"
HELM = sys.argv[1] if sys.argv[1:] else PARTS / "helm"
RELEASES = {
    "0.1": "3178d3e",
    "0.2": "b7c855ef",
    "0.3": "92c3de53",
    "0.4": "2a9d5df1",
    "0.5": "eda7476f",
    "0.6": "e3cedffc",
}

Objects = list[dict[str, Any]]
Comparison = tuple[str, Objects, Objects]  # the input's name, the release's objects, and today's


def parse(text: str) -> Objects:
    return [one for one in yaml.load_all(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader)) if one]


def render(chart: Path, values: dict[str, Any], *flags: str) -> Objects:
    command = [HELM, "template", "c", chart, "-n", "db", "-f", "-", "--kube-version=1.30.0", f"--api-versions={API}"]
    return parse(subprocess.check_output([*command, *flags], input=json.dumps(values), text=True))


def flatten(value: Any, path: str) -> Iterator[tuple[str, str]]:
    """Yields the leaves. Permissions and list items with a name are keyed, so that an insertion shifts nothing."""
    if isinstance(value, dict) and value:
        for key, child in value.items():
            yield from flatten(child, f"{path} {key}")
    elif isinstance(value, list) and value:
        for index, item in enumerate(value):
            if not isinstance(item, dict):
                yield f"{path} {item}", "present"
            elif "verbs" in item:
                for kind in item["resources"]:
                    yield from ((f"{path} {kind} {verb}", "allowed") for verb in item["verbs"])
            else:
                yield from flatten(item, f"{path} {item.get('name', item.get('alert', index))}")
    else:
        yield path, json.dumps(value)


def differences(before: Objects, after: Objects) -> Iterator[str]:
    old, new = ({f"{one['kind']}/{one['metadata']['name']}": one for one in side} for side in (before, after))
    for name in old.keys() ^ new.keys():
        yield f"{name} is {'new' if name in new else 'gone'}"
    for name in old.keys() & new.keys():
        was, now = dict(flatten(old[name], name)), dict(flatten(new[name], name))
        for path in was.keys() | now.keys():
            if was.get(path) != now.get(path):
                yield f"{path}: {was.get(path, 'absent')} -> {now.get(path, 'absent')}"


def values_of(release: str, tree: Path, chart: str) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yields the cases of released_values.yaml, and the values in the release's manual and examples."""
    for name, case in parse((HERE / "released_values.yaml").read_text())[0][chart].items():
        if list(RELEASES).index(release) >= list(RELEASES).index(case["since"]):
            yield name, case["values"]
    if chart == "quorate-cluster":
        for page in ("cluster-chart", "bitnami"):
            text = (tree / f"docs/operate/{page}.md").read_text()
            yield page, parse(re.findall(r"(?s)```yaml\n(.*?)```", text)[0])[0]
        for file in sorted(tree.glob("deploy/examples/**/*.yaml")):
            clusters = (one for one in parse(file.read_text()) if one.get("kind") == "EtcdCluster")
            yield from ((file.name, {"spec": one["spec"]}) for one in clusters)
    else:
        for file in tree.glob("deploy/examples/gitops/argocd/applications.yaml"):
            yield "argocd", parse(file.read_text())[0]["spec"]["source"]["helm"]["valuesObject"]


def compare_chart(release: str, tree: Path, chart: str) -> Iterator[Comparison]:
    old, new = tree / "helm" / chart, ROOT / "helm" / chart
    if not old.exists():
        return
    # helm upgrade --reuse-values takes the defaults of the old chart.
    reused = shutil.copytree(new, tree / "reused" / chart)
    shutil.copy(old / "values.yaml", reused)
    flags = ["--set=crds.install=false"] if chart == "quorate-operator" else []
    for name, values in values_of(release, tree, chart):
        before = render(old, values, *flags)
        yield f"template:{name}", before, render(new, values, *flags)
        if chart == "quorate-cluster" and not name.endswith(".yaml"):
            with api_server() as server:
                before = render(old, values, *server)
            with api_server(*before) as server:
                yield f"upgrade:{name}", before, render(reused, values, "--is-upgrade", *server)


def compare_overlay(tree: Path) -> Iterator[Comparison]:
    """Applies the image overlay of the release's Flux example to the operator's manifests."""
    for file in tree.glob("deploy/examples/gitops/flux/sync.yaml"):
        overlay = {"resources": ["operator.yaml"], "images": parse(file.read_text())[0]["spec"]["images"]}
        (tree / "kustomization.yaml").write_text(json.dumps(overlay))
        built = []
        for source in (tree, ROOT):
            shutil.copy(source / "deploy/manifests/operator.yaml", tree)
            built.append(parse(subprocess.check_output([PARTS / "kubectl", "kustomize", tree], text=True)))
        yield "kustomize:flux", built[0], built[1]


def differences_of(release: str, tree: Path) -> Iterator[str]:
    command = ["git", "-C", ROOT, "archive", "--format=zip", RELEASES[release], "helm", "deploy", "docs"]
    archive = subprocess.run(command, capture_output=True, check=False)
    if archive.returncode:
        print(f"skipped: release {release} is not in this checkout; fetch the history: git fetch --unshallow")
        sys.exit(77)
    zipfile.ZipFile(io.BytesIO(archive.stdout)).extractall(tree)
    version = parse((ROOT / "helm/quorate-operator/Chart.yaml").read_text())[0]["version"]
    charts = (one for chart in ("quorate-operator", "quorate-cluster") for one in compare_chart(release, tree, chart))
    for name, before, after in (*charts, *compare_overlay(tree)):
        for line in differences(before, after):
            yield f"{release} {name} " + line.replace(f"{release}.0", "OLD").replace(version, "NEW")


def main() -> None:
    with tempfile.TemporaryDirectory() as work:
        os.environ |= {"KUBECACHEDIR": f"{work}/cache", "GOGC": "800"}
        found = {line for release in RELEASES for line in differences_of(release, Path(work, release))}
    problems, unlisted = [], set(found)
    for entry in yaml.safe_load((HERE / "released_differences.yaml").read_text()):
        for change in entry["changes"]:
            pattern = re.compile(f"(?:{entry['releases']}) (?:{entry.get('inputs', '[^ ]+')}) (?:{change})")
            matched = set(filter(pattern.fullmatch, found))
            unlisted -= matched
            if not matched:
                problems.append(f"listed, but no longer found: {change}")
    problems += [f"not in released_differences.yaml: {line[:400]}" for line in sorted(unlisted)]
    if problems:
        sys.exit("\n".join(problems))
    print(f"all {len(found)} differences are listed")


if __name__ == "__main__":
    main()
