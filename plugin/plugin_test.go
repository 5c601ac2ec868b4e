package main

import (
	"encoding/binary"
	"os"
	"reflect"
	"strings"
	"testing"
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
			found := field.Anonymous || !field.IsExported()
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
		schedules: schedule{}, fleets: fleet{}} {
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
	if found := updateApproval(&c); found == nil || found.choices[0].ID != "0123abcdef" {
		t.Errorf("got %+v", found)
	}
}

func TestALogLineCannotControlTheTerminal(t *testing.T) {
	line := logLine{pod: "a", text: `{"level":"warn","msg":"x\u001b[2J\ny","key":"\u001b"}`}.format(false)
	if strings.ContainsAny(line, "\x1b\n") || !strings.Contains(line, "WARN") {
		t.Errorf("got %q", line)
	}
}
