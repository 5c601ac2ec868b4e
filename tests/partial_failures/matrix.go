package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"quorate.dev/tests/partial_failures/cluster"
)

// The clients' data in this subdirectory of the logs is removed after each run.
const scratchDir = "scratch"

// A matrix runs real clients through ordinary faults. What a client keeps on etcd or on a release, it must keep.
type matrix struct {
	faults  []fault
	clients []*matrixClient
}

func matrixPath(name string) string {
	return filepath.Join(os.Getenv("QUORATE_ROOT"), "build/partial_failures/matrix", name)
}

func selectMatrix(patterns []string) (x matrix, err error) {
	if *useTLS || *members != 3 {
		return x, errors.New("--matrix cannot be combined with --tls or --members")
	}
	if x.faults, err = selectByName(faults, patterns, func(f fault) string { return f.name }); err != nil {
		return x, err
	}
	x.clients, err = selectByName(matrixClients, strings.Split(*clientNames, ","), clientName)
	if !slices.Contains(x.clients, crowd) {
		x.clients = append(x.clients, crowd)
	}
	return x, err
}

func clientName(c *matrixClient) string { return c.name }

func (c *matrixClient) judgeName() string { return cmp.Or(c.judge, c.name) }

// judges returns the clients that run on etcd.
func (x matrix) judges() []*matrixClient {
	return slices.DeleteFunc(slices.Clone(matrixClients), func(judge *matrixClient) bool {
		return !slices.ContainsFunc(x.clients, func(c *matrixClient) bool { return c.judgeName() == judge.name })
	})
}

func (x matrix) list() {
	for _, f := range x.faults {
		fmt.Printf("%-24s %s\n", f.name, f.description)
	}
	fmt.Print("clients:")
	for _, client := range x.clients {
		fmt.Print(" ", client.name)
	}
	fmt.Println()
}

func (x matrix) install() (etcd string, err error) {
	if err := os.MkdirAll(matrixPath(""), 0o755); err != nil {
		return "", err
	}
	for _, client := range slices.Concat(x.clients, x.judges()) {
		if client.dir != "" || client.install == nil {
			continue
		}
		if client.dir, err = client.install(); err != nil {
			return "", fmt.Errorf("install %s: %w", client.name, err)
		}
	}
	dir, err := installEtcd()
	return filepath.Join(dir, "etcd"), err
}

func (x matrix) runAll(ctx context.Context, options cluster.Options) (err error) {
	etcdOptions := options
	etcdOptions.MemoryBytes = 4096 * MiB // a judge that is OOM-killed would excuse everything
	if etcdOptions.Program, err = x.install(); err != nil {
		return err
	}
	releases, err := loadReleases()
	if err != nil {
		return err
	}
	var comparisons []comparison
	for _, f := range x.faults {
		c := comparison{fault: f, clients: f.selectClients(x.clients), releases: releases}
		var etcdErr, quorateErr error
		if *record == "" {
			c.etcd, etcdErr = measureOrReuse(ctx, "etcd", f, f.selectClients(x.judges()), etcdOptions)
		}
		if *server != "etcd" && ctx.Err() == nil { // etcd alone only saves its results, for --reuse
			c.quorate, quorateErr = measureOrReuse(ctx, "quorate", f, c.clients, options)
		}
		if err = errors.Join(err, etcdErr, quorateErr); ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
		if *record != "" && c.quorate != nil {
			err = errors.Join(err, recordRelease(*record, f, c.quorate))
		} else if c.etcd != nil && c.quorate != nil {
			comparisons = append(comparisons, c)
			err = errors.Join(err, c.check())
		}
	}
	printMatrix(x.clients, comparisons)
	if err != nil || *keepLogs {
		fmt.Println("logs:", options.Dir)
		return err
	}
	return os.RemoveAll(options.Dir)
}

// measureOrReuse returns a result with an error if something other than a cell has failed, such as a member.
func measureOrReuse(ctx context.Context, server string, f fault, clients []*matrixClient, options cluster.Options) (*matrixResult, error) {
	name := f.name + "-" + server
	file := matrixPath(name + ".json")
	if slices.Contains(strings.Split(*reuse, ","), server) {
		if result := loadResult(file, clients); result != nil {
			return result, nil
		}
	}
	options.Dir = filepath.Join(options.Dir, name)
	options.TLS, options.Flags = f.secure, []string{"--bcrypt-cost=4"} // each call of etcdctl logs in
	defer os.RemoveAll(filepath.Join(options.Dir, scratchDir))
	m := &matrixRun{fault: f, clients: clients, dir: options.Dir}
	r, err := runScenario(ctx, m.asScenario(), options)
	if err != nil {
		return nil, fmt.Errorf("%s on %s: %w", f.name, server, err)
	}
	fmt.Printf("%s on %s: %.0f s\n", f.name, server, r.elapsed.Seconds())
	if !r.failures.isEmpty() || m.result == nil {
		r.failures.printFirst(12, "failure")
		return m.result, fmt.Errorf("%s on %s: the run failed", f.name, server)
	}
	return m.result, saveResult(file, *m.result)
}

// saveResult keeps the last results of the clients that have not run.
func saveResult(file string, result matrixResult) error {
	if old := loadResult(file, nil); old != nil {
		maps.Copy(old.Cells, result.Cells)
		result.Cells = old.Cells
	}
	text, err := json.MarshalIndent(result, "", "  ")
	return errors.Join(err, os.WriteFile(file, text, 0o644))
}

// loadResult returns nil unless the file has all these clients.
func loadResult(file string, clients []*matrixClient) *matrixResult {
	var result matrixResult
	if text, err := os.ReadFile(file); err != nil || json.Unmarshal(text, &result) != nil {
		return nil
	}
	for _, client := range clients {
		if result.Cells[cellName(client.name, oneEndpoint)] == nil {
			return nil
		}
	}
	return &result
}
