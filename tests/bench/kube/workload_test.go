package main

import (
	"bytes"
	"math"
	"strings"
	"testing"
	"time"
)

func optionsOf(t *testing.T, flags string) *options {
	o, err := parse(strings.Fields(flags))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func expectNear(t *testing.T, what string, got, want, tolerance float64) {
	t.Helper()
	if math.Abs(got-want) > tolerance {
		t.Errorf("%s: got %v, want %v ± %v", what, got, want, tolerance)
	}
}

// repeatedShare counts the 8-byte strings in text that occur earlier in it or in known, which a compressor replaces.
func repeatedShare(known, text []byte) float64 {
	seen, repeated := map[string]bool{}, 0
	for at := 0; at+8 <= len(known); at++ {
		seen[string(known[at:at+8])] = true
	}
	for at := 0; at+8 <= len(text); at++ {
		if seen[string(text[at:at+8])] {
			repeated++
		}
		seen[string(text[at:at+8])] = true
	}
	return float64(repeated) / float64(len(text))
}

func TestTheSeedDecidesKeysValuesAndRequests(t *testing.T) {
	first := optionsOf(t, "--seed 7")
	for flags, same := range map[string]bool{"--seed 7": true, "--seed 8": false} {
		second := optionsOf(t, flags)
		a, b := newWorkload(first), newWorkload(second)
		if (a.key(pod, 3) == b.key(pod, 3)) != same || bytes.Equal(a.value(pod, 3, 1), b.value(pod, 3, 1)) != same ||
			(newSchedule(first).next() == newSchedule(second).next()) != same {
			t.Errorf("%s: expected equality to be %v", flags, same)
		}
	}
}

func TestPodsHaveDistinctKeysAndFillTheirNamespaces(t *testing.T) {
	w, keys, namespaces := newWorkload(optionsOf(t, "--pods 2000")), map[string]bool{}, map[string]int{}
	for number := range 2000 {
		key, prefix := w.key(pod, number), w.namespacePrefix(pod, number)
		if keys[key] || !strings.HasPrefix(key, prefix) || !strings.HasPrefix(key, "/registry/pods/") {
			t.Fatal(key)
		}
		keys[key] = true
		namespaces[prefix]++
	}
	for prefix, pods := range namespaces {
		expectNear(t, prefix, float64(pods), 500, 0)
	}
}

func TestAValueHasItsSizeAndItsStamp(t *testing.T) {
	w := newWorkload(optionsOf(t, "--pod-size 3000 --event-size 32 --unique-percent 100"))
	for r, size := range map[resource]int{pod: 3000, nodeLease: 500, event: 32} {
		if value := w.value(r, 9999999, 1<<40); len(value) != size || stampOf(value) != 1<<40 {
			t.Errorf("%s: %d bytes, stamp %d", r.prefix(), len(value), stampOf(value))
		}
	}
}

func TestAPodIsPartlyCompressibleAndAnUpdateChangesLittle(t *testing.T) {
	w := newWorkload(optionsOf(t, ""))
	expectNear(t, "repeated within a pod", repeatedShare(nil, w.value(pod, 1, 1)), 0.5, 0.2)
	expectNear(t, "unchanged by an update", repeatedShare(w.value(pod, 1, 1), w.value(pod, 1, 2)), 0.945, 0.045)
}

func TestTheMixIsInOrderAndHasItsRatesAndShares(t *testing.T) {
	s, last := newSchedule(optionsOf(t, "--pods 100 --nodes 10 --lists 0")), time.Duration(0)
	var counts [kinds]float64
	var writes [3]float64
	churn, existing := 0.0, map[int]bool{}
	for r := s.next(); r.due < 40*time.Second; last, r = r.due, s.next() {
		counts[r.kind]++
		if r.kind == write {
			writes[r.resource]++
		}
		switch {
		case r.due < last, r.resource == nodeLease && r.number >= 10, r.resource == pod && (r.number >= 100) != (r.change != update):
			t.Fatalf("%+v after %v", r, last)
		case r.resource == pod && r.change != update:
			if existing[r.number] != (r.change == remove) {
				t.Fatalf("%+v", r)
			}
			existing[r.number] = r.change == create
			churn++
		}
	}
	if counts != [kinds]float64{12000, 3000, 0, 2} {
		t.Errorf("requests of each kind: %v", counts)
	}
	for r, want := range []float64{4800, 4200, 3000} {
		expectNear(t, resource(r).prefix(), writes[r], want, 200)
	}
	expectNear(t, "created and deleted pods", churn, 1200, 100)
}

func TestAWatchMustGetEachWriteOnceAndInOrder(t *testing.T) {
	for _, c := range []struct {
		uncertain int
		received  []int64
		problem   string
	}{
		{0, []int64{3, 5, 8}, ""},
		{1, []int64{3, 4, 5, 8}, ""},
		{1, []int64{3, 5, 8}, ""},
		{1, []int64{3, 4, 8}, "missed the event of revision 5"},
		{0, []int64{3, 5}, "missed the event of revision 8"},
		{1, []int64{3, 5, 5, 8}, "received revision 5 after revision 5"},
		{0, []int64{3, 8, 5}, "received revision 5 after revision 8"},
		{1, []int64{3, 4, 5, 6, 8}, "received 1 events that no write explains"},
	} {
		problem := ""
		if err := checkEvents([]int64{8, 3, 5}, c.uncertain, c.received); err != nil {
			problem = err.Error()
		}
		if problem != c.problem {
			t.Errorf("%v: got %q, want %q", c.received, problem, c.problem)
		}
	}
}
