package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"

	apiresource "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// The labels and annotations by which a tool claims an object. At the target, that tool would prune the copy.
var toolOwnership = regexp.MustCompile(`^(app\.kubernetes\.io/instance$|helm\.sh/chart$|argocd\.argoproj\.io/(tracking-id|instance)$|` +
	`(kubectl\.kubernetes\.io|applyset\.kubernetes\.io|meta\.helm\.sh|helm\.quorate\.dev)/|\w+\.toolkit\.fluxcd\.io/name(space)?$)`)

func textAt(fields map[string]any, path ...string) string {
	value, _, _ := unstructured.NestedFieldNoCopy(fields, path...)
	if text, isText := value.(string); isText || value == nil {
		return text
	}
	return formatValue(value)
}

func mapAt(fields map[string]any, path ...string) map[string]any {
	value, _, _ := unstructured.NestedFieldNoCopy(fields, path...)
	inner, _ := value.(map[string]any)
	return inner
}

// quantityAt returns zero for a field that is not set.
func quantityAt(fields map[string]any, path ...string) *apiresource.Quantity {
	quantity, _ := apiresource.ParseQuantity(textAt(fields, path...))
	return &quantity
}

// isOlderRelease compares major and minor versions. A text that is no version is neither older nor newer.
func isOlderRelease(a, b string) bool {
	parse := func(version string) []int {
		parts := make([]int, 2)
		if _, err := fmt.Sscanf(version, "%d.%d", &parts[0], &parts[1]); err != nil {
			return nil
		}
		return parts
	}
	return parse(a) != nil && slices.Compare(parse(a), parse(b)) < 0
}

// portable returns the manifest with which an object of the source is created at the target.
func (m *move) portable(kind string, original map[string]any) *unstructured.Unstructured {
	source := (&unstructured.Unstructured{Object: original}).DeepCopy()
	fresh := withoutState(source)
	fresh.SetAPIVersion(apiVersion)
	if kind == "Secret" { // the operator's annotations describe the content, such as the age of a password
		fresh.Object = map[string]any{"apiVersion": "v1", "type": source.Object["type"], "data": source.Object["data"]}
		fresh.SetLabels(source.GetLabels())
		fresh.SetAnnotations(source.GetAnnotations())
	}
	fresh.SetKind(kind)
	fresh.SetName(source.GetName())
	fresh.SetNamespace(m.to.namespace)
	for _, part := range []string{"labels", "annotations"} {
		values := mapAt(fresh.Object, "metadata", part)
		maps.DeleteFunc(values, func(key string, _ any) bool {
			return toolOwnership.MatchString(key) || (m.dryRun && key == accountsAnnotation) // the operator updates it
		})
		if len(values) == 0 {
			unstructured.RemoveNestedField(fresh.Object, "metadata", part)
		}
	}
	return fresh
}

// targetManifest has the settings with which the source has served, which are not all in its spec. It has no bootstrap yet.
func (m *move) targetManifest(source map[string]any, plan *movePlan) (*unstructured.Unstructured, error) {
	manifest := m.portable("EtcdCluster", source)
	spec, status := specOf(manifest), mapAt(source, "status")
	_ = unstructured.SetNestedField(manifest.Object, cmp.Or(textAt(status, "defaults"), "1"), "metadata", "annotations", "quorate.dev/defaults")
	if defaults := mapAt(status, "fleet", "defaults"); len(defaults) > 0 {
		applyFleetDefaults(spec, defaults)
		plan.note("The defaults of EtcdFleet %s become part of the target's spec.", textAt(status, "fleet", "name"))
	}
	keepReachedSettings(spec, status)
	if text := describeReplacedContinuation(spec, m.to.namespace, m.name); text != "" {
		plan.note("%s", text)
	}
	makeStartable(spec)
	if members := len(m.source.Status.Members); spec["replicas"] == nil {
		spec["replicas"] = float64(cmp.Or(members, 3))
		plan.note("The source is hibernated. The target runs with replicas: %v.", spec["replicas"])
	}
	if textAt(spec, "config", "readOnly") == "true" {
		mapAt(spec, "config")["readOnly"] = false
		plan.note("The source is read-only. The target is not, unless --patch sets config.readOnly.")
	}
	var patch map[string]any
	if err := yaml.Unmarshal([]byte(m.patch), &patch); err != nil {
		return nil, fmt.Errorf("--patch must be fields of the spec, as YAML or JSON: %w", err)
	}
	mergePatch(spec, patch)
	if m.to.namespace != m.from.namespace && admitsOwnNamespace(spec) {
		plan.note("The target's networkPolicy admits clients in its own namespace, which is now %s. If clients stay in %s, "+
			"add {namespaces: {kubernetes.io/metadata.name: %[2]s}} to spec.networkPolicy.clients with --patch.", m.to.namespace, m.from.namespace)
	}
	return manifest, nil
}

// admitsOwnNamespace is true if the meaning of spec.networkPolicy depends on the cluster's namespace.
func admitsOwnNamespace(spec map[string]any) bool {
	clients, _ := mapAt(spec, "networkPolicy")["clients"].([]any)
	isLocal := func(client any) bool {
		fields, _ := client.(map[string]any)
		return textAt(fields, "cidr") == "" && len(mapAt(fields, "namespaces")) == 0
	}
	return textAt(spec, "networkPolicy", "enabled") == "true" && (len(clients) == 0 || slices.ContainsFunc(clients, isLocal))
}

// mergePatch follows RFC 7386.
func mergePatch(fields, patch map[string]any) {
	for name, value := range patch {
		if inner, isMap := value.(map[string]any); isMap {
			if mapAt(fields, name) == nil {
				fields[name] = map[string]any{}
			}
			mergePatch(mapAt(fields, name), inner)
		} else if value == nil {
			delete(fields, name)
		} else {
			fields[name] = value
		}
	}
}

// The status lists the defaults that are in effect, except that the cluster's own pod.spec is merged over the fleet's.
func applyFleetDefaults(spec, defaults map[string]any) {
	own := mapAt(spec, "pod", "spec")
	unstructured.RemoveNestedField(spec, "pod", "spec")
	mergePatch(spec, defaults)
	if own != nil {
		mapAt(spec, "pod")["spec"] = mergePodSpec(mapAt(spec, "pod")["spec"], own)
	}
}

// mergePodSpec merges the items of a list that have a name or a mount path, and replaces other lists.
func mergePodSpec(base, over any) any {
	keyOf := func(item any) string {
		fields, _ := item.(map[string]any)
		return cmp.Or(textAt(fields, "mountPath"), textAt(fields, "name"))
	}
	switch merged := base.(type) {
	case map[string]any:
		if fields, isMap := over.(map[string]any); isMap {
			for name, value := range fields {
				merged[name] = mergePodSpec(merged[name], value)
			}
			return merged
		}
	case []any:
		if items, _ := over.([]any); len(items) > 0 && keyOf(items[0]) != "" {
			for _, item := range items {
				if i := slices.IndexFunc(merged, func(old any) bool { return keyOf(old) == keyOf(item) }); i >= 0 {
					merged[i] = mergePodSpec(merged[i], item)
				} else {
					merged = append(merged, item)
				}
			}
			return merged
		}
	}
	return over
}

// keepReachedSettings follows operator/api/reached.h: volumes do not shrink, and members return to no earlier minor version.
func keepReachedSettings(spec, status map[string]any) {
	reached := mapAt(status, "reached")
	if isOlderRelease(textAt(spec, "version"), textAt(reached, "version")) {
		mergePatch(spec, map[string]any{"version": reached["version"], "image": map[string]any{
			"repository": reached["imageRepository"], "tag": reached["imageTag"], "digest": reached["imageDigest"]}})
	}
	for _, size := range []*apiresource.Quantity{quantityAt(reached, "storageSize"), quantityAt(status, "growth", "size")} {
		if quantityAt(spec, "storage", "size").Cmp(*size) < 0 {
			_ = unstructured.SetNestedField(spec, size.String(), "storage", "size")
		}
	}
	// The limit of autoGrow must be above the size, and the default quota follows that limit.
	if limit := quantityAt(spec, "storage", "autoGrow", "limit"); !limit.IsZero() && limit.Cmp(*quantityAt(spec, "storage", "size")) <= 0 {
		unstructured.RemoveNestedField(spec, "storage", "autoGrow")
		if textAt(spec, "config", "quotaBackend") == "" {
			_ = unstructured.SetNestedField(spec, strconv.FormatInt(limit.Value()/10*8, 10), "config", "quotaBackend")
		}
	}
}
