"""Keeps what a failed slow part has written, because the next run overwrites it. Nothing deletes these copies."""

import contextlib
import pathlib
import shutil
import tempfile
import time

from ctest_run import Result

# Where tests leave logs, histories and data directories, below build/ and below build/debian13/. Chaos and the
# partial-failure suite also keep a new temporary directory after a failure, and their output names it.
LOGS = ("*/suite", "release/e2e/{case}", "release/e2e-version", "*/findings", "partial_failures/matrix/*.json")


def keep_evidence(builds: pathlib.Path, directory: pathlib.Path, result: Result, seed: str, since: float) -> pathlib.Path:
    """Copies the output, and the logs that were modified since that time, into a new subdirectory."""
    directory.mkdir(parents=True, exist_ok=True)
    copy = pathlib.Path(tempfile.mkdtemp(prefix=f"{result.name}-{time.strftime('%Y%m%dT%H%M%S')}-", dir=directory))
    copy.chmod(0o755)
    (copy / "output.log").write_text("\n".join([*result.output, f"{result.status} with QUORATE_SEED_BASE={seed}\n"]))
    patterns = [pattern.format(case=result.name.removeprefix("e2e.")) for pattern in LOGS]
    for logs in {path for pattern in patterns for base in (builds, builds / "debian13") for path in base.glob(pattern)}:
        for path in [logs, *logs.rglob("*")]:
            with contextlib.suppress(FileNotFoundError):  # a link without a target, or a process is still at work
                if path.is_file() and path.stat().st_mtime >= since and path.suffix != ".tar":  # an image
                    target = copy / path.relative_to(builds)
                    target.parent.mkdir(parents=True, exist_ok=True)
                    shutil.copy2(path, target)
    return copy
