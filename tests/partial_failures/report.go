package main

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
)

// messages collects texts from any goroutine, and counts repetitions.
type messages struct {
	mutex  sync.Mutex
	texts  []string // in the order of their first occurrence
	counts map[string]int
}

func (m *messages) add(format string, arguments ...any) {
	text := fmt.Sprintf(format, arguments...)
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.counts == nil {
		m.counts = map[string]int{}
	}
	if m.counts[text]++; m.counts[text] == 1 {
		m.texts = append(m.texts, text)
	}
}

func (m *messages) isEmpty() bool {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return len(m.texts) == 0
}

func (m *messages) printFirst(limit int, label string) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	for i, text := range m.texts {
		if i == limit {
			fmt.Printf("    %s: %d other messages\n", label, len(m.texts)-limit)
			return
		}
		if count := m.counts[text]; count > 1 {
			text += fmt.Sprintf(" (%d times)", count)
		}
		fmt.Printf("    %s: %s\n", label, text)
	}
}

const rowFormat = "%-23s %-6s %6s %6s %6s %6s %8v %7v %7v  %s\n"

func printHeader() {
	fmt.Printf("%s, %d members, TLS %t, round trip %v, loads of at least %v; longest gaps in seconds\n",
		*server, *members, *useTLS, *roundTrip, *duration)
	fmt.Printf(rowFormat, "scenario", "result", "write", "200 kB", "read", "watch", "peak MiB", "RSS MiB", "total s",
		"greedy work")
}

func printResult(r *run) {
	result := "ok"
	if !r.failures.isEmpty() {
		result = "FAILED"
	}
	var work []string
	for _, g := range r.goals {
		work = append(work, fmt.Sprintf("%d %s", g.Load(), g.unit))
	}
	gap := func(kind operation) string { return fmt.Sprintf("%.2f", r.gaps[kind].Seconds()) }
	fmt.Printf(rowFormat, r.scenario.name, result, gap(opWrite), gap(opLargeWrite), gap(opRead), gap(opEvent),
		r.cluster.PeakBytes()/MiB, r.cluster.PeakRSS()/MiB, int(r.elapsed.Seconds()),
		cmp.Or(strings.Join(work, ", "), "-"))
	r.failures.printFirst(12, "failure")
	r.retries.printFirst(4, "retried")
}
