package robustness

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest"

	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/failpoint"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
)

const (
	snapshotCount      = 50
	catchUpEntries     = 100
	trafficAroundFault = time.Second // before the fault, and again after it
	trafficTimeout     = 2 * time.Minute
	validationTimeout  = 2 * time.Minute
)

var profile = traffic.Profile{
	KeyValue:   &traffic.KeyValueMedium,
	Watch:      &traffic.WatchDefault,
	Compaction: &traffic.CompactionDefault,
}

// scenario is one cluster under one workload and one fault.
type scenario struct {
	t        *testing.T
	log      *zap.Logger
	cluster  *e2e.EtcdProcessCluster
	workload traffic.Traffic
	fault    failpoint.Failpoint
}

func startScenario(t *testing.T, members int, workload traffic.Traffic, fault failpoint.Failpoint) *scenario {
	cluster, err := e2e.InitEtcdProcessCluster(t, e2e.NewConfig(
		e2e.WithClusterSize(members),
		e2e.WithPeerProxy(true),
		e2e.WithIsPeerTLS(true),
		e2e.WithSnapshotCount(snapshotCount),
		e2e.WithSnapshotCatchUpEntries(catchUpEntries),
		e2e.WithWatchProcessNotifyInterval(100*time.Millisecond),
	))
	require.NoError(t, err)
	t.Cleanup(func() {
		logMembersIfFailed(t, cluster)
		_ = cluster.Kill() // fails for a member that has exited, which validate reports
		assert.NoError(t, cluster.ConcurrentStop())
	})
	require.NoError(t, cluster.Start(t.Context()))
	for _, member := range cluster.Procs {
		go drain(t.Context(), member.PeerProxy().Error())
	}
	require.NoError(t, failpoint.Validate(cluster, fault, profile))
	return &scenario{t: t, log: zaptest.NewLogger(t), cluster: cluster, workload: workload, fault: fault}
}

func logMembersIfFailed(t *testing.T, cluster *e2e.EtcdProcessCluster) {
	for _, member := range cluster.Procs {
		if t.Failed() && member.IsRunning() {
			t.Logf("the log of %s:\n%s", member.Config().Name, strings.Join(member.Logs().Lines(), ""))
		}
	}
}

// drain discards a proxy's errors: it accepts no more connections once 16 of them are unread.
func drain(ctx context.Context, errors <-chan error) {
	for ctx.Err() == nil {
		select {
		case <-errors:
		case <-ctx.Done():
		}
	}
}

// recordHistory injects the fault while clients read, write and watch. It returns what each client saw.
func (s *scenario) recordHistory() []report.ClientReport {
	start, ids := time.Now(), identity.NewIDProvider()
	clients, watchers := client.NewSet(ids, start), client.NewSet(ids, start)
	defer clients.Close()
	defer watchers.Close()
	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithTimeout(s.t.Context(), trafficTimeout)
	defer cancel()

	lastRevision := make(chan int64, 1)
	background.Go(func() {
		assert.NoError(s.t, client.CollectClusterWatchEvents(ctx, client.CollectClusterWatchEventsParam{
			Lg: s.log, Endpoints: s.cluster.EndpointsGRPC(), MaxRevisionChan: lastRevision, ClientSet: watchers,
		}))
	})
	endTraffic := make(chan report.FailpointInjection, 1)
	background.Go(func() {
		defer close(lastRevision)
		operations := traffic.SimulateTraffic(ctx, s.t, s.log, s.cluster, profile, s.workload, endTraffic, clients)
		lastRevision <- report.OperationsMaxRevision(operations)
	})

	time.Sleep(trafficAroundFault)
	injected, err := failpoint.Inject(ctx, s.t, s.log, s.cluster, s.fault, start, ids)
	require.NoError(s.t, err)
	time.Sleep(trafficAroundFault)
	endTraffic <- injected.FailpointInjection
	background.Wait()
	return slices.Concat(clients.Reports(), watchers.Reports(), injected.Client)
}

// validate is stricter than the framework, which skips an unreadable WAL and accepts a check that did not run.
func (s *scenario) validate(history []report.ClientReport) {
	defer s.saveIfFailed(history)
	assert.NoError(s.t, client.CheckEndOfTestHashKV(s.t.Context(), s.cluster))
	for _, member := range s.cluster.Procs {
		require.True(s.t, member.IsRunning(), "%s has exited", member.Config().Name)
		_, _, err := report.ReadWAL(s.log, member.Config().DataDirPath)
		require.NoError(s.t, err, "the WAL of %s", member.Config().Name)
	}
	persisted, err := report.PersistedRequestsCluster(s.log, s.cluster)
	require.NoError(s.t, err)
	config := validate.Config{ExpectRevisionUnique: s.workload.ExpectUniqueRevision()}
	resolved := resolveOutcomes(history, persisted)
	results := validate.ValidateAndReturnVisualize(s.log, config, resolved, persisted, validationTimeout)
	for check, result := range map[string]validate.Result{
		"assumptions":        results.Assumptions,
		"linearizability":    results.Linearization.Result,
		"watches":            results.Watch,
		"serializable reads": results.Serializable,
	} {
		assert.Equal(s.t, validate.Success, result.Status, "%s: %s", check, result.Message)
	}
}

// saveIfFailed keeps the history and the data directories in RESULTS_DIR, in the framework's report format.
func (s *scenario) saveIfFailed(history []report.ClientReport) {
	if !s.t.Failed() {
		return
	}
	saved, err := report.NewTestReport(s.log, filepath.Join(os.Getenv("RESULTS_DIR"), s.t.Name()),
		report.ServerDataPaths(s.cluster), &report.TrafficDetail{ExpectUniqueRevision: s.workload.ExpectUniqueRevision()})
	require.NoError(s.t, err)
	saved.SetClientReports(history)
	require.NoError(s.t, saved.SaveEtcdData())
}
