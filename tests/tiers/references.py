"""Finds a test's own files, by following the paths that its command and its scripts name. Comments do not count."""

import os
import pathlib
import re
from collections.abc import Iterable

# Naming a file below tests/ includes its whole directory, because suites choose their files at run time. The files of
# these directories have separate users, and count one by one.
COLLECTIONS = re.compile(r"tests(/(docs|e2e|e2e/cases|peers|release|server/app/scripts|support|tiers))?")
COMMENT = re.compile(r"^\s*(#|//).*|\s\s#\s.*|\s//\s.*", re.MULTILINE)
WORD = re.compile(r"\$?[\w./-]+")
VARIABLE = re.compile(r"^\$?[A-Z_]*/")  # what is left of $ROOT/ or $(dirname ...)/
IMPORT = re.compile(r"^\s*(?:from|import) (\w+)", re.MULTILINE)
FOLLOW = re.compile(r"\bfollow ([\w-]+)")
READ_BY_CXX = re.compile(r'SourceRoot\(\) \+\s+"/([^"]+)"')


class References:
    """The references between the given files. All paths are relative to the root."""

    def __init__(self, root: pathlib.Path, files: Iterable[str]) -> None:
        self.root = root
        self.files = set(files)
        self.named: dict[str, set[str]] = {}

    def follow(self, words: Iterable[str]) -> set[str]:
        """Returns the files that these words name, directly or through other files."""
        pending = set(words) & self.files
        followed: set[str] = set()
        beside: set[str] = set()
        while pending:
            path = pending.pop()
            followed.add(path)
            if path not in self.named:
                self.named[path] = self.find_named(path) & self.files
            if path not in beside:
                suite = self.find_suite(path)
                beside |= suite
                pending |= {source for source in suite if source.endswith(".go")}  # a package needs no imports
            pending = (pending | self.named[path]) - followed
        return followed | beside

    def find_suite(self, path: str) -> set[str]:
        directory = os.path.dirname(path)
        if not path.startswith("tests/") or path.endswith(".cc") or COLLECTIONS.fullmatch(directory):
            return set()
        return {file for file in self.files if file.startswith(f"{directory}/") and not re.search(r"\.md$|/results/", file)}

    def find_named(self, path: str) -> set[str]:
        try:
            text = (self.root / path).read_text(errors="replace")
        except OSError:
            return set()  # deleted just now, or a link to a directory
        if path.endswith(".cc"):
            return set(READ_BY_CXX.findall(text))
        if not text.startswith("#!") and not path.endswith((".sh", ".py", ".go")):
            return set()
        text = COMMENT.sub("", text)
        words = set(WORD.findall(text))
        if not path.startswith("tests/"):  # there, a bare path or a page is advice in a message
            words = {word for word in words if VARIABLE.match(word) and not word.endswith(".md")}
        if path.endswith(".go"):  # there, a bare word is an identifier
            words = {word for word in words if "/" in word}
        words = {VARIABLE.sub("", word) for word in words}
        named = {os.path.normpath(f"{directory}/{word}") for directory in pathlib.PurePath(path).parents for word in words}
        if path.startswith("tests/e2e/"):
            named |= self.find_pages({word for word in words if "/" in word} | set(FOLLOW.findall(text)))
        if path.endswith(".py"):  # a named directory may be in sys.path
            directories = {os.path.dirname(path), *named}
            named |= {f"{directory}/{module}.py" for module in IMPORT.findall(text) for directory in directories}
        return named

    def find_pages(self, words: set[str]) -> set[str]:
        """End-to-end tests say "follow backup/rehearsal", or "follow applications/$page" for any page there."""
        directories = tuple(f"docs/{word}" for word in words if word.endswith("/"))
        return {f"docs/{word}.md" for word in words} | {file for file in self.files if file.startswith(directories)}
