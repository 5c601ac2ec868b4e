package main

import (
	"fmt"
	"path"
	"slices"
	"time"

	"quorate.dev/tests/partial_failures/cluster"
)

const kB, MB, MiB = 1000, 1000 * 1000, 1 << 20

// A step is a part of a scenario. An error fails the scenario, and skips its remaining steps.
type step func(*run) error

type scenario struct {
	name        string
	description string
	members     int           // default: --members
	memoryBytes int64         // default: 512 MiB
	roundTrip   time.Duration // default: --round-trip
	quotaBytes  int64         // default: 8 GiB
	disk        cluster.DiskKind
	relays      bool // for faults of links
	holdsWatch  bool // the faulty member keeps its leader, so its watches wait until the fault ends, as on etcd

	prepare []step // before the quiet clients start
	load    []step // each begins a fault, or starts goroutines in run.greedy and sets goals
	measure []step // replaces the quiet clients and the load
}

var scenarios = slices.Concat(loadScenarios, bystanderScenarios, faultScenarios)

var loadScenarios = []scenario{
	{name: "none", description: "only the quiet clients"},
	{
		name:        "stuck-watchers",
		description: "200 watch streams per member that are never read, and puts of 10 kB",
		load: []step{
			stuckWatchers(fromNow),
			writers{count: 10, valueBytes: 10 * kB, pause: 50 * time.Millisecond, minimum: 1000}.start,
		},
	},
	{
		name:        "stuck-watchers-large",
		description: "200 watch streams per member that are never read, and puts of 1 MB",
		load: []step{
			stuckWatchers(fromNow),
			writers{count: 1, valueBytes: MB, pause: 100 * time.Millisecond, minimum: 30}.start,
		},
	},
	{
		name:        "stuck-watchers-history",
		description: "200 watch streams per member that start 10 MB back and are never read",
		prepare:     []step{fill(writePrefix, 10*MB)},
		load:        []step{stuckWatchers(fromFirstRevision)},
	},
	writeFlood(16),
	writeFlood(64),
	writeFlood(512),
	{
		name:        "writers-json",
		description: "600 clients put 1 MB through the JSON API",
		load:        []step{jsonWriters(600), compactRegularly},
	},
	{
		name:        "open-calls",
		description: "10,000 puts of 100 kB are in flight on one follower",
		load:        []step{on(follower, openCalls{minimum: 500}.start), compactRegularly},
	},
	{
		name:        "tenant-history",
		description: "a tenant with a quota rewrites 9 keys of 1 MB, for more than the database of 128 MB holds",
		quotaBytes:  128 * MB,
		prepare:     []step{setQuota},
		load:        []step{writers{count: 9, valueBytes: MB, minimum: 135}.start},
	},
	{
		name:        "sorted-lists",
		description: "60 clients sort 100 MB by value",
		prepare:     []step{fill(listPrefix, listBytes)},
		load:        []step{sortedListers},
	},
	{
		name:        "lists",
		description: "200 clients list 100 MB, until each has finished a list",
		prepare:     []step{fill(listPrefix, listBytes)},
		load:        []step{listers{count: 200, minimum: 200}.start},
	},
	{
		name:        "stuck-lists",
		description: "200 clients list 100 MB, and never read the response",
		prepare:     []step{fill(listPrefix, listBytes)},
		load:        []step{stuckListers(200)},
	},
	{
		name:        "mixed",
		description: "200 stuck watch streams per member, 64 writers of 1 MB, and 200 clients that list 100 MB",
		prepare:     []step{fill(listPrefix, listBytes)},
		load: []step{
			stuckWatchers(fromNow),
			writers{count: 64, valueBytes: MB, minimum: 128}.start,
			listers{count: 200, minimum: 3}.start,
			compactRegularly,
		},
	},
	{
		name:        "mixed-all",
		description: "mixed, writers-json, open-calls and sorted-lists at once",
		prepare:     []step{fill(listPrefix, listBytes)},
		load: []step{
			stuckWatchers(fromNow),
			// The connections of one address take turns. On three, these writers would hardly get one beside 600 others.
			writers{count: 64, valueBytes: MB, minimum: 64, separate: true}.start,
			listers{count: 24, minimum: 3}.start,
			// Behind the same client's other writes, these calls may all be closed before their turn.
			on(follower, openCalls{}.start),
			jsonWriters(600), sortedListers, compactRegularly,
		},
	},
	manyLeases(leader, 10*time.Millisecond),
	manyLeases(follower, 10*time.Millisecond),
	manyLeases(leader, 80*time.Millisecond),
	manyLeases(follower, 80*time.Millisecond),
	renewalBurst(leader),
	renewalBurst(follower),
	{
		name:        "cancelled-keep-alives",
		description: "16,000 answered keep-alive calls are cancelled at once on one connection",
		prepare:     []step{grantLongLeases(1)},
		load:        []step{cancelKeepAlives(16000)},
	},
	{
		name:        "restart",
		description: "a single member in 256 MiB takes 9,600 puts of 24 kB, and starts again in that limit",
		members:     1,
		memoryBytes: 256 * MiB,
		// The log stays just below 10,000 entries and 256 MiB. The quiet clients start afterwards, because their
		// writes would trigger a snapshot, which leaves little to replay.
		prepare: []step{putAndCompact(9600, 24*kB), restartMember},
	},
}

func writeFlood(count int) scenario {
	return scenario{
		name:        fmt.Sprintf("writers-%d", count),
		description: fmt.Sprintf("%d puts of 1 MB are in flight at all times", count),
		load:        []step{writers{count: count, valueBytes: MB, minimum: 2 * count}.start, compactRegularly},
	}
}

func manyLeases(through role, roundTrip time.Duration) scenario {
	return scenario{
		name:        fmt.Sprintf("leases-%s-%v", through, roundTrip),
		description: fmt.Sprintf("a %s's client renews 1,000 leases of 10 s, with %v between members", through, roundTrip),
		roundTrip:   roundTrip,
		load:        []step{keepManyLeases(1000, through)},
	}
}

func renewalBurst(through role) scenario {
	const leases = 25000
	return scenario{
		name:        fmt.Sprintf("renewal-burst-%s", through),
		description: fmt.Sprintf("a %s's client renews 25,000 leases at once on one stream", through),
		prepare:     []step{grantLongLeases(leases)},
		load:        []step{renewInBursts(leases, through)},
	}
}

func selectByName[T any](all []T, patterns []string, name func(T) string) (selected []T, err error) {
	if len(patterns) == 0 {
		return all, nil
	}
	for _, pattern := range patterns {
		before := len(selected)
		for _, s := range all {
			if matches, _ := path.Match(pattern, name(s)); matches {
				selected = append(selected, s)
			}
		}
		if len(selected) == before {
			return nil, fmt.Errorf("nothing matches %q; see --list, and put options before scenarios", pattern)
		}
	}
	return selected, nil
}
