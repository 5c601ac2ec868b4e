package main

import (
	"strings"
	"testing"
)

const (
	resolveC   = "resolve db/c --write-out=json"
	onePoint   = "points: [{location: db/c/u0/20261221T030004Z-9, timeline: t2, revision: 20, time: noon}]\n"
	storedList = `manifests: {items: [
  {apiVersion: &v quorate.dev/v1alpha1, kind: EtcdCluster,
   metadata: {name: c, namespace: old, annotations: {quorate.dev/accounts: eve, quorate.dev/omitted: env TOKEN}},
   spec: {replicas: 5, paused: true, archive: {storeRef: {name: lost}, copyStoreRef: {name: s}}}},
  {apiVersion: *v, kind: EtcdBackupSchedule, metadata: {name: c}, spec: {clusterSelector: {}, storeRef: {name: s}}},
  {apiVersion: *v, kind: EtcdBackupStore, metadata: {name: lost}, spec: {}},
  {apiVersion: *v, kind: EtcdRole, metadata: {name: c-shop}, spec: {clusterRef: {name: c}}},
  {apiVersion: *v, kind: EtcdUser, metadata: {name: shop},
   spec: {clusterRef: {name: other}, roles: [c-shop, root], passwordSecretRef: {name: word}}},
  {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {}}]}`
)

func TestARebuildSaysWhatBecomesOfALostRootPassword(t *testing.T) {
	const plain, renewed, needed = "tls: {mode: None}, auth: {enabled: true, useRootPassword: true}", "so root gets a new password", "Create it with the password"
	for spec, note := range map[string]string{
		"version: 0.7.0, " + plain:                       renewed,
		"version: 0.6.0, auth: {enabled: true}":          renewed,
		"version: 0.6.0, " + plain:                       needed,
		"version: 0.7.0, image: {tag: v0.6.0}, " + plain: needed,
	} {
		api := newFakeAPI(t)
		api.answer(resolveC, onePoint+"manifests: {items: [{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: c}, spec: {"+spec+"}}]}")
		api.run("restore c --dry-run", 0, "Secret c-root is missing", note)
		api.set("secrets/c-root", "{}")
		if out := api.run("restore c --dry-run", 0); strings.Contains(out, "c-root") {
			t.Error(out)
		}
	}
}

func TestAClusterIsRebuiltFromTheStoreAfterItsManifestsAreShown(t *testing.T) {
	api := newFakeAPI(t)
	api.answer(resolveC, onePoint+storedList)
	api.run("restore c --dry-run", 0, "kind: EtcdUser", "--- ", "kind: EtcdCluster", "quorate.dev/accounts: eve", "namespace: db")
	api.typed = "n\n"
	api.run("restore c", 1, "EtcdUser shop", "EtcdCluster c", "replicas: 5", "env TOKEN", "Pod p is ignored", "Secret word is missing", "Secret c-ca is missing", "revision 20", "[y/N]")
	api.wrote()
	api.set("etcdroles/c-shop", "{}")
	api.set("secrets/word", "{}")
	api.set("secrets/c-ca", "{}")
	if out := api.run("restore c --yes --wait=false", 0, "EtcdRole c-shop exists already"); strings.Contains(out, "is missing") {
		t.Error(out)
	}
	api.wrote("etcdbackupschedules/c", "etcdusers/shop", "etcdclusters/c")
	api.hasSpec("etcdusers/shop", "{clusterRef: {name: c}, roles: [c-shop, root], passwordSecretRef: {name: word}}")
	api.hasSpec("etcdclusters/c", "{replicas: 5, archive: {storeRef: {name: s}}, bootstrap: {restore: {storeRef: {name: s}, path: db/c, newest: true}}}")
}

func TestARebuildSaysHowToContinueWithTheUsersManifest(t *testing.T) {
	api := newFakeAPI(t)
	api.answer(resolveC, onePoint)
	api.typed = "kind: EtcdCluster\nmetadata: {name: c}\nspec: {bootstrap: {continueFrom: {storeRef: {name: s}}}}"
	api.run("restore c -f - --yes --wait=false", 0, "-n db patch etcdcluster c", `"restore":null`, `"continueFrom":{"storeRef":{"name":"s"}}`)
	api.hasSpec("etcdclusters/c", "{bootstrap: {restore: {storeRef: {name: s}, path: db/c, newest: true}}}")
}

func TestUnderAnotherNameUsersKeepTheirLogins(t *testing.T) {
	api := newFakeAPI(t)
	api.answer(resolveC, onePoint+storedList)
	api.answer(resolveC+" --revision=20", onePoint)
	api.run("restore d --path db/c/ --revision 20 --yes --wait=false", 0)
	api.wrote("etcdbackupschedules/d", "etcdroles/d-shop", "etcdusers/d-shop", "etcdclusters/d")
	api.hasSpec("etcdbackupschedules/d", "{clusterRef: {name: d}, storeRef: {name: s}}")
	api.hasSpec("etcdusers/d-shop", "{clusterRef: {name: d}, name: shop, roles: [d-shop, root], passwordSecretRef: {name: word}}")
}

func TestWithoutManifestsOrApprovalTheClusterGetsTheDefaults(t *testing.T) {
	for flags, answer := range map[string]string{"--yes": onePoint, "": onePoint + storedList} {
		api := newFakeAPI(t)
		api.answer(resolveC, answer)
		api.answer("", "backups: [{location: db/c/u0/b, sizeBytes: 4294967296}]")
		api.run("restore c --wait=false "+flags, 0, "gets the defaults")
		api.wrote("etcdclusters/c")
		api.hasSpec("etcdclusters/c", `{version: 0.4.7, storage: {size: 12Gi}, config: {quotaBackend: 8Gi},
  bootstrap: {restore: {storeRef: {name: s}, path: db/c, newest: true}}}`)
	}
}

// A recovery from the bucket took an abandoned timeline, and the cluster became Ready without its keys.
func TestOlderDataIsNeverRestoredInPlaceOfTheNewest(t *testing.T) {
	for answer, want := range map[string]string{
		strings.Replace(onePoint, "noon", "noon, abandoned: true", 1):           "discarded by a later restore",
		onePoint + "obstacle: {reason: BackupDamaged}":                          "--path db/c/u0/20261221T030004Z-9 --revision 20 --timeline t2",
		onePoint + "obstacle: {reason: AmbiguousSource, message: two clusters}": "two clusters",
		onePoint + "manifestsProblem: not JSON":                                 "not JSON; to use your own, add -f",
		"obstacle: {reason: KeyMissing}":                                        "add spec.encryption",
		"points: []":                                                            "it has backups in db/a/1",
	} {
		api := newFakeAPI(t)
		api.answer(resolveC, answer)
		api.answer("", "{backups: [{location: db/a/1/b}], ranges: [{folder: db/a/1}]}")
		api.run("restore c --yes", 1, want)
		api.wrote()
	}
}

func TestRestoresOfAnExistingCluster(t *testing.T) {
	const stored = "db/c/u1/20261221T030004Z-"
	api := newFakeAPI(t)
	api.set("etcdclusters/c", readyCluster)
	api.set("etcdbackups/b", "{}")
	api.answer(resolveC, onePoint)
	api.answer("resolve db/c/u1 --write-out=json --revision=20 --timeline=t2", onePoint)
	api.answer("resolve db/c/u1 --write-out=json --revision=19", "obstacle: {reason: BackupNotFound}")
	api.answer(resolveC+" --revision=19", onePoint)
	api.answer("resolve db/c/u1 --write-out=json --time=2026-12-21T09:14:00Z", "{newestRevision: 20, obstacle: {reason: BackupNotFound, message: a gap}}")
	api.answer("", "{backups: [{location: "+stored+"1}, {location: "+stored+"2, problem: damaged}, {location: "+stored+"3, key: k1}], "+
		"ranges: [{folder: db/c/u0}, {folder: db/c/u1}]}")
	for flags, want := range map[string]string{
		"":                            "name what to restore",
		"--time 2026-12-21T09:14:00Z": "a gap",
		"--timeline t2":               "needs --revision",
		"--newest --inspect=":         "needs a name",
		"--undo --prefix /":           "none of the others",
		"--path db/c/latest":          "several clusters",
		"--path " + stored + "2":      "damaged",
		"--path " + stored + "3":      "key k1",
		"--path " + stored + "4":      "has no backups in",
	} {
		api.run("restore c "+flags, 1, want)
	}
	api.run("restore gone --newest --key a", 1, "not found")
	api.wrote()
	for flags, want := range map[string]string{
		"--newest":                    "path: db/c, newest: true",
		"--revision 20 --timeline t2": "path: db/c/u1, revision: 20, timeline: t2",
		"--revision 19":               "path: db/c, revision: 19, timeline: t2",
		"--path " + stored + "1":      "path: " + stored + "1",
		"--path db/c/u1/latest":       "path: db/c/u1/latest",
		"--path old/x.db":             "path: old/x.db",
	} {
		api.run("restore c --wait=false "+flags, 0)
		api.hasSpec("etcdrestores/c-restore-x", "{clusterRef: {name: c}, source: {storeRef: {name: s}, "+want+"}}")
	}
	api.then("etcdrestores/c-restore-x", "status: {phase: AwaitingApproval, choices: [{id: plan-k}], keys: {names: [+ /a/1]}}")
	api.run("restore c --backup b --key a,b --key \xff --prefix /a/", 1, "+ /a/1", "the cluster is unchanged")
	api.hasSpec("etcdrestores/c-restore-x", `{clusterRef: {name: c}, source: {backupRef: {name: b}}, mode: Keys,
  keys: [{key: "a,b"}, {key: /w==, encoding: Base64}, {prefix: /a/}]}`)
	api.then("etcdrestores/look", "status: {phase: Completed}")
	api.run("restore c --backup b --newest --inspect look", 0)
	api.hasSpec("etcdrestores/look", "{clusterRef: {name: c}, source: {backupRef: {name: b}, newest: true}, mode: Inspect}")
}

func TestAReviewHasTheAgeOfTheManifestsAndAllButTheDefaults(t *testing.T) {
	api := newFakeAPI(t)
	api.defaults, api.typed = "{replicas: 3, tls: {mode: SelfSigned}, storage: {size: 8Gi, class: usual}}", "n\n"
	api.answer(resolveC, onePoint+`manifestsTime: "2020-01-01T00:00:00.000Z"
archivedAt: "2020-01-02T00:00:00.000Z"
manifests: {items: [{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: c, labels: {a: b}}, spec: {version: 0.5.0,
  replicas: 3, tls: {mode: SelfSigned}, storage: {size: 20Gi, class: usual}, pod: {args: ["a\nb", 10000000]}}}]}`)
	api.run("restore c", 1,
		`EtcdCluster c metadata.labels: {a: b} pod: {args: ["a\nb", 10000000]} replicas: 3 storage: {size: 20Gi} version: 0.5.0 These`,
		"stored at 2020-01-01T00:00:00Z (", "ago)", "still being archived at 2020-01-02", "[y/N]")
	api.wrote()
}

func TestTheDefaultsAreNotUsedWithoutAsking(t *testing.T) {
	api := newFakeAPI(t)
	api.answer(resolveC, onePoint)
	api.answer("", "backups: []")
	api.typed = "n\n"
	api.run("restore c", 1, "no archive", "with the default settings", "[y/N]", "nothing was created")
	api.wrote()
}

func TestBothSidesOfAForkAreOffered(t *testing.T) {
	api := newFakeAPI(t)
	api.answer(resolveC, "{points: [{side: db/c/u0, time: noon}, {side: db/c/u2, time: night}], original: db/c/u0, obstacle: {reason: AmbiguousSource}}")
	api.run("restore c --yes", 1, "--path db/c/u0 #", "noon, the original", "--path db/c/u2 #", "night")
	api.wrote()
	api.answer("resolve db/c/u0 --write-out=json", onePoint+storedList)
	api.run("restore c --path db/c/u0 --yes --wait=false", 0, "created from db/c/u0")
}

func TestACopyGetsTheFolderThatWasShownAndNoAdviceThatDoesNotApply(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "spec: {replicas: 1}")
	api.answer(resolveC, onePoint+"folder: db/c/u1")
	api.then("etcdclusters/d", "status: {choices: [{id: plan-a, action: Adopt}]}")
	if out := api.run("restore c --into d", 1, "needs a decision", "approve etcdcluster/d"); strings.Contains(out, "authentication") {
		t.Error(out)
	}
	api.hasSpec("etcdclusters/d", "{replicas: 1, bootstrap: {restore: {storeRef: {name: s}, path: db/c/u1, newest: true}}}")
	api.run("restore c --into e --path old/x.db --wait=false", 0, "If the cluster had authentication")
}

// The manifest named the source's UID, so applying it again lost every write since the move.
func TestTheManifestOfAMovedClusterNamesAUidOnlyIfTheUserDoes(t *testing.T) {
	for path, note := range map[string]string{"old/c": "its own backups", "old/c/u0": "without later writes"} {
		api := newFakeAPI(t)
		api.answer("resolve "+path+" --write-out=json", onePoint+"folder: old/c/u0\n"+
			"manifests: {items: [{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: c}, spec: {}}]}")
		api.run("restore c --yes --wait=false --path "+path, 0, note)
		api.hasSpec("etcdclusters/c", "{bootstrap: {restore: {storeRef: {name: s}, path: "+path+", newest: true}}}")
	}
}

func TestRestoresAndListingsReachIntoEarlierFolders(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", readyCluster)
	api.answer("resolve db/c/u1 --write-out=json --revision=20", onePoint+"folder: old/c/u0")
	api.run("restore c --revision 20 --wait=false", 0)
	api.hasSpec("etcdrestores/c-restore-x", "{clusterRef: {name: c}, source: {storeRef: {name: s}, path: old/c/u0, revision: 20, timeline: t2}}")
	api.answer("", `backups: [{location: old/c/u0/before, created: &a "2020-01-01T00:00:00Z"}, {location: old/c/u9/unrelated, created: *a},
  {location: old/c/u0/after, created: &c "2020-01-03T00:00:00Z"}]
ranges: [{folder: old/c/u0, timeline: t2, from: *a, until: *c, firstRevision: 5, lastRevision: 90}]
restores: [{folder: db/c/u1, source: old/c/u0/before, sourceTimeline: t2, branchRevision: 30, time: "2020-01-02T00:00:00Z"}]`)
	if out := api.run("backups c", 0, "u0/before", "2020-01-02T00:00:00Z 5 to 30"); strings.Contains(out, "after") || strings.Contains(out, "unrelated") {
		t.Error(out)
	}
}

func TestAnImageThatGoesByTheClockGetsTheFolderThatWasShown(t *testing.T) {
	for spec, path := range map[string]string{
		"version: 0.5.0":                      "db/c",
		"version: 0.4.0":                      "db/c/u1",
		"version: 0.5.0, image: {tag: 0.4.0}": "db/c/u1",
	} {
		api := newFakeAPI(t)
		api.answer(resolveC, onePoint+"folder: db/c/u1\n"+
			"manifests: {items: [{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: c}, spec: {"+spec+"}}]}")
		api.run("restore c --yes --wait=false", 0)
		api.hasSpec("etcdclusters/c", "{"+spec+", bootstrap: {restore: {storeRef: {name: s}, path: "+path+", newest: true}}}")
	}
}

func TestARevisionThatIsNotArchivedYetIsAwaited(t *testing.T) {
	const query = "resolve db/c/u1 --write-out=json --revision=20"
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "spec: {archive: {storeRef: {name: s}, interval: 1ms}}")
	api.answer(query, "{newestRevision: 18, obstacle: {reason: BackupNotFound, message: does not reach}}")
	api.run("restore c --revision 20", 1, "not archived yet", "does not reach")
	looks := 0
	api.afterRead = func(key string) {
		if key == "pods" {
			if looks++; looks == 2 {
				api.answer(query, onePoint)
			}
		}
	}
	api.run("restore c --revision 20 --wait=false", 0, "not archived yet", "created")
}

func TestOnlyMissingNeverFallsBackToAReset(t *testing.T) {
	const command = "restore c --backup b --yes --only-missing"
	api := newFakeAPI(t)
	api.set("etcdclusters/c", readyCluster)
	api.set("etcdbackups/b", "{}")
	api.run(command, 1, "needs --prefix or --key")
	api.then("etcdrestores/c-restore-x", "status: {observedGeneration: -1, phase: Pending}")
	api.run(command+" --prefix /a/", 1, "has not started", "0.5.0 or later")
	api.hasSpec("etcdrestores/c-restore-x", "{clusterRef: {name: c}, source: {backupRef: {name: b}}, mode: MissingKeys, keys: [{prefix: /a/}]}")
	api.rejection = `{apiVersion: v1, kind: Status, status: Failure, reason: Invalid, code: 422,
  details: {causes: [{reason: FieldValueNotSupported, field: spec.mode}]}}`
	api.run(command+" --prefix /a/", 1, "CRDs of 0.5.0")
	api.wrote("etcdrestores/c-restore-x")
}

// The plan listed 50 keys to create, and none of the 57 that it deleted.
func TestAKeyPlanListsItsLossesFirst(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdrestores/r", "status: {choices: [{id: k}], keys: {created: 199, changed: 1, deleted: 57, names: [+ /a, ~ /b]}}")
	api.run("approve r --yes --wait=false", 0,
		"- (not listed: 57 keys to delete) ~ /b + /a + (not listed: 198 keys to create) Warning: later writes to 58 keys", "--only-missing")
}

func TestAKeyPlanWarnsOfLeasedKeys(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdrestores/r", "status: {choices: [{id: k}], keys: {created: 2, createdWithLease: 1, names: [+ /lock (leased), + /a]}}")
	api.run("approve r --yes --wait=false", 0, "+ /lock (leased) + /a Warning: 1 key with a lease", "--skip-leased")
}

func TestSkipLeasedIsNeverIgnored(t *testing.T) {
	const command, created = "restore c --backup b --yes --wait=false --skip-leased", "etcdrestores/c-restore-x"
	api := newFakeAPI(t)
	api.set("etcdclusters/c", readyCluster)
	api.set("etcdbackups/b", "{}")
	api.run(command, 1, "needs --prefix or --key")
	api.then(created, "status: {choices: [{id: k}], keys: {created: 1, createdWithLease: 0}}")
	api.run(command+" --key a", 0)
	api.hasSpec(created, "{clusterRef: {name: c}, source: {backupRef: {name: b}}, mode: Keys, keys: [{key: a}], skipLeased: true}")
	api.wrote(created, created+" approve=k")

	api.then(created, "status: {choices: [{id: k}], keys: {created: 1}}")
	api.run(command+" --key a", 1, "ignores spec.skipLeased")
	api.run("approve c-restore-x --yes", 1, "ignores spec.skipLeased")
	api.failures["etcdrestores"] = 400
	api.run(command+" --key a", 1, "CRDs of 0.6.0")
	api.wrote(created)
}
