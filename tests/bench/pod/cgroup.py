"""Creates memory cgroups, v1 or v2, below the cgroup of this process. A limit includes the page cache."""
import contextlib
import functools
import os
from collections.abc import Callable, Iterator
from pathlib import Path

from members import Failed


def own_cgroup() -> tuple[Path, bool]:
    """Returns the directory, and whether it belongs to cgroup v2."""
    paths = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    controller = "memory" if "memory" in paths else ""
    folder = Path(f"/sys/fs/cgroup/{controller}{paths.get(controller, '')}")
    if not (folder / "cgroup.procs").exists():
        raise Failed(f"the memory cgroup of this process is not at {folder}")
    return folder, not controller


def make_child(parent: Path, name: str, cleanup: contextlib.ExitStack) -> Path:
    child = parent / f"quorate-compare-{os.getpid()}-{name}"
    child.mkdir()
    cleanup.callback(child.rmdir)
    return child


def enable_controller(parent: Path, cleanup: contextlib.ExitStack) -> None:
    """In v2, only a cgroup without processes can pass a controller on. So this process moves to a child."""
    control = parent / "cgroup.subtree_control"
    if "memory" in control.read_text().split():
        return
    (make_child(parent, "clients", cleanup) / "cgroup.procs").write_text(str(os.getpid()))
    cleanup.callback((parent / "cgroup.procs").write_text, str(os.getpid()))
    try:
        control.write_text("+memory")
    except OSError as error:
        raise Failed(f"cannot enable the memory controller in {parent}: {error.strerror}; run this program alone in a"
                     " cgroup, for example with systemd-run --scope -p Delegate=yes") from None
    cleanup.callback(control.write_text, "-memory")


@contextlib.contextmanager
def memory_limits(limit_bytes: int) -> Iterator[Callable[[str], list[str]]]:
    """Yields a function that returns a command prefix. Each name gets its own cgroup with the limit, without swap.

    This process must have no children when it enters or leaves the context.
    """
    parent, v2 = own_cgroup()
    with contextlib.ExitStack() as cleanup:
        if v2:
            enable_controller(parent, cleanup)

        @functools.cache
        def launcher(name: str) -> list[str]:
            group = make_child(parent, name, cleanup)
            (group / ("memory.max" if v2 else "memory.limit_in_bytes")).write_text(str(limit_bytes))
            if (swap := group / ("memory.swap.max" if v2 else "memory.swappiness")).exists():
                swap.write_text("0")
            return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(group / "cgroup.procs")]

        yield launcher
