package main

import (
	"net/http"
	"sync/atomic"
	"time"
)

// serverClock follows the API server's time, which each response has in its Date header. The times in an object come from
// the clocks in Kubernetes, and the user's machine may disagree with those.
type serverClock struct {
	next  http.RoundTripper
	ahead atomic.Int64 // of this machine, as a time.Duration
}

func (c *serverClock) wrap(next http.RoundTripper) http.RoundTripper {
	c.next = next
	return c
}

func (c *serverClock) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := c.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if date, err := http.ParseTime(response.Header.Get("Date")); err == nil {
		c.ahead.Store(int64(time.Until(date)))
	}
	return response, nil
}

// now is this machine's time until the API server has responded.
func (c *serverClock) now() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }
