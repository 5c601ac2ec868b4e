package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"k8s.io/apimachinery/pkg/util/duration"
)

// printable replaces control characters, because messages and locations can contain text that other users wrote.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' {
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// table aligns rows in columns. An empty cell is shown as "-".
type table struct{ writer *tabwriter.Writer }

func newTable(out io.Writer, headings ...string) table {
	t := table{tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)}
	if len(headings) > 0 {
		t.row(headings...)
	}
	return t
}

func (t table) row(cells ...string) {
	shown := make([]string, len(cells))
	for i, cell := range cells {
		if cell == "" {
			cell = "-"
		}
		shown[i] = strings.ReplaceAll(printable(cell), "\n", " ")
	}
	fmt.Fprintln(t.writer, strings.Join(shown, "\t"))
}

func (t table) flush() { _ = t.writer.Flush() }

func formatBytes(count int64) string {
	if count < 1024 {
		return fmt.Sprintf("%d B", count)
	}
	value, unit := float64(count)/1024, 0
	for value >= 1024 && unit < 4 {
		value, unit = value/1024, unit+1
	}
	return fmt.Sprintf("%.1f %ciB", value, "KMGTP"[unit])
}

// formatTime returns a time such as "2026-12-21T03:00:04Z (5h ago)".
func formatTime(t, now time.Time) string {
	distance := "in " + duration.ShortHumanDuration(t.Sub(now))
	if !t.After(now) {
		distance = duration.ShortHumanDuration(now.Sub(t)) + " ago"
	}
	return t.UTC().Format(time.RFC3339) + " (" + distance + ")"
}

func formatCount(count int64, noun string) string {
	if count == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", count, noun)
}

func joinNonEmpty(separator string, parts ...string) string {
	var kept []string
	for _, part := range parts {
		if part != "" {
			kept = append(kept, part)
		}
	}
	return strings.Join(kept, separator)
}
