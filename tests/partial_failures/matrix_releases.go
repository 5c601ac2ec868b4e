package main

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
)

// A release has the letters of what each measured cell lost with that version. README.md has the format.
type release struct {
	version string
	lost    map[position]string
}

type position struct{ cell, fault string }

const notMeasured = "."

func releasePath(version string) string {
	return filepath.Join(os.Getenv("QUORATE_ROOT"), "tests/partial_failures/releases", version+".txt")
}

func loadReleases() (releases []release, err error) {
	files, _ := filepath.Glob(releasePath("*"))
	if len(files) == 0 {
		return nil, fmt.Errorf("no file matches %s", releasePath("*"))
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		r, err := parseRelease(strings.TrimSuffix(filepath.Base(file), ".txt"), string(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		releases = append(releases, r)
	}
	return releases, nil
}

// parseRelease refuses a name that the matrix does not have, since it would silently check nothing.
func parseRelease(version, text string) (release, error) {
	r := release{version, map[position]string{}}
	lines := strings.Split(strings.TrimSpace(text), "\n")
	header := strings.Fields(lines[0])
	for _, line := range lines[1:] {
		words := strings.Fields(line)
		if len(words) != len(header) {
			return r, fmt.Errorf("%q does not have %d columns", line, len(header))
		}
		for i := 1; i < len(words); i++ {
			at := position{words[0], header[i]}
			if words[i] == notMeasured {
				continue
			}
			if !hasPosition(at) {
				return r, fmt.Errorf("the matrix has no cell %s in %s", at.cell, at.fault)
			}
			r.lost[at] = words[i]
		}
	}
	return r, nil
}

func hasPosition(at position) bool {
	return slices.ContainsFunc(faults, func(f fault) bool {
		return f.name == at.fault && slices.ContainsFunc(f.selectClients(matrixClients), func(c *matrixClient) bool {
			return slices.ContainsFunc(routes, func(way route) bool { return cellName(c.name, way) == at.cell })
		})
	})
}

func (r release) kept(at position, a asset) bool {
	letters, measured := r.lost[at]
	return measured && !strings.Contains(letters, assetLetters[a])
}

// recordRelease adds to the losses of earlier runs, because a release has only kept what it keeps every time.
func recordRelease(version string, f fault, result *matrixResult) error {
	releases, err := loadReleases()
	if err != nil {
		return err
	}
	r := release{version, map[position]string{}}
	if i := slices.IndexFunc(releases, func(r release) bool { return r.version == version }); i >= 0 {
		r = releases[i]
	}
	for cell, lost := range result.Cells {
		at, all := position{cell, f.name}, losses{}
		maps.Copy(all, lost)
		for a, letter := range assetLetters {
			if strings.Contains(r.lost[at], letter) {
				all[a] = []string{"in an earlier run"}
			}
		}
		r.lost[at] = all.letters()
	}
	return os.WriteFile(releasePath(version), r.format(), 0o644)
}

func (r release) format() []byte {
	var text bytes.Buffer
	table := tabwriter.NewWriter(&text, 0, 0, 1, ' ', 0)
	fmt.Fprint(table, "cell")
	for _, f := range faults {
		fmt.Fprint(table, "\t", f.name)
	}
	for _, client := range matrixClients {
		for _, way := range routes {
			cell := cellName(client.name, way)
			fmt.Fprint(table, "\n", cell)
			for _, f := range faults {
				fmt.Fprint(table, "\t", cmp.Or(r.lost[position{cell, f.name}], notMeasured))
			}
		}
	}
	fmt.Fprintln(table)
	table.Flush()
	return text.Bytes()
}
