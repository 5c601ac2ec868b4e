package main

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// inheritMetadata gives a new object the spec.inheritedMetadata of the cluster that it refers to, because a policy may
// require it. It does nothing if the user cannot read that cluster.
func inheritMetadata(ctx context.Context, c *client, manifest map[string]any) {
	name, _, _ := unstructured.NestedString(manifest, "spec", "clusterRef", "name")
	if name == "" {
		return
	}
	parent, err := get[map[string]any](ctx, c, clusters, name)
	if err != nil {
		return
	}
	for _, source := range [][]string{{"spec"}, {"status", "fleet", "defaults"}} {
		for _, part := range []string{"labels", "annotations"} {
			values, _, _ := unstructured.NestedStringMap(*parent, append(source, "inheritedMetadata", part)...)
			for key, value := range values {
				_, isSet, _ := unstructured.NestedFieldNoCopy(manifest, "metadata", part, key)
				if !isSet && !strings.HasPrefix(key, "quorate.dev/") {
					_ = unstructured.SetNestedField(manifest, value, "metadata", part, key)
				}
			}
		}
	}
}
