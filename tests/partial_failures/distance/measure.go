package main

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"quorate.dev/tests/partial_failures/cluster"
)

// A sender makes the request with that number, and returns when the whole response has arrived.
type sender func(number int) error

// measure returns at least one latency, unless a request fails.
func measure(send sender, length time.Duration) ([]time.Duration, error) {
	if *rate > 0 {
		return measureOpenLoop(send, max(1, int(length.Seconds()*float64(*rate))))
	}
	var latencies []time.Duration
	for end := time.Now().Add(length); len(latencies) == 0 || time.Now().Before(end); {
		begin := time.Now()
		if err := send(len(latencies)); err != nil {
			return nil, err
		}
		latencies = append(latencies, time.Since(begin))
	}
	return latencies, nil
}

// In an open loop, a latency counts from the time when the request was due.
func measureOpenLoop(send sender, count int) ([]time.Duration, error) {
	latencies, errs := make([]time.Duration, count), make([]error, count)
	var all sync.WaitGroup
	begin := time.Now()
	for i := range count {
		due := begin.Add(time.Duration(i) * time.Second / time.Duration(*rate))
		cluster.SleepUntil(due)
		all.Go(func() {
			errs[i] = send(i)
			latencies[i] = time.Since(due)
		})
	}
	all.Wait()
	return latencies, cmp.Or(errs...)
}

func summarize(latencies []time.Duration) map[string]float64 {
	slices.Sort(latencies)
	percentile := func(p int) float64 { return latencies[len(latencies)*p/100].Seconds() * 1000 }
	return map[string]float64{"requests": float64(len(latencies)), "p50Ms": percentile(50), "p90Ms": percentile(90)}
}
