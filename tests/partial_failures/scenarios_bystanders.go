package main

// These scenarios have ordinary clients, which a safeguard could mistake for greedy ones, or make wait for each other.
// They concern the memory of one member, so they run only one.
var bystanderScenarios = []scenario{
	{
		name:        "fan-out-connections",
		description: "one put of 300 kB goes to 1,600 watching connections with large HTTP/2 windows",
		members:     1,
		load:        []step{on(leader, fanOut{connections: 1600, streams: 1, valueBytes: 300 * kB, windowBytes: 4 * MiB}.run)},
	},
	{
		name:        "fan-out-streams",
		description: "one put of 100 kB goes to 2,000 watch streams on 20 connections",
		members:     1,
		load:        []step{on(leader, manyStreams.run)},
	},
	{
		name:        "slow-list-compaction",
		description: "a client lists 40 MB at 500 kB/s, while another writes and compacts 150 MB in a database of 100 MiB",
		members:     1,
		quotaBytes:  100 * MiB,
		prepare:     []step{fill(listPrefix, 40*MB)},
		load:        []step{on(leader, besideSlowReader(openGRPCList, 40*MB, rewriteAndCompact))},
	},
	{
		name:        "slow-crowd",
		description: "16 clients list 10 MB with one value of 1 MB at 500 kB/s, while another at their address lists 500 kB",
		members:     1,
		prepare:     []step{fill(listPrefix, 10*MB), putLargeListedValue, fill(pagePrefix, pageBytes)},
		load:        []step{on(leader, besideSlowReaders(16, 11*MB, listPages(greedyHost)))},
	},
	{
		name:        "slow-crowd-compaction",
		description: "the same clients, while another writes and compacts 150 MB in a database of 100 MiB",
		members:     1,
		quotaBytes:  100 * MiB,
		prepare:     []step{fill(listPrefix, 10*MB), putLargeListedValue},
		load:        []step{on(leader, besideSlowReaders(16, 11*MB, rewriteAndCompact))},
	},
	{
		name:        "slow-watch-compaction",
		description: "a compaction removes 15 MB of events that their watcher has not read yet",
		members:     1,
		load:        []step{on(leader, compactBeforeWatcherReads)},
	},
	{
		name:        "slow-json-list",
		description: "a client lists 25 MB as JSON at 500 kB/s, while another lists 500 kB",
		members:     1,
		prepare:     []step{fill(listPrefix, 25*MB), fill(pagePrefix, pageBytes)},
		load:        []step{on(leader, besideSlowReader(openJSONList, 25*MB, listPages(quietHost)))},
	},
	{
		name:        "paused-client",
		description: "a client starts 20 lists of 10 MB and is paused, while another at its address lists 500 kB",
		members:     1,
		prepare:     []step{fill(listPrefix, 10*MB), fill(pagePrefix, pageBytes)},
		load:        []step{on(leader, pauseDuringLists(greedyHost), listPages(greedyHost))},
	},
	{
		name:        "list-beside-deletes",
		description: "a client lists 140 MB from a member in 256 MiB, while another deletes single keys of that range",
		members:     1,
		memoryBytes: 256 * MiB,
		prepare:     []step{fill(listPrefix, 140*MB)},
		load:        []step{deleteListedKeys, on(leader, listWhole(openGRPCList, 8, 130*MB))},
	},
	{
		name:        "json-million-keys",
		description: "a client lists a million keys with values of 50 bytes as JSON",
		members:     1,
		prepare:     []step{fillWith(listPrefix, 1000*1000, 50, 125)},
		load:        []step{on(leader, listWhole(openJSONList, 1, 150*MB))},
	},
}

var manyStreams = fanOut{connections: 20, streams: 100, valueBytes: 100 * kB, windowBytes: 64 << 10}
