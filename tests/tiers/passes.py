"""Records which slow parts have passed, and with which sources. It reads the files, so it needs no git."""

import fnmatch
import hashlib
import json
import os
import pathlib
import re
import time

from catalog import Part

# What the parts of each scope do NOT depend on. A new directory therefore counts for all of them.
DOCS = ("docs/*", "*.md")
END_TO_END = ("tests/e2e/*", "plugin/*")
OPERATOR = ("operator/*", "tests/operator/*", "crds/*", "helm/*", "deploy/manifests/*")
SCOPES = {"all": (), "code": DOCS, "operator": DOCS + END_TO_END, "server": DOCS + END_TO_END + OPERATOR}
# Within the gate, only one group of parts reads these files. The script of an end-to-end test likewise belongs to its
# own part, unless other parts run it too.
OWNERS = {"tests/sanitizers/*": "sanitizers", "tests/fuzz/*": "fuzz", "tests/conformance/suite/*": "judges",
          "tests/tidy/*": "tidy", "deploy/release*": "e2e.release", "deploy/arm64.sh": "e2e.release"}
OWN_CASE = re.compile(r"tests/e2e/cases/(?!(?:mission|membership|users|cluster_chart)\.)(\w+)\.sh")

# Other files in the root are the user's, such as the log of this run or a signing key.
ROOT_FILES = re.compile(r"CMake.*|Dockerfile|LICENSE|.*\.md|\.(clang-.*|dockerignore|gitattributes|shellcheckrc)")
IGNORED = re.compile(r"build|dist|\.[^/]*|tests/tiers/slow\.txt|.*/(__pycache__|node_modules|\.\w+_cache)|.*(\.swp|~)")

# For each path, the hash of the file and its modification time.
Snapshot = dict[str, list[str]]


def take_snapshot(root: pathlib.Path) -> Snapshot:
    snapshot = {}
    pending = list(root.iterdir())
    while pending:
        path = pending.pop()
        name = str(path.relative_to(root))
        try:
            if path.is_dir() and not path.is_symlink():
                if not IGNORED.fullmatch(name) and not (path / "CMakeCache.txt").exists():
                    pending.extend(path.iterdir())
            elif not IGNORED.fullmatch(name) if "/" in name else ROOT_FILES.fullmatch(name):
                content = path.read_bytes() if path.is_file() else os.fsencode(path.resolve().name)
                status = path.lstat()
                executable = "x" if status.st_mode & 0o100 else ""
                snapshot[name] = [hashlib.sha256(content).hexdigest() + executable, str(status.st_mtime_ns)]
        except FileNotFoundError:
            continue  # deleted just now
    return snapshot


def find_owner(path: str) -> str | None:
    if case := OWN_CASE.fullmatch(path):
        return f"e2e.{case[1]}"
    return next((owner for pattern, owner in OWNERS.items() if fnmatch.fnmatchcase(path, pattern)), None)


def depends_on(part: Part, path: str) -> bool:
    if part.in_gate and (owner := find_owner(path)) and not part.matches(owner):
        return False
    return not any(fnmatch.fnmatchcase(path, pattern) for pattern in SCOPES[part.scope])


def hash_sources(snapshot: Snapshot, part: Part) -> str:
    files = sorted((path, content) for path, (content, _) in snapshot.items() if depends_on(part, path))
    return hashlib.sha256(json.dumps(files).encode()).hexdigest()


def find_changes(before: Snapshot, after: Snapshot, part: Part) -> list[str]:
    """Also finds an edit that was undone, because a compiler or a test may have read it."""
    return sorted(path for path in before | after if before.get(path) != after.get(path) and depends_on(part, path))


class Passes:
    """The passes that count for one snapshot. Each part has a file with one line: HASH DATE seed SEED."""

    def __init__(self, directory: pathlib.Path, snapshot: Snapshot) -> None:
        self.directory = directory
        self.snapshot = snapshot

    def state(self, part: Part) -> str:
        """Returns "passed", "outdated" if the part has passed with other sources, or "-"."""
        path = self.directory / part.name
        if not path.exists():
            return "-"
        return "passed" if path.read_text().startswith(f"{hash_sources(self.snapshot, part)} ") else "outdated"

    def record(self, part: Part) -> None:
        self.directory.mkdir(parents=True, exist_ok=True)
        seed = os.environ.get("QUORATE_SEED_BASE", "1")
        sources = hash_sources(self.snapshot, part)
        (self.directory / part.name).write_text(f"{sources} {time.strftime('%FT%T%z')} seed {seed}\n")

    def revoke(self, part: Part) -> None:
        (self.directory / part.name).unlink(missing_ok=True)
