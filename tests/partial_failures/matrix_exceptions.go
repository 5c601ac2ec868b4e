package main

import (
	"regexp"
	"slices"
)

// An exception allows a loss that happens by chance on both servers. client-matrix.md lists each.
type exception struct {
	fault, cell string // regular expressions for the whole name
	asset       asset
	timesMax    int
	evidence    string // a regular expression, which one of the errors must match
	reason      string
}

const nodePickedTwice = "the lease ended after (?:[2-9]|[1-9][0-9]+) failed renewals"

var exceptions = []exception{
	{"cut-one.*", "node-all", assetLease, 1, nodePickedTwice, "the library picked the member that is cut off twice in a row"},
	{"cut-one.*", "node-all", assetLock, 1, nodePickedTwice, "the library picked the member that is cut off twice in a row"},
	{"cut-one.*", "node-balancer", assetCalls, 3, "circuit breaker is open", "two renewals and a call timed out at the same moment"},
	{
		"cut-one.*|stall-30s|stall-compacted|leader-stall", "(etcdctl|quoratectl|go|jetcd)-all", assetCalls,
		1, "^put: .*timed out", "the client happened to send it to the member with the fault",
	},
}

func matchesWhole(expression, name string) bool {
	return regexp.MustCompile("^(?:" + expression + ")$").MatchString(name)
}

// findException excuses nothing if the asset was lost more often, or in another way.
func findException(fault, cell string, a asset, evidence []string) (reason string, found bool) {
	i := slices.IndexFunc(exceptions, func(e exception) bool {
		return matchesWhole(e.fault, fault) && matchesWhole(e.cell, cell) && e.asset == a && len(evidence) <= e.timesMax &&
			slices.ContainsFunc(evidence, regexp.MustCompile(e.evidence).MatchString)
	})
	if i < 0 {
		return "", false
	}
	return exceptions[i].reason, true
}
