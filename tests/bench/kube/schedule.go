// The requests of the steady mix, in the order in which they are due.

package main

import (
	"math"
	"time"
)

type kind int

const (
	write kind = iota
	get
	list
	keyList
	kinds
)

type change int

const (
	update change = iota
	create
	remove
)

const shortLivedPods = 50 // at the same time

type request struct {
	kind     kind
	change   change // of a write
	resource resource
	number   int           // of the object; short-lived pods begin at options.pods. A list reads this pod's namespace
	due      time.Duration // since the start of the mix
}

// schedule makes each request due at a random time within its own interval, so the rates are exact but requests
// sometimes coincide.
type schedule struct {
	*options
	random                             random
	made                               [kinds]int
	upcoming                           [kinds]request
	renewals, events, created, deleted int
}

func newSchedule(o *options) *schedule {
	s := &schedule{options: o, random: random(^o.seed)}
	for k := range kinds {
		s.upcoming[k] = s.make(k)
	}
	return s
}

func (s *schedule) next() request {
	first := s.upcoming[0]
	for _, other := range s.upcoming {
		if other.due < first.due {
			first = other
		}
	}
	s.upcoming[first.kind] = s.make(first.kind)
	return first
}

func (s *schedule) make(k kind) request {
	if s.rates[k] == 0 {
		return request{kind: k, due: math.MaxInt64}
	}
	seconds := (float64(s.made[k]) + float64(s.random.draw()>>11)*0x1p-53) / s.rates[k]
	s.made[k]++
	r := request{kind: k, due: time.Duration(seconds * 1e9), number: s.random.below(s.pods)}
	switch percent := s.random.below(100); {
	case k == keyList:
		r.resource = event
	case k != write:
	case percent >= s.podPercent+s.leasePercent:
		r.resource, r.change, r.number = event, create, s.events
		s.events++
	case percent >= s.podPercent:
		r.resource, r.number = nodeLease, s.renewals%s.nodes // every node has the same period
		s.renewals++
	case s.random.below(100) >= s.churnPercent:
	case s.created-s.deleted == shortLivedPods:
		r.change, r.number = remove, s.pods+s.deleted
		s.deleted++
	default:
		r.change, r.number = create, s.pods+s.created
		s.created++
	}
	return r
}
