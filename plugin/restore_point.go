package main

import (
	"errors"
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
	ownFolder   string // where the existing cluster writes its backups, if the user has named no path
	key         string // that the backup is encrypted with, if it is known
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
			point.description, point.key = fmt.Sprintf("%s, taken at %s", one.Location, one.Created), one.Key
			return point, nil
		}
	}
	if len(part.Backups) == 0 && path.Ext(point.path) != "" { // a snapshot file, which has no manifest
		point.description = point.path
		return point, nil
	}
	folders := foldersOf(part.Ranges)
	if len(whole.Ranges) == 0 {
		return point, fmt.Errorf("EtcdBackupStore %s has no backups; check its bucket and prefix", storeName)
	}
	if len(folders) == 0 {
		return point, fmt.Errorf("%s; choose one with --path", noBackupsIn(whole, storeName, folder))
	}
	isExact := point.time != "" || point.revision != 0
	if own := point.ownFolder; isExact && slices.Contains(folders, own) && checkIsCovered(point, part.below(own).Ranges) == nil {
		folders, part = []string{own}, part.below(own)
	}
	if len(folders) > 1 {
		return point, askForFolder(part, folder, point.ownFolder)
	}
	if onlyBackups {
		point.description = "the newest backup in " + folders[0]
		return point, nil
	}
	point.path = folders[0]
	if isExact {
		point.description = point.path
		return point, checkIsCovered(point, part.Ranges)
	}
	newest := newestRange(part.Ranges)
	point.path = newest.LastBackup
	point.description = fmt.Sprintf("%s, revision %d at %s", newest.Folder, newest.LastRevision, newest.Until.Format(time.RFC3339))
	point.revision = newest.LastRevision
	for _, one := range part.Backups {
		if one.Location != point.path {
			continue
		}
		if point.key = one.Key; one.Revision == newest.LastRevision {
			point.revision = 0 // the archive has nothing after the backup
		}
	}
	return point, nil
}

// askForFolder does not choose the newest, which is often an empty cluster that a GitOps tool has created after the disaster.
func askForFolder(part catalog, parent, own string) error {
	var newest []recoveryRange
	for _, folder := range foldersOf(part.Ranges) {
		newest = append(newest, newestRange(part.below(folder).Ranges))
	}
	slices.SortFunc(newest, func(a, b recoveryRange) int { return a.Until.Compare(b.Until) })
	text := "several clusters have had backups in " + parent + "; choose one:"
	for _, one := range newest {
		text += fmt.Sprintf("\n  --path %s   (revision %d at %s)", one.Folder, one.LastRevision, one.Until.Format(time.RFC3339))
		if one.Folder == own {
			text += ", the current cluster"
		}
	}
	return errors.New(text)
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
