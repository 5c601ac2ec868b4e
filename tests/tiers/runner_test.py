"""Tests runner.py on a small ctest project without .git, whose tests are shell scripts."""

import fcntl
import hashlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

from inputs import find_release_build

HERE = pathlib.Path(__file__).resolve().parent
PROJECT = """
cmake_minimum_required(VERSION 3.25)
project(sample VERSION 1.0 LANGUAGES NONE)
enable_testing()
set(arguments_e2e.code code)
set(arguments_e2e.docs docs)
set(arguments_judge tests/release/debian13.sh bin/driver tests/judge/run)
function(sample name)
  add_test(NAME ${name} COMMAND sh -c "echo ${name} >>build/ran; touch build/${name}; . build/${name}"
    sh ${arguments_${name}} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS "${ARGN}" SKIP_RETURN_CODE 77 FAIL_REGULAR_EXPRESSION "0 tests ran")
endfunction()
sample(unit unit)
sample(model sim default)
sample(seeds sim)
sample(lint lint)
foreach(name server.a.one e2e.code e2e.docs optional judge sweep seeded)
  sample(${name} slow)
endforeach()
sample(setup e2e)
set_tests_properties(setup PROPERTIES FIXTURES_SETUP stage)
set_tests_properties(e2e.code e2e.docs PROPERTIES FIXTURES_REQUIRED stage)
"""
PARTS = """
server.a.one  3  gate     server  -  1  runs alone
e2e.code      4  gate     code    -  2  shares the stage
e2e.docs      5  gate     code    -  2  runs a page
optional      9  nightly  code    -  1  is not in the gate
sweep         8  nightly  all     -  1  is not either
"""
JUDGE = "judge 2 gate programs - 1 tests the release's programs"
SEEDED = "seeded 2 gate server yes 1 is randomized"
PREPARE = """#!/bin/sh
mkdir -p build/release/bin
grep -v // server/a.cc | tee build/release/bin/quoratectl >build/release/bin/quorate-server
cat operator/b.cc >build/release/bin/quorate-operator
cat tests/e2e/checker.cc >build/release/bin/checker
touch build/prepare; . build/prepare
"""
# The compiler ignores comments.
BUILD_RELEASE = f"""#!/bin/sh
touch build/compile; . build/compile
mkdir -p {find_release_build()}/bin
for program; do grep -v // server/a.cc >{find_release_build()}/$program; done
[ ! -e tests/check/driver.cc ] || cat tests/check/driver.cc >>{find_release_build()}/bin/driver
"""
GATE = ["e2e.code", "e2e.docs", "server.a.one", "setup"]
GTEST_SKIP = "printf '[ RUN      ] Suite.Case\\na.cc:3: Skipped\\nskipped: needs root\\n[  SKIPPED ] Suite.Case\\n'"


class RunnerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        shutil.copytree(HERE, self.root / "tests/tiers")
        self.write("CMakeLists.txt", PROJECT)
        self.write("tests/tiers/slow.txt", PARTS)
        self.write("tests/tiers/prepare.sh", PREPARE)
        self.write("operator/b.cc", "old")
        self.write("tests/e2e/checker.cc", "old")
        self.write("server/a.cc", "old\n")
        self.write("tests/e2e/cases/docs.sh", "follow backup/page  # docs/other.md explains it")
        self.write("docs/backup/page.md", "old")
        subprocess.run(["cmake", "-S", ".", "-B", "build/release"], cwd=self.root, check=True, capture_output=True)
        self.pods, self.output = "containers", ""
        self.variables = {"PATH": os.environ["PATH"], "QUORATE_SEED_BASE": "42"}

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def use_only_the_judge(self) -> None:
        self.write("tests/tiers/slow.txt", JUDGE)
        self.write("tests/judge/run", '#!/bin/sh\n. "$ROOT/deploy/lib/output.sh"')
        self.write("deploy/lib/output.sh", 'die "try deploy/quickstart.sh"')
        self.write("tests/release/debian13.sh", BUILD_RELEASE)
        (self.root / "tests/release/debian13.sh").chmod(0o755)

    def start(self, arguments: str) -> subprocess.Popen[str]:
        self.write("build/ran", "")
        return subprocess.Popen([sys.executable, "tests/tiers/runner.py", *arguments.split()], cwd=self.root, text=True,
                                env=self.variables | {"QUORATE_PODS": self.pods},
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def expect(self, arguments: str, status: int, ran: list[str]) -> None:
        runner = self.start(arguments)
        self.output = runner.communicate()[0]
        self.assertEqual((runner.returncode, sorted((self.root / "build/ran").read_text().split())), (status, ran),
                         self.output)

    def test_ci_has_both_tiers(self) -> None:
        self.expect("default", 0, ["model", "unit"])
        self.expect("both --ci", 0, ["lint", "model", "seeds", "setup", "unit"])
        self.assertRegex(self.output, r"(?s)slowest tests.*\n100% tests passed, 0 tests failed out of 5\n$")
        self.expect("both --label missing", 1, [])

    def test_the_summary_has_one_unit_and_names_what_is_left_out(self) -> None:
        self.write("tests/server/wal/CMakeLists.txt", r"""
            add_test(NAME wal COMMAND printf "[       OK ] A.%s\\n" a b c)
            add_test(NAME wal.broken COMMAND false)
            set_tests_properties(wal wal.broken PROPERTIES LABELS unit)""")
        self.write("CMakeLists.txt", PROJECT + "add_subdirectory(tests/server/wal)")
        self.write("build/prepare", "cmake build/release")
        self.expect("default", 1, ["model", "unit"])
        self.assertRegex(self.output, r"(?s)the WAL.* 1 passed, 1 FAILED\n +Other +2 passed\n.*disasters.*failed out of 4")
        self.expect("both", 1, ["lint", "model", "seeds", "setup", "unit"])
        self.assertNotIn("disasters", self.output)
        self.assertIn("sanitizers", self.output)

    def test_skips_are_named_and_fail_only_a_privileged_ci(self) -> None:
        self.write("build/unit", GTEST_SKIP)
        self.write("build/model", "echo skipped: no cgroups; exit 77")
        self.expect("default --ci", 1, ["model", "unit"])
        self.assertIn("2 tests failed out of 2", self.output)
        self.pods = "processes"
        self.expect("default --ci", 0, ["model", "unit"])
        for text in ("unit.Suite.Case: needs root", "model: no cgroups", "0 tests failed out of 1"):
            self.assertIn(text, self.output)

    def test_a_failure_shows_its_warnings_and_its_seed(self) -> None:
        self.write("build/unit", """seq 200; echo '{"level":"warn"}'; seq 200; echo '{"level":"info"}'; kill -9 $$""")
        self.write("build/model", "echo '1/1 Test #1: nested ...   Passed    0.1 sec'; echo 0 tests ran")
        self.expect("default", 1, ["model", "unit"])
        self.assertRegex(self.output, r'(?s)"warn".*replay: QUORATE_SEED_BASE=42 .*2 tests failed out of 2\n$')
        self.assertNotIn('"info"', self.output)

    def test_a_broken_build_or_ctest_fails_the_run(self) -> None:
        self.write("build/prepare", "exit 1")
        self.expect("slow release", 1, [])
        self.write("build/prepare", "")
        self.write("build/setup", "kill -9 $PPID")
        self.expect("extended", 1, ["lint", "seeds", "setup"])

    def test_the_gate_repeats_only_what_failed_or_skipped(self) -> None:
        self.write("build/e2e.code", "exit 1")
        self.write("build/server.a.one", GTEST_SKIP)
        self.expect("slow release", 1, GATE)
        self.expect("slow release --list", 0, [])
        self.assertRegex(self.output, r"(?s)e2e.docs +5 +gate +passed.*1 of 3 parts.* 7 of 8 minutes")
        self.write("build/e2e.code", "")
        self.write("build/server.a.one", "")
        self.expect("slow release", 0, ["e2e.code", "server.a.one", "setup"])
        self.assertIn("0 tests failed out of 3", self.output)

    def test_a_failed_cleanup_revokes_the_passes_of_its_batch(self) -> None:
        cleanup = "sample(cleanup e2e)\nset_tests_properties(cleanup PROPERTIES FIXTURES_CLEANUP stage)"
        self.write("CMakeLists.txt", PROJECT + cleanup)
        self.write("build/prepare", "cmake build/release")
        self.write("build/cleanup", "exit 1")
        self.expect("slow release", 1, ["cleanup", *GATE])
        self.expect("slow release", 1, ["cleanup", "e2e.code", "e2e.docs", "setup"])

    def test_the_replay_of_one_seed_is_no_pass(self) -> None:
        self.variables["QUORATE_SEED"] = "7"
        self.expect("slow server.a", 0, ["server.a.one"])
        del self.variables["QUORATE_SEED"]
        self.expect("slow release", 0, GATE)

    def test_a_change_invalidates_the_parts_that_depend_on_it(self) -> None:
        self.expect("slow release", 0, GATE)
        self.write("gate.log", "not a source")
        self.write("server/a.cc", "old\n// a comment\n")
        self.write("tests/server/raft/network.h", "new")
        self.expect("slow release", 0, [])
        self.write("docs/other.md", "new")
        self.expect("slow release", 0, [])
        self.write("docs/backup/page.md", "new")
        self.expect("slow release --list", 0, [])
        self.assertRegex(self.output, r"e2e.docs .* outdated .*\(docs/backup/page.md\)")
        self.expect("slow release", 0, ["e2e.docs", "setup"])
        self.write("operator/b.cc", "new")
        self.expect("slow release", 0, ["e2e.code", "e2e.docs", "setup"])
        self.write("server/a.cc", "new\n")
        self.expect("slow release", 0, GATE)

    def test_a_change_to_one_test_invalidates_only_the_parts_that_run_it(self) -> None:
        self.expect("slow release", 0, GATE)
        self.write("tests/sanitizers/tsan.supp", "new")
        self.write("tests/e2e/cases/code.sh", "$QUORATE_BIN/checker")
        self.expect("slow release", 0, ["e2e.code", "setup"])
        self.write("tests/e2e/checker.cc", "new")
        self.expect("slow release", 0, ["e2e.code", "setup"])
        self.write("tests/e2e/lib.sh", "new")
        self.expect("slow release", 0, ["e2e.code", "e2e.docs", "setup"])

    def test_another_command_invalidates_a_pass(self) -> None:
        self.expect("slow release", 0, GATE)
        self.write("build/prepare", "cmake build/release")
        self.expect("slow release", 0, [])
        self.write("build/prepare", "sed -i 's/\"docs\"/\"docs\" \"--quick\"/' build/release/CTestTestfile.cmake")
        self.expect("slow release", 0, ["e2e.docs", "setup"])

    def test_a_part_that_tests_programs_depends_on_their_hashes_and_its_own_files(self) -> None:
        self.use_only_the_judge()
        self.expect("slow release", 0, ["judge"])
        for path in ("deploy/quickstart.sh", "tests/docs/check.sh", "tests/judge/README.md", "operator/b.cc"):
            self.write(path, "new")
        self.write("server/a.cc", "old\n// a comment\n")
        self.expect("slow release", 0, [])
        for path in ("server/a.cc", "tests/check/driver.cc", "tests/judge/known-failures.txt", "deploy/lib/output.sh"):
            self.write(path, "new\n")
            self.expect("slow release", 0, ["judge"])

    def test_programs_that_are_missing_or_replaced_get_no_pass(self) -> None:
        self.use_only_the_judge()
        self.write("build/compile", "exit 77")
        self.expect("slow release", 1, ["judge"])
        self.assertIn("was not built", self.output)
        self.write("build/compile", "")
        self.write("build/judge", f"echo new >{find_release_build()}/bin/quorate-server")
        self.expect("slow release", 1, ["judge"])
        self.write("build/judge", "")
        self.expect("slow release", 0, ["judge"])
        self.write("build/compile", "exit 77")
        self.expect("slow release", 1, ["judge"])
        self.write("build/compile", "exit 1")
        self.expect("slow release", 1, [])

    def test_a_failed_seed_stays_until_it_passes(self) -> None:
        self.write("build/e2e.code", '[ "$QUORATE_SEED_BASE" != 42 ]')
        self.expect("slow release", 1, GATE)
        self.variables["QUORATE_SEED_BASE"] = "43"  # the next commit
        self.write("server/a.cc", "new\n")
        self.write("build/e2e.docs", '[ "$QUORATE_SEED_BASE" = 43 ]')
        self.expect("slow release", 1, sorted([*GATE, "setup"]))
        self.assertRegex(self.output, r"(?s)replay: QUORATE_SEED_BASE=42 .*1 tests failed out of 3")
        self.expect("slow e2e.code", 1, ["e2e.code", "setup"])
        self.write("build/e2e.code", "exit 77")
        self.expect("slow e2e.code", 0, ["e2e.code", "setup"])
        self.expect("slow release --list", 0, [])
        self.assertRegex(self.output, r"e2e.code .* failed .*\(seed 42\)")
        self.write("build/e2e.code", '[ "$QUORATE_SEED_BASE" = 42 ]')
        self.expect("slow release", 0, ["e2e.code", "setup"])
        self.expect("slow e2e.code", 1, ["e2e.code", "setup"])  # with the new seed

    def test_a_fixed_seed_needs_a_fresh_base_and_a_named_test(self) -> None:
        self.write("tests/tiers/slow.txt", SEEDED)
        seed = 7 ** 9  # this file is one of the project's tests, so it must not have the digits
        self.write("build/seeded", f"echo replay: QUORATE_SEED={seed}; exit 1")
        self.expect("slow release", 1, ["seeded"])
        self.write("build/seeded", '[ "$QUORATE_SEED_BASE" = 42 ]')  # a fix that fits only that base
        self.expect("slow release", 1, ["seeded", "seeded"])
        self.write("build/seeded", "echo $QUORATE_SEED_BASE >>build/bases")
        self.expect("slow release", 1, ["seeded", "seeded"])
        self.assertEqual(len({"42", *(self.root / "build/bases").read_text().split()}), 3)
        self.assertIn(f"seed {seed} has failed", self.output)
        self.write("tests/operator/seeds_test.cc", f"TEST(SeedsTest, AnOldFault) {{ Run({seed}); }}")
        self.expect("slow release", 0, [])

    def test_the_nightly_tier_runs_once_for_a_version(self) -> None:
        self.write("build/sweep", "exit 77")
        self.expect("slow nightly", 1, ["optional", "sweep"])
        self.write("build/sweep", "")
        self.write("server/a.cc", "new\n")
        self.expect("slow nightly", 0, ["sweep"])
        self.write("server/a.cc", "newer\n")
        self.expect("slow nightly", 0, [])
        self.write("CMakeLists.txt", PROJECT.replace("VERSION 1.0", "VERSION 1.1"))
        self.expect("slow nightly --shard 1/2", 0, ["optional"])
        self.expect("slow nightly --shard 2/2", 0, ["sweep"])
        self.expect("slow nightly --shard 3/2", 1, [])

    def test_only_a_gate_that_has_passed_names_the_tested_programs(self) -> None:
        self.use_only_the_judge()
        tested = self.root / find_release_build() / "tested.sha256"
        self.write("helm/values.yaml", "chart")
        self.expect("slow judge", 0, ["judge"])
        self.assertFalse(tested.exists())
        self.expect("slow release", 0, [])
        self.assertIn(f"{self.root}/helm/values.yaml\n", tested.read_text())
        self.assertIn(hashlib.sha256(b"old\n").hexdigest() + "  bin/quorate-server\n", tested.read_text())
        self.write("build/judge", "exit 1")
        self.expect("slow judge", 1, ["judge"])
        self.assertFalse(tested.exists())

    def test_the_evidence_of_a_failure_outlives_the_next_pass(self) -> None:
        self.use_only_the_judge()
        logs = f"{find_release_build()}/suite"
        self.write(f"{logs}/earlier.log", "of another test")
        os.utime(self.root / logs / "earlier.log", (0, 0))
        self.write("build/judge", f"echo lost a write >{logs}/member.log; echo not linearizable; exit 1")
        self.expect("slow release", 1, ["judge"])
        self.write("build/judge", f"echo fine >{logs}/member.log")
        self.expect("slow release", 0, ["judge"])
        [evidence] = (self.root / "build/release/slow/evidence").iterdir()
        self.assertIn(evidence.name, self.output)
        kept = {path.name: path.read_text() for path in evidence.rglob("*.log")}
        self.assertRegex(kept.pop("output.log"), r"not linearizable\n.*QUORATE_SEED_BASE=42")
        self.assertEqual(kept, {"member.log": "lost a write\n"})

    def test_a_named_part_runs_again_and_a_failure_revokes_its_pass(self) -> None:
        self.expect("slow release", 0, GATE)
        self.write("build/server.a.one", "exit 1")
        self.expect("slow server.a", 1, ["server.a.one"])
        self.expect("slow release", 1, ["server.a.one"])
        self.expect("slow serv", 1, [])

    def test_an_edit_during_the_build_is_not_credited_even_if_undone(self) -> None:
        self.write("tests/shared.sh", "old\n")
        self.write("build/prepare", "echo new >tests/shared.sh; echo old >tests/shared.sh")
        self.expect("slow release", 1, GATE)
        self.assertIn("3 tests failed out of 3", self.output)

    def test_a_missing_test_or_a_run_without_containers_is_no_pass(self) -> None:
        self.write("tests/tiers/slow.txt", PARTS + "missing 1 gate code - 2 has no test")
        self.pods = "processes"
        self.expect("slow release", 1, GATE)
        self.assertIn("3 tests failed out of 4", self.output)

    def test_an_interruption_stops_the_tests_and_keeps_the_passes(self) -> None:
        self.write("build/e2e.docs", "flock build/lock sh -c 'touch build/locked; sleep 900'")
        runner = self.start("slow release")
        assert runner.stdout
        self.assertTrue(any("passed: e2e.code" in line for line in runner.stdout))
        while not (self.root / "build/locked").exists():
            time.sleep(0.05)
        runner.terminate()
        runner.communicate()
        self.assertEqual(runner.returncode, 130)
        with (self.root / "build/lock").open() as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # returns when the test's processes have exited
        self.variables["QUORATE_SEED_BASE"] = "43"  # an interruption is no failure of the seed
        self.write("build/e2e.docs", '[ "$QUORATE_SEED_BASE" = 43 ]')
        self.expect("slow release", 0, ["e2e.docs", "setup"])


if __name__ == "__main__":
    unittest.main()
