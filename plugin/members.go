package main

import (
	"context"
	"encoding/json"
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
	statusDelayMax    = 10 * time.Second
	serverContainer   = "server"
	restoreContainer  = "restore"
)

// liveMember is the part of a member's /quorate/status that changes too often for the EtcdCluster's status.
type liveMember struct {
	CommittedIndex, AppliedIndex, Revision, Keys           int64
	DBSizeBytes, QuotaBytes, DiskFreeBytes, DiskTotalBytes int64
}

// readLiveMembers asks all members at once, through the API server. Each member is in one of the two results.
func readLiveMembers(ctx context.Context, c *client, of *cluster) (live map[string]*liveMember, failures map[string]error) {
	ctx, cancel := context.WithTimeout(ctx, memberReadTimeout)
	defer cancel()
	live, failures = map[string]*liveMember{}, map[string]error{}
	var mutex sync.Mutex
	var group sync.WaitGroup
	for _, member := range of.Status.Members {
		group.Go(func() {
			answer, err := readLiveMember(ctx, c, member.Name)
			mutex.Lock()
			defer mutex.Unlock()
			if err == nil {
				live[member.Name] = answer
			} else {
				failures[member.Name] = err
			}
		})
	}
	group.Wait()
	return live, failures
}

// readLiveMember does not use decode, which would take a member's 404 for a missing CRD.
func readLiveMember(ctx context.Context, c *client, name string) (*liveMember, error) {
	result := c.request("GET", pods).Name(name + ":" + metricsPort).SubResource("proxy").Suffix("quorate/status").Do(ctx)
	if err := result.Error(); err != nil {
		return nil, err
	}
	body, _ := result.Raw()
	answer := &liveMember{}
	return answer, json.Unmarshal(body, answer)
}

// whyFiguresAreMissing names the first failure. The state of a member that is not ready is reason enough.
func whyFiguresAreMissing(c *cluster, failures map[string]error) string {
	for _, member := range c.Status.Members {
		switch err := failures[member.Name]; {
		case err == nil:
		case c.runsEtcd():
			return "Members that run upstream etcd report no lag and sizes."
		case apierrors.IsForbidden(err):
			return "Lag and sizes need the permission to get pods/proxy in this namespace."
		case member.Ready:
			return fmt.Sprintf("Lag and sizes of %s could not be read: %v\n"+
				"The member may have just failed, or the API server cannot reach port %s of the pods; check firewalls and NetworkPolicies.",
				member.Name, err, metricsPort)
		}
	}
	return ""
}

// readZones returns the zone of each of the members' nodes that has one. Most users may not read Nodes.
func readZones(ctx context.Context, c *client, of *cluster) map[string]string {
	ctx, cancel := context.WithTimeout(ctx, memberReadTimeout)
	defer cancel()
	zones := map[string]string{}
	for _, member := range of.Status.Members {
		if member.Node == "" {
			continue
		}
		node, err := find[object](ctx, c, nodes, member.Node)
		if err != nil {
			return nil
		}
		if node != nil && node.Metadata.Labels[corev1.LabelTopologyZone] != "" {
			zones[member.Node] = node.Metadata.Labels[corev1.LabelTopologyZone]
		}
	}
	return zones
}

func usage(used, total int64) string {
	if total <= 0 {
		return formatBytes(used)
	}
	return fmt.Sprintf("%s (%d%%)", formatBytes(used), used*100/total)
}

// writeMembers shows as lag the log entries that the cluster has committed and the member has not applied.
func writeMembers(out io.Writer, c *cluster, live map[string]*liveMember, zones map[string]string) {
	var committed int64
	for _, one := range live {
		committed = max(committed, one.CommittedIndex)
	}
	members := slices.SortedFunc(slices.Values(c.Status.Members), func(a, b clusterMember) int {
		return strings.Compare(a.Name, b.Name)
	})
	headings := []string{"MEMBER", "ROLE", "STATE", "LAG", "REVISION", "KEYS", "DATABASE", "DISK", "VERSION", "NODE"}
	if len(zones) > 0 {
		headings = append(headings, "ZONE")
	}
	rows := newTable(out, headings...)
	for _, member := range members {
		figures := make([]string, 5)
		if one := live[member.Name]; one != nil {
			figures = []string{strconv.FormatInt(committed-one.AppliedIndex, 10), strconv.FormatInt(one.Revision, 10),
				strconv.FormatInt(one.Keys, 10), usage(one.DBSizeBytes, one.QuotaBytes),
				usage(one.DiskTotalBytes-one.DiskFreeBytes, one.DiskTotalBytes)}
		}
		state := strings.Join(append([]string{member.Phase}, member.Alarms...), ",")
		cells := slices.Concat([]string{member.Name, member.Role, state}, figures, []string{member.Version, member.Node, zones[member.Node]})
		rows.row(cells[:len(headings)]...)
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

// memberAndRestorePods includes the pod that fills the first member's volume, which has that member's name.
func memberAndRestorePods(ctx context.Context, c *client, clusterName string) ([]corev1.Pod, error) {
	return list[corev1.Pod](ctx, c, pods, "quorate.dev/member,quorate.dev/cluster="+clusterName)
}

func isRestorePod(pod corev1.Pod) bool { return pod.Labels["app.kubernetes.io/component"] == "backup" }

func readinessOf(pod corev1.Pod) corev1.PodCondition {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady {
			return condition
		}
	}
	return corev1.PodCondition{}
}

// whyStatusIsOutdated compares the status with the pods, because most users may not look at the operator.
func whyStatusIsOutdated(ctx context.Context, c *client, of *cluster) string {
	remedy := "If it stays so, check that the operator is running."
	if ready := of.Status.Conditions.find("Ready"); ready != nil && (ready.Reason == "InvalidSpec" || ready.Reason == "NotObserved") {
		remedy = "The operator looks at the members again when the problem below is solved."
	}
	all, err := memberPods(ctx, c, of.Metadata.Name)
	if err != nil {
		return ""
	}
	now := c.clock.now()
	for _, member := range of.Status.Members {
		if !member.Ready {
			continue
		}
		if i := slices.IndexFunc(all, func(pod corev1.Pod) bool { return pod.Name == member.Name }); i >= 0 {
			readiness := readinessOf(all[i])
			if since := readiness.LastTransitionTime.Time; readiness.Status == corev1.ConditionFalse && now.Sub(since) > statusDelayMax {
				return fmt.Sprintf("This status is out of date: the pod %s became unready at %s. %s", member.Name, formatTime(since, now), remedy)
			}
		} else if member.Node != "" { // a member that the operator has not added has neither a pod nor a node
			return fmt.Sprintf("This status is out of date: the pod %s does not exist. %s", member.Name, remedy)
		}
	}
	return ""
}

// readyVoter returns the name of a pod that can serve every request.
func readyVoter(ctx context.Context, c *client, clusterName string) (string, error) {
	all, err := memberPods(ctx, c, clusterName)
	if err != nil {
		return "", err
	}
	for _, pod := range all {
		if readinessOf(pod).Status == corev1.ConditionTrue && pod.DeletionTimestamp == nil && pod.Labels["quorate.dev/role"] != "learner" {
			return pod.Name, nil
		}
	}
	return "", fmt.Errorf("no member of %s is ready; see: kubectl quorate -n %s status %[1]s", clusterName, c.namespace)
}
