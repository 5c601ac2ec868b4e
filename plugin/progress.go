package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// pollInterval is a variable so that tests can shorten it.
var pollInterval = time.Second

// An operation outlasts a restart of the API server, so a failed read ends the wait only after this long.
const readFailureLimit = 2 * time.Minute

// progress is one look at a running operation.
type progress struct {
	text string
	done bool
	err  error // the operation has failed
}

// waitOptions are the flags of a command that starts a long operation.
type waitOptions struct {
	wait    bool
	timeout time.Duration
}

func (w *waitOptions) bind(flags *pflag.FlagSet) {
	flags.BoolVar(&w.wait, "wait", true, "Show the progress until the operation has finished")
	flags.DurationVar(&w.timeout, "timeout", 0, "Stop waiting after this long; the operation continues (default: no limit)")
}

// follow prints a line whenever the progress changes, until the operation ends. Progress goes to stderr.
func (s *session) follow(ctx context.Context, timeout time.Duration, what string, look func() (progress, error)) error {
	start, lastRead, shown := time.Now(), time.Now(), ""
	for {
		current, err := look()
		switch {
		case err == nil:
			lastRead = time.Now()
		case ctx.Err() != nil:
		case isPermanent(err) || time.Since(lastRead) > readFailureLimit:
			return err
		default:
			current.text = "retrying: " + err.Error()
		}
		if current.err != nil {
			return current.err
		}
		if current.text != shown && current.text != "" {
			shown = current.text
			fmt.Fprintf(s.err, "[%6s] %s\n", time.Since(start).Round(time.Second), printable(shown))
		}
		if current.done {
			return nil
		}
		if timeout > 0 && time.Since(start) > timeout {
			return fmt.Errorf("%s has not finished after %s, and continues", what, timeout)
		}
		if !sleep(ctx, pollInterval) {
			fmt.Fprintf(s.err, "Stopped waiting for %s.\n", what)
			return ctx.Err()
		}
	}
}

func isPermanent(err error) bool {
	return apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err)
}

// sleep returns false if it was interrupted.
func sleep(ctx context.Context, length time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(length):
		return true
	}
}

// repeat shows what render returns, again and again: in place on a terminal, and otherwise whenever it changes.
func (s *session) repeat(ctx context.Context, interval time.Duration, render func() (string, error)) error {
	for shown := ""; ; {
		text, err := render()
		if ctx.Err() != nil {
			return nil
		}
		if err != nil && shown == "" {
			return err
		}
		if err != nil {
			text = "error: " + printable(err.Error()) + "\n"
		}
		if text != shown {
			separator := "\n"
			if s.outIsTerminal {
				separator = "\x1b[H\x1b[2J"
			} else if shown == "" {
				separator = ""
			}
			fmt.Fprint(s.out, separator, text)
			shown = text
		}
		if !sleep(ctx, interval) {
			return nil
		}
	}
}

// clusterProgress leaves out the part of the message that repeats the choices.
func clusterProgress(c *cluster) string {
	status := c.Status
	if len(status.Choices) > 0 && status.Choices[0].followsLoss() && !c.offersEarlyUndo() {
		return joinNonEmpty(": ", cmp.Or(status.Phase, status.Summary), status.Plan.Reason)
	}
	return cmp.Or(status.Message, status.Summary)
}

// clusterState always begins with the phase.
func clusterState(c *cluster) string {
	text := clusterProgress(c)
	if strings.HasPrefix(text, c.Status.Phase) {
		return text
	}
	return joinNonEmpty(": ", c.Status.Phase, text)
}

// readiness leaves out the message of a Ready cluster, which is about other work, such as an update that waits.
func readiness(c *cluster) progress {
	if c.Status.Conditions.isTrue("Ready") {
		return progress{text: "Ready", done: true}
	}
	return progress{text: clusterProgress(c)}
}

// followCluster waits until judge is satisfied. The operator may take a moment to clear a Stalled condition that an
// approval has just resolved, so only one that lasts ends the wait.
func (s *session) followCluster(ctx context.Context, c *client, name string, timeout time.Duration, judge func(*cluster) progress) error {
	const stallLimit = 60
	stalledLooks := 0
	return s.follow(ctx, timeout, "EtcdCluster "+name, func() (progress, error) {
		found, err := get[cluster](ctx, c, clusters, name)
		if err != nil {
			return progress{}, err
		}
		status := found.Status
		if status.ObservedGeneration != found.Metadata.Generation {
			return progress{text: "waiting for the operator"}, nil
		}
		if stalledLooks++; !status.Conditions.isTrue("Stalled") {
			stalledLooks = 0
		} else if stalledLooks > stallLimit {
			return progress{err: errors.New("EtcdCluster " + name + " needs you to act: " + status.Message)}, nil
		}
		return judge(found), nil
	})
}

func (s *session) followTask(ctx context.Context, c *client, name string, timeout time.Duration) error {
	return s.follow(ctx, timeout, "EtcdTask "+name, func() (progress, error) {
		found, err := get[task](ctx, c, tasks, name)
		if err != nil {
			return progress{}, err
		}
		status := found.Status
		text := status.Result
		if complete := status.Conditions.find("Complete"); complete != nil && text == "" {
			text = complete.Message
		}
		if status.Phase == "Failed" {
			return progress{err: fmt.Errorf("EtcdTask %s failed: %s", name, text)}, nil
		}
		finished := 0
		for _, step := range status.Steps {
			if step.Outcome == "Done" {
				finished++
			}
		}
		phase := status.Phase
		if len(status.Steps) > 0 {
			phase += fmt.Sprintf(" %d/%d", finished, len(status.Steps))
		}
		return progress{text: joinNonEmpty(": ", phase, text), done: status.Phase == "Succeeded"}, nil
	})
}

// restoreProgress is for a restore that does not wait for the user. One that queues behind another keeps its phase.
func restoreProgress(r *restore) string {
	phase := strings.Replace(r.Status.Phase, "AwaitingApproval", "Approved", 1)
	return joinNonEmpty(": ", phase, strings.TrimPrefix(r.Status.Message, phase+": "))
}

// followRestore waits until the restore has completed or, if no plan is approved yet, until it has one.
func (s *session) followRestore(ctx context.Context, c *client, name, approvedID string, timeout time.Duration) (*restore, error) {
	var found *restore
	looks := 0
	err := s.follow(ctx, timeout, "EtcdRestore "+name, func() (_ progress, err error) {
		if found, err = get[restore](ctx, c, restores, name); err != nil {
			return progress{}, err
		}
		looks++
		switch status, waiting := found.Status, restoreApproval(found); {
		case found.Spec.Mode == "MissingKeys" && status.ObservedGeneration < 0 && looks > queryStartLooks:
			// An older operator cannot parse this mode, so it never writes a status.
			return progress{err: fmt.Errorf("the operator has not started EtcdRestore %s; check that it runs. %w", name, errNoMissingKeys)}, nil
		case status.Phase == "Failed":
			return progress{err: fmt.Errorf("EtcdRestore %s failed: %s", name, status.Message)}, nil
		case found.reason() == "Blocked":
			return progress{err: fmt.Errorf("EtcdRestore %s is blocked: %s. It will then wait for approval", name, status.Message)}, nil
		case waiting == nil:
			return progress{text: restoreProgress(found), done: status.Phase == "Completed"}, nil
		case approvedID != "" && waiting.choices[0].ID != approvedID:
			return progress{err: fmt.Errorf("the plan has changed, so the approval has lapsed; to see the new one: %s",
				waiting.command(c.namespace))}, nil
		}
		return progress{done: approvedID == ""}, nil
	})
	return found, err
}
