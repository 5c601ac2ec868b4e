"""The group backup: repeats the backup and the restore of the group large."""
import statistics
from argparse import Namespace

from groups.group import Group, Row, Run, Values
from groups.large import (
    backup_and_restore,
    fill_page_cache,
    large_cluster,
    large_disk_gb,
    load,
)

ROUNDS = 3  # on one loaded member, because the load takes much longer than a round


def backup_rows(_: Namespace) -> list[Row]:
    return [
        Row("backup", "backup, s"),
        Row("backup_mb", "size of the backup, MB"),
        Row("restore_tool", "restore: the tool, s", compared=False),
        Row("restore_start", "restore: the member's start, s", compared=False),
        Row("restore", "restore, until the member serves, s"),
    ]


def backup(run: Run) -> Values:
    with large_cluster(run) as c:
        client, _ = load(run, c)
        rounds = []
        for _ in range(ROUNDS):
            fill_page_cache(c.folder / c.members[0].name)
            rounds.append(backup_and_restore(run, c))
            client.list_pods(1, "--count-only")  # fails unless the member has every pod
    return {key: statistics.median(values[key] for values in rounds) for key in rounds[0]}


BACKUP = Group("backup", backup_rows, backup, large_disk_gb, sized=True)
