"""Describes the machine and the commit of a measurement."""
import datetime
import os
import pathlib

from members import ROOT, Failed, run


def read_field(path: str, name: str) -> str:
    lines = pathlib.Path(path).read_text().splitlines()
    return next((line.split(":", 1)[1].strip() for line in lines if line.startswith(name)), "?")


def find_commit() -> str:
    """The page changes from one table to the next, so this is the last commit that changed code."""
    code = ("--", ".", ":!docs", ":!*.md", ":!tests/bench/results")
    try:
        changed = run("git", "-C", ROOT, "status", "--porcelain", "--untracked-files=no", *code)
        return run("git", "-C", ROOT, "log", "-1", "--format=%h", *code).decode().strip() + ("-dirty" if changed else "")
    except (Failed, OSError):
        return "unknown"


def read_version(server: object) -> str:
    return run(server, "--version").decode().split()[-1]


def describe_machine() -> dict[str, str]:
    memory = int(read_field("/proc/meminfo", "MemTotal").split()[0]) / 2**20
    return {"cpu": f"{os.cpu_count()} x {read_field('/proc/cpuinfo', 'model name')}", "memory": f"{memory:.0f} GiB",
            "kernel": os.uname().release, "date": datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%d %H:%M UTC"),
            "quorate": find_commit(), "load": f"{os.getloadavg()[0]:.1f}"}
