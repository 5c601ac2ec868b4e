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
	"syscall"
)

// The members look for their limits at the same path.
const cgroupRoot = "/sys/fs/cgroup"

// Cgroups creates memory cgroups as close as possible to the cgroup in which this process was started.
type Cgroups struct {
	parent string
	v2     bool
}

// OpenCgroups fails if this process cannot create memory cgroups.
func OpenCgroups() (*Cgroups, error) {
	c, err := findOwnCgroup()
	if err == nil && c.v2 {
		c.parent, err = findV2Parent(c.parent)
	}
	if err != nil {
		return nil, err
	}
	probe, err := c.create("probe", 64<<20)
	if err != nil {
		return nil, err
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
		if len(fields) != 3 {
			continue
		}
		dir := filepath.Join(cgroupRoot, fields[1], fields[2])
		v1 := fields[1] == "memory" && slices.Contains(readWords(dir, "cgroup.procs"), strconv.Itoa(os.Getpid()))
		v2 := fields[1] == "" && slices.Contains(readWords(cgroupRoot, "cgroup.controllers"), "memory")
		if v1 || v2 {
			return &Cgroups{parent: dir, v2: v2}, nil
		}
	}
	return nil, errors.New("the memory cgroup of this process is not in " + cgroupRoot)
}

// In v2, a cgroup with processes cannot pass a controller to its children. So the parent is the nearest ancestor that
// does, which usually makes the new cgroups siblings of our own.
func findV2Parent(own string) (string, error) {
	for dir := own; strings.HasPrefix(dir, cgroupRoot); dir = filepath.Dir(dir) {
		if slices.Contains(readWords(dir, "cgroup.subtree_control"), "memory") {
			return dir, nil
		}
	}
	return cgroupRoot, enableMemoryAtRoot()
}

// The root of a container's cgroup namespace is an ordinary cgroup, so its processes must first move to a child. They
// stay there, under the container's limits, because another run of the suite may need the controller.
func enableMemoryAtRoot() error {
	leaf := filepath.Join(cgroupRoot, "init")
	for range 100 { // a process may fork before it is moved
		if err := writeValue(cgroupRoot, "cgroup.subtree_control", "+memory"); !errors.Is(err, syscall.EBUSY) {
			return err
		}
		if err := os.MkdirAll(leaf, 0o755); err != nil {
			return err
		}
		for _, pid := range readWords(cgroupRoot, "cgroup.procs") {
			if err := writeValue(leaf, "cgroup.procs", pid); err != nil && !errors.Is(err, syscall.ESRCH) {
				return err
			}
		}
	}
	return fmt.Errorf("cannot move all processes of %s to %s", cgroupRoot, leaf)
}

func (c *Cgroups) child(name string) string {
	return filepath.Join(c.parent, fmt.Sprintf("quorate-partial-failures-%d-%s", os.Getpid(), name))
}

// create makes a cgroup with a memory limit and, like a pod's, without swap.
func (c *Cgroups) create(name string, limitBytes int64) (cgroup, error) {
	if c == nil {
		return cgroup{}, nil
	}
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

// The zero cgroup stands for none.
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

func (g cgroup) remove() error {
	if g.dir == "" {
		return nil
	}
	return os.Remove(g.dir)
}

// wrap returns a command that joins the cgroup before the program starts, because the server reads its limit once.
func (g cgroup) wrap(command []string) []string {
	if g.dir == "" {
		return command
	}
	return append([]string{"sh", "-c", `echo $$ >"$0" && exec "$@"`, filepath.Join(g.dir, "cgroup.procs")}, command...)
}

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
