package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func statusCommand(s *session) *cobra.Command {
	var watch, allNamespaces bool
	cmd := &cobra.Command{
		Use:               "status [CLUSTER]",
		Short:             "Show a cluster's members, operation, backups and certificates, or list the clusters",
		Args:              arguments(0, 1),
		ValidArgsFunction: s.completeFirst(clusters),
	}
	cmd.Flags().BoolVarP(&watch, "watch", "w", false, "Keep updating until Ctrl-C")
	cmd.Flags().BoolVarP(&allNamespaces, "all-namespaces", "A", false, "List the clusters of all namespaces")
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		if allNamespaces && len(args) > 0 {
			return fmt.Errorf("--all-namespaces lists clusters; to show %s, name its namespace with -n", args[0])
		}
		if allNamespaces {
			c = c.in("")
		}
		render := func() (string, error) {
			if len(args) == 0 {
				return renderClusters(ctx, c)
			}
			return renderCluster(ctx, c, args[0])
		}
		if watch {
			return s.repeat(ctx, 2*pollInterval, render)
		}
		text, err := render()
		fmt.Fprint(s.out, text)
		return err
	})
	return cmd
}

func renderClusters(ctx context.Context, c *client) (string, error) {
	all, err := list[cluster](ctx, c, clusters, "")
	if err != nil {
		return "", err
	}
	if len(all) == 0 {
		return joinNonEmpty(" in namespace ", "No EtcdClusters found", c.namespace) + ".\n", nil
	}
	var out strings.Builder
	rows := newTable(&out, "NAMESPACE", "CLUSTER", "READY", "VERSION", "STATUS", "LEADER", "LAST BACKUP", "RESTORABLE UNTIL",
		"MESSAGE")
	for _, one := range all {
		status, lastBackup := one.Status, ""
		if !status.Backup.LastSuccessfulTime.IsZero() {
			lastBackup = formatTime(status.Backup.LastSuccessfulTime, c.clock.now())
		}
		rows.row(one.Metadata.Namespace, one.Metadata.Name, status.Ready, status.CurrentVersion, status.Summary,
			status.Leader, lastBackup, describeRestorable(status.Backup, c.clock.now()), status.Message)
	}
	rows.flush()
	// A user who may read only the clusters still gets their list.
	allFleets, _ := list[fleet](ctx, c, fleets, "")
	writeFleets(&out, allFleets)
	return out.String(), nil
}

func describeRestorable(b clusterBackups, now time.Time) string {
	switch {
	case b.ArchiveCurrent:
		return "now"
	case !b.NewestRestorableTime.IsZero():
		return formatTime(b.NewestRestorableTime, now)
	}
	return ""
}

func renderCluster(ctx context.Context, c *client, name string) (string, error) {
	found, err := get[cluster](ctx, c, clusters, name)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	// A user who may read only the cluster still gets its status.
	outdated := whyStatusIsOutdated(ctx, c, found)
	if outdated != "" {
		fmt.Fprintln(&out, outdated+"\n")
	}
	pending, _ := findApprovals(ctx, c, name)
	allSchedules, _ := list[schedule](ctx, c, schedules, "")
	allRestores, _ := list[restore](ctx, c, restores, "")
	writeSummary(&out, found, outdated != "", pending, allSchedules, allRestores, c.clock.now())
	if len(found.Status.Choices) > 0 {
		fmt.Fprintln(&out)
		writeChoices(&out, found.Status.Choices)
	}
	fmt.Fprintln(&out)
	live, failures := readLiveMembers(ctx, c, found)
	writeMembers(&out, found, live, readZones(ctx, c, found))
	if reason := whyFiguresAreMissing(found, failures); reason != "" {
		fmt.Fprintln(&out, "\n"+printable(reason))
	}
	return out.String(), nil
}

// describeVersion names a tag or digest that keeps the members from the spec's version, as after a rollback.
func describeVersion(c *cluster) string {
	version := suffix(c.Status.CurrentVersion, " ("+c.Spec.Server+")")
	image := c.Spec.Image
	if version == "" || c.Status.CurrentVersion == c.Spec.Version || image.Tag == "" && image.Digest == "" {
		return version
	}
	field := "tag"
	if image.Digest != "" {
		field = "digest"
	}
	return fmt.Sprintf("%s; spec.image.%s selects the image, although spec.version is %s", version, field, c.Spec.Version)
}

// The other conditions are warnings, which are present only while they are True.
var routineConditions = []string{
	"Ready", "Available", "Progressing", "Reconciling", "Degraded", "QuorumLost", "Stalled", "BackupHealthy"}

func writeSummary(out io.Writer, c *cluster, isOutdated bool, pending []approval, allSchedules []schedule, allRestores []restore,
	now time.Time) {
	status := c.Status
	lines := newTable(out)
	line := func(label, text string) {
		if text != "" {
			lines.row(label+":", text)
		}
	}
	line("Cluster", c.Metadata.Namespace+"/"+c.Metadata.Name)
	if status.ObservedGeneration != c.Metadata.Generation {
		line("Note", "the operator has not seen the current spec yet")
	}
	serving, next := describeService(c), nextCommand(c, pending)
	if isOutdated && c.Status.Conditions.isTrue("Available") {
		serving = "unknown; this status is out of date"
	}
	if isOutdated && next == nothingToDo {
		next = "see the first line"
	}
	line("Serving", serving)
	line("Backed up", describeBackedUp(c, now))
	line("Next", next)
	line("Status", clusterState(c))
	line("Writes", describeWrites(c))
	line("Move", describeMove(c))
	line("Members", joinNonEmpty(", leader ", suffix(status.Ready, " ready"), status.Leader))
	line("Version", describeVersion(c))
	line("Endpoint", joinNonEmpty(", Secret ", status.Endpoints.Client, status.Endpoints.SecretName))
	if operation := status.Operation; operation != nil {
		line("Operation", describeOperation(operation, now))
	}
	for _, one := range pending {
		if one.resource == clusters && c.offersEarlyUndo() {
			line("Undo", "to cancel the restore: "+one.command(c.Metadata.Namespace))
		} else if one.isWaiting() {
			line("Approval", fmt.Sprintf("%s is waiting: %s", one.choices[0].subject(), one.command(c.Metadata.Namespace)))
		}
	}
	if i := slices.IndexFunc(status.Choices, func(one choice) bool { return one.isOtherCopy }); i >= 0 {
		offer := status.Choices[i]
		line("Offer", fmt.Sprintf("%s: %s --choice %s", offer.subject(), clusterApproval(c).command(c.Metadata.Namespace), offer.ID))
	}
	for _, one := range allRestores {
		finished := one.Status.Phase == "Completed" || one.Status.Phase == "Failed"
		if one.Spec.ClusterRef.Name == c.Metadata.Name && !finished && restoreApproval(&one) == nil {
			line("Restore", one.Metadata.Name+": "+restoreProgress(&one))
		}
	}
	line("Last backup", describeLastBackup(status.Backup, now))
	if b := status.Backup; b.RestoreSeconds > 0 && !b.LastVerifiedTime.IsZero() {
		line("Restore time", fmt.Sprintf("%s, measured %s", time.Duration(b.RestoreSeconds)*time.Second, formatTime(b.LastVerifiedTime, now)))
	}
	line("Recovery window", describeRecoveryWindow(c, now))
	if count := status.Backup.UnmanagedBackups; count > 0 {
		line("Unmanaged", formatCount(count, "stored backup")+" without an EtcdBackup, which no retention deletes")
	}
	line("Certificates", describeCertificates(c, now))
	for _, condition := range status.Conditions {
		isWarning := condition.Status == metav1.ConditionTrue && !slices.Contains(routineConditions, condition.Type)
		if isWarning || (condition.Type == "BackupHealthy" && condition.Status == metav1.ConditionFalse) {
			line("Warning", strings.Replace(condition.Type, "BackupHealthy", "Backups", 1)+": "+condition.Message)
		}
	}
	for _, one := range allSchedules {
		if stalled := one.Status.Conditions.find("Stalled"); stalled != nil && one.Spec.ClusterRef.Name == c.Metadata.Name {
			line("Warning", "EtcdBackupSchedule "+one.Metadata.Name+" takes no backups: "+stalled.Message)
		}
	}
	lines.flush()
}

// suffix appends to a text unless it is empty.
func suffix(text, end string) string {
	if text == "" {
		return ""
	}
	return text + end
}

func describeWrites(c *cluster) string {
	switch {
	case c.Status.ClosedRevision != 0:
		return fmt.Sprintf("closed at revision %d", c.Status.ClosedRevision)
	case c.Spec.Config.ReadOnly || textAt(c.Status.Fleet.Defaults, "config", "readOnly") == "true":
		return "refused, because the cluster is read-only (spec.config.readOnly)"
	}
	return ""
}

func describeMove(c *cluster) string {
	position, bootstrap := c.position(), c.Spec.Bootstrap
	switch closing := position.Closing; {
	case closing.Handover != "" && closing.Stored:
		return fmt.Sprintf("handed over as %s, through EtcdBackupStore %s", closing.Handover, closing.Store)
	case c.isHandingOver():
		return "handing over as " + cmp.Or(closing.Handover, c.Spec.Handover.Name)
	case c.awaitsHandover():
		return fmt.Sprintf("waiting for handover %s from %s", bootstrap.Handover, bootstrap.Restore.Path)
	case position.Received != "":
		return "received handover " + position.Received
	}
	return ""
}

func describeOperation(operation *clusterOperation, now time.Time) string {
	text := operation.Type
	if operation.Total > 0 {
		text += fmt.Sprintf(" %d/%d", operation.Done, operation.Total)
	}
	if !operation.StartTime.IsZero() {
		text += ", started " + formatTime(operation.StartTime, now)
	}
	return text
}

func describeLastBackup(b clusterBackups, now time.Time) string {
	if b.LastSuccessfulName == "" {
		return "none"
	}
	text := fmt.Sprintf("%s, revision %d, %s", b.LastSuccessfulName, b.LastSuccessfulRevision,
		formatTime(b.LastSuccessfulTime, now))
	switch b.LastVerifiedName {
	case "":
		return text + ", not verified"
	case b.LastSuccessfulName:
		return text + ", verified"
	}
	return text + "; last verified: " + b.LastVerifiedName
}

func describeRecoveryWindow(c *cluster, now time.Time) string {
	b := c.Status.Backup
	// The store may be able to restore more than the status knows, from the backup of an earlier cluster or timeline.
	hint := fmt.Sprintf(". To ask the store: kubectl quorate -n %s backups %s", c.Metadata.Namespace, c.Metadata.Name)
	switch {
	case !b.FirstRecoverableTime.IsZero() && b.ArchiveCurrent: // the end in the status is refreshed only now and then
		return formatTime(b.FirstRecoverableTime, now) + " to now, as of the last two minutes"
	case !b.FirstRecoverableTime.IsZero() && !b.LatestRecoverableTime.IsZero():
		return formatTime(b.FirstRecoverableTime, now) + " to " + formatTime(b.LatestRecoverableTime, now)
	case c.Spec.Archive == nil:
		return "none; point-in-time recovery needs spec.archive"
	case c.Status.Conditions.isTrue("BackupKeyMissing"):
		return "none; an encryption key is missing"
	case meta.IsStatusConditionFalse(c.Status.Conditions, "BackupHealthy"):
		return "unknown; see the warning about backups" + hint
	case b.LastSuccessfulName == "":
		return "unknown until this cluster has a base backup" + hint
	}
	return "unknown; waiting for the archiver to report one" + hint
}

func describeCertificates(c *cluster, now time.Time) string {
	dates := c.Status.Certificates
	if dates.Expires.IsZero() {
		if c.Spec.TLS.Mode == "None" {
			return "none; TLS is disabled"
		}
		return "not issued yet"
	}
	text := c.Spec.TLS.Mode + ", valid until " + formatTime(dates.Expires, now)
	if !dates.CAExpires.IsZero() {
		text += ", CA until " + formatTime(dates.CAExpires, now)
	}
	return text
}
