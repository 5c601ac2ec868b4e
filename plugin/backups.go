package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

func backupsCommand(s *session) *cobra.Command {
	var storeName, output string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "backups [CLUSTER | NAMESPACE/CLUSTER]",
		Short: "List the backups and recovery windows in a bucket",
		Long: "Lists the backups and recovery windows in a store, including those that no EtcdBackup refers to.\n" +
			"A pod reads the store, so you need no credentials for it.",
		Args:              arguments(0, 1),
		ValidArgsFunction: s.completeFirst(clusters),
	}
	bindStoreFlag(s, cmd, &storeName)
	cmd.Flags().StringVarP(&output, "output", "o", "table", "The output format: table or json")
	cmd.Flags().DurationVar(&timeout, "timeout", 10*time.Minute, "How long to wait for the listing")
	cmd.RunE = s.action(func(ctx context.Context, c *client, args []string) error {
		if output != "table" && output != "json" {
			return fmt.Errorf("unknown output format %q; use table or json", output)
		}
		var existing *cluster
		if len(args) > 0 {
			existing, _ = get[cluster](ctx, c, clusters, args[0]) // it may be gone, or in another namespace
		}
		from, err := chooseStoreOf(ctx, c, existing, storeName)
		if err != nil {
			return err
		}
		whole, err := s.readCatalog(ctx, c, from, timeout)
		if err != nil {
			return err
		}
		folder := strings.Trim(strings.Join(args, ""), "/")
		if folder != "" && !strings.Contains(folder, "/") {
			folder = c.namespace + "/" + folder
		}
		part := whole.historyOf(folder)
		if output == "json" {
			encoder := json.NewEncoder(s.out)
			encoder.SetIndent("", "  ")
			return encoder.Encode(part)
		}
		if len(part.Backups) == 0 {
			fmt.Fprintf(s.out, "%s\n", printable(noBackupsIn(whole, from.Metadata.Name, folder)))
			return nil
		}
		// The names are a convenience, and the listing is complete without them.
		objects, _ := list[backup](ctx, c, backups, "")
		writeCatalog(s.out, part, objects)
		return nil
	})
	return cmd
}

func noBackupsIn(whole catalog, storeName, folder string) string {
	text := joinNonEmpty(" in ", "EtcdBackupStore "+storeName+" has no backups", folder)
	if folders := foldersOf(whole.Ranges); len(folders) > 0 {
		text += "; it has backups in " + strings.Join(folders, ", ")
	}
	if whole.DeletedBackups {
		text += "; its bucket has deleted backups, which quoratectl backup undelete brings back"
	}
	return text
}

func writeCatalog(out io.Writer, c catalog, objects []backup) {
	names := map[string]string{}
	for _, one := range objects {
		names[one.Status.Location] = one.Metadata.Name
	}
	rows := newTable(out, "PATH", "CREATED", "REVISION", "SIZE", "STORED", "KEY", "ETCDBACKUP")
	for _, one := range c.Backups {
		if one.Problem == "" {
			rows.row(one.Location, one.Created, strconv.FormatInt(one.Revision, 10), formatBytes(one.SizeBytes),
				formatBytes(one.StoredBytes), one.Key, names[one.Location])
		}
	}
	rows.flush()
	writeProblems(out, c)
	var windows table
	for _, one := range c.Ranges {
		if !one.Until.After(one.From) {
			continue // a backup without an archive
		}
		if windows.writer == nil {
			fmt.Fprintln(out)
			windows = newTable(out, "RECOVERY WINDOW", "FROM", "UNTIL", "REVISIONS", "TIMELINE")
			defer windows.flush()
		}
		windows.row(one.Folder, one.From.Format(time.RFC3339Nano), one.Until.Format(time.RFC3339Nano),
			fmt.Sprintf("%d to %d", one.FirstRevision, one.LastRevision), one.Timeline)
	}
}

func writeProblems(out io.Writer, c catalog) {
	for _, one := range c.Backups {
		if one.Problem != "" {
			fmt.Fprintf(out, "Warning: %s cannot be restored: %s\n", printable(one.Location), printable(one.Problem))
		}
	}
}
