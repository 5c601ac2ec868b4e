package robustness

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/zap"

	"go.etcd.io/etcd/pkg/v3/expect"
	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
)

// fault adapts a function to the framework's Failpoint interface.
type fault struct {
	name   string
	inject func(context.Context, *testing.T, *e2e.EtcdProcessCluster)
}

func (f fault) Name() string { return f.name }

func (fault) Available(config e2e.EtcdProcessClusterConfig, _ e2e.EtcdProcess, _ traffic.Profile) bool {
	return config.ClusterSize >= 3
}

func (f fault) Inject(ctx context.Context, t *testing.T, _ *zap.Logger, cluster *e2e.EtcdProcessCluster, _ time.Time,
	_ identity.Provider) ([]report.ClientReport, error) {
	f.inject(ctx, t, cluster)
	return nil, nil
}

func killAll(ctx context.Context, t *testing.T, cluster *e2e.EtcdProcessCluster) {
	require.NoError(t, cluster.Kill())
	require.NoError(t, cluster.Wait(ctx))
	require.NoError(t, cluster.Start(ctx))
}

func killLeader(ctx context.Context, t *testing.T, cluster *e2e.EtcdProcessCluster) {
	leader, follower := leaderAndFollower(t, cluster)
	require.NoError(t, leader.Kill())
	require.NoError(t, leader.Wait(ctx))
	awaitEntries(ctx, t, follower, snapshotCount)
	require.NoError(t, leader.Start(ctx))
}

// pauseLeader resumes a member that still takes itself for the leader, after its successor has committed writes.
func pauseLeader(ctx context.Context, t *testing.T, cluster *e2e.EtcdProcessCluster) {
	leader, follower := leaderAndFollower(t, cluster)
	require.NoError(t, leader.Pause())
	awaitEntries(ctx, t, follower, snapshotCount)
	require.NoError(t, leader.Resume())
}

// pauseFollowers makes several writes of each of the leader's clients time out. They commit afterwards.
func pauseFollowers(_ context.Context, t *testing.T, cluster *e2e.EtcdProcessCluster) {
	leader := cluster.WaitLeader(t)
	followers := slices.Delete(slices.Clone(cluster.Procs), leader, leader+1)
	for _, follower := range followers {
		require.NoError(t, follower.Pause())
	}
	time.Sleep(4 * traffic.RequestTimeout)
	for _, follower := range followers {
		require.NoError(t, follower.Resume())
	}
}

// forceSnapshot replaces the framework's BlackholeUntilSnapshot, which may wait forever because its proxy blocks only
// some of a member's connections.
func forceSnapshot(ctx context.Context, t *testing.T, cluster *e2e.EtcdProcessCluster) {
	leader, follower := leaderAndFollower(t, cluster)
	require.NoError(t, follower.Kill())
	require.NoError(t, follower.Wait(ctx))
	awaitEntries(ctx, t, leader, 2*(snapshotCount+catchUpEntries))
	require.NoError(t, follower.Start(ctx))
	_, err := follower.Logs().ExpectWithContext(ctx, expect.ExpectedResponse{Value: "applied snapshot"})
	require.NoError(t, err)
}

func leaderAndFollower(t *testing.T, cluster *e2e.EtcdProcessCluster) (leader, follower e2e.EtcdProcess) {
	index := cluster.WaitLeader(t)
	return cluster.Procs[index], cluster.Procs[(index+1)%len(cluster.Procs)]
}

// awaitEntries waits until the member has applied that many more entries.
func awaitEntries(ctx context.Context, t *testing.T, member e2e.EtcdProcess, entries uint64) {
	applied := func() uint64 {
		require.NoError(t, ctx.Err())
		status, err := member.Etcdctl().Status(ctx)
		require.NoError(t, err)
		return status[0].RaftAppliedIndex
	}
	for target := applied() + entries; applied() < target; {
		time.Sleep(200 * time.Millisecond)
	}
}
