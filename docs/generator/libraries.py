"""The page of the libraries: dependencies from each CMakeLists.txt, descriptions from libraries.toml."""

import re
import tomllib
from pathlib import Path

from .page import ROOT, SourceError, code, render, table


def read_libraries(top: str) -> dict[str, tuple[str, list[str]]]:
    """For each library below a top-level directory, in build order: its CMake name, and the names that it uses."""
    libraries: dict[str, tuple[str, list[str]]] = {}
    for directory in re.findall(r"^add_subdirectory\((\S+)\)", (ROOT / top / "CMakeLists.txt").read_text(), re.MULTILINE):
        text = (ROOT / top / directory / "CMakeLists.txt").read_text()
        call = re.search(r"^quorate_library\((\w+)([^)]*)", text, re.MULTILINE)
        uses = re.search(r"\bUSES\s([a-z0-9_\s]*)", call[2]) if call else None
        libraries[directory] = (call[1] if call else directory, uses[1].split() if uses else [])
    return libraries


def libraries_page() -> str:
    descriptions = tomllib.loads(Path(__file__).with_name("libraries.toml").read_text())
    tops = {top: read_libraries(top) for top in descriptions}
    location = {name: (top, directory) for top in tops for directory, (name, _) in tops[top].items()}
    parts: list[str] = []
    for top, libraries in tops.items():
        if different := libraries.keys() ^ descriptions[top].keys():
            raise SourceError(f"docs/generator/libraries.toml and {top}/CMakeLists.txt differ in {', '.join(sorted(different))}")
        rows = []
        for directory, (_, uses) in libraries.items():
            used = (path if other in (top, "foundation") else f"{other}/{path}" for other, path in map(location.__getitem__, uses))
            rows.append((code(directory), descriptions[top][directory], ", ".join(used)))
        parts += [f"## {top}", table(("Library", "Purpose", "Uses"), rows)]
    introduction = """
        One library is one directory, one static archive and one namespace. Includes start at the repository root. Each
        library lists exactly the libraries that it includes in its `CMakeLists.txt`, and the build fails if the
        includes differ. A library can use only those above it in these tables, so there are no cycles. The libraries
        below `server/api` share its namespace. `backup/legacy` is no library: each of its files is compiled into the one
        that calls it.

        ```mermaid
        flowchart LR
          ctl --> backup
          operator -- "contract, retention" --> backup
          backup -- "file formats" --> server
          server --> foundation
        ```

        Every directory may also use `foundation`. A third-party header is included only by the library that wraps it;
        see [the list of dependencies](../reference/versions.md#libraries). `tests/` mirrors these directories.
    """
    return render("Libraries and dependencies", "the CMakeLists.txt files and docs/generator/libraries.toml", introduction, parts)
