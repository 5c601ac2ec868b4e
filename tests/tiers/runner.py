"""The second half of tests/run.sh, which has the usage: calls prepare.sh, runs the tests, and reports."""

import argparse
import os
import signal
import sys
import time

from areas import find_areas, summarize
from catalog import NOT_RUN, TIERS, UsageError, select_tier
from ctest_run import CtestError, run_ctest
from report import Report, print_list, say
from scripts import BUILD, CONTAINERS, prepare
from slow_run import SlowRun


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
    print_list("What was tested:", summarize(report.list_counted(), find_areas(BUILD), set(report.failures)))
    left_out = [text for tier, text in NOT_RUN.items() if tier != options.tier and (options.tier != "both" or tier == "slow")]
    left_out += ["the end-to-end tests (--no-e2e)"] if options.no_e2e else []
    left_out += ["the tests with other labels (--label)"] if labels else []
    print_list("What this run leaves out:", left_out)
    return report.finish(f"the full log is {log.name}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tier", choices=TIERS)
    parser.add_argument("parts", nargs="*")
    parser.add_argument("--label", action="append")
    parser.add_argument("--shard", default="1/1")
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
        slow_run = SlowRun(options.parts, options.shard)
        return slow_run.print_parts() if options.list else slow_run.run()
    except (UsageError, CtestError) as error:
        say(f"error: {error}")
        return 1
    except KeyboardInterrupt:
        say("interrupted; if end-to-end tests were running, tests/e2e/run.sh cleanup deletes their Kubernetes")
        return 130


if __name__ == "__main__":
    sys.exit(main())
