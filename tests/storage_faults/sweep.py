#!/usr/bin/env python3
"""sweep.py: fails each file operation of real members in turn, and compares the results with a model.

A run without a fault counts a scenario's operations. Each case then fails one of them with one error. The result
must be right, or an open failure after which no acknowledged write is missing. Threads make the order of the
operations vary a little, so a case that is run again may hit another file.
"""
import argparse
import collections
import ctypes
import fnmatch
import functools
import multiprocessing
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import traceback

from injector import ERRORS, KILLS, NO_FAULT, Fault
from member import Member, isolate, quoratectl
from model import fill
from scenarios import SCENARIOS, Case

CLONE_NEWNET = 0x40000000


def enter_own_network():
    assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def make_fixture(fixture, seed):
    member, copy = Member(fixture, 1), Member(fixture, 1)
    copy.directory = fixture / "copy"
    try:
        model = fill(member, seed)
        subprocess.run(["cp", "-a", member.directory, copy.directory], check=True)
        copy.start()
        quoratectl("backup", "save", f"--store=dir://{fixture}/disk/backups", f"--endpoints={copy.url}")
    finally:
        member.kill()
        copy.kill()
    return model


def run_case(fixture, model, chosen):
    """Returns the outcome, and the calls of each operation or the report of a wrong result."""
    scenario, fault = chosen
    with tempfile.TemporaryDirectory(dir=fixture) as work:
        case = Case(fixture, model, pathlib.Path(work), fault)
        try:
            SCENARIOS[scenario](case)
        except Exception:  # noqa: BLE001 (whatever went wrong belongs in the report)
            logs = [line for log in pathlib.Path(work).glob("*.log")
                    for line in log.read_text(errors="replace").splitlines()[-6:]]
            return "wrong", "\n".join([case.injector.failed_path(), traceback.format_exc(), *logs])
        finally:
            case.member.kill()
            case.other.kill()
        outcome = "open failure" if case.failed else "right" if case.injector.failed_path() else "not reached"
        return outcome, case.injector.calls()


def choose_faults(calls, errors, options):
    faults = [Fault(operation, number, error) for operation, count in calls.items()
              for number in range(1, count + 1) for error in errors[operation]]
    assert faults, "the library saw no file operation"
    faults = [fault for fault in faults if fnmatch.fnmatchcase(str(fault), options.fault)]
    return random.Random(options.seed).sample(faults, min(options.sample or len(faults), len(faults)))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("scenario", nargs="*", default=list(SCENARIOS), help="of " + ", ".join(SCENARIOS))
    parser.add_argument("--seed", type=int, default=os.environ.get("QUORATE_SEED_BASE", "1"),
                        help="chooses the data and the sample")
    parser.add_argument("--sample", type=int, help="so many cases of each scenario instead of all")
    parser.add_argument("--fault", default="*", help="only these cases, such as read:7:EIO or 'read:*'")
    parser.add_argument("--jobs", type=int, help="default: 2 for a sample, otherwise 2 for each CPU")
    options = parser.parse_args()
    # A case also waits for fsync, and for members to start and stop.
    jobs = options.jobs or (2 if options.sample else 2 * len(os.sched_getaffinity(0)))
    isolate()
    total = collections.Counter()
    with tempfile.TemporaryDirectory() as name, multiprocessing.Pool(jobs, enter_own_network) as pool:
        fixture = pathlib.Path(name)
        run = functools.partial(run_case, fixture, make_fixture(fixture, options.seed))
        for scenario in options.scenario:
            outcome, calls = run((scenario, NO_FAULT))
            assert outcome != "wrong", f"{sys.argv[0]} {scenario} --seed {options.seed} fails without a fault: {calls}"
            faults = choose_faults(calls, KILLS if scenario.startswith("killed") else ERRORS, options)
            outcomes = collections.Counter()
            for fault, (outcome, report) in zip(faults, pool.imap(run, [(scenario, f) for f in faults]), strict=True):
                outcomes[outcome] += 1
                if outcome == "wrong":
                    print(f"FAILED: {sys.argv[0]} {scenario} --seed {options.seed} --fault {fault} # {report}\n",
                          flush=True)
            print(f"{scenario}: {dict(outcomes)}; calls: {calls}", flush=True)
            total += outcomes
    print(f"{total['right'] + total['open failure']} passed, {total['wrong']} failed, {total['not reached']} skipped")
    return 1 if total["wrong"] or not total["right"] + total["open failure"] else 0


if __name__ == "__main__":
    sys.exit(main())
