package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// writeFleets shows the progress of each fleet's rollout.
func writeFleets(out io.Writer, all []fleet) {
	if len(all) == 0 {
		return
	}
	fmt.Fprintln(out)
	rows := newTable(out, "NAMESPACE", "FLEET", "READY", "UPDATING", "WAITING", "VERSIONS", "MESSAGE")
	for _, one := range all {
		status, message := one.Status, ""
		if ready := status.Conditions.find("Ready"); ready != nil {
			message = ready.Message
		}
		var versions []string
		for _, version := range slices.Sorted(maps.Keys(status.Versions)) {
			versions = append(versions, fmt.Sprintf("%s (%d)", version, status.Versions[version]))
		}
		rows.row(one.Metadata.Namespace, one.Metadata.Name, fmt.Sprintf("%d/%d", status.ReadyClusters, status.Clusters),
			fmt.Sprint(len(status.Updating)), fmt.Sprint(status.Waiting), strings.Join(versions, ", "), message)
	}
	rows.flush()
}
