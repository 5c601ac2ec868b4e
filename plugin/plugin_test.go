package main

import (
	"encoding/binary"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"sigs.k8s.io/yaml"
)

// The commands themselves run against a real Kubernetes in tests/e2e/cases/plugin.sh.

func TestEveryFieldThatThePluginReadsIsInItsCRD(t *testing.T) {
	var check func(path string, goType reflect.Type, schema map[string]any)
	check = func(path string, goType reflect.Type, schema map[string]any) {
		if goType.Kind() == reflect.Slice {
			schema, _ = schema["items"].(map[string]any)
		}
		if goType.Kind() == reflect.Slice || goType.Kind() == reflect.Pointer {
			goType = goType.Elem()
		}
		if goType.Kind() != reflect.Struct || strings.Contains(goType.PkgPath(), "k8s.io") || goType.PkgPath() == "time" {
			return
		}
		for field := range goType.Fields() {
			found := field.Anonymous
			for name, inner := range schema["properties"].(map[string]any) {
				if strings.EqualFold(name, field.Name) {
					found = true
					check(path+"."+name, field.Type, inner.(map[string]any))
				}
			}
			if !found {
				t.Errorf("%s has no field %s", path, field.Name)
			}
		}
	}
	for r, value := range map[resource]any{clusters: cluster{}, backups: backup{}, restores: restore{}, tasks: task{}, stores: store{},
		schedules: schedule{}} {
		var crd struct {
			Spec struct {
				Versions []struct {
					Schema struct{ OpenAPIV3Schema map[string]any }
				}
			}
		}
		text, err := os.ReadFile("../crds/" + r.plural + ".yaml")
		if err != nil || yaml.Unmarshal(text, &crd) != nil {
			t.Fatal(r.plural, err)
		}
		check(r.plural, reflect.TypeOf(value), crd.Spec.Versions[0].Schema.OpenAPIV3Schema)
	}
}

func TestKubectlsFlagsEndWhereEtcdctlsArgumentsBegin(t *testing.T) {
	for line, want := range map[string]string{
		"-n db etcdctl demo get --prefix /":      "-n db etcdctl demo -- get --prefix /",
		"etcdctl demo -n shop put a -n":          "etcdctl demo -n shop -- put a -n",
		"etcdctl -nshop demo --root -w json get": "etcdctl -nshop demo --root -- -w json get",
		"etcdctl --user me demo --user root get": "etcdctl --user me demo -- --user root get",
		"--context=etcdctl etcdctl demo -- get":  "--context=etcdctl etcdctl demo -- get",
		"--context etcdctl status demo -w":       "--context etcdctl status demo -w",
		"etcdctl --help":                         "etcdctl --help",
	} {
		got := strings.Join(separateEtcdctlArguments(newRootCommand(&session{}), strings.Fields(line)), " ")
		if got != want {
			t.Errorf("%s: got %s", line, got)
		}
	}
}

func TestRestorePoints(t *testing.T) {
	at := func(hour int) time.Time { return time.Date(2026, 12, 21, hour, 0, 0, 0, time.UTC) }
	whole := catalog{
		Backups: []storedBackup{{Location: "db/a/1/old", Revision: 5}, {Location: "db/a/1/new", Revision: 9},
			{Location: "db/a/1/bad", Problem: "damaged"}, {Location: "db/ab/1/x", Revision: 7},
			{Location: "db/c/1/x", Revision: 900}, {Location: "db/c/2/x", Revision: 1}, {Location: "db/e/1/x", Revision: 3, Key: "k1"}},
		Ranges: []recoveryRange{{"db/a/1", "", at(1), at(1), 5, 5, "db/a/1/old"}, {"db/a/1", "", at(2), at(4), 9, 20, "db/a/1/new"},
			{"db/ab/1", "", at(5), at(5), 7, 7, "db/ab/1/x"}, {"db/e/1", "", at(5), at(5), 3, 3, "db/e/1/x"},
			{"db/c/1", "", at(1), at(1), 900, 900, "db/c/1/x"}, {"db/c/2", "", at(2), at(2), 1, 1, "db/c/2/x"}},
	}
	for _, c := range []struct {
		claim       string
		asked, want restorePoint
		problem     string
	}{
		{"the newest state includes the archive", restorePoint{path: "db/a"}, restorePoint{path: "db/a/1/new", revision: 20}, ""},
		{"without an archive it is a backup", restorePoint{path: "db/ab/"}, restorePoint{path: "db/ab/1/x"}, ""},
		{"a named backup is taken alone", restorePoint{path: "db/a/1/new"}, restorePoint{path: "db/a/1/new"}, ""},
		{"a revision needs the folder", restorePoint{path: "db/a", revision: 12}, restorePoint{path: "db/a/1", revision: 12}, ""},
		{"a snapshot file is not listed", restorePoint{path: "old/x.db"}, restorePoint{path: "old/x.db"}, ""},
		{"a newer, empty cluster is not preferred", restorePoint{path: "db/c"}, restorePoint{}, "--path db/c/1 "},
		{"a revision of the current cluster is in its own folder", restorePoint{path: "db/c", revision: 1, ownFolder: "db/c/2"},
			restorePoint{path: "db/c/2", revision: 1, ownFolder: "db/c/2"}, ""},
		{"any other needs a choice", restorePoint{path: "db/c", revision: 900, ownFolder: "db/c/2"}, restorePoint{}, "Z), the current cluster"},
		{"the key is reported", restorePoint{path: "db/e"}, restorePoint{path: "db/e/1/x", key: "k1"}, ""},
		{"latest needs a choice too", restorePoint{path: "db/c/latest"}, restorePoint{}, "several clusters"},
		{"a time after the archive", restorePoint{path: "db/a", time: "2026-12-21T04:00:01Z"}, restorePoint{}, "does not cover"},
		{"a damaged backup", restorePoint{path: "db/a/1/bad"}, restorePoint{}, "damaged"},
		{"a wrong name shows the others", restorePoint{path: "db/d"}, restorePoint{}, "it has backups in db/a/1, "},
	} {
		got, err := resolveRestorePoint(whole, "s", c.asked)
		got.description = ""
		if c.problem == "" && (err != nil || got != c.want) || c.problem != "" && (err == nil || !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%s: got %+v, %v", c.claim, got, err)
		}
	}
}

func TestAnExportedManifestIsReadInAnyEncodingAndLosesItsIdentity(t *testing.T) {
	const text = "kind: Secret\n---\n---\nkind: EtcdCluster\nmetadata:\n  name: a\n  uid: old\n" +
		"  annotations: {quorate.dev/cluster-id: cafe, team: shop}\nspec: {replicas: 5, bootstrap: {adopt: true}}\nstatus: {}\n"
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	wide, _ := binary.Append([]byte{0xff, 0xfe}, binary.LittleEndian, utf16.Encode([]rune(windows)))
	for _, input := range []string{text, "\ufeff" + windows, string(wide)} {
		manifest, err := (&session{in: strings.NewReader(input)}).readClusterManifest("-", "a", "a")
		if err != nil || setBootstrap(manifest, restoreSource{fields: map[string]any{"path": "p"}}) != nil {
			t.Fatal(err)
		}
		got, _ := manifest.MarshalJSON()
		const want = `{"apiVersion":"","kind":"EtcdCluster","metadata":{"annotations":{"team":"shop"}},` +
			`"spec":{"bootstrap":{"restore":{"path":"p"}},"replicas":5}}`
		if strings.TrimSpace(string(got)) != want {
			t.Errorf("got %s", got)
		}
	}
}

func TestAnUpdateOfAnOlderOperatorCanBeApproved(t *testing.T) {
	var c cluster
	c.Status.Conditions = conditions{{Type: "UpdateWaits", Message: "annotate etcdcluster demo quorate.dev/update=0123abcdef"}}
	if found := updateApproval(&c); found == nil || found.value != "0123abcdef" {
		t.Errorf("got %+v", found)
	}
}

func TestALogLineCannotControlTheTerminal(t *testing.T) {
	line := logLine{pod: "a", text: `{"level":"warn","msg":"x\u001b[2J\ny","key":"\u001b"}`}.format(false)
	if strings.ContainsAny(line, "\x1b\n") || !strings.Contains(line, "WARN") {
		t.Errorf("got %q", line)
	}
}
