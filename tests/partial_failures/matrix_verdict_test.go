package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

const timedOut = "put: exit status 1: Error: etcdserver: request timed out"

// passes judges one cell of cut-one. Nothing is lost in the other cells.
func passes(t *testing.T, client string, quorate, etcd losses, record string) bool {
	clients, err := selectByName(matrixClients, []string{client}, clientName)
	if err != nil {
		t.Fatal(err)
	}
	r, err := parseRelease("0.5", "cell cut-one\n"+record)
	if err != nil {
		t.Fatal(err)
	}
	result := func(lost losses) *matrixResult {
		return &matrixResult{Cells: map[string]losses{cellName(client, allEndpoints): lost}}
	}
	return comparison{cutOne, clients, result(etcd), result(quorate), []release{r}}.check() == nil
}

func TestALossFailsIfEtcdOrAReleaseHasKeptTheAsset(t *testing.T) {
	lease := losses{assetLease: {"the session ended"}}
	for _, c := range []struct {
		etcd   losses
		record string
		passes bool
	}{
		{nil, "go-all LC", false},
		{lease, "go-all LC", true},
		{lease, "go-all C", false},
		{lease, "go-all -", false},
		{lease, "go-all .", true},
		{lease, "go-one -", true},
	} {
		if passes(t, "go", lease, c.etcd, c.record) != c.passes {
			t.Errorf("wrong verdict for %+v", c)
		}
	}
}

func TestAnExceptionExcusesOnlyTheLossThatItNames(t *testing.T) {
	if !passes(t, "etcdctl", losses{assetCalls: {timedOut}}, nil, "") {
		t.Error("one put that timed out is not excused")
	}
	for fault, cell := range map[string]string{"stall-6s": "go-all", "stall-30s": "go-balancer"} {
		if _, found := findException(fault, cell, assetCalls, []string{timedOut}); found {
			t.Errorf("%s is excused in %s", cell, fault)
		}
	}
	for _, lost := range []losses{
		{assetCalls: {timedOut, timedOut}},
		{assetCalls: {"get: exit status 1: Error: etcdserver: request timed out"}},
		{assetCalls: {"put: exit status 1: Error: etcdserver: no leader"}},
		{assetCalls: {timedOut}, assetLongCall: {timedOut}},
	} {
		if passes(t, "etcdctl", lost, nil, "") {
			t.Errorf("%v is excused", lost)
		}
	}
}

func TestNodesOpenCircuitBreakerExcusesOnlyTheCallsOfOneOpening(t *testing.T) {
	const late, open = "Error: 14 UNAVAILABLE: etcdserver: request timed out", "Error: Execution prevented because the circuit breaker is open"
	for _, c := range []struct {
		errors  []string
		excused bool
	}{
		{[]string{late, open, late}, true},
		{[]string{late, late}, false},
		{[]string{late, open, late, open}, false},
	} {
		if _, found := findException("cut-one-tls", "node-balancer", assetCalls, c.errors); found != c.excused {
			t.Errorf("wrong verdict for %+v", c)
		}
	}
}

func TestFailedWritesAreCountedAndARestartMayFailNone(t *testing.T) {
	clients, err := selectByName(matrixClients, []string{"go-writer"}, clientName)
	if err != nil {
		t.Fatal(err)
	}
	result := func(failed int) *matrixResult {
		lost := losses{}
		if failed > 0 {
			lost[assetWrites] = slices.Repeat([]string{timedOut}, failed)
		}
		return &matrixResult{Cells: map[string]losses{"go-writer-all": lost}}
	}
	for _, c := range []struct {
		fault         fault
		quorate, etcd int
		passes        bool
	}{
		{restartFollower, 0, 0, true},
		{restartFollower, 1, 0, false},
		{secured(restartLeader), 0, 6, true},
		{secured(restartLeader), 1, 6, false},
		{cutOne, 40, 0, true},
		{cutOne, 41, 0, false},
		{cutOne, 290, 200, true},
		{cutOne, 291, 200, false},
		{faults[0], 1, 0, false},
	} {
		if err := (comparison{c.fault, clients, result(c.etcd), result(c.quorate), nil}).check(); (err == nil) != c.passes {
			t.Errorf("wrong verdict for %d failed writes in %s, and %d on etcd", c.quorate, c.fault.name, c.etcd)
		}
	}
}

func TestTheRecordsOfReleasesNameOnlyCellsOfTheMatrix(t *testing.T) {
	dir, _ := os.Getwd()
	t.Setenv("QUORATE_ROOT", filepath.Join(dir, "../.."))
	if _, err := loadReleases(); err != nil {
		t.Error(err)
	}
	if _, err := parseRelease("0.5", "cell none\ngo-leases-all -"); err == nil {
		t.Error("a client that does not run in that fault is accepted")
	}
}
