// kubectl-quorate is the kubectl plugin for Quorate's clusters. See README.md for the layout of its code.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc"
)

// version is set by deploy/plugin.sh.
var version = "development"

// exitCode is an error that has been reported already.
type exitCode int

func (code exitCode) Error() string { return fmt.Sprintf("exit code %d", int(code)) }

func newRootCommand(s *session) *cobra.Command {
	root := &cobra.Command{
		Use:           "kubectl-quorate",
		Short:         "Inspect and operate Quorate's etcd clusters",
		Version:       version,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl quorate"},
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.CompletionOptions.DisableDefaultCmd = true // kubectl's own completion calls the plugin
	root.SetOut(s.out)
	root.SetErr(s.err)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return fmt.Errorf("%w; see: %s --help", err, cmd.CommandPath())
	})
	s.bindFlags(root)
	root.AddCommand(statusCommand(s), approveCommand(s), updateCommand(s), backupCommand(s), backupsCommand(s),
		changesCommand(s), restoreCommand(s), moveCommand(s), restartCommand(s), etcdctlCommand(s), topCommand(s),
		logsCommand(s), supportBundleCommand(s))
	hideConnectionFlags(root)
	return root
}

// run executes one command line and returns its exit code.
func run(ctx context.Context, s *session, args []string) int {
	root := newRootCommand(s)
	root.SetArgs(separateEtcdctlArguments(root, args))
	err := root.ExecuteContext(ctx)
	var code exitCode
	switch {
	case err == nil:
		return 0
	case errors.As(err, &code):
		return int(code)
	case ctx.Err() != nil:
		return 130
	}
	fmt.Fprintf(s.err, "error: %s\n", printable(err.Error()))
	return 1
}

func main() {
	args := os.Args[1:]
	// kubectl completes a plugin's arguments by running kubectl_complete-NAME, which can be a link to the plugin.
	if strings.HasPrefix(filepath.Base(os.Args[0]), "kubectl_complete-") {
		args = append([]string{cobra.ShellCompRequestCmd}, args...)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, &session{
		in: os.Stdin, out: os.Stdout, err: os.Stderr,
		inIsTerminal:  term.IsTerminal(int(os.Stdin.Fd())),
		outIsTerminal: term.IsTerminal(int(os.Stdout.Fd())),
	}, args)
	stop()
	os.Exit(code)
}

// arguments checks the number of positional arguments. A negative most means no limit.
func arguments(least, most int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) < least || (most >= 0 && len(args) > most) {
			return fmt.Errorf("usage: %s; see: %s --help", cmd.UseLine(), cmd.CommandPath())
		}
		return nil
	}
}
