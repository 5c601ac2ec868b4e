#!/usr/bin/env python3
"""lint.py: runs clang-tidy on changed C++, go vet on changed Go modules, and shellcheck on changed scripts.

Usage: tests/tidy/lint.py [--build DIRECTORY] [--since COMMIT] [--added] [--deep] [--jobs N] [FILE...]
       tests/tidy/lint.py [--build DIRECTORY] --move-mark

It compares the work tree with the mark, the commit that tests/tidy/lint-base names, or with --since, and follows renames.
Changes to comments, whitespace and #include lines do not count. Only findings in changed lines are shown. FILE limits the
check to these files, and --added to those that did not exist at that commit. --deep adds clang's static analyzer, which takes
five times as long as all other checks together and is not part of the tests.

--move-mark moves the mark to HEAD if the run passes. Use it on the main branch, whose commits are not rebased. A mark that
was edited by hand is refused. Without git history the run is skipped, with exit code 77.

Needs a build (default: build/release), for its compile commands and the generated headers. A clean result is cached
in ~/.cache/quorate/lint, under a digest of all the project's files that clang-tidy read, generated ones included.
"""

import argparse
import concurrent.futures
import functools
import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
import threading
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent
BUILD = ROOT / "build" / "release"  # or --build
MARK = ROOT / "tests" / "tidy" / "lint-base"
CACHE = Path(os.environ.get("QUORATE_CACHE", Path.home() / ".cache" / "quorate")) / "lint"
CLANG_TIDY = "clang-tidy-22"  # from this version on it passes over the headers of the system: three times as fast
CLANG = "clang++-22"  # makes precompiled headers, which only the same version of clang-tidy can read
LARGE_HEADERS = ("gmock/gmock.h", "gtest/gtest.h", "nlohmann/json.hpp", "proto/rpc.pb.h")
GCC_ONLY = ("-W", "-ffold-", "-flto", "-ffat-lto-objects")  # prefixes of flags that clang does not get
CPP = ("*.cc", "*.h")
GO = ("*.go", "*go.mod", "*go.sum")
CODE = re.compile(r"""(?:"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])'|(?!//).)*""")  # a line up to its comment

Lines = list[list[int]]  # first and last line of each changed part


def run(*command: str, cwd: Path = ROOT) -> str:
    return subprocess.run(command, cwd=cwd, check=True, capture_output=True, text=True).stdout


def fail(text: str) -> None:
    print(f"lint: {text}", file=sys.stderr)
    sys.exit(2)


def skip(reason: str) -> None:
    print(f"skipped: {reason}")
    sys.exit(77)


def mark_text(commit: str) -> str:
    """The checksum detects an edit by hand. It is no defense against forgery."""
    checksum = hashlib.sha256(f"lint mark {commit}".encode()).hexdigest()
    return ("# lint.py checks the code that changed since this commit. Only `tests/tidy/lint.py --move-mark` edits this file.\n"
            f"commit {commit}\nchecksum {checksum}\n")


def marked_commit() -> str:
    text = MARK.read_text()
    match = re.search(r"^commit ([0-9a-f]+)$", text, re.MULTILINE)
    if not match or text != mark_text(match[1]):
        fail(f"{MARK} was edited by hand; restore its previous version, and move it with --move-mark")
    return match[1]


def base_commit(given: str | None) -> str:
    """The commit since which code counts as new."""
    if not (ROOT / ".git").exists():
        skip("lint.py finds new code in the git history, and this source tree has no .git")
    commit = given or marked_commit()
    if subprocess.run(["git", "cat-file", "-e", f"{commit}^{{commit}}"], cwd=ROOT, capture_output=True).returncode:
        if run("git", "rev-parse", "--is-shallow-repository").strip() == "true":
            skip(f"this shallow clone lacks commit {commit}; run: git fetch --unshallow")
        fail(f"this clone has no commit {commit}")
    return commit


def check_committed(commit: str) -> None:
    """The mark names a commit, but the linters read the work tree."""
    if names := run("git", "diff", "--name-only", commit, "--", ".", f":!{MARK.relative_to(ROOT)}").split():
        fail(f"--move-mark: commit your changes, and run it again: {' '.join(names)}")


def code_of(lines: list[str]) -> str:
    """The lines without whitespace, #include lines and comments. A comment with NOLINT counts as code."""
    code = (line if "NOLINT" in line else CODE.match(line)[0] for line in lines if not line.startswith("#include"))
    return "".join("".join(code).split())


def changed_lines(base: str, only_added: bool) -> dict[str, Lines]:
    """For each C++ file whose code changed: its new and changed lines. A renamed file is compared with its old version, and a
    file that git does not know yet is new as a whole."""
    changed: dict[str, Lines] = {}
    kinds = "--diff-filter=A" if only_added else "--diff-filter=d"
    diff = run("git", "diff", "--no-ext-diff", "--no-color", "-U0", "--find-renames=30%", "-l0", kinds, base, "--", *CPP)
    for file in re.split(r"^diff --git ", diff, flags=re.MULTILINE)[1:]:
        head, *hunks = re.split(r"^(?=@@ )", file, flags=re.MULTILINE)
        for hunk in hunks:
            name = head.rpartition("\n+++ b/")[2].strip()
            title, *lines = hunk.split("\n")
            match = re.match(r"@@ -\S+ \+(\d+)(?:,(\d+))? @@", title)
            first, count = int(match[1]), int(match[2] or 1)
            removed, added = ([line[1:] for line in lines if line.startswith(sign)] for sign in "-+")
            if count and code_of(removed) != code_of(added):
                changed.setdefault(name, []).append([first, first + count - 1])
    for name in run("git", "ls-files", "--others", "--exclude-standard", "--", *CPP).splitlines():
        changed[name] = [[1, 1_000_000]]
    return changed


def joined_in(file: str) -> list[str]:
    """The sources of the project that a generated file of quorate_join() includes. Any other source is compiled on its own."""
    path = Path(file)
    if path.parent != BUILD / "joined":
        return [file]
    return [str(ROOT / name) for name in re.findall(r"// (.+)$", path.read_text(), re.MULTILINE)]


@functools.cache
def standard_library_of(compiler: str) -> tuple[str, ...]:
    """Makes clang and clang-tidy read the headers of the build's GCC, also where several are installed."""
    return (f"--gcc-install-dir={Path(run(compiler, '-print-libgcc-file-name').strip()).resolve().parent}",)


def clang_commands() -> dict[str, dict[str, object]]:
    """How each source is compiled, as clang takes it: without g++'s warnings and without precompiled headers."""
    if not (BUILD / "compile_commands.json").exists():
        fail(f"{BUILD} has no compile_commands.json; pass --build, or run: cmake --preset release && cmake --build --preset release")
    folder = BUILD / "lint"
    folder.mkdir(exist_ok=True)
    commands: dict[str, dict[str, object]] = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        words = [word for word in shlex.split(entry["command"]) if not word.startswith(GCC_ONLY)]
        output = words.index("-o")
        del words[output : output + 2]
        precompiled = next((i for i, word in enumerate(words) if word.endswith("/cmake_pch.hxx")), None)
        if precompiled:  # left out with its -include: each source must include the headers that it uses
            del words[precompiled - 1 : precompiled + 1]
        for source in joined_in(entry["file"]):
            if "-DQUORATE_SIMULATED" in words and source in commands:
                continue
            own = [source if word == entry["file"] else word for word in words[1:]]
            commands[source] = {"directory": entry["directory"], "file": source,
                                "arguments": [CLANG, *standard_library_of(words[0]), f"-I{BUILD}/generated", *own]}
    (folder / "compile_commands.json").write_text(json.dumps(list(commands.values())))
    return commands


def dependencies(commands: dict[str, dict[str, object]]) -> dict[str, list[Path]]:
    """For each source: itself and all files of this project, generated ones too, that it includes. The compiler's lists are of
    no use here: they have the headers of all sources that are compiled together."""
    included: dict[tuple[Path, tuple[str, ...]], list[Path]] = {}

    def directly(path: Path, folders: tuple[str, ...]) -> list[Path]:
        if (path, folders) not in included:
            names = re.findall(r'^#include ["<]([^">]+)[">]', path.read_text(errors="replace"), re.MULTILINE)
            tried = ([Path(folder) / name for folder in (path.parent, *folders)] for name in names)
            included[path, folders] = [found for places in tried if (found := next(filter(Path.is_file, places), None))]
        return included[path, folders]

    read: dict[str, list[Path]] = {}
    for source, command in commands.items():
        folders = tuple(word[2:] for word in command["arguments"] if word.startswith((f"-I{ROOT}", f"-I{BUILD}")))
        found = {Path(source): None}
        waiting = [Path(source)] if "generated" not in source.split("/") else []
        while waiting:
            new = [path for path in directly(waiting.pop(), folders) if path not in found]
            found.update(dict.fromkeys(new))
            waiting += new
        read[source] = list(found)
    return read


def shell_scripts(names: list[str]) -> list[str]:
    def is_script(name: str) -> bool:
        with (ROOT / name).open("rb") as file:
            return re.match(rb"#!.*\b(ba)?sh\b", file.readline(200)) is not None
    return [name for name in names if (ROOT / name).is_file() and (name.endswith(".sh") or is_script(name))]


def changed_files(base: str) -> set[str]:
    names = run("git", "diff", "--name-only", "--no-renames", base) + run("git", "ls-files", "--others", "--exclude-standard")
    return set(names.splitlines())


def go_modules(names: set[str]) -> list[str]:
    """The directories of the Go modules that have these files. Vetting one analyzes all its dependencies, which takes minutes."""
    paths = [Path(name) for name in names if any(map(Path(name).match, GO))]
    modules = {next((folder for folder in path.parents if (ROOT / folder / "go.mod").exists()), None) for path in paths}
    return sorted(str(module) for module in modules if module)


def vet(module: str) -> str:
    """What go vet finds; empty: nothing. The flags are those of the builds, so that Go's cache has the compiled packages."""
    result = subprocess.run(["go", "-C", module, "vet", "-buildvcs=false", "-trimpath", "-gcflags=all=-dwarf=false", "./..."],
                            cwd=ROOT, env={**os.environ, "CGO_ENABLED": "0", "GOTOOLCHAIN": "local"}, capture_output=True, text=True)
    return f"go vet in {module}:\n{result.stderr}" if result.returncode else ""


class Precompiled:
    """Parses the large headers once for all sources that include the same ones, which halves clang-tidy's time. A source gets
    only those that it includes itself, so a missing include is still found."""

    def __init__(self) -> None:
        self.made: dict[tuple[str, ...], Path] = {}
        self.lock = threading.Lock()

    def options(self, arguments: list[str], files: list[Path]) -> list[str]:
        """clang-tidy's options for a source that is compiled with these arguments and reads these files of the project."""
        text = "".join(path.read_text(errors="replace") for path in files)
        headers = [name for name in LARGE_HEADERS if re.search(f'^#include ["<]{re.escape(name)}[">]', text, re.MULTILINE)]
        if not headers:
            return []
        flags = [word for word in arguments if word.startswith(("-O", "-std=", "-f", "-pthread", "-D", "--gcc")) and "QUORATE" not in word]
        key = (*flags, *headers)
        with self.lock:
            if key not in self.made:
                header = BUILD / "lint" / f"large-{len(self.made)}.h"
                header.write_text("".join(f"#include <{name}>\n" for name in headers))
                run(CLANG, *flags, "-isystem", f"{BUILD}/generated", "-fpch-instantiate-templates", "-xc++-header", str(header),
                    "-o", f"{header}.pch")
                self.made[key] = header
        return ["--extra-arg=-include-pch", f"--extra-arg={self.made[key]}.pch"]


class Tidy:
    """clang-tidy over one source at a time, and its memory of clean ones."""

    def __init__(self, changed: dict[str, Lines], deep: bool) -> None:
        self.checks = [] if deep else ["--checks=-clang-analyzer-*"]
        self.commands = clang_commands()
        self.read = dependencies(self.commands)
        self.version = run(CLANG_TIDY, "--version")
        self.changed = changed
        self.precompiled = Precompiled()
        CACHE.mkdir(parents=True, exist_ok=True)

    def sources(self, names: set[str]) -> list[str]:
        """The changed sources, and for a changed header that none of them reads, one source that does."""
        chosen = [str(ROOT / name) for name in sorted(names) if str(ROOT / name) in self.commands]
        seen = {path for source in chosen for path in self.read.get(source, [])}
        for header in sorted(names):
            path = ROOT / header
            if path.suffix != ".h" or path in seen:
                continue
            readers = [source for source, files in self.read.items() if path in files and source in self.commands]
            if readers:
                nearest = min(readers, key=lambda source: (Path(source).parent != path.parent, len(self.read[source])))
                chosen.append(nearest)
                seen.update(self.read[nearest])
        return chosen

    def lines_of(self, source: str) -> list[dict[str, object]]:
        names = [os.path.relpath(path, ROOT) for path in self.read.get(source, [Path(source)])]
        return [{"name": str(ROOT / name), "lines": self.changed[name]} for name in sorted(set(names)) if name in self.changed]

    def digest(self, source: str, lines: list[dict[str, object]]) -> Path | None:
        if source not in self.read:
            return None
        told = hashlib.sha256()
        relative = json.dumps([self.checks, self.commands[source]["arguments"], lines]).replace(str(ROOT), "")
        for part in (self.version, relative, (ROOT / ".clang-tidy").read_text()):
            told.update(part.encode())
        for path in sorted(set(self.read[source])):
            told.update(hashlib.sha256(path.read_bytes()).digest() if path.exists() else b"gone")
        return CACHE / told.hexdigest()

    def check(self, source: str) -> str:
        """What clang-tidy finds in the changed lines that this source shows; empty: nothing."""
        lines = self.lines_of(source)
        clean = self.digest(source, lines)
        if clean and clean.exists():
            clean.touch()
            return ""
        options = [*self.checks, *self.precompiled.options(self.commands[source]["arguments"], self.read[source])]
        result = subprocess.run([CLANG_TIDY, "--quiet", *options, "-p", str(BUILD / "lint"), f"--line-filter={json.dumps(lines)}", source],
                                cwd=ROOT, capture_output=True, text=True)
        if result.returncode == 0:
            if clean:
                clean.touch()
            return ""
        return result.stdout.strip() or result.stderr.strip() or f"{source}: clang-tidy ended with {result.returncode}"


def main() -> int:
    global BUILD
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter, usage=argparse.SUPPRESS)
    parser.add_argument("--build", metavar="DIRECTORY", type=Path, default=BUILD)
    parser.add_argument("--move-mark", action="store_true")
    parser.add_argument("--since", metavar="COMMIT")
    parser.add_argument("--added", action="store_true")
    parser.add_argument("--deep", action="store_true")
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    parser.add_argument("files", nargs="*", metavar="FILE")
    options = parser.parse_args()
    BUILD = options.build.resolve()
    base = base_commit(options.since)
    head = run("git", "rev-parse", "HEAD").strip()
    if options.move_mark:
        if options.since or options.added or options.files:
            fail("--move-mark needs a complete run, without --since, --added or FILE")
        check_committed(head)

    changed = changed_lines(base, options.added)
    names = {str(Path(name).resolve().relative_to(ROOT)) for name in options.files} or set(changed)
    if unchanged := sorted(name for name in names - set(changed) if name.endswith((".cc", ".h"))):
        print(f"lint: no code changed, so not read: {' '.join(unchanged)}", file=sys.stderr)
    findings = 0

    files = names if options.files else changed_files(base)
    scripts = shell_scripts(sorted(files))
    if scripts:
        shown = subprocess.run(["shellcheck", "--severity=warning", *scripts], cwd=ROOT, capture_output=True, text=True)
        if shown.returncode:
            print(shown.stdout + shown.stderr)
            findings += 1
    modules = go_modules(files)
    for found in filter(None, map(vet, modules)):
        print(found, flush=True)
        findings += 1
    tidy = Tidy(changed, options.deep)
    sources = tidy.sources({name for name in names if name in changed})
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for number, found in enumerate(pool.map(tidy.check, sources), 1):
            if found:
                print(found, flush=True)
                findings += 1
            elif sys.stderr.isatty():
                print(f"\r{number}/{len(sources)} ", end="", file=sys.stderr, flush=True)
    print(f"lint: {len(scripts)} scripts, {len(modules)} Go modules and {len(sources)} C++ sources read, findings in {findings}")
    if options.move_mark and not findings:
        check_committed(head)
        MARK.write_text(mark_text(head))
        print(f"lint: moved the mark to {head[:8]}; commit {MARK.relative_to(ROOT)}")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
