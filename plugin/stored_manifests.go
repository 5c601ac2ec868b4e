package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Whoever can write to the bucket can write its manifests, so no other kind is ever created from them.
var storedKinds = map[string]resource{
	"EtcdCluster": clusters, "EtcdRole": roles, "EtcdUser": users, "EtcdBackupSchedule": schedules}

// rebuild is the objects that a restore creates for a new cluster.
type rebuild struct {
	cluster    *unstructured.Unstructured
	dependents []*unstructured.Unstructured
	isStored   bool // the objects come from the store
	isDefault  bool // there are no manifests
	notes      []string
}

// objects has the cluster last, so that an interrupted command can be repeated.
func (r *rebuild) objects() []*unstructured.Unstructured {
	return append(slices.Clone(r.dependents), r.cluster)
}

func (r *rebuild) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.notes, text) {
		r.notes = append(r.notes, text)
	}
}

func specOf(manifest *unstructured.Unstructured) map[string]any {
	spec, _ := manifest.Object["spec"].(map[string]any)
	return spec
}

// moveManifests adapts stored manifests to the cluster's new name. It returns nil if they have no EtcdCluster.
func moveManifests(items []map[string]any, name string) *rebuild {
	r := &rebuild{isStored: true}
	for _, item := range items {
		stored := &unstructured.Unstructured{Object: item}
		if stored.GetKind() == "EtcdBackupStore" {
			continue // it would say where credentials and backups are sent
		}
		if omitted := stored.GetAnnotations()["quorate.dev/omitted"]; omitted != "" {
			r.note("%s %s was stored without these settings, which may hold credentials: %s.", stored.GetKind(), stored.GetName(), omitted)
		}
		_, known := storedKinds[stored.GetKind()]
		isCluster := stored.GetKind() == "EtcdCluster"
		fresh := withoutState(stored)
		fresh.SetName(stored.GetName())
		switch {
		case !known || stored.GetAPIVersion() != apiVersion || specOf(stored) == nil || (isCluster && r.cluster != nil):
			r.note("The stored %s %s is ignored, because it is not part of the cluster.", stored.GetKind(), stored.GetName())
		case isCluster:
			r.cluster = fresh
		default:
			r.dependents = append(r.dependents, fresh)
		}
	}
	if r.cluster == nil {
		return nil
	}
	oldName := r.cluster.GetName()
	r.cluster.SetName(name)
	makeStartable(specOf(r.cluster))
	if oldName != name {
		dropAddress(specOf(r.cluster))
	}
	for _, one := range r.dependents {
		// A schedule for several clusters stays one, unless it would then exist twice.
		if spec := specOf(one); spec["clusterSelector"] == nil || oldName != name {
			delete(spec, "clusterSelector")
			spec["clusterRef"] = localRef(name)
		}
		if oldName != name {
			renameDependent(one, oldName, name)
		}
	}
	return r
}

// renameDependent avoids the names of the original's objects, which may be in the same namespace. Logins stay the same.
func renameDependent(manifest *unstructured.Unstructured, oldCluster, newCluster string) {
	renamed := func(name string) string {
		if name == oldCluster {
			return newCluster
		}
		return newCluster + "-" + strings.TrimPrefix(name, oldCluster+"-")
	}
	if spec := specOf(manifest); manifest.GetKind() == "EtcdUser" {
		login, _ := spec["name"].(string)
		spec["name"] = cmp.Or(login, manifest.GetName())
		granted, _ := spec["roles"].([]any)
		for i, role := range granted {
			if role != "root" {
				granted[i] = renamed(fmt.Sprint(role))
			}
		}
	}
	manifest.SetName(renamed(manifest.GetName()))
}

// fitInto compares the stored manifests with the namespace. source is the store that they come from.
func (r *rebuild) fitInto(ctx context.Context, c *client, source string) error {
	var missing []*unstructured.Unstructured
	for _, one := range r.dependents {
		_, err := get[object](ctx, c, storedKinds[one.GetKind()], one.GetName())
		if apierrors.IsNotFound(err) {
			missing = append(missing, one)
		} else if err != nil {
			return err
		} else {
			r.note("%s %s exists already, and is left as it is.", one.GetKind(), one.GetName())
		}
	}
	r.dependents = missing
	storeNames, err := listNames(ctx, c, stores)
	if err != nil {
		return err
	}
	for _, one := range r.objects() {
		r.replaceMissingStores(specOf(one), storeNames, source)
		for _, name := range secretsNamedBy(specOf(one)) {
			if lacksSecret(ctx, c, name) {
				r.note("Secret %s is missing. Create it: %s %s needs it.", name, one.GetKind(), one.GetName())
			}
		}
	}
	mode, _, _ := unstructured.NestedString(specOf(r.cluster), "tls", "mode")
	if ca := r.cluster.GetName() + "-ca"; (mode == "" || mode == "SelfSigned") && lacksSecret(ctx, c, ca) {
		r.note("Secret %s is missing, so the cluster gets a new CA, and clients need new certificates.", ca)
	}
	r.checkRootSecret(ctx, c)
	for _, one := range r.dependents {
		spec, secret := specOf(one), one.GetName()+"-connection"
		generated := one.GetKind() == "EtcdUser" && spec["passwordSecretRef"] == nil && spec["clientCertificate"] == nil
		if generated && lacksSecret(ctx, c, secret) {
			r.note("Secret %s is missing, so EtcdUser %s gets a new password.", secret, one.GetName())
		}
	}
	return nil
}

// checkRootSecret follows RestoredLoginOf in operator/model/trust.h.
func (r *rebuild) checkRootSecret(ctx context.Context, c *client) {
	spec, secret := specOf(r.cluster), r.cluster.GetName()+"-root"
	logsIn := textAt(spec, "tls", "mode") == "None" && mapAt(spec, "auth")["useRootPassword"] == true
	if (!logsIn && mapAt(spec, "auth")["enabled"] != true) || !lacksSecret(ctx, c, secret) {
		return
	}
	isOld := textAt(spec, "server") == "Etcd" || isOlderRelease(textAt(spec, "version"), "0.7") ||
		isOlderRelease(strings.TrimPrefix(textAt(spec, "image", "tag"), "v"), "0.7")
	if logsIn && isOld {
		r.note("Secret %s is missing. Create it with the password that root has in the backup, or restore with Quorate 0.7 or later.", secret)
	} else {
		r.note("Secret %s is missing, so root gets a new password.", secret)
	}
}

// A user who may not read Secrets can still restore.
func lacksSecret(ctx context.Context, c *client, name string) bool {
	_, err := get[object](ctx, c, secrets, name)
	return apierrors.IsNotFound(err)
}

// replaceMissingStores keeps backups running if the stores have other names now, or only the off-site copy is left.
func (r *rebuild) replaceMissingStores(spec map[string]any, storeNames []string, source string) {
	for _, section := range []any{spec, spec["archive"], spec["update"], spec["deletion"]} {
		fields, _ := section.(map[string]any)
		for _, field := range []string{"storeRef", "backupStoreRef"} {
			if name := nameIn(fields[field]); name != "" && !slices.Contains(storeNames, name) {
				r.note("EtcdBackupStore %s does not exist, so %s takes its place.", name, source)
				fields[field] = localRef(source)
			}
		}
		second := nameIn(fields["copyStoreRef"])
		if second != "" && (!slices.Contains(storeNames, second) || second == nameIn(fields["storeRef"])) {
			r.note("There is no second store, so copyStoreRef %s is left out.", second)
			delete(fields, "copyStoreRef")
		}
	}
}

func nameIn(reference any) string {
	fields, _ := reference.(map[string]any)
	name, _ := fields["name"].(string)
	return name
}

func secretsNamedBy(spec map[string]any) []string {
	pullSecrets, _, _ := unstructured.NestedSlice(spec, "image", "pullSecrets")
	certificates, _, _ := unstructured.NestedMap(spec, "tls", "secrets")
	var names []string
	for _, reference := range slices.AppendSeq(append(pullSecrets, spec["passwordSecretRef"]), maps.Values(certificates)) {
		if name := nameIn(reference); name != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
