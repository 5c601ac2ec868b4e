package main

import (
	"context"
	"slices"
	"strings"
	"time"
)

type storedBackup struct {
	Location    string `json:"location"`
	Created     string `json:"created"`
	Revision    int64  `json:"revision"`
	SizeBytes   int64  `json:"sizeBytes"`
	StoredBytes int64  `json:"storedBytes"`
	Key         string `json:"key,omitempty"`
	Problem     string `json:"problem,omitempty"`
}

// recoveryRange is a span without gaps, in which every revision can be restored.
type recoveryRange struct {
	Folder        string    `json:"folder"`
	Timeline      string    `json:"timeline"`
	From          time.Time `json:"from"`
	Until         time.Time `json:"until"`
	FirstRevision int64     `json:"firstRevision"`
	LastRevision  int64     `json:"lastRevision"`
	LastBackup    string    `json:"lastBackup"`
}

// storedRestore says that the cluster with this folder was restored from the backup Source.
type storedRestore struct {
	Folder, Source, SourceTimeline string
	BranchRevision                 int64
	Time                           time.Time
}

// catalog is the output of `quoratectl backup catalog`.
type catalog struct {
	Backups        []storedBackup  `json:"backups"`
	Ranges         []recoveryRange `json:"ranges"`
	Restores       []storedRestore `json:"restores,omitempty"`       // since 0.6
	DeletedBackups bool            `json:"deletedBackups,omitempty"` // a versioned bucket has them behind delete markers
	version        string          // of the operator
}

func isInFolder(location, folder string) bool {
	return folder == "" || location == folder || strings.HasPrefix(location, folder+"/")
}

// below returns the part of the catalog in this folder.
func (c catalog) below(folder string) catalog {
	part := catalog{Backups: []storedBackup{}, Ranges: []recoveryRange{}}
	for _, one := range c.Backups {
		if isInFolder(one.Location, folder) {
			part.Backups = append(part.Backups, one)
		}
	}
	for _, one := range c.Ranges {
		if isInFolder(one.Folder, folder) {
			part.Ranges = append(part.Ranges, one)
		}
	}
	return part
}

// historyOf returns the part in this folder, and what the clusters that it was restored from had until then.
func (c catalog) historyOf(folder string) catalog {
	forks := map[string]storedRestore{} // by the source's folder
	restores := slices.SortedFunc(slices.Values(c.Restores), func(a, b storedRestore) int { return b.Time.Compare(a.Time) })
	for _, one := range restores {
		_, isInherited := forks[one.Folder]
		source := folderAbove(one.Source)
		if _, isKnown := forks[source]; !isKnown && (isInherited || isInFolder(one.Folder, folder)) && !isInFolder(source, folder) {
			forks[source] = one
		}
	}
	part := catalog{Backups: []storedBackup{}, Ranges: []recoveryRange{}}
	for _, one := range c.Backups {
		created, _ := time.Parse(time.RFC3339, one.Created)
		fork, isInherited := forks[folderAbove(one.Location)]
		if isInFolder(one.Location, folder) || (isInherited && !created.After(fork.Time)) {
			part.Backups = append(part.Backups, one)
		}
	}
	for _, one := range c.Ranges {
		fork, isInherited := forks[one.Folder]
		if isInherited && one.Until.After(fork.Time) { // the source has run on
			one.Until, one.LastRevision = fork.Time, min(one.LastRevision, fork.BranchRevision)
			isInherited = one.Timeline == fork.SourceTimeline && one.FirstRevision <= one.LastRevision
			one.LastBackup = fork.Source
		}
		if isInherited || isInFolder(one.Folder, folder) {
			part.Ranges = append(part.Ranges, one)
		}
	}
	return part
}

func foldersOf(ranges []recoveryRange) []string {
	var folders []string
	for _, one := range ranges {
		folders = append(folders, one.Folder)
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}

func (s *session) readCatalog(ctx context.Context, c *client, of *store, timeout time.Duration) (catalog, error) {
	answer, err := s.queryStore(ctx, c, of, timeout)
	whole := catalog{version: answer.operatorVersion}
	if err == nil {
		err = answer.decode(&whole)
	}
	return whole, err
}
