"""A block device with the timing of a network volume: a loop device with direct I/O over quorate-slow-file.

The delay is below the file system, so it applies to mmap, pread and readahead alike.
"""
import concurrent.futures
import contextlib
import fcntl
import mmap
import os
import random
import statistics
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from members import Failed, disk_bytes, killed_at_exit, run

LATENCY_US = 900  # the loop device and FUSE add the rest of a millisecond
REQUESTS_PER_SECOND = 3000
BYTES_PER_SECOND = 125_000_000
REQUEST_KIB_MAX = 256  # a larger read counts as several
READAHEAD_KIB = 128  # Linux's default
FREE_BYTES = 768 << 20  # for the logs, and the puts of a run
COPY_SECONDS_MAX = 3600
LOOP_CTL_ADD, LOOP_CTL_REMOVE = 0x4C80, 0x4C81  # loop(4)


class Volume:
    def __init__(self, device: Path) -> None:
        self.device = device
        self.sysfs = Path("/sys/block") / device.name

    @contextlib.contextmanager
    def mounted(self, folder: Path) -> Iterator[None]:
        """A new mount has nothing in the page cache."""
        folder.mkdir()
        run("mount", "-t", "ext4", self.device, folder)
        try:
            yield
        finally:
            run("umount", folder, timeout=COPY_SECONDS_MAX)

    def reads(self) -> tuple[int, int]:
        """Returns the number of completed reads and their bytes."""
        fields = (self.sysfs / "stat").read_text().split()
        return int(fields[0]), int(fields[2]) * 512

    def probe(self, size: int, threads: int, seconds: float = 0.5) -> tuple[float, float]:
        """Makes random direct reads. Returns their median latency in seconds, and their number per second."""
        def read(_: int) -> list[float]:
            latencies = []
            with open(os.open(self.device, os.O_RDONLY | os.O_DIRECT), "rb", 0) as file, mmap.mmap(-1, size) as buffer:
                blocks = file.seek(0, os.SEEK_END) // size
                while (now := time.monotonic()) < begin + seconds:
                    os.preadv(file.fileno(), [buffer], random.randrange(blocks) * size)
                    latencies.append(time.monotonic() - now)
            return latencies

        begin = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(threads) as pool:
            latencies = [latency for part in pool.map(read, range(threads)) for latency in part]
        return statistics.median(latencies), len(latencies) / (time.monotonic() - begin)


@contextlib.contextmanager
def new_loop_device() -> Iterator[Path]:
    """An existing device would keep the queue settings after the run."""
    with open("/dev/loop-control", "rb") as control:
        number = fcntl.ioctl(control, LOOP_CTL_ADD, -1)
        try:
            yield Path(f"/dev/loop{number}")
        finally:
            for _ in range(50):  # udev may still have it open
                with contextlib.suppress(OSError):
                    fcntl.ioctl(control, LOOP_CTL_REMOVE, number)
                    break
                time.sleep(0.1)


def make_image(folder: Path, image: Path) -> None:
    """Writes an ext4 image with the contents of the folder.

    mkfs.ext4 -d would turn the zeros of a preallocated log into holes, and every sync would have to allocate blocks.
    """
    partial, target = image.with_suffix(".partial"), folder.with_name(f"{folder.name}.copy")
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(partial.unlink, missing_ok=True)
        run("mkfs.ext4", "-qF", "-b", 4096, "-m", 0, "-N", 8192, "-E", "lazy_itable_init=0", partial,
            f"{int(disk_bytes(folder) * 1.05 + FREE_BYTES) >> 20}M")
        volume = Volume(cleanup.enter_context(new_loop_device()))
        run("losetup", volume.device, partial)
        cleanup.callback(run, "losetup", "--detach", volume.device)
        with volume.mounted(target):
            run("cp", "--archive", "--sparse=never", f"{folder}/.", target, timeout=COPY_SECONDS_MAX)
        partial.rename(image)


@contextlib.contextmanager
def attach(slow_file: str, image: Path, file: Path) -> Iterator[Volume]:
    """Yields a volume with the image's contents, and never changes the image. `file` is a path for the FUSE mount."""
    with contextlib.ExitStack() as cleanup:
        file.touch()
        cleanup.callback(file.unlink)
        command = [str(word) for word in (slow_file, image, file, LATENCY_US, REQUESTS_PER_SECOND, BYTES_PER_SECOND)]
        # In its own session it survives Ctrl-C, and serves the writes of the unmount.
        server = subprocess.Popen(command, stdout=subprocess.PIPE, start_new_session=True)
        cleanup.enter_context(killed_at_exit(server))
        if not server.stdout or not server.stdout.readline():
            raise Failed(f"{slow_file} could not mount {image}")
        cleanup.callback(run, "umount", "--lazy", file)
        volume = Volume(cleanup.enter_context(new_loop_device()))
        run("losetup", "--direct-io=on", volume.device, file)
        cleanup.callback(run, "losetup", "--detach", volume.device)
        if (volume.sysfs / "loop/dio").read_text().strip() != "1":
            raise Failed(f"{volume.device} has no direct I/O over FUSE on this kernel, so its reads would be cached")
        for name, value in ("scheduler", "none"), ("max_sectors_kb", REQUEST_KIB_MAX), ("read_ahead_kb", READAHEAD_KIB):
            (volume.sysfs / "queue" / name).write_text(str(value))
        yield volume
