package main

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
)

// restorePoint is what a restore reads from a store.
type restorePoint struct {
	path        string
	time        string // RFC 3339, or empty
	revision    int64
	sizeBytes   int64 // of the largest backup that it may use, or 0 if that is unknown
	description string
}

func foldersOf(ranges []recoveryRange) []string {
	var folders []string
	for _, one := range ranges {
		folders = append(folders, one.Folder)
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}

func newestRange(ranges []recoveryRange) recoveryRange {
	return slices.MaxFunc(ranges, func(a, b recoveryRange) int { return a.Until.Compare(b.Until) })
}

// resolveRestorePoint completes what the user has asked for. The path can be one backup, a snapshot file or a folder.
// For a folder without a time or revision, it chooses the newest state, including the archive.
func resolveRestorePoint(whole catalog, storeName string, asked restorePoint) (restorePoint, error) {
	point := asked
	point.path = strings.Trim(asked.path, "/")
	folder, onlyBackups := strings.CutSuffix(point.path, "/latest")
	part := whole.below(folder)
	for _, one := range part.Backups {
		point.sizeBytes = max(point.sizeBytes, one.SizeBytes)
		if one.Location == point.path && one.Problem != "" {
			return point, fmt.Errorf("%s cannot be restored: %s", one.Location, one.Problem)
		}
		if one.Location == point.path {
			point.description = fmt.Sprintf("%s, taken at %s", one.Location, one.Created)
			return point, nil
		}
	}
	if len(part.Backups) == 0 && path.Ext(point.path) != "" { // a snapshot file, which has no manifest
		point.description = point.path
		return point, nil
	}
	folders := foldersOf(part.Ranges)
	if len(folders) == 0 {
		return point, fmt.Errorf("%s; choose one with --path", noBackupsIn(whole, storeName, folder))
	}
	if len(folders) > 1 {
		// The newest is often an empty cluster that a GitOps tool has created after the disaster.
		text := "several clusters have had backups in " + folder + "; choose one:"
		for _, one := range folders {
			newest := newestRange(part.below(one).Ranges)
			text += fmt.Sprintf("\n  --path %s   (revision %d at %s)", one, newest.LastRevision, newest.Until.Format(time.RFC3339))
		}
		return point, fmt.Errorf("%s", text)
	}
	if onlyBackups {
		point.description = "the newest backup in " + folders[0]
		return point, nil
	}
	point.path = folders[0]
	if point.time != "" || point.revision != 0 {
		point.description = point.path
		return point, checkIsCovered(point, part.Ranges)
	}
	newest := newestRange(part.Ranges)
	point.path = newest.LastBackup
	point.description = fmt.Sprintf("%s, revision %d at %s", newest.Folder, newest.LastRevision, newest.Until.Format(time.RFC3339))
	isBackup := func(one storedBackup) bool { return one.Location == point.path && one.Revision == newest.LastRevision }
	if !slices.ContainsFunc(part.Backups, isBackup) {
		point.revision = newest.LastRevision
	}
	return point, nil
}

// checkIsCovered catches a restore point before or after everything in the store. The operator checks the rest.
func checkIsCovered(point restorePoint, ranges []recoveryRange) error {
	when, _ := time.Parse(time.RFC3339, point.time)
	var started, reached bool
	var windows []string
	for _, one := range ranges {
		if point.time != "" {
			started, reached = started || !when.Before(one.From), reached || !when.After(one.Until)
		} else {
			started, reached = started || point.revision >= one.FirstRevision, reached || point.revision <= one.LastRevision
		}
		windows = append(windows, fmt.Sprintf("\n  %s to %s, revisions %d to %d", one.From.Format(time.RFC3339Nano),
			one.Until.Format(time.RFC3339Nano), one.FirstRevision, one.LastRevision))
	}
	if started && reached {
		return nil
	}
	return fmt.Errorf("%s does not cover this restore point; it has:%s", point.path, strings.Join(windows, ""))
}
