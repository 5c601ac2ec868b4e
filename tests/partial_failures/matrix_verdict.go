package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A comparison has the results of one fault.
type comparison struct {
	fault         fault
	clients       []*matrixClient
	etcd, quorate *matrixResult
	releases      []release
}

func (c comparison) losses(client *matrixClient, way route) (quorate, etcd losses) {
	return c.quorate.Cells[cellName(client.name, way)], c.etcd.Cells[cellName(client.judgeName(), way)]
}

// without returns the lost assets that the other has kept.
func (l losses) without(other losses) []asset {
	return slices.DeleteFunc(slices.Clone(assets), func(a asset) bool {
		_, lost := l[a]
		_, otherLost := other[a]
		return !lost || otherLost
	})
}

// keptBy names the control that has kept the asset: etcd, or else the newest such release. It is empty if none has.
func (c comparison) keptBy(client *matrixClient, way route, a asset) string {
	if _, etcd := c.losses(client, way); len(etcd[a]) == 0 {
		return "etcd"
	}
	for _, r := range slices.Backward(c.releases) {
		if r.kept(position{cellName(client.name, way), c.fault.name}, a) {
			return r.version
		}
	}
	return ""
}

// findStricter names what the loss of the asset is worse than, and is empty if the loss is allowed.
func (c comparison) findStricter(client *matrixClient, way route, a asset) string {
	control := c.keptBy(client, way, a)
	if a != assetWrites {
		return control
	}
	quorate, etcd := c.losses(client, way)
	failed := len(etcd[a])
	if control != "" {
		failed = 0
	}
	if allowed := c.fault.allowedFailedWrites(failed); len(quorate[a]) > allowed {
		return fmt.Sprintf("the limit of %d failed writes", allowed)
	}
	return ""
}

func (c comparison) excuse(cell string, a asset) (reason string, found bool) {
	if (a == assetCalls || a == assetLongCall || a == assetWrites) && c.quorate.Election && *allowElections {
		return "an election fails the calls in flight", true
	}
	return findException(c.fault.name, cell, a, c.quorate.Cells[cell][a])
}

// check prints what a control has kept and Quorate has lost. Without a fault, etcd excuses nothing: that is the control
// of the clients.
func (c comparison) check() error {
	worse := map[string]bool{}
	for _, client := range c.clients {
		for _, way := range routes {
			name := cellName(client.name, way)
			quorate, etcd := c.losses(client, way)
			if c.fault.name == "none" && len(etcd) > 0 {
				return fmt.Errorf("%s has losses on etcd without a fault: %v", name, etcd)
			}
			for _, a := range quorate.without(nil) {
				control := c.findStricter(client, way, a)
				if control == "" {
					continue
				}
				if reason, found := c.excuse(name, a); found {
					fmt.Printf("    exception: %s lost its %s: %s\n", name, a, reason)
				} else {
					fmt.Printf("    worse than %s: %s lost its %s: %s\n", control, name, a, describe(quorate[a]))
					worse[name] = true
				}
			}
		}
	}
	if c.etcd.Election || c.quorate.Election {
		fmt.Printf("    an election took place: on etcd %t, on Quorate %t\n", c.etcd.Election, c.quorate.Election)
	}
	if len(worse) > 0 {
		return fmt.Errorf("%s: Quorate is worse than etcd or a release in %d cells", c.fault.name, len(worse))
	}
	return nil
}

func describe(evidence []string) string {
	if len(evidence) == 1 {
		return evidence[0]
	}
	return fmt.Sprintf("%d times, first: %s", len(evidence), evidence[0])
}

var assetLetters = map[asset]string{
	assetLease: "L", assetLock: "K", assetQueue: "Q", assetWatch: "W", assetIdleWatch: "I", assetCalls: "C",
	assetLongCall: "D", assetRecovery: "R", assetWrites: "F", assetLists: "P", assetSnapshot: "S",
}

func (l losses) letters() (text string) {
	for _, a := range l.without(nil) {
		text += assetLetters[a]
	}
	return cmp.Or(text, "-")
}

func (c comparison) hasLosses() bool {
	for _, client := range c.clients {
		for _, way := range routes {
			if quorate, etcd := c.losses(client, way); len(quorate)+len(etcd) > 0 {
				return true
			}
		}
	}
	return false
}

// summarize returns a cell's entry in the table. The order is positive if Quorate is worse, and negative if it is better.
func (c comparison) summarize(client *matrixClient, quorate, etcd losses) (text string, order int) {
	if slices.Contains(client.assets, assetWrites) {
		ours, theirs := len(quorate[assetWrites]), len(etcd[assetWrites])
		if ours > c.fault.allowedFailedWrites(theirs) {
			order = 1
		} else if theirs > c.fault.allowedFailedWrites(ours) {
			order = -1
		}
		return fmt.Sprint(ours, " / ", theirs), order
	}
	if len(quorate.without(etcd)) > 0 {
		order = 1
	} else if len(etcd) > len(quorate) {
		order = -1
	}
	return quorate.letters() + " / " + etcd.letters(), order
}

// printMatrix prints the table of the manual. Faults without any loss get no column.
func printMatrix(clients []*matrixClient, comparisons []comparison) {
	var columns []comparison
	var harmless []string
	header := "| Client | Route |"
	for _, c := range comparisons {
		if c.hasLosses() {
			columns, header = append(columns, c), header+" `"+c.fault.name+"` |"
		} else {
			harmless = append(harmless, "`"+c.fault.name+"`")
		}
	}
	if len(harmless) > 0 {
		fmt.Printf("\nNothing is lost on either server in %s.\n", strings.Join(harmless, ", "))
	}
	if len(columns) == 0 {
		return
	}
	fmt.Print("\nLost on Quorate / on etcd: L lease, K lock, Q queue, W watch, I idle watch, C calls, " +
		"D long call, R recovery, P slow lists, S slow snapshot; a number counts failed writes.\n\n")
	fmt.Printf("%s\n|%s\n", header, strings.Repeat("---|", len(columns)+2))
	worse, better := 0, 0
	for _, client := range clients {
		if !slices.ContainsFunc(columns, func(c comparison) bool { return slices.Contains(c.clients, client) }) {
			continue
		}
		for _, way := range routes {
			fmt.Printf("| %s | %s |", client.name, way)
			for _, c := range columns {
				if !slices.Contains(c.clients, client) {
					fmt.Print(" |")
					continue
				}
				quorate, etcd := c.losses(client, way)
				text, order := c.summarize(client, quorate, etcd)
				if order > 0 {
					text = "**" + text + "**"
					worse++
				} else if order < 0 {
					better++
				}
				fmt.Printf(" %s |", text)
			}
			fmt.Println()
		}
	}
	cells := 0
	for _, c := range comparisons {
		cells += len(c.clients) * len(routes)
	}
	fmt.Printf("\nOf %d cells, Quorate is worse than etcd in %d and better in %d.\n", cells, worse, better)
}
