package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
)

// isOffer is true if nothing waits for the choice. It is never taken unless the user names it.
func (c choice) isOffer() bool { return c.Action == "UndoRecovery" || c.isOtherCopy }

// followsLoss is true for the choices of a cluster that is down.
func (c choice) followsLoss() bool { return !c.isOffer() && c.Action != "Update" }

// offersEarlyUndo is true while a restore in place keeps retrying. Nothing waits for that undo.
func (c *cluster) offersEarlyUndo() bool {
	status := c.Status
	return len(status.Choices) == 1 && status.Choices[0].Action == "Undo" && status.Plan.WaitReason == "" &&
		!status.Conditions.isTrue("Stalled")
}

// loss says "nothing" only if the operator does. It can count only the revisions that a member or a store still knows.
func (c choice) loss(now time.Time) string {
	var since, count string
	switch {
	case c.Action == "Update":
		return ""
	case c.Loses == "Nothing":
		return "nothing"
	case c.Loses == "NothingKnown":
		return "no known write"
	case c.Action == "Reopen" && len(c.Risks) == 0:
		return "no known write"
	case c.Action == "Reopen":
		return "any writes on the target of the move"
	case !c.Time.IsZero():
		since = "writes after " + formatTime(c.Time, now)
	case c.Revision != 0:
		since = fmt.Sprintf("writes after revision %d", c.Revision)
	}
	if c.DiscardedRevisions != nil && *c.DiscardedRevisions > 0 {
		count = "at least " + formatCount(*c.DiscardedRevisions, "revision")
	} else if c.DiscardedRevisions != nil && since == "" {
		return "no known write"
	}
	return cmp.Or(joinNonEmpty(", ", since, count), "unknown")
}

func (c choice) subject() string {
	if c.isOtherCopy {
		return "a restore of the other data"
	}
	switch c.Action {
	case "Undo":
		return "an undo of the last restore"
	case "Adopt":
		return "an adoption of the volumes"
	case "Recover":
		return "a quorum recovery"
	case "UndoRecovery":
		return "an undo of the last recovery"
	case "Reopen":
		return "a reopening"
	case "Update":
		return "a rolling update"
	}
	return "a " + strings.ToLower(c.Action)
}

func findChoice(all []choice, id string) *choice {
	if i := slices.IndexFunc(all, func(one choice) bool { return one.ID == id }); i >= 0 {
		return &all[i]
	}
	return nil
}

// writeChoices keeps the operator's order. Choices often share a warning, so warnings are footnotes.
func writeChoices(out io.Writer, all []choice) {
	var warnings []string
	rows := newTable(out, "CHOICE", "ACTION", "FROM", "REVISION", "UNDOABLE", "WARNING", "LOSES")
	for _, one := range all {
		revision, undoable, footnote := "", "no", ""
		if one.Revision != 0 {
			revision = strconv.FormatInt(one.Revision, 10)
		}
		if one.Undoable {
			undoable = "yes"
		}
		if one.Action == "Update" || one.Loses == "Nothing" {
			undoable = ""
		}
		if one.Warning != "" {
			if !slices.Contains(warnings, one.Warning) {
				warnings = append(warnings, one.Warning)
			}
			footnote = fmt.Sprintf("[%d]", slices.Index(warnings, one.Warning)+1)
		}
		rows.row(one.ID, one.Action, joinNonEmpty(", ", one.Member, one.Store, one.Side), revision, undoable, footnote, one.loss(time.Now()))
	}
	rows.flush()
	for i, warning := range warnings {
		fmt.Fprintf(out, "[%d] %s\n", i+1, printable(warning))
	}
}
