package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// runAbort deletes the target last. Until the source has withdrawn its offer, the target may begin to accept writes at any
// moment, and its deletion could lose them.
func (m *move) runAbort(ctx context.Context) error {
	if m.target == nil && !m.source.isHandingOver() {
		fmt.Fprintf(m.out, "No move of %s to %s is in progress.\n", m.name, m.to)
		return nil
	}
	if m.target != nil && m.target.hasFormed() {
		return fmt.Errorf("the target has taken over, and may have writes that the source lacks; move it back instead: %s", m.commandBack())
	}
	question := fmt.Sprintf("Abort the move of %s, and delete its target in %s?", m.name, m.to)
	if err := m.confirm(ctx, m.yes, question, "to abort the move, add --yes"); err != nil {
		return err
	}
	if err := m.from.patchSpec(ctx, clusters, m.source.object, map[string]any{"handover": nil}, forReal); err != nil {
		return err
	}
	err := m.followCluster(ctx, m.from.client, m.name, m.timeout, func(c *cluster) progress { return m.reopen(ctx, c) })
	if err != nil {
		return err
	}
	if m.target != nil {
		if err := m.deleteCluster(ctx, m.target, func(c *cluster) bool { return !c.hasFormed() }); err != nil {
			return err
		}
	}
	fmt.Fprintf(m.out, "The move is aborted, and %s stays in %s. The other objects that were copied remain in %s.\n", m.name, m.from, m.to)
	return nil
}

func (m *move) commandBack() string {
	command := fmt.Sprintf("kubectl quorate %s move %s --to-namespace %s", m.to.flags(), m.name, m.from.namespace)
	if m.toContext == "" {
		return command
	}
	name := m.from.contextName
	if config, err := m.clientConfig().RawConfig(); err == nil && name == "" {
		name = config.CurrentContext
	}
	return command + " --to-context " + name
}

// reopen is one look at a source without spec.handover.
func (m *move) reopen(ctx context.Context, c *cluster) progress {
	current := progress{text: "Source: " + clusterProgress(c)}
	i := slices.IndexFunc(c.Status.Choices, func(one choice) bool { return one.Action == "Reopen" })
	switch {
	case c.Spec.Handover.Name != "":
		current.err = fmt.Errorf("something has set spec.handover of %s again; if that is a GitOps tool, revert the commit", m.name)
	case !c.isHandingOver():
		current.done = c.Spec.Replicas == 0 || (c.Status.ClosedRevision == 0 && c.Status.Conditions.isTrue("Available"))
	case i < 0:
	case len(c.Status.Choices[i].Risks) > 0:
		current.err = m.refuseAbort(ctx, c.Status.Choices[i])
	case c.Metadata.Annotations[approveAnnotation] != c.Status.Choices[i].ID:
		current.err = m.from.annotate(ctx, clusters, c.object, map[string]any{approveAnnotation: c.Status.Choices[i].ID})
	}
	return current
}

// refuseAbort puts spec.handover back. The operator reports the risks of a reopening only once the field is removed.
func (m *move) refuseAbort(ctx context.Context, reopening choice) error {
	deletion := ""
	if m.target != nil {
		deletion = "  " + m.to.deleteCommand(m.target) + "\n"
	}
	refusal := fmt.Errorf("the source stays stopped, because the target may accept writes: %s\n"+
		"To finish the move, run the command without --abort. To discard the target's writes, delete the target and reopen the source:\n%[4]s"+
		`  kubectl %[2]s patch etcdcluster %[3]s --type merge -p '{"spec":{"handover":null}}'`+
		"\n  kubectl quorate %[2]s approve %[3]s", reopening.Warning, m.from.flags(), m.name, deletion)
	if m.source.Spec.Handover.Name == "" {
		return refusal
	}
	if err := m.from.patchSpec(ctx, clusters, m.source.object, m.sourcePatch(), forReal); err != nil {
		return errors.Join(refusal, fmt.Errorf("set spec.handover again: %w", err))
	}
	return refusal
}

// deleteCluster looks at the cluster again, because the user may have taken long to confirm.
func (m *move) deleteCluster(ctx context.Context, seen *cluster, mayDelete func(*cluster) bool) error {
	current, err := find[cluster](ctx, m.to.client, clusters, m.name)
	if err != nil || current == nil {
		return err
	}
	if current.Metadata.UID != seen.Metadata.UID || !mayDelete(current) {
		return fmt.Errorf("EtcdCluster %s in %s has changed and may accept writes, so it is not deleted", m.name, m.to)
	}
	if current.Spec.DeletionProtection {
		if err := m.to.patchSpec(ctx, clusters, current.object, map[string]any{"deletionProtection": false}, forReal); err != nil {
			return err
		}
	}
	return m.deleteObject(ctx, clusters, current.object)
}

func (m *move) deleteObject(ctx context.Context, r resource, doomed object) error {
	if err := m.to.delete(ctx, r, doomed); err != nil {
		return err
	}
	return m.awaitDeletion(ctx, r, doomed)
}

func (m *move) awaitDeletion(ctx context.Context, r resource, doomed object) error {
	name := strings.TrimSuffix(r.plural, "s") + "/" + doomed.Metadata.Name
	return m.follow(ctx, m.timeout, "the deletion of "+name, func() (progress, error) {
		current, err := find[object](ctx, m.to.client, r, doomed.Metadata.Name)
		gone := err == nil && (current == nil || current.Metadata.UID != doomed.Metadata.UID)
		return progress{text: "Target: deleting " + name, done: gone}, err
	})
}
