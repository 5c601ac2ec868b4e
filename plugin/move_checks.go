package main

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func (p *movePlanner) checkSource(ctx context.Context) {
	source, status := p.source, p.source.Status
	if err := p.from.patchSpec(ctx, clusters, source.object, p.sourcePatch(), dryRun); err != nil {
		p.problem("The source, which needs the CRDs of 0.6 or later, rejects spec.handover: %v", err)
	}
	if source.isHandingOver() {
		return
	}
	versions := []string{status.CurrentVersion}
	for _, member := range status.Members {
		versions = append(versions, member.Version)
	}
	if source.runsEtcd() || slices.ContainsFunc(versions, func(one string) bool { return isOlderRelease(one, "0.6") }) {
		p.problem("The source's members cannot be closed to writes. Update them to Quorate 0.6 or later.")
	}
	if source.Spec.Paused {
		p.problem("The source is paused. Remove spec.paused.")
	}
	// During these, the spec and the CA's Secret do not describe what clients use.
	changes := []string{"Restore", "Migrate", "SwitchTLS", "RotateCA"}
	switch {
	case source.Metadata.DeletionTimestamp != nil:
		p.problem("The source is being deleted. Restore it from its backups instead.")
	case !source.hasFormed() || (!status.Conditions.isTrue("Available") && status.Phase != "Hibernated"):
		p.problem("The source neither serves nor hibernates (%s). Repair it first.", clusterState(source))
	case status.Operation != nil && slices.Contains(changes, status.Operation.Type):
		p.problem("The source is in the operation %s. Wait until that has finished.", status.Operation.Type)
	case status.Update.AwaitedApproval != "" || status.Update.Failed != "":
		p.problem("The source's spec has an update that has failed or waits for approval. Finish or revert it.")
	}
}

// mayRead is for what the role edit cannot see. The target's first pod still tests most of it before writes end.
func (p *movePlanner) mayRead(what string, err error) bool {
	if apierrors.IsForbidden(err) {
		p.note("Not checked, because you may not read it at the target: %s.", what)
		return false
	}
	return p.succeeded(p.to, err)
}

// require returns false if the target is known to lack the object. An empty name requires nothing.
func (p *movePlanner) require(ctx context.Context, kind string, r resource, name string) bool {
	if name == "" {
		return true
	}
	err := p.to.request("GET", r).Name(name).Do(ctx).Error()
	if apierrors.IsNotFound(err) {
		p.problem("The target has no %s %s. Create it.", kind, name)
		return false
	}
	p.mayRead(kind+" "+name, err)
	return true
}

func (p *movePlanner) checkClusterNeeds(ctx context.Context, spec map[string]any) {
	p.require(ctx, "PriorityClass", resource{"/apis/scheduling.k8s.io/v1", "priorityclasses", true}, textAt(spec, "scheduling", "priorityClassName"))
	if len(mapAt(spec, "services", "client", "annotations")) > 0 {
		p.note("Both Services get the annotations of spec.services. If they claim an address or a DNS name, remove them with --patch.")
	}
	if textAt(spec, "tls", "mode") != "CertManager" {
		return
	}
	issuer := mapAt(spec, "tls", "issuerRef")
	kind := textAt(issuer, "kind")
	if plural := map[string]string{"Issuer": "issuers", "ClusterIssuer": "clusterissuers"}[kind]; plural != "" && issuer["group"] == "cert-manager.io" {
		p.require(ctx, kind, resource{"/apis/cert-manager.io/v1", plural, kind == "ClusterIssuer"}, nameIn(issuer))
	}
	p.note("Clients keep their certificates only if %s %s has the same CA at the target.", kind, nameIn(issuer))
}

// checkServerCertificate leaves other defects to the target's operator, which reports them before it starts a pod.
func (p *movePlanner) checkServerCertificate(name string, secret map[string]any) {
	text, _ := base64.StdEncoding.DecodeString(textAt(secret, "data", "tls.crt"))
	block, _ := pem.Decode(text)
	if block == nil {
		return
	}
	host := p.name + "-client." + p.to.namespace + ".svc"
	if certificate, err := x509.ParseCertificate(block.Bytes); err == nil && certificate.VerifyHostname(host) != nil {
		p.problem("The certificate in Secret %s is not valid for %s. Create the Secrets of tls.secrets at the target, for the new names.", name, host)
	}
}

func bucketOf(spec map[string]any) string {
	for _, backend := range []string{"s3", "gcs", "azure"} {
		if fields := mapAt(spec, backend); fields != nil {
			return backend + "://" + path.Join(textAt(fields, "account"), textAt(fields, "container"), textAt(fields, "bucket"), textAt(fields, "prefix"))
		}
	}
	return "a PVC"
}

// checkSameStore compares the specs of the two stores. Each side must be able to read what the other writes.
func (p *movePlanner) checkSameStore(ctx context.Context, ours, theirs map[string]any) {
	if bucketOf(ours) != bucketOf(theirs) {
		p.problem("EtcdBackupStore %s is %s at the source, and %s at the target. Choose a store that both share with --store.",
			p.storeName, bucketOf(ours), bucketOf(theirs))
	}
	if (ours["encryption"] == nil) != (theirs["encryption"] == nil) || textAt(ours, "encryption", "key") != textAt(theirs, "encryption", "key") {
		p.problem("EtcdBackupStore %s has another encryption key at the target. Give both the same spec.encryption.", p.storeName)
	}
	ourName, theirName := textAt(ours, "encryption", "secretRef", "name"), textAt(theirs, "encryption", "secretRef", "name")
	if ourName == "" || theirName == "" {
		return
	}
	ourKeys, theirKeys := mapAt(p.read(ctx, p.from, secrets, ourName), "data"), mapAt(p.addSiteSecret(ctx, theirName), "data")
	for _, key := range slices.Sorted(maps.Keys(ourKeys)) {
		if ourKeys[key] != theirKeys[key] {
			p.problem("Secret %s at the target lacks the source's encryption key %s, or has another with that name. Copy the key.", theirName, key)
		}
	}
}

// checkSharedStore has both operators read the store, because equal specs can still mean two buckets.
func (m *move) checkSharedStore(ctx context.Context) error {
	ours, sourceErr := m.askAboutHandover(ctx, m.from)
	theirs, targetErr := m.askAboutHandover(ctx, m.to)
	if err := errors.Join(sourceErr, targetErr); err != nil {
		return err
	}
	if m.source.isHandingOver() {
		return nil // writes have ended, and the restore itself is the quickest check
	}
	if err := m.exchangeProbes(ctx, ours, theirs); err != nil {
		return err
	}
	known, err := m.resolve(ctx, m.from.client, ours.store, m.source.folder(), nil, m.timeout)
	if err != nil {
		return err
	}
	if len(known.Points) == 0 {
		if m.source.Spec.Replicas == 0 {
			return nil // no client waits for the move
		}
		if err := m.takeFirstBackup(ctx); err != nil {
			return err
		}
	}
	seen, err := m.resolve(ctx, m.to.client, theirs.store, m.source.folder(), nil, m.timeout)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", m.to, err)
	case seen.hasNoBackups():
		return fmt.Errorf("EtcdBackupStore %s in %s does not have the source's backups; give it the endpoint of the same bucket", m.storeName, m.to)
	case seen.Obstacle != nil && (len(seen.Points) == 0 || (known.Obstacle == nil && seen.Obstacle.Reason == "KeyMissing")):
		return fmt.Errorf("the target cannot restore the source's backups: %s", seen.Obstacle.Message)
	}
	return nil
}

// siteStore is the store of the move, as one site reaches it.
type siteStore struct {
	site      site
	store     *store
	hasProbes bool // the operator is of 0.7 or later
}

// exchangeProbes finds a bucket that is replicated in one direction or with a delay, where a side could miss the other's
// receipt or withdrawal.
func (m *move) exchangeProbes(ctx context.Context, source, target siteStore) error {
	if !source.hasProbes || !target.hasProbes {
		fmt.Fprintln(m.out, "Not checked, because it needs operators of 0.7 or later: that the source sees what the target writes to the store.")
		return nil
	}
	for _, step := range []struct {
		at             siteStore
		side, expected string
	}{{source, "source", "source"}, {target, "target", "source"}, {source, "source", "target"}} {
		state, err := m.readHandover(ctx, step.at.site.client, step.at.store, m.sourcePath(), m.handover, m.timeout, "--probe="+step.side)
		if err != nil {
			return fmt.Errorf("%s: %w", step.at.site, err)
		}
		if !slices.Contains(state.Probes, step.expected) {
			return fmt.Errorf("EtcdBackupStore %s in %s does not see what the %s writes; give both sides the same bucket, and not a replica",
				m.storeName, step.at.site, step.expected)
		}
	}
	return nil
}

// askAboutHandover also finds an operator of 0.5 or earlier, which refuses this query and would ignore the fields of a move.
func (m *move) askAboutHandover(ctx context.Context, at site) (siteStore, error) {
	found, err := m.awaitStoreCheck(ctx, at)
	if err != nil {
		return siteStore{}, err
	}
	state, err := m.readHandover(ctx, at.client, found, m.sourcePath(), m.handover, m.timeout)
	if err != nil {
		return siteStore{}, fmt.Errorf("%s needs an operator of 0.6 or later that can read the store: %w", at, err)
	}
	if len(state.Receipts) > 0 && at == m.from {
		return siteStore{}, fmt.Errorf("the cluster has already moved to %s; move or restore that one", state.Receipts[0].Folder)
	}
	return siteStore{at, found, state.Probes != nil}, nil
}

// awaitStoreCheck waits for the operator's own check, whose result may be older than the Secrets. An operator that does not
// run is left to the query.
func (m *move) awaitStoreCheck(ctx context.Context, at site) (found *store, err error) {
	name, looks := m.storeName, 0
	err = m.follow(ctx, m.timeout, "the check of EtcdBackupStore "+name, func() (_ progress, err error) {
		if found, err = get[store](ctx, at.client, stores, name); err != nil {
			return progress{}, err
		}
		looks++
		current := progress{text: fmt.Sprintf("Checking EtcdBackupStore %s in %s", name, at), done: looks > queryStartLooks}
		for _, kind := range []string{"Reachable", "Writable"} {
			if failed := found.Status.Conditions.find(kind); failed != nil && failed.Status == metav1.ConditionFalse {
				if current.text += ": " + failed.Message; current.done {
					current.err = fmt.Errorf("EtcdBackupStore %s in %s cannot be used: %s", name, at, failed.Message)
				}
				return current, nil
			}
		}
		current.done = current.done || found.Status.Conditions.isTrue("Writable")
		return current, nil
	})
	return found, err
}

func (m *move) takeFirstBackup(ctx context.Context) error {
	name, err := m.from.create(ctx, backups, newManifest("EtcdBackup", "", m.name, map[string]any{
		"clusterRef": localRef(m.name), "storeRef": localRef(m.storeName)}))
	if err != nil {
		return err
	}
	return m.follow(ctx, m.timeout, "EtcdBackup "+name, func() (progress, error) {
		found, err := get[backup](ctx, m.from.client, backups, name)
		if err != nil {
			return progress{}, err
		}
		if found.Status.Phase == "Failed" {
			return progress{err: fmt.Errorf("EtcdBackup %s failed: %s", name, found.Status.Message)}, nil
		}
		text := joinNonEmpty(": ", "Taking a first backup, to check that the target can read it", found.Status.Message)
		return progress{text: text, done: found.Status.Phase == "Completed"}, nil
	})
}
