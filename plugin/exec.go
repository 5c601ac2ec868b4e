package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
	"k8s.io/streaming/pkg/httpstream"
)

// execInMember runs a command in the member's container. The error is an exitCode if the command has failed.
func (c *client) execInMember(ctx context.Context, pod string, command []string, streams remotecommand.StreamOptions) error {
	request := c.request("POST", pods).Name(pod).SubResource("exec").Param("container", serverContainer).
		Param("stdin", strconv.FormatBool(streams.Stdin != nil)).Param("stdout", "true").Param("stderr", "true")
	for _, word := range command {
		request.Param("command", word)
	}
	spdy, err := remotecommand.NewSPDYExecutor(c.config, "POST", request.URL())
	if err != nil {
		return err
	}
	websocket, err := remotecommand.NewWebSocketExecutor(c.config, "GET", request.URL().String())
	if err != nil {
		return err
	}
	executor, err := remotecommand.NewFallbackExecutor(websocket, spdy, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err != nil {
		return err
	}
	err = executor.StreamWithContext(ctx, streams)
	var exited exec.CodeExitError
	if errors.As(err, &exited) {
		return exitCode(exited.Code)
	}
	return err
}

// asRoot wraps a command so that it logs in as root. The password goes through standard input, because the API
// server's audit log records the arguments.
func asRoot(ctx context.Context, c *client, of *cluster, command []string, input io.Reader) ([]string, io.Reader, error) {
	if of.runsEtcd() {
		return nil, nil, errors.New("--root needs a shell, which etcd's image lacks; pass --user root to etcdctl instead")
	}
	secret, err := get[corev1.Secret](ctx, c, secrets, of.Metadata.Name+"-root")
	if err != nil {
		return nil, nil, fmt.Errorf("read root's password: %w", err)
	}
	const script = `IFS= read -r password && ETCDCTL_USER=root ETCDCTL_PASSWORD=$password exec "$@"`
	return append([]string{"sh", "-c", script, "sh"}, command...),
		io.MultiReader(strings.NewReader(string(secret.Data["password"])+"\n"), input), nil
}

// After the cluster's name, these flags are etcdctl's, although kubectl has them too.
var etcdctlFlags = []string{"user", "password", "cluster", "insecure-skip-tls-verify"}

// separateEtcdctlArguments inserts "--" where the arguments of `etcdctl CLUSTER` begin, so that they are not parsed.
func separateEtcdctlArguments(root *cobra.Command, args []string) []string {
	cmd, _, err := root.Find([]string{"etcdctl"})
	if err != nil {
		return args
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.AddFlagSet(root.PersistentFlags())
	flags.AddFlagSet(cmd.Flags())
	words := 0
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		var flag *pflag.Flag
		hasValue := false
		if long, isLong := strings.CutPrefix(args[i], "--"); isLong {
			long, _, hasValue = strings.Cut(long, "=")
			flag = flags.Lookup(long)
		} else if len(args[i]) > 1 && args[i][0] == '-' {
			flag, hasValue = flags.ShorthandLookup(args[i][1:2]), len(args[i]) > 2
		} else if words++; words == 1 && args[i] != "etcdctl" {
			return args
		} else if words <= 2 {
			continue
		}
		if words >= 2 && (flag == nil || slices.Contains(etcdctlFlags, flag.Name)) {
			return slices.Insert(slices.Clone(args), i, "--")
		}
		if flag != nil && !hasValue && flag.NoOptDefVal == "" {
			i++
		}
	}
	return args
}

func savesSnapshot(args []string) bool {
	at := slices.Index(args, "snapshot")
	return at >= 0 && slices.Contains(args[at:], "save")
}

func etcdctlCommand(s *session) *cobra.Command {
	var root bool
	cmd := &cobra.Command{
		Use:               "etcdctl CLUSTER ARGUMENT...",
		Short:             "Run etcdctl in a ready member, with its certificates",
		Long:              "Runs etcdctl in a ready member, with its certificates. Put kubectl's flags before etcdctl's arguments.",
		Example:           "  kubectl quorate etcdctl demo get --prefix /\n  kubectl quorate etcdctl demo --root user list",
		Args:              arguments(2, -1),
		ValidArgsFunction: s.completeFirst(clusters),
	}
	cmd.Flags().BoolVar(&root, "root", false, "Log in as root, with the password in the Secret CLUSTER-root")
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		found, err := get[cluster](ctx, c, clusters, args[0])
		if err != nil {
			return err
		}
		pod, err := readyVoter(ctx, c, args[0])
		if err != nil {
			return err
		}
		command, input := append([]string{"etcdctl"}, args[1:]...), s.in
		if root && found.needsLogin() {
			if command, input, err = asRoot(ctx, c, found, command, input); err != nil {
				return err
			}
		}
		err = c.execInMember(ctx, pod, command, remotecommand.StreamOptions{Stdin: input, Stdout: s.out, Stderr: s.err})
		if savesSnapshot(args[1:]) {
			fmt.Fprintf(s.err, "The snapshot's path is inside the pod %s, not on this machine. Use a path below /tmp and fetch it with "+
				"kubectl cp, or take a backup: kubectl quorate -n %s backup %s\n", pod, c.namespace, args[0])
		}
		namesUser := slices.ContainsFunc(args, func(word string) bool { return strings.HasPrefix(word, "--user") })
		if err != nil && ctx.Err() == nil && found.needsLogin() && !root && !namesUser {
			fmt.Fprintf(s.err, "%s has authentication enabled. To use the password in Secret %[1]s-root, add --root after %[1]s.\n",
				args[0])
		}
		if err != nil && ctx.Err() == nil && root && !found.needsLogin() {
			fmt.Fprintf(s.err, "--root had no effect, because the spec does not enable authentication. If restored data has it on, "+
				"run:\n  %s\n", enableAuthCommand(c.namespace, args[0]))
		}
		return err
	})
	return cmd
}

func topCommand(s *session) *cobra.Command {
	var once bool
	var interval time.Duration
	cmd := &cobra.Command{
		Use:               "top CLUSTER",
		Short:             "Show what fills the database and who loads the cluster",
		Args:              arguments(1, 1),
		ValidArgsFunction: s.completeFirst(clusters),
	}
	passed := pflag.NewFlagSet("top", pflag.ContinueOnError) // to quoratectl top
	passed.String("prefix", "", "Only keys with this prefix, grouped by their next path segment")
	passed.Int("limit", 10, "The maximum number of rows in each table")
	passed.String("sort", "requests", "The order of the load: requests, writes, reads or bytes")
	passed.String("show", "", "The tables to show: size, quotas, prefixes, keys, users, clients, slow, watchers")
	passed.StringP("output", "o", "", "The output format: json")
	cmd.Flags().AddFlagSet(passed)
	cmd.Flags().BoolVar(&once, "once", false, "Print once, even on a terminal")
	cmd.Flags().DurationVar(&interval, "interval", 5*time.Second, "The time between updates on a terminal")
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		command := []string{"quoratectl", "top", "--once", "--cluster"}
		passed.VisitAll(func(f *pflag.Flag) {
			if f.Changed {
				command = append(command, "--"+strings.Replace(f.Name, "output", "write-out", 1)+"="+f.Value.String())
			}
		})
		if s.outIsTerminal && !once && !passed.Changed("output") {
			return s.repeat(ctx, interval, func() (string, error) {
				text, err := runTop(ctx, c, args[0], command)
				if _, partial := err.(exitCode); partial && text != "" {
					return text, nil
				}
				return text, err
			})
		}
		text, err := runTop(ctx, c, args[0], command)
		fmt.Fprint(s.out, text)
		return err
	})
	return cmd
}

func runTop(ctx context.Context, c *client, name string, command []string) (string, error) {
	found, err := get[cluster](ctx, c, clusters, name)
	if err != nil {
		return "", err
	}
	if found.runsEtcd() {
		return "", fmt.Errorf("%s runs upstream etcd, which does not count its load; `quoratectl backup top` reads a backup", name)
	}
	pod, err := readyVoter(ctx, c, name)
	if err != nil {
		return "", err
	}
	var input io.Reader
	if found.needsLogin() {
		if command, input, err = asRoot(ctx, c, found, command, strings.NewReader("")); err != nil {
			return "", err
		}
	}
	var out, problems strings.Builder
	err = c.execInMember(ctx, pod, command, remotecommand.StreamOptions{Stdin: input, Stdout: &out, Stderr: &problems})
	// If only some members have failed, the output names them.
	if _, failed := err.(exitCode); failed && problems.Len() > 0 {
		err = fmt.Errorf("quoratectl top: %s", strings.TrimSpace(problems.String()))
	}
	return out.String(), err
}
