"""Tells libquorate-faults.so (faults.cc) which file operation to fail."""
import contextlib
import errno
import mmap
import struct
from typing import NamedTuple

from member import BIN

# The errors that each operation can have, in the order of the operations in faults.cc.
ERRORS = {
    "open": ["EIO", "EMFILE", "ENOSPC", "EPERM"],
    "read": ["EIO", "flip"],
    "write": ["EIO", "ENOSPC"],
    "sync": ["EIO", "ENOSPC"],
    "link": ["EIO", "ENOSPC", "EPERM"],
    "rename": ["EIO", "ENOSPC", "EPERM"],
}
# In place of an error, the program is killed before the call.
KILLS = {operation: [] if operation == "read" else ["kill"] for operation in ERRORS}
CONTROL = struct.Struct("5i6i256s")


class Fault(NamedTuple):
    operation: str
    number: int  # of the call that fails, counted from 1
    error: str
    lasting: bool = False  # all later calls fail too

    def __str__(self):
        return f"{self.operation}:{self.number}:{self.error}"


NO_FAULT = Fault("open", 0, "EMFILE")


class Injector:
    def __init__(self, path, fault):
        self.path = path
        error = {"flip": -1, "kill": -2}.get(fault.error) or getattr(errno, fault.error)
        last = 2**31 - 1 if fault.lasting else fault.number
        path.write_bytes(CONTROL.pack(0, list(ERRORS).index(fault.operation), fault.number, last, error, *[0] * 6, b""))
        with open(path, "r+b") as file:
            self.control = mmap.mmap(file.fileno(), 0)

    def environment(self, directory):
        """The variables for a program whose files below the directory may fail."""
        return {"LD_PRELOAD": str(BIN / "libquorate-faults.so"), "QUORATE_FAULTS_CONTROL": str(self.path),
                "QUORATE_FAULTS_DIRECTORY": str(directory)}

    @contextlib.contextmanager
    def armed(self):
        struct.pack_into("i", self.control, 0, 1)
        try:
            yield
        finally:
            struct.pack_into("i", self.control, 0, 0)

    def calls(self):
        return dict(zip(ERRORS, CONTROL.unpack(self.control)[5:11], strict=True))

    def failed_path(self):
        """Empty if the fault has not happened."""
        return CONTROL.unpack(self.control)[-1].rstrip(b"\0").decode()
