package main

import (
	"time"

	"quorate.dev/tests/partial_failures/cluster"
)

var faultScenarios = []scenario{
	{
		name:        "leader-killed",
		description: "the leader gets SIGKILL",
		load:        []step{on(leader, kill)},
	},
	{
		name:        "disk-stall-leader",
		description: "the leader's syncs hang",
		disk:        cluster.DelayedDisk,
		holdsWatch:  true,
		load:        []step{on(leader, delaySyncs(cluster.Forever), expectUnfit("DiskStalled"))},
	},
	{
		name:        "leases-stalled-leader",
		description: "the leader's syncs hang, and its clients must hear of each renewal in time",
		disk:        cluster.DelayedDisk,
		holdsWatch:  true,
		load:        []step{on(leader, keepSessions, delaySyncs(cluster.Forever))},
	},
	{
		name:        "disk-stall-follower",
		description: "a follower's syncs hang",
		disk:        cluster.DelayedDisk,
		holdsWatch:  true,
		load:        []step{on(follower, delaySyncs(cluster.Forever), expectUnfit("DiskStalled"))},
	},
	{
		name:        "disk-stall-all",
		description: "all members' syncs hang for 4 s, and no client may be sent away",
		disk:        cluster.DelayedDisk,
		load:        []step{stallAllDisks},
	},
	{
		name:        "disk-slow-leader",
		description: "the leader's syncs take 200 ms",
		disk:        cluster.DelayedDisk,
		load:        []step{on(leader, delaySyncs(200*time.Millisecond))},
	},
	{
		name:        "disk-reads-hang",
		description: "the leader's reads hang, and a client lists 100 MB from it",
		disk:        cluster.DelayedDisk,
		prepare:     []step{fill(listPrefix, listBytes)},
		load:        []step{on(leader, hangReads, expectWritesBesideHungReads, expectUnfit("DiskStalled"))},
	},
	{
		name:        "disk-full-follower",
		description: "another program fills a follower's disk",
		disk:        cluster.SmallDisk,
		load:        []step{on(follower, fillDisk, expectUnfit("DiskFull"))},
	},
	{
		name:        "disk-full-all",
		description: "another program fills all disks, until the alarm is raised",
		disk:        cluster.SmallDisk,
		load:        []step{fillAllDisks},
	},
	{
		name:        "disk-flipped-bit",
		description: "bits flip in a follower's database, and a client lists 100 MB from it",
		prepare:     []step{fill(listPrefix, listBytes)},
		load:        []step{on(follower, flipBits)},
	},
	{
		name:        "link-deaf-leader",
		description: "the leader receives nothing from the others",
		relays:      true,
		load:        []step{on(leader, cutIncoming, expectUnfit("NoLeader"), expectLocalReads)},
	},
	{
		name:        "link-cut",
		description: "the link between the leader and a follower is cut",
		relays:      true,
		load:        []step{onLeaderLink(cut)},
	},
	{
		name:        "link-flaps",
		description: "that link is cut and restored every 2 s",
		relays:      true,
		load:        []step{onLeaderLink(flap)},
	},
	{
		name:        "link-slow",
		description: "that link carries 100 kB a second",
		relays:      true,
		load:        []step{onLeaderLink(throttle)},
	},
}
