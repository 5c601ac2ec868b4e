package main

import (
	"net/http"
	"strings"
	"testing"
)

const (
	moveThere = "move c --to-context b --yes"
	moveBack  = "move c -n db --context b --to-context a --yes"
)

func TestAMoveCopiesWhatTheClusterNeedsBeforeItEndsWrites(t *testing.T) {
	all := newFakeSites(t)
	a, b := all.a, all.b
	a.run("move c --to-context b", 1, "Secret c-ca create", "nothing was changed")
	a.run("move c --to-namespace db --yes", 1, "the cluster itself")
	b.wrote()
	a.reactions = []func(){func() { b.has("pods/c-1", "metadata name", "c-1") }}
	a.run(moveThere, 0, "every write up to revision 42", "Writes paused for about", "New address: https://c-client.db.svc:2379")
	b.wrote("POST secrets/keys", "POST etcdbackupstores/s", "POST secrets/c-ca", "POST etcdroles/app", "POST secrets/app-connection",
		"POST etcdusers/app", "POST etcdbackupschedules/d", "POST etcdclusters/c")
	a.wrote("PATCH etcdclusters/c")
	b.has("etcdclusters/c", "spec bootstrap restore", "{newest: true, path: db/c, storeRef: {name: s}}")
	all.onlyServing(b)
	a.run("status c", 0, "Writes: closed at revision 42", "Move: handed over as move-")

	b.patch("secrets/app-connection", "data: {password: rotated}")
	a.run(moveThere, 0, "revision 42")
	a.run(moveThere+" --abort", 1, "kubectl quorate -n db --context b move c --to-namespace db --to-context a")
	a.wrote()
	b.wrote()

	delete(b.objects, "etcdclusters/c")
	a.run(moveThere, 1, "has already moved to db/c/u")
	b.wrote()
}

func TestAMoveAlsoWaitsForARestoreInAnInitContainer(t *testing.T) {
	all := newFakeSites(t)
	all.b.restoresInMember = true
	all.a.run(moveThere, 0)
	all.onlyServing(all.b)
}

func TestAMoveSaysWhatAnOlderOperatorCannotCheck(t *testing.T) {
	all := newFakeSites(t)
	all.b.lacksProbes = true
	all.a.run(moveThere, 0, "Not checked, because it needs operators of 0.7")
	all.onlyServing(all.b)
}

func TestAMoveNamesEverythingThatIsMissing(t *testing.T) {
	all := newFakeSites(t)
	a, b := all.a, all.b
	a.patch("etcdclusters/c", `{status: {members: [{version: 0.5.0}]}, spec: {paused: true, storage: {size: 8Gi, storageClassName: fast},
  image: {pullSecrets: [{name: pull}]}, pod: {spec: {serviceAccountName: etcd}}, resources: {requests: {cpu: 1500m}}}}`)
	a.patch("secrets/c-root", "data: {password: ours}")
	b.patch("secrets/c-root", "data: {password: theirs}")
	b.patch("secrets/keys", "data: {k1: other}")
	b.patch("etcdbackupstores/s", "spec: {s3: {bucket: b, prefix: p}, encryption: {secretRef: {name: keys}, key: k1}}")
	b.patch("etcdusers/app", "spec: {clusterRef: {name: other}}")
	b.patch("etcdclusters/c", "status: "+servingStatus)
	b.patch("resourcequotas/q", "{spec: {hard: {requests.storage: 30Gi, pods: 9}}, status: {used: {requests.storage: 8Gi}}}")
	a.failures["PATCH etcdclusters/c"], b.failures["POST etcdclusters/c"] = http.StatusBadRequest, http.StatusBadRequest
	a.run(moveThere, 1, "rejects spec.handover", "cannot be closed", "is paused", "s3://b at the source, and s3://b/p", "encryption key k1",
		"Secret c-root exists", "Secret pull is missing", "no ServiceAccount etcd", "EtcdUser app exists", "another EtcdCluster c",
		"rejects the EtcdCluster", "no StorageClass fast", "22Gi of requests.storage left, and the members need 24Gi", "room for 2 of 3")
	a.wrote()
	b.wrote()
}

func TestRoomIsCountedOnlyOnNodesThatMembersMayUse(t *testing.T) {
	all := newFakeSites(t)
	a, b := all.a, all.b
	a.patch("etcdclusters/c", "spec: {resources: {requests: {cpu: 1}}, scheduling: {antiAffinity: Required, tolerations: [{key: db, operator: Exists}]}}")
	for name, spec := range map[string]string{"tolerated": "taints: [{key: db, effect: NoSchedule}]", "tainted": "taints: [{key: gpu, effect: NoSchedule}]",
		"cordoned": "unschedulable: true", "full": ""} {
		b.patch("nodes/"+name, "{spec: {"+spec+"}, status: {allocatable: {pods: 110, cpu: 4}}}")
	}
	b.patch("pods/big", "spec: {nodeName: full, containers: [{resources: {requests: {cpu: 3500m}}}]}")
	a.run(moveThere, 1, "room for 2 of 3")
	a.run(moveThere+" --dry-run --ignore-nodes", 0)
	b.failures["nodes"] = http.StatusForbidden
	a.run(moveThere, 0, "Not checked, because you may not read it at the target: the room on the nodes")
}

func TestAMoveAcceptsAClassThatOnlyPersistentVolumesHave(t *testing.T) {
	all := newFakeSites(t)
	a, b := all.a, all.b
	a.patch("etcdclusters/c", "spec: {storage: {size: 8Gi, storageClassName: local}}")
	for name, fields := range map[string]string{
		"free": "{}", "ours": "{spec: {claimRef: {namespace: db, name: c-1-data}}, status: {phase: Bound}}",
		"taken": "{spec: {claimRef: {namespace: db, name: other}}}", "small": "spec: {capacity: {storage: 1Gi}}",
		"released": "{spec: {claimRef: {namespace: db, name: c-2-data}}, status: {phase: Released}}", "slow": "spec: {storageClassName: slow}",
	} {
		b.patch("persistentvolumes/"+name, "{spec: {storageClassName: local, capacity: {storage: 8Gi}}, status: {phase: Available}}")
		b.patch("persistentvolumes/"+name, fields)
	}
	a.run(moveThere, 1, "no StorageClass local", "PersistentVolumes for 2 of 3 members")
	b.patch("persistentvolumes/small", "spec: {capacity: {storage: 10Gi}}")
	a.run(moveThere+" --dry-run", 0)
	b.failures["persistentvolumes"] = http.StatusForbidden
	a.run(moveThere+" --dry-run", 0, "Not checked", "PersistentVolumes")
}

func TestAMoveToAnotherNamespaceWarnsOfClientsThatTheNetworkPolicyLeavesBehind(t *testing.T) {
	const inDB = "{namespaces: {kubernetes.io/metadata.name: db}}"
	for policy, warns := range map[string]bool{
		"{enabled: true}": true, "{enabled: true, clients: [{cidr: 10.0.0.0/8}, {pods: {app: shop}, namespaces: {}}]}": true,
		"{enabled: false}": false, "{enabled: true, clients: [{cidr: 10.0.0.0/8}, " + inDB + "]}": false,
	} {
		for _, namespace := range []string{"db", "shop"} {
			m, plan := &move{}, &movePlan{}
			m.from.client, m.to.client = &client{namespace: "db"}, &client{namespace: namespace}
			m.source, m.patch = &cluster{}, "networkPolicy: "+policy
			if _, err := m.targetManifest(map[string]any{"spec": map[string]any{}}, plan); err != nil {
				t.Fatal(err)
			}
			if notes := strings.Join(plan.notes, "\n"); strings.Contains(notes, inDB) != (warns && namespace != "db") {
				t.Error(policy, namespace, notes)
			}
		}
	}
}

// The API server refuses to delete a cluster with deletionProtection.
func TestThePrintedDeletionsTurnOffDeletionProtectionFirst(t *testing.T) {
	commands := func(flags string) string {
		return "kubectl " + flags + ` patch etcdcluster c --type merge -p '{"spec":{"deletionProtection":false}}' && kubectl ` +
			flags + " delete etcdcluster c"
	}
	all := newFakeSites(t)
	all.b.patch("etcdclusters/c", "{spec: {deletionProtection: true}, status: "+servingStatus+"}")
	all.a.run(moveThere, 1, commands("-n db --context b"))
	delete(all.b.objects, "etcdclusters/c")
	stopAfterTheOffer(all)
	all.a.reactions = []func(){func() { all.b.isSlow = false }}
	all.a.run(moveThere+" --abort", 1, commands("-n db --context b"))
	all.a.run(moveThere, 0, commands("-n db"))
	all.a.patch("etcdclusters/c", "spec: {deletionProtection: false}")
	all.a.run(moveThere, 0, "To delete it: kubectl -n db delete etcdcluster c")
}

func TestTheSourceKeepsServingIfTheTargetCannotTakeOver(t *testing.T) {
	for message, spoil := range map[string]func(a, b *fakeSite){
		"namespace db needs an operator of 0.6":  func(a, _ *fakeSite) { a.isOld = true },
		"context b needs an operator of 0.6":     func(_, b *fakeSite) { b.isOld = true },
		"does not have the source's backups":     func(_, b *fakeSite) { b.isBare = true },
		"does not see what the source writes":    func(_, b *fakeSite) { b.seesOnlyOwnWrites = true },
		"does not see what the target writes":    func(a, _ *fakeSite) { a.seesOnlyOwnWrites = true },
		"needs you to act: violates PodSecurity": func(_, b *fakeSite) { b.refusesMember = true },
		"cannot pull its image: denied":          func(_, b *fakeSite) { b.restoreState = "waiting: {reason: ImagePullBackOff, message: denied}" },
		"cannot be used: read-only": func(_, b *fakeSite) {
			b.then("unused/x", "{}")
			b.then("etcdbackupstores/s", `status: {conditions: [{type: Writable, status: "False", message: read-only}]}`)
		},
		"EtcdBackup c-x failed": func(a, _ *fakeSite) {
			a.isBare = true
			a.then("etcdbackups/c-x", "status: {phase: Failed}")
		},
	} {
		all := newFakeSites(t)
		spoil(all.a, all.b)
		all.a.run(moveThere, 1, message)
		all.a.has("etcdclusters/c", "spec handover", "")
	}
}

func TestTheTargetGetsTheSettingsWithWhichTheSourceServed(t *testing.T) {
	all := newFakeSites(t)
	a, b := all.a, all.b
	a.patch("etcdclusters/c", `
metadata: {labels: {team: shop, kustomize.toolkit.fluxcd.io/name: x}, annotations: {quorate.dev/cluster-id: cafe, meta.helm.sh/release-name: x}}
spec: {replicas: 0, version: 0.5.0, config: {readOnly: true, logLevel: Info}, bootstrap: {adopt: true},
  storage: {size: 1G, storageClassName: old, autoGrow: {limit: 10G}}, pod: {spec: {containers: [{name: a, image: own}]}}}
status: {phase: Hibernated, conditions: [], members: [{}], defaults: 2-history, growth: {size: 10G}, reached: {version: 0.6.1},
  fleet: {name: f, defaults: {config: {logLevel: Warn}, pod: {spec: {containers: [{name: a, image: fleet}, {name: b}]}}}}}`)
	a.run("status c", 0, "Writes: refused, because the cluster is read-only")
	a.run(moveThere+` --patch {"storage":{"storageClassName":null}}`, 0, "EtcdFleet f", "replicas: 1", "The source is read-only")
	for field, want := range map[string]string{
		"metadata labels": "{team: shop}", "metadata annotations": "{quorate.dev/defaults: 2-history}",
		"spec replicas": "1", "spec version": "0.6.1", "spec storage": "{size: 10G}", "spec bootstrap adopt": "",
		"spec config": "{logLevel: Warn, quotaBackend: 8000000000, readOnly: false}", "spec pod spec containers": "[{image: own, name: a}, {name: b}]",
	} {
		b.has("etcdclusters/c", field, want)
	}
}

func TestTheTargetOfAContinuedClusterWaitsForTheHandover(t *testing.T) {
	all := newFakeSites(t)
	all.a.patch("etcdclusters/c", "spec: {bootstrap: {continueFrom: {storeRef: {name: s}}}}")
	all.a.run(moveThere, 0, "spec.bootstrap.restore in place of continueFrom")
	all.b.has("etcdclusters/c", "spec bootstrap continueFrom", "")
	all.onlyServing(all.b)
}

func TestADryRunPrintsBothCommitsAndNoSecret(t *testing.T) {
	all := newFakeSites(t)
	out := all.a.run(moveThere+" --dry-run", 0, "# First commit", "kind: EtcdBackupStore", "kind: EtcdUser", "kind: EtcdCluster", "handover: move-",
		"# spec: {handover: {name: move-", "Secrets first: keys, c-ca, app-connection")
	if strings.Contains(out, "kind: Secret") || strings.Contains(out, "secret1") || all.writeCount > 0 {
		t.Errorf("%d writes:\n%s", all.writeCount, out)
	}
}

func TestOnlyTheUserDiscardsTheVolumesOfATrial(t *testing.T) {
	all := newFakeSites(t)
	a, b := all.a, all.b
	b.patch("secrets/c-ca", "{metadata: {labels: {quorate.dev/cluster: c, "+generatedLabels+"}}, data: {tls.crt: trial}}")
	b.afterRead = func(string) {
		if b.objects["etcdclusters/c"] != nil {
			b.patch("etcdclusters/c", "status: {choices: [{id: p, action: Restore, risks: [Diverged], warning: the PVCs have writes}]}")
		}
	}
	a.run(moveThere, 1, "Secret c-ca REPLACE", "kubectl quorate -n db --context b approve c")
	a.wrote()
	b.has("secrets/c-ca", "data tls.crt", "secret2")
	b.afterRead = nil
	b.then("etcdclusters/c", "status: {}")
	a.run("approve c -n db --context b --yes --choice p", 0, "waiting for handover move-")
	a.run(moveThere, 0)
	all.onlyServing(b)
}

// interruptEveryWrite calls finish after the command has ended at its first write, at its second, and so on.
func interruptEveryWrite(t *testing.T, prepare func(*fakeSites), line string, finish func(*fakeSites)) {
	start := func(cutAt, code int) *fakeSites {
		all := newFakeSites(t)
		prepare(all)
		all.writeCount, all.cutAt = 0, cutAt
		all.a.run(line, code)
		all.cutAt = 0
		return all
	}
	writes := start(0, 0).writeCount
	if writes == 0 {
		t.Fatal(line, "writes nothing")
	}
	for cutAt := 1; cutAt <= writes; cutAt++ {
		t.Log("interrupted at write", cutAt)
		finish(start(cutAt, 1))
	}
}

func TestAnInterruptedMoveResumes(t *testing.T) {
	interruptEveryWrite(t, func(*fakeSites) {}, moveThere, func(all *fakeSites) {
		all.a.run(moveThere, 0, "revision 42")
		all.onlyServing(all.b)
		all.b.has("secrets/app-connection", "data password", "secret3")
		all.b.has("etcdusers/app", "spec roles", "[app]")
	})
}

func TestAnInterruptedMoveBackResumesAndRevivesNoPasswordOrUser(t *testing.T) {
	interruptEveryWrite(t, func(all *fakeSites) {
		all.a.patch("etcdusers/former", "spec: {clusterRef: {name: c}}")
		all.a.run(moveThere, 0)
		delete(all.b.objects, "etcdusers/former")
		all.b.patch("secrets/app-connection", "data: {password: rotated}")
		all.b.patch("etcdusers/app", "spec: {roles: null}")
		all.a.run(strings.TrimSuffix(moveBack, "--yes"), 1, "delete the stopped source", "deletionProtection", "EtcdUser former delete",
			"Secret app-connection REPLACE")
	}, moveBack, func(all *fakeSites) {
		all.a.run(moveBack, 0)
		all.onlyServing(all.a)
		all.a.has("secrets/app-connection", "data password", "rotated")
		all.a.has("etcdusers/app", "spec roles", "")
		all.a.has("etcdusers/former", "spec", "")
		all.a.has("etcdusers/foreign", "metadata name", "foreign")
		all.a.has("etcdclusters/c", "spec deletionProtection", "true")
	})
}

func expectAbort(all *fakeSites) {
	all.b.isSlow = true
	all.a.run(moveThere+" --abort", 0)
	all.onlyServing(all.a)
	all.b.has("etcdclusters/c", "spec", "")
}

// stopAfterTheOffer leaves a source that has handed over, and a target that is still restoring.
func stopAfterTheOffer(all *fakeSites) {
	all.b.isSlow = true
	all.a.afterRead = func(string) {
		if all.a.cluster().position().Closing.Stored {
			all.cutAt = 1
		}
	}
	all.a.run(moveThere, 1, "add --abort")
	all.a.afterRead, all.cutAt = nil, 0
}

func TestAnInterruptedMoveCanBeAborted(t *testing.T) {
	interruptEveryWrite(t, func(*fakeSites) {}, moveThere, expectAbort)
}

func TestAnInterruptedAbortResumes(t *testing.T) {
	interruptEveryWrite(t, stopAfterTheOffer, moveThere+" --abort", expectAbort)
}

func TestAnAbortThatTheTargetOvertakesApprovesAndDeletesNothing(t *testing.T) {
	all := newFakeSites(t)
	a := all.a
	stopAfterTheOffer(all)
	a.reactions = []func(){func() { all.b.isSlow = false }}
	a.run(moveThere+" --abort", 1, "the source stays stopped", "db/c/u has taken over", "patch etcdcluster c")
	a.has("etcdclusters/c", "spec handover name", all.b.cluster().Spec.Bootstrap.Handover)
	a.patch("etcdclusters/c", "spec: {handover: null}")
	a.run(moveThere+" --abort", 1)
	a.has("etcdclusters/c", "spec handover", "")
	a.run("approve c --yes", 1, "Reopen", "any writes on the target", "the first choice has a warning")
	if a.cluster().Metadata.Annotations[approveAnnotation] == "risky" {
		t.Error("two writers were approved")
	}
	a.run(moveThere, 0)
	all.onlyServing(all.b)
}

func TestApproveReopensASourceWhoseOfferWasNotTaken(t *testing.T) {
	all := newFakeSites(t)
	stopAfterTheOffer(all)
	all.a.patch("etcdclusters/c", "spec: {handover: null}")
	all.a.run("approve c --yes", 0, "Reopen", "no known write", "approved")
	all.onlyServing(all.a)
}

func TestASourceThatHasJustStoppedIsNotSaidToRun(t *testing.T) {
	api := newFakeAPI(t)
	for stopped, warns := range map[string]bool{"false": true, "true": false} {
		api.answer(resolveC, onePoint+"archivedAt: '2020-01-02T00:00:00.000Z'\nhasStopped: "+stopped+"\n"+storedList)
		if out := api.run("restore c --dry-run", 0); strings.Contains(out, "still being archived") != warns {
			t.Error(stopped, out)
		}
	}
}

func TestOnlyTheTargetOfAMoveIsRestoredWithItsHandover(t *testing.T) {
	api := newFakeAPI(t)
	api.answer(resolveC, onePoint+"handover: x\nfolder: db/c/u0\n"+storedList)
	takenBy := func(receipt string) { api.answer("handover db/c x --write-out=json", "receipts: ["+receipt+"]") }
	takenBy("")
	api.run("restore d --path db/c --dry-run", 1, "finish the move")
	takenBy("{folder: db/d/u1}")
	api.run("restore d --path db/c --dry-run", 0, "handover: x")
	api.run("restore c --dry-run", 1, "--path db/d")
	takenBy("{folder: db/c/u1}")
	api.run("restore c --dry-run", 0, "handover: x", "both accept writes")
	api.set("etcdclusters/c", "spec: {handover: {name: x}, bootstrap: {handover: w}}")
	for _, line := range []string{"restore rehearsal --path db/c --dry-run", "restore c --into copy --dry-run"} {
		if out := api.run(line, 0); strings.Contains(out, "handover") {
			t.Error(out)
		}
	}
}
