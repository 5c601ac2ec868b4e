package cluster

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
)

// The containment scenarios prove nothing unless a process that exceeds its limit is killed and reported.
func TestTheLimitIsEnforcedAndTheKillIsCounted(t *testing.T) {
	cgroups, err := OpenCgroups()
	if err != nil {
		fmt.Println("skipped: cannot create memory cgroups:", err)
		t.SkipNow()
	}
	group, err := cgroups.create("test", 16<<20)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := group.remove(); err != nil {
			t.Error(err)
		}
	}()
	t.Logf("cgroup %s, v2: %t", group.dir, group.v2)
	allocate := func(size string) error {
		const script = `echo $$ >"$0" && exec dd if=/dev/zero of=/dev/null count=1 bs="$1"`
		return exec.Command("sh", "-c", script, filepath.Join(group.dir, "cgroup.procs"), size).Run()
	}
	if err := allocate("4M"); err != nil || group.oomKills() != 0 {
		t.Fatalf("within the limit: error %v, %d OOM kills", err, group.oomKills())
	}
	if err := allocate("64M"); err == nil || group.oomKills() == 0 {
		t.Fatalf("beyond the limit: error %v, %d OOM kills", err, group.oomKills())
	}
}
