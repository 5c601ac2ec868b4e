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


def is_in_scope(path: str, scope: str) -> bool:
    return not any(fnmatch.fnmatchcase(path, pattern) for pattern in SCOPES[scope])


def hash_sources(snapshot: Snapshot, scope: str) -> str:
    files = sorted((path, content) for path, (content, _) in snapshot.items() if is_in_scope(path, scope))
    return hashlib.sha256(json.dumps(files).encode()).hexdigest()


def find_changes(before: Snapshot, after: Snapshot, scope: str) -> list[str]:
    """Also finds an edit that was undone, because a compiler or a test may have read it."""
    return sorted(path for path in before | after if before.get(path) != after.get(path) and is_in_scope(path, scope))


class Passes:
    """The passes that count for one snapshot. Each part has a file with one line: HASH DATE seed SEED."""

    def __init__(self, directory: pathlib.Path, snapshot: Snapshot) -> None:
        self.directory = directory
        self.hashes = {scope: hash_sources(snapshot, scope) for scope in SCOPES}

    def state(self, part: Part) -> str:
        """Returns "passed", "outdated" if the part has passed with other sources, or "-"."""
        path = self.directory / part.name
        if not path.exists():
            return "-"
        return "passed" if path.read_text().startswith(f"{self.hashes[part.scope]} ") else "outdated"

    def record(self, part: Part) -> None:
        self.directory.mkdir(parents=True, exist_ok=True)
        seed = os.environ.get("QUORATE_SEED_BASE", "1")
        (self.directory / part.name).write_text(f"{self.hashes[part.scope]} {time.strftime('%FT%T%z')} seed {seed}\n")

    def revoke(self, part: Part) -> None:
        (self.directory / part.name).unlink(missing_ok=True)
