package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// The users and roles that the operator has deleted. It deletes them again if the restored data has them.
const accountsAnnotation = "quorate.dev/accounts"

// restoreNew creates a cluster from the data of the cluster `from`. existing is that cluster, or nil if it is gone.
func (s *session) restoreNew(ctx context.Context, c *client, from string, existing *cluster, o restoreOptions) error {
	name := from
	if o.into != "" {
		name = o.into
		if _, err := get[cluster](ctx, c, clusters, name); !apierrors.IsNotFound(err) {
			return errors.Join(fmt.Errorf("--into needs a name that no EtcdCluster has, and %s is not one", name), err)
		}
	}
	var manifest *unstructured.Unstructured
	var err error
	if o.file != "" {
		manifest, err = s.readClusterManifest(o.file, from, name)
	} else if existing != nil {
		manifest, err = copyCluster(ctx, c, from)
	}
	if err != nil {
		return err
	}
	source, err := s.findSource(ctx, c, from, existing, o)
	if err != nil {
		return err
	}
	plan := &rebuild{cluster: manifest}
	if manifest == nil {
		if plan, err = s.planRebuild(ctx, c, name, source, o); err != nil {
			return err
		}
	}
	plan.choosePath(source, c.namespace+"/"+name, o.into != "")
	plan.cluster.SetName(name)
	if existing != nil && existing.Metadata.Annotations[accountsAnnotation] != "" {
		annotations := map[string]string{}
		maps.Copy(annotations, plan.cluster.GetAnnotations())
		annotations[accountsAnnotation] = existing.Metadata.Annotations[accountsAnnotation]
		plan.cluster.SetAnnotations(annotations)
	}
	if text := describeReplacedContinuation(specOf(plan.cluster), c.namespace, name); text != "" && o.into == "" {
		plan.note("%s", text)
	} else if manifest == nil && o.into == "" {
		plan.note("If your manifest has continueFrom, wait for the new cluster's first backup, and run this before you apply it: "+
			`kubectl -n %s patch etcdcluster %s --type merge -p '{"spec":{"bootstrap":null}}'`, c.namespace, name)
	}
	if err := setBootstrap(plan.cluster, source); err != nil {
		return err
	}
	if err := s.followMove(ctx, c, plan, source, o); err != nil {
		return err
	}
	if existing == nil && source.archivedAt != "" {
		plan.note("Warning: %s was still being archived at %s. If that cluster is running, this creates a second one; "+
			"the manual says how to rehearse a recovery safely.", source.folder, formatStoredTime(source.archivedAt))
	}
	if err := s.review(ctx, c, plan, source, o); err != nil || o.dryRun {
		return err
	}
	for _, one := range plan.dependents {
		if _, err := c.create(ctx, storedKinds[one.GetKind()], one.Object); err != nil {
			return err
		}
		fmt.Fprintf(s.out, "%s/%s created\n", strings.ToLower(one.GetKind()), one.GetName())
	}
	if _, err := c.create(ctx, clusters, plan.cluster.Object); err != nil {
		return err
	}
	fmt.Fprintf(s.out, "etcdcluster/%s created from %s\n", name, printable(source.description))
	enabled, _, _ := unstructured.NestedBool(plan.cluster.Object, "spec", "auth", "enabled")
	mayHaveHadAuth := existing == nil || existing.needsLogin() || !isInFolder(source.folder, c.namespace+"/"+from)
	if !enabled && !plan.isStored && mayHaveHadAuth {
		fmt.Fprintf(s.err, "Users and the authentication setting are those of the last full backup. If the cluster had "+
			"authentication, run:\n  %s\n", enableAuthCommand(c.namespace, name))
	}
	if !o.wait {
		return nil
	}
	return s.followCluster(ctx, c, name, o.timeout, awaitNewCluster)
}

// choosePath decides what the manifest restores if it is applied again. With a UID in its path, that is the source's data,
// which suits a copy. Without one, a cluster that has moved gets its own newest state.
func (plan *rebuild) choosePath(source restoreSource, ownFolder string, isCopy bool) {
	found := source.newest
	if found == nil || found.Folder == "" {
		return
	}
	isOwn := source.folder == ownFolder
	if restoresByClock(plan.cluster) || (isCopy && !isOwn) || strings.Count(source.folder, "/") != 1 {
		source.fields["path"] = found.Folder
		if !isCopy {
			plan.note("spec.bootstrap.restore names %s, so applying this manifest again restores that cluster's data, without "+
				"later writes. After a loss, use `kubectl quorate restore` instead.", found.Folder)
		}
	} else if !isOwn {
		plan.note("If %s was restored from %s before, its own backups in this store count too. To ignore them, use --path %s.",
			ownFolder, source.folder, found.Folder)
	}
}

// followMove is for a source that has handed its data over. The operator gives that data only to a cluster that names the
// handover, and only the target of the move may do so.
func (s *session) followMove(ctx context.Context, c *client, plan *rebuild, source restoreSource, o restoreOptions) error {
	found, own := source.newest, c.namespace+"/"+plan.cluster.GetName()
	if found == nil || found.Handover == "" || source.fields["path"] != source.folder {
		return nil
	}
	from, err := chooseStore(ctx, c, source.storeName)
	if err != nil {
		return err
	}
	state, err := s.readHandover(ctx, c, from, source.folder, found.Handover, o.timeout)
	has := func(name string) bool {
		return slices.ContainsFunc(state.Receipts, func(one handoverReceipt) bool { return folderAbove(one.Folder) == name })
	}
	switch {
	case err != nil:
		return err
	case has(own) || (len(state.Receipts) == 0 && own == source.folder):
		mapAt(specOf(plan.cluster), "bootstrap")["handover"] = found.Handover
		plan.note("Warning: %s was handed over as %s, and this cluster takes the place of that move's target. "+
			"If the target still runs, both accept writes.", source.folder, found.Handover)
	case len(state.Receipts) == 0:
		return fmt.Errorf("%s has offered its data as %s, and no cluster has taken it; finish the move, or restore a copy with --path %s",
			source.folder, found.Handover, found.Folder)
	case !has(source.folder):
		return fmt.Errorf("%s has moved to %s; restore that cluster with --path %[2]s, or the state before the move with --path %s",
			source.folder, folderAbove(state.Receipts[0].Folder), found.Folder)
	}
	return nil
}

// restoresByClock is true for an image of 0.4, which takes the folder with the latest object, even that of a rehearsal.
// Older clusters are restored with the operator's image.
func restoresByClock(manifest *unstructured.Unstructured) bool {
	release, _, _ := unstructured.NestedString(manifest.Object, "spec", "version")
	tag, _, _ := unstructured.NestedString(manifest.Object, "spec", "image", "tag")
	return strings.HasPrefix(release, "0.4.") || strings.HasPrefix(strings.TrimPrefix(tag, "v"), "0.4.")
}

// awaitNewCluster ends the wait if the operator has found other data, or cannot read the source.
func awaitNewCluster(c *cluster) progress {
	if choices := c.Status.Choices; len(choices) > 0 && choices[0].followsLoss() {
		return progress{err: fmt.Errorf("EtcdCluster %s needs a decision (%s); to choose: %s", c.Metadata.Name, clusterProgress(c),
			clusterApproval(c).command(c.Metadata.Namespace))}
	}
	return readiness(c)
}

// readManifests takes the newest manifests even for an earlier state, so that a deleted user does not come back.
func (s *session) readManifests(ctx context.Context, c *client, source restoreSource, timeout time.Duration) (*resolution, error) {
	if source.folder == "" {
		return nil, nil
	}
	found := source.newest
	if found == nil {
		from, err := chooseStore(ctx, c, source.storeName)
		if err != nil {
			return nil, err
		}
		if found, err = s.resolve(ctx, c, from, source.folder, nil, timeout); err != nil {
			return nil, err
		}
	}
	if found.ManifestsProblem != "" {
		return nil, errors.New(found.ManifestsProblem)
	}
	return found, nil
}

// planRebuild takes the manifests that are stored beside the source, or else the defaults.
func (s *session) planRebuild(ctx context.Context, c *client, name string, source restoreSource, o restoreOptions) (*rebuild, error) {
	note := "The cluster gets the defaults, because there is no terminal to ask on. To use the stored manifests, add --yes."
	if s.usesStoredManifests(o) {
		found, err := s.readManifests(ctx, c, source, o.timeout)
		if err != nil && !errors.Is(err, errOlderOperator) {
			return nil, fmt.Errorf("read the stored manifests: %w; to use your own, add -f", err)
		}
		if found == nil {
			found = &resolution{}
		}
		if stored := moveManifests(found.Manifests.Items, name); stored != nil {
			stored.note("These settings were stored at %s. Later changes, such as a raised quota, are not included.",
				cmp.Or(formatStoredTime(found.ManifestsTime), "an unknown time"))
			return stored, stored.fitInto(ctx, c, source.storeName)
		}
		note = "The store has no manifests for this backup, so the cluster gets the defaults: no archive, backup schedule, " +
			"EtcdUser or EtcdRole. To use your own manifest, add -f."
	}
	var whole catalog
	if o.backupName == "" {
		from, err := chooseStore(ctx, c, source.storeName)
		if err != nil {
			return nil, err
		}
		if whole, err = s.readCatalog(ctx, c, from, o.timeout); err != nil {
			return nil, err
		}
	}
	for _, one := range whole.below(cmp.Or(source.folder, o.path)).Backups {
		source.sizeBytes = max(source.sizeBytes, one.SizeBytes)
	}
	return &rebuild{cluster: defaultCluster(cmp.Or(whole.version, version), source.sizeBytes), isDefault: true, notes: []string{note}}, nil
}

func enableAuthCommand(namespace, name string) string {
	return fmt.Sprintf(`kubectl -n %s patch etcdcluster %s --type merge -p '{"spec": {"auth": {"enabled": true}}}'`, namespace, name)
}

// setBootstrap keeps only adopt: false. With adopt: true, old PVCs would silently take the place of the backup.
func setBootstrap(manifest *unstructured.Unstructured, source restoreSource) error {
	spec, isMap := manifest.Object["spec"].(map[string]any)
	if !isMap {
		return errors.New("the EtcdCluster has no spec")
	}
	bootstrap := map[string]any{"restore": source.fields}
	if adopt, found, _ := unstructured.NestedBool(spec, "bootstrap", "adopt"); found && !adopt {
		bootstrap["adopt"] = false
	}
	spec["bootstrap"] = bootstrap
	delete(spec, "handover")
	return nil
}

// describeReplacedContinuation is for a spec whose bootstrap the plugin replaces. It is empty without continueFrom.
// kubectl apply and Helm would keep the plugin's restore, and the API server refuses a spec with both.
func describeReplacedContinuation(spec map[string]any, namespace, name string) string {
	source := mapAt(spec, "bootstrap", "continueFrom")
	if source == nil {
		return ""
	}
	value, _ := json.Marshal(source) // it was read as JSON
	return fmt.Sprintf("The new cluster has spec.bootstrap.restore in place of continueFrom. Once it has a backup, and before you "+
		`apply your manifest again, run: kubectl -n %s patch etcdcluster %s --type merge -p `+
		`'{"spec":{"bootstrap":{"restore":null,"handover":null,"continueFrom":%s}}}'`, namespace, name, value)
}

// defaultCluster leaves room for the database to double.
func defaultCluster(version string, sizeBytes int64) *unstructured.Unstructured {
	const gib = 1 << 30
	spec := map[string]any{"version": version}
	if size := (sizeBytes + gib - 1) / gib; size > 3 {
		spec["storage"] = map[string]any{"size": fmt.Sprintf("%dGi", 3*size)}
		spec["config"] = map[string]any{"quotaBackend": fmt.Sprintf("%dGi", 2*size)}
	}
	return &unstructured.Unstructured{Object: newManifest("EtcdCluster", "restored", "", spec)}
}

// copyCluster takes the spec without what belongs to the original alone: its address, and its claim to be kept.
func copyCluster(ctx context.Context, c *client, name string) (*unstructured.Unstructured, error) {
	original, err := get[struct {
		Spec   map[string]any
		Status struct{ Voters float64 }
	}](ctx, c, clusters, name)
	if err != nil {
		return nil, err
	}
	spec := original.Spec
	if spec["replicas"] == 0.0 {
		spec["replicas"] = original.Status.Voters
	}
	for _, field := range []string{"archive", "deletion", "deletionProtection"} {
		delete(spec, field)
	}
	dropAddress(spec)
	makeStartable(spec)
	return &unstructured.Unstructured{Object: newManifest("EtcdCluster", name, "", spec)}, nil
}

// dropAddress is for a cluster with another name than the one that the spec was written for.
func dropAddress(spec map[string]any) {
	delete(spec, "services")
	delete(spec, "connectionSecret")
	if mode, _, _ := unstructured.NestedString(spec, "tls", "mode"); mode == "Secrets" {
		delete(spec, "tls") // those certificates do not name the new cluster
	}
}

func makeStartable(spec map[string]any) {
	if replicas, _ := spec["replicas"].(float64); replicas == 0 {
		delete(spec, "replicas")
	}
	delete(spec, "paused")
	delete(spec, "handover")
	delete(spec, "bootstrap")
}

// readClusterManifest returns the EtcdCluster with one of the two names from a file of YAML documents or JSON.
func (s *session) readClusterManifest(file, from, name string) (*unstructured.Unstructured, error) {
	input := s.in
	if file != "-" {
		opened, err := os.Open(file)
		if err != nil {
			return nil, err
		}
		defer opened.Close()
		input = opened
	}
	decoder := yaml.NewYAMLOrJSONDecoder(transform.NewReader(input, unicode.BOMOverride(unicode.UTF8.NewDecoder())), 4096)
	for {
		var document unstructured.Unstructured
		if err := decoder.Decode(&document.Object); errors.Is(err, io.EOF) {
			return nil, fmt.Errorf("%s has no EtcdCluster named %s", file, name)
		} else if err != nil {
			return nil, fmt.Errorf("read %s: %w", file, err)
		}
		if document.GetKind() == "EtcdCluster" && (document.GetName() == name || document.GetName() == from) {
			return withoutState(&document), nil
		}
	}
}

// withoutState drops what an exported manifest says about the old cluster, whose identity is in its annotations.
func withoutState(exported *unstructured.Unstructured) *unstructured.Unstructured {
	fresh := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": exported.GetAPIVersion(), "kind": exported.GetKind(), "spec": exported.Object["spec"]}}
	fresh.SetLabels(exported.GetLabels())
	annotations := exported.GetAnnotations()
	maps.DeleteFunc(annotations, func(key, _ string) bool {
		return strings.HasPrefix(key, "quorate.dev/") && key != accountsAnnotation
	})
	fresh.SetAnnotations(annotations)
	return fresh
}
