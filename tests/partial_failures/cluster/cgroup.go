package cluster

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Cgroups creates memory cgroups below the cgroup in which this process was started.
type Cgroups struct {
	parent string
	v2     bool
	leaf   string // where this process has moved, if cgroup v2 required that
}

// OpenCgroups fails if this process cannot create memory cgroups.
func OpenCgroups() (*Cgroups, error) {
	c, err := findOwnCgroup()
	if err != nil {
		return nil, err
	}
	if c.v2 && !slices.Contains(readWords(c.parent, "cgroup.subtree_control"), "memory") {
		if err := c.enableController(); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	probe, err := c.create("probe", 64<<20)
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, probe.remove()
}

func findOwnCgroup() (*Cgroups, error) {
	text, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) != 3 || (fields[1] != "memory" && fields[1] != "") {
			continue
		}
		// The members look for their limits at the same path.
		dir := filepath.Join("/sys/fs/cgroup", fields[1], fields[2])
		if slices.Contains(readWords(dir, "cgroup.procs"), strconv.Itoa(os.Getpid())) {
			return &Cgroups{parent: dir, v2: fields[1] == ""}, nil
		}
	}
	return nil, errors.New("the memory cgroup of this process is not in /sys/fs/cgroup")
}

// In v2, only a cgroup without processes can pass a controller to its children. So this process moves to a child,
// which is enough if it was alone.
func (c *Cgroups) enableController() error {
	leaf := c.child("clients")
	if err := os.Mkdir(leaf, 0o755); err != nil {
		return err
	}
	c.leaf = leaf
	if err := writeValue(leaf, "cgroup.procs", os.Getpid()); err != nil {
		return err
	}
	return writeValue(c.parent, "cgroup.subtree_control", "+memory")
}

// Close reverts what OpenCgroups changed. All clusters must be closed first.
func (c *Cgroups) Close() error {
	if c.leaf == "" {
		return nil
	}
	return errors.Join(
		writeValue(c.parent, "cgroup.subtree_control", "-memory"),
		writeValue(c.parent, "cgroup.procs", os.Getpid()),
		os.Remove(c.leaf))
}

func (c *Cgroups) child(name string) string {
	return filepath.Join(c.parent, fmt.Sprintf("quorate-partial-failures-%d-%s", os.Getpid(), name))
}

// create makes a cgroup with a memory limit and, like a pod's, without swap.
func (c *Cgroups) create(name string, limitBytes int64) (cgroup, error) {
	group := cgroup{dir: c.child(name), v2: c.v2}
	if err := os.Mkdir(group.dir, 0o755); err != nil {
		return cgroup{}, err
	}
	err := writeValue(group.dir, group.byVersion("memory.limit_in_bytes", "memory.max"), limitBytes)
	if err == nil {
		err = writeValue(group.dir, group.byVersion("memory.swappiness", "memory.swap.max"), 0)
		if errors.Is(err, fs.ErrNotExist) { // a kernel without swap
			err = nil
		}
	}
	if err != nil {
		return cgroup{}, errors.Join(err, group.remove())
	}
	return group, nil
}

type cgroup struct {
	dir string
	v2  bool
}

func (g cgroup) byVersion(v1, v2 string) string {
	if g.v2 {
		return v2
	}
	return v1
}

func (g cgroup) anonymousBytes() int64 {
	return readCounter(g.dir, "memory.stat", g.byVersion("rss", "anon"))
}

func (g cgroup) oomKills() int64 {
	return readCounter(g.dir, g.byVersion("memory.oom_control", "memory.events"), "oom_kill")
}

func readCounter(dir, file, name string) (value int64) {
	words := readWords(dir, file)
	if i := slices.Index(words, name); i >= 0 {
		value, _ = strconv.ParseInt(words[i+1], 10, 64)
	}
	return value
}

func (g cgroup) remove() error { return os.Remove(g.dir) }

// readWords returns nothing for a file that cannot be read.
func readWords(dir, name string) []string {
	text, _ := os.ReadFile(filepath.Join(dir, name))
	return strings.Fields(string(text))
}

func writeValue(dir, name string, value any) error {
	file, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(file, value)
	return errors.Join(err, file.Close())
}
