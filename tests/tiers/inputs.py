"""What the result of a slow part depends on: its command, its own files, and the sources or programs that it tests."""

import fnmatch
import functools
import hashlib
import json
import pathlib
import re
import subprocess

from catalog import Part
from references import WORD, References
from snapshot import Snapshot

# What the parts of each scope do NOT depend on, unless it is one of their own files (references.py). A new directory
# therefore counts for every part that tests sources.
DOCS = ("docs/*", "*.md")
SINGLE_TESTS = ("deploy/arm64.sh", "deploy/release*", "tests/bench/*.py", "tests/bench/compare", "tests/clients/*",
                "tests/conformance/suite/*", "tests/docs/*", "tests/e2e/cases/*", "tests/fuzz/*", "tests/helm/*",
                "tests/install/*", "tests/partial_failures/*", "tests/release/*", "tests/sanitizers/*",
                "tests/storage_faults/*", "tests/tidy/*", "tests/tiers/*")
END_TO_END = ("deploy/*.sh", "deploy/local/*", "deploy/tour/*", "plugin/*", "tests/bench/*", "tests/e2e/*", "Dockerfile",
              ".dockerignore")
OPERATOR = ("crds/*", "deploy/*", "helm/*", "operator/*", "tests/operator/*")
SCOPES = {
    "all": (),
    "code": DOCS + SINGLE_TESTS,
    "operator": DOCS + SINGLE_TESTS + END_TO_END,
    "server": DOCS + SINGLE_TESTS + END_TO_END + OPERATOR,
    "programs": ("*",),
}
PEERS = "deploy/local/parts.sh"  # has the versions of etcd, Kubernetes and MinIO
ON_DEBIAN_13 = "tests/release/debian13.sh"  # runs the parts of the scope "programs"
NOT_BUILT = "not built"
CACHE_ENTRY = re.compile(r"^([\w.-]+):(?!INTERNAL|STATIC)\w+=(.*)", re.MULTILINE)

# For each slow test, its environment and its command. ctest has no command for a program that is not built.
Commands = dict[str, list[str]]


def read_commands(build: pathlib.Path) -> Commands:
    if not (build / "CTestTestfile.cmake").exists():
        return {}
    listing = subprocess.run(["ctest", "--test-dir", str(build), "-C", "all", "-L", "^slow$", "--show-only=json-v1"],
                             check=True, capture_output=True, text=True).stdout
    commands = {}
    for test in json.loads(listing)["tests"]:
        properties = {entry["name"]: entry["value"] for entry in test.get("properties", [])}
        commands[test["name"]] = [*properties.get("ENVIRONMENT", []), *test.get("command", [])]
    return commands


def find_release_build() -> str:
    """Returns the directory in which deploy/release.sh builds."""
    is_debian_13 = "VERSION_CODENAME=trixie" in pathlib.Path("/etc/os-release").read_text()
    return "build/release" if is_debian_13 else "build/debian13/release"


def list_programs(command: list[str]) -> list[str]:
    """Returns what ON_DEBIAN_13 builds for this command."""
    return ["bin/quorate-server", "bin/quoratectl", *(word for word in command if word.startswith("bin/"))]


def hash_value(value: object) -> str:
    return hashlib.sha256(json.dumps(value).encode()).hexdigest()


class Inputs:
    """The inputs of the parts, with the sources of one snapshot and the build as it is now."""

    def __init__(self, root: pathlib.Path, sources: Snapshot, commands: Commands) -> None:
        self.root = root
        self.sources = sources
        self.commands = commands
        self.references = References(root, sources)
        self.cache = self.read("build/release/CMakeCache.txt")
        configured = re.search(r"^CMAKE_HOME_DIRECTORY:INTERNAL=(.*)", self.cache, re.MULTILINE)
        self.prefix = f"{configured[1] if configured else root}/"  # CMake keeps the symbolic links in the root's path

    def collect(self, part: Part) -> Snapshot:
        """Only sources have a modification time: it does not matter if a program is linked again."""
        command = self.commands.get(part.name, [])
        own = self.find_own_files(part, command)
        excluded = re.compile("|".join(map(fnmatch.translate, SCOPES[part.scope])) or "$")
        inputs = {path: value for path, value in self.sources.items() if path in own or not excluded.match(path)}
        inputs["the command"] = [hash_value(command)]
        if part.scope == "programs":
            paths = [f"{find_release_build()}/{program}" for program in list_programs(command)]
            return inputs | {path: [self.hash_program(path)] for path in paths}
        options = sorted(CACHE_ENTRY.findall(self.cache))
        return inputs | {"build/release/CMakeCache.txt": [hash_value(options)]}

    def find_own_files(self, part: Part, command: list[str]) -> set[str]:
        words = set(WORD.findall(" ".join(command).replace(self.prefix, "")))
        if part.scope == "programs":  # their hashes stand for the scripts that build them
            return self.references.follow(words - {ON_DEBIAN_13}) | {ON_DEBIAN_13}
        sources = [source for word in words if word.startswith(("build/release/bin/", "build/release/tests/"))
                   for source in self.find_sources(word.rpartition("/")[2])]
        cases = [f"tests/e2e/cases/{word}.sh" for word in words] if part.scope == "code" else []
        return self.references.follow([PEERS, *words, *sources, *cases])

    def find_sources(self, program: str) -> list[str]:
        """Returns the sources of a test program, without its libraries."""
        joined = re.findall(r'#include "(.*)"', self.read(f"build/release/joined/{program}.cc"))
        return joined + [unit["file"].removeprefix(self.prefix) for unit in self.units
                         if f"/{program}.dir/" in unit["command"]]

    @functools.cached_property
    def units(self) -> list[dict[str, str]]:
        return list(json.loads(self.read("build/release/compile_commands.json") or "[]"))

    def hash_program(self, path: str) -> str:
        return hashlib.sha256((self.root / path).read_bytes()).hexdigest() if (self.root / path).exists() else NOT_BUILT

    def read(self, path: str) -> str:
        return (self.root / path).read_text() if (self.root / path).exists() else ""
