package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// movePlan is what a move does at the target. Making it changes nothing.
type movePlan struct {
	// Each object comes after those that it needs, so the EtcdCluster is the last.
	storeCopies, copies []*objectCopy
	staleAccounts       []staleAccount
	notes, problems     []string
}

// staleAccount is an EtcdUser or EtcdRole that only the target has. It would give a revoked user access again.
type staleAccount struct {
	object
	kind string
}

func (p *movePlan) allCopies() []*objectCopy { return slices.Concat(p.storeCopies, p.copies) }

func appendNew(texts []string, text string) []string {
	if text == "" || slices.Contains(texts, text) {
		return texts
	}
	return append(texts, text)
}

func (p *movePlan) note(format string, args ...any) {
	p.notes = appendNew(p.notes, fmt.Sprintf(format, args...))
}

func (p *movePlan) problem(format string, args ...any) {
	p.problems = appendNew(p.problems, fmt.Sprintf(format, args...))
}

func (p *movePlan) refusal() error {
	if len(p.problems) == 0 {
		return nil
	}
	return errors.New("the cluster cannot move yet:\n  - " + strings.Join(p.problems, "\n  - "))
}

// movePlanner goes on after a problem, so that the user learns of all of them at once.
type movePlanner struct {
	*move
	*movePlan
	lacksNamespace bool
}

func (m *move) plan(ctx context.Context) (*movePlan, error) {
	p := &movePlanner{move: m, movePlan: &movePlan{}}
	source, err := get[map[string]any](ctx, m.from.client, clusters, m.name)
	if err != nil {
		return nil, err
	}
	manifest, err := m.targetManifest(*source, p.movePlan)
	if err != nil {
		return nil, err
	}
	spec := specOf(manifest)
	through, err := chooseStoreOf(ctx, m.from.client, m.source,
		cmp.Or(m.storeName, textAt(spec, "archive", "storeRef", "name"), textAt(spec, "deletion", "backupStoreRef", "name")))
	if err != nil {
		return nil, err
	}
	m.storeName = through.Metadata.Name
	spec["bootstrap"] = map[string]any{"handover": m.handover, "adoptIfPresent": true,
		"restore": map[string]any{"storeRef": localRef(m.storeName), "path": m.sourcePath(), "newest": true}}
	if m.target != nil { // the user may have corrected it
		waiting, err := get[map[string]any](ctx, m.to.client, clusters, m.name)
		if err != nil {
			return nil, err
		}
		spec = mapAt(*waiting, "spec")
	}
	p.checkSource(ctx)
	p.lacksNamespace = !p.require(ctx, "Namespace", namespaces, m.to.namespace)
	dependents := slices.Concat(p.findDependents(ctx, "EtcdRole", manifest), p.findDependents(ctx, "EtcdUser", manifest),
		p.findDependents(ctx, "EtcdBackupSchedule", manifest))
	p.addStores(ctx, spec, dependents)
	p.storeCopies, p.copies = p.copies, nil
	p.addClusterSecrets(ctx, spec)
	for _, one := range dependents {
		p.addDependent(ctx, one)
	}
	p.addCluster(ctx, manifest)
	p.checkClusterNeeds(ctx, spec)
	p.checkCapacity(ctx, spec)
	return p.movePlan, ctx.Err()
}

func (p *movePlanner) succeeded(at site, err error) bool {
	if err != nil {
		p.problem("In %s: %v", at, err)
	}
	return err == nil
}

// read returns nil if the object does not exist, or cannot be read.
func (p *movePlanner) read(ctx context.Context, at site, r resource, name string) map[string]any {
	found, err := find[map[string]any](ctx, at.client, r, name)
	if !p.succeeded(at, err) || found == nil {
		return nil
	}
	return *found
}

// add lets the API server check the write, with the user's permissions and the target's policies.
func (p *movePlanner) add(ctx context.Context, one *objectCopy) {
	action, theirs, err := one.compare(ctx, p.to)
	if p.succeeded(p.to, err) && action == refuseCopy {
		p.problem("%s exists at the target and differs from the source's. Delete it there, or make the two equal.", one)
	} else if err == nil && !p.lacksNamespace {
		p.succeeded(p.to, one.write(ctx, p.to, action, theirs, dryRun))
	}
	one.action = action
	if !slices.ContainsFunc(p.allCopies(), func(known *objectCopy) bool { return known.String() == one.String() }) {
		p.copies = append(p.copies, one)
	}
}

func (p *movePlanner) addCluster(ctx context.Context, manifest *unstructured.Unstructured) {
	one := &objectCopy{resource: clusters, wanted: manifest, content: []string{"spec"}, ifDifferent: always(keepTheirs)}
	if p.target != nil {
		p.add(ctx, one)
		return
	}
	p.copies = append(p.copies, one)
	if p.unrelated != nil {
		p.problem("The target has another EtcdCluster %s. If it is a trial or no longer needed: %s", p.name, p.to.deleteCommand(p.unrelated))
	}
	if p.lacksNamespace {
		return
	}
	// The API server validates an object before it looks for one with the same name.
	if err := one.write(ctx, p.to, createCopy, nil, dryRun); err != nil && !apierrors.IsAlreadyExists(err) {
		p.problem("The target, which needs the CRDs of 0.6 or later, rejects the EtcdCluster: %v", err)
	}
}

func (p *movePlanner) refersToCluster(dependent map[string]any) bool {
	return textAt(dependent, "spec", "clusterRef", "name") == p.name
}

func (p *movePlanner) selectsSource(dependent map[string]any) bool {
	for key, value := range mapAt(dependent, "spec", "clusterSelector", "matchLabels") {
		if own, isSet := p.source.Metadata.Labels[key]; !isSet || own != value {
			return false
		}
	}
	return mapAt(dependent, "spec", "clusterSelector") != nil
}

// findDependents returns the source's objects of one kind, and notes those that only the target has.
func (p *movePlanner) findDependents(ctx context.Context, kind string, cluster *unstructured.Unstructured) (found []*unstructured.Unstructured) {
	ours, err := list[map[string]any](ctx, p.from.client, storedKinds[kind], "")
	p.succeeded(p.from, err)
	for _, one := range ours {
		if (p.refersToCluster(one) || p.selectsSource(one)) && textAt(one, "metadata", "deletionTimestamp") == "" {
			found = append(found, p.portable(kind, one))
			for key, value := range mapAt(one, "spec", "clusterSelector", "matchLabels") { // even a tool's label must stay
				_ = unstructured.SetNestedField(cluster.Object, value, "metadata", "labels", key)
			}
		}
	}
	theirs, err := list[struct {
		object
		Spec struct{ ClusterRef reference }
	}](ctx, p.to.client, storedKinds[kind], "")
	p.succeeded(p.to, err)
	for _, one := range theirs {
		isCopy := slices.ContainsFunc(found, func(own *unstructured.Unstructured) bool { return own.GetName() == one.Metadata.Name })
		switch {
		case isCopy || one.Spec.ClusterRef.Name != p.name:
		case kind == "EtcdBackupSchedule":
			p.note("The target's own EtcdBackupSchedule %s backs the cluster up too.", one.Metadata.Name)
		default:
			p.staleAccounts = append(p.staleAccounts, staleAccount{one.object, kind})
		}
	}
	return found
}

func (p *movePlanner) addDependent(ctx context.Context, manifest *unstructured.Unstructured) {
	if spec := specOf(manifest); spec["passwordSecretRef"] != nil {
		key := cmp.Or(textAt(spec, "passwordSecretRef", "key"), "password")
		p.addCredential(ctx, nameIn(spec["passwordSecretRef"]), key)
	} else if manifest.GetKind() == "EtcdUser" && spec["clientCertificate"] == nil {
		p.addCredential(ctx, manifest.GetName()+"-connection", "password")
	}
	p.add(ctx, &objectCopy{resource: storedKinds[manifest.GetKind()], wanted: manifest, content: []string{"spec"},
		ifDifferent: func(theirs map[string]any) copyAction {
			switch {
			case p.refersToCluster(theirs):
				return replaceTheirs
			case p.selectsSource(theirs):
				return keepTheirs
			}
			return refuseCopy
		}})
}

func isGenerated(secret map[string]any) bool {
	return textAt(secret, "metadata", "labels", "app.kubernetes.io/managed-by") == "quorate-operator"
}

// addCredential copies a CA or a password that clients rely on, if the source has it. Only what an operator has generated
// for the same purpose is replaced, because other applications may use a Secret of the user's.
func (p *movePlanner) addCredential(ctx context.Context, name, key string) {
	ours := p.read(ctx, p.from, secrets, name)
	if ours == nil {
		return
	}
	p.add(ctx, &objectCopy{resource: secrets, wanted: p.portable("Secret", ours), content: []string{"data", key},
		ifDifferent: func(theirs map[string]any) copyAction {
			owner := []string{"metadata", "labels", "quorate.dev/cluster"}
			if !isGenerated(theirs) || textAt(theirs, owner...) != textAt(ours, owner...) {
				return refuseCopy
			}
			if p.target != nil && key == "tls.crt" {
				p.problem("The target was created with another CA in Secret %s, which clients would reject. Abort the move, and start it again.", name)
			}
			return replaceTheirs
		}})
}

// addSiteSecret copies a Secret of which the target may have its own, such as a registry's login. It returns the one to be used.
func (p *movePlanner) addSiteSecret(ctx context.Context, name string) map[string]any {
	ours, theirs := p.read(ctx, p.from, secrets, name), p.read(ctx, p.to, secrets, name)
	if ours != nil {
		p.add(ctx, &objectCopy{resource: secrets, wanted: p.portable("Secret", ours), content: []string{"data"}, ifDifferent: always(keepTheirs)})
	} else if theirs == nil {
		p.problem("Secret %s is missing on both sides. Create it at the target.", name)
	}
	if theirs != nil {
		return theirs
	}
	return ours
}

func (p *movePlanner) addClusterSecrets(ctx context.Context, spec map[string]any) {
	p.addCredential(ctx, p.name+"-ca", "tls.crt")
	p.addCredential(ctx, p.name+"-client-ca", "tls.crt")
	p.addCredential(ctx, p.name+"-root", "password")
	for _, name := range secretsNamedBy(spec) {
		if secret := p.addSiteSecret(ctx, name); name == textAt(spec, "tls", "secrets", "server", "name") {
			p.checkServerCertificate(name, secret)
		}
	}
	p.addPodNeeds(ctx, "", mapAt(spec, "pod", "spec"))
}

// addPodNeeds copies the Secrets that a pod's or a store's spec refers to, and checks that the target has the other objects.
func (p *movePlanner) addPodNeeds(ctx context.Context, field string, value any) {
	switch typed := value.(type) {
	case []any:
		for _, item := range typed {
			p.addPodNeeds(ctx, field, item)
		}
	case map[string]any:
		name := cmp.Or(textAt(typed, "secretName"), textAt(typed, "name"))
		isSecret := strings.HasSuffix(field, "SecretRef") || slices.Contains([]string{"secret", "secretRef", "secretKeyRef", "imagePullSecrets"}, field)
		switch {
		case name == "" || typed["optional"] == true:
		case isSecret && !isGenerated(p.read(ctx, p.from, secrets, name)):
			p.addSiteSecret(ctx, name)
		case strings.HasPrefix(field, "configMap"):
			p.require(ctx, "ConfigMap", coreResource("configmaps"), name)
		}
		for _, inner := range slices.Sorted(maps.Keys(typed)) {
			p.addPodNeeds(ctx, inner, typed[inner])
		}
	case string:
		switch field {
		case "serviceAccountName":
			p.require(ctx, "ServiceAccount", coreResource("serviceaccounts"), typed)
		case "claimName":
			p.require(ctx, "PersistentVolumeClaim", coreResource("persistentvolumeclaims"), typed)
		}
	}
}

func storesNamedBy(spec map[string]any, names []string) []string {
	for _, section := range []map[string]any{spec, mapAt(spec, "archive"), mapAt(spec, "update"), mapAt(spec, "deletion")} {
		for _, field := range []string{"storeRef", "backupStoreRef", "copyStoreRef"} {
			names = appendNew(names, nameIn(section[field]))
		}
	}
	return names
}

// addStores keeps a store that the target has, because its endpoint and its credentials may have to differ.
func (p *movePlanner) addStores(ctx context.Context, spec map[string]any, dependents []*unstructured.Unstructured) {
	names := storesNamedBy(spec, []string{p.storeName})
	for _, one := range dependents {
		names = storesNamedBy(specOf(one), names)
	}
	for _, name := range names {
		ours, theirs := p.read(ctx, p.from, stores, name), p.read(ctx, p.to, stores, name)
		if ours == nil {
			p.require(ctx, "EtcdBackupStore", stores, name)
			continue
		}
		if theirs == nil && name == p.storeName && mapAt(ours, "spec", "pvc") != nil {
			p.problem("EtcdBackupStore %s is a PVC, which the target cannot mount. Choose a bucket with --store.", name)
			continue
		}
		if theirs == nil {
			theirs = ours
		}
		p.addPodNeeds(ctx, "", theirs["spec"])
		p.add(ctx, &objectCopy{resource: stores, wanted: p.portable("EtcdBackupStore", ours), content: []string{"spec"}, ifDifferent: always(keepTheirs)})
		if name == p.storeName {
			p.checkSameStore(ctx, mapAt(ours, "spec"), mapAt(theirs, "spec"))
		}
	}
}
