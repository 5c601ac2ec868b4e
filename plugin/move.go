package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/clientcmd"
)

type moveOptions struct {
	toContext, toNamespace, storeName, patch string
	dryRun, yes, abort, ignoreNodes          bool
	timeout                                  time.Duration
}

// site is a namespace of one Kubernetes.
type site struct {
	*client
	contextName string // empty for the current context
}

func (at site) String() string {
	return joinNonEmpty(" of context ", "namespace "+at.namespace, at.contextName)
}

func (at site) flags() string { return joinNonEmpty(" --context ", "-n "+at.namespace, at.contextName) }

// deleteCommand returns the shell command that deletes this cluster.
func (at site) deleteCommand(c *cluster) string {
	command := fmt.Sprintf("kubectl %s delete etcdcluster %s", at.flags(), c.Metadata.Name)
	if !c.Spec.DeletionProtection {
		return command
	}
	return fmt.Sprintf(`kubectl %s patch etcdcluster %s --type merge -p '{"spec":{"deletionProtection":false}}' && %s`,
		at.flags(), c.Metadata.Name, command)
}

// move stores nothing. Each run reads from the two EtcdClusters how far the move has come, and every step can be repeated.
// It is the two operators that keep both sides from accepting writes; see backup/contract/closing.h.
type move struct {
	*session
	moveOptions
	from, to       site
	name, handover string
	source         *cluster
	// The EtcdCluster with that name at the destination, if there is one, is one of these.
	target      *cluster
	predecessor *cluster // the stopped cluster that the source has moved from
	unrelated   *cluster
}

func moveCommand(s *session) *cobra.Command {
	var o moveOptions
	cmd := &cobra.Command{
		Use:   "move CLUSTER",
		Short: "Move a cluster to another namespace or Kubernetes, without losing a write",
		Long: "Checks the target, copies the cluster's settings, users and Secrets, and hands its data over through a backup store.\n" +
			"Writes pause from the final backup until the target serves. Run the same command again to resume a move.",
		Args:              arguments(1, 1),
		ValidArgsFunction: s.completeFirst(clusters),
	}
	flags := cmd.Flags()
	flags.StringVar(&o.toContext, "to-context", "", "The kubeconfig context of the target (default: that of the source)")
	flags.StringVar(&o.toNamespace, "to-namespace", "", "The namespace of the target (default: that of the source)")
	completeFlag(cmd, "to-context", s.completeContexts)
	bindStoreFlag(s, cmd, &o.storeName)
	flags.StringVar(&o.patch, "patch", "", "Changes to the target's spec, such as '{storage: {storageClassName: fast}}'")
	flags.BoolVar(&o.ignoreNodes, "ignore-nodes", false, "Do not require room on the current nodes, because an autoscaler adds more")
	flags.BoolVar(&o.dryRun, "dry-run", false, "Only check, and print the target's manifests and the source's patch, without Secrets")
	flags.BoolVar(&o.abort, "abort", false, "Let the source serve again and delete the target, unless the target has taken over")
	flags.BoolVarP(&o.yes, "yes", "y", false, "Do not ask")
	flags.DurationVar(&o.timeout, "timeout", 0, "Stop waiting for a step after this long (default: no limit)")
	cmd.MarkFlagsMutuallyExclusive("abort", "dry-run")
	cmd.MarkFlagsOneRequired("to-context", "to-namespace")
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		m := &move{session: s, moveOptions: o, from: site{c, s.overrides.CurrentContext}, name: args[0]}
		if err := m.connect(); err != nil {
			return err
		}
		if err := m.observe(ctx); err != nil {
			return err
		}
		if o.abort {
			return m.runAbort(ctx)
		}
		return m.run(ctx)
	})
	return cmd
}

// connect does not apply flags such as --server and --token to another context, because they belong to the source.
func (m *move) connect() (err error) {
	m.to = m.from
	if m.toContext != "" {
		other := session{kubeconfig: m.kubeconfig, overrides: clientcmd.ConfigOverrides{CurrentContext: m.toContext, Timeout: m.overrides.Timeout}}
		as, own := &other.overrides.AuthInfo, m.overrides.AuthInfo
		as.Impersonate, as.ImpersonateUID, as.ImpersonateGroups = own.Impersonate, own.ImpersonateUID, own.ImpersonateGroups
		m.to.contextName = m.toContext
		if m.to.client, err = newClient(other.clientConfig()); err != nil {
			return err
		}
	}
	m.to.client = m.to.in(cmp.Or(m.toNamespace, m.from.namespace))
	return nil
}

func (m *move) sourcePath() string { return m.from.namespace + "/" + m.name }

func (m *move) observe(ctx context.Context) (err error) {
	if m.source, err = get[cluster](ctx, m.from.client, clusters, m.name); err != nil {
		return err
	}
	closing := m.source.position().Closing
	m.handover = cmp.Or(closing.Handover, m.source.Spec.Handover.Name)
	if closing.Handover != "" {
		m.storeName = closing.Store
	} else if m.handover != "" {
		m.storeName = m.source.Spec.Handover.StoreRef.Name
	}
	other, err := find[cluster](ctx, m.to.client, clusters, m.name)
	if err == nil && other != nil && other.Metadata.UID == m.source.Metadata.UID {
		return errors.New("the target is the cluster itself; name another namespace or the context of another Kubernetes")
	}
	if err == nil && other != nil && other.Metadata.DeletionTimestamp != nil && !m.dryRun && !m.abort {
		return m.awaitDeletion(ctx, clusters, other.object)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", m.to, err)
	}
	if other != nil {
		m.classify(other)
	}
	return nil
}

func (m *move) classify(other *cluster) {
	bootstrap, given := other.Spec.Bootstrap, other.position().Closing.Handover
	awaitsSource := bootstrap.Handover != "" && bootstrap.Restore.Path == m.sourcePath()
	switch {
	case awaitsSource && (bootstrap.Handover == m.handover || (m.handover == "" && !other.hasFormed())):
		m.target, m.handover = other, bootstrap.Handover
		if !m.source.isHandingOver() {
			m.storeName = bootstrap.Restore.StoreRef.Name
		}
	case given != "" && given == m.source.position().Received:
		m.predecessor = other
	default:
		m.unrelated = other
	}
}

func (m *move) run(ctx context.Context) error {
	var plan *movePlan
	if m.dryRun || m.target == nil || !m.source.isHandingOver() {
		m.handover = cmp.Or(m.handover, time.Now().UTC().Format("move-20060102-")+strings.ToLower(rand.Text()[:6]))
		var err error
		if plan, err = m.plan(ctx); err != nil {
			return err
		}
		if m.dryRun {
			return cmp.Or(m.printManifests(plan), plan.refusal())
		}
		if err := plan.refusal(); err != nil {
			return err
		}
		m.printPlan(plan)
		question := fmt.Sprintf("Move %s? Writes pause, and clients then need the new address.", m.name)
		if err := m.confirm(ctx, m.yes, question, "nothing was changed. To move the cluster, add --yes"); err != nil {
			return err
		}
	}
	err := m.carryOut(ctx, plan)
	if err != nil {
		fmt.Fprintln(m.err, "The move has not finished. Run the same command again to resume it, or add --abort.")
	}
	return err
}

// carryOut has no plan if both sides have their spec already.
func (m *move) carryOut(ctx context.Context, plan *movePlan) error {
	if plan != nil {
		if err := m.prepareTarget(ctx, plan); err != nil {
			return err
		}
	}
	var begin time.Time
	if !m.source.isHandingOver() {
		if err := m.awaitRestoreContainer(ctx); err != nil {
			return err
		}
		begin = time.Now()
	}
	if m.source.Spec.Handover.Name != m.handover {
		if err := m.from.patchSpec(ctx, clusters, m.source.object, m.sourcePatch(), forReal); err != nil {
			return err
		}
	}
	return m.followHandover(ctx, begin)
}

func (m *move) sourcePatch() map[string]any {
	return map[string]any{"handover": map[string]any{"name": m.handover, "storeRef": localRef(m.storeName)}}
}

// prepareTarget deletes and replaces nothing before the target has read the store.
func (m *move) prepareTarget(ctx context.Context, plan *movePlan) error {
	if err := m.copyAll(ctx, plan.storeCopies); err != nil {
		return err
	}
	if err := m.checkSharedStore(ctx); err != nil {
		return err
	}
	if m.predecessor != nil {
		isStopped := func(c *cluster) bool { return c.position().Closing.Handover == m.source.position().Received }
		if err := m.deleteCluster(ctx, m.predecessor, isStopped); err != nil {
			return err
		}
	}
	for _, one := range plan.staleAccounts {
		if err := m.deleteObject(ctx, storedKinds[one.kind], one.object); err != nil {
			return err
		}
	}
	return m.copyAll(ctx, plan.copies)
}

// awaitRestoreContainer returns once the target's first pod has its node, its volume and its image, and waits for the data.
func (m *move) awaitRestoreContainer(ctx context.Context) error {
	const looksToSettle = 3 // a restore that cannot read the store exits at once
	runningLooks := 0
	return m.followCluster(ctx, m.to.client, m.name, m.timeout, func(c *cluster) progress {
		current := m.targetProgress(c)
		if c.hasFormed() {
			return progress{err: errors.New("the target has started without the source's last writes; delete it")}
		}
		members, err := memberAndRestorePods(ctx, m.to.client, m.name)
		if isPermanent(err) {
			return progress{err: err}
		}
		state := restoreStateOf(members)
		pullFailures := []string{"ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"}
		if state.Waiting != nil && slices.Contains(pullFailures, state.Waiting.Reason) {
			return progress{err: errors.New("the target cannot pull its image: " + state.Waiting.Message)}
		}
		if runningLooks++; state.Running == nil {
			runningLooks = 0
		}
		current.done = runningLooks >= looksToSettle
		return current
	})
}

// restoreStateOf also finds the restore of an older operator, which is an init container of the first member.
func restoreStateOf(members []corev1.Pod) corev1.ContainerState {
	for _, pod := range members {
		statuses := pod.Status.InitContainerStatuses
		if isRestorePod(pod) {
			statuses = pod.Status.ContainerStatuses
		}
		for _, status := range statuses {
			if status.Name == restoreContainer && pod.DeletionTimestamp == nil {
				return status.State
			}
		}
	}
	return corev1.ContainerState{}
}

func (m *move) targetProgress(c *cluster) progress {
	if choices := c.Status.Choices; len(choices) > 0 && choices[0].followsLoss() {
		return progress{err: fmt.Errorf("the target needs a decision (%s); to choose: kubectl quorate %s approve %s",
			clusterProgress(c), m.to.flags(), m.name)}
	}
	current := readiness(c)
	current.text = "Target: " + current.text
	return current
}

// followHandover measures the pause from begin, which is zero if the source began to hand over before this run.
func (m *move) followHandover(ctx context.Context, begin time.Time) error {
	hadTakenOver := m.target != nil && m.target.hasFormed()
	err := m.followCluster(ctx, m.from.client, m.name, m.timeout, func(c *cluster) progress {
		if m.source = c; c.Spec.Handover.Name != m.handover {
			return progress{err: errors.New("something has changed spec.handover of the source; if that is a GitOps tool, commit the field")}
		}
		return progress{text: "Source: " + clusterProgress(c), done: c.position().Closing.Stored}
	})
	if err != nil {
		return err
	}
	// Clients can switch as soon as the first member serves.
	err = m.followCluster(ctx, m.to.client, m.name, m.timeout, func(c *cluster) progress {
		current := m.targetProgress(c)
		m.target, current.done = c, current.done || c.Status.Conditions.isTrue("Available") || c.Status.Phase == "Hibernated"
		return current
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(m.out, "etcdcluster/%s moved to %s, with every write up to revision %d.\n", m.name, m.to, m.source.Status.ClosedRevision)
	if m.target.Status.Phase == "Hibernated" {
		fmt.Fprintln(m.out, "It has stopped there since: "+printable(clusterProgress(m.target)))
		return nil
	}
	if !hadTakenOver {
		m.printPause(ctx, begin)
	}
	fmt.Fprintln(m.out, "New address: "+printable(m.target.Status.Endpoints.Client))
	if err := m.followCluster(ctx, m.to.client, m.name, m.timeout, m.targetProgress); err != nil {
		return err
	}
	fmt.Fprintln(m.out, "The source stays stopped. To delete it: "+m.from.deleteCommand(m.source))
	return nil
}

// printPause is called when the target has just begun to serve. Writes ended soon after the final backup was created.
func (m *move) printPause(ctx context.Context, begin time.Time) {
	if begin.IsZero() {
		all, _ := list[backup](ctx, m.from.client, backups, "") // the move has succeeded anyway
		for _, one := range all {
			if one.Status.Location == m.source.position().Closing.Backup {
				begin = one.Metadata.CreationTimestamp.Time
			}
		}
	}
	if !begin.IsZero() && m.source.Spec.Replicas > 0 {
		fmt.Fprintf(m.out, "Writes paused for about %s.\n", time.Since(begin).Round(time.Second))
	}
}

func (m *move) printPlan(plan *movePlan) {
	fmt.Fprintf(m.out, "EtcdCluster %s moves from %s to %s, through EtcdBackupStore %s.\n\n", m.name, m.from, m.to, m.storeName)
	rows := newTable(m.out, "AT THE TARGET", "ACTION")
	if old := m.predecessor; old != nil {
		action := "delete the stopped source of the last move"
		if old.Spec.DeletionProtection {
			action += ", and turn off its deletionProtection for that"
		}
		rows.row("EtcdCluster "+m.name, action)
	}
	for _, one := range plan.staleAccounts {
		rows.row(one.kind+" "+one.Metadata.Name, "delete, because the source does not have it")
	}
	for _, one := range plan.allCopies() {
		rows.row(one.String(), one.action.String())
	}
	rows.flush()
	fmt.Fprintln(m.out)
	for _, note := range plan.notes {
		fmt.Fprintln(m.out, printable(note))
	}
}

// printManifests has the source's patch as a comment, so that the whole output can be applied to the target.
func (m *move) printManifests(plan *movePlan) error {
	var secretNames []string
	fmt.Fprintf(m.out, "# First commit: add these objects to %s.\n", m.to)
	for _, one := range plan.allCopies() {
		if one.resource == secrets {
			secretNames = append(secretNames, one.wanted.GetName())
		} else if one.action != keepTheirs || one.resource == clusters {
			fmt.Fprintln(m.out, "---")
			if err := m.printManifest(one.wanted.Object); err != nil {
				return err
			}
		}
	}
	fmt.Fprintf(m.out, "# Second commit, once the target waits: add this to EtcdCluster %s in %s.\n# spec: %s\n", m.name, m.from,
		formatValue(m.sourcePatch()))
	if len(secretNames) > 0 {
		plan.note("The target needs these Secrets first: %s.", strings.Join(secretNames, ", "))
	}
	if m.predecessor != nil {
		plan.note("Delete the stopped EtcdCluster %s at the target first: %s", m.name, m.to.deleteCommand(m.predecessor))
	}
	for _, one := range plan.staleAccounts {
		plan.note("Delete %s %s at the target first, because the source does not have it.", one.kind, one.Metadata.Name)
	}
	for _, note := range plan.notes {
		fmt.Fprintln(m.err, printable(note))
	}
	return nil
}
