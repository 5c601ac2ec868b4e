package main

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

// A fakeStore fails the write of "refused", and lists the same names whatever was written.
type fakeStore struct {
	store
	names []string
}

func (fakeStore) write(_ context.Context, name string) error {
	if name == "refused" {
		return errors.New("etcdserver: server stopped")
	}
	return nil
}

func (s fakeStore) list(context.Context) ([]string, int64, error) {
	return slices.Clone(s.names), 0, nil
}

func TestALoadFailsForEachKindOfLoss(t *testing.T) {
	for _, c := range []struct{ written, stored, events, failure string }{
		{"a b", "a b", "a b", ""},
		{"a b refused", "a b", "a b", "1 writes failed"},
		{"a", "a", "a", "only 1 of at least 2 writes"},
		{"a b", "a", "a b", "write of b is lost"},
		{"a b", "a b", "a", "none for b"},
		{"a b", "a b", "a a b", "got a twice or out of order"},
		{"a b", "a b", "b a", "got a twice or out of order"},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		l := newLoad("test", fakeStore{names: strings.Fields(c.stored)}, 0)
		for name := range strings.FieldsSeq(c.written) {
			l.write(ctx, name)
		}
		for name := range strings.FieldsSeq(c.events) {
			l.onEvent(name, int64(name[0]))
		}
		err := l.verify(ctx, 2)
		if cancel(); (err == nil) != (c.failure == "") || (err != nil && !strings.Contains(err.Error(), c.failure)) {
			t.Errorf("%+v: the verdict is %v", c, err)
		}
	}
}
