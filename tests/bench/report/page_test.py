"""Tests the tables and the chart that tests/bench/compare writes into a page."""
import collections
import pathlib
import tempfile
import unittest
from unittest import mock
from xml.etree import ElementTree

from groups.group import Row
from members import Failed

from report import headlines
from report.page import commands, write_section
from report.results import summarize
from report.tables import find_tables, tables

PAGE = "before\n<!-- compare: mix -->\nold\n<!-- compare: end -->\nafter\n"


class PageTest(unittest.TestCase):
    def setUp(self) -> None:
        self.page = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "page.md"
        self.page.write_text(PAGE)

    def write(self, *rows: tuple[Row, float | None, float], section: str = "mix") -> str:
        """Each row comes with the values of etcd and of Quorate."""
        results = []
        for row, etcd, quorate in rows:
            pair = {"quorate": {row.id: quorate}} | ({} if etcd is None else {"etcd": {row.id: etcd}})
            results.append(summarize(row, [pair]))
        write_section(self.page, section, "compare", collections.defaultdict(str, version="1.2", quorate="abc123"), results)
        return self.page.read_text()

    def test_replaces_only_its_section(self) -> None:
        text = self.write((Row("a", "CPU, s"), 6, 2))
        self.assertRegex(text, r"(?s)\Abefore\n<!-- compare: mix -->\n.*\n<!-- compare: end -->\nafter\n\Z")
        self.assertNotIn("\nold\n", text)
        self.assertIn("| CPU, s | 6.00 | 2.00 | 3.00 |\n", text)
        self.assertEqual(self.write((Row("a", "CPU, s"), 6, 2)), text)

    def test_names_the_commit(self) -> None:
        self.assertIn("Quorate 1.2 at commit abc123", self.write((Row("a", "CPU, s"), 6, 2)))

    def test_the_kind_of_interval_follows_the_number_of_pairs(self) -> None:
        for count, heading, cell in (1, "etcd / Quorate", "1.00"), (3, "range", "1.00 - 3.00"), (9, "95% interval", ""):
            pairs = [{"etcd": {"a": i + 1}, "quorate": {"a": 1}} for i in range(count)]
            lines = tables([summarize(Row("a", "CPU, s"), pairs)])
            self.assertTrue(lines[0].endswith(f"| {heading} |") and lines[2].endswith(f"{cell} |"), lines)

    def test_a_row_with_distance_shows_its_floor_and_its_round_trips(self) -> None:
        text = self.write((Row("a", "put", floor=32, round_trip=30), 60, 45))
        self.assertIn("| put | 32.0 | 60.0 | 45.0 | 1.33 | 1.07 / 2.00 / 1.50 |\n", text)

    def test_an_unfinished_or_descriptive_figure_has_no_ratio(self) -> None:
        text = self.write((Row("a", "start", time_limit=120), 120, 2), (Row("b", "list"), None, 3),
                          (Row("c", "busy", compared=False), 1, 2), (Row("d", "CPU"), 2, 1),
                          (Row("e", "slow", time_limit=60, cell=("Pod", "1 GB")), 5, 60))
        self.assertIn("| start | over 120 | 2.00 | - |\n| list | - | 3.00 | - |\n| busy | 1.00 | 2.00 | - |", text)
        self.assertIn("| slow | **5.00 / over 60** |", text)

    def test_finds_the_command_of_each_section(self) -> None:
        with self.assertRaises(Failed):
            commands(self.page)
        write_section(self.page, "mix", "tests/bench/compare --only mix", collections.defaultdict(str), [])
        self.assertEqual(commands(self.page), {"mix": "tests/bench/compare --only mix"})

    def test_copies_only_whole_tables_from_a_log(self) -> None:
        log = "[1s] start\n| a row in progress | 1 |\n[2s] done\n| a | b |\n|---|--:|\n| c | 1 |\npassed\n"
        self.assertEqual(find_tables(log), ["| a | b |", "|---|--:|", "| c | 1 |", ""])
        self.assertEqual(find_tables("| a | b |\n|---|--:|\nfailed\n"), [])

    def test_the_readme_gets_the_medians_and_the_lowest_ratio(self) -> None:
        readme = self.page.with_name("README.md")
        readme.write_text(PAGE.replace("mix", "headlines"))
        self.enterContext(mock.patch.object(headlines, "HEADLINES", [("Work", "mix", "CPU, s", "s")]))
        self.write((Row("a", "CPU, s"), 6, 2))
        with self.assertRaises(Failed):  # one pair has no range
            headlines.write(readme, self.page)
        result = summarize(Row("a", "CPU, s"), [{"etcd": {"a": etcd}, "quorate": {"a": 2}} for etcd in (6, 5, 8)])
        write_section(self.page, "mix", "compare", collections.defaultdict(str), [result])
        headlines.write(readme, self.page)
        self.assertIn("| Work | 6.00 s | 2.00 s | 2.50 |\n", readme.read_text())

    def test_refuses_a_page_without_the_section(self) -> None:
        with self.assertRaises(Failed):
            self.write(section="other")
        self.assertEqual(self.page.read_text(), PAGE)

    def test_marks_every_figure_in_which_quorate_is_behind(self) -> None:
        text = self.write((Row("a", "CPU"), 1, 2), (Row("b", "MB/s", more_is_better=True), 4, 1),
                          (Row("c", "errors"), 0, 0), (Row("d", "sort", cell=("Waits", "read")), 1, 3))
        self.assertIn("| **0.50 behind** |", text)
        self.assertIn("**0.25 behind**", text)
        self.assertIn("| sort | **1.00 / 3.00** |", text)

    def test_one_side_has_no_ratio_and_no_chart(self) -> None:
        text = self.write((Row("a", "MiB", chart=True), None, 3000), (Row("b", "sort", cell=("CPU", "usual")), None, 2))
        self.assertIn("| sort | 2.00 |\n", text)
        self.assertIn("| MiB | 3,000 |\n", text)
        self.assertNotIn("behind", text)
        self.assertNotIn(".svg", text)

    def test_a_comparison_with_another_build_does_not_name_etcd(self) -> None:
        result = summarize(Row("a", "CPU, s"), [{"etcd": {"a": 3}, "quorate": {"a": 2}}])
        heading, _, line, _ = tables([result], baseline="old")
        self.assertEqual(heading, "| measurement | old | Quorate | old / Quorate |")
        self.assertEqual(line, "| CPU, s | 3.00 | 2.00 | 1.50 |")

    def test_the_chart_has_a_bar_for_each_chosen_row_even_with_extreme_ratios(self) -> None:
        text = self.write((Row("a", "a < b, s", chart=True), 1, 0), (Row("b", "b, s", chart=True), 0, 1),
                          (Row("c", "c, s"), 2, 1))
        self.assertIn("(page-mix.svg)", text)
        boxes = ElementTree.parse(self.page.with_name("page-mix.svg")).findall("{*}rect")
        self.assertEqual([box.get("class") for box in boxes], ["page", "ahead", "behind"])
