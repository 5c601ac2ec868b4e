package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// chooseStore returns the named store or, without a name, the only one in the namespace.
func chooseStore(ctx context.Context, c *client, name string) (*store, error) {
	if name != "" {
		return get[store](ctx, c, stores, name)
	}
	all, err := list[store](ctx, c, stores, "")
	if err != nil {
		return nil, err
	}
	if len(all) == 1 {
		return &all[0], nil
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("namespace %s has no EtcdBackupStore; create one first", c.namespace)
	}
	names := make([]string, len(all))
	for i, one := range all {
		names[i] = one.Metadata.Name
	}
	return nil, fmt.Errorf("namespace %s has several EtcdBackupStores; choose one with --store: %s", c.namespace,
		strings.Join(names, ", "))
}

// chooseStoreOf prefers the store of the cluster's archive, then that of its schedules. existing is nil if the cluster is gone.
func chooseStoreOf(ctx context.Context, c *client, existing *cluster, name string) (*store, error) {
	if name == "" && existing != nil && existing.Spec.Archive != nil {
		name = existing.Spec.Archive.StoreRef.Name
	}
	if name == "" && existing != nil {
		name = scheduledStore(ctx, c, existing.Metadata.Name)
	}
	return chooseStore(ctx, c, name)
}

// scheduledStore returns the store that all schedules of the cluster use, or "" if that is not known.
func scheduledStore(ctx context.Context, c *client, clusterName string) string {
	all, _ := list[schedule](ctx, c, schedules, "") // chooseStore then asks for --store
	name := ""
	for _, one := range all {
		if one.Spec.ClusterRef.Name != clusterName {
			continue
		}
		if name != "" && name != one.Spec.StoreRef.Name {
			return ""
		}
		name = one.Spec.StoreRef.Name
	}
	return name
}

func bindStoreFlag(s *session, cmd *cobra.Command, name *string) {
	cmd.Flags().StringVar(name, "store", "", "The EtcdBackupStore (default: the cluster's, or the only one in the namespace)")
	completeFlag(cmd, "store", s.completeNames(stores))
}

var verifyModes = []string{"None", "Checksum", "Restore"}

func backupCommand(s *session) *cobra.Command {
	var storeName, name, verify string
	var options waitOptions
	cmd := &cobra.Command{
		Use:               "backup CLUSTER",
		Short:             "Take a backup now",
		Args:              arguments(1, 1),
		ValidArgsFunction: s.completeFirst(clusters),
	}
	bindStoreFlag(s, cmd, &storeName)
	cmd.Flags().StringVar(&name, "name", "", "The name of the EtcdBackup (default: generated)")
	cmd.Flags().StringVar(&verify, "verify", "None", "How to verify the backup: None, Checksum or Restore")
	completeFlag(cmd, "verify", cobra.FixedCompletions(verifyModes, cobra.ShellCompDirectiveNoFileComp))
	options.bind(cmd.Flags())
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		for _, mode := range verifyModes {
			if strings.EqualFold(mode, verify) {
				verify = mode
			}
		}
		found, err := get[cluster](ctx, c, clusters, args[0])
		if err != nil {
			return err
		}
		target, err := chooseStoreOf(ctx, c, found, storeName)
		if err != nil {
			return err
		}
		created, err := c.create(ctx, backups, newManifest("EtcdBackup", name, args[0], map[string]any{
			"clusterRef": localRef(args[0]), "storeRef": localRef(target.Metadata.Name), "verify": verify}))
		if err != nil {
			return err
		}
		fmt.Fprintf(s.out, "etcdbackup/%s created\n", created)
		if !options.wait {
			return nil
		}
		return s.follow(ctx, options.timeout, "EtcdBackup "+created, func() (progress, error) {
			found, err := get[backup](ctx, c, backups, created)
			if err != nil {
				return progress{}, err
			}
			return backupProgress(found), nil
		})
	})
	return cmd
}

func backupProgress(b *backup) progress {
	status, name := b.Status, b.Metadata.Name
	if status.Phase == "Failed" {
		return progress{err: fmt.Errorf("EtcdBackup %s failed: %s", name, status.Message)}
	}
	if status.Phase != "Completed" {
		return progress{text: joinNonEmpty(": ", status.Phase, status.Message)}
	}
	stored := fmt.Sprintf("Completed: revision %d, %s, at %s", status.Revision, formatBytes(status.SizeBytes),
		status.Location)
	switch {
	case b.Spec.Verify == "None":
		return progress{text: stored, done: true}
	case status.Verification.Phase == "Passed":
		return progress{text: stored + ", verified", done: true}
	case status.Verification.Phase == "Failed":
		return progress{err: fmt.Errorf("EtcdBackup %s is stored, but failed its verification: %s", name,
			status.Verification.Message)}
	}
	return progress{text: joinNonEmpty(": ", "Verifying", status.Verification.Message)}
}
