"""Checks the inputs that are derived for the real parts of the gate. Usage: inputs_test.py BUILD"""

import pathlib
import re
import sys
import unittest

from catalog import estimate_minutes, read_parts
from inputs import ON_DEBIAN_13, Inputs, find_release_build, read_commands
from snapshot import take_snapshot

ROOT = pathlib.Path(__file__).resolve().parents[2]
PARTIAL_FAILURES = {f"partial_failures.{name}" for name in ("short", "matrix_restarts", "three_faults")}
JUDGES = {"judges.etcd_3_7", "judges.kubernetes", "judges.robustness"}
OF_THE_RELEASE = JUDGES | {"debian13.rollback", "full.chaos", "partial_failures.three_faults", "storage_faults.sample"}


class InputsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.commands = read_commands(pathlib.Path(sys.argv[1]))
        inputs = Inputs(ROOT, take_snapshot(ROOT), cls.commands)
        cls.parts = read_parts(ROOT, ["release"])
        cls.inputs = {part.name: inputs.collect(part) for part in cls.parts}

    def find_dependents(self, path: str) -> set[str]:
        self.assertTrue(path.startswith("build/") or (ROOT / path).exists(), path)
        return {name for name, inputs in self.inputs.items() if path in inputs}

    def test_the_parts_that_hash_the_release_are_those_that_run_it(self) -> None:
        self.assertEqual(self.find_dependents(f"{find_release_build()}/bin/quorate-server"), OF_THE_RELEASE | {"e2e.shipped_image"})
        self.assertEqual(self.find_dependents(f"{find_release_build()}/bin/quorate-operator"), {"e2e.shipped_image"})
        self.assertEqual({name for name in self.inputs if ON_DEBIAN_13 in " ".join(self.commands[name])}, OF_THE_RELEASE)

    def test_a_file_of_one_suite_counts_for_that_suite_alone(self) -> None:
        for path, parts in {
            f"{find_release_build()}/bin/libquorate-faults.so": {"storage_faults.sample"},
            "build/release/tests/mutants_raft": {"mutants.all"},
            "build/release/tests/operator_disasters_test": {"full.disasters"},
            "docs/applications/kamaji.md": {"e2e.applications"},
            "docs/backup/rehearsal.md": {"e2e.rehearsal"},
            "docs/backup/storage-backends.md": {"e2e.strict_namespace"},
            "docs/getting-started.md": {"e2e.processes"},
            "tests/clients/java/Matrix.java": PARTIAL_FAILURES,
            "tests/conformance/suite/known-failures.txt": JUDGES,
            "tests/e2e/cases/mission.sh": {"e2e.namespace_admin", "e2e.processes", "e2e.shipped_image"},
            "tests/mutants/bank.txt": {"mutants.all"},
            "tests/partial_failures/releases/0.5.txt": PARTIAL_FAILURES,
            "tests/storage_faults/model.py": {"storage_faults.sample"},
        }.items():
            self.assertEqual(self.find_dependents(path), parts, path)
        self.assertIn("storage_faults.sample", self.find_dependents("tests/server/app/scripts/members.py"))
        self.assertIn("e2e.move", self.find_dependents("build/release/bin/quorate-checker"))

    def test_a_case_depends_on_each_page_that_it_follows(self) -> None:
        followed = [(f"e2e.{case.stem}", f"docs/{page}.md") for case in ROOT.glob("tests/e2e/cases/*.sh")
                    for page in re.findall(r"\bfollow (\w+/[\w-]+)", case.read_text()) if f"e2e.{case.stem}" in self.inputs]
        self.assertGreater(len(followed), 10)
        for name, page in followed:
            self.assertIn(name, self.find_dependents(page), page)

    def test_the_quickstart_counts_only_for_parts_with_kubernetes(self) -> None:
        self.assertEqual(self.find_dependents("deploy/quickstart.sh"),
                         {part.name for part in self.parts if part.matches("e2e")})

    def test_files_that_no_part_runs_count_for_none(self) -> None:
        for path in ("README.md", "docs/index.md", "docs/operate/release-notes.md", "tests/docs/check.sh",
                     "server/app/main.cc", "tests/server/raft/CMakeLists.txt"):
            self.assertEqual(self.find_dependents(path), set(), path)

    def test_the_server_counts_for_every_other_part(self) -> None:
        self.assertEqual(self.find_dependents("build/release/bin/quorate-server"), self.inputs.keys() - OF_THE_RELEASE)

    def test_the_operator_counts_only_for_parts_with_kubernetes_or_helm(self) -> None:
        self.assertEqual(self.find_dependents("build/release/bin/quorate-operator"),  # its chart has the same name
                         {part.name for part in self.parts if part.matches("e2e") or part.matches("helm")})

    def test_the_gate_is_planned_for_two_hours(self) -> None:
        self.assertLessEqual(estimate_minutes(self.parts), 120)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
