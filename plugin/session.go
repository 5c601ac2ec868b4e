package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
)

// session holds what all commands share: the standard streams and kubectl's connection flags.
type session struct {
	in                          io.Reader
	out, err                    io.Writer
	inIsTerminal, outIsTerminal bool

	kubeconfig string
	overrides  clientcmd.ConfigOverrides
}

func (s *session) bindFlags(root *cobra.Command) {
	flags := root.PersistentFlags()
	names := clientcmd.RecommendedConfigOverrideFlags("")
	names.ClusterOverrideFlags.APIServer.ShortName = "s"
	clientcmd.BindOverrideFlags(&s.overrides, flags, names)
	flags.StringVar(&s.kubeconfig, "kubeconfig", "", "Path to the kubeconfig file")
	flags.String("cache-dir", "", "Accepted for compatibility with kubectl; the plugin has no cache")
	logging := flag.NewFlagSet("klog", flag.ContinueOnError)
	klog.InitFlags(logging)
	flags.AddGoFlag(logging.Lookup("v"))
	completeFlag(root, "namespace", s.completeNames(namespaces))
	completeFlag(root, "context", s.completeContexts)
}

// hideConnectionFlags keeps the help short, as kubectl does with `kubectl options`.
func hideConnectionFlags(root *cobra.Command) {
	root.PersistentFlags().VisitAll(func(f *pflag.Flag) {
		f.Hidden = f.Name != "namespace" && f.Name != "context" && f.Name != "kubeconfig"
	})
	root.Long = root.Short + ".\n\nEvery command accepts the flags that `kubectl options` lists for the connection."
}

func (s *session) clientConfig() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = s.kubeconfig
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &s.overrides)
}

// action adapts a command's function to cobra, and gives it a client for the selected namespace.
func (s *session) action(do func(context.Context, *client, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		c, err := newClient(s.clientConfig())
		if err != nil {
			return err
		}
		return do(cmd.Context(), c, args)
	}
}

// confirm asks before a step that loses data or restarts members. hint says how to continue later.
func (s *session) confirm(ctx context.Context, yes bool, question, hint string) error {
	if yes {
		return nil
	}
	if !s.inIsTerminal {
		return errors.New("not approved, because there is no terminal to ask on; " + hint)
	}
	fmt.Fprintf(s.err, "%s [y/N] ", question)
	answers := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(s.in).ReadString('\n')
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case answer := <-answers:
		if answer == "y" || answer == "yes" {
			return nil
		}
		return errors.New("not approved; " + hint)
	}
}
