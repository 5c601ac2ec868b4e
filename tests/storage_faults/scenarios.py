"""What runs while a fault is armed, and what must hold afterwards."""
import contextlib
import copy
import json
import signal
import subprocess

from injector import Injector
from member import Member, OpenFailure, eventually, quoratectl

# Exit code 11 makes the operator replace a member, so only a sign of damage may cause it.
EXIT_CODES = {"EIO": {1, 11}, "flip": {1, 11}, "ENOSPC": {1, 13}, "EMFILE": {1}, "EPERM": {1}}


class Case:
    """A copy of the fixture, which has the member m1 and a backup of it."""

    def __init__(self, fixture, model, work, fault):
        subprocess.run(["cp", "-a", "--sparse=always", fixture / "disk", work], check=True)
        self.model = copy.deepcopy(model)
        self.fault = fault
        self.disk = work / "disk"
        self.injector = Injector(work / "control", fault)
        self.faulty = self.injector.environment(self.disk)
        self.member, self.other = Member(work, 1), Member(work, 2)
        self.member.environment = self.faulty
        self.failed = False

    @contextlib.contextmanager
    def armed(self):
        try:
            with self.injector.armed():
                yield
        except OpenFailure:
            if not self.injector.failed_path():
                raise
            self.failed = True

    def keep_files_open(self):
        """As under the usual limit. Other scenarios cover the files that a scan opens."""
        self.member.open_files_max = self.other.open_files_max = 16384

    def check_exit(self, member):
        allowed = EXIT_CODES[self.fault.error] if self.injector.failed_path() else set()
        assert member.wait() in allowed | {-signal.SIGTERM}, f"{member.name} exited with {member.wait()}"

    def check_survival(self, member):
        """A member that still takes writes must be right. So must any member after a crash and a start."""
        try:
            member.call("maintenance/alarm")  # goes through the log
            if self.model.unanswered:  # its entry is before that one, and other members would have applied it
                self.model.apply(self.model.unanswered)
            self.model.check(member)
        except OpenFailure:
            self.check_exit(member)
        member.kill()
        member.start()
        self.model.check(member)

    def check_restored(self, *command):
        if not self.failed:
            quoratectl(*command, *self.other.identity())
            self.other.start()
            self.model.check(self.other)


def start(case):
    with case.armed():
        case.member.start()
    case.check_survival(case.member)


def read_range(case):
    case.member.start()
    with case.armed():
        case.model.check_range(case.member)
    case.check_survival(case.member)


def watch(case):
    case.member.start()
    with case.armed():
        case.model.watch(case.member, case.model.compacted + 1)()
    case.check_survival(case.member)


def write(case):
    member, model = case.member, case.model
    member.start()
    check_events = model.watch(member, model.revision + 1)
    keys = list(model.keys)  # the oldest first, which are in no cache
    with case.armed():
        model.put(member, keys[0])
        model.put(member, keys[10], compare=True)
        model.delete(member, keys[20])
        check_events()
        member.stop()  # flushes
    case.check_survival(member)


def hash_kv(case):
    case.member.start()
    with case.armed():
        answer = case.member.call("maintenance/hashkv")
    case.check_survival(case.member)
    assert case.failed or answer["hash"] == case.member.call("maintenance/hashkv")["hash"], "wrong hash"


def compaction(case):
    case.member.start()
    with case.armed():
        case.model.compact(case.member, case.model.revision - 10)
        case.member.call("maintenance/defragment")
    case.check_survival(case.member)


def snapshot(case):
    case.member.start()
    with case.armed():
        quoratectl("snapshot", "save", case.disk / "saved.db", f"--endpoints={case.member.url}", environment=case.faulty)
    case.check_survival(case.member)
    case.check_restored("snapshot", "restore", case.disk / "saved.db")


def backup(case):
    store = f"--store=dir://{case.disk}/new-backups"
    case.keep_files_open()
    case.member.start()
    with case.armed():
        quoratectl("backup", "save", store, f"--endpoints={case.member.url}", environment=case.faulty)
    case.check_survival(case.member)
    case.check_restored("backup", "restore", "latest", store)


def restore_command(case, *flags):
    return ["backup", "restore", "latest", f"--store=dir://{case.disk}/backups", *case.other.identity(), *flags]


def restore(case, *flags):
    command = restore_command(case, *flags)
    case.other.environment = case.faulty
    with case.armed():
        quoratectl(*command, environment=case.faulty)
        case.other.start()
    if case.other.process is None:
        if not (case.other.directory / "member").exists():
            quoratectl(*command)
        case.other.start()
    case.check_survival(case.other)


def direct_restore(case):
    restore(case, "--database-format=quorate")


def killed_restore(case):
    """As in a restore pod, which runs again. The operator reads only the last report."""
    report = case.disk.parent / "report"
    command = restore_command(case, "--skip-existing", f"--termination-log={report}")
    direct = {"QUORATE_DATABASE_FORMAT": "quorate"}
    with case.armed():
        quoratectl(*command, environment=case.faulty | direct, may_be_killed=True)
    quoratectl(*command, environment=direct)
    assert json.loads(report.read_text()).get("startRevision") == str(case.model.revision), report.read_text()
    assert [path.name for path in case.other.directory.iterdir()] == ["member"]
    case.other.start()
    assert not case.other.logged("imported etcd's data")
    case.model.check(case.other)


def transfer(case):
    leader, learner = case.member, case.other
    case.keep_files_open()
    leader.start()
    leader.add_learner(learner)
    with case.armed():
        learner.start()
        case.model.check_range(learner, serializable=True)
        assert learner.logged("applied snapshot")
    if learner.exited() and learner.environment:
        case.check_exit(learner)
    learner.kill()
    case.check_survival(leader)
    learner.start()
    eventually(lambda: int(learner.call("maintenance/status")["header"]["revision"]) >= case.model.revision)
    case.model.check_range(learner, serializable=True)


def receive(case):
    case.member.environment, case.other.environment = {}, case.faulty
    transfer(case)


SCENARIOS = {"start": start, "range": read_range, "watch": watch, "write": write, "hash": hash_kv,
             "compaction": compaction, "snapshot": snapshot, "send": transfer, "receive": receive, "backup": backup,
             "restore": restore, "direct-restore": direct_restore, "killed-restore": killed_restore}
