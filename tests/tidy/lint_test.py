#!/usr/bin/env python3
"""Runs lint.py in a repository of one source file, to check when its mark moves."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import lint


class MarkTest(unittest.TestCase):
    def setUp(self) -> None:
        self.build = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.root = self.build / "source"
        self.mark = self.root / "tests/tidy/lint-base"
        self.mark.parent.mkdir(parents=True)
        shutil.copy(lint.__file__, self.mark.parent)
        (self.root / ".clang-tidy").write_text("Checks: '-*,modernize-use-nullptr'\nWarningsAsErrors: '*'\n")
        self.source = self.root / "a.cc"
        command = {"directory": str(self.build), "file": str(self.source), "command": f"c++ -o a.o -c {self.source}"}
        (self.build / "compile_commands.json").write_text(json.dumps([command]))
        self.git("init")
        self.base = self.commit("")
        self.mark.write_text(lint.mark_text(self.base))

    def git(self, *arguments: str) -> str:
        return lint.run("git", "-c", "user.name=test", "-c", "user.email=test@example.com",
                        "-c", "commit.gpgsign=false", *arguments, cwd=self.root).strip()

    def commit(self, code: str) -> str:
        self.source.write_text(code)
        self.git("add", ".")
        self.git("commit", "--no-verify", "-m", "change")
        return self.git("rev-parse", "HEAD")

    def expect(self, code: int, text: str, *arguments: str) -> None:
        result = subprocess.run([sys.executable, self.mark.with_name("lint.py"), "--build", self.build, *arguments],
                                env={**os.environ, "QUORATE_CACHE": str(self.build / "cache")}, check=False,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertIn(text, result.stdout)
        self.assertEqual(result.returncode, code, result.stdout)

    def test_only_a_complete_run_that_passes_moves_the_mark(self) -> None:
        self.commit("int* p = 0;\n")
        self.expect(1, "modernize-use-nullptr", "--move-mark")
        self.expect(2, "complete run", "--move-mark", "--since", "HEAD")
        self.source.write_text("int* p = nullptr;\n")
        self.expect(2, "commit your", "--move-mark")
        self.assertIn(self.base, self.mark.read_text())
        fixed = self.commit("int* p = nullptr;\n")
        self.expect(0, "1 C++ sources", "--move-mark")
        self.assertIn(fixed, self.mark.read_text())
        self.expect(0, "0 C++ sources")

    def test_a_go_module_is_vetted_until_the_mark_has_passed_it(self) -> None:
        module = self.root / "tool"
        module.mkdir()
        (module / "go.mod").write_text("module example\n")
        (module / "a.go").write_text("package example\n\nfunc f(a int) { a = a }\n")
        self.expect(1, "self-assignment")
        self.expect(1, "self-assignment", str(module / "a.go"))
        self.commit("")
        self.expect(1, "self-assignment", "--move-mark")
        (module / "a.go").write_text("package example\n")
        self.expect(2, "commit your", "--move-mark")
        self.commit("")
        self.expect(0, "1 Go modules", "--move-mark")
        self.expect(0, "0 Go modules")

    def test_a_changed_script_is_checked(self) -> None:
        (self.root / "a.sh").write_text("#!/bin/sh\ncd somewhere\n")
        self.expect(1, "SC2164")

    def test_an_edited_mark_is_refused(self) -> None:
        self.mark.write_text(self.mark.read_text().replace(self.base, self.commit("int* p = 0;\n")))
        self.expect(2, "edited by hand")

    def test_a_source_archive_is_skipped(self) -> None:
        shutil.rmtree(self.root / ".git")
        self.expect(77, "skipped: ")


if __name__ == "__main__":
    unittest.main()
