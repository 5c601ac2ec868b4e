"""Checks the permissions and the time limits of the GitHub Actions workflows, which cannot run here."""

import pathlib
import sys
import unittest

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/tiers"))
from catalog import estimate_minutes, read_parts, select_shard

WORKFLOWS = {path.stem: yaml.safe_load(path.read_text()) for path in ROOT.glob(".github/workflows/*.yaml")}
JOBS = {f"{name}.{key}": job for name, workflow in WORKFLOWS.items() for key, job in workflow["jobs"].items()}
GITHUB_LIMIT_MINUTES = 360
COLD_BUILD_MINUTES = 100  # the tests, Debian 13, the previous release, etcd and Kubernetes' suites


def limit_of(suite):
    return [step["timeout-minutes"] for step in JOBS["test.test"]["steps"] if "run" in step and f"'{suite}'" in step.get("if", "")]


class WorkflowsTest(unittest.TestCase):
    def test_every_job_fits_the_time_limit(self):
        for name, job in JOBS.items():
            if "uses" not in job:
                self.assertLessEqual(job["timeout-minutes"], GITHUB_LIMIT_MINUTES, name)
        self.assertLess(sum(limit_of("gate")), GITHUB_LIMIT_MINUTES)
        self.assertLessEqual(COLD_BUILD_MINUTES + estimate_minutes(read_parts(ROOT, ["release"])), limit_of("gate")[0])

    def test_the_shards_cover_the_nightly_tier_in_time(self):
        parts = read_parts(ROOT, ["nightly"])
        shards = [select_shard(parts, shard) for shard in JOBS["nightly.nightly"]["strategy"]["matrix"]["shard"]]
        self.assertCountEqual([part for shard in shards for part in shard], parts)
        self.assertLessEqual(COLD_BUILD_MINUTES + max(map(estimate_minutes, shards)), limit_of("nightly")[0])

    def test_a_job_that_may_write_compiles_nothing_and_gives_its_token_to_one_step(self):
        for workflow in WORKFLOWS.values():
            self.assertEqual(workflow["permissions"], {"contents": "read"})
        writers = {name: job for name, job in JOBS.items() if "write" in job.get("permissions", {}).values()}
        self.assertEqual(writers.keys(), {"release.attest", "release.push", "release.draft", "manual.publish"})
        for name, job in writers.items():
            self.assertNotIn("env", job, name)
            self.assertLessEqual(sum("github.token" in str(step) for step in job["steps"]), 1, name)
            self.assertNotRegex(str(job), r"tests/|release\.sh(?![^\\]*--no-build)", name)

    def test_no_checkout_keeps_its_credentials(self):
        checkouts = [step for job in JOBS.values() for step in job.get("steps", []) if "/checkout@" in step.get("uses", "")]
        self.assertTrue(checkouts)
        for step in checkouts:
            self.assertIs(step["with"]["persist-credentials"], False)

    def test_nothing_is_pushed_before_every_tier_has_passed(self):
        self.assertCountEqual(JOBS["release.attest"]["needs"], ["ci", "nightly", "gate"])
        self.assertEqual((JOBS["release.push"]["needs"], JOBS["release.draft"]["needs"]), ("attest", "push"))
        self.assertIn("release.sh --tested", str(JOBS["test.test"]))


if __name__ == "__main__":
    unittest.main()
