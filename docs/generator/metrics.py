"""The page of the metrics, from the calls in the source code that name a metric and its help text.

A running program would not do as the source: it shows many series only after the event that they count.
"""

import re
from dataclasses import dataclass, field

from .page import (
    SourceError,
    code,
    code_list,
    from_plain_text,
    read_sources,
    render,
    table,
)

NAME = r"(?:quorate|etcd|grpc_server|process|os|workqueue|controller_runtime|rest_client|leader_election)_[a-z0-9_]+"
# Call(arguments without a string, "name", ["type",] "help", the rest of the statement;
CALL = re.compile(rf'(\w+)\([^"();]*"({NAME})",\s*(?:"(gauge|counter)",\s*)?"([^"]+)"(?=([^;]*))')
# for (... : {"name", "alias"}) { out.Call(name, "help"
ALIASES = re.compile(rf'\{{"({NAME})",\s*"({NAME})"\}}\) \{{\s*[\w.]+\.(\w+)\(name, "([^"]+)"')
LABEL = re.compile(r'\{"(\w+)",')
# Helper functions whose name does not contain the type: the type, and the labels that they add.
HELPERS = {
    "Add": ("gauge", []),
    "Collect": ("histogram", []),
    "gauge": ("gauge", ["prefix", "resource"]),
    "count": ("counter", ["grpc_type", "grpc_service", "grpc_method"]),
}


@dataclass
class Metric:
    kind: str
    help: str
    labels: list[str] = field(default_factory=list)


def make_metric(function: str, kind: str, help_text: str) -> Metric:
    if kind:
        return Metric(kind, help_text)
    if match := re.search("Counter|Gauge|Histogram", function):
        return Metric(match[0].lower(), help_text)
    if function not in HELPERS:
        raise SourceError(f"cannot tell the type of the metrics that {function}() makes; add it to HELPERS in {__file__}")
    return Metric(HELPERS[function][0], help_text, HELPERS[function][1])


def family_labels(source: str, name: str) -> list[str]:
    """With prometheus-cpp, a family is stored in a variable, and its labels appear where a series is added."""
    family = re.search(rf'(\w+) =\s*\w+\(registry,\s*"{name}"', source)
    added = re.search(rf"->{family[1]}\s*\.Add\(([^;]*)", source) if family else None
    return LABEL.findall(added[1]) if added else []


def read_metrics(directory: str) -> dict[str, Metric]:
    found: dict[str, Metric] = {}
    for source in read_sources(directory):
        for function, name, kind, help_text, rest in CALL.findall(source):
            if re.fullmatch(NAME, help_text):
                continue
            found[name] = make_metric(function, kind, help_text)
            found[name].labels = found[name].labels or LABEL.findall(rest) or family_labels(source, name)
        for name, alias, function, help_text in ALIASES.findall(source):
            found[name] = found[alias] = make_metric(function, "", help_text)
        if missed := set(re.findall(f'"({NAME})"', source)) - found.keys():
            raise SourceError(f"found no help text for {', '.join(sorted(missed))}; see CALL in {__file__}")
    if not found:
        raise SourceError(f"found no metric in {directory}/")
    return found


def metrics_table(directory: str) -> str:
    def describe(metric: Metric) -> str:
        labels = f" Labels: {code_list(metric.labels)}." if metric.labels else ""
        return from_plain_text(metric.help.rstrip(".")) + "." + labels

    found = read_metrics(directory)
    names = sorted(found, key=lambda name: (not name.startswith("quorate_"), name))
    return table(("Metric", "Type", "Description"), ((code(n), found[n].kind, describe(found[n])) for n in names))


def metrics_page() -> str:
    introduction = """
        All programs serve Prometheus metrics at `/metrics`. [Monitoring and alerts](../operate/monitoring.md) explains
        how to collect them.
    """
    parts = [
        "## Operator",
        "The operator serves these on port 8080. Metrics about a cluster have the labels `namespace` and `name`.",
        metrics_table("operator"),
        "## Members",
        "A member serves these on its client port and on `--listen-metrics-urls`, which the operator sets to port 2381.",
        "Some of [etcd's metrics are missing](differences.md#missing-metrics).",
        metrics_table("server"),
        "## Archiver",
        "The [archiver](../backup/point-in-time-recovery.md) serves these on port 2381.",
        metrics_table("backup"),
    ]
    return render("Metrics", "the help texts in the source code", introduction, parts)
