package main

import (
	"context"
	"encoding/json"
	"fmt"
	"path"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

const apiVersion = "quorate.dev/v1alpha1"

// At each sync, Flux takes over the fields of every manager whose name begins with "kubectl", and removes those that Git
// lacks. Patches, such as approvals, must survive that. Whole objects keep the default manager, kubectl-quorate: once
// they are committed, a field that is removed from Git must not stay because the plugin owns it too.
const patchManager = "quorate-plugin"

// resource names a collection of the Kubernetes API.
type resource struct {
	prefix, plural string
	clusterScoped  bool
}

func quorateResource(plural string) resource {
	return resource{prefix: "/apis/" + apiVersion, plural: plural}
}

func coreResource(plural string) resource { return resource{prefix: "/api/v1", plural: plural} }

var (
	clusters   = quorateResource("etcdclusters")
	backups    = quorateResource("etcdbackups")
	stores     = quorateResource("etcdbackupstores")
	fleets     = quorateResource("etcdfleets")
	schedules  = quorateResource("etcdbackupschedules")
	restores   = quorateResource("etcdrestores")
	tasks      = quorateResource("etcdtasks")
	users      = quorateResource("etcdusers")
	roles      = quorateResource("etcdroles")
	pods       = coreResource("pods")
	secrets    = coreResource("secrets")
	events     = coreResource("events")
	nodes      = resource{prefix: "/api/v1", plural: "nodes", clusterScoped: true}
	namespaces = resource{prefix: "/api/v1", plural: "namespaces", clusterScoped: true}
)

// client calls the Kubernetes API in one namespace, or in all of them if namespace is empty.
type client struct {
	config    *rest.Config
	rest      *rest.RESTClient
	clock     *serverClock
	namespace string
}

func newClient(source clientcmd.ClientConfig) (*client, error) {
	config, err := source.ClientConfig()
	if err != nil {
		return nil, err
	}
	namespace, _, err := source.Namespace()
	if err != nil {
		return nil, err
	}
	config.UserAgent = "kubectl-quorate/" + version
	config.QPS, config.Burst = 50, 100
	clock, apiConfig := &serverClock{}, dynamic.ConfigFor(config)
	apiConfig.Wrap(clock.wrap)
	api, err := rest.UnversionedRESTClientFor(apiConfig)
	if err != nil {
		return nil, err
	}
	return &client{config: config, rest: api, clock: clock, namespace: namespace}, nil
}

func (c *client) in(namespace string) *client {
	other := *c
	other.namespace = namespace
	return &other
}

// request addresses the collection. Request.Name, which validates its argument, selects one object.
func (c *client) request(verb string, r resource) *rest.Request {
	return c.rest.Verb(verb).AbsPath(r.prefix).NamespaceIfScoped(c.namespace, !r.clusterScoped && c.namespace != "").
		Resource(r.plural)
}

func decode[T any](ctx context.Context, request *rest.Request) (*T, error) {
	result := request.Do(ctx)
	if err := result.Error(); err != nil {
		return nil, explainMissingCRD(err, request)
	}
	body, _ := result.Raw()
	var value T
	if err := json.Unmarshal(body, &value); err != nil {
		return nil, fmt.Errorf("decode %s: %w", request.URL().Path, err)
	}
	return &value, nil
}

// The API server answers a path that it does not know with plain text instead of a Status.
func explainMissingCRD(err error, request *rest.Request) error {
	if apierrors.IsNotFound(err) && apierrors.IsUnexpectedServerError(err) {
		return fmt.Errorf("the API server does not serve %s; install or upgrade the operator with its CRDs",
			path.Clean(request.URL().Path))
	}
	return err
}

func get[T any](ctx context.Context, c *client, r resource, name string) (*T, error) {
	object, err := decode[T](ctx, c.request("GET", r).Name(name))
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("%w in namespace %s", err, c.namespace)
	}
	return object, err
}

// find returns nil if the object does not exist.
func find[T any](ctx context.Context, c *client, r resource, name string) (*T, error) {
	object, err := get[T](ctx, c, r, name)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return object, err
}

// list returns the objects that match the label selector.
func list[T any](ctx context.Context, c *client, r resource, selector string) ([]T, error) {
	page, err := decode[struct{ Items []T }](ctx, c.request("GET", r).Param("labelSelector", selector))
	if err != nil {
		return nil, err
	}
	return page.Items, nil
}

// create returns the name of the new object. Unknown fields are errors, so that an older CRD cannot drop a setting.
func (c *client) create(ctx context.Context, r resource, manifest map[string]any) (string, error) {
	inheritMetadata(ctx, c, manifest)
	created, err := post[object](ctx, c.request("POST", r), manifest)
	if err != nil {
		return "", err
	}
	return created.Metadata.Name, nil
}

// checkCreate returns the error that create would return, or else the spec with its defaults.
func (c *client) checkCreate(ctx context.Context, r resource, manifest map[string]any) (map[string]any, error) {
	accepted, err := post[struct{ Spec map[string]any }](ctx, dryRun.of(c.request("POST", r)), manifest)
	if err != nil {
		return nil, err
	}
	return accepted.Spec, nil
}

func post[T any](ctx context.Context, request *rest.Request, manifest map[string]any) (*T, error) {
	body, err := json.Marshal(manifest)
	if err != nil {
		return nil, err
	}
	return decode[T](ctx, request.Param("fieldValidation", "Strict").SetHeader("Content-Type", "application/json").Body(body))
}

func (c *client) patchRequest(r resource, target object, body []byte) *rest.Request {
	return c.request("PATCH", r).Name(target.Metadata.Name).Param("fieldManager", patchManager).
		SetHeader("Content-Type", string(types.MergePatchType)).Body(body)
}

// annotate sets annotations, and removes those whose value is nil. It fails if the object has been replaced by another.
func (c *client) annotate(ctx context.Context, r resource, target object, values map[string]any) error {
	body, err := json.Marshal(map[string]any{"metadata": map[string]any{
		"uid": target.Metadata.UID, "annotations": values}})
	if err != nil {
		return err
	}
	_, err = decode[object](ctx, c.patchRequest(r, target, body))
	return err
}

// writeMode says whether the API server only checks a write.
type writeMode bool

const forReal, dryRun writeMode = false, true

func (mode writeMode) of(request *rest.Request) *rest.Request {
	if mode == dryRun {
		return request.Param("dryRun", "All")
	}
	return request
}

// patchSpec sets fields, and removes those whose value is nil. It fails if the object has been replaced by another.
func (c *client) patchSpec(ctx context.Context, r resource, target object, fields map[string]any, mode writeMode) error {
	body, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": target.Metadata.UID}, "spec": fields})
	if err != nil {
		return err
	}
	return mode.of(c.patchRequest(r, target, body)).Param("fieldValidation", "Strict").Do(ctx).Error()
}

// delete succeeds if the object is gone already. It fails if the object has been replaced by another.
func (c *client) delete(ctx context.Context, r resource, target object) error {
	err := c.request("DELETE", r).Name(target.Metadata.Name).SetHeader("Content-Type", "application/json").
		Body(fmt.Appendf(nil, `{"preconditions": {"uid": %q}}`, target.Metadata.UID)).Do(ctx).Error()
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// newManifest describes an object for a cluster. Without a name, the API server generates one from the prefix.
func newManifest(kind, name, prefix string, spec map[string]any) map[string]any {
	metadata := map[string]any{"name": name}
	if name == "" {
		metadata = map[string]any{"generateName": prefix + "-"}
	}
	return map[string]any{"apiVersion": apiVersion, "kind": kind, "metadata": metadata, "spec": spec}
}

func localRef(name string) map[string]any { return map[string]any{"name": name} }
