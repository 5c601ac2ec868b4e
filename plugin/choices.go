package main

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
)

// isOffer is true if nothing waits for the choice. It is never taken unless the user names it.
func (c choice) isOffer() bool { return c.Action == "UndoRecovery" }

// followsLoss is true for the choices of a cluster that is down.
func (c choice) followsLoss() bool { return !c.isOffer() && c.Action != "Update" }

func (c choice) subject() string {
	switch c.Action {
	case "Undo":
		return "an undo of the last restore"
	case "Recover":
		return "a quorum recovery"
	case "UndoRecovery":
		return "an undo of the last recovery"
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
	rows := newTable(out, "CHOICE", "ACTION", "FROM", "REVISION", "TIME", "DISCARDS", "UNDOABLE", "WARNING")
	for _, one := range all {
		revision, when, discards, undoable, footnote := "", "", "unknown", "no", ""
		if one.Revision != 0 {
			revision = strconv.FormatInt(one.Revision, 10)
		}
		if !one.Time.IsZero() {
			when = one.Time.UTC().Format(time.RFC3339)
		}
		if one.DiscardedRevisions != nil {
			discards = strconv.FormatInt(*one.DiscardedRevisions, 10)
		}
		if one.Undoable {
			undoable = "yes"
		}
		if one.Action == "Update" {
			discards, undoable = "", ""
		}
		if one.Warning != "" {
			if !slices.Contains(warnings, one.Warning) {
				warnings = append(warnings, one.Warning)
			}
			footnote = fmt.Sprintf("[%d]", slices.Index(warnings, one.Warning)+1)
		}
		rows.row(one.ID, one.Action, joinNonEmpty(", ", one.Member, one.Store), revision, when, discards, undoable, footnote)
	}
	rows.flush()
	for i, warning := range warnings {
		fmt.Fprintf(out, "[%d] %s\n", i+1, printable(warning))
	}
}
