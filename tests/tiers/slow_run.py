"""Runs parts of the slow tier. The gate and the nightly tier resume where they stopped."""

import os
import re

from catalog import (
    RESUMING,
    Part,
    estimate_minutes,
    make_batches,
    read_parts,
    select_shard,
)
from ctest_run import Result, run_ctest
from evidence import keep_evidence
from inputs import (
    NOT_BUILT,
    ON_DEBIAN_13,
    SHIPPED,
    Commands,
    Inputs,
    find_release_build,
    hash_program,
    list_shipped_programs,
    read_commands,
)
from passes import Passes, write_atomically
from report import Report, print_list, say
from scripts import BUILD, CONTAINERS, ROOT, prepare, run_script
from snapshot import Snapshot, find_changes, take_snapshot

SLOW = BUILD / "slow"
EVIDENCE = SLOW / "evidence"
TESTED = ROOT / find_release_build() / "tested.sha256"  # for deploy/release.sh --tested
PACKAGED = ("Dockerfile", "crds/", "deploy/manifests/", "helm/", "plugin/")  # as in deploy/release/programs.sh
# Variables that may shrink a test, such as QUORATE_SEED or GTEST_FILTER.
TEST_OVERRIDE = re.compile(r"GTEST_|QUORATE_(?!(CACHE|CHECK_SPACE|STATE|PODS|PODS_REASON|SEED_BASE)$)")


class SlowRun:
    """Runs parts of the slow tier, and records each pass and failure at once."""

    def __init__(self, names: list[str], shard: str) -> None:
        self.names = names
        self.resumes = any(name in RESUMING for name in names)
        self.is_gate = "release" in names and shard == "1/1"
        self.parts = select_shard(read_parts(ROOT, names), shard)
        self.sources = take_snapshot(ROOT)  # before the build reads them
        self.commands: Commands = {}
        self.seed = os.environ.get("QUORATE_SEED_BASE", "1")
        self.passes = Passes(SLOW)
        self.report = Report(skips_fail=self.resumes)

    def find_states(self, sources: Snapshot) -> dict[Part, tuple[str, str]]:
        inputs = Inputs(ROOT, sources, self.commands)
        return {part: self.passes.find_state(part, inputs.collect(part)) for part in self.parts}

    def describe(self, states: dict[Part, tuple[str, str]]) -> str:
        left = [part for part, (state, _) in states.items() if state != "passed"]
        return (f"{len(self.parts) - len(left)} of {len(self.parts)} parts have passed with these inputs; "
                f"about {estimate_minutes(left)} of {estimate_minutes(self.parts)} minutes are left on two cores")

    def print_parts(self) -> int:
        self.commands = read_commands(BUILD)
        states = self.find_states(self.sources)
        row = "{:37}  {:>7}  {:7}  {:8}  {}".format
        print(row("part", "minutes", "tier", "state", "description"))
        for part, (state, reason) in states.items():
            description = f"{part.description} ({reason})" if reason else part.description
            print(row(part.name, part.minutes, part.tier, state, description))
        self.print_evidence()
        print(f"\n{self.describe(states)}")
        return 0

    def print_evidence(self) -> None:
        """A later pass does not explain a failure, so these stay in view."""
        print_list("The evidence of all failures so far:", sorted(map(str, EVIDENCE.glob("*"))))

    def is_due(self, part: Part, state: str) -> bool:
        """A part that the user names always runs."""
        named = any(part.matches(name) for name in self.names if name not in RESUMING)
        return named or not self.resumes or state != "passed"

    def build(self) -> None:
        """Builds for all parts, because only the programs tell which of them are due."""
        prepare("slow", any(map(starts_pods, self.parts)), [part.name for part in self.parts])
        self.commands = read_commands(BUILD)
        programs = sorted({program for part in self.parts
                           for program in list_shipped_programs(part, self.commands.get(part.name, []))})
        if programs and run_script([str(ROOT / ON_DEBIAN_13), *programs], accepted=(0, 77)) == 77:
            for program in programs:  # the parts report the skip, and an earlier build must not keep its passes
                (ROOT / find_release_build() / program).unlink(missing_ok=True)

    def run(self) -> int:
        if self.is_gate:
            TESTED.unlink(missing_ok=True)
        if not self.resumes:
            say(f"this takes about {estimate_minutes(self.parts)} minutes on two cores")
        self.build()
        states = self.find_states(self.sources)
        due = [part for part, (state, _) in states.items() if self.is_due(part, state)]
        if self.resumes:
            say(self.describe(states))
        SLOW.mkdir(parents=True, exist_ok=True)
        # A part that has failed runs first and with the same seed base, because its fix may invalidate the others.
        failed_seeds = {part: self.passes.find_failed_seed(part) for part in due}
        for seed in sorted(set(filter(None, failed_seeds.values()))):
            for batch in make_batches([part for part in due if failed_seeds[part] == seed]):
                self.run_batch(batch, seed)
        fresh = [part for part in due if not failed_seeds[part] or (part.is_random and not self.passes.find_failed_seed(part))]
        fresh_seed = self.passes.make_fresh(self.seed)
        for batch in make_batches(fresh):
            self.run_batch(batch, fresh_seed)
        if self.resumes:
            self.check_passes()
        self.print_evidence()
        earlier = [part for part in self.parts if part not in due and part.name not in self.report.failures]
        return self.report.finish(f"the logs are in {SLOW}", len(earlier))

    def run_batch(self, batch: list[Part], seed: str) -> None:
        waiting = {part.name: part for part in batch}
        inputs = Inputs(ROOT, self.sources, self.commands)
        before = {part: inputs.collect(part) for part in batch}

        def on_result(result: Result) -> None:
            (SLOW / f"{result.name}.log").write_text("\n".join([*result.output, ""]))
            part = waiting.pop(result.name, None)
            if part or result.failed:
                self.report.add(result)
            if result.failed:
                # A fixture, such as the check for what the batch has left behind, fails all of its parts.
                for suspect in [part] if part else batch:
                    self.passes.record_failure(suspect, seed, result.output)
                if any(suspect.tier == "gate" for suspect in batch):
                    TESTED.unlink(missing_ok=True)
                say(f"the evidence is in {keep_evidence(BUILD.parent, EVIDENCE, result, seed, started)}")
            elif part:
                self.record(part, result, seed, before[part])

        say(f"{', '.join(waiting)} (about {estimate_minutes(batch)} min, seed {seed})")
        os.environ["QUORATE_SEED_BASE"] = seed
        arguments = ["-R", f"^({'|'.join(map(re.escape, waiting))})$", "-j", str(batch[0].jobs)]
        with (SLOW / "current.log").open("w") as log:
            started = os.fstat(log.fileno()).st_mtime  # the file system's clock lags behind time.time()
            run_ctest(BUILD, arguments, log, on_result)
        for name in waiting:
            self.report.fail(name, "ctest has no such test")

    def record(self, part: Part, result: Result, seed: str, inputs: Snapshot) -> None:
        if result.find_skips():
            say(f"not recorded: {part.name} has skipped tests")
        elif starts_pods(part) and not CONTAINERS:
            say(f"not recorded: {part.name} ran without containers")
        elif overrides := sorted(filter(TEST_OVERRIDE.match, os.environ)):
            say(f"not recorded: {part.name} ran with {', '.join(overrides)} set")
        elif missing := [path for path, value in inputs.items() if value == [NOT_BUILT]]:
            say(f"not recorded: {part.name} passed, but {missing[0]} was not built")
        elif changes := find_changes(inputs, Inputs(ROOT, take_snapshot(ROOT), self.commands).collect(part)):
            say(f"not recorded: {part.name} passed, but {', '.join(changes[:3])} changed during the run")
        elif part.is_random and self.passes.find_failed_seed(part):
            self.passes.clear_failure(part)
            say(f"fixed: {part.name} passes with the seed base that failed, and now needs a fresh one")
        else:
            self.passes.record_pass(part, seed, inputs)
            say(f"passed: {part.name} ({result.seconds / 60:.1f} min)")

    def check_passes(self) -> None:
        """Every part needs a pass for its inputs as they are now."""
        sources = take_snapshot(ROOT)
        states = self.find_states(sources)
        unnamed = self.passes.find_unnamed_seeds(ROOT, sources)
        for part, (state, _) in states.items():
            if part.name in self.report.failures:
                continue
            if state != "passed":
                self.report.fail(part.name, "no pass is recorded for the current inputs")
            elif part.name in unnamed:
                self.report.fail(part.name, f"seed {unnamed[part.name]} has failed; add a test that runs it by name")
        say(self.describe(states))
        if self.is_gate and not self.report.failures:
            tested = [*SHIPPED, *(str(ROOT / path) for path in sorted(sources) if path.startswith(PACKAGED))]
            write_atomically(TESTED, "".join(f"{hash_program(TESTED.parent / path)}  {path}\n" for path in tested))


def starts_pods(part: Part) -> bool:
    return any(map(part.matches, ("e2e", "platforms", "debian13.default")))
