package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"
)

// fakeAPI is an API server with the namespace db and the store s, and an operator that follows a script.
type fakeAPI struct {
	t          *testing.T
	kubeconfig string
	typed      string // the user's answer; empty without a terminal
	mutex      sync.Mutex
	objects    map[string]map[string]any // by PLURAL/NAME
	answers    map[string]string         // the pod's log for each query; the others are refused
	logs       map[string]string         // by POD/CONTAINER
	failures   map[string]int            // the HTTP status for a key
	query      string
	defaults   string   // that a dry run adds to a spec
	rejection  string   // the Status with which a POST fails
	writes     []string // the created objects and the approvals
	reactions  []func() // one for each write
	afterRead  func(key string)
	clockAhead time.Duration // of the user's
}

func newFakeAPI(t *testing.T) *fakeAPI {
	pollInterval = time.Millisecond
	api := &fakeAPI{t: t, kubeconfig: filepath.Join(t.TempDir(), "config"), objects: map[string]map[string]any{}, answers: map[string]string{}}
	api.logs, api.failures = map[string]string{}, map[string]int{}
	server := httptest.NewServer(api)
	t.Cleanup(server.Close)
	config := "{current-context: a, contexts: [{name: a, context: {cluster: a, namespace: db}}], clusters: [{name: a, cluster: {server: %q}}]}"
	if err := os.WriteFile(api.kubeconfig, fmt.Appendf(nil, "---\n"+config, server.URL), 0o600); err != nil {
		t.Fatal(err)
	}
	api.set("etcdbackupstores/s", "{}")
	return api
}

// set replaces top-level fields of an object.
func (api *fakeAPI) set(key, fields string) {
	object := api.objects[key]
	if object == nil {
		object = map[string]any{"metadata": map[string]any{"name": filepath.Base(key), "namespace": "db", "uid": "u1"}}
	}
	if err := yaml.Unmarshal([]byte(fields), &object); err != nil {
		api.t.Error(err)
	}
	api.objects[key] = object
}

// then scripts the operator's reaction to the next write.
func (api *fakeAPI) then(key, fields string) {
	api.reactions = append(api.reactions, func() { api.set(key, fields) })
}

func (api *fakeAPI) answer(query, output string) {
	line, err := yaml.YAMLToJSON([]byte(output))
	if err != nil {
		api.t.Fatal(err)
	}
	api.answers[query] = "a warning\n" + string(line) + "\n"
}

func (api *fakeAPI) record(write string) {
	api.writes = append(api.writes, write)
	if len(api.reactions) > 0 {
		api.reactions[0]()
		api.reactions = api.reactions[1:]
	}
}

func (api *fakeAPI) startQuery(annotations map[string]string) {
	var words []string
	_ = json.Unmarshal([]byte(annotations[queryAnnotation]), &words)
	api.query = strings.Join(words, " ")
	id := annotations[listAnnotation]
	if _, known := api.answers[api.query]; !known {
		api.set("etcdbackupstores/s", fmt.Sprintf("status: {query: {id: %q, refusal: %q}}", id, "refused: "+api.query))
		return
	}
	api.set("pods/s-list", fmt.Sprintf(`{metadata: {name: s-list, labels: {app.kubernetes.io/component: backup}, annotations: {%s: %q}},
  spec: {containers: [{name: backup, image: "q:0.4.7"}]},
  status: {containerStatuses: [{name: backup, state: {terminated: {exitCode: 0}}}]}}`, listAnnotation, id))
}

// podMetadata is that of a member of the cluster c, or of the pod that restores its volume.
func podMetadata(name, component string) string {
	return fmt.Sprintf("metadata: {name: %s, namespace: db, labels: {quorate.dev/cluster: c, quorate.dev/member: %[1]s, "+
		"app.kubernetes.io/component: %s, %s}}\n", name, component, generatedLabels)
}

// checkFieldManager expects that Flux would take over whole objects, and leave patches alone.
func (api *fakeAPI) checkFieldManager(r *http.Request) {
	manager := cmp.Or(r.URL.Query().Get("fieldManager"), r.UserAgent())
	if strings.HasPrefix(manager, "kubectl") == (r.Method == "PATCH") {
		api.t.Errorf("%s %s has the field manager %s", r.Method, r.URL.Path, manager)
	}
}

func (api *fakeAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	api.mutex.Lock()
	defer api.mutex.Unlock()
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Date", time.Now().Add(api.clockAhead).UTC().Format(http.TimeFormat))
	_, key, _ := strings.Cut(r.URL.Path, "/namespaces/db/")
	if strings.HasPrefix(r.URL.Path, "/api/v1/nodes") {
		key = strings.TrimPrefix(r.URL.Path, "/api/v1/")
	}
	api.checkFieldManager(r)
	var body unstructured.Unstructured
	_ = json.NewDecoder(r.Body).Decode(&body.Object)
	reply := api.objects[key]
	switch {
	case api.failures[key] != 0:
		code := api.failures[key]
		w.WriteHeader(code)
		reply = map[string]any{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": code, "message": http.StatusText(code)}
	case key == "pods/s-list/log":
		fmt.Fprint(w, api.answers[api.query])
		return
	case strings.HasSuffix(key, "/log"):
		fmt.Fprint(w, api.logs[strings.Split(key, "/")[1]+"/"+r.URL.Query().Get("container")])
		return
	case r.Method == "POST" && api.rejection != "":
		w.WriteHeader(http.StatusUnprocessableEntity)
		_ = yaml.Unmarshal([]byte(api.rejection), &reply)
	case r.Method == "POST":
		if reply = body.Object; body.GetName() == "" {
			body.SetName(body.GetGenerateName() + "x")
		}
		if !r.URL.Query().Has("dryRun") {
			api.objects[key+"/"+body.GetName()] = reply
			api.record(key + "/" + body.GetName())
		} else if spec := specOf(&body); api.defaults != "" {
			_ = yaml.Unmarshal([]byte(api.defaults), &spec)
		}
	case r.Method == "PATCH":
		annotations := body.GetAnnotations()
		(&unstructured.Unstructured{Object: reply}).SetAnnotations(annotations)
		if key == "etcdbackupstores/s" {
			api.startQuery(annotations)
			break
		}
		for name, value := range annotations {
			api.record(key + " " + strings.TrimPrefix(name, "quorate.dev/") + "=" + value)
		}
	case reply == nil && !strings.Contains(key, "/"):
		var items []any
		selector, err := labels.Parse(r.URL.Query().Get("labelSelector"))
		if err != nil {
			api.t.Error(err)
			return
		}
		for _, name := range slices.Sorted(maps.Keys(api.objects)) {
			one := unstructured.Unstructured{Object: api.objects[name]}
			if strings.HasPrefix(name, key+"/") && selector.Matches(labels.Set(one.GetLabels())) {
				items = append(items, api.objects[name])
			}
		}
		reply = map[string]any{"items": items}
	case reply == nil:
		w.WriteHeader(http.StatusNotFound)
		reply = map[string]any{"apiVersion": "v1", "kind": "Status", "status": "Failure", "reason": "NotFound", "code": 404, "message": "not found"}
	}
	_ = json.NewEncoder(w).Encode(reply)
	if api.afterRead != nil {
		api.afterRead(key)
	}
}

// run expects the exit code, and these parts of the output in this order. Runs of spaces count as one.
func (api *fakeAPI) run(line string, code int, parts ...string) string {
	api.t.Helper()
	var out strings.Builder
	ctx, cancel := context.WithTimeout(api.t.Context(), 20*time.Second)
	defer cancel()
	s := &session{in: strings.NewReader(api.typed), out: &out, err: &out, inIsTerminal: api.typed != ""}
	if got := run(ctx, s, append(strings.Fields(line), "--kubeconfig", api.kubeconfig)); got != code {
		api.t.Errorf("%s: exit code %d:\n%s", line, got, &out)
	}
	rest := strings.Join(strings.Fields(out.String()), " ")
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			api.t.Fatalf("%s: no %q in:\n%s", line, part, &out)
		}
	}
	return out.String()
}

// wrote expects exactly these writes since its last call.
func (api *fakeAPI) wrote(want ...string) {
	api.t.Helper()
	if !slices.Equal(api.writes, want) {
		api.t.Errorf("wrote %q, not %q", api.writes, want)
	}
	api.writes = nil
}

func (api *fakeAPI) hasSpec(key, spec string) {
	api.t.Helper()
	want, _ := yaml.YAMLToJSON([]byte(spec))
	if got, _ := json.Marshal(api.objects[key]["spec"]); string(got) != string(want) {
		api.t.Errorf("%s has %s, not %s", key, got, want)
	}
}
