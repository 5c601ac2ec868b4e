package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

const approveAnnotation = "quorate.dev/approve"

// approval is the choices of one object. The operator carries one out when the annotation has its ID.
type approval struct {
	resource                resource
	target                  object
	clusterName, annotation string
	choices                 []choice // never empty
	keys                    keyChanges
	refusal                 error // why it must not be approved
}

// reference returns a name such as "etcdrestore/monday".
func (a approval) reference() string {
	return strings.TrimSuffix(a.resource.plural, "s") + "/" + a.target.Metadata.Name
}

func (a approval) command(namespace string) string {
	return "kubectl quorate -n " + namespace + " approve " + a.reference()
}

func (a approval) isWaiting() bool { return !a.choices[0].isOffer() }

func (c *cluster) approval(annotation string, choices ...choice) *approval {
	return &approval{clusters, c.object, c.Metadata.Name, annotation, choices, keyChanges{}, nil}
}

func clusterApproval(c *cluster) *approval {
	if len(c.Status.Choices) == 0 {
		return olderClusterApproval(c)
	}
	return c.approval(approveAnnotation, c.Status.Choices...)
}

func restoreApproval(r *restore) *approval {
	choices := r.Status.Choices
	if len(choices) == 0 {
		choices = olderRestoreChoices(r)
	}
	if len(choices) == 0 {
		return nil
	}
	return &approval{restores, r.object, r.Spec.ClusterRef.Name, approveAnnotation, choices, r.Status.Keys, checkSkipLeasedWasUnderstood(r)}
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
		if found := restoreApproval(&one); found != nil {
			all = append(all, *found)
		}
	}
	allTasks, err := list[task](ctx, c, tasks, "")
	if err != nil {
		return nil, err
	}
	for _, one := range allTasks {
		if of := one.Spec.ClusterRef.Name; one.Status.Phase == "AwaitingApproval" {
			plan := choice{ID: of, Action: "Task", Description: one.Status.Plan}
			all = append(all, approval{tasks, one.object, of, approveAnnotation, []choice{plan}, keyChanges{}, nil})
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

// awaitApprovals gives a cluster that is down the minute in which the operator asks its backup stores for the choices.
// Just after a loss the status still shows a healthy cluster, so that gets a few seconds too.
func (s *session) awaitApprovals(ctx context.Context, c *client, name string) (found []approval, err error) {
	const looksToNotice, looksMax = 10, 70
	for looks := 0; ; looks++ {
		found, err = findApprovals(ctx, c, name)
		if err != nil || name == "" || len(found) > 0 {
			return found, err
		}
		// The name may be that of another kind.
		target, err := get[cluster](ctx, c, clusters, strings.TrimPrefix(name, "etcdcluster/"))
		if err != nil {
			return nil, ctx.Err()
		}
		state := target.Status.Conditions
		if looks == looksMax || (looks >= looksToNotice && (state.isTrue("Available") || state.isTrue("Ready"))) {
			if state.isTrue("Ready") {
				return nil, nil
			}
			return nil, fmt.Errorf("EtcdCluster %s has no choice to approve: %s", target.Metadata.Name, clusterProgress(target))
		}
		if looks == 0 {
			fmt.Fprintln(s.err, "Waiting for choices. Status: "+printable(clusterState(target)))
		}
		if !sleep(ctx, pollInterval) {
			return nil, ctx.Err()
		}
	}
}

func approveCommand(s *session) *cobra.Command {
	var yes bool
	var id, backupName string
	var options waitOptions
	cmd := &cobra.Command{
		Use:   "approve [CLUSTER | KIND/NAME]",
		Short: "Show the choices for a waiting update, restore, recovery or task, and approve one",
		Long: "Shows the choices for a waiting update, restore, recovery or task, asks, and approves one by its ID.\n" +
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
	cmd.Flags().StringVar(&id, "choice", "", "The ID of the choice to approve (default: the first, which loses the least)")
	bindBackupFlag(cmd, &backupName)
	options.bind(cmd.Flags())
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		name := strings.Join(args, "")
		if name == "" && id != "" {
			return errors.New("--choice needs the name of the cluster")
		}
		found, err := s.awaitApprovals(ctx, c, name)
		if err != nil {
			return err
		}
		found = narrowApprovals(found, name, id)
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
		a := found[0]
		chosen, err := a.choose(id, yes, c.namespace)
		hint := "to approve it: " + a.command(c.namespace) + " --yes --choice " + chosen.ID
		if backupName != "" {
			chosen, err = chooseBackup(&a, backupName)
			hint = "to approve it, add --yes"
		}
		if len(a.choices) > 1 || err != nil || (a.resource == clusters && chosen.Action != "Update") {
			writeChoices(s.out, a.choices)
			fmt.Fprintln(s.out)
		}
		if err != nil {
			return err
		}
		return s.approve(ctx, c, a, chosen, yes, hint, options)
	})
	return cmd
}

// narrowApprovals keeps the objects that have the choice or, without an ID, those that wait. If the named cluster has
// none, the user is shown what it does have.
func narrowApprovals(all []approval, name, id string) []approval {
	kept := slices.DeleteFunc(slices.Clone(all), func(one approval) bool {
		if id != "" {
			return findChoice(one.choices, id) == nil
		}
		return !one.isWaiting()
	})
	if len(kept) == 0 && name != "" {
		return all
	}
	return kept
}

func (a approval) choose(id string, yes bool, namespace string) (choice, error) {
	first := a.choices[0]
	command := a.command(namespace) + " --choice " + first.ID
	switch named := findChoice(a.choices, id); {
	case named != nil:
		return *named, nil
	case id != "":
		return choice{}, fmt.Errorf("%s has no choice %s; an ID changes when its plan does", a.reference(), id)
	case first.isOffer():
		return choice{}, fmt.Errorf("nothing of %s is waiting for approval; for %s, run: %s", a.clusterName, first.subject(), command)
	case slices.ContainsFunc(a.choices, func(one choice) bool { return one.Side != "" && one.Action != "Reopen" }):
		return choice{}, fmt.Errorf("several clusters have writes of their own, so there is no default; run: %s --choice ID", a.command(namespace))
	case yes && (first.Warning != "" || len(first.Risks) > 0):
		return choice{}, fmt.Errorf("the first choice has a warning; to approve it anyway: %s --yes", command)
	}
	return first, nil
}

func listApprovals(s *session, c *client, all []approval) {
	rows := newTable(s.out, "CLUSTER", "WAITING", "COMMAND")
	for _, one := range all {
		rows.row(one.clusterName, one.choices[0].subject(), one.command(c.namespace))
	}
	rows.flush()
}

func (s *session) approve(ctx context.Context, c *client, a approval, chosen choice, yes bool, hint string, options waitOptions) error {
	if a.refusal != nil {
		return a.refusal
	}
	fmt.Fprintln(s.out, printable(chosen.Description))
	if a.resource == clusters && !strings.Contains(chosen.Description, chosen.Path) {
		fmt.Fprintln(s.out, "Base backup: "+printable(chosen.Path))
	}
	writeKeyPlan(s.out, a.keys)
	if chosen.Warning != "" {
		fmt.Fprintln(s.out, "Warning: "+printable(chosen.Warning))
	}
	if err := s.confirm(ctx, yes, fmt.Sprintf("Approve %s of %s?", chosen.subject(), a.clusterName), hint); err != nil {
		return err
	}
	if err := c.annotate(ctx, a.resource, a.target, map[string]any{a.annotation: chosen.ID}); err != nil {
		return err
	}
	fmt.Fprintf(s.out, "%s approved\n", a.reference())
	if !options.wait {
		return nil
	}
	return s.followApproved(ctx, c, a, chosen, options.timeout)
}

func (s *session) followApproved(ctx context.Context, c *client, a approval, chosen choice, timeout time.Duration) error {
	switch a.resource {
	case tasks:
		return s.followTask(ctx, c, a.target.Metadata.Name, timeout)
	case restores:
		done, err := s.followRestore(ctx, c, a.target.Metadata.Name, chosen.ID, timeout)
		if err != nil || done.restoresKeys() {
			return err
		}
		return s.followCluster(ctx, c, a.clusterName, timeout, readiness)
	}
	return s.followCluster(ctx, c, a.clusterName, timeout, func(found *cluster) progress { return a.progressOf(chosen, found) })
}

// progressOf follows an approved choice of a cluster. New choices in its place mean that it has lapsed or failed.
func (a approval) progressOf(chosen choice, c *cluster) progress {
	status := c.Status
	if findChoice(status.Choices, chosen.ID) != nil {
		return progress{text: "waiting for the operator"}
	}
	if c.offersEarlyUndo() {
		return progress{text: clusterProgress(c) + "; to undo the restore: " + a.command(c.Metadata.Namespace)}
	}
	for _, one := range status.Choices {
		replaces := one.followsLoss() || (one.Action == "Update" && chosen.Action == "Update")
		if replaces && findChoice(a.choices, one.ID) == nil {
			return progress{err: fmt.Errorf("the approved plan has changed or failed (%s); to choose again: %s",
				clusterProgress(c), a.command(c.Metadata.Namespace))}
		}
	}
	// The source may not hand over before the user resumes the move. A choice with a revision has its data already.
	if chosen.Action == "Restore" && chosen.Revision == 0 && c.awaitsHandover() {
		return progress{text: "The cluster is " + describeMove(c) + ". If kubectl quorate move has stopped, run it again.", done: true}
	}
	// These can start from a cluster that is Ready.
	current := readiness(c)
	switch chosen.Action {
	case "Update":
		current.text = clusterProgress(c)
		current.done = current.done && status.Update.AwaitedApproval == "" &&
			(status.Operation == nil || status.Operation.Type != "Update")
	case "Reopen":
		current.done = (current.done || c.Spec.Replicas == 0) && !c.isHandingOver()
	}
	if chosen.isOffer() {
		current.done = current.done && c.Metadata.Annotations[a.annotation] != chosen.ID
	}
	return current
}
