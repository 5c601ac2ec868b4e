package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/yaml"
)

type restoreOptions struct {
	backupName, storeName, into, file   string
	point                               restorePoint
	undo, skipSafetyBackup, yes, dryRun bool
	waitOptions
}

// restoreSource is the value of an EtcdRestore's spec.source, or of an EtcdCluster's spec.bootstrap.restore.
type restoreSource struct {
	fields          map[string]any
	description     string
	sizeBytes       int64
	operatorVersion string // if the store was listed
}

func restoreCommand(s *session) *cobra.Command {
	var o restoreOptions
	cmd := &cobra.Command{
		Use:   "restore CLUSTER",
		Short: "Restore a cluster in place, into a new cluster, or after it is gone",
		Long: "If the cluster exists, it is restored in place after you have approved the plan.\n" +
			"If it does not exist, it is created from its newest data in the store, including the archive.",
		Example: `  kubectl quorate restore orders --backup orders-monday
  kubectl quorate restore orders --time 2026-12-21T09:14:00Z
  kubectl quorate restore orders --backup orders-monday --into orders-copy
  kubectl quorate restore orders -f orders.yaml        # in a new Kubernetes
  kubectl quorate restore orders --undo`,
		Args:              arguments(1, 1),
		ValidArgsFunction: s.completeFirst(clusters),
	}
	flags := cmd.Flags()
	flags.StringVar(&o.backupName, "backup", "", "Restore this EtcdBackup")
	completeFlag(cmd, "backup", s.completeNames(backups))
	bindStoreFlag(s, cmd, &o.storeName)
	flags.StringVar(&o.point.path, "path", "", "A backup or folder in the store (default: NAMESPACE/CLUSTER)")
	flags.StringVar(&o.point.time, "time", "", "Restore the state at this time, such as 2026-12-21T09:14:00Z")
	flags.Int64Var(&o.point.revision, "revision", 0, "Restore the state at this revision")
	flags.StringVar(&o.into, "into", "", "Create a cluster with this name, and leave CLUSTER as it is")
	flags.StringVarP(&o.file, "filename", "f", "", "The manifest of the cluster to create, or - for standard input")
	flags.BoolVar(&o.undo, "undo", false, "Undo the last restore in place")
	flags.BoolVar(&o.skipSafetyBackup, "skip-safety-backup", false, "Take no backup first, as is necessary without a quorum")
	flags.BoolVarP(&o.yes, "yes", "y", false, "Approve the plan without asking")
	flags.BoolVar(&o.dryRun, "dry-run", false, "Print the manifest instead of creating it")
	o.bind(flags)
	cmd.MarkFlagsMutuallyExclusive("time", "revision")
	for _, other := range []string{"store", "path"} {
		cmd.MarkFlagsMutuallyExclusive("backup", other)
	}
	for _, other := range []string{"backup", "store", "path", "time", "revision", "into", "filename"} {
		cmd.MarkFlagsMutuallyExclusive("undo", other)
	}
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		if _, err := time.Parse(time.RFC3339, o.point.time); o.point.time != "" && err != nil {
			return fmt.Errorf("--time %q needs a date, a time and a zone, such as 2026-12-21T09:14:00Z", o.point.time)
		}
		existing, err := get[cluster](ctx, c, clusters, args[0])
		if err != nil && (!apierrors.IsNotFound(err) || o.undo) {
			return err
		}
		if existing != nil && o.into == "" {
			return s.restoreInPlace(ctx, c, existing, o)
		}
		return s.restoreNew(ctx, c, args[0], existing, o)
	})
	return cmd
}

// findSource reads the store, unless the user has named an EtcdBackup. existing is nil if the cluster is gone.
func (s *session) findSource(ctx context.Context, c *client, name string, existing *cluster, o restoreOptions) (restoreSource, error) {
	source, point := restoreSource{fields: map[string]any{}}, o.point
	if o.backupName != "" {
		found, err := get[backup](ctx, c, backups, o.backupName)
		if err != nil {
			return source, err
		}
		if found.Status.Phase == "Failed" {
			return source, fmt.Errorf("EtcdBackup %s has failed; choose another one", o.backupName)
		}
		source.fields["backupRef"] = localRef(o.backupName)
		point.description, point.sizeBytes = "EtcdBackup "+o.backupName, found.Status.SizeBytes
	} else {
		if o.storeName == "" && existing != nil && existing.Spec.Archive != nil {
			o.storeName = existing.Spec.Archive.StoreRef.Name
		}
		from, err := chooseStore(ctx, c, o.storeName)
		if err != nil {
			return source, err
		}
		whole, err := s.readCatalog(ctx, c, from, o.timeout)
		if err != nil {
			return source, err
		}
		if point.path == "" {
			point.path = c.namespace + "/" + name
			if existing != nil {
				point.ownFolder = point.path + "/" + string(existing.Metadata.UID)
			}
		}
		writeProblems(s.err, whole.below(point.path))
		if point, err = resolveRestorePoint(whole, from.Metadata.Name, point); err != nil {
			return source, err
		}
		if point.key != "" && from.Spec.Encryption == nil {
			return source, fmt.Errorf("the backup is encrypted with key %s; add spec.encryption to EtcdBackupStore %s", point.key,
				from.Metadata.Name)
		}
		source.fields["storeRef"], source.fields["path"] = localRef(from.Metadata.Name), point.path
		source.operatorVersion = whole.version
	}
	if point.time != "" {
		source.fields["time"] = point.time
	}
	if point.revision != 0 {
		source.fields["revision"] = point.revision
	}
	source.description, source.sizeBytes = point.description, point.sizeBytes
	return source, nil
}

func (s *session) restoreInPlace(ctx context.Context, c *client, target *cluster, o restoreOptions) error {
	name := target.Metadata.Name
	if o.file != "" {
		return fmt.Errorf("EtcdCluster %s exists; omit -f to restore it in place, or add --into NEW", name)
	}
	if !o.undo && o.backupName == "" && o.storeName == "" && o.point == (restorePoint{}) {
		return errors.New("the cluster exists, so name what to restore: --backup, --time, --revision, --path or --store")
	}
	spec := map[string]any{"clusterRef": localRef(name)}
	if o.undo {
		spec["undo"] = true
	} else {
		source, err := s.findSource(ctx, c, name, target, o)
		if err != nil {
			return err
		}
		spec["source"] = source.fields
	}
	if o.skipSafetyBackup {
		spec["safetyBackup"] = map[string]any{"policy": "Skip"}
	}
	manifest := newManifest("EtcdRestore", "", name+"-restore", spec)
	if o.dryRun {
		return s.printManifest(manifest)
	}
	created, err := c.create(ctx, restores, manifest)
	if err != nil {
		return err
	}
	fmt.Fprintf(s.out, "etcdrestore/%s created\n", created)
	if !o.wait && !o.yes {
		return nil
	}
	if err := s.followRestore(ctx, c, created, "AwaitingApproval", o.timeout); err != nil {
		return err
	}
	planned, err := get[restore](ctx, c, restores, created)
	if err != nil {
		return err
	}
	waiting := restoreApproval(planned)
	hint := fmt.Sprintf("the cluster is unchanged. To approve the plan: %s --yes. To discard it: kubectl -n %s delete %s",
		waiting.command(c.namespace), c.namespace, waiting.reference())
	return s.approve(ctx, c, waiting, o.yes, hint, o.waitOptions)
}

func (s *session) printManifest(manifest map[string]any) error {
	text, err := yaml.Marshal(manifest)
	if err == nil {
		_, err = s.out.Write(text)
	}
	return err
}
