package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"sigs.k8s.io/yaml"
)

// fakeSites is two Kubernetes clusters, the contexts a and b, whose operators move the cluster c through one bucket. They
// follow backup/contract/closing.h, and take one step whenever an EtcdCluster is read.
type fakeSites struct {
	t         *testing.T
	mutex     sync.Mutex
	a, b      *fakeSite
	handovers map[string]string // offered, withdrawn or received
	uids      int
	// The write with this number takes effect. Its answer is lost, and so are all requests until the field is reset.
	cutAt, writeCount int
}

type fakeSite struct {
	*fakeAPI
	all                   *fakeSites
	restoreState          string // of the container restore
	restoresInMember      bool   // it is an init container
	isSlow, isOld, isBare bool   // its restore does not finish; its operator is of 0.5; its store has no backups
	lacksProbes           bool   // its operator is of 0.6
	seesOnlyOwnWrites     bool   // the bucket is not replicated to this site
	refusesMember         bool
	probes                []string // that it has written
}

const (
	generatedLabels = "app.kubernetes.io/managed-by: quorate-operator"
	servingStatus   = `{clusterID: cafe, phase: Ready, closedRevision: null, choices: null, endpoints: {client: "https://c-client.db.svc:2379"},
  conditions: [{type: Ready, status: "True"}, {type: Available, status: "True"}]}`
)

func newFakeSites(t *testing.T) *fakeSites {
	all := &fakeSites{t: t, handovers: map[string]string{}}
	var urls []any
	for _, slot := range []**fakeSite{&all.a, &all.b} {
		one := &fakeSite{fakeAPI: newFakeAPI(t), all: all, restoreState: "running: {}"}
		clear(one.objects)
		one.patch("namespaces/db", "{}")
		one.patch("storageclasses/standard", `metadata: {annotations: {storageclass.kubernetes.io/is-default-class: "true"}}`)
		one.patch("nodes/one", "status: {allocatable: {pods: 110, cpu: 4}}")
		server := httptest.NewServer(one)
		t.Cleanup(server.Close)
		*slot, urls = one, append(urls, server.URL)
	}
	const config = `current-context: a
contexts: [{name: a, context: {cluster: a, namespace: db}}, {name: b, context: {cluster: b, namespace: other}}]
clusters: [{name: a, cluster: {server: %q}}, {name: b, cluster: {server: %q}}]`
	if err := os.WriteFile(all.a.kubeconfig, fmt.Appendf(nil, config, urls...), 0o600); err != nil {
		t.Fatal(err)
	}
	for key, fields := range map[string]string{
		"etcdclusters/c":         "{spec: {version: 0.6.0, replicas: 3, deletionProtection: true}, status: " + servingStatus + "}",
		"etcdbackupstores/s":     "spec: {s3: {bucket: b}, encryption: {secretRef: {name: keys}, key: k1}}",
		"etcdbackupschedules/d":  "spec: {clusterRef: {name: c}, storeRef: {name: s}}",
		"etcdroles/app":          "spec: {clusterRef: {name: c}}",
		"etcdusers/app":          "spec: {clusterRef: {name: c}, roles: [app]}",
		"etcdusers/foreign":      "spec: {clusterRef: {name: other}}",
		"secrets/keys":           "data: {k1: secret1}",
		"secrets/c-ca":           "{metadata: {labels: {quorate.dev/cluster: c, " + generatedLabels + "}}, data: {tls.crt: secret2}}",
		"secrets/app-connection": "{metadata: {labels: {" + generatedLabels + "}, ownerReferences: [{name: app}]}, data: {password: secret3}}",
	} {
		all.a.patch(key, fields)
	}
	return all
}

// patch creates the object if it is missing.
func (at *fakeSite) patch(key, fields string) {
	if at.objects[key] == nil {
		at.all.uids++
		at.set(key, fmt.Sprintf("metadata: {name: %q, namespace: db, uid: u%d}", path.Base(key), at.all.uids))
	}
	var patch map[string]any
	if err := yaml.Unmarshal([]byte(fields), &patch); err != nil {
		at.t.Error(err)
	}
	mergePatch(at.objects[key], patch)
}

func (at *fakeSite) cluster() *cluster {
	var c cluster
	text, _ := json.Marshal(at.objects["etcdclusters/c"])
	_ = json.Unmarshal(text, &c)
	return &c
}

func (at *fakeSite) serves() bool { return at.cluster().Status.Conditions.isTrue("Available") }

func (at *fakeSite) reconcile() {
	c, handovers := at.cluster(), at.all.handovers
	setStatus := func(format string, args ...any) { at.patch("etcdclusters/c", "status: "+fmt.Sprintf(format, args...)) }
	switch closing, awaited := c.position().Closing, c.Spec.Bootstrap.Handover; {
	case c.Metadata.DeletionTimestamp != nil:
		delete(at.objects, "etcdclusters/c")
		delete(at.objects, "pods/c-1")
	case c.awaitsHandover() && handovers[awaited] == "received":
		setStatus(servingStatus)
		setStatus("{history: {position: {received: %s}}}", awaited)
	case c.awaitsHandover() && handovers[awaited] == "offered" && !at.isSlow:
		handovers[awaited] = "received"
	case c.awaitsHandover() && at.refusesMember:
		setStatus(`{message: violates PodSecurity, conditions: [{type: Stalled, status: "True"}]}`)
	case c.awaitsHandover() && !at.restoresInMember:
		at.patch("pods/c-1", podMetadata("c-1", "backup")+"status: {containerStatuses: [{name: restore, state: {"+at.restoreState+"}}]}")
	case c.awaitsHandover():
		at.patch("pods/c-1", podMetadata("c-1", "member")+"status: {initContainerStatuses: [{name: restore, state: {"+at.restoreState+"}}]}")
	case !c.isHandingOver():
	case closing.Handover == "":
		setStatus("{phase: Hibernated, conditions: [], closedRevision: 42, history: {position: {closing: {handover: %s, store: s}}}}", c.Spec.Handover.Name)
	case !closing.Stored:
		handovers[closing.Handover] = "offered"
		setStatus("{history: {position: {closing: {stored: true}}}}")
	case c.Spec.Handover.Name != "":
		setStatus("{choices: null}")
	case handovers[closing.Handover] == "received":
		setStatus("{choices: [{id: risky, action: Reopen, risks: [TwoWriters], side: db/c/u, warning: db/c/u has taken over}]}")
	case c.Metadata.Annotations[approveAnnotation] == "safe":
		handovers[closing.Handover] = "withdrawn"
		setStatus(servingStatus)
		setStatus("{history: {position: {closing: null}}}")
	default:
		setStatus("{choices: [{id: safe, action: Reopen}]}")
	}
}

func (at *fakeSite) answerQuery(annotations map[string]any) {
	var words []string
	_ = json.Unmarshal([]byte(textAt(annotations, queryAnnotation)), &words)
	query := strings.Join(words, " ")
	switch {
	case len(words) == 0:
		return
	case words[0] == "resolve" && at.isBare:
		at.answer(query, "points: []")
	case words[0] == "resolve":
		at.answer(query, "points: [{revision: 7}]")
	case at.isOld:
	case at.all.handovers[words[2]] == "received":
		at.answer(query, "receipts: [{folder: db/c/u}]")
	case at.lacksProbes && len(words) == 4:
		at.answer(query, "receipts: []")
	case !at.lacksProbes:
		if side, isProbe := strings.CutPrefix(words[len(words)-1], "--probe="); isProbe {
			at.probes = append(at.probes, side)
		}
		seen := at.probes
		if !at.seesOnlyOwnWrites {
			seen = slices.Concat(at.all.a.probes, at.all.b.probes)
		}
		at.answer(query, "{receipts: [], probes: ["+strings.Join(seen, ", ")+"]}")
	}
	at.startQuery(map[string]string{listAnnotation: textAt(annotations, listAnnotation), queryAnnotation: textAt(annotations, queryAnnotation)})
}

// write returns the reason for which the API server would refuse the request.
func (at *fakeSite) write(method, key string, body []byte, isDryRun bool) (int, string) {
	switch exists := at.objects[key] != nil; {
	case at.failures[method+" "+key] != 0:
		return at.failures[method+" "+key], "Refused"
	case method == "POST" && exists:
		return http.StatusConflict, "AlreadyExists"
	case method != "POST" && !exists:
		return http.StatusNotFound, "NotFound"
	case method == "POST" && bytes.Contains(body, []byte("ownerReferences")),
		method == "DELETE" && textAt(at.objects[key], "spec", "deletionProtection") == "true":
		return http.StatusUnprocessableEntity, "Invalid"
	case isDryRun:
		return 0, ""
	case method == "DELETE" && key == "etcdclusters/c":
		if c := at.cluster(); at.serves() || (c.awaitsHandover() && at.all.handovers[c.Spec.Bootstrap.Handover] == "received") {
			at.t.Error("a cluster that may have writes was deleted")
		}
		at.patch(key, `metadata: {deletionTimestamp: "2027-01-01T00:00:00Z"}`)
	case method == "DELETE":
		delete(at.objects, key)
	case method == "PUT":
		at.set(key, string(body))
	default:
		at.patch(key, string(body))
	}
	if method == "PATCH" && key == "etcdbackupstores/s" {
		at.answerQuery(mapAt(at.objects[key], "metadata", "annotations"))
	} else {
		at.record(method + " " + key)
	}
	if at.all.writeCount++; at.all.isCut() {
		return http.StatusUnauthorized, "Unauthorized"
	}
	return 0, ""
}

func (all *fakeSites) isCut() bool { return all.cutAt != 0 && all.writeCount >= all.cutAt }

func (at *fakeSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	at.all.mutex.Lock()
	defer at.all.mutex.Unlock()
	_, key, isNamespaced := strings.Cut(r.URL.Path, "/namespaces/db/")
	if !isNamespaced {
		_, key, _ = strings.Cut(r.URL.Path, "/v1/")
		r.URL.Path = "/namespaces/db/" + key
	}
	code, reason, reply := http.StatusUnauthorized, "Unauthorized", object{}
	switch {
	case at.all.isCut():
	case r.Method == "GET":
		if key == "etcdclusters/c" {
			at.all.a.reconcile()
			at.all.b.reconcile()
		} else if key == "etcdbackupstores/s" && at.objects[key] != nil && mapAt(at.objects[key], "status")["conditions"] == nil {
			at.patch(key, `status: {conditions: [{type: Writable, status: "True"}]}`)
		}
		at.fakeAPI.ServeHTTP(w, r)
		return
	default:
		at.checkFieldManager(r)
		body, _ := io.ReadAll(r.Body)
		if _ = json.Unmarshal(body, &reply); r.Method == "POST" {
			reply.Metadata.Name = cmp.Or(reply.Metadata.Name, reply.Metadata.GenerateName+"x")
			key += "/" + reply.Metadata.Name
		}
		code, reason = at.write(r.Method, key, body, r.URL.Query().Has("dryRun"))
	}
	w.Header().Set("Content-Type", "application/json")
	if code == 0 {
		_ = json.NewEncoder(w).Encode(reply)
		return
	}
	w.WriteHeader(code)
	fmt.Fprintf(w, `{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": %d, "reason": %q, "message": %[2]q}`, code, reason)
}

// onlyServing expects that this site serves, and the other does not.
func (all *fakeSites) onlyServing(at *fakeSite) {
	all.t.Helper()
	if !at.serves() || all.a.serves() == all.b.serves() {
		all.t.Fatalf("a serves: %v, b serves: %v", all.a.serves(), all.b.serves())
	}
}

func (at *fakeSite) has(key, field, want string) {
	at.t.Helper()
	if got := textAt(at.objects[key], strings.Fields(field)...); got != want {
		at.t.Errorf("%s has %s: %s, not %s", key, field, got, want)
	}
}
