"""Hashes the source files. It reads them, so it needs no git and sees uncommitted changes."""

import hashlib
import os
import pathlib
import re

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


def find_changes(before: Snapshot, after: Snapshot) -> list[str]:
    """Also finds an edit that was undone, because a compiler or a test may have read it."""
    return sorted(path for path in before | after if before.get(path) != after.get(path))
