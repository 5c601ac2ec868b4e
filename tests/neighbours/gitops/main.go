// gitops judges Quorate's custom resources with the code that GitOps tools use.
//
//	gitops sync INVENTORY TIMEOUT <objects.yaml   applies, prunes and waits as Flux's kustomize-controller does
//	gitops watch NAMESPACE argocd-cm.yaml         prints the verdicts of kstatus and Argo CD on every change
package main

import (
	"fmt"
	"os"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client/config"
)

func run(args []string) error {
	if len(args) != 3 {
		return fmt.Errorf("usage: gitops sync INVENTORY TIMEOUT | watch NAMESPACE CONFIGMAP")
	}
	cluster, err := config.GetConfig()
	if err != nil {
		return err
	}
	if args[0] == "watch" {
		return watch(cluster, args[1], args[2])
	}
	timeout, err := time.ParseDuration(args[2])
	if err != nil {
		return err
	}
	return sync(cluster, args[1], timeout)
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
