package main

import (
	"context"
	"fmt"
	"reflect"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

type copyAction int

const (
	createCopy copyAction = iota
	keepEqual
	keepTheirs
	replaceTheirs
	refuseCopy
)

func (a copyAction) String() string {
	return [...]string{"create", "keep", "keep, although it differs from the source's", "REPLACE with the source's", "refuse"}[a]
}

// objectCopy is an object that the target needs.
type objectCopy struct {
	resource resource
	wanted   *unstructured.Unstructured
	// The field that makes two of them the same, and what happens to an object of the same name that differs in it.
	content     []string
	ifDifferent func(theirs map[string]any) copyAction
	action      copyAction // as the user was told
}

func always(action copyAction) func(map[string]any) copyAction {
	return func(map[string]any) copyAction { return action }
}

func (c *objectCopy) String() string { return c.wanted.GetKind() + " " + c.wanted.GetName() }

// compare also returns the target's object, or nil.
func (c *objectCopy) compare(ctx context.Context, to site) (copyAction, map[string]any, error) {
	theirs, err := find[map[string]any](ctx, to.client, c.resource, c.wanted.GetName())
	if err != nil || theirs == nil {
		return createCopy, nil, err
	}
	if textAt(*theirs, "metadata", "deletionTimestamp") != "" {
		return refuseCopy, nil, fmt.Errorf("%s is being deleted; wait for that", c)
	}
	has, _, _ := unstructured.NestedFieldNoCopy(*theirs, c.content...)
	needs, _, _ := unstructured.NestedFieldNoCopy(c.wanted.Object, c.content...)
	if reflect.DeepEqual(has, needs) {
		return keepEqual, *theirs, nil
	}
	return c.ifDifferent(*theirs), *theirs, nil
}

func (c *objectCopy) write(ctx context.Context, to site, action copyAction, theirs map[string]any, mode writeMode) (err error) {
	switch action {
	case createCopy:
		_, err = post[object](ctx, mode.of(to.request("POST", c.resource)), c.wanted.Object)
	case replaceTheirs:
		theirs[c.content[0]] = c.wanted.Object[c.content[0]]
		annotations := mapAt(c.wanted.Object, "metadata", "annotations")
		mergePatch(mapAt(theirs, "metadata"), map[string]any{"annotations": annotations})
		_, err = post[object](ctx, mode.of(to.request("PUT", c.resource).Name(c.wanted.GetName())), theirs)
	}
	return err
}

// apply compares again, because the deletion of a cluster can take its Secrets with it.
func (c *objectCopy) apply(ctx context.Context, to site) (copyAction, error) {
	const attemptsMax = 5 // the operator writes to these objects too
	for attempt := 1; ; attempt++ {
		action, theirs, err := c.compare(ctx, to)
		if err != nil {
			return action, err
		}
		if action != c.action && action != createCopy && action != keepEqual {
			return action, fmt.Errorf("%s has changed in %s since it was checked", c, to)
		}
		if err := c.write(ctx, to, action, theirs, forReal); !apierrors.IsConflict(err) || attempt == attemptsMax {
			return action, err
		}
	}
}

func (m *move) copyAll(ctx context.Context, all []*objectCopy) error {
	for _, one := range all {
		action, err := one.apply(ctx, m.to)
		if err != nil {
			return err
		}
		if verb := map[copyAction]string{createCopy: "created", replaceTheirs: "replaced"}[action]; verb != "" {
			fmt.Fprintf(m.out, "%s/%s %s\n", strings.ToLower(one.wanted.GetKind()), one.wanted.GetName(), verb)
		}
	}
	return nil
}
