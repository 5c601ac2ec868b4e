// Package robustness runs the traffic generators, faults and validators of etcd's robustness framework on Quorate.
// etcd's own entry points need a server that was built with gofail. Run it with ../run --suite robustness.
package robustness

import (
	"os"
	"testing"

	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/failpoint"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
)

func TestMain(m *testing.M) {
	e2e.InitFlags()
	os.Exit(m.Run())
}

func TestKillTheOnlyMember(t *testing.T) { runWorkloads(t, 1, failpoint.KillFailpoint) }
func TestKillOneOfThree(t *testing.T)    { runWorkloads(t, 3, failpoint.KillFailpoint) }
func TestKillAll(t *testing.T)           { runWorkloads(t, 3, fault{"KillAll", killAll}) }
func TestKillLeaderOfFive(t *testing.T)  { runWorkloads(t, 5, fault{"KillLeader", killLeader}) }
func TestPauseLeader(t *testing.T)       { runWorkloads(t, 3, fault{"PauseLeader", pauseLeader}) }
func TestPauseFollowers(t *testing.T)    { runWorkloads(t, 3, fault{"PauseFollowers", pauseFollowers}) }
func TestCatchUpBySnapshot(t *testing.T) { runWorkloads(t, 3, fault{"Snapshot", forceSnapshot}) }
func TestReplaceMember(t *testing.T)     { runWorkloads(t, 3, failpoint.MemberReplace) }
func TestBlackhole(t *testing.T)         { runWorkloads(t, 3, failpoint.BlackholePeerNetwork) }
func TestDelayPackets(t *testing.T)      { runWorkloads(t, 3, failpoint.DelayPeerNetwork) }
func TestDropPackets(t *testing.T)       { runWorkloads(t, 3, failpoint.DropPeerNetwork) }

// runWorkloads injects the fault once under each of the framework's traffic generators.
func runWorkloads(t *testing.T, members int, fault failpoint.Failpoint) {
	for name, workload := range map[string]traffic.Traffic{
		"EtcdPut":                traffic.EtcdPut,
		"EtcdDelete":             traffic.EtcdDelete,
		"EtcdPutDeleteLease":     traffic.EtcdPutDeleteLease,
		"Kubernetes":             traffic.Kubernetes,
		"KubernetesCreateDelete": traffic.KubernetesCreateDelete,
	} {
		t.Run(name, func(t *testing.T) {
			s := startScenario(t, members, workload, fault)
			s.validate(s.recordHistory())
		})
	}
}
