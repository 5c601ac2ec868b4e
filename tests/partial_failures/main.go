// The partial-failure suite: real members with memory limits, under quiet and greedy clients. See README.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"google.golang.org/grpc/grpclog"

	"quorate.dev/tests/partial_failures/cluster"
)

const etcdVersion = "3.7.4"

const exitFailed, exitUsage, exitSkipped = 1, 2, 77

var (
	server    = flag.String("server", "quorate", "quorate, or etcd, whose failures are only reported")
	duration  = flag.Duration("duration", 20*time.Second, "the minimum duration of each load")
	timeout   = flag.Duration("timeout", 5*time.Minute, "how long a scenario may take beyond --duration")
	members   = flag.Int("members", 3, "3 or 5")
	useTLS    = flag.Bool("tls", false, "use mutual TLS for clients and peers")
	roundTrip = flag.Duration("round-trip", 0, "the delay between members, such as 80ms, unless the scenario sets one")
	keepLogs  = flag.Bool("keep-logs", false, "keep the members' logs of scenarios that pass, too")
	listOnly  = flag.Bool("list", false, "list the scenarios")

	useMatrix      = flag.Bool("matrix", false, "run the client matrix on etcd and on Quorate; the scenarios are its faults")
	clientNames    = flag.String("clients", "*", "with --matrix: names or patterns of clients, separated by commas")
	reuse          = flag.String("reuse", "", "with --matrix: take the last results of etcd, or of etcd,quorate, if any")
	record         = flag.String("record", "", "with --matrix: run only Quorate, and add its losses to the record of this release")
	allowElections = flag.Bool("allow-elections", false, "with --matrix: excuse failed calls if a busy machine causes an election")
)

// A selection is what the command line asks for: scenarios, or a part of the client matrix.
type selection interface {
	list()
	runAll(context.Context, cluster.Options) error
}

type scenarioList []scenario

func main() {
	log.SetFlags(0)
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, io.Discard))
	if len(os.Args) > 2 && os.Args[1] == openCallsCommand {
		log.Fatal(runOpenCallsClient(os.Args[2], os.Args[3:]...))
	}
	selected, err := parseCommandLine()
	if err != nil {
		log.Print(err)
		os.Exit(exitUsage)
	}
	if *listOnly {
		selected.list()
		return
	}
	program, err := findProgram()
	if err != nil {
		log.Fatalf("cannot find the server: %v", err)
	}
	cgroups, err := cluster.OpenCgroups()
	if err != nil {
		log.Printf("skipped: cannot create memory cgroups (see tests/partial_failures/README.md): %v", err)
		os.Exit(exitSkipped)
	}
	if err := runSelection(selected, program, cgroups); err != nil {
		log.Print(err)
		os.Exit(exitFailed)
	}
}

func parseCommandLine() (selection, error) {
	flag.Usage = func() {
		log.Print("Usage: tests/partial_failures/run [OPTION...] [SCENARIO...]\n\n" +
			"SCENARIO is a name of --list, or a pattern such as 'leases-*'. The default is all.\n\n")
		flag.PrintDefaults()
	}
	flag.Parse()
	if *server != "quorate" && *server != "etcd" {
		return nil, errors.New("--server must be quorate or etcd")
	}
	if *members != 3 && *members != 5 {
		return nil, errors.New("--members must be 3 or 5")
	}
	if *useMatrix {
		return selectMatrix(flag.Args())
	}
	selected, err := selectByName(scenarios, flag.Args(), func(s scenario) string { return s.name })
	return scenarioList(selected), err
}

// The script "run" sets both environment variables.
func findProgram() (string, error) {
	if *server == "quorate" || *useMatrix {
		return exec.LookPath(os.Getenv("QUORATE_BIN") + "/quorate-server")
	}
	dir, err := runScript("tests/peers/install-etcd", etcdVersion)
	return filepath.Join(dir, "etcd"), err
}

func runSelection(selected selection, program string, cgroups *cluster.Cgroups) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	// Not in /tmp, which is often a tmpfs: its files would count as the members' memory.
	dir, err := os.MkdirTemp("/var/tmp", "quorate-partial-failures-")
	if err != nil {
		return err
	}
	defer os.Remove(dir) // unless it holds logs
	return selected.runAll(ctx, cluster.Options{Program: program, Dir: dir, Cgroups: cgroups})
}

func (selected scenarioList) list() {
	for _, s := range selected {
		fmt.Printf("%-24s %s\n", s.name, s.description)
	}
}

func (selected scenarioList) runAll(ctx context.Context, options cluster.Options) error {
	var failed []string
	printHeader()
	for _, s := range selected {
		logs := filepath.Join(options.Dir, s.name)
		r, err := runScenario(ctx, s, cluster.Options{Program: options.Program, Dir: logs, Cgroups: options.Cgroups})
		if err = errors.Join(err, context.Cause(ctx)); err != nil {
			return fmt.Errorf("%s: %w; the logs are in %s", s.name, err, logs)
		}
		printResult(r)
		if !r.failures.isEmpty() {
			failed = append(failed, s.name)
		}
		if !r.failures.isEmpty() || *keepLogs {
			fmt.Println("    logs:", logs)
		} else if err := os.RemoveAll(logs); err != nil {
			return err
		}
	}
	fmt.Printf("%d of %d scenarios passed\n", len(selected)-len(failed), len(selected))
	if len(failed) > 0 && *server == "quorate" {
		options := os.Args[1 : len(os.Args)-flag.NArg()]
		return fmt.Errorf("to repeat the failures: tests/partial_failures/run %s %s",
			strings.Join(options, " "), strings.Join(failed, " "))
	}
	return nil
}
