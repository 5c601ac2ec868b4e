package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
)

func restartCommand(s *session) *cobra.Command {
	var deadline time.Duration
	var options waitOptions
	cmd := &cobra.Command{
		Use:               "restart CLUSTER [MEMBER...]",
		Short:             "Restart all or some members, one at a time and the leader last",
		Args:              arguments(1, -1),
		ValidArgsFunction: s.completeMembers(),
	}
	cmd.Flags().DurationVar(&deadline, "deadline", 30*time.Minute, "The task fails if it runs longer than this")
	options.bind(cmd.Flags())
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		found, err := get[cluster](ctx, c, clusters, args[0])
		if err != nil {
			return err
		}
		restart := map[string]any{}
		if members := args[1:]; len(members) > 0 {
			if err := checkMembers(found, members); err != nil {
				return err
			}
			restart["members"] = members
		}
		created, err := c.create(ctx, tasks, newManifest("EtcdTask", "", args[0]+"-restart", map[string]any{
			"clusterRef": localRef(args[0]), "restart": restart, "deadline": deadline.String(), "ttlAfterFinished": "24h"}))
		if err != nil {
			return err
		}
		fmt.Fprintf(s.out, "etcdtask/%s created\n", created)
		if !options.wait {
			return nil
		}
		return s.followTask(ctx, c, created, options.timeout)
	})
	return cmd
}

func checkMembers(c *cluster, names []string) error {
	for _, name := range names {
		if !slices.ContainsFunc(c.Status.Members, func(member clusterMember) bool { return member.Name == name }) {
			return fmt.Errorf("%s has no member %s; see: kubectl quorate -n %s status %[1]s", c.Metadata.Name, name,
				c.Metadata.Namespace)
		}
	}
	return nil
}
