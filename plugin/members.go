package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const (
	metricsPort       = "2381"
	memberReadTimeout = 3 * time.Second
	serverContainer   = "server"
)

// liveMember is the part of a member's /quorate/status that changes too often for the EtcdCluster's status.
type liveMember struct {
	CommittedIndex, AppliedIndex, Revision, Keys           int64
	DBSizeBytes, QuotaBytes, DiskFreeBytes, DiskTotalBytes int64
}

// readLiveMembers asks all members at once, through the API server. Members that do not answer are left out, as is
// upstream etcd, which has no such page. denied reports that the user lacks the permission.
func readLiveMembers(ctx context.Context, c *client, of *cluster) (live map[string]*liveMember, denied bool) {
	ctx, cancel := context.WithTimeout(ctx, memberReadTimeout)
	defer cancel()
	live = map[string]*liveMember{}
	var mutex sync.Mutex
	var group sync.WaitGroup
	for _, member := range of.Status.Members {
		group.Go(func() {
			answer, err := decode[liveMember](ctx,
				c.request("GET", pods).Name(member.Name+":"+metricsPort).SubResource("proxy").Suffix("quorate/status"))
			mutex.Lock()
			defer mutex.Unlock()
			denied = denied || apierrors.IsForbidden(err)
			if err == nil {
				live[member.Name] = answer
			}
		})
	}
	group.Wait()
	return live, denied
}

func usage(used, total int64) string {
	if total <= 0 {
		return formatBytes(used)
	}
	return fmt.Sprintf("%s (%d%%)", formatBytes(used), used*100/total)
}

// writeMembers shows as lag the log entries that the cluster has committed and the member has not applied.
func writeMembers(out io.Writer, c *cluster, live map[string]*liveMember) {
	var committed int64
	for _, one := range live {
		committed = max(committed, one.CommittedIndex)
	}
	members := slices.SortedFunc(slices.Values(c.Status.Members), func(a, b clusterMember) int {
		return strings.Compare(a.Name, b.Name)
	})
	rows := newTable(out, "MEMBER", "ROLE", "STATE", "LAG", "REVISION", "KEYS", "DATABASE", "DISK", "VERSION", "NODE")
	for _, member := range members {
		figures := make([]string, 5)
		if one := live[member.Name]; one != nil {
			figures = []string{strconv.FormatInt(committed-one.AppliedIndex, 10), strconv.FormatInt(one.Revision, 10),
				strconv.FormatInt(one.Keys, 10), usage(one.DBSizeBytes, one.QuotaBytes),
				usage(one.DiskTotalBytes-one.DiskFreeBytes, one.DiskTotalBytes)}
		}
		state := strings.Join(append([]string{member.Phase}, member.Alarms...), ",")
		rows.row(slices.Concat([]string{member.Name, member.Role, state}, figures, []string{member.Version, member.Node})...)
	}
	rows.flush()
	for _, member := range members {
		if !member.Ready && member.Reason != "" {
			fmt.Fprintf(out, "%s: %s\n", member.Name, printable(member.Reason))
		}
	}
}

func memberPods(ctx context.Context, c *client, clusterName string) ([]corev1.Pod, error) {
	return list[corev1.Pod](ctx, c, pods, "app.kubernetes.io/component=member,quorate.dev/cluster="+clusterName)
}

// readyVoter returns the name of a pod that can serve every request.
func readyVoter(ctx context.Context, c *client, clusterName string) (string, error) {
	all, err := memberPods(ctx, c, clusterName)
	if err != nil {
		return "", err
	}
	for _, pod := range all {
		ready := slices.ContainsFunc(pod.Status.Conditions, func(condition corev1.PodCondition) bool {
			return condition.Type == corev1.PodReady && condition.Status == corev1.ConditionTrue
		})
		if ready && pod.DeletionTimestamp == nil && pod.Labels["quorate.dev/role"] != "learner" {
			return pod.Name, nil
		}
	}
	return "", fmt.Errorf("no member of %s is ready; see: kubectl quorate -n %s status %[1]s", clusterName, c.namespace)
}
