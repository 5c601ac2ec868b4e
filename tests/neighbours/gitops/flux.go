package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/utils"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// sync keeps the manifests of the last call in the file inventory, and prunes the objects that are no longer wanted.
func sync(cluster *rest.Config, inventory string, timeout time.Duration) error {
	manifests, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	before, err := os.ReadFile(inventory)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	wanted, wantedErr := utils.ReadObjects(bytes.NewReader(manifests))
	stale, staleErr := utils.ReadObjects(bytes.NewReader(before))
	kube, clientErr := client.New(cluster, client.Options{})
	if err := errors.Join(wantedErr, staleErr, clientErr); err != nil {
		return err
	}
	stale = slices.DeleteFunc(stale, func(old *unstructured.Unstructured) bool {
		return slices.ContainsFunc(wanted, func(one *unstructured.Unstructured) bool {
			return utils.FmtUnstructured(one) == utils.FmtUnstructured(old)
		})
	})

	ctx := context.Background()
	manager := ssa.NewResourceManager(kube, polling.NewStatusPoller(kube, kube.RESTMapper(), polling.Options{}),
		ssa.Owner{Field: "kustomize-controller", Group: "kustomize.toolkit.fluxcd.io"})
	manager.SetOwnerLabels(wanted, "orders", "flux-system")
	applied, err := manager.ApplyAllStaged(ctx, wanted, ssa.DefaultApplyOptions())
	if err != nil {
		return err
	}
	if err := os.WriteFile(inventory, manifests, 0o600); err != nil {
		return err
	}
	prune := ssa.DefaultDeleteOptions()
	prune.Exclusions = map[string]string{"kustomize.toolkit.fluxcd.io/prune": "disabled"}
	pruned, err := manager.DeleteAll(ctx, stale, prune)
	if err != nil {
		return err
	}
	fmt.Println(applied.String())
	fmt.Println(pruned.String())
	stale = slices.DeleteFunc(stale, func(old *unstructured.Unstructured) bool {
		return utils.AnyInMetadata(old, prune.Exclusions)
	})
	options := ssa.WaitOptions{Interval: time.Second, Timeout: timeout, FailFast: true}
	if err := manager.WaitForTermination(stale, options); err != nil || len(wanted) == 0 {
		return err
	}
	return manager.WaitForSet(applied.ToObjMetadataSet(), options)
}
