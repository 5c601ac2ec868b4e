package main

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"
)

// A shell waits for its completions, so an API server that does not respond must not block it.
const completionTimeout = 3 * time.Second

func completeFlag(cmd *cobra.Command, name string, complete cobra.CompletionFunc) {
	if err := cmd.RegisterFlagCompletionFunc(name, complete); err != nil {
		panic(err) // the flag is not defined
	}
}

// completeWith offers the names that find returns, or none if it fails.
func (s *session) completeWith(find func(context.Context, *client, []string) ([]string, error)) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(cmd.Context(), completionTimeout)
		defer cancel()
		var names []string
		if c, err := newClient(s.clientConfig()); err == nil {
			names, _ = find(ctx, c, args)
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
}

func listNames(ctx context.Context, c *client, r resource) ([]string, error) {
	objects, err := list[object](ctx, c, r, "")
	names := make([]string, len(objects))
	for i, one := range objects {
		names[i] = one.Metadata.Name
	}
	return names, err
}

func (s *session) completeNames(r resource) cobra.CompletionFunc {
	return s.completeWith(func(ctx context.Context, c *client, _ []string) ([]string, error) {
		return listNames(ctx, c, r)
	})
}

// completeFirst offers objects for the first argument only.
func (s *session) completeFirst(r resource) cobra.CompletionFunc {
	return s.completeWith(func(ctx context.Context, c *client, args []string) ([]string, error) {
		if len(args) > 0 {
			return nil, nil
		}
		return listNames(ctx, c, r)
	})
}

// completeMembers offers a cluster, and then its members.
func (s *session) completeMembers() cobra.CompletionFunc {
	return s.completeWith(func(ctx context.Context, c *client, args []string) ([]string, error) {
		if len(args) == 0 {
			return listNames(ctx, c, clusters)
		}
		found, err := get[cluster](ctx, c, clusters, args[0])
		if err != nil {
			return nil, err
		}
		var names []string
		for _, member := range found.Status.Members {
			names = append(names, member.Name)
		}
		return names, nil
	})
}

func (s *session) completeContexts(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	config, _ := s.clientConfig().RawConfig()
	return slices.Sorted(maps.Keys(config.Contexts)), cobra.ShellCompDirectiveNoFileComp
}
