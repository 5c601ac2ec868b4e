"""Tests the generator in crds/crdgen through its command line, on a copy of a real CRD with one more field."""

import subprocess
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path

CRDS = Path(__file__).resolve().parents[3] / "crds"
ANCHOR = "                maxUpdating:\n"  # a property of spec; the added one goes before it


class CrdgenTest(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)

    def run_with(self, field: str, what: str = "cpp") -> subprocess.CompletedProcess[str]:
        text = (CRDS / "etcdfleets.yaml").read_text().replace("  # cpp: unchecked", "")
        self.assertIn(ANCHOR, text)
        added = textwrap.indent(textwrap.dedent(field).lstrip("\n"), " " * 16).rstrip(" ")
        (self.directory / "etcdfleets.yaml").write_text(text.replace(ANCHOR, added + ANCHOR))
        command = [sys.executable, "-B", "-m", "crdgen", what, self.directory / "out", "--crds", self.directory]
        return subprocess.run(command, cwd=CRDS, capture_output=True, text=True, check=False)

    def generate(self, field: str, what: str = "cpp") -> str:
        """All generated text, with each run of white space replaced by one space."""
        result = self.run_with(field, what)
        self.assertEqual(result.returncode, 0, result.stderr)
        return " ".join(word for path in (self.directory / "out").iterdir() for word in path.read_text().split())

    def assert_rejected(self, field: str, message: str) -> None:
        result = self.run_with(field)
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stderr, r"^crds/etcdfleets\.yaml:\d+: .*" + message)

    def test_a_plain_field_gets_a_member_a_json_name_a_check_and_a_reference_row(self) -> None:
        field = """
            maxNodeIDs:
              type: integer
              format: int32
              description: An example.
              minimum: 1
              maximum: 5
              default: 2
            """
        code = self.generate(field)
        self.assertIn("// An example. std::int32_t max_node_ids = 2;", code)
        self.assertIn('v("maxNodeIDs", s.max_node_ids);', code)
        self.assertIn('check.Range(object.spec.max_node_ids, 1, 5, "spec.maxNodeIDs");', code)
        row = "| `maxNodeIDs` | integer | An example. Range: 1 to 5. Default: `2`. |"
        self.assertIn(row, self.generate(field, "reference"))

    def test_a_spec_field_without_a_default_is_optional_and_checked_only_if_set(self) -> None:
        code = self.generate("limit: {type: integer, format: int64, minimum: 1}\n")
        self.assertIn("std::optional<std::int64_t> limit;", code)
        self.assertIn("if (object.spec.limit) { check.AtLeast(object.spec.limit.value(), 1,", code)

    def test_an_enum_takes_its_name_from_the_title(self) -> None:
        code = self.generate("order: {title: Order, type: string, enum: [ByName, ByUID], default: ByUID}\n")
        self.assertIn("enum class Order {kByName, kByUid};", code)
        self.assertIn("Order order = Order::kByUid;", code)

    def test_only_rules_that_are_fully_understood_are_translated(self) -> None:
        code = self.generate(r"""
            pause:
              type: string
              pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
              default: 1h30m
              x-kubernetes-validations:
                - {rule: "duration(self) <= duration('2h')", message: too long}
                - {rule: "duration(self) > duration('1s') && self == oldSelf", message: left to handwritten code}
            """)
        self.assertIn("Duration pause = std::chrono::minutes(90);", code)
        self.assertIn('check.That(object.spec.pause <= std::chrono::hours(2), "spec.pause", "too long");', code)
        self.assertNotIn("left to handwritten code", code)

    def test_only_files_that_change_are_rewritten(self) -> None:
        def timestamps() -> dict[str, int]:
            return {path.name: path.stat().st_mtime_ns for path in (self.directory / "out").iterdir()}

        self.generate("note: {type: string, description: One.}\n")
        before = timestamps()
        self.generate("note: {type: string, description: Two.}\n")
        self.assertEqual([name for name, time in timestamps().items() if time != before[name]], ["etcdfleets.h"])

    def test_the_output_does_not_depend_on_the_path_of_the_checkout(self) -> None:
        code = self.generate("")
        self.assertNotIn(str(self.directory), code)
        self.assertNotIn(str(CRDS), code)

    def test_mistakes_are_reported_with_file_and_line(self) -> None:
        self.assert_rejected("part: {type: object, properties: {}}\n", "needs a title")
        self.assert_rejected("count: {type: integer}\n", "needs format")
        self.assert_rejected("class: {type: string}\n", "is a C\\+\\+ keyword")
        self.assert_rejected("note: {type: string}  # cpp: optinal\n", "unknown hint optinal")
        self.assert_rejected("note: {type: string, pattern: abc}\n", "must begin with")
        self.assert_rejected("mode: {title: Mode, type: string, enum: [Auto, Off]}\n", "quote words such as Off")
        self.assert_rejected("other: {title: ClusterSelector, type: object, properties: {}}\n", "defined differently")


if __name__ == "__main__":
    unittest.main()
