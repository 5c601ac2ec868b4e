package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"
	"time"
)

// sourceOptions say what to restore. Without a time or a revision, a folder means its newest state, and a backup means
// that backup alone.
type sourceOptions struct {
	backupName, storeName, path, time, timeline string
	revision                                    int64
	newest                                      bool
}

func (o sourceOptions) isExact() bool { return o.time != "" || o.revision != 0 }

// target returns the fields of a source that select a state. The flags of `quoratectl backup` have the same names.
func (o sourceOptions) target() map[string]any {
	fields := map[string]any{}
	if o.time != "" {
		fields["time"] = o.time
	}
	if o.revision != 0 {
		fields["revision"] = o.revision
	}
	if o.timeline != "" {
		fields["timeline"] = o.timeline
	}
	return fields
}

// restoreSource is the value of an EtcdRestore's spec.source, or of an EtcdCluster's spec.bootstrap.restore.
type restoreSource struct {
	fields            map[string]any
	description       string
	storeName, folder string
	archivedAt        string      // empty unless an archiver has just written to the folder
	sizeBytes         int64       // 0 if it is not known
	newest            *resolution // of the folder, if the store was asked for it
}

// resolution is the output of `quoratectl backup resolve`; see backup/contract/resolution.h.
type resolution struct {
	Points []struct {
		Location, Side, Timeline, Time string
		Revision                       int64
		Abandoned                      bool
	}
	NewestRevision                         int64
	Folder, Original, ArchivedAt, Handover string
	HasStopped                             bool // it has closed its timeline, or its archiver is silent
	Obstacle                               *struct{ Reason, Message string }
	Manifests                              struct{ Items []map[string]any }
	ManifestsProblem, ManifestsTime        string
}

func (r *resolution) hasNoBackups() bool {
	return len(r.Points) == 0 && r.NewestRevision == 0 && (r.Obstacle == nil || r.Obstacle.Reason == "BackupNotFound")
}

// formatStoredTime adds the age to a time from the store.
func formatStoredTime(text string) string {
	if parsed, err := time.Parse(time.RFC3339, text); err == nil {
		return formatTime(parsed, time.Now())
	}
	return text
}

// refusal lets the user choose, so that older data is never restored in place of the newest.
func (r *resolution) refusal(of *store) error {
	text := "the cluster has abandoned every state that can be restored"
	if r.Obstacle != nil {
		text = r.Obstacle.Message
		if r.Obstacle.Reason == "KeyMissing" && of.Spec.Encryption == nil {
			text += "; add spec.encryption to EtcdBackupStore " + of.Metadata.Name
		}
	}
	if len(r.Points) > 0 {
		text += "\nTo restore one of these states, add:"
	}
	for _, one := range r.Points {
		flags := fmt.Sprintf("--path %s --revision %d --timeline %s", one.Location, one.Revision, one.Timeline)
		if one.Side != "" { // of a fork; the folder selects that side's manifests too
			flags = "--path " + one.Side
		}
		text += fmt.Sprintf("\n  %s   # has its writes up to %s", flags, formatStoredTime(one.Time))
		if one.Side != "" && one.Side == r.Original {
			text += ", the original"
		}
		if one.Abandoned {
			text += ", discarded by a later restore or recovery"
		}
	}
	return errors.New(text)
}

func (s *session) resolve(ctx context.Context, c *client, from *store, folder string, target map[string]any, timeout time.Duration) (*resolution, error) {
	words := []string{"resolve", folder, "--write-out=json"}
	for _, name := range []string{"time", "revision", "timeline"} {
		if value, set := target[name]; set {
			words = append(words, fmt.Sprintf("--%s=%v", name, value))
		}
	}
	answer, err := s.queryStore(ctx, c, from, timeout, words...)
	if err != nil {
		return nil, err
	}
	found := &resolution{}
	return found, answer.decode(found)
}

// The name of a stored backup, "latest", or a snapshot file.
var backupPath = regexp.MustCompile(`(^|/)(\d{8}T\d{6}Z-[^/]*|latest|[^/]*\.[^/]*)$`)

// findSource reads the store, unless the user has named an EtcdBackup. existing is nil if the cluster is gone.
func (s *session) findSource(ctx context.Context, c *client, name string, existing *cluster, o restoreOptions) (restoreSource, error) {
	source := restoreSource{fields: o.target()}
	if o.newest {
		source.fields["newest"] = true
	}
	if o.backupName != "" {
		found, err := get[backup](ctx, c, backups, o.backupName)
		if err != nil {
			return source, err
		}
		if found.Status.Phase == "Failed" {
			return source, fmt.Errorf("EtcdBackup %s has failed; choose another one", o.backupName)
		}
		source.fields["backupRef"] = localRef(o.backupName)
		source.description, source.sizeBytes = "EtcdBackup "+o.backupName, found.Status.SizeBytes
		source.storeName = found.Spec.StoreRef.Name
		source.folder = folderAbove(found.Status.Location)
		return source, nil
	}
	from, err := chooseStoreOf(ctx, c, existing, o.storeName)
	if err != nil {
		return source, err
	}
	source.storeName, source.fields["storeRef"] = from.Metadata.Name, localRef(from.Metadata.Name)
	if backupPath.MatchString(o.path) {
		err = s.checkBackup(ctx, c, from, o, &source)
		return source, err
	}
	folders := []string{cmp.Or(o.path, c.namespace+"/"+name)}
	if existing != nil && o.path == "" && o.isExact() { // an earlier cluster with this name may have the same revision
		folders = []string{existing.folder(), folders[0]}
	}
	for _, folder := range folders {
		found, err := s.resolve(ctx, c, from, folder, o.target(), o.timeout)
		if err == nil && existing != nil && existing.Spec.Archive != nil && o.mayBeUnarchived(found) {
			if !s.awaitUpload(ctx, existing) {
				return source, ctx.Err()
			}
			found, err = s.resolve(ctx, c, from, folder, o.target(), o.timeout)
		}
		if err != nil {
			return source, err
		}
		if source.folder = folder; !found.hasNoBackups() {
			err = source.accept(found, from, o.isExact())
			return source, err
		}
	}
	whole, err := s.readCatalog(ctx, c, from, o.timeout)
	return source, cmp.Or(err, noSourceIn(whole, source.storeName, source.folder))
}

// mayBeUnarchived is true if the archiver's next upload may bring the target, as it does just after an accident.
func (o sourceOptions) mayBeUnarchived(found *resolution) bool {
	if found.hasNoBackups() || found.Obstacle == nil || found.Obstacle.Reason != "BackupNotFound" {
		return false
	}
	when, err := time.Parse(time.RFC3339, o.time)
	return o.revision > found.NewestRevision || (err == nil && time.Since(when).Abs() < 2*time.Minute)
}

// awaitUpload returns false if it was interrupted.
func (s *session) awaitUpload(ctx context.Context, of *cluster) bool {
	interval, _ := time.ParseDuration(of.Spec.Archive.Interval)
	wait := min(interval, time.Minute) + 2*pollInterval
	fmt.Fprintf(s.err, "That point is not archived yet. Waiting %s for the next upload.\n", wait)
	return sleep(ctx, wait)
}

// handoverState is HandoverState of backup/contract/closing.h.
type handoverState struct {
	Receipts []handoverReceipt
	Probes   []string // nil before 0.7.0
}

type handoverReceipt struct{ Folder string }

// readHandover returns what the store has of a handover of the source, which is NAMESPACE/NAME.
func (s *session) readHandover(ctx context.Context, c *client, in *store, source, handover string, timeout time.Duration, flags ...string) (state handoverState, err error) {
	answer, err := s.queryStore(ctx, c, in, timeout, append([]string{"handover", source, handover, "--write-out=json"}, flags...)...)
	if err == nil {
		err = answer.decode(&state)
	}
	return state, err
}

func folderAbove(location string) string {
	folder, _ := path.Split(location)
	return strings.TrimSuffix(folder, "/")
}

func (source *restoreSource) accept(found *resolution, from *store, isExact bool) error {
	if len(found.Points) == 0 || found.Obstacle != nil || (found.Points[0].Abandoned && !isExact) {
		return found.refusal(from)
	}
	point := found.Points[0]
	if !found.HasStopped {
		source.archivedAt = found.ArchivedAt
	}
	source.description = fmt.Sprintf("%s, revision %d at %s", source.folder, point.Revision, formatStoredTime(point.Time))
	source.fields["path"] = source.folder
	if isExact {
		source.fields["timeline"] = point.Timeline
		// The cluster's image runs the restore, and those before 0.6 do not look into earlier folders.
		if found.Folder != "" && !isInFolder(found.Folder, source.folder) {
			source.fields["path"] = found.Folder
		}
	} else {
		source.fields["newest"], source.newest = true, found
	}
	return nil
}

// checkBackup is for a path that leaves nothing to resolve.
func (s *session) checkBackup(ctx context.Context, c *client, from *store, o restoreOptions, source *restoreSource) error {
	source.fields["path"], source.description = o.path, o.path
	if path.Ext(o.path) != "" {
		return nil // the catalog does not list snapshot files
	}
	source.folder = folderAbove(o.path)
	whole, err := s.readCatalog(ctx, c, from, o.timeout)
	if err != nil {
		return err
	}
	found := whole.below(strings.TrimSuffix(o.path, "/latest")).Backups
	switch {
	case len(found) == 0:
		return noSourceIn(whole, source.storeName, o.path)
	case found[0].Location != o.path:
		return checkLatest(whole, source.folder)
	case found[0].Problem != "":
		return fmt.Errorf("%s cannot be restored: %s", o.path, found[0].Problem)
	case found[0].Key != "" && from.Spec.Encryption == nil:
		return fmt.Errorf("the backup is encrypted with key %s; add spec.encryption to EtcdBackupStore %s", found[0].Key, source.storeName)
	}
	return nil
}

func noSourceIn(whole catalog, storeName, folder string) error {
	if len(whole.Backups) == 0 && whole.DeletedBackups {
		return errors.New(noBackupsIn(whole, storeName, ""))
	}
	if len(whole.Backups) == 0 {
		return fmt.Errorf("EtcdBackupStore %s has no backups; check its bucket and prefix", storeName)
	}
	return fmt.Errorf("%s; choose one with --path", noBackupsIn(whole, storeName, folder))
}
