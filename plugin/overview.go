package main

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
)

// These answer the three questions with which `status` begins: does the cluster serve, until when is it backed up, and
// what is the next command?

func describeService(c *cluster) string {
	state := c.Status.Conditions
	switch {
	case c.Status.Phase == "Hibernated" || c.Status.Phase == "HandedOver":
		return "no, it is stopped on purpose"
	case meta.IsStatusConditionFalse(state, "Available"):
		return "no"
	case !state.isTrue("Available"):
		return "unknown; the operator cannot see the members"
	case c.holdsClients():
		return "not yet; its data may be outdated"
	case describeWrites(c) != "" || c.hasAlarm():
		return "reads only"
	}
	return "yes"
}

func (c *cluster) hasAlarm() bool {
	for _, member := range c.Status.Members {
		if len(member.Alarms) > 0 {
			return true
		}
	}
	return false
}

func describeBackedUp(c *cluster, now time.Time) string {
	b := c.Status.Backup
	text := "no backup is known"
	switch {
	case b.ArchiveCurrent:
		text = "until now, as of the last two minutes"
	case !b.NewestRestorableTime.IsZero():
		text = "until " + formatTime(b.NewestRestorableTime, now)
	}
	if meta.IsStatusConditionFalse(c.Status.Conditions, "BackupHealthy") {
		text += "; backups are failing"
	}
	return text
}

// A message that has a command ends with it.
var finalCommand = regexp.MustCompile(`kubectl( [^ ,;]+)+$`)

// These fire an alert.
var urgentWarnings = []string{"OtherDataExists", "EarlierClusterFound", "CertificatesNeedAttention", "BackupKeyMissing",
	"DrainHeld", "NetworkPolicyMissing"}

const nothingToDo = "nothing to do"

func nextCommand(c *cluster, pending []approval) string {
	for _, one := range pending {
		if one.isWaiting() && (one.resource != clusters || !c.offersEarlyUndo()) {
			return one.command(c.Metadata.Namespace)
		}
	}
	state := c.Status.Conditions
	if command := finalCommand.FindString(c.Status.Message); command != "" {
		if strings.HasSuffix(command, " --force") {
			return "see Status" // which says when that is safe
		}
		if strings.HasPrefix(command, "kubectl delete node") {
			return "if the node will not come back, power it off and run: " + command
		}
		return command
	}
	switch {
	case state.isTrue("Stalled") || state.isTrue("QuorumLost") || c.Status.Phase == "UpdateFailed":
		return "see Status"
	case state.isTrue("Degraded") && !state.isTrue("Progressing"):
		return "kubectl -n " + c.Metadata.Namespace + " describe etcdcluster " + c.Metadata.Name
	case meta.IsStatusConditionFalse(state, "BackupHealthy") || slices.ContainsFunc(urgentWarnings, state.isTrue):
		return "see Warning"
	case state.isTrue("Progressing"):
		return "wait; the operator is working"
	}
	if !state.isTrue("Ready") && state.find("Ready") != nil {
		return "see Status"
	}
	return nothingToDo
}
