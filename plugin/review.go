package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// review shows the objects that the user has not supplied, and asks once the API server has accepted all of them.
func (s *session) review(ctx context.Context, c *client, plan *rebuild, source restoreSource, o restoreOptions) error {
	asks := !o.dryRun && (plan.isStored || (plan.isDefault && s.usesStoredManifests(o)))
	if asks {
		fmt.Fprintln(s.out, "Objects to create (--dry-run also shows the default settings):")
	}
	for i, one := range plan.objects() {
		one.SetNamespace(c.namespace)
		if asks {
			writeSettings(s.out, one, defaultsOf(ctx, c, one))
		} else if o.dryRun {
			if i > 0 {
				fmt.Fprintln(s.out, "---")
			}
			if err := s.printManifest(one.Object); err != nil {
				return err
			}
		}
	}
	for _, note := range plan.notes {
		fmt.Fprintln(s.err, printable(note))
	}
	if !asks {
		return nil
	}
	const hint = "nothing was created. To edit the manifests first, save the output of --dry-run"
	for _, one := range plan.objects() {
		if _, err := c.checkCreate(ctx, storedKinds[one.GetKind()], one.Object); err != nil {
			return fmt.Errorf("%w; %s", err, hint)
		}
	}
	question := "Create these objects, with the data of "
	if plan.isDefault {
		question = "Create the cluster with the default settings, and the data of "
	}
	return s.confirm(ctx, o.yes, question+printable(source.description)+"?", hint)
}

// defaultsOf returns what the API server adds to a minimal spec of this kind, or nil if it rejects that spec.
func defaultsOf(ctx context.Context, c *client, manifest *unstructured.Unstructured) map[string]any {
	required := map[string]any{}
	for _, name := range []string{"version", "server", "clusterRef", "clusterSelector", "storeRef", "schedule"} {
		if value, isSet := specOf(manifest)[name]; isSet && (name != "server" || value != "Quorate") {
			required[name] = value
		}
	}
	minimal := maps.Clone(manifest.Object)
	minimal["spec"] = required
	defaults, _ := c.checkCreate(ctx, storedKinds[manifest.GetKind()], minimal)
	for name := range required {
		delete(defaults, name)
	}
	delete(defaults, "replicas") // always shown
	return defaults
}

// writeSettings shows every setting that is not a default, because whoever can write to the bucket may have added it.
func writeSettings(out io.Writer, manifest *unstructured.Unstructured, defaults map[string]any) {
	fmt.Fprintln(out, manifest.GetKind(), formatValue(manifest.GetName()))
	settings := withoutDefaults(specOf(manifest), defaults)
	delete(settings, "bootstrap") // the plugin has set these two
	delete(settings, "clusterRef")
	for _, name := range []string{"labels", "annotations"} {
		if values, _, _ := unstructured.NestedMap(manifest.Object, "metadata", name); len(values) > 0 {
			settings["metadata."+name] = values
		}
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		fmt.Fprintf(out, "  %s: %s\n", formatValue(name), formatValue(settings[name]))
	}
}

func withoutDefaults(fields, defaults map[string]any) map[string]any {
	kept := map[string]any{}
	for name, value := range fields {
		inner, isMap := value.(map[string]any)
		if innerDefaults, hasDefaults := defaults[name].(map[string]any); isMap && hasDefaults {
			if rest := withoutDefaults(inner, innerDefaults); len(rest) > 0 {
				kept[name] = rest
			}
		} else if !reflect.DeepEqual(value, defaults[name]) {
			kept[name] = value
		}
	}
	return kept
}

// formatValue returns one line in YAML's flow style.
func formatValue(value any) string {
	var parts []string
	switch typed := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(typed)) {
			parts = append(parts, formatValue(name)+": "+formatValue(typed[name]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case []any:
		for _, item := range typed {
			parts = append(parts, formatValue(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case float64:
		return strconv.FormatFloat(typed, 'f', -1, 64)
	case string:
		if quoted := strconv.Quote(typed); typed == "" || strings.ContainsAny(quoted, ` ,[]{}\`) {
			return quoted
		}
	}
	return fmt.Sprint(value)
}
