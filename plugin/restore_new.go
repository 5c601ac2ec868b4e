package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
)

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
	if manifest == nil {
		manifest = defaultCluster(source)
	}
	manifest.SetName(name)
	manifest.SetNamespace(c.namespace)
	if err := setBootstrap(manifest, source); err != nil {
		return err
	}
	if o.dryRun {
		return s.printManifest(manifest.Object)
	}
	if _, err := c.create(ctx, clusters, manifest.Object); err != nil {
		return err
	}
	fmt.Fprintf(s.out, "etcdcluster/%s created from %s\n", name, printable(source.description))
	if enabled, _, _ := unstructured.NestedBool(manifest.Object, "spec", "auth", "enabled"); !enabled {
		fmt.Fprintf(s.err, "Users and the authentication setting are those of the last full backup. If the cluster had "+
			"authentication, run:\n  %s\n", enableAuthCommand(c.namespace, name))
	}
	if !o.wait {
		return nil
	}
	return s.followCluster(ctx, c, name, o.timeout)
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
	return nil
}

// defaultCluster leaves room for the database to double.
func defaultCluster(source restoreSource) *unstructured.Unstructured {
	const gib = 1 << 30
	spec := map[string]any{"version": version}
	if source.operatorVersion != "" {
		spec["version"] = source.operatorVersion
	}
	if size := (source.sizeBytes + gib - 1) / gib; size > 3 {
		spec["storage"] = map[string]any{"size": fmt.Sprintf("%dGi", 3*size)}
		spec["config"] = map[string]any{"quotaBackend": fmt.Sprintf("%dGi", 2*size)}
	}
	return &unstructured.Unstructured{Object: newManifest("EtcdCluster", "restored", "", spec)}
}

// copyCluster takes the spec without what belongs to the original alone: its address, and its claim to be kept.
func copyCluster(ctx context.Context, c *client, name string) (*unstructured.Unstructured, error) {
	original, err := get[struct{ Spec map[string]any }](ctx, c, clusters, name)
	if err != nil {
		return nil, err
	}
	spec := original.Spec
	for _, field := range []string{"services", "connectionSecret", "archive", "deletion", "deletionProtection", "paused"} {
		delete(spec, field)
	}
	if mode, _, _ := unstructured.NestedString(spec, "tls", "mode"); mode == "Secrets" {
		delete(spec, "tls") // those certificates do not name the new cluster
	}
	if replicas, _ := spec["replicas"].(float64); replicas == 0 {
		delete(spec, "replicas")
	}
	delete(spec, "bootstrap")
	return &unstructured.Unstructured{Object: newManifest("EtcdCluster", name, "", spec)}, nil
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
	maps.DeleteFunc(annotations, func(key, _ string) bool { return strings.HasPrefix(key, "quorate.dev/") })
	fresh.SetAnnotations(annotations)
	return fresh
}
