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

func TestAClusterIsRebuiltFromTheStoreAfterItsManifestsAreShown(t *testing.T) {
	api := newFakeAPI(t)
	api.answer(resolveC, onePoint+storedList)
	api.run("restore c --dry-run", 0, "kind: EtcdUser", "--- ", "kind: EtcdCluster", "quorate.dev/accounts: eve", "namespace: db")
	api.typed = "n\n"
	api.run("restore c", 1, "kind: EtcdCluster", "env TOKEN", "Pod p is ignored", "Secret word is missing", "Secret c-ca is missing", "revision 20", "[y/N]")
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
