"""The second half of tests/run.sh, which has the usage: calls prepare.sh, runs the tests, and reports."""

import argparse
import os
import pathlib
import re
import signal
import sys
import time

from areas import find_areas, summarize
from catalog import (
    TIERS,
    Part,
    UsageError,
    estimate_minutes,
    make_batches,
    read_parts,
    select_tier,
)
from ctest_run import CtestError, Result, run_ctest, start_group
from evidence import keep_evidence
from inputs import (
    NOT_BUILT,
    ON_DEBIAN_13,
    Commands,
    Inputs,
    find_release_build,
    list_programs,
    read_commands,
)
from passes import Passes
from report import Report, print_list, say
from snapshot import Snapshot, find_changes, take_snapshot

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build/release"
SLOW = BUILD / "slow"
EVIDENCE = SLOW / "evidence"
CONTAINERS = os.environ.get("QUORATE_PODS") == "containers"
# Variables that may shrink a test, such as QUORATE_SEED or GTEST_FILTER.
TEST_OVERRIDE = re.compile(r"GTEST_|QUORATE_(?!(CACHE|STATE|PODS|PODS_REASON|SEED_BASE)$)")


def run_script(command: list[str], accepted: tuple[int, ...] = (0,)) -> int:
    with start_group(command) as script:
        if script.wait() not in accepted:
            sys.exit(1)  # the script has said why
        return script.returncode


def prepare(tier: str, e2e: bool, names: list[str]) -> None:
    run_script([str(ROOT / "tests/tiers/prepare.sh"), tier, "e2e" if e2e else "no-e2e", *names])


def run_tier(options: argparse.Namespace) -> int:
    stages = {"tests without a Kubernetes cluster": [*select_tier(options.tier, "e2e"), "-j", options.jobs]}
    if not options.no_e2e:
        stages["end-to-end tests"] = [*select_tier(options.tier), "-L", "^e2e$", "-j", options.e2e_jobs]
    labels = ["-L", "|".join(options.label)] if options.label else []
    prepare(options.tier, not options.no_e2e, [])
    if options.tier == "default":
        os.environ["QUORATE_E2E_MISSION_ONLY"] = "1"
    report = Report(skips_fail=options.ci and CONTAINERS)
    with (BUILD / "tests.log").open("w") as log:
        for stage, arguments in stages.items():
            say(stage)
            started = time.monotonic()
            run_ctest(BUILD, arguments + labels, log, report.add)
            say(f"{stage} took {(time.monotonic() - started) / 60:.1f} min")
    if not report.results:
        raise UsageError("no test matches these options")
    if options.ci:
        report.print_slowest()
    print_list("What was tested:", summarize(report.results, find_areas(BUILD), set(report.failures)))
    return report.finish(f"the full log is {log.name}")


class SlowRun:
    """Runs parts of the slow tier, and records each pass and failure at once."""

    def __init__(self, names: list[str]) -> None:
        self.names = names
        self.is_gate = "release" in names
        self.parts = read_parts(ROOT, names)
        self.sources = take_snapshot(ROOT)  # before the build reads them
        self.commands: Commands = {}
        self.seed = os.environ.get("QUORATE_SEED_BASE", "1")
        self.passes = Passes(SLOW)
        self.report = Report(skips_fail=self.is_gate)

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
        row = "{:37}  {:>7}  {:4}  {:8}  {}".format
        print(row("part", "minutes", "gate", "state", "description"))
        for part, (state, reason) in states.items():
            description = f"{part.description} ({reason})" if reason else part.description
            print(row(part.name, part.minutes, "yes" if part.in_gate else "-", state, description))
        self.print_evidence()
        print(f"\n{self.describe(states)}")
        return 0

    def print_evidence(self) -> None:
        """A later pass does not explain a failure, so these stay in view."""
        print_list("The evidence of all failures so far:", sorted(map(str, EVIDENCE.glob("*"))))

    def is_due(self, part: Part, state: str) -> bool:
        """Only the gate resumes. A part that the user names always runs."""
        named = any(part.matches(name) for name in self.names if name != "release")
        return named or not self.is_gate or state != "passed"

    def build(self) -> None:
        """Builds for all parts, because only the programs tell which of them are due."""
        prepare("slow", any(map(starts_pods, self.parts)), [part.name for part in self.parts])
        self.commands = read_commands(BUILD)
        commands = [self.commands.get(part.name, []) for part in self.parts if part.scope == "programs"]
        programs = sorted({program for command in commands for program in list_programs(command)})
        if programs and run_script([str(ROOT / ON_DEBIAN_13), *programs], accepted=(0, 77)) == 77:
            for program in programs:  # the parts report the skip, and an earlier build must not keep its passes
                (ROOT / find_release_build() / program).unlink(missing_ok=True)

    def run(self) -> int:
        if not self.is_gate:
            say(f"this takes about {estimate_minutes(self.parts)} minutes on two cores")
        self.build()
        states = self.find_states(self.sources)
        due = [part for part, (state, _) in states.items() if self.is_due(part, state)]
        if self.is_gate:
            say(self.describe(states))
        SLOW.mkdir(parents=True, exist_ok=True)
        # A part that has failed keeps its seed, and runs first: its fix may invalidate the others.
        failed_seeds = {part: self.passes.find_failed_seed(part) for part in due}
        for seed in [*sorted(set(filter(None, failed_seeds.values()))), None]:
            for batch in make_batches([part for part in due if failed_seeds[part] == seed]):
                self.run_batch(batch, seed or self.seed)
        if self.is_gate:
            self.check_gate()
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
                    self.passes.record_failure(suspect, seed)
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
        else:
            self.passes.record_pass(part, seed, inputs)
            say(f"passed: {part.name} ({result.seconds / 60:.1f} min)")

    def check_gate(self) -> None:
        """Every part needs a pass for its inputs as they are now."""
        states = self.find_states(take_snapshot(ROOT))
        for part, (state, _) in states.items():
            if state != "passed" and part.name not in self.report.failures:
                self.report.fail(part.name, "no pass is recorded for the current inputs")
        say(self.describe(states))


def starts_pods(part: Part) -> bool:
    return any(map(part.matches, ("e2e", "platforms", "debian13.default")))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tier", choices=TIERS)
    parser.add_argument("parts", nargs="*")
    parser.add_argument("--label", action="append")
    parser.add_argument("--jobs", default="4")
    parser.add_argument("--e2e-jobs", default="5")
    for flag in ("--ci", "--list", "--no-e2e"):
        parser.add_argument(flag, action="store_true")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup
        signal.signal(signal.SIGHUP, signal.default_int_handler)
    try:
        if options.tier != "slow":
            return run_tier(options)
        slow_run = SlowRun(options.parts)
        return slow_run.print_parts() if options.list else slow_run.run()
    except (UsageError, CtestError) as error:
        say(f"error: {error}")
        return 1
    except KeyboardInterrupt:
        say("interrupted; if end-to-end tests were running, tests/e2e/run.sh cleanup deletes their Kubernetes")
        return 130


if __name__ == "__main__":
    sys.exit(main())
