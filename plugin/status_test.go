package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

func (api *fakeAPI) statusLacks(text string) {
	api.t.Helper()
	if out := api.run("status c", 0); strings.Contains(out, text) {
		api.t.Errorf("%q in:\n%s", text, out)
	}
}

func TestStatusSaysWhyLagAndSizesAreMissing(t *testing.T) {
	const page = "pods/c-a:2381/proxy/quorate/status"
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "status: {members: [{name: c-a, ready: true}, {name: c-stopped}]}")
	api.set(page, "keys: 187")
	api.run("status c", 0, "187")
	api.statusLacks("Lag and sizes")
	api.failures[page] = http.StatusServiceUnavailable
	api.run("status c", 0, "c-a could not be read: Service Unavailable", "port 2381")
	api.failures[page] = http.StatusForbidden
	api.run("status c", 0, "permission to get pods/proxy")
	api.set("etcdclusters/c", "spec: {server: Etcd}")
	api.run("status c", 0, "upstream etcd")
}

func TestStatusSaysWhenNoOperatorHasNoticedAPod(t *testing.T) {
	const outdated = "status is out of date"
	api := newFakeAPI(t)
	setPod := func(ready string, ago time.Duration) {
		api.set("pods/c-a", fmt.Sprintf(`{metadata: {name: c-a, labels: {app.kubernetes.io/component: member, quorate.dev/cluster: c}},
  status: {conditions: [{type: Ready, status: "%s", lastTransitionTime: "%s"}]}}`, ready, time.Now().Add(-ago).Format(time.RFC3339)))
	}
	api.set("etcdclusters/c", "status: {members: [{name: c-a, ready: true}]}")
	setPod("True", time.Hour)
	api.statusLacks(outdated)
	setPod("False", time.Second)
	api.statusLacks(outdated)
	setPod("False", time.Hour)
	api.run("status c", 0, outdated, "c-a", "operator is running")
	api.set("etcdclusters/c", `status: {members: [{name: c-a, ready: true}], conditions: [{type: Available, status: "True"}]}`)
	setPod("False", 20*time.Second)
	api.run("status c", 0, "unknown; this status is out of date", "see the first line")
	api.clockAhead = -time.Hour
	api.statusLacks(outdated)
	api.clockAhead = time.Hour
	setPod("False", 0)
	api.run("status c", 0, outdated, "(1h ago)")
	api.set("etcdclusters/c", "status: {members: [{name: c-a, ready: true}], conditions: [{type: Ready, reason: InvalidSpec}]}")
	api.run("status c", 0, outdated, "the problem below")
	api.set("etcdclusters/c", "status: {members: [{name: c-a, ready: false}]}")
	api.statusLacks(outdated)
}

func TestStatusSaysWhenAReadyMemberHasNoPod(t *testing.T) {
	const missing = "pod c-a does not exist"
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "status: {members: [{name: c-a, ready: true, node: one}]}")
	api.run("status c", 0, missing, "operator is running")
	api.failures["pods"] = http.StatusForbidden
	api.statusLacks(missing)
	delete(api.failures, "pods")
	api.set("etcdclusters/c", "status: {members: [{name: c-a, ready: false, node: one}]}")
	api.statusLacks(missing)
	api.set("etcdclusters/c", "status: {members: [{name: c-a, ready: true, reason: it is a member of the source cluster}]}")
	api.statusLacks(missing)
}

func TestStatusSaysWhenTheImageOverridesTheVersion(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "{spec: {server: Quorate, version: 0.7.0, image: {repository: q}}, status: {currentVersion: 0.6.0}}")
	api.statusLacks("spec.image")
	api.set("etcdclusters/c", "spec: {server: Quorate, version: 0.7.0, image: {tag: 0.6.0}}")
	api.run("status c", 0, "Version: 0.6.0 (Quorate); spec.image.tag selects the image, although spec.version is 0.7.0")
	api.set("etcdclusters/c", "spec: {server: Quorate, version: 0.7.0, image: {tag: 0.6.0, digest: 'sha256:ab'}}")
	api.run("status c", 0, "spec.image.digest selects")
	api.set("etcdclusters/c", "status: {currentVersion: 0.7.0}")
	api.statusLacks("spec.image")
}

func TestStatusShowsZonesIfItCanReadAny(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", `status: {members: [{name: c-a, node: gone}, {name: c-b, node: one}, {name: c-c}],
  conditions: [{type: QuorumInOneZone, status: "True", message: two voters are in east}]}`)
	api.set("nodes/one", "{}")
	api.statusLacks("ZONE")
	api.set("nodes/one", "metadata: {labels: {topology.kubernetes.io/zone: east}}")
	api.run("status c", 0, "Warning: QuorumInOneZone: two voters", "NODE ZONE", "gone - c-b", "one east")
	api.failures["nodes/one"] = http.StatusForbidden
	api.statusLacks("ZONE")
}

func TestTheListShowsWhatCanBeRestoredAndEachRollout(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "status: {leader: c-a, backup: {archiveCurrent: true}}")
	api.set("etcdfleets/all", `status: {clusters: 20, readyClusters: 19, waiting: 12, updating: [t7/c], versions: {0.7.0: 7, 0.6.0: 13},
  conditions: [{type: Ready, status: "False", message: the rollout has stopped at t7/c}]}`)
	api.run("status", 0, "RESTORABLE UNTIL", "c-a - now", "all 19/20 1 12 0.6.0 (13), 0.7.0 (7) the rollout has stopped at t7/c")
	api.failures["etcdfleets"] = http.StatusForbidden
	if out := api.run("status", 0, "c-a"); strings.Contains(out, "FLEET") {
		t.Errorf("fleets without the permission:\n%s", out)
	}
}
