#!/usr/bin/env python3
"""Writes the pages of the manual that are generated from the programs, the chart and the source code.

The programs are taken from $QUORATE_BIN, or from build/release/bin. deploy/sync.sh writes the pages of the CRDs.
"""

import argparse
import difflib
import os
import sys
from pathlib import Path

from generator import catalogs, flags, helm_values, libraries, metrics
from generator.page import ROOT, SourceError


def make_pages(programs: Path) -> dict[str, str]:
    return {
        "internals/libraries.md": libraries.libraries_page(),
        "reference/annotations.md": catalogs.annotations_page(),
        "reference/conditions.md": catalogs.conditions_page(),
        "reference/helm-values.md": helm_values.operator_page(),
        "reference/cluster-chart-values.md": helm_values.cluster_page(),
        "reference/metrics.md": metrics.metrics_page(),
        "reference/operator-flags.md": flags.operator_page(programs / "quorate-operator"),
        "reference/quoratectl-commands.md": flags.quoratectl_page(programs / "quoratectl"),
        "reference/server-flags.md": flags.server_page(programs / "quorate-server"),
    }


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a page is out of date")
    check: bool = parser.parse_args().check
    try:
        pages = make_pages(Path(os.environ.get("QUORATE_BIN", ROOT / "build/release/bin")))
    except SourceError as error:
        print(f"generate_reference: {error}", file=sys.stderr)
        return 1
    outdated = False
    for name, text in pages.items():
        path = ROOT / "docs" / name
        old = path.read_text() if path.exists() else ""
        if old == text:
            continue
        if check:
            outdated = True
            sys.stdout.writelines(difflib.unified_diff(old.splitlines(True), text.splitlines(True), name, name, n=0))
        else:
            path.write_text(text)
            print(f"wrote docs/{name}")
    if outdated:
        print("generated pages are out of date (above); run docs/generate_reference.py", file=sys.stderr)
    return int(outdated)


if __name__ == "__main__":
    sys.exit(main())
