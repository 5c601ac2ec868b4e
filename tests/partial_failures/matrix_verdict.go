package main

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
)

// An exception allows a loss that the client does not have on etcd. docs/internals/client-matrix.md lists each.
type exception struct {
	fault, cell string // patterns
	assets      []asset
	reason      string
}

var exceptions = []exception{
	{"cut-one", "node-all", []asset{assetLease, assetLock},
		"after a renewal times out, the library picks a random endpoint, which can be the same; this also happens on etcd"},
	{"cut-one", "*ctl-all", []asset{assetCalls},
		"a put times out if the client happens to send it to the member that is cut off; this also happens on etcd"},
}

// A comparison has the results of one fault.
type comparison struct {
	fault         fault
	clients       []*matrixClient
	etcd, quorate *matrixResult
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

func (c comparison) findException(cell string, a asset) (reason string, found bool) {
	if a == assetCalls && c.quorate.Election && *allowElections {
		return "an election fails the calls in flight", true
	}
	for _, e := range exceptions {
		faultMatches, _ := path.Match(e.fault, c.fault.name)
		cellMatches, _ := path.Match(e.cell, cell)
		if faultMatches && cellMatches && slices.Contains(e.assets, a) {
			return e.reason, true
		}
	}
	return "", false
}

// check prints what only Quorate has lost. Without a fault, etcd excuses nothing: that is the control of the clients.
func (c comparison) check() error {
	worse := map[string]bool{}
	for _, client := range c.clients {
		for _, way := range routes {
			name := cellName(client.name, way)
			quorate, etcd := c.losses(client, way)
			if c.fault.name == "none" && len(etcd) > 0 {
				return fmt.Errorf("%s has losses on etcd without a fault: %v", name, etcd)
			}
			for _, a := range quorate.without(etcd) {
				if reason, found := c.findException(name, a); found {
					fmt.Printf("    exception: %s lost its %s: %s\n", name, a, reason)
				} else {
					fmt.Printf("    worse: %s lost its %s: %s\n", name, a, quorate[a])
					worse[name] = true
				}
			}
		}
	}
	if c.etcd.Election || c.quorate.Election {
		fmt.Printf("    an election took place: on etcd %t, on Quorate %t\n", c.etcd.Election, c.quorate.Election)
	}
	if len(worse) > 0 {
		return fmt.Errorf("%s: Quorate is worse than etcd in %d cells", c.fault.name, len(worse))
	}
	return nil
}

var assetLetters = map[asset]string{
	assetLease: "L", assetLock: "K", assetQueue: "Q", assetWatch: "W", assetCalls: "C", assetRecovery: "R",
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
	fmt.Print("\nLost on Quorate / on etcd: L lease, K lock, Q queue, W watch, C calls, R recovery.\n\n")
	fmt.Printf("%s\n|%s\n", header, strings.Repeat("---|", len(columns)+2))
	worse, better := 0, 0
	for _, client := range clients {
		for _, way := range routes {
			fmt.Printf("| %s | %s |", client.name, way)
			for _, c := range columns {
				quorate, etcd := c.losses(client, way)
				text := quorate.letters() + " / " + etcd.letters()
				if len(quorate.without(etcd)) > 0 {
					text = "**" + text + "**"
					worse++
				} else if len(etcd) > len(quorate) {
					better++
				}
				fmt.Printf(" %s |", text)
			}
			fmt.Println()
		}
	}
	fmt.Printf("\nOf %d cells, Quorate is worse in %d and better in %d.\n", len(comparisons)*len(clients)*len(routes), worse, better)
}
