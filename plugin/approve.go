package main

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

const (
	approveAnnotation = "quorate.dev/approve"
	updateAnnotation  = "quorate.dev/update"
	recoverAnnotation = "quorate.dev/recover"
)

// approval is something that the operator does only after a user has set an annotation.
type approval struct {
	subject, plan     string
	resource          resource
	target            object
	clusterName       string
	annotation, value string // without a value, the user must choose a backup
}

// reference returns a name such as "etcdrestore/monday".
func (a approval) reference() string {
	return strings.TrimSuffix(a.resource.plural, "s") + "/" + a.target.Metadata.Name
}

func (a approval) command(namespace string) string {
	command := "kubectl quorate -n " + namespace + " approve " + a.reference()
	if a.value == "" {
		command += " --backup BACKUP"
	}
	return command
}

// Operators before 0.3.0 have the ID only in a message.
var legacyUpdateID = regexp.MustCompile(regexp.QuoteMeta(updateAnnotation) + `=([0-9a-f]+)`)

func updateApproval(c *cluster) *approval {
	waits := c.Status.Conditions.find("UpdateWaits")
	if waits == nil {
		return nil
	}
	id := c.Status.Update.AwaitedApproval
	if match := legacyUpdateID.FindStringSubmatch(waits.Message); id == "" && match != nil {
		id = match[1]
	}
	if id == "" {
		return nil
	}
	return &approval{"a rolling update", waits.Message, clusters, c.object, c.Metadata.Name, updateAnnotation, id}
}

// clusterApproval prefers a recovery, because no update runs without a quorum.
func clusterApproval(c *cluster) *approval {
	name := c.Metadata.Name
	switch c.Status.Plan.WaitReason {
	case "RecoveryApproval":
		return &approval{"a quorum recovery", c.Status.Message, clusters, c.object, name, recoverAnnotation,
			string(c.Metadata.UID)}
	case "RestoreApproval":
		return &approval{"a restore after total data loss", c.Status.Message, clusters, c.object, name,
			recoverAnnotation, ""}
	}
	return updateApproval(c)
}

func restoreApproval(r *restore) approval {
	value := r.Status.PlanID
	if value == "" { // operators before 0.3.0
		value = r.Spec.ClusterRef.Name
	}
	return approval{"a restore", r.Status.Plan, restores, r.object, r.Spec.ClusterRef.Name, approveAnnotation, value}
}

// findApprovals returns what is waiting in the namespace. name selects a cluster with its restores and tasks, or one
// object as NAME or KIND/NAME.
func findApprovals(ctx context.Context, c *client, name string) ([]approval, error) {
	var all []approval
	allClusters, err := list[cluster](ctx, c, clusters, "")
	if err != nil {
		return nil, err
	}
	for _, one := range allClusters {
		if found := clusterApproval(&one); found != nil {
			all = append(all, *found)
		}
	}
	allRestores, err := list[restore](ctx, c, restores, "")
	if err != nil {
		return nil, err
	}
	for _, one := range allRestores {
		if one.Status.Phase == "AwaitingApproval" {
			all = append(all, restoreApproval(&one))
		}
	}
	allTasks, err := list[task](ctx, c, tasks, "")
	if err != nil {
		return nil, err
	}
	for _, one := range allTasks {
		if of := one.Spec.ClusterRef.Name; one.Status.Phase == "AwaitingApproval" {
			all = append(all, approval{"a task", one.Status.Plan, tasks, one.object, of, approveAnnotation, of})
		}
	}
	var selected []approval
	for _, one := range all {
		if name == "" || name == one.clusterName || name == one.target.Metadata.Name ||
			strings.EqualFold(name, one.reference()) {
			selected = append(selected, one)
		}
	}
	return selected, nil
}

func approveCommand(s *session) *cobra.Command {
	var yes bool
	var backupName string
	var options waitOptions
	cmd := &cobra.Command{
		Use:   "approve [CLUSTER | KIND/NAME]",
		Short: "Show the plan of a waiting update, restore, recovery or task, and approve it",
		Long: "Shows the plan of a waiting update, restore, recovery or task, asks, and approves exactly that plan.\n" +
			"Without an argument, it lists what is waiting in the namespace.",
		Args: arguments(0, 1),
		ValidArgsFunction: s.completeWith(func(ctx context.Context, c *client, _ []string) (names []string, err error) {
			all, err := findApprovals(ctx, c, "")
			for _, one := range all {
				names = append(names, one.reference())
			}
			return names, err
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "Do not ask")
	cmd.Flags().StringVar(&backupName, "backup", "", "After a total data loss: the EtcdBackup to restore, or latest")
	completeFlag(cmd, "backup", s.completeNames(backups))
	options.bind(cmd.Flags())
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		name := strings.Join(args, "")
		found, err := findApprovals(ctx, c, name)
		if err != nil {
			return err
		}
		switch {
		case len(found) == 0 && name == "":
			fmt.Fprintf(s.out, "Nothing is waiting for approval in namespace %s.\n", c.namespace)
			return nil
		case len(found) == 0:
			return fmt.Errorf("nothing of %s is waiting for approval in namespace %s", name, c.namespace)
		case name == "":
			listApprovals(s, c, found)
			return nil
		case len(found) > 1:
			listApprovals(s, c, found)
			return fmt.Errorf("several approvals of %s are waiting; choose one of the commands above", name)
		}
		chosen := found[0]
		if (chosen.value == "") != (backupName != "") {
			if backupName != "" {
				return fmt.Errorf("--backup applies only after a total data loss, but %s is waiting", chosen.subject)
			}
			return fmt.Errorf("%s\nchoose the backup: %s", chosen.plan, chosen.command(c.namespace))
		}
		hint := "to approve it: " + chosen.command(c.namespace) + " --yes"
		chosen.value += backupName
		return s.approve(ctx, c, chosen, yes, hint, options)
	})
	return cmd
}

func listApprovals(s *session, c *client, all []approval) {
	rows := newTable(s.out, "CLUSTER", "WAITING", "COMMAND")
	for _, one := range all {
		rows.row(one.clusterName, one.subject, one.command(c.namespace))
	}
	rows.flush()
}

func (s *session) approve(ctx context.Context, c *client, a approval, yes bool, hint string, options waitOptions) error {
	fmt.Fprintln(s.out, printable(a.plan))
	if err := s.confirm(ctx, yes, fmt.Sprintf("Approve %s of %s?", a.subject, a.clusterName), hint); err != nil {
		return err
	}
	if err := c.annotate(ctx, a.resource, a.target, a.annotation, a.value); err != nil {
		return err
	}
	fmt.Fprintf(s.out, "%s approved\n", a.reference())
	if !options.wait {
		return nil
	}
	return s.followApproved(ctx, c, a, options.timeout)
}

func (s *session) followApproved(ctx context.Context, c *client, a approval, timeout time.Duration) error {
	switch a.resource {
	case tasks:
		return s.followTask(ctx, c, a.target.Metadata.Name, timeout)
	case restores:
		if err := s.followRestore(ctx, c, a.target.Metadata.Name, "Completed", timeout); err != nil {
			return err
		}
	}
	return s.followCluster(ctx, c, a.clusterName, timeout)
}

func updateCommand(s *session) *cobra.Command {
	return &cobra.Command{
		Use:               "update CLUSTER",
		Short:             "Approve the waiting rolling update, without asking or waiting",
		Args:              arguments(1, 1),
		ValidArgsFunction: s.completeFirst(clusters),
		RunE: s.action(func(ctx context.Context, c *client, args []string) error {
			found, err := get[cluster](ctx, c, clusters, args[0])
			if err != nil {
				return err
			}
			waiting := updateApproval(found)
			if waiting == nil {
				return fmt.Errorf("no update of %s is waiting for approval", args[0])
			}
			return s.approve(ctx, c, *waiting, true, "", waitOptions{})
		}),
	}
}
