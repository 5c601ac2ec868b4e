"""What the result of a slow part depends on: its command, and the programs, scripts and data that it runs."""

import fnmatch
import functools
import hashlib
import json
import pathlib
import re
import subprocess

from catalog import Part
from references import COMMENT, WORD, References
from snapshot import Snapshot

# The hashes of the programs stand for these.
COMPILED = ("*.cc", "*.h", "*.proto", "*.cmake", "*.cmake.in", "*CMakeLists.txt", "CMakePresets.json", ".clang-*")
# What the parts of each scope do NOT depend on, unless it is one of their own files (references.py). The data and scripts
# of a new directory therefore count for every part.
DOCS = ("docs/*", "*.md", "tests/bench/results/*")
SINGLE_TESTS = ("deploy/arm64.sh", "deploy/release*", "tests/bench/*.py", "tests/bench/compare", "tests/clients/*",
                "tests/conformance/suite/*", "tests/docs/*", "tests/e2e/cases/*", "tests/fuzz/*", "tests/helm/*",
                "tests/install/*", "tests/mutants/*", "tests/partial_failures/*", "tests/release/*", "tests/sanitizers/*",
                "tests/storage_faults/*", "tests/tidy/*", "tests/tiers/*")
END_TO_END = ("deploy/*.sh", "deploy/local/*", "deploy/tour/*", "plugin/*", "tests/bench/*", "tests/e2e/*", "Dockerfile",
              ".dockerignore")
OPERATOR = ("crds/*", "deploy/*", "helm/*", "operator/*", "tests/operator/*")
SCOPES = {
    "all": (),
    "image": DOCS + SINGLE_TESTS,
    "code": DOCS + SINGLE_TESTS,
    "operator": DOCS + SINGLE_TESTS + END_TO_END,
    "server": DOCS + SINGLE_TESTS + END_TO_END + OPERATOR,
    "programs": ("*",),
}
PEERS = "deploy/local/parts.sh"  # has the versions of etcd, Kubernetes and MinIO
ON_DEBIAN_13 = "tests/release/debian13.sh"  # runs the parts of the scope "programs"
NOT_BUILT = "not built"
BUILT = ("build/release/bin/", "build/release/tests/")
SERVER = ["bin/quorate-server", "bin/quoratectl"]
SHIPPED = [*SERVER, "bin/quorate-operator"]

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


def list_shipped_programs(part: Part, command: list[str]) -> list[str]:
    """Returns what ON_DEBIAN_13 must build for this part."""
    if part.scope == "programs":
        return [*SERVER, *(word for word in command if word.startswith("bin/"))]
    return SHIPPED if part.scope == "image" else []


def hash_program(path: pathlib.Path) -> str:
    return hash_file(path, path.stat().st_ctime_ns) if path.exists() else NOT_BUILT


@functools.cache
def hash_file(path: pathlib.Path, _changed_at: int) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


def compile_patterns(patterns: tuple[str, ...]) -> re.Pattern[str]:
    return re.compile("|".join(map(fnmatch.translate, patterns)) or "$")


def hash_value(value: object) -> str:
    return hashlib.sha256(json.dumps(value).encode()).hexdigest()


class Inputs:
    """The inputs of the parts, with the sources of one snapshot and the build as it is now."""

    def __init__(self, root: pathlib.Path, sources: Snapshot, commands: Commands) -> None:
        self.root = root
        self.sources = sources
        self.commands = commands
        self.references = References(root, sources)
        configured = re.search(r"^CMAKE_HOME_DIRECTORY:INTERNAL=(.*)", self.read("build/release/CMakeCache.txt"), re.MULTILINE)
        self.prefix = f"{configured[1] if configured else root}/"  # CMake keeps the symbolic links in the root's path

    def collect(self, part: Part) -> Snapshot:
        """Only sources have a modification time: it does not matter if a program is linked again."""
        if part.tier == "nightly":
            return {"the version": re.findall(r"^project\(\w+ VERSION (\S+)", self.read("CMakeLists.txt"), re.MULTILINE)}
        command = self.commands.get(part.name, [])
        words = set(WORD.findall(" ".join(command).replace(self.prefix, "")))
        own = self.find_own_files(part, words)
        excluded = compile_patterns(SCOPES[part.scope])
        compiled = compile_patterns(() if part.scope == "all" else COMPILED)
        inputs = {path: value for path, value in self.sources.items()
                  if (path in own or not excluded.match(path)) and not compiled.match(path)}
        programs = [f"{find_release_build()}/{program}" for program in list_shipped_programs(part, command)]
        if part.scope != "programs":
            programs += self.find_programs(part, words, own)
        return inputs | {path: [hash_program(self.root / path)] for path in programs} | {"the command": [hash_value(command)]}

    def find_own_files(self, part: Part, words: set[str]) -> set[str]:
        if part.scope == "programs":  # their hashes stand for the scripts that build them
            return self.references.follow(words - {ON_DEBIAN_13}) | {ON_DEBIAN_13}
        sources = [source for word in words if word.startswith(BUILT) for source in self.find_sources(word.rpartition("/")[2])]
        cases = [f"tests/e2e/cases/{word}.sh" for word in words] if part.scope in ("code", "image") else []
        return self.references.follow([PEERS, *words, *sources, *cases])

    def find_programs(self, part: Part, words: set[str], own: set[str]) -> list[str]:
        """Returns the programs of the scope, and those that the command or the test's own files name."""
        texts = [COMMENT.sub("", self.read(path)) for path in own if path.startswith("tests/")]
        names = {word.rpartition("/")[2] for word in words.union(*map(WORD.findall, texts))}
        prefixes = tuple(name for name in names if name.endswith("s_"))  # as in mutants_$name
        named = [str(path.relative_to(self.root)) for directory in BUILT for path in (self.root / directory).glob("*")
                 if (path.name in names or path.name.startswith(prefixes)) and path.is_file() and not path.is_symlink()
                 and path.suffix != ".cmake"
                 and not path.name.startswith("kubectl")]  # the tests build the plugin, so its sources count
        return named + [f"build/release/{program}" for program in (SERVER if part.scope in ("server", "operator") else SHIPPED)]

    def find_sources(self, program: str) -> list[str]:
        """Returns the sources of a test program, without its libraries."""
        joined = re.findall(r'#include "(.*)"', self.read(f"build/release/joined/{program}.cc"))
        return joined + [unit["file"].removeprefix(self.prefix) for unit in self.units
                         if f"/{program}.dir/" in unit["command"]]

    @functools.cached_property
    def units(self) -> list[dict[str, str]]:
        return list(json.loads(self.read("build/release/compile_commands.json") or "[]"))

    def read(self, path: str) -> str:
        return (self.root / path).read_text(errors="replace") if (self.root / path).is_file() else ""
