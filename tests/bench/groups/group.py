"""What every group of measurements consists of."""
import dataclasses
import pathlib
from argparse import Namespace
from collections.abc import Callable, Sequence
from typing import Any

from members import Certificates, Cluster

Values = dict[str, Any]  # by Row.id; other keys appear only in the log and in --json. A row may lack a value.


@dataclasses.dataclass(frozen=True)
class Row:
    id: str
    title: str
    compared: bool = True  # False for a figure that describes the run, and is neither better nor worse
    saturated: bool = False  # a latency under a load that may leave etcd no idle CPU; hidden in comparisons with etcd
    time_limit: float | None = None  # a value that reaches it means that the step did not finish
    more_is_better: bool = False
    chart: bool = False
    cell: tuple[str, str] | None = None  # a table's caption and a column; rows with the same title share a line
    heading: str = "measurement"  # of that table's first column
    floor: float | None = None  # what the delays of links and disks alone would take
    round_trip: float | None = None  # in the row's unit; the table also shows the figures as multiples of it


@dataclasses.dataclass(frozen=True)
class Run:
    """One server's turn in a pair."""
    args: Namespace
    side: str  # "etcd" or "quorate"
    binary: str
    folder: pathlib.Path

    @property
    def is_etcd(self) -> bool:
        return self.side == "etcd" and not self.args.against

    def certificates(self) -> Certificates:
        return Certificates(self.folder.parent / "certificates")

    def cluster(self, members: int, *flags: object, tls_only: bool = False) -> Cluster:
        certificates = self.certificates() if tls_only else None
        extra = [] if self.is_etcd else self.args.server_flag
        return Cluster(self.args, self.binary, members, self.folder, certificates, tls_only, [*flags, *extra])


@dataclasses.dataclass(frozen=True)
class Group:
    name: str
    rows: Callable[[Namespace], Sequence[Row]]
    measure: Callable[[Run], Values]
    disk_gb: Callable[[Namespace], float] | None = None  # the free space that it needs, if that is much
    # Divides the work into parts. Both servers run one part before the next begins.
    split: Callable[[Namespace], Sequence[Namespace]] | None = None
    sized: bool = False  # the page has a section for each value of --gb

    def shown_rows(self, args: Namespace) -> list[Row]:
        return [row for row in self.rows(args) if not row.saturated or args.side or args.against]
